//! `quorumcall resilience`: the predicted effect of every single failure.

use std::collections::BTreeSet;
use std::io::Write;

use clap::Args;
use client::resilience::Resilience;
use i18n::resilience::{
    describe_overdue_gateways, describe_remedy, describe_scenario, describe_verdict,
    describe_weakness, summarise,
};
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::failure_assessment::Verdict;
use serde::Serialize;

use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::noun::{Effect, Noun};
use crate::options::Options;
use crate::output::{
    Freshness, Printable, Table, duration, estimate, incomplete_warning, left, print, right,
    round_for_display, time, whole,
};
use crate::terminal::Terminal;

/// Arguments of `quorumcall resilience`.
#[derive(Debug, Args)]
pub struct ResilienceArgs {
    /// Also assess the loss of each pair of sites.
    #[arg(long)]
    pairs: bool,
    /// Exit with 1 if a listed failure is critical.
    #[arg(long)]
    check: bool,
}

#[derive(Debug, Serialize)]
struct ResilienceReport {
    freshness: Freshness,
    #[serde(flatten)]
    resilience: Resilience,
    #[serde(skip)]
    response: api::GetResilienceResponse,
}

impl Noun for ResilienceArgs {
    fn effect(&self) -> Effect {
        Effect::Read
    }

    fn run(
        &self,
        options: &Options,
        _: &mut dyn Terminal,
        _: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let request = api::GetResilienceRequest { pairs: self.pairs, critical_only: false };
        let response = ClusterConnection::open(options)?.read(request)?;
        let critical = response.failures.iter().filter(|it| it.verdict() == Verdict::Critical);
        let critical: Vec<_> = critical.map(scenario).collect();
        let failure = (self.check && !critical.is_empty()).then(|| {
            let (what, remedy) = (tr!("resilience-check-failed"), tr!("resilience-check-remedy"));
            Failure::new(ErrorCode::NotResilient, what, critical.join(", "), remedy)
        });
        let (resilience, freshness) =
            ((&response).into(), Freshness::of(response.freshness.clone())?);
        let text = print(&ResilienceReport { freshness, resilience, response }, options.output)?;
        Ok(CommandOutput { text, failure })
    }
}

fn scenario(failure: &api::FailureAssessment) -> String {
    failure.scenario.as_ref().map(describe_scenario).unwrap_or_default()
}

fn optional_duration(ms: Option<u64>) -> String {
    ms.map_or_else(|| "–".to_owned(), duration)
}

impl ResilienceReport {
    fn matrix(&self, failures: &[&api::FailureAssessment]) -> Table<8> {
        let mut table = Table::new([
            whole("FAILURE"),
            left("VERDICT"),
            right("QUORUM"),
            right("RECOVERY"),
            right("RESCUE"),
            right("SL NOW"),
            right("SL PEAK"),
            left("DRILLED"),
        ]);
        for failure in failures {
            let drilled = failure.drill.as_ref().map(|drill| {
                let age_ms = self.freshness.now_ms.saturating_sub(drill.started_ms);
                tr!(
                    "resilience-drilled",
                    recovery = duration(drill.recovery_ms.unwrap_or(drill.pause_ms)),
                    level = estimate(drill.service_level),
                    age = duration(round_for_display(age_ms)),
                )
            });
            table.row([
                scenario(failure),
                describe_verdict(failure.verdict()).to_owned(),
                format!("{}/{}", failure.voters_left, failure.voters),
                optional_duration(failure.recovery_ms),
                failure.callers_to_rescue.to_string(),
                estimate(failure.service_level),
                estimate(failure.peak_service_level),
                drilled.unwrap_or_else(|| "–".to_owned()),
            ]);
        }
        table
    }
}

/// Lists each weakness once, with the first failure that exposes it.
fn weaknesses(
    failures: &[&api::FailureAssessment],
    backups: &[api::BackupProblem],
) -> Option<Table<3>> {
    let mut table =
        Table::new([whole("FAILURE"), whole("WEAKNESS").wrappable(), whole("REMEDY").wrappable()]);
    let mut listed = BTreeSet::new();
    for failure in failures {
        let sites = failure.scenario.as_ref().map(|scenario| &scenario.sites);
        for weakness in &failure.weaknesses {
            if listed.insert((sites, weakness.kind, &weakness.subject)) {
                table.row([
                    scenario(failure),
                    describe_weakness(weakness),
                    describe_remedy(weakness),
                ]);
            }
        }
        if let count @ 1.. = failure.more_weaknesses {
            table.row([scenario(failure), tr!("resilience-more-weaknesses", count), String::new()]);
        }
    }
    for problem in backups {
        table.row([
            tr!("resilience-failure-all-sites").to_owned(),
            i18n::backups::describe_problem(problem),
            i18n::backups::describe_remedy(problem),
        ]);
    }
    (!listed.is_empty() || !backups.is_empty()).then_some(table)
}

impl Printable for ResilienceReport {
    fn table(&self) -> String {
        let response = &self.response;
        let mut failures: Vec<_> = response.failures.iter().collect();
        failures.sort_by_key(|failure| -failure.verdict);
        let (level, horizon) = (estimate(response.service_level), duration(response.horizon_ms));
        let baseline = match response.service_level {
            Some(_) => tr!("resilience-baseline", level, horizon),
            None => tr!("resilience-no-baseline").to_owned(),
        };
        let mut lines = vec![summarise(&response.failures), baseline];
        lines.push(match response.peak_from_ms {
            Some(from_ms) => {
                let level = estimate(response.peak_service_level);
                tr!("resilience-peak", level, time = time(from_ms))
            }
            None => tr!("resilience-no-peak").to_owned(),
        });
        lines.extend(incomplete_warning(response.incomplete).map(str::to_owned));
        lines.extend(describe_overdue_gateways(&response.overdue_gateways));
        let weaknesses = weaknesses(&failures, &response.backup_weaknesses);
        let weaknesses = weaknesses.map(|table| table.text("") + "\n");
        format!(
            "{}\n{}{}\n\n{}",
            self.matrix(&failures).text(""),
            weaknesses.unwrap_or_default(),
            lines.join("\n"),
            self.freshness.footer()
        )
    }
}
