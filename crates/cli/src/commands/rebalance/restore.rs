//! `quorumcall rebalance restore`: ends a temporary change of routing.

use std::io;

use acd::command::Command;
use acd::features::workforce::WorkforceCommand;
use acd::ids::QueueId;
use i18n::tr;
use serde::Serialize;

use crate::change::batch::send_each;
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal};
use crate::change::outcome::Outcome;
use crate::change::plan::format_outline;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::Options;
use crate::output::Printable;
use crate::terminal::Terminal;

#[derive(Debug, Serialize)]
struct RestorePlan {
    queue: String,
    outcome: Outcome,
}

impl Printable for RestorePlan {
    fn table(&self) -> String {
        let action = tr!("rebalance-option-restore", queue = self.queue);
        format!("{action}: {}\n", self.outcome.describe())
    }
}

pub(super) fn run(
    options: &Options,
    connection: &ClusterConnection,
    (queue, consent): (&QueueId, &Consent),
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let commands = [Command::from(WorkforceCommand::RestoreRouting { queue: queue.clone() })];
    let plan = RestorePlan { queue: queue.to_string(), outcome: Outcome::planned() };
    let option = tr!("rebalance-option-restore", queue = plan.queue);
    let proposal = Proposal {
        text: format_outline(&[], &[tr!("rebalance-plan-restore", queue = plan.queue)]),
        failed_precondition: None,
        confirmation: Confirmation::YesOrNo(tr!("rebalance-confirm", option)),
        needs_reason: false,
        report: plan,
    };
    let flow = ChangeFlow { options, consent, terminal, out: &mut io::sink() };
    flow.execute(proposal, |plan, reason, terminal| {
        let sent = connection.request(|client| async move {
            Ok::<_, Failure>(send_each(&client, &commands, reason.as_ref(), terminal).await)
        })?;
        let sent = sent.iter().flatten().next();
        plan.outcome = sent.map_or_else(Outcome::skipped, |it| it.outcome());
        Ok(sent.and_then(|it| it.reply.as_ref().err()).map(Failure::from_error))
    })
}
