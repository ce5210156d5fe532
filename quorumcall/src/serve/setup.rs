//! The administrative steps of a start: the first configuration, the gateway's identity, and the
//! administrator's invitation.

use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{env, slice};

use acd::command::{Command, ConfigCommand, IdentityCommand};
use acd::config::{EditableKind, Object};
use acd::features::sign_in::gateway_principal;
use acd::ids::{PrincipalId, SiteId};
use acd::limits::INVITATION_FOR;
use acd::time::LogTime;
use centre_file::{CentreFile, Zone};
use cli::{Failure, unusable_identity};
use client::{Client, ClientError, Identity, Invitation, NewKey, Question};
use gateway::{GatewayError, ServicesConfig, load_identity};
use i18n::{localise_or_quote, tr};
use node::environment::{SystemClock, WallClock};
use node::joining::{JOINED_FILE, JoinedRecord};
use node::program::say;
use proto::api::v1 as api;
use proto::stored::v1::NodeRole;
use tokio::time::{Instant, sleep};

use super::directory::SiteDirectory;
use super::settings::{SetupStage, SiteSettings};
use super::{POLL_INTERVAL, failure, restart_remedy};
use crate::gateway::gateway_failure;

pub const AUDIT_REASON: Option<&str> = Some("quorumcall serve");
const TIMEOUT: Duration = Duration::from_secs(60);
/// The gateway renews its certificate itself.
const CERTIFICATE_DAYS: u32 = 365;

/// Configures a new centre. Returns the gateway's identity, which is issued if it is missing, has
/// expired, or may be unknown to a restored cluster.
pub async fn prepare(
    dir: &mut SiteDirectory,
    config: &ServicesConfig,
    zone: Option<&Zone>,
) -> Result<Identity, Failure> {
    if dir.settings.stage == SetupStage::New {
        // The bootstrap installs `node.toml` last. The caller notices if the node fails instead.
        while !dir.node_dir().join(node::bootstrap::CONFIG_FILE).exists() {
            sleep(POLL_INTERVAL).await;
        }
        let client = connect_as_admin(dir).await?;
        let zone = zone.cloned().or_else(machine_zone).unwrap_or_else(|| {
            say(tr!("serve-zone-unknown"));
            Zone::utc()
        });
        for command in first_configuration(&dir.settings, &zone)? {
            client.administer(&command, AUDIT_REASON).await?;
        }
        dir.set_stage(SetupStage::Configured)?;
        say(&tr!("serve-created", zone));
    }
    let load = || load_identity(&config.identity, config.source);
    if dir.restore.is_some()
        || !config.identity.exists()
        || matches!(load(), Err(GatewayError::CertificateExpired { .. }))
    {
        issue_gateway_identity(dir, &config.identity).await?;
    }
    load().map_err(|error| gateway_failure(error, config))
}

/// Waits until the local node has a quorum and has announced its address. Caches the nodes'
/// addresses for `identity` and for the administrator, whose files may name an earlier one.
pub async fn wait_for_node(
    dir: &SiteDirectory,
    identity: &Identity,
    timeout: Duration,
) -> Result<Client, Failure> {
    let address = dir.settings.node_address();
    let client = Client::new(identity, slice::from_ref(address), timeout)?;
    let deadline = Instant::now() + timeout;
    let nodes = loop {
        let error = match read_addresses(&client).await {
            Ok(nodes) if nodes.iter().any(|(_, listed)| listed == address) => break nodes,
            Ok(_) => failure(tr!("serve-address-pending", address), restart_remedy()),
            // Even the administrator is rejected until the bootstrap has been committed.
            Err(error) => error.into(),
        };
        if Instant::now() > deadline {
            return Err(error);
        }
        sleep(POLL_INTERVAL).await;
    };
    identity.remember(&nodes);
    // The administrator's identity may have been moved to a safer place.
    if let Ok(admin) = Identity::load(&dir.admin_identity()) {
        admin.remember(&nodes);
    }
    Ok(client)
}

async fn read_addresses(client: &Client) -> Result<Vec<(String, String)>, ClientError> {
    let status = client.ask(api::GetClusterRequest { linearizable: true }).await?;
    Ok(cli::connection::addresses(&status.cluster.unwrap_or_default()))
}

pub async fn connect_as_admin(dir: &SiteDirectory) -> Result<Client, Failure> {
    let file = dir.admin_identity();
    let admin = Identity::load(&file).map_err(|error| unusable_identity(&file, &error))?;
    wait_for_node(dir, &admin, TIMEOUT).await
}

/// Returns the machine's time zone, if it has an IANA name.
fn machine_zone() -> Option<Zone> {
    let variable = env::var("TZ").ok().filter(|tz| !tz.is_empty() && !tz.ends_with("/localtime"));
    let name = variable.or_else(|| iana_time_zone::get_timezone().ok())?;
    let name = name.rsplit("zoneinfo/").next()?;
    Zone::from_tz_variable(name)?.to_string().parse().ok()
}

/// Returns the commands that create a centre in which the administrator can answer a chat.
fn first_configuration(settings: &SiteSettings, zone: &Zone) -> Result<Vec<Command>, Failure> {
    let text = format!(
        include_str!("centre.toml"),
        zone = zone,
        site = settings.site,
        admin = settings.admin,
        widget = tr!("serve-widget-name"),
        queue = tr!("serve-queue-name"),
    );
    let file = CentreFile::parse(&text).map_err(invalid_settings)?;
    let mut commands = file.to_commands(now()).map_err(invalid_settings)?;
    for command in &mut commands {
        if let Command::Config(ConfigCommand::Put(put)) = command
            && let Object::Settings(settings) = &mut put.object
        {
            settings.options.web_owned.extend(EditableKind::ALL);
        }
    }
    Ok(commands)
}

/// Connects with the node's own identity to the local node, and to the others in case it lacks the
/// CA key.
pub struct NodeConnector {
    node_dir: PathBuf,
    local: String,
}

pub struct NodeConnection {
    pub client: Client,
    identity: Identity,
    addresses: Vec<String>,
}

impl NodeConnector {
    pub fn new(dir: &SiteDirectory) -> Self {
        Self { node_dir: dir.node_dir(), local: dir.settings.node_address().clone() }
    }

    pub fn connect(&self) -> Result<NodeConnection, Failure> {
        let file = self.node_dir.join(node::bootstrap::IDENTITY_FILE);
        let identity = Identity::load(&file).map_err(|error| unusable_identity(&file, &error))?;
        // The owner's identity lists the current members, unless the node has only just joined.
        let owner = Identity::load(&cli::connection::local_identity(&self.node_dir));
        let others = owner.map(|owner| owner.nodes()).unwrap_or_else(|_| {
            let joined = JoinedRecord::load(&self.node_dir.join(JOINED_FILE));
            joined.into_iter().flat_map(|it| it.members).map(|(_, it)| it.address).collect()
        });
        let mut addresses = vec![self.local.clone()];
        addresses.extend(others.into_iter().filter(|address| *address != self.local));
        let client = Client::new(&identity, &addresses, super::NODE_WAIT)?;
        Ok(NodeConnection { client, identity, addresses })
    }
}

/// Sends a query with the identity of the site's node, which need not run.
pub async fn ask_as_node<Q: Question + Clone>(
    dir: &SiteDirectory,
    query: Q,
) -> Result<Q::Answer, Failure> {
    let (connector, deadline) = (NodeConnector::new(dir), Instant::now() + TIMEOUT);
    loop {
        match connector.connect()?.client.ask(query.clone()).await {
            // Nodes reject a member that they have not learnt of yet.
            Err(ClientError::Unavailable { .. } | ClientError::NotPermitted { .. })
                if Instant::now() < deadline =>
            {
                sleep(POLL_INTERVAL).await
            }
            result => return Ok(result?),
        }
    }
}

/// Requests the gateway's certificate with the node's identity, from any node that has the CA key.
async fn issue_gateway_identity(dir: &SiteDirectory, file: &Path) -> Result<(), Failure> {
    let principal = SiteId::new(&dir.settings.site)
        .and_then(|site| gateway_principal(&site))
        .map_err(invalid_settings)?;
    let key = NewKey::begin(file, &principal, CERTIFICATE_DAYS, true, client::new_request())?;
    let request = api::EnrolGatewayRequest {
        principal: principal.to_string(),
        signing_request: key.ask(None)?.signing_request,
    };
    let certificate = ask_as_node(dir, request).await?;
    let NodeConnection { identity, addresses, .. } = NodeConnector::new(dir).connect()?;
    key.write(&certificate, &identity, &addresses)?;
    Ok(key.end()?)
}

/// Returns why the cluster will not survive the loss of a site once all its nodes have caught up.
pub async fn tolerance_advice(client: &Client) -> Option<String> {
    let cluster = client.ask(api::GetClusterRequest::default()).await.ok()?.cluster?;
    let voting =
        cluster.nodes.iter().filter(|node| !node.leaving && node.role() != NodeRole::Learner);
    let sites: Vec<_> = voting.flat_map(|node| SiteId::new(&node.site)).collect();
    let why = acd::members::survival(&sites).why;
    (sites.len() > 1 && !why.is_empty()).then(|| i18n::localise_received(&why).into_owned())
}

/// Returns whether the cluster takes backups whose recovery key no administrator has confirmed.
pub async fn is_key_unconfirmed(client: &Client) -> bool {
    let status = client.ask(api::GetBackupStatusRequest::default()).await;
    status.is_ok_and(|it| it.is_enabled && it.key.is_none_or(|key| key.confirmed_ms.is_none()))
}

/// Invites the first administrator, unless they have set a password or bound an SSO identity.
pub async fn invite_admin(dir: &mut SiteDirectory) -> Result<Option<Invitation>, Failure> {
    if dir.settings.stage == SetupStage::Complete {
        return Ok(None);
    }
    let client = connect_as_admin(dir).await?;
    let principal = PrincipalId::new(&dir.settings.admin).map_err(invalid_settings)?;
    let query = api::ListIdentitiesRequest {
        linearizable: true,
        principal: Some(principal.to_string()),
        ..api::ListIdentitiesRequest::default()
    };
    let rows = client.identities(query).await?.identities;
    if rows.iter().any(|row| row.password_ms.is_some() || row.sso_binding.is_some()) {
        dir.set_stage(SetupStage::Complete)?;
        return Ok(None);
    }
    let (invitation, expires) = (Invitation::draw(), now().plus(INVITATION_FOR));
    let invite = IdentityCommand::Invite { principal, invitation: invitation.public(), expires };
    client.administer(&Command::Identity(invite), AUDIT_REASON).await?;
    Ok(Some(invitation))
}

fn now() -> LogTime {
    LogTime(SystemClock.now_ms())
}

fn invalid_settings(error: impl Display) -> Failure {
    failure(localise_or_quote(&error.to_string()), tr!("serve-file-remedy"))
}
