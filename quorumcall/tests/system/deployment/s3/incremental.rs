//! Incremental backups.

use std::collections::BTreeSet;

use super::*;

const ERASED: &str = "+380441234567";
const OTHER: &str = "+380447654321";

impl Fixture {
    fn save_incremental(&self, keep: &str) -> Value {
        self.run(&["save", URL, "--incremental", "--keep", keep])
    }

    /// Returns the URLs of the objects that the backups share.
    fn objects(&self) -> BTreeSet<String> {
        let listing = String::from_utf8(self.storage.request("GET", "", "").unwrap()).unwrap();
        let keys = listing.split("<Key>").skip(1).filter_map(|rest| rest.split('<').next());
        let keys = keys.filter(|key| key.contains(".objects/") && !key.ends_with('/'));
        keys.map(|key| format!("s3://backups/{key}")).collect()
    }

    /// Imports a do-not-call list, which becomes an asset that is much larger than the state.
    fn add_asset(&self) {
        let numbers = (0..20_000).map(|step| format!("+38067{:07}\n", step * 487));
        let file = self.world.data_path("registry.csv");
        fs::write(&file, numbers.collect::<String>()).unwrap();
        self.world.must_run(&["dnc", "import", "registry", file.to_str().unwrap(), "--yes"]);
    }
}

fn uploaded(summary: &Value) -> u64 {
    summary["uploaded_bytes"].as_u64().unwrap()
}

#[test]
fn second_backup_uploads_only_changes_and_restores_alone() {
    let _permit = ClusterPermit::acquire_idle();
    let mut it = Fixture::start("s3-incremental");
    create_contacts(&it.world, [ERASED, OTHER]);
    it.add_asset();
    let single = it.save("3");
    let first = it.save_incremental("3");
    let original = it.objects();
    let second = it.save_incremental("3");
    assert!(uploaded(&second) < uploaded(&first) / 4, "{first} {second}");
    let [before, after] = [&first, &second].map(|summary| summary["segments"].as_u64().unwrap());
    assert_eq!(it.objects().difference(&original).count() as u64, after - before);
    let urls = [&second, &first].map(|summary| summary["file"].as_str().unwrap());
    assert_eq!(it.urls(), [urls[0], urls[1], single.as_str()]);
    assert_eq!(it.run(&["inspect", urls[1]])["state_hash"], first["state_hash"]);

    // The record file with the customer leaves the bucket with the last backup that has it.
    it.world.must_run(&["customer", "erase", ERASED, "--yes"]);
    let started = std::time::Instant::now();
    while original.is_subset(&it.objects()) {
        assert!(started.elapsed() < TEST_TIMEOUT, "no record file was replaced");
        it.save_incremental("1");
    }
    assert!(!original.is_disjoint(&it.objects()));
    assert_eq!(it.urls().len(), 1);
    let checked = it.run(&["check", URL]);
    assert_eq!(it.last_restore_check()["index"], checked["index"]);
    assert_eq!(fs::read_dir(it.world.data_path("tmp")).unwrap().count(), 0);

    it.world.kill("kyiv");
    let (listen, data) = (reserve_address(), it.world.data_path("odesa"));
    let restore = ["restore", URL, "--site", "odesa", "--listen", &listen, "--profile", "wan"];
    expect_success(it.snapshot(&restore).arg("--data").arg(&data).output().unwrap());
    fs::remove_file(&it.world.identity).unwrap();
    let mut issue = Command::new(quorumcall_binary());
    issue.args(["node", "issue", "--principal", "operator", "--endpoint", &listen]);
    issue.arg("--authority").arg(data.join("authority.pem")).arg("--out").arg(&it.world.identity);
    expect_success(issue.output().unwrap());
    it.world.start(&["run"], "odesa");
    it.world.wait_for_status("the restored node leads", |status| status["leader"].is_u64());
    let contacts = it.world.must_run(&["report", "contacts", "-o", "json"]);
    assert!(contacts.contains(OTHER) && !contacts.contains(ERASED), "{contacts}");
    let listed = it.world.must_run(&["dnc", "check", "+380670000487", "-o", "json"]);
    assert_eq!(json(&listed)["listed"], true);
}

#[test]
fn damage_is_repaired_and_an_earlier_passphrase_keeps_its_objects() {
    let _permit = ClusterPermit::acquire_idle();
    let it = Fixture::start("s3-incremental-damage");
    let first = it.save_incremental("3");
    let first = first["file"].as_str().unwrap();
    let objects = Vec::from_iter(it.objects());
    let length = it.request("GET", &objects[0], "").len();
    it.request("PUT", &objects[0], &"x".repeat(length));
    it.request("DELETE", &objects[1], "");
    assert_fails(&mut it.snapshot(&["check", URL]), "missing or damaged objects: 2");
    it.save_incremental("3");

    let next = it.world.data_path("next-passphrase");
    fs::write(&next, "the next passphrase\n").unwrap();
    let next = next.to_str().unwrap();
    it.run(&["save", URL, "--incremental", "--keep", "3", "--passphrase-file", next]);
    assert_fails(&mut it.snapshot(&["inspect", URL]), "E-PASSPHRASE");
    it.run(&["inspect", URL, "--passphrase-file", next]);
    // The second backup's uploads replace the lost objects.
    assert_eq!(it.run(&["inspect", first])["file"], first);

    it.save("1");
    assert_eq!(it.objects(), BTreeSet::new());
    assert_fails(&mut it.snapshot(&["save", "-", "--incremental"]), "only to a directory or S3");
}
