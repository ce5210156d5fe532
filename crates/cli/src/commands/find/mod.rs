//! `quorumcall find`: free-text search for contacts, agents, queues, sites and error codes.

mod search_query;

use std::io::Write;

use acd::customer_id::without_fillers;
use acd::time::Millis;
use clap::Args;
use futures::future::try_join3;
use i18n::{SearchTerm, tr};
use proto::api::v1 as api;

use self::search_query::SearchQuery;
use super::report::ContactRecords;
use crate::connection::ClusterConnection;
use crate::failure::codes::explainable_codes;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::values::parse_duration;
use crate::options::{Options, ReadArgs};
use crate::output::{RowLimit, incomplete_warning, print};
use crate::records::clock::CentreClock;
use crate::records::hit::{SearchHit, SearchHitKind};
use crate::records::search_results::FindOutput;
use crate::status::agent::AgentRow;
use crate::terminal::Terminal;

/// The maximum number of results, for contacts and for agents separately.
const RESULTS_MAX: u32 = 1_000;
/// How long after the time in a search query a matching contact may have closed.
const CONTACT_DURATION_MAX: Millis = Millis::days(1);
/// The minimum length of a search word that is matched against error and alarm codes. Shorter words
/// match too many.
const CODE_CHARS_MIN: usize = 3;

/// Arguments of `quorumcall find`.
#[derive(Debug, Args)]
pub struct FindArgs {
    /// Search terms, all of which must match: the last digits of a number, a time (10:42), a day
    /// (yesterday, 2026-12-20), part of a name in Cyrillic or Latin letters, an id or a code.
    #[arg(value_name = "WORD", required = true)]
    pub words: Vec<String>,
    /// How far back to search closed contacts, unless the search terms include a time.
    #[arg(long, value_name = "DURATION", value_parser = parse_duration, default_value = "7d")]
    pub within: Millis,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

impl Noun for FindArgs {
    fn effect(&self) -> Effect {
        Effect::Read
    }

    fn concerns_live_work(&self) -> bool {
        true
    }

    fn run(
        &self,
        options: &Options,
        _terminal: &mut dyn Terminal,
        _out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let found = search(&ClusterConnection::open(options)?, self)?;
        RowLimit::new(None, RESULTS_MAX, options.output).check(found.more)?;
        print(&found, options.output).map(CommandOutput::from)
    }
}

pub(crate) fn search(
    conversation: &ClusterConnection,
    args: &FindArgs,
) -> Result<FindOutput, Failure> {
    let clock = CentreClock::of(conversation, args.read)?.in_user_zone();
    let remembered = SearchQuery::parse(&args.words, clock.now_ms, clock.zone.time_zone());
    let mut found = search_contacts(conversation, args, &remembered, clock)?;
    if remembered.time.is_none() {
        found.found.extend(search_objects(conversation, args.read, &remembered.words)?);
    }
    let digits = digits(&remembered.words);
    let now_ms = found.freshness.now_ms;
    let at_ms = remembered.time.and_then(|time| time.at_ms).unwrap_or(now_ms);
    found.found.sort_by_cached_key(|hit| {
        let is_number = digits.as_ref().is_some_and(|digits| hit.number_ends_with(digits));
        let distance = hit.arrived_ms.map(|arrived| arrived.abs_diff(at_ms));
        // Agents, queues, sites and codes are few, so list them before contacts.
        (!is_number, hit.kind == SearchHitKind::Contact, distance, hit.kind)
    });
    Ok(found)
}

/// Returns the digits if the query consists only of a number.
fn digits(words: &[String]) -> Option<String> {
    let digits = without_fillers(&words.concat());
    let is_number = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then_some(digits)
}

/// Searches live and closed contacts.
fn search_contacts(
    connection: &ClusterConnection,
    args: &FindArgs,
    query: &SearchQuery,
    clock: CentreClock,
) -> Result<FindOutput, Failure> {
    let time = query.time;
    let request = api::ListRecordsRequest {
        linearizable: args.read.linearizable,
        from_ms: time.map_or_else(|| clock.ago(args.within), |time| time.from_ms),
        to_ms: time.map(|time| time.to_ms.saturating_add(CONTACT_DURATION_MAX.0)),
        arrived_before_ms: time.map(|time| time.to_ms),
        text: Some(query.words.join(" ")).filter(|text| !text.is_empty()),
        live: true,
        ..api::ListRecordsRequest::default()
    };
    let mut found =
        ContactRecords::read(connection, request, RESULTS_MAX as usize, clock)?.search_results();
    // Nodes of earlier releases ignore `arrived_before_ms`.
    found.found.retain(|hit| time.is_none_or(|time| hit.arrived_ms < Some(time.to_ms)));
    let more = || tr!("find-more-results").to_owned();
    let lines = [incomplete_warning(found.incomplete).map(str::to_owned), found.more.then(more)];
    let lines: Vec<_> = lines.into_iter().flatten().collect();
    found.warning = (!lines.is_empty()).then(|| lines.join("\n"));
    Ok(found)
}

/// Searches agents, queues, sites, and error and alarm codes.
fn search_objects(
    connection: &ClusterConnection,
    read: ReadArgs,
    words: &[String],
) -> Result<Vec<SearchHit>, Failure> {
    // A node filters by a single string, so send the longest word as the most selective.
    let text = words.iter().max_by_key(|word| word.len()).cloned().unwrap_or_default();
    let linearizable = read.linearizable;
    let agents = api::ListAgentsRequest {
        linearizable,
        text,
        page_size: RESULTS_MAX,
        ..api::ListAgentsRequest::default()
    };
    let queues = api::ListQueuesRequest { linearizable, queue: None };
    let cluster = api::GetClusterRequest { linearizable };
    let (agents, queues, cluster) = connection.request(|client| async move {
        try_join3(client.ask(agents), client.ask(queues), client.ask(cluster)).await
    })?;
    let mut hits = Vec::new();
    for agent in agents.agents {
        hits.push(SearchHit::agent(&AgentRow::of(agent)?));
    }
    hits.extend(queues.queues.iter().filter_map(SearchHit::queue));
    let sites = cluster.cluster.map(|cluster| cluster.sites).unwrap_or_default();
    hits.extend(sites.into_iter().map(SearchHit::site));
    let sought: Vec<_> = words.iter().map(|word| SearchTerm::new(word)).collect();
    hits.retain(|hit| hit.matches_all(&sought));
    if words.iter().any(|word| word.len() >= CODE_CHARS_MIN) {
        hits.extend(
            explainable_codes().map(SearchHit::code).filter(|hit| hit.matches_all(&sought)),
        );
    }
    Ok(hits)
}

#[cfg(test)]
mod tests;
