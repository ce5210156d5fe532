//! The messages shared by all plans that change one node.

use i18n::tr;
use serde::Serialize;

use crate::change::outcome::Outcome;
use crate::change::plan::Plan;

/// A plan that changes one node's role or address. The leader completes the change after the
/// command is committed.
pub(super) trait NodeChange: Serialize {
    /// Returns the node's number.
    fn node(&self) -> u64;

    /// Formats the plan for confirmation.
    fn facts(&self) -> String;

    /// Describes what follows once the command is committed.
    fn next_steps(&self) -> String;
}

impl<T: NodeChange> Plan for T {
    fn name(&self) -> String {
        tr!("node-numbered", node = self.node())
    }

    fn text(&self) -> String {
        self.facts()
    }

    fn inspect_command(&self) -> String {
        "quorumcall node list".into()
    }

    fn conflict_message(&self) -> Option<String> {
        Some(tr!("node-change-stale").into())
    }

    fn uncertainty(&self) -> String {
        tr!("node-change-outcome-unknown", node = self.node())
    }

    fn format_outcome(&self, outcome: &Outcome) -> String {
        let text = format!("{}: {}", self.name(), outcome.describe());
        if !outcome.is_done() {
            return format!("{text}\n");
        }
        format!("{text}; {}\n", self.next_steps())
    }
}
