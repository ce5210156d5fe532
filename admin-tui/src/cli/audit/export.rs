//! `quorumcall audit export`: copies the whole audit log out of the cluster.

use std::collections::BTreeSet;
use std::fs::{File, OpenOptions, TryLockError};
use std::io::{self, BufRead, BufReader, Write};
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use acd::codec::{audit_link_from_stored, audit_record_from_stored};
use acd::limits::CLUSTER_VERSION_MAX;
use acd::trail::{AuditLink, Broken, Followed};
use clap::Args;
use language::tr;
use proto::api::v1 as api;
use proto::files;

use super::cursor::{self, Cursor};
use super::line::{Line, json_of, link_of};
use super::{PAGE_SIZE, syslog};
use crate::cli::part::{Part, keep_stdout_for_data};
use crate::conversation::ClusterConnection;
use crate::failure::{Answer, ErrorCode, Failure};
use crate::options::Options;
use crate::output::plain;
use crate::terminal::Terminal;

/// How much of the file's end to read. It covers at least two lines, each with an object's old and
/// new value (128 KiB each) and the undo command.
const TAIL_BYTES: u64 = 4 << 20;
/// The prefixes of JSON and syslog lines.
const LINE_PREFIXES: [&[u8]; 2] = [b"{\"at_ms\":", b"<10"];

/// Arguments of `quorumcall audit export`.
#[derive(Debug, Args)]
pub struct AuditExportArgs {
    /// The file. One that is there goes on where it ended. `-` is standard output.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Writes each act as a line for syslog.
    #[arg(long)]
    pub syslog: bool,
    /// Also sends new acts to this log server: `/dev/log`, or HOST:PORT by TCP.
    #[arg(long, value_name = "SERVER")]
    pub send_to: Option<String>,
    /// Continues after the entry recorded in this file, and updates it. Default: `.NAME.cursor` beside a regular file.
    #[arg(long, value_name = "FILE")]
    pub cursor_file: Option<PathBuf>,
}

impl AuditExportArgs {
    pub(super) fn touches_files(&self) -> bool {
        !files::is_dash(&self.file) || self.send_to.is_some() || self.cursor_file.is_some()
    }
}

/// The destination of the export.
enum To {
    File(PathBuf, File),
    /// A pipe, a device or an open descriptor.
    Stream(Part),
    /// The command's standard output, buffered.
    Text(String),
}

impl To {
    /// Opens the target. Also returns the last entry of a regular file.
    fn open(args: &AuditExportArgs) -> Result<(Self, Option<Cursor>), Failure> {
        let path = &args.file;
        // The cursor may advance only after the lines are written, but buffered output is printed
        // later.
        if files::is_stdout(path) && args.cursor_file.is_none() {
            return Ok((Self::Text(String::new()), None));
        }
        if files::is_stream(path) {
            return Ok((Self::Stream(Part::create(path)?), None));
        }
        let failed = |error| Failure::unwritable(path, &error);
        // Appending leaves no hole if the file is truncated meanwhile, and works on append-only files.
        let file = OpenOptions::new().read(true).append(true).create(true).mode(0o600).open(path);
        let file = file.map_err(failed)?;
        // If the file system lacks locks, concurrent exports go undetected.
        if let Err(TryLockError::WouldBlock) = file.try_lock() {
            return Err(write_failure(path, tr!("another export writes it now"), tr!("try again")));
        }
        let length = file.metadata().map_err(failed)?.len();
        let from = length.saturating_sub(TAIL_BYTES);
        let mut tail = vec![0; (length - from) as usize];
        file.read_exact_at(&mut tail, from).map_err(failed)?;
        let whole = tail.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| end + 1);
        let (lines, rest) = tail.split_at(whole);
        let mut lines = lines.rsplit(|byte| *byte == b'\n');
        let last = lines.find(|line| !line.trim_ascii().is_empty());
        let last = last.map(|line| read(line).ok_or_else(|| no_export(path))).transpose()?;
        // Truncate and rewrite a partial last line, but only if it looks like part of an export.
        if !LINE_PREFIXES.iter().any(|ours| ours.starts_with(rest) || rest.starts_with(ours)) {
            return Err(no_export(path));
        }
        if !rest.is_empty() {
            file.set_len(from + whole as u64).map_err(failed)?;
        }
        Ok((Self::File(path.to_owned(), file), last))
    }

    fn write(&mut self, lines: &str) -> Result<(), Failure> {
        match self {
            Self::File(path, file) => {
                file.write_all(lines.as_bytes()).map_err(|error| Failure::unwritable(path, &error))
            }
            Self::Stream(stream) => stream.write(lines.as_bytes()),
            Self::Text(text) => {
                text.push_str(lines);
                Ok(())
            }
        }
    }
}

/// Parses the cursor from a JSON or syslog line.
fn read(line: &[u8]) -> Option<Cursor> {
    serde_json::from_slice(json_of(line)?).ok()
}

/// Returns the hashes of all entries in a file.
fn hashes_in(path: &Path) -> Result<BTreeSet<u128>, Failure> {
    let failed = |error| Failure::unwritable(path, &error);
    let mut hashes = BTreeSet::new();
    for line in BufReader::new(File::open(path).map_err(failed)?).split(b'\n') {
        let act = read(&line.map_err(failed)?);
        hashes.extend(act.and_then(|act| act.link()).map(|link| link.hash));
    }
    Ok(hashes)
}

/// Returns whether the audit log still contains `act`. If not, the entry was deleted or the cluster
/// was restored from an older backup.
fn audit_log_contains(
    conversation: &ClusterConnection,
    mut request: api::ListAuditRequest,
    act: AuditLink,
) -> Result<bool, Failure> {
    loop {
        let page = conversation.read(request.clone())?;
        let mut links = page.entries.iter().filter_map(link_of);
        if let Some(found) = links.find(|link| link.number >= act.number) {
            return Ok(found == act);
        }
        request.after = page.next;
        if request.after.is_none() {
            return Ok(false);
        }
    }
}

fn send_failure(server: &str, error: &io::Error) -> Failure {
    Failure::new(
        ErrorCode::Output,
        tr!("{server} takes no acts", server),
        error.to_string(),
        tr!("check the address and the log server; these acts are sent again the next time"),
    )
}

/// The error for an incomplete page. A gap in the file would be permanent, since the next export
/// resumes after it.
fn incomplete() -> Failure {
    Failure::new(
        ErrorCode::Unavailable,
        tr!("no acts are written"),
        tr!("the nodes that answer lack some records of that time"),
        tr!(
            "try again later, or ask another node, `--endpoint`; if no node has them any more, write \
             what there is into another file: `quorumcall audit export - > FILE`"
        ),
    )
}

/// The error for a cluster whose feature level is newer than this binary, which would omit unknown
/// data.
fn binary_too_old(version: u32) -> Failure {
    Failure::new(
        ErrorCode::Precondition,
        tr!("no acts are written"),
        tr!(
            "the cluster goes by version {version} of the rules, this program knows version {known}",
            version,
            known = CLUSTER_VERSION_MAX
        ),
        tr!("install the program of the cluster's release here"),
    )
}

fn no_export(path: &Path) -> Failure {
    let why = tr!("its last line is no act of an audit trail");
    write_failure(path, why, tr!("choose another name"))
}

fn write_failure(path: &Path, why: &str, remedy: &str) -> Failure {
    Failure::new(
        ErrorCode::Precondition,
        tr!("{file} cannot be written", file = path.display()),
        why,
        remedy,
    )
}

/// A request for the entries from a log time on.
fn entries_since(from_ms: u64) -> api::ListAuditRequest {
    api::ListAuditRequest {
        linearizable: true,
        from_ms,
        page_size: PAGE_SIZE,
        ..Default::default()
    }
}

pub(super) fn run(
    options: &Options,
    args: &AuditExportArgs,
    terminal: &mut dyn Terminal,
) -> Result<Answer, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let known = conversation.read(api::GetClusterRequest { linearizable: false })?;
    let version = known.cluster.unwrap_or_default().version;
    if version > CLUSTER_VERSION_MAX {
        return Err(binary_too_old(version));
    }
    let default_cursor = || (!files::is_stream(&args.file)).then(|| cursor::beside(&args.file));
    let cursor_file = args.cursor_file.clone().or_else(default_cursor);
    let was_deleted =
        args.cursor_file.is_none() && !args.file.exists() && !cursor::has_rotated_copy(&args.file);
    let (mut to, in_file) = To::open(args)?;
    let saved = match cursor_file.as_deref().map(Cursor::load).transpose() {
        // Fall back to the file's last line if the default cursor is damaged; the cursor is then
        // rewritten.
        Err(_) if in_file.is_some() && args.cursor_file.is_none() => None,
        saved => saved?.flatten(),
    };
    // The number of the last entry already sent to the log server.
    let mut sent = None;
    let last = match (in_file, &saved) {
        (Some(last), _) => last,
        // A file that was deleted rather than rotated is written again from the start, unless that would hide a gap.
        (None, Some(saved)) if was_deleted => match saved.link() {
            Some(link) if !audit_log_contains(&conversation, entries_since(saved.at_ms), link)? => {
                saved.clone()
            }
            link => {
                sent = link.map(|link| link.number);
                Cursor::default()
            }
        },
        (None, saved) => saved.clone().unwrap_or_default(),
    };
    let end = last.link();
    let (mut followed, mut preceding, mut reached) = (Followed::after(end), end, last.clone());
    let mut request = entries_since(last.at_ms);
    // A restored cluster resumes from the time of the backup, and reuses the numbers of the lost
    // entries.
    let mut known = BTreeSet::new();
    let mut is_behind = match end {
        Some(end) if audit_log_contains(&conversation, request.clone(), end)? => false,
        Some(_) => {
            if matches!(to, To::File(..)) {
                known = hashes_in(&args.file)?;
            }
            request.from_ms = 0;
            true
        }
        None => true,
    };
    let (mut count, mut broken) = (0_u64, Vec::new());
    loop {
        let page = conversation.read(request.clone())?;
        if page.incomplete && cursor_file.is_some() {
            return Err(incomplete());
        }
        let cluster = page.freshness.map(|freshness| freshness.cluster).unwrap_or_default();
        let mut acts = Vec::new();
        for entry in page.entries {
            let (link, record) = (link_of(&entry), entry.record.clone().unwrap_or_default());
            let before = std::mem::replace(&mut preceding, link);
            // Entries merged from an island can have earlier timestamps, so rely only on log order.
            if !is_behind {
                is_behind = link == end;
                continue;
            }
            let line = Line::of(entry, previous_hash(before, link))?;
            let act = &line.act;
            let is_known = match link {
                Some(link) => known.contains(&link.hash),
                None => {
                    (act.at_ms, act.index, act.ordinal) <= (last.at_ms, last.index, last.ordinal)
                }
            };
            if is_known {
                continue;
            }
            match audit_record_from_stored(record) {
                Ok(record) => broken.extend(followed.take(&record)),
                // The record is from a later release.
                Err(_) => followed = Followed::after(link),
            }
            reached = Cursor::at(act);
            let json = json(&line)?;
            acts.push((line.act, json));
        }
        count += acts.len() as u64;
        // Send before writing: the next export resumes from the file, so unsent entries must not be
        // in it.
        if let Some(server) = &args.send_to {
            let new =
                &acts[acts.partition_point(|(act, _)| sent.is_some() && act.number <= sent)..];
            syslog::send(server, new, &cluster).map_err(|error| send_failure(server, &error))?;
        }
        let lines = acts.into_iter().map(|(act, json)| match args.syslog {
            true => syslog::line(&act, &json, &cluster) + "\n",
            false => json + "\n",
        });
        to.write(&lines.collect::<String>())?;
        request.after = page.next;
        if request.after.is_none() {
            let end = page.trail.and_then(|trail| audit_link_from_stored(trail.last?).ok());
            broken.extend(end.and_then(|end| followed.end(end)));
            break;
        }
    }
    let failure = (!broken.is_empty()).then(|| broken_chain_failure(&broken));
    match to {
        To::Text(text) => return Ok(Answer { text, failure }),
        To::Stream(stream) => stream.publish()?,
        To::File(path, file) => {
            file.sync_all().map_err(|error| Failure::unwritable(&path, &error))?;
        }
    }
    let mut text = tr!(
        "{count} act added to {file}" | "{count} acts added to {file}",
        count,
        file = args.file.display()
    ) + "\n";
    if let Some(path) = cursor_file.filter(|_| reached != saved.unwrap_or_default())
        && let Err(error) = reached.save(&path)
    {
        if args.cursor_file.is_some() {
            return Err(Failure::unwritable(&path, &error));
        }
        text += &tr!(
            "warning: {file} cannot be written ({error}), so the export starts over after a rotation; \
             use --cursor-file",
            file = path.display(),
            error
        );
        text.push('\n');
    }
    Ok(keep_stdout_for_data(&args.file, Answer { text, failure }, terminal))
}

/// Returns the hash that `link` is chained to, if `before` is its predecessor.
fn previous_hash(before: Option<AuditLink>, link: Option<AuditLink>) -> Option<u128> {
    match link?.number {
        1 => Some(0),
        number => before.filter(|before| before.number + 1 == number).map(|before| before.hash),
    }
}

/// Serialises an entry as one line of JSON.
fn json(line: &Line) -> Result<String, Failure> {
    serde_json::to_string(line).map_err(|error| Failure::unwritable(Path::new("-"), &error.into()))
}

/// The error for an audit log with missing or modified entries.
fn broken_chain_failure(broken: &[Broken]) -> Failure {
    let told = broken.iter().map(|broken| match broken {
        Broken::Missing(from, to) if from == to => tr!("act {from} is missing", from),
        Broken::Missing(from, to) => tr!("acts {from} to {to} are missing", from, to),
        Broken::Changed(number) => tr!("act {number} is not as it was written", number),
        Broken::Again(number) => {
            tr!(
                "another act {number} follows: the cluster began anew without its last acts",
                number
            )
        }
    });
    Failure::new(
        ErrorCode::AuditBroken,
        tr!("the audit trail has a gap"),
        plain(&told.collect::<Vec<_>>().join("; ")).into_owned(),
        tr!("if they were not deleted because of their age, export the trail from another node, \
             `--endpoint`, and compare the files"),
    )
}

#[cfg(test)]
pub(super) mod tests {
    use std::io::Read;
    use std::net::{Ipv4Addr, TcpListener};
    use std::os::unix::net::UnixDatagram;
    use std::{fs, thread};

    use acd::codec::{audit_record_to_stored, audit_trail_to_stored};
    use acd::command::ConfigCommand;
    use acd::ids::{PrincipalId, SkillId};
    use acd::record::AuditRecord;
    use acd::text::Label;
    use acd::time::LogTime;
    use acd::trail::AuditTrail;

    use super::*;
    use crate::cli::tests::is_documented;
    use crate::reconcile::Field;
    use crate::testing::Node;

    /// Returns a hash chain of `count` audit records.
    pub fn acts(count: u64) -> Vec<AuditRecord> {
        let mut acts: Vec<AuditRecord> = Vec::new();
        for n in 1..=count {
            let skill = SkillId::new("language").expect("a skill");
            let name = Label::new(&format!("Language {n}")).expect("a name");
            let put = ConfigCommand::PutSkill { skill, name, expected: None };
            let vira = PrincipalId::new("vira").expect("a name");
            let way = Label::new("certificate 07 from 10.0.0.1").ok();
            let at = LogTime(1_797_854_400_000 + n / 2);
            let mut act = AuditRecord { way, ..AuditRecord::new(at, vira, put.into()) };
            act.link = Some(AuditLink::after(acts.last().and_then(|last| last.link), &act));
            acts.push(act);
        }
        acts
    }

    /// Makes the node serve `acts`, with the last of `all` as the head of its audit log.
    pub fn has(node: &Node, acts: &[AuditRecord], all: &[AuditRecord]) {
        let mut inside = node.inside();
        let entry = |act: &AuditRecord| {
            let index = act.link.expect("a place").number;
            api::AuditEntry { index, ordinal: 0, record: Some(audit_record_to_stored(act)) }
        };
        inside.boards.audit = acts.iter().map(entry).collect();
        let last = all.last().and_then(|act| act.link);
        let trail = AuditTrail { last, shortened: Vec::new() };
        inside.boards.trail = Some(audit_trail_to_stored(&trail));
    }

    #[test]
    fn export_resumes_after_truncated_last_line() {
        let (node, all, folder) = (Node::start(), acts(5), tempfile::tempdir().expect("a folder"));
        let path = folder.path().join("trail.jsonl");
        let export = || node.run(&["audit", "export", path.to_str().expect("a path")]).ok().out;
        has(&node, &all[..3], &all[..3]);
        assert!(export().starts_with("3 acts added"));
        let whole = fs::read(&path).expect("a file");
        fs::write(&path, &whole[..whole.len() - 9]).expect("a file");
        has(&node, &all, &all);
        assert!(export().starts_with("3 acts added"));
        assert!(export().starts_with("0 acts added"));
        let text = fs::read_to_string(&path).expect("a file");
        let lines = text.lines().map(|line| serde_json::from_str(line).expect("JSON"));
        let lines: Vec<serde_json::Value> = lines.collect();
        let numbers: Vec<_> = lines.iter().map(|line| line["number"].as_u64()).collect();
        assert_eq!(numbers, [1, 2, 3, 4, 5].map(Some));
        assert_eq!(lines[0]["way"], "certificate 07 from 10.0.0.1");
        lines.iter().for_each(is_documented);

        for other in ["something else\n", "something else", "{\"name\":\"something else\"}"] {
            fs::write(&path, other).expect("a file");
            let refused = node.run(&["audit", "export", path.to_str().expect("a path")]);
            assert_eq!(refused.error(), "E-PRECONDITION");
            assert_eq!(fs::read_to_string(&path).expect("a file"), other);
        }
    }

    #[test]
    fn export_resumes_after_restore_from_older_backup() {
        let (node, all, folder) = (Node::start(), acts(5), tempfile::tempdir().expect("a folder"));
        let path = folder.path().join("trail.jsonl");
        let export = || node.run(&["audit", "export", path.to_str().expect("a path")]);
        has(&node, &all, &all);
        export().ok();
        let mut anew = all[..2].to_vec();
        // The first entry records the recovery, with the backup's timestamp.
        for at in [all[1].at, LogTime(all[4].at.0 + 1)] {
            let mut act = AuditRecord { at, link: None, ..all[4].clone() };
            act.link = Some(AuditLink::after(anew.last().and_then(|last| last.link), &act));
            anew.push(act);
        }
        has(&node, &anew, &anew);
        let ran = export();
        assert_eq!(ran.error(), "E-AUDIT-BROKEN");
        assert!(
            ran.out.starts_with("2 acts added") && ran.err.contains("another act 3"),
            "{ran:?}"
        );
        assert!(export().ok().out.starts_with("0 acts added"));
        assert_eq!(fs::read_to_string(&path).expect("a file").lines().count(), 7);
    }

    #[test]
    fn export_resumes_after_island_merge() {
        let (node, all, folder) = (Node::start(), acts(5), tempfile::tempdir().expect("a folder"));
        let path = folder.path().join("trail.jsonl");
        let export = || node.run(&["audit", "export", path.to_str().expect("a path")]).ok().out;
        has(&node, &all[..3], &all[..3]);
        assert!(export().starts_with("3 acts added"));
        let mut trail = all[..3].to_vec();
        // The island's entry is older than those the cluster wrote in the meantime.
        for at in [all[0].at, all[4].at] {
            let mut act = AuditRecord { at, link: None, ..all[3].clone() };
            act.link = Some(AuditLink::after(trail.last().and_then(|last| last.link), &act));
            trail.push(act);
            has(&node, &trail, &trail);
            assert!(export().starts_with("1 act added"), "{at:?}");
            assert!(export().starts_with("0 acts added"), "{at:?}");
        }
    }

    /// The numbers of the entries in an export.
    fn numbers(path: &Path) -> Vec<u64> {
        let text = fs::read_to_string(path).expect("a file");
        text.lines().filter_map(|line| Some(read(line.as_bytes())?.link()?.number)).collect()
    }

    #[test]
    fn export_continues_and_detects_gaps_after_rotation() {
        let rotations: [fn(&Path) -> io::Result<()>; 4] = [
            |path| fs::rename(path, path.with_extension("log.1")),
            |path| fs::rename(path, path.with_file_name("audit-20270101.log")),
            |path| fs::rename(path, path.with_file_name("old")).and_then(|()| fs::write(path, "")),
            |path| fs::write(path, ""),
        ];
        let (node, all) = (Node::start(), acts(7));
        for rotate in rotations {
            let directory = tempfile::tempdir().expect("a directory");
            let path = directory.path().join("audit.log");
            let export = || node.run(&["audit", "export", path.to_str().expect("a path")]);
            has(&node, &all[..2], &all[..2]);
            export().ok();
            rotate(&path).expect("rotated");
            assert!(export().ok().out.starts_with("0 acts added"));
            has(&node, &all[..4], &all[..4]);
            export().ok();
            assert_eq!(numbers(&path), [3, 4]);
            node.run(&["audit", "verify", path.to_str().expect("a path")]).ok();
            rotate(&path).expect("rotated");
            has(&node, &all[5..], &all);
            assert!(export().err.contains("act 5 is missing"));
            assert_eq!(numbers(&path), [6, 7]);
        }
    }

    #[test]
    fn deleted_export_is_rewritten_without_resending() {
        let (node, all, folder) = (Node::start(), acts(6), tempfile::tempdir().expect("a folder"));
        let [path, log] = ["audit.log", "socket"].map(|name| folder.path().join(name));
        let socket = UnixDatagram::bind(&log).expect("a socket");
        socket.set_nonblocking(true).expect("a socket");
        let [file, server] = [&path, &log].map(|path| path.to_str().expect("a path"));
        let export = || node.run(&["audit", "export", file, "--send-to", server]);
        for count in [2, 3] {
            has(&node, &all[..count], &all[..count]);
            export().ok();
            assert_eq!(numbers(&path).len(), count);
            fs::remove_file(&path).expect("deleted");
        }
        assert_eq!(std::iter::from_fn(|| socket.recv(&mut [0; 8192]).ok()).count(), 3);
        has(&node, &all[4..], &all);
        assert!(export().err.contains("act 4 is missing"));
    }

    #[test]
    fn cursor_file_resumes_an_export_to_a_device() {
        let (node, all, folder) = (Node::start(), acts(3), tempfile::tempdir().expect("a folder"));
        let cursor = folder.path().join("cursor").display().to_string();
        let export = || node.run(&["audit", "export", "/dev/null", "--cursor-file", &cursor]);
        has(&node, &all[..2], &all[..2]);
        assert!(export().ok().out.starts_with("2 acts added"));
        has(&node, &all, &all);
        assert!(export().ok().out.starts_with("1 act added"));
        fs::write(&cursor, "something else").expect("a file");
        assert_eq!(export().error(), "E-PRECONDITION");
    }

    #[test]
    fn concurrent_exports_to_one_file_are_rejected() {
        let (node, all, folder) = (Node::start(), acts(1), tempfile::tempdir().expect("a folder"));
        let path = folder.path().join("trail.jsonl");
        let export = || node.run(&["audit", "export", path.to_str().expect("a path")]);
        has(&node, &all, &all);
        let other = File::create(&path).expect("a file");
        other.lock().expect("its lock");
        let refused = export();
        assert_eq!(refused.error(), "E-PRECONDITION");
        assert!(refused.err.contains("another export writes it now"), "{refused:?}");
        drop(other);
        assert!(export().ok().out.starts_with("1 act added"));
    }

    #[test]
    fn incomplete_log_or_newer_cluster_writes_nothing() {
        let (node, all, folder) = (Node::start(), acts(3), tempfile::tempdir().expect("a folder"));
        let path = folder.path().join("trail.jsonl");
        let export = || node.run(&["audit", "export", path.to_str().expect("a path")]);
        has(&node, &all, &all);
        node.inside().boards.incomplete = true;
        assert_eq!(export().error(), "E-UNAVAILABLE");
        assert_eq!(fs::read_to_string(&path).expect("a file"), "");
        node.inside().boards.incomplete = false;
        let later = api::ClusterStatus { version: CLUSTER_VERSION_MAX + 1, ..Default::default() };
        node.inside().boards.cluster = Some(later);
        assert_eq!(export().error(), "E-PRECONDITION");
        node.inside().boards.cluster = None;
        assert!(export().ok().out.starts_with("3 acts added"));
    }

    #[test]
    fn missing_entries_are_reported_and_others_written() {
        let (node, all) = (Node::start(), acts(6));
        let export = || node.run(&["audit", "export", "-"]);
        has(&node, &[&all[..2], &all[3..]].concat(), &all);
        let ran = export();
        assert_eq!((ran.error(), ran.out.lines().count()), ("E-AUDIT-BROKEN", 5));
        assert!(ran.err.contains("act 3 is missing"), "{ran:?}");
        has(&node, &all[..4], &all);
        assert!(export().err.contains("acts 5 to 6 are missing"));
        let mut changed = all.clone();
        changed[3].principal = PrincipalId::new("olena").expect("a name");
        has(&node, &changed, &all);
        assert!(export().err.contains("act 4 is not as it was written"));
    }

    #[test]
    fn syslog_lines_follow_rfc_5424() {
        let (node, all) = (Node::start(), acts(2));
        has(&node, &all, &all);
        let ran = node.run(&["audit", "export", "-", "--syslog"]).ok();
        let line = ran.out.lines().next().expect("a line");
        let head = "<109>1 2026-12-21T12:00:00Z ";
        assert!(line.starts_with(head) && line.contains(" quorumcall - audit - {\""), "{line}");
        assert_eq!(read(line.as_bytes()).expect("an act").link(), all[0].link);
    }

    #[test]
    fn entries_are_sent_by_socket_or_tcp_and_retried() {
        let (node, all, folder) = (Node::start(), acts(3), tempfile::tempdir().expect("a folder"));
        let path = |name: &str| folder.path().join(name).display().to_string();
        let (file, log) = (path("trail.jsonl"), path("log"));
        let export = |server: &str| node.run(&["audit", "export", &file, "--send-to", server]);
        has(&node, &all[..2], &all[..2]);
        assert_eq!(export(&log).error(), "E-OUTPUT");
        let socket = UnixDatagram::bind(&log).expect("a socket");
        export(&log).ok();
        let mut room = [0; 8192];
        for act in &all[..2] {
            let length = socket.recv(&mut room).expect("an act");
            let line = &room[..length];
            assert!(line.starts_with(b"<109>quorumcall: {"), "{}", line.escape_ascii());
            assert_eq!(read(line).expect("an act").link(), act.link);
        }

        has(&node, &all, &all);
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a port");
        let address = listener.local_addr().expect("bound").to_string();
        let server = thread::spawn(move || {
            let (mut stream, _) = listener.accept().expect("a connection");
            let mut sent = String::new();
            stream.read_to_string(&mut sent).expect("text");
            sent
        });
        export(&address).ok();
        let sent = server.join().expect("it has read all");
        let (length, line) = sent.split_once(' ').expect("a length");
        assert_eq!(length, line.len().to_string());
        assert!(line.ends_with("}\n"), "{line}");
        assert!(line.starts_with("<109>1 2026-12-21T12:00:00"), "{line}");
        assert_eq!(read(line.as_bytes()).expect("an act").link(), all[2].link);
    }

    #[test]
    fn oversized_entry_is_truncated_and_later_ones_sent() {
        let folder = tempfile::tempdir().expect("a folder");
        let log = folder.path().join("log");
        let socket = UnixDatagram::bind(&log).expect("a socket");
        let long = || Some("ї".repeat(200_000));
        let change = |field: String| Field { field, before: long(), after: long() };
        let told = |(record, changes): (&AuditRecord, usize)| {
            let stored = Some(audit_record_to_stored(record));
            let entry = api::AuditEntry { index: 1, ordinal: 0, record: stored };
            let mut line = Line::of(entry, None).expect("an act");
            line.act.changes = (0..changes).map(|n| change(format!("queues.{n}"))).collect();
            let json = json(&line).expect("JSON");
            (line.act, json)
        };
        let all = acts(3);
        let lines: Vec<_> = all.iter().zip([1, 12, 0]).map(told).collect();
        syslog::send(log.to_str().expect("a path"), &lines, "test").expect("it takes them");
        let mut room = [0; 8192];
        for (act, (is_cut, changes)) in all.iter().zip([(true, 1..2), (true, 2..12), (false, 0..1)])
        {
            let length = socket.recv(&mut room).expect("an act");
            let line = &room[..length];
            assert_eq!(read(line).expect("an act").link(), act.link);
            let begins = line.iter().position(|byte| *byte == b'{').expect("JSON");
            let json: serde_json::Value = serde_json::from_slice(&line[begins..]).expect("JSON");
            is_documented(&json);
            assert_eq!(json["cut"] == true, is_cut, "{json}");
            let left = json["changes"].as_array().map(Vec::len);
            assert!(left.is_some_and(|left| changes.contains(&left)), "{json}");
        }
    }
}
