//! Reconciles the connector's calls with Asterisk's channels and bridges, on each connection and
//! once a minute.

use std::collections::{BTreeMap, HashSet};

use tokio::time::Instant;

use super::errands::Done;
use super::{Connector, Due, RECONCILE_INTERVAL};
use crate::ari::cause::NORMAL;
use crate::ari::{Bridge, Channel, Request, bridges, channels, is_customers, lamps};
use crate::call::{Act, Call, Inventory};
use crate::phone_agents::{Lamp, Wish};

/// The first Stasis argument of channels that connectors create.
const OWN_CHANNEL_KINDS: [&str; 6] = ["agent", "customer", "dial", "listener", "player", "snoop"];

/// The state of reconciliation.
#[derive(Default)]
pub(super) struct Reconciliation {
    question: Option<InventoryRequest>,
    /// When the inventory was last requested.
    asked: Option<Instant>,
    /// When the cluster last responded with a quorum.
    answered: Option<Instant>,
    occasion: ReconcileReason,
    /// The number of completed reconciliations.
    times: u32,
}

/// A pending inventory request: its request numbers, and the connector's state when it was sent.
struct InventoryRequest {
    bridges: u64,
    channels: u64,
    lamps: u64,
    known: StateAtRequest,
    /// Asterisk's bridges, or `None` until they have been received.
    found: Option<Vec<Bridge>>,
}

/// The connector's state when the inventory was requested. Anything newer may be missing from the
/// response.
#[derive(Default)]
struct StateAtRequest {
    /// The channels of each call.
    lines: BTreeMap<String, Vec<String>>,
    /// The channels of phones in other calls.
    elsewhere: Vec<String>,
    /// The channels that other sites have opened to local phones.
    far: Vec<String>,
    /// The bridges of customers left with an external party.
    pairs: Vec<String>,
    /// The channels of customers.
    customers: Vec<String>,
}

/// The reason for the next reconciliation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum ReconcileReason {
    /// The regular interval has elapsed.
    #[default]
    Minute,
    /// Asterisk was unreachable, and events were lost.
    Connection,
}

impl Reconciliation {
    /// Returns whether the existing calls have been recovered.
    pub fn is_known(&self) -> bool {
        self.times > 0
    }

    /// Returns whether exactly one reconciliation has completed.
    pub fn is_first(&self) -> bool {
        self.times == 1
    }

    /// Returns whether a reconciliation is due. Each connection restarts the interval, superseding
    /// earlier timers.
    pub fn is_due(&self, now: Instant) -> bool {
        self.asked.is_none_or(|asked| now >= asked + RECONCILE_INTERVAL)
    }

    pub fn forget(&mut self) {
        *self = Self::default();
    }

    pub fn on_reconnected(&mut self) {
        self.occasion = ReconcileReason::Connection;
    }

    /// Records that the cluster has responded with a quorum.
    pub fn note_answer(&mut self) {
        self.answered = Some(Instant::now());
    }

    /// Records an inventory request. Returns `true` if the cluster has responded since the previous
    /// one.
    fn ask(&mut self, now: Instant) -> bool {
        let before = self.asked.replace(now);
        self.answered.is_some_and(|answered| before.is_none_or(|before| answered >= before))
    }
}

impl Connector {
    /// Requests Asterisk's inventory, ordered after all pending channel creations. Channels
    /// requested later are not treated as missing.
    pub(super) fn reconcile(&mut self) {
        let now = Instant::now();
        self.timeline.note(now + RECONCILE_INTERVAL, Due::Reconciliation);
        let cluster_answers = self.reconciliation.ask(now);
        for contact in self.calls.keys().cloned().collect::<Vec<_>>() {
            self.with_call(&contact, |call| call.renew_time_limit(cluster_answers));
        }
        let lines = self.calls.iter().map(|(contact, call)| (contact.clone(), call.lines()));
        let known = StateAtRequest {
            lines: lines.collect(),
            elsewhere: self.phones.elsewhere.lines(),
            far: self.phones.far.lines(),
            pairs: self.unowned.pairs.bridges(),
            customers: self.open_lines.on_inventory_requested(),
        };
        self.reconciliation.question = Some(InventoryRequest {
            bridges: self.asterisk.link.request_after_pending(bridges()),
            channels: self.asterisk.link.request_after_pending(channels()),
            lamps: self.asterisk.link.request_after_pending(lamps()),
            known,
            found: None,
        });
    }

    /// Handles a response to the inventory requests. Returns `false` for any other response.
    pub(super) fn on_inventory_response(&mut self, number: u64, status: u16, body: &str) -> bool {
        let Some(question) = &mut self.reconciliation.question else { return false };
        if number == question.bridges {
            question.found = serde_json::from_str(body).ok().filter(|_| status == 200);
        } else if number == question.channels {
            let channels = serde_json::from_str::<Vec<Channel>>(body).ok();
            let (known, bridges) = (std::mem::take(&mut question.known), question.found.take());
            // Channels cannot be classified without the bridges.
            if let (200, Some(channels), Some(bridges)) = (status, channels, bridges) {
                let channels = channels.into_iter().map(|channel| (channel.id.clone(), channel));
                self.compare(known, &Inventory { channels: channels.collect(), bridges });
            } else {
                tracing::warn!(status, "failed to list Asterisk's channels and bridges");
            }
        } else if number == question.lamps {
            let lamps: Vec<Lamp> = serde_json::from_str(body).unwrap_or_default();
            for phone in self.phones.agents.stale_lamps(&lamps) {
                self.ask(Request::lamp(&format!("ready-{phone}"), false));
            }
        } else {
            return false;
        }
        true
    }

    fn compare(&mut self, known: StateAtRequest, there: &Inventory) {
        for (contact, mut lines) in known.lines {
            lines.retain(|line| !self.transfers.line_ends.keeps(line));
            self.with_call(&contact, |call| call.compare(&lines, there));
        }
        let is_there = |line: &str| there.channels.contains_key(line);
        for line in known.elsewhere.iter().filter(|line| !is_there(line)) {
            self.untrack_phone_channel(line);
        }
        for line in known.customers.iter().filter(|line| !is_there(line)) {
            self.on_customer_channel_gone(line);
        }
        self.reconcile_remote_channels(&known.far, is_there);
        self.reconcile_pairs(&known.pairs, &there.bridges);
        let application = self.shared.config.asterisk.application.clone();
        let is_ours = |channel: &&Channel| {
            channel.dialplan.app_data.split(',').next() == Some(application.as_str())
        };
        let mut strays = Vec::new();
        for channel in there.channels.values().filter(is_ours) {
            if self.unowned.has(&channel.id) || self.transfers.has(&channel.id) {
                continue;
            }
            let owner = self.call_for_channel(&channel.id);
            if owner.is_some_and(|call| call.owns_channel(&channel.id)) {
                continue;
            }
            let args: Vec<String> =
                channel.dialplan.app_data.split(',').skip(1).map(str::to_owned).collect();
            if let Some(call) = Call::found(self.shared.clone(), channel, there) {
                self.resume_call(call);
            } else if args.first().is_some_and(|kind| kind == "call") {
                self.arrives(&args, channel);
            } else if args.first().is_some_and(|kind| kind == "dial")
                && channel.variable("QC_TOKEN").is_none()
            {
                self.dials(&args, channel);
            } else if args.first().is_some_and(|kind| kind == "csat") {
                self.on_csat_rating(&args, channel);
            } else if args.first().is_some_and(|kind| kind == "left") {
                self.on_local_phone_gone(channel);
            } else if args.first().is_some_and(|kind| kind == "duty") {
                match channel.is_up() {
                    false => self.on_feature_code(&args, channel),
                    // The channel was answered with a tone, but never hung up.
                    true => strays.push(channel.id.clone()),
                }
            } else if args.first().is_some_and(|kind| OWN_CHANNEL_KINDS.contains(&kind.as_str())) {
                strays.push(channel.id.clone());
            } else if args.is_empty() && self.is_sent(channel) && is_customers(channel) {
                // A phone transferred while no connector was running.
                if !self.reconciliation.is_known() {
                    self.on_channel_transferred(channel);
                }
            } else if args.is_empty() && !self.reconciliation.is_known() {
                // Asterisk joined two channels through this one, which the previous connector
                // should have hung up.
                strays.push(channel.id.clone());
            }
        }
        for channel in there.channels.values() {
            self.track_phone_channel(channel);
            self.track_customer_channel(channel);
            self.renew_open_channel(&channel.id);
        }
        for channel in there.channels.values() {
            self.guard(channel);
        }
        if std::mem::take(&mut self.reconciliation.occasion) == ReconcileReason::Connection {
            self.clear_ended_second_calls(there);
            self.assume_unheld(there.channels.values());
        }
        self.protect_channels(there.channels.values());
        let calls = &self.calls;
        self.owners.prune(|contact| calls.contains_key(contact), is_there);
        // These are phones whose calls have ended or have no owner any more.
        for stray in strays {
            if self.calls.values().any(|call| call.owns_channel(&stray)) {
                continue;
            }
            let line = there.channels.get(&stray);
            let found = |line| Call::recover_with_caller(self.shared.clone(), line, there);
            match line.and_then(found).filter(|call| !self.calls.contains_key(call.contact())) {
                Some(call) => self.resume_call(call),
                None => self.ask(Request::hang_up(&stray, NORMAL)),
            }
        }
        for bridge in self.unused_bridges(&there.bridges) {
            self.ask(Request::destroy_bridge(&bridge));
        }
        self.reconciliation.times = self.reconciliation.times.saturating_add(1);
        self.discover_nodes();
        self.find_lost_calls();
    }

    /// Resumes a call of a previous connector.
    fn resume_call(&mut self, call: Call) {
        let contact = call.contact().to_owned();
        tracing::info!(contact, "resumed existing call");
        self.streams.current.hold(&contact, call.talks_by());
        self.take_in(call);
        if self.reconciliation.is_known() {
            // The open streams have not claimed this call.
            self.act(&contact, Act::Claim);
        }
    }

    /// Returns the bridges that connectors created and no call uses any more.
    fn unused_bridges(&self, there: &[Bridge]) -> Vec<String> {
        let used: HashSet<&str> = self.calls.values().flat_map(Call::bridges).collect();
        let ids = there.iter().map(|bridge| &bridge.id);
        let is_used = |id: &String| used.contains(id.as_str()) || self.unowned.pairs.has_bridge(id);
        ids.filter(|id| id.starts_with("qc-") && !is_used(id)).cloned().collect()
    }

    /// Looks for calls that exist in the cluster but not in Asterisk, and for agents who were left
    /// without a connector.
    pub(super) fn find_lost_calls(&self) {
        let site = self.shared.config.site.as_str().to_owned();
        let (directory, name) = (self.cluster.directory.clone(), self.cluster.name.clone());
        self.spawn_request(async move {
            match directory.calls_of(&name, &site).await {
                Ok(calls) => Some(Done::Calls(calls)),
                Err(error) => {
                    tracing::debug!(%error, "failed to list the cluster's calls");
                    None
                }
            }
        });
        self.reconcile_phone_states();
        self.find_phone_agents();
    }

    /// Looks for a previous connector's phone-only agents during the first few minutes. The loss of
    /// their sessions may be detected late, and on an island not until it starts.
    fn find_phone_agents(&self) {
        if self.reconciliation.times > 2 {
            return;
        }
        let site = self.shared.config.site.as_str().to_owned();
        let (directory, does) = (self.cluster.directory.clone(), self.errands.does.clone());
        self.spawn_request(async move {
            let left = directory.left_alone(&site).await.unwrap_or_default();
            for (agent, phone) in left {
                let phone = phone.name;
                // The connector may have exited.
                let _ = does.send(Done::Key { agent, phone, line: None, wish: Wish::Resume });
            }
            None
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cluster_counts_as_reachable_if_it_responded_since_last_reconciliation() {
        let (mut last, begun) = (Reconciliation::default(), Instant::now());
        assert!(!last.ask(begun));
        last.answered = Some(begun + RECONCILE_INTERVAL / 2);
        assert!(last.ask(begun + RECONCILE_INTERVAL));
        assert!(!last.ask(begun + RECONCILE_INTERVAL * 2));
    }

    #[test]
    fn reconnections_do_not_multiply_reconciliations() {
        let asked = Instant::now();
        let last = Reconciliation { asked: Some(asked), ..Reconciliation::default() };
        assert!(!last.is_due(asked + RECONCILE_INTERVAL / 2));
        assert!(last.is_due(asked + RECONCILE_INTERVAL));
    }
}
