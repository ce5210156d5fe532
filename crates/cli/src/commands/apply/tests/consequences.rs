//! Tests for the preview of a plan's effect on customers and agents.

use acd::roles::{Role, Roles};

use super::*;

const FILE: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"

[[queue]]
id = "billing"
name = "Billing"

[[queue]]
id = "general"
name = "General"

[[agent]]
id = "petro"
name = "Petro"
home_site = "kyiv"
queues = { billing = 1, general = 1 }
capacity = { voice = 2 }
"#;

#[test]
fn plan_previews_effect_on_customers_and_agents() {
    let node = TestNode::with_live_work();
    let tells = |args: &[&str], expected: &str| {
        let plan = diff_file(&node, FILE, args).assert_ok().out;
        assert!(plan.lines().any(|line| line.starts_with(expected)), "{expected}: {plan}");
    };
    tells(&[], "1 contact is offered to an agent immediately");
    tells(&[], "queue general, agents logged in: 0 → 1");
    tells(&["--prune"], "agent anna: the command would currently be REJECTED: ");
    assert!(node.state().commands.is_empty());
    node.state().fault = Fault::NoPreviews;
    tells(&[], "no node can preview the effect at the moment");
}

#[test]
fn plan_warns_when_queue_would_reject_new_contacts() {
    let node = TestNode::with_live_work();
    let short = FILE.replace("name = \"Billing\"", "name = \"Billing\"\nlength_max = 1");
    let short = short.replace("voice = 2", "chat = 1");
    let plan = diff_file(&node, &short, &[]).assert_ok().out;
    assert!(plan.contains("billing: new contacts are REJECTED"), "{plan}");
}

#[test]
fn plan_warns_that_removed_ingress_needs_new_certificate() {
    let node = TestNode::with_live_work();
    let (edge, roles) = (principal("edge-old"), Roles::of(&[Role::Gateway]));
    let put = ConfigCommand::PutPrincipal { principal: edge, roles, site: None, expected: None };
    node.state().must_apply(ADMIN, put);
    let plan = diff_file(&node, FILE, &["--prune"]).assert_ok().out;
    assert!(plan.contains("edge-old LOSES ACCESS, and will need a new certificate"), "{plan}");
}

#[test]
fn viewer_sees_no_permission_rejection_in_plan() {
    let node = TestNode::with_live_work();
    let (vera, roles) = (principal("vera"), Roles::of(&[Role::Viewer]));
    let put = ConfigCommand::PutPrincipal { principal: vera, roles, site: None, expected: None };
    node.state().must_apply(ADMIN, put);
    let path = node.write_file("centre.toml", FILE);
    let identity = node.identity("vera", &[node.address]);
    let plan = run_as(&identity, &["diff", "-f", path.to_str().expect("UTF-8")]).assert_ok().out;
    assert!(plan.contains("~ agent petro") && !plan.contains("REJECTED"), "{plan}");
}
