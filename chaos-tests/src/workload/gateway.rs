//! Simulated gateway whose PBX fails and recovers. An operator changes its numbers and the backup
//! settings, and sometimes retires it.

use acd::command::{Command, ConfigCommand, Put};
use acd::features::backups::limits::KEEP_DEFAULT;
use acd::features::backups::{BackupCommand, BackupSettings};
use acd::features::channels::{ChannelConfig, ChannelKind, PhoneChannel};
use acd::features::service_health::limits::REPORT_INTERVAL;
use acd::features::service_health::{ServiceHealthCommand, ServiceKind, ServiceState};
use acd::ids::PrincipalId;
use openraft_rt::AsyncRuntime;
use proto::api::v1::{ReportServicesRequest, ServiceReport};

use super::client::Client;
use super::{Phase, Transport};

/// Sends heartbeats through random nodes for as long as new contacts arrive.
pub(super) async fn run_gateway<T: Transport, RT: AsyncRuntime>(mut client: Client<T>) {
    let plan = client.plan.clone();
    let (Ok(gateway), Some((_, site))) = (PrincipalId::new("desk"), plan.nodes.first()) else {
        return;
    };
    while client.phase() == Phase::Busy {
        let is_failing = client.rng.percent(40);
        let state = if is_failing { ServiceState::Timeout } else { ServiceState::Healthy };
        let (kind, name, state) = (ServiceKind::Pbx.to_wire(), site.to_string(), state.to_wire());
        let report = ReportServicesRequest {
            site: site.to_string(),
            services: vec![ServiceReport { kind, name, state, ..Default::default() }],
            centre_web_app: (!is_failing).then(|| "https://desk.example".to_owned()),
            relay: true,
            feature_level: acd::level::LATEST,
            ..Default::default()
        };
        let at = client.rng.below(64) as usize;
        let sent = client.transport.report_services(client.node_id(at), &gateway, report);
        // The next heartbeat replaces a lost one.
        let _ = RT::timeout(plan.timeout, sent).await;
        RT::sleep(REPORT_INTERVAL).await;
        if client.rng.percent(15) && client.phase() == Phase::Busy {
            let retire = Command::from(ServiceHealthCommand::Retire { gateway: gateway.clone() });
            let submission = client.admin_submission(&plan.admin, retire);
            // The history records the outcome.
            let _ = client.submit_once::<RT>(at, submission).await;
        }
        if is_failing && client.phase() == Phase::Busy {
            let submission = client.admin_submission(&plan.admin, route_number(at % 4));
            let _ = client.submit_once::<RT>(at, submission).await;
        } else if client.phase() == Phase::Busy {
            let submission = client.admin_submission(&plan.admin, manage_backups(at % 4));
            let _ = client.submit_once::<RT>(at, submission).await;
        }
    }
}

/// The destination's directory does not exist, so real nodes fail to upload and write nothing there.
fn manage_backups(choice: usize) -> Command {
    let destination = format!("/nonexistent/quorumcall-{choice}");
    let settings = BackupSettings { destination, keep_ms: KEEP_DEFAULT.0, ..Default::default() };
    match choice {
        0 => BackupCommand::Start.into(),
        1 => BackupCommand::DeleteDestination { expected: None }.into(),
        _ => Put::new(settings).into(),
    }
}

fn route_number(index: usize) -> Command {
    let (id, phone) =
        (format!("line-{index}"), PhoneChannel { number: format!("70{index}"), flow: None });
    let channel = ChannelConfig {
        name: id.clone(),
        id,
        queue: "service".into(),
        kind: Some(ChannelKind::Phone(phone)),
    };
    ConfigCommand::Put(Put { object: channel.into(), expected: None, rules: acd::level::CHANNELS })
        .into()
}
