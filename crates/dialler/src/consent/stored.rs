//! Applies the consent rules to a stored list whose importer did not apply them.
//!
//! No user is present to decide, so a doubtful value counts as a refusal if it points towards one.
//! In a column of yes and no, that includes every value that is no clear "yes".
//! Flags of unknown polarity have no effect, because either value could be the refusal.

use std::borrow::Cow;

use encoding_rs::{WINDOWS_1251, WINDOWS_1252};
use proto::stored::v1::{CallListRow, CallListRows};

use super::terms::{Term, Terms};
use super::{AnswerTally, ConsentRule, Effect, Statement, is_placeholder};

/// The number of rows whose values refine the rules, as in an import.
const SAMPLE_ROWS: usize = 100;

/// The consent rules that a list's importer has applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImportCheck {
    None,
    /// Refusals were left out, but not the empty and unknown values under `Consent` or `Opt-in`.
    Refusals,
    All,
}

impl ImportCheck {
    /// Converts the flags of a `CallListRows` message.
    pub fn new(consent_checked: bool, answers_checked: bool) -> Self {
        match (consent_checked, answers_checked) {
            (false, _) => Self::None,
            (true, false) => Self::Refusals,
            (true, true) => Self::All,
        }
    }

    pub fn of(part: &CallListRows) -> Self {
        Self::new(part.consent_checked, part.answers_checked)
    }
}

/// Finds the refusals in one part of a stored list.
pub struct StoredConsent {
    check: ImportCheck,
    /// Empty if the importer has applied all rules.
    columns: Vec<StoredColumn>,
}

struct StoredColumn {
    rule: ConsentRule,
    /// The flag that probably refuses calls under an inconclusive heading.
    refusing_flag: Option<Statement>,
    /// Whether the column is in use, so that an empty cell may be an unticked box.
    has_values: bool,
    /// Present if "yes" in this column would mean consent, and the importer has not checked that.
    answers: Option<AnswerTally>,
}

impl StoredConsent {
    /// Learns the meanings of `columns` from a part's `rows`.
    pub fn new(
        columns: &[String],
        check: ImportCheck,
        rows: impl IntoIterator<Item = CallListRow>,
    ) -> Self {
        if check == ImportCheck::All {
            return Self { check, columns: Vec::new() };
        }
        let mut rows = rows.into_iter();
        let first: Vec<_> = rows.by_ref().take(SAMPLE_ROWS).collect();
        let headings: Vec<_> = columns.iter().map(|name| repair(name).into_owned()).collect();
        let column = |(at, by_heading): (usize, ConsentRule)| {
            let values: Vec<_> =
                first.iter().filter_map(|row| Some(repair(row.values.get(at)?))).collect();
            let sample: Vec<&str> =
                values.iter().map(|it| &**it).filter(|it| !it.is_empty()).collect();
            // The tally decides about evidence, because it sees all rows.
            let rule = match by_heading {
                ConsentRule::Evidence => by_heading,
                _ => by_heading.refine(&headings[at], &sample),
            };
            let refusing_flag = refusing_flag(&Terms::of(&headings[at]));
            let grants_consent = rule == ConsentRule::Consent
                || rule == ConsentRule::Possible && refusing_flag == Some(Statement::No);
            let is_tallied =
                rule == ConsentRule::Evidence || grants_consent && check == ImportCheck::None;
            let answers = is_tallied.then(|| AnswerTally::new(&headings[at]));
            StoredColumn { rule, refusing_flag, has_values: !sample.is_empty(), answers }
        };
        let mut columns: Vec<_> =
            ConsentRule::for_headings(&headings).into_iter().enumerate().map(column).collect();
        if columns.iter().any(|it| it.answers.is_some()) {
            for row in first.into_iter().chain(rows) {
                for (column, value) in columns.iter_mut().zip(&row.values) {
                    if let Some(tally) = &mut column.answers {
                        tally.add(&repair(value));
                    }
                }
            }
        }
        Self { check, columns }
    }

    /// Lets each of a list's `parts` count the answers of all, because a part of a sorted list may
    /// have only empty cells.
    pub fn share_answers(parts: &mut [Self]) {
        let width = parts.iter().map(|it| it.columns.len()).max().unwrap_or(0);
        for at in 0..width {
            let mut tallies: Vec<_> = parts
                .iter_mut()
                .filter_map(|it| it.columns.get_mut(at)?.answers.as_mut())
                .collect();
            let total = tallies.iter().map(|it| **it).reduce(|mut total, tally| {
                total.merge(&tally);
                total
            });
            if let Some(total) = total {
                tallies.iter_mut().for_each(|it| **it = total);
            }
        }
    }

    /// Returns whether one of a row's `values` refuses calls, or probably does.
    pub fn is_refusal(&self, values: &[String]) -> bool {
        self.columns.iter().zip(values).any(|(column, value)| {
            column.lacks_yes(value, self.check)
                || self.check == ImportCheck::None && column.is_refusal(&repair(value))
        })
    }
}

impl StoredColumn {
    /// Returns whether this is a column of yes and no, and `value` is no clear "yes".
    fn lacks_yes(&self, value: &str, check: ImportCheck) -> bool {
        if !self.answers.is_some_and(|it| it.may_be_yes_or_no()) {
            return false;
        }
        let cell = repair(value);
        // Any other value is in a checked list because the user has decided so.
        let is_unchecked = check == ImportCheck::None || self.rule.effect(&cell) == Effect::Call;
        is_unchecked && ConsentRule::Consent.effect(&cell) != Effect::Call
    }

    fn is_refusal(&self, cell: &str) -> bool {
        let effect = self.rule.effect(cell);
        if effect != Effect::Undecided {
            return effect == Effect::Exclude;
        }
        let terms = Terms::of(cell);
        match self.rule {
            ConsentRule::Evidence | ConsentRule::Consent => {
                terms.has(&[Term::Pending])
                    || terms.is_negated()
                    || self.has_values && is_placeholder(cell)
            }
            ConsentRule::OptOut => !terms.is_negated() && !is_placeholder(cell),
            _ => {
                let flag = match Statement::of(cell, &terms) {
                    Statement::Cross => Statement::No,
                    other => other,
                };
                self.refusing_flag == Some(flag)
                    || ConsentRule::Preference.effect(cell) != Effect::None
            }
        }
    }
}

/// Returns "no" for a heading such as `Marketing`, and "yes" for one such as `Calls blocked`.
fn refusing_flag(heading: &Terms) -> Option<Statement> {
    use Term::*;
    // Longer headings, such as `Preferred customer`, often state other facts.
    let is_about_calls = heading.words().all(|word| {
        Terms::of(word).has(&[Call, Contact, Marketing, Granted, Lapsed, No, Negation])
    });
    let is_negative = heading.has(&[Lapsed]) || heading.is_one_of(&["skip", "robinson"]);
    let flag = if is_negative == heading.is_negated() { Statement::No } else { Statement::Yes };
    let has_topic =
        heading.has(&[Call, Contact, Marketing]) || heading.is_one_of(&["blocked", "excluded"]);
    (is_about_calls && has_topic).then_some(flag)
}

/// Restores UTF-8 that release 0.1.5 decoded with a Windows code page because of one bad byte.
fn repair(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return text.into();
    }
    let original = [WINDOWS_1252, WINDOWS_1251].into_iter().find_map(|encoding| {
        let (bytes, _, is_lossy) = encoding.encode(text);
        // Short Cyrillic words, such as `Ні`, are valid UTF-8 by chance.
        let is_cyrillic = |text: &String| text.contains(|c| matches!(c, 'А'..='я'));
        String::from_utf8(bytes.into_owned()).ok().filter(|it| !is_lossy && is_cyrillic(it))
    });
    original.map_or(text.into(), Cow::Owned)
}
