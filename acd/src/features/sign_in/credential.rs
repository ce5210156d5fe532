//! Credentials that are issued without an administrator.

use alloc::format;

use super::binding::SsoIdentity;
use super::password::{Password, PasswordHash};
use crate::apply::{Outcome, unknown_object};
use crate::codec::stored::stored_commands;
use crate::command::CommandMetadata;
use crate::command::metadata::{centre_wide_metadata, own_account_metadata};
use crate::config::limit;
use crate::event::{Event, ObjectKind};
use crate::ids::{PrincipalId, SiteId};
use crate::level::{ACCOUNT_BINDING, SELF_SERVICE_CREDENTIALS};
use crate::limits::PRINCIPALS_MAX;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::{Role, Roles};
use crate::site::NodeRole;
use crate::ssh_key::PublicKey;
use crate::state::centre::Centre;
use crate::time::LogTime;

/// A command that a node submits after verifying another node's or a user's credentials.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum CredentialCommand {
    /// Lists a certificate for the gateway of the sending node's site, and creates its principal if
    /// necessary. The node must have the voter role, which already entitles it to the CA key.
    EnrolGateway {
        /// The [`gateway_principal`] of the site.
        principal: PrincipalId,
        /// The certificate's serial number.
        serial: u128,
        /// The certificate's expiry.
        expires: LogTime,
    },
    /// Replaces the sender's password, and ends the sessions that began with it.
    ChangePassword {
        /// When the verified password was chosen, which fences the command against a reset.
        replaces: LogTime,
        /// The new password's hash. `None` in the audit log.
        password: Option<PasswordHash>,
    },
    /// [Binds](super::binding) an account to an identity that the OpenID provider has authenticated.
    BindSso {
        /// The account.
        principal: PrincipalId,
        /// The user at the provider.
        identity: SsoIdentity,
        /// The account's invitation or new password session, which the command consumes. `None` if
        /// only the user name matches.
        proof: Option<PublicKey>,
    },
}

stored_commands! {
    CredentialCommand in credential_command {
        EnrolGateway { principal, serial; expires as expires_ms }
        ChangePassword { password; replaces as replaces_ms }
        BindSso { principal, identity, proof }
    }
}

/// Returns the principal that the nodes of `site` may enrol.
///
/// # Errors
///
/// Fails if the site's id is too long for the prefix `gateway-`.
pub fn gateway_principal(site: &SiteId) -> Result<PrincipalId, Rejection> {
    PrincipalId::new(&format!("gateway-{site}"))
}

impl CredentialCommand {
    pub(super) fn metadata(&self) -> CommandMetadata<'_> {
        let metadata = match self {
            Self::EnrolGateway { principal, .. } => {
                centre_wide_metadata("gateway enrol", SELF_SERVICE_CREDENTIALS, &[Role::Node])
                    .without_elevation()
                    .with_subject(principal)
            }
            Self::BindSso { principal, .. } => {
                centre_wide_metadata("identity bind", ACCOUNT_BINDING, &[Role::Node])
                    .without_elevation()
                    .with_subject(principal)
            }
            Self::ChangePassword { .. } => {
                own_account_metadata("choose a password", SELF_SERVICE_CREDENTIALS)
            }
        };
        metadata.nodes_only("only nodes submit verified credentials")
    }

    pub(super) fn apply(self, centre: &mut Centre, sender: &PrincipalId) -> Outcome {
        match self {
            Self::EnrolGateway { principal, serial, expires } => {
                centre.enrol_gateway(sender, &principal, serial, expires)
            }
            Self::ChangePassword { replaces, password } => {
                centre.change_password(sender, replaces, password)
            }
            Self::BindSso { principal, identity, proof } => {
                centre.bind_sso(principal, identity, proof.as_ref())
            }
        }
    }
}

impl Centre {
    fn enrol_gateway(
        &mut self,
        sender: &PrincipalId,
        principal: &PrincipalId,
        serial: u128,
        expires: LogTime,
    ) -> Outcome {
        let voter = self.members().find(|(node, site)| {
            sender.as_str() == format!("node-{}", node.id.0)
                && node.role == NodeRole::Voter
                && !node.leaving
                && gateway_principal(site).as_ref() == Ok(principal)
        });
        let what = "only a node with the voter role can enrol its site's gateway";
        let site = voter.ok_or(Rejection::InvalidConfig { what })?.1.clone();
        let (roles, held) = (Roles::of(&[Role::Gateway, Role::Ingress]), self.roles_of(principal));
        let is_new = held.is_empty() && self.principals.find(principal.as_str()).is_none();
        if !is_new && held != roles {
            let what = "the gateway's principal must have exactly the roles gateway and ingress";
            return Err(Rejection::InvalidConfig { what });
        }
        limit("principals", self.principals.len() + usize::from(is_new), PRINCIPALS_MAX)?;
        let reply = self.issue_certificate(principal, serial, expires, false)?;
        if is_new {
            let slot = self.configure_principal(principal, roles, Some(site), None)?;
            self.emit_revision(
                ObjectKind::Principal,
                principal.as_str(),
                self.principals.get(slot).revision,
            );
        }
        Ok(reply)
    }

    fn change_password(
        &mut self,
        principal: &PrincipalId,
        replaces: LogTime,
        hash: Option<PasswordHash>,
    ) -> Outcome {
        let is_current = self.password_of(principal).is_some_and(|it| it.chosen == replaces);
        let hash = hash
            .filter(|_| is_current)
            .ok_or_else(|| unknown_object("password of", principal.as_str()))?;
        self.drop_password(principal);
        let (principal, chosen) = (principal.clone(), self.clocks.now);
        self.features.sign_in.passwords.insert(Password {
            principal: principal.clone(),
            hash,
            chosen,
        });
        self.events.push(Event::Identity { principal, revoked: true });
        Ok(Reply::Done)
    }
}
