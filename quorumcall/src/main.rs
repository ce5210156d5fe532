//! `quorumcall`: the single binary for all of Quorumcall.
//!
//! ```text
//! quorumcall serve                   → serve      a complete site: node and gateway
//! quorumcall node run|init|join|…    → node       the daemon; also `quorumcall-node run|…`
//! quorumcall NOUN VERB               → cli        manages a cluster
//! quorumcall console                 → admin-tui  monitors and manages a cluster interactively
//! quorumcall import SYSTEM           → cli        generates a centre.toml
//! quorumcall gateway run             → gateway    Asterisk connector, web app, HTTP API
//! quorumcall gateway setup           → asterisk-setup  configures the local Asterisk
//! quorumcall demo|replay|bench       → lab        spawns this binary as its nodes
//! quorumcall ssh …                   → ssh        handles SSH logins
//! quorumcall explain CODE            → errors     explains an error code
//! ```

mod command;
mod completions;
mod errors;
mod explain;
mod gateway;
mod manual;
#[cfg(test)]
mod manual_samples;
#[cfg(test)]
mod reference;
mod serve;
mod ssh;
mod ssh_certificate;

use std::ffi::OsString;
use std::io;
use std::process::ExitCode;

use node::program::is_standalone;

/// The global allocator. mimalloc avoids pauses after large numbers of deallocations.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().collect();
    if is_standalone() {
        return command::run_daemon(arguments);
    }
    if let Some(arguments) = command::daemon_arguments(&arguments) {
        return command::run_daemon(arguments);
    }
    // Do not lock either stream: a panicking thread must be able to report, and the console draws
    // from its own thread.
    command::run(arguments, &mut io::stdout(), &mut io::stderr())
}
