//! Finds the account of an SSO user, and [binds](acd::features::sign_in::binding) it to them.
//!
//! Below feature level 7, nothing can be bound. Nodes then apply only the rule for user names.

use acd::Centre;
use acd::command::Submission;
use acd::config::Provider;
use acd::features::sign_in::CredentialCommand;
use acd::ids::{AgentId, NodeId, PrincipalId};
use acd::level::ACCOUNT_BINDING;
use acd::rejection::Rejection;
use acd::ssh_key::PublicKey;
use acd::text::Label;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::error_text::ErrorText;
use tonic::Status;

use super::RelyingParty;
use super::identify::SsoUser;
use crate::errors;
use crate::identity::{node_principal, sha256};
use crate::sessions::{hash_secret, is_session_secret};

impl<RT: AsyncRuntime> RelyingParty<RT> {
    /// Fails unless the cluster's feature level has SSO bindings.
    pub(super) fn check_binding_supported(&self) -> Result<(), Status> {
        let (now, needs) = (self.recorder.node.state().view().centre().version(), ACCOUNT_BINDING);
        let too_low = Rejection::NeedsUpgrade { now, needs };
        if now < needs {
            Err(errors::failed_precondition(errors::rejection(&too_low)))
        } else {
            Ok(())
        }
    }

    /// Binds the account that owns `secret`, an invitation or a password session, and returns it.
    pub(super) async fn bind_by_proof(
        &self,
        user: &SsoUser,
        secret: &str,
        origin: &str,
    ) -> Result<PrincipalId, Status> {
        self.check_binding_supported()?;
        let (proof, kind) = match is_session_secret(secret.as_bytes()) {
            true => (hash_secret(secret.as_bytes()), "password"),
            false => (PublicKey::of_invitation(sha256(&[secret.as_bytes()])), "invitation"),
        };
        let now = self.now();
        let owner = self.recorder.node.state().view().centre().binding_owner(&proof, now).cloned();
        let owner =
            owner.ok_or_else(|| errors::unauthenticated(error_text!("sso-proof-invalid")))?;
        self.bind(user, &owner, Some(proof), &format!("{kind}, {origin}")).await?;
        Ok(owner)
    }

    /// Returns the user's account, which is bound first if its name suffices. `renewed` is the owner
    /// of the session that is being renewed, if any.
    pub(super) async fn find_account(
        &self,
        provider: &Provider,
        user: &SsoUser,
        renewed: Option<&PrincipalId>,
        origin: &str,
    ) -> Result<PrincipalId, Status> {
        let (principal, refusal, can_bind) = {
            let view = self.recorder.node.state().view();
            let centre = view.centre();
            let bound = centre.sso_account(&user.claims.identity);
            let principal = match bound {
                Some(principal) => principal.clone(),
                None => user.claims.principal(provider).map_err(|why| user.rejection(why))?,
            };
            if renewed.is_some_and(|owner| *owner != principal) {
                return Err(errors::failed_precondition(error_text!(
                    "sso-user-changed",
                    principal
                )));
            }
            let has_groups =
                user.claims.grant(provider).is_some_and(|(roles, _)| !roles.is_empty());
            if !has_groups && centre.roles_of(&principal).is_empty() {
                return Err(user.rejection(error_text!("sso-no-roles", principal)));
            }
            if bound.is_some() || renewed.is_some() && is_unbound_and_busy(centre, &principal) {
                return Ok(principal);
            }
            let refusal = name_refusal(centre, &principal);
            (principal, refusal, centre.version() >= ACCOUNT_BINDING)
        };
        // A binding that will be rejected is submitted too, for its audit entry.
        let bound = if can_bind { self.bind(user, &principal, None, origin).await } else { Ok(()) };
        match refusal {
            Some(why) => Err(errors::failed_precondition(why)),
            None => bound.map(|()| principal),
        }
    }

    async fn bind(
        &self,
        user: &SsoUser,
        principal: &PrincipalId,
        proof: Option<PublicKey>,
        origin: &str,
    ) -> Result<(), Status> {
        let (principal, identity) = (principal.clone(), user.claims.identity.clone());
        let command = CredentialCommand::BindSso { principal, identity, proof };
        let node = node_principal(NodeId(self.recorder.node.number()));
        let way = Label::new(origin).ok();
        self.recorder.submit(&Submission { way, ..Submission::new(node, command.into()) }).await
    }
}

/// Returns why a matching user name does not suffice for an account.
fn name_refusal(centre: &Centre, principal: &PrincipalId) -> Option<ErrorText> {
    if centre.sso_binding(principal).is_some() {
        return Some(error_text!("sso-account-taken", principal));
    }
    (!centre.can_bind_by_name(principal)).then(|| error_text!("sso-account-unbound", principal))
}

/// Returns whether `principal` is an agent in a contact, whose session began before an upgrade to
/// account binding. Such a session is checked when the contact ends.
fn is_unbound_and_busy(centre: &Centre, principal: &PrincipalId) -> bool {
    let agent = AgentId::new(principal.as_str()).ok();
    centre.sso_binding(principal).is_none()
        && agent.as_ref().and_then(|id| centre.agent(id)).is_some_and(|agent| agent.is_busy())
}
