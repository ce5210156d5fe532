//! `quorumcall recording abandon`: lets the removal of a node finish without its recordings.

use acd::features::holders::HolderCommand;
use acd::ids::NodeId;
use clap::Args;
use i18n::tr;
use serde::Serialize;

use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand};
use crate::change::plan::{Plan, format_outline};
use crate::change::preview::Preview;
use crate::connection::ClusterConnection;
use crate::failure::client_error::predicted_rejection;
use crate::failure::{CommandOutput, Failure};

/// Arguments of `quorumcall recording abandon`.
#[derive(Debug, Args)]
pub struct RecordingAbandonArgs {
    /// A node whose removal waits for its recordings.
    #[arg(value_name = "NODE")]
    pub(super) holder: u64,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub(super) consent: Consent,
}

#[derive(Debug, Serialize)]
struct AbandonmentPlan {
    node: u64,
}

impl Plan for AbandonmentPlan {
    fn name(&self) -> String {
        tr!("recording-abandon-name", node = self.node)
    }

    fn text(&self) -> String {
        let effects = [tr!("recording-abandon-effect").to_owned()];
        let warning = tr!("plan-irreversible-emphatic");
        format!("{}\n{}{warning}\n", self.name(), format_outline(&[], &effects))
    }

    fn inspect_command(&self) -> String {
        "quorumcall node list".into()
    }
}

pub(super) fn run(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    node: u64,
) -> Result<CommandOutput, Failure> {
    let command = HolderCommand::Abandon { node: NodeId(node) }.into();
    let preview = Preview::request(connection, [&command]);
    let planned = PlannedCommand {
        failed_precondition: preview.and_then(|it| it.rejection_of(0).map(predicted_rejection)),
        confirmation: Confirmation::YesOrNo(tr!("recording-abandon-confirm").into()),
        needs_reason: true,
        command,
    };
    flow.send(connection, AbandonmentPlan { node }, planned)
}
