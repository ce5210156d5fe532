//! Admission and authorisation, checked before a call reaches its service.
//!
//! Roles are replicated state and are looked up in this node's replica. A caller without a role
//! there is rejected, even if the cluster is merely uninitialised or the grant has not been
//! replicated yet. [`super::methods`] maps methods to roles.

use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::ids::PrincipalId;
use acd::roles::{Role, owned_node};
use acd::time::LogTime;
use futures::future::BoxFuture;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::error_text::ErrorText;
use tonic::Status;
use tonic::metadata::MetadataValue;

use super::auth::admission::check_admission;
use super::auth::api_keys::ApiKeys;
use super::auth::permissions::{AccessRule, ApiKeyUse, Effect, Method};
use super::methods::find_method;
use crate::drill::Fence;
use crate::errors;
use crate::identity::{CaKeyPresence, node_of};
use crate::peers::{CA_KEY_HELD_HEADER, REMOVED_HEADER};
use crate::replica::ReplicaState;
use crate::rpc::{Caller, CallerCredential, Gate, not_started};
use crate::sessions::{
    Sessions, hash_secret, is_session_secret, is_ssh_login_secret, unconfirmed_session_status,
};

/// The reads from which the console and the CLI learn that a node has no quorum, and that they
/// should look for an island.
const STATUS_READS: [&str; 2] =
    ["/quorumcall.api.v1.Boards/Follow", "/quorumcall.api.v1.Reads/GetCluster"];

pub struct Access<RT: AsyncRuntime> {
    /// The replicated state, for roles and membership.
    pub state: ReplicaState,
    /// Whether this node holds the CA key.
    pub ca_key_presence: CaKeyPresence,
    /// The incarnation id of this node's disk, which is included in the rejection sent to a node
    /// that was removed from the cluster.
    pub incarnation: u128,
    /// The site of this node.
    pub site: String,
    /// Whether a drill has isolated this node.
    pub fence: Fence,
    /// Resolves API keys to their owners.
    pub api_keys: Arc<ApiKeys<RT>>,
    /// Sessions of users who signed in without a certificate.
    pub sessions: Arc<Sessions<RT>>,
}

impl<RT: AsyncRuntime> Access<RT> {
    /// Returns whether a call is served although a drill has isolated this node.
    ///
    /// A node that hosts an island also serves its stale status to operators, as it would in a real
    /// partition. Nothing crosses between the sites: these reads use only the local replica.
    fn passes_fence(&self, caller: Option<&Caller>, method: &Method) -> bool {
        method.is_fence_exempt
            || (STATUS_READS.contains(&method.path)
                && self.fence.hosts_island()
                && caller.is_some_and(|caller| !self.is_gateway(caller)))
    }

    /// Returns why `who` is rejected if it is a gateway at another site that a drill has isolated
    /// to rehearse island mode. Returns `None` otherwise.
    fn drill_isolation_reason(&self, centre: &Centre, who: &PrincipalId) -> Option<ErrorText> {
        let drill = centre.failing_drill().filter(|drill| drill.island)?;
        let gateway =
            centre.principal(who).filter(|principal| principal.roles.contains(Role::Gateway))?;
        let site = gateway.site.as_ref()?;
        let is_cut_off = site == drill.site() && site.as_str() != self.site;
        is_cut_off.then(|| error_text!("drill-site-partitioned", drill = drill.id, site))
    }

    /// Returns why `caller` is rejected if it is a node at the far end of a link that a drill has
    /// severed.
    fn severed_link_reason(&self, caller: &Caller) -> Option<ErrorText> {
        let node = node_of(&caller.principal).filter(|_| self.fence.may_be_raised())?;
        let view = self.state.view();
        let (_, site) = view.centre().nodes().find(|(id, _)| *id == node)?;
        self.fence.link_error(site.as_str())
    }

    /// Checks that `caller` is a current member or an admitted client. Returns the time until its
    /// admission expires, if it does.
    fn check_caller(&self, caller: &Caller) -> Result<Option<Duration>, ErrorText> {
        let view = self.state.view();
        let centre = view.centre();
        if let Some(why) = self.drill_isolation_reason(centre, &caller.principal) {
            return Err(why);
        }
        // A node's local owner has the node's certificate, and is admitted as long as the node is.
        let member = node_of(&caller.principal).or_else(|| owned_node(&caller.principal));
        let Some(acd::ids::NodeId(node)) = member else {
            let now = self.sessions.now(centre);
            return match check_admission(centre, caller, now) {
                Ok(until) => Ok(until.map(|until| Duration::from_millis(until.since(now).0))),
                Err(why) => Err(error_text!("access-maybe-not-replicated"; why)),
            };
        };
        // A node that this replica may not know yet has its identity checked on each call. Node ids
        // only increase, so a lower id without an entry belongs to a removed node, even if other
        // nodes still list it.
        let may_be_new = node > centre.last_node();
        if may_be_new || centre.node(acd::ids::NodeId(node)).is_some() {
            return Ok(None);
        }
        Err(error_text!("access-node-removed", node))
    }
}

/// Returns whether `principal` is a connector, or a client whose roles this replica does not have
/// yet. A connection can precede the roles, for example on a node that has just joined.
fn may_be_connector(centre: &Centre, principal: &PrincipalId) -> bool {
    centre.site_of_connector(principal).is_some()
        || node_of(principal).is_none() && centre.roles_of(principal) == acd::roles::Roles::NONE
}

impl<RT: AsyncRuntime> Gate for Access<RT> {
    fn check_connection(&self, caller: &Caller) -> Result<Option<Duration>, ErrorText> {
        self.severed_link_reason(caller).map_or_else(|| self.check_caller(caller), Err)
    }

    fn check_call(&self, caller: Option<&Caller>, path: &str) -> Result<(), Status> {
        let method = implemented_method(path)?;
        if let Some(up) = self.fence.active().filter(|_| !self.passes_fence(caller, method)) {
            return Err(errors::unavailable(up.error()));
        }
        if let Some(why) = caller.and_then(|caller| self.severed_link_reason(caller)) {
            return Err(not_started(why));
        }
        if let Some((caller, Err(why))) = caller.map(|caller| (caller, self.check_caller(caller))) {
            if self.drill_isolation_reason(self.state.view().centre(), &caller.principal).is_some()
            {
                return Err(not_started(why));
            }
            let mut status = errors::permission_denied(why);
            let incarnation = format!("{:032x}", self.incarnation);
            // Hexadecimal digits are valid metadata.
            if let Ok(incarnation) = MetadataValue::try_from(incarnation) {
                status.metadata_mut().insert(REMOVED_HEADER, incarnation);
            }
            if self.ca_key_presence.is_present() {
                status.metadata_mut().insert(CA_KEY_HELD_HEADER, MetadataValue::from_static("1"));
            }
            return Err(status);
        }
        match (method.rule, caller) {
            (AccessRule::Unauthenticated, _) => Ok(()),
            (_, None) => {
                Err(errors::unauthenticated(error_text!("access-certificate-required", path)))
            }
            (_, Some(caller)) => {
                let (view, principal) = (self.state.view(), &caller.principal);
                let centre = view.centre();
                if !is_login_recorded(centre, caller, || self.sessions.now(centre))
                    && method.effect != Effect::ReadOnly
                {
                    return Err(unconfirmed_session_status());
                }
                method.check_access(centre, principal).map_err(|why| {
                    match centre.version() {
                        // A node without state must return a retryable error.
                        0 => errors::unavailable(error_text!("access-no-principals-yet")),
                        _ => {
                            if method.effect == Effect::Administrative {
                                tracing::warn!(caller = %principal, path, %why, "administrative request rejected");
                            }
                            why.status(path)
                        }
                    }
                })
            }
        }
    }

    fn resolve_secret(
        &self,
        carrier: Option<&Caller>,
        secret: &[u8],
        path: &str,
    ) -> BoxFuture<'static, Result<Caller, Status>> {
        let check_carrier = || {
            let carrier = carrier.ok_or_else(|| {
                errors::unauthenticated(error_text!("access-forwarder-unauthenticated"))
            })?;
            // Every method accepts session secrets, subject to the user's roles.
            let key_method =
                (!is_session_secret(secret)).then(|| api_key_method(path)).transpose()?;
            self.check_connection(carrier).map_err(errors::permission_denied)?;
            Ok::<_, Status>(key_method)
        };
        let key_method = check_carrier();
        let (api_keys, sessions) = (self.api_keys.clone(), self.sessions.clone());
        let secret = secret.to_vec();
        Box::pin(async move {
            match key_method? {
                None => Ok(sessions.find(&hash_secret(&secret)).await?.0),
                Some(method) => api_keys.authenticate(&secret, method).await,
            }
        })
    }

    fn resolve_ssh_login(&self, secret: &str) -> BoxFuture<'static, Result<Caller, Status>> {
        let key = is_ssh_login_secret(secret).then(|| hash_secret(secret.as_bytes()));
        let sessions = self.sessions.clone();
        Box::pin(async move {
            let key =
                key.ok_or_else(|| errors::permission_denied(error_text!("access-not-ssh-login")))?;
            Ok(sessions.find(&key).await?.0)
        })
    }

    fn may_be_connector(&self, caller: &Caller) -> bool {
        may_be_connector(self.state.view().centre(), &caller.principal)
    }

    fn is_gateway(&self, carrier: &Caller) -> bool {
        self.state.view().centre().roles_of(&carrier.principal).contains(Role::Gateway)
    }

    fn access_changed(&self) -> BoxFuture<'static, ()> {
        self.state.access_changed()
    }

    fn disconnect_signal(&self) -> BoxFuture<'static, ()> {
        self.fence.raised()
    }
}

fn implemented_method(path: &str) -> Result<&'static Method, Status> {
    find_method(path).ok_or_else(|| errors::unimplemented(error_text!("api-path-unknown", path)))
}

/// Returns the method at `path` if it accepts API keys.
fn api_key_method(path: &str) -> Result<&'static Method, Status> {
    let method = implemented_method(path)?;
    if method.api_keys == ApiKeyUse::Denied {
        return Err(errors::permission_denied(error_text!("api-key-not-accepted", path)));
    }
    Ok(method)
}

/// Returns whether the caller's login is in the log, so that the audit log can show who made a
/// change and from where.
fn is_login_recorded(centre: &Centre, caller: &Caller, now: impl FnOnce() -> LogTime) -> bool {
    match &caller.credential {
        CallerCredential::Unrecorded { session, .. } => centre.owner_of(session, now()).is_some(),
        CallerCredential::Certificate(_)
        | CallerCredential::Key(_)
        | CallerCredential::SshCertificate(_) => true,
    }
}

#[cfg(test)]
mod tests {
    use acd::command::{
        ClusterCommand, Command, ConfigCommand, NewSession, OperationsCommand, Submission,
    };
    use acd::ids::{PrincipalId, SiteId};
    use acd::roles::Roles;
    use acd::ssh_key::PublicKey;
    use acd::text::Label;
    use acd::time::Millis;

    use super::*;
    use crate::identity::CertificateInfo;

    const NOW: LogTime = LogTime(1_795_420_800_000);

    fn label(text: &str) -> Label {
        Label::new(text).unwrap()
    }

    /// Bootstraps a cluster with one admin. If `replay` is set, clients control its time.
    fn bootstrapped_state(admin: &PrincipalId, replay: bool) -> ReplicaState {
        let state = ReplicaState::standalone(10);
        let init = ClusterCommand::Init {
            cluster: label("test"),
            site: SiteId::new("kyiv").unwrap(),
            admin: admin.clone(),
            replay,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        };
        state.apply(NOW, Submission::new(admin.clone(), init.into())).1.unwrap();
        state
    }

    #[test]
    fn client_with_unknown_roles_may_be_a_connector() {
        let [admin, pbx, peer] = ["olena", "pbx", "node-2"].map(|id| PrincipalId::new(id).unwrap());
        assert!(may_be_connector(&Centre::new(), &pbx));
        assert!(!may_be_connector(&Centre::new(), &peer));
        let state = bootstrapped_state(&admin, false);
        assert!(may_be_connector(state.view().centre(), &pbx));
        assert!(!may_be_connector(state.view().centre(), &admin));
    }

    #[test]
    fn credentials_of_removed_principal_stay_invalid_after_name_reuse() {
        let [olena, vera] = ["olena", "vera"].map(|who| PrincipalId::new(who).unwrap());
        for replay in [false, true] {
            let state = bootstrapped_state(&olena, replay);
            let must = |command: ConfigCommand| {
                let later = NOW.plus(Millis::hours(1));
                state.apply(later, Submission::new(olena.clone(), command.into())).1.unwrap();
            };
            let (roles, site) = (Roles::of(&[Role::Viewer]), None);
            let put_principal = ConfigCommand::PutPrincipal {
                principal: vera.clone(),
                roles,
                site,
                expected: None,
            };
            let refused = || {
                let signed =
                    CallerCredential::Certificate(CertificateInfo { serial: 1, signed_at: NOW });
                [signed, CallerCredential::SshCertificate(NOW)].map(|proof| {
                    let caller = Caller::new(vera.clone(), proof);
                    check_admission(state.view().centre(), &caller, NOW).err()
                })
            };
            must(put_principal.clone());
            assert_eq!(refused(), [None, None]);
            must(ConfigCommand::DeletePrincipal { principal: vera.clone(), expected: None });
            must(put_principal);
            let [certificate, by_ssh] = refused()
                .map(|why| why.expect("the certificate belongs to the deleted principal").message);
            assert!(
                certificate.contains("a principal with this name was removed"),
                "{certificate}"
            );
            assert!(by_ssh.ends_with("before that principal was revoked or removed"), "{by_ssh}");
        }
    }

    #[test]
    fn login_without_quorum_is_read_only_until_recorded() {
        let (now, olena) = (NOW, PrincipalId::new("olena").unwrap());
        let state = bootstrapped_state(&olena, false);
        let must = |command: Command| {
            state.apply(now, Submission::new(olena.clone(), command)).1.unwrap();
        };
        let key = PublicKey::of_session([7; 32]);
        let verified = Box::new(CallerCredential::SshCertificate(now));
        let proof = CallerCredential::Unrecorded { verified, session: key.clone() };
        let caller = Caller::new(olena.clone(), proof);
        let stands = || {
            let view = state.view();
            let is_in = check_admission(view.centre(), &caller, now).is_ok();
            (is_in, is_login_recorded(view.centre(), &caller, || now))
        };
        assert_eq!(stands(), (true, false));
        let expires = now.plus(Millis::hours(1));
        let session = NewSession { key, expires, ssh_key: None, vouched: false };
        let signs_in = OperationsCommand::SignIn { way: label("ssh"), session: Some(session) };
        must(Command::from(signs_in));
        assert_eq!(stands(), (true, true));
    }
}
