//! Disaster recovery as the guide describes it: real nodes lose their disks, and the cluster is
//! recovered from a surviving disk or a backup.

use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Instant;

use proto::erased::ErasedList;
use test_support::{ClusterPermit, quorumcall_binary};

use crate::backups::{apply, bootstrap, create_contacts};
use crate::world::{
    TEST_TIMEOUT, World, expect_success, json, reserve_address, text, voters, with_long_timeout,
};

const SECRET: &str = "correct horse battery staple";
/// Configuration that enables island mode.
const ISLAND_CONFIG: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"
island = "10s"

[[site]]
id = "lviv"
name = "Lviv"
island = "10s"
"#;

/// Polls until `condition` returns `true`. Panics with `description` on timeout.
fn wait_until(description: &str, condition: impl Fn() -> bool) {
    let started = Instant::now();
    while !condition() {
        assert!(started.elapsed() < TEST_TIMEOUT, "timed out: {description}");
        test_support::back_off(started);
    }
}

/// Starts island mode at the site that the operator is connected to.
fn start_island(world: &World) {
    let begin = ["node", "island", "begin", "--yes", "--reason", "nobody else is there"];
    wait_until("it serves its own callers", || world.run_as_operator(&begin).status.success());
}

/// Returns the command and reason of each audit entry.
fn audit_entries(world: &World) -> Vec<(String, Option<String>)> {
    let audit_log = json(&world.must_run(&["audit", "list", "-o", "json"]));
    let entries = audit_log["acts"].as_array().expect("acts").iter();
    let word = |entry: &serde_json::Value| entry["command"].as_str().expect("a word").to_owned();
    entries.map(|entry| (word(entry), entry["reason"].as_str().map(str::to_owned))).collect()
}

#[test]
fn cluster_recovers_from_permanent_quorum_loss() {
    let _turn = ClusterPermit::acquire_idle();
    let mut world = bootstrap("recovery");
    world.join("lviv", "lviv");
    world.wait_for_status("two", |status| {
        status["nodes"].as_array().is_some_and(|all| all.len() == 2)
    });
    world.join("dnipro", "dnipro");
    let three = world.wait_for_status("three vote", |status| voters(status) == [1, 2, 3]);
    apply(&world, ISLAND_CONFIG);
    let open = world.join_token("odesa", "voter");
    world.wait_for_status("the others have all of that", |status| {
        (0..3_usize).all(|node| status["nodes"][node]["lag"] == 0)
    });
    let before = audit_entries(&world);

    // `check` rejects a running node.
    let running = world.run_node_command(&["check"], "kyiv");
    assert_eq!(running.status.code(), Some(3), "{}", text(&running.stderr));
    assert!(text(&running.stderr).contains("E-LOG-IN-USE"));

    // One machine is destroyed; another merely stops but is presumed lost. Both surviving sites
    // have run as islands for a while.
    for site in ["lviv", "dnipro"] {
        world.kill(site);
    }
    start_island(&world);
    world.kill("kyiv");
    world.start(&["run"], "lviv");
    world.endpoint =
        Some(three["nodes"][1]["address"].as_str().expect("a valid address").to_owned());
    start_island(&world);
    world.endpoint = None;
    world.kill("lviv");
    std::fs::remove_dir_all(world.data_path("dnipro")).expect("gone");

    let checked = json(&expect_success(world.run_node_command(&["check", "-o", "json"], "kyiv")));
    assert_eq!(
        (&checked["node"], checked["findings"].as_array().map(Vec::len)),
        (&1.into(), Some(0))
    );
    // The survivors together form a quorum, so recovery is rejected.
    let lviv = world.data_path("lviv");
    let lviv = lviv.to_str().expect("UTF-8");
    let with_quorum = world.run_node_command(&["recover", "--survivor", lviv], "kyiv");
    assert_eq!(with_quorum.status.code(), Some(1));
    assert!(
        text(&with_quorum.stderr).contains("E-RECOVER-QUORUM"),
        "{}",
        text(&with_quorum.stderr)
    );

    let plan = expect_success(world.run_node_command(&["recover"], "kyiv"));
    for expected in [
        "removed: node 2 at lviv",
        "removed: node 3",
        "nothing was changed",
        "two \
         clusters",
    ] {
        assert!(plan.contains(expected), "{expected}: {plan}");
    }
    let plan = expect_success(world.run_node_command(&["recover", "--lang", "uk"], "kyiv"));
    assert!(
        plan.contains("\n  прибрано: вузол 2 у lviv (") && plan.contains("нічого не змінено"),
        "{plan}"
    );
    let again = json(&expect_success(world.run_node_command(&["check", "-o", "json"], "kyiv")));
    assert_eq!(again, checked, "nothing was changed");
    let why = "two cities burnt down";
    let without_reason = world.run_node_command(&["recover", "--yes"], "kyiv");
    assert_eq!(without_reason.status.code(), Some(2));
    expect_success(world.run_node_command(&["recover", "--yes", "--reason", why], "kyiv"));
    expect_success(world.run_node_command(&["check"], "kyiv"));

    world.start(&["run"], "kyiv");
    let sole_leader = world.wait_for_status("it leads alone", |status| status["leader"] == 1);
    assert_eq!(voters(&sole_leader), [1]);
    assert!(world.must_run(&["queue", "list", "-o", "json"]).contains("billing"));
    let after = audit_entries(&world);
    assert_eq!(after[..before.len()], before, "the earlier audit log is preserved");
    // The first entry of the new epoch. A clock adjustment may follow it.
    assert_eq!(after.get(before.len()), Some(&("recover".to_owned(), Some(why.to_owned()))));
    let end = ["node", "island", "end", "--yes", "--reason", "the cluster is there again"];
    wait_until("the island ends", || world.run_as_operator(&end).status.success());

    // The old join token is revoked, and the old member is rejected.
    let refused = ["join", "--token", &open, "--listen", &reserve_address()];
    let refused = world.run_node_command(&refused, "odesa");
    assert!(text(&refused.stderr).contains("token-revoked"), "{}", text(&refused.stderr));
    // A site's island data is merged when its machine rejoins as a new node.
    std::fs::create_dir(world.data_path("lviv-2")).expect("a folder");
    std::fs::rename(world.data_path("lviv/island"), world.data_path("lviv-2/island"))
        .expect("moved");
    world.start(&["run"], "lviv");

    world.join("lviv", "lviv-2");
    world.wait_for_status("two", |status| {
        status["nodes"].as_array().is_some_and(|all| all.len() == 2)
    });
    world.join("dnipro", "dnipro-2");
    let three = world.wait_for_status("three vote", |status| voters(status).len() == 3);
    assert_eq!(voters(&three), [1, 1_004, 1_005], "node IDs are not reused");
    assert_eq!(three["survival"]["automatic"], true);
    let started =
        || audit_entries(&world).iter().filter(|(entry, _)| entry == "node island begin").count();
    wait_until("both have handed back what they did alone", || started() == 2);
    let old = world.nodes.iter_mut().find(|(name, _)| name == "lviv").expect("started");
    assert!(
        old.1.try_wait().expect("the test owns the resource").is_none(),
        "the old node is rejected and keeps waiting"
    );

    let has_replaced_files = || {
        let mut entries = std::fs::read_dir(world.data_path("kyiv")).expect("readable").flatten();
        entries.any(|entry| entry.file_name().to_string_lossy().starts_with("before-recovery-"))
    };
    assert!(has_replaced_files());
    let erase = ["customer", "erase", "+380441234567", "--yes"];
    wait_until("the customer is erased", || world.run_as_operator(&erase).status.success());
    wait_until("the erasure deletes the replaced files", || !has_replaced_files());
}

/// Returns the files and directories under `path` whose permissions let other users access them.
fn paths_accessible_to_others(path: &Path) -> Vec<String> {
    let Ok(found) = path.symlink_metadata() else { return Vec::new() };
    let mut open = Vec::new();
    // The test itself created `lost+found`.
    if found.permissions().mode() & 0o007 != 0 && !path.ends_with("lost+found") {
        open.push(path.display().to_string());
    }
    let below = std::fs::read_dir(path).into_iter().flatten().flatten();
    open.extend(below.flat_map(|entry| paths_accessible_to_others(&entry.path())));
    open
}

#[test]
fn backup_restores_cluster_without_customers_erased_since() {
    const ERASED: &str = "+380441234567";
    const OTHER: &str = "+380447654321";

    let _turn = ClusterPermit::acquire_idle();
    let mut world = bootstrap("backup");
    create_contacts(&world, [ERASED, OTHER]);
    let secret = world.data_path("secret");
    std::fs::write(&secret, format!("{SECRET}\n")).expect("written");
    let (file, secret) = (world.data_path("backup.qc"), secret.to_str().expect("UTF-8").to_owned());
    let path = file.to_str().expect("UTF-8").to_owned();
    let save = ["snapshot", "save", &path, "--passphrase-file", &secret, "-o", "json"];
    let reason = "before the move";
    let save: Vec<_> = save.into_iter().chain(["--reason", reason]).collect();

    // Saving a backup requires the admin role.
    let petro = world.data_path("petro.identity");
    let endpoint = json(&world.must_run(&["node", "list", "-o", "json"]));
    let endpoint = endpoint["nodes"][0]["address"].as_str().expect("a valid address").to_owned();
    let ca = world.data_path("kyiv/authority.pem");
    let mut issue = Command::new(quorumcall_binary());
    issue.args(["node", "issue"]).arg("--authority").arg(ca).args(["--principal", "petro"]);
    expect_success(
        issue
            .arg("--endpoint")
            .arg(endpoint)
            .arg("--out")
            .arg(&petro)
            .output()
            .expect("the process starts"),
    );
    let own = std::mem::replace(&mut world.identity, petro);
    let denied = world.run_as_operator(&save);
    world.identity = own;
    assert_eq!(denied.status.code(), Some(5), "{}", text(&denied.stderr));
    assert!(!file.exists() && !world.data_path(".backup.qc.quorumcall-part").exists());

    // Events that cannot be written to disk exist only in the log, which a backup would truncate.
    let plain = world.data_path("plain.qc");
    let plain = plain.to_str().expect("UTF-8").to_owned();
    let events = world.data_path("kyiv/events");
    std::fs::write(&events, "in the way").expect("no event files exist yet");
    let refused = world.run_as_operator(&["snapshot", "save", &plain, "--without-authority"]);
    std::fs::remove_file(&events).expect("the entry exists");
    let stderr = text(&refused.stderr);
    assert!(
        stderr.contains("E-UNAVAILABLE") && stderr.contains("check its events directory"),
        "{stderr}"
    );

    // Without a passphrase, the recovery key encrypts the backup and seals the CA key.
    let by_key = json(&world.must_run(&["snapshot", "save", &plain, "-o", "json"]));
    assert_eq!((&by_key["authority"], &by_key["encrypted"]), (&true.into(), &true.into()));
    // An unattended clear-text backup omits the CA key, with a warning.
    let clear_text = ["snapshot", "save", &plain, "--clear-text", "--force", "-o", "json"];
    let unsealed = world.run_as_operator(&with_long_timeout(&clear_text));
    let stderr = text(&unsealed.stderr).to_owned();
    assert!(stderr.contains("QUORUMCALL_PASSPHRASE_FILE"), "{stderr}");
    assert_eq!(json(&expect_success(unsealed))["authority"], false);
    let mut by_environment = Command::new(quorumcall_binary());
    by_environment.env("QUORUMCALL_IDENTITY", world.data_path("operator.identity"));
    by_environment.env("QUORUMCALL_PASSPHRASE_FILE", &secret).stdin(Stdio::null());
    by_environment.args(with_long_timeout(&["snapshot", "save", &plain, "--force", "-o", "json"]));
    let sealed = json(&expect_success(by_environment.output().expect("the process starts")));
    assert_eq!((&sealed["authority"], &sealed["encrypted"]), (&true.into(), &true.into()));
    let bytes = std::fs::read(&plain).expect("a file");
    assert!(!bytes.windows(OTHER.len()).any(|part| part == OTHER.as_bytes()));
    let inspect = ["snapshot", "inspect", &plain, "--passphrase-file", &secret, "-o", "json"];
    assert_eq!(json(&world.must_run(&inspect)), sealed);

    let saved = json(&world.must_run(&save));
    let again = world.run_as_operator(&save);
    assert!(text(&again.stderr).contains("E-FILE-EXISTS"), "{}", text(&again.stderr));
    let inspect = ["snapshot", "inspect", &path, "--passphrase-file", &secret, "-o", "json"];
    assert_eq!(json(&world.must_run(&inspect)), saved);
    assert_eq!((&saved["queues"], &saved["authority"]), (&1.into(), &true.into()));
    // The backup contains its own audit entry, which is checked again after the restore.
    let mut before = audit_entries(&world);
    // The verification follows the backup, and so is not in it.
    assert_eq!(before.pop(), Some(("snapshot verify".to_owned(), Some(reason.to_owned()))));
    let taken = ("snapshot save".to_owned(), Some(reason.to_owned()));
    assert_eq!(before.last(), Some(&taken), "{before:?}");
    let erased = world.data_path("erased.txt").display().to_string();
    world.must_run(&["customer", "erase", ERASED, "--yes", "--erased", &erased, "--clear-text"]);

    assert_eq!(paths_accessible_to_others(&world.data_path("kyiv")), [""; 0]);
    world.kill("kyiv");
    let listen = reserve_address();
    let data = world.data_path("odesa");
    let data = data.to_str().expect("UTF-8").to_owned();
    let restore = |secret: &str| {
        ["snapshot", "restore", &path, "--site", "odesa", "--listen", &listen, "--data", &data]
            .into_iter()
            .chain(["--profile", "metro", "--passphrase-file", secret, "--erased", &erased])
            .map(str::to_owned)
            .collect::<Vec<_>>()
    };
    let run = |world: &World, args: Vec<String>| {
        world.run_as_operator(&args.iter().map(String::as_str).collect::<Vec<_>>())
    };
    std::fs::write(world.data_path("wrong"), "another passphrase").expect("written");
    let rejected = run(&world, restore(world.data_path("wrong").to_str().expect("UTF-8")));
    assert_eq!(rejected.status.code(), Some(1));
    assert!(text(&rejected.stderr).contains("E-PASSPHRASE-WRONG"), "{}", text(&rejected.stderr));
    assert!(!world.data_path("odesa").exists());
    let printed = expect_success(run(&world, restore(&secret)));
    assert!(printed.contains("NO SITE odesa, only kyiv"), "{printed}");

    // The operator's identity, stored elsewhere, is still valid.
    world.start(&["run"], "odesa");
    world.endpoint = Some(listen.clone());
    let sole_leader = world.wait_for_status("it leads alone", |status| status["leader"] == 1_002);
    assert_eq!(
        (voters(&sole_leader), &sole_leader["nodes"][0]["site"]),
        (vec![1_002], &"odesa".into())
    );
    assert!(world.must_run(&["queue", "list", "-o", "json"]).contains("billing"));
    let after = audit_entries(&world);
    assert_eq!(after[..before.len()], before);
    assert_eq!(after.get(before.len()).map(|(entry, _)| entry.as_str()), Some("recover"));
    let contacts = |customer| {
        let exported = json(&world.must_run(&["customer", "export", customer]));
        exported["contacts"].as_array().expect("a list").len()
    };
    assert_eq!([ERASED, OTHER].map(contacts), [0, 1]);
    let customers = |list: &str| {
        let list: ErasedList = list.parse().expect("a list");
        (list.key, list.customers.into_keys().collect::<Vec<_>>())
    };
    let listed = customers(&std::fs::read_to_string(&erased).expect("a list"));
    assert_eq!(listed.1.len(), 4, "one for each form of the number");
    let again = world.must_run(&["customer", "erased", "--clear-text"]);
    assert_eq!(customers(&again), listed, "the list is kept for the next restore");
    // The old node does not know the restored node's address.
    world.start(&["run"], "kyiv");
    wait_until("the old node is noticed", || {
        world.must_run(&["alarm", "list"]).contains("old-nodes")
    });
    world.kill("kyiv");
    world.join("lviv", "lviv");
    let two = world.wait_for_status("two", |status| {
        status["nodes"].as_array().is_some_and(|all| all.len() == 2)
    });
    assert_eq!(two["nodes"][1]["id"], 1_003);
    recovers_with_new_ca_after_losing_all_voters(world);
}

/// Checks that the cluster can be recovered at a surviving site, with a new CA, after the site that
/// had all the voters is destroyed.
fn recovers_with_new_ca_after_losing_all_voters(mut world: World) {
    let two = world.wait_for_status("the second city has everything", |status| {
        let node = &status["nodes"][1];
        node["state"] == "following"
            && node["lag"] == 0
            && node["records_missing_from_ms"].is_null()
    });
    world.endpoint = Some(two["nodes"][1]["address"].as_str().expect("a valid address").to_owned());
    let ca_key = world.data_path("lviv/authority.pem");
    wait_until("the second site has the CA key", || ca_key.exists());
    world.kill("odesa");
    std::fs::remove_dir_all(world.data_path("odesa")).expect("gone");
    world.kill("lviv");
    std::fs::remove_file(ca_key).expect("the key is lost too");

    let plan = expect_success(world.run_node_command(&["recover"], "lviv"));
    assert!(plan.contains("NO CA KEY") && plan.contains("--new-authority"), "{plan}");
    expect_success(
        world.run_node_command(&["recover", "--yes", "--reason", "odesa burnt down"], "lviv"),
    );
    world.start(&["run"], "lviv");
    world.wait_for_status("it leads alone", |status| status["leader"] == 1_003);
    let file = world.data_path("all.qc");
    let file = file.to_str().expect("UTF-8").to_owned();
    world.must_run(&["snapshot", "save", &file, "--without-authority", "--clear-text"]);
    world.kill("lviv");

    let listen = reserve_address();
    let restore = ["restore", &file, "--new-authority", "--site", "lviv", "--listen", &listen];
    let unsaid = world.run_node_command(&restore, "anew");
    assert_eq!(unsaid.status.code(), Some(2));
    assert!(text(&unsaid.stderr).contains("--erased /dev/null"), "{unsaid:?}");
    let accepting = [&restore[..], &["--erased", "/dev/null"]].concat();
    expect_success(world.run_node_command(&accepting, "anew"));
    world.start(&["run"], "anew");
    (world.identity, world.endpoint) = (world.data_path("anew/operator.identity"), None);
    world.wait_for_status("it leads", |status| status["leader"].is_u64());
    assert!(world.must_run(&["queue", "list", "-o", "json"]).contains("billing"));
    world.join("odesa", "odesa");
    world.wait_for_status("others join", |status| status["nodes"][1]["state"] == "following");
}

#[test]
fn backup_to_closed_standard_output_fails() {
    let _turn = ClusterPermit::acquire_idle();
    let world = World::bootstrap_single("closed-output");
    let save = |redirection: &str| {
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("exec \"$@\" {redirection}"), "sh"]);
        shell.arg(quorumcall_binary()).arg("--identity").arg(&world.identity);
        shell
            .args(["snapshot", "save", "-", "--without-authority"])
            .output()
            .expect("the process starts")
    };
    let closed = save(">&-");
    assert!(!closed.status.success() && text(&closed.stderr).contains("E-OUTPUT"), "{closed:?}");
    expect_success(save(">/dev/null"));
}
