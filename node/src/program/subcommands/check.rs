//! `quorumcall node check`.

use std::process::ExitCode;

use i18n::{Language, format_date, localise_or_quote, localise_received, localise_static, tr};

use crate::dir::node_dir_of;
use crate::environment::{SystemClock, WallClock};
use crate::program::arguments::{CheckArguments, OutputFormat};
use crate::program::exit_codes::REJECTED;
use crate::program::failure::Failure;
use crate::program::output::say;
use crate::recovery::{DirReport, EntryRange, LogPosition, MemberReport, VoteReport, inspect_dir};

/// Minimum width of the name column in the `node check` report.
const NAME_WIDTH: usize = 12;

/// Checks a node's data directory.
pub fn check(arguments: &CheckArguments) -> ExitCode {
    match try_check(arguments) {
        Ok(report) if report.is_healthy() => ExitCode::SUCCESS,
        Ok(_) => ExitCode::from(REJECTED),
        Err(failure) => failure.report(),
    }
}

fn try_check(arguments: &CheckArguments) -> Result<DirReport, Failure> {
    let language = match arguments.output {
        OutputFormat::Table => Language::current(),
        // JSON is read by scripts and by `recover` on another surviving node.
        OutputFormat::Json => Language::English,
    };
    let data = node_dir_of(&arguments.data);
    let report = language.scope(|| inspect_dir(&data, SystemClock.now_ms()))?.report;
    match arguments.output {
        OutputFormat::Table => say(text(&report).trim_end()),
        // Cannot fail: the report contains only numbers and strings.
        OutputFormat::Json => say(&serde_json::to_string_pretty(&report).unwrap_or_default()),
    }
    Ok(report)
}

/// Formats a log position in the user's language.
pub(crate) fn format_position(position: Option<LogPosition>) -> String {
    position.map_or(tr!("value-nothing").to_owned(), |position| position.to_string())
}

/// Formats a timestamp as human-readable UTC, to the second.
pub(crate) fn format_time(ms: u64) -> String {
    let seconds = i64::try_from(ms / 1_000).ok();
    let at = seconds.and_then(|seconds| time::OffsetDateTime::from_unix_timestamp(seconds).ok());
    let Some(at) = at else { return tr!("check-time-since-epoch", ms) };
    let (hour, minute, second) = at.to_hms();
    let day = format_date(at.year(), u8::from(at.month()), at.day());
    format!("{day} {hour:02}:{minute:02}:{second:02} UTC")
}

fn format_ranges(ranges: &[EntryRange]) -> String {
    let texts: Vec<_> =
        ranges.iter().map(|EntryRange { from, to }| tr!("check-entry-range", from, to)).collect();
    texts.join(", ")
}

/// Returns a data directory report as `(label, value)` rows for display.
fn report_rows(report: &DirReport) -> Vec<(&'static str, String)> {
    let mut facts = Vec::new();
    let mut fact = |name: &'static str, value: String| facts.push((localise_static(name), value));
    fact("directory", report.folder.clone());
    if let (Some(node), Some(site), Some(cluster)) = (report.node, &report.site, &report.cluster) {
        let name = report.name.as_deref().unwrap_or_default();
        fact("node", tr!("check-node-summary", node, site, cluster, name));
    }
    if let Some(VoteReport { term, node, committed }) = report.vote {
        fact(
            "vote",
            match committed {
                true => tr!("check-vote-elected", term, node),
                false => tr!("check-vote-candidate", term, node),
            },
        );
    }
    if let Some(log) = report.log {
        let last = format_position(log.last);
        let mut entries = match log.first {
            Some(first) => tr!("check-log-range", first, last),
            None => tr!("check-log-empty", last),
        };
        if log.torn {
            entries += tr!("check-log-torn");
        }
        fact("log", entries);
        fact(
            "committed",
            tr!("check-committed-position", place = format_position(report.committed())),
        );
    }
    fact("snapshot", tr!("check-snapshot-position", place = format_position(report.snapshot)));
    if let (Some(applied), Some(hash)) = (report.applied, &report.state_hash) {
        let time = report.log_time_ms.map(format_time).unwrap_or_default();
        fact("state", tr!("check-state-summary", hash, applied, time));
    }
    for MemberReport { node, site, address, voter } in &report.members {
        let part = if *voter { tr!("node-role-voter") } else { tr!("node-role-learner") };
        fact("member", tr!("check-member-summary", node, site, part, address));
    }
    if let Some(records) = &report.records {
        let covers =
            records.covers.map_or(tr!("value-nothing").to_owned(), |range| format_ranges(&[range]));
        let (count, segments) = (records.records, records.segments);
        let mut found = tr!("check-records-summary", count, segments, covers);
        if !records.missing.is_empty() {
            found += &tr!("check-records-missing", ranges = format_ranges(&records.missing));
        }
        if !records.indexed {
            found += tr!("check-records-unindexed");
        }
        fact("records", found);
    }
    for epoch in &report.islands {
        fact("island", tr!("check-island-unmerged", epoch));
    }
    let key =
        if report.authority { tr!("check-ca-key-present") } else { tr!("check-ca-key-absent") };
    fact("CA", key.to_owned());
    facts
}

fn text(report: &DirReport) -> String {
    let facts = report_rows(report);
    let longest = facts.iter().map(|(name, _)| name.chars().count()).max().unwrap_or_default();
    let width = NAME_WIDTH.max(longest + 2);
    let mut text = String::new();
    for (name, value) in facts {
        text.push_str(&format!("{name:<width$}{value}\n"));
    }
    if report.is_healthy() {
        text.push_str(&format!("\n{}\n", tr!("check-no-problems")));
    }
    for finding in &report.findings {
        let (part, code) = (i18n::text(&finding.part), &finding.code);
        let (why, remedy) = (localise_or_quote(&finding.why), localise_received(&finding.remedy));
        text.push_str(&format!(
            "\n{part}: {why} ({code})\n  {}\n",
            tr!("check-finding-remedy", what = remedy)
        ));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recovery::{Finding, LogReport, RecordReport};

    /// Returns a detailed sample report on a data directory.
    fn report() -> DirReport {
        let at = |index| Some(LogPosition { term: 2, node: 1, index });
        let log = LogReport { first: Some(3), last: at(9), committed: at(7), torn: true };
        let records = RecordReport {
            segments: 2,
            records: 40,
            covers: Some(EntryRange { from: 0, to: 5 }),
            missing: vec![EntryRange { from: 2, to: 3 }],
            indexed: false,
        };
        let member = MemberReport {
            node: 2,
            site: "lviv".to_owned(),
            address: "lviv-1:7400".to_owned(),
            voter: false,
        };
        let finding = Finding {
            part: "records".to_owned(),
            code: "E-SEGMENT-MISSING".to_owned(),
            why: "records has no records for log entries 2 to 3".to_owned(),
            remedy: "fetch them from a peer, or restore them from a backup".to_owned(),
            state_in_doubt: false,
        };
        DirReport {
            folder: "/srv/node".to_owned(),
            cluster: Some("00ff".to_owned()),
            node: Some(1),
            site: Some("kyiv".to_owned()),
            name: Some("Three cities".to_owned()),
            vote: Some(VoteReport { term: 2, node: 1, committed: true }),
            log: Some(log),
            snapshot: at(5),
            applied: Some(9),
            state_hash: Some("abc".to_owned()),
            log_time_ms: Some(1_801_476_000_000),
            members: vec![member],
            records: Some(records),
            authority: true,
            findings: vec![finding],
            ..DirReport::default()
        }
    }

    #[test]
    fn english_table_is_stable_for_scripts() {
        assert_eq!(
            Language::English.scope(|| text(&report())),
            "\
directory   /srv/node
node        1 at kyiv, cluster 00ff Three cities
vote        term 2: node 1, elected
log         from entry 3 to entry 9 (term 2); incomplete last record ignored
committed   at least up to entry 7 (term 2)
snapshot    up to entry 5 (term 2)
state       abc at entry 9, log time 2027-02-01 10:00:00 UTC
member      node 2 at lviv, learner, lviv-1:7400
records     40 in 2 files, covering entries 0 to 5; missing 2 to 3; will be indexed at the next start
CA          key stored on this node

records: records has no records for log entries 2 to 3 (E-SEGMENT-MISSING)
  fix: fetch them from a peer, or restore them from a backup
"
        );
        let empty = DirReport { folder: "/srv/node".to_owned(), ..DirReport::default() };
        assert_eq!(
            Language::English.scope(|| text(&empty)),
            "\
directory   /srv/node
snapshot    up to nothing
CA          key not stored on this node

no problems found
"
        );
    }

    #[test]
    fn table_is_localised() {
        let table = Language::Ukrainian.scope(|| text(&report()));
        for line in [
            "каталог             /srv/node",
            "журнал              від запису 3 по запис 9, терм 2; неповний останній запис проігноровано",
            "стан                abc, запис 9, час журналу 01.02.2027 10:00:00 UTC",
            "записи: у records немає даних про записи журналу 2–3 (E-SEGMENT-MISSING)",
            "  дія: візьміть їх в іншого вузла або відновіть із резервної копії",
        ] {
            assert!(table.lines().any(|printed| printed == line), "{line}: {table}");
        }
    }
}
