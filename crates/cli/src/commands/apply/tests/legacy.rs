//! Tests for clusters below feature level 4, which accept objects in parts.

use acd::command::{Command, ConfigCommand};
use acd::config::Object;
use centre_file::CentreFile;
use test_node::TestNode;

use super::{TWO_QUEUES, apply_file, diff_file, reset_centre};

/// Returns a configuration file with fields that clusters below feature level 4 set through
/// separate commands.
fn file() -> String {
    let queue = "name = \"A\"\n\
                 callbacks = { attempts = 2, pause = \"1h\" }\n\
                 recording = { share = 20, keep = \"90d\" }\n\
                 card_url = \"https://crm.example/?phone={from}\"\n";
    let rest = r#"
phone = "201"
teams = ["night"]

[[skill]]
id = "polish"
name = "Polish"

[[break]]
id = "lunch"
name = "Lunch"

[[principal]]
id = "vera"
roles = ["supervisor"]
only = { queues = ["a"] }

[settings]
orphan_after = "9m"
keep = { contacts = "400d" }
customer_attributes = ["member"]

[settings.sign_in]
name = "ID"
issuer = "https://id.example"
client = "desk"
"#;
    TWO_QUEUES.replace("name = \"A\"\n", queue) + rest
}

#[test]
fn older_cluster_gets_same_objects() {
    let objects_at = |feature_level| -> Vec<Object> {
        let node = TestNode::start();
        reset_centre(&node, feature_level);
        let file = file().replace("[[site]]\n", "[[site]]\nisland = \"never\"\n");
        apply_file(&node, &file, &[]).assert_ok();
        let again = diff_file(&node, &file, &["--check"]).assert_ok();
        assert!(again.out.starts_with("no changes: "), "{}", again.out);
        let configuration = node.state().centre.configuration();
        configuration.wholes().map(|(object, _)| object).collect()
    };
    assert_eq!(objects_at(3), objects_at(4));
}

/// Tests that an older cluster accepts a new centre one command at a time, which is how call log
/// replay configures a centre.
#[test]
fn older_cluster_accepts_new_centre_command_by_command() {
    let file = CentreFile::parse(&file()).expect("proper");
    let objects_at = |feature_level| -> Vec<Object> {
        let node = TestNode::start();
        reset_centre(&node, feature_level);
        let mut inside = node.state();
        for command in file.to_commands_for(inside.now(), feature_level).expect("proper") {
            inside
                .configure(command)
                .unwrap_or_else(|why| panic!("feature level {feature_level}: {why}"));
        }
        let configuration = inside.centre.configuration();
        configuration.wholes().map(|(object, _)| object).collect()
    };
    assert_eq!(objects_at(3), objects_at(4));
}

#[test]
fn role_is_never_held_without_its_scope() {
    let node = TestNode::start();
    reset_centre(&node, 3);
    let apply = |roles: &str, queue: &str| {
        let only = format!("only = {{ queues = [\"{queue}\"] }}\n");
        let vera = format!("\n[[principal]]\nid = \"vera\"\nroles = [{roles}]\n{only}");
        apply_file(&node, &format!("{TWO_QUEUES}{vera}"), &[]).assert_ok();
        let commands = std::mem::take(&mut node.state().commands);
        let of_vera = commands.into_iter().filter_map(|(command, _)| match command {
            Command::Config(ConfigCommand::PutPrincipal { roles, .. }) => Some(roles.to_string()),
            Command::Config(ConfigCommand::PutScope { scope, .. }) => {
                Some(format!("only {}", scope.queues[0]))
            }
            _ => None,
        });
        of_vera.collect::<Vec<_>>()
    };
    assert_eq!(apply("\"supervisor\"", "a"), ["", "only a", "supervisor"]);
    assert_eq!(apply("\"viewer\", \"supervisor\"", "a"), ["viewer, supervisor"]);
    let other = apply("\"viewer\", \"listener\"", "b");
    assert_eq!(other, ["viewer", "only b", "viewer, listener"]);
}
