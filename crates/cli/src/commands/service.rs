//! `quorumcall service`: the health of gateways and of the external services that they use.

use std::io::Write;

use acd::features::service_health::{ServiceHealth, ServiceHealthCommand, ServiceState};
use acd::ids::PrincipalId;
use clap::{Args, Subcommand};
use i18n::{format_rejection, localise_static, tr};
use proto::api::v1 as api;
use serde::Serialize;

use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand};
use crate::change::plan::{Plan, format_outline};
use crate::change::preview::Preview;
use crate::connection::ClusterConnection;
use crate::failure::client_error::predicted_rejection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::values::slug_format;
use crate::options::{Options, ReadArgs};
use crate::output::{Freshness, Printable, Table, duration, left, print, right, whole};
use crate::terminal::Terminal;

/// Service subcommands.
#[derive(Debug, Subcommand)]
pub enum ServiceVerb {
    /// List the state of each gateway, PBX, trunk, inbox, CRM, webhook and transcription service.
    List(ReadArgs),
    /// Stop monitoring a gateway that was shut down for good.
    Retire(ServiceRetireArgs),
}

/// Arguments of `quorumcall service retire`.
#[derive(Debug, Args)]
pub struct ServiceRetireArgs {
    /// The gateway's principal, as shown by `service list`.
    #[arg(value_name = "GATEWAY", value_parser = parse_gateway)]
    gateway: PrincipalId,
    #[command(flatten)]
    consent: Consent,
}

fn parse_gateway(text: &str) -> Result<PrincipalId, String> {
    PrincipalId::new(text).map_err(|why| format!("{}: {}", format_rejection(&why), slug_format()))
}

impl Noun for ServiceVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::List(_) => Effect::Read,
            Self::Retire(args) => Effect::for_dry_run(args.consent.dry_run),
        }
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let connection = ClusterConnection::open(options)?;
        match self {
            Self::List(read) => print(&list(&connection, read.linearizable)?, options.output)
                .map(CommandOutput::from),
            Self::Retire(ServiceRetireArgs { gateway, consent }) => {
                retire(ChangeFlow { options, consent, terminal, out }, &connection, gateway)
            }
        }
    }

    // During a partition, only the island has current reports of its site's services.
    fn concerns_live_work(&self) -> bool {
        true
    }
}

#[derive(Debug, Serialize)]
struct GatewayRow {
    id: String,
    site: String,
    processes: u32,
    silent_since_ms: Option<u64>,
}

#[derive(Debug, Serialize)]
struct ServiceRow {
    kind: &'static str,
    name: String,
    site: String,
    gateway: String,
    state: &'static str,
    cause: Option<&'static str>,
    since_ms: u64,
    last_error: Option<String>,
    backlog: Option<u64>,
    #[serde(skip)]
    state_text: String,
}

#[derive(Debug, Serialize)]
struct ServiceList {
    freshness: Freshness,
    services: Vec<ServiceRow>,
    gateways: Vec<GatewayRow>,
}

impl Printable for ServiceList {
    fn table(&self) -> String {
        let age = |since_ms| duration(self.freshness.now_ms.saturating_sub(since_ms));
        let mut services = Table::new([
            whole("KIND"),
            whole("NAME"),
            left("GATEWAY"),
            whole("STATE").wrappable(),
            right("AGE"),
            right("BACKLOG"),
            whole("LAST ERROR").wrappable(),
        ]);
        for row in &self.services {
            services.row([
                row.kind.to_owned(),
                row.name.clone(),
                row.gateway.clone(),
                row.state_text.clone(),
                age(row.since_ms),
                row.backlog.map(|backlog| backlog.to_string()).unwrap_or_default(),
                row.last_error.clone().unwrap_or_default(),
            ]);
        }
        let mut gateways = Table::new([
            whole("GATEWAY"),
            left("SITE"),
            right("PROCESSES"),
            whole("STATE"),
            right("AGE"),
        ]);
        for row in &self.gateways {
            let state = match row.silent_since_ms {
                Some(_) => tr!("service-gateway-silent"),
                None => tr!("service-gateway-reporting"),
            };
            gateways.row([
                row.id.clone(),
                row.site.clone(),
                row.processes.to_string(),
                state.to_owned(),
                row.silent_since_ms.map(age).unwrap_or_default(),
            ]);
        }
        format!(
            "{}\n{}\n{}",
            services.text("no external services are reported"),
            gateways.text("no gateway has reported"),
            self.freshness.footer()
        )
    }
}

fn describe_state(state: ServiceState) -> String {
    match state.describe_failure() {
        Some(cause) => tr!("service-state-failing", cause = localise_static(cause)),
        None if state == ServiceState::Healthy => tr!("service-state-healthy").to_owned(),
        None => localise_static("unknown").to_string(),
    }
}

fn list(connection: &ClusterConnection, linearizable: bool) -> Result<ServiceList, Failure> {
    let response = connection.read(api::ListServicesRequest { linearizable })?;
    let freshness = Freshness::of(response.freshness)?;
    let mut list = ServiceList { freshness, services: Vec::new(), gateways: Vec::new() };
    for gateway in response.gateways {
        let api::GatewayStatus { principal, site, processes, silent_since_ms, services } = gateway;
        list.services.extend(services.into_iter().filter_map(|status| {
            // A later release may have further kinds of service. Their alarms are still listed.
            let ServiceHealth { kind, name, state, since, .. } =
                ServiceHealth::try_from(status.health?).ok()?;
            Some(ServiceRow {
                kind: kind.name(),
                name: name.to_string(),
                site: site.clone(),
                gateway: principal.clone(),
                state: if state.is_failing() { "failing" } else { state.name() },
                cause: state.is_failing().then(|| state.name()),
                since_ms: since.0,
                last_error: status.last_error,
                backlog: status.backlog,
                state_text: describe_state(state),
            })
        }));
        list.gateways.push(GatewayRow { id: principal, site, processes, silent_since_ms });
    }
    list.services.sort_by_key(|row| row.cause.is_none());
    Ok(list)
}

#[derive(Debug, Serialize)]
struct RetirementPlan {
    gateway: String,
}

impl Plan for RetirementPlan {
    fn name(&self) -> String {
        tr!("service-retire-plan", gateway = self.gateway)
    }

    fn text(&self) -> String {
        let effects = [tr!("service-retire-effect").to_owned()];
        format!("{}\n{}", self.name(), format_outline(&[], &effects))
    }

    fn inspect_command(&self) -> String {
        "quorumcall service list".into()
    }
}

fn retire(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    gateway: &PrincipalId,
) -> Result<CommandOutput, Failure> {
    let command = ServiceHealthCommand::Retire { gateway: gateway.clone() }.into();
    let preview = Preview::request(connection, [&command]);
    let planned = PlannedCommand {
        failed_precondition: preview.and_then(|it| it.rejection_of(0).map(predicted_rejection)),
        confirmation: Confirmation::YesOrNo(tr!("service-retire-confirm").into()),
        needs_reason: false,
        command,
    };
    flow.send(connection, RetirementPlan { gateway: gateway.to_string() }, planned)
}
