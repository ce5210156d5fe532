//! `customer export` has a customer's campaign rows, and fails for a user who cannot see everything.

use std::fs;

use serde_json::json;
use test_support::ClusterPermit;

use crate::sites::{Operator, bootstrap_sites, text, with_long_timeout};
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
        let user = acd::ids::PrincipalId::new(user).expect("a slug");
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
