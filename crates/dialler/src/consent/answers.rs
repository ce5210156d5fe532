//! Distinguishes yes/no columns from columns of free-text evidence, such as "Web form 2026-11-02".

use super::terms::{Term, Terms};
use super::{Statement, is_evidence_heading, is_null_date, is_placeholder};

/// The longest cell that can be an answer. Longer cells are text, and are not analysed.
const ANSWER_BYTES_MAX: usize = 40;

/// Counts the answers among the values of a column about consent.
#[derive(Clone, Copy, Debug, Default)]
pub struct AnswerTally {
    /// Whether the heading is a bare `Consent` or `Opt-in`, rather than a detail such as its source.
    is_bare_heading: bool,
    has_yes: bool,
    /// Flags and dates.
    answers: u64,
    /// Values such as "withdrawn", which occur in both kinds of column.
    refusals: u64,
    texts: u64,
    /// The texts that may be answers in unknown words.
    labels: u64,
}

impl AnswerTally {
    pub fn new(heading: &str) -> Self {
        Self { is_bare_heading: is_evidence_heading(heading), ..Self::default() }
    }

    pub fn add(&mut self, cell: &str) {
        use Statement::{Cross, Date, Mark, Negative, No, Permission, Refusal, Text, Yes};
        if self.has_yes || is_placeholder(cell.trim()) {
            return;
        }
        let is_short = cell.len() <= ANSWER_BYTES_MAX;
        // "Opt-in form" is evidence, whereas "agreed" is an answer.
        let is_bare = || !cell.contains(' ') || cell.eq_ignore_ascii_case("opted in");
        match if is_short { Statement::of(cell, &Terms::of(cell)) } else { Text } {
            Yes => self.has_yes = true,
            Permission if self.is_bare_heading && is_bare() => self.has_yes = true,
            No | Mark | Cross | Date => self.answers += 1,
            Refusal | Negative => self.refusals += 1,
            _ if is_null_date(cell) => self.answers += 1,
            _ => {
                self.texts += 1;
                self.labels += u64::from(is_short && is_label(cell));
            }
        }
    }

    /// Adds the values of the same column in another part of a list.
    pub(super) fn merge(&mut self, other: &Self) {
        self.has_yes |= other.has_yes;
        self.answers += other.answers;
        self.refusals += other.refusals;
        self.texts += other.texts;
        self.labels += other.labels;
    }

    /// Returns whether the column has a "yes", or no more texts than answers. Unknown words such as
    /// "valid" count as answers. Only a clear "yes" then permits a call.
    pub fn may_be_yes_or_no(&self) -> bool {
        let (answers, texts) = (self.answers + self.labels, self.texts - self.labels);
        self.has_yes || self.is_bare_heading && answers + self.refusals > 0 && answers >= texts
    }

    /// Returns whether a `Consent` column has no value at all, as if no customer had ticked its box.
    pub fn is_unanswered(&self) -> bool {
        self.is_bare_heading && !self.has_yes && self.answers + self.refusals + self.texts == 0
    }
}

/// Returns whether `cell` has one or two words that name neither a record nor a source of consent.
fn is_label(cell: &str) -> bool {
    cell.split_whitespace().count() <= 2
        && !cell.contains(|c: char| c.is_ascii_digit())
        && !Terms::of(cell).has(&[Term::Source, Term::Call, Term::OtherChannel])
}
