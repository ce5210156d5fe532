//! The arguments of `quorumcall serve`.

use std::fmt;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

use acd::features::sign_in::gateway_principal;
use acd::ids::{PrincipalId, SiteId};
use acd::text::Label;
use clap::Args;
use i18n::format_rejection;
use node::program::{
    RestoreInputs, RunOptions, parse_advertised, parse_fixed_listen, parse_person,
};

/// The value of `--domain` that forgets the domain.
pub const NO_DOMAIN: &str = "none";

/// Arguments of `quorumcall serve`.
#[derive(Args, Clone)]
// Routine log lines would hide the link.
#[command(mut_arg("log", |log| log.default_value("warn")))]
#[command(mut_group("RestoreInputs", |inputs| inputs.requires("restore")))]
pub struct ServeArgs {
    /// Directory of the site's data and settings. Default: ~/.local/share/quorumcall
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// Name of the site, which cannot be changed later. Default: main, or the site that took the backup
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub site: Option<SiteId>,
    /// User name of the first administrator. Default: admin
    #[arg(long, value_name = "NAME", value_parser = parse_admin)]
    pub admin: Option<PrincipalId>,
    /// Add this machine to an existing centre, or replace a site's machine; `@FILE` reads the token
    /// from a file. Inherits the options that are not given. Ignored once the token is spent
    #[arg(long, value_name = "TOKEN", conflicts_with_all = ["site", "admin"])]
    pub join: Option<String>,
    /// Join as a witness, which votes but serves no users
    #[arg(long, requires = "join", conflicts_with_all = ["domain", "asterisk"])]
    pub witness: bool,
    /// Rebuild the site from a backup: an `s3://` URL, a directory of backups, a site's directory or
    /// a file. Other options override the backup's. Ignored once the site comes from this source
    #[arg(long, value_name = "SOURCE", conflicts_with = "join")]
    pub restore: Option<PathBuf>,
    /// Keys and lists of a restore
    #[command(flatten)]
    pub inputs: RestoreInputs,
    /// Restart the centre from this site after a permanent loss of the quorum. Shows a plan first;
    /// the plan's CODE confirms it, and is ignored at later starts
    #[arg(long, value_name = "CODE")]
    pub recover: Option<Option<String>>,
    /// Another stopped survivor: its directory, or its `node check -o json` output; repeatable
    #[arg(long, value_name = "DIR|FILE", requires = "recover")]
    pub survivor: Vec<PathBuf>,
    /// Reason for the recovery, for the audit log: 1 to 200 bytes
    #[arg(long, value_name = "TEXT", value_parser = parse_reason, requires = "recover")]
    pub reason: Option<Label>,
    /// Serve HTTPS at this domain and at SITE.DOMAIN. Obtains the certificate
    /// through ACME, and accepts the CA's terms of service. `none` returns to loopback
    #[arg(long, value_name = "DOMAIN", value_parser = parse_domain)]
    pub domain: Option<String>,
    /// Directory of the ACME server. Default: Let's Encrypt
    #[arg(long, value_name = "URL", requires = "domain")]
    pub acme_directory: Option<String>,
    /// Address on which ACME challenges are answered. Default: 0.0.0.0:80
    #[arg(long, value_name = "IP:PORT", value_parser = parse_socket, requires = "domain")]
    pub acme_listen: Option<SocketAddr>,
    /// Connect this machine's Asterisk, with softphones; uses sudo. IP is the address at which browsers
    /// reach the machine. Default: the address of its default route
    #[arg(long, value_name = "IP")]
    pub asterisk: Option<Option<IpAddr>>,
    /// Address on which the web app listens. Default: 127.0.0.1:8400, or 0.0.0.0:443 with a domain
    #[arg(long, value_name = "IP:PORT", value_parser = parse_socket)]
    pub web_listen: Option<SocketAddr>,
    /// Address on which the chat listens. Default: 127.0.0.1:8401, or 0.0.0.0:8443 with a domain
    #[arg(long, value_name = "IP:PORT", value_parser = parse_socket)]
    pub chat_listen: Option<SocketAddr>,
    /// Address on which the node listens. Default: 127.0.0.1:7400, unless --address or --join
    /// requires another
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
    SiteId::new(text)
        .and_then(|site| gateway_principal(&site).map(|_| site))
        .map_err(|why| format_rejection(&why))
}

fn parse_reason(text: &str) -> Result<Label, String> {
    Label::new(text).map_err(|why| format_rejection(&why))
}

fn parse_socket(text: &str) -> Result<SocketAddr, String> {
    let address = text.parse().ok().filter(|address: &SocketAddr| address.port() > 0);
    address.ok_or_else(|| i18n::tr!("serve-socket-invalid").to_owned())
}

fn parse_admin(text: &str) -> Result<PrincipalId, String> {
    if text.starts_with("gateway-") {
        Err(i18n::tr!("serve-admin-reserved").to_owned())
    } else {
        parse_person(text)
    }
}

fn parse_domain(text: &str) -> Result<String, String> {
    let name = text.trim_end_matches('.').to_ascii_lowercase();
    let is_valid = name == NO_DOMAIN || gateway::is_domain_name(&name);
    is_valid.then_some(name).ok_or_else(|| i18n::tr!("serve-domain-invalid").to_owned())
}
