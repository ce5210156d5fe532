//! The daemon's command line, configuration, metrics, deployment files and documentation.

mod command_line;
mod config;
mod deploy;
mod documentation;
mod error_codes;
mod metrics;
