//! Webhooks: who may send their events, and from where another gateway goes on.

use acd::command::{Command, ConfigCommand};
use acd::ids::Revision;
use acd::limits;
use acd::time::{LogTime, Millis};
use acd::webhook::{Webhook, WebhookConfig, WebhookProgress};

use crate::scene::*;

fn put(config: WebhookConfig) -> ConfigCommand {
    ConfigCommand::PutWebhook { config, secret: Some(webhook_secret()), expected: None }
}

/// `None`: the gateway begins.
fn report(sender: &str, index: Option<u64>) -> ConfigCommand {
    let progress =
        index.map(|index| WebhookProgress { epoch: 1, index, ..WebhookProgress::default() });
    ConfigCommand::ReportWebhook { webhook: webhook("crm").id, sender: label(sender), progress }
}

fn crm(s: &Scene) -> &Webhook {
    s.centre.webhooks().next().expect("there is one")
}

#[test]
fn a_receiver_gets_what_happens_from_when_it_is_there() {
    let mut s = Scene::new();
    s.must("olena", put(webhook("crm")));
    let WebhookProgress { epoch, index, upto, .. } = crm(&s).progress.clone();
    assert_eq!((epoch, index, upto), (acd::FIRST_EPOCH, s.index, LogTime(s.now)));
}

#[test]
fn one_gateway_at_a_time_has_a_webhook_and_the_next_goes_on_where_it_was() {
    let mut s = Scene::new();
    s.must("olena", put(webhook("crm")));
    s.must("desk", report("web-kyiv 1", None));
    s.must("desk", report("web-kyiv 1", Some(41)));
    assert_eq!(s.refused("desk", report("web-lviv 2", None)).code(), "in-use");
    // Who says so again keeps it.
    s.pass(seconds(15));
    s.must("desk", report("web-kyiv 1", Some(42)));
    s.pass(seconds(15));
    assert_eq!(s.refused("desk", report("web-lviv 2", None)).code(), "in-use");
    s.pass(seconds(5));
    s.must("desk", report("web-lviv 2", None));
    assert_eq!(crm(&s).progress.index, 42);
    s.must("desk", report("web-lviv 2", Some(50)));
    // The first one was only cut off.
    s.pass(limits::WEBHOOK_RESERVED_FOR);
    assert_eq!(s.refused("desk", report("web-kyiv 1", Some(43))).code(), "unknown");
    assert_eq!(crm(&s).progress.index, 50);
}

#[test]
fn a_change_keeps_the_place_and_the_secret_and_calls_on_a_receiver_again_that_was_gone() {
    let mut s = Scene::new();
    s.must("olena", put(webhook("crm")));
    s.must("desk", report("web-kyiv 1", None));
    let progress = Some(WebhookProgress { index: 41, gone: true, ..WebhookProgress::default() });
    let (webhook_id, sender) = (webhook("crm").id, label("web-kyiv 1"));
    s.must("desk", ConfigCommand::ReportWebhook { webhook: webhook_id, sender, progress });
    let (config, expected) = (webhook("crm"), Some(Revision(1)));
    s.must("olena", ConfigCommand::PutWebhook { config, secret: None, expected });
    let Webhook { secret, revision, progress, .. } = crm(&s);
    assert_eq!((secret, revision.0), (&webhook_secret(), 2));
    assert_eq!((progress.index, progress.gone), (41, false));
}

#[test]
fn the_audit_trail_has_neither_what_signs_the_events_nor_where_exactly_they_go() {
    let mut s = Scene::new();
    s.must("olena", put(webhook("crm")));
    s.must("desk", report("web-kyiv 1", None));
    let trail = s.audit();
    let last = trail.last().expect("an act");
    let Command::Config(ConfigCommand::PutWebhook { config, secret, .. }) = &last.command else {
        panic!("what gateways report is no act of administration: {last:?}")
    };
    let url = config.url.clone();
    assert!(url.as_str().starts_with("https://crm.example/...") && secret.is_none(), "{url:?}");
    let elsewhere = acd::config::WebUrl::new("https://crm.example/other").unwrap();
    assert_ne!(elsewhere.veiled(), url, "a change of the path shows");
    assert_eq!(last.before, None, "it is new");
    s.must("olena", put(WebhookConfig { queues: vec![], ..webhook("crm") }));
    let delete = ConfigCommand::DeleteWebhook { webhook: webhook("crm").id, expected: None };
    s.must("olena", delete);
    for act in s.audit().iter().rev().take(2) {
        let Some(Command::Config(ConfigCommand::PutWebhook { config, .. })) = act.before.as_deref()
        else {
            panic!("it does not say what there was: {act:?}")
        };
        assert_eq!(config.url, url);
    }
    assert!(!format!("{:?}", s.audit()).contains("/events"), "nor does what there was");
}

#[test]
fn what_cannot_be_sent_is_refused() {
    let mut s = Scene::new();
    let without =
        ConfigCommand::PutWebhook { config: webhook("crm"), secret: None, expected: None };
    assert_eq!(s.refused("olena", without).code(), "invalid-config");
    let of_queue = WebhookConfig { queues: vec![queue("sales")], ..webhook("crm") };
    assert_eq!(s.refused("olena", put(of_queue)).code(), "unknown");
    for number in 0..limits::WEBHOOKS_MAX {
        s.must("olena", put(webhook(&format!("crm-{number}"))));
    }
    assert_eq!(s.refused("olena", put(webhook("crm"))).code(), "limit-reached");
    let gone = ConfigCommand::DeleteWebhook { webhook: webhook("crm-0").id, expected: None };
    s.must("olena", gone.clone());
    assert_eq!(s.refused("olena", gone).code(), "unknown");
    s.pass(Millis::seconds(1));
    assert_eq!(s.refused("desk", report("web-kyiv 1", None)).code(), "unknown");
}
