//! Takes every way of signing in through every way of ending access.

mod ways;

use std::collections::BTreeSet;
use std::time::Duration;

use acd::command::{AgentCommand, ConfigCommand, IdentityCommand};
use acd::ids::AgentId;
use futures::FutureExt;
use node::rpc::CallerCredential;
use prost::Message;
use prost_types::FileDescriptorSet;

use self::ways::{Account, User, Way};
use super::centre::put_queue;
use crate::common::*;

/// Shorter than an IdP assertion, so that expiry cannot pass for revocation.
const STREAM_END_TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum End {
    /// The credential itself is revoked.
    Revocation,
    Deactivation,
    /// The account is deactivated and then reactivated.
    Reactivation,
    Deletion,
    /// The account is deleted, and its name is given to a new one.
    NameReuse,
    /// The principal remains, without roles.
    LastRoleLoss,
}

impl End {
    /// Returns `None` if `way` cannot end like this, or else whether its user may sign in again
    /// without a new credential from an administrator.
    fn allows_new_sign_in(self, way: Way) -> Option<bool> {
        // The provider, the PBX or a gateway authenticates these users.
        let is_external =
            matches!(way, Way::Sso | Way::SsoGroups | Way::GatewayDesktop | Way::OwnPhone);
        match (self, way.account()) {
            (Self::Revocation, _) => match way {
                Way::SshCertificate | Way::GatewayDesktop | Way::OwnPhone => None,
                // A reset binding can be claimed again, and signing out leaves the password.
                _ => Some(is_external || way == Way::Session),
            },
            (Self::Deactivation, _) => Some(false),
            (Self::Reactivation, _) => Some(is_external),
            (_, Account::Groups) | (Self::LastRoleLoss, Account::Agent) => None,
            (Self::NameReuse, _) => Some(is_external),
            (Self::Deletion | Self::LastRoleLoss, _) => Some(false),
        }
    }

    async fn apply(self, user: &User<'_>) {
        let (cluster, name) = (user.cluster, user.name.as_str());
        let principal = principal(name);
        match self {
            Self::Revocation => user.revoke_credential().await,
            Self::Deactivation | Self::Reactivation => {
                let revoke = IdentityCommand::Revoke {
                    principal: principal.clone(),
                    serial: None,
                    expected: None,
                };
                cluster.reply(1, ADMIN, revoke).await;
                if self == Self::Reactivation {
                    let reactivate = IdentityCommand::Reactivate { principal, expected: None };
                    cluster.reply(1, ADMIN, reactivate).await;
                }
            }
            Self::Deletion | Self::NameReuse => {
                if user.way.account() == Account::Agent {
                    // Only an agent who is offline can be deleted.
                    let agent = AgentId::new(name).unwrap();
                    cluster
                        .reply(1, ADMIN, AgentCommand::ForceLogOut { agent: agent.clone() })
                        .await;
                    cluster
                        .reply(1, ADMIN, ConfigCommand::DeleteAgent { agent, expected: None })
                        .await;
                } else {
                    let delete = ConfigCommand::DeletePrincipal { principal, expected: None };
                    cluster.reply(1, ADMIN, delete).await;
                }
                if self == Self::NameReuse {
                    user.create_account().await;
                }
            }
            Self::LastRoleLoss => cluster.grant(name, &[], None).await,
        }
    }
}

/// Checks that `end` closes the open stream of every way, and invalidates its session or key.
async fn check_every_way(end: End) {
    // A single node has applied each command by the time it replies.
    let options = ClusterOptions { sites: &["kyiv"], ..ClusterOptions::default() };
    let cluster = Cluster::bootstrap_with_options(options).await;
    cluster.reply(1, ADMIN, put_queue(ways::QUEUE)).await;
    cluster.grant(ways::GATEWAY, &[acd::roles::Role::Gateway], None).await;
    cluster.wait_serving(1).await;
    for way in Way::all() {
        let Some(is_allowed_again) = end.allows_new_sign_in(way) else { continue };
        let mut user = User::enrol(&cluster, way).await;
        assert!(user.sign_in().await, "{way:?} does not sign in");
        let mut stream = user.open_stream().await;
        assert!(user.has_access().await, "{way:?} gives no access");
        assert!(stream.as_mut().is_none_or(|it| it.now_or_never().is_none()), "{way:?}");

        end.apply(&user).await;
        if let Some(stream) = stream {
            let ended = tokio::time::timeout(STREAM_END_TIMEOUT, stream).await;
            assert!(ended.is_ok(), "the stream of {way:?} survives {end:?}");
        }
        assert!(!user.has_access().await, "{way:?} survives {end:?}");
        assert_eq!(user.sign_in().await, is_allowed_again, "{way:?} after {end:?}");
    }
}

macro_rules! one_test_per_end {
    ($($test:ident: $end:ident,)+) => {
        $(#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
        async fn $test() {
            check_every_way(End::$end).await;
        })+

        // An end without a test fails to compile.
        const _: fn(End) = |end| match end {
            $(End::$end)|+ => {}
        };
    };
}

one_test_per_end! {
    revocation_ends_every_way: Revocation,
    deactivation_ends_every_way: Deactivation,
    reactivation_restores_no_credential: Reactivation,
    deletion_ends_every_way: Deletion,
    reused_name_inherits_no_credential: NameReuse,
    loss_of_last_role_ends_every_way: LastRoleLoss,
}

/// The services and command groups that deal with credentials.
const CREDENTIAL_APIS: [&str; 8] = [
    "CredentialCommand",
    "Desktop",
    "GatewayCertificates",
    "Identities",
    "IdentityCommand",
    "PhonePinCommand",
    "PhonePins",
    "SignIn",
];

/// Every method and command of [`CREDENTIAL_APIS`], with the ways that it grants or ends.
const COVERAGE: &[(&str, &[Way])] = &[
    ("CredentialCommand.bind_sso", &[Way::Sso, Way::SsoGroups]),
    ("CredentialCommand.change_password", &[Way::ChangedPassword]),
    ("CredentialCommand.enrol_gateway", &[Way::Certificate]),
    ("Desktop.Session", &[Way::Desktop, Way::GatewayDesktop]),
    ("GatewayCertificates.Enrol", &[Way::Certificate]),
    ("GatewayCertificates.ExchangeChallenges", &[]),
    ("GatewayCertificates.Renew", &[Way::Certificate]),
    ("GatewayCertificates.ReportHttps", &[]),
    ("Identities.Issue", &[Way::Certificate]),
    ("Identities.List", &[]),
    ("IdentityCommand.delete_password", &[Way::Password]),
    ("IdentityCommand.delete_ssh_key", &[Way::SshKey, Way::ApiKey, Way::WallboardKey]),
    ("IdentityCommand.invite", &[Way::Invitation]),
    ("IdentityCommand.issue", &[Way::Certificate]),
    ("IdentityCommand.put_ssh_key", &[Way::SshKey, Way::ApiKey, Way::WallboardKey]),
    ("IdentityCommand.reactivate", &[]),
    ("IdentityCommand.renew", &[Way::Certificate]),
    ("IdentityCommand.revoke", &[Way::Certificate, Way::SshCertificate]),
    ("IdentityCommand.unbind_sso", &[Way::Sso, Way::SsoGroups]),
    ("IdentityCommand.vouch", &[Way::Sso, Way::SsoGroups]),
    ("PhonePinCommand.clear_pin", &[Way::PhoneWithPin]),
    ("PhonePinCommand.record_attempt", &[Way::PhoneWithPin]),
    ("PhonePinCommand.set_pin", &[Way::PhoneWithPin]),
    ("PhonePins.CheckListener", &[]),
    ("PhonePins.CheckLogin", &[Way::OwnPhone, Way::PhoneWithPin]),
    ("PhonePins.Clear", &[Way::PhoneWithPin]),
    ("PhonePins.Get", &[]),
    ("PhonePins.Set", &[Way::PhoneWithPin]),
    ("SignIn.ChangePassword", &[Way::ChangedPassword]),
    ("SignIn.GetPerson", &[]),
    ("SignIn.GetProvider", &[]),
    ("SignIn.SignOut", &[Way::Session]),
    ("SignIn.WithInvitation", &[Way::Invitation]),
    ("SignIn.WithPassword", &[Way::Password]),
    ("SignIn.WithProvider", &[Way::Sso, Way::SsoGroups]),
];

#[expect(dead_code, reason = "a new kind of credential must fail to compile until it has a way")]
fn way_of(credential: &CallerCredential) -> Way {
    match credential {
        CallerCredential::Certificate(_) => Way::Certificate,
        CallerCredential::Key(_) => Way::ApiKey,
        CallerCredential::SshCertificate(_) => Way::SshCertificate,
        CallerCredential::Unrecorded { verified, .. } => way_of(verified),
    }
}

#[test]
fn table_covers_every_credential_method_and_command() {
    let mut declared = BTreeSet::new();
    for file in FileDescriptorSet::decode(proto::DESCRIPTORS).unwrap().file {
        for service in &file.service {
            // A method of any other service that opens a session is a way too.
            let methods = service.method.iter().filter(|method| {
                CREDENTIAL_APIS.contains(&service.name())
                    || method.output_type().ends_with(".SignedIn")
            });
            declared.extend(methods.map(|method| format!("{}.{}", service.name(), method.name())));
        }
        let is_group = |name: &str| name.ends_with("Command") && CREDENTIAL_APIS.contains(&name);
        for group in file.message_type.iter().filter(|message| is_group(message.name())) {
            declared.extend(group.field.iter().map(|it| format!("{}.{}", group.name(), it.name())));
        }
    }
    assert_eq!(declared, BTreeSet::from_iter(COVERAGE.iter().map(|(name, _)| (*name).to_owned())));
    let covered: BTreeSet<_> = COVERAGE.iter().flat_map(|(_, ways)| ways.iter().copied()).collect();
    assert_eq!(covered, Way::all().collect());
}
