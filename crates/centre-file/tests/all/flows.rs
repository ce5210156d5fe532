//! `[[flow]]`: messages for invalid flows, plans and export.

use acd::asset::{Asset, AssetId};
use acd::features::prompts::{PromptAudio, PromptCommand};
use centre_file::CentreFile;

use crate::fixture::{Fixture, describe};

const MANUAL: &str = include_str!("../../../../docs/connect/ivr.md");

fn example() -> &'static str {
    MANUAL.split("```toml\n").nth(1).and_then(|it| it.split("```").next()).unwrap()
}

fn applied() -> Fixture {
    let mut centre = Fixture::empty();
    for (_, prompt) in CentreFile::parse(example()).unwrap().prompt_references() {
        let asset = Asset { id: AssetId([1; 32]), bytes: 16_044 };
        let audio = vec![PromptAudio { language: None, asset }];
        centre.submit(PromptCommand::Put { prompt, audio }.into()).unwrap();
    }
    centre.apply(&centre.plan(example(), false));
    centre
}

#[test]
fn invalid_flow_is_reported_with_its_step_and_cause() {
    for (from, to, message) in [
        ("queue = \"support\"\n", "", "step agent: dead end: add next"),
        ("attempts = 1\notherwise = \"goodbye\"", "", "step closed: dead end: otherwise must"),
        ("open = \"menu\"", "open = \"mneu\"", "step hours: dead end: the flow has no step mneu"),
        ("1\notherwise = \"goodbye\"", "1\notherwise = \"hours\"", "key: hours → closed → hours"),
        ("id = \"reception\"", "id = \"agent\"", "step agent: another step has the same id"),
        (
            "transfer = \"200\"",
            "transfer = \"200\"\nqueue = \"support\"",
            "transfer does not belong",
        ),
        ("transfer = \"200\"", "transfer = \"2,0\"", "1 to 32 characters"),
        ("digits = 6", "digts = 6", "digts"),
        ("digits = 6", "digits = 6\nmin_digits = 7", "minimum number of digits"),
        ("digits = 6", "digits = 6\ntimeout = \"2m\"", "from 1s to 60s"),
        ("input = \"customer\"", "input = \"from\"", "step account: "),
        ("9 = \"english\"", "10 = \"english\"", "keys are 0 to 9"),
        (", subunit = \"kopecks\"", "", "step balance: speech must be"),
        ("\"vm-goodbye\"", "\"http://example.com/a\"", "step goodbye: "),
        ("callback = \"support\"", "callback = \"sales\"", "sales"),
        ("calendar = \"office\"", "calendar = \"shop\"", "shop"),
    ] {
        assert!(example().contains(from), "{from}");
        let error = CentreFile::parse(&example().replace(from, to)).unwrap_err().to_string();
        assert!(error.starts_with("flow main") && error.contains(message), "{to}: {error}");
    }
}

#[test]
fn missing_prompt_is_reported_with_its_flow() {
    let error = CentreFile::parse(example()).unwrap().check_prompts(&["main-menu".into()].into());
    let error = error.unwrap_err().to_string();
    assert!(error.contains("flow main") && error.contains("enter-account"), "{error}");
}

#[test]
fn unreachable_step_is_a_warning() {
    assert_eq!(CentreFile::parse(example()).unwrap().warnings(), [""; 0]);
    let file = CentreFile::parse(&example().replace(", 0 = \"reception\"", "")).unwrap();
    assert_eq!(file.warnings(), ["warning: no caller can reach step reception of flow main"]);
}

#[test]
fn plan_names_the_changed_step_and_key() {
    let plan = applied().plan(&example().replace("1 = \"agent\"", "1 = \"reception\""), false);
    assert_eq!(describe(&plan), ["Changed flow main: step menu.menu.1: \"agent\" → \"reception\""]);
}

#[test]
fn exported_flow_applies_without_changes() {
    let centre = applied();
    assert_eq!(describe(&centre.plan(&centre.running().export(), true)), [""; 0]);
}

#[test]
fn pruning_removes_a_flow_before_its_queue_and_calendar() {
    let mut centre = applied();
    centre.apply(&centre.plan("[[site]]\nid = \"kyiv\"\nname = \"Kyiv\"\n", true));
    let exported = centre.running().export();
    assert!(!exported.contains("[[flow]]") && !exported.contains("[[queue]]"), "{exported}");
}
