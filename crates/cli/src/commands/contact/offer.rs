//! Offers, and the reasons why an agent was selected.

use i18n::tr;
use proto::stored::v1 as stored;
use serde::Serialize;
use stored::Strategy;

use crate::output::decimal_mark;
use crate::text::labels;

/// Why an agent was selected: the routing keys, in order of comparison.
#[derive(Clone, Debug, Serialize)]
pub(super) struct SelectionReason {
    /// Whether the contact waited for this agent.
    pub preferred: bool,
    /// The earliest routing step (zero-based) at which the agent is eligible.
    pub step: u32,
    /// The agent's grade for the queue, from 1 to 10, or 11 for a named agent who does not serve
    /// the queue.
    pub grade: u32,
    /// The rule that chose the site: `any`, `local`, `spilled`, `share` or `free-capacity`.
    pub site: &'static str,
    /// The strategy that broke any remaining tie.
    pub strategy: &'static str,
    /// The agent's sort key under the routing strategy.
    pub key: u64,
    /// A human-readable description.
    pub text: String,
}

/// The grade of a named agent who does not serve the queue.
const NAMED_AGENT_GRADE: u32 = 11;

impl SelectionReason {
    /// Converts the stored reason for an offer. Returns `None` if the node sent none.
    pub(crate) fn of(stored: Option<&stored::OfferReason>) -> Option<Self> {
        let stored = stored?;
        let stored::OfferReason { preferred, step, grade, key, .. } = *stored;
        let (site, site_text) = labels::site_choice(stored.site());
        let graded = match grade {
            NAMED_AGENT_GRADE => tr!("offer-reason-named-agent").to_owned(),
            grade => tr!("offer-reason-grade", grade),
        };
        // Log positions and sums mean nothing on their own, but are shown so that offers can be
        // compared.
        let strategy = match stored.strategy() {
            Strategy::LongestIdle => tr!("offer-reason-longest-idle", key),
            Strategy::LeastOccupied => {
                let share = format!("{}{}{:02}", key / 10_000, decimal_mark(), key % 10_000 / 100);
                tr!("offer-reason-least-occupied", share)
            }
            Strategy::MostSkilled => {
                tr!("offer-reason-most-skilled", key)
            }
            Strategy::RoundRobin => {
                tr!("offer-reason-round-robin", key)
            }
            Strategy::Unspecified => tr!("offer-reason-first", key),
        };
        let fits = tr!("offer-reason-eligible-step", step = step.saturating_add(1));
        let text = [&*fits, &graded, site_text, &strategy].join(", ");
        Some(Self {
            preferred,
            step,
            grade,
            site,
            strategy: labels::strategy(stored.strategy()),
            key,
            text: match preferred {
                true => format!("{}; {text}", tr!("offer-reason-preferred-agent")),
                false => text,
            },
        })
    }
}

/// A contact's current offer or assignment to an agent.
#[derive(Clone, Debug, Serialize)]
pub(super) struct CurrentOffer {
    /// The fencing token.
    pub token: u64,
    pub agent: String,
    /// The site where the agent was working at the time.
    pub site: String,
    /// When the offer was made.
    pub offered_ms: u64,
    /// Why this agent was selected.
    pub reason: Option<SelectionReason>,
}

impl CurrentOffer {
    pub(crate) fn of(stored: stored::Engagement) -> Self {
        let reason = SelectionReason::of(stored.reason.as_ref());
        let stored::Engagement { token, agent, site, offered_ms, reason: _ } = stored;
        Self { token, agent, site, offered_ms, reason }
    }
}

#[derive(Clone, Debug, Serialize)]
pub(crate) struct PastOffer {
    /// The fencing token.
    pub token: u64,
    pub agent: String,
    /// When the offer was made.
    pub offered_ms: u64,
    pub ended_ms: u64,
    /// Why the offer ended: `declined`, `rona`, `agent-lost`, `bridge-failed`, `bridge-timeout`,
    /// `abandoned`, `ingress-lost`, `withdrawn` or `transferred`.
    pub end: &'static str,
    /// The end of the cool-down during which this agent is not offered the contact again, if any.
    pub excluded_until_ms: Option<u64>,
    /// Why this agent was selected.
    pub reason: Option<SelectionReason>,
    /// The human-readable form of `end`.
    #[serde(skip)]
    pub end_text: &'static str,
}

impl PastOffer {
    pub(crate) fn of(stored: stored::PastOffer) -> Self {
        let reason = SelectionReason::of(stored.reason.as_ref());
        let (end, end_text) = labels::offer_end(stored.end());
        let stored::PastOffer { token, agent, offered_ms, ended_ms, excluded_until_ms, .. } =
            stored;
        Self { token, agent, offered_ms, ended_ms, end, excluded_until_ms, reason, end_text }
    }
}

#[cfg(test)]
mod tests {
    use stored::SiteChoice;

    use super::*;

    fn text(reason: stored::OfferReason) -> String {
        SelectionReason::of(Some(&reason)).expect("there").text
    }

    #[test]
    fn winning_routing_keys_are_described() {
        let reason = stored::OfferReason {
            preferred: false,
            step: 0,
            grade: 2,
            site: SiteChoice::Any.into(),
            strategy: Strategy::LongestIdle.into(),
            key: 36_834,
        };
        assert_eq!(
            text(reason),
            "eligible from step 1, grade 2 in the queue, no site preference, longest \
             idle among equally ranked agents (since entry 36834)"
        );
        assert_eq!(
            text(stored::OfferReason {
                preferred: true,
                step: 1,
                grade: 11,
                site: SiteChoice::Spilled.into(),
                strategy: Strategy::LeastOccupied.into(),
                key: 412_500,
            }),
            "preferred agent; eligible from step 2, requested by name, does not serve the queue, at \
             another site, after the local wait expired, lowest occupancy among equally ranked \
             agents (41.25%)"
        );
        assert!(SelectionReason::of(None).is_none());
    }
}
