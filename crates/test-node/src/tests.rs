//! Tests of the `client` crate against the test node.

use std::time::Duration;

use acd::command::{
    Command, ConfigCommand, DrillCommand, IdentityCommand, LeaderChoice, SiteCommand,
};
use acd::ids::{DrillId, NodeId, PrincipalId, SiteId, SkillId};
use acd::text::Label;
use acd::time::Millis;
use client::{Client, ClientError, Committed, Identity, NewKey, Secret, new_request};
use proto::stored::v1 as stored;
use tokio::runtime::Runtime;

use crate::{ADMIN, TestNode};

/// Returns one command for each administrative method of the test node.
fn admin_commands() -> Vec<Command> {
    let name = Label::new("French").expect("a label");
    let skill = SkillId::new("french").expect("a slug");
    let principal = PrincipalId::new("petro").expect("a slug");
    vec![
        ConfigCommand::PutSkill { skill, name: name.clone(), expected: None }.into(),
        SiteCommand::AddNode { site: SiteId::new("kyiv").expect("a slug") }.into(),
        IdentityCommand::Revoke { principal, serial: None, expected: None }.into(),
        DrillCommand::Abort { drill: DrillId(1), why: name }.into(),
    ]
}

fn code<T: std::fmt::Debug>(answer: Result<T, ClientError>) -> String {
    match answer {
        Err(ClientError::Refused { code, .. }) => code,
        other => panic!("{other:?}"),
    }
}

#[test]
fn every_console_command_carries_its_elevation() {
    let node = TestNode::start();
    let identity = node.identity(ADMIN, &[node.address]);
    let identity = Identity::load(&identity).expect("an identity");
    let runtime = Runtime::new().expect("threads");
    runtime.block_on(async {
        let client = Client::new(&identity, &[], Duration::from_secs(10)).expect("a way");
        let read_only = client.clone().with_elevation(Some(0));
        for command in admin_commands() {
            assert_eq!(
                code(read_only.administer(&command, None).await),
                "not-elevated",
                "{command:?}"
            );
        }
        let to = LeaderChoice::Node(NodeId(1));
        assert_eq!(code(read_only.transfer_leader(&to, None).await), "not-elevated");
        let raised = read_only.finalize_upgrade(3, new_request(), None).await;
        assert_eq!(code(raised), "not-elevated");
        let (out, petro) =
            (node.write_file("petro", ""), PrincipalId::new("petro").expect("a slug"));
        let key = NewKey::begin(&out, &petro, 1, true, new_request()).expect("a key");
        let signing_request = key.ask(None).expect("a request");
        assert_eq!(code(read_only.issue(&identity, &signing_request).await), "not-elevated");

        let elevation = read_only.elevate(Millis::minutes(15), "new skills").await;
        let elevation = elevation.expect("an elevation");
        assert_eq!(elevation.principal, ADMIN);
        let changes = read_only.clone().with_elevation(Some(elevation.number));
        let Ok(Committed { .. }) = changes.administer(&admin_commands()[0], None).await else {
            panic!("the command is not applied")
        };
        // The same key with the same request id.
        changes.issue(&identity, &signing_request).await.expect("a certificate");
        changes.drop_elevation(elevation.number).await.expect("the elevation was valid");
        assert_eq!(code(changes.administer(&admin_commands()[0], None).await), "not-elevated");
        assert_eq!(code(read_only.drop_elevation(elevation.number).await), "unknown");
        client.administer(&admin_commands()[0], None).await.expect("a script needs no elevation");
    });
}

#[test]
fn nodes_decode_client_requests() {
    let cluster = TestNode::start();
    let identity = Identity::load(&cluster.identity(ADMIN, &[])).expect("an identity");
    let secret = Secret::draw();
    let addresses = vec!["10.0.0.1:7400".to_owned(), "[fd00::1]:7400".to_owned()];
    let role = stored::NodeRole::Witness;
    let text = secret.token(&identity, addresses.clone(), "odesa", role, 9);
    let read = node::joining::Token::parse(&text).expect("a token");
    assert_eq!(read.cluster.to_string(), identity.cluster);
    assert_eq!(read.ca_hash, node::identity::sha256(&[identity.authority_der()]));
    assert_eq!((read.hash(), read.site.as_str()), (secret.hash(), "odesa"));
    assert_eq!(read.addresses, addresses);
}
