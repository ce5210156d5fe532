//! `quorumcall customer unlink`.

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

/// Arguments of `quorumcall customer unlink`.
#[derive(Debug, Args)]
pub struct CustomerUnlinkArgs {
    /// Contact id.
    #[arg(value_name = "CONTACT", value_parser = parse_contact)]
    pub(super) contact: ContactId,
    #[command(flatten)]
    pub(super) consent: Consent,
}

#[derive(Debug, Serialize)]
struct UnlinkPlan {
    contact: String,
}

impl Plan for UnlinkPlan {
    fn name(&self) -> String {
        tr!("customer-unlink-plan", contact = self.contact)
    }

    fn text(&self) -> String {
        let effects = [tr!("customer-unlink-effect").to_owned()];
        format!("{}\n{}", self.name(), format_outline(&[], &effects))
    }

    fn inspect_command(&self) -> String {
        "quorumcall audit list".into()
    }
}

pub(super) fn unlink(
    flow: ChangeFlow<'_>,
    connection: &ClusterConnection,
    contact: &ContactId,
) -> Result<CommandOutput, Failure> {
    let command = ConversationCommand::UnlinkCustomer { contact: contact.clone() };
    let planned = PlannedCommand {
        failed_precondition: None,
        confirmation: Confirmation::YesOrNo(tr!("customer-unlink-confirm").into()),
        needs_reason: false,
        command: command.into(),
    };
    flow.send(connection, UnlinkPlan { contact: contact.to_string() }, planned)
}
