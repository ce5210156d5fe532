//! Decides from a column's heading and a cell's text whether a customer may be called.
//!
//! The importer and the dialler share these rules. The vocabulary only saves the user decisions: in
//! a column about consent, an unknown value is [`Effect::Undecided`], except in a column
//! of free-text [evidence](ConsentRule::Evidence). So are "yes" and "no" under an unknown heading, and a remark that
//! negates calls in unknown words.

mod answers;
mod remarks;
mod stored;
mod terms;
#[cfg(test)]
mod tests;

pub use answers::AnswerTally;
use remarks::remark_effect;
pub use stored::{ImportCheck, StoredConsent};
use terms::{Term, Terms};

/// The headings under which free text is evidence of consent, without spaces.
const EVIDENCE_HEADINGS: [&str; 4] = ["consent", "optin", "згода", "согласие"];
/// Headings under which numbers count calls.
const COUNTER_HEADINGS: [&str; 5] = ["calls", "дзвінки", "дзвінків", "звонки", "звонков"];
/// Headings beside which `Calls` may be a choice of channel rather than a counter.
const CHANNEL_HEADINGS: [&str; 6] = ["sms", "смс", "texts", "emails", "post", "newsletter"];
const CONJUNCTIONS: [&str; 10] = ["and", "or", "+", "und", "та", "і", "й", "або", "и", "или"];
/// The symbols that always mean "no".
const CROSSES: [char; 7] = ['✗', '✘', '✖', '❌', '🚫', '⛔', '👎'];

/// The effect of a cell on its row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effect {
    /// The cell does not concern calls.
    None,
    Call,
    /// The user must decide.
    Undecided,
    Exclude,
}

/// How the cells of a column are interpreted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConsentRule {
    /// An empty cell, and any text without a sign of refusal, permits a call. Not for a column of
    /// yes and no, which [`AnswerTally`] recognises.
    Evidence,
    /// Only a clear "yes" or a date permits a call.
    Consent,
    /// Only an empty cell or a clear "no" permits a call.
    OptOut,
    /// The heading concerns consent, but could have either polarity.
    Ambiguous,
    /// The column may concern consent if it holds "yes" or "no".
    Possible,
    /// Like `Possible`, except that numbers count calls.
    Counter,
    /// Text under a heading about calls or marketing, to which a bare "declined" refers.
    Preference,
    /// Like `Preference`, under a heading that a bare "yes" or "no" may answer, such as `Call?`.
    Choice,
    /// Consent to e-mail or another channel.
    OtherChannel,
    /// Any other column. Only phrases such as "do not call" have an effect.
    Remarks,
}

impl ConsentRule {
    /// Returns the rule for each of a table's headings.
    pub fn for_headings(headings: &[String]) -> Vec<Self> {
        let read = |heading: &String| {
            let terms = Terms::of(heading);
            let is_evidence = is_evidence_heading(heading);
            let rule = Self::for_heading(&terms, is_evidence);
            let is_outstanding = rule == Self::Consent && terms.has(&[Term::Outstanding]);
            let has_further_channel =
                rule == Self::OtherChannel && !is_evidence && lists_further_channel(heading);
            let rule = if is_outstanding || has_further_channel || rule.contradicts_legend(heading)
            {
                Self::Ambiguous
            } else {
                rule
            };
            (rule, is_evidence, terms.has(&[Term::Detail]))
        };
        let columns: Vec<_> = headings.iter().map(read).collect();
        let has_consent = columns.iter().any(|(rule, _, is_detail)| {
            *rule == Self::Evidence || *rule == Self::Consent && !is_detail
        });
        let lists_channels =
            || headings.iter().any(|it| Terms::of(it).is_one_of(&CHANNEL_HEADINGS));
        let in_context = |(rule, is_evidence, is_detail)| match rule {
            Self::Counter if lists_channels() => Self::Possible,
            // A lone "Consent (e-mail)" may say how consent was given.
            Self::OtherChannel if is_evidence && !has_consent => Self::Evidence,
            Self::Consent if is_detail && has_consent => Self::Evidence,
            rule => rule,
        };
        columns.into_iter().map(in_context).collect()
    }

    /// Returns whether a heading with this rule concerns consent, whatever the column's values.
    pub fn concerns_consent(self) -> bool {
        !matches!(
            self,
            Self::Possible | Self::Counter | Self::Preference | Self::Choice | Self::Remarks
        )
    }

    /// Returns whether a legend in `heading`, such as `0=yes`, inverts the effect of a value.
    fn contradicts_legend(self, heading: &str) -> bool {
        let entries =
            heading.split(['(', ')', '[', ']', ',', ';', '/']).filter_map(|it| it.split_once('='));
        entries.filter(|(code, label)| is_flag(code) && !label.contains('=')).any(
            |(code, label)| {
                matches!(
                    (self.effect(code), self.effect(label)),
                    (Effect::Call, Effect::Exclude) | (Effect::Exclude, Effect::Call)
                )
            },
        )
    }

    fn for_heading(terms: &Terms, is_evidence: bool) -> Self {
        use Term::*;
        let has_channel = terms.has(&[Call, Contact, Marketing, OtherChannel]);
        let has_topic = has_channel || terms.has(&[Consent]);
        let words = terms.words().count();
        let is_consent =
            terms.has(&[Consent]) && (has_channel || words == 1 || !terms.has(&[Everyday]));
        // "Phone no" and "Consent (yes/no)" are not negated.
        let first: Vec<_> = terms.words().take(2).collect();
        let is_negated = terms.has(&[Negation])
            || matches!(first[..], ["no" | "нет" | "немає", next] if next != "of");
        // "Subscription cancelled" and "Calls not answered" are no opt-outs.
        let is_negative = terms.has(&[Stop])
            || is_consent && (is_negated || terms.has(&[Refused, Lapsed]))
            || has_channel && terms.has(&[Refused]);
        let is_inverted = terms.has(&[Stop, Refused, Lapsed])
            && is_negated
            && !terms.has(&[Call, Contact, Consent, Marketing])
            && words > 1;
        if !is_negative && !is_consent {
            let is_unnamed = matches!(first[..], [] | ["column"]);
            // "Card declined" and "Phone verified" state facts.
            let is_fact = terms.has(&[Business]) && !has_topic
                || terms.has(&[Record]) && !terms.has(&[Marketing, Consent, Refused, Granted]);
            return if terms.has(&[Basis]) {
                Self::Evidence
            } else if is_fact || terms.is_about_other_channel() {
                Self::Remarks
            } else if terms.is_one_of(&COUNTER_HEADINGS) {
                Self::Counter
            } else if terms.has(&[Refused]) && words == 1 {
                Self::OptOut
            } else if terms.has(&[Refused]) {
                Self::Ambiguous
            } else if has_topic || is_unnamed || terms.has(&[Lapsed, Granted]) {
                Self::Possible
            } else {
                Self::Remarks
            };
        }
        if terms.is_about_other_channel() {
            Self::OtherChannel
        } else if is_inverted
            || terms.has(&[Check, Time])
            || terms.has(&[Stop]) && terms.has(&[Granted])
        {
            Self::Ambiguous
        } else if is_negative {
            Self::OptOut
        } else if is_evidence {
            Self::Evidence
        } else {
            Self::Consent
        }
    }

    /// Corrects the rule of an inconclusive heading by a sample of the column's non-empty cells.
    #[must_use]
    pub fn refine(self, heading: &str, sample: &[&str]) -> Self {
        if self == Self::Evidence {
            let mut tally = AnswerTally::new(heading);
            sample.iter().for_each(|cell| tally.add(cell));
            return if tally.may_be_yes_or_no() { Self::Consent } else { self };
        }
        if self.concerns_consent() {
            return self;
        }
        let sample: Vec<_> = sample.iter().copied().filter(|cell| !is_placeholder(cell)).collect();
        let flags = sample.iter().filter(|cell| is_flag(cell)).count();
        let grants = |cell: &&str| {
            let terms = Terms::of(cell);
            Statement::of(cell, &terms) == Statement::Permission
                && (self != Self::Remarks && !cell.eq_ignore_ascii_case("ok")
                    || terms.has(&[Term::Consent]))
        };
        let is_quantity = |cell: &&str| {
            let number = cell.replace(',', ".").parse::<f64>();
            number.is_ok_and(|it| it.is_finite() && ![-1.0, 0.0, 1.0].contains(&it))
        };
        let has_flags = flags * 2 >= sample.len() && !sample.iter().any(is_quantity);
        match self {
            _ if sample.iter().copied().filter(grants).count() * 4 >= sample.len().max(1) => {
                Self::Consent
            }
            // An empty sample counts as flags, because a column of opt-outs is mostly empty.
            Self::Remarks if has_flags && !Terms::of(heading).is_harmless_heading() => {
                Self::Possible
            }
            Self::Possible if is_unset_restriction(heading, &sample) => Self::OptOut,
            Self::Possible if !has_flags && has_codes(heading, &sample) => Self::Ambiguous,
            Self::Possible | Self::Counter if !has_flags && is_choice(heading, &sample) => {
                Self::Choice
            }
            Self::Possible | Self::Counter if !has_flags => Self::Preference,
            _ => self,
        }
    }

    /// Returns the effect of `cell` in a column with this rule.
    pub fn effect(self, cell: &str) -> Effect {
        use Statement::*;
        let is_inert = match self {
            Self::OtherChannel => true,
            Self::Remarks | Self::Preference => !cell.contains(char::is_alphabetic),
            Self::Counter => cell.bytes().all(|byte| byte.is_ascii_digit()),
            Self::Possible | Self::Choice => cell.is_empty(),
            _ => false,
        };
        if is_inert {
            return Effect::None;
        }
        let terms = Terms::of(cell);
        if matches!(self, Self::Remarks | Self::Preference) {
            return remark_effect(cell, terms, self == Self::Preference);
        }
        match (self, Statement::of(cell, &terms)) {
            (Self::Possible | Self::Counter | Self::Choice, Yes | No | Mark | Cross) => {
                Effect::Undecided
            }
            (Self::Possible | Self::Counter | Self::Choice, _) => remark_effect(cell, terms, true),
            (Self::Ambiguous, Empty) => Effect::None,
            (Self::Ambiguous, _) => remark_effect(cell, terms, true).max(Effect::Undecided),
            (_, Refusal)
            | (Self::OptOut, Yes | Mark | Date)
            | (Self::Evidence | Self::Consent, No | Cross | Negative) => Effect::Exclude,
            (_, Permission)
            | (Self::OptOut, Empty | No)
            | (Self::Evidence, Empty | Text)
            | (Self::Evidence | Self::Consent, Yes | Date) => Effect::Call,
            _ => Effect::Undecided,
        }
    }
}

fn is_evidence_heading(heading: &str) -> bool {
    let stem = Terms::of(heading.split(['(', '[']).next().unwrap_or_default());
    EVIDENCE_HEADINGS.contains(&&*stem.words().collect::<String>())
}

/// Returns whether `cell` is a form of "yes" or "no".
pub fn is_flag(cell: &str) -> bool {
    matches!(
        Statement::of(cell, &Terms::of(cell)),
        Statement::Yes | Statement::No | Statement::Mark | Statement::Cross
    )
}

/// Returns whether a heading about another channel lists more, as in `Opt out (SMS and mobile)`.
fn lists_further_channel(heading: &str) -> bool {
    let heading = heading.to_lowercase().replace('&', " and ");
    let words: Vec<_> = heading.split_whitespace().collect();
    let mut items = words.split(|word| CONJUNCTIONS.contains(word));
    items.any(|item| {
        let item = Terms::of(&item.join(" "));
        item.words().next().is_some() && !item.has(&[Term::OtherChannel, Term::Yes, Term::No])
    })
}

/// Returns whether a column has numeric codes, as under `Telemarketing (1=yes, 2=no)`.
fn has_codes(heading: &str, sample: &[&str]) -> bool {
    sample.iter().all(|cell| cell.len() == 1 && cell.starts_with(|c: char| c.is_ascii_digit()))
        && (heading.contains('=') || Terms::of(heading).has(&[Term::Marketing]))
}

/// Returns whether a column of words, rather than of numbers or dates, may say when to call.
fn is_choice(heading: &str, sample: &[&str]) -> bool {
    let terms = Terms::of(heading);
    let is_figure = |cell: &&&str| {
        !cell.contains(char::is_alphabetic) || cell.bytes().filter(u8::is_ascii_digit).count() > 4
    };
    terms.has(&[Term::Call, Term::Contact, Term::Marketing])
        && !terms.is_harmless_heading()
        && sample.iter().filter(is_figure).count() * 2 < sample.len()
}

/// Returns whether a column such as `Deleted` or `Blocked` says "no" throughout its `sample`.
fn is_unset_restriction(heading: &str, sample: &[&str]) -> bool {
    Terms::of(heading).is_one_of(&["deleted", "blocked", "excluded"])
        && !sample.is_empty()
        && sample.iter().all(|cell| Statement::of(cell, &Terms::of(cell)) == Statement::No)
}

/// Returns whether `cell` is empty, or stands for a missing value.
fn is_placeholder(cell: &str) -> bool {
    ["", "-", "–", "—", "n/a", "null"].iter().any(|it| cell.eq_ignore_ascii_case(it))
}

/// Returns whether `cell` begins with a date that stands for a missing value in a spreadsheet or a
/// database, such as 1899-12-30.
fn is_null_date(cell: &str) -> bool {
    let mut fields = cell.trim().split(['-', '.', '/', ' ', 'T']);
    let (Some(first), Some(second), Some(third)) = (fields.next(), fields.next(), fields.next())
    else {
        return false;
    };
    let (year, other) = if first.len() == 4 { (first, third) } else { (third, first) };
    match (year, second.parse::<u8>(), other.parse::<u8>()) {
        ("0001" | "1753" | "1900" | "1904" | "1970", Ok(0..=1), Ok(0..=1)) => true,
        ("1899" | "1969", Ok(a), Ok(b)) => a.min(b) == 12 && a.max(b) >= 30,
        _ => false,
    }
}

/// What a cell says, regardless of its heading.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Statement {
    Empty,
    Yes,
    No,
    /// "Out", `x` or -1, which either ticks a box or means "no".
    Mark,
    /// One of [`CROSSES`].
    Cross,
    Permission,
    Refusal,
    /// Text such as "not given" or "expired", which negates its heading.
    Negative,
    Date,
    Unclear,
    Text,
}

impl Statement {
    fn of(cell: &str, terms: &Terms) -> Self {
        use Term::*;
        let bare = cell.trim_matches(|c: char| c.is_whitespace() || "'\"=.!\u{fe0f}".contains(c));
        match &*bare.to_lowercase() {
            "" if cell.trim().is_empty() => return Self::Empty,
            "y" | "t" | "д" | "on" | "+" | "✓" | "✔" | "✅" | "☑" | "1" | "1.0" | "1,0"
            | "1.00" | "1,00" => return Self::Yes,
            // `í³` is `ні` in Windows-1251, read as Windows-1252.
            "n" | "f" | "н" | "no" | "off" | "☐" | "í³" | "0" | "0.0" | "0,0" | "0.00" | "0,00" =>
            {
                return Self::No;
            }
            "x" | "х" | "out" | "-1" => return Self::Mark,
            symbol if symbol.strip_prefix(CROSSES) == Some("") => return Self::Cross,
            _ => {}
        }
        let words = terms.words().count();
        let digits = cell.bytes().filter(u8::is_ascii_digit).count();
        let is_yes = terms.has(&[Yes, ForeignYes]);
        if terms.is_negated() {
            return if is_yes {
                Self::Unclear
            } else if terms.has(&[Call, Contact, Consent, Marketing]) {
                Self::Refusal
            } else if terms.has(&[Stop, Refused]) && !terms.has(&[No]) {
                Self::Unclear
            } else if words == 1 {
                Self::No
            } else {
                Self::Negative
            };
        }
        let is_short = || terms.words().map(|word| word.chars().count()).sum::<usize>() <= 2;
        let is_error = cell.contains('\u{fffd}') || cell.starts_with('#') && cell.ends_with('!');
        let has_value = cell.contains(|c| matches!(c, '1'..='9'));
        if terms.has(&[Stop, Refused]) {
            Self::Refusal
        } else if terms.has(&[Lapsed]) || cell.contains(CROSSES) {
            Self::Negative
        } else if terms.has(&[Pending])
            || is_error
            || is_null_date(cell)
            || cell.ends_with('?')
            || terms.words().eq(["n"])
        {
            Self::Unclear
        } else if is_yes && words == 1 {
            Self::Yes
        } else if terms.has(&[Granted]) && words <= 2 {
            Self::Permission
        } else if has_value && digits >= 5 && words <= 2 && cell.starts_with(char::is_numeric) {
            Self::Date
        } else if is_short() && (digits <= 1 || !has_value) {
            Self::Unclear
        } else {
            Self::Text
        }
    }
}
