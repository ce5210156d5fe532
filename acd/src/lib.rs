//! The contact centre itself: a pure, deterministic state machine that routes contacts to agents.
//!
//! [`Centre`] is the state of one replica. Entries of a log go in: a stamp and commands, each by an
//! authenticated principal. Replies, refusals and events come out. The same log gives every replica
//! the same events and the same [state hash](Centre::state_hash).
//!
//! The crate never reads a clock, never does I/O, starts no thread and draws no random number:
//! `no_std` and `clippy.toml` keep them out. A rule of the contact centre belongs here; a socket
//! belongs in the crates around it.
//!
//! # Applying an entry
//!
//! 1. [`Centre::begin`] moves log time to the leader's stamp; it never goes back.
//! 2. [`Centre::execute`] carries out one command, as often as the entry has commands. It checks
//!    everything before it changes anything, so a refused command leaves no trace, and afterwards no
//!    waiting contact fits a free agent.
//! 3. [`Centre::end`] fires due deadlines if no command did, and hashes some of what changed.
//!
//! One site, one agent and one call, which is offered to the agent at once:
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
//! // The operator founds the cluster, lets a front end in, and configures a queue and an agent.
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
//! // The agent logs in, and gets ready under the number of the session.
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
//! # Where things are
//!
//! - **What goes in**: [`command`], made of words that are parsed once and valid from then on
//!   ([`ids`], [`text`], [`time`], [`channel`], [`config`]). [`roles`] says who may do what,
//!   [`limits`] how much of everything there may be, [`rules`] since which version of the rules a
//!   command exists.
//! - **What comes out**: [`event`], [`reply`], [`rejection`], and the [`record`]s of closed contacts and
//!   of administration, which are a chain ([`trail`]). [`naming`] tells whose they are.
//! - **The state**: [`contact`], [`agent`], [`queue`], [`site`] and the other entities, in copy-on-write
//!   pages ([`table`]). `apply` has what each command does, a file a subject; `matching` finds who
//!   gets whom; `timers` knows what is due.
//! - **A city that is cut off** serves its own callers, and gives everything back: [`island`].
//! - **Reads**, worked out on request: [`board`], [`census`], [`explain`], [`impact`],
//!   [`Centre::position`]. [`preview`] has what commands would do.
//! - **Stored forms**: [`codec`] for the log, [`snapshot`] for the state.
#![no_std]
#![deny(clippy::float_arithmetic)]
#![warn(missing_docs)]

extern crate alloc;

#[macro_use]
mod mutation;

pub mod agent;
pub mod alarm;
mod apply;
mod bits;
pub mod board;
pub mod catalogue;
pub mod census;
mod centre;
pub mod channel;
mod chunks;
pub mod codec;
pub mod command;
pub mod config;
pub mod contact;
pub mod dedup;
mod digest;
pub mod drill;
pub mod elevation;
pub mod erasure;
mod estimate;
pub mod event;
pub mod explain;
pub mod identity;
pub mod ids;
pub mod impact;
mod invariants;
pub mod island;
pub mod limits;
mod lines;
mod matching;
pub mod members;
pub mod metrics;
pub mod naming;
mod open_lines;
pub mod password;
pub mod preview;
mod probe;
pub mod queue;
pub mod record;
pub mod rejection;
pub mod reply;
pub mod report;
mod request_quota;
pub mod roles;
mod roster;
pub mod rules;
pub mod scope;
mod shared;
pub mod sign_in;
pub mod site;
pub mod snapshot;
#[doc(hidden)]
pub mod sorting;
pub mod ssh_key;
pub mod table;
pub mod text;
pub mod time;
mod timers;
pub mod timetable;
pub mod trail;
pub mod voucher;
pub mod way;
pub mod webhook;

/// [`alarm`] and [`elevation`] by one path.
pub mod duty {
    pub use crate::alarm::*;
    pub use crate::elevation::*;
}
/// [`dedup`] by another path.
pub use dedup as memory;

pub use centre::{Centre, FIRST_EPOCH, StateToHash, Tables};
pub use estimate::{ExpectedWait, Position};
#[cfg(any(debug_assertions, feature = "mutations"))]
#[doc(hidden)]
pub use mutation::Mutation;
