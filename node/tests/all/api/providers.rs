//! Sign-in through an OpenID provider.

use acd::command::ConfigCommand;
use acd::config::{GroupRoles, Provider};
use acd::roles::{Role, Roles};
use futures::channel::mpsc::unbounded;
use proto::api::v1 as api;
use proto::api::v1::sign_in_client::SignInClient;
use proto::api::v1::with_provider_request::{Begin, Message as Wanted, Renew};
use proto::api::v1::with_provider_response::Message as Said;
use tonic::{Code, Status};

use super::centre::*;
use crate::common::*;

fn begin_request() -> Wanted {
    Wanted::Begin(Begin {
        redirect_uri: "https://desk.example/seat/oidc/back".to_owned(),
        state: "state".to_owned(),
        verifier: "verifier".to_owned(),
        ..Begin::default()
    })
}

/// Returns the error that a gateway receives when its request to connect to an OpenID provider
/// fails.
async fn refusal(desk: &SignInClient<TestChannel>, wanted: Wanted) -> Status {
    let (sender, receiver) = unbounded();
    let send = |message| {
        sender
            .unbounded_send(api::WithProviderRequest { message: Some(message) })
            .expect("the peer is listening");
    };
    send(wanted);
    let mut responses = match desk.clone().with_provider(receiver).await {
        Ok(responses) => responses.into_inner(),
        Err(status) => return status,
    };
    loop {
        match responses.message().await {
            Err(status) => return status,
            Ok(Some(api::WithProviderResponse { message: Some(Said::Connect(to)) })) => {
                assert_eq!((&*to.host, to.port), ("id.example", 443));
                send(Wanted::Closed("no way out".to_owned()));
            }
            Ok(_) => panic!("the IdP was not queried"),
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn provider_sign_in_requires_configured_reachable_provider() {
    let centre = TestCentre::open("").await;
    let desk = SignInClient::with_origin(centre.channel(1, "desk"), origin());
    let name = async || {
        let request = api::GetProviderRequest {};
        with_retry(async || desk.clone().get_provider(request).await).await.name
    };
    assert_eq!(name().await, None);
    assert_eq!(refusal(&desk, begin_request()).await.code(), Code::FailedPrecondition);

    let (group, roles) = (label("leads"), Roles::of(&[Role::Supervisor]));
    let leads = GroupRoles { group, roles, scope: None };
    let provider = Provider {
        name: label("Example ID"),
        issuer: label("https://id.example"),
        client: label("desk"),
        scopes: vec![label("profile")],
        person: label("preferred_username"),
        domain: None,
        groups: label("groups"),
        roles: vec![leads],
    };
    let provider = Some(provider);
    centre.configure(ConfigCommand::PutProvider { provider, expected: None }).await;
    wait_for("the node knows it", async || name().await.filter(|name| name == "Example ID")).await;
    let unreached = refusal(&desk, begin_request()).await;
    assert_eq!(unreached.code(), Code::Unavailable, "{unreached}");

    let renew = Renew {
        session: "qs_nobody".to_owned(),
        refresh_token: "token".to_owned(),
        client_secret: None,
    };
    let over = wait_for("a majority says so", async || {
        let refused = refusal(&desk, Wanted::Renew(renew.clone())).await;
        Some(refused).filter(|refused| refused.code() != Code::Unavailable)
    });
    assert_eq!(over.await.code(), Code::Unauthenticated);
}
