//! J2 to J4 and J6: a partitioned site serves its own callers and later merges everything back
//! ([`acd::island`]).
//!
//! The entries of the cluster and of every island are checked together.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::sync::Arc;

use acd::Centre;
use acd::channel::{Channel, Medium};
use acd::command::{ClusterCommand, Command, HeldContact, Submission, WorkCommand};
use acd::contact::{Contact, Stage};
use acd::event::{AgentEvent, ContactEvent, Event};
use acd::ids::{AgentId, ContactId, OfferToken, SiteId};
use acd::island::Island;
use acd::limits::INTERVAL;
use acd::record::{self, ContactRecord, Record};
use acd::report::{Report, ReportSpec, Subject};
use acd::time::LogTime;
use bytes::Bytes;
use prost::Message;
use proto::stored::v1;
use v1::site_state::State;
use v1::snapshot_item::Item;

use super::{Bounds, Findings, Invariant, Verdict, contacts, fencing, idempotency, offers};
use crate::history::{AgreedLog, AppliedEntry, History, InitialState};

/// Maximum agent time, in milliseconds, that both the cluster and an island may count. The overlap
/// arises because a site loss is not recorded while there is no leader.
const DOUBLE_COUNT_MS_MAX: u64 = 5_000;

/// Observations of both sides of a network partition: the main cluster and its islands.
#[derive(Default)]
pub struct PartitionSides {
    /// The log entries applied by the main cluster.
    cluster: Vec<Arc<AppliedEntry>>,
    /// The reporting records produced by the main cluster's log.
    records: Vec<Record>,
    /// Observations of each island, keyed by island epoch.
    islands: BTreeMap<u64, ObservedIsland>,
    /// Violations in calls that moved between the cluster and an island.
    call_findings: Findings,
    /// Changes that a merge made to state outside its island.
    isolation_findings: Findings,
    /// Violations in which a log entry was applied differently after a restart.
    restart_findings: Findings,
}

/// The log and state observed on one island (a partitioned site that serves its own callers).
struct ObservedIsland {
    site: SiteId,
    /// Index of the island's first entry.
    first_index: u64,
    /// The island's state after its first log entry.
    initial: InitialState,
    entries: BTreeMap<u64, Arc<AppliedEntry>>,
    /// The island's calls when it ended, or `None` while it is serving.
    final_calls: Option<BTreeMap<ContactId, CallPosition>>,
}

/// The properties of a call that must be preserved when it moves between the cluster and an island.
#[derive(Clone, Debug, PartialEq, Eq)]
struct CallPosition {
    arrived: LogTime,
    entered: LogTime,
    effective: i64,
    /// The assigned agent and offer token.
    offer: Option<(AgentId, OfferToken)>,
}

impl CallPosition {
    fn of(centre: &Centre, contact: &Contact) -> Self {
        let name = |agent| centre.tables().agent(agent).id().clone();
        let offer = contact.stage.engagement().map(|offer| (name(offer.agent), offer.token));
        let Contact { arrived, entered_queue: entered, effective, .. } = *contact;
        Self { arrived, entered, effective, offer }
    }

    /// Returns whether `later` is a valid successor of `self`. A waiting call may have been offered
    /// in between.
    fn may_become(&self, later: &Self) -> bool {
        let with = self.offer.is_none() || self.offer == later.offer;
        with && Self { offer: None, ..self.clone() } == Self { offer: None, ..later.clone() }
    }
}

impl PartitionSides {
    /// Records an entry applied by the cluster, with the states `before` and `after` it. Merges are
    /// checked only if `before` is given.
    pub fn record_cluster_entry(
        &mut self,
        before: Option<&Centre>,
        entry: Arc<AppliedEntry>,
        after: &Centre,
    ) {
        self.records.extend(record::of_entry(after, &entry.events));
        if let Some(before) = before
            && entry.submissions.iter().any(|submission| merge_chunk(submission).is_some())
        {
            self.check_merged_calls(before, &entry, after);
            self.check_merge_isolation(before, &entry, after);
        }
        self.cluster.push(entry);
    }

    /// Records a log entry applied by an island, with the state `after` it. Entries are applied
    /// again after a restart. For the first entry, `initial` is the state from which the island
    /// started.
    pub fn record_island_entry(
        &mut self,
        initial: Option<&Centre>,
        entry: &Arc<AppliedEntry>,
        after: &Centre,
    ) {
        let Some(own) = after.island() else { return };
        let (epoch, index) = (own.island.epoch, entry.index);
        let Some(seen) = self.islands.get_mut(&epoch) else {
            let site = own.island.site.clone();
            if let Some(initial) = initial {
                check_island_start(&mut self.call_findings, &site, (initial, after), entry);
            }
            let initial = InitialState { centre: after.clone(), closed: self.closed_contacts() };
            let entries = BTreeMap::new();
            let seen =
                ObservedIsland { site, first_index: index, initial, entries, final_calls: None };
            self.islands.insert(epoch, seen);
            return;
        };
        match seen.entries.get(&index) {
            Some(existing) if existing != entry => {
                let why = || "an island applied the entry differently after a restart".to_owned();
                self.restart_findings.report_at_index(index, why);
            }
            None if index > seen.first_index => {
                seen.entries.insert(index, entry.clone());
            }
            _ => {}
        }
        if own.over.is_some() && seen.final_calls.is_none() {
            let calls = after.tables().contacts();
            let places = calls.map(|call| (call.id.clone(), CallPosition::of(after, call)));
            seen.final_calls = Some(places.collect());
        }
    }

    /// Records that a connector disconnected a customer from an agent because the cluster or island
    /// told it to. This is a violation unless the agent has transferred the contact.
    pub fn record_disconnect(&mut self, held: &HeldContact, reason: impl Debug, time: LogTime) {
        if !self.entries().any(|entry| has_transfer(entry, held)) {
            let reason =
                || format!("the verdict {reason:?} disconnected {} from its agent", held.contact);
            self.call_findings.at(reason, || format!("log time {time}"));
        }
    }

    /// Returns the log entries applied so far by the cluster and all islands.
    fn entries(&self) -> impl Iterator<Item = &Arc<AppliedEntry>> {
        let of_islands = self.islands.values().flat_map(|seen| seen.entries.values());
        self.cluster.iter().chain(of_islands)
    }

    /// Returns the records of the contacts closed so far by the cluster and all islands.
    fn closed_contacts(&self) -> BTreeMap<ContactId, Box<ContactRecord>> {
        let events = self.entries().flat_map(|entry| &entry.events);
        let records = events.filter_map(|event| match event {
            Event::Contact { contact, what: ContactEvent::Closed(record) } => {
                Some((contact.clone(), record.clone()))
            }
            _ => None,
        });
        records.collect()
    }

    /// Checks that live calls are merged into the cluster as they were when their island ended
    /// (invariant J3).
    fn check_merged_calls(&mut self, before: &Centre, entry: &AppliedEntry, after: &Centre) {
        for (submission, answer) in entry.submissions.iter().zip(&entry.results) {
            let Some((island, part, items)) = merge_chunk(submission) else { continue };
            let next = before.merge_of(island.epoch).map_or(0, |existing| existing.next);
            let ended = self.islands.get(&island.epoch).and_then(|seen| seen.final_calls.as_ref());
            let Some(ended) = ended.filter(|_| answer.is_ok() && part == next) else { continue };
            for id in live_contacts(items) {
                let (was, original) = (before.contact(&id), ended.get(&id));
                let merged = after.contact(&id).map(|call| CallPosition::of(after, call));
                let is_preserved = original
                    .zip(merged.as_ref())
                    .is_some_and(|(original, merged)| original.may_become(merged));
                // Alternatively, the cluster has already closed the contact.
                let is_over = was.is_none() && before.closed_contact(&id).is_some();
                if !is_over && !is_preserved {
                    let why = || format!("{id} was {original:?} on its island, and is {merged:?}");
                    self.call_findings.report_at_index(entry.index, why);
                }
            }
        }
    }

    /// Checks that applying `entry` without its merge commands gives the same state outside the
    /// island (invariant J4).
    fn check_merge_isolation(&mut self, before: &Centre, entry: &AppliedEntry, after: &Centre) {
        let islands = entry.submissions.iter().filter_map(merge_chunk);
        let sites: BTreeSet<&SiteId> = islands.map(|(island, ..)| &island.site).collect();
        let (mut without, mut events) = (before.clone(), Vec::new());
        without.begin(entry.index, entry.stamp);
        for submission in &entry.submissions {
            let instead = match merge_chunk(submission) {
                Some(_) => {
                    Submission::new(submission.principal.clone(), ClusterCommand::Tick.into())
                }
                None => submission.clone(),
            };
            // Ignore the replies, which the entry already records.
            let _ = without.execute(instead, &mut events);
        }
        without.end(&mut events);
        let (items, calls) = state_outside_islands(&without, &sites);
        let (items_now, calls_now) = state_outside_islands(after, &sites);
        if let Some((was, is)) = items.iter().zip(&items_now).find(|(was, is)| was != is) {
            let why = || format!("an island merge changed {was:?} to {is:?}");
            self.isolation_findings.report_at_index(entry.index, why);
        }
        let changed = calls.iter().find(|(id, place)| calls_now.get(*id) != Some(*place));
        if let Some((id, was)) = changed {
            let is = calls_now.get(id);
            let why = || format!("{id} is none of its calls, and was {was:?}, not {is:?}");
            self.isolation_findings.report_at_index(entry.index, why);
        }
        if items.len() != items_now.len() || calls.len() != calls_now.len() {
            let why = || "an island merge added or removed state outside the island".to_owned();
            self.isolation_findings.report_at_index(entry.index, why);
        }
    }

    /// Returns the verdict on each island invariant. `final_state` is the cluster's state after its
    /// last log entry.
    pub fn verdicts(self, final_state: &Centre) -> BTreeMap<Invariant, Verdict> {
        let Self {
            cluster,
            records,
            islands,
            mut call_findings,
            isolation_findings,
            restart_findings,
        } = self;
        let mut once = Findings::default();
        check_all_merged(&mut once, &islands, final_state);
        check_closed_once(&mut once, &cluster, &islands, final_state);
        check_counted_once(&mut once, &cluster, records, final_state);
        check_unique_tokens(&mut call_findings, &cluster, &islands);
        BTreeMap::from([
            (Invariant::J2, once.verdict()),
            (Invariant::J3, call_findings.verdict()),
            (Invariant::J4, isolation_findings.verdict()),
            (
                Invariant::J6,
                check_island_logs(islands).unwrap_or_else(|| restart_findings.verdict()),
            ),
        ])
    }
}

// -- J2 -----------------------------------------------------------------------------------------------

fn check_all_merged(
    findings: &mut Findings,
    islands: &BTreeMap<u64, ObservedIsland>,
    end: &Centre,
) {
    for (epoch, seen) in islands {
        if !end.merge_of(*epoch).is_some_and(|existing| existing.whole) {
            let why = || format!("the island of {} was not fully merged", seen.site);
            findings.at(why, || format!("island {epoch:016x}"));
        }
    }
}

/// Checks that every contact acknowledged by the cluster or an island is either live or was closed
/// exactly once.
fn check_closed_once(
    findings: &mut Findings,
    cluster: &[Arc<AppliedEntry>],
    islands: &BTreeMap<u64, ObservedIsland>,
    final_state: &Centre,
) {
    let mut closed = BTreeSet::new();
    for entry in cluster {
        for event in &entry.events {
            if let Event::Contact { contact, what: ContactEvent::Closed(_) } = event
                && !closed.insert(contact)
            {
                findings.report_at_index(entry.index, || format!("{contact} was closed twice"));
            }
        }
    }
    let of_islands = islands.values().flat_map(|seen| seen.entries.values());
    for entry in cluster.iter().chain(of_islands) {
        for (submission, answer) in entry.submissions.iter().zip(&entry.results) {
            let reply = answer.as_ref().ok();
            let Some(id) = reply.and_then(|reply| contacts::enqueued_contact(submission, reply))
            else {
                continue;
            };
            if closed.contains(id) == final_state.contact(id).is_some() {
                let is = if closed.contains(id) { "closed, and live" } else { "nowhere" };
                findings
                    .report_at_index(entry.index, || format!("{id} was acknowledged, and is {is}"));
            }
        }
    }
}

/// Checks that the interval statistics match the contact records, and that no agent is credited
/// with more time than has elapsed.
fn check_counted_once(
    findings: &mut Findings,
    cluster: &[Arc<AppliedEntry>],
    records: Vec<Record>,
    final_state: &Centre,
) {
    let is_stats = |record: &Record| matches!(record, Record::Tally(_));
    let (mut tallies, from_records): (Vec<_>, Vec<_>) = records.into_iter().partition(is_stats);
    tallies.push(Record::Tally(Box::new((**final_state.interval_stats()).clone())));
    let (counted, from_records) =
        (wait_outcome_counts(&tallies), wait_outcome_counts(&from_records));
    if counted != from_records {
        let why =
            || format!("reports count {counted:?}, and there are records of {from_records:?}");
        findings.at(why, || "the end".into());
    }

    let mut since = BTreeMap::new();
    for entry in cluster {
        for event in &entry.events {
            if let Event::Agent { agent, what: AgentEvent::LoggedIn { .. } } = event {
                since.entry(agent).or_insert(entry.stamp);
            }
        }
    }
    let mut spent: BTreeMap<&AgentId, u64> = BTreeMap::new();
    for record in &tallies {
        let Record::Tally(stats) = record else { continue };
        for ((_, agent), time) in stats.times.iter() {
            *spent.entry(agent).or_default() += time.handling.0 + time.available.0;
        }
    }
    for (agent, spent) in spent {
        let original = since.get(agent).map_or(0, |since| final_state.now().since(*since).0);
        if spent > original + DOUBLE_COUNT_MS_MAX {
            let why =
                || format!("{agent} was logged in for {original} ms, of which {spent} are counted");
            findings.at(why, || "the end".into());
        }
    }
}

/// Counts offered, answered and abandoned contacts per 15-minute interval and queue.
fn wait_outcome_counts(records: &[Record]) -> BTreeMap<(LogTime, String), [u32; 3]> {
    let scale = ReportSpec { every: Some(INTERVAL), ..ReportSpec::default() };
    let mut report = Report::new(Subject::Queue, LogTime(0)..LogTime(u64::MAX), scale);
    records.iter().for_each(|record| report.add(record));
    let rows = report.into_rows().into_iter().map(|(key, row)| {
        (key, [row.contacts.offered, row.contacts.answered, row.contacts.abandoned])
    });
    rows.filter(|(_, ended)| *ended != [0; 3]).collect()
}

// -- J3 -----------------------------------------------------------------------------------------------

fn in_conversation(call: &Contact) -> bool {
    matches!(call.stage, Stage::Connected { .. } | Stage::Held { .. })
}

/// Checks that callers keep their queue positions when an island starts, and that conversations
/// with local agents continue.
fn check_island_start(
    findings: &mut Findings,
    site: &SiteId,
    (before, after): (&Centre, &Centre),
    entry: &AppliedEntry,
) {
    let tables = before.tables();
    let is_closed = |id: &ContactId| {
        entry.events.iter().any(|event| match event {
            Event::Contact { contact, what: ContactEvent::Closed(_) } => contact == id,
            _ => false,
        })
    };
    for call in tables.contacts() {
        let is_its_own = before.site_of_connector(&call.ingress) == Some(site)
            && call.channel.medium() == Medium::Voice
            && call.waits_as() != Channel::Callback;
        let with = call.stage.engagement();
        // Calls with a remote agent return to the queue.
        let is_here = with.is_none_or(|with| {
            let host = tables.agent(with.agent).session.filter(|it| it.site != it.host);
            tables.site(host.map_or(with.site, |it| it.host)).id() == site
        });
        if !is_its_own || !is_here || is_closed(&call.id) {
            continue;
        }
        let mut was = CallPosition::of(before, call);
        if !in_conversation(call) {
            was.offer = None; // An offer may be withdrawn, and a wrap-up may end.
        }
        let is = after.contact(&call.id).map(|original| CallPosition::of(after, original));
        if !is.as_ref().is_some_and(|is| was.may_become(is)) {
            let id = &call.id;
            let why = || format!("{id} was {was:?} in the cluster, and is {is:?} on its island");
            findings.report_at_index(entry.index, why);
        }
    }
}

/// Returns whether `entry` contains a successful transfer of `held` by its agent.
fn has_transfer(entry: &AppliedEntry, held: &HeldContact) -> bool {
    let mut answered = entry.submissions.iter().zip(&entry.results);
    answered.any(|(submission, answer)| match &submission.command {
        Command::Work(WorkCommand::Transfer { contact, token, .. }) => {
            answer.is_ok() && *contact == held.contact && Some(*token) == held.token
        }
        _ => false,
    })
}

/// Checks that offer tokens and session epochs are unique across the cluster and all islands.
fn check_unique_tokens(
    findings: &mut Findings,
    cluster: &[Arc<AppliedEntry>],
    islands: &BTreeMap<u64, ObservedIsland>,
) {
    let mut drawn = BTreeSet::new();
    let of_islands = islands.values().flat_map(|seen| seen.entries.values());
    for entry in cluster.iter().chain(of_islands) {
        for event in &entry.events {
            let number = match event {
                Event::Contact { what: ContactEvent::Offered { token, .. }, .. } => token.0,
                Event::Agent { what: AgentEvent::LoggedIn { epoch, .. }, .. } => epoch.0,
                _ => continue,
            };
            if !drawn.insert(number) {
                findings.report_at_index(entry.index, || {
                    format!("{number} was issued on both sides of a partition")
                });
            }
        }
    }
}

/// Returns the island, chunk number and items of a merge command, or `None` for any other command.
fn merge_chunk(submission: &Submission) -> Option<(&Island, u32, &[Bytes])> {
    match &submission.command {
        Command::Cluster(ClusterCommand::Adopt { island, part, items, .. }) => {
            Some((island, *part, items.as_slice()))
        }
        _ => None,
    }
}

/// Returns the IDs of the live contacts among the encoded `items` of an island merge command.
fn live_contacts(items: &[Bytes]) -> impl Iterator<Item = ContactId> {
    let items = items.iter().filter_map(|item| v1::IslandItem::decode(item.clone()).ok()?.item);
    items.filter_map(|item| match item {
        v1::island_item::Item::Contact(contact) => ContactId::new(&contact.id).ok(),
        _ => None,
    })
}

// -- J4 -----------------------------------------------------------------------------------------------

/// Returns the state that islands of these sites must not change: the configuration and the calls
/// of other sites. Waiting calls may be offered to agents that a merge has freed.
fn state_outside_islands(
    centre: &Centre,
    sites: &BTreeSet<&SiteId>,
) -> (Vec<Item>, BTreeMap<ContactId, CallPosition>) {
    let mut bytes = Vec::new();
    centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
    let (mut rest, mut items) = (&bytes[..], Vec::new());
    while !rest.is_empty() {
        let item = v1::SnapshotItem::decode_length_delimited(&mut rest);
        items.push(match item.expect("the data was just written").item {
            Some(Item::Site(site)) => {
                // A drain completes if the merge closes the last call of the site's agents.
                let state = site.state.filter(|state| {
                    !matches!(state.state, Some(State::Draining(_) | State::Drained(_)))
                });
                Item::Site(v1::Site { state, metrics: None, ..site })
            }
            Some(Item::Queue(queue)) => Item::Queue(v1::Queue {
                credits: Vec::new(),
                current_site: None,
                metrics: None,
                outgoing: None,
                ..queue
            }),
            Some(Item::Agent(agent)) => {
                let v1::Agent { config, seq, revision, moved, phone, teams, options, .. } = agent;
                let roster = v1::Agent {
                    config,
                    seq,
                    revision,
                    moved,
                    phone,
                    teams,
                    options,
                    ..v1::Agent::default()
                };
                Item::Agent(roster)
            }
            // A merge may change the island's own calls, its sign-in sessions and the statistics,
            // and is recorded in an incident.
            Some(
                Item::Centre(_)
                | Item::Contact(_)
                | Item::ClosedContact(_)
                | Item::Tally(_)
                | Item::SignInSession(_)
                | Item::Incident(_)
                | Item::IncidentTracker(_)
                | Item::GivenBack(_)
                | Item::Trailer(_),
            )
            | None => continue,
            Some(other) => other,
        });
    }
    let calls = centre.tables().contacts().filter(|call| {
        centre.site_of_connector(&call.ingress).is_none_or(|site| !sites.contains(site))
    });
    let places = calls.map(|call| {
        let place = CallPosition::of(centre, call);
        let offer = place.offer.filter(|_| call.stage.is_live());
        (call.id.clone(), CallPosition { offer, ..place })
    });
    (items, places.collect())
}

// -- J6 -----------------------------------------------------------------------------------------------

/// Checks the cluster invariants on each island's log. Returns the first violation, or `None` if
/// there is none.
fn check_island_logs(islands: BTreeMap<u64, ObservedIsland>) -> Option<Verdict> {
    islands.into_iter().find_map(|(epoch, seen)| {
        let log = AgreedLog {
            initial: Some(seen.initial),
            entries: seen.entries,
            ..AgreedLog::default()
        };
        let verdicts = [
            (Invariant::I2, contacts::check_one_engagement(&log)),
            (Invariant::I3, offers::check_capacity(&log)),
            (Invariant::I6, idempotency::check_idempotency(&log)),
            (Invariant::I8, fencing::check_fencing(&log)),
            (
                Invariant::I11,
                offers::check_routing_rules(&History::default(), &log, Bounds::default()),
            ),
        ];
        verdicts.into_iter().find_map(|(which, verdict)| match verdict {
            Verdict::False { why, location } => Some(Verdict::False {
                why: format!("{which}: {why}"),
                location: format!("{location} of island {epoch:016x}"),
            }),
            _ => None,
        })
    })
}
