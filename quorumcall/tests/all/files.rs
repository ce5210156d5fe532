//! Backups, identities and audit exports as shell scripts use them: pipes, FIFOs, links and
//! passphrase files.

use std::io::Write;
use std::net::TcpStream;
use std::process::{Command, Stdio};
use std::time::Instant;

use serde_json::{Value, json};
use test_support::{ClusterPermit, quorumcall_binary};

use crate::http::Gateway;
use crate::world::{TEST_TIMEOUT, World, json, reserve_address, text, wait_for_listener};

/// A backup that release 092e8bd4 encrypted, using a passphrase file that began with a byte-order
/// mark.
const RELEASED_BACKUP: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/backup-092e8bd4-encrypted-bom.qc");
const PRELUDE: &str = r#"
set -euxo pipefail
q() { "$PROGRAM" --timeout 60s "$@"; }
fails() { local expected=$1; shift; if "$@" 2>error; then exit 1; fi; grep -q -- "$expected" error; }
place='--site kyiv --listen 127.0.0.1:7800 --profile city'
"#;

/// Runs a bash script in the test's working directory. The test fails if any command in the script
/// fails.
fn run_script(world: &World, script: &str) {
    let output = Command::new("bash")
        .args(["-c", &format!("{PRELUDE}{script}")])
        .current_dir(world.data_path(""))
        .env("PROGRAM", quorumcall_binary())
        .env("QUORUMCALL_IDENTITY", &world.identity)
        .env("RELEASED_BACKUP", RELEASED_BACKUP)
        .stdin(Stdio::null())
        .output()
        .expect("bash starts");
    let error = std::fs::read_to_string(world.data_path("error")).unwrap_or_default();
    assert!(output.status.success(), "{}\nlast expected error: {error}", text(&output.stderr));
}

#[test]
fn redirected_secrets_are_private() {
    let _turn = ClusterPermit::acquire_idle();
    run_script(
        &World::bootstrap_single("files-secrets"),
        r#"
        umask 022
        has_mode() { local mode=$1; shift; rm -f out; q "$@" >out; test -s out; test "$(stat -c %a out)" = "$mode"; }
        printf '[[principal]]\nid = "vera"\nroles = ["viewer"]\n' | q apply -f - --yes
        has_mode 600 identity key add vera --name reports
        has_mode 600 identity invite vera
        has_mode 600 identity issue vera --out -
        has_mode 600 cluster join-token --site lviv
        has_mode 600 webhook add crm --url http://127.0.0.1:1/ --allow-address 127.0.0.1 --yes
        has_mode 600 webhook lookup-secret
        has_mode 600 customer export +380441234567 --allow-incomplete
        has_mode 600 customer erased
        has_mode 600 snapshot save - --without-authority
        has_mode 644 config export
        "#,
    );
}

#[test]
fn backups_follow_unix_file_conventions() {
    let _turn = ClusterPermit::acquire_idle();
    run_script(
        &World::bootstrap_single("files-backups"),
        r#"
        echo 'correct horse battery' >p
        for target in - /dev/stdout; do
            q snapshot save $target --encrypt --passphrase-file p -o json 2>summary | cat >piped
            cat piped | q snapshot inspect - --passphrase-file p -o json >inspected
            diff <(sed -n '/^{/,$p' summary | grep -v '"file"') <(grep -v '"file"' inspected)
        done
        test ! -e ./-
        cat piped | q snapshot restore - $place --data a --passphrase-file p --erased /dev/null
        q customer erased | q snapshot restore <(cat piped) $place --data b --passphrase-file p --erased -
        cat piped | "$PROGRAM" node restore /dev/stdin $place --data c --passphrase-file p --erased /dev/null
        fails 'only one argument' q snapshot inspect - --passphrase-file -

        q snapshot save /dev/null --without-authority
        mkfifo fifo
        timeout 120 cat fifo >received &
        q snapshot save fifo --without-authority
        wait $!
        test -p fifo
        q snapshot inspect received -o json | grep '"encrypted": true'
        fails E-PASSPHRASE env -u QUORUMCALL_IDENTITY "$PROGRAM" snapshot inspect received

        mkdir backups
        q snapshot save backups --passphrase-file p
        q snapshot save backups --incremental --keep 1
        test "$(q snapshot list backups | grep -c '\.qc')" = 1
        q snapshot check backups
        fails 'always encrypted' q snapshot save backups --clear-text
        fails E-OUTPUT q snapshot save /dev/full --without-authority

        chmod 640 received
        ln -s received link
        fails E-FILE-EXISTS q snapshot save link --without-authority
        q snapshot save link --without-authority --force
        test -L link
        test "$(stat -c %a received)" = 640
        "#,
    );
}

#[test]
fn other_commands_follow_unix_file_conventions() {
    let _turn = ClusterPermit::acquire_idle();
    run_script(
        &World::bootstrap_single("files-others"),
        r#"
        umask 077
        q identity issue operator --out - | cat >issued
        q --identity issued queue list
        test -z "$(grep '^-: ' issued)"
        ln -s issued link
        q identity issue operator --out link --replace
        test -L link
        cat kyiv/authority.pem | "$PROGRAM" node issue --authority - --principal operator --out - >offline
        tail -n 1 offline | grep -q 'END PRIVATE KEY'

        q customer erase +380441234567 --yes --erased - >erased
        grep -qx encrypted erased
        test -z "$(grep '^key ' erased)"
        q customer erase +380441234567 --yes --erased - --clear-text >erased
        diff erased <(q customer erased --clear-text)
        q report queues --file /dev/null
        diff <(q report contacts --file /dev/stdout) <(q report contacts --file -)

        mkdir asterisk
        printf '[billing]\nstrategy = ringall\n' >asterisk/queues.conf
        diff <("$PROGRAM" import asterisk asterisk --out -) <("$PROGRAM" import asterisk asterisk)
        "$PROGRAM" import asterisk asterisk --out /dev/null

        q audit export /dev/stdout | q audit verify -
        q audit export >(cat >/dev/null)
        test -z "$(ls | grep -e '^-' -e pending)"
        "#,
    );
}

#[test]
fn encrypted_backup_needs_no_ca_key() {
    let _turn = ClusterPermit::acquire_idle();
    run_script(
        &World::bootstrap_single("files-offline-key"),
        r#"
        echo 'correct horse battery' >p
        q customer erased >erased
        mv kyiv/authority.pem offline.pem
        q snapshot save a.qc --encrypt --passphrase-file p -o json >summary 2>warnings
        grep -q 'does not include the CA key' warnings
        grep -q '"encrypted": true' summary
        q snapshot restore a.qc $place --data a --passphrase-file p --authority offline.pem --erased erased >restored
        grep -q 'remain valid' restored
        q snapshot save b.qc --encrypt --without-authority --passphrase-file p 2>warnings
        test -z "$(grep warning warnings)"
        fails 'protect nothing' q snapshot save c.qc --clear-text --without-authority --passphrase-file p
        q snapshot save c.qc
        q snapshot inspect c.qc --passphrase-file kyiv/recovery.key
        "#,
    );
}

#[test]
fn passphrase_on_paper_opens_new_and_released_backups() {
    let _turn = ClusterPermit::acquire_idle();
    run_script(
        &World::bootstrap_single("files-passphrase"),
        r#"
        echo 'correct horse battery staple' >paper
        q snapshot restore "$RELEASED_BACKUP" $place --data a --passphrase-file paper --erased /dev/null
        printf 'correct horse battery staple\r\n' | iconv -t UTF-16 >powershell
        q snapshot save b.qc --encrypt --passphrase-file powershell
        q snapshot restore b.qc $place --data b --passphrase-file paper --erased /dev/null
        iconv -t UTF-16LE paper >unmarked
        fails 'neither UTF-8 nor UTF-16' q snapshot save c.qc --encrypt --passphrase-file unmarked
        "#,
    );
}

/// Scrapes the time of the last `backup` or `restore_check` from the metrics endpoint at
/// `metrics_address`.
fn last_time_s(metrics_address: &str, event: &str) -> u64 {
    wait_for_listener(metrics_address);
    let mut stream = TcpStream::connect(metrics_address).expect("the peer is listening");
    let request = b"GET /metrics HTTP/1.1\r\nHost: node\r\nConnection: close\r\n\r\n";
    stream.write_all(request).expect("a request");
    let page = std::io::read_to_string(stream).expect("a response");
    let mut lines = page.lines();
    let value = lines
        .find_map(|line| line.strip_prefix(&format!("quorumcall_{event}_last_timestamp_seconds ")));
    value.expect("the metric").parse().expect("seconds")
}

#[test]
fn time_of_the_last_backup_is_a_metric_that_survives_a_restart() {
    let _turn = ClusterPermit::acquire_idle();
    let (mut world, metrics) = (World::bootstrap_single("files-metric"), reserve_address());
    let restart = |world: &mut World| {
        world.kill("kyiv");
        world.start(&["run"], "kyiv");
        world.wait_for_status("it leads again", |status| status["leader"] == 1);
    };
    run_script(
        &world,
        &format!("printf '\\n[metrics]\\nlisten = \"{metrics}\"\\n' >>kyiv/node.toml"),
    );
    restart(&mut world);
    assert_eq!(last_time_s(&metrics, "backup"), 0);
    let save = ["snapshot", "save", "/dev/null", "--without-authority", "-o", "json"];
    let taken_s = json(&world.must_run(&save))["taken_ms"].as_u64().expect("a time") / 1_000;
    let start = Instant::now();
    while last_time_s(&metrics, "backup") != taken_s {
        assert!(start.elapsed() < TEST_TIMEOUT, "the metric never showed the backup");
        test_support::back_off(start);
    }
    restart(&mut world);
    assert_eq!(last_time_s(&metrics, "backup"), taken_s);

    run_script(&world, "q snapshot save checked.qc --without-authority");
    assert_eq!(last_time_s(&metrics, "restore_check"), 0);
    run_script(&world, "q snapshot check checked.qc");
    assert!(last_time_s(&metrics, "restore_check") >= last_time_s(&metrics, "backup"));
}

const CENTRE: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"

[[queue]]
id = "billing"
name = "Billing"
channels = ["email"]

[[principal]]
id = "web"
roles = ["viewer"]

[[principal]]
id = "crm"
roles = ["ingress", "viewer"]
site = "kyiv"

[[principal]]
id = "lobby"
roles = ["wallboard"]
"#;

/// Waits until `count` audit entries match `predicate`, and returns them.
fn wait_for_audit_entries(
    world: &World,
    count: usize,
    predicate: impl Fn(&Value) -> bool,
) -> Vec<Value> {
    let start = Instant::now();
    loop {
        let log = json(&world.must_run(&["audit", "list", "-o", "json"]));
        let all = log["acts"].as_array().expect("entries").iter();
        let wanted: Vec<_> = all.filter(|entry| predicate(entry)).cloned().collect();
        if wanted.len() >= count {
            return wanted;
        }
        assert!(start.elapsed() < TEST_TIMEOUT, "{wanted:#?}");
        test_support::back_off(start);
    }
}

#[test]
fn reads_of_customer_data_are_audited_without_search_terms() {
    const CUSTOMER: &str = "+380441234567";
    let _turn = ClusterPermit::acquire_idle();
    let world = World::bootstrap_single("files-audit");
    std::fs::write(world.data_path("centre.toml"), CENTRE).expect("a file");
    run_script(
        &world,
        "q apply -f centre.toml --yes --reason setup; q identity issue web --out gateway.identity",
    );
    let gateway = Gateway::serve(&world, "kyiv", &reserve_address(), "");
    let key = |owner| world.must_run(&["identity", "key", "add", owner, "--name", "test"]);
    let (crm, lobby) = (key("crm"), key("lobby"));
    let mail = json!({"queue": "billing", "channel": "email", "attributes": {"from": CUSTOMER}})
        .to_string();
    assert_eq!(gateway.request(crm.trim(), "PUT /v1/contacts/c-1", "", &mail).status, 200);
    assert_eq!(gateway.request(crm.trim(), "DELETE /v1/contacts/c-1", "", "").status, 204);

    // Any spelling gives the same hash.
    world.must_run(&["customer", "show", "+380 (44) 123-45-67", "--linearizable", "-o", "json"]);
    world.must_run(&["contact", "show", "c-1"]);
    world.must_run(&["customer", "export", CUSTOMER]);
    world.must_run(&["report", "contacts", "--queue", "billing", "--file", "-"]);
    for query in ["text=1234567", "text=1234567", "text=refund", "export=true"] {
        let request = format!("GET /v1/reports/contacts?{query}");
        assert_eq!(gateway.request(crm.trim(), &request, "", "").status, 200);
    }
    let reads = wait_for_audit_entries(&world, 8, |entry| entry["count"].is_u64());
    let found: Vec<_> = reads.iter().map(|read| json!([read["command"], read["count"]])).collect();
    let expected = json!([
        ["customer show", 1],
        ["contact show", 1],
        ["customer export", 1],
        ["contact export", 1],
        ["report contacts", 1],
        ["report contacts", 1],
        ["report contacts", 0],
        ["contact export", 1],
    ]);
    assert_eq!(json!(found), expected);
    assert!(reads[3]["filter"].to_string().contains("queue=billing"), "{}", reads[3]);

    // An administrator can recompute a hash with the key on the list of erased customers.
    let list: proto::erased::ErasedList =
        world.must_run(&["customer", "erased", "--clear-text"]).parse().expect("a list");
    let hash = proto::erased::hashed(list.key.expect("the first search set the key"), CUSTOMER);
    assert_eq!(reads[0]["filter"], json!([format!("customer={hash:032x}")]));

    gateway.request(lobby.trim(), "GET /v1/queues", "", "");
    let wallboard = wait_for_audit_entries(&world, 1, |entry| entry["principal"] == "lobby");
    assert_eq!(
        (&wallboard[0]["command"], &wallboard[0]["refused"]),
        (&json!("sign in"), &Value::Null)
    );

    // The language and the time zone of the export do not matter to the verifier.
    run_script(
        &world,
        r#"
        q queue close billing --for 1h --yes --reason test
        fails E- q queue close billing --for 1h --yes --reason test --identity gateway.identity
        TZ=Asia/Tokyo q --lang uk audit export audit.log
        test -z "$(grep -e 1234567 -e refund audit.log)"
        hash=$(q audit verify audit.log -o json | grep -oE '[0-9a-f]{32}')
        q audit list -o json >listed
        grep -q "$hash" listed
        sed 's/"count":0/"count":1/' audit.log >altered
        fails 'field count' q audit verify altered
        "#,
    );
}

#[test]
fn exported_csv_keeps_numeric_contact_ids_as_text() {
    let _turn = ClusterPermit::acquire_idle();
    let world = World::bootstrap_single("files-csv");
    std::fs::write(world.data_path("centre.toml"), CENTRE).expect("a file");
    run_script(
        &world,
        "q apply -f centre.toml --yes --reason setup; q identity issue web --out gateway.identity",
    );
    let gateway = Gateway::serve(&world, "kyiv", &reserve_address(), "");
    let key = world.must_run(&["identity", "key", "add", "crm", "--name", "test"]);
    let mail = json!({"queue": "billing", "channel": "email"}).to_string();
    let contact = "/v1/contacts/1798296540.10";
    assert_eq!(gateway.request(key.trim(), &format!("PUT {contact}"), "", &mail).status, 200);
    assert_eq!(gateway.request(key.trim(), &format!("DELETE {contact}"), "", "").status, 204);

    let csv = world.must_run(&["report", "contacts", "--linearizable", "--file", "-"]);
    assert!(csv.contains(",'1798296540.10,"), "{csv}");
}

#[test]
fn piped_tables_are_not_truncated() {
    let _turn = ClusterPermit::acquire_idle();
    let world = World::bootstrap_single("files-piped-table");
    let name = "Billing ".repeat(24) + "desk";
    let centre = format!("[[queue]]\nid = \"billing\"\nname = \"{name}\"\n");
    std::fs::write(world.data_path("centre.toml"), centre).expect("a file");
    run_script(&world, "q apply -f centre.toml --yes --reason setup");
    let table = world.must_run(&["queue", "list"]);
    assert!(table.contains(&name), "{table}");
}
