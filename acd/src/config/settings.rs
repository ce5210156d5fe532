//! Settings of the whole centre.

use alloc::vec::Vec;

use super::agent::{check_unique, limit};
use super::queue::check_timeout;
use crate::limits;
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// The settings that apply to the whole contact centre, such as timeouts and reporting days.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settings {
    /// Time for which an agent whose session is lost stays `Unreachable` before going `Offline`.
    pub unreachable_for: Millis,
    /// How long a conversation continues after losing its agent or ingress before it is closed. A
    /// text contact, such as a chat, that has lost its agent is requeued instead of closed.
    pub orphan_after: Millis,
    /// The time for which a call or chat whose ingress is disconnected keeps its queue position.
    pub stranded_for: Millis,
    /// The time for which a callback whose ingress is disconnected keeps its queue position.
    pub stranded_callback_for: Millis,
    /// How far in advance an alarm warns that a calendar's list of opening hours will run out.
    pub calendar_alarm_before: Millis,
    /// The start times of reporting days, in order. They are computed from the centre's time zone
    /// before being written to the log. Days outside the list are assumed to be 24 hours long.
    pub day_starts: Vec<LogTime>,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            unreachable_for: Millis::minutes(2),
            orphan_after: Millis::minutes(10),
            stranded_for: Millis::minutes(5),
            stranded_callback_for: Millis::days(1),
            calendar_alarm_before: Millis::days(30),
            day_starts: Vec::new(),
        }
    }
}

impl Settings {
    /// Validates the settings' durations and the order of the reporting days.
    pub fn normalise(self) -> Result<Self, Rejection> {
        for duration in [
            self.unreachable_for,
            self.orphan_after,
            self.stranded_for,
            self.stranded_callback_for,
            self.calendar_alarm_before,
        ] {
            check_timeout(duration)?;
        }
        limit("reporting days", self.day_starts.len(), limits::REPORTING_DAYS_MAX)?;
        let rising = self.day_starts.windows(2).all(|w| w[0] < w[1]);
        if !rising || self.day_starts.last().is_some_and(|d| d.0 > limits::STAMP_MAX) {
            return Err(Rejection::InvalidConfig { what: "reporting days follow each other" });
        }
        Ok(self)
    }

    /// Returns whether `self` and `other` list the same reporting days from `now` until the end of
    /// the shorter list.
    pub fn has_days_of(&self, other: &Self, now: LogTime) -> bool {
        let (Some(last), Some(other_last)) = (self.day_starts.last(), other.day_starts.last())
        else {
            return self.day_starts.is_empty() && other.day_starts.is_empty();
        };
        let until = last.min(other_last);
        let is_included = |start: &&LogTime| now < **start && *start <= until;
        self.day_starts.iter().filter(is_included).eq(other.day_starts.iter().filter(is_included))
    }

    /// Returns the time at which the list of reporting days ends, if the time zone has daylight
    /// saving. The 24-hour days assumed after that time would drift from local time.
    pub fn days_end(&self) -> Option<LogTime> {
        let day = Millis::days(1);
        let is_other = |days: &[LogTime]| days[1].since(days[0]) != day;
        self.day_starts.last().copied().filter(|_| self.day_starts.windows(2).any(is_other))
    }

    /// Returns the start of the reporting day that contains `now`.
    pub fn day_start(&self, now: LogTime) -> LogTime {
        let day = Millis::days(1).0;
        let after = self.day_starts.partition_point(|start| *start <= now);
        let base = if after == 0 { 0 } else { self.day_starts[after - 1].0 };
        let is_between = after > 0 && after < self.day_starts.len();
        // A listed day that has a successor may be 23 or 25 hours long.
        LogTime(if is_between { base } else { base + (now.0 - base) / day * day })
    }

    /// Returns the end of the reporting day that contains `now`.
    pub fn day_end(&self, now: LogTime) -> LogTime {
        let after = self.day_starts.partition_point(|start| *start <= now);
        let next = self.day_starts.get(after).copied();
        match next {
            // A listed day; its length is not always 24 hours.
            Some(next) if after > 0 => next,
            // Before the first listed day.
            Some(next) => next.min(self.day_start(now).plus(Millis::days(1))),
            None => self.day_start(now).plus(Millis::days(1)),
        }
    }
}

/// Validates the names of the contact attributes that identify a customer, in addition to the
/// built-in `customer` and `from`.
///
/// Their order is preserved, because the first one that a contact has identifies its customer.
///
/// # Errors
///
/// Fails if there are too many names, or one is duplicated or invalid.
pub fn normalise_customer_attributes(attributes: Vec<Label>) -> Result<Vec<Label>, Rejection> {
    let max = limits::CUSTOMER_ATTRIBUTES_MAX;
    limit("attributes that name customers", attributes.len(), max)?;
    let mut names: Vec<&str> = attributes.iter().map(Label::as_str).collect();
    if names.iter().any(|name| name.len() > limits::ATTRIBUTE_NAME_BYTES_MAX) {
        let what = "an attribute's name has not 1 to 64 bytes";
        return Err(Rejection::InvalidConfig { what });
    }
    names.sort_unstable();
    check_unique("attribute", names.into_iter())?;
    Ok(attributes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::vec;

    #[test]
    fn unlisted_days_have_24_hours() {
        let hour = 3_600_000;
        let (first, second) = (LogTime(100 * hour), LogTime(123 * hour));
        let settings = Settings { day_starts: vec![first, second], ..Settings::default() };
        assert_eq!(settings.day_start(LogTime(99 * hour)), LogTime(96 * hour));
        assert_eq!(settings.day_start(LogTime(122 * hour)), first);
        assert_eq!(settings.day_start(LogTime(146 * hour)), second);
        assert_eq!(settings.day_start(LogTime(147 * hour)), LogTime(147 * hour));
        assert_eq!(Settings::default().day_start(LogTime(25 * hour)), LogTime(24 * hour));
    }

    #[test]
    fn listed_days_run_out_only_with_daylight_saving() {
        let days = |hours: &[u64]| Settings {
            day_starts: hours.iter().map(|hour| LogTime(hour * 3_600_000)).collect(),
            ..Settings::default()
        };
        assert_eq!(days(&[]).days_end(), None);
        assert_eq!(days(&[22]).days_end(), None);
        assert_eq!(
            days(&[22, 46, 70]).days_end(),
            None,
            "evenly spaced days continue indefinitely"
        );
        assert_eq!(days(&[22, 46, 69]).days_end(), Some(LogTime(69 * 3_600_000)));
    }
}
