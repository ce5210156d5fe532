//! `customer export` has a customer's campaign rows, and fails for a user who cannot see everything.

use std::fs;

use acd::features::prompts::wav;
use acd::ids::PrincipalId;
use acd::text::Attributes;
use client::Client;
use proto::api::v1 as api;
use serde_json::json;
use storage::records::segment_file;
use test_support::ClusterPermit;

use crate::sites::{Operator, TEST_TIMEOUT, bootstrap_sites, start, text, with_long_timeout};
use crate::world::{expect_success, json as parsed};

const CENTRE: &str = r#"
queue = [{ id = "sales", name = "Sales" }]
principal = [
    { id = "lead", roles = ["supervisor"], only = { queues = ["sales"] } },
    { id = "clerk", roles = ["viewer"] },
]
[settings]
time_zone = "Europe/Kyiv"
numbers = { country = "380" }
"#;

#[test]
fn export_has_campaign_rows_or_fails() {
    let _turn = ClusterPermit::acquire_idle();
    let (cluster, operator) = bootstrap_sites(&["kyiv"], "customer-export", "metro");
    let run_as = |user: &Operator, line: &str| {
        let mut command = user.command(&with_long_timeout(&Vec::from_iter(line.split(' '))));
        command.current_dir(cluster.dir()).output().expect("the binary starts")
    };
    let run = |line: &str| expect_success(run_as(&operator, line));
    fs::write(cluster.dir().join("centre.toml"), CENTRE).expect("writable");
    let list = "Name;Phone\nAnna;067 123 45 67\nBorys;+380501234567\n";
    fs::write(cluster.dir().join("list.csv"), list).expect("writable");
    run("apply -f centre.toml --yes --reason test");
    for campaign in ["autumn", "spring"] {
        let options = "--list list.csv --caller-id +380442000000 --queue sales --paused --yes";
        run(&format!("campaign create {campaign} {options}"));
    }

    let export = "customer export 0671234567";
    let rows = parsed(&run(export))["campaign_rows"].take();
    assert_eq!(rows.as_array().map(Vec::len), Some(2), "{rows}");
    assert_eq!([&rows[1]["campaign"], &rows[1]["number"]], ["spring", "+380671234567"]);
    assert!(rows[0]["values"].to_string().contains("Anna") && !rows.to_string().contains("Borys"));

    for (user, gap) in [("lead", "scope"), ("clerk", "campaign-rows")] {
        let user = PrincipalId::new(user).expect("a slug");
        cluster.identity(&user).expect("an identity");
        let user = Operator::at(cluster.identity_path(&user));
        let failed = run_as(&user, export);
        assert!(text(&failed.stderr).contains("E-EXPORT-INCOMPLETE"), "{failed:?}");
        assert!(!failed.status.success() && failed.stdout.is_empty(), "{failed:?}");
        let partial =
            parsed(&expect_success(run_as(&user, &format!("{export} --allow-incomplete"))));
        assert_eq!([&partial["gaps"], &partial["campaign_rows"]], [&json!([gap]), &json!([])]);
    }

    let rejected = run_as(&operator, "customer erase +380671234567 --yes --reason 067-123-45-67");
    assert!(text(&rejected.stderr).contains("audit log would keep"), "{rejected:?}");
    run("customer erase +380671234567 --yes --reason request");
    assert_eq!(parsed(&run(export))["campaign_rows"], json!([]));
}

#[test]
fn export_reports_a_record_gap_and_keeps_the_readable_files() {
    const CENTRE: &str = r#"
site = [{ id = "kyiv", name = "Kyiv" }]
queue = [{ id = "mailbox", name = "Mailbox", channels = ["message"] }]
principal = [{ id = "clerk", roles = ["ingress", "supervisor", "listener"], site = "kyiv" }]
"#;
    let _turn = ClusterPermit::acquire_idle();
    let (mut cluster, operator) = bootstrap_sites(&["kyiv"], "customer-export-gap", "metro");
    let file = cluster.dir().join("centre.toml").display().to_string();
    fs::write(&file, CENTRE).expect("writable");
    operator.run_ok(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    let clerk = PrincipalId::new("clerk").expect("a slug");
    let identity = cluster.identity(&clerk).expect("an identity");
    let attributes = Attributes::default().with_appended("from", "+380671234567").expect("short");
    let voicemail = api::DeliverVoicemailRequest {
        contact: "vm-1".into(),
        queue: "mailbox".into(),
        attributes: attributes.as_bytes().to_vec().into(),
        wav: wav::encode(&[7; 8_000]).into(),
        age_ms: 0,
    };
    let endpoints = [cluster.endpoint(1).expect("a node").to_owned()];
    tokio::runtime::Runtime::new().expect("threads").block_on(async {
        let client = Client::only_at(&identity, &endpoints, TEST_TIMEOUT).expect("a client");
        client.deliver_voicemail(&voicemail).await.expect("a quorum");
    });
    let clerk = Operator::at(cluster.identity_path(&clerk));
    let export = |options: &[&str]| {
        let line = [&["customer", "export", "+380671234567"], options].concat();
        clerk.command(&with_long_timeout(&line)).output().expect("the binary starts")
    };
    let files = parsed(&expect_success(export(&[])))["files"].take();
    assert_eq!(files[0]["name"], "voicemail.wav");

    cluster.kill(1);
    let damaged = cluster.data_dir(1).join(segment_file(0, 1));
    fs::create_dir_all(damaged.parent().expect("a directory")).expect("writable");
    fs::write(damaged, "damaged").expect("writable");
    let _cluster = start(cluster);
    let failed = export(&[]);
    assert!(text(&failed.stderr).contains("E-EXPORT-INCOMPLETE"), "{failed:?}");
    assert!(!failed.status.success() && failed.stdout.is_empty(), "{failed:?}");
    let partial = parsed(&expect_success(export(&["--allow-incomplete"])));
    assert_eq!([&partial["gaps"], &partial["files"]], [&json!(["records"]), &files]);
}
