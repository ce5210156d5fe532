//! `[backup]`: plans, export and the web app's edits.

use acd::ids::Revision;
use centre_file::CentreFile;
use centre_file::reconcile::{Edit, EditError, Object, ObjectKind, Plan};
use serde_json::{Value, json};

use crate::fixture::{Fixture, admin, describe};

const TABLE: &str = "[backup]\ndestination = \"s3://backups/centre\"\naccess_key_id = \"AKIA1\"\n";

#[test]
fn destination_round_trips_and_survives_a_file_without_it() {
    let mut centre = Fixture::empty();
    let without = centre.running().export();
    centre.apply(&centre.plan(TABLE, false));
    assert!(centre.plan(&centre.running().export(), true).changes.is_empty());
    assert!(centre.plan(&without, true).changes.is_empty());
    let [change] = &describe(&centre.plan(&format!("{TABLE}keep = \"90d\""), false))[..] else {
        panic!("one change")
    };
    assert!(
        change.contains("backup destination off-site: keep") && change.contains("90d"),
        "{change}"
    );
    let file = CentreFile::parse(TABLE).unwrap();
    assert_eq!(CentreFile::parse(&file.to_toml().unwrap()).unwrap(), file);
}

#[test]
fn file_cannot_hold_the_secret_or_a_second_destination() {
    for (text, message) in [
        (format!("{TABLE}secret_access_key = \"x\""), "secret_access_key"),
        (format!("{TABLE}keep = \"1h\""), "keep"),
        (TABLE.replace("s3://", ""), "absolute directory"),
        (TABLE.replace("[backup]", "[[backup]]"), "line 1"),
    ] {
        let error = CentreFile::parse(&text).unwrap_err().to_string();
        assert!(error.contains(message), "{text}: {error}");
    }
}

#[test]
fn web_app_edits_the_destination_without_owning_it() {
    let plan = |centre: &Fixture, entry: Value| {
        let (running, kind) = (centre.running(), ObjectKind::Backup);
        let object = Object { kind, id: "off-site".into() };
        let revision = running.objects.get(&object).map_or(Revision(0), |it| it.revision);
        let edit = Edit { object, revision, entry: entry.as_object().cloned() };
        Plan::for_edits(&[edit], &running, &admin())
    };
    let mut centre = Fixture::empty();
    for (entry, field) in [
        (json!({}), "destination"),
        (json!({"destination": "backups"}), "destination"),
        (json!({"destination": "s3://b", "endpoint": "s3.test"}), "endpoint"),
        (json!({"destination": "s3://b", "keep": "1h"}), "keep"),
    ] {
        let Err(EditError::Invalid(errors)) = plan(&centre, entry) else { panic!("{field}") };
        assert_eq!(errors[0].field.as_deref(), Some(field));
    }
    centre.apply(&plan(&centre, json!({"destination": "/mnt/backups"})).unwrap());
    assert!(centre.running().export().contains("[backup]\ndestination = \"/mnt/backups\"\n"));
    centre.apply(&plan(&centre, Value::Null).unwrap());
    assert!(!centre.running().export().contains("[backup]"));
}
