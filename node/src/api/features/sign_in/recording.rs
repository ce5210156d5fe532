//! Records sign-ins in the log.

use std::time::Duration;

use acd::Centre;
use acd::codec::{roles_to_stored, scope_to_stored};
use acd::command::{NewSession, OperationsCommand, Submission};
use acd::ids::{AgentId, PrincipalId};
use acd::limits::SESSION_MAX;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::LogTime;
use i18n::{error_text, rejection_error};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use tonic::Status;

use crate::api::auth::permissions::READER_ROLES;
use crate::errors;
use crate::node::Node;
use crate::rpc::not_started;
use crate::sessions::{Sessions, hash_secret, new_secret};
use crate::submit::Answer;

/// Timeout for a quorum to confirm that this node has the current passwords.
const QUORUM_TIMEOUT: Duration = Duration::from_millis(800);

/// Records a sign-in in the log and opens its session. This is the final step of every sign-in
/// method.
pub(super) struct SignInRecorder<RT: AsyncRuntime> {
    pub node: Node<RT>,
    pub sessions: Sessions<RT>,
}

impl<RT: AsyncRuntime> Clone for SignInRecorder<RT> {
    fn clone(&self) -> Self {
        Self { node: self.node.clone(), sessions: self.sessions.clone() }
    }
}

impl<RT: AsyncRuntime> SignInRecorder<RT> {
    /// Waits until this node has applied all revocations and password changes.
    pub async fn catch_up(&self) -> Result<(), Status> {
        match RT::timeout(QUORUM_TIMEOUT, self.node.catch_up()).await {
            Ok(Ok(_)) => Ok(()),
            _ => Err(not_started(error_text!("sign-in-no-quorum"))),
        }
    }

    /// Submits a sign-in command and maps its outcome to a gRPC status.
    pub async fn submit(&self, submission: &Submission) -> Result<(), Status> {
        match self.node.router().call(submission).await {
            Answer::Committed { .. } => Ok(()),
            Answer::Rejected { code, message, values, .. } => {
                Err(errors::failed_precondition(rejection_error(&code, message, values)))
            }
            Answer::Unavailable { message, .. } => Err(not_started(errors::relayed(message))),
            Answer::Unknown { message } => Err(errors::unavailable(errors::relayed(message))),
        }
    }

    /// Opens a session. `origin` describes the authentication method and source address for the
    /// audit log.
    pub async fn sign_in(
        &self,
        principal: PrincipalId,
        origin: &str,
        via_idp: bool,
    ) -> Result<api::SignedIn, Status> {
        let origin = Label::new(origin).map_err(errors::internal)?;
        let secret = new_secret::<RT>();
        let key = hash_secret(secret.as_bytes());
        let expires = self.sessions.now(self.node.state().view().centre()).plus(SESSION_MAX);
        let session = Some(NewSession { key, expires, ssh_key: None, vouched: via_idp });
        let signs_in = OperationsCommand::SignIn { way: origin, session }.into();
        self.submit(&Submission::new(principal.clone(), signs_in)).await?;
        let person = user_profile(self.node.state().view().centre(), &principal, expires, via_idp);
        Ok(api::SignedIn { secret, person: Some(person) })
    }
}

/// Returns the profile of a signed-in user.
pub(super) fn user_profile(
    centre: &Centre,
    principal: &PrincipalId,
    expires: LogTime,
    via_idp: bool,
) -> api::Person {
    let agent = AgentId::new(principal.as_str()).ok();
    let agent = agent.as_ref().and_then(|agent| centre.agent(agent));
    let limit_of = |roles: &[Role]| {
        let limit = centre.limit_of(principal, Roles::of(roles));
        limit.map(|limit| scope_to_stored(&limit))
    };
    api::Person {
        principal: principal.to_string(),
        roles: roles_to_stored(&centre.roles_of(principal)),
        agent_name: agent.map(|agent| agent.name().to_string()),
        until_ms: expires.0,
        vouched: via_idp,
        supervises: limit_of(&[Role::Supervisor]),
        closes: limit_of(&[Role::Supervisor, Role::Operator]),
        reads: limit_of(READER_ROLES),
    }
}

#[cfg(test)]
mod tests {
    use acd::command::{ClusterCommand, Command, ConfigCommand};
    use acd::ids::SiteId;
    use acd::scope::Scope;

    use super::*;
    use crate::replica::ReplicaState;

    #[test]
    fn profile_includes_supervisor_scope() {
        let (state, now) = (ReplicaState::standalone(10), LogTime(1_795_420_800_000));
        let [olena, petro] = ["olena", "petro"].map(|who| PrincipalId::new(who).unwrap());
        let must = |command: Command| {
            state.apply(now, Submission::new(olena.clone(), command)).1.unwrap();
        };
        let kyiv = SiteId::new("kyiv").unwrap();
        must(Command::from(ClusterCommand::Init {
            cluster: Label::new("test").unwrap(),
            site: kyiv.clone(),
            admin: olena.clone(),
            replay: false,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        }));
        let (principal, roles) = (petro.clone(), Roles::of(&[Role::Supervisor]));
        must(ConfigCommand::PutPrincipal { principal, roles, site: None, expected: None }.into());
        let profile = || {
            let profile = user_profile(state.view().centre(), &petro, now, false);
            [profile.supervises, profile.closes, profile.reads]
        };
        assert_eq!(profile(), [None, None, None]);
        let (principal, scope) = (petro.clone(), Scope { sites: vec![kyiv], ..Scope::default() });
        must(ConfigCommand::PutScope { principal, scope, expected: None }.into());
        assert!(profile().iter().all(|limit| limit.as_ref().unwrap().sites == ["kyiv"]));
    }
}
