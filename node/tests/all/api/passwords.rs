//! Password sign-in through a gateway.

use acd::command::IdentityCommand;
use acd::limits::INVITATION_FOR;
use acd::ssh_key::PublicKey;
use acd::time::LogTime;
use node::environment::{SystemClock, WallClock};
use node::identity::sha256;
use proto::api::v1 as api;
use proto::api::v1::sign_in_client::SignInClient;
use proto::stored::v1 as stored;
use tonic::{Code, Request, Response, Status};

use super::centre::*;
use crate::common::*;

const INVITATION: &str = "qi_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
const PASSWORD: &str = "correct horse battery";

/// Connects to a node as a gateway.
fn sign_in(centre: &TestCentre, node: u64) -> SignInClient<TestChannel> {
    SignInClient::with_origin(centre.channel(node, "desk"), origin())
}

fn by_password(name: &str, password: &str) -> api::WithPasswordRequest {
    api::WithPasswordRequest {
        principal: name.to_owned(),
        password: password.to_owned(),
        address: "10.0.0.5".to_owned(),
        browser: None,
    }
}

fn by_invitation(password: &str) -> api::WithInvitationRequest {
    api::WithInvitationRequest {
        invitation: INVITATION.to_owned(),
        password: password.to_owned(),
        address: "10.0.0.5".to_owned(),
    }
}

async fn invite(centre: &TestCentre, who: &str) {
    let invitation = PublicKey::of_invitation(sha256(&[INVITATION.as_bytes()]));
    let expires = LogTime(SystemClock.now_ms()).plus(INVITATION_FOR);
    let invite = IdentityCommand::Invite { principal: principal(who), invitation, expires };
    centre.submit(1, ADMIN, invite).await;
}

/// Retries a call until there is a quorum and returns its rejection.
async fn refusal<T>(mut attempt: impl AsyncFnMut() -> Result<Response<T>, Status>) -> Status {
    wait_for("it is refused", async || {
        attempt().await.err().filter(|status| status.code() != Code::Unavailable)
    })
    .await
}

async fn rejected_sign_in(desk: &SignInClient<TestChannel>, name: &str, password: &str) -> Status {
    refusal(async || desk.clone().with_password(by_password(name, password)).await).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invited_user_signs_in_at_any_node_until_revoked() {
    let centre = TestCentre::open("").await;
    invite(&centre, "anna").await;
    let (first, second) = (sign_in(&centre, 1), sign_in(&centre, 2));
    let short = refusal(async || first.clone().with_invitation(by_invitation("short")).await).await;
    assert_eq!(short.code(), Code::InvalidArgument);
    // Both requests of a double submit succeed, although only one sets the password.
    let pressed =
        || with_retry(async || second.clone().with_invitation(by_invitation(PASSWORD)).await);
    tokio::join!(pressed(), pressed());
    let signed_in = pressed().await;
    let person = signed_in.person.expect("somebody");
    assert_eq!((&*person.principal, person.agent_name.as_deref()), ("anna", Some("Анна")));
    assert_eq!(person.roles, [i32::from(stored::Role::Agent)]);

    // The response may have been lost, so a retry succeeds, but only with the same password.
    with_retry(async || first.clone().with_invitation(by_invitation(PASSWORD)).await).await;
    let other = by_invitation("another password");
    let used = refusal(async || first.clone().with_invitation(other.clone()).await).await;
    assert_eq!(used.code(), Code::Unauthenticated);

    // User names ignore case and surrounding whitespace.
    let third = sign_in(&centre, 3);
    let again =
        with_retry(async || third.clone().with_password(by_password(" Anna", PASSWORD)).await)
            .await;
    let query = async |secret: &str| {
        let mut request = Request::new(api::GetPersonRequest {});
        let bearer = format!("Bearer {secret}").parse().unwrap();
        request.metadata_mut().insert("authorization", bearer);
        first.clone().get_person(request).await
    };
    let found = with_retry(async || query(&again.secret).await).await;
    assert_eq!((found.principal, found.roles), (person.principal, person.roles));

    let principal = principal("anna");
    let revoke = IdentityCommand::Revoke { principal, serial: None, expected: None };
    centre.submit(1, ADMIN, revoke).await;
    for secret in [&*signed_in.secret, &*again.secret] {
        assert_eq!(refusal(async || query(secret).await).await.code(), Code::Unauthenticated);
    }
    assert_eq!(rejected_sign_in(&third, "anna", PASSWORD).await.code(), Code::Unauthenticated);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sign_in_is_throttled_after_five_wrong_passwords() {
    let centre = TestCentre::open("").await;
    invite(&centre, "anna").await;
    let desk = sign_in(&centre, 1);
    with_retry(async || desk.clone().with_invitation(by_invitation(PASSWORD)).await).await;
    for name in ["anna", "nobody"] {
        for _ in 0..5 {
            let wrong = rejected_sign_in(&desk, name, "a wrong one").await;
            assert_eq!(wrong.code(), Code::Unauthenticated, "{name}: {wrong}");
        }
        let slowed_down = rejected_sign_in(&desk, name, "a wrong one").await;
        assert_eq!(slowed_down.code(), Code::ResourceExhausted, "{name}: {slowed_down}");
        let wait = slowed_down.metadata().get(proto::RETRY_AFTER).expect("a time");
        let wait: u64 = wait.to_str().unwrap().parse().unwrap();
        assert!((1..=15).contains(&wait), "{wait}");
    }
    let right = rejected_sign_in(&desk, "anna", PASSWORD).await;
    assert_eq!(right.code(), Code::ResourceExhausted, "{right}");
    let browser = Some("hers".to_owned());
    let hers = api::WithPasswordRequest { browser, ..by_password("anna", PASSWORD) };
    with_retry(async || desk.clone().with_password(hers.clone()).await).await;
    let other_node = sign_in(&centre, 2);
    with_retry(async || other_node.clone().with_password(by_password("anna", PASSWORD)).await)
        .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sign_in_requires_gateway_and_throttles_invalid_invitations() {
    let centre = TestCentre::open("").await;
    let vera = SignInClient::with_origin(centre.channel(1, "vera"), origin());
    assert_eq!(rejected_sign_in(&vera, "anna", PASSWORD).await.code(), Code::PermissionDenied);
    let out = refusal(async || vera.clone().sign_out(api::SignOutRequest {}).await).await;
    assert_eq!(out.code(), Code::Unauthenticated);
    let desk = sign_in(&centre, 1);
    let address = "the kitchen".to_owned();
    let request = api::WithPasswordRequest { address, ..by_password("anna", PASSWORD) };
    let rejected = refusal(async || desk.clone().with_password(request.clone()).await).await;
    assert_eq!(rejected.code(), Code::InvalidArgument);

    let mut made_up = 0;
    let refused = loop {
        let invitation = format!("qi_{made_up}");
        let request = api::WithInvitationRequest { invitation, ..by_invitation(PASSWORD) };
        let refused = refusal(async || desk.clone().with_invitation(request.clone()).await).await;
        if refused.code() != Code::Unauthenticated {
            break refused;
        }
        made_up += 1;
    };
    assert_eq!(refused.code(), Code::ResourceExhausted, "{refused}");
    // The limiter allows one more attempt every 10 s.
    assert!((100..120).contains(&made_up), "{made_up}");
}
