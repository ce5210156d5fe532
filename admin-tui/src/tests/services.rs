//! Tests of the services view, and of a failed PBX in the topology.

use cli::{ErrorCode, Failure};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::{ServiceKind, ServiceState};

use super::overview::overview;
use super::screens::APPEARANCE;
use super::{Session, sample, terminals};
use crate::components::theme::Appearance;
use crate::data::data_copies::DataCopies;
use crate::data::views::View;
use crate::state::message::{Effect, Message};

fn service(kind: ServiceKind, name: &str, state: ServiceState) -> api::ServiceStatus {
    let health = stored::ServiceHealth {
        kind: kind.into(),
        name: name.into(),
        state: state.into(),
        since_ms: sample::NOW_MS - 240_000,
    };
    api::ServiceStatus { health: Some(health), ..Default::default() }
}

fn services() -> api::ListServicesResponse {
    let gateway = |site: &str, services| api::GatewayStatus {
        principal: format!("gateway-{site}"),
        site: site.into(),
        processes: 1,
        silent_since_ms: None,
        services,
    };
    let kyiv = vec![
        service(ServiceKind::Pbx, "kyiv", ServiceState::Healthy),
        service(ServiceKind::Trunk, "carrier", ServiceState::Unknown),
        api::ServiceStatus {
            backlog: Some(7),
            ..service(ServiceKind::InboxSend, "support", ServiceState::Healthy)
        },
    ];
    let lviv = vec![api::ServiceStatus {
        last_error: Some("connection refused\u{1b}[2J".into()),
        ..service(ServiceKind::Pbx, "lviv", ServiceState::Unreachable)
    }];
    let gateways = vec![gateway("kyiv", kyiv), gateway("lviv", lviv)];
    api::ListServicesResponse { gateways, ..Default::default() }
}

fn copies() -> DataCopies {
    let holder = api::NodeStatus {
        node: 1,
        site: "kyiv".into(),
        last_copies: Some(api::LastCopies { recordings: Some(true), ..Default::default() }),
        ..Default::default()
    };
    let at_ms = sample::NOW_MS - 7_200_000;
    let backup = stored::duty_command::BackupVerified { taken_ms: at_ms, ..Default::default() };
    let command = Some(stored::duty_command::Command::BackupVerified(backup));
    let command = Some(stored::any_command::Command::Duty(stored::DutyCommand { command }));
    let command = Some(stored::AnyCommand { command });
    let record = stored::AuditRecord { at_ms, command, ..Default::default() };
    let automatic = Ok(Box::default());
    DataCopies { nodes: Ok(vec![holder]), audit: Ok(vec![record]), automatic }
}

fn opened(appearance: Appearance, size: (u16, u16), copies: DataCopies) -> Session {
    let mut session = Session::new(appearance, size);
    session.deliver_snapshot(sample::healthy_snapshot());
    session.respond_with_series();
    session.press("S");
    assert!(session.effects.iter().any(|effect| matches!(effect, Effect::ReadServices)));
    session.deliver(Message::Services(Ok(Box::new(services()))));
    assert!(session.effects.iter().any(|effect| matches!(effect, Effect::ReadDataCopies { .. })));
    session.deliver(Message::DataCopies(copies));
    session
}

#[test]
fn services_render_at_every_size() {
    for (terminal, language, appearance, size) in terminals() {
        let text = language.scope(|| opened(appearance, size, copies()).text());
        assert!(appearance.unicode || text.is_ascii(), "{text}");
        assert!(!text.contains('\u{1b}'), "{text}");
        insta::assert_snapshot!(format!("services-{terminal}"), text);
    }
}

#[test]
fn automatic_backups_are_listed_by_location() {
    let newest = Some(stored::SavedBackup { taken_ms: sample::NOW_MS, ..Default::default() });
    let failure = Some(stored::BackupFailure { detail: "denied".into(), ..Default::default() });
    let report = Some(stored::BackupReport { newest, ..Default::default() });
    let own = api::NodeBackupStatus {
        node: 7,
        site: "lviv".into(),
        is_inactive: false,
        backups: Some(stored::NodeBackups { report, ..Default::default() }),
    };
    let off_site = Some(stored::OffSiteBackups {
        settings: Some(Default::default()),
        report: Some(stored::BackupReport { failure, ..Default::default() }),
        ..Default::default()
    });
    let status =
        api::BackupStatus { is_enabled: true, nodes: vec![own], off_site, ..Default::default() };
    let copies = DataCopies { automatic: Ok(Box::new(status)), audit: Ok(Vec::new()), ..copies() };
    let session = opened(APPEARANCE, (200, 50), copies);
    for (row, expected) in [("lviv-7", "● verified"), ("off-site", "▲ failed")] {
        assert!(session.line_containing(row).contains(expected), "{row}: {}", session.text());
    }
    assert!(!session.text().contains("none in 31 days"), "{}", session.text());
}

#[test]
fn failing_service_is_first_and_every_site_is_listed() {
    let session = opened(APPEARANCE, (120, 36), copies());
    for (row, expected) in [
        ("▌lviv", "✖ connections fail"),
        ("carrier", "○ unknown"),
        ("dnipro", "none has reported"),
        ("recordings", "▲ holds the only copy"),
        ("● verified", "2h"),
        ("restore-check", "none in 31 days"),
    ] {
        assert!(session.line_containing(row).contains(expected), "{row}: {}", session.text());
    }
}

#[test]
fn unreadable_audit_log_leaves_backups_unknown() {
    let copies = DataCopies { audit: Err("permission denied".into()), ..copies() };
    let session = opened(APPEARANCE, (120, 36), copies);
    let line = session.line_containing("backup");
    assert!(line.contains("○ unknown") && line.contains("permission denied"), "{line}");
}

#[test]
fn cluster_without_service_monitoring_is_reported() {
    let mut session = overview((80, 24), sample::healthy_snapshot());
    session.press(":services<enter>");
    let failure = Failure::new(ErrorCode::Precondition, "rejected", "needs-upgrade", "upgrade");
    session.deliver(Message::Services(Err(failure)));
    assert!(session.shows("needs-upgrade"), "{}", session.text());
    assert!(!session.effects.iter().any(|effect| matches!(effect, Effect::ReadDataCopies { .. })));
}

#[test]
fn topology_marks_a_running_site_whose_pbx_is_down() {
    let mut answer = sample::healthy_snapshot();
    let alarm =
        stored::Alarm { id: "pbx-failing:lviv".into(), critical: true, ..Default::default() };
    answer.cluster.as_mut().expect("a cluster").alarms.push(alarm);
    for size in [(80, 24), (120, 36)] {
        let mut session = overview(size, answer.clone());
        assert!(session.text().to_uppercase().contains("PBX DOWN"), "{}", session.text());
        session.press("7<enter>");
        assert_eq!(*session.model.view(), View::Services);
    }
}
