//! Webhooks: delivery leases and failover between gateways.

use acd::command::{Command, ConfigCommand};
use acd::ids::Revision;
use acd::limits;
use acd::time::{LogTime, Millis};
use acd::webhook::{Webhook, WebhookConfig, WebhookProgress};

use crate::scene::*;

fn put(config: WebhookConfig) -> ConfigCommand {
    ConfigCommand::PutWebhook { config, secret: Some(webhook_secret()), expected: None }
}

/// Returns a webhook delivery progress report from the gateway `sender`. `index` is `None` when the
/// gateway first acquires the webhook.
fn report(sender: &str, index: Option<u64>) -> ConfigCommand {
    let progress =
        index.map(|index| WebhookProgress { epoch: 1, index, ..WebhookProgress::default() });
    ConfigCommand::ReportWebhook { webhook: webhook("crm").id, sender: label(sender), progress }
}

fn crm(s: &Scene) -> &Webhook {
    s.centre.webhooks().next().expect("at least one element exists")
}

#[test]
fn delivery_starts_at_webhook_creation() {
    let mut s = Scene::new();
    s.apply_ok("olena", put(webhook("crm")));
    let WebhookProgress { epoch, index, upto, .. } = crm(&s).progress.clone();
    assert_eq!((epoch, index, upto), (acd::FIRST_EPOCH, s.index, LogTime(s.now)));
}

#[test]
fn lease_is_exclusive_and_successor_resumes_at_cursor() {
    let mut s = Scene::new();
    s.apply_ok("olena", put(webhook("crm")));
    s.apply_ok("desk", report("web-kyiv 1", None));
    s.apply_ok("desk", report("web-kyiv 1", Some(41)));
    assert_eq!(s.refused("desk", report("web-lviv 2", None)).code(), "in-use");
    // Reporting progress renews the lease.
    s.advance(seconds(15));
    s.apply_ok("desk", report("web-kyiv 1", Some(42)));
    s.advance(seconds(15));
    assert_eq!(s.refused("desk", report("web-lviv 2", None)).code(), "in-use");
    s.advance(seconds(5));
    s.apply_ok("desk", report("web-lviv 2", None));
    assert_eq!(crm(&s).progress.index, 42);
    s.apply_ok("desk", report("web-lviv 2", Some(50)));
    // The first gateway was only partitioned.
    s.advance(limits::WEBHOOK_RESERVED_FOR);
    assert_eq!(s.refused("desk", report("web-kyiv 1", Some(43))).code(), "unknown");
    assert_eq!(crm(&s).progress.index, 50);
}

#[test]
fn replay_marks_the_rejected_events_and_fences_the_sender() {
    let event = |at, is_replaying| {
        let (from, to, id) = (LogTime(at), LogTime(at), Some(label("msg")));
        acd::webhook::RejectedEvents { epoch: 1, index: 20, from, to, id, is_replaying }
    };
    let missed_until = |to| acd::webhook::MissedEvents { from: LogTime(5), to, told: None };
    let replay = || ConfigCommand::ReplayWebhook { webhook: webhook("crm").id };
    let skipped = |level, missed| {
        let (rejected, missed) = (vec![event(5, false), event(7, false)], Some(missed));
        let mut s = Scene::at_level(level);
        s.apply_ok("olena", put(webhook("crm")));
        s.apply_ok("desk", report("web-kyiv 1", None));
        let progress = WebhookProgress { index: 50, rejected, missed, ..Default::default() };
        let (webhook, sender) = (webhook("crm").id, label("web-kyiv 1"));
        s.apply_ok(
            "desk",
            ConfigCommand::ReportWebhook { webhook, sender, progress: Some(progress) },
        );
        s
    };
    for (missed, is_lost) in [(missed_until(LogTime(7)), false), (missed_until(LogTime(6)), true)] {
        let mut s = skipped(acd::level::LATEST, missed);
        assert_eq!(crm(&s).progress.lost().is_some(), is_lost);
        s.apply_ok("olena", replay());
        assert_eq!(s.refused("desk", report("web-kyiv 1", Some(51))).code(), "unknown");
        let progress = &crm(&s).progress;
        assert_eq!((progress.index, progress.missed.is_some()), (50, is_lost));
        assert_eq!(progress.rejected, [event(5, true), event(7, true)]);
    }
    let s = skipped(acd::level::RELIABLE_INTAKE - 1, missed_until(LogTime(7)));
    assert_eq!(crm(&s).progress.rejected, []);

    let mut s = Scene::new();
    s.apply_ok("olena", put(webhook("crm")));
    assert_eq!(s.refused("olena", replay()).code(), "unknown");
}

#[test]
fn update_keeps_cursor_and_secret_and_resumes_delivery() {
    let mut s = Scene::new();
    s.apply_ok("olena", put(webhook("crm")));
    s.apply_ok("desk", report("web-kyiv 1", None));
    let progress = Some(WebhookProgress { index: 41, gone: true, ..WebhookProgress::default() });
    let (webhook_id, sender) = (webhook("crm").id, label("web-kyiv 1"));
    s.apply_ok("desk", ConfigCommand::ReportWebhook { webhook: webhook_id, sender, progress });
    let (config, expected) = (webhook("crm"), Some(Revision(1)));
    s.apply_ok("olena", ConfigCommand::PutWebhook { config, secret: None, expected });
    let Webhook { secret, revision, progress, .. } = crm(&s);
    assert_eq!((secret, revision.0), (&webhook_secret(), 2));
    assert_eq!((progress.index, progress.gone), (41, false));
}

#[test]
fn audit_log_redacts_webhook_secret_and_url() {
    let mut s = Scene::new();
    s.apply_ok("olena", put(webhook("crm")));
    s.apply_ok("desk", report("web-kyiv 1", None));
    let audit_log = s.audit();
    let last = audit_log.last().expect("an audit entry");
    let Command::Config(ConfigCommand::PutWebhook { config, secret, .. }) = &last.command else {
        panic!("a gateway report is not an administrative action: {last:?}")
    };
    let url = config.url.clone();
    assert!(url.as_str().starts_with("https://crm.example/...") && secret.is_none(), "{url:?}");
    let other_url = acd::config::WebUrl::new("https://crm.example/other").unwrap();
    assert_ne!(other_url.veiled(), url, "a changed path is visible");
    assert_eq!(last.before, None, "a new object has no previous value");
    s.apply_ok("olena", put(WebhookConfig { queues: vec![], ..webhook("crm") }));
    let delete = ConfigCommand::DeleteWebhook { webhook: webhook("crm").id, expected: None };
    s.apply_ok("olena", delete);
    for entry in s.audit().iter().rev().take(2) {
        let Some(Command::Config(ConfigCommand::PutWebhook { config, .. })) =
            entry.before.as_deref()
        else {
            panic!("the audit entry lacks the previous value: {entry:?}")
        };
        assert_eq!(config.url, url);
    }
    assert!(
        !format!("{:?}", s.audit()).contains("/events"),
        "the previous value does not reveal the path either"
    );
}

#[test]
fn invalid_webhook_config_is_rejected() {
    let mut s = Scene::new();
    let without =
        ConfigCommand::PutWebhook { config: webhook("crm"), secret: None, expected: None };
    assert_eq!(s.refused("olena", without).code(), "invalid-config");
    let of_queue = WebhookConfig { queues: vec![queue("sales")], ..webhook("crm") };
    assert_eq!(s.refused("olena", put(of_queue)).code(), "unknown");
    for number in 0..limits::WEBHOOKS_MAX {
        s.apply_ok("olena", put(webhook(&format!("crm-{number}"))));
    }
    assert_eq!(s.refused("olena", put(webhook("crm"))).code(), "limit-reached");
    let gone = ConfigCommand::DeleteWebhook { webhook: webhook("crm-0").id, expected: None };
    s.apply_ok("olena", gone.clone());
    assert_eq!(s.refused("olena", gone).code(), "unknown");
    s.advance(Millis::seconds(1));
    assert_eq!(s.refused("desk", report("web-kyiv 1", None)).code(), "unknown");
}
