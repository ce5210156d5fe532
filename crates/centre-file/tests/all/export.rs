//! `config export` and ownership.

use acd::config::EditableKind;
use acd::ids::Revision;
use acd::time::Millis;
use centre_file::reconcile::{Edit, Object, ObjectKind, Owner, Plan, PlanError, commands};
use centre_file::{CentreFile, CentreFileError};
use proptest::collection::{btree_map, btree_set, vec};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

use crate::fixture::{Fixture, admin, describe};

const QUEUES: &[&str] = &["general", "billing", "spring", "1.a"];

/// Generates the entries of all editable kinds, with names that need quoting in TOML.
fn entry() -> impl Strategy<Value = (ObjectKind, Value)> {
    let name = || "[a-zї'\"\\\\#=\\[\\]][a-z '\"]{0,8}x";
    let (id, queue) = (|| select(&["a", "b.c", "2-x"][..]), || select(QUEUES));
    let site = || select(&["kyiv", "lviv"][..]);
    let hours =
        || select(vec![json!([]), json!(["00:00-24:00"]), json!(["08:30-12:00", "22:00-02:00"])]);
    let date = |month: u8| (1..29u8).prop_map(move |day| format!("2027-{month:02}-{day:02}"));
    let duration = || select(&["0s", "30s", "90s", "1h30m"][..]);
    let agent = (id(), name(), site(), site(), btree_map(queue(), 1..=10, 0..3), 0..5, duration());
    let weekly = btree_map(select(&["mon", "wed", "sun"][..]), hours(), 0..3);
    let zone = select(&["UTC", "Europe/Kyiv", "America/Santiago"][..]);
    let calendar =
        (id(), name(), zone, weekly, btree_set(date(3), 0..9), btree_map(date(10), hours(), 0..3));
    prop_oneof![
        (id(), name()).prop_map(|(id, name)| (ObjectKind::Skill, json!({"id": id, "name": name}))),
        agent.prop_map(|(id, name, home, site, queues, chat, wrap_up)| {
            let entry = json!({
                "id": id, "name": name, "home_site": home, "queues": queues, "wrap_up": wrap_up,
                "capacity": {"chat": chat}, "phone": {"name": "+38044", "site": site},
            });
            (ObjectKind::Agent, entry)
        }),
        (id(), name(), site()).prop_map(|(id, name, home)| {
            (ObjectKind::Agent, json!({"id": id, "name": name, "home_site": home, "softphone": true}))
        }),
        calendar.prop_map(|(id, name, zone, weekly, holidays, special)| {
            let entry = json!({
                "id": id, "name": name, "time_zone": zone, "weekly": weekly, "holidays": holidays,
                "special": special,
            });
            (ObjectKind::Calendar, entry)
        }),
        (queue(), name(), queue(), duration(), any::<bool>()).prop_map(|(id, name, to, wait, flag)| {
            let entry = json!({
                "id": id, "name": name, "overflow": {"queue": to}, "wait_max": wait, "redial": flag,
                "step": [{"after": "0s", "skills": {"english": 2}}], "auto_answer": flag,
            });
            (ObjectKind::Queue, entry)
        }),
        (id(), name(), vec(queue(), 0..2)).prop_map(|(id, name, queues)| {
            let entry = json!({"id": id, "name": name, "names": {"uk": name}, "queues": queues});
            (ObjectKind::Disposition, entry)
        }),
        (id(), name(), any::<bool>()).prop_map(|(id, name, work)| {
            (ObjectKind::Break, json!({"id": id, "name": name, "work": work}))
        }),
        (id(), queue()).prop_map(|(id, queue)| {
            (ObjectKind::Principal, json!({"id": id, "roles": ["viewer"], "only": {"queues": [queue]}}))
        }),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Default::default() })]

    #[test]
    fn diff_is_empty_after_export(
        steps in vec((entry(), proptest::bool::weighted(0.25), 0..15u64), 0..16),
    ) {
        let mut centre = Fixture::web_owned();
        for ((kind, entry), is_removal, days) in steps {
            let running = centre.running();
            let object = Object { kind, id: entry["id"].as_str().unwrap().to_owned() };
            let revision = running.objects.get(&object).map_or(Revision(0), |it| it.revision);
            let entry = entry.as_object().filter(|_| !is_removal).cloned();
            // Invalid and rejected edits leave a valid centre too.
            if let Ok(plan) = Plan::for_edits(&[Edit { object, revision, entry }], &running, &admin()) {
                for (_, command) in commands(&plan.changes, running.feature_level, &plan.waves) {
                    let _ = centre.submit(command);
                }
            }
            centre.now = centre.now.plus(Millis::days(days));
        }
        centre.set_owner(&EditableKind::ALL, Owner::File);
        let exported = centre.running().export();
        prop_assert_eq!(describe(&centre.plan(&exported, true)), Vec::<String>::new());

        // A scope that names a deleted queue is valid only in its own cluster.
        if let Err(CentreFileError::UnknownReference { entry, .. }) = CentreFile::parse(&exported) {
            prop_assert!(entry.starts_with("principal "), "{entry}");
            return Ok(());
        }
        let mut copy = Fixture::empty();
        copy.now = centre.now;
        copy.apply(&copy.plan(&exported, true));
        prop_assert_eq!(copy.running().export(), exported, "the export is canonical");
    }
}

#[test]
fn export_applies_although_scopes_name_deleted_objects() {
    let mut centre = Fixture::empty();
    let file = r#"
        site = [{ id = "kyiv", name = "Kyiv" }, { id = "lviv", name = "Lviv" }]
        queue = [{ id = "spring", name = "Spring" }]
        principal = [{ id = "lead", roles = ["viewer"], only = { queues = ["spring"], sites = ["lviv"] } }]
    "#;
    centre.apply(&centre.plan(file, false));
    let removal = centre.plan(r#"site = [{ id = "kyiv", name = "Kyiv" }]"#, true);
    for (change, command) in commands(&removal.changes, acd::level::LATEST, &removal.waves) {
        if removal.changes[change].object.kind != ObjectKind::Principal {
            centre.submit(command).unwrap();
        }
    }
    let exported = centre.running().export();
    assert!(exported.contains("spring") && !exported.contains("Spring"), "{exported}");
    assert!(exported.contains("lviv") && !exported.contains("Lviv"), "{exported}");
    assert_eq!(describe(&centre.plan(&exported, true)), [""; 0]);

    for id in ["spring", "lviv"] {
        let misspelt = CentreFile::parse_partial(&exported.replace(id, "typo")).unwrap();
        let plan = Plan::new(&misspelt, &centre.running(), &admin(), false);
        assert!(matches!(plan, Err(PlanError::File(_))), "{id}");
    }
}

#[test]
fn export_has_entered_values_without_defaults() {
    let exported = Fixture::example().running().export();
    for expected in [
        "[[queue]]\nid = \"general\"\nname = \"General\"\n\n",
        "holidays = [\"2027-08-24\"]\ntime_zone = \"Europe/Kyiv\"\n",
        "[calendar.weekly]\nmon = [\"09:00-13:00\", \"14:00-18:00\"]\ntue = ",
        "capacity = { chat = 2 }\nhome_site = \"lviv\"\n",
        "phone = \"201\"\n",
    ] {
        assert!(exported.contains(expected), "{expected} is not in\n{exported}");
    }
    assert!(!exported.contains("day_starts"), "{exported}");
}

#[test]
fn export_keeps_nested_settings_and_disabled_island_mode() {
    let mut centre = Fixture::empty();
    assert!(centre.plan(&centre.running().export(), true).changes.is_empty());
    let settings = r#"
        site = [{ id = "kyiv", name = "Kyiv", hourly_rate = 12.35, numbers = { country = "380" } }]
        [settings]
        rto = "1m"
        rebalancing = { automatic = true }
        sign_in = { name = "ID", issuer = "https://id.example", client = "c", roles = { "a b" = ["viewer"] } }
        [[settings.drills.schedule]]
        name = "Monthly"
        kind = "site-loss"
        site = "kyiv"
        days = ["tue"]
        at = "03:30"
    "#;
    centre.apply(&centre.plan(settings, false));
    assert_eq!(describe(&centre.plan(&centre.running().export(), true)), [""; 0]);
}

#[test]
fn apply_leaves_web_owned_kinds_alone() {
    let mut centre = Fixture::example();
    let exported = centre.running().export();
    centre.set_owner(&[EditableKind::Agent, EditableKind::Calendar], Owner::Web);
    assert_eq!(describe(&centre.plan(&exported, true)), [""; 0], "settings keep the ownership");

    let mut file = CentreFile::parse(&exported).unwrap();
    file.agents[0].queues.clear();
    file.calendars.clear();
    file.breaks.pop();
    let toml = file.to_toml().unwrap();
    assert_eq!(describe(&centre.plan(&toml, true)), ["Removed break training: "]);

    centre.set_owner(&[EditableKind::Calendar], Owner::File);
    let unresolved = Plan::new(&file, &centre.running(), &admin(), false);
    assert!(matches!(unresolved, Err(PlanError::File(_))), "queues need their calendars again");
}
