//! Feature levels: what each level introduces, and when a cluster can be raised to the next one.
//!
//! Two releases run side by side during a rolling upgrade and must compute the same state. Every
//! node therefore follows the feature level stored in the *state*, however new its binary is. The
//! level is raised once every member supports the next one
//! ([`RaiseVersion`](crate::command::ClusterCommand::RaiseVersion)).
//!
//! # Adding a feature level
//!
//! - Increment [`limits::CLUSTER_VERSION_MAX`](crate::limits::CLUSTER_VERSION_MAX).
//! - Declare the level of each new command in its [`Terms`](crate::command::Terms). Below that
//!   level, all nodes reject the command as unknown and leave no trace, as an older binary would
//!   (`Centre::execute`).
//! - Gate every change to `apply`, the state hash, snapshots and records on `Centre::supports_level`.
//! - Declare the level of each new *field* of an object in [`config::options`](crate::config).
//! - List each new command, and each new *field* of an existing command, in `proto::older`. Below
//!   its level, all nodes skip it as an older binary would, so it must have no effect there.
//!
//! # Levels
//!
//! New fields are not listed. Level 1 is the initial level.
//!
//! ## Level 2
//!
//! - Retirement of a node can be cancelled, and only retiring nodes can be removed.
//! - Certificates of people and machines are listed and can be revoked.
//! - The cluster can be recovered from a single node.
//! - Drills are available, and backups are audited.
//! - Consoles request write access (elevation) before making changes.
//! - Alarms persist until their cause is resolved.
//! - A site going out of service makes plans for other sites stale.
//! - A drain's deadline does not affect contacts that are being connected.
//!
//! ## Level 3
//!
//! - A hang-up ends the call but not the callback request. Callbacks are made while their queue is
//!   open, and retried if unanswered.
//! - A queue's closed-hours policy applies however a contact enters the queue.
//! - A consulted agent takes over the customer immediately. Consultations are excluded from all
//!   customer counts and need no wrap-up; transfers need one.
//! - An agent with work is never chosen ahead of an equal idle agent.
//! - Ingresses report why a bridge failed.
//! - Records include customer satisfaction scores.
//! - The cluster stores and evaluates the rules for opening hours and reporting days.
//! - Agents have phones, which ingresses are instructed to ring, and may work by phone alone.
//! - Supervisors can monitor conversations, and principals with the required role can listen to
//!   recordings.
//! - Agents can make outbound calls, mute, record, conference in a colleague and transfer to
//!   external numbers.
//! - Agents choose break reasons and dispositions from lists.
//! - Records contain full contact histories, agent states and 15-minute interval statistics, with
//!   retention set by the cluster.
//! - A conversation carried by an ingress survives the loss of the agent's session, and an accepted
//!   call stays with the agent's phone. Written contacts go to a colleague if the agent does not
//!   return.
//! - A customer whom an ingress connected before it was partitioned is neither requeued nor called
//!   again.
//! - Another connector takes over the callbacks of a connector that stays down, except those that
//!   the latter may be dialling. The original connector makes those soon after it returns. Another
//!   makes them only if the connector of the agent's phone, or an operator declaring the site lost,
//!   confirms that no call is in progress.
//! - Agents can consult external parties and complete a transfer to them. Consultation records
//!   identify the customer concerned.
//! - SSH logins get sessions that are valid on every node.
//! - Agents can write notes on contacts and promise callbacks.
//! - People set passwords through invitations, or sign in through an OpenID provider.
//! - Queues configure screen pops and a customer lookup for ingresses, whose result is ignored when
//!   a contact is enqueued again.
//! - Webhooks and their delivery cursors are stored.
//! - Agents belong to teams. People and integrations can be scoped to teams, queues and sites.
//! - The identity of an administrative request does not depend on its issue time.
//! - Customers can be found by the attributes with which ingresses identify them.
//!
//! ## Level 4
//!
//! - A customer who is on a call or being dialled is not called back or called by another agent.
//!   Callbacks wait for the hang-up, even if an ingress has the customer on a channel without a
//!   contact.
//! - Agents who share a phone get one call at a time. After a conversation is given up, the agent's
//!   phone counts as in use until its connector reports it idle.
//! - A phone on which an agent has a call cannot be used for monitoring, and ingresses report
//!   whether a monitoring phone rings.
//! - Configured objects are written with all their fields at once, and deleted objects can be
//!   restored the same way. Rewriting a queue unchanged does not make its waiting contacts re-enter
//!   it.
//! - An agent's session lasts until their contacts have ended.
//! - An agent whose phone is in another call has not declined the offer, and becomes ready again
//!   when that call ends.
//! - A break requested for after a call also starts if the call is missed (RONA).
//! - Certificates of a removed principal are not valid for a later principal of the same name.
//! - Integrations cannot have passwords, and wallboards have their own role.
//! - Agents see earlier contacts only from their own queues.
//! - Contacts that arrive while a queue is closed do not count in its service level.
//! - Audit entries record their origin, form a hash chain and cover reads of customer records. The
//!   state records who shortened audit log retention.
//! - Callbacks cannot be promised for a time at which the queue is closed.
//! - Nodes can change their address.
//! - Alarms record when they were acknowledged and carry a note for the next shift.
//! - A partitioned site can serve its own callers in island mode. The other sites keep those
//!   callers' queue positions until the merge.
//! - Customer numbers are stored in full if the centre has a number plan.
//!
//! ## Level 5
//!
//! See the entries marked (5) in `CHANGELOG.md`.

use alloc::vec::Vec;

use crate::ids::NodeId;

/// Feature level 5, which gates every change to replicated state since release 092e8bd4.
pub const LEVEL_5: u32 = 5;

/// The highest feature level that a member supports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Knows {
    /// Id of the member.
    pub node: NodeId,
    /// The highest supported level, or `None` if the member has not reported recently.
    pub rules: Option<u32>,
}

/// Progress of an upgrade.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Upgrade {
    /// No member supports a level above the cluster's.
    None,
    /// Some members support the next level, while others do not or have not reported.
    Waits {
        /// The next feature level.
        next: u32,
        /// The members that block the upgrade, ordered by id.
        waits_for: Vec<Knows>,
    },
    /// All members support the next level, so the upgrade can be finalised.
    Ready {
        /// The next feature level.
        next: u32,
    },
}

/// Returns the upgrade status of a cluster at feature level `now`.
pub fn upgrade(now: u32, members: &[Knows]) -> Upgrade {
    let next = now.saturating_add(1);
    let is_ready = |member: &&Knows| member.rules.is_some_and(|rules| rules >= next);
    if !members.iter().any(|member| is_ready(&member)) {
        return Upgrade::None;
    }
    let mut waits_for: Vec<_> = members.iter().filter(|m| !is_ready(m)).copied().collect();
    waits_for.sort_by_key(|member| member.node);
    match waits_for.is_empty() {
        true => Upgrade::Ready { next },
        false => Upgrade::Waits { next, waits_for },
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;

    #[test]
    fn upgrade_is_ready_when_all_members_support_next_level() {
        let knows = |node, rules| Knows { node: NodeId(node), rules };
        let (old, new, silent) = (knows(1, Some(1)), knows(2, Some(2)), knows(3, None));
        assert_eq!(upgrade(1, &[]), Upgrade::None);
        assert_eq!(upgrade(1, &[old, silent]), Upgrade::None, "nobody has the new program");
        let waits = Upgrade::Waits { next: 2, waits_for: vec![old, silent] };
        assert_eq!(upgrade(1, &[silent, new, old]), waits);
        assert_eq!(upgrade(1, &[new, knows(4, Some(3))]), Upgrade::Ready { next: 2 });
        assert_eq!(upgrade(2, &[new]), Upgrade::None, "it is finished");
    }
}
