//! Runs commands against a test node.

use std::process::ExitCode;

use clap::Parser;
use test_node::{ADMIN, TestNode};

use crate::commands::Cli;

/// Runs commands against a [`TestNode`].
pub trait RunCli {
    /// Runs `quorumcall` as the initial operator.
    fn run(&self, args: &[&str]) -> CliRun;
}

impl RunCli for TestNode {
    fn run(&self, args: &[&str]) -> CliRun {
        run_as(&self.identity(ADMIN, &[self.address]), args)
    }
}

/// The output of a CLI run.
#[derive(Debug)]
pub struct CliRun {
    pub out: String,
    pub err: String,
    pub code: ExitCode,
}

impl CliRun {
    pub fn json(&self) -> serde_json::Value {
        serde_json::from_str(&self.out).unwrap_or_else(|error| panic!("{error}: {self:?}"))
    }

    /// Returns the printed error code, after checking that the exit code matches.
    pub fn error(&self) -> &str {
        let code = self.err.strip_prefix("error ").and_then(|rest| rest.split(':').next());
        let code = code.unwrap_or_else(|| panic!("no error: {self:?}"));
        let listed = crate::failure::ErrorCode::ALL.iter().find(|listed| listed.as_str() == code);
        let exit = ExitCode::from(listed.expect("a known code").exit_code());
        assert_eq!(self.code, exit, "{self:?}");
        assert!(self.err.contains("\n  why: ") && self.err.contains("\n  do:  "), "{self:?}");
        code
    }

    /// Asserts that the run succeeded.
    pub fn assert_ok(self) -> Self {
        assert_eq!(self.code, ExitCode::SUCCESS, "{self:?}");
        assert_eq!(self.err, "", "{self:?}");
        self
    }
}

/// Runs `quorumcall` with an identity.
pub fn run_as(identity: &std::path::Path, args: &[&str]) -> CliRun {
    let (mut out, mut err) = (Vec::new(), Vec::new());
    let identity = ["quorumcall".into(), "--identity".into(), identity.as_os_str().to_owned()];
    let args = identity.into_iter().chain(args.iter().map(Into::into));
    let code = match Cli::try_parse_from(args) {
        Ok(cli) => crate::runner::run(cli, &mut out, &mut err),
        Err(error) => crate::runner::print_usage(&error, &mut out, &mut err),
    };
    let text = |bytes| String::from_utf8(bytes).expect("UTF-8");
    CliRun { out: text(out), err: text(err), code }
}
