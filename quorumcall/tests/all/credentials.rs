//! Renewal, expiry and reloading of certificates, with real nodes and gateways.

use std::fs;
use std::path::Path;
use std::process::Command;

use acd::ids::NodeId;
use client::Identity;
use node::environment::{SystemClock, WallClock};
use node::identity::{CertificateAuthority, Validity};
use rustix::process::{Signal, kill_process};
use serde_json::Value;
use test_support::{ClusterPermit, principal, quorumcall_binary};

use crate::http::Gateway;
use crate::world::wait_until;
use crate::world::{World, json, reserve_address, text};

const DAY_MS: u64 = 86_400_000;
const CENTRE: &str = r#"
[[principal]]
id = "web"
roles = ["gateway"]
[[principal]]
id = "crm"
roles = ["viewer"]
"#;

fn path(world: &World, name: &str) -> String {
    world.data_path(name).display().to_string()
}

/// Starts a cluster whose gateway certificate expires tomorrow.
fn start_cluster_with_expiring_certificate(name: &str) -> World {
    let world = World::bootstrap_single(name);
    fs::write(world.data_path("centre.toml"), CENTRE).unwrap();
    world.must_run(&["apply", "-f", &path(&world, "centre.toml"), "--yes"]);
    let identity = path(&world, "gateway.identity");
    world.must_run(&["identity", "issue", "web", "--days", "1", "--out", &identity]);
    world
}

fn alarm_text<'a>(status: &'a Value, id: &str) -> Option<&'a str> {
    let alarms = status["alarms"].as_array()?;
    alarms.iter().find(|alarm| alarm["id"] == id)?["text"].as_str()
}

fn alarms(world: &World) -> Value {
    json(text(&world.run_as_operator(&["alarm", "list", "-o", "json"]).stdout))
}

/// Writes an HTTPS certificate that expired on 2020-03-01, and returns its settings for `[http]`.
fn write_expired_https_certificate(world: &World) -> &'static str {
    let key = rcgen::KeyPair::generate().unwrap();
    let mut https = rcgen::CertificateParams::new(["desk.example".to_owned()]).unwrap();
    https.not_after = rcgen::date_time_ymd(2020, 3, 1);
    fs::write(world.data_path("https.pem"), https.self_signed(&key).unwrap().pem()).unwrap();
    fs::write(world.data_path("https.key"), key.serialize_pem()).unwrap();
    "certificate = \"https.pem\"\nkey = \"https.key\"\n"
}

#[test]
fn gateway_renews_and_revocation_covers_the_renewal_and_sighup_loads_a_new_identity() {
    let _turn = ClusterPermit::acquire_idle();
    let mut world = start_cluster_with_expiring_certificate("renewal");
    let (file, operator) = (world.data_path("gateway.identity"), world.identity.clone());
    let original = fs::read_to_string(&file).unwrap();
    let key = world.must_run(&["identity", "key", "add", "crm", "--name", "crm"]);
    wait_until("the alarm", || alarm_text(&alarms(&world), "certificate-expires:web").is_some());

    let gateway = Gateway::serve(&world, "kyiv", &reserve_address(), "");
    let renewal = world.data_path("gateway.identity.renewed");
    wait_until("the renewal", || renewal.exists());
    wait_until("no alarm", || alarm_text(&alarms(&world), "certificate-expires:web").is_none());
    let identity = Identity::load(&file).unwrap();
    identity.load_renewal();
    assert!(identity.expires_ms() > Some(SystemClock.now_ms() + 360 * DAY_MS));
    assert!(world.must_run(&["audit", "list"]).contains("identity renew"));

    // A copy of the identity with the renewed certificate in place of the original one.
    let (start, end) = ("-----BEGIN CERTIFICATE-----", "-----END CERTIFICATE-----\n");
    let (head, tail) = (original.split_once(start).unwrap().0, original.split_once(end).unwrap().1);
    let copy = world.data_path("copy.identity");
    fs::copy(&file, &copy).unwrap();
    fs::write(&copy, format!("{head}{}{tail}", fs::read_to_string(&renewal).unwrap())).unwrap();
    world.identity.clone_from(&copy);
    world.must_run(&["queue", "list"]);
    world.identity = operator;

    let out = path(&world, "gateway.identity");
    world.must_run(&["identity", "issue", "web", "--out", &out, "--replace"]);
    kill_process(gateway.pid(), Signal::HUP).unwrap();
    let log = world.data_path(&format!("gateway-{}.err", gateway.address.replace(':', "-")));
    wait_until("the reload", || {
        fs::read_to_string(&log).unwrap().contains("certificates reloaded")
    });
    let serial = format!("{:032x}", identity.serial.unwrap());
    world
        .must_run(&["identity", "revoke", "web", "--serial", &serial, "--yes", "--reason", "lost"]);
    let operator = std::mem::replace(&mut world.identity, copy);
    let rejected = world.run_as_operator(&["queue", "list"]);
    assert!(text(&rejected.stderr).contains("revoked"), "{rejected:?}");
    world.identity = operator;

    // The revocation has closed the gateway's connections. Its existing channels reconnect with the
    // new identity.
    wait_until("the gateway uses its new identity", || {
        gateway.request(key.trim(), "GET /v1/queues", "", "").status == 200
    });
}

#[test]
fn alarms_cover_every_credential_and_give_the_offline_command() {
    let _turn = ClusterPermit::acquire_idle();
    let mut world = start_cluster_with_expiring_certificate("expiry-alarms");
    world.must_run(&["identity", "key", "add", "crm", "--name", "crm", "--days", "1"]);
    world.kill("kyiv");
    fs::rename(world.data_path("kyiv/authority.pem"), world.data_path("ca.pem")).unwrap();
    world.start(&["run"], "kyiv");
    world.wait_for_status("a leader", |status| status["leader"] == 1);

    let _gateway =
        Gateway::serve(&world, "kyiv", &reserve_address(), write_expired_https_certificate(&world));

    for (id, expected) in [
        ("certificate-expires:web", "quorumcall node issue --authority ca.pem --principal web"),
        ("api-key-expires:crm", "the API key of crm expires on"),
        ("https-certificate-expires:web", "expired on 2020-03-01"),
    ] {
        wait_until(id, || alarm_text(&alarms(&world), id).is_some_and(|t| t.contains(expected)));
    }
    assert!(!world.data_path("gateway.identity.renewed").exists());
}

#[test]
fn https_certificate_of_a_viewer_only_gateway_raises_an_alarm() {
    let _turn = ClusterPermit::acquire_idle();
    let world = start_cluster_with_expiring_certificate("viewer-https");
    let identity = path(&world, "gateway.identity");
    fs::remove_file(&identity).unwrap();
    world.must_run(&["identity", "issue", "crm", "--out", &identity]);
    let _gateway =
        Gateway::serve(&world, "kyiv", &reserve_address(), write_expired_https_certificate(&world));
    wait_until("the alarm", || {
        alarm_text(&alarms(&world), "https-certificate-expires:crm")
            .is_some_and(|text| text.contains("expired on 2020-03-01"))
    });
}

#[test]
fn expired_identity_is_reported_as_expired() {
    let dir = tempfile::tempdir().unwrap();
    let (rng, cluster) = (&mut rand::rng(), node::identity::ClusterId(7));
    let ca = CertificateAuthority::create(cluster, Validity::long_lived(0), rng).unwrap();
    let validity = Validity { not_before_ms: 0, not_after_ms: 31 * DAY_MS };
    let identity = ca.issue_to(&principal("web"), validity, rng).unwrap();
    identity.save_with_endpoints(&dir.path().join("web.identity"), &[reserve_address()]).unwrap();
    let config = format!(
        "identity = \"web.identity\"\nsite = \"kyiv\"\n[http]\nlisten = \"{}\"\n",
        reserve_address()
    );
    fs::write(dir.path().join("gateway.toml"), config).unwrap();
    for args in [&["--identity", "web.identity", "queue", "list"][..], &["gateway", "run"]] {
        let mut command = Command::new(quorumcall_binary());
        let output = command.args(args).current_dir(dir.path()).output().unwrap();
        let error = text(&output.stderr);
        assert!(error.contains("E-CERTIFICATE-DATE") && error.contains("1970-02-01"), "{error}");
    }
}

#[test]
fn sighup_reloads_the_node_certificate_and_reopens_its_log() {
    let _turn = ClusterPermit::acquire_idle();
    let world = World::bootstrap_single("sighup");
    let (identity, log) = (world.data_path("kyiv/node.identity"), world.data_path("kyiv.err"));
    let logged = |log: &Path, line| fs::read_to_string(log).is_ok_and(|log| log.contains(line));
    fs::write(&identity, "damaged").unwrap();
    world.signal("kyiv", Signal::HUP);
    wait_until("the failure is logged", || logged(&log, "certificate reload failed"));

    let ca = CertificateAuthority::load(&world.data_path("kyiv/authority.pem")).unwrap();
    let validity = Validity::long_lived(SystemClock.now_ms() / 1_000 * 1_000);
    ca.issue_to_node(NodeId(1), validity, &mut rand::rng()).unwrap().save(&identity).unwrap();
    let p256 = ca.issue_p256_to_node(NodeId(1), validity, &mut rand::rng()).unwrap();
    p256.save(&world.data_path("kyiv/node-p256.identity")).unwrap();
    fs::rename(&log, world.data_path("kyiv.err.1")).unwrap();
    world.signal("kyiv", Signal::HUP);
    world.wait_for_status("the new certificate is in use", |status| {
        status["nodes"][0]["certificate_until_ms"] == validity.not_after_ms
    });
    if cfg!(target_os = "linux") {
        wait_until("the log is reopened", || log.exists());
    }
}
