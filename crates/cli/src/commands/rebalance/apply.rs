//! Plans, confirms and applies one rebalancing option.

use std::io;

use acd::codec::command_from_stored;
use acd::time::Millis;
use client::rebalancing::RebalancingOption;
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use super::wording::{donor_costs, level_with_range, title, verdict};
use crate::change::batch::{failure_of, send_each};
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal};
use crate::change::outcome::Outcome;
use crate::change::plan::format_outline;
use crate::change::preview::{Preview, preview_caveat};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::Options;
use crate::output::{Printable, Table, duration, estimate, left, right};
use crate::terminal::Terminal;
use crate::text::sanitise;

/// The most agents that a plan names.
const AGENTS_NAMED_MAX: usize = 12;

#[derive(Debug, Serialize)]
struct RebalancingPlan {
    #[serde(flatten)]
    option: RebalancingOption,
    horizon_ms: u64,
    /// The duration of a move or a temporary change of routing. `None` for other actions.
    for_ms: Option<u64>,
    /// The outcome of each command, in the order of the agents.
    outcomes: Vec<Outcome>,
    /// Warnings of the single points of failure that the option creates. `None` without a preview.
    warnings: Option<Vec<String>>,
    /// A predicted rejection, or that no preview is available.
    #[serde(skip)]
    caveat: Option<String>,
}

impl RebalancingPlan {
    fn text(&self) -> String {
        let option = &self.option;
        let mut table = Table::new([left("QUEUE"), right("AGENTS"), right("PREDICTED")]);
        for effect in &option.effects {
            let after = level_with_range(effect.after, effect.after_range);
            table.row([
                effect.queue.clone(),
                format!("{} → {}", effect.agents_before, effect.agents_after),
                format!("{} → {after}", estimate(effect.before)),
            ]);
        }
        let mut named = option.agents[..option.agents.len().min(AGENTS_NAMED_MAX)].join(", ");
        if option.agents.len() > AGENTS_NAMED_MAX {
            named += ", …";
        }
        let (horizon, verdict) = (duration(self.horizon_ms), verdict(option));
        let mut consequences = vec![tr!("rebalance-plan-verdict", horizon, verdict)];
        for donor in option.effects.iter().skip(1) {
            let costs = donor_costs(donor).join(", ");
            consequences.extend((!costs.is_empty()).then(|| format!("{}: {costs}", donor.queue)));
        }
        consequences.push(match self.for_ms {
            Some(ms) if option.agents.is_empty() => {
                tr!("rebalance-plan-temporary-routing", length = duration(ms), queue = option.queue)
            }
            None if option.agents.is_empty() => tr!("rebalance-plan-configuration").to_owned(),
            Some(ms) => tr!("rebalance-plan-move", agents = named, length = duration(ms)),
            None => tr!("rebalance-plan-return", agents = named),
        });
        consequences.extend(self.warnings.iter().flatten().chain(&self.caveat).cloned());
        format!("{}\n{}", table.text(""), format_outline(&[], &consequences))
    }
}

impl Printable for RebalancingPlan {
    fn table(&self) -> String {
        let outcome = self.outcomes.iter().find(|it| !it.is_done()).or(self.outcomes.first());
        let outcome = outcome.map(Outcome::describe).unwrap_or_default();
        format!("{}: {outcome}\n", sanitise(&title(&self.option)))
    }
}

/// The confirmation and the context of an option that is to be applied.
pub(super) struct Application<'a> {
    pub options: &'a Options,
    pub connection: &'a ClusterConnection,
    pub consent: &'a Consent,
    pub length: Millis,
    pub horizon_ms: u64,
}

impl Application<'_> {
    pub(super) fn run(
        self,
        wire: api::RebalancingOption,
        terminal: &mut dyn Terminal,
    ) -> Result<CommandOutput, Failure> {
        let Self { options, connection, consent, length, horizon_ms } = self;
        let option = RebalancingOption::from(&wire);
        let commands =
            wire.commands.into_iter().map(command_from_stored).collect::<Result<Vec<_>, _>>();
        let commands = commands.map_err(|why| Failure::unexpected_response(why.to_string()))?;
        let for_ms = option.duration_ms.or((option.action == "move").then_some(length.0));
        let question = tr!("rebalance-confirm", option = title(&option));
        let preview = Preview::request(connection, &commands);
        let warnings = preview.as_ref().map(|it| it.describe_weaknesses().collect());
        let (caveat, outcomes) = (preview_caveat(preview.as_ref()), Vec::new());
        let plan = RebalancingPlan { option, horizon_ms, for_ms, outcomes, warnings, caveat };
        let proposal = Proposal {
            text: plan.text(),
            failed_precondition: None,
            confirmation: Confirmation::YesOrNo(question).unless_rejected(preview.as_ref()),
            needs_reason: true,
            report: plan,
        };
        let flow = ChangeFlow { options, consent, terminal, out: &mut io::sink() };
        flow.execute(proposal, |plan, reason, terminal| {
            let sent = connection.request(|client| async move {
                Ok::<_, Failure>(send_each(&client, &commands, reason.as_ref(), terminal).await)
            })?;
            let agents: Vec<_> = plan.option.agents.iter().map(String::as_str).collect();
            let failure = match agents.is_empty() {
                true => sent
                    .iter()
                    .flatten()
                    .find_map(|it| it.reply.as_ref().err())
                    .map(Failure::from_error),
                false => failure_of(&agents, &sent, tr!("word-moved")),
            };
            let outcomes = sent
                .iter()
                .map(|sent| sent.as_ref().map_or_else(Outcome::skipped, |it| it.outcome()));
            plan.outcomes = outcomes.collect();
            Ok(failure)
        })
    }
}
