//! `[[score_card]]` and `[[quality_policy]]`: validation, plans and export.

use centre_file::CentreFile;

use crate::fixture::{Fixture, describe};

const MANUAL: &str = include_str!("../../../../docs/supervisors/quality.md");
const SITE: &str = "[[site]]\nid = \"kyiv\"\nname = \"Kyiv\"\n";

/// Returns the manual's examples as one file.
fn example() -> String {
    let blocks = MANUAL.split("```toml\n").skip(1).filter_map(|it| it.split("```").next());
    [SITE].into_iter().chain(blocks).collect()
}

fn applied() -> Fixture {
    let mut centre = Fixture::empty();
    centre.apply(&centre.plan(&example(), false));
    centre
}

#[test]
fn invalid_entry_is_reported_with_its_cause() {
    for (from, to, message) in [
        ("weight = 3", "weight = 101", "score_card calls"),
        ("No = 0", "No = 1", "ascend from 0"),
        ("id = \"hold\"", "id = \"solved\"", "solved"),
        ("card = \"calls\"", "card = \"chats\"", "chats"),
        ("card = \"calls\"", "", "needs a score card"),
        ("queue = \"billing\"", "queue = \"sales\"", "sales"),
        ("per_agent = 2", "per_agent = 21", "per_agent"),
        ("speaker = \"agent\"", "speaker = \"caller\"", "caller"),
    ] {
        assert!(example().contains(from), "{from}");
        let error = CentreFile::parse(&example().replace(from, to)).unwrap_err().to_string();
        assert!(error.contains(message), "{to}: {error}");
    }
}

#[test]
fn export_round_trips_and_plan_names_changed_item() {
    let centre = applied();
    assert!(centre.plan(&centre.running().export(), true).changes.is_empty());
    let plan = centre.plan(&example().replace("weight = 3", "weight = 5"), false);
    assert_eq!(describe(&plan), ["Changed score card calls: item solved.weight: 3 → 5"]);
}

#[test]
fn replaced_card_is_pruned_after_its_policy_changes() {
    let (mut centre, renamed) = (applied(), example().replace("\"calls\"", "\"voice\""));
    centre.apply(&centre.plan(&renamed, true));
    assert!(!centre.running().export().contains("\"calls\""));
}

#[test]
fn file_without_cards_keeps_and_can_use_running_ones() {
    let (centre, example) = (applied(), example());
    let (queues, rest) = example.split_once("[[score_card]]").unwrap();
    assert!(centre.plan(queues, true).changes.is_empty());
    let policy = &rest[rest.find("[[quality_policy]]").unwrap()..];
    assert!(centre.plan(&format!("{queues}{policy}"), true).changes.is_empty());
}

#[test]
fn recordings_that_outlive_their_records_cause_a_warning() {
    let warnings = |contacts: &str| {
        let text = format!(
            "[settings]\nkeep = {{ contacts = '{contacts}' }}\n\
             [[queue]]\nid = 'sales'\nname = 'Sales'\nrecording = {{ share = 100, keep = '365d' }}\n"
        );
        CentreFile::parse(&text).unwrap().warnings()
    };
    assert_eq!(warnings("365d"), [""; 0]);
    assert!(warnings("30d")[0].contains("queue sales keeps recordings longer"));
}
