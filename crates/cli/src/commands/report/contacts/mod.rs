//! `quorumcall report contacts`.

mod file;
mod number_suffix;
mod pages;
pub(super) mod partitions;
mod script_columns;

use std::io::Write;
use std::mem;

use acd::features::conversations::CLAIMED_EMAIL_ATTRIBUTE;
use acd::features::ivr::PATH_ATTRIBUTE;
use acd::features::voicemail::DURATION_ATTRIBUTE;
use acd::ids::{AgentId, CampaignId, QueueId, SiteId};
use acd::text::Notes;
use acd::time::Millis;
use clap::Args;
use client::period::ReportPeriod;
use client::record::{Amendment, ClosedContact};
use i18n::{text, tr};
use ivr::parse_path;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::coverage::period_footer;
use crate::commands::contact::LiveDetails;
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::values::{
    parse_agent, parse_campaign, parse_channel, parse_counted_as, parse_customer, parse_outcome,
    parse_queue, parse_site,
};
use crate::options::{Options, ReadArgs};
use crate::output::format::Output;
use crate::output::{
    Freshness, PRINTED_ROWS_MAX, Printable, RowLimit, Table, duration, incomplete_warning, left,
    missing_field_failure, print, right, whole,
};
use crate::records::clock::{CentreClock, TimeArgs};
use crate::records::hit::SearchHit;
use crate::records::record::{Attribute, Record};
use crate::records::report_args::{FileArgs, parse_interval};
use crate::records::search_results::FindOutput;
use crate::terminal::Terminal;

/// The number of rows that a terminal shows by default.
const SCREEN_ROWS: u32 = 1_000;
/// The minimum and maximum number of contacts requested per page. A node scans few contacts for a
/// small page, so rare matches would need many requests.
const PAGE_SIZES: (u32, u32) = (100, 1_000);
/// The default repeat-contact window in days, as in `report queues --repeats`.
const REPEAT_DAYS: u32 = 7;

/// Arguments of `quorumcall report contacts`.
#[derive(Debug, Args)]
#[command(mut_args = list_unserved_of_all_days)]
pub struct ContactsArgs {
    /// Period in which the contacts were closed.
    #[command(flatten)]
    pub time: TimeArgs,
    /// Show the interval in which each contact was closed, such as 30m, day or week.
    #[arg(long, value_name = "DURATION", value_parser = parse_interval)]
    pub by: Option<Millis>,
    /// Only contacts that passed through this queue.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
    pub queue: Option<QueueId>,
    /// Only contacts answered or last handled by this agent.
    #[arg(long, value_name = "AGENT", value_parser = parse_agent)]
    pub agent: Option<AgentId>,
    /// Only contacts whose media was at this site.
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub site: Option<SiteId>,
    /// Only contacts from this customer (phone number or id).
    #[arg(long, value_name = "CUSTOMER", value_parser = parse_customer)]
    pub customer: Option<String>,
    /// Only the attempts of this campaign.
    #[arg(long, value_name = "CAMPAIGN", value_parser = parse_campaign)]
    pub campaign: Option<CampaignId>,
    /// Only contacts with this outcome, such as abandoned; repeatable.
    #[arg(long = "outcome", value_name = "OUTCOME", value_parser = parse_outcome)]
    pub outcomes: Vec<stored::Outcome>,
    /// Only contacts counted in this column of the summary reports, such as answered, in-target or
    /// abandoned. --from and --to then give the report's period.
    #[arg(long, value_name = "COLUMN", value_parser = parse_counted_as)]
    pub counted_as: Option<api::CountedAs>,
    /// Repeat-contact window for the --repeats columns, in days after an answered contact [default:
    /// 7].
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(1..=31), requires = "counted_as")]
    pub repeat_days: Option<u32>,
    /// Only unserved customers, with their last attempt. Covers all days unless --from is given.
    #[arg(long)]
    pub call_back: bool,
    /// Only contacts on this channel when they ended.
    #[arg(long, value_name = "CHANNEL", value_parser = parse_channel)]
    pub channel: Option<stored::Channel>,
    /// Maximum number of rows, keeping the most recent [default: 1000 on a terminal, otherwise all].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub last: Option<u32>,
    /// File output options.
    #[command(flatten)]
    pub file: FileArgs,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

/// Makes `--call-back` start at the oldest record by default.
fn list_unserved_of_all_days(arg: clap::Arg) -> clap::Arg {
    match arg.get_id() == "from" {
        true => arg.default_value_if("call_back", "true", "1970-01-01T00:00:00Z"),
        false => arg,
    }
}

pub(super) fn run(
    options: &Options,
    args: &ContactsArgs,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<String, Failure> {
    let connection = ClusterConnection::open(options)?;
    let Some(file) = args.file.create()? else {
        let records = read(&connection, args, options.output == Output::Table)?;
        return print(&records, options.output);
    };
    if options.watch.is_none() {
        return file::export(&connection, args, file, terminal, out);
    }
    // `--watch` shows only the returned text.
    let mut stdout = Vec::new();
    let summary = file::export(&connection, args, file, terminal, &mut stdout)?;
    Ok(String::from_utf8_lossy(&stdout).into_owned() + &summary)
}

/// Reads the contacts that match `args`. If `is_human_readable`, a customer also matches by the
/// last digits of the phone number.
pub(crate) fn read(
    connection: &ClusterConnection,
    args: &ContactsArgs,
    is_human_readable: bool,
) -> Result<ContactRecords, Failure> {
    if args.last > Some(PRINTED_ROWS_MAX) {
        return Err(Failure::new(
            ErrorCode::InvalidArgument,
            tr!("error-nothing-done"),
            tr!("export-too-many-to-print", max = PRINTED_ROWS_MAX),
            tr!("export-too-many-to-print-remedy"),
        ));
    }
    let clock = CentreClock::of(connection, args.read)?;
    let output = if is_human_readable { Output::Table } else { Output::Json };
    let limit = RowLimit::new(args.last, SCREEN_ROWS, output);
    let (request, last) = (args.request(&clock), limit.rows());
    let range = (request.from_ms, request.to_ms);
    let fetch = |page: api::ListRecordsRequest| {
        let mut page = connection.read(page)?;
        page.contacts.retain(|contact| args.matches_campaign(contact));
        Ok(page)
    };
    let mut records = match is_human_readable && args.campaign.is_none() {
        true => ContactRecords::read_by_suffix(connection, request, last, clock)?,
        false => ContactRecords::collect(fetch, request, last, clock)?,
    };
    limit.check(records.more)?;
    records.to_call_back = args.call_back;
    records.live.retain(client::record::is_stranded);
    // A caller whose last known stage is `connected` may have been disconnected too.
    records.live.iter_mut().for_each(|live| "stranded".clone_into(&mut live.stage));
    let now_ms = records.freshness.now_ms;
    let stranded = records.live.iter().map(|live| LiveDetails::of(live.clone(), now_ms));
    records.stranded = stranded.map(LiveDetails::search_hit).collect();
    records.period = Some(args.period(range, records.freshness.now_ms));
    if let Some(length) = args.by {
        records.assign_intervals(length)?;
    }
    Ok(records)
}

impl ContactsArgs {
    /// Builds the query, without its paging.
    fn request(&self, clock: &CentreClock) -> api::ListRecordsRequest {
        let (from_ms, to_ms) = clock.range(&self.time);
        let ignore_outcomes = self.call_back && self.outcomes.is_empty();
        let outcomes = match ignore_outcomes {
            true => client::labels::CALL_BACK_OUTCOMES.map(i32::from).into(),
            false => self.outcomes.iter().map(|it| (*it).into()).collect(),
        };
        let has_days = self.counted_as.is_some_and(client::labels::depends_on_days);
        api::ListRecordsRequest {
            linearizable: self.read.linearizable,
            from_ms,
            to_ms,
            queue: self.queue.as_ref().map(QueueId::to_string),
            agent: self.agent.as_ref().map(AgentId::to_string),
            site: self.site.as_ref().map(SiteId::to_string),
            customer: self.customer.clone(),
            text: self.campaign.as_ref().map(CampaignId::to_string),
            outcomes,
            channel: self.channel.map(Into::into),
            unreached: self.call_back,
            ignore_outcomes,
            live: self.call_back && self.file.file.is_none(),
            counted_as: self.counted_as.map(Into::into),
            repeat_days: self.repeat_days.or(has_days.then_some(REPEAT_DAYS)),
            ..api::ListRecordsRequest::default()
        }
    }

    /// Returns whether `contact` passes `--campaign`.
    fn matches_campaign(&self, contact: &api::RecordedContact) -> bool {
        self.campaign.as_ref().is_none_or(|id| client::record::is_in_campaign(contact, id.as_str()))
    }

    /// Returns the period that a query from `from_ms` to `to_ms` covers at `now_ms`.
    fn period(&self, (from_ms, to_ms): (u64, Option<u64>), now_ms: u64) -> ReportPeriod {
        let period = ReportPeriod::elapsed(from_ms, to_ms, now_ms);
        if self.counted_as.is_some() { period.in_whole_intervals() } else { period }
    }
}

/// Returns the page size for reading up to `limit` contacts.
fn page_size(limit: u64) -> u32 {
    let (least, most) = PAGE_SIZES;
    u32::try_from(limit).map_or(most, |limit| limit.clamp(least, most))
}

/// Returns the warnings about what a list of contacts may be missing.
fn omissions(
    clock: &CentreClock,
    incomplete: bool,
    deleted_before_ms: Option<u64>,
    more: bool,
) -> impl Iterator<Item = String> + use<> {
    let deleted = |before| tr!("report-contacts-deleted", time = clock.text(before));
    let lines = [
        incomplete_warning(incomplete).map(str::to_owned),
        deleted_before_ms.map(deleted),
        more.then(|| tr!("report-contacts-truncated").to_owned()),
    ];
    lines.into_iter().flatten()
}

/// Closed contacts, oldest first.
#[derive(Serialize)]
pub(crate) struct ContactRecords {
    pub freshness: Freshness,
    /// Whether the responding nodes may be missing contacts.
    pub incomplete: bool,
    /// Contacts in the range that closed before this time have been deleted. `None` if none have.
    deleted_before_ms: Option<u64>,
    /// Whether earlier matches may have been cut off by the limit.
    pub more: bool,
    pub contacts: Vec<RecordRow>,
    /// The customers who were waiting or talking at an unreachable ingress or site.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    stranded: Vec<SearchHit>,
    /// The other ids of the requested customer, whose contacts are included.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub linked_customers: Vec<String>,
    /// The period of a report. Other searches have none.
    #[serde(skip_serializing_if = "Option::is_none")]
    period: Option<ReportPeriod>,
    /// Live contacts, if requested.
    #[serde(skip)]
    pub live: Vec<api::ContactStatus>,
    /// The customer query, if it matched no customer and was treated as the last digits of a phone
    /// number.
    #[serde(skip)]
    ending: Option<String>,
    /// Whether this is the list of customers to call back.
    #[serde(skip)]
    to_call_back: bool,
    /// Whether each contact's interval is shown.
    #[serde(skip)]
    has_intervals: bool,
    #[serde(skip)]
    clock: CentreClock,
}

/// A closed contact.
#[derive(Debug, Serialize)]
pub(crate) struct RecordRow {
    /// The start of the interval in which the contact closed.
    #[serde(skip_serializing_if = "Option::is_none")]
    from_ms: Option<u64>,
    contact: String,
    /// The customer's id, if the ingress sent one.
    customer: Option<String>,
    /// The callback number, if the ingress sent one.
    number: Option<String>,
    #[serde(flatten)]
    record: Record,
    /// Later amendments to the record.
    amendments: Vec<Amendment>,
}

impl RecordRow {
    pub(crate) fn id(&self) -> &str {
        &self.contact
    }

    /// Returns the contact's last queue.
    pub(crate) fn queue(&self) -> &str {
        &self.record.contact.queue
    }

    fn of(stored: api::RecordedContact) -> Result<Self, Failure> {
        let record =
            stored.record.ok_or_else(|| missing_field_failure(tr!("response-lacks-record")))?;
        let (contact, record) = (record.contact.clone(), Record::of(&record));
        let named = |name: &str| {
            let found = record.attributes.iter().find(|attribute| attribute.name == name);
            found.map(|Attribute { value, .. }| value.clone())
        };
        let number = if record.contact.channel.0 == "outgoing" { "to" } else { "from" };
        let customer = named("customer").or_else(|| named(number));
        // A number that the customer entered takes precedence over the caller id.
        let number = named("callback").or_else(|| named(number));
        let amendments = stored.amendments.iter().filter_map(Amendment::of).collect();
        Ok(Self { from_ms: None, contact, customer, number, record, amendments })
    }

    pub(crate) fn is_recorded(&self) -> bool {
        self.record.contact.recording.is_some()
            || self.amendments.iter().any(|amendment| amendment.recording.is_some())
    }

    /// Returns the time waited in the last queue.
    fn waited_ms(&self) -> u64 {
        let contact = &self.record.contact;
        let until = contact.answered_ms.unwrap_or(contact.closed_ms);
        until.saturating_sub(contact.entered_queue_ms)
    }

    fn attribute(&self, name: &str) -> Option<&str> {
        Some(self.record.attributes.iter().find(|it| it.name == name)?.value.as_str())
    }

    /// Returns the address or number at which the customer can be reached, or else their id.
    fn address(&self) -> Option<&str> {
        self.attribute(CLAIMED_EMAIL_ATTRIBUTE).or(self.number.as_deref())
    }

    /// Returns the human-readable outcome. A completed voicemail is not "handled", because its
    /// caller may await a call.
    fn outcome_text(&self) -> String {
        let ClosedContact { channel, outcome, .. } = &self.record.contact;
        let is_completed_voicemail = channel.0 == "message"
            && outcome.0 == "handled"
            && self.attribute(DURATION_ATTRIBUTE).is_some();
        match self.record.has_left_flow() {
            true => tr!("outcome-left-flow").to_owned(),
            false if is_completed_voicemail => tr!("voicemail-kind").to_owned(),
            false => text(&self.record.contact.outcome.0).into_owned(),
        }
    }

    fn search_hit(self) -> SearchHit {
        let state_text = self.outcome_text();
        let (waited_ms, Record { contact, attributes, .. }) = (self.waited_ms(), self.record);
        let ClosedContact { channel, queue, agent, outcome, arrived_ms, talk_ms, .. } = contact;
        SearchHit {
            arrived_ms: Some(arrived_ms),
            queue: Some(queue),
            agent,
            waited_ms: Some(waited_ms),
            talk_ms: Some(talk_ms),
            state_text,
            ..SearchHit::contact(&self.contact, &channel.0, &attributes).with_state(&outcome.0)
        }
    }

    /// Returns the notes of all agents, including those written after the contact closed.
    fn notes(&self) -> Option<String> {
        let later = self.amendments.iter().map(|amendment| &amendment.notes);
        let all = [&self.record.contact.notes].into_iter().chain(later).flatten();
        let merged =
            all.filter_map(|notes| Notes::new(notes).ok()).reduce(|all, new| all.and(&new));
        merged.map(|notes| notes.as_str().to_owned())
    }

    /// Returns the caller's path through IVR flows, such as `hours: open > menu: 2`.
    fn ivr_choices(&self) -> Option<String> {
        let paths = self.record.attributes.iter().filter(|it| it.name == PATH_ATTRIBUTE);
        let choices = paths.flat_map(|path| parse_path(&path.value));
        let choices: Vec<_> = choices.map(|(step, choice)| format!("{step}: {choice}")).collect();
        (!choices.is_empty()).then(|| choices.join(" > "))
    }

    /// Returns the customer satisfaction score.
    fn csat(&self) -> Option<u32> {
        self.amendments.iter().rev().find_map(|amendment| amendment.csat)
    }

    fn nps(&self) -> Option<u32> {
        self.amendments.iter().rev().find_map(|amendment| amendment.nps)
    }
}

impl ContactRecords {
    /// Reads the `limit` most recent matching contacts.
    pub(crate) fn read(
        connection: &ClusterConnection,
        request: api::ListRecordsRequest,
        limit: usize,
        clock: CentreClock,
    ) -> Result<Self, Failure> {
        Self::collect(|page| connection.read(page), request, limit, clock)
    }

    fn collect(
        fetch: impl Fn(api::ListRecordsRequest) -> Result<api::ListRecordsResponse, Failure>,
        mut request: api::ListRecordsRequest,
        last: usize,
        clock: CentreClock,
    ) -> Result<Self, Failure> {
        request.page_size = page_size(last as u64);
        request.newest_first = true;
        let (mut contacts, mut live, mut incomplete) = (Vec::new(), Vec::new(), false);
        loop {
            let page = fetch(request.clone())?;
            incomplete |= page.incomplete;
            live.extend(page.live);
            request.live = false;
            for contact in page.contacts {
                contacts.push(RecordRow::of(contact)?);
            }
            request.after = page.next;
            if request.after.is_none() || contacts.len() >= last {
                let more = request.after.is_some() || contacts.len() > last;
                contacts.truncate(last);
                contacts.reverse();
                return Ok(Self {
                    freshness: Freshness::of(page.freshness)?,
                    incomplete,
                    deleted_before_ms: page.deleted_before_ms,
                    linked_customers: page.linked_customers,
                    more,
                    contacts,
                    live,
                    stranded: Vec::new(),
                    period: None,
                    ending: None,
                    to_call_back: false,
                    has_intervals: false,
                    clock,
                });
            }
        }
    }

    /// Converts the contacts to search results, live contacts first.
    pub(crate) fn search_results(mut self) -> FindOutput {
        let (warning, now_ms) = (self.warning(), self.freshness.now_ms);
        let live = mem::take(&mut self.live)
            .into_iter()
            .map(|live| LiveDetails::of(live, now_ms).search_hit());
        let Self { freshness, incomplete, more, contacts, clock, .. } = self;
        let found = live.chain(contacts.into_iter().map(RecordRow::search_hit)).collect();
        FindOutput { freshness, incomplete, more, found, warning, clock: clock.in_user_zone() }
    }

    /// Assigns each contact to the interval in which it closed.
    fn assign_intervals(&mut self, length: Millis) -> Result<(), Failure> {
        self.has_intervals = true;
        for recorded in &mut self.contacts {
            recorded.from_ms =
                Some(self.clock.interval_start(recorded.record.contact.closed_ms, length)?);
        }
        Ok(())
    }

    /// Returns warnings about what the list may be missing, one per line.
    pub(crate) fn warning(&self) -> Option<String> {
        let ending = self.ending.as_ref().map(|name| tr!("report-contacts-suffix-match", name));
        let missing = omissions(&self.clock, self.incomplete, self.deleted_before_ms, self.more);
        let lines: Vec<_> = ending.into_iter().chain(missing).collect();
        (!lines.is_empty()).then(|| lines.join("\n"))
    }

    /// Formats the start of a contact's interval. Empty if intervals are not shown.
    fn format_interval(&self, recorded: &RecordRow) -> String {
        recorded.from_ms.map_or_else(String::new, |from| self.clock.text(from))
    }

    /// Formats the table of customers to call back.
    fn calls(&self) -> String {
        let mut table = Table::new([
            left("FROM").only_if(self.has_intervals),
            left("ABANDONED AT").machine_only(),
            left("CLOSED").human_only(),
            whole("NUMBER"),
            left("CUSTOMER"),
            left("QUEUE"),
            right("WAITED"),
            left("CONTACT"),
            left("ENDED").human_only(),
        ]);
        for recorded in &self.contacts {
            table.row([
                self.format_interval(recorded),
                self.clock.text(recorded.record.contact.closed_ms),
                self.clock.text(recorded.record.contact.closed_ms),
                recorded.address().unwrap_or_default().to_owned(),
                recorded.customer.clone().unwrap_or_default(),
                recorded.record.contact.queue.clone(),
                duration(recorded.waited_ms()),
                recorded.contact.clone(),
                recorded.outcome_text(),
            ]);
        }
        for live in &self.stranded {
            table.row([
                String::new(),
                String::new(),
                String::new(),
                live.address().unwrap_or_default().to_owned(),
                live.name.clone().unwrap_or_default(),
                live.queue.clone().unwrap_or_default(),
                live.waited_ms.map(duration).unwrap_or_default(),
                live.id.clone(),
                text(&live.state).into_owned(),
            ]);
        }
        table.text("no customers to call back")
    }

    fn all(&self) -> String {
        let mut table = Table::new([
            left("FROM").only_if(self.has_intervals),
            left("ARRIVED").human_only(),
            left("CLOSED").machine_only(),
            left("CONTACT"),
            left("CHANNEL"),
            left("QUEUE"),
            left("AGENT"),
            left("CUSTOMER"),
            right("WAITED"),
            right("TALK"),
            left("ENDED"),
        ]);
        for recorded in &self.contacts {
            let record = &recorded.record.contact;
            table.row([
                self.format_interval(recorded),
                self.clock.text(record.arrived_ms),
                self.clock.text(record.closed_ms),
                recorded.contact.clone(),
                text(&record.channel.0).into_owned(),
                record.queue.clone(),
                record.agent.clone().unwrap_or_default(),
                recorded.customer.clone().unwrap_or_default(),
                duration(recorded.waited_ms()),
                duration(record.talk_ms),
                text(&record.outcome.0).into_owned(),
            ]);
        }
        table.text("no closed contacts")
    }
}

impl Printable for ContactRecords {
    fn table(&self) -> String {
        let mut text = if self.to_call_back { self.calls() } else { self.all() };
        text.push('\n');
        if let Some(warning) = self.warning() {
            text += &warning;
            text.push('\n');
        }
        let period = self.period.filter(|period| !self.to_call_back || period.from_ms > 0);
        let period = period.map(|period| period_footer(period, &self.clock));
        text + &period.unwrap_or_else(|| self.clock.zone_footer()) + &self.freshness.footer()
    }
}

#[cfg(test)]
mod tests {
    use prost::Message;

    use super::*;

    fn handled(channel: stored::Channel, items: &[(&str, &str)]) -> RecordRow {
        let attribute = |(name, value): &(&str, &str)| stored::Attribute {
            name: (*name).to_owned(),
            value: (*value).to_owned(),
        };
        let items = items.iter().map(attribute).collect();
        let record = stored::ContactRecord {
            channel: channel.into(),
            outcome: stored::Outcome::Handled.into(),
            attributes: stored::Attributes { items }.encode_to_vec().into(),
            ..Default::default()
        };
        RecordRow::of(api::RecordedContact { record: Some(record), ..Default::default() }).unwrap()
    }

    #[test]
    fn chat_is_listed_with_its_visitors_address() {
        let items = [("from", "web-1"), ("claimed_email", "ann@example.com")];
        let row = handled(stored::Channel::Chat, &items);
        assert_eq!(row.address(), Some("ann@example.com"));
        assert_eq!(row.search_hit().address(), Some("ann@example.com"));
    }

    #[test]
    fn completed_voicemail_is_not_listed_as_handled() {
        let voicemail = handled(stored::Channel::Message, &[("voicemail", "12")]);
        assert_eq!(voicemail.outcome_text(), "voicemail");
        assert_eq!(handled(stored::Channel::Message, &[]).outcome_text(), "handled");
    }
}
