//! Parses one line into one call, or into a reason why it is none.
//!
//! Oddities that are accepted, because a replay does not need the value:
//!
//! - A service that starts a second or more before the voice response unit or the queue let go:
//!   clocks of several machines. What counts is when the caller arrived and how long the agent
//!   was busy.
//! - A voice response unit that let go before it began (clock set back in between), or a service
//!   that was over before it let go: likewise.
//! - A caller who hung up at the very moment an agent answered: the log says `HANG` and a few
//!   seconds of service by nobody. The outcome counts.
//! - An answered call without service times: answered, and of no length that is known.
//! - An answered call without a server (`NO_SERVER`): any agent.
//! - A customer id that a spreadsheet turned into a power of ten: nobody knows who it was.
//! - Whole numbers with `.0`, as programs write them that take a column for measurements.
//!
//! Refused: times in the queue or with the agent that run backwards, or whose length differs from
//! the one in the log. One of the three numbers is wrong, and nothing shows which.

use acd::config::Priority;
use acd::ids::ContactId;
use acd::time::{LogTime, Millis};
use jiff::civil::Date;

use super::clock::{midnight, nearest, parse_time_of_day};
use super::columns::Row;
use super::dates::DateOrder;
use super::{Call, CallType, Ending, SkipReason, Span};

/// The log's text for an unknown server. In copies of the bank's log, parts of a longer name
/// surround it: `NO_SERVERAMA`.
const NO_SERVER: &str = "NO_SERVER";

/// Parses a call. Its queue and server are set once all names are known; the second value is the
/// server's name, if one answered.
pub(super) fn parse<'a>(
    fields: &Row<'a>,
    dates: &DateOrder,
) -> Result<(Call, Option<&'a str>), SkipReason> {
    let outcome = parse_outcome(fields.outcome)?;
    let date = dates.date(fields.date)?;
    let id = parse_id(fields, date)?;
    check_customer(fields.customer_id)?;
    let priority = u32::try_from(parse_number(fields.priority)?)
        .ok()
        .and_then(|number| Priority::new(number).ok())
        .ok_or(SkipReason::BadPriority)?;

    let midnight = midnight(date)?;
    let vru_entry = LogTime(midnight.0 + parse_time_of_day(fields.vru_entry)?);
    let vru_exit = nearest(midnight, parse_time_of_day(fields.vru_exit)?, vru_entry);
    let span = |start, exit, seconds, before| parse_span(midnight, before, start, exit, seconds);
    let queued = span(fields.queue_start, fields.queue_exit, fields.queue_seconds, vru_exit)?;
    let wait_end = queued.map_or(vru_exit, |span| span.end);
    let service =
        span(fields.service_start, fields.service_exit, fields.service_seconds, wait_end)?;

    let (ending, server) = match outcome {
        Outcome::Answered => (Ending::Answered { server: None, service }, Some(fields.server)),
        Outcome::HungUp if queued.is_none() => return Err(SkipReason::HangBeforeQueue),
        Outcome::HungUp => (Ending::HungUp, None),
    };
    let call = Call {
        id,
        priority,
        queue: CallType::Regular.queue().map_err(|_| SkipReason::UnknownType)?,
        asked: vru_exit,
        queued,
        ending,
    };
    Ok((call, server.filter(|name| !name.to_ascii_uppercase().contains(NO_SERVER))))
}

/// Outcomes of lines that are calls.
enum Outcome {
    Answered,
    HungUp,
}

fn parse_outcome(text: &str) -> Result<Outcome, SkipReason> {
    match text.to_ascii_uppercase().as_str() {
        "AGENT" => Ok(Outcome::Answered),
        "HANG" => Ok(Outcome::HungUp),
        "PHANTOM" => Err(SkipReason::Phantom),
        _ => Err(SkipReason::UnknownOutcome),
    }
}

fn parse_number(text: &str) -> Result<u64, SkipReason> {
    let text = whole(text);
    // `parse` alone would take a plus sign.
    if text.bytes().all(|byte| byte.is_ascii_digit()) {
        text.parse().map_err(|_| SkipReason::BadNumber)
    } else {
        Err(SkipReason::BadNumber)
    }
}

/// A number without the `.0` of a program that writes whole numbers as others.
fn whole(text: &str) -> &str {
    text.strip_suffix(".0").unwrap_or(text)
}

/// Line, call id and date. Call id and date are digits, so no two calls make the same text.
fn parse_id(fields: &Row<'_>, date: Date) -> Result<ContactId, SkipReason> {
    let call_id = whole(fields.call_id);
    if fields.vru_line.is_empty()
        || call_id.is_empty()
        || !call_id.bytes().all(|b| b.is_ascii_digit())
    {
        return Err(SkipReason::BadId);
    }
    ContactId::new(&format!("{}-{call_id}-{}", fields.vru_line, date.strftime("%y%m%d")))
        .map_err(|_| SkipReason::BadId)
}

/// A customer is a number, or what a spreadsheet made of a long one.
fn check_customer(text: &str) -> Result<(), SkipReason> {
    if let Some((mantissa, exponent)) = text.split_once("E+") {
        let digits_and_point = |b: u8| b.is_ascii_digit() || b == b'.';
        if !mantissa.is_empty() && mantissa.bytes().all(digits_and_point) {
            return parse_number(exponent).map(|_| ());
        }
    }
    parse_number(text).map(|_| ())
}

/// Start and exit, checked against the seconds between them; all zero: it did not take place.
fn parse_span(
    midnight: LogTime,
    before: LogTime,
    start: &str,
    exit: &str,
    seconds: &str,
) -> Result<Option<Span>, SkipReason> {
    let (start, exit) = (parse_time_of_day(start)?, parse_time_of_day(exit)?);
    let seconds = parse_number(seconds)?;
    if (start, exit, seconds) == (0, 0, 0) {
        return Ok(None);
    }
    let start = nearest(midnight, start, before);
    let span = Span { start, end: nearest(midnight, exit, start) };
    let said = seconds.checked_mul(1_000).map(Millis);
    if span.end < span.start || said != Some(span.length()) {
        return Err(SkipReason::ImpossibleTimes);
    }
    Ok(Some(span))
}
