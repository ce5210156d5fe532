//! Benchmark: the inbox lists and call routing beside 50,000 pending conversations.

use std::fs;
use std::time::{Duration, Instant, UNIX_EPOCH};

use acd::features::conversations::ConversationCommand;
use acd::ids::{OfferToken, PrincipalId};
use acd::time::{LogTime, Millis};
use client::{Client, Desktop, DesktopUpdate, Endpoint};
use futures::future::join_all;
use lab::local::LocalCluster;
use proto::api::v1::{self as api, ConversationState};
use test_support::ClusterPermit;

use super::reads::{client_at, receive};
use crate::sites::{Operator, TEST_TIMEOUT, bootstrap_sites};

const PENDING: usize = 50_000;
const AGENTS: usize = 50;
const LIST_MAX: Duration = Duration::from_millis(300);
/// The least throughput beside the pending conversations, as a share of that without them. Two
/// equal clusters differ by this much.
const THROUGHPUT_RATIO_MIN: f64 = 0.9;
const CENTRE: &str = r#"
site = [{ id = "kyiv", name = "Kyiv" }]
queue = [{ id = "mail", name = "Mail", channels = ["email"], pick = true, offer_timeout = "10m" }]
principal = [
  { id = "bench-desk", roles = ["gateway"] },
  { id = "bench-edge", roles = ["ingress"], site = "kyiv" },
]
"#;

fn start(name: &str) -> (LocalCluster, Operator) {
    let (cluster, operator) = bootstrap_sites(&["kyiv"], name, "metro");
    let path = |name: &str| cluster.dir().join(name).display().to_string();
    let agents = (0..AGENTS).map(|n| {
        format!("[[agent]]\nid = 'a{n}'\nname = 'A'\nhome_site = 'kyiv'\nqueues.mail = 1\n")
    });
    fs::write(path("centre.toml"), CENTRE.to_owned() + &String::from_iter(agents)).unwrap();
    operator.run_ok(&["apply", "-f", &path("centre.toml"), "--yes", "--reason", "test"]);
    for principal in ["bench-desk", "bench-edge"] {
        cluster.identity(&PrincipalId::new(principal).unwrap()).unwrap();
    }
    (cluster, operator)
}

/// Receives, picks and parks one agent's share of the mail.
async fn park_mail(cluster: &LocalCluster, gateway: &Client, agent: String) {
    let client = client_at(cluster, &agent, 1);
    let endpoints = client.nodes().map(|(name, channel)| Endpoint {
        site: "kyiv".into(),
        address: name.into(),
        channel: channel.clone(),
    });
    let mut desktop = Desktop::new(&agent, endpoints.collect(), TEST_TIMEOUT);
    while !matches!(desktop.next().await, DesktopUpdate::Opened { .. }) {}
    let until = LogTime(UNIX_EPOCH.elapsed().unwrap().as_millis() as u64).plus(Millis::days(1));
    for number in 0..PENDING / AGENTS {
        let contact = receive(
            gateway,
            "mail",
            &format!("{agent}-{number}@example.com"),
            "Where is my refund?",
        )
        .await;
        client
            .submit_conversation(None, &ConversationCommand::Pick { contact: contact.clone() })
            .await
            .unwrap();
        let token = loop {
            if let DesktopUpdate::Changed { item, .. } = desktop.next().await
                && item.contact == contact.as_str()
            {
                break OfferToken(item.token);
            }
        };
        let park = ConversationCommand::Park { contact, token, until, awaits_customer: true };
        client.submit_conversation(None, &park).await.unwrap();
    }
}

/// Returns the calls that a cluster routes per second.
fn throughput(operator: &Operator) -> f64 {
    let result = operator.run_ok(&["bench", "--agents", "200", "--duration", "3s"]);
    serde_json::from_str::<serde_json::Value>(&result).unwrap()["routed_per_s"].as_f64().unwrap()
}

#[tokio::test]
#[ignore = "a benchmark, which needs an optimised binary"]
async fn measure_inbox_with_pending_conversations() {
    let _turn = ClusterPermit::acquire_loaded();
    let ((_empty, baseline), (cluster, operator)) = (start("no-pending"), start("pending"));
    let gateway = client_at(&cluster, "bench-desk", 1);
    join_all((0..AGENTS).map(|n| park_mail(&cluster, &gateway, format!("a{n}")))).await;

    let agent = client_at(&cluster, "a0", 1);
    for (name, client, state, total) in [
        ("mine", &agent, ConversationState::Unspecified, PENDING / AGENTS),
        ("pending", &agent, ConversationState::Pending, PENDING),
        ("supervisor", &gateway, ConversationState::Pending, PENDING),
    ] {
        let request = api::ListConversationsRequest {
            state: state.into(),
            as_agent: name != "supervisor",
            ..Default::default()
        };
        let started = Instant::now();
        let page = client.ask(request).await.unwrap();
        let elapsed = started.elapsed();
        println!("{name}: {elapsed:.1?}");
        assert!(
            page.total as usize == total
                && page.conversations.iter().all(|row| row.subject.is_some())
        );
        assert!(elapsed <= LIST_MAX);
    }
    let mut ratios = [(); 7].map(|()| throughput(&operator) / throughput(&baseline));
    ratios.sort_by(f64::total_cmp);
    println!("throughput with / without pending conversations: {ratios:.2?}");
    assert!(ratios[3] >= THROUGHPUT_RATIO_MIN);
}
