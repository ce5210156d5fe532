//! A new beginning with one node, after a loss of the quorum or from a backup.

use alloc::vec::Vec;

use super::{Outcome, unknown};
use crate::centre::Centre;
use crate::command::{ClusterCommand, Command};
use crate::contact::{Contact, Stage};
use crate::event::{Event, OfferEnd};
use crate::ids::{NodeId, PrincipalId, Seq, SiteId};
use crate::limits::{NODES_LEFT_OUT, NUMBERS_LEFT_OUT};
use crate::members::{Recovery, TokenEnd};
use crate::record::Outcome as Ending;
use crate::reply::Reply;
use crate::site::{Node, NodeHome, NodeRole};
use crate::table::Slot;

/// The rules since which a cluster can begin anew, and by which it goes at least afterwards
/// (`Command::since` has why).
const RULES_OF_RECOVERY: u32 = 2;

impl Centre {
    /// The number a node gets with which a restored cluster begins: none that was given before the
    /// backup, nor, if those left out are enough, after it.
    pub fn node_to_begin_with(&self) -> NodeId {
        NodeId(self.last_node.saturating_add(NODES_LEFT_OUT).saturating_add(1))
    }

    /// Leaves out the numbers that were drawn after the last entry that is known here. Phones still talk by
    /// these offers, and a second offer with such a number would be taken for theirs. This is no command, as
    /// it is a part of the state with which the cluster begins anew.
    pub fn leave_out_numbers(&mut self) {
        self.last_seq.0 = self.last_seq.0.saturating_add(NUMBERS_LEFT_OUT);
    }

    /// Ends live contacts without a record of them, before the state of a backup begins anew: their customers were erased
    /// since. This is no command, as the log of the new beginning is not to name them either.
    pub fn leave_out(&mut self, is_left_out: impl Fn(&Contact) -> bool) {
        let mut contacts: Vec<Slot<Contact>> = self.contacts.slots().collect();
        contacts.retain(|slot| is_left_out(self.contacts.get(*slot)));
        contacts.sort_by_key(|slot| self.contacts.get(*slot).seq);
        let events = core::mem::take(&mut self.events);
        for slot in contacts {
            // A contact that closes takes its consultations along.
            let Some(contact) = self.contacts.try_get(slot) else { continue };
            match contact.stage {
                Stage::Connected { .. } | Stage::Held { .. } => {
                    self.finish_talk(slot);
                    self.close(slot, Ending::Removed);
                }
                Stage::WrapUp { .. } => self.close(slot, Ending::Handled),
                Stage::Accepted { .. } if contact.is_outgoing() => {
                    self.close(slot, Ending::Removed);
                }
                _ => self.close_before_answer(slot, Ending::Removed, OfferEnd::Withdrawn),
            }
        }
        self.settle();
        self.schedule_changed();
        self.events = events;
    }

    /// Whether this is the new node of a new beginning, which is no member before. Only the cluster's
    /// authority gives certificates to nodes, and none for a number that was never given.
    pub(super) fn begins_anew(&self, principal: &PrincipalId, command: &Command) -> bool {
        match command {
            Command::Cluster(ClusterCommand::Recovered { node, .. }) => {
                *node == self.node_to_begin_with()
                    && principal.as_str().strip_prefix("node-")
                        == Some(alloc::format!("{}", node.0).as_str())
            }
            _ => false,
        }
    }

    pub(super) fn recovered(
        &mut self,
        epoch: u64,
        node: NodeId,
        site: SiteId,
        home: NodeHome,
        new_authority: bool,
    ) -> Outcome {
        self.require_first()?;
        if self.epoch() == epoch {
            return Ok(Reply::Revised { revision: self.members_revision });
        }
        let is_member = self.nodes.contains_key(&node);
        if !is_member && node != self.node_to_begin_with() {
            return Err(unknown("node", &alloc::format!("{}", node.0)));
        }
        let known = match self.goes_by(4) {
            true => Seq(self.last_seq.0.saturating_sub(NUMBERS_LEFT_OUT)),
            false => Seq(0),
        };
        let site = self.site_to_join(site, NodeRole::Voter)?;

        // Who began it and who was cut off for it are gone, and one node that is cut off is none.
        self.close_drill(node);

        // Nothing that was connected to any node is: also this one has been off.
        let present: Vec<NodeId> = self.nodes.keys().copied().collect();
        for other in present {
            self.lose_node(other);
            if other != node {
                self.nodes.remove(&other);
                self.events.push(Event::NodeRemoved { node: other });
            }
        }
        let now = self.clocks.now;
        let open: Vec<Seq> =
            self.tokens().filter(|token| token.is_open(now)).map(|token| token.id).collect();
        for token in open {
            if let Some(issued) = self.tokens.get_mut(&token) {
                issued.token.end = Some(TokenEnd::Revoked { at: now });
            }
            self.events.push(Event::TokenEnded { token });
        }

        // Who changed something then may not be who does now.
        self.elevations.clear();
        self.end_sessions(|_| true);
        // They may have been used, too.
        let invitations: Vec<_> = self.invitations.slots().collect();
        invitations.into_iter().for_each(|slot| drop(self.invitations.remove(slot)));

        if new_authority {
            let holders: Vec<_> = self.holders.slots().collect();
            for holder in holders {
                self.holders.remove(holder);
            }
        }

        let id = self.sites.get(site).id().clone();
        let role = NodeRole::Voter;
        let (leaving, home, moved_to) = (false, Some(home), None);
        let member = Node { id: node, site, role, leaving, home, moved_to };
        self.nodes.insert(node, member);
        self.events.push(match is_member {
            true => Event::NodeRoleChanged { node, role },
            false => Event::NodeAdded { node, site: id, role },
        });
        self.last_node = self.last_node.saturating_add(NODES_LEFT_OUT).max(node.0);
        self.members_revision.0 += 1;
        self.recovery = Some(Recovery { epoch, at: now, known });
        if self.version < RULES_OF_RECOVERY {
            self.version = RULES_OF_RECOVERY;
            self.events.push(Event::VersionRaised { to: RULES_OF_RECOVERY });
        }
        Ok(Reply::Revised { revision: self.members_revision })
    }
}
