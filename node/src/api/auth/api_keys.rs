//! API keys: a call that carries a key's secret is attributed to the key's owner, regardless of who
//! sends it.
//!
//! A gateway forwards client requests over its own connection, each with the client's secret in
//! `authorization: Bearer qc_…`. The call gets the roles of the key's owner and none of the
//! gateway's.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::command::{OperationsCommand, Submission};
use acd::ids::PrincipalId;
use acd::ssh_key::PublicKey;
use acd::text::Label;
use acd::time::LogTime;
use i18n::error_text;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::stored::v1 as stored;
use proto::stored::v1::config_command::Command;
use ring::digest::{SHA256, digest};
use tonic::Status;

use super::admission::expired_key_message;
use super::permissions::{ApiKeyUse, Method};
use crate::environment::WallClock;
use crate::errors;
use crate::node::Node;
use crate::rpc::{Caller, CallerCredential, not_started};
use crate::submit::Answer;

/// Timeout for a quorum to confirm that an API key is valid, or to record its use. A client of five
/// nodes fails over after 2 s, by which time this node has responded from its local state.
const QUORUM_TIMEOUT: Duration = Duration::from_millis(800);
/// Minimum interval between audit entries for the use of one API key, about one work shift.
const KEY_AUDIT_INTERVAL: Duration = Duration::from_secs(12 * 3_600);
/// Delay before retrying to record an API key's use in the audit log.
const AUDIT_RETRY_DELAY: Duration = Duration::from_secs(60);

/// Returns whether an admin's API key may submit this configuration command.
pub(crate) fn is_allowed_for_api_key(command: &stored::ConfigCommand) -> bool {
    matches!(
        command.command,
        Some(Command::PutWebhook(_) | Command::DeleteWebhook(_) | Command::ReplayWebhook(_))
    )
}

pub struct ApiKeys<RT: AsyncRuntime> {
    node: Node<RT>,
    wall_clock: Arc<dyn WallClock>,
    /// The API keys used on this node, and when the use of each is next due to be audited.
    audit_due: Mutex<BTreeMap<PublicKey, RT::Instant>>,
}

impl<RT: AsyncRuntime> ApiKeys<RT> {
    pub fn new(node: Node<RT>, wall_clock: Arc<dyn WallClock>) -> Self {
        Self { node, wall_clock, audit_due: Mutex::default() }
    }

    /// Authenticates an API key's secret for a call of `method`, and returns the key's owner.
    pub(crate) async fn authenticate(
        &self,
        secret: &[u8],
        method: &Method,
    ) -> Result<Caller, Status> {
        let mut hash = [0; 32];
        hash.copy_from_slice(digest(&SHA256, secret).as_ref());
        let key = PublicKey::of_program(hash);
        // Catch up first, because the key may have just been revoked.
        let is_current =
            RT::timeout(QUORUM_TIMEOUT, self.node.catch_up()).await.is_ok_and(|view| view.is_ok());
        let found = {
            let view = self.node.state().view();
            let now = view.centre().now().max(LogTime(self.wall_clock.now_ms()));
            if is_current && let Some(why) = expired_key_message(view.centre(), &key, now) {
                return Err(errors::unauthenticated(why));
            }
            let found = view.centre().admitted_by(&key, now);
            found.map(|found| {
                let may_call = method.check_access(view.centre(), &found.principal).is_ok();
                (found.principal.clone(), found.name.clone(), may_call)
            })
        };
        match found {
            // Without a quorum, reads fall back to the local state, as they do for users.
            Some((principal, name, may_call))
                if is_current || method.api_keys == ApiKeyUse::Always =>
            {
                // A denied call does not count as use of the key.
                if is_current && may_call {
                    self.audit_key_use(&key, &principal, &name).await;
                }
                Ok(Caller::new(principal, CallerCredential::Key(key)))
            }
            None if is_current => Err(errors::unauthenticated(error_text!("api-key-invalid"))),
            _ => Err(not_started(error_text!("api-key-no-quorum"))),
        }
    }

    fn lock_audit_due(&self) -> MutexGuard<'_, BTreeMap<PublicKey, RT::Instant>> {
        // Poisoning is harmless: each update is a single insertion or removal.
        self.audit_due.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the use of a key in the audit log, unless it was recorded recently.
    async fn audit_key_use(&self, key: &PublicKey, principal: &PrincipalId, name: &Label) {
        let now = RT::Instant::now();
        {
            let mut audit_due = self.lock_audit_due();
            if audit_due.get(key).is_some_and(|again| now < *again) {
                return;
            }
            audit_due.retain(|_, again| now < *again);
            // Set this before the attempt, because the call may be cancelled.
            audit_due.insert(key.clone(), now + AUDIT_RETRY_DELAY);
        }
        // The longest names leave no room for the prefix.
        let origin = Label::new(&format!("key {name}")).unwrap_or_else(|_| name.clone());
        let signs_in = Submission::new(
            principal.clone(),
            OperationsCommand::SignIn { way: origin, session: None }.into(),
        );
        let is_permitted = {
            let view = self.node.state().view();
            let needed = acd::roles::needed_at(&signs_in.command, view.centre().version());
            view.centre().roles_of(principal).any_of(needed)
        };
        // Below feature level 5, a working wallboard would be audited as a rejected sign-in.
        if !is_permitted {
            return;
        }
        let answer = RT::timeout(QUORUM_TIMEOUT, self.node.router().call(&signs_in)).await;
        if matches!(answer, Ok(Answer::Committed { .. })) {
            self.lock_audit_due().insert(key.clone(), now + KEY_AUDIT_INTERVAL);
        } else {
            tracing::warn!(%principal, key = %name, "failed to record API key use in the audit log");
        }
    }
}

#[cfg(test)]
mod tests {
    use proto::stored::v1::config_command::{
        DeleteWebhook, PutPrincipal, PutWebhook, ReportWebhook,
    };

    use super::*;

    #[test]
    fn api_keys_configure_only_webhooks() {
        let is_taken =
            |command| is_allowed_for_api_key(&stored::ConfigCommand { command: Some(command) });
        assert!(is_taken(Command::PutWebhook(PutWebhook::default())));
        assert!(is_taken(Command::DeleteWebhook(DeleteWebhook::default())));
        assert!(!is_taken(Command::PutPrincipal(PutPrincipal::default())));
        assert!(!is_taken(Command::ReportWebhook(ReportWebhook::default())));
        assert!(!is_allowed_for_api_key(&stored::ConfigCommand::default()));
    }
}
