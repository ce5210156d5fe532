//! The effect of a command on its target cluster.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Effect {
    /// A read or a dry run.
    Reads,
    /// A change, even if only to the audit log.
    Changes,
    /// The command uses no cluster, or creates its own.
    None,
}

impl Effect {
    /// Returns `Changes`, or `Reads` for a dry run.
    pub(super) fn unless(dry_run: bool) -> Self {
        if dry_run { Self::Reads } else { Self::Changes }
    }
}
