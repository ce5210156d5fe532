//! Confirms campaign calls with the cluster, and reports the results of predictive lines.

use std::time::Duration;

use acd::PromptId;
use acd::features::campaigns::CAMPAIGN_ATTRIBUTE;
use client::{ClientError, Committed};
use proto::api::v1 as api;
use proto::stored::v1::campaign_command::{ReportDial, ReportLine, ReportMachine};
use proto::stored::v1::{BridgeFailure, Channel};
use tokio::time::Instant;
use upstream::contact::decode_attributes;

use super::Connector;
use super::background_requests::BackgroundResult;
use super::nodes::ClusterAccess;
use crate::call::{CampaignDialling, NOT_DIALLED, RING_TIME, is_attempt_id};

/// Why a campaign call is not dialled.
#[derive(Debug, thiserror::Error)]
pub(super) enum DialDenial {
    #[error("the site is in island mode")]
    Island,
    #[error("the attempt has ended or is about to expire")]
    Expired,
    #[error("the campaign does not exist")]
    UnknownCampaign,
    #[error(transparent)]
    Unconfirmed(#[from] ClientError),
}

/// The cluster's permission to dial a predictive line.
pub(super) struct LinePermit {
    number: String,
    dialling: CampaignDialling,
    /// The latest time from which the line can ring in full before the cluster closes it.
    expires: Instant,
}

/// The cluster's response to a request about a predictive line or an unanswered call.
pub(super) enum LineResponse {
    Confirmation(Result<LinePermit, DialDenial>),
    Report(Option<BridgeFailure>, Result<Committed, ClientError>),
    DialReport(ReportDial, Result<Committed, ClientError>),
    MachineUnreported,
}

/// Lets a callback show the site's caller ID only if its campaign certainly does not exist: it was
/// deleted, or the attribute is a dial plan's own. After any other error the callback is retried.
fn for_callback(
    lookup: Result<CampaignDialling, DialDenial>,
) -> Result<Option<CampaignDialling>, DialDenial> {
    match lookup {
        Err(DialDenial::UnknownCampaign) => Ok(None),
        Err(DialDenial::Unconfirmed(ClientError::Refused { code, .. }))
            if code == "needs-upgrade" =>
        {
            Ok(None)
        }
        lookup => lookup.map(Some),
    }
}

impl ClusterAccess {
    /// Returns the campaign's settings if `contact` is an attempt, or a callback promised in one.
    ///
    /// # Errors
    ///
    /// Fails if `contact` must not be dialled, or its caller ID cannot be read.
    pub(super) async fn campaign_of(
        &self,
        contact: &api::ContactStatus,
    ) -> Result<Option<CampaignDialling>, DialDenial> {
        let Some(id) = decode_attributes(&contact.attributes).remove(CAMPAIGN_ATTRIBUTE) else {
            return Ok(None);
        };
        let is_attempt = contact.channel() == Channel::Outgoing && is_attempt_id(&contact.id);
        match contact.channel() {
            _ if is_attempt => self.campaign_dialling(id, true).await.map(Some),
            Channel::Callback => for_callback(self.campaign_dialling(id, false).await),
            _ => Ok(None),
        }
    }

    async fn campaign_dialling(
        &self,
        campaign: String,
        is_attempt: bool,
    ) -> Result<CampaignDialling, DialDenial> {
        if self.is_island() {
            return Err(DialDenial::Island);
        }
        let request = api::ListCampaignsRequest { linearizable: true, campaign: Some(campaign) };
        let report = self.client.ask(request).await?.campaigns.pop();
        let settings =
            report.and_then(|it| it.campaign?.settings).ok_or(DialDenial::UnknownCampaign)?;
        let abandon_prompt = settings.abandon_prompt.and_then(|id| PromptId::new(&id).ok());
        Ok(CampaignDialling {
            caller_id: settings.caller_id,
            abandon_prompt,
            opt_out_key: settings
                .opt_out_key
                .filter(|key| key != acd::features::campaigns::NO_OPT_OUT_KEY),
            detects_machines: settings.machine_error_permille.is_some(),
            is_attempt,
        })
    }

    async fn line_permit(&self, contact: String, until_ms: u64) -> Result<LinePermit, DialDenial> {
        let requested_at = Instant::now();
        let found = self.client.ask(api::GetContactRequest { linearizable: true, contact }).await?;
        let live = found.live.filter(|live| live.stage == "scheduled" && live.ingress == self.name);
        let (live, freshness) = live.zip(found.freshness).ok_or(DialDenial::Expired)?;
        let left = Duration::from_millis(until_ms.saturating_sub(freshness.now_ms));
        let number = decode_attributes(&live.attributes).remove("to");
        let (number, dialling) =
            number.zip(self.campaign_of(&live).await?).ok_or(DialDenial::Expired)?;
        Ok(LinePermit { number, dialling, expires: requested_at + left.saturating_sub(RING_TIME) })
    }
}

impl Connector {
    pub(super) fn confirm_line(&self, contact: &str, until_ms: u64) {
        let (cluster, contact) = (self.cluster.clone(), contact.to_owned());
        self.spawn_request(async move {
            let permit = cluster.line_permit(contact.clone(), until_ms).await;
            Some(BackgroundResult::Line { contact, response: LineResponse::Confirmation(permit) })
        });
    }

    pub(super) fn report_line(&self, contact: &str, failure: Option<BridgeFailure>) {
        let client = self.cluster.client.clone();
        let report = ReportLine { contact: contact.to_owned(), failure: failure.map(Into::into) };
        self.spawn_request(async move {
            let response = LineResponse::Report(failure, client.report_line(&report).await);
            Some(BackgroundResult::Line { contact: report.contact, response })
        });
    }

    pub(super) fn report_machine(&self, contact: &str) {
        let (client, report) =
            (self.cluster.client.clone(), ReportMachine { contact: contact.to_owned() });
        self.spawn_request(async move {
            client.report_machine(&report).await.err()?;
            Some(BackgroundResult::Line {
                contact: report.contact,
                response: LineResponse::MachineUnreported,
            })
        });
    }

    pub(super) fn on_line_response(&mut self, contact: &str, response: LineResponse) {
        let permit = match response {
            LineResponse::Report(failure, result) => {
                return self.with_call(contact, |call| call.on_line_report_result(failure, result));
            }
            LineResponse::DialReport(report, result) => {
                return self.with_call(contact, |call| call.on_dial_report_result(report, result));
            }
            // The call then counts as abandoned.
            LineResponse::MachineUnreported => {
                return self.with_call(contact, crate::call::Call::report_hang_up);
            }
            LineResponse::Confirmation(_) if self.cluster.is_island() => Err(DialDenial::Island),
            LineResponse::Confirmation(Ok(permit)) if Instant::now() >= permit.expires => {
                Err(DialDenial::Expired)
            }
            LineResponse::Confirmation(permit) => permit,
        };
        let decision = match permit {
            Ok(LinePermit { number, dialling, .. }) => match self.report_if_connected(&number) {
                true => Err(BridgeFailure::CustomerBusy),
                false => Ok((number, dialling)),
            },
            Err(error) => {
                tracing::warn!(contact, %error, "predictive line not dialled");
                Err(NOT_DIALLED)
            }
        };
        self.with_call(contact, |call| call.on_line_decision(decision));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn callback_is_not_dialled_with_an_unknown_caller_id() {
        let timeout =
            ClientError::Failed { code: tonic::Code::DeadlineExceeded, message: String::new() };
        assert!(for_callback(Err(timeout.into())).is_err());
        assert!(matches!(for_callback(Err(DialDenial::UnknownCampaign)), Ok(None)));
    }
}
