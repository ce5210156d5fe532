//! Reconciles the connector's calls with Asterisk's channels and bridges, on each connection and
//! once a minute.

use std::collections::{BTreeMap, HashSet};

use tokio::time::Instant;

use super::admission::is_admission_check;
use super::background_requests::BackgroundResult;
use super::dialled_numbers::looked_up_number;
use super::ivr::FLOW_CALLER;
use super::lost_calls::parse_start_time;
use super::{Connector, RECONCILE_INTERVAL, Scheduled};
use crate::ari::cause::NORMAL;
use crate::ari::{
    Bridge, Channel, Request, is_customer_channel, list_bridges, list_channels, list_device_states,
    system_status,
};
use crate::call::{Call, CallAction, Inventory};
use crate::cluster::reads::read_with_retries;
use crate::phone_agents::{KeypadRequest, Lamp};

/// The kinds of channel that a connector creates or sets up. The kind is passed as the channel's
/// first Stasis argument.
const OWN_CHANNEL_KINDS: [&str; 7] =
    ["agent", "amd", "customer", "dial", "listener", "player", "snoop"];

/// The state of the periodic reconciliation of the connector's calls with Asterisk's channels and
/// bridges.
#[derive(Default)]
pub(super) struct Reconciliation {
    request: Option<InventoryRequest>,
    /// When Asterisk's lists of channels and bridges were last requested.
    requested_at: Option<Instant>,
    /// When a response from the cluster last confirmed a quorum.
    quorum_seen_at: Option<Instant>,
    reason: ReconcileReason,
    /// The number of completed reconciliations of the connector's calls with Asterisk's channels.
    completed: u32,
}

/// A pending request for Asterisk's channels and bridges: its request ids, and the connector's
/// state when it was sent.
struct InventoryRequest {
    status: u64,
    bridges: u64,
    channels: u64,
    device_states: u64,
    state_at_request: StateAtRequest,
    /// Asterisk's bridges, or `None` until they have been received.
    received_bridges: Option<Vec<Bridge>>,
}

/// A snapshot of the connector's channels and bridges, taken when it requested Asterisk's lists. A
/// channel or bridge missing from those lists counts as ended only if it is in this snapshot. Newer
/// ones may not be listed yet.
#[derive(Default)]
struct StateAtRequest {
    /// The channel ids of each call, by contact id.
    call_channels: BTreeMap<String, Vec<String>>,
    /// The channel ids of local phones' non-ACD calls (those that the cluster did not route).
    other_calls: Vec<String>,
    /// The channels that other sites have opened to local phones.
    remote: Vec<String>,
    /// The ids of the bridges that connect a customer with an external party after a transfer.
    pairs: Vec<String>,
    /// The ids of the tracked customer channels, including those that belong to no call.
    customers: Vec<String>,
    /// The ids of the channels on the trunk.
    trunk: HashSet<String>,
}

/// The reason for the next reconciliation of the connector's calls with Asterisk's channels.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum ReconcileReason {
    /// The periodic reconciliation with Asterisk is due.
    #[default]
    Interval,
    /// Asterisk was unreachable, and events were lost.
    Reconnection,
}

impl Reconciliation {
    /// Returns whether the first reconciliation with Asterisk has completed. That reconciliation
    /// recovers the calls that existed before the connector started.
    pub fn has_recovered(&self) -> bool {
        self.completed > 0
    }

    /// Returns whether exactly one reconciliation with Asterisk has completed.
    pub fn is_first(&self) -> bool {
        self.completed == 1
    }

    /// Returns whether the periodic reconciliation with Asterisk is due. Each new connection to
    /// Asterisk restarts the interval, superseding earlier timers.
    pub fn is_due(&self, now: Instant) -> bool {
        self.requested_at.is_none_or(|requested_at| now >= requested_at + RECONCILE_INTERVAL)
    }

    pub fn cancel(&mut self) {
        *self = Self::default();
    }

    pub fn on_reconnected(&mut self) {
        self.reason = ReconcileReason::Reconnection;
    }

    /// Records that a response from the cluster has confirmed a quorum.
    pub fn note_quorum(&mut self) {
        self.quorum_seen_at = Some(Instant::now());
    }

    /// Records a request for Asterisk's channels and bridges. Returns `true` if the cluster has
    /// confirmed a quorum since the previous request.
    fn note_request(&mut self, now: Instant) -> bool {
        let before = self.requested_at.replace(now);
        self.quorum_seen_at.is_some_and(|answered| before.is_none_or(|before| answered >= before))
    }
}

impl Connector {
    /// Starts reconciling the connector's calls with Asterisk, by requesting its lists of channels
    /// and bridges. The requests are sent after all pending channel creations have completed.
    /// Channels created later are not treated as missing.
    pub(super) fn reconcile(&mut self) {
        let now = Instant::now();
        self.timeline.schedule(now + RECONCILE_INTERVAL, Scheduled::Reconciliation);
        self.check_dial_plan();
        self.recheck_trunks();
        let cluster_answers = self.reconciliation.note_request(now);
        for contact in self.calls.keys().cloned().collect::<Vec<_>>() {
            self.with_call(&contact, |call| call.renew_time_limit(cluster_answers));
        }
        let lines =
            self.calls.iter().map(|(contact, call)| (contact.clone(), call.expected_channels()));
        let state_at_request = StateAtRequest {
            call_channels: lines.collect(),
            other_calls: self.phones.other_calls.channel_ids(),
            remote: self.phones.remote.channel_ids(),
            pairs: self.unowned.pairs.bridges(),
            trunk: self.trunk_usage.channels.keys().cloned().collect(),
            customers: self.customer_channels.on_inventory_requested(),
        };
        self.reconciliation.request = Some(InventoryRequest {
            status: self.asterisk.link.request_after_pending(system_status()),
            bridges: self.asterisk.link.request_after_pending(list_bridges()),
            channels: self.asterisk.link.request_after_pending(list_channels()),
            device_states: self.asterisk.link.request_after_pending(list_device_states()),
            state_at_request,
            received_bridges: None,
        });
    }

    /// Handles Asterisk's status, channels, bridges or device states, requested for reconciliation.
    /// Returns `false` if `number` is the id of a different ARI request.
    pub(super) fn on_inventory_response(&mut self, number: u64, status: u16, body: &str) -> bool {
        let Some(request) = &mut self.reconciliation.request else { return false };
        if number == request.status {
            if let Some(started) = parse_start_time(body) {
                self.on_asterisk_start_time(started);
            }
        } else if number == request.bridges {
            request.received_bridges = serde_json::from_str(body).ok().filter(|_| status == 200);
        } else if number == request.channels {
            let channels = serde_json::from_str::<Vec<Channel>>(body).ok();
            let (state_at_request, bridges) =
                (std::mem::take(&mut request.state_at_request), request.received_bridges.take());
            // Channels cannot be classified without the bridges.
            if let (200, Some(channels), Some(bridges)) = (status, channels, bridges) {
                let channels = channels.into_iter().map(|channel| (channel.id.clone(), channel));
                self.apply_inventory(
                    state_at_request,
                    &Inventory { channels: channels.collect(), bridges },
                );
            } else {
                tracing::warn!(status, "failed to list Asterisk's channels and bridges");
            }
        } else if number == request.device_states {
            let lamps: Vec<Lamp> = serde_json::from_str(body).unwrap_or_default();
            for phone in self.phones.agents.stale_lamps(&lamps) {
                self.request(Request::set_lamp(&format!("ready-{phone}"), false));
            }
        } else {
            return false;
        }
        true
    }

    fn apply_inventory(&mut self, state_at_request: StateAtRequest, inventory: &Inventory) {
        for (contact, mut lines) in state_at_request.call_channels {
            lines.retain(|line| !self.transfers.channel_ends.is_withheld(line));
            self.with_call(&contact, |call| call.catch_up(&lines, inventory));
        }
        let exists = |line: &str| inventory.channels.contains_key(line);
        for line in state_at_request.other_calls.iter().filter(|line| !exists(line)) {
            self.untrack_phone_channel(line);
        }
        for line in state_at_request.customers.iter().filter(|line| !exists(line)) {
            self.on_customer_channel_gone(line);
        }
        self.trunk_usage
            .channels
            .retain(|id, _| exists(id) || !state_at_request.trunk.contains(id));
        // A channel that was already known may have ended since the list was made.
        for channel in
            inventory.channels.values().filter(|it| !state_at_request.trunk.contains(&it.id))
        {
            self.track_trunk_channel(channel);
        }
        self.reconcile_remote_channels(&state_at_request.remote, exists);
        self.reconcile_pairs(&state_at_request.pairs, &inventory.bridges);
        let application = self.context.config.asterisk.application.clone();
        let is_ours = |channel: &&Channel| {
            channel.dialplan.app_data.split(',').next() == Some(application.as_str())
        };
        let mut strays = Vec::new();
        for channel in inventory.channels.values().filter(is_ours) {
            if self.unowned.contains(&channel.id)
                || self.transfers.is_ending(&channel.id)
                || self.ivr.has_transfer(&channel.id)
            {
                continue;
            }
            let owner = self.call_for_channel(&channel.id);
            if owner.is_some_and(|call| call.owns_channel(&channel.id)) {
                continue;
            }
            let args: Vec<String> =
                channel.dialplan.app_data.split(',').skip(1).map(str::to_owned).collect();
            if is_admission_check(&args) || looked_up_number(&args).is_some() {
                // The channel may have moved on, and the dial plan times out a check that was missed.
                continue;
            }
            if let Some(call) = Call::restore(self.context.clone(), channel, inventory) {
                self.resume_call(call);
            } else if args.first().is_some_and(|kind| kind == "call") {
                self.on_caller_arrived(&args, channel);
            } else if args.first().is_some_and(|kind| kind == "dial")
                && channel.variable("QC_TOKEN").is_none()
            {
                self.on_agent_dialled(&args, channel);
            } else if args.first().is_some_and(|kind| kind == FLOW_CALLER) {
                // Otherwise the session is running, or has ended since the list was made.
                if self.reconciliation.reason == ReconcileReason::Reconnection {
                    self.on_flow_caller(&args, channel);
                }
            } else if args.first().is_some_and(|kind| kind == "csat" || kind == "nps") {
                self.on_survey_answer(&args, channel);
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
            } else if args.is_empty()
                && self.is_transferred_here(channel)
                && is_customer_channel(channel)
            {
                // A phone transferred while no connector was running.
                if !self.reconciliation.has_recovered() {
                    self.on_channel_transferred(channel);
                }
            } else if args.is_empty() && !self.reconciliation.has_recovered() {
                // Asterisk joined two channels through this one, which the previous connector
                // should have hung up.
                strays.push(channel.id.clone());
            }
        }
        for channel in inventory.channels.values() {
            self.track_phone_channel(channel);
            self.track_customer_channel(channel);
            self.renew_open_channel(&channel.id);
        }
        for channel in inventory.channels.values() {
            self.check_phone_busy(channel);
        }
        if std::mem::take(&mut self.reconciliation.reason) == ReconcileReason::Reconnection {
            self.clear_ended_second_calls(inventory);
            self.assume_unheld(inventory.channels.values());
        }
        self.protect_channels(inventory.channels.values());
        self.unqueued.set_unconfirmed(false);
        let calls = &self.calls;
        self.owners.prune(|contact| calls.contains_key(contact), exists);
        // These are phones whose calls have ended or have no owner any more.
        for stray in strays {
            if self.calls.values().any(|call| call.owns_channel(&stray)) {
                continue;
            }
            let line = inventory.channels.get(&stray);
            let found = |line| Call::recover_with_caller(self.context.clone(), line, inventory);
            match line.and_then(found).filter(|call| !self.calls.contains_key(call.contact())) {
                Some(call) => self.resume_call(call),
                None => self.request(Request::hang_up(&stray, NORMAL)),
            }
        }
        for bridge in self.unused_bridges(&inventory.bridges) {
            self.request(Request::destroy_bridge(&bridge));
        }
        self.reconciliation.completed = self.reconciliation.completed.saturating_add(1);
        self.discover_nodes();
        self.find_lost_calls();
    }

    /// Takes over `call`, which was recovered from the channels that a previous connector left in
    /// Asterisk.
    fn resume_call(&mut self, call: Call) {
        let contact = call.contact().to_owned();
        tracing::info!(contact, "resumed existing call");
        self.streams.current.hold(&contact, call.bridged_token());
        self.add_call(call);
        if self.reconciliation.has_recovered() {
            // The open streams have not claimed this call.
            self.execute(&contact, CallAction::Claim);
        }
    }

    /// Returns the ids of the bridges in `inventory` that were created by a connector but are no
    /// longer in use.
    fn unused_bridges(&self, inventory: &[Bridge]) -> Vec<String> {
        let used: HashSet<&str> = self.calls.values().flat_map(Call::bridges).collect();
        let ids = inventory.iter().map(|bridge| &bridge.id);
        let is_used = |id: &String| used.contains(id.as_str()) || self.unowned.pairs.has_bridge(id);
        ids.filter(|id| id.starts_with("qc-") && !is_used(id)).cloned().collect()
    }

    /// Looks for calls that exist in the cluster but not in Asterisk, and for agents who were left
    /// without a connector.
    pub(super) fn find_lost_calls(&self) {
        self.list_cluster_calls();
        self.reconcile_phone_states();
        self.find_phone_agents();
    }

    /// Resumes the sessions of phone-only agents that a previous connector held. Runs repeatedly
    /// during the first few minutes after start-up, because the cluster may be late to detect the
    /// lost sessions. An island detects them only once it has started.
    fn find_phone_agents(&self) {
        if self.reconciliation.completed > 2 {
            return;
        }
        let site = self.context.config.site.as_str().to_owned();
        let sender = self.background.sender.clone();
        self.spawn_lookup(|directory| async move {
            let read = || directory.disconnected_agents(&site);
            let left = read_with_retries("disconnected agents", read).await?;
            for (agent, phone) in left {
                let phone = phone.name;
                // The connector may have exited.
                let _ = sender.send(BackgroundResult::FeatureCode {
                    agent,
                    phone,
                    line: None,
                    request: KeypadRequest::Resume,
                });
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
        let (mut last, start) = (Reconciliation::default(), Instant::now());
        assert!(!last.note_request(start));
        last.quorum_seen_at = Some(start + RECONCILE_INTERVAL / 2);
        assert!(last.note_request(start + RECONCILE_INTERVAL));
        assert!(!last.note_request(start + RECONCILE_INTERVAL * 2));
    }

    #[test]
    fn reconnections_do_not_multiply_reconciliations() {
        let requested_at = Instant::now();
        let last = Reconciliation { requested_at: Some(requested_at), ..Reconciliation::default() };
        assert!(!last.is_due(requested_at + RECONCILE_INTERVAL / 2));
        assert!(last.is_due(requested_at + RECONCILE_INTERVAL));
    }
}
