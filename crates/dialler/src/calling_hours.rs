//! Calling hours and calendar days in a time zone.

use acd::rejection::Rejection;
use acd::time::{LogTime, Millis};
use hours::Zone;
use jiff::civil::{Date, Time};
use jiff::{Timestamp, ZonedDateTime};
use proto::stored::v1::CampaignSettings;

/// Parses the IANA name of a time zone.
///
/// # Errors
///
/// Fails if the bundled database has no such zone.
pub fn parse_zone(name: &str) -> Result<Zone, Rejection> {
    let unknown = |_| Rejection::Unknown { kind: "time zone", id: name.chars().take(64).collect() };
    name.parse().map_err(unknown)
}

fn local(zone: &Zone, at: LogTime) -> Option<ZonedDateTime> {
    Some(
        Timestamp::from_millisecond(at.0.try_into().ok()?)
            .ok()?
            .to_zoned_datetime(zone.time_zone().clone()),
    )
}

/// Returns the start of the calendar day in `zone` that contains `at`.
pub(crate) fn day_start(zone: &Zone, at: LogTime) -> Option<LogTime> {
    let start = local(zone, at)?.start_of_day().ok()?;
    Some(LogTime(start.timestamp().as_millisecond().try_into().ok()?))
}

/// Returns whether a call may start at `now`, given that up to `lead_time` passes before the
/// customer's phone rings.
pub(crate) fn is_open(
    settings: &CampaignSettings,
    zone: &Zone,
    now: LogTime,
    lead_time: Millis,
) -> bool {
    let is_within = |time: ZonedDateTime| {
        let minute = time.hour() as u32 * 60 + time.minute() as u32;
        settings.weekdays.contains(&(time.weekday().to_monday_one_offset() as u32))
            && (settings.from_minute..settings.to_minute).contains(&minute)
    };
    [now, now.plus(lead_time)].into_iter().all(|at| local(zone, at).is_some_and(is_within))
}

/// Iterates over the starts of the calling hours in `zone` after `at`.
fn starts(settings: &CampaignSettings, zone: &Zone, at: LogTime) -> impl Iterator<Item = LogTime> {
    let start_on = move |date: Date| {
        let (hour, minute) = (settings.from_minute / 60, settings.from_minute % 60);
        let time = Time::new(hour.try_into().ok()?, minute.try_into().ok()?, 0, 0).ok()?;
        let start = date.to_datetime(time).to_zoned_datetime(zone.time_zone().clone()).ok()?;
        let start = LogTime(start.timestamp().as_millisecond().try_into().ok()?);
        (start > at && is_open(settings, zone, start, Millis::ZERO)).then_some(start)
    };
    // Two weeks, in case a change of the clocks skips the only calling day's hours.
    let dates =
        std::iter::successors(local(zone, at).map(|it| it.date()), |day| day.tomorrow().ok());
    dates.take(15).filter_map(start_on)
}

/// The time zones in which a customer may be, of which there is at least one.
pub(crate) struct Zones(Vec<Zone>);

impl Zones {
    /// Parses IANA names that are separated by spaces.
    pub(crate) fn parse(names: &str) -> Result<Self, Rejection> {
        names.split(' ').map(parse_zone).collect::<Result<_, _>>().map(Self)
    }

    /// Returns the zone that defines the customer's calendar day.
    pub(crate) fn first(&self) -> &Zone {
        &self.0[0]
    }

    /// Returns the customer's zone if there is no other candidate.
    pub(crate) fn only(&self) -> Option<&Zone> {
        (self.0.len() == 1).then(|| self.first())
    }

    /// Like [`is_open`], in all the zones.
    pub(crate) fn are_open(
        &self,
        settings: &CampaignSettings,
        now: LogTime,
        lead_time: Millis,
    ) -> bool {
        self.0.iter().all(|zone| is_open(settings, zone, now, lead_time))
    }

    /// Returns the next time after `at` at which the calling hours hold in all the zones. If they
    /// never do, returns their next start in one zone.
    pub(crate) fn next_start(&self, settings: &CampaignSettings, at: LogTime) -> Option<LogTime> {
        let all = self.0.iter().flat_map(|zone| starts(settings, zone, at));
        all.min_by_key(|start| (!self.are_open(settings, *start, Millis::ZERO), *start))
    }
}
