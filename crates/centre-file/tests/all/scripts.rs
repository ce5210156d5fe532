//! `[[script]]`: messages for invalid scripts, plans and export.

use centre_file::CentreFile;

use crate::fixture::{Fixture, describe};

const MANUAL: &str = include_str!("../../../../docs/supervisors/scripts.md");
const SITE: &str = "[[site]]\nid = 'kyiv'\nname = 'Kyiv'\n";

fn script() -> &'static str {
    MANUAL.split("```toml\n").nth(1).and_then(|it| it.split("```").next()).unwrap()
}

fn example() -> String {
    format!("{SITE}[[queue]]\nid = 'billing'\nname = 'Billing'\n{}", script())
}

#[test]
fn errors_name_the_step_and_the_reason() {
    for (from, to, message) in [
        (", end = \"refused\"", "", "script late, step pays|dead end"),
        ("end = \"promised\"", "", "step when|dead end"),
        ("end = \"promised\"", "next = 'pays'", "step when|leads back"),
        ("next = \"when\"", "next = 'soon'", "step amount|soon"),
        ("next = \"when\"", "end = 'paid'", "step when|no answer leads"),
        ("prefill =", "end =", "step amount|either a next step or an ending"),
        ("id = \"when\"", "id = 'pays'", "step pays|same id"),
        ("id = \"no\"", "id = 'yes'", "step pays|two choices"),
        ("field = \"number\"", "", "step amount|only a field"),
        ("\"date\"", "'time'", "text, number, date, phone"),
        ("https://", "ftp://", "a link such as"),
        ("[\"billing\"]", "['loans']", "script late|loans"),
    ] {
        let error = CentreFile::parse(&example().replace(from, to)).unwrap_err().to_string();
        assert!(message.split('|').all(|part| error.contains(part)), "{message}: {error}");
    }
}

#[test]
fn queue_has_at_most_one_script() {
    let twice = example() + &script().replace("\"late\"", "'other'");
    let error = CentreFile::parse(&twice).unwrap_err().to_string();
    assert_eq!(error, "script other: billing already uses the script \"Late payment\"");
}

#[test]
fn script_is_exported_compared_and_pruned() {
    let mut centre = Fixture::empty();
    centre.apply(&centre.plan(&example(), false));
    assert_eq!(describe(&centre.plan(&centre.running().export(), true)), [""; 0]);
    let plan = centre.plan(&example().replace("promised", "paid"), false);
    assert_eq!(describe(&plan), ["Changed script late: step when.end: \"promised\" → \"paid\""]);
    centre.apply(&centre.plan(SITE, true));
    assert!(!centre.running().export().contains("billing"));
}
