//! Per-process wall clock skew without root, using a small preloaded library (`clock.c`) and a file
//! per node that holds its clock offset.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::Command;

const SOURCE: &str = include_str!("clock.c");

/// Adjustable wall clocks for the node processes, used to simulate clock skew. Requires a C
/// compiler.
pub struct Clocks {
    dir: PathBuf,
    library: PathBuf,
}

impl Clocks {
    /// Builds the preloaded library that offsets the wall clock, and writes an offset of 0 for each
    /// node.
    ///
    /// # Errors
    ///
    /// Returns an error if the files cannot be written or the library cannot be compiled.
    pub fn new(dir: &Path, nodes: impl Iterator<Item = u64>) -> io::Result<Self> {
        let source = dir.join("clock.c");
        let library = dir.join("clock.so");
        fs::write(&source, SOURCE)?;
        let mut compiler = Command::new("cc");
        compiler.args(["-shared", "-fPIC", "-O1", "-o"]).arg(&library).arg(&source);
        if !compiler.status().is_ok_and(|status| status.success()) {
            return Err(io::Error::other("failed to compile clock.c: install a C compiler (cc)"));
        }
        let clocks = Self { dir: dir.to_owned(), library };
        for node in nodes {
            clocks.set_offset(node, 0)?;
        }
        Ok(clocks)
    }

    fn file(&self, node: u64) -> PathBuf {
        self.dir.join(format!("clock-{node}"))
    }

    /// Configures `command` to use the node's adjustable clock.
    pub fn apply_to(&self, node: u64, command: &mut Command) {
        command.env("LD_PRELOAD", &self.library).env("WRONG_CLOCK", self.file(node));
    }

    /// Sets the offset of a node's wall clock.
    ///
    /// # Errors
    ///
    /// Returns an error if the file cannot be written.
    pub fn set_offset(&self, node: u64, offset_ms: i64) -> io::Result<()> {
        let mut open = OpenOptions::new();
        // Overwrite without truncating, because the process has the file mapped.
        let mut file = open.write(true).create(true).truncate(false).open(self.file(node))?;
        file.write_all(&offset_ms.to_ne_bytes())
    }
}
