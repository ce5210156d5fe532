//! The administrative steps of a start: the first configuration, the gateway's identity, and the
//! administrator's invitation.

use std::fmt::Display;
use std::path::Path;
use std::time::Duration;
use std::{env, slice};

use acd::command::{Command, ConfigCommand, IdentityCommand};
use acd::config::{EditableKind, Object};
use acd::ids::PrincipalId;
use acd::limits::INVITATION_FOR;
use acd::time::LogTime;
use centre_file::{CentreFile, Zone};
use cli::{Failure, unusable_identity};
use client::{Client, ClientError, Identity, Invitation, NewKey};
use gateway::{GatewayError, ServicesConfig, load_identity};
use i18n::{localise_or_quote, tr};
use node::environment::{SystemClock, WallClock};
use node::program::say;
use proto::api::v1 as api;
use tokio::time::{Instant, sleep};

use super::directory::{SetupStage, SiteDirectory, SiteSettings};
use super::{POLL_INTERVAL, failure};
use crate::gateway::gateway_failure;

const AUDIT_REASON: Option<&str> = Some("quorumcall serve");
const TIMEOUT: Duration = Duration::from_secs(60);
/// The gateway renews its certificate itself.
const CERTIFICATE_DAYS: u32 = 365;

/// Configures a new centre. Returns the gateway's identity, which is issued if it is missing or has
/// expired.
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
        let (_, client) = connect_as_admin(dir).await?;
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
    if !config.identity.exists() || matches!(load(), Err(GatewayError::CertificateExpired { .. })) {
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
            Ok(_) => {
                failure(tr!("serve-address-pending", address), tr!("serve-node-exited-remedy"))
            }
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

async fn connect_as_admin(dir: &SiteDirectory) -> Result<(Identity, Client), Failure> {
    let file = dir.admin_identity();
    let admin = Identity::load(&file).map_err(|error| unusable_identity(&file, &error))?;
    let client = wait_for_node(dir, &admin, TIMEOUT).await?;
    Ok((admin, client))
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
        gateway = gateway_principal(settings)?,
        queue = tr!("serve-queue-name"),
    );
    let file = CentreFile::parse(&text).map_err(invalid_settings)?;
    let mut commands = file.to_commands(now()).map_err(invalid_settings)?;
    commands.retain_mut(|command| {
        let Command::Config(ConfigCommand::Put(put)) = command else { return true };
        if let Object::Settings(settings) = &mut put.object {
            settings.options.web_owned.extend(EditableKind::ALL);
        }
        // The bootstrap has created the site.
        !matches!(put.object, Object::Site(_))
    });
    Ok(commands)
}

fn gateway_principal(settings: &SiteSettings) -> Result<PrincipalId, Failure> {
    // An id has at most 63 characters.
    let name = format!("gateway-{:.53}", settings.site);
    PrincipalId::new(&if name == settings.admin { name + "-1" } else { name })
        .map_err(invalid_settings)
}

async fn issue_gateway_identity(dir: &SiteDirectory, file: &Path) -> Result<(), Failure> {
    let (admin, client) = connect_as_admin(dir).await?;
    let (principal, request) =
        (gateway_principal(&dir.settings)?, client.new_dated_request().await);
    let begin = || NewKey::begin(file, &principal, CERTIFICATE_DAYS, true, request.clone());
    let mut key = begin()?;
    if key.is_resumed() {
        // The request of an interrupted start may be too old to repeat.
        key.end()?;
        key = begin()?;
    }
    let certificate = client.issue(&admin, &key.ask(AUDIT_REASON)?).await?;
    key.write(&certificate, &admin, slice::from_ref(dir.settings.node_address()))?;
    Ok(key.end()?)
}

/// Invites the first administrator, unless they have set a password.
pub async fn invite_admin(dir: &mut SiteDirectory) -> Result<Option<Invitation>, Failure> {
    if dir.settings.stage == SetupStage::Complete {
        return Ok(None);
    }
    let (admin, client) = connect_as_admin(dir).await?;
    let principal = admin.principal.clone();
    let query = api::ListIdentitiesRequest {
        linearizable: true,
        principal: Some(principal.to_string()),
        ..api::ListIdentitiesRequest::default()
    };
    if client.identities(query).await?.identities.iter().any(|row| row.password_ms.is_some()) {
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
