//! Takes a flow's transfer to a number through the cluster's outbound gate.
//!
//! A rejected caller continues in the dial plan without a number, and so reaches the fallback queue.

use std::time::Duration;

use acd::features::do_not_call::DIGITS_MIN;
use acd::features::service_health::ServiceKind;
use acd::rejection::Rejection;
use proto::api::v1::CheckTransferRequest;
use tokio::time::timeout;
use upstream::service_health::{FailureKind, ServiceHandle};

use super::IvrEvent;
use crate::ari::Request;
use crate::connector::Connector;
use crate::connector::background_requests::BackgroundResult;

/// The timeout of a node's decision, after which the transfer proceeds.
const CHECK_TIMEOUT: Duration = Duration::from_secs(1);

/// A transfer that awaits the gate's decision.
pub(in crate::connector) struct PendingTransfer {
    channel: String,
    number: String,
    /// The request that continues the channel in the dial plan.
    departure: Request,
}

/// The alarm for the latest rejected transfer. It lasts until the number passes or the flows change.
pub(super) struct TransferAlarm {
    number: String,
    _service: ServiceHandle,
}

impl Connector {
    /// Gives the dial plan `number` if the gate permits it, and then sends `departure`.
    pub(super) fn transfer_from_flow(&mut self, channel: &str, number: &str, departure: Request) {
        let transfer =
            PendingTransfer { channel: channel.to_owned(), number: number.to_owned(), departure };
        // Extensions, emergency numbers and the PBX's feature codes must not wait for a node.
        if number.len() < DIGITS_MIN || number.starts_with(['*', '#']) {
            return self.on_transfer_checked(transfer, None);
        }
        let (client, config) = (self.cluster.client.clone(), &self.context.config);
        let request = CheckTransferRequest { number: number.into(), site: config.site.to_string() };
        let is_premium = config.numbers.is_barred_premium(number);
        self.spawn_request(async move {
            let decision = timeout(CHECK_TIMEOUT, client.ask(request)).await;
            // A transfer is often the plan for an outage, so it proceeds without a decision.
            let rejection = decision.ok().and_then(|it| it.ok()?.rejection);
            let rejection =
                rejection.or_else(|| is_premium.then(|| Rejection::PremiumNumber.code().into()));
            Some(BackgroundResult::Ivr(IvrEvent::TransferChecked { transfer, rejection }))
        });
    }

    /// Completes `transfer`. `rejection` is the gate's code, or `None` if the number may be dialled.
    pub(super) fn on_transfer_checked(
        &mut self,
        transfer: PendingTransfer,
        rejection: Option<&str>,
    ) {
        let PendingTransfer { channel, number, departure } = transfer;
        let dialled = if rejection.is_some() { "" } else { &number };
        self.request(Request::set_variable(&channel, "QC_TRANSFER", dialled));
        self.request(departure);
        let Some(code) = rejection else {
            self.ivr.transfer_alarm.take_if(|alarm| alarm.number == number);
            return;
        };
        tracing::warn!(number, code, "flow transfer rejected");
        let services = &self.context.config.services;
        let service = services.register(ServiceKind::PbxFeature, "flow-transfer");
        service.report_failure(
            FailureKind::Rejected,
            format_args!("the outbound gate rejected a flow's transfer: {code}"),
        );
        service.confirm_failure();
        self.ivr.transfer_alarm = Some(TransferAlarm { number, _service: service });
    }
}
