//! Arguments of `quorumcall apply` and `quorumcall diff`.

use std::path::PathBuf;

use acd::text::Label;
use clap::Args;

use crate::options::values::parse_reason;

/// The file name that stands for standard input.
pub(crate) const STANDARD_INPUT: &str = "-";

/// Arguments of `quorumcall apply`.
#[derive(Debug, Args)]
pub struct ApplyArgs {
    /// Contact centre configuration file (see docs/centre-file.md); `-` is standard input.
    #[arg(short, long, value_name = "FILE")]
    pub file: PathBuf,
    /// Also remove objects that are not in the file, such as agents, queues, flows and scripts.
    /// Stops with an error at an object that is in use.
    #[arg(long)]
    pub prune: bool,
    /// Apply without confirmation. Not sufficient if --prune would remove more than half of the
    /// objects of one kind.
    #[arg(long)]
    pub yes: bool,
    /// Confirm a plan that removes exactly this many objects.
    #[arg(long, value_name = "NUMBER", requires = "prune")]
    pub removes: Option<usize>,
    /// Show the changes, like `diff`, without applying them.
    #[arg(long, conflicts_with = "yes")]
    pub dry_run: bool,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Option<Label>,
}

/// Arguments of `quorumcall diff`.
#[derive(Debug, Args)]
pub struct DiffArgs {
    /// Contact centre configuration file (see docs/centre-file.md); `-` is standard input.
    #[arg(short, long, value_name = "FILE")]
    pub file: PathBuf,
    /// Also show objects that are not in the file as removed.
    #[arg(long)]
    pub prune: bool,
    /// Exit with code 1 if the live configuration differs from the file.
    #[arg(long)]
    pub check: bool,
}
