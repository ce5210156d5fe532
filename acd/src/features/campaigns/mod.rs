//! Outbound campaigns, and callbacks on request.
//!
//! A list is a sequence of [assets](crate::asset). The leader reads it and proposes one
//! [`DialOrder`] per attempt. The state machine holds each row's progress, so it rejects an order
//! that would repeat an attempt, whichever leader sends it. Each attempt is an outbound contact:
//!
//! ```text
//! preview:      Offered ─ agent accepts ─▶ Accepted ─ customer answers ─▶ Connected
//! progressive:                             Accepted ─ customer answers ─▶ Connected
//! predictive:   Scheduled (ringing) ─ customer answers ─▶ Accepted ─ agent bridged ─▶ Connected
//! ```
//!
//! # The abandonment guard
//!
//! With A abandoned and L answered calls on a day, R ringing lines and F reserved agents, a
//! predictive line starts only if A + max(0, R + 1 − F) ≤ limit × L. An answer, an unanswered line
//! or a released agent never breaks that bound, so only a failure can exceed the limit. L counts a
//! call when it closes, because only then is it known not to be an answering machine.

mod administration;
mod agents;
mod callbacks;
mod campaign;
mod command;
mod dial_reports;
mod dialling;
mod duplicate_callbacks;
mod frequency;
pub mod limits;
mod machines;
mod number_index;
mod previews;
mod progress;
mod refusals;
pub(crate) mod rejections;
mod results;
mod returned_calls;
#[cfg(test)]
mod samples;
mod settings;
mod snapshot;
mod suspension;
mod trunks;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use proto::stored::v1::RowResult;
use proto::stored::v1::TrunkState;
use proto::stored::v1::snapshot_item::Item;

use self::callbacks::CallbackRequest;
use self::number_index::NumberIndex;
use crate::apply::Outcome;
use crate::asset::Asset;
use crate::collections::digest::Digest;
use crate::command::metadata::{node_only_metadata, scoped_admin_metadata, unaudited_metadata};
use crate::command::{Command, CommandMetadata, Subject};
use crate::event::{ContactEvent, Event, ObjectKind};
use crate::features::dispatch::{hash_items, misrouted};
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{CampaignId, ContactId, NodeId, PrincipalId, QueueId, SiteId};
use crate::island::{Island, IslandMerge};
use crate::level::{CAMPAIGN_SAFEGUARDS, CAMPAIGNS, DIAL_RESULTS, OUTBOUND_LIMITS};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::{CUSTOMER_ACTION_ROLES, Role, Roles};
use crate::scope::Scope;
use crate::state::centre::Centre;
use crate::table::HashMode;
use crate::time::LogTime;

pub use self::agents::Staffing;
pub use self::campaign::Campaign;
pub use self::command::{CallListPart, CampaignCommand, CampaignStatus, DialOrder};
pub use self::frequency::{DEFAULT_FREQUENCY_LIMIT, FrequencyGuard, NO_FREQUENCY_LIMIT};
pub use self::progress::{Progress, RowState};
pub use self::refusals::is_final;
pub(crate) use self::results::is_unanswered_attempt;
pub use self::settings::{
    DEFAULT_OPT_OUT_KEY, NO_OPT_OUT_KEY, default_settings, settings_level, validate_settings,
};

/// The contact attribute that names a call's campaign.
pub const CAMPAIGN_ATTRIBUTE: &str = "campaign";
/// The contact attribute that numbers a row's attempts, from 1.
pub const ATTEMPT_ATTRIBUTE: &str = "attempt";
/// The column and contact attribute that hold the evidence of a customer's consent.
pub const CONSENT_ATTRIBUTE: &str = "consent";
/// The attributes that the cluster sets or dials, and that therefore cannot be columns of a list.
pub const RESERVED_COLUMNS: [&str; 5] =
    ["to", "from", "callback", CAMPAIGN_ATTRIBUTE, ATTEMPT_ATTRIBUTE];
/// The contact attribute with the final SIP status of the latest unanswered call.
pub const SIP_STATUS_ATTRIBUTE: &str = "dial.sip_status";
/// The contact attribute with the Q.850 cause of the latest unanswered call.
pub const Q850_CAUSE_ATTRIBUTE: &str = "dial.q850_cause";
/// The results whose rows a supervisor can reset.
pub const RESETTABLE_RESULTS: &[RowResult] = &[
    RowResult::NoAnswer,
    RowResult::Busy,
    RowResult::InvalidNumber,
    RowResult::AnsweringMachine,
    RowResult::CallAgain,
    RowResult::Abandoned,
    RowResult::Failed,
    RowResult::Skipped,
];
/// The roles that manage campaigns and the do-not-call list.
pub const MANAGERS: &[Role] = &[Role::Supervisor, Role::Admin];

/// An attempt whose contact is live, or closed so recently that its disposition may still arrive.
#[derive(Clone)]
struct CampaignCall {
    contact: ContactId,
    campaign: CampaignId,
    row: u32,
    /// The start of the calendar day in which the attempt counts.
    day: LogTime,
    /// Whether the call is a predictive line that has not been answered.
    ringing: bool,
    /// The row's result if the contact closes without a conversation or a more specific outcome.
    /// Once the contact has closed, the actual result.
    fallback: RowResult,
    closed: Option<LogTime>,
    /// Whether the customer's refusal was imported during the attempt.
    is_refused: bool,
}

/// All campaigns and their calls.
#[derive(Clone, Default)]
pub(crate) struct Campaigns {
    by_id: BTreeMap<CampaignId, Campaign>,
    calls: BTreeMap<ContactId, CampaignCall>,
    /// The end of each site's pause after it had no free trunk channel.
    backoffs: BTreeMap<SiteId, LogTime>,
    /// By connector.
    trunks: BTreeMap<PrincipalId, TrunkState>,
    /// The minutes of the recent calls to each number.
    recent_attempts: NumberIndex,
    /// Replaced or deleted list assets, oldest first.
    discarded: Vec<Asset>,
    /// The callbacks that the current command has added to a queue. Empty between commands.
    new_callbacks: Vec<ContactId>,
}

impl Campaigns {
    fn discard(&mut self, parts: Vec<CallListPart>) {
        self.discarded.extend(parts.into_iter().map(|part| part.asset));
        self.discarded.drain(..self.discarded.len().saturating_sub(limits::DISCARDED_MAX));
    }

    fn pause_where(&mut self, predicate: impl Fn(&Campaign) -> bool) {
        for campaign in self.by_id.values_mut() {
            if campaign.status == CampaignStatus::Running && predicate(campaign) {
                campaign.status = CampaignStatus::Paused;
            }
        }
    }
}

impl Centre {
    /// Iterates over the campaigns in the order of their ids.
    pub fn campaigns(&self) -> impl Iterator<Item = &Campaign> {
        self.features.campaigns.by_id.values()
    }

    /// Returns the campaign with this id, if it exists.
    pub fn campaign(&self, id: &CampaignId) -> Option<&Campaign> {
        self.features.campaigns.by_id.get(id)
    }

    /// Returns the campaign that placed the call `contact`, if any.
    pub(crate) fn campaign_of_call(&self, contact: &ContactId) -> Option<&CampaignId> {
        self.features.campaigns.calls.get(contact).map(|call| &call.campaign)
    }

    /// Returns the list assets that were replaced or deleted last. They are customer data, so nodes
    /// delete them sooner than other unreferenced assets.
    pub fn discarded_lists(&self) -> impl Iterator<Item = Asset> {
        self.features.campaigns.discarded.iter().copied()
    }

    fn live_campaign_calls(&self, id: &CampaignId) -> impl Iterator<Item = &CampaignCall> {
        let calls = self.features.campaigns.calls.values();
        calls.filter(move |call| call.closed.is_none() && call.campaign == *id)
    }

    fn ringing_lines(&self, id: &CampaignId) -> impl Iterator<Item = &CampaignCall> {
        self.live_campaign_calls(id).filter(|call| call.ringing)
    }

    /// Stops all campaigns until the leader has removed erased customers from their lists.
    fn mark_lists_for_erasure(&mut self) {
        if self.campaigns().next().is_some() {
            let erasure = self.next_seq().0;
            self.features.campaigns.by_id.values_mut().for_each(|it| it.pending_erasure = erasure);
        }
    }
}

impl Feature for Campaigns {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        use CampaignCommand as C;
        const USAGE: &str = "this command must be sent through the Campaigns service";
        let Command::Campaign(command) = command else { misrouted() };
        let unaudited = |roles| unaudited_metadata(CAMPAIGNS, roles).via_dedicated_method(USAGE);
        let (name, campaign) = match command {
            C::Create { campaign, .. } => ("campaign create", campaign),
            C::Configure { campaign, .. } => ("campaign set", campaign),
            C::SetStatus { campaign, status: CampaignStatus::Running } => {
                ("campaign resume", campaign)
            }
            C::SetStatus { campaign, status: CampaignStatus::Paused } => {
                ("campaign pause", campaign)
            }
            C::SetStatus { campaign, status: CampaignStatus::Ended } => ("campaign end", campaign),
            C::Delete { campaign } => ("campaign delete", campaign),
            C::Export { campaign, .. } => ("campaign export", campaign),
            C::ResetRows { campaign, .. } => {
                return scoped_admin_metadata("campaign reset", DIAL_RESULTS, MANAGERS)
                    .with_subject(Subject::Other(campaign.as_str()));
            }
            C::PostponeCallback { .. } => {
                return node_only_metadata(DIAL_RESULTS, "only nodes send this command");
            }
            C::Append { campaign, .. } => {
                return scoped_admin_metadata("campaign add", OUTBOUND_LIMITS, MANAGERS)
                    .with_subject(Subject::Other(campaign.as_str()))
                    .via_dedicated_method(USAGE);
            }
            C::Refuse { campaign, .. } => {
                return scoped_admin_metadata("campaign refuse", CAMPAIGN_SAFEGUARDS, MANAGERS)
                    .with_subject(Subject::Other(campaign.as_str()))
                    .via_dedicated_method(USAGE);
            }
            C::ReportMachine { .. } | C::ReportTrunk { .. } | C::ReportDial { .. } => {
                return unaudited_metadata(DIAL_RESULTS, Roles::of(&[Role::Gateway]))
                    .via_dedicated_method(USAGE);
            }
            C::Dial { .. } | C::Exclude { .. } | C::ReplaceList { .. } => {
                return node_only_metadata(CAMPAIGNS, "only nodes send this command");
            }
            C::ReportLine { .. } => return unaudited(Roles::of(&[Role::Gateway])),
            C::RequestCallback { .. } | C::CancelCallback { .. } => {
                return unaudited(CUSTOMER_ACTION_ROLES);
            }
        };
        let level = match command {
            C::Create { settings, .. } | C::Configure { settings, .. } => settings_level(settings),
            _ => CAMPAIGNS,
        };
        let metadata = scoped_admin_metadata(name, level, MANAGERS)
            .with_subject(Subject::Other(campaign.as_str()));
        match command {
            C::Create { .. } => metadata.via_dedicated_method(USAGE).previewable(),
            C::Export { .. } => metadata.via_dedicated_method(USAGE).without_elevation(),
            _ => metadata,
        }
    }

    fn apply(
        centre: &mut Centre,
        Sender { principal, .. }: Sender<'_>,
        command: Command,
    ) -> Outcome {
        use CampaignCommand as C;
        let Command::Campaign(command) = command else { misrouted() };
        match command {
            C::Create { campaign, settings, list, paused } => {
                centre.create_campaign(principal, campaign, *settings, list, paused)
            }
            C::Configure { campaign, settings, revision } => {
                centre.configure_campaign(&campaign, *settings, revision)
            }
            C::SetStatus { campaign, status } => centre.set_campaign_status(&campaign, status),
            C::Delete { campaign } => centre.delete_campaign(&campaign),
            C::Export { campaign, .. } => centre.find_campaign(&campaign).map(drop),
            C::Exclude { campaign, revision, blocked, erased, invalid } => {
                centre.exclude_rows(&campaign, revision, &blocked, &erased, &invalid)
            }
            C::ReplaceList { campaign, erasure, list } => {
                centre.replace_list(&campaign, erasure, list)
            }
            C::Append { campaign, known_rows, list } => {
                centre.append_rows(&campaign, known_rows, list)
            }
            C::Refuse { campaign, created_index, rows } => {
                centre.refuse_rows(&campaign, created_index, rows)
            }
            C::ReportMachine { contact } => centre.on_machine_detected(principal, &contact),
            C::ReportTrunk { capacity } => centre.on_trunk_report(principal, capacity),
            C::ResetRows { campaign, result } => centre.reset_rows(&campaign, result),
            C::PostponeCallback { contact, until } => centre.postpone_callback(&contact, until),
            C::ReportDial { contact, token, failure, cause } => {
                return centre.on_dial_report(principal, &contact, token, failure, cause);
            }
            C::Dial { campaign, order } => return centre.dial_row(&campaign, &order),
            C::ReportLine { contact, failure } => {
                return centre.on_line_report(principal, &contact, failure);
            }
            C::RequestCallback { contact, queue, number, at, site, skills, attributes } => {
                let request =
                    CallbackRequest { contact, queue, number, at, site, skills, attributes };
                return centre.create_requested_callback(principal, request);
            }
            C::CancelCallback { contact } => {
                return centre.cancel_requested_callback(principal, &contact);
            }
        }?;
        Ok(Reply::Done)
    }

    fn undo(centre: &Centre, command: &Command) -> Option<Command> {
        let Command::Campaign(command) = command else { misrouted() };
        centre.undo_campaign_command(command).map(Into::into)
    }

    fn is_in_scope(centre: &Centre, scope: &Scope, command: &Command) -> bool {
        use CampaignCommand as C;
        let Command::Campaign(command) = command else { misrouted() };
        let (campaign, new) = match command {
            C::Create { campaign, settings, .. } | C::Configure { campaign, settings, .. } => {
                (campaign, Some(&**settings))
            }
            C::SetStatus { campaign, .. }
            | C::Delete { campaign }
            | C::Export { campaign, .. }
            | C::Append { campaign, .. }
            | C::ResetRows { campaign, .. } => (campaign, None),
            // A customer may refuse calls through any team.
            C::Refuse { .. } => return true,
            _ => return false,
        };
        let mut settings = centre.campaign(campaign).map(|it| &it.settings).into_iter().chain(new);
        settings.all(|it| QueueId::new(&it.queue).is_ok_and(|queue| scope.has_queue(&queue)))
    }

    fn is_urgent(command: &Command) -> bool {
        matches!(command, Command::Campaign(CampaignCommand::SetStatus { .. }))
    }

    #[cfg(test)]
    fn samples() -> Vec<Command> {
        samples::commands()
    }

    fn hash(&self, mode: HashMode, digest: &mut Digest) -> u128 {
        let kinds = [ItemKind::Campaign, ItemKind::CampaignCall, ItemKind::DiallerState];
        let shared =
            hash_items::<Self>(self, &kinds, digest).wrapping_add(self.recent_attempts.hash(mode));
        self.by_id.values().fold(shared, |sum, campaign| {
            digest.start(ItemKind::CampaignProgress as u8);
            campaign.progress.digest(mode, digest.str(campaign.id.as_str()));
            sum.wrapping_add(digest.finish()).wrapping_add(campaign.dialled.hash(mode))
        })
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, kind: ItemKind, out: &mut impl FnMut(Item)) {
        snapshot::write(fork, kind, out);
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        snapshot::restore(centre, item)
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        for Campaign { id, progress, reserved, .. } in centre.campaigns() {
            let calls = centre.live_campaign_calls(id);
            let live = calls.filter(|call| centre.contact(&call.contact).is_some()).count();
            if live != progress.count(|result, _| result == RowResult::InProgress) as usize {
                return Err(format!(
                    "campaign {id}: the rows in progress differ from the contacts"
                ));
            }
            if reserved.len() > centre.ringing_lines(id).count() {
                return Err(format!("campaign {id} has more reserved agents than ringing lines"));
            }
        }
        let mut listed: Vec<_> = centre.campaigns().flat_map(|it| &it.reserved).collect();
        let flagged = centre.agents.iter().filter(|agent| agent.is_reserved).map(|it| it.id());
        listed.sort();
        match flagged.collect::<BTreeSet<_>>().into_iter().eq(listed) {
            true => Ok(()),
            false => Err("the reserved agents differ from the campaigns' reservations".into()),
        }
    }

    fn add_assets(&self, assets: &mut BTreeSet<Asset>) {
        assets.extend(self.by_id.values().flat_map(|it| &it.list).map(|part| part.asset));
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        false
    }

    fn on_island_start(centre: &mut Centre) {
        let campaigns = core::mem::take(&mut centre.features.campaigns).by_id;
        campaigns.values().flat_map(|it| &it.reserved).for_each(|it| centre.end_reservation(it));
    }

    fn on_island_merge(centre: &mut Centre, _: &Island, merged: Merged<'_>) {
        match merged {
            Merged::ClosedContact { record, .. } => {
                centre.finish_campaign_call(&record.contact, Some(record));
                if record.answered.is_some() {
                    centre.close_returned_rows(record.channel, &record.attributes);
                }
            }
            Merged::LiveContact { contact, .. } if contact.answered.is_some() => {
                centre.close_returned_rows(contact.channel, &contact.attributes);
            }
            _ => {}
        }
    }

    fn on_island_merged(centre: &mut Centre, _: &IslandMerge) {
        // A merge that fails for a contact drops the cluster's copy without a record.
        let calls = centre.features.campaigns.calls.keys();
        let gone: Vec<_> = calls.filter(|id| centre.contact(id).is_none()).cloned().collect();
        gone.iter().for_each(|contact| centre.finish_campaign_call(contact, None));
        centre.note_all_callbacks();
    }

    fn on_erasure(centre: &mut Centre, _: &[u128], contacts: &[ContactId]) {
        centre.expire_attempts();
        centre.mark_lists_for_erasure();
        for contact in contacts {
            if centre.features.campaigns.calls.contains_key(contact) {
                centre.withdraw_pending_call(contact);
            }
        }
    }

    fn on_recovery(centre: &mut Centre, _: NodeId) {
        // Attempts and do-not-call entries may have been lost, so a supervisor must decide.
        centre.features.campaigns.pause_where(|_| true);
        centre.withdraw_previews(|_| true);
        centre.mark_lists_for_erasure();
    }

    fn on_deletion(centre: &mut Centre, kind: ObjectKind, id: &str) {
        let state = &mut centre.features.campaigns;
        match kind {
            ObjectKind::Queue => state.pause_where(|campaign| campaign.settings.queue == id),
            ObjectKind::Principal => state.trunks.retain(|connector, _| connector.as_str() != id),
            ObjectKind::Site => {
                state.backoffs.retain(|site, _| site.as_str() != id);
                for campaign in state.by_id.values_mut() {
                    campaign.rejection_runs.retain(|run| run.site != id);
                }
            }
            ObjectKind::Agent => {
                state
                    .by_id
                    .values_mut()
                    .for_each(|it| it.reserved.retain(|agent| agent.as_str() != id));
            }
            _ => {}
        }
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // Campaigns hold no credentials.
        false
    }

    fn on_events(centre: &mut Centre, first: usize) {
        if centre.features.campaigns.calls.is_empty() {
            return;
        }
        for at in first..centre.events.len() {
            if let Event::Contact { contact, what } = &centre.events[at]
                && let ContactEvent::DispositionSet { disposition, .. }
                | ContactEvent::SubjectSet { disposition } = what
            {
                centre.on_late_disposition(&contact.clone(), &disposition.clone());
            }
        }
    }
}
