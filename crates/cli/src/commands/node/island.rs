//! `quorumcall node island`: manually starts, ends or forbids island mode, which gateways otherwise
//! control automatically.

use std::io::Write;

use clap::{Args, Subcommand};
use client::{CURRENT_MS_MAX, ClientError};
use i18n::{localise_received, tr};
use proto::api::v1 as api;
use serde::Serialize;
use tonic::Code;

use super::unknown_node;
use crate::change::consent::{Confirmation, Consent, no_reason};
use crate::change::flow::{ChangeFlow, Proposal};
use crate::change::outcome::Outcome;
use crate::change::plan::{Precondition, format_outline};
use crate::connection::ClusterConnection;
use crate::connection::island::QUERY_TIMEOUT;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::noun::Effect;
use crate::options::Options;
use crate::output::{Printable, duration, print};
use crate::status::{IslandRow, format_node};
use crate::terminal::Terminal;
use crate::text::sanitise;

/// Island mode subcommands.
#[derive(Debug, Subcommand)]
pub enum IslandVerb {
    /// Start island mode now at a site without a quorum, so that it serves its own callers.
    ///
    /// The site's gateways start island mode automatically after the delay set by `island` in
    /// centre.toml.
    #[command(visible_alias = "start")]
    Begin(IslandArgs),
    /// End island mode: the site waits for a quorum, then merges its data into the cluster.
    ///
    /// The site's gateways do not start island mode again until the node has regained a quorum.
    #[command(visible_alias = "stop")]
    End(IslandArgs),
    /// Forbid island mode at a site without a quorum, ending it if it is active.
    ///
    /// Island mode stays forbidden until the node regains a quorum.
    Forbid(IslandArgs),
}

/// Arguments of `quorumcall node island`.
#[derive(Debug, Args)]
pub struct IslandArgs {
    /// Node that runs island mode. Default: the first eligible node to respond.
    #[arg(value_name = "NODE")]
    pub node: Option<u64>,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// The plan for starting or ending an island on a node.
#[derive(Clone, Debug, Serialize)]
struct IslandPlan {
    node: u64,
    site: String,
    /// `true` when starting the island, `false` when ending it.
    begins: bool,
    /// Whether to forbid island mode even if it has not started.
    #[serde(skip)]
    forbids: bool,
    /// The time since the node last confirmed a quorum. `None` if it has not done so since it
    /// started.
    heard_ms: Option<u64>,
    /// The node's current island, if any.
    island: Option<IslandRow>,
    /// Why the node would reject a gateway's request for an island. Empty if it would accept.
    #[serde(skip)]
    refuses: String,
    #[serde(skip)]
    endpoint: String,
}

/// The plan and its outcome.
#[derive(Debug, Serialize)]
struct IslandReport {
    plan: IslandPlan,
    outcome: Outcome,
    /// The island after the command. `None` if nothing was done.
    island: Option<IslandRow>,
}

impl IslandVerb {
    pub(super) fn effect(&self) -> Effect {
        Effect::for_dry_run(self.args().consent.dry_run)
    }

    fn args(&self) -> &IslandArgs {
        match self {
            Self::Begin(args) | Self::End(args) | Self::Forbid(args) => args,
        }
    }

    pub(super) fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let is_start = matches!(self, Self::Begin(_));
        let IslandArgs { node, consent } = self.args();
        let conversation = ClusterConnection::open(&options.for_members())?;
        let nodes = conversation.request(|client| async move {
            Ok::<_, Failure>(client.islands(QUERY_TIMEOUT).await)
        })?;
        let forbids = matches!(self, Self::Forbid(_));
        let plan = IslandPlan { forbids, ..IslandPlan::choose(nodes, is_start, *node)? };
        let is_met =
            is_start && plan.island.as_ref().is_some_and(|island| island.state == "serves");
        if is_met {
            let island = plan.island.clone();
            let report = IslandReport { plan, outcome: Outcome::unchanged(), island };
            return print(&report, options.output).map(CommandOutput::from);
        }
        let proposal = Proposal {
            text: plan.text(),
            failed_precondition: plan.failed_precondition(),
            confirmation: plan.confirmation(),
            needs_reason: true,
            report: IslandReport { plan, outcome: Outcome::planned(), island: None },
        };
        let flow = ChangeFlow { options, consent, terminal, out };
        flow.execute(proposal, |report, reason, _| {
            let reason = reason.ok_or_else(no_reason)?;
            let IslandPlan { node, endpoint, island, .. } = &report.plan;
            let island = island.as_ref().filter(|_| !report.plan.is_preemptive());
            let (why, epoch) = (Some(reason.as_str()), island.map(|existing| existing.number));
            let done = conversation.request(|client| async move {
                let done = match epoch {
                    Some(epoch) if !is_start => client.end_island(endpoint, epoch, why).await,
                    _ => client.begin_island(endpoint, why).await,
                };
                match done.map_err(refused)? {
                    // Only an ended island blocks the next one: the end is persisted and reaches
                    // the audit log.
                    api::IslandStatus { island: Some(started), .. }
                        if forbids && epoch.is_none() =>
                    {
                        client
                            .end_island(endpoint, started.epoch, why)
                            .await
                            .map_err(incomplete_forbid_failure)
                    }
                    done => Ok(done),
                }
            })?;
            (report.outcome, report.island) = (Outcome::done_by_node(), IslandRow::of(*node, done));
            Ok(None)
        })
    }
}

/// Converts an error, passing on the node's own message if a precondition failed.
fn refused(error: ClientError) -> Failure {
    match error {
        ClientError::Failed { code: Code::FailedPrecondition, message } => Failure::new(
            ErrorCode::Precondition,
            tr!("error-nothing-changed"),
            localise_received(&sanitise(&message)).into_owned(),
            tr!("remedy-check-cluster-status"),
        ),
        error => error.into(),
    }
}

/// Returns the error for when forbidding island mode started an island but could not end it.
fn incomplete_forbid_failure(error: ClientError) -> Failure {
    let Failure { code, why, .. } = error.into();
    Failure::new(code, tr!("island-may-be-active"), why, tr!("remedy-run-again"))
}

impl IslandPlan {
    /// Plans the change for the node `requested_node`. If `None`, prefers a node that has an
    /// island, then one without a quorum that would start an island.
    fn choose(
        nodes: Vec<(String, api::GetIslandResponse)>,
        is_start: bool,
        requested_node: Option<u64>,
    ) -> Result<Self, Failure> {
        let plans = nodes.into_iter().map(|(endpoint, response)| {
            let api::GetIslandResponse { node, site, heard_ms, refuses, island, .. } = response;
            let island = island.and_then(|status| IslandRow::of(node, status));
            Self {
                node,
                site,
                begins: is_start,
                forbids: false,
                heard_ms,
                island,
                refuses,
                endpoint,
            }
        });
        let plans = plans.filter(|plan| requested_node.is_none_or(|node| plan.node == node));
        let plans: Vec<_> = plans.collect();
        if !is_start && plans.iter().filter(|plan| plan.island.is_some()).count() > 1 {
            return Err(Failure::new(
                ErrorCode::Precondition,
                tr!("error-nothing-changed"),
                tr!("island-ambiguous"),
                tr!("island-ambiguous-remedy"),
            ));
        }
        let order =
            |plan: &Self| (plan.island.is_none(), plan.has_quorum(), !plan.refuses.is_empty());
        plans.into_iter().min_by_key(order).ok_or_else(|| match requested_node {
            Some(node) => unknown_node(node),
            None => Failure::new(
                ErrorCode::Unavailable,
                tr!("island-status-unavailable"),
                tr!("island-status-unavailable-cause"),
                tr!("island-status-unavailable-remedy"),
            ),
        })
    }

    fn has_quorum(&self) -> bool {
        self.heard_ms.is_some_and(|ago| ago <= CURRENT_MS_MAX)
    }

    /// Returns whether the plan forbids an island that is not serving yet.
    fn is_preemptive(&self) -> bool {
        self.forbids && self.island.as_ref().is_none_or(|island| island.state != "serves")
    }

    fn name(&self) -> String {
        format_node(self.node, Some(&self.site))
    }

    fn precondition(&self) -> Precondition {
        let node = self.name();
        if !self.begins && !self.is_preemptive() {
            return match &self.island {
                Some(island) => Precondition { holds: true, text: island.describe() },
                None => Precondition { holds: false, text: tr!("island-check-not-active", node) },
            };
        }
        let text = match self.heard_ms {
            _ if self.has_quorum() => tr!("island-check-has-quorum", node),
            Some(ago) => {
                tr!("island-check-no-quorum-for", node, time = duration(ago))
            }
            None => tr!("island-check-no-quorum-since-start", node),
        };
        Precondition { holds: !self.has_quorum(), text }
    }

    fn failed_precondition(&self) -> Option<Failure> {
        let Precondition { holds, text } = self.precondition();
        (!holds).then(|| {
            Failure::new(
                ErrorCode::Precondition,
                tr!("error-nothing-changed"),
                sanitise(&text).into_owned(),
                tr!("remedy-check-cluster-status"),
            )
        })
    }

    fn confirmation(&self) -> Confirmation {
        let site = self.site.clone();
        match self.begins {
            true => Confirmation::YesOrNo(tr!("island-begin-confirm", site)),
            false if self.forbids => {
                Confirmation::Name { name: site, action: tr!("island-forbid-confirm-action") }
            }
            false => Confirmation::Name { name: site, action: tr!("island-end-confirm-action") },
        }
    }

    fn consequences(&self) -> Vec<String> {
        if self.begins {
            let mut all = vec![
                tr!("island-effect-calls").into(),
                tr!("island-effect-calls-only").into(),
                tr!("island-effect-merge-later").into(),
            ];
            if !self.refuses.is_empty() {
                let why = localise_received(&self.refuses);
                all.push(tr!("island-effect-not-automatic", why));
            }
            return all;
        }
        let then = match self.has_quorum() {
            true => tr!("island-effect-merge-now"),
            false => tr!("island-effect-unserved"),
        };
        vec![tr!("plan-conversations-continue").into(), then.into()]
    }

    fn text(&self) -> String {
        let (site, node) = (&self.site, self.node);
        let title = match self.begins {
            true => tr!("island-begin-plan-title", site, node),
            false if self.forbids => tr!("island-forbid-plan-title", site),
            false => tr!("island-end-plan-title", site),
        };
        let (preconditions, consequences) = ([self.precondition()], self.consequences());
        format!("{}\n{}", sanitise(&title), format_outline(&preconditions, &consequences))
    }
}

impl Printable for IslandReport {
    fn table(&self) -> String {
        let text = self.island.as_ref().map(|island| sanitise(&island.describe()).into_owned());
        format!("{}\n", text.unwrap_or_else(|| tr!("error-nothing-changed").into()))
    }
}
