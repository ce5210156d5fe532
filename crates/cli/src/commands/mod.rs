//! The nouns of the command line.
//!
//! Each noun has a module with its arguments, its requests to the cluster, and its human-readable
//! and JSON output. To add one, implement `Noun` for its verb enum and add a row to the `nouns!`
//! table in this file. A noun may reuse another noun's rows, as long as the imports form no cycle.

mod agent;
mod alarm;
mod announcement;
mod apply;
mod audit;
mod campaign;
mod cluster;
mod confidential;
mod config;
mod contact;
mod context;
mod customer;
mod dnc;
mod drill;
mod erlang;
pub(crate) mod find;
mod identity;
mod inbox;
pub mod incident;
mod ivr;
mod list_file;
mod message;
mod node;
mod plan;
mod prompt;
mod queue;
pub mod rebalance;
mod recording;
pub(crate) mod report;
mod resilience;
mod review;
pub mod schedule;
mod service;
mod site;
mod snapshot;
pub mod table_file;
mod today;
mod webhook;

use clap::{Parser, Subcommand};

use self::alarm::AlarmVerb;
use self::announcement::AnnouncementVerb;
use self::apply::args::{ApplyArgs, DiffArgs};
use self::audit::AuditVerb;
use self::campaign::CampaignVerb;
use self::cluster::ClusterVerb;
use self::config::ConfigVerb;
use self::contact::ContactVerb;
use self::context::ContextVerb;
use self::customer::CustomerVerb;
use self::dnc::DncVerb;
use self::drill::DrillVerb;
use self::erlang::ErlangArgs;
use self::find::FindArgs;
use self::identity::IdentityVerb;
use self::inbox::InboxVerb;
use self::incident::IncidentVerb;
use self::ivr::IvrVerb;
use self::message::MessageVerb;
use self::plan::PlanArgs;
use self::prompt::PromptVerb;
use self::queue::QueueVerb;
use self::rebalance::RebalanceArgs;
use self::recording::RecordingVerb;
use self::report::ReportVerb;
use self::resilience::ResilienceArgs;
use self::review::ReviewVerb;
use self::schedule::ScheduleVerb;
use self::service::ServiceVerb;
use self::site::SiteVerb;
use self::webhook::WebhookVerb;
use crate::noun::{Effect, Noun};
use crate::options::Options;
use crate::output::format::Output;

pub use self::agent::AgentVerb;
pub use self::alarm::{UNSERVED_PREFIX, acknowledged_text, unserved_message};
pub use self::campaign::CampaignRow;
pub use self::drill::{OFFER_GOALS_MS, detection_goal_ms, drill_report, last_drills};
pub use self::node::NodeVerb;
pub use self::plan::{StaffingDay, StaffingPlan, StaffingRow};
pub use self::queue::QueueRow;
pub use self::snapshot::SnapshotVerb;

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

/// Declares [`Command`] with one variant for each noun, and dispatches to its [`Noun`].
macro_rules! nouns {
    ($($(#[$($attribute:tt)*])* $variant:ident($noun:ident),)+) => {
        /// Subcommand to run.
        #[derive(Debug, Subcommand)]
        pub enum Command {
            $($(#[$($attribute)*])* $variant($noun),)+
        }

        impl Command {
            pub(crate) fn noun(&self) -> &dyn Noun {
                match self {
                    $(Self::$variant(noun) => noun,)+
                }
            }
        }
    };
}

nouns! {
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
    /// Read and search the messages of chats, e-mails and messengers.
    #[command(subcommand)]
    Message(MessageVerb),
    /// Manage the inboxes of chat widgets, mailboxes and messengers.
    #[command(subcommand)]
    Inbox(InboxVerb),
    /// Run outbound campaigns.
    #[command(subcommand)]
    Campaign(CampaignVerb),
    /// Manage the do-not-call list.
    #[command(subcommand)]
    Dnc(DncVerb),
    /// Test IVR flows.
    #[command(subcommand)]
    Ivr(IvrVerb),
    /// Access call recordings.
    #[command(subcommand)]
    Recording(RecordingVerb),
    /// List, show and export quality reviews.
    #[command(subcommand)]
    Review(ReviewVerb),
    /// Manage the audio that callers hear, and the emergency message.
    #[command(subcommand)]
    Prompt(PromptVerb),
    /// Post, list and withdraw announcements for agents.
    #[command(subcommand)]
    Announcement(AnnouncementVerb),
    /// List, acknowledge and shelve alarms.
    #[command(subcommand)]
    Alarm(AlarmVerb),
    /// Monitor gateways and the external services that they use.
    #[command(subcommand)]
    Service(ServiceVerb),
    /// Review outages and service-level breaches, and write post-mortems.
    #[command(subcommand)]
    Incident(IncidentVerb),
    /// Recommend and apply actions that raise the worst queue's service level.
    Rebalance(RebalanceArgs),
    /// Predict the effect of every single failure, and list the remedies.
    Resilience(ResilienceArgs),
    /// Forecast a day or a week with its staffing, or simulate a day with changes.
    Plan(PlanArgs),
    /// Import agents' schedules, and report adherence and cost.
    #[command(subcommand)]
    Schedule(ScheduleVerb),
    /// Calculate the agents or lines for a workload, without a cluster.
    Erlang(ErlangArgs),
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
    /// Manage backups of the cluster.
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
    /// Export the configuration, and choose what the web app may edit.
    #[command(subcommand)]
    Config(ConfigVerb),
}

impl Command {
    /// Returns whether the command modifies the cluster. Reads and dry runs do not.
    pub fn is_mutating(&self) -> bool {
        self.noun().effect() == Effect::Change
    }

    /// Returns whether the command queries a cluster without modifying it.
    pub fn is_query(&self) -> bool {
        self.noun().effect() == Effect::Read
    }

    /// Returns whether the command reads or writes local files.
    pub fn touches_files(&self) -> bool {
        self.noun().touches_files()
    }

    /// Returns whether the command reads standard input.
    pub fn reads_standard_input(&self) -> bool {
        self.noun().reads_standard_input()
    }
}

impl Cli {
    /// Returns whether the command does not support the requested output format.
    pub fn is_output_unsupported(&self) -> bool {
        self.options.output == Output::Markdown && !self.command.noun().supports_markdown()
    }
}

#[cfg(test)]
mod tests;
