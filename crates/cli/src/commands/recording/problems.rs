//! `quorumcall recording check` and `quorumcall recording erase`.

use std::io::Write;

use clap::Args;
use i18n::tr;
use proto::api::v1::{self as api, RecordingProblemKind};
use serde::Serialize;

use super::parts::unreachable_warning;
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal, SentCommand};
use crate::change::plan::{Plan, PlanReport};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::Options;
use crate::output::{Printable, Table, left, right, time, whole};
use crate::terminal::Terminal;

/// Arguments of `quorumcall recording check`.
#[derive(Debug, Args)]
pub struct RecordingCheckArgs {
    /// Only the parts that are older than the part with this id.
    #[arg(long, value_name = "ID")]
    before: Option<String>,
}

/// Arguments of `quorumcall recording erase`.
#[derive(Debug, Args)]
pub struct RecordingEraseArgs {
    /// Up to 250 ids, as shown by `recording check`.
    #[arg(value_name = "ID", required = true)]
    ids: Vec<String>,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub(super) consent: Consent,
}

#[derive(Debug, Serialize)]
struct ProblemRow {
    id: String,
    node: u64,
    started_ms: u64,
    contact: Option<String>,
    queue: Option<String>,
    problem: &'static str,
    #[serde(skip)]
    description: &'static str,
    /// Whether the node knows the name of the original on the PBX.
    #[serde(skip)]
    has_reference: bool,
}

impl From<api::RecordingProblem> for ProblemRow {
    fn from(copy: api::RecordingProblem) -> Self {
        let (problem, description) = match copy.kind() {
            RecordingProblemKind::Damaged => ("damaged", tr!("recording-problem-damaged")),
            RecordingProblemKind::NoCustomer => {
                ("no-customer", tr!("recording-problem-no-customer"))
            }
            RecordingProblemKind::NoExpiry => ("no-expiry", tr!("recording-problem-no-expiry")),
            RecordingProblemKind::Unspecified => ("unknown", "?"),
        };
        let has_reference = copy.reference.is_some();
        let api::RecordingProblem { id, node, started_ms, contact, queue, .. } = copy;
        Self { id, node, started_ms, contact, queue, problem, description, has_reference }
    }
}

#[derive(Debug, Serialize)]
pub(super) struct ProblemList {
    problems: Vec<ProblemRow>,
    next: Option<String>,
    unreachable_sites: Vec<String>,
    migrating_sites: Vec<String>,
}

impl ProblemList {
    fn read(
        connection: &ClusterConnection,
        request: api::ListRecordingProblemsRequest,
    ) -> Result<Self, Failure> {
        let page = connection.read(request)?;
        Ok(Self {
            problems: page.problems.into_iter().map(ProblemRow::from).collect(),
            next: Some(page.next).filter(|id| !id.is_empty()),
            unreachable_sites: page.unreachable_sites,
            migrating_sites: page.migrating_sites,
        })
    }
}

impl Printable for ProblemList {
    fn table(&self) -> String {
        let mut table = Table::new([
            whole("ID"),
            right("NODE"),
            left("STARTED"),
            whole("CONTACT"),
            whole("QUEUE"),
            whole("PROBLEM"),
        ]);
        for row in &self.problems {
            table.row([
                row.id.clone(),
                row.node.to_string(),
                time(row.started_ms),
                row.contact.clone().unwrap_or_default(),
                row.queue.clone().unwrap_or_default(),
                row.description.to_owned(),
            ]);
        }
        let mut text = table.text("no damaged or unattributed recordings found");
        if let Some(id) = &self.next {
            text += &(tr!("recording-check-next", id) + "\n");
        }
        if !self.migrating_sites.is_empty() {
            text +=
                &(tr!("recording-check-migrating", sites = self.migrating_sites.join(", ")) + "\n");
        }
        text + &unreachable_warning(&self.unreachable_sites)
    }
}

/// The list is also the plan for erasing its parts.
impl Plan for ProblemList {
    fn name(&self) -> String {
        tr!("recording-erase-name").to_owned()
    }

    fn text(&self) -> String {
        let (effect, warning) = (tr!("recording-erase-effect"), tr!("plan-irreversible-emphatic"));
        let mut text = format!("{}{effect}\n", self.table());
        for copies in self.problems.chunk_by(|one, other| one.id == other.id) {
            let id = &copies[0].id;
            text += &match copies.iter().any(|copy| copy.has_reference) {
                true => tr!("recording-erase-whole-call", id),
                false => tr!("recording-erase-original-stays", id),
            };
            text.push('\n');
        }
        format!("{text}{warning}\n")
    }

    fn inspect_command(&self) -> String {
        "quorumcall recording check".to_owned()
    }

    fn conflict_message(&self) -> Option<String> {
        None
    }
}

pub(super) fn check(
    connection: &ClusterConnection,
    args: &RecordingCheckArgs,
) -> Result<ProblemList, Failure> {
    let before = args.before.clone().unwrap_or_default();
    ProblemList::read(connection, api::ListRecordingProblemsRequest { before, ids: Vec::new() })
}

pub(super) fn erase(
    options: &Options,
    connection: &ClusterConnection,
    RecordingEraseArgs { ids, consent }: &RecordingEraseArgs,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    let request = api::ListRecordingProblemsRequest { before: String::new(), ids: ids.clone() };
    let plan = ProblemList::read(connection, request)?;
    let proposal = Proposal {
        text: plan.text(),
        confirmation: Confirmation::YesOrNo(tr!("recording-erase-confirm").to_owned()),
        report: PlanReport::planned(plan),
        failed_precondition: None,
        needs_reason: false,
    };
    ChangeFlow { options, consent, terminal, out }.execute(proposal, |report, reason, _| {
        let sent = SentCommand::send_with(connection, |client, request| async move {
            client.erase_recordings(ids, request, reason.as_ref().map(|it| it.as_str())).await
        })?;
        report.outcome = sent.outcome();
        Ok(sent.failure(&report.plan))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plan_names_the_parts_whose_originals_stay() {
        let copies = [("a", None), ("b", None), ("b", Some("kyiv:call-*".to_owned()))];
        let problems = copies.map(|(id, reference)| {
            ProblemRow::from(api::RecordingProblem {
                id: id.into(),
                reference,
                ..Default::default()
            })
        });
        let (next, unreachable_sites, migrating_sites) = Default::default();
        let plan =
            ProblemList { problems: problems.into(), next, unreachable_sites, migrating_sites };
        let text = Plan::text(&plan);
        assert!(
            text.contains("a: the original STAYS") && text.contains("b: the whole call"),
            "{text}"
        );
    }
}
