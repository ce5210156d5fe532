//! Freshness metadata, captured together with a response's data.

use acd::Centre;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;

use crate::node::{Freshness, Node, Role};
use crate::replica::StateView;

/// Maximum age, in milliseconds, of a node's last quorum confirmation for its data to count as
/// current.
const CURRENT_AGE_MS_MAX: u64 = 2_000;

/// Returns whether the node has recently confirmed that the leader has a quorum.
pub(in crate::api) fn is_current(freshness: &api::Freshness) -> bool {
    let is_recent = freshness.age_ms.is_some_and(|age| age <= CURRENT_AGE_MS_MAX);
    is_recent && freshness.leader.is_some()
}

/// Returns the time zone of the reporting days, or an empty string if none is set.
pub(in crate::api) fn time_zone(centre: &Centre) -> String {
    let days = centre.timetables().find(|days| days.of.is_none() && !days.outdated);
    days.map_or_else(String::new, |days| days.rules.as_str().to_owned())
}

/// Encodes the freshness of a state view. `freshness` must be read before `view` is taken.
pub(in crate::api) fn to_wire<RT: AsyncRuntime>(
    node: &Node<RT>,
    freshness: Freshness,
    view: &StateView<'_>,
) -> api::Freshness {
    let own = node.directory().own_identity();
    let part = match freshness.role {
        Role::Leader => api::Part::Leader,
        Role::Follower => api::Part::Follower,
        Role::Learner => api::Part::Learner,
    };
    let token = node.state().token(view);
    let committed = freshness.applied + freshness.lag;
    api::Freshness {
        cluster: view.centre().cluster().map_or(String::new(), |name| name.as_str().to_owned()),
        node: node.number(),
        site: own.site.clone(),
        part: part.into(),
        term: freshness.term,
        leader: freshness.leader,
        applied: token.index,
        lag: committed.saturating_sub(token.index),
        age_ms: freshness.age.map(|age| u64::try_from(age.as_millis()).unwrap_or(u64::MAX)),
        now_ms: node.current_as_of(freshness, view.centre()).0,
        token: Some(api::Token { epoch: token.epoch, index: token.index }),
        halted: node.state().halt_reason().map(ToString::to_string),
        time_zone: time_zone(view.centre()),
        island: view.centre().island().is_some(),
    }
}
