//! The file of `campaign create`, `campaign check` and `dnc import`, and the report on it.

use std::io::Read;
use std::path::Path;

use acd::codec::number_plan_from_stored;
use call_list::{
    ConsentColumn, Decision, FILE_BYTES_MAX, FileError, ImportReport, ListOptions, RowProblem,
};
use clap::Args;
use i18n::{format_rejection, tr};
use proto::api::v1 as api;
use serde::{Serialize, Serializer};
use spreadsheet::FileAccount;

use super::table_file::{MappingArgs, account_lines};
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::output::{Table, left, right, whole};
use crate::text::sanitise;

/// The number of unusable rows that a plan shows before it asks for confirmation.
const SKIPPED_ROWS_SHOWN: usize = 20;
/// The number of unusable rows that are shown for a rejected file.
const REJECTED_ROWS_SHOWN: usize = 100;

type Parser<T> = fn(&[u8], &ListOptions) -> Result<T, FileError>;

/// Options for reading a list.
#[derive(Debug, Args)]
pub(super) struct ListFileArgs {
    /// Heading or position of the column with the telephone numbers. Default: detected.
    #[arg(long, value_name = "COLUMN")]
    number_column: Option<String>,
    /// Leave out unusable rows instead of rejecting the file.
    #[arg(long)]
    skip_invalid: bool,
    #[command(flatten)]
    mapping: MappingArgs,
}

impl ListFileArgs {
    /// Reads and parses a file with the centre's numbering plan. `decisions` supplies the options
    /// that only call lists have.
    pub fn read<T>(
        &self,
        connection: &ClusterConnection,
        path: &Path,
        decisions: ListOptions,
        parse: Parser<T>,
    ) -> Result<T, Failure> {
        let plan = connection
            .read(api::ListCampaignsRequest { linearizable: true, campaign: None })?
            .number_plan;
        let plan = plan.map(number_plan_from_stored).transpose();
        let plan = plan.map_err(|why| Failure::unexpected_response(format_rejection(&why)))?;
        // One more byte than allowed, so that the parser reports an oversized file.
        let (mut bytes, limit) = (Vec::new(), FILE_BYTES_MAX as u64 + 1);
        let read =
            proto::files::open(path).and_then(|file| file.take(limit).read_to_end(&mut bytes));
        read.map_err(|error| Failure::read_failed(path, &error))?;
        let options = ListOptions {
            plan,
            mapping: self.mapping.mapping(),
            number_column: self.number_column.clone(),
            skip_invalid: self.skip_invalid,
            ..decisions
        };
        parse(&bytes, &options).map_err(|error| unusable(path, &error))
    }

    /// Decides whether the file of `report` can be imported.
    pub fn assess(&self, path: &Path, report: ImportReport) -> FileSummary {
        let ImportReport {
            rows,
            unusable: count,
            invalid,
            problems,
            decisions,
            consent,
            refused,
            file,
            ..
        } = report;
        let failure = match decisions.first() {
            Some(decision) => Some(failure(path, &decision.to_string(), option_hint(decision))),
            None if rows == 0 && refused.is_empty() => Some(unusable(path, &FileError::Empty)),
            None if invalid > 0 && !self.skip_invalid => {
                Some(failure(path, &tr!("list-unusable-rows", count), tr!("list-rows-remedy")))
            }
            None => None,
        };
        let decisions = decisions.iter().map(Decision::to_string).collect();
        FileSummary { rows, unusable: count, problems, decisions, consent, refused, file, failure }
    }
}

fn option_hint(decision: &Decision) -> &'static str {
    match decision {
        Decision::NoNumberColumn | Decision::SeveralNumberColumns(..) => tr!("list-column-remedy"),
        Decision::SeveralSheets(..) => tr!("list-sheet-remedy"),
        Decision::Meaning { .. } => tr!("list-meaning-remedy"),
        Decision::ConsentValues { .. } => tr!("list-values-remedy"),
        Decision::StruckRows { .. } => tr!("list-struck-remedy"),
    }
}

pub(super) fn unusable(path: &Path, error: &FileError) -> Failure {
    let remedy = match error {
        FileError::UnknownColumn(_) => tr!("list-column-remedy"),
        _ => tr!("schedule-file-invalid-remedy"),
    };
    failure(path, &error.to_string(), remedy)
}

fn failure(path: &Path, why: &str, remedy: &str) -> Failure {
    let what = tr!("list-not-imported", file = path.display());
    Failure::new(ErrorCode::ListFile, sanitise(&what), sanitise(why), remedy)
}

/// The result of validating a file.
#[derive(Debug, Serialize)]
pub(super) struct FileSummary {
    /// The number of usable rows.
    pub rows: usize,
    pub unusable: usize,
    #[serde(serialize_with = "serialize_problems")]
    problems: Vec<RowProblem>,
    decisions: Vec<String>,
    pub consent: Vec<ConsentColumn>,
    /// The numbers that refuse calls. JSON has only their count.
    #[serde(serialize_with = "serialize_count")]
    pub refused: Vec<u64>,
    file: FileAccount,
    /// Why the file cannot be imported.
    #[serde(skip)]
    pub failure: Option<Failure>,
}

impl FileSummary {
    /// Describes the file, its consent values, the first unusable rows and the open decisions.
    pub fn text(&self) -> String {
        let lines = |lines: &[String]| {
            lines.iter().fold(String::new(), |text, it| text + &sanitise(it) + "\n")
        };
        let sections = [
            Some(lines(&account_lines(&self.file))),
            (!self.consent.is_empty()).then(|| self.consent_table()),
            (!self.problems.is_empty()).then(|| self.problem_table()),
            // The error message names only the first decision.
            (self.decisions.len() > 1).then(|| lines(&self.decisions)),
            Some(tr!("list-row-counts", usable = self.rows, unusable = self.unusable) + "\n"),
        ];
        sections.into_iter().flatten().collect::<Vec<_>>().join("\n")
    }

    fn consent_table(&self) -> String {
        let mut table = Table::new([
            left("COLUMN"),
            whole("VALUE").wrappable(),
            right("ROWS"),
            whole("EFFECT ON CALLS"),
        ]);
        for column in &self.consent {
            for it in &column.values {
                let value = match it.value.as_deref() {
                    None => tr!("list-value-others"),
                    Some("") => tr!("list-value-empty"),
                    Some(value) => value,
                };
                let effect = match it.effect {
                    "call" => tr!("list-effect-call"),
                    "exclude" => tr!("list-effect-exclude"),
                    "none" => tr!("list-effect-none"),
                    _ => tr!("list-row-undecided"),
                };
                let name = format!("{} {}", column.position, column.heading);
                table.row([name, value.into(), it.rows.to_string(), effect.into()]);
            }
        }
        table.text("")
    }

    fn problem_table(&self) -> String {
        let shown = if self.failure.is_some() { REJECTED_ROWS_SHOWN } else { SKIPPED_ROWS_SHOWN };
        let mut table = Table::new([right("ROW"), left("VALUE"), whole("PROBLEM").wrappable()]);
        for RowProblem { sheet, line, value, kind } in self.problems.iter().take(shown) {
            let row = if self.file.sheets.len() > 1 {
                format!("{sheet}!{line}")
            } else {
                line.to_string()
            };
            table.row([row, value.clone(), kind.to_string()]);
        }
        table.text("") + if self.unusable > shown { "…\n" } else { "" }
    }
}

fn serialize_count<S: Serializer>(numbers: &[u64], out: S) -> Result<S::Ok, S::Error> {
    numbers.len().serialize(out)
}

fn serialize_problems<S: Serializer>(problems: &[RowProblem], out: S) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct Problem<'a> {
        sheet: &'a str,
        line: u32,
        value: &'a str,
        code: &'static str,
        message: String,
    }
    out.collect_seq(problems.iter().map(|RowProblem { sheet, line, value, kind }| Problem {
        sheet,
        line: *line,
        value,
        code: kind.code(),
        message: kind.to_string(),
    }))
}
