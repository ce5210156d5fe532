//! Freshness: whether a response is current and complete.

use proto::api::v1 as api;

/// Maximum age of a current response, in ms.
///
/// Age is the time since a follower last had contact with its leader, or a leader with its quorum.
/// On a fast network, a site is declared lost after the same time.
pub const CURRENT_MS_MAX: u64 = 3_000;

/// Maximum number of known but unapplied entries for a response to be current. A few are normal
/// under load, but a node that returns after a week lags far behind even though it reaches the
/// leader.
const LAG_MAX: u64 = 32;

/// A response that carries freshness information.
pub trait Fresh {
    /// Returns the response's freshness information. A response that has none is not current.
    fn freshness(&self) -> Option<&api::Freshness>;

    /// Returns whether the responding node lacks records that another node may have.
    fn is_incomplete(&self) -> bool {
        false
    }
}

macro_rules! fresh {
    ($($answer:ident $(($incomplete:ident))?),+ $(,)?) => {$(
        impl Fresh for api::$answer {
            fn freshness(&self) -> Option<&api::Freshness> {
                self.freshness.as_ref()
            }

            $(fn is_incomplete(&self) -> bool {
                self.$incomplete
            })?
        }
    )+};
}
fresh!(
    FollowResponse,
    GetClusterResponse,
    ListQueuesResponse,
    ListAgentsResponse,
    GetAgentResponse,
    ListContactsResponse,
    GetContactResponse(incomplete),
    ExplainContactResponse,
    GetSiteImpactResponse,
    ListAuditResponse(incomplete),
    GetOutcomeResponse,
    GetReportResponse(incomplete),
    ListRecordsResponse(incomplete),
    ListAgentStatesResponse(incomplete),
    ListErasuresResponse,
    ListWebhooksResponse,
    ListIdentitiesResponse,
    GetDrillResponse,
    ListDrillsResponse,
    PreviewResponse,
);

/// The quality of a response.
pub(crate) enum ResponseQuality {
    /// Current and complete.
    Complete,
    /// Current, but another node may have the missing records.
    Incomplete,
    /// Possibly out of date.
    Stale,
}

pub(crate) fn response_quality(answer: &impl Fresh) -> ResponseQuality {
    match (is_current(answer), answer.is_incomplete()) {
        (true, false) => ResponseQuality::Complete,
        (true, true) => ResponseQuality::Incomplete,
        (false, _) => ResponseQuality::Stale,
    }
}

/// Returns whether a response reflects the current state.
pub fn is_current(response: &impl Fresh) -> bool {
    response.freshness().is_some_and(|fresh| {
        fresh.halted.is_none()
            && fresh.leader.is_some()
            && fresh.lag <= LAG_MAX
            && fresh.age_ms.is_some_and(|age| age <= CURRENT_MS_MAX)
    })
}

/// Returns whether `response` is preferable to `best_so_far`. Prefers a current response, then a
/// node that has not halted, then the node that has applied more of the log.
pub(crate) fn is_better<T: Fresh>(response: &T, best_so_far: &T) -> bool {
    let rank = |response: &T| {
        let is_current = is_current(response);
        response
            .freshness()
            .map(|fresh| (is_current, fresh.halted.is_none(), fresh.term, fresh.applied))
    };
    rank(response) > rank(best_so_far)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn answer(age_ms: Option<u64>, leader: Option<u64>, halted: bool) -> api::GetClusterResponse {
        let halted = halted.then(|| "diverged".to_owned());
        let freshness = api::Freshness { age_ms, leader, halted, ..api::Freshness::default() };
        api::GetClusterResponse { freshness: Some(freshness), cluster: None }
    }

    #[test]
    fn response_is_current_if_node_runs_and_has_leader() {
        assert!(is_current(&answer(Some(200), Some(1), false)));
        for not in [
            answer(Some(3_001), Some(1), false),
            answer(None, Some(1), false),
            answer(Some(0), None, false),
            answer(Some(0), Some(1), true),
            api::GetClusterResponse::default(),
        ] {
            assert!(!is_current(&not), "{not:?}");
        }
    }

    #[test]
    fn response_from_lagging_node_is_not_current() {
        let lagging = |lag| {
            let mut answer = answer(Some(200), Some(1), false);
            answer.freshness.as_mut().unwrap().lag = lag;
            answer
        };
        assert!(is_current(&lagging(LAG_MAX)) && !is_current(&lagging(LAG_MAX + 1)));
    }

    #[test]
    fn response_from_halted_node_ranks_last() {
        let (stale, halted) = (answer(Some(9_000), None, false), answer(Some(0), Some(1), true));
        assert!(is_better(&stale, &halted) && !is_better(&halted, &stale));
        assert!(is_better(&halted, &api::GetClusterResponse::default()));
    }
}
