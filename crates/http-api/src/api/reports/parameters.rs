//! Query parameters of reports.

use acd::ids::{AgentId, QueueId, SiteId};
use acd::limits::INTERVAL;
use acd::rejection::Rejection;
use acd::time::Millis;
use client::labels::{self, all};
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use proto::api::v1 as api;

use crate::protocol::pagination::PAGE_SIZE_MAX;
use crate::protocol::problem::Problem;
use crate::protocol::query::Query;
use crate::views;

const DAY: Millis = Millis::days(1);
const WEEK: Millis = Millis::days(7);
/// The default repeat-contact window in reports, in days. A contact counts as a repeat if the same
/// customer had a contact answered within this window.
pub(super) const REPEAT_DAYS: u32 = 7;
/// The longest repeat-contact window that nodes accept, in days. It limits the `repeat_days`
/// parameter of reports.
pub(super) const REPEAT_DAYS_MAX: u32 = 31;
/// The maximum offset, in days, between a report's period and its earlier comparison period. It
/// limits the `compare_days` parameter.
pub(super) const COMPARE_DAYS_MAX: u32 = 400;

/// A time given in a report's query parameters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum QueryTime {
    At(Timestamp),
    /// The start of a day in the centre's time zone.
    Day(Date),
}

impl QueryTime {
    /// Parses the query parameter `name`, if present, as an RFC 3339 timestamp or a date such as
    /// `2026-12-21`.
    fn parse(query: &Query, name: &str) -> Result<Option<Self>, Problem> {
        let Some(text) = query.text(name) else { return Ok(None) };
        let time = text.parse::<Timestamp>().map(Self::At);
        let time = time.or_else(|_| Date::strptime("%Y-%m-%d", text).map(Self::Day));
        let form = "a day (2026-12-21) or a time (2026-12-21T08:00:00Z); in a URL a + is %2B";
        time.map(Some).map_err(|_| invalid_parameter(name, text, form))
    }

    fn ms(self, zone: &TimeZone) -> u64 {
        let at = match self {
            Self::At(at) => at,
            // Only the last representable day can be out of range.
            Self::Day(day) => day
                .to_zoned_datetime(zone.clone())
                .map_or(Timestamp::MAX, |start| start.timestamp()),
        };
        // Log time cannot represent times before 1970.
        u64::try_from(at.as_millisecond()).unwrap_or(0)
    }
}

/// The period of a report.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Period {
    /// The start of the period, or `None` for the start of today.
    from: Option<QueryTime>,
    /// The end of the period, or `None` for the current time.
    to: Option<QueryTime>,
}

impl Period {
    pub fn parse(query: &Query) -> Result<Self, Problem> {
        Ok(Self { from: QueryTime::parse(query, "from")?, to: QueryTime::parse(query, "to")? })
    }

    /// Makes a period without a start cover all retained records, instead of today's.
    pub(super) fn or_all_time(self) -> Self {
        Self { from: self.from.or(Some(QueryTime::At(Timestamp::UNIX_EPOCH))), ..self }
    }

    /// Returns the report period's start and optional end, in Unix milliseconds. Dates are
    /// interpreted in the time zone `zone`.
    pub fn range(self, zone: &TimeZone, now: Timestamp) -> Result<(u64, Option<u64>), Problem> {
        let today = || QueryTime::Day(zone.to_datetime(now).date());
        let from = self.from.unwrap_or_else(today).ms(zone);
        let to = self.to.map(|to| to.ms(zone));
        if to.is_some_and(|to| to < from) {
            let why =
                r#"the time in "to" is before that in "from", which is today if it is absent"#;
            return Err(Problem::bad_request(why));
        }
        Ok((from, to))
    }
}

pub(super) fn invalid_parameter(name: &str, text: &str, form: &str) -> Problem {
    Problem::bad_request(format!("invalid value {text:?} for parameter {name:?}: expected {form}"))
}

/// Parses a report's grouping interval, such as `15m`, `1h`, `day` or `week`, into milliseconds.
fn parse_interval(text: &str) -> Result<u64, Problem> {
    let number = |unit: char| text.strip_suffix(unit)?.parse::<u32>().ok().map(u64::from);
    let length = match text {
        "day" => Some(DAY),
        "week" => Some(WEEK),
        _ => number('m').map(Millis::minutes).or_else(|| number('h').map(Millis::hours)),
    };
    let divides_days =
        |length: &Millis| length.0.is_multiple_of(INTERVAL.0) && DAY.0.is_multiple_of(length.0);
    let fits = |length: &Millis| *length == WEEK || divides_days(length);
    let form = "week, day, or an interval that divides 24 hours evenly (15m, 30m, 1h …)";
    length.filter(fits).map(|length| length.0).ok_or_else(|| invalid_parameter("by", text, form))
}

/// Parses the parameter `name` as a number of days, if present.
fn parse_days(query: &Query, name: &str, max: u32) -> Result<Option<u32>, Problem> {
    let Some(text) = query.text(name) else { return Ok(None) };
    let days = text.parse::<u32>().ok().filter(|days| (1..=max).contains(days));
    days.map(Some)
        .ok_or_else(|| invalid_parameter(name, text, &format!("a number of days from 1 to {max}")))
}

/// Parses a query parameter's value, `text`, as a variant of the enum `T`. `label_of` gives each
/// variant's label, and `name` is the parameter's name.
fn parse_enum<T: Copy + TryFrom<i32>, W: Into<String>>(
    name: &str,
    text: &str,
    label_of: impl Fn(T) -> W,
) -> Result<T, Problem> {
    let mut labels = Vec::new();
    for value in all() {
        let label: String = label_of(value).into();
        if label == text {
            return Ok(value);
        }
        labels.push(label);
    }
    Err(invalid_parameter(name, text, &format!("one of {}", labels.join(", "))))
}

fn parse_channel(text: &str) -> Result<i32, Problem> {
    parse_enum("channel", text, views::channel).map(Into::into)
}

fn parse_outcome(text: &str) -> Result<i32, Problem> {
    parse_enum("outcome", text, views::outcome).map(Into::into)
}

fn parse_counted_as(text: &str) -> Result<api::CountedAs, Problem> {
    parse_enum("counted_as", text, labels::counted_as)
}

/// Validates and returns the id in the parameter `name`, if present.
fn parse_id<T>(
    query: &Query,
    name: &str,
    parse: fn(&str) -> Result<T, Rejection>,
) -> Result<Option<String>, Problem> {
    let Some(text) = query.text(name) else { return Ok(None) };
    match parse(text) {
        Ok(_) => Ok(Some(text.to_owned())),
        Err(why) => Err(Problem::bad_request(format!("invalid parameter {name:?}: {why}"))),
    }
}

/// Builds the RPC request for a historical report from the HTTP query parameters. The period is
/// left unset, for the caller to fill in.
pub(super) fn report_request(
    subject: api::ReportSubject,
    query: &Query,
) -> Result<api::GetReportRequest, Problem> {
    Ok(api::GetReportRequest {
        subject: subject.into(),
        interval_ms: query.text("by").map(parse_interval).transpose()?,
        channel: query.text("channel").map(parse_channel).transpose()?,
        earlier_days: parse_days(query, "compare_days", COMPARE_DAYS_MAX)?,
        repeat_days: parse_days(query, "repeat_days", REPEAT_DAYS_MAX)?,
        ..api::GetReportRequest::default()
    })
}

/// Builds the RPC request for a list of closed contacts. The filters come from the HTTP query
/// parameters. The period is left unset, for the caller to fill in.
pub(super) fn records_request(query: &Query) -> Result<api::ListRecordsRequest, Problem> {
    let page_size = query.number::<u32>("limit")?;
    if page_size > PAGE_SIZE_MAX {
        let why = format!("parameter \"limit\" must be at most {PAGE_SIZE_MAX}");
        return Err(Problem::bad_request(why));
    }
    let outcome = query.text("outcome").map(parse_outcome).transpose()?;
    let unreached = query.parse_bool("call_back")?;
    let ignore_outcomes = unreached && outcome.is_none();
    let outcomes = match ignore_outcomes {
        true => labels::CALL_BACK_OUTCOMES.map(i32::from).into(),
        false => outcome.into_iter().collect(),
    };
    let counted_as = query.text("counted_as").map(parse_counted_as).transpose()?;
    let usual_days = counted_as.is_some_and(labels::depends_on_days).then_some(REPEAT_DAYS);
    let repeat_days = parse_days(query, "repeat_days", REPEAT_DAYS_MAX)?;
    // Generated clients always send the documented default, even where no window applies.
    let repeat_days = repeat_days.filter(|days| *days != REPEAT_DAYS).or(usual_days);
    let campaign = parse_id(query, "campaign", acd::ids::CampaignId::new)?;
    let text = query.text("text").map(str::to_owned).into_iter().chain(campaign);
    Ok(api::ListRecordsRequest {
        queue: parse_id(query, "queue", QueueId::new)?,
        agent: parse_id(query, "agent", AgentId::new)?,
        site: parse_id(query, "site", SiteId::new)?,
        outcomes,
        ignore_outcomes,
        live: unreached && query.cursor().is_none(),
        channel: query.text("channel").map(parse_channel).transpose()?,
        page_size,
        after: query.cursor().map(str::to_owned),
        unreached,
        counted_as: counted_as.map(Into::into),
        repeat_days,
        newest_first: query.parse_bool("newest_first")?,
        text: text.reduce(|words, campaign| format!("{words} {campaign}")),
        disposition: query.text("disposition").map(str::to_owned),
        ..api::ListRecordsRequest::default()
    })
}

#[cfg(test)]
mod tests {
    use proto::stored::v1 as stored;

    use super::*;
    use crate::protocol::query::Parameter;

    /// Resolves the `from` and `to` parameters in `query` to a report period, as if the current
    /// time were 14:00 on 2026-12-21 in Kyiv.
    fn resolve_period(query: &str) -> Result<(u64, Option<u64>), Problem> {
        let query = Query::parse(Some(query), &["from", "to"].map(Parameter::internal))
            .expect("parameters");
        let zone = TimeZone::get("Europe/Kyiv").expect("the time zone is built in");
        let now = Timestamp::from_millisecond(1_797_854_400_000).expect("a time");
        Period::parse(&query)?.range(&zone, now)
    }

    #[test]
    fn days_use_centre_time_zone_and_timestamps_their_own() {
        let today = 1_797_804_000_000;
        assert_eq!(resolve_period(""), Ok((today, None)));
        let yesterday = today - DAY.0;
        assert_eq!(resolve_period("from=2026-12-20&to=2026-12-21"), Ok((yesterday, Some(today))));
        assert_eq!(resolve_period("from=2026-12-21T00:00:00%2B02:00"), Ok((today, None)));
        assert_eq!(resolve_period("from=2026-12-20T22:00:00Z"), Ok((today, None)));
        assert_eq!(
            resolve_period("from=1912-01-01"),
            Ok((0, None)),
            "dates before the epoch clamp to zero"
        );
        assert!(resolve_period("to=9999-12-31").is_ok_and(|(_, to)| to > Some(today)));
        for (invalid, name) in [
            ("from=yesterday", "from"),
            ("from=", "from"),
            ("from=2026-12-21T08:00", "from"),
            ("from=2026-12-21T00:00:00+02:00", "from"),
            ("to=2026-13-01", "to"),
            ("to=2026-12-20", "to"),
        ] {
            let refused = format!("{:?}", resolve_period(invalid).expect_err(invalid));
            assert!(refused.contains(&format!("\\\"{name}\\\"")), "{invalid}: {refused}");
        }
    }

    #[test]
    fn intervals_make_whole_days_or_are_weeks() {
        for (text, minutes) in
            [("30m", 30), ("90m", 90), ("6h", 360), ("day", 1_440), ("week", 10_080)]
        {
            assert_eq!(parse_interval(text), Ok(minutes * 60_000), "{text}");
        }
        for invalid in ["0m", "5m", "20m", "7h", "48h", "30", "m", "often", ""] {
            assert!(parse_interval(invalid).is_err(), "{invalid}");
        }
    }

    #[test]
    fn counted_as_uses_cli_labels() {
        assert_eq!(parse_counted_as("in-target"), Ok(api::CountedAs::AnsweredInTarget));
        assert_eq!(parse_counted_as("repeat"), Ok(api::CountedAs::Repeat));
        assert_eq!(parse_counted_as("called"), Ok(api::CountedAs::Called));
        let refused = parse_counted_as("unknown").expect_err("the value is invalid");
        assert!(format!("{refused:?}").contains("offered, answered, in-target, "), "{refused:?}");
    }

    #[test]
    fn call_back_filter_leaves_outcomes_to_the_node() {
        let wanted = |query| {
            let query =
                Query::parse(Some(query), &["call_back", "outcome"].map(Parameter::internal))
                    .expect("parameters");
            records_request(&query).map(|it| (it.unreached, it.ignore_outcomes, it.outcomes))
        };
        assert_eq!(wanted(""), Ok((false, false, vec![])));
        use stored::Outcome::{Abandoned, Busy, LostIngress, Orphaned};
        // Only a node of release 0.1.6 applies these.
        let fallback = [Abandoned, LostIngress, Orphaned].map(i32::from);
        assert_eq!(wanted("call_back=true"), Ok((true, true, fallback.into())));
        assert_eq!(wanted("call_back=true&outcome=busy"), Ok((true, false, vec![Busy.into()])));
        assert!(wanted("call_back=yes").is_err());
    }

    #[test]
    fn day_counts_are_bounded_by_node_limits() {
        let days = |query| {
            let query = Query::parse(Some(query), &["compare_days"].map(Parameter::internal))
                .expect("parameters");
            parse_days(&query, "compare_days", COMPARE_DAYS_MAX)
        };
        assert_eq!((days(""), days("compare_days=7")), (Ok(None), Ok(Some(7))));
        assert_eq!(days("compare_days=400"), Ok(Some(400)));
        for invalid in ["compare_days=0", "compare_days=401", "compare_days=", "compare_days=week"]
        {
            let refused = format!("{:?}", days(invalid).expect_err(invalid));
            assert!(refused.contains("compare_days") && refused.contains("400"), "{refused}");
        }
    }

    #[test]
    fn outcomes_and_channels_use_record_labels() {
        assert_eq!(parse_outcome("waited-too-long"), Ok(stored::Outcome::WaitedTooLong as i32));
        let refused = parse_outcome("unspecified").expect_err("the value is invalid");
        assert!(format!("{refused:?}").contains("handled, abandoned, "), "{refused:?}");
        assert_eq!(parse_channel("email"), Ok(stored::Channel::Email as i32));
        assert!(parse_channel("fax").is_err());
    }
}
