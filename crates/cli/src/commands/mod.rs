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
mod identity;
mod length;
mod live;
mod membership;
mod node;
mod offer;
mod outcome;
mod output_file;
mod plan;
mod preview;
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
pub(crate) use agent::{AgentRow, state_keywords};
pub use alarm::AlarmVerb;
pub(crate) use alarm::{UNSERVED_PREFIX, acknowledged_text, unserved_message};
pub use audit::AuditVerb;
pub(crate) use audit::{AuditRow, recent_entries};
pub(crate) use centre::STANDARD_INPUT;
pub use centre::{ApplyArgs, DiffArgs};
pub use cluster::ClusterVerb;
pub(crate) use command_line::{shell_join, shell_line, shell_quote};
pub(crate) use consent::Confirmation;
pub use consent::Consent;
pub use contact::ContactVerb;
pub use context::ContextVerb;
pub use customer::CustomerVerb;
pub use drill::{DrillObservation, DrillVerb};
pub(crate) use drill::{OFFER_GOALS_MS, detection_goal_ms, drill_report, last_drills};
pub use find::FindArgs;
pub(crate) use find::{FindOutput, NO_RESULTS as NOTHING_FOUND, SearchHit, SearchHitKind};
pub(crate) use flow::{ChangeFlow, Proposal, SentCommand};
pub use identity::IdentityVerb;
pub use node::NodeVerb;
pub(crate) use outcome::{Outcome, OutcomeError};
pub(crate) use preview::{Preview, preview_caveat};
pub(crate) use queue::QueueRow;
pub use queue::QueueVerb;
pub use recording::RecordingVerb;
pub use report::ReportVerb;
pub use site::SiteVerb;
pub use snapshot::SnapshotVerb;
pub(crate) use status::{
    IslandRow, Islands, LinkRow, MergeRow, NodeRow, QUERY_TIMEOUT, SiteRow, is_island_alarm,
    quorum_shortfall,
};
pub use transfer::TransferLeaderArgs;
pub use upgrade::FinalizeUpgradeArgs;
pub use webhook::WebhookVerb;

/// Client commands, which query a cluster or manage connection settings. The console accepts them
/// too.
#[derive(Debug, Parser)]
#[command(name = "quorumcall", version, arg_required_else_help = true)]
pub struct Cli {
    /// Connection and output options.
    #[command(flatten)]
    pub options: Options,
    /// Subcommand to run.
    #[command(subcommand)]
    pub command: Command,
}

/// Subcommand to run.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Manage the cluster.
    #[command(subcommand)]
    Cluster(ClusterVerb),
    /// Manage sites.
    #[command(subcommand)]
    Site(SiteVerb),
    /// Manage cluster nodes.
    #[command(subcommand)]
    Node(NodeVerb),
    /// Manage queues.
    #[command(subcommand)]
    Queue(QueueVerb),
    /// Manage agents.
    #[command(subcommand)]
    Agent(AgentVerb),
    /// Manage calls, chats, e-mails, messages and callbacks.
    #[command(subcommand)]
    Contact(ContactVerb),
    /// Access call recordings.
    #[command(subcommand)]
    Recording(RecordingVerb),
    /// List, acknowledge and shelve alarms.
    #[command(subcommand)]
    Alarm(AlarmVerb),
    /// Inspect and export the audit log, and undo changes.
    #[command(subcommand)]
    Audit(AuditVerb),
    /// Search contacts, agents, queues, sites and codes by number, name or time.
    Find(FindArgs),
    /// Run reports by queue, agent or site, and list the underlying contacts.
    #[command(subcommand)]
    Report(ReportVerb),
    /// Show, export or erase a customer's records.
    #[command(subcommand)]
    Customer(CustomerVerb),
    /// Manage single-file backups of the cluster.
    #[command(subcommand)]
    Snapshot(SnapshotVerb),
    /// Manage certificates, keys and passwords of users and clients.
    #[command(subcommand)]
    Identity(IdentityVerb),
    /// Manage webhooks, which deliver events over HTTP.
    #[command(subcommand)]
    Webhook(WebhookVerb),
    /// Run and review site failure drills.
    #[command(subcommand)]
    Drill(DrillVerb),
    /// Manage contexts: named clusters with their identity and endpoints.
    #[command(subcommand)]
    Context(ContextVerb),
    /// Apply a configuration file to the contact centre, after previewing the changes.
    ///
    /// Objects that are not in the file are kept unless --prune is given. Prompts for confirmation
    /// on a terminal; otherwise requires --yes.
    Apply(ApplyArgs),
    /// Show the changes that `apply` would make.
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
