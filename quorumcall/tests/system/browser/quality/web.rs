//! Recordings, transcript search, score cards, policies and reviews in a real browser.

use proto::stored::v1::Speaker;
use serde_json::json;
use test_support::ClusterPermit;

use super::fixture::{QUALITY_TOML, QualityFixture};
use crate::browser::axe::assert_accessible;
use crate::browser::fixture::start_gateway;
use crate::browser::page::Page;
use crate::browser::screens::{assert_fits, follow};
use crate::world::reserve_address;

const AUDIO: &str = "document.querySelector('.player audio')";
/// Contains markup, which must stay text.
const COMMENT: &str = "Gave <b>no date</b>";

/// Checks the page's layout and accessibility, and that no script has failed.
fn inspect(page: &Page<'_>, name: &str) {
    assert_fits(page, &format!("quality-{name}"));
    page.resize(1366, 768, 1);
    assert_accessible(page);
    assert_eq!(page.errors().iter().find(|error| error.contains("Runtime.")), None, "{name}");
}

/// Waits until audio has played, none of it more than a second before the offset `seconds`.
fn wait_for_playback_from(page: &Page<'_>, seconds: u32) {
    page.wait_for_script(&format!(
        "{AUDIO}?.played.length > 0 && {AUDIO}.played.start(0) > {seconds} - 1"
    ));
}

/// Submits the open dialog, and waits for it to close.
fn submit_dialog(page: &Page<'_>, label: &str) {
    page.find("dialog", "");
    page.click("button", label);
    page.wait_for_script("!document.querySelector('dialog')");
}

/// Answers the score card's items in order.
fn answer(page: &Page<'_>, answers: &[&str]) {
    page.find("button", "Submit score");
    page.evaluate(&format!(
        "{}.forEach((answer, index) => [...document.querySelectorAll('.review__item')[index].querySelectorAll('label')]
            .find(label => label.textContent === answer).click())",
        json!(answers)
    ));
}

fn submit_score(page: &Page<'_>, expected: &str) {
    page.click("button", "Submit score");
    page.find("dialog", &format!("Submit a score of {expected}?"));
    submit_dialog(page, "Confirm");
}

fn create_card(page: &Page<'_>) {
    follow(page, "quality/cards");
    page.click("link", "New score card");
    page.fill("textbox", "Name", "Support calls");
    page.fill("textbox", "Item 1", "Solved");
    page.fill("spinbutton", "Weight", "3");
    page.click("button", "Customise answers");
    page.click("button", "Add answer");
    page.type_text("Fully");
    page.click("button", "Add item");
    page.click("button", "Save");
    page.wait_for_all(&["This field is required."]);
    page.fill("textbox", "Item 2", "Greeting");
    page.click("button", "Move down");
    page.click("checkbox", "Critical");
    inspect(page, "card");
    page.click("button", "Save");
    page.find("link", "Support calls");
}

fn create_policy(page: &Page<'_>) {
    page.click("link", "Policies");
    page.click("button", "Set up: Hotline");
    page.click("button", "Add phrase list");
    page.fill("textbox", "List ID", "Refunds");
    page.fill("textbox", "Phrases", "refund\n\n money back ");
    inspect(page, "policy");
    submit_dialog(page, "Save");
    page.wait_for_all(&["2 per agent in 7 days"]);
}

/// Scores the first of two pending reviews with a comment, and the second with full points.
fn score_sample(page: &Page<'_>) {
    follow(page, "quality/reviews/1");
    answer(page, &["No", "Yes"]);
    page.wait_for_all(&["Critical failure", "0:00 / 0:20"]);
    answer(page, &["Yes"]);
    page.type_text("llljc");
    page.fill("textbox", "New comment", COMMENT);
    page.select_option("Subject of the comment", "Solved");
    page.press("Ctrl+Enter");
    page.find("button", "Play from 0:10");
    page.reload();
    page.wait_for_all(&[COMMENT, "2 of 2 answered"]);
    inspect(page, "scoring");
    submit_score(page, "63%");
    page.wait_for_all(&["Scored by olena", "63%"]);
    page.click("button", "Open next");
    answer(page, &["Yes", "Fully"]);
    submit_score(page, "100%");
}

#[test]
fn sampled_call_is_scored_disputed_and_corrected() {
    let _turn = ClusterPermit::acquire_loaded();
    let mut centre = QualityFixture::start("pages-reviews");
    for contact in ["call-1", "call-2"] {
        centre.record_call(contact);
    }
    let olena = centre.onboard("olena", &centre.gateway);
    create_card(&olena);
    create_policy(&olena);
    let phrases = json!(["refund", "money back"]);
    centre.wait_for_resource("quality-policies", |it| {
        it["policies"][0]["phrase_lists"][0]["phrases"] == phrases
    });
    centre.wait_for_resource("reviews", |it| it["reviews"][1].is_object());
    score_sample(&olena);
    follow(&olena, "quality/report");
    olena.wait_for_all(&["82%", "±100 · Reviews: 2", "By item", "By agent"]);
    inspect(&olena, "report");
    drop(olena);

    centre.apply("[[agent]]\nid = \"olena\"\nname = \"Team lead\"\nhome_site = \"kyiv\"\n");
    let lev = centre.onboard("lev", &centre.gateway);
    lev.navigate(&format!("{}/my-reviews", centre.gateway.web_app_url));
    lev.wait_for_all(&["Hotline", "63%", "100%"]);
    follow(&lev, "my-reviews/reviews/1");
    lev.wait_for_all(&["Scored by Team lead"]);
    lev.click("button", "Dispute: Solved");
    lev.find("dialog", "Dispute this item");
    // Typing is also the gesture that browsers require before playback.
    lev.type_text("I said Monday");
    submit_dialog(&lev, "Send dispute");
    lev.click("button", "Play from 0:10");
    wait_for_playback_from(&lev, 10);

    let maria = centre.onboard("maria", &centre.gateway);
    maria.click("link", "Quality");
    maria.click("button", "Disputes");
    maria.click("link", "Lev");
    maria.click("button", "Decide: Solved");
    maria.select_option("Decision", "Uphold: change to “Fully”");
    maria.fill("textbox", "Explanation", "Agreed");
    submit_dialog(&maria, "Save decision");
    maria.wait_for_all(&[COMMENT, "I said Monday", "upheld by maria", "100%", "Originally 63%"]);
    inspect(&maria, "result");
    lev.click("link", "Report");
    lev.wait_for_all(&["100%", "±78 · Reviews: 2"]);
}

#[test]
fn call_is_found_played_through_gateway_loss_and_calibrated() {
    let _turn = ClusterPermit::acquire_loaded();
    let mut centre = QualityFixture::start("pages-recordings");
    centre.apply(QUALITY_TOML);
    let part = centre.record_call("call-1");
    let segments = [
        (Speaker::Agent, 0, "Good <i>morning</i>"),
        (Speaker::Customer, 12_000, "I want a refund"),
    ];
    centre.transcribe("call-1", part, &segments);
    let (kyiv_address, lviv_address) = (reserve_address(), reserve_address());
    let kyiv = start_gateway(&centre.world, "kyiv", &kyiv_address, &lviv_address);
    let lviv = start_gateway(&centre.world, "lviv", &lviv_address, &kyiv_address);

    let olena = centre.onboard("olena", &kyiv);
    follow(&olena, "quality/transcripts");
    olena.fill("searchbox", "Words spoken", "REFUN");
    olena.press("Enter");
    olena.click("button", "I want a");
    wait_for_playback_from(&olena, 12);
    olena.find("button", "Good <i>morning</i>");
    inspect(&olena, "search");

    olena.click("link", "Open contact");
    // A new document cannot reuse the audio that the search has buffered.
    olena.reload();
    olena.find("button", "Show transcript");
    // Only the page's own gateway serves scripts, and the browser's cache may have evicted them.
    follow(&olena, "quality/transcripts");
    olena.find("searchbox", "Words spoken");
    olena.evaluate("history.back()");
    olena.click("button", "Show transcript");
    olena.find("button", "I want a refund");
    olena.select_option("Playback speed", "1.5×");
    inspect(&olena, "record");
    drop(kyiv);
    // Browsers require a gesture before playback.
    olena.press("l");
    olena.click("button", "I want a refund");
    wait_for_playback_from(&olena, 12);
    let source = olena.evaluate(&format!("[new URL({AUDIO}.src).host, {AUDIO}.playbackRate]"));
    assert_eq!(source, json!([lviv_address, 1.5]));

    olena.click("button", "Review");
    olena.click("checkbox", "Calibration");
    submit_dialog(&olena, "Start review");
    answer(&olena, &["Yes", "Partly", "Not applicable"]);
    submit_score(&olena, "63%");
    drop(olena);

    let maria = centre.onboard("maria", &lviv);
    follow(&maria, "quality/reviews/1");
    maria.wait_for_all(&["Other scores (1) are hidden"]);
    assert!(!maria.shows("63%"));
    answer(&maria, &["Yes", "Yes", "Not applicable"]);
    submit_score(&maria, "100%");
    maria.wait_for_all(&["63%", "1 of 2", "2 of 2"]);
    maria.click("button", "End calibration");
    submit_dialog(&maria, "Confirm");
    maria.wait_for_all(&["Final", "1 of 2"]);
    assert_fits(&maria, "quality-calibration");
}
