//! Tests that every field of an object reaches the cluster as written in the file.

use acd::command::ConfigCommand;
use acd::config::Calendar;
use acd::roles::{Role, Roles};
use test_node::TestNode;

use super::{TWO_QUEUES, apply_file, diff_file, example, reset_centre};
use crate::testing::run_as;

#[test]
fn cluster_stores_calendar_and_callback_rules() {
    for rules in [3, 4] {
        assert_hours_preserved(rules);
    }
}

fn assert_hours_preserved(rules: u32) {
    let node = TestNode::start();
    reset_centre(&node, rules);
    let file =
        example().replace("wait_max = \"30m\"", "callbacks = { attempts = 2, pause = \"1h\" }");
    apply_file(&node, &file, &[]).assert_ok();
    let stored_value = |node: &TestNode| {
        let inside = node.state();
        let hold = inside.centre.timetables().filter(|timetable| !timetable.outdated);
        let all: Vec<_> = hold.map(|t| t.of.as_ref().map(ToString::to_string)).collect();
        let billing = acd::ids::QueueId::new("billing").unwrap();
        (all, inside.centre.queue(&billing).unwrap().callbacks.attempts)
    };
    let all = vec![None, Some("office".to_owned())];
    assert_eq!(stored_value(&node), (all.clone(), 2));
    let again = diff_file(&node, &file, &["--check"]).assert_ok();
    assert!(again.out.starts_with("no changes: "), "{}", again.out);
    // Changed hours need their rules to be sent again.
    let other = file
        .replace("\"14:00-18:00\"]", "\"14:00-17:00\"]")
        .replace("attempts = 2", "attempts = 5");
    let plan = diff_file(&node, &other, &[]).assert_ok();
    let change = "callbacks: { attempts = 2, pause = \"1h\" } → { attempts = 5, pause = \"1h\" }";
    assert!(plan.out.contains(change), "{}", plan.out);
    apply_file(&node, &other, &[]).assert_ok();
    assert_eq!(stored_value(&node), (all.clone(), 5));
    // A client unaware of the rules sets different hours, then restores the old ones.
    let office = acd::ids::CalendarId::new("office").unwrap();
    let hours = node.state().centre.calendar(&office).expect("there").0.clone();
    for open in [Vec::new(), hours.open.clone()] {
        let config = Calendar { open, ..hours.clone() };
        let put = ConfigCommand::PutCalendar { config, expected: None };
        node.state().configure(put).expect("the operator role suffices");
    }
    assert_eq!(stored_value(&node), (vec![None], 5));
    let plan = diff_file(&node, &other, &["--check"]);
    assert_eq!(plan.error(), "E-DRIFT");
    assert!(plan.out.contains("holiday added: 24 August 2027"), "{}", plan.out);
    apply_file(&node, &other, &[]).assert_ok();
    assert_eq!(stored_value(&node), (all, 5));
}

#[test]
fn queue_recording_matches_file() {
    let node = TestNode::start();
    let with = |more: &str| {
        let callbacks = "callbacks = { attempts = 2, pause = \"1h\" }";
        example().replace("wait_max = \"30m\"", &format!("{callbacks}{more}"))
    };
    let recorded = with("\nrecording = { share = 20, keep = \"90d\" }");
    apply_file(&node, &recorded, &[]).assert_ok();
    let stored_value = |node: &TestNode| {
        let billing = acd::ids::QueueId::new("billing").unwrap();
        let queue = node.state().centre.queue(&billing).unwrap().clone();
        (queue.callbacks.attempts, queue.recording.map(|rules| rules.share))
    };
    assert_eq!(stored_value(&node), (2, Some(20)));
    let again = diff_file(&node, &recorded, &["--check"]).assert_ok();
    assert!(again.out.starts_with("no changes: "), "{}", again.out);
    let plan = diff_file(&node, &with(""), &[]).assert_ok();
    assert!(plan.out.contains("recording: { keep = \"90d\", share = 20 } →"), "{}", plan.out);
    apply_file(&node, &with(""), &[]).assert_ok();
    assert_eq!(stored_value(&node), (2, None));
}

#[test]
fn queue_crm_settings_match_file() {
    let node = TestNode::start();
    let with = |crm: &str| example().replace("wait_max = \"30m\"", crm);
    let page = "card_url = \"https://crm.example/?phone={from}\"";
    let both = with(&format!("{page}\ncard = \"frame\"\nlookup_url = \"https://crm.example/\""));
    apply_file(&node, &both, &[]).assert_ok();
    let stored_value = |node: &TestNode| {
        let billing = acd::ids::QueueId::new("billing").unwrap();
        let screen_pop = node.state().centre.queue(&billing).unwrap().card.clone();
        (
            screen_pop.page.map(|page| page.framed),
            screen_pop.look_up.map(|look_up| look_up.within.0),
        )
    };
    assert_eq!(stored_value(&node), (Some(true), Some(300)));
    let again = diff_file(&node, &both, &["--check"]).assert_ok();
    assert!(again.out.starts_with("no changes: "), "{}", again.out);
    let plan = diff_file(&node, &with(page), &[]).assert_ok();
    assert!(plan.out.contains("card: \"frame\" → \"window\"\n"), "{}", plan.out);
    assert!(plan.out.contains("lookup_url: \"https://crm.example/\" → (none)\n"), "{}", plan.out);
    let by_hand = with(&format!("{page}\ncard = \"link\""));
    let plan = diff_file(&node, &by_hand, &[]).assert_ok();
    assert!(plan.out.contains("card: \"frame\" → \"link\"\n"), "{}", plan.out);
    apply_file(&node, &with(""), &[]).assert_ok();
    assert_eq!(stored_value(&node), (None, None));
}

#[test]
fn sign_in_provider_matches_file() {
    let node = TestNode::start();
    let with = |more: &str| {
        let provider = "name = \"ID\"\nissuer = \"https://id.example\"\nclient = \"desk\"\n";
        format!("{TWO_QUEUES}[settings.sign_in]\n{provider}{more}")
    };
    let stored_value = |node: &TestNode| {
        let inside = node.state();
        inside.centre.provider().map(|provider| provider.roles_of(["leads"]).to_string())
    };
    let file = with("roles = { leads = [\"supervisor\"] }\n");
    apply_file(&node, &file, &[]).assert_ok();
    assert_eq!(stored_value(&node).as_deref(), Some("supervisor"));
    let again = diff_file(&node, &file, &["--check"]).assert_ok();
    assert!(again.out.starts_with("no changes: "), "{}", again.out);
    let plan = diff_file(&node, &with(""), &[]).assert_ok();
    assert!(plan.out.contains("sign_in: {") && plan.out.contains("leads"), "{}", plan.out);
    apply_file(&node, &with(""), &[]).assert_ok();
    assert_eq!(stored_value(&node).as_deref(), Some(""), "no role is granted through a group");
    let without = format!("{TWO_QUEUES}[settings]\norphan_after = \"9m\"\n");
    apply_file(&node, &without, &[]).assert_ok();
    assert_eq!(stored_value(&node), None);
}

#[test]
fn customer_attributes_match_file() {
    let node = TestNode::start();
    let with = |names: &str| format!("{TWO_QUEUES}[settings]\norphan_after = \"9m\"\n{names}");
    let stored_value = |node: &TestNode| {
        let inside = node.state();
        inside.centre.customer_attributes().iter().map(ToString::to_string).collect::<Vec<_>>()
    };
    let file = with("customer_attributes = [\"member\", \"account\"]\n");
    apply_file(&node, &file, &[]).assert_ok();
    assert_eq!(stored_value(&node), ["member", "account"]);
    let again = diff_file(&node, &file, &["--check"]).assert_ok();
    assert!(again.out.starts_with("no changes: "), "{}", again.out);
    let plan = diff_file(&node, &with("customer_attributes = [\"account\"]\n"), &[]).assert_ok();
    let change = "customer_attributes: [\"member\", \"account\"] → [\"account\"]";
    assert!(plan.out.contains(change), "{}", plan.out);
    apply_file(&node, &with(""), &[]).assert_ok();
    assert!(stored_value(&node).is_empty());

    // A cluster whose feature level is too low rejects them.
    reset_centre(&node, 2);
    let refused = apply_file(&node, &file, &[]);
    assert_eq!(refused.error(), "E-REFUSED");
    assert!(refused.err.contains("requires feature level 3"), "{}", refused.err);
}

#[test]
fn group_scope_matches_file() {
    let node = TestNode::start();
    let with = |only: &str| {
        let provider = "name = \"ID\"\nissuer = \"https://id.example\"\nclient = \"desk\"\n";
        let roles = "roles = { leads = [\"supervisor\"] }\n";
        format!("{TWO_QUEUES}[settings.sign_in]\n{provider}{roles}{only}")
    };
    let stored_value = |node: &TestNode| {
        let inside = node.state();
        let scope = inside.centre.provider()?.roles[0].scope.as_ref()?;
        Some((scope.queues.len(), scope.teams.len()))
    };
    let only = "only = { leads = { queues = [\"a\"], teams = [\"night\"] } }\n";
    apply_file(&node, &with(only), &[]).assert_ok();
    assert_eq!(stored_value(&node), Some((1, 1)));
    let again = diff_file(&node, &with(only), &["--check"]).assert_ok();
    assert!(again.out.starts_with("no changes: "), "{}", again.out);
    let plan = diff_file(&node, &with(""), &[]).assert_ok();
    assert!(plan.out.contains("sign_in: {") && plan.out.contains("night"), "{}", plan.out);
    apply_file(&node, &with(""), &[]).assert_ok();
    assert_eq!(stored_value(&node), None);
}

#[test]
fn agent_phone_matches_file() {
    let node = TestNode::start();
    let with = |phone: &str| format!("{TWO_QUEUES}{phone}");
    let stored_value = |node: &TestNode| {
        let anna = acd::ids::AgentId::new("anna").unwrap();
        let inside = node.state();
        let phone = inside.centre.agent(&anna).unwrap().phone.as_deref().cloned();
        phone.map(|phone| format!("{}@{}", phone.name, phone.site))
    };
    apply_file(&node, &with("phone = \"201\"\n"), &[]).assert_ok();
    assert_eq!(
        stored_value(&node).as_deref(),
        Some("201@kyiv"),
        "the phone defaults to the home site"
    );
    let same = with("phone = { name = \"201\", site = \"kyiv\" }\n");
    let again = diff_file(&node, &same, &["--check"]).assert_ok();
    assert!(again.out.starts_with("no changes: "), "{}", again.out);
    let other =
        with("name = \"Ann\"\nphone = \"+380441234567\"\n").replace("name = \"Anna\"\n", "");
    let plan = diff_file(&node, &other, &[]).assert_ok();
    let change = "phone: { name = \"201\", site = \"kyiv\" } → { name = \"+380441234567\", site = \"kyiv\" }";
    assert!(plan.out.contains(change), "{}", plan.out);
    apply_file(&node, &other, &[]).assert_ok();
    assert_eq!(stored_value(&node).as_deref(), Some("+380441234567@kyiv"));
    apply_file(&node, TWO_QUEUES, &[]).assert_ok();
    assert_eq!(stored_value(&node), None);
}

#[test]
fn agent_teams_match_file() {
    let node = TestNode::start();
    let with = |teams: &str| format!("{TWO_QUEUES}teams = {teams}\n");
    let stored_value = |node: &TestNode| {
        let anna = acd::ids::AgentId::new("anna").unwrap();
        let inside = node.state();
        let teams = &inside.centre.agent(&anna).unwrap().teams;
        teams.iter().map(ToString::to_string).collect::<Vec<_>>()
    };
    apply_file(&node, &with("[\"night\", \"leads\"]"), &[]).assert_ok();
    assert_eq!(stored_value(&node), ["leads", "night"]);
    let again = diff_file(&node, &with("[\"leads\", \"night\"]"), &["--check"]).assert_ok();
    assert!(again.out.starts_with("no changes: "), "{}", again.out);
    let plan = diff_file(&node, &with("[\"night\"]"), &[]).assert_ok();
    assert!(plan.out.contains("teams: [\"leads\", \"night\"] → [\"night\"]"), "{}", plan.out);
    apply_file(&node, TWO_QUEUES, &[]).assert_ok();
    assert!(stored_value(&node).is_empty());
}

#[test]
fn supervisor_scope_matches_file() {
    let node = TestNode::start();
    let with = |only: &str| {
        format!("{TWO_QUEUES}\n[[principal]]\nid = \"vera\"\nroles = [\"supervisor\"]\n{only}")
    };
    let stored_value = |node: &TestNode| {
        let vera = acd::ids::PrincipalId::new("vera").unwrap();
        let inside = node.state();
        let scope = inside.centre.limit_of(&vera, Roles::of(&[Role::Supervisor]))?;
        Some((scope.queues.len(), scope.teams.len()))
    };
    let only = "only = { queues = [\"a\"], teams = [\"night\"] }\n";
    apply_file(&node, &with(only), &[]).assert_ok();
    assert_eq!(stored_value(&node), Some((1, 1)));
    let again = diff_file(&node, &with(only), &["--check"]).assert_ok();
    assert!(again.out.starts_with("no changes: "), "{}", again.out);
    let plan = diff_file(&node, &with("only = { queues = [\"a\", \"b\"] }\n"), &[]).assert_ok();
    assert!(plan.out.contains("only: { "), "{}", plan.out);
    apply_file(&node, &with(""), &[]).assert_ok();
    assert_eq!(stored_value(&node), None);
}

#[test]
fn supervisor_can_change_queue_if_crm_is_unchanged() {
    let node = TestNode::start();
    let queue = "name = \"A\"\ncard_url = \"https://crm.example/?phone={from}\"\n";
    let petro = "\n[[principal]]\nid = \"petro\"\nroles = [\"supervisor\"]\n";
    let file = TWO_QUEUES.replace("name = \"A\"\n", queue) + petro;
    apply_file(&node, &file, &[]).assert_ok();
    let identity = node.identity("petro", &[node.address]);
    let apply = |content: &str| {
        let path = node.write_file("mine.toml", content);
        run_as(&identity, &["apply", "-f", path.to_str().unwrap(), "--yes"])
    };
    apply(&file.replace("\"A\"", "\"Aa\"")).assert_ok();
    let refused = apply(&file.replace("crm.example", "other.example"));
    assert_eq!(refused.error(), "E-NOT-PERMITTED");
}

#[test]
fn newest_fields_are_applied_or_rejected() {
    let node = TestNode::start();
    let file = TWO_QUEUES.replace("name = \"A\"\n", "name = \"A\"\nring_again = true\n");
    apply_file(&node, TWO_QUEUES, &[]).assert_ok();
    let plan = diff_file(&node, &file, &[]).assert_ok();
    assert!(plan.out.contains("~ queue a (revision 2)\n    ring_again: true\n"), "{}", plan.out);
    apply_file(&node, &file, &[]).assert_ok();
    let again = diff_file(&node, &file, &["--check"]).assert_ok();
    assert!(again.out.starts_with("no changes: "), "{}", again.out);
    reset_centre(&node, 3);
    let refused = apply_file(&node, &file, &[]);
    assert!(refused.err.contains("requires feature level 4"), "{}", refused.err);
}
