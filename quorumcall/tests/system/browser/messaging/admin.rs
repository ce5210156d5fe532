//! Canned replies, response times, and the commands for messages and inboxes.

use std::fs;

use i18n::Language;
use serde_json::{Value, json};

use super::adapter::{AdapterCentre, Caller};
use crate::browser::axe::assert_accessible;
use crate::world::{json as parse, text};

const CANNED_REPLIES: &str = r#"
[[principal]]
id = "zoriana"
roles = ["supervisor"]

[[queue]]
id = "premium"
name = "Premium"

[queue.canned_replies]
hello = "Hello {customer}"
"дякую" = "Дякуємо!\n\"<u>Shop</u>\""
"#;

fn run(centre: &AdapterCentre, line: &str) -> String {
    centre.fixture.world.must_run(&line.split(' ').collect::<Vec<_>>())
}

fn read_json(centre: &AdapterCentre, line: &str) -> Value {
    parse(&run(centre, &format!("{line} -o json")))
}

#[track_caller]
fn assert_contains(output: &str, parts: &[&str]) {
    for part in parts {
        assert!(output.contains(part), "{part:?} is not in:\n{output}");
    }
}

#[track_caller]
fn assert_fails(centre: &AdapterCentre, line: &str, error: &str) {
    let args: Vec<_> = line.split(' ').chain(["--timeout", "1m"]).collect();
    let output = centre.fixture.world.run_as_operator(&args);
    assert!(!output.status.success(), "{line}");
    assert_contains(text(&output.stderr), &[error]);
}

/// Handles a conversation with the customer `viber:maria`, and returns its contact.
fn handle_conversation(centre: &AdapterCentre, adapter: &Caller<'_>) -> String {
    let message = json!({
        "thread": "maria", "id": "1", "queue": "messengers", "text": "Де ПОСИЛКА?\n\u{202e}Today",
    });
    let posted = adapter.post("/v1/inboxes/viber/messages", &message);
    let agent = centre.answer();
    agent.reply("Ваша посилка в дорозі");
    agent.act("end");
    agent.act("complete");
    posted["contact"].as_str().expect("an id").to_owned()
}

#[test]
fn commands_read_messages_and_delete_an_inbox() {
    let centre = AdapterCentre::start("message-commands");
    let adapter = centre.integration("viber");
    let closed = handle_conversation(&centre, &adapter);
    let transcript = || run(&centre, &format!("message list {closed} --linearizable"));
    let parts = ["> Де ПОСИЛКА?\n> \u{fffd}Today\n", "from agent zoriana", "awaiting delivery"];
    assert_contains(&transcript(), &parts);
    assert_fails(&centre, "message list nothing", "E-NOT-FOUND");

    // More than a node returns in one page.
    let receive = |number: u32| adapter.receive("premium", "maria", &format!("Reminder {number}"));
    let live = receive(1);
    (2..=201).for_each(|number| assert_eq!(receive(number), live));
    let export = read_json(&centre, "customer export viber:maria --linearizable");
    assert_eq!(export["messages"].as_array().map(Vec::len), Some(203));
    assert_eq!(export["messages"][1]["agent"], "zoriana");
    assert_eq!(export["messages"][202]["text"], "Reminder 201");

    for (query, count, more) in [
        ("посилка", 2, false),
        ("посилка де", 1, false),
        ("посилка --last 1", 1, true),
        ("посилка --agent zoriana", 1, false),
        ("посилка --queue premium", 0, false),
        ("reminder --last 201", 201, false),
    ] {
        let found = read_json(&centre, &format!("message search {query}"));
        assert_eq!(found["messages"].as_array().map(Vec::len), Some(count), "{query}");
        assert_eq!(found["more"], more, "{query}");
    }

    let inbox = &read_json(&centre, "inbox list")["inboxes"][0];
    let status = json!([inbox["id"], inbox["owner"], inbox["conversations"], inbox["unsent"]]);
    assert_eq!(status, json!(["viber", "viber", 1, 1]));
    let delete = "inbox delete viber --yes --reason retired";
    assert_fails(&centre, delete, "in-use");
    run(&centre, &format!("contact remove {live} --yes --reason spam"));
    assert_contains(&run(&centre, "inbox delete viber --dry-run"), &["never be delivered: 1"]);
    run(&centre, delete);
    assert_contains(&run(&centre, "inbox list --linearizable"), &["no inboxes"]);
    assert_contains(&transcript(), &["NOT DELIVERED: the inbox was deleted"]);
    assert_contains(&run(&centre, "audit list"), &["inbox delete viber"]);
}

#[test]
fn reports_show_first_response_and_resolution_times() {
    let centre = AdapterCentre::start("response-times");
    let contact = handle_conversation(&centre, &centre.integration("viber"));
    let record =
        &read_json(&centre, &format!("contact show {contact} --linearizable"))["records"][0];
    let messages = &read_json(&centre, &format!("message list {contact}"))["messages"];
    let ms = |value: &Value| value.as_u64().expect("milliseconds");
    let first = ms(&messages[1]["at_ms"]) - ms(&messages[0]["at_ms"]);
    let resolution = ms(&record["conversation"]["resolution_ms"]);
    assert_eq!(record["conversation"]["first_response_ms"], first);
    assert!(0 < first && first <= resolution, "{record}");
    let mut expected = json!({
        "responded": 1, "first_response_sum_ms": first, "mean_first_response_ms": first,
        "resolved": 1, "resolution_sum_ms": resolution, "mean_resolution_ms": resolution,
    });
    // The queue is always open.
    expected["opening_hours"] = expected.clone();
    for subject in ["queues", "agents", "sites"] {
        let report = read_json(&centre, &format!("report {subject} --channel message"));
        assert_eq!(report["rows"][0]["responses"], expected, "{subject}");
    }
    assert_contains(&run(&centre, "report queues --responses"), &["FIRST RESPONSE", "messengers"]);
    let heading = |line: &str| run(&centre, line).lines().next().expect("a heading").to_owned();
    let added = ",responded,mean_first_response_s,resolved,mean_resolution_s";
    assert_eq!(
        heading("report queues --responses --file -"),
        heading("report queues --file -")
            .replace(",abandon_rate", &format!("{added},abandon_rate"))
    );

    let page = centre.fixture.onboard("olena", &centre.fixture.gateway);
    page.resize(1366, 768, 1);
    let url = &centre.fixture.gateway.web_app_url;
    page.navigate(&format!("{url}/reports?time=today&rows=both"));
    page.wait_for_all(&["Chats, e-mails and messages", "First response", "Resolution time"]);
    let figures = "[...document.querySelectorAll('.card--table:last-child tbody .figure > span')]";
    page.wait_for_script(&format!(r"/^1,\d.*,1,\d/.test({figures}.map(it => it.textContent))"));
    assert_accessible(&page);
    page.set_language(Language::Russian);
    page.wait_for_all(&["Время решения"]);
    let tables = "[...document.querySelectorAll('.table-wrap')]";
    page.wait_for_script(&format!("{tables}.every(it => it.scrollWidth <= it.clientWidth)"));
}

#[test]
fn canned_replies_are_managed_in_the_file_and_the_web_app() {
    let centre = AdapterCentre::start("canned-replies");
    let file = centre.fixture.world.data_path("canned.toml").display().to_string();
    let apply = format!("apply -f {file} --yes --reason test");
    fs::write(&file, CANNED_REPLIES.replace("hello", "\"a b\"")).expect("writable");
    assert_fails(&centre, &apply, "\"a b\" is not a valid canned reply id");
    fs::write(&file, CANNED_REPLIES).expect("writable");
    let diff = format!("diff -f {file}");
    assert_contains(&run(&centre, &diff), &["canned_replies.дякую", r"Дякуємо!\n"]);
    run(&centre, &apply);
    let export = run(&centre, "config export");
    assert_contains(&export, &["[queue.canned_replies]\nhello = \"Hello {customer}\"\n"]);
    fs::write(&file, export).expect("writable");
    assert_eq!(read_json(&centre, &diff)["changes"], json!([]));

    run(&centre, "config owner web queue --yes");
    let page = centre.fixture.onboard("zoriana", &centre.fixture.gateway);
    page.resize(1366, 768, 1);
    page.navigate(&format!("{}/admin/queues", centre.fixture.gateway.web_app_url));
    page.click("link", "Messengers");
    page.select_option("Copy the replies", "Premium");
    page.click("button", "Add reply");
    page.fill("textbox", "Shortcut 3", "hello");
    page.fill("textbox", "Text 3", "Good morning");
    page.click("button", "Review changes");
    page.wait_for_all(&["Another reply has this shortcut."]);
    page.screenshot("admin-canned-replies");
    assert_accessible(&page);
    page.click("button", "Remove Canned reply 1");
    page.click("button", "Review changes");
    page.fill("textbox", "Reason", "New greeting");
    page.wait_for_all(&["Canned reply дякую", "<u>Shop</u>"]);
    page.click("button", "Apply");
    page.wait_for_script("document.querySelector('#config-form') === null");

    let replies = "fetch('/seat/canned-replies?queue=messengers').then(it => it.json())";
    let expected = json!([
        { "id": "hello", "text": "Good morning" },
        { "id": "дякую", "text": "Дякуємо!\n\"<u>Shop</u>\"" },
    ]);
    assert_eq!(page.evaluate(replies)["replies"], expected);
}
