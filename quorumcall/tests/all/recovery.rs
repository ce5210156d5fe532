//! Disaster recovery as the guide describes it: real nodes lose their disks, and the cluster is
//! recovered from a surviving disk or a backup.

use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Instant;

use proto::erased::ErasedList;
use test_support::Turn;

use crate::http::Gateway;
use crate::world::{PATIENCE, World, address, json, ok, patiently, text, voters};

const SECRET: &str = "correct horse battery staple";
/// Configuration that enables island mode.
const ISLANDS: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"
island = "10s"

[[site]]
id = "lviv"
name = "Lviv"
island = "10s"
"#;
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
roles = ["ingress"]
site = "kyiv"
"#;

/// Bootstraps the first site with a configured centre, and keeps the operator's identity outside
/// the node directories.
fn found(name: &str) -> World {
    let mut world = World::found(name);
    let kept = world.data("operator.identity");
    std::fs::copy(&world.identity, &kept).expect("a copy is saved elsewhere");
    world.identity = kept;
    apply(&world, CENTRE);
    world
}

fn apply(world: &World, centre: &str) {
    let file = world.data("centre.toml");
    std::fs::write(&file, centre).expect("written");
    let file = file.to_str().expect("UTF-8").to_owned();
    world.must(&["apply", "-f", &file, "--yes", "--reason", "begin"]);
}

/// Polls until `is_so` returns `true`.
fn until(what: &str, is_so: impl Fn() -> bool) {
    let begun = Instant::now();
    while !is_so() {
        assert!(begun.elapsed() < PATIENCE, "timed out: {what}");
        test_support::back_off(begun);
    }
}

/// Starts island mode at the site that the operator is connected to.
fn serve_alone(world: &World) {
    let begin = ["node", "island", "begin", "--yes", "--reason", "nobody else is there"];
    until("it serves its own callers", || world.operator(&begin).status.success());
}

/// Enqueues and withdraws a contact for each customer.
fn write(world: &World, customers: [&str; 2]) {
    let identity = world.data("gateway.identity").display().to_string();
    world.must(&["identity", "issue", "web", "--out", &identity]);
    let gateway = Gateway::serve(world, "kyiv", &address(), "");
    let key = world.must(&["identity", "key", "add", "crm", "--name", "test"]);
    for (number, customer) in customers.iter().enumerate() {
        let mail = format!(
            r#"{{"queue":"billing","channel":"email","attributes":{{"from":"{customer}"}}}}"#
        );
        for (method, body, status) in [("PUT", &*mail, 200), ("DELETE", "", 204)] {
            let request = format!("{method} /v1/contacts/c-{number}");
            assert_eq!(gateway.ask(key.trim(), &request, "", body).status, status, "{request}");
        }
    }
}

/// Returns the command and reason of each audit entry.
fn acts(world: &World) -> Vec<(String, Option<String>)> {
    let trail = json(&world.must(&["audit", "list", "-o", "json"]));
    let acts = trail["acts"].as_array().expect("acts").iter();
    let word = |act: &serde_json::Value| act["command"].as_str().expect("a word").to_owned();
    acts.map(|act| (word(act), act["reason"].as_str().map(str::to_owned))).collect()
}

#[test]
fn cluster_recovers_from_permanent_quorum_loss() {
    let _turn = Turn::quiet();
    let mut world = found("recovery");
    world.join("lviv", "lviv");
    world.until("two", |status| status["nodes"].as_array().is_some_and(|all| all.len() == 2));
    world.join("dnipro", "dnipro");
    let three = world.until("three vote", |status| voters(status) == [1, 2, 3]);
    apply(&world, ISLANDS);
    let open = world.token("odesa", "voter");
    world.until("the others have all of that", |status| {
        (0..3_usize).all(|node| status["nodes"][node]["lag"] == 0)
    });
    let before = acts(&world);

    // `check` rejects a running node.
    let running = world.node(&["check"], "kyiv");
    assert_eq!(running.status.code(), Some(3), "{}", text(&running.stderr));
    assert!(text(&running.stderr).contains("E-LOG-IN-USE"));

    // One machine is destroyed; another merely stops but is presumed lost. Both surviving sites
    // have run as islands for a while.
    for city in ["lviv", "dnipro"] {
        world.kill(city);
    }
    serve_alone(&world);
    world.kill("kyiv");
    world.start(&["run"], "lviv");
    world.endpoint =
        Some(three["nodes"][1]["address"].as_str().expect("a valid address").to_owned());
    serve_alone(&world);
    world.endpoint = None;
    world.kill("lviv");
    std::fs::remove_dir_all(world.data("dnipro")).expect("gone");

    let checked = json(&ok(world.node(&["check", "-o", "json"], "kyiv")));
    assert_eq!(
        (&checked["node"], checked["findings"].as_array().map(Vec::len)),
        (&1.into(), Some(0))
    );
    // The survivors together form a quorum, so recovery is rejected.
    let lviv = world.data("lviv");
    let lviv = lviv.to_str().expect("UTF-8");
    let majority = world.node(&["recover", "--survivor", lviv], "kyiv");
    assert_eq!(majority.status.code(), Some(1));
    assert!(text(&majority.stderr).contains("E-RECOVER-QUORUM"), "{}", text(&majority.stderr));

    let plan = ok(world.node(&["recover"], "kyiv"));
    for words in [
        "removed: node 2 at lviv",
        "removed: node 3",
        "nothing was changed",
        "two \
         clusters",
    ] {
        assert!(plan.contains(words), "{words}: {plan}");
    }
    let plan = ok(world.node(&["recover", "--lang", "uk"], "kyiv"));
    assert!(
        plan.contains("\n  прибрано: вузол 2 у lviv (") && plan.contains("нічого не змінено"),
        "{plan}"
    );
    let again = json(&ok(world.node(&["check", "-o", "json"], "kyiv")));
    assert_eq!(again, checked, "nothing was changed");
    let why = "two cities burnt down";
    let without_reason = world.node(&["recover", "--yes"], "kyiv");
    assert_eq!(without_reason.status.code(), Some(2));
    ok(world.node(&["recover", "--yes", "--reason", why], "kyiv"));
    ok(world.node(&["check"], "kyiv"));

    world.start(&["run"], "kyiv");
    let alone = world.until("it leads alone", |status| status["leader"] == 1);
    assert_eq!(voters(&alone), [1]);
    assert!(world.must(&["queue", "list", "-o", "json"]).contains("billing"));
    let after = acts(&world);
    assert_eq!(after[..before.len()], before, "the earlier audit log is preserved");
    // The first entry of the new epoch. A clock adjustment may follow it.
    assert_eq!(after.get(before.len()), Some(&("recover".to_owned(), Some(why.to_owned()))));
    let end = ["node", "island", "end", "--yes", "--reason", "the cluster is there again"];
    until("the island ends", || world.operator(&end).status.success());

    // The old join token is revoked, and the old member is rejected.
    let refused = ["join", "--token", &open, "--listen", &address()];
    let refused = world.node(&refused, "odesa");
    assert!(text(&refused.stderr).contains("token-revoked"), "{}", text(&refused.stderr));
    // A site's island data is merged when its machine rejoins as a new node.
    std::fs::create_dir(world.data("lviv-2")).expect("a folder");
    std::fs::rename(world.data("lviv/island"), world.data("lviv-2/island")).expect("moved");
    world.start(&["run"], "lviv");

    world.join("lviv", "lviv-2");
    world.until("two", |status| status["nodes"].as_array().is_some_and(|all| all.len() == 2));
    world.join("dnipro", "dnipro-2");
    let three = world.until("three vote", |status| voters(status).len() == 3);
    assert_eq!(voters(&three), [1, 1_004, 1_005], "node IDs are not reused");
    assert_eq!(three["survival"]["automatic"], true);
    let begun = || acts(&world).iter().filter(|(act, _)| act == "node island begin").count();
    until("both have handed back what they did alone", || begun() == 2);
    let old = world.nodes.iter_mut().find(|(name, _)| name == "lviv").expect("started");
    assert!(
        old.1.try_wait().expect("the test owns the resource").is_none(),
        "the old node is rejected and keeps waiting"
    );
}

/// Returns the paths under `path` that other users can access.
fn open_to_others(path: &Path) -> Vec<String> {
    let Ok(found) = path.symlink_metadata() else { return Vec::new() };
    let mut open = Vec::new();
    // The test itself created `lost+found`.
    if found.permissions().mode() & 0o007 != 0 && !path.ends_with("lost+found") {
        open.push(path.display().to_string());
    }
    let below = std::fs::read_dir(path).into_iter().flatten().flatten();
    open.extend(below.flat_map(|entry| open_to_others(&entry.path())));
    open
}

#[test]
fn backup_restores_cluster_without_customers_erased_since() {
    const ERASED: &str = "+380441234567";
    const OTHER: &str = "+380447654321";

    let _turn = Turn::quiet();
    let mut world = found("backup");
    write(&world, [ERASED, OTHER]);
    let secret = world.data("secret");
    std::fs::write(&secret, format!("{SECRET}\n")).expect("written");
    let (file, secret) = (world.data("backup.qc"), secret.to_str().expect("UTF-8").to_owned());
    let path = file.to_str().expect("UTF-8").to_owned();
    let save = ["snapshot", "save", &path, "--passphrase-file", &secret, "-o", "json"];
    let reason = "before the move";
    let save: Vec<_> = save.into_iter().chain(["--reason", reason]).collect();

    // Saving a backup requires the admin role.
    let petro = world.data("petro.identity");
    let endpoint = json(&world.must(&["node", "list", "-o", "json"]));
    let endpoint = endpoint["nodes"][0]["address"].as_str().expect("a valid address").to_owned();
    let authority = world.data("kyiv/authority.pem");
    let mut issue = Command::new(env!("CARGO_BIN_EXE_quorumcall"));
    issue.args(["node", "issue"]).arg("--authority").arg(authority).args(["--principal", "petro"]);
    ok(issue
        .arg("--endpoint")
        .arg(endpoint)
        .arg("--out")
        .arg(&petro)
        .output()
        .expect("the process starts"));
    let own = std::mem::replace(&mut world.identity, petro);
    let denied = world.operator(&save);
    world.identity = own;
    assert_eq!(denied.status.code(), Some(5), "{}", text(&denied.stderr));
    assert!(!file.exists() && !world.data(".backup.qc.quorumcall-part").exists());

    // Events that cannot be written to disk exist only in the log, which a backup would truncate.
    let plain = world.data("plain.qc");
    let plain = plain.to_str().expect("UTF-8").to_owned();
    let events = world.data("kyiv/events");
    std::fs::write(&events, "in the way").expect("no event files exist yet");
    let refused = world.operator(&["snapshot", "save", &plain, "--without-authority"]);
    std::fs::remove_file(&events).expect("the entry exists");
    let said = text(&refused.stderr);
    assert!(
        said.contains("E-UNAVAILABLE") && said.contains("check its events directory"),
        "{said}"
    );

    // An unattended job without a passphrase still gets a backup, with a warning about what is
    // missing.
    let unsealed = world.operator(&patiently(&["snapshot", "save", &plain, "-o", "json"]));
    let said = text(&unsealed.stderr).to_owned();
    assert!(said.contains("QUORUMCALL_PASSPHRASE_FILE"), "{said}");
    assert_eq!(json(&ok(unsealed))["authority"], false);
    let mut by_environment = Command::new(env!("CARGO_BIN_EXE_quorumcall"));
    by_environment.env("QUORUMCALL_IDENTITY", world.data("operator.identity"));
    by_environment.env("QUORUMCALL_PASSPHRASE_FILE", &secret).stdin(Stdio::null());
    by_environment.args(patiently(&[
        "snapshot",
        "save",
        &plain,
        "--force",
        "--encrypt",
        "-o",
        "json",
    ]));
    let sealed = json(&ok(by_environment.output().expect("the process starts")));
    assert_eq!((&sealed["authority"], &sealed["encrypted"]), (&true.into(), &true.into()));
    let bytes = std::fs::read(&plain).expect("a file");
    assert!(!bytes.windows(OTHER.len()).any(|part| part == OTHER.as_bytes()));
    let inspect = ["snapshot", "inspect", &plain, "--passphrase-file", &secret, "-o", "json"];
    assert_eq!(json(&world.must(&inspect)), sealed);

    let saved = json(&world.must(&save));
    let again = world.operator(&save);
    assert!(text(&again.stderr).contains("E-FILE-EXISTS"), "{}", text(&again.stderr));
    let inspected = json(&world.must(&["snapshot", "inspect", &path, "-o", "json"]));
    assert_eq!(inspected, saved);
    assert_eq!((&saved["queues"], &saved["authority"]), (&1.into(), &true.into()));
    // The backup contains its own audit entry, which is checked again after the restore.
    let before = acts(&world);
    let taken = ("snapshot save".to_owned(), Some(reason.to_owned()));
    assert_eq!(before.last(), Some(&taken), "{before:?}");
    let erased = world.data("erased.txt").display().to_string();
    world.must(&["customer", "erase", ERASED, "--yes", "--erased", &erased]);

    assert_eq!(open_to_others(&world.data("kyiv")), [""; 0]);
    world.kill("kyiv");
    std::fs::remove_dir_all(world.data("kyiv")).expect("gone");
    let listen = address();
    let data = world.data("odesa");
    let data = data.to_str().expect("UTF-8").to_owned();
    let restore = |secret: &str| {
        ["snapshot", "restore", &path, "--site", "odesa", "--listen", &listen, "--data", &data]
            .into_iter()
            .chain(["--profile", "metro", "--passphrase-file", secret, "--erased", &erased])
            .map(str::to_owned)
            .collect::<Vec<_>>()
    };
    let run = |world: &World, args: Vec<String>| {
        world.operator(&args.iter().map(String::as_str).collect::<Vec<_>>())
    };
    std::fs::write(world.data("wrong"), "another passphrase").expect("written");
    let wrong = run(&world, restore(world.data("wrong").to_str().expect("UTF-8")));
    assert_eq!(wrong.status.code(), Some(1));
    assert!(text(&wrong.stderr).contains("E-PASSPHRASE-WRONG"), "{}", text(&wrong.stderr));
    assert!(!world.data("odesa").exists());
    ok(run(&world, restore(&secret)));

    // The operator's identity, stored elsewhere, is still valid.
    world.start(&["run"], "odesa");
    world.endpoint = Some(listen.clone());
    let alone = world.until("it leads alone", |status| status["leader"] == 1_002);
    assert_eq!((voters(&alone), &alone["nodes"][0]["site"]), (vec![1_002], &"odesa".into()));
    assert!(world.must(&["queue", "list", "-o", "json"]).contains("billing"));
    let after = acts(&world);
    assert_eq!(after[..before.len()], before);
    assert_eq!(after.get(before.len()).map(|(act, _)| act.as_str()), Some("recover"));
    let contacts = |customer| {
        let known = json(&world.must(&["customer", "export", customer]));
        known["contacts"].as_array().expect("a list").len()
    };
    assert_eq!([ERASED, OTHER].map(contacts), [0, 1]);
    let customers = |list: &str| {
        let list: ErasedList = list.parse().expect("a list");
        (list.key, list.customers.into_keys().collect::<Vec<_>>())
    };
    let listed = customers(&std::fs::read_to_string(&erased).expect("a list"));
    assert_eq!(listed.1.len(), 1);
    let again = world.must(&["customer", "erased"]);
    assert_eq!(customers(&again), listed, "the list is kept for the next restore");
    world.join("lviv", "lviv");
    let two =
        world.until("two", |status| status["nodes"].as_array().is_some_and(|all| all.len() == 2));
    assert_eq!(two["nodes"][1]["id"], 1_003);
    the_city_that_had_all_voters_burns_down_and_the_other_gets_a_new_authority(world);
}

/// Recovers at lviv with a new CA after odesa, which had all the voters, is destroyed.
fn the_city_that_had_all_voters_burns_down_and_the_other_gets_a_new_authority(mut world: World) {
    let two = world.until("the second city has everything", |status| {
        let node = &status["nodes"][1];
        node["state"] == "following"
            && node["lag"] == 0
            && node["records_missing_from_ms"].is_null()
    });
    world.endpoint = Some(two["nodes"][1]["address"].as_str().expect("a valid address").to_owned());
    world.kill("odesa");
    std::fs::remove_dir_all(world.data("odesa")).expect("gone");
    world.kill("lviv");

    let plan = ok(world.node(&["recover"], "lviv"));
    assert!(plan.contains("NO CA KEY") && plan.contains("--new-authority"), "{plan}");
    ok(world.node(&["recover", "--yes", "--reason", "odesa burnt down"], "lviv"));
    world.start(&["run"], "lviv");
    world.until("it leads alone", |status| status["leader"] == 1_003);
    let file = world.data("all.qc");
    let file = file.to_str().expect("UTF-8").to_owned();
    world.must(&["snapshot", "save", &file, "--without-authority"]);
    world.kill("lviv");

    let listen = address();
    let restore = ["restore", &file, "--new-authority", "--site", "lviv", "--listen", &listen];
    let unsaid = world.node(&restore, "anew");
    assert_eq!(unsaid.status.code(), Some(2));
    assert!(text(&unsaid.stderr).contains("--profile <city|metro|wan>"), "{unsaid:?}");
    ok(world.node(&[&restore[..], &["--profile", "metro"]].concat(), "anew"));
    world.start(&["run"], "anew");
    (world.identity, world.endpoint) = (world.data("anew/operator.identity"), None);
    world.until("it leads", |status| status["leader"].is_u64());
    assert!(world.must(&["queue", "list", "-o", "json"]).contains("billing"));
    world.join("odesa", "odesa");
    world.until("others join", |status| status["nodes"][1]["state"] == "following");
}

#[test]
fn backup_to_closed_standard_output_fails() {
    let _turn = Turn::quiet();
    let world = World::found("closed-output");
    let save = |redirection: &str| {
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("exec \"$@\" {redirection}"), "sh"]);
        shell.arg(env!("CARGO_BIN_EXE_quorumcall")).arg("--identity").arg(&world.identity);
        shell
            .args(["snapshot", "save", "-", "--without-authority"])
            .output()
            .expect("the process starts")
    };
    let closed = save(">&-");
    assert!(!closed.status.success() && text(&closed.stderr).contains("E-OUTPUT"), "{closed:?}");
    ok(save(">/dev/null"));
}
