//! Parses and completes the command lines typed at the `:` prompt.

pub(crate) mod explanation;
pub(crate) mod partial_command;
pub(crate) mod prompt;
