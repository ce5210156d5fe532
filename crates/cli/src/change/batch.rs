//! Sends one command per agent, all under a single audit action.
//!
//! The commands are independent: if one is rejected because the agent changed in the meantime, the
//! others still run. If an outcome is unknown or no node responds, the remaining commands are not
//! attempted.

use acd::command::Command;
use acd::text::Label;
use client::{Client, ClientError};
use futures::future::join_all;
use i18n::tr;

use super::flow::SentCommand;
use crate::failure::{ErrorCode, Failure};
use crate::terminal::Terminal;

/// The maximum number of concurrent commands.
const IN_FLIGHT_MAX: usize = 16;

/// Sends the commands in concurrent batches and returns each outcome, or `None` for commands not
/// attempted.
pub(crate) async fn send_each(
    client: &Client,
    commands: &[Command],
    reason: Option<&Label>,
    terminal: &mut dyn Terminal,
) -> Vec<Option<SentCommand>> {
    let client = client.clone().for_one_act();
    let mut all = Vec::with_capacity(commands.len());
    for some in commands.chunks(IN_FLIGHT_MAX) {
        let sent =
            some.iter().map(|command| SentCommand::send_concurrent(&client, command, reason));
        let sent = join_all(sent).await;
        let can_continue =
            |sent: &SentCommand| matches!(sent.reply, Ok(_) | Err(ClientError::Refused { .. }));
        let stops = !sent.iter().all(can_continue);
        all.extend(sent.into_iter().map(Some));
        terminal.progress(all.len(), commands.len());
        if stops {
            break;
        }
    }
    all.resize_with(commands.len(), || None);
    all
}

/// Returns the failure to report if any command failed.
///
/// `agents` is in the same order as `sent`. `past_participle` describes the change, such as
/// `moved`.
pub(crate) fn failure_of(
    agents: &[&str],
    sent: &[Option<SentCommand>],
    past_participle: &str,
) -> Option<Failure> {
    let errors = agents.iter().zip(sent).filter_map(|(agent, sent)| {
        let sent = sent.as_ref()?;
        Some((agent, sent, sent.reply.as_ref().err()?))
    });
    let errors: Vec<_> = errors.collect();
    let is_unknown = |error: &ClientError| matches!(error, ClientError::Unknown { .. });
    let worst = errors.iter().find(|(_, _, error)| is_unknown(error));
    let (agent, sent, error) = worst.or(errors.first())?;
    let failure = Failure::from_error(error);
    if failure.code == ErrorCode::OutcomeUnknown {
        let whether = tr!("agent-change-outcome-unknown", agent, done = past_participle);
        let hint = format!("`quorumcall agent show {agent}`");
        return Some(failure.with_unknown_outcome(&whether, &hint, sent.request));
    }
    let what = match errors.len() {
        1 => tr!("agent-change-failed", agent, done = past_participle),
        all => tr!("agent-change-failed-many", agent, others = all - 1, done = past_participle),
    };
    let remedy = match failure.code {
        ErrorCode::StalePlan => tr!("agent-change-stale-remedy").into(),
        _ => failure.remedy,
    };
    Some(Failure { what, remedy, ..failure })
}
