//! Change detection for dashboard streams.

use std::pin::pin;

use acd::Centre;
use acd::event::SiteState;
use acd::ids::AlarmId;
use acd::site::Site;
use openraft_rt::{AsyncRuntime, Instant as _};

use super::UPDATE_INTERVAL_MIN;
use crate::node::{Node, Role};
use crate::raft::NodeId;

/// A version of the dashboard data, compared to detect changes.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct DashboardVersion {
    state: StateVersion,
    role: Role,
    term: u64,
    leader: Option<NodeId>,
    is_closed: bool,
}

/// A version of the replicated state.
#[derive(Clone, PartialEq, Eq)]
enum StateVersion {
    /// The whole state, identified by the index of the last applied log entry.
    Full(u64),
    /// Only the urgent data, such as alarms and site states, whose changes even throttled clients
    /// receive immediately.
    Urgent(UrgentData),
}

#[derive(Clone, PartialEq, Eq)]
struct UrgentData {
    /// Each alarm and whether it is critical. Alarm texts are omitted because their numbers change
    /// constantly.
    alarms: Vec<(AlarmId, bool)>,
    /// Each site's state and whether it is unreachable.
    sites: Vec<(SiteState, bool)>,
}

impl UrgentData {
    fn of(centre: &Centre) -> Self {
        let alarms = centre.alarms().into_iter().map(|alarm| (alarm.id.clone(), alarm.critical));
        let site = |site: &Site| (site.state, site.silent);
        Self { alarms: alarms.collect(), sites: centre.tables().sites().map(site).collect() }
    }
}

impl DashboardVersion {
    pub(super) fn current<RT: AsyncRuntime>(node: &Node<RT>, is_patient: bool) -> Self {
        let freshness = node.freshness();
        let state = match is_patient {
            true => StateVersion::Urgent(UrgentData::of(node.state().view().centre())),
            false => StateVersion::Full(freshness.applied),
        };
        Self {
            state,
            role: freshness.role,
            term: freshness.term,
            leader: freshness.leader,
            is_closed: node.state().is_closed(),
        }
    }

    /// Waits until the node's dashboard data differs from this version.
    pub(super) async fn until_changed<RT: AsyncRuntime>(&self, node: &Node<RT>) {
        let is_patient = matches!(self.state, StateVersion::Urgent(_));
        loop {
            let checked_at = RT::Instant::now();
            // Subscribe before checking, so that no change is missed.
            let applied = pin!(node.state().next_applied());
            if Self::current(node, is_patient) != *self {
                return;
            }
            // Also poll, because losing the leader produces no log entry.
            RT::select2(applied, pin!(RT::sleep(UPDATE_INTERVAL_MIN))).await;
            if is_patient && !node.state().is_closed() {
                // Throttle: each check blocks the apply loop, and entries can arrive by the
                // thousand.
                RT::sleep_until(checked_at + UPDATE_INTERVAL_MIN).await;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use acd::channel::Channel;
    use acd::command::{
        ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue, OperationsCommand,
        SiteCommand, Submission,
    };
    use acd::config::QueueConfig;
    use acd::ids::{ContactId, PrincipalId, QueueId, SiteId};
    use acd::roles::{Role, Roles};
    use acd::text::Label;
    use acd::time::LogTime;

    use super::*;
    use crate::replica::ReplicaState;

    #[test]
    fn alarms_and_site_states_are_urgent_but_counters_are_not() {
        let (state, now) = (ReplicaState::standalone(10), LogTime(1_795_420_800_000));
        let label = |text: &str| Label::new(text).unwrap();
        let (site, queue) = (SiteId::new("kyiv").unwrap(), QueueId::new("billing").unwrap());
        let apply = |who: &str, command: Command| {
            let before = UrgentData::of(state.view().centre());
            let who = PrincipalId::new(who).unwrap();
            state.apply(now, Submission::new(who, command)).1.unwrap();
            before != UrgentData::of(state.view().centre())
        };
        let init = ClusterCommand::Init {
            cluster: label("test"),
            site: site.clone(),
            admin: PrincipalId::new("olena").unwrap(),
            replay: false,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        };
        assert!(apply("olena", init.into()), "a site exists");
        let (principal, roles) = (PrincipalId::new("edge").unwrap(), Roles::of(&[Role::Ingress]));
        let edge = ConfigCommand::PutPrincipal {
            principal,
            roles,
            site: Some(site.clone()),
            expected: None,
        };
        apply("olena", edge.into());
        let config = QueueConfig::new(queue.clone(), label("Billing"));
        apply("olena", ConfigCommand::PutQueue { config, expected: None }.into());
        let call = Enqueue::new(ContactId::new("call-1").unwrap(), queue, Channel::Voice);
        assert!(!apply("edge", ContactCommand::Enqueue(call).into()));

        let alarm = AlarmId::new("queue-level:billing").unwrap();
        let raise = |text: &str| {
            let (alarm, text) = (alarm.clone(), label(text));
            Command::from(OperationsCommand::RaiseAlarm { alarm, text, critical: false })
        };
        assert!(apply("node-1", raise("61 % answered in time")));
        assert!(!apply("node-1", raise("60 % answered in time")));
        assert!(apply("node-1", SiteCommand::Suspect { site }.into()));
        assert!(apply("node-1", OperationsCommand::ClearAlarm { alarm }.into()));
    }
}
