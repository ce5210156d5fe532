//! The ways of signing in, and a user who follows one of them.
//!
//! SSO and SSH begin at the commands that a node submits once the provider or OpenSSH has
//! authenticated the user. The system tests cover the steps before.

use acd::agent::Presence;
use acd::command::{Command, IdentityCommand, NewSession, OperationsCommand};
use acd::features::phone_access::PhonePinCommand;
use acd::features::sign_in::CredentialCommand;
use acd::features::sign_in::binding::{SsoIdentity, SsoSubject};
use acd::ids::AgentId;
use acd::roles::{Role, Roles};
use acd::ssh_key::PublicKey;
use acd::time::{LogTime, Millis};
use futures::future::LocalBoxFuture;
use futures::{StreamExt, stream};
use node::environment::{SystemClock, WallClock};
use node::identity::{Identity, sha256};
use node::sessions::hash_secret;
use node::submit::Answer;
use proto::api::v1 as api;
use proto::api::v1::check_phone_login_response::Verdict;
use proto::api::v1::desktop_client::DesktopClient;
use proto::api::v1::desktop_event::Event;
use proto::api::v1::desktop_request::{Open, Request as DesktopCommand, UsePhone};
use proto::api::v1::phone_pins_client::PhonePinsClient;
use proto::api::v1::reads_client::ReadsClient;
use proto::api::v1::sign_in_client::SignInClient;
use proto::api::v1::watches_client::WatchesClient;
use proto::stored::v1 as stored;
use tonic::{Code, Request, Response, Status, Streaming};

use crate::api::centre::{put_agent, retry_until_committed, with_retry};
use crate::common::*;

pub const GATEWAY: &str = "desk";
pub const QUEUE: &str = "billing";
const PASSWORD: &str = "correct horse battery";
const NEW_PASSWORD: &str = "seven grey ferries at noon";
const PIN: &str = "739184";

/// The source of a user's roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Account {
    Principal(Role),
    Agent,
    Groups,
}

macro_rules! ways {
    ($($way:ident: $account:expr,)+) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Way {
            $($way,)+
        }

        impl Way {
            pub fn all() -> impl Iterator<Item = Self> {
                [$(Self::$way),+].into_iter()
            }

            pub fn account(self) -> Account {
                match self {
                    $(Self::$way => $account,)+
                }
            }
        }
    };
}

const VIEWER: Account = Account::Principal(Role::Viewer);

ways! {
    Certificate: VIEWER,
    Password: VIEWER,
    ChangedPassword: VIEWER,
    Invitation: VIEWER,
    Session: VIEWER,
    Sso: VIEWER,
    SsoGroups: Account::Groups,
    ApiKey: VIEWER,
    WallboardKey: Account::Principal(Role::Wallboard),
    SshKey: VIEWER,
    SshCertificate: VIEWER,
    Desktop: Account::Agent,
    GatewayDesktop: Account::Agent,
    OwnPhone: Account::Agent,
    PhoneWithPin: Account::Agent,
}

pub struct User<'a> {
    pub cluster: &'a Cluster,
    pub way: Way,
    pub name: String,
    /// The certificate of the connection: the user's own, or the gateway's.
    identity: Identity,
    /// The API key, or the secret of the latest session.
    secret: Option<String>,
    desktop: Option<Streaming<api::DesktopEvent>>,
    enrolled: LogTime,
}

fn now() -> LogTime {
    LogTime(SystemClock.now_ms())
}

/// Retries while the node is unavailable. Returns `None` if access is denied.
async fn unless_denied<T>(mut call: impl AsyncFnMut() -> Result<Response<T>, Status>) -> Option<T> {
    wait_for("a verdict", async || match call().await {
        Ok(response) => Some(Some(response.into_inner())),
        Err(status) => match status.code() {
            Code::Unauthenticated | Code::PermissionDenied | Code::NotFound => Some(None),
            Code::FailedPrecondition if status.message().contains("revoked") => Some(None),
            // The node may close the connection during the call.
            Code::Unavailable | Code::Unknown | Code::Cancelled | Code::Internal => None,
            _ => panic!("{status:?}"),
        },
    })
    .await
}

impl<'a> User<'a> {
    /// Creates an account, and gives it the credential of `way`.
    pub async fn enrol(cluster: &'a Cluster, way: Way) -> Self {
        let name = format!("user-{way:?}").to_lowercase();
        let has_certificate = matches!(way, Way::Certificate | Way::Desktop);
        let identity = cluster.identity(if has_certificate { &name } else { GATEWAY });
        let enrolled = LogTime(now().0 - 60_000);
        let mut user = Self { cluster, way, name, identity, secret: None, desktop: None, enrolled };
        user.create_account().await;
        let principal = principal(&user.name);
        match way {
            Way::Password | Way::ChangedPassword | Way::Invitation | Way::Session => {
                let invitation = PublicKey::of_invitation(sha256(&[user.invitation().as_bytes()]));
                let expires = now().plus(Millis::hours(1));
                cluster
                    .reply(1, ADMIN, IdentityCommand::Invite { principal, invitation, expires })
                    .await;
                if way != Way::Invitation {
                    user.redeem_invitation().await.expect("a valid invitation");
                }
            }
            Way::ApiKey | Way::WallboardKey | Way::SshKey => {
                user.secret = Some(user.api_key());
                let (key, name) = (user.key(), label("test"));
                let put = IdentityCommand::PutSshKey { principal, key, name, expires: None };
                cluster.reply(1, ADMIN, put).await;
            }
            Way::PhoneWithPin => {
                let set = api::SetPhonePinRequest {
                    request: Some(request()),
                    reason: None,
                    agent: user.name.clone(),
                    pin: PIN.to_owned(),
                };
                let channel = cluster.channel(1, &cluster.identity(ADMIN));
                let pins = PhonePinsClient::with_origin(channel, origin());
                retry_until_committed(async || pins.clone().set(set.clone()).await).await;
            }
            Way::Certificate | Way::Sso | Way::SsoGroups | Way::SshCertificate => {}
            Way::Desktop | Way::GatewayDesktop | Way::OwnPhone => {}
        }
        user
    }

    pub async fn create_account(&self) {
        match self.way.account() {
            Account::Principal(role) => self.cluster.grant(&self.name, &[role], None).await,
            Account::Agent => {
                let put = put_agent(&self.name, "Agent", "kyiv", &[QUEUE]);
                self.cluster.reply(1, ADMIN, put).await;
            }
            Account::Groups => {}
        }
    }

    /// Revokes only the credential, and leaves the account active.
    pub async fn revoke_credential(&self) {
        let principal = principal(&self.name);
        let command: Command = match self.way {
            // A rotation revokes the certificates that are not the new one.
            Way::Certificate | Way::Desktop => {
                let expires = now().plus(Millis::hours(1));
                IdentityCommand::Issue {
                    principal,
                    serial: 1,
                    expires,
                    instead: true,
                    expected: None,
                }
                .into()
            }
            Way::Password | Way::ChangedPassword | Way::Invitation => {
                IdentityCommand::DeletePassword { principal }.into()
            }
            Way::Session => {
                let sessions = self.sign_in_client();
                let sign_out =
                    async || sessions.clone().sign_out(self.request(api::SignOutRequest {})).await;
                // The end of the session may cut off the response, and the retry is then denied.
                unless_denied(sign_out).await;
                return;
            }
            Way::Sso | Way::SsoGroups => IdentityCommand::UnbindSso { principal }.into(),
            Way::ApiKey | Way::WallboardKey | Way::SshKey => {
                IdentityCommand::DeleteSshKey { key: self.key() }.into()
            }
            Way::PhoneWithPin => PhonePinCommand::ClearPin { agent: self.agent() }.into(),
            Way::SshCertificate | Way::GatewayDesktop | Way::OwnPhone => {
                unreachable!("the cluster holds no credential")
            }
        };
        self.cluster.reply(1, ADMIN, command).await;
    }

    /// Signs in with the original credential, and returns whether that is allowed.
    pub async fn sign_in(&mut self) -> bool {
        let secret = match self.way {
            Way::Certificate | Way::ApiKey | Way::WallboardKey => return self.has_access().await,
            Way::Desktop | Way::GatewayDesktop => return self.open_desktop(None).await,
            Way::OwnPhone => return self.log_in_phone(self.name.clone(), None).await,
            Way::PhoneWithPin => return self.log_in_phone("209".to_owned(), Some(PIN)).await,
            Way::Invitation => self.redeem_invitation().await,
            Way::Password | Way::Session | Way::ChangedPassword => self.enter_password().await,
            Way::Sso | Way::SsoGroups => self.sign_in_by_provider().await,
            Way::SshKey => self.open_session(Some(self.key()), false).await,
            Way::SshCertificate => {
                let is_valid =
                    self.read(|it| it.admits_by_ssh(&principal(&self.name), self.enrolled));
                if is_valid { self.open_session(None, false).await } else { None }
            }
        };
        self.secret = secret;
        self.secret.is_some()
    }

    /// Returns whether the current certificate, key, session or agent log-in still works.
    pub async fn has_access(&self) -> bool {
        if self.way.account() == Account::Agent {
            // An unreachable agent gets no contacts, unless they have a phone.
            return self.read(|centre| {
                centre.agent(&self.agent()).is_some_and(|agent| match &agent.presence {
                    Presence::Offline => false,
                    Presence::Unreachable { .. } => self.way != Way::Desktop,
                    Presence::Ready | Presence::NotReady(_) => true,
                })
            });
        }
        let read = async || {
            let mut reads = ReadsClient::with_origin(self.channel(), origin());
            reads.get_cluster(self.request(api::GetClusterRequest::default())).await
        };
        unless_denied(read).await.is_some()
    }

    /// Opens a stream, and returns a future that completes at its end. Wallboards have no streams.
    pub async fn open_stream(&mut self) -> Option<LocalBoxFuture<'static, ()>> {
        if let Some(mut events) = self.desktop.take() {
            let (state, agent) = (self.cluster.node(1).state().clone(), self.agent());
            return Some(Box::pin(async move {
                while let Ok(Some(_)) = events.message().await {}
                // The node reports a broken stream shortly after.
                wait_until("the session has ended", || {
                    let view = state.view();
                    let presence = view.centre().agent(&agent).map(|agent| &agent.presence);
                    !matches!(presence, Some(Presence::Ready | Presence::NotReady(_)))
                })
                .await;
            }));
        }
        if self.way == Way::WallboardKey {
            return None;
        }
        let watches = WatchesClient::with_origin(self.channel(), origin());
        let watch =
            async || watches.clone().watch(self.request(api::WatchRequest::default())).await;
        let mut events = with_retry(watch).await;
        Some(Box::pin(async move {
            while let Ok(Some(_)) = events.message().await {}
            drop(watches);
        }))
    }

    async fn redeem_invitation(&self) -> Option<String> {
        let request = api::WithInvitationRequest {
            invitation: self.invitation(),
            password: PASSWORD.to_owned(),
            address: "10.0.0.5".to_owned(),
        };
        let redeem = async || self.sign_in_client().with_invitation(request.clone()).await;
        Some(unless_denied(redeem).await?.secret)
    }

    async fn enter_password(&self) -> Option<String> {
        let current = api::WithPasswordRequest {
            principal: self.name.clone(),
            password: PASSWORD.to_owned(),
            address: "10.0.0.5".to_owned(),
            browser: None,
        };
        let enter = async || {
            let (mut client, current) = (self.sign_in_client(), current.clone());
            if self.way != Way::ChangedPassword {
                return client.with_password(current).await;
            }
            // A repeated change succeeds while the new password is valid.
            let new_password = NEW_PASSWORD.to_owned();
            client
                .change_password(api::ChangePasswordRequest {
                    current: Some(current),
                    new_password,
                })
                .await
        };
        Some(unless_denied(enter).await?.secret)
    }

    async fn sign_in_by_provider(&self) -> Option<String> {
        let principal = principal(&self.name);
        let subject = SsoSubject::new(&self.name).unwrap();
        let identity = SsoIdentity { issuer: label("https://id.example"), subject };
        let bind =
            CredentialCommand::BindSso { principal: principal.clone(), identity, proof: None };
        let roles =
            if self.way == Way::SsoGroups { Roles::of(&[Role::Viewer]) } else { Roles::NONE };
        let until = now().plus(Millis::minutes(1));
        self.try_as("node-1", bind.into()).await?;
        let vouch = IdentityCommand::Vouch { principal, roles, limits: Vec::new(), until };
        self.try_as("node-1", vouch.into()).await?;
        self.open_session(None, true).await
    }

    async fn open_session(&self, ssh_key: Option<PublicKey>, vouched: bool) -> Option<String> {
        let secret = format!("qs_{:032x}", rand::random::<u128>());
        let (key, expires) = (hash_secret(secret.as_bytes()), now().plus(Millis::hours(1)));
        let session = Some(NewSession { key, expires, ssh_key, vouched });
        let sign_in = OperationsCommand::SignIn { way: label("test"), session };
        self.try_as(&self.name, sign_in.into()).await.map(|()| secret)
    }

    /// Logs the agent in as a connector does after `*45`.
    async fn log_in_phone(&mut self, name: String, pin: Option<&str>) -> bool {
        let phone = Some(stored::Phone { name, site: "kyiv".to_owned() });
        let check = api::CheckPhoneLoginRequest {
            agent: self.name.clone(),
            phone: phone.clone(),
            pin: pin.map(str::to_owned),
        };
        let pins = PhonePinsClient::with_origin(self.channel(), origin());
        let response = with_retry(async || pins.clone().check_login(check.clone()).await).await;
        response.verdict() == Verdict::Allowed && self.open_desktop(phone).await
    }

    async fn open_desktop(&mut self, phone: Option<stored::Phone>) -> bool {
        let has_phone = phone.is_some();
        let open = DesktopCommand::Open(Open { agent: self.name.clone() });
        let use_phone =
            DesktopCommand::UsePhone(UsePhone { phone, alone: true, pin_set_at_ms: None });
        let commands = [open].into_iter().chain(has_phone.then_some(use_phone));
        let requests: Vec<_> =
            commands.map(|it| api::DesktopRequest { tag: 1, request: Some(it) }).collect();
        let session = async || {
            let requests = stream::iter(requests.clone()).chain(stream::pending());
            let mut desktops = DesktopClient::with_origin(self.channel(), origin());
            let mut events = desktops.session(requests).await?.into_inner();
            loop {
                match events.message().await?.expect("an event").event {
                    Some(Event::Opened(_)) if !has_phone => return Ok(Response::new(events)),
                    Some(Event::Answered(_)) => return Ok(Response::new(events)),
                    _ => {}
                }
            }
        };
        let desktop = unless_denied(session).await;
        self.desktop = desktop;
        self.desktop.is_some()
    }

    /// Submits a command, and returns `None` if it is rejected.
    async fn try_as(&self, who: &str, command: Command) -> Option<()> {
        let submission = submission(who, command);
        wait_for("an outcome", async || match self.cluster.node(1).call(&submission).await {
            Answer::Committed { .. } => Some(Some(())),
            Answer::Rejected { .. } => Some(None),
            Answer::Unavailable { .. } | Answer::Unknown { .. } => None,
        })
        .await
    }

    fn read<T>(&self, read: impl FnOnce(&acd::Centre) -> T) -> T {
        read(self.cluster.node(1).state().view().centre())
    }

    fn request<T>(&self, message: T) -> Request<T> {
        let mut request = Request::new(message);
        if let Some(secret) = &self.secret {
            request
                .metadata_mut()
                .insert("authorization", format!("Bearer {secret}").parse().unwrap());
        }
        request
    }

    fn channel(&self) -> TestChannel {
        self.cluster.channel(1, &self.identity)
    }

    fn sign_in_client(&self) -> SignInClient<TestChannel> {
        SignInClient::with_origin(self.channel(), origin())
    }

    fn agent(&self) -> AgentId {
        AgentId::new(&self.name).unwrap()
    }

    fn invitation(&self) -> String {
        format!("qi_{}", self.name)
    }

    fn api_key(&self) -> String {
        format!("qc_{}", self.name)
    }

    fn key(&self) -> PublicKey {
        match self.way {
            Way::SshKey => PublicKey::new("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA").unwrap(),
            _ => PublicKey::of_program(sha256(&[self.api_key().as_bytes()])),
        }
    }
}
