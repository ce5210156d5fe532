//! Gives the columns of a call list their meanings, and names those that become attributes.

use acd::features::campaigns::limits::COLUMNS_MAX;
use acd::features::campaigns::{CONSENT_ATTRIBUTE, RESERVED_COLUMNS};
use acd::limits::ATTRIBUTE_NAME_BYTES_MAX;
use dialler::consent::{AnswerTally, ConsentRule, Effect, is_flag};
use spreadsheet::{IGNORED, Row, normalise_heading};

use crate::FileError;
use crate::consent::{ConsentCheck, ValueDecisions};
use crate::layout::{Layout, NUMBER, column_values, is_one_of, width};
use crate::prefix::{AREA_CODE, COUNTRY_CODE, US_AREA_CODE};
use crate::report::{ImportReport, UNDECIDED};
use crate::results::{CAUSE_COLUMNS, RESULT_COLUMNS};
use crate::zones::{is_zone_heading, is_zone_name, suggests_zones};

pub(crate) const ATTRIBUTE: &str = "attribute";
pub(crate) const CONSENT: &str = "consent";
pub(crate) const OPT_OUT: &str = "opt_out";
pub(crate) const TIME_ZONE: &str = "time_zone";
pub(crate) const EVIDENCE: &str = "consent_evidence";
const NAME: &str = "name";
const CUSTOMER: &str = "customer";
/// The meanings that the user can assign.
pub(crate) const MEANINGS: [&str; 11] = [
    NUMBER,
    NAME,
    CUSTOMER,
    TIME_ZONE,
    CONSENT,
    EVIDENCE,
    OPT_OUT,
    AREA_CODE,
    US_AREA_CODE,
    COUNTRY_CODE,
    ATTRIBUTE,
];
const RULES: [(&str, ConsentRule); 3] = [
    (EVIDENCE, ConsentRule::Evidence),
    (CONSENT, ConsentRule::Consent),
    (OPT_OUT, ConsentRule::OptOut),
];
/// The attributes with a fixed name, and their headings without spaces.
const SYNONYMS: [(&str, &str); 3] = [
    (
        NAME,
        "name fullname customername clientname contactname ім'я імя піб ім'яклієнта клієнт имя фио имяклиента клиент",
    ),
    (CONSENT_ATTRIBUTE, "consent optin згода согласие"),
    (CUSTOMER, "customer customerid clientid idклієнта кодклієнта idклиента кодклиента"),
];
/// The room that a truncated name leaves for a suffix such as `_12`.
const SUFFIX_BYTES: usize = 3;

/// The columns of one sheet besides the number.
pub(crate) struct Columns {
    all: Vec<Column>,
    pub time_zone: Option<usize>,
    pub checks: Vec<ConsentCheck>,
    /// The number of columns in the sample.
    pub width: usize,
    /// The number of cells from which a row of a text file has a stray separator.
    pub regular_width: usize,
}

struct Column {
    at: usize,
    /// The heading, or a name such as `column_2`. Empty for a column without heading and values.
    heading: String,
    meaning: &'static str,
    is_assigned: bool,
    has_values: bool,
}

impl Columns {
    /// `data` are the first rows below the header.
    pub fn detect(layout: &Layout, sheet: &str, data: &[Row], decisions: &ValueDecisions) -> Self {
        let last_assigned = layout.assigned.keys().next_back().map_or(0, |at| at + 1);
        let mut headings = layout.header.cells.clone();
        let named_width = headings.len().max(last_assigned);
        let shortest = data.iter().map(|row| row.cells.len()).min().filter(|_| data.len() > 1);
        let width = width(data).max(named_width);
        let regular_width =
            if headings.is_empty() { width } else { named_width.max(shortest.unwrap_or(0)) };
        headings.resize(width, String::new());
        let time_zone = layout.assigned.iter().find(|(_, it)| *it == TIME_ZONE).map(|(at, _)| *at);
        let mut columns =
            Self { all: Vec::new(), time_zone, checks: Vec::new(), width, regular_width };
        let rules = ConsentRule::for_headings(&headings);
        for (at, (mut heading, rule)) in headings.into_iter().zip(rules).enumerate() {
            if layout.number == Some(at) {
                continue;
            }
            let sample = column_values(data, at);
            let assigned = layout
                .assigned
                .get(&at)
                .map(|it| MEANINGS.into_iter().find(|known| known == it).unwrap_or(IGNORED));
            if heading.is_empty() && (!sample.is_empty() || assigned.is_some()) {
                heading = format!("column_{}", at + 1);
            }
            let rule = match assigned {
                Some(NAME | CUSTOMER) => Some(ConsentRule::Remarks),
                Some(meaning) => RULES.iter().find(|it| it.0 == meaning).map(|it| it.1),
                None if layout.prefix.is_some_and(|it| it.column == at) => None,
                None if matches!(synonym(&heading), Some(NAME | CUSTOMER))
                    && !rule.concerns_consent() =>
                {
                    Some(ConsentRule::Remarks)
                }
                None => Some(rule.refine(&heading, &sample)),
            };
            let mut meaning = assigned.unwrap_or_else(|| detect_meaning(&heading, rule, &sample));
            if assigned.is_none() && time_zone.is_some() && matches!(meaning, TIME_ZONE | UNDECIDED)
            {
                meaning = ATTRIBUTE;
            } else if meaning == TIME_ZONE && *columns.time_zone.get_or_insert(at) != at {
                let differs = |row: &Row| {
                    !row.cell(at).is_empty()
                        && columns.time_zone.is_some_and(|it| row.cell(it) != row.cell(at))
                };
                meaning = if data.iter().any(differs) { UNDECIDED } else { ATTRIBUTE };
            }
            if let Some(rule) = rule.filter(|_| meaning != TIME_ZONE) {
                let has_flags = !sample.is_empty() && sample.iter().all(|cell| is_flag(cell));
                let names = [heading.clone(), (at + 1).to_string(), format!("{sheet}!{}", at + 1)];
                let mut check = ConsentCheck::new(at, rule, has_flags, &names, decisions);
                let is_guessed_evidence = rule == ConsentRule::Evidence && assigned.is_none();
                check.answers = is_guessed_evidence.then(|| AnswerTally::new(&heading));
                columns.checks.push(check);
            }
            columns.all.push(Column {
                at,
                heading,
                meaning,
                is_assigned: assigned.is_some(),
                has_values: !sample.is_empty(),
            });
        }
        columns
    }

    /// Adds the sheet's attributes to `names`, and returns the index in `names` and the column of
    /// each. Ordinary columns beyond the limit are ignored, beginning with the empty ones.
    pub fn choose_attributes(
        &mut self,
        names: &mut Vec<String>,
    ) -> Result<Vec<(usize, usize)>, FileError> {
        let mut wanted: Vec<_> =
            self.all.iter_mut().filter(|it| !matches!(it.meaning, IGNORED | TIME_ZONE)).collect();
        wanted.sort_by_key(|it| (!it.is_assigned, it.meaning == ATTRIBUTE));
        let mut named: Vec<(String, &mut Column)> = Vec::new();
        for column in wanted {
            let base = column.attribute_name();
            let repeats = named.iter().filter(|it| it.0.starts_with(&base)).count();
            let mut choices = [base.clone()]
                .into_iter()
                .chain((2..repeats.min(COLUMNS_MAX) + 2).map(|n| format!("{base}_{n}")));
            match choices.find(|name| named.iter().all(|it| it.0 != *name)) {
                Some(name) => named.push((name, column)),
                None => column.leave_out()?,
            }
        }
        named.sort_by_key(|(_, it)| (!it.is_assigned, it.meaning == ATTRIBUTE, !it.has_values));
        let (mut room, mut kept) = (COLUMNS_MAX - names.len(), Vec::new());
        for (name, column) in named {
            match room.checked_sub(usize::from(!names.contains(&name))) {
                Some(rest) => {
                    room = rest;
                    kept.push((column.at, name));
                }
                None => column.leave_out()?,
            }
        }
        kept.sort();
        let place = |(at, name): (usize, String)| {
            let index = names.iter().position(|it| *it == name).unwrap_or(names.len());
            if index == names.len() {
                names.push(name);
            }
            (index, at)
        };
        Ok(kept.into_iter().map(place).collect())
    }

    /// Returns whether a row lacks a cell, so that the refusal for a column about consent is under
    /// the name.
    pub fn has_displaced_refusal(&self, row: &Row) -> bool {
        let (width, last) = (row.cells.len(), row.cells.last().map_or("", String::as_str));
        let refuses = |check: &ConsentCheck| {
            check.column == width && check.is_decisive() && check.effect(last) == Effect::Exclude
        };
        self.all.iter().any(|column| column.at + 1 == width && column.meaning == NAME)
            && self.checks.iter().any(refuses)
            && is_flag(last)
    }

    /// Requires a decision for an ordinary column in which a time zone appears.
    pub fn watch_for_zones(&mut self, row: &Row) {
        if self.time_zone.is_none() {
            let columns =
                self.all.iter_mut().filter(|it| !it.is_assigned && it.meaning != UNDECIDED);
            columns
                .filter(|it| is_zone_name(row.cell(it.at)))
                .for_each(|it| it.meaning = UNDECIDED);
        }
    }

    /// Adds the meanings, the consent values and the open decisions to `report`.
    pub fn record(&self, sheet: usize, report: &mut ImportReport) {
        for column in &self.all {
            let account = &mut report.file.sheets[sheet];
            let is_open = account
                .columns
                .iter()
                .any(|it| it.position == column.at + 1 && it.meaning == IGNORED);
            match column.meaning {
                UNDECIDED => report.require_meaning(sheet, column.at, &[TIME_ZONE, ATTRIBUTE]),
                meaning if is_open => account.set_meaning(column.at, meaning),
                _ => {}
            }
        }
        self.checks.iter().for_each(|check| check.record(sheet, report));
    }
}

impl Column {
    fn leave_out(&mut self) -> Result<(), FileError> {
        if self.is_assigned {
            return Err(FileError::TooManyColumns);
        }
        if matches!(self.meaning, ATTRIBUTE | NAME | CUSTOMER) {
            self.meaning = IGNORED;
        }
        Ok(())
    }

    fn attribute_name(&self) -> String {
        let name = match self.meaning {
            NAME | CUSTOMER => self.meaning,
            EVIDENCE if self.is_assigned => CONSENT_ATTRIBUTE,
            EVIDENCE | CONSENT => synonym(&self.heading).unwrap_or(&self.heading),
            _ => &self.heading,
        };
        let mut name = name.replace(char::is_control, " ");
        while name.len() > ATTRIBUTE_NAME_BYTES_MAX - SUFFIX_BYTES {
            name.pop();
        }
        let mut reserved = RESERVED_COLUMNS.iter().chain(&RESULT_COLUMNS).chain(&CAUSE_COLUMNS);
        let is_reassigned =
            matches!(self.meaning, ATTRIBUTE | OPT_OUT) && SYNONYMS.iter().any(|it| it.0 == name);
        if is_reassigned || reserved.any(|it| name.eq_ignore_ascii_case(it)) {
            name.insert_str(0, "list_");
        }
        name
    }
}

fn synonym(heading: &str) -> Option<&'static str> {
    let key = normalise_heading(heading).replace(' ', "");
    SYNONYMS.iter().find(|(_, headings)| is_one_of(headings, &key)).map(|it| it.0)
}

fn detect_meaning(heading: &str, rule: Option<ConsentRule>, sample: &[&str]) -> &'static str {
    if heading.is_empty() {
        IGNORED
    } else if let Some((meaning, _)) = RULES.iter().find(|it| Some(it.1) == rule) {
        meaning
    } else if is_zone_heading(heading)
        || sample.iter().filter(|it| is_zone_name(it)).count() * 2 > sample.len()
    {
        TIME_ZONE
    } else if suggests_zones(heading, sample) {
        UNDECIDED
    } else {
        synonym(heading).filter(|name| *name != CONSENT_ATTRIBUTE).unwrap_or(ATTRIBUTE)
    }
}
