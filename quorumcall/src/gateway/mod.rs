//! `quorumcall gateway`: the Asterisk connector, the web app and the HTTP API.

mod check;

use std::path::{Path, PathBuf};

use asterisk_setup::SetupArgs;
use clap::Subcommand;
use cli::{CommandOutput, ErrorCode, Failure, Output, expired_identity, unusable_identity};
use gateway::{ConfigError, DEFAULT_CONFIG_FILE, GatewayError, ServicesConfig, serve};
use i18n::{Installation, localise_or_quote, localise_received, tr};
use node::program::{RunOptions, end_foreground, run_in_foreground};

use crate::errors;

/// The file that `gateway setup` writes by default.
const INSTALLED_CONFIG_FILE: &str = "/etc/quorumcall/gateway.toml";

/// Gateway subcommands.
#[derive(Subcommand)]
pub enum GatewayVerb {
    /// Run the gateway in the foreground until SIGTERM or Ctrl-C
    Run {
        /// Configuration file; see docs/reference/gateway-toml.md
        #[arg(long, value_name = "FILE", env = "QUORUMCALL_GATEWAY_CONFIG", default_value = DEFAULT_CONFIG_FILE)]
        config: PathBuf,
        /// Runtime options
        #[command(flatten)]
        run: RunOptions,
    },
    /// Connect the local Asterisk or FreePBX, move FreePBX queues, or undo the setup.
    ///
    /// Inspects the running Asterisk and shows a plan. Writes only its own files and `#include`
    /// lines, and does not contact a cluster. Later runs default to the options of earlier ones.
    Setup(Box<SetupArgs>),
    /// Diagnose Asterisk, the softphone, web chat, mailboxes, bots and transcription.
    ///
    /// Checks ARI, SRTP, the softphone's PJSIP endpoint, the SIP listener, the media address, and
    /// each STUN and TURN server. Signs in to each mailbox and bot, and checks their queues.
    /// Run it on the host of a running gateway; calls are not affected.
    Check {
        /// Configuration file
        #[arg(long, value_name = "FILE", env = "QUORUMCALL_GATEWAY_CONFIG", default_value = DEFAULT_CONFIG_FILE)]
        config: PathBuf,
    },
}

impl std::fmt::Debug for GatewayVerb {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Run { config, .. } => {
                f.debug_struct("Run").field("config", config).finish_non_exhaustive()
            }
            Self::Setup(args) => args.fmt(f),
            Self::Check { config } => f.debug_struct("Check").field("config", config).finish(),
        }
    }
}

impl GatewayVerb {
    /// Runs the subcommand. After the gateway fails, the process exits even if its error output is
    /// not being read.
    pub fn run(&self, output: Output) -> Result<CommandOutput, Failure> {
        let ended = match self {
            Self::Run { config, run } => Self::run_gateway(config, run),
            Self::Setup(args) => return args.run(output),
            Self::Check { config } => {
                let served =
                    Installation::current().site_dir().map(|it| it.join(DEFAULT_CONFIG_FILE));
                let installed = served.as_deref().unwrap_or(Path::new(INSTALLED_CONFIG_FILE));
                let is_unset = config == Path::new(DEFAULT_CONFIG_FILE) && !config.exists();
                let config = if is_unset && installed.exists() { installed } else { config };
                return check::run(&load_config(config, tr!("gateway-check-error"))?, output);
            }
        };
        end_foreground(ended.as_ref().err().map(|failure| failure.code.exit_code()));
        ended.map(|()| String::new().into())
    }

    fn run_gateway(path: &Path, run: &RunOptions) -> Result<(), Failure> {
        let served = load_config(path, tr!("gateway-start-failed"))?;
        let ended = run_in_foreground(run, |stop| serve(served.clone(), errors::text, stop));
        let ended = ended.map_err(|failure| runtime_failure(&failure))?;
        ended.map_err(|error| gateway_failure(error, &served))
    }
}

/// Converts a failure to start the log or the runtime.
pub fn runtime_failure(failure: &node::program::Failure) -> Failure {
    Failure::new(
        ErrorCode::System,
        localise_received(&failure.explanation.problem).into_owned(),
        localise_received(&failure.explanation.why).into_owned(),
        localise_received(&failure.explanation.remedy).into_owned(),
    )
}

pub fn load_config(path: &Path, heading: &str) -> Result<ServicesConfig, Failure> {
    ServicesConfig::load(path).map_err(|error| {
        Failure::new(
            ErrorCode::GatewayConfig,
            heading,
            describe_config_error(&error),
            match error {
                ConfigError::Variable { .. } => tr!("config-variable-remedy"),
                _ => tr!("gateway-config-invalid-remedy"),
            },
        )
    })
}

/// Describes a configuration error, quoting the parser's message within localised text.
fn describe_config_error(error: &ConfigError) -> String {
    match error {
        ConfigError::File { .. } => localise_received(&error.to_string()).into_owned(),
        ConfigError::Variable { names, what } => format!("{names}: {}", localise_or_quote(what)),
        ConfigError::Invalid { path, what } => {
            format!("{}: {}", path.display(), localise_or_quote(what))
        }
    }
}

pub fn gateway_failure(error: GatewayError, config: &ServicesConfig) -> Failure {
    let identity = &config.identity;
    let asterisk = config.connector.as_ref().map_or("", |connector| &connector.asterisk.address);
    let why = localise_received(&error.to_string()).into_owned();
    let (code, what, remedy) = match error {
        GatewayError::Identity { error } => return unusable_identity(identity, &error),
        GatewayError::CertificateExpired { error } => return expired_identity(identity, &error),
        GatewayError::Signal { .. } => (
            ErrorCode::System,
            tr!("gateway-start-failed").to_owned(),
            tr!("gateway-system-error-remedy"),
        ),
        GatewayError::Cluster { error } => return error.into(),
        GatewayError::LoginRejected { .. } => (
            ErrorCode::AsteriskRefused,
            tr!("gateway-asterisk-rejected", asterisk),
            tr!("gateway-asterisk-rejected-remedy"),
        ),
        GatewayError::Http { .. } => (
            ErrorCode::GatewayHttp,
            tr!("gateway-http-failed").to_owned(),
            tr!("gateway-http-failed-remedy"),
        ),
        GatewayError::Metrics { .. } => (
            ErrorCode::GatewayHttp,
            tr!("gateway-start-failed").to_owned(),
            tr!("gateway-metrics-listen-remedy"),
        ),
        GatewayError::UnknownSite { known, .. } => {
            let remedy = tr!("gateway-unknown-site-remedy", sites = known.join(", "));
            return Failure::new(
                ErrorCode::GatewayConfig,
                tr!("gateway-start-failed"),
                why,
                remedy,
            );
        }
        GatewayError::Replaced => (
            ErrorCode::GatewayReplaced,
            tr!("gateway-connector-replaced").to_owned(),
            tr!("gateway-connector-replaced-remedy"),
        ),
    };
    Failure::new(code, what, why, remedy)
}

#[cfg(test)]
mod tests {
    use i18n::Language;

    use super::*;

    #[test]
    fn config_error_includes_line_and_parser_message() {
        let dir = tempfile::tempdir().expect("a folder");
        let path = dir.path().join("gateway.toml");
        let text = "identity = \"me\"\nsite = \"lviv\"\nphone = \"201\"\n";
        std::fs::write(&path, text).expect("writable");
        let error = ServicesConfig::load(&path).err().expect("an unknown key");
        assert_eq!(Language::English.scope(|| describe_config_error(&error)), error.to_string());
        let message = Language::Ukrainian.scope(|| describe_config_error(&error));
        assert!(message.contains(": рядок 3: «unknown field `phone`"), "{message}");
    }
}
