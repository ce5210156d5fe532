//! Connectors' logins at phones other than the agent's own.

use acd::features::phone_access::PhonePinCommand;
use proto::api::v1::check_phone_login_response::Verdict;
use proto::api::v1::desktop_request::UsePhone;
use proto::api::v1::phone_pins_client::PhonePinsClient;
use proto::api::v1::{CheckPhoneLoginRequest, SetPhonePinRequest};

use super::*;

const PIN: &str = "739184";

fn hot_desk() -> Option<stored::Phone> {
    Some(stored::Phone { name: "209".to_owned(), site: "kyiv".to_owned() })
}

pub(super) async fn set_annas_pin(cluster: &Cluster) {
    let (agent, pin) = ("anna".to_owned(), PIN.to_owned());
    let set = SetPhonePinRequest { request: Some(request()), reason: None, agent, pin };
    let pins = PhonePinsClient::with_origin(cluster.channel(1, &cluster.identity(ADMIN)), origin());
    let set_pin = async || {
        let answer = pins.clone().set(set.clone()).await.unwrap().into_inner();
        committed_or_retry(&response_from_wire(Some(answer)))
    };
    wait_for("the PIN is set", set_pin).await;
    cluster.assert_converged().await;
}

/// Enters Anna's PIN at the hot desk, and returns the value that permits the login. The origin URI
/// `side` selects the cluster or the island of node 1.
pub(super) async fn enter_pin(cluster: &Cluster, side: Uri) -> Option<u64> {
    let (agent, pin) = ("anna".to_owned(), Some(PIN.to_owned()));
    let check = CheckPhoneLoginRequest { agent, phone: hot_desk(), pin };
    let pins = PhonePinsClient::with_origin(cluster.channel(1, &cluster.identity(EDGE)), side);
    let check_login = async || pins.clone().check_login(check.clone()).await.ok();
    let decision = wait_for("a verdict", check_login).await.into_inner();
    assert_eq!(decision.verdict(), Verdict::Allowed);
    decision.pin_set_at_ms
}

/// Logs Anna in at the hot desk as a connector does. Returns `None` if that ends the session.
pub(super) async fn log_in_at_hot_desk(
    cluster: &Cluster,
    side: Uri,
    pin_set_at_ms: Option<u64>,
) -> Option<Desktop> {
    let channel = cluster.channel(1, &cluster.identity(EDGE));
    let mut anna = open_desktop_at(side, channel, open("anna")).await.unwrap();
    anna.opened().await;
    let use_phone = Ask::UsePhone(UsePhone { phone: hot_desk(), alone: true, pin_set_at_ms });
    let outcome = wait_for("an outcome", async || match anna.request(use_phone.clone()).await {
        Answer::Committed { .. } => Some(Ok(())),
        Answer::Rejected { code, .. } => Some(Err(code)),
        Answer::Unavailable { .. } | Answer::Unknown { .. } => None,
    });
    let Err(code) = outcome.await else { return Some(anna) };
    assert_eq!(code, "not-permitted");
    assert!(matches!(anna.wait_ended().await, Why::LoggedOut | Why::Forced));
    None
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn connector_hot_desks_only_with_the_current_pin() {
    let cluster = setup_centre(&["anna"]).await;
    cluster.grant(EDGE, &[Role::Ingress, Role::Gateway], Some("kyiv")).await;
    set_annas_pin(&cluster).await;
    // A connector of 0.1.6 collects no PIN.
    assert!(log_in_at_hot_desk(&cluster, origin(), None).await.is_none());

    let entered = enter_pin(&cluster, origin()).await;
    drop(log_in_at_hot_desk(&cluster, origin(), entered).await.expect("a session"));
    wait_until("the connector is disconnected", || is_unreachable(&cluster, 1, "anna")).await;
    let agent = AgentId::new("anna").unwrap();
    cluster.reply(1, ADMIN, PhonePinCommand::ClearPin { agent }).await;
    assert!(log_in_at_hot_desk(&cluster, origin(), entered).await.is_none());
}
