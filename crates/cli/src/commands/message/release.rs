//! `quorumcall message release`.

use acd::features::conversations::ConversationCommand;
use acd::ids::ContactId;
use clap::Args;
use i18n::tr;
use serde::Serialize;

use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand};
use crate::change::plan::{Plan, format_outline};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::values::parse_contact;

/// Arguments of `quorumcall message release`.
#[derive(Debug, Args)]
pub struct MessageReleaseArgs {
    /// Contact id.
    #[arg(value_name = "CONTACT", value_parser = parse_contact)]
    pub(super) contact: ContactId,
    #[command(flatten)]
    pub(super) consent: Consent,
}

#[derive(Debug, Serialize)]
struct ReleasePlan {
    contact: String,
}

impl Plan for ReleasePlan {
    fn name(&self) -> String {
        tr!("message-release-plan", contact = self.contact)
    }

    fn text(&self) -> String {
        let effects = [tr!("message-release-effect").to_owned()];
        format!("{}\n{}", self.name(), format_outline(&[], &effects))
    }

    fn inspect_command(&self) -> String {
        format!("quorumcall message list {}", self.contact)
    }
}

pub(super) fn release(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    contact: &ContactId,
) -> Result<CommandOutput, Failure> {
    let command =
        ConversationCommand::Release { contact: contact.clone(), origin: None, content: None };
    let planned = PlannedCommand {
        failed_precondition: None,
        confirmation: Confirmation::YesOrNo(tr!("message-release-confirm").into()),
        needs_reason: false,
        command: command.into(),
    };
    flow.send(connection, ReleasePlan { contact: contact.to_string() }, planned)
}
