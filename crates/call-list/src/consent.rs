//! Applies the consent rules and the user's decisions to a column, and counts its values.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use dialler::consent::{AnswerTally, ConsentRule, Effect};
use i18n::{fold, tr};
use schemars::JsonSchema;
use serde::Serialize;
use spreadsheet::excerpt;

use crate::columns::{ATTRIBUTE, CONSENT, EVIDENCE, OPT_OUT};
use crate::report::ImportReport;
use crate::{Decision, FileError};

/// The number of distinct values that are counted for each column and effect.
const COUNTED_VALUES_MAX: usize = 200;
/// The number of values that a report lists for each column and effect.
const LISTED_VALUES_MAX: usize = 20;
/// Maximum number of the user's decisions about values.
const DECISIONS_MAX: usize = 1_000;

/// A column that may concern consent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ConsentColumn {
    /// The sheet's name. Empty for a text file.
    pub sheet: String,
    /// The column's position, from 1.
    pub position: usize,
    pub heading: String,
    /// Up to 20 frequent values for each effect.
    pub values: Vec<ConsentValue>,
}

/// A value of a column that may concern consent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ConsentValue {
    /// The start of the cell. Null stands for all further values with this effect.
    pub value: Option<String>,
    /// The number of rows with the value.
    pub rows: u64,
    /// `call`, `exclude`, `undecided`, or `none` if the value does not concern calls.
    pub effect: &'static str,
}

/// The user's decisions, by folded `VALUE` or `COLUMN:VALUE`.
pub(crate) struct ValueDecisions(BTreeMap<String, Effect>);

impl ValueDecisions {
    pub fn parse(texts: &[String]) -> Result<Self, FileError> {
        if texts.len() > DECISIONS_MAX {
            return Err(tr!("list-too-many-consent-values", max = DECISIONS_MAX).into());
        }
        let parse = |text: &String| match text.rsplit_once('=') {
            Some((value, "call")) => Ok((fold(value.trim()), Effect::Call)),
            Some((value, "exclude")) => Ok((fold(value.trim()), Effect::Exclude)),
            _ => Err(FileError::from(tr!("list-consent-value-invalid", text = excerpt(text)))),
        };
        texts.iter().map(parse).collect::<Result<_, _>>().map(Self)
    }

    /// Returns the decisions for the column with one of `names`, by value, each with whether it
    /// names the column.
    fn for_column(&self, names: &[String]) -> BTreeMap<String, (Effect, bool)> {
        let mut decisions: BTreeMap<_, _> =
            self.0.iter().map(|(value, effect)| (value.clone(), (*effect, false))).collect();
        for prefix in names.iter().map(|name| fold(name) + ":") {
            let own = self.0.iter().filter_map(|(key, effect)| {
                Some((key.strip_prefix(&prefix)?.to_owned(), (*effect, true)))
            });
            decisions.extend(own);
        }
        decisions
    }
}

/// Evaluates and counts the cells of one column.
pub(crate) struct ConsentCheck {
    pub column: usize,
    rule: ConsentRule,
    /// Whether values without an effect are listed too.
    lists_all: bool,
    decisions: BTreeMap<String, (Effect, bool)>,
    values: BTreeMap<String, (Effect, u64)>,
    /// The numbers of entries in `values` and of rows, by effect.
    totals: [(usize, u64); 4],
    /// Whether a row that is otherwise usable has an undecided value in this column.
    pub needs_decision: bool,
    /// Present if the column was taken for free-text evidence because of its first rows.
    pub answers: Option<AnswerTally>,
}

impl ConsentCheck {
    /// `names` are the ways in which a decision can name the column.
    pub fn new(
        column: usize,
        rule: ConsentRule,
        has_flags: bool,
        names: &[String],
        decisions: &ValueDecisions,
    ) -> Self {
        Self {
            column,
            rule,
            lists_all: has_flags || rule == ConsentRule::OtherChannel,
            decisions: decisions.for_column(names),
            values: BTreeMap::new(),
            totals: [(0, 0); 4],
            needs_decision: false,
            answers: None,
        }
    }

    /// Returns whether the column is about consent to calls.
    pub fn is_decisive(&self) -> bool {
        matches!(self.rule, ConsentRule::Evidence | ConsentRule::Consent | ConsentRule::OptOut)
    }

    pub fn effect(&self, cell: &str) -> Effect {
        let detected = self.rule.effect(cell);
        if self.decisions.is_empty() {
            return detected;
        }
        let find = |text: &str| self.decisions.get(&fold(text.trim()));
        match find(cell).or_else(|| find(&excerpt(cell))) {
            Some((effect, names_column)) if *names_column || detected != Effect::None => *effect,
            _ => detected,
        }
    }

    /// Counts `cell`, and returns its effect.
    pub fn count(&mut self, cell: &str) -> Effect {
        if let Some(tally) = &mut self.answers {
            tally.add(cell);
        }
        if let Some((effect, rows)) = self.values.get_mut(cell) {
            *rows += 1;
            self.totals[*effect as usize].1 += 1;
            return *effect;
        }
        let effect = self.effect(cell);
        if effect != Effect::None || self.lists_all {
            let (distinct, rows) = &mut self.totals[effect as usize];
            *rows += 1;
            if *distinct < COUNTED_VALUES_MAX {
                *distinct += 1;
                self.values.insert(cell.into(), (effect, 1));
            }
        }
        effect
    }

    /// Adds the values, and any decision that they need, to `report`.
    pub fn record(&self, sheet: usize, report: &mut ImportReport) {
        if self.values.is_empty() {
            return;
        }
        let mut values = self.list(Effect::Undecided, "undecided");
        if self.answers.is_some_and(|it| it.may_be_yes_or_no() || it.is_unanswered())
            && self.permits_without_yes()
        {
            report.require_meaning(sheet, self.column, &[CONSENT, EVIDENCE]);
        } else if self.needs_decision
            && matches!(
                self.rule,
                ConsentRule::Ambiguous | ConsentRule::Possible | ConsentRule::Counter
            )
        {
            report.require_meaning(sheet, self.column, &[CONSENT, OPT_OUT, ATTRIBUTE]);
        } else if self.needs_decision {
            let quoted: Vec<_> = values
                .iter()
                .filter_map(|it| Some(format!("\"{}\"", it.value.as_ref()?)))
                .take(5)
                .collect();
            let column = report.column_label(sheet, self.column);
            report.decisions.push(Decision::ConsentValues { column, values: quoted.join(", ") });
        }
        for (effect, code) in
            [(Effect::Exclude, "exclude"), (Effect::Call, "call"), (Effect::None, "none")]
        {
            values.extend(self.list(effect, code));
        }
        let account = &mut report.file.sheets[sheet];
        let (heading, position) = (account.column(self.column).heading.clone(), self.column + 1);
        report.consent.push(ConsentColumn {
            sheet: account.name.clone(),
            position,
            heading,
            values,
        });
    }

    /// Returns whether a value that is no clear "yes" permits calls without the user's decision.
    fn permits_without_yes(&self) -> bool {
        let mut permitting = self.values.iter().filter(|(_, it)| it.0 == Effect::Call);
        self.totals[Effect::Call as usize].0 == COUNTED_VALUES_MAX
            || permitting.any(|(value, _)| {
                ConsentRule::Consent.effect(value) != Effect::Call
                    && !self.decisions.contains_key(&fold(value.trim()))
            })
    }

    fn list(&self, wanted: Effect, effect: &'static str) -> Vec<ConsentValue> {
        let values = self.values.iter().filter(|(_, it)| it.0 == wanted);
        let mut values: Vec<_> = values
            .map(|(value, it)| ConsentValue { value: Some(excerpt(value)), rows: it.1, effect })
            .collect();
        values.sort_by_key(|it| Reverse(it.rows));
        values.truncate(LISTED_VALUES_MAX);
        let rows = self.totals[wanted as usize].1 - values.iter().map(|it| it.rows).sum::<u64>();
        values.extend((rows > 0).then_some(ConsentValue { value: None, rows, effect }));
        values
    }
}
