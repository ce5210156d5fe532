//! Arguments of `quorumcall demo`.

use std::fmt;
use std::net::IpAddr;
use std::path::PathBuf;
use std::str::FromStr;

use centre_file::Duration;
use clap::Args;
use cli::Output;
use i18n::tr;

use super::plan::AGENTS_MAX;
use crate::testbed::parse_profile;

/// Arguments of `quorumcall demo`.
#[derive(Clone, Debug, Args)]
pub struct DemoArgs {
    /// Run without the console: print events for --duration, then a summary.
    #[arg(long)]
    pub headless: bool,
    /// Run time, such as `30s` or `5m`. Default: 30 s with --headless, otherwise until Ctrl-C.
    #[arg(long, value_name = "TIME")]
    pub duration: Option<Duration>,
    /// Random seed for the traffic: the same seed generates the same customers.
    #[arg(long, default_value_t = 1)]
    pub seed: u64,
    /// Days of generated history to start with, up to 60; 0 starts with empty reports.
    #[arg(long, value_name = "DAYS", default_value_t = 14, value_parser = clap::value_parser!(u8).range(..=60))]
    pub history: u8,
    /// Kill all processes of a site (or of the `leader`'s site) at the given time, such as
    /// `lviv@10s`; repeatable.
    #[arg(long, value_name = "SITE@TIME")]
    pub kill: Vec<SiteAtTime>,
    /// Restart a killed site at the given time, such as `lviv@20s`; repeatable.
    #[arg(long, value_name = "SITE@TIME")]
    pub restore: Vec<SiteAtTime>,
    /// Partition a site (or the `leader`'s site) for 40 seconds, such as `lviv@5s`. It serves its
    /// own callers in island mode, then merges back; repeatable.
    #[arg(long, value_name = "SITE@TIME")]
    pub cut_off: Vec<SiteAtTime>,
    /// Kill a site (or the `leader`'s site) together with its PBX, such as `lviv@10s`. Its callers
    /// redial or are called back, and then it restarts; repeatable.
    #[arg(long, value_name = "SITE@TIME")]
    pub destroy: Vec<SiteAtTime>,
    /// Timing profile of the nodes: `city` fails over fastest, `wan` best tolerates a busy machine.
    /// Default: `metro`, or `wan` if this machine is busy.
    #[arg(long, value_name = "city|metro|wan", value_parser = parse_profile)]
    pub profile: Option<&'static str>,
    /// Start Asterisk, so that you can call an agent from your own SIP phone. Uses the installed
    /// Asterisk with a separate configuration; if none is installed, the demo runs without it.
    #[arg(long)]
    pub asterisk: bool,
    /// Local address on which Asterisk listens for phones on other machines, such as
    /// `192.168.1.20`. Anyone who can reach it can call the queue. By default, only phones on this
    /// machine can call.
    #[arg(long, value_name = "ADDRESS", requires = "asterisk", value_parser = parse_call_address)]
    pub asterisk_listen: Option<IpAddr>,
    /// Directory for all demo data, empty or not yet created. Default: a temporary directory, of
    /// which only the logs are kept.
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// Output format of the summary; `json` implies --headless.
    #[arg(short, long, value_parser = Output::without_markdown(), default_value = "table")]
    pub output: Output,
    /// Maximum number of agents, out of the 60 in the demo. Fewer agents make tests lighter.
    #[arg(long, value_name = "N", hide = true, default_value_t = AGENTS_MAX, value_parser = clap::value_parser!(u8).range(1..))]
    pub agents: u8,
    /// Print only problems on standard error.
    #[arg(short, long)]
    pub quiet: bool,
}

/// Parses the IP address that phones call to reach the demo. Rejects an unspecified address such as
/// `0.0.0.0`.
fn parse_call_address(text: &str) -> Result<IpAddr, String> {
    match text.parse::<IpAddr>() {
        Ok(address) if address.is_unspecified() => Err(tr!("demo-listen-wildcard").into()),
        Ok(address) => Ok(address),
        Err(_) => Err(tr!("demo-listen-invalid").into()),
    }
}

/// The site and the time, relative to the start of the run, of a scheduled kill, restart or
/// partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SiteAtTime {
    pub site: SiteTarget,
    pub at: Duration,
}

/// The site that a scheduled demo action applies to.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum SiteTarget {
    /// The named site.
    Site(String),
    /// The site that hosts the Raft leader when the action runs.
    Leader,
}

impl fmt::Display for SiteTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Site(site) => f.write_str(site),
            Self::Leader => f.write_str("leader"),
        }
    }
}

impl fmt::Display for SiteAtTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.site, self.at)
    }
}

impl FromStr for SiteAtTime {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (site, at) = text.split_once('@').ok_or_else(|| tr!("demo-moment-invalid"))?;
        let site = match site {
            "" => return Err(tr!("demo-moment-no-site").into()),
            "leader" => SiteTarget::Leader,
            site => SiteTarget::Site(site.to_owned()),
        };
        let at = at.parse().map_err(|error| format!("{error}"))?;
        Ok(Self { site, at })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn listen_address_must_be_specific() {
        assert!(
            parse_call_address("192.168.1.20").is_ok() && parse_call_address("fd00::20").is_ok()
        );
        for text in ["0.0.0.0", "::", "localhost", ""] {
            assert!(
                parse_call_address(text).is_err_and(|why| why.contains("192.168.1.20")),
                "{text}"
            );
        }
    }

    #[test]
    fn moment_parses_site_and_time() {
        for text in ["lviv@10s", "leader@90s", "kyiv@500ms"] {
            assert_eq!(
                text.parse::<SiteAtTime>().map(|moment| moment.to_string()),
                Ok(text.into())
            );
        }
        for text in ["lviv", "@10s", "lviv@", "lviv@soon", ""] {
            assert!(text.parse::<SiteAtTime>().is_err(), "{text}");
        }
    }
}
