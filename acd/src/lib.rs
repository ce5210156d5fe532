//! The automatic call distributor (ACD): a pure, deterministic state machine that routes contacts
//! to agents.
//!
//! [`Centre`] is the state of one replica. Its input is log entries, each a timestamp and commands
//! from authenticated principals. Its output is replies, rejections and events. The same log gives
//! every replica the same events and the same [state hash](Centre::state_hash).
//!
//! The crate never reads a clock, performs I/O, starts a thread or generates a random number, which
//! `no_std` and `clippy.toml` enforce. Business rules belong here, and I/O belongs in the
//! surrounding crates.
//!
//! # Applying an entry
//!
//! 1. [`Centre::begin`] advances log time to the leader's timestamp. Log time never goes backwards.
//! 2. [`Centre::execute`] applies each command of the entry. It validates before mutating, so a
//!    rejected command leaves no trace. Afterwards, no waiting contact matches an available agent.
//! 3. [`Centre::end`] fires due deadlines if no command did, and hashes some of the changes.
//!
//! This example has one site, one agent and one call, which is offered to the agent immediately:
//!
//! ```
//! use acd::Centre;
//! use acd::channel::Channel;
//! use acd::command::{
//!     AgentCommand, ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue, Submission,
//! };
//! use acd::config::{AgentConfig, Assignment, Grade, QueueConfig};
//! use acd::event::{ContactEvent, Event};
//! use acd::ids::{AgentId, ContactId, NodeId, PrincipalId, QueueId, SiteId};
//! use acd::reply::Reply;
//! use acd::roles::{Role, Roles};
//! use acd::text::Label;
//! use acd::time::LogTime;
//!
//! let (olena, edge) = (PrincipalId::new("olena")?, PrincipalId::new("edge")?);
//! let (kyiv, billing) = (SiteId::new("kyiv")?, QueueId::new("billing")?);
//! let (anna, name) = (AgentId::new("anna")?, Label::new("Anna")?);
//!
//! let mut centre = Centre::new();
//! let mut events = Vec::new();
//! centre.begin(1, LogTime(1_000));
//! let mut execute = |principal: &PrincipalId, command: Command| {
//!     centre.execute(Submission::new(principal.clone(), command), &mut events)
//! };
//!
//! // The operator bootstraps the cluster, authorises an ingress, and adds a queue and an agent.
//! let (cluster, site, admin) = (Label::new("example")?, kyiv.clone(), olena.clone());
//! let init = ClusterCommand::Init { cluster, site, admin, replay: false, rules: None };
//! execute(&olena, init.into())?;
//! let (principal, roles, site) = (edge.clone(), Roles::of(&[Role::Ingress]), Some(kyiv.clone()));
//! let grant = ConfigCommand::PutPrincipal { principal, roles, site, expected: None };
//! execute(&olena, grant.into())?;
//! let config = QueueConfig::new(billing.clone(), Label::new("Billing")?);
//! execute(&olena, ConfigCommand::PutQueue { config, expected: None }.into())?;
//! let queues = vec![Assignment { queue: billing.clone(), grade: Grade::new(1)? }];
//! let config = AgentConfig { queues, ..AgentConfig::new(anna.clone(), name, kyiv) };
//! execute(&olena, ConfigCommand::PutAgent { config, expected: None }.into())?;
//!
//! // The agent logs in, then becomes ready, using the session's epoch.
//! let principal = PrincipalId::new("anna")?;
//! let log_in = AgentCommand::LogIn { agent: anna.clone(), node: NodeId(1) };
//! let Reply::LoggedIn { epoch, .. } = execute(&principal, log_in.into())? else { unreachable!() };
//! execute(&principal, AgentCommand::Ready { agent: anna.clone(), epoch }.into())?;
//!
//! // A customer calls.
//! let call = Enqueue::new(ContactId::new("call-1")?, billing, Channel::Voice);
//! execute(&edge, ContactCommand::Enqueue(call).into())?;
//! centre.end(&mut events);
//!
//! let offered = |event: &Event| match event {
//!     Event::Contact { what: ContactEvent::Offered { agent, .. }, .. } => *agent == anna,
//!     _ => false,
//! };
//! assert!(events.iter().any(offered));
//! # Ok::<(), acd::rejection::Rejection>(())
//! ```
//!
//! # Module overview
//!
//! The source is grouped by subject (`values`, `command`, `output`, `state`, `apply`, `features`,
//! `views` and so on), and the public modules are re-exported here.
//!
//! - **Input**: [`command`], built from types that are validated on parsing ([`ids`], [`text`],
//!   [`time`], [`channel`], [`config`]). [`roles`] defines permissions, [`limits`] the size limits,
//!   [`level`] the feature levels, and [`rules`] the upgrade check.
//! - **Output**: [`event`], [`reply`], [`rejection`], and [`record`]s of closed contacts and
//!   administrative actions. Audit entries form a hash chain ([`audit_log`]), and
//!   [`customer_id`] identifies a record's customer.
//! - **State**: [`contact`], [`agent`], [`queue`], [`site`] and the other entities, in
//!   copy-on-write pages ([`table`]). `apply` has the command handlers, one file per topic;
//!   `state::matching` pairs contacts with agents; `timers` tracks deadlines.
//! - **[Features](features)** keep their own state beside the routing core: webhooks, alarms,
//!   sign-in, SSH keys, elevations and drills.
//! - **Island mode**: [`island`] lets a partitioned site serve its own callers and merge
//!   afterwards.
//! - **Reads**, computed on request: [`board`], [`census`], [`explain`], [`impact`] and
//!   [`Centre::position`]. [`preview`] predicts the effect of commands.
//! - **Stored forms**: [`codec`] for the log and [`snapshot`] for the state.
//!
//! # Layers
//!
//! The directories form layers, listed from the bottom. Each imports only from the layers before it:
//!
//! | layer | contents |
//! |---|---|
//! | `values` | ids, text, time, limits, rejections and other values that commands and events carry |
//! | `collections` | tables, timers, bit sets and digests |
//! | `config` | configuration objects, scopes and timetables |
//! | `command` | commands and their metadata |
//! | `output` | events, replies, records and statistics |
//! | `state` | `Centre`, its entities and the matcher |
//! | `codec` | conversions to and from protobuf |
//! | `apply`, `snapshot` | command handlers; snapshots and island merge batches |
//! | `features` | state and commands beside the routing core |
//! | `views` | read-only queries and the invariant check |
//! | `compat` | shims for released names |
//!
//! The exception is `features`. Features use the core, while the list in `features/mod.rs` generates
//! parts of the core (variants of `Command` and `Rejection`, and a field of `Centre`) and the core
//! calls the features' hooks. Lower layers therefore import `features` and `features::dispatch`. They
//! name a particular feature only to provide its public paths in [`command`] and [`codec`].
//!
//! A public module that spans layers, such as [`island`], is assembled in this file. Deprecated
//! aliases are listed in `compat` as a macro, which each public module expands for its own items.
#![no_std]
#![deny(clippy::float_arithmetic)]
#![warn(missing_docs)]

extern crate alloc;

#[macro_use]
mod mutation;
#[macro_use]
mod compat;

mod apply;
pub mod codec;
mod collections;
pub mod command;
pub mod config;
pub mod features;
mod output;
pub mod snapshot;
mod state;
mod values;
mod views;

pub use collections::table;
pub use compat::{duty, memory, naming, sorting, trail, voucher, way};
pub use config::{Language, scope, timetable};
pub use features::alarms::alarm;
pub use features::drills::drill;
pub use features::elevations::elevation;
pub use features::sign_in::{assertion, password, session as sign_in};
pub use features::ssh_keys::ssh_key;
pub use features::webhooks::webhook;
#[doc(hidden)]
pub use mutation::Mutation;
pub use output::{audit_log, event, event_history, metrics, reply, report};
pub use state::centre::{Centre, FIRST_EPOCH, StateToHash, Tables};
pub use state::{agent, catalogue, contact, dedup, erasure, identity, members, queue, site};
pub use values::ids::PromptId;
pub use values::{
    asset, call_quality, channel, customer_id, ids, level, rejection, rules, text, time,
};
pub use views::estimate::{ExpectedWait, Position};
pub use views::{board, census, explain, impact, preview};

/// Role-based access control (RBAC).
///
/// Roles are replicated state: a role revoked in one log entry is gone for the next command on
/// every replica. The `agent` and `node` roles are not granted manually. They derive from the
/// roster and from membership, so they cannot outlive either.
pub mod roles {
    pub use crate::apply::access::owners::{owned_node, owner_principal};
    pub use crate::command::permissions::{is_administration, needed, needed_at};
    pub use crate::state::principal::Principal;
    pub use crate::values::roles::*;
}

/// Island mode: a site that is partitioned from the quorum serves its own callers, then merges the
/// result into the cluster.
///
/// ```text
/// cluster state ── Isolated ──▶ island: own callers, agents and log ── EndIsland
///                                  │ closed contacts, while running        │ the rest
/// cluster: keeps queue positions ◀─┴─ Adopt 0, 1, 2, … ────────────────────┘
/// ```
///
/// - An island has the voice calls that its site's connectors carry, and those that start there.
///   Anything else would be served on both sides.
/// - It assigns sequence numbers from its own range, so its offers and sessions stay distinct after
///   the merge.
/// - The merge consists of parts that are applied in order and are idempotent.
/// - Closed contacts become records, counted where and when they ended. Live contacts continue with
///   their queue position and agent.
pub mod island {
    pub use crate::snapshot::merge_builder::MergeBuilder;
    pub use crate::state::island::*;

    released_names!(island);
}

/// The limits of the state machine, with their sizing rationale. Each [feature](crate::features)
/// defines its own limits in its directory.
///
/// Limits apply to new arrivals. A contact that returns to a queue is never rejected.
pub mod limits {
    pub use crate::features::alarms::limits::*;
    pub use crate::features::drills::limits::*;
    pub use crate::features::elevations::limits::*;
    pub use crate::features::sign_in::limits::*;
    pub use crate::features::ssh_keys::limits::*;
    pub use crate::features::webhooks::limits::*;
    pub use crate::values::limits::*;
}

/// Records that outlive the state: closed contacts, agent states, audit entries, amendments to
/// contact records, messages and interval statistics.
pub mod record {
    pub use crate::features::quality::records::*;
    pub use crate::features::record_kind::*;
    pub use crate::output::contact_file::ContactFile;
    pub use crate::output::message_record::*;
    pub use crate::output::record::*;
    pub use crate::state::records::of_entry;
    pub use crate::values::message_content::MessageContent;
}
