//! The account of an import, and the limit on the work for a damaged file.

use i18n::tr;
use spreadsheet::{FileAccount, excerpt};

use crate::{ConsentColumn, Decision, ProblemKind, RowProblem};

/// The meaning of a column that needs a decision.
pub(crate) const UNDECIDED: &str = "undecided";
/// Maximum number of unusable rows that a report names.
const PROBLEMS_MAX: usize = 10_000;
/// The total [`ProblemKind::cost`] after which a failing file is only spot-checked: about a second.
const DAMAGE_COST_MAX: usize = 1_000_000;
/// The distance between spot checks, in rows. A prime, so that it does not follow a pattern.
const SPOT_CHECK_ROWS: u64 = 997;

/// How a list was read.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ImportReport {
    /// The number of usable rows of a call list, or of distinct numbers of a do-not-call list.
    pub rows: usize,
    /// The number of unusable rows, including refusals.
    pub unusable: usize,
    /// The number of unusable rows that are no refusals. They need `skip_invalid`.
    pub invalid: usize,
    /// Up to 10,000 unusable rows.
    pub problems: Vec<RowProblem>,
    /// The choices without which the file must not be imported.
    pub decisions: Vec<Decision>,
    /// The columns that may concern consent.
    pub consent: Vec<ConsentColumn>,
    /// The number of a call list's rows with struck-through text.
    pub struck_rows: usize,
    /// The number of usable rows without a time zone whose numbers span zones with different clocks.
    pub rows_in_several_zones: usize,
    /// The digits of the numbers that refuse calls, in ascending order. Their stored rows must be
    /// stopped with the import.
    pub refused: Vec<u64>,
    pub file: FileAccount,
    damage_cost: usize,
    has_unchecked_rows: bool,
}

impl ImportReport {
    pub(crate) fn new(file: FileAccount) -> Self {
        Self { file, ..Self::default() }
    }

    /// Counts a row as unusable because of the cell `value`.
    pub(crate) fn reject(&mut self, sheet: usize, row: u64, value: &str, kind: ProblemKind) {
        self.unusable += 1;
        self.invalid += usize::from(!matches!(
            kind,
            ProblemKind::NoConsent | ProblemKind::RefusedElsewhere { .. }
        ));
        self.damage_cost += kind.cost();
        self.file.skip_as(sheet, row, kind.code(), || kind.summary());
        if self.problems.len() < PROBLEMS_MAX {
            let sheet = self.file.sheets[sheet].name.clone();
            self.problems.push(RowProblem { sheet, line: row as u32, value: excerpt(value), kind });
        }
    }

    /// Counts a row as unchecked if the file is so damaged that only spot checks are worthwhile,
    /// and returns whether it did.
    pub(crate) fn skip_if_hopeless(&mut self, sheet: usize, row: u64) -> bool {
        let skips = self.damage_cost >= DAMAGE_COST_MAX && !row.is_multiple_of(SPOT_CHECK_ROWS);
        if skips {
            self.has_unchecked_rows = true;
            self.file.skip_as(sheet, row, "unchecked", || tr!("list-row-unchecked").into());
        }
        skips
    }

    /// Returns whether the file has usable rows as well as unchecked ones.
    pub(crate) fn is_partial(&self) -> bool {
        self.has_unchecked_rows && self.rows > 0
    }

    /// Names a column for a message, as in `3 (Mobile)`.
    pub(crate) fn column_label(&mut self, sheet: usize, column: usize) -> String {
        match self.file.sheets[sheet].column(column).heading.as_str() {
            "" => (column + 1).to_string(),
            heading => format!("{} ({heading})", column + 1),
        }
    }

    /// Requires the user to give a column one of `meanings`.
    pub(crate) fn require_meaning(&mut self, sheet: usize, column: usize, meanings: &[&str]) {
        self.file.sheets[sheet].set_meaning(column, UNDECIDED);
        let column = self.column_label(sheet, column);
        self.decisions.push(Decision::Meaning { column, meanings: meanings.join(", ") });
    }
}
