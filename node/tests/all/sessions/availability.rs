//! The session section `availability`.

use acd::command::SiteCommand;
use prost::Message;
use proto::api::v1::Availability;
use proto::api::v1::desktop_request::UsePhone;

use super::*;

/// Returns the cause of the block and the sites to move to, from the section's next value.
async fn next_section(desktop: &mut Desktop) -> (Option<String>, Vec<String>) {
    let section = desktop.find("the availability", |message| match &message.event {
        Some(Told::Section(section)) if section.name == "availability" => {
            Some(Availability::decode(section.value.clone()).unwrap())
        }
        _ => None,
    });
    let section = section.await;
    (section.block.map(|block| block.cause), section.move_to)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn session_follows_a_drain_and_a_change_of_phone() {
    let cluster = setup_centre(&["anna"]).await;
    let anna = cluster.identity("anna");
    let use_phone = |at: &str| {
        let phone = Some(stored::Phone { name: "201".into(), site: at.into() });
        Ask::UsePhone(UsePhone { phone, ..UsePhone::default() })
    };
    let mut at_home = log_in(cluster.channel(1, &anna), "anna").await;
    at_home.opened().await;
    at_home.request_ok(use_phone("kyiv")).await;
    let drain = SiteCommand::Drain {
        site: site("kyiv"),
        deadline: Millis::minutes(5),
        expiry: Millis::hours(1),
        callback: false,
        force: false,
        expected: None,
    };
    cluster.reply(1, ADMIN, drain).await;
    let (cause, move_to) = next_section(&mut at_home).await;
    assert_eq!(cause.as_deref(), Some("maintenance"));
    assert!(!move_to.is_empty() && !move_to.contains(&"kyiv".to_owned()), "{move_to:?}");

    // Selecting a phone emits no event.
    let mut elsewhere = log_in(cluster.channel(2, &anna), "anna").await;
    elsewhere.opened().await;
    elsewhere.request_ok(use_phone("lviv")).await;
    assert_eq!(next_section(&mut elsewhere).await, (None, Vec::new()));
    elsewhere.request_ok(use_phone("kyiv")).await;
    assert_eq!(next_section(&mut elsewhere).await.0.as_deref(), Some("phone-drained"));
}
