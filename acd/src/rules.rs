//! Versions of the rules: since when what exists, and who can go by them.
//!
//! Programs of two versions run side by side while a cluster is upgraded, and they must come to the
//! same state. So all go by the version that the *state* names, however new they are; it is raised
//! when every member's program knows the next one ([`ClusterCommand::RaiseVersion`]).
//!
//! A new version of the rules is made like this:
//! - [`limits::CLUSTER_VERSION_MAX`](crate::limits::CLUSTER_VERSION_MAX) is one more.
//! - A new command says in its row since when it exists ([`Terms`](crate::command::Terms)). Before that it is to everybody what it is to a
//!   program that cannot read it: refused, without any trace (`Centre::execute`).
//! - What a version changes of what `apply` does, of what is hashed, and of what stands in
//!   snapshots and records hangs on `Centre::goes_by`.
//! - A new *field* of an object says in its declaration since when it exists ([`config::options`](crate::config)).
//! - A new command, or a new *field* of an older one, has a row in [`proto::older`]: until the cluster goes by the version that
//!   brought it, everybody skips it, as an older program does. So it must mean nothing there.
//!
//! Versions so far, but for new fields:
//! - 1: the first.
//! - 2: a retirement can be taken back, and who is not being retired is not removed; certificates of
//!   people and machines are listed and revoked; the cluster can begin anew with one node; drills;
//!   who takes a backup is in the audit trail; consoles ask for an elevation before they change
//!   anything; alarms stand until what is wrong is over; a city that goes out of service makes plans about
//!   the others stale; the deadline of a drain leaves those alone who are being connected.
//! - 3: a hang-up ends a call and not the wish to be called back; customers are called back while their
//!   queue is open, and again if they do not answer; what a queue says of its closed hours holds however
//!   somebody gets there; whoever was consulted takes the customer over at once; a consultation is no
//!   customer in any count and needs no wrap-up, a transfer does; nobody with work is chosen before an equal
//!   without; front ends say why a bridge failed; opinions of customers are in the records; the cluster keeps
//!   the rules of opening hours and reporting days, and works them out by itself; agents have phones, which
//!   front ends are told to ring, and may work with them alone; supervisors listen to conversations; agents call
//!   customers, mute themselves, have conversations recorded, let a colleague into the conversation, and pass
//!   customers on to numbers outside;
//!   who has the role for it listens to recordings; agents choose breaks and dispositions from lists; records tell the
//!   whole way of contacts, and the states of agents, and what they add up to by quarters of an hour; they are kept for as
//!   long as the cluster says; a conversation that a front end carries goes on without the
//!   agent's session, a call that was accepted stays with the agent's phone without it, a customer whom a front end had
//!   connected before it was cut off neither waits nor is called again, and what is written goes to a colleague if the agent stays
//!   away; another connector calls back the customers of one that stays away, but nobody whom that one may be calling:
//!   it calls them itself soon after it is back, and another one does so if the connector at the agent's phone, or an
//!   operator who declares the city lost, says that nobody talks with them; agents ask people outside about a customer, and
//!   leave the customer to them; records of consultations name the customer whom they are about;
//!   people who come in by SSH get sessions, which are good at every node; agents write notes on contacts, and promise
//!   customers calls; people choose passwords by invitations, or sign in by an OpenID provider; queues name pages of a
//!   CRM, and whom front ends ask about a customer, whose answer does not count when a contact is put in again; webhooks
//!   are kept, and how far their events have been delivered; agents belong to teams,
//!   and people and programs are limited to teams, queues and sites; a request of administration is the same one
//!   whenever it was issued; customers are found by the attributes by which front ends name them.
//! - 4: a customer who is on the line, or is being called, is not called back at the same time, nor called by another agent:
//!   callbacks wait until they have hung up, also where a front end has them on a line without a contact; agents who share a phone get one call at a time; the phone of an agent whose
//!   conversation was given up is in use until its connector says that it is free; nobody listens at a phone at which an
//!   agent has a call, and front ends say whether a listener's phone rings; configured objects are put with all their
//!   fields at once, and what is deleted can be put back like that; who waits in a queue does not enter it again when it is put as
//!   it was; the session of an agent goes on until their contacts are over; an agent whose phone is in another call has not
//!   declined one, and is ready again when that call is over; whoever wanted a break after a call has it if the call rings
//!   in vain, too; the certificates of somebody who was removed are not those of the next one of that name; programs get no
//!   passwords; screens on the wall have a role of their own; agents see earlier contacts of their own queues
//!   alone; whoever comes while a queue is closed does not count in its service level; acts of administration say from where
//!   they came, are a chain of hashes, and are joined by who reads what is recorded of customers; the state says who has the
//!   trail kept for less long; nobody promises a customer a call for a time at which the queue is closed; nodes move to
//!   other addresses; alarms say since when somebody has them, and have a note for the next shift; a city that is cut
//!   off can serve its own callers, whose places the others keep until it hands them back; contacts have the numbers of
//!   their customers in full if the centre says how they are dialled.

use alloc::vec::Vec;

use crate::ids::NodeId;

/// Feature level 5, which gates every change to replicated state since release 092e8bd4.
pub const LEVEL_5: u32 = 5;

/// The version of the rules that a member's program knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Knows {
    /// Number of the member.
    pub node: NodeId,
    /// The latest version it knows; none: nothing was heard of it lately.
    pub rules: Option<u32>,
}

/// Progress of an upgrade.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Upgrade {
    /// No member's program knows a later version than the cluster goes by.
    None,
    /// Some know this one, and these members do not, or were not heard of.
    Waits {
        /// The version after the cluster's.
        next: u32,
        /// For whom it waits, by number.
        waits_for: Vec<Knows>,
    },
    /// All know this one: it can be finished.
    Ready {
        /// The version after the cluster's.
        next: u32,
    },
}

/// The progress of the upgrade of a cluster that goes by the rules of version `now`.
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
    fn an_upgrade_can_be_finished_when_every_member_knows_the_next_rules() {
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
