//! Tests of the webhook life cycle, with a simulated gateway.

use acd::command::{ConfigCommand, Submission};
use acd::ids::{Revision, WebhookId};
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::webhook::WebhookProgress;
use test_node::{TestNode, principal};

use crate::commands::tests::assert_documented;
use crate::testing::RunCli;

const ADD: [&str; 9] = [
    "webhook",
    "add",
    "crm",
    "--url",
    "http://10.1.2.3:8080/hook",
    "--event",
    "quorumcall.contact.closed",
    "--allow-address",
    "10.1.2.3",
];

/// Reports delivery progress on behalf of a gateway.
fn report_progress(node: &TestNode, progress: Option<WebhookProgress>) {
    let webhook = WebhookId::new("crm").expect("a slug");
    let sender = Label::new("web-kyiv 1").expect("a label");
    let report = ConfigCommand::ReportWebhook { webhook, sender, progress };
    let report = Submission::new(principal("web-kyiv"), report.into());
    node.state().apply(report).expect("the gateway's report is applied");
}

#[test]
fn secret_is_shown_once_and_kept_on_update() {
    let node = TestNode::start();
    let run = |more: &[&str]| node.run(&[&ADD[..], more].concat());
    let secret = || node.state().centre.webhooks().next().map(|webhook| webhook.secret.clone());
    assert_eq!(run(&[]).error(), "E-NEEDS-YES");
    let planned = run(&["--dry-run", "-o", "json"]).assert_ok().json();
    assert_documented(&planned);
    assert!(planned["plan"]["secret"].is_null() && secret().is_none(), "{planned}");

    let added = run(&["--yes"]).assert_ok().out;
    let first = secret().expect("the entry exists");
    assert_eq!(added.trim(), first.reveal());
    let changed = run(&["--queue", "billing", "--yes"]);
    assert_eq!(changed.error(), "E-REFUSED", "there is no such queue");
    let changed = run(&["--event", "agent", "--yes", "-o", "json"]).assert_ok().json();
    assert_documented(&changed);
    assert!(changed["plan"]["secret"].is_null() && secret() == Some(first.clone()), "{changed}");
    let renewed = run(&["--new-secret", "--yes"]).assert_ok().out;
    assert!(secret().is_some_and(|now| now != first && now.reveal() == renewed.trim()));

    let listed = node.run(&["webhook", "list", "-o", "json"]).assert_ok().json();
    assert_documented(&listed);
    assert_eq!(listed["webhooks"][0]["events"][0], "contact.closed");
    assert!(!listed.to_string().contains("whsec_"), "{listed}");
    let audit_log = format!("{:?}", node.state().commands);
    assert!(!audit_log.contains(first.reveal()), "{audit_log}");

    let remove = ["webhook", "remove", "crm"];
    node.run(&[&remove[..], &["--dry-run"]].concat()).assert_ok();
    let removed = node.run(&[&remove[..], &["--yes", "-o", "json"]].concat()).assert_ok().json();
    assert_documented(&removed);
    assert!(secret().is_none());
    assert_eq!(node.run(&[&remove[..], &["--yes"]].concat()).error(), "E-NOT-FOUND");
}

#[test]
fn webhook_test_reports_receiver_response() {
    let node = TestNode::start();
    let (roles, site, expected) = (Roles::of(&[Role::Gateway]), None, None);
    let gateway = principal("web-kyiv");
    let put = ConfigCommand::PutPrincipal { principal: gateway, roles, site, expected };
    node.state().configure(put).expect("granted");
    node.run(&[&ADD[..], &["--yes"]].concat()).assert_ok();
    let list = || node.run(&["webhook", "list"]).assert_ok().out;
    assert!(list().contains("no gateway is delivering its events"), "{}", list());

    report_progress(&node, None);
    // Pretend that the gateway has already tested all future revisions.
    let tested = Revision(99);
    report_progress(&node, Some(WebhookProgress { tested, ..WebhookProgress::default() }));
    let test = ["webhook", "test", "crm"];
    assert_eq!(node.run(&test).assert_ok().out, "crm accepted the test event\n");
    assert_documented(&node.run(&[&test[..], &["-o", "json"]].concat()).assert_ok().json());

    let why = Label::new("the receiver answers 404 Not Found").ok();
    let (failure, test_failure, waiting) = (why.clone(), why, 3);
    let progress =
        WebhookProgress { tested, failure, test_failure, waiting, ..WebhookProgress::default() };
    report_progress(&node, Some(progress));
    let refused = node.run(&test);
    assert_eq!(refused.error(), "E-WEBHOOK");
    assert!(refused.err.contains("404 Not Found"), "{}", refused.err);
    assert!(list().contains("404 Not Found"), "{}", list());
}
