//! Connectors' reports of how the calls to customers have ended.

use alloc::string::{String, ToString};

use proto::stored::v1::{DialCause, DialFault, RowResult};

use super::suspension::RejectedAttempt;
use super::{CampaignCall, Q850_CAUSE_ATTRIBUTE, SIP_STATUS_ATTRIBUTE};
use crate::apply::Outcome;
use crate::apply::calls::outbound::failed_outcome;
use crate::codec::stored::malformed;
use crate::command::BridgeFailure;
use crate::contact::{Contact, Stage};
use crate::ids::{ContactId, OfferToken, PrincipalId};
use crate::level;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Attributes;

pub(super) fn validate_cause(cause: &DialCause) -> Result<(), Rejection> {
    let is_valid = cause.sip_status < 700
        && cause.q850_cause < 128
        && DialFault::try_from(cause.fault).is_ok();
    if is_valid { Ok(()) } else { Err(malformed("DialCause".into())) }
}

fn with_cause(attributes: &Attributes, cause: DialCause) -> Result<Attributes, Rejection> {
    // An empty value removes that of a callback's earlier attempt.
    let text = |code: u32| if code == 0 { String::new() } else { code.to_string() };
    let patch = Attributes::default()
        .with_appended(SIP_STATUS_ATTRIBUTE, &text(cause.sip_status))?
        .with_appended(Q850_CAUSE_ATTRIBUTE, &text(cause.q850_cause))?;
    attributes.patched(&patch)
}

impl Centre {
    pub(super) fn on_dial_report(
        &mut self,
        connector: &PrincipalId,
        id: &ContactId,
        token: Option<OfferToken>,
        failure: BridgeFailure,
        cause: DialCause,
    ) -> Outcome {
        let slot =
            self.find_own_contact(connector, id)?.ok_or_else(|| self.closed_or_unknown(id))?;
        let contact = self.contacts.get(slot);
        let call = self.features.campaigns.calls.get(id).filter(|_| contact.is_outgoing()).cloned();
        let is_dialling = match contact.stage {
            _ if contact.ingress != *connector => false,
            Stage::Accepted { with, .. } => token == Some(with.token),
            _ => token.is_none() && call.as_ref().is_some_and(|call| call.ringing),
        };
        // Attributes that have no room for the cause must not keep the call from ending.
        if is_dialling && let Ok(attributes) = with_cause(&contact.attributes, cause) {
            self.contacts.get_mut(slot).attributes = attributes;
        }
        if is_dialling && cause.fault() == DialFault::Run {
            let (site, now) = (self.sites.get(self.contacts.get(slot).site).id(), self.now());
            for campaign in self.features.campaigns.by_id.values_mut() {
                campaign.return_recent_rows(site, now);
            }
        }
        match (call.filter(|_| is_dialling), token) {
            (Some(call), _) => self.close_attempt(slot, call, failure, cause),
            (None, Some(token)) => self.on_bridge_failed(connector, id, token, Some(failure)),
            (None, None) => Err(self.wrong_state(slot)),
        }
    }

    fn close_attempt(
        &mut self,
        slot: Slot<Contact>,
        call: CampaignCall,
        failure: BridgeFailure,
        mut cause: DialCause,
    ) -> Outcome {
        let is_in_trunk_run = cause.fault() == DialFault::Run;
        if is_in_trunk_run {
            cause.set_fault(DialFault::Number);
        }
        let (id, row, day) = (call.campaign.clone(), call.row, call.day);
        let Contact { site, seq, arrived, .. } = *self.contacts.get(slot);
        let number = self.contacts.get(slot).attributes.value("to");
        if matches!(cause.fault(), DialFault::Carrier | DialFault::Trunk) {
            self.refund_attempt(number.as_deref(), arrived);
        }
        let is_repeat = self.find_campaign(&id)?.progress.cause(row) == Some(cause);
        let call = CampaignCall { ringing: false, fallback: RowResult::Failed, ..call };
        self.features.campaigns.calls.insert(call.contact.clone(), call);
        self.close(slot, failed_outcome(Some(failure)));

        let others = self.live_campaign_calls(&id).filter_map(|it| self.contact(&it.contact));
        let pending_calls = others.filter(|it| it.site == site && it.answered.is_none()).count();
        let (site, now) = (self.sites.get(site).id().clone(), self.now());
        if mutated!(self, CarrierFaultIgnored) {
            return Ok(Reply::Done);
        }
        let campaign = self.campaign_mut(&id)?;
        campaign.progress.set_cause(row, Some(cause));
        if cause.fault() == DialFault::Unspecified {
            campaign.on_call_through(&site, seq, arrived);
        } else {
            campaign.end_other_kind_of_run(&site, cause, seq, arrived);
            let attempt =
                RejectedAttempt { row, seq, day, cause, is_repeat, is_in_trunk_run, pending_calls };
            campaign.on_call_rejected(&site, &attempt, now);
            // Probes of a suspended trunk must not use up their numbers' frequency limit.
            if cause.fault() == DialFault::Number
                && campaign.next_probe(&site).is_some()
                && self.supports_level(level::CAMPAIGN_SAFEGUARDS)
            {
                self.refund_attempt(number.as_deref(), arrived);
            }
        }
        Ok(Reply::Done)
    }

    /// Notes that a call has reached its customer's phone, if the call belongs to a campaign.
    pub(super) fn note_call_through(&mut self, slot: Slot<Contact>) {
        let (contact, state) = (self.contacts.get(slot), &mut self.features.campaigns);
        let call = state.calls.get(&contact.id);
        if let Some(campaign) = call.and_then(|call| state.by_id.get_mut(&call.campaign)) {
            campaign.on_call_through(
                self.sites.get(contact.site).id(),
                contact.seq,
                contact.arrived,
            );
        }
    }
}
