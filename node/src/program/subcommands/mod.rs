//! The subcommands of `quorumcall node`, and their helpers.

pub(super) mod bootstrap;
pub(super) mod check;
mod hangup;
pub(super) mod init;
pub(super) mod issue;
pub(super) mod join;
pub(super) mod owner;
mod progress;
pub(super) mod recover;
pub(super) mod restore;
mod restore_prompts;
pub(super) mod run;
pub(super) mod start;
