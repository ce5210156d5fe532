//! The command line, `quorumcall NOUN VERB`.
//!
//! Each noun has a module with its arguments, its requests to the cluster, and its human-readable
//! and JSON output.

mod agent;
mod alarm;
mod audit;
mod centre;
mod cluster;
mod command_effect;
mod command_line;
mod consent;
mod contact;
mod context;
mod customer;
mod drill;
mod effect;
mod find;
mod flow;
mod forecast;
mod identity;
mod length;
mod live;
mod membership;
mod node;
mod offer;
mod outcome;
mod part;
mod plan;
mod queue;
mod recording;
mod report;
mod site;
mod snapshot;
mod status;
mod token;
mod transfer;
mod upgrade;
mod webhook;

use clap::{Parser, Subcommand};

use crate::options::{Options, Output};

pub use agent::{AgentMoveArgs, AgentVerb};
pub(crate) use agent::{AgentRow, states};
pub use alarm::AlarmVerb;
pub(crate) use alarm::{UNSERVED_PREFIX, holder, unserved_message};
pub use audit::AuditVerb;
pub(crate) use audit::{Act, trail};
pub(crate) use centre::STANDARD_INPUT;
pub use centre::{ApplyArgs, DiffArgs};
pub use cluster::ClusterVerb;
pub(crate) use command_line::{quoted, shell_line, typed};
pub(crate) use consent::Ask;
pub use consent::Consent;
pub use contact::ContactVerb;
pub use context::ContextVerb;
pub use customer::CustomerVerb;
pub use drill::{DrillVerb, Watched};
pub(crate) use drill::{OFFER_GOALS_MS, detection_goal_ms, drill_report, last_drills};
pub use find::FindArgs;
pub(crate) use find::{Found, NO_RESULTS as NOTHING_FOUND, SearchHit, SearchHitKind};
pub(crate) use flow::{Flow, Proposal, Sent};
pub(crate) use forecast::{Forecast, preview_caveat};
pub use identity::IdentityVerb;
pub use node::NodeVerb;
pub(crate) use outcome::{Outcome, OutcomeError};
pub(crate) use queue::QueueRow;
pub use queue::QueueVerb;
pub use recording::RecordingVerb;
pub use report::ReportVerb;
pub use site::SiteVerb;
pub use snapshot::SnapshotVerb;
pub(crate) use status::{
    ANSWER_WITHIN, IslandRow, Islands, LinkRow, MergeRow, NodeRow, SiteRow, is_island_alarm,
    missing_majority,
};
pub use transfer::TransferLeaderArgs;
pub use upgrade::FinalizeUpgradeArgs;
pub use webhook::WebhookVerb;

/// A line of the command line that asks a cluster or keeps what is needed to ask one. The console takes
/// these, too.
#[derive(Debug, Parser)]
#[command(name = "quorumcall", version, arg_required_else_help = true)]
pub struct Cli {
    /// Whom to ask, and how to answer.
    #[command(flatten)]
    pub options: Options,
    /// What to do.
    #[command(subcommand)]
    pub command: Command,
}

/// What to do.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// The cluster as a whole.
    #[command(subcommand)]
    Cluster(ClusterVerb),
    /// Cities.
    #[command(subcommand)]
    Site(SiteVerb),
    /// Members of the cluster, one process each.
    #[command(subcommand)]
    Node(NodeVerb),
    /// Where contacts wait.
    #[command(subcommand)]
    Queue(QueueVerb),
    /// People who take contacts.
    #[command(subcommand)]
    Agent(AgentVerb),
    /// Calls, chats, e-mails, messages and callbacks.
    #[command(subcommand)]
    Contact(ContactVerb),
    /// Recorded conversations.
    #[command(subcommand)]
    Recording(RecordingVerb),
    /// Current alarms.
    #[command(subcommand)]
    Alarm(AlarmVerb),
    /// The audit trail: who changed what, and why.
    #[command(subcommand)]
    Audit(AuditVerb),
    /// Finds contacts, agents, queues, cities and codes by what somebody remembers of them.
    Find(FindArgs),
    /// Reports by queue, agent and city, and the contacts behind them.
    #[command(subcommand)]
    Report(ReportVerb),
    /// Records of a customer: show, export, erase.
    #[command(subcommand)]
    Customer(CustomerVerb),
    /// Backups: the whole cluster in one file.
    #[command(subcommand)]
    Snapshot(SnapshotVerb),
    /// Certificates, keys and passwords of people and programs.
    #[command(subcommand)]
    Identity(IdentityVerb),
    /// Events sent to your programs over HTTP.
    #[command(subcommand)]
    Webhook(WebhookVerb),
    /// Drills: rehearse the loss of a city.
    #[command(subcommand)]
    Drill(DrillVerb),
    /// Clusters by name, each with your identity and its nodes.
    #[command(subcommand)]
    Context(ContextVerb),
    /// Changes the contact centre to match a file, after showing the changes.
    ///
    /// What the file does not name is left alone, unless --prune is given. On a terminal you are
    /// asked before anything changes; elsewhere --yes is needed.
    Apply(ApplyArgs),
    /// Shows what `apply` would change, and changes nothing.
    Diff(DiffArgs),
}

impl Cli {
    /// Returns whether the command does not support the requested output format.
    pub(crate) fn is_output_unsupported(&self) -> bool {
        let has_markdown =
            matches!(self.command, Command::Drill(DrillVerb::Show(_) | DrillVerb::Run(_)));
        self.options.output == Output::Markdown && !has_markdown
    }
}

#[cfg(test)]
mod tests;
