//! `quorumcall gateway check`: diagnoses Asterisk, the softphone, the written channels and the
//! transcription service.

mod asterisk;
mod channels;
mod network;

use cli::text::sanitise;
use cli::{CommandOutput, ErrorCode, Failure, Output, Printable, print};
use gateway::ServicesConfig;
use i18n::{localise_or_quote, tr};
use serde::Serialize;

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
enum Status {
    Ok,
    Warning,
    Failed,
}

/// The result of one check.
#[derive(Serialize)]
struct Finding {
    /// The stable name of the check.
    check: &'static str,
    /// The address, URL or Asterisk object that was checked.
    target: String,
    status: Status,
    /// What was found and, for a problem, the remedy.
    detail: String,
}

impl Finding {
    fn new(
        check: &'static str,
        target: impl ToString,
        (status, detail): (Status, impl ToString),
    ) -> Self {
        Self { check, target: target.to_string(), status, detail: detail.to_string() }
    }
}

#[derive(Serialize)]
struct Report {
    checks: Vec<Finding>,
}

impl Printable for Report {
    fn table(&self) -> String {
        let labels =
            [tr!("gateway-check-ok"), tr!("gateway-check-warning"), tr!("gateway-check-failed")];
        let width = labels.iter().map(|label| label.chars().count()).max().unwrap_or_default();
        let line = |Finding { check, target, status, detail }: &Finding| {
            let (label, detail) = (labels[*status as usize], sanitise(detail));
            format!("{label:width$}  {check:13}  {target}: {detail}\n")
        };
        self.checks.iter().map(line).collect()
    }
}

/// Runs the checks that apply to `config`. The output has a failure if any check failed.
pub(super) fn run(config: &ServicesConfig, output: Output) -> Result<CommandOutput, Failure> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| {
        let remedy = tr!("gateway-system-error-remedy");
        Failure::new(ErrorCode::System, tr!("gateway-check-error"), error.to_string(), remedy)
    })?;
    let report = Report { checks: runtime.block_on(check_all(config)) };
    // A DNS lookup may have outlived its probe.
    runtime.shutdown_background();
    let failed = report.checks.iter().filter(|finding| finding.status == Status::Failed);
    let failed: Vec<_> = failed.map(|finding| finding.target.as_str()).collect();
    let failure = (!failed.is_empty()).then(|| {
        let why = tr!("gateway-check-error-cause", targets = failed.join(", "));
        let remedy = tr!("gateway-check-error-remedy");
        Failure::new(ErrorCode::GatewayConfig, tr!("gateway-check-error"), why, remedy)
    });
    Ok(CommandOutput { text: print(&report, output)?, failure })
}

async fn check_all(config: &ServicesConfig) -> Vec<Finding> {
    let skipped = |check| {
        let result = (Status::Warning, tr!("gateway-check-not-configured"));
        vec![Finding::new(check, format!("[{check}]"), result)]
    };
    let softphone = config.http.as_ref().and_then(|http| http.softphone.as_ref());
    let mut findings = match &config.connector {
        Some(connector) => asterisk::check(&connector.asterisk, softphone).await,
        None => skipped("asterisk"),
    };
    findings.extend(match softphone {
        Some(softphone) => network::check(softphone).await,
        None => skipped("softphone"),
    });
    if !config.channels.is_empty() {
        findings.extend(channels::check(config).await);
    }
    if let Some(service) = &config.transcription {
        let result = match gateway::check_transcription_service(service).await {
            Ok(()) => (Status::Ok, tr!("gateway-check-transcription-ok").to_string()),
            Err(error) => (Status::Failed, localise_or_quote(&error.to_string()).to_string()),
        };
        findings.push(Finding::new("transcription", service.endpoint(), result));
    }
    findings
}
