//! The continuity report after a site loss, a PBX crash, a drill and a backup on real nodes.

use std::fs;
use std::sync::Arc;

use acd::ids::PrincipalId;
use acd::text::Attributes;
use client::{Client, Desktop, DesktopUpdate, Endpoint, Ingress, IngressUpdate};
use lab::local::LocalCluster;
use proto::api::v1::desktop_event::Stage;
use proto::api::v1::desktop_request::{Ready, Request};
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Bridged, Command};
use proto::stored::v1::work_command::{Accept, Command as Work, Complete, End};
use serde_json::{Value, json};
use test_support::ClusterPermit;
use tokio::runtime::Runtime;
use tokio::sync::mpsc;
use tokio::task::AbortHandle;

use crate::sites::{Operator, SITES, TEST_TIMEOUT, bootstrap_sites, text};
use crate::world::json as parsed;

const CENTRE: &str = r#"
[settings]
rto = "RTO"
rpo = "0s"
stranded_for = "STRANDED"
[[site]]
id = "kyiv"
name = "Kyiv"
rescue_after = "never"
[[site]]
id = "lviv"
name = "Lviv"
return_after = "1s"
[[site]]
id = "dnipro"
name = "Dnipro"
return_after = "1s"
[[queue]]
id = "support"
name = "Support"
[[queue]]
id = "unstaffed"
name = "Unstaffed"
[[agent]]
id = "anna"
name = "Anna"
home_site = "kyiv"
queues = { support = 1 }
[[principal]]
id = "pbx-kyiv"
roles = ["ingress", "gateway"]
site = "kyiv"
[[principal]]
id = "pbx-dnipro"
roles = ["ingress", "gateway"]
site = "dnipro"
[[principal]]
id = "auditor"
roles = ["viewer"]
[[principal]]
id = "team-lead"
roles = ["supervisor"]
only = { queues = ["support"] }
"#;
/// The common prefix of the callers' numbers.
const NUMBER_PREFIX: &str = "+38044123450";
const REPORT: [&str; 3] = ["report", "continuity", "--linearizable"];

fn principal(name: &str) -> PrincipalId {
    PrincipalId::new(name).expect("a slug")
}

/// Returns the endpoint of `node` for the principal `name`. Must be called inside a runtime.
fn endpoints(cluster: &LocalCluster, name: &str, node: u64) -> Vec<Endpoint> {
    let identity = cluster.identity(&principal(name)).expect("an identity");
    let address = cluster.endpoint(node).expect("a node").to_owned();
    let client =
        Client::only_at(&identity, std::slice::from_ref(&address), TEST_TIMEOUT).expect("a client");
    let (_, channel) = client.nodes().next().expect("a channel");
    vec![Endpoint { site: address.clone(), address, channel: channel.clone() }]
}

/// A connector that is attached to one node.
struct Connector {
    commands: mpsc::UnboundedSender<Command>,
    task: AbortHandle,
}

impl Connector {
    fn start(cluster: &LocalCluster, name: &str, node: u64) -> Arc<Self> {
        let mut ingress = Ingress::new(name, endpoints(cluster, name, node), 1, TEST_TIMEOUT);
        let (commands, mut pending) = mpsc::unbounded_channel();
        let task = tokio::spawn(async move {
            while !matches!(ingress.next().await, IngressUpdate::Attached { .. }) {}
            loop {
                tokio::select! {
                    Some(command) = pending.recv() => assert!(ingress.ask(command).is_some()),
                    _ = ingress.next() => {}
                }
            }
        });
        Arc::new(Self { commands, task: task.abort_handle() })
    }

    /// Enqueues a call from the number that ends with `digit`, or from a withheld number.
    fn call(&self, contact: &str, queue: &str, digit: Option<u8>) {
        let value = digit.map_or("anonymous".to_owned(), |digit| format!("{NUMBER_PREFIX}{digit}"));
        let attributes = Attributes::default().with_prepended("from", &value).expect("a number");
        let call = stored::Enqueue {
            contact: contact.into(),
            queue: queue.into(),
            channel: stored::Channel::Voice.into(),
            attributes: attributes.as_bytes().to_vec().into(),
            ..stored::Enqueue::default()
        };
        self.commands.send(Command::Enqueue(call)).expect("a running connector");
    }
}

/// Answers every contact. The first call is in Dnipro and does not end; the others are in Kyiv.
async fn run_agent(mut desktop: Desktop, dnipro: Arc<Connector>, kyiv: Arc<Connector>) {
    let mut first_token = None;
    loop {
        let item = match desktop.next().await {
            DesktopUpdate::Opened { .. } => {
                desktop.ask(Request::Ready(Ready {}));
                continue;
            }
            DesktopUpdate::Changed { item, .. } => item,
            _ => continue,
        };
        let (stage, contact, token) = (item.stage(), item.contact, item.token);
        let is_first = *first_token.get_or_insert(token) == token;
        let action = match stage {
            Stage::Offered => Work::Accept(Accept { contact, token }),
            Stage::Connected if !is_first => Work::End(End { contact, token }),
            Stage::WrapUp => Work::Complete(Complete { contact, token, ..Default::default() }),
            Stage::Accepted => {
                let connector = if is_first { &dnipro } else { &kyiv };
                let bridged = Command::Bridged(Bridged { contact, token });
                connector.commands.send(bridged).expect("a running connector");
                continue;
            }
            _ => continue,
        };
        desktop.ask(Request::Work(stored::WorkCommand { command: Some(action) }));
    }
}

fn wait_for_contacts(operator: &Operator, stage: &str, count: usize) {
    operator.watch_until(&["contact", "list", "--stage", stage], |list| {
        list["contacts"].as_array().is_some_and(|contacts| contacts.len() == count)
    });
}

/// Returns the id, outcome and ending of each contact in `group`, ordered by id.
fn outcomes(group: &Value) -> Value {
    let mut contacts = group["contacts"].as_array().cloned().unwrap_or_default();
    contacts.sort_by_key(|contact| contact["contact"].to_string());
    contacts.iter().map(|it| json!([it["contact"], it["outcome"], it["ending"]])).collect()
}

fn subjects_at_risk<'a>(report: &'a Value, kind: &str) -> Vec<&'a str> {
    let risks =
        report["risks"].as_array().expect("risks").iter().filter(|risk| risk["kind"] == kind);
    risks.map(|risk| risk["subject"].as_str().unwrap_or_default()).collect()
}

#[test]
fn report_accounts_for_every_interrupted_caller() {
    let _turn = ClusterPermit::acquire_idle();
    // A drill aborts if another site is briefly unresponsive, and `wan` tolerates the longest delays.
    let (mut cluster, operator) = bootstrap_sites(&SITES, "continuity", "wan");
    let [centre, backup, page] = ["centre.toml", "backup.qc", "report.html"]
        .map(|it| cluster.dir().join(it).display().to_string());
    let configure = |stranded_for: &str, rto: &str| {
        let file = CENTRE.replace("STRANDED", stranded_for).replace("RTO", rto);
        fs::write(&centre, file).expect("writable");
        operator.run_ok(&["apply", "-f", &centre, "--yes"]);
    };
    let report = || parsed(&operator.run_ok(&[&REPORT[..], &["-o", "json"]].concat()));
    configure("10m", "2m");
    assert_eq!(subjects_at_risk(&report(), "no-backup").len(), 1);

    let runtime = Runtime::new().expect("threads");
    let _inside = runtime.enter();
    let kyiv = Connector::start(&cluster, "pbx-kyiv", 1);
    let dnipro = Connector::start(&cluster, "pbx-dnipro", 3);
    let desktop = Desktop::new("anna", endpoints(&cluster, "anna", 1), TEST_TIMEOUT);
    runtime.spawn(run_agent(desktop, dnipro.clone(), kyiv.clone()));
    dnipro.call("talks", "support", Some(1));
    wait_for_contacts(&operator, "connected", 1);
    dnipro.call("redials", "support", Some(2));
    dnipro.call("waits", "support", Some(3));
    dnipro.call("withheld", "support", None);
    wait_for_contacts(&operator, "queued", 3);

    // Dnipro dies with its PBX. One caller dials again, and the others are called back.
    dnipro.task.abort();
    cluster.kill(3);
    operator.watch_until(&REPORT, |it| it["totals"]["by_outcome"]["open"]["contacts"] == 4);
    kyiv.call("second-try", "support", Some(2));
    wait_for_contacts(&operator, "queued", 1);
    let is_alarming = |list: &Value| {
        let mut alarms = list["alarms"].as_array().into_iter().flatten();
        alarms.any(|alarm| alarm["id"] == "callers-interrupted:dnipro")
    };
    operator.watch_until(&["alarm", "list"], is_alarming);
    let to_call = parsed(&operator.run_ok(&["report", "contacts", "--call-back", "-o", "json"]));
    let stranded = to_call["stranded"].as_array().into_iter().flatten();
    assert_eq!(Vec::from_iter(stranded.map(|it| &it["id"])), ["talks", "waits"]);
    operator.run_ok(&["site", "failover", "dnipro", "--unplanned", "--reason", "fire", "--yes"]);
    operator.watch_until(&["alarm", "list"], |list| !is_alarming(list));
    let expected = json!([
        ["redials", "redialled", "handled"],
        ["talks", "called-back", "handled"],
        ["waits", "called-back", "handled"],
        ["withheld", "open", null],
    ]);
    let during = operator.watch_until(&REPORT, |it| outcomes(&it["disruptions"][0]) == expected);
    assert_eq!(subjects_at_risk(&during, "open-outage"), ["incident:1"]);
    assert_eq!(during["disruptions"][0]["recovery_time"]["basis"], "not-recovered");
    cluster.start(3).expect("a node");
    let _dnipro = Connector::start(&cluster, "pbx-dnipro", 1);

    // Kyiv's PBX crashes, as a second failure of the same outage.
    configure("1s", "2m");
    kyiv.call("dropped", "unstaffed", Some(4));
    kyiv.call("dropped-withheld", "unstaffed", None);
    wait_for_contacts(&operator, "queued", 2);
    kyiv.task.abort();
    operator.watch_until(&REPORT, |it| {
        it["other_interruptions"]["totals"]["contacts"] == 0
            && it["disruptions"][0]["failures"][1]["failure"] == "pbx-loss"
    });
    let _kyiv = Connector::start(&cluster, "pbx-kyiv", 1);
    operator.watch_until(&REPORT, |it| it["disruptions"][0]["ended_ms"].is_u64());
    // The new RTO applies only to later events.
    configure("1s", "1ms");
    let to_call = parsed(&operator.run_ok(&["report", "contacts", "--call-back", "-o", "json"]));
    assert_eq!(outcomes(&to_call), json!([["dropped", "lost-ingress", null]]));

    let drill = ["drill", "run", "site-loss", "--site", "lviv", "--duration", "10s", "--yes"];
    // The exit status depends on the drill's timing targets, which a busy machine may miss.
    let drilled =
        operator.run(&[&drill[..], &["--reason", "audit", "--objective", "<b>A|B</b>"]].concat());
    assert!(text(&drilled.stdout).contains("A|B"), "{drilled:?}");
    operator.run_ok(&["snapshot", "save", &backup, "--without-authority", "--clear-text"]);

    let report = report();
    let (outage, drill) = (&report["disruptions"][0], &report["disruptions"][1]);
    assert_eq!(outage["sites"], json!(["dnipro", "kyiv"]));
    assert_eq!([0, 1].map(|at| &report["unknown_intervals"][at]["site"]), ["dnipro", "kyiv"]);
    assert_eq!(outage["recovery_time"]["verdict"], "met", "{outage}");
    assert_eq!([outage, drill].map(|it| &it["objectives"]["rto_ms"]), [120_000, 1]);
    assert_eq!(
        outage["data_loss"],
        json!({"value_ms": 0, "basis": "quorum-commit", "verdict": "met"})
    );
    assert_eq!((&drill["kind"], &drill["sites"]), (&json!("drill"), &json!(["lviv"])));
    let lost = json!([
        ["dropped", "lost", "lost-ingress"],
        ["dropped-withheld", "lost-without-number", "lost-ingress"]
    ]);
    let all = [lost, expected].map(|list| list.as_array().cloned().unwrap_or_default());
    assert_eq!(outcomes(outage), json!(all.concat()));
    assert_eq!([&report["totals"]["contacts"], &report["totals"]["served"]], [6, 3]);
    assert_eq!(report["backups"]["last"]["read_back"], true);
    assert!(subjects_at_risk(&report, "no-backup").is_empty());
    assert_eq!(subjects_at_risk(&report, "no-rescue"), ["kyiv"]);

    let [auditor, team_lead] = ["auditor", "team-lead"].map(|name| {
        cluster.identity(&principal(name)).expect("an identity");
        Operator::at(cluster.identity_path(&principal(name)))
    });
    auditor.run_ok(&[&REPORT[..], &["--html", "--file", &page]].concat());
    let (markdown, html) = (auditor.run_ok(&REPORT), fs::read_to_string(&page).expect("a report"));
    assert!(
        markdown.contains("| Total | 6 | 3 |") && markdown.contains(r"\<b\>A\|B"),
        "{markdown}"
    );
    assert!(html.contains("<td>second-try: ") && html.contains("&lt;b&gt;A|B"), "{html}");
    for output in [markdown, html, report.to_string()] {
        assert!(!output.contains(&NUMBER_PREFIX[1..]), "{output}");
    }
    let denied = team_lead.run(&REPORT);
    assert!(
        denied.stdout.is_empty() && text(&denied.stderr).contains("E-NOT-PERMITTED"),
        "{denied:?}"
    );
}
