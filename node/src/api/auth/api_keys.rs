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
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::stored::v1 as stored;
use proto::stored::v1::config_command::Command;
use ring::digest::{SHA256, digest};
use tonic::Status;

use super::access::expired_key_message;
use super::permissions::check_access;
use crate::environment::WallClock;
use crate::node::Node;
use crate::rpc::{Caller, CallerCredential, not_started};
use crate::sessions::is_session_secret;
use crate::submit::Answer;

/// Timeout for a quorum to confirm that an API key is valid, or to record its use. A client of five
/// nodes fails over after 2 s, by which time this node has responded from its local state.
const QUORUM_TIMEOUT: Duration = Duration::from_millis(800);
/// Minimum interval between audit entries for the use of one API key, about one work shift.
const KEY_AUDIT_INTERVAL: Duration = Duration::from_secs(12 * 3_600);
/// Delay before retrying to record an API key's use in the audit log.
const AUDIT_RETRY_DELAY: Duration = Duration::from_secs(60);
/// Read-only services, which remain available without a quorum.
const READ_ONLY_SERVICES: [&str; 2] = ["/quorumcall.api.v1.Reads/", "/quorumcall.api.v1.History/"];
/// Methods that accept API keys although their services otherwise do not.
const EXTRA_API_KEY_METHODS: [&str; 2] =
    ["/quorumcall.api.v1.Watches/Watch", "/quorumcall.api.v1.Administration/Configure"];

/// Returns whether a method accepts this kind of secret.
///
/// Session secrets are accepted everywhere, subject to the user's roles. API keys may only read,
/// submit contacts, watch and [register webhooks](is_allowed_for_api_key).
pub(super) fn accepts_secret(secret: &[u8], path: &str) -> bool {
    is_session_secret(secret)
        || is_read_only(path)
        || path.starts_with("/quorumcall.api.v1.Contacts/")
        || EXTRA_API_KEY_METHODS.contains(&path)
}

/// Returns whether an admin's API key may submit this configuration command.
pub(super) fn is_allowed_for_api_key(command: &stored::ConfigCommand) -> bool {
    matches!(command.command, Some(Command::PutWebhook(_) | Command::DeleteWebhook(_)))
}

fn is_read_only(path: &str) -> bool {
    READ_ONLY_SERVICES.iter().any(|service| path.starts_with(service))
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

    /// Authenticates an API key's secret for the gRPC method at `path`, and returns the key's
    /// owner.
    pub(super) async fn authenticate(&self, secret: &[u8], path: &str) -> Result<Caller, Status> {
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
                return Err(Status::unauthenticated(why));
            }
            let found = view.centre().admitted_by(&key, now);
            found.map(|found| {
                let may_call = check_access(view.centre(), &found.principal, path).is_ok();
                (found.principal.clone(), found.name.clone(), may_call)
            })
        };
        match found {
            // Without a quorum, reads fall back to the local state, as they do for users.
            Some((principal, name, may_call)) if is_current || is_read_only(path) => {
                // A denied call does not count as use of the key.
                if is_current && may_call {
                    self.audit_key_use(&key, &principal, &name).await;
                }
                Ok(Caller::new(principal, CallerCredential::Key(key)))
            }
            None if is_current => {
                Err(Status::unauthenticated("the API key is unknown, revoked or expired"))
            }
            _ => Err(not_started("cannot verify the API key: no quorum; try again")),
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
    use crate::api::descriptor::api_descriptor;

    #[test]
    fn session_secrets_are_accepted_by_all_methods() {
        assert!(api_descriptor().methods().iter().all(|method| accepts_secret(b"qs_x", method)));
    }

    #[test]
    fn api_keys_only_read_enqueue_watch_and_configure() {
        let taken =
            api_descriptor().methods().iter().filter(|method| accepts_secret(b"qc_x", method));
        let (administration, taken): (Vec<_>, Vec<_>) =
            taken.partition(|method| method.contains(".Administration/"));
        assert_eq!(administration, ["/quorumcall.api.v1.Administration/Configure"]);
        let mut services: Vec<_> =
            taken.into_iter().filter_map(|method| method.split('/').nth(1)).collect();
        services.sort_unstable();
        services.dedup();
        let expected = ["Contacts", "History", "Reads", "Watches"];
        let expected = expected.map(|name| format!("quorumcall.api.v1.{name}"));
        assert_eq!(services, expected);
    }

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
