//! Dispatches operator commands for the CLI, `--watch` and the console.

use std::io::Write;

use i18n::tr;

use crate::cli::{Cli, Command};
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Output;
use crate::output::with_machine_output;
use crate::reconcile;
use crate::terminal::Terminal;

/// Runs a command, prompting through `terminal`.
///
/// The terminal and output are trait objects to avoid monomorphising every command for each
/// terminal type.
pub(crate) fn dispatch(
    cli: &Cli,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    match cli.options.output {
        Output::Json => with_machine_output(|| run_command(cli, terminal, out)),
        Output::Table | Output::Markdown => run_command(cli, terminal, out),
    }
}

fn run_command(
    cli: &Cli,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    let options = &cli.options;
    if options.visit.is_some() && cli.command.touches_files() {
        return Err(Failure::new(
            ErrorCode::NotByVisitors,
            tr!("error-nothing-done"),
            tr!("ssh-file-access-cause"),
            tr!("ssh-file-access-remedy"),
        ));
    }
    let on_island = crate::island_route::route(&cli.command, options);
    let options = on_island.as_ref().unwrap_or(options);
    match &cli.command {
        Command::Cluster(verb) => return verb.run(options, terminal, out),
        Command::Site(verb) => return verb.run(options, terminal, out),
        Command::Node(verb) => return verb.run(options, terminal, out),
        Command::Queue(verb) => return verb.run(options, terminal, out),
        Command::Alarm(verb) => return verb.run(options, terminal),
        Command::Audit(verb) => return verb.run(options, terminal),
        Command::Recording(verb) => verb.run(options),
        Command::Find(args) => args.run(options),
        Command::Report(verb) => verb.run(options, terminal),
        Command::Customer(verb) => return verb.run(options, terminal, out),
        Command::Snapshot(verb) => return verb.run(options, terminal),
        Command::Identity(verb) => return verb.run(options, terminal),
        Command::Webhook(verb) => return verb.run(options, terminal),
        Command::Drill(verb) => return verb.run(options, terminal, out),
        Command::Context(verb) => verb.run(options),
        Command::Agent(verb) => return verb.run(options, terminal),
        Command::Contact(verb) => return verb.run(options, terminal, out),
        Command::Apply(args) => return reconcile::apply(options, args, terminal),
        Command::Diff(args) => return reconcile::diff(options, args, terminal),
    }
    .map(CommandOutput::from)
}
