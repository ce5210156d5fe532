//! Parses a line into a call or a skip reason.
//!
//! These anomalies are accepted, because a replay does not depend on the affected value:
//!
//! - Service starts a second or more before the call left the IVR or queue, owing to clock skew
//!   between machines. Only the arrival and the agent's busy time matter.
//! - The IVR exit precedes its entry because the clock was set back, or service ends before the IVR
//!   exit.
//! - The caller hung up just as an agent answered, so the log has `HANG` with a few seconds of
//!   service by no agent. The outcome takes precedence.
//! - An answered call has no service times, so its length is unknown.
//! - An answered call has no server (`NO_SERVER`), so any agent may take it.
//! - A spreadsheet converted the customer id to scientific notation, so the customer is unknown.
//! - Integers end in `.0`, as written by tools that treat the column as floating point.
//!
//! A queue or service span that runs backwards or disagrees with its stated length is rejected,
//! since there is no telling which of the three numbers is wrong.

use acd::config::Priority;
use acd::ids::ContactId;
use acd::time::{LogTime, Millis};
use jiff::civil::Date;

use super::clock::{midnight, nearest, parse_time_of_day};
use super::columns::Row;
use super::dates::DateOrder;
use super::{Call, CallEnding, CallType, SkipReason, Span};

/// The call log's placeholder for an unknown agent. In copies of the Technion "Anonymous Bank" data
/// set it can be surrounded by remnants of a longer name, as in `NO_SERVERAMA`.
const NO_SERVER: &str = "NO_SERVER";

/// Parses a call and returns it with the answering agent's name, if any. Its queue and agent id are
/// filled in once all names are known.
pub(super) fn parse<'a>(
    fields: &Row<'a>,
    dates: &DateOrder,
) -> Result<(Call, Option<&'a str>), SkipReason> {
    let outcome = parse_outcome(fields.outcome)?;
    let date = dates.parse_date(fields.date)?;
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
        Outcome::Answered => (CallEnding::Answered { agent: None, service }, Some(fields.server)),
        Outcome::Abandoned if queued.is_none() => return Err(SkipReason::HangBeforeQueue),
        Outcome::Abandoned => (CallEnding::Abandoned, None),
    };
    let call = Call {
        id,
        priority,
        queue: CallType::Regular.queue().map_err(|_| SkipReason::UnknownType)?,
        left_ivr: vru_exit,
        queued,
        ending,
    };
    Ok((call, server.filter(|name| !name.to_ascii_uppercase().contains(NO_SERVER))))
}

/// The value of a call log's `outcome` column, for a line that records a real call.
enum Outcome {
    Answered,
    Abandoned,
}

fn parse_outcome(text: &str) -> Result<Outcome, SkipReason> {
    match text.to_ascii_uppercase().as_str() {
        "AGENT" => Ok(Outcome::Answered),
        "HANG" => Ok(Outcome::Abandoned),
        "PHANTOM" => Err(SkipReason::Phantom),
        _ => Err(SkipReason::UnknownOutcome),
    }
}

fn parse_number(text: &str) -> Result<u64, SkipReason> {
    let text = whole(text);
    // `parse` alone would accept a plus sign.
    if text.bytes().all(|byte| byte.is_ascii_digit()) {
        text.parse().map_err(|_| SkipReason::BadNumber)
    } else {
        Err(SkipReason::BadNumber)
    }
}

/// Strips the `.0` that some tools append to integers.
fn whole(text: &str) -> &str {
    text.strip_suffix(".0").unwrap_or(text)
}

/// Builds the contact id from the IVR port (`vru_line`), call id and date. The last two are digits,
/// so distinct calls cannot collide.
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

/// Checks that the customer id is an integer, possibly in a spreadsheet's scientific notation.
fn check_customer(text: &str) -> Result<(), SkipReason> {
    if let Some((mantissa, exponent)) = text.split_once("E+") {
        let digits_and_point = |b: u8| b.is_ascii_digit() || b == b'.';
        if !mantissa.is_empty() && mantissa.bytes().all(digits_and_point) {
            return parse_number(exponent).map(|_| ());
        }
    }
    parse_number(text).map(|_| ())
}

/// Parses a time span and checks it against its stated length in `seconds`. Returns `None` if
/// `start`, `exit` and `seconds` are all zero.
fn parse_span(
    midnight: LogTime,
    reference: LogTime,
    start: &str,
    exit: &str,
    seconds: &str,
) -> Result<Option<Span>, SkipReason> {
    let (start, exit) = (parse_time_of_day(start)?, parse_time_of_day(exit)?);
    let seconds = parse_number(seconds)?;
    if (start, exit, seconds) == (0, 0, 0) {
        return Ok(None);
    }
    let start = nearest(midnight, start, reference);
    let span = Span { start, end: nearest(midnight, exit, start) };
    let stated = seconds.checked_mul(1_000).map(Millis);
    if span.end < span.start || stated != Some(span.length()) {
        return Err(SkipReason::ImpossibleTimes);
    }
    Ok(Some(span))
}
