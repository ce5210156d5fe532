//! Reads a call log from start to end.

use std::borrow::Cow;
use std::collections::{BTreeMap, HashSet, VecDeque};
use std::io::{BufRead, Read};

use acd::ids::{AgentId, ContactId, QueueId};
use acd::limits::QUEUES_MAX;
use acd::text::Label;
use encoding_rs::Encoding;

use super::agents::{NameKey, NameTable};
use super::bounded_lines::BoundedLines;
use super::columns::Columns;
use super::dates::DateOrder;
use super::encoding::{candidate_decodings, decode};
use super::fields::Splitter;
use super::rows::Rows;
use super::{
    Call, CallEnding, CallLog, CallLogError, CallType, DATA_LINES_MAX, SkipReason,
    WORKING_DAY_START, row,
};

/// Reads a call log, failing if it is not smaller than `bytes_max`.
pub(super) fn read(
    input: impl Read,
    encoding: Option<&'static Encoding>,
    bytes_max: u64,
) -> Result<CallLog, CallLogError> {
    let mut input = input.take(bytes_max);
    let log = decode(&mut input, encoding).and_then(read_text);
    if input.limit() == 0 { Err(CallLogError::TooLarge) } else { log }
}

fn read_text(mut lines: BoundedLines<impl BufRead>) -> Result<CallLog, CallLogError> {
    let (columns, splitter, name_goes_on) = Columns::find(&mut lines)?;
    let mut table = TableFormat { columns, splitter, dates: DateOrder::default() };
    let mut found = LogBuilder::default();
    // Numbered lines buffered from the first ambiguous date onwards.
    let mut waiting: VecDeque<(u64, Vec<u8>)> = VecDeque::new();
    let mut rows = Rows::new(lines);
    if name_goes_on {
        rows.skip_header_name(&mut table.splitter)?;
    }
    while let Some((number, line)) = rows.next(&table.columns, &mut table.splitter)? {
        if found.log.data_lines == DATA_LINES_MAX {
            return Err(CallLogError::TooManyLines { max: DATA_LINES_MAX });
        }
        found.log.data_lines += 1;
        let Some(line) = line else {
            found.skip(number, SkipReason::LineTooLong);
            continue;
        };
        if waiting.is_empty() && table.read(number, &line, &mut found)? {
            continue;
        }
        let narrowed = table.infer_date_order(number, &line)?;
        waiting.push_back((number, line));
        if narrowed {
            while let Some((number, line)) = waiting.front()
                && table.read(*number, line, &mut found)?
            {
                waiting.pop_front();
            }
        }
    }
    match waiting.front() {
        Some((number, line)) => Err(table.ambiguity_error(*number, line)),
        None => found.finish(&mut table),
    }
}

/// The layout of a tabular call log: its columns, separator and date order.
struct TableFormat {
    columns: Columns,
    splitter: Splitter,
    dates: DateOrder,
}

impl TableFormat {
    /// Parses a call log line into `builder`. Returns `false` without parsing it if its date is
    /// ambiguous.
    fn read(
        &mut self,
        line_number: u64,
        line: &[u8],
        builder: &mut LogBuilder,
    ) -> Result<bool, CallLogError> {
        let text = String::from_utf8_lossy(line);
        let is_utf8 = matches!(text, Cow::Borrowed(_));
        let fields = self.splitter.split(&text);
        if fields.iter().all(str::is_empty) {
            builder.skip(line_number, SkipReason::Blank);
            return Ok(true);
        }
        let damage = |reason| if is_utf8 { reason } else { SkipReason::NotUtf8 };
        let row = match self.columns.parse_row(fields) {
            Ok(row) => row,
            Err(reason) => {
                builder.skip(line_number, damage(reason));
                return Ok(true);
            }
        };
        self.dates.narrow(line_number, row.date)?;
        if self.dates.ambiguity(row.date).is_some() {
            return Ok(false);
        }
        let taken = match row::parse(&row, &self.dates) {
            Ok((_, Some(name))) if !is_utf8 && name.contains(char::REPLACEMENT_CHARACTER) => {
                builder.unreadable_name.get_or_insert_with(|| (line_number, line.to_owned()));
                Err(SkipReason::NotUtf8)
            }
            Ok(_) if !is_utf8 && row.kind.contains(char::REPLACEMENT_CHARACTER) => {
                builder.unreadable_name.get_or_insert_with(|| (line_number, line.to_owned()));
                Err(SkipReason::NotUtf8)
            }
            Ok((call, name)) => builder.add(call, row.kind, name),
            Err(reason) if reason.is_marked_by_log() => Err(reason),
            // The first field was not a row name after all, but a surplus field.
            Err(_) if row.has_row_name => Err(damage(SkipReason::WrongColumnCount)),
            Err(reason) => Err(damage(reason)),
        };
        if let Err(reason) = taken {
            builder.skip(line_number, reason);
        }
        Ok(true)
    }

    /// Uses a line's date only to infer the order of day, month and year. Returns whether the line
    /// gave new information about that order.
    fn infer_date_order(&mut self, line_number: u64, line: &[u8]) -> Result<bool, CallLogError> {
        let text = String::from_utf8_lossy(line);
        match self.columns.parse_row(self.splitter.split(&text)) {
            Ok(row) => self.dates.narrow(line_number, row.date),
            Err(_) => Ok(false),
        }
    }

    /// Returns the error for a line whose date remains ambiguous.
    fn ambiguity_error(&mut self, line: u64, bytes: &[u8]) -> CallLogError {
        let text = String::from_utf8_lossy(bytes);
        let row = self.columns.parse_row(self.splitter.split(&text));
        let date = row.map_or("", |row| row.date);
        let (first, second) = self.dates.ambiguity(date).unwrap_or_default();
        CallLogError::AmbiguousDate { line, text: date.to_owned(), first, second }
    }

    /// Returns the possible decodings of a non-UTF-8 name.
    fn possible_names(&mut self, line: &[u8]) -> Vec<String> {
        let names = candidate_decodings(line).filter_map(|(encoding, text)| {
            let name = self.columns.parse_row(self.splitter.split(&text)).ok()?.server;
            // The name will be printed to a terminal.
            let name: String = name.chars().filter(|c| !c.is_control()).collect();
            Some(format!("{name} ({encoding})"))
        });
        names.collect()
    }
}

/// Accumulates the calls, agent names and call types of a log as its lines are parsed.
#[derive(Default)]
struct LogBuilder {
    log: CallLog,
    ids: HashSet<ContactId>,
    agents: NameTable,
    kinds: NameTable,
    /// The type of each call in the log.
    call_kinds: Vec<NameKey>,
    /// The agent of each call in the log.
    call_agents: Vec<Option<NameKey>>,
    /// The number and bytes of the first line that contains a non-UTF-8 name.
    unreadable_name: Option<(u64, Vec<u8>)>,
}

impl LogBuilder {
    fn add(&mut self, call: Call, kind: &str, server: Option<&str>) -> Result<(), SkipReason> {
        if self.ids.contains(&call.id) {
            return Err(SkipReason::DuplicateId);
        }
        let kind = self.kinds.intern(kind, QUEUES_MAX).ok_or(SkipReason::UnknownType)?;
        let agent = |name| self.agents.intern(name, usize::MAX).ok_or(SkipReason::BadServer);
        self.call_agents.push(server.map(agent).transpose()?);
        self.call_kinds.push(kind);
        self.ids.insert(call.id.clone());
        self.log.calls.push(call);
        Ok(())
    }

    fn skip(&mut self, line: u64, reason: SkipReason) {
        *self.log.skipped.entry(reason).or_default() += 1;
        let first = self.log.first_skipped.entry(reason).or_insert(line);
        *first = line.min(*first);
    }

    /// Assigns ids to the agent and call type names, and returns the finished call log.
    fn finish(self, table: &mut TableFormat) -> Result<CallLog, CallLogError> {
        let Self { mut log, agents, kinds, call_kinds, call_agents, unreadable_name, .. } = self;
        // If other names are valid UTF-8, this one is merely damaged.
        if let Some((line, bytes)) = unreadable_name
            && !agents.has_non_ascii()
            && !kinds.has_non_ascii()
        {
            let readings = table.possible_names(&bytes);
            return Err(CallLogError::UnknownEncoding { line, readings });
        }
        let queue_ids = kinds.assign_ids("queue", QueueId::new);
        for (call, key) in log.calls.iter_mut().zip(call_kinds) {
            call.queue = queue_ids[key.0].clone();
        }
        let ids = agents.assign_ids("agent", AgentId::new);
        for (call, key) in log.calls.iter_mut().zip(call_agents) {
            if let CallEnding::Answered { agent, .. } = &mut call.ending {
                *agent = key.and_then(|key| ids.get(key.0).cloned());
            }
        }
        log.agents = ids.into_iter().zip(agents.into_names()).collect();
        log.queues =
            used_queues(&log.calls, queue_ids.into_iter().zip(kinds.into_names()).collect());
        log.day_start = WORKING_DAY_START;
        log.has_priorities = true;
        // The sort is stable, so simultaneous calls stay in line order.
        log.calls.sort_by_key(Call::arrival);
        debug_assert_eq!(
            log.calls.len() as u64 + log.skipped.values().sum::<u64>(),
            log.data_lines,
            "every data line is either parsed or counted as skipped"
        );
        Ok(log)
    }
}

/// Returns the queues that `calls` use, with their labels. Queues of the predefined call types come
/// first, in the order of `CallType::ALL`, and the rest are sorted by id.
fn used_queues(calls: &[Call], mut labels: BTreeMap<QueueId, Label>) -> Vec<(QueueId, Label)> {
    let used: HashSet<_> = calls.iter().map(|call| &call.queue).collect();
    let named = |kind: CallType| Some((kind.queue().ok()?, Label::new(kind.name()).ok()?));
    let bank: Vec<_> = CallType::ALL.into_iter().filter_map(named).collect();
    labels.retain(|id, _| bank.iter().all(|(known, _)| known != id));
    bank.into_iter().chain(labels).filter(|(id, _)| used.contains(id)).collect()
}
