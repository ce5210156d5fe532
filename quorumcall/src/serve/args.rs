//! The arguments of `quorumcall serve`.

use std::fmt;
use std::net::SocketAddr;
use std::path::PathBuf;

use acd::ids::{PrincipalId, SiteId};
use clap::Args;
use i18n::format_rejection;
use node::program::{RunOptions, parse_advertised, parse_fixed_listen, parse_person};

/// Arguments of `quorumcall serve`.
#[derive(Args)]
// Routine log lines would hide the link.
#[command(mut_arg("log", |log| log.default_value("warn")))]
pub struct ServeArgs {
    /// Directory of the site's data and settings. Default: ~/.local/share/quorumcall
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// Name of the site, which cannot be changed later. Default: main
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub site: Option<SiteId>,
    /// User name of the first administrator. Default: admin
    #[arg(long, value_name = "NAME", value_parser = parse_person)]
    pub admin: Option<PrincipalId>,
    /// Address on which the web app listens. Default: 127.0.0.1:8400
    #[arg(long, value_name = "IP:PORT", value_parser = parse_socket)]
    pub web_listen: Option<SocketAddr>,
    /// Address on which the chat listens. Default: 127.0.0.1:8401
    #[arg(long, value_name = "IP:PORT", value_parser = parse_socket)]
    pub chat_listen: Option<SocketAddr>,
    /// Address on which the node listens. Default: 127.0.0.1:7400
    #[arg(long, value_name = "HOST:PORT", value_parser = parse_fixed_listen)]
    pub listen: Option<String>,
    /// Address advertised to other nodes and clients. Default: the listen address, unless it is a
    /// wildcard
    #[arg(long, value_name = "HOST:PORT", value_parser = parse_advertised)]
    pub address: Option<String>,
    /// Runtime options
    #[command(flatten)]
    pub run: RunOptions,
}

impl fmt::Debug for ServeArgs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ServeArgs").field("data", &self.data).finish_non_exhaustive()
    }
}

fn parse_site(text: &str) -> Result<SiteId, String> {
    SiteId::new(text).map_err(|why| format_rejection(&why))
}

fn parse_socket(text: &str) -> Result<SocketAddr, String> {
    let address = text.parse().ok().filter(|address: &SocketAddr| address.port() > 0);
    address.ok_or_else(|| i18n::tr!("serve-socket-invalid").to_owned())
}
