//! The complete command line: the operator commands and the other subcommands.

use std::ffi::OsString;
use std::io::{self, IsTerminal, Write};
use std::process::ExitCode;

use admin_tui::ConsoleArgs;
use clap::error::ErrorKind;
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use cli::Cli;
use cli::import::ImportVerb;
use cli::{CommandOutput, ErrorCode, Failure, Options, Output};
use client::ssh_login::SshSession;
use i18n::{Language, tr};
use lab::bench::BenchArgs;
use lab::demo::DemoArgs;
use lab::replay::ReplayArgs;
use node::program::{LogFormat, RestoreArguments};

use crate::completions::CompletionsArgs;
use crate::explain::{self, ExplainArgs};
use crate::gateway::GatewayVerb;
use crate::manual::ManArgs;
use crate::serve::{self, ServeArgs};
use crate::ssh::{self, SshVerb};

/// Quorumcall, a highly available multi-site contact centre.
#[derive(Debug, Parser)]
#[command(name = "quorumcall", version = node::program::version(), arg_required_else_help = true)]
pub struct CommandLine {
    /// Connection and output options.
    #[command(flatten)]
    options: Options,
    /// Subcommand to run.
    #[command(subcommand)]
    command: Command,
}

/// Subcommand to run.
#[derive(Debug, Subcommand)]
enum Command {
    /// Run a contact centre on this machine: node, gateway, web app and chat.
    ///
    /// The first start creates the site and prints a sign-in link. Later starts resume the site
    /// with the same options. See docs/start/serve.md.
    Serve(Box<ServeArgs>),
    /// `snapshot restore`, which is the daemon's `restore`.
    #[command(skip)]
    Restore(Box<RestoreArguments>),
    #[command(flatten)]
    Ask(cli::Command),
    /// Import a contact centre from another system's configuration.
    #[command(subcommand)]
    Import(ImportVerb),
    /// Run a site's gateway: Asterisk connector, web app for agents and supervisors, and HTTP API.
    #[command(subcommand)]
    Gateway(GatewayVerb),
    /// Replay a real call log and compare the result with the actual outcome.
    ///
    /// Callers keep their original arrival times, patience and handling times. Timestamps in the
    /// log are read as UTC. By default, a temporary cluster with one node per site is started on
    /// this machine.
    Replay(ReplayArgs),
    /// Benchmark a cluster with simulated ingress and desktop load, and print throughput and
    /// latency.
    ///
    /// By default, a temporary three-node cluster is started on this machine.
    Bench(BenchArgs),
    /// Run a demo of three sites sharing one queue on this machine.
    ///
    /// Five nodes run as separate processes; simulated customers call, chat and abandon, and sixty
    /// agents answer. You can kill a site while the demo runs. Ctrl-C stops all its processes.
    Demo(DemoArgs),
    /// Set up SSH log-in to the console on this machine.
    #[command(subcommand)]
    Ssh(SshVerb),
    /// Open the console (the default without a command).
    Console(ConsoleArgs),
    /// Explain an error code or alarm and its remedy. Works without a cluster.
    Explain(ExplainArgs),
    /// Print a shell completion script.
    Completions(CompletionsArgs),
    /// Print the manual page, or write the pages of all commands.
    Man(ManArgs),
}

impl Command {
    /// Returns the output format selected by the subcommand's own `--output` option, if it has one.
    fn output(&self) -> Option<Output> {
        match self {
            Self::Replay(args) => Some(args.output),
            Self::Bench(args) => Some(args.output),
            Self::Demo(args) => Some(args.output),
            _ => None,
        }
    }

    /// Returns whether the command is a daemon with `--log-format json`.
    fn has_json_log(&self) -> bool {
        match self {
            Self::Gateway(GatewayVerb::Run { run, .. }) => run.log_format == LogFormat::Json,
            Self::Serve(args) => args.run.log_format == LogFormat::Json,
            _ => false,
        }
    }

    /// Returns whether the command puts load on an existing cluster.
    fn loads_existing_cluster(&self) -> bool {
        match self {
            Self::Replay(args) => args.targets_existing_cluster(),
            Self::Bench(args) => args.testbed.identity.is_some(),
            _ => false,
        }
    }
}

/// Returns the complete CLI definition for help, completions and manual pages, in which
/// `quorumcall node` has both the operator's and the daemon's subcommands, and `snapshot` has its
/// `restore`.
pub fn whole() -> clap::Command {
    let daemon = node::program::Arguments::command();
    let restore = daemon.find_subcommand("restore").map(|verb| verb.clone().display_order(None));
    let program = CommandLine::command().mut_subcommand("snapshot", |it| it.subcommands(restore));
    program.mut_subcommand("node", |node| {
        // List the daemon's subcommands after the operator's instead of interleaving them.
        let verbs = daemon.get_subcommands().map(|verb| verb.clone().display_order(None));
        node.about("Manage cluster nodes and run the node daemon").subcommands(verbs)
    })
}

/// Returns the daemon's arguments if `quorumcall node VERB …` names a daemon subcommand.
pub fn daemon_arguments(arguments: &[OsString]) -> Option<Vec<OsString>> {
    let [_, noun, verb, ..] = arguments else { return None };
    // clap treats the first argument as the binary name and prints it in the usage.
    (noun == "node" && is_daemon_verb(verb.to_str()?))
        .then(|| std::iter::once("quorumcall node".into()).chain(arguments[2..].to_vec()).collect())
}

fn is_daemon_verb(verb: &str) -> bool {
    node::program::Arguments::command().find_subcommand(verb).is_some()
}

/// Runs a daemon subcommand, localising usage errors.
pub fn run_daemon(arguments: Vec<OsString>) -> ExitCode {
    i18n::set_language_from_args(&arguments);
    if let Err(error) = node::program::Arguments::try_parse_from(&arguments) {
        if let Some(event) = node::program::json_usage_error(&error, &arguments) {
            eprintln!("{event}");
            return ExitCode::from(2);
        }
        if Language::current() != Language::English {
            return cli::print_usage(&error, &mut io::stdout(), &mut io::stderr());
        }
    }
    node::program::main(arguments)
}

/// Parses the command line, defaulting to the console if no command is given.
fn parse(mut arguments: Vec<OsString>) -> Result<CommandLine, clap::Error> {
    use ErrorKind::{DisplayHelpOnMissingArgumentOrSubcommand, MissingSubcommand};
    let parsed = |arguments: &[OsString]| {
        let matches = whole().try_get_matches_from(arguments)?;
        if let Some(("node", node)) = matches.subcommand()
            && let Some(verb) = node.subcommand_name().filter(|verb| is_daemon_verb(verb))
        {
            // A daemon subcommand gets here only if options precede it.
            let message = tr!("node-daemon-options-misplaced", verb);
            return Err(cli::usage_error(whole(), ErrorKind::ArgumentConflict, &message));
        }
        if let Some(("snapshot", snapshot)) = matches.subcommand()
            && let Some(("restore", restore)) = snapshot.subcommand()
        {
            let command = Command::Restore(FromArgMatches::from_arg_matches(restore)?);
            return Ok(CommandLine { options: Options::from_arg_matches(&matches)?, command });
        }
        CommandLine::from_arg_matches(&matches)
    };
    parsed(&arguments).or_else(|error| {
        if !matches!(error.kind(), DisplayHelpOnMissingArgumentOrSubcommand | MissingSubcommand) {
            return Err(error);
        }
        arguments.push("console".into());
        // Appending `console` does not help a noun without a verb, so keep the original error.
        parsed(&arguments).map_err(|_| error)
    })
}

/// Runs the `quorumcall` command line, writing output to `out` and errors to `err`.
pub fn run(arguments: Vec<OsString>, out: &mut impl Write, err: &mut impl Write) -> ExitCode {
    admin_tui::register_explainer(explain::explanation);
    cli::register_codes(explain::error_codes);
    i18n::set_language_from_args(&arguments);
    let program = match parse(arguments.clone()) {
        Ok(program) => program,
        Err(error) => {
            let is_daemon = arguments.get(1).is_some_and(|command| command == "serve")
                || arguments.windows(2).any(|pair| pair == ["gateway", "run"]);
            if is_daemon && let Some(event) = node::program::json_usage_error(&error, &arguments) {
                // Fails only if stderr is closed. The exit code still reports the failure.
                let _ = writeln!(err, "{event}");
                return ExitCode::from(2);
            }
            return cli::print_usage(&error, out, err);
        }
    };
    program.options.set_process_language();
    select_installation(&program);
    let Command::Ssh(SshVerb::Enter { ticket, socket }) = &program.command else {
        return dispatch(program, out, err);
    };
    let (session, requested_args) = match ssh::log_in(ticket, socket) {
        Ok(entered) => entered,
        Err(failure) => return cli::finish(Err(failure), out, err),
    };
    let code = run_for_ssh_user(session.clone(), requested_args, out, err);
    session.leave();
    code
}

/// Selects the installation whose commands the remedies name.
fn select_installation(program: &CommandLine) {
    match &program.command {
        // `serve` selects its own directory, and a gateway that runs by itself has none.
        Command::Serve(_) | Command::Gateway(GatewayVerb::Run { .. }) => {}
        // Only an ordinary user's site has this socket. Its login account cannot see the directory.
        Command::Ssh(SshVerb::Enter { socket, .. })
            if socket.as_os_str() == node::ssh_login::USER_SOCKET =>
        {
            i18n::Installation::Serve("DIR".into()).select();
        }
        _ => program.options.installation().select(),
    }
}

/// Runs a command for a user logged in over SSH.
fn run_for_ssh_user(
    session: SshSession,
    requested_args: Vec<OsString>,
    out: &mut impl Write,
    err: &mut impl Write,
) -> ExitCode {
    i18n::set_language_from_args(&requested_args);
    let mut program = match parse(requested_args) {
        Ok(program) => program,
        Err(error) => return cli::print_usage(&error, out, err),
    };
    program.options.set_process_language();
    if !matches!(program.command, Command::Ask(_) | Command::Console(_) | Command::Explain(_)) {
        let failure = Failure::new(
            ErrorCode::NotByVisitors,
            tr!("error-nothing-done"),
            tr!("ssh-local-command-cause"),
            tr!("ssh-local-command-remedy"),
        );
        return cli::finish(Err(failure), out, err);
    }
    program.options.visit = Some(session);
    dispatch(program, out, err)
}

fn dispatch(program: CommandLine, out: &mut impl Write, err: &mut impl Write) -> ExitCode {
    let CommandLine { options, command } = program;
    options.set_process_time_zone(err);
    // A gateway logs in English, and translates for each request.
    if !matches!(command, Command::Gateway(_) | Command::Serve(_)) {
        client::set_error_translator(i18n::localise_error);
    }
    if let Command::Ask(command) = command {
        cli::set_machine_readable(!io::stdout().is_terminal());
        return cli::run(Cli { options, command }, out, err);
    }
    if command.output().unwrap_or(options.output) == Output::Markdown {
        return cli::report_usage_error(
            ErrorKind::InvalidValue,
            cli::no_markdown_message(),
            out,
            err,
        );
    }
    if options.watch.is_some() {
        let message = match command.loads_existing_cluster() {
            true => cli::watch_mutation_message(),
            false => cli::watch_offline_message(),
        };
        return cli::report_usage_error(ErrorKind::ArgumentConflict, message, out, err);
    }
    let has_json_log = command.has_json_log();
    let done = match command {
        // The demo streams its output and chooses its own exit code.
        Command::Demo(args) => return lab::demo::run(&args, out, err),
        Command::Restore(args) => return node::program::restore(&args),
        Command::Gateway(verb) => verb.run(options.output),
        Command::Serve(args) => serve::run(&args, &options).map(|()| String::new().into()),
        Command::Ssh(verb) => verb.run(),
        Command::Replay(args) => lab::replay::run(&args, err),
        Command::Bench(args) => lab::bench::run(&args, err),
        Command::Import(verb) => verb.run(options.output).map(CommandOutput::from),
        Command::Explain(args) => Ok(args.render(options.output)),
        Command::Completions(args) => Ok(args.script(whole()).into()),
        Command::Man(args) => args.write(whole()),
        Command::Console(args) => {
            // Keep the sender alive, since dropping it would close the console.
            let (_end, notes) = tokio::sync::mpsc::unbounded_channel();
            admin_tui::run(&options, &args, notes).map(|()| CommandOutput::from(String::new()))
        }
        Command::Ask(_) => unreachable!("handled above"),
    };
    if has_json_log && let Err(Failure { code, what, why, remedy, .. }) = &done {
        // Fails only if stderr is closed. The exit code still reports the failure.
        let _ = writeln!(err, "{}", node::program::json_error(code.as_str(), what, why, remedy));
        return ExitCode::from(code.exit_code());
    }
    cli::finish(done, out, err)
}

#[cfg(test)]
mod released;
#[cfg(test)]
mod tests;
