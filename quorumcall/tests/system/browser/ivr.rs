//! The administration of prompts and IVR flows in a browser.

use std::fs;

use acd::features::prompts::wav;
use serde_json::json;
use test_support::ClusterPermit;

use super::axe::assert_accessible;
use super::fixture::WebFixture;
use super::page::Page;

const CONFIG: &str = r#"
[[principal]]
id = "editor"
roles = ["supervisor"]

[[queue]]
id = "helpline"
name = "Helpline"

[[flow]]
id = "main"
name = "Main number"

[[flow.step]]
id = "menu"
menu = { 1 = "agent" }
otherwise = "agent"

[[flow.step]]
id = "agent"
queue = "helpline"
"#;

/// Chooses `welcome.wav` with `content` in the open dialog, and submits it.
fn upload(page: &Page<'_>, content: &[u8]) {
    page.evaluate(&format!(
        "{{ const chosen = new DataTransfer(), input = document.querySelector('[type=file]')
            chosen.items.add(new File([new Uint8Array({})], 'welcome.wav'))
            input.files = chosen.files
            input.dispatchEvent(new Event('input', {{bubbles: true}}))
            input.form.requestSubmit() }}",
        json!(content)
    ));
}

#[test]
fn uploaded_prompt_is_added_to_a_flow() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("admin-ivr");
    let file = centre.world.data_path("ivr.toml");
    fs::write(&file, CONFIG).expect("writable");
    centre.world.must_run(&["apply", "-f", file.to_str().expect("UTF-8"), "--yes"]);
    centre.world.must_run(&["config", "owner", "web", "flow", "--yes"]);
    let page = centre.onboard("editor", &centre.gateway);
    page.resize(1440, 900, 1);
    page.click("link", "Admin");

    page.click("link", "Prompts");
    page.click("button", "Upload prompt");
    page.wait_for_all(&["telephone quality"]);
    upload(&page, b"This is not audio.");
    page.wait_for_all(&["The file was rejected"]);
    assert_accessible(&page);
    upload(&page, &wav::encode(&[1_000; 2_000]));
    page.find("button", "Play welcome, Default");
    assert_accessible(&page);

    page.click("link", "IVR flows");
    page.click("link", "Main number");
    page.find("heading", "Flow settings");
    page.evaluate("document.querySelector('.flow-node').focus()");
    page.press("ArrowDown");
    page.press("Enter");
    page.find("heading", "Step agent");
    page.fill("textbox", "Step ID", "operator");
    page.click("button", "Add speech");
    page.select_option("Speech, part 1", "welcome");

    // Only the server finds loops, and its error appears at the steps of the loop.
    page.select_option("Action", "Play and continue");
    page.select_option("Next step", "menu");
    page.click("button", "Review changes");
    page.wait_for_all(&["menu → operator → menu"]);
    assert_eq!(page.evaluate("document.querySelectorAll('.flow-node--faulty').length"), 2);
    assert_accessible(&page);

    page.select_option("Action", "Send to queue");
    page.click("button", "Try it");
    page.wait_for_all(&["Step menu waits for a key."]);
    assert_accessible(&page);
    page.click("button", "1");
    page.wait_for_all(&["Prompt: welcome", "The caller joins queue Helpline."]);
    page.click("button", "Done");
    page.click("button", "Review changes");
    page.fill("textbox", "Reason", "Add a greeting");
    page.wait_for_all(&["menu · Key 1", "operator · Speech"]);
    page.click("button", "Apply");
    page.find("heading", "Flow settings");
    let steps = json!([
        { "id": "menu", "menu": { "1": "operator" }, "otherwise": "operator" },
        { "id": "operator", "play": ["welcome"], "queue": "helpline" },
    ]);
    let stored = "fetch('/v1/config').then(it => it.json()).then(it => it.flows[0].entry.step)";
    assert_eq!(page.evaluate(stored), steps);
}
