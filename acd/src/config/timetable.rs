//! The source rules for opening hours and reporting days.
//!
//! The state machine does not evaluate these rules, because time zone data can differ between
//! binaries. The leader expands them in advance into lists of instants and writes those to the log.
//!
//! Clients of the previous release write hours and days without rules. The rules stay in force as
//! long as such writes agree with the existing instants. Otherwise the leader stops extending them,
//! and an alarm stays raised until an operator sets the rules again.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;

use crate::collections::digest::Digest;
use crate::ids::CalendarId;
use crate::limits;
use crate::rejection::Rejection;

/// The source text of the rules that define opening hours or reporting days. Cloning is cheap.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rules(Arc<str>);

impl Rules {
    /// Parses timetable rules of 1 to [`limits::TIMETABLE_BYTES_MAX`] bytes without control
    /// characters.
    pub fn new(text: &str) -> Result<Self, Rejection> {
        let (value, max) = (text.len() as u64, limits::TIMETABLE_BYTES_MAX as u64);
        if value == 0 || value > max {
            return Err(Rejection::OutOfRange { what: "bytes of a timetable", value, min: 1, max });
        }
        if text.chars().any(char::is_control) {
            return Err(Rejection::InvalidConfig { what: "a timetable has no control characters" });
        }
        Ok(Self(Arc::from(text)))
    }

    /// Returns the rules as a string slice.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// The recurring schedule from which the leader generates a calendar's future opening hours, or the
/// boundaries of future reporting days.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timetable {
    /// The calendar whose opening hours are generated from this timetable, or `None` if it
    /// generates the boundaries of reporting days.
    pub of: Option<CalendarId>,
    /// The rules from which the opening hours or reporting days are generated.
    pub rules: Rules,
    /// Whether a client has since set opening hours or reporting days that conflict with this
    /// timetable. If so, the leader stops generating them from it.
    pub outdated: bool,
}

/// Returns the schedule from which the opening hours of `calendar` are generated or, if `calendar`
/// is `None`, the reporting days. Returns `None` if the schedule is missing or outdated.
pub(crate) fn rules_of(
    timetables: &BTreeMap<Option<CalendarId>, Timetable>,
    calendar: Option<CalendarId>,
) -> Option<Rules> {
    let timetable = timetables.get(&calendar).filter(|timetable| !timetable.outdated)?;
    Some(timetable.rules.clone())
}

impl Timetable {
    /// Returns the timetable's contribution to the state hash.
    pub(crate) fn hash(&self, out: &mut Digest) -> u128 {
        let Self { of, rules, outdated } = self;
        out.start(14);
        out.option(of.as_ref(), |out, calendar| {
            out.str(calendar.as_str());
        });
        out.str(rules.as_str()).u8(u8::from(*outdated)).finish()
    }
}
