//! `quorumcall rebalance`: recommendations that the node checks with the production router.

mod apply;
mod report;
mod restore;
pub mod wording;

use std::io::Write;

use acd::ids::{AgentId, QueueId};
use acd::time::Millis;
use clap::{Args, Subcommand};
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::rebalancing_action::Kind;

use self::apply::Application;
use self::report::{MoveHistory, RebalancingReport};
use crate::change::consent::Consent;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::noun::{Effect, Noun};
use crate::options::Options;
use crate::options::values::{parse_agent, parse_duration, parse_queue};
use crate::output::{Freshness, print};
use crate::terminal::Terminal;

/// Arguments of `quorumcall rebalance`.
#[derive(Debug, Args)]
pub struct RebalanceArgs {
    /// Recommend actions for this queue instead of the worst one.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
    queue: Option<QueueId>,
    #[command(subcommand)]
    verb: Option<RebalanceVerb>,
}

#[derive(Debug, Subcommand)]
enum RebalanceVerb {
    /// Apply the best recommendation, or the option with the given number.
    Apply {
        /// Number of the option in `quorumcall rebalance`.
        #[arg(value_name = "N", value_parser = clap::value_parser!(u8).range(1..))]
        number: Option<u8>,
        /// Recommend actions for this queue instead of the worst one.
        #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
        queue: Option<QueueId>,
        #[command(flatten)]
        length: Length,
        #[command(flatten)]
        consent: Consent,
    },
    /// Move agents to a queue temporarily, after predicting the effect.
    Move {
        #[command(flatten)]
        who: AgentsArgs,
        #[command(flatten)]
        length: Length,
        #[command(flatten)]
        consent: Consent,
    },
    /// End agents' temporary moves, after predicting the effect.
    Return {
        #[command(flatten)]
        who: AgentsArgs,
        #[command(flatten)]
        consent: Consent,
    },
    /// Offer a queue's contacts to all sites immediately, after predicting the effect.
    Widen {
        /// Queue that needs capacity.
        #[arg(value_parser = parse_queue)]
        queue: QueueId,
        #[command(flatten)]
        expiry: Expiry,
        #[command(flatten)]
        consent: Consent,
    },
    /// Let another queue's agents take a queue's waiting contacts, after predicting the effect.
    Overflow {
        /// Queue that needs capacity.
        #[arg(value_parser = parse_queue)]
        queue: QueueId,
        /// Queue whose agents help.
        #[arg(value_parser = parse_queue)]
        helper: QueueId,
        #[command(flatten)]
        expiry: Expiry,
        #[command(flatten)]
        consent: Consent,
    },
    /// End a temporary change of a queue's routing.
    Restore {
        /// Queue whose routing was changed.
        #[arg(value_parser = parse_queue)]
        queue: QueueId,
        #[command(flatten)]
        consent: Consent,
    },
    /// List the latest automatic moves, with their predictions and outcomes.
    History,
}

#[derive(Debug, Args)]
struct AgentsArgs {
    /// Queue that needs capacity, and that the agents join.
    #[arg(value_parser = parse_queue)]
    queue: QueueId,
    /// Agents to move or return.
    #[arg(value_name = "AGENT", value_parser = parse_agent, required = true)]
    agents: Vec<AgentId>,
}

#[derive(Debug, Args)]
struct Length {
    /// How long the move or the change of routing lasts.
    #[arg(long = "for", value_name = "DURATION", value_parser = parse_duration, default_value = "1h")]
    length: Millis,
}

#[derive(Debug, Args)]
struct Expiry {
    /// Restore the routing after this time. Default: the change lasts until it is undone, or until
    /// the next `quorumcall apply`.
    #[arg(long = "for", value_name = "DURATION", value_parser = parse_duration)]
    length: Option<Millis>,
}

impl RebalanceVerb {
    fn consent(&self) -> Option<&Consent> {
        match self {
            Self::Apply { consent, .. }
            | Self::Move { consent, .. }
            | Self::Return { consent, .. }
            | Self::Widen { consent, .. }
            | Self::Overflow { consent, .. }
            | Self::Restore { consent, .. } => Some(consent),
            Self::History => None,
        }
    }

    /// Returns the action that the command line spells out, if it does.
    fn action(&self) -> Option<api::RebalancingAction> {
        let (kind, queue, agents, helper) = match self {
            Self::Move { who, .. } => (Kind::Move, &who.queue, &who.agents[..], ""),
            Self::Return { who, .. } => (Kind::Return, &who.queue, &who.agents[..], ""),
            Self::Widen { queue, .. } => (Kind::Widen, queue, &[][..], ""),
            Self::Overflow { queue, helper, .. } => {
                (Kind::Overflow, queue, &[][..], helper.as_str())
            }
            Self::Apply { .. } | Self::Restore { .. } | Self::History => return None,
        };
        Some(api::RebalancingAction {
            kind: kind.into(),
            queue: queue.to_string(),
            agents: agents.iter().map(ToString::to_string).collect(),
            helper: helper.to_owned(),
            site: String::new(),
        })
    }
}

impl Noun for RebalanceArgs {
    fn effect(&self) -> Effect {
        let consent = self.verb.as_ref().and_then(RebalanceVerb::consent);
        consent.map_or(Effect::Read, |consent| Effect::for_dry_run(consent.dry_run))
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        _: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let connection = &ClusterConnection::open(options)?;
        let expiry = match &self.verb {
            Some(RebalanceVerb::Restore { queue, consent }) => {
                return restore::run(options, connection, (queue, consent), terminal);
            }
            Some(RebalanceVerb::Widen { expiry, .. } | RebalanceVerb::Overflow { expiry, .. }) => {
                expiry.length
            }
            _ => None,
        };
        let (number, queue, length) = match &self.verb {
            Some(RebalanceVerb::Apply { number, queue, length, .. }) => {
                (*number, queue.as_ref(), length.length)
            }
            Some(RebalanceVerb::Move { length, .. }) => (None, None, length.length),
            _ => (None, None, expiry.unwrap_or(Millis::ZERO)),
        };
        let action = self.verb.as_ref().and_then(RebalanceVerb::action);
        let (queue, is_explicit) =
            (queue.or(self.queue.as_ref()).map(ToString::to_string), action.is_some());
        let moves_only = matches!(self.verb, Some(RebalanceVerb::History));
        let (duration_ms, temporary) = (length.0, !is_explicit || expiry.is_some());
        let request =
            api::GetRebalancingRequest { action, queue, duration_ms, moves_only, temporary };
        let response = connection.read(request)?;
        let (rebalancing, freshness) = ((&response).into(), Freshness::of(response.freshness)?);
        let report = RebalancingReport { freshness, rebalancing };
        let Some(verb) = &self.verb else {
            return print(&report, options.output).map(CommandOutput::from);
        };
        let Some(consent) = verb.consent() else {
            let moves = response.moves.into_iter().map(Into::into).collect();
            return print(&MoveHistory { freshness: report.freshness, moves }, options.output)
                .map(CommandOutput::from);
        };
        let at = usize::from(number.unwrap_or(1)) - 1;
        let is_wanted = is_explicit
            || number.is_some()
            || report.rebalancing.options.first().is_some_and(|best| best.recommended);
        let option =
            response.options.into_iter().nth(at).filter(|_| is_wanted).ok_or_else(|| {
                let (what, why) = (tr!("error-nothing-changed"), tr!("rebalance-no-option"));
                Failure::new(ErrorCode::Precondition, what, why, tr!("rebalance-no-option-remedy"))
            })?;
        if expiry.is_some() && option.duration_ms.is_none() {
            let (what, why) = (tr!("error-nothing-changed"), tr!("rebalance-cannot-expire"));
            let remedy = tr!("rebalance-cannot-expire-remedy");
            return Err(Failure::new(ErrorCode::Precondition, what, why, remedy));
        }
        Application { options, connection, consent, length, horizon_ms: response.horizon_ms }
            .run(option, terminal)
    }
}
