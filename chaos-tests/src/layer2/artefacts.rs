//! Artefacts of a run: node directories, node logs, and the history as text.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use crate::checks::{Invariant, Verdict};
use crate::history::{History, ReplicaAction};

/// The directory for a run's artefacts, removed on drop unless it is kept.
pub(super) struct RunDir {
    kept: Option<PathBuf>,
    /// The temporary directory, or `None` if the user chose a directory, which is always kept.
    temporary: Option<tempfile::TempDir>,
}

impl RunDir {
    /// Uses `path`, which must be empty or not yet exist, or creates a temporary directory if it is
    /// `None`.
    pub(super) fn new(path: Option<&Path>) -> io::Result<Self> {
        let Some(path) = path else {
            let temporary = tempfile::Builder::new().prefix("quorumcall-layer2-").tempdir()?;
            return Ok(Self { kept: None, temporary: Some(temporary) });
        };
        fs::create_dir_all(path)?;
        if fs::read_dir(path)?.next().is_some() {
            let message = format!("{} is not empty: choose an empty directory", path.display());
            return Err(io::Error::new(io::ErrorKind::AlreadyExists, message));
        }
        Ok(Self { kept: Some(path.canonicalize()?), temporary: None })
    }

    pub(super) fn path(&self) -> &Path {
        match (&self.kept, &self.temporary) {
            (Some(path), _) => path,
            (None, Some(temporary)) => temporary.path(),
            (None, None) => Path::new("."),
        }
    }

    /// Writes the history to the run's directory if it was requested or the run failed, and returns
    /// its path.
    pub(super) fn save_history(
        self,
        history: &History,
        timeline: &[(u64, String)],
        verdicts: &BTreeMap<Invariant, Verdict>,
        passed: bool,
    ) -> io::Result<Option<PathBuf>> {
        let dir = match (self.kept, self.temporary) {
            (Some(path), _) => path,
            (None, Some(temporary)) if !passed => temporary.keep(),
            (None, _) => return Ok(None),
        };
        let path = dir.join("history.txt");
        let mut out = BufWriter::new(File::create(&path)?);
        for (at, what) in timeline {
            writeln!(out, "{at} ms: {what}")?;
        }
        write_history(history, verdicts, &mut out)?;
        out.flush()?;
        Ok(Some(path))
    }
}

fn write_history(
    history: &History,
    verdicts: &BTreeMap<Invariant, Verdict>,
    out: &mut impl Write,
) -> io::Result<()> {
    for (invariant, verdict) in verdicts {
        writeln!(out, "verdict {invariant}: {verdict:?}")?;
    }
    writeln!(out, "began {:?}", history.start_time)?;
    writeln!(out, "leaderless {:?}", history.leaderless)?;
    writeln!(out, "ending {:?}", history.final_state)?;
    for (number, operation) in history.operations.iter().enumerate() {
        writeln!(out, "operation {number}: {operation:?}")?;
    }
    for run in &history.runs {
        writeln!(out, "node {} from {} ms on", run.node, run.started)?;
        for action in &run.actions {
            match action {
                ReplicaAction::Restored { .. } => writeln!(out, "  {action:?}")?,
                ReplicaAction::Applied(entry) => {
                    let written = history.written_at.get(&entry.index);
                    writeln!(out, "  written at {written:?}: {entry:?}")?;
                }
            }
        }
    }
    for (name, messages) in &history.watches {
        for (at, messages) in messages {
            writeln!(out, "watch {name} at {at}: {messages:?}")?;
        }
    }
    Ok(())
}
