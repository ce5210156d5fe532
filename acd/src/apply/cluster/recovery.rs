//! Recovery from a single node, after quorum loss or from a backup.

use alloc::vec::Vec;

use crate::apply::{Outcome, unknown_object};
use crate::command::{ClusterCommand, Command};
use crate::contact::{Contact, Stage};
use crate::event::{Event, OfferEnd};
use crate::features::dispatch;
use crate::ids::{NodeId, PrincipalId, Seq, SiteId};
use crate::level;
use crate::limits::{NODES_LEFT_OUT, NUMBERS_LEFT_OUT, RECOVERY_OFFSET_RANGE};
use crate::members::{Recovery, TokenEnd};
use crate::record::Outcome as Ending;
use crate::reply::Reply;
use crate::site::{Node, NodeHome, NodeRole};
use crate::state::centre::Centre;
use crate::table::Slot;

/// The feature level that introduced disaster recovery. Recovering a cluster at a lower level
/// raises it to this one; `Command::since` explains why.
const RECOVERY_FEATURE_LEVEL: u32 = level::BACKUPS;

impl Centre {
    /// Returns the node id for the first node of a cluster restored from a backup. Enough ids are
    /// skipped that it should not match any assigned after the backup was taken.
    #[doc(alias = "first_restored_node")]
    pub fn node_to_begin_with(&self) -> NodeId {
        NodeId(self.last_node.saturating_add(NODES_LEFT_OUT).saturating_add(1))
    }

    /// During a recovery, skips the sequence numbers that may have been assigned after the last
    /// known log entry.
    ///
    /// Calls may still be in progress under offer tokens with those numbers, and a new offer with
    /// the same token would be confused with them. This is not a command because it is part of the
    /// recovered cluster's initial state.
    #[doc(alias = "skip_sequence_numbers")]
    pub fn leave_out_numbers(&mut self) {
        self.last_seq.0 = self.last_seq.0.saturating_add(NUMBERS_LEFT_OUT);
    }

    /// Closes the open contacts that match `is_erased`, without emitting records or events. Used
    /// while restoring a backup, for contacts whose customers' data was erased after the backup was
    /// taken.
    ///
    /// This is not a command because the restored cluster's log must not mention those contacts
    /// either.
    #[doc(alias = "discard_contacts")]
    pub fn leave_out(&mut self, is_erased: impl Fn(&Contact) -> bool) {
        self.forget_registered_callers();
        let mut contacts: Vec<Slot<Contact>> = self.contacts.slots().collect();
        contacts.retain(|slot| is_erased(self.contacts.get(*slot)));
        contacts.sort_by_key(|slot| self.contacts.get(*slot).seq);
        let events = core::mem::take(&mut self.events);
        for slot in contacts {
            // Closing a contact also closes its consultations.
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

    /// Returns whether `command` is a recovery sent by the first node of the restored cluster. That
    /// node is not yet a member, so it has no role that would authorise the command.
    ///
    /// This is safe because only the cluster's CA issues node certificates, and never for an
    /// unassigned id.
    pub(crate) fn is_recovery_node(&self, principal: &PrincipalId, command: &Command) -> bool {
        match command {
            Command::Cluster(ClusterCommand::Recovered { node, .. }) => {
                *node == self.node_to_begin_with()
                    && principal.as_str().strip_prefix("node-")
                        == Some(alloc::format!("{}", node.0).as_str())
            }
            _ => false,
        }
    }

    pub(crate) fn apply_recovery(
        &mut self,
        epoch: u64,
        node: NodeId,
        site: SiteId,
        home: NodeHome,
        new_authority: bool,
    ) -> Outcome {
        self.require_first_in_entry()?;
        if self.epoch() == epoch {
            return Ok(Reply::Revised { revision: self.members_revision });
        }
        let is_member = self.nodes.contains_key(&node);
        if !is_member && node != self.node_to_begin_with() {
            return Err(unknown_object("node", &alloc::format!("{}", node.0)));
        }
        let last_known_seq = match self.supports_level(level::RECOVERY_SEQUENCE) {
            true => Seq(self.last_seq.0.saturating_sub(NUMBERS_LEFT_OUT)),
            false => Seq(0),
        };
        let site = self.site_to_join(site, NodeRole::Voter)?;

        // A backup does not know of later recoveries, whose calls may still be in progress. The
        // epoch is random, so each recovery continues in a different range of numbers.
        if self.supports_level(level::RECOVERY_OFFSET) {
            self.last_seq.0 = self.last_seq.0.saturating_add(epoch % RECOVERY_OFFSET_RANGE);
        }
        dispatch::on_recovery(self, node);
        if new_authority {
            self.forget_generated_recovery_key();
        }

        // All connections are gone, including this node's, since it was down too.
        let present: Vec<NodeId> = self.nodes.keys().copied().collect();
        for other in present {
            self.on_node_lost(other);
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

        if new_authority {
            self.on_ca_replaced();
            // A new CA follows a compromise, which may have exposed this key too.
            self.lookup_key = None;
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
        self.recovery = Some(Recovery { epoch, at: now, known: last_known_seq });
        if self.feature_level < RECOVERY_FEATURE_LEVEL {
            self.feature_level = RECOVERY_FEATURE_LEVEL;
            self.events.push(Event::VersionRaised { to: RECOVERY_FEATURE_LEVEL });
        }
        Ok(Reply::Revised { revision: self.members_revision })
    }
}
