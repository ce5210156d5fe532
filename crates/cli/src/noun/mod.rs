//! The effect of a command on its target cluster.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Effect {
    /// A read or a dry run.
    Read,
    /// A change, even if only to the audit log.
    Change,
    /// The command uses no cluster, or creates its own.
    None,
}

impl Effect {
    /// Returns `Change`, or `Read` for a dry run.
    pub(super) fn for_dry_run(dry_run: bool) -> Self {
        if dry_run { Self::Read } else { Self::Change }
    }
}
