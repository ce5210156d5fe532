//! `quorumcall identity list`.

use i18n::{localise_static, tr};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::unbind::BoundIdentity;
use super::{ListedCertificate, format_roles, roles, serial_text};
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::{Options, ReadArgs};
use crate::output::{Freshness, Printable, Table, format_future, left, print, right, time};

/// The number of principals requested per page.
const PAGE_SIZE: u32 = 1_000;

pub(super) fn list(options: &Options, read: ReadArgs) -> Result<String, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let mut request = api::ListIdentitiesRequest {
        linearizable: read.linearizable,
        page_size: PAGE_SIZE,
        ..api::ListIdentitiesRequest::default()
    };
    let mut identities: Vec<PrincipalRow> = Vec::new();
    let freshness = loop {
        let page_request = request.clone();
        let page =
            conversation.request(|client| async move { client.identities(page_request).await })?;
        identities.extend(page.identities.iter().map(PrincipalRow::of));
        match identities.last() {
            Some(last) if page.more => request.after.clone_from(&last.principal),
            _ => break Freshness::of(page.freshness)?,
        }
    };
    print(&IdentityList { freshness, identities }, options.output)
}

/// A principal and its current and revoked credentials.
#[derive(Debug, Serialize)]
struct PrincipalRow {
    principal: String,
    roles: Vec<&'static str>,
    /// The kind of principal: `person`, `machine` (ingress, gateway or wallboard), `agent`, or
    /// `unknown` if no role indicates the kind.
    kind: &'static str,
    certificates: Vec<ListedCertificate>,
    /// Whether unlisted certificates, which are signed directly with the CA key, are valid too.
    unlisted: bool,
    /// When a previous principal of this name was removed, if ever. Unlisted certificates signed
    /// before then are invalid.
    unlisted_since_ms: Option<u64>,
    /// Whether no certificate is valid.
    revoked: bool,
    /// The serial numbers of revoked unlisted certificates, in hex.
    revoked_serials: Vec<String>,
    revision: u64,
    /// Open sessions, oldest first.
    sessions: Vec<Session>,
    /// When the password was set. `None` if there is no password.
    password_ms: Option<u64>,
    /// When the invitation to set a password expires. `None` if there is no invitation.
    invited_until_ms: Option<u64>,
    /// The SSO identity that can sign in as this principal, if any.
    sso: Option<BoundIdentity>,
    /// The principal's scope. `None` if unrestricted.
    only: Option<PrincipalScope>,
}

/// The part of the centre that a principal may view and manage.
#[derive(Debug, Serialize)]
struct PrincipalScope {
    teams: Vec<String>,
    queues: Vec<String>,
    sites: Vec<String>,
}

/// The session of a user who logged in without a certificate.
#[derive(Debug, Serialize)]
struct Session {
    /// The authentication method and source address.
    way: String,
    began_ms: u64,
    expires_ms: u64,
}

impl PrincipalRow {
    fn of(row: &api::IdentityRow) -> Self {
        let roles = roles(&row.roles);
        let has_any_role = |names: &[&str]| roles.iter().any(|role| names.contains(role));
        let kind = if has_any_role(&["viewer", "supervisor", "operator", "admin", "listener"]) {
            "person"
        } else if has_any_role(&["ingress", "gateway", "wallboard"]) {
            "machine"
        } else if has_any_role(&["agent"]) {
            "agent"
        } else {
            "unknown"
        };
        Self {
            principal: row.principal.clone(),
            kind,
            certificates: row.certificates.iter().map(ListedCertificate::of).collect(),
            unlisted: row.unlisted,
            unlisted_since_ms: Some(row.unlisted_since_ms).filter(|since| *since > 0),
            revoked: row.certificates.is_empty() && !row.unlisted && !row.reactivated,
            revoked_serials: row.revoked.iter().map(|serial| serial_text(serial)).collect(),
            revision: row.revision,
            sessions: row.sessions.iter().map(Session::of).collect(),
            password_ms: row.password_ms,
            invited_until_ms: row.invited_until_ms,
            sso: BoundIdentity::of(row),
            only: row.scope.clone().map(|scope| {
                let stored::Scope { teams, queues, sites } = scope;
                PrincipalScope { teams, queues, sites }
            }),
            roles,
        }
    }

    fn other_credentials(&self) -> String {
        match (self.unlisted, self.unlisted_since_ms) {
            _ if self.revoked => tr!("identity-unlisted-all-revoked").into(),
            (true, Some(since)) => tr!("identity-unlisted-valid-since", time = time(since)),
            (true, None) if self.revoked_serials.is_empty() => {
                tr!("identity-unlisted-valid").into()
            }
            (true, None) => {
                tr!("identity-unlisted-valid-except", serials = self.revoked_serials.join(", "))
            }
            (false, _) => tr!("word-revoked").into(),
        }
    }
}

impl PrincipalScope {
    /// Joins the names of the scope's teams, queues and sites into one list. Only the JSON output
    /// distinguishes them.
    fn joined_names(&self) -> String {
        let Self { teams, queues, sites } = self;
        let all: Vec<_> = teams.iter().chain(queues).chain(sites).map(String::as_str).collect();
        all.join(", ")
    }
}

impl Session {
    fn of(stored: &api::SessionRow) -> Self {
        let api::SessionRow { way, began_ms, expires_ms } = stored;
        Self { way: way.clone(), began_ms: *began_ms, expires_ms: *expires_ms }
    }
}

#[derive(Debug, Serialize)]
struct IdentityList {
    freshness: Freshness,
    identities: Vec<PrincipalRow>,
}

impl Printable for IdentityList {
    fn table(&self) -> String {
        let mut table = Table::new([
            left("PRINCIPAL"),
            left("KIND"),
            left("ROLES"),
            left("CERTIFICATE"),
            right("EXPIRES"),
            left("UNLISTED"),
            right("SESSIONS"),
            left("SCOPE"),
            left("SSO SUBJECT"),
        ]);
        for row in &self.identities {
            let who =
                [row.principal.clone(), localise_static(row.kind).into(), format_roles(&row.roles)];
            // One line per certificate. Only the first line names the principal.
            for at in 0..row.certificates.len().max(1) {
                let [principal, kind, roles] =
                    if at == 0 { who.clone() } else { Default::default() };
                let certificate = row.certificates.get(at);
                let expires =
                    certificate.map(|c| format_future(c.expires_ms, self.freshness.now_ms));
                let serial = certificate.map(|c| c.serial.clone());
                let others = if at == 0 { row.other_credentials() } else { String::new() };
                let sessions = Some(row.sessions.len()).filter(|count| at == 0 && *count > 0);
                let only = row.only.as_ref().filter(|_| at == 0).map(PrincipalScope::joined_names);
                let sso = row.sso.as_ref().filter(|_| at == 0).map(|sso| sso.subject.clone());
                table.row([
                    principal,
                    kind,
                    roles,
                    serial.unwrap_or_default(),
                    expires.unwrap_or_default(),
                    others,
                    sessions.map(|count| count.to_string()).unwrap_or_default(),
                    only.unwrap_or_default(),
                    sso.unwrap_or_default(),
                ]);
            }
        }
        format!("{}\n{}", table.text("nobody"), self.freshness.footer())
    }
}
