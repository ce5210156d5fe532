//! Campaigns and the do-not-call list through the CLI. The `phones` tests make the calls.

use std::fs;
use std::process::{Command, Output};
use std::time::{Duration, Instant};

use acd::ids::PrincipalId;
use lab::local::LocalCluster;
use serde_json::{Value, json};
use test_support::{ClusterPermit, quorumcall_binary};

use crate::sites::{Operator, bootstrap_sites, text, with_long_timeout};
use crate::world::json as parsed;

const CENTRE: &str = r#"
[settings]
time_zone = "Europe/Kyiv"
numbers = { country = "380" }
[[queue]]
id = "sales"
name = "Sales"
[[queue]]
id = "loans"
name = "Loans"
[[disposition]]
id = "sold"
name = "Sold"
queues = ["sales"]
[[principal]]
id = "vera"
roles = ["supervisor"]
only = { queues = ["loans"] }
[[principal]]
id = "oleh"
roles = ["viewer"]
"#;
const LIST: &str = "Name;Phone;Consent\nAnna;067 123 45 67;web form\nBorys;+380501234567;\n";
/// The digits that all customers' numbers share.
const SUBSCRIBER: &str = "1234567";
/// The identity that bootstraps the cluster.
const ADMIN: &str = "operator";

/// A configured cluster, whose directory has `list.csv` and is the commands' working directory.
struct Centre {
    cluster: LocalCluster,
    operator: Operator,
}

impl Centre {
    fn start(name: &str, sites: &[&str]) -> Self {
        let (cluster, operator) = bootstrap_sites(sites, name, "metro");
        let centre = Self { cluster, operator };
        centre.write("centre.toml", CENTRE);
        centre.write("list.csv", LIST);
        centre.ok(ADMIN, "apply -f centre.toml --yes --reason test");
        centre
    }

    fn write(&self, name: &str, content: &str) {
        fs::write(self.cluster.dir().join(name), content).expect("writable");
    }

    fn run(&self, user: &str, line: &str) -> Output {
        let args = with_long_timeout(&line.split(' ').collect::<Vec<_>>());
        let mut command = if user == ADMIN {
            self.operator.command(&args)
        } else {
            let user = PrincipalId::new(user).expect("a slug");
            self.cluster.identity(&user).expect("an identity");
            Operator::at(self.cluster.identity_path(&user)).command(&args)
        };
        command.current_dir(self.cluster.dir()).output().expect("the binary starts")
    }

    #[track_caller]
    fn ok(&self, user: &str, line: &str) -> String {
        let output = self.run(user, line);
        assert!(output.status.success(), "{line}: {output:?}");
        text(&output.stdout).to_owned()
    }

    /// Asserts that a command fails with `error`, and returns its standard output.
    #[track_caller]
    fn fails(&self, user: &str, line: &str, error: &str) -> String {
        let output = self.run(user, line);
        assert!(
            !output.status.success() && text(&output.stderr).contains(error),
            "{line}: {output:?}"
        );
        text(&output.stdout).to_owned()
    }

    #[track_caller]
    fn json(&self, line: &str) -> Value {
        parsed(&self.ok(ADMIN, &format!("{line} -o json")))
    }

    fn campaign(&self) -> Value {
        self.json("campaign show spring --linearizable")["campaign"].take()
    }

    fn is_listed(&self, number: &str) -> bool {
        self.json(&format!("dnc check {number}"))["listed"].as_bool().expect("a verdict")
    }
}

fn create(options: &str) -> String {
    format!("campaign create spring --list list.csv --caller-id +380442000000 {options}")
}

#[test]
fn campaign_is_validated_before_its_list_is_uploaded() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = Centre::start("campaigns-validation", &["kyiv"]);
    for (options, error) in [
        ("--queue sales", "E-NEEDS-YES"),
        ("--queue post --yes", "queue post not found"),
        ("--queue loans --conversion sold --yes", "queue loans has no disposition code sold"),
        ("--queue sales --mode predictive --abandon-prompt sorry --yes", "prompt sorry not found"),
        ("--queue sales --number-column fax --yes", "no column \"fax\""),
    ] {
        centre.fails(ADMIN, &create(options), error);
    }
    centre.write("list.csv", &format!("{LIST}Daria;3,80631E+11;\n"));
    let report = centre.fails(ADMIN, &create("--queue sales --yes"), "--skip-invalid");
    assert!(report.contains("4  3,80631E+11"), "{report}");
    let report = parsed(&centre.fails(ADMIN, "campaign check list.csv -o json", "E-LIST-FILE"));
    assert_eq!(report["problems"][0]["code"], "scientific-notation");
    centre.ok(ADMIN, &create("--queue sales --skip-invalid --dry-run"));
    assert_eq!(
        fs::read_dir(centre.cluster.data_dir(1).join("assets")).map_or(0, Iterator::count),
        0
    );

    centre.ok(ADMIN, &create("--queue sales --skip-invalid --paused --time-zone Europe/London"));
    let campaign = centre.campaign();
    assert_eq!(campaign["results"], json!({ "pending": 2 }));
    assert_eq!(campaign["activity"], "paused");
    assert_eq!(campaign["settings"]["time_zone"], "Europe/London");
}

#[test]
fn doubtful_consent_needs_a_decision_and_damaged_replacement_unblocks_nobody() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = Centre::start("campaigns-decisions", &["kyiv"]);
    centre.write("list.csv", "Phone,Opted in\n+380671234567,expired\n+380501234567,B\n");
    let create = create("--queue sales --paused");
    let plan = centre.fails(ADMIN, &create, "--consent-value");
    assert!(plan.contains("excludes the number") && plan.contains("needs a decision"), "{plan}");
    centre.ok(ADMIN, &format!("{create} --consent-value b=exclude --consent-value expired=call"));
    let campaign = centre.campaign();
    assert_eq!([&campaign["rows"], &campaign["refusing_rows"]], [1, 0]);

    let import = "dnc import registry list.csv --yes --reason update";
    centre.ok(ADMIN, import);
    centre.write("list.csv", "Phone\n3.80671E+11\n+380631234567\n");
    centre.fails(ADMIN, import, "--skip-invalid");
    centre.ok(ADMIN, &format!("{import} --skip-invalid"));
    assert!(centre.is_listed("+380671234567") && centre.is_listed("+380631234567"));
}

#[test]
fn campaign_lifecycle_is_audited_without_numbers() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = Centre::start("campaigns-lifecycle", &["kyiv"]);
    centre.ok(ADMIN, &create("--queue sales --consent contract --yes"));
    centre.fails(ADMIN, &create("--queue sales --yes"), "campaign-exists");
    centre.fails(ADMIN, "campaign delete spring --yes", "campaign-active");
    let created = centre.campaign();
    assert_eq!(created["settings"]["time_zone"], "Europe/Kyiv");

    for (line, field) in [("set spring --conversion sold", "settings"), ("pause spring", "status")]
    {
        let change = centre.json(&format!("campaign {line}"));
        assert_ne!(centre.campaign()[field], created[field]);
        let request = change["outcome"]["request"].as_str().expect("a request id");
        centre.ok(ADMIN, &format!("audit undo {request} --yes"));
        assert_eq!(centre.campaign()[field], created[field]);
    }
    centre.ok(ADMIN, "campaign reset spring --result invalid-number --yes");
    assert!(centre.ok(ADMIN, "audit list").contains("campaign reset"));
    centre.ok(ADMIN, "campaign end spring --yes");
    centre.fails(ADMIN, "campaign resume spring", "campaign-ended");
    let csv = centre.ok(ADMIN, "campaign export spring -");
    let rows = [
        "2,'+380671234567,pending,0,,,Anna,web form,,",
        "3,'+380501234567,pending,0,,,Borys,contract,,",
    ];
    assert_eq!(csv.lines().skip(1).collect::<Vec<_>>(), rows);
    centre.ok(ADMIN, "campaign delete spring --yes");
    assert_eq!(centre.json("campaign list --linearizable")["campaigns"], json!([]));

    let audit = centre.json("audit list --linearizable").to_string();
    for verb in ["create", "set", "pause", "resume", "end", "export", "delete"] {
        assert!(audit.contains(&format!("\"campaign {verb}\"")), "{verb}: {audit}");
    }
    assert!(audit.contains(r#""quorumcall campaign set spring --conversion=""#), "{audit}");
    assert!(!audit.contains(SUBSCRIBER) && !audit.contains("Anna"), "{audit}");
}

#[test]
fn roles_and_scope_restrict_campaigns_and_the_do_not_call_list() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = Centre::start("campaigns-roles", &["kyiv"]);
    centre.fails("oleh", &create("--queue loans --yes"), "permission denied");
    centre.fails("vera", &create("--queue sales --yes"), "outside the teams");
    centre.ok("vera", &create("--queue loans --yes"));
    centre.ok("vera", "campaign export spring -");
    centre.fails("vera", "campaign set spring --queue sales", "outside the teams");

    centre.ok(ADMIN, "campaign set spring --queue sales");
    let sees = |user| centre.ok(user, "campaign list --linearizable").contains("spring");
    assert_eq!(["oleh", "vera"].map(sees), [true, false]);
    for line in [
        "campaign pause spring",
        "campaign reset spring --result busy --yes",
        "campaign export spring -",
    ] {
        centre.fails("oleh", line, "permission denied");
        centre.fails("vera", line, "E-NOT-FOUND");
    }
    centre.fails("vera", "campaign delete spring --yes", "outside the teams");

    centre.fails("oleh", "dnc add 0671234567", "permission denied");
    centre.ok("vera", "dnc add 0671234567");
    centre.fails("vera", "dnc remove 0671234567 --yes --reason test", "outside the teams");
    assert!(centre.is_listed("0671234567"));
}

#[test]
fn do_not_call_numbers_match_in_any_format() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = Centre::start("campaigns-dnc", &["kyiv"]);
    let listed =
        || ["+380671234567", "(050)123-45-67", "00380631234567"].map(|it| centre.is_listed(it));
    assert_eq!(listed(), [false; 3]);
    centre.fails(ADMIN, "dnc add 4567", "incomplete-number");
    centre.ok(ADMIN, "dnc add 063-123-45-67");
    centre.ok(ADMIN, "dnc import registry list.csv --reason January");
    assert_eq!(listed(), [true; 3]);
    let entry = centre.json("dnc check 0671234567");
    assert!(entry["import"] == "registry" && entry["change"]["reason"] == "January", "{entry}");
    assert_eq!(centre.json("dnc list --linearizable")["imports"][0]["numbers"], 2);

    centre.fails(ADMIN, "dnc import registry list.csv", "E-NEEDS-YES");
    centre.fails(ADMIN, "dnc remove 0671234567 --yes", "E-NEEDS-REASON");
    centre.ok(ADMIN, "dnc remove 0671234567 --yes --reason consent");
    assert_eq!(listed(), [false, true, true]);
    centre.ok(ADMIN, "dnc delete registry --yes --reason expired");
    assert_eq!(listed(), [false, false, true]);

    let audit = centre.json("audit list --linearizable").to_string();
    for verb in ["add", "import", "remove", "delete"] {
        assert!(audit.contains(&format!("\"dnc {verb}\"")), "{verb}: {audit}");
    }
    assert!(!audit.contains(SUBSCRIBER) && !audit.contains("123-45-67"), "{audit}");
}

#[test]
fn erasure_and_do_not_call_survive_a_restore_that_pauses_the_campaign() {
    let _turn = ClusterPermit::acquire_idle();
    let mut centre = Centre::start("campaigns-restore", &["kyiv"]);
    centre.write("registry.csv", "0631234567");
    centre.ok(ADMIN, &create("--queue sales --yes"));
    centre.ok(ADMIN, "dnc import registry registry.csv");
    centre.ok(ADMIN, "dnc add 0671234567");
    centre.ok(ADMIN, "snapshot save backup.qc --without-authority --clear-text");
    centre.ok(
        ADMIN,
        "customer erase 0671234567 --yes --reason request --erased erased.txt --clear-text",
    );
    let check = |centre: &Centre, status: &str| {
        assert_eq!(centre.campaign()["status"], status);
        let csv = centre.ok(ADMIN, "campaign export spring -");
        assert!(csv.contains("\n2,,erased,") && !csv.contains("Anna"), "{csv}");
        assert!(csv.contains("+380501234567,pending,0,,,Borys"), "{csv}");
        assert!(centre.is_listed("0671234567") && centre.is_listed("0631234567"));
    };
    check(&centre, "running");

    let cluster = &mut centre.cluster;
    cluster.kill(1);
    fs::remove_dir_all(cluster.data_dir(1)).expect("removable");
    let mut restore = Command::new(quorumcall_binary());
    restore.args(["node", "restore", "backup.qc", "--site", "kyiv", "--profile", "metro"]);
    restore.args(["--listen", cluster.endpoint(1).expect("a node"), "--erased", "erased.txt"]);
    restore.args(["--authority", "cluster/ca.pem", "--data"]).arg(cluster.data_dir(1));
    let output = restore.current_dir(cluster.dir()).output().expect("the binary starts");
    assert!(output.status.success(), "{output:?}");
    cluster.start(1).expect("the node starts");
    check(&centre, "paused");
}

#[test]
#[ignore = "a measurement: run it with --release --nocapture"]
fn million_rows_import_within_a_minute() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = Centre::start("campaigns-million", &["kyiv", "lviv", "dnipro"]);
    let row = |n: u32| format!("0671{n:06},Customer {n},Europe/Kyiv,web form 2026-11-02\n");
    let rows: String = (0..1_000_000).map(row).collect();
    centre.write("list.csv", &format!("phone,name,time zone,consent\n{rows}"));
    let international = rows.replace("\n0", "\n+380");
    centre.write("e164.csv", &format!("phone,name,time zone,consent\n{international}"));
    let create = create("--queue sales --yes");
    let lines = [
        "campaign check e164.csv",
        "dnc import registry e164.csv --dry-run",
        "campaign check list.csv",
        create.as_str(),
        "campaign export spring results.csv",
        "dnc import registry list.csv",
    ];
    let times = lines.map(|line| {
        let start = Instant::now();
        centre.ok(ADMIN, line);
        println!("cost: seconds for {line} = {:.2}", start.elapsed().as_secs_f64());
        start.elapsed()
    });
    assert_eq!(centre.campaign()["rows"], 1_000_000);
    assert!(centre.is_listed("+380671999999"));
    assert!(times.iter().all(|time| *time < Duration::from_secs(60)), "{times:?}");
}

#[test]
fn only_new_numbers_are_added_to_a_campaign() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = Centre::start("campaigns-add", &["kyiv"]);
    centre.ok(ADMIN, &create("--queue sales --yes"));
    centre.write("more.csv", "Phone,Name\n+380671234567,Anna\n063 123 45 67,Dana\n");
    let add = "campaign add spring --list more.csv --yes";
    assert!(!centre.run("vera", add).status.success());
    for _ in 0..2 {
        centre.ok(ADMIN, add);
        assert_eq!(centre.campaign()["rows"], 3);
    }
    centre.write("more.csv", "Phone,Colour\n+380931234567,red\n");
    centre.fails(ADMIN, add, "Colour");
}

#[test]
fn refusal_in_a_newer_file_stops_the_stored_rows_of_all_campaigns() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = Centre::start("campaigns-refusals", &["kyiv"]);
    centre.ok(ADMIN, &create("--queue sales --paused"));
    centre.write("more.csv", "Phone,Consent\n067 123 45 67,withdrawn\n");
    centre.ok(ADMIN, "campaign add spring --list more.csv --dry-run");
    assert_eq!(centre.campaign()["results"], json!({ "pending": 2 }));
    let output = centre.ok(ADMIN, "campaign add spring --list more.csv --yes");
    assert!(output.contains("stopped by the file's refusals: 1"), "{output}");
    assert_eq!(centre.campaign()["results"], json!({ "pending": 1, "do-not-call": 1 }));

    centre.write("more.csv", "Phone\n+380671110000\n");
    centre.ok(ADMIN, "campaign add spring --list more.csv --yes");
    centre.write("other.csv", "Phone,Opt-in\n+380671110000,no\n");
    let other =
        "campaign create loans --list other.csv --queue loans --caller-id +380442000000 --paused";
    let output = centre.fails("vera", other, "no usable rows");
    assert!(output.contains("stopped by the file's refusals: 1"), "{output}");

    centre.write("other.csv", "Phone,Opt-in\n+380501234567,no\n+380631234567,yes\n");
    centre.ok("vera", other);
    assert_eq!(centre.campaign()["results"], json!({ "do-not-call": 3 }));
    let audit = centre.json("audit list --linearizable").to_string();
    assert!(audit.contains("\"campaign refuse\"") && !audit.contains(SUBSCRIBER), "{audit}");
}
