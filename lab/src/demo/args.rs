//! Arguments of `quorumcall demo`.

use std::fmt;
use std::net::IpAddr;
use std::path::PathBuf;
use std::str::FromStr;

use admin_tui::Output;
use admin_tui::centre_file::Duration;
use clap::Args;
use language::tr;

use super::plan::AGENTS_MAX;
use crate::testbed::profile;

/// Arguments of `quorumcall demo`.
#[derive(Clone, Debug, Args)]
pub struct DemoArgs {
    /// Without the console: tells what happens during --duration, then prints a summary.
    #[arg(long)]
    pub headless: bool,
    /// How long it runs: `30s`, `5m`. With --headless 30 s unless given, else until Ctrl-C.
    #[arg(long, value_name = "TIME")]
    pub duration: Option<Duration>,
    /// The traffic: the same seed makes the same customers.
    #[arg(long, default_value_t = 1)]
    pub seed: u64,
    /// Kills all processes of a city (or of the `leader`'s city) at this time: `lviv@10s`. May be
    /// repeated.
    #[arg(long, value_name = "CITY@TIME")]
    pub kill: Vec<Moment>,
    /// Starts the processes of a city that was killed: `lviv@20s`. May be repeated.
    #[arg(long, value_name = "CITY@TIME")]
    pub restore: Vec<Moment>,
    /// Cuts a city (or the `leader`'s) off from the others for 40 seconds: `lviv@5s`. It serves its own callers
    /// meanwhile, and then gives them back. May be repeated.
    #[arg(long, value_name = "CITY@TIME")]
    pub cut_off: Vec<Moment>,
    /// The timing of the nodes. `city` finds a new leader soonest, `wan` endures the busiest machine. Unless given, `metro`, or
    /// `wan` if this machine is busy.
    #[arg(long, value_name = "city|metro|wan", value_parser = profile)]
    pub profile: Option<&'static str>,
    /// Starts an Asterisk that takes calls: an agent answers your own SIP phone. Uses the one installed on this
    /// machine, with files of its own; without one, the demo runs as usual.
    #[arg(long)]
    pub asterisk: bool,
    /// The address of this machine at which that Asterisk listens, for phones on other machines: `192.168.1.20`.
    /// Anyone who can reach it can call the queue. Unless given, only phones on this machine can.
    #[arg(long, value_name = "ADDRESS", requires = "asterisk", value_parser = address)]
    pub asterisk_listen: Option<IpAddr>,
    /// Keeps everything in this folder, which must be empty or not there yet. Unless given, a new one
    /// among the temporary files, of which only the logs are kept.
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// How to print the summary. `json` implies --headless.
    #[arg(short, long, value_parser = Output::without_markdown(), default_value = "table")]
    pub output: Output,
    /// The number of agents. Fewer make less work for a test.
    #[arg(long, value_name = "N", hide = true, default_value_t = AGENTS_MAX, value_parser = clap::value_parser!(u8).range(1..))]
    pub agents: u8,
    /// Says nothing on standard error while all goes well.
    #[arg(short, long)]
    pub quiet: bool,
}

/// Parses a specific IP address for phones to call.
fn address(text: &str) -> Result<IpAddr, String> {
    match text.parse::<IpAddr>() {
        Ok(address) if address.is_unspecified() => Err(tr!("demo-listen-wildcard").into()),
        Ok(address) => Ok(address),
        Err(_) => Err(tr!("demo-listen-invalid").into()),
    }
}

/// A site and a time since the start of the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    pub city: Target,
    pub at: Duration,
}

/// Selects a site.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Target {
    /// The named site.
    City(String),
    /// The site that hosts the leader at that time.
    Leader,
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::City(city) => f.write_str(city),
            Self::Leader => f.write_str("leader"),
        }
    }
}

impl fmt::Display for Moment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.city, self.at)
    }
}

impl FromStr for Moment {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (city, at) = text.split_once('@').ok_or_else(|| tr!("demo-moment-invalid"))?;
        let city = match city {
            "" => return Err(tr!("demo-moment-no-site").into()),
            "leader" => Target::Leader,
            city => Target::City(city.to_owned()),
        };
        let at = at.parse().map_err(|error| format!("{error}"))?;
        Ok(Self { city, at })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn listen_address_must_be_specific() {
        assert!(address("192.168.1.20").is_ok() && address("fd00::20").is_ok());
        for text in ["0.0.0.0", "::", "localhost", ""] {
            assert!(address(text).is_err_and(|why| why.contains("192.168.1.20")), "{text}");
        }
    }

    #[test]
    fn moment_parses_site_and_time() {
        for text in ["lviv@10s", "leader@90s", "kyiv@500ms"] {
            assert_eq!(text.parse::<Moment>().map(|moment| moment.to_string()), Ok(text.into()));
        }
        for text in ["lviv", "@10s", "lviv@", "lviv@soon", ""] {
            assert!(text.parse::<Moment>().is_err(), "{text}");
        }
    }
}
