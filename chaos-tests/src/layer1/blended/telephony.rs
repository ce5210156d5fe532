//! Connectors, and the carrier through which they call customers.

use acd::command::{BridgeFailure, Command, ContactCommand};
use acd::contact::{Contact, Stage};
use acd::features::campaigns::CampaignCommand;
use acd::ids::{ContactId, NodeId, OfferToken, SiteId};
use acd::time::{LogTime, Millis};
use proto::stored::v1::{DialCause, DialFault, TrunkCapacity};

use super::actor::{Actor, Environment};
use super::setup::{connector_name, valid};
use crate::history::{CallResult, DialledCall};

/// The number of calls before the carrier's outage.
const CALLS_BEFORE_OUTAGE: usize = 6;
/// Long enough for a suspension and a failed probe.
const OUTAGE: Millis = Millis::seconds(30);

/// Dials each accepted call once, and repeats its report until the state reflects it.
pub(super) async fn run_connector(environment: &Environment, site: &str) {
    let name = connector_name(site);
    let mut actor = environment.actor(&name, &name);
    let (ingress, site) = (actor.principal.clone(), valid(SiteId::new(site)));
    let mut reports: Vec<(OfferToken, Command)> = Vec::new();
    loop {
        let work = actor.read(|centre| {
            let own = centre.tables().contacts().filter(|it| it.ingress == ingress);
            let accepted = own.filter(|it| matches!(it.stage, Stage::Accepted { .. }));
            (centre.streams_of(&ingress).is_empty(), accepted.min_by_key(|it| it.seq).cloned())
        });
        let (is_detached, contact) = work.await;
        if is_detached {
            let (ingress, node) = (ingress.clone(), NodeId(actor.node));
            actor.submit(ContactCommand::Attach { ingress, node }).await;
            let capacity = TrunkCapacity {
                campaign_channels: Some(1),
                interval_ms: 250,
                is_unavailable: false,
                is_full: false,
            };
            actor.submit(CampaignCommand::ReportTrunk { capacity }).await;
        } else if let Some(contact) = contact
            && let Some(with) = contact.stage.engagement()
        {
            if let Some((_, report)) = reports.iter().find(|(token, _)| *token == with.token) {
                actor.submit(report.clone()).await;
            } else {
                let result = dial(environment, &mut actor, &site, &contact).await;
                reports.push((with.token, report(contact.id, with.token, result)));
            }
        }
    }
}

async fn dial(
    environment: &Environment,
    actor: &mut Actor<'_>,
    site: &SiteId,
    contact: &Contact,
) -> CallResult {
    let is_down = is_carrier_down(&environment.ledger.borrow().calls, contact.arrived);
    let result = match actor.rng.below(4) {
        _ if !contact.is_outgoing() => CallResult::Answered,
        _ if is_down => CallResult::CarrierFault,
        0 => CallResult::NoAnswer,
        1 => CallResult::Busy,
        _ => CallResult::Answered,
    };
    let number = contact.attributes.value(if contact.is_outgoing() { "to" } else { "callback" });
    environment.ledger.borrow_mut().calls.push(DialledCall {
        contact: contact.id.clone(),
        number: number.expect("a call has a number"),
        site: site.clone(),
        ordered: contact.arrived,
        seen_index: actor.seen_index,
        result,
    });
    if result != CallResult::CarrierFault {
        actor.pause(500, 2_000).await;
    }
    result
}

fn is_carrier_down(calls: &[DialledCall], now: LogTime) -> bool {
    match calls.iter().find(|call| call.result == CallResult::CarrierFault) {
        Some(first) => now.since(first.ordered) < OUTAGE,
        None => calls.len() >= CALLS_BEFORE_OUTAGE,
    }
}

fn report(contact: ContactId, token: OfferToken, result: CallResult) -> Command {
    let (failure, sip_status, fault) = match result {
        CallResult::Answered => return ContactCommand::Bridged { contact, token }.into(),
        CallResult::NoAnswer => (BridgeFailure::CustomerNoAnswer, 487, DialFault::Unspecified),
        CallResult::Busy => (BridgeFailure::CustomerBusy, 486, DialFault::Unspecified),
        CallResult::CarrierFault => (BridgeFailure::NoLine, 503, DialFault::Trunk),
    };
    let cause = DialCause { sip_status, q850_cause: 0, fault: fault.into() };
    CampaignCommand::ReportDial { contact, token: Some(token), failure, cause }.into()
}
