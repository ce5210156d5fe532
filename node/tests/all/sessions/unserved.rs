//! Alarms for unanswered callers.

use acd::event::NotReadyReason;

use super::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn alarm_lasts_from_all_agents_missing_call_until_one_is_ready() {
    let cluster = setup_centre(&["anna", "boris"]).await;
    let mut config = QueueConfig::new(QueueId::new(QUEUE).unwrap(), label("Sales"));
    config.offer_timeout = Millis::seconds(1);
    cluster.reply(1, ADMIN, ConfigCommand::PutQueue { config, expected: None }).await;
    let mut edge = attach(cluster.channel(1, &cluster.identity(EDGE)), EDGE, &[]).await;
    edge.wait_attached().await;
    let mut desktops = Vec::new();
    for (agent, at) in [("anna", 2), ("boris", 3)] {
        let mut desktop = log_in(cluster.channel(at, &cluster.identity(agent)), agent).await;
        desktop.opened().await;
        desktop.request_ok(Ask::Ready(Ready {})).await;
        desktops.push(desktop);
    }
    let stands = || {
        read(&cluster, 1, |centre| {
            let alarms = centre.alarms();
            alarms.iter().any(|alarm| alarm.id.as_str() == "queue-unserved:sales" && alarm.critical)
        })
    };
    edge.call("c-1").await;
    wait_until("an alarm is raised", stands).await;
    assert_eq!(stage_of(&cluster, 1, "c-1"), Some("queued"));
    for agent in ["anna", "boris"] {
        assert_eq!(presence(&cluster, 1, agent), Presence::NotReady(NotReadyReason::Rona));
    }
    desktops[0].request_ok(Ask::Ready(Ready {})).await;
    wait_until("it is over", || !stands()).await;
}
