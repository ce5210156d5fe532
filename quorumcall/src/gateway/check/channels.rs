//! Checks of the chat listener, the mailboxes, the bots and their queues.

use std::io;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use client::Client;
use gateway::{GatewayError, RouteStatus, ServicesConfig};
use i18n::{localise_error, localise_received, tr};
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::{Finding, Status};

const PROBE_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) async fn check(config: &ServicesConfig) -> Vec<Finding> {
    let mut findings = Vec::new();
    if let Some(chat) = &config.channels.chat {
        let result = match connect(chat.listen).await {
            Ok(_) => (Status::Ok, tr!("gateway-check-chat-ok")),
            Err(_) => (Status::Failed, tr!("gateway-check-chat-down")),
        };
        findings.push(Finding::new("chat", chat.listen, result));
    }
    let inboxes = config.channels.inboxes().check().await;
    if let Some(offline) = config.channels.widget().and_then(|chat| chat.offline.as_ref())
        && !inboxes.iter().any(|inbox| inbox.is_mailbox && inbox.name == offline.mailbox)
    {
        let result = (Status::Warning, tr!("gateway-check-offline-mailbox-missing"));
        findings.push(Finding::new("mailbox", &offline.mailbox, result));
    }
    for inbox in inboxes {
        let result = match inbox.result {
            Ok(address) => (Status::Ok, tr!("gateway-check-inbox-ok", address)),
            Err(error) => (Status::Failed, localise_error(&error).unwrap_or(error.message)),
        };
        let check = if inbox.is_mailbox { "mailbox" } else { "telegram" };
        findings.push(Finding::new(check, inbox.name, result));
    }
    match check_references(config).await {
        Ok(references) => findings.extend(references),
        Err(error) => {
            let error = error.to_string();
            let detail = tr!("gateway-check-queues-unknown", error = localise_received(&error));
            findings.push(Finding::new(
                "queue",
                config.identity.display(),
                (Status::Warning, detail),
            ));
        }
    }
    findings
}

async fn connect(mut listen: SocketAddr) -> io::Result<TcpStream> {
    if listen.ip().is_unspecified() {
        listen.set_ip(if listen.is_ipv4() {
            Ipv4Addr::LOCALHOST.into()
        } else {
            Ipv6Addr::LOCALHOST.into()
        });
    }
    timeout(PROBE_TIMEOUT, TcpStream::connect(listen)).await?
}

async fn check_references(config: &ServicesConfig) -> Result<Vec<Finding>, GatewayError> {
    let identity = gateway::load_identity(&config.identity, config.source)?;
    let client = Client::new(&identity, &[], PROBE_TIMEOUT)?;
    let routes = config.references.check_routes(&client).await?;
    let skills = config.references.missing_skills(&client).await?.into_iter().map(|skill| {
        Finding::new("skill", skill, (Status::Failed, tr!("gateway-check-skill-missing")))
    });
    Ok(routes.into_iter().map(describe_route).chain(skills).collect())
}

fn describe_route(RouteStatus { queue, channel, is_accepted }: RouteStatus) -> Finding {
    let result = match is_accepted {
        true => (Status::Ok, tr!("gateway-check-queue-ok", channel)),
        false => (Status::Failed, tr!("gateway-check-queue-unsuitable", channel)),
    };
    Finding::new("queue", queue, result)
}
