//! `quorumcall serve`: first starts, restarts, and directories or ports that it cannot use.

use std::fs::{self, Permissions};
use std::io::{BufRead, BufReader};
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt;
use std::time::{Duration, Instant};

use portable_pty::{CommandBuilder, PtyPair, PtySize, native_pty_system};
use proto::files::Output;
use rustix::process::Signal;
use serde_json::json;
use test_support::{ClusterPermit, quorumcall_binary};

use crate::common::served_site::{ServedSite, printed_link};
use crate::http::send;
use crate::web_user::PASSWORD;
use crate::world::{expect_success, json, reserve_address, wait_until};

fn is_link_accepted(site: &ServedSite, link: &str) -> bool {
    let invitation =
        link.strip_prefix(&format!("http://{}/admin/setup#welcome=", site.web)).unwrap();
    let headers = format!("Origin: http://{}\r\nContent-Type: application/json\r\n", site.web);
    // With the same password, a second request would be an idempotent retry.
    let password = format!("{PASSWORD} {}", rand::random::<u64>());
    let body = json!({ "invitation": invitation, "password": password }).to_string();
    let status = send(&site.web, "POST /seat/welcome", &headers, &body).status;
    assert!(status < 500, "{status}");
    status == 200
}

pub fn assert_fails(site: &ServedSite, flags: &[&str], cause: &str) {
    let process = site.spawn(flags);
    process.wait_for_log(cause);
    process.expect_exit(3);
}

#[test]
fn interrupted_first_starts_yield_one_configured_centre() {
    let _turn = ClusterPermit::acquire_idle();
    let site = ServedSite::new();
    for file in ["serve.toml", "node/node.toml", "gateway.identity"] {
        let _killed = site.spawn(&site.ports());
        wait_until(file, || site.path(file).exists());
    }
    let unused = printed_link(&site.start(&[])).unwrap();
    // The state after a crash between the last command and the update of the stage.
    let settings = fs::read_to_string(site.path("serve.toml")).unwrap();
    fs::write(site.path("serve.toml"), settings.replace("configured", "new")).unwrap();

    let process = site.start(&[]);
    assert!(process.log().contains("Created a contact centre"));
    let link = printed_link(&process).unwrap();
    let accepted = [&link, &link, &unused].map(|link| is_link_accepted(&site, link));
    assert_eq!(accepted, [true, false, false]);

    let exported = site.run("config export");
    assert!(exported.contains("time_zone = \"Europe/Kyiv\""));
    assert!(exported.contains("\"listener\""), "the administrator can play voicemail");
    assert!(site.run("audit list -o json").contains("quorumcall serve"));
    let owners = json(&site.run("config owner -o json"));
    assert_eq!([&owners["owners"]["queue"], &owners["owners"]["agent"]], ["web"; 2]);
    assert_fails(&site, &[], "is already running");
    process.stop();

    // A failed option is not remembered.
    assert_fails(&site, &["--web-listen", &site.node], "cannot listen");
    fs::set_permissions(site.path(""), Permissions::from_mode(0o707)).unwrap();
    let process = site.start(&[]);
    assert_eq!(site.path("").metadata().unwrap().permissions().mode() & 0o777, 0o700);
    assert_eq!(printed_link(&process), None);
    process.stop();
}

#[test]
fn restart_adopts_new_addresses_and_keeps_edits() {
    let _turn = ClusterPermit::acquire_idle();
    let mut site = ServedSite::new();
    let process = site.start(&site.ports());
    fs::write(site.home.path().join("zone.toml"), "[settings]\ntime_zone = \"Asia/Tokyo\"")
        .unwrap();
    site.run("apply -f zone.toml --yes");
    process.stop();

    (site.node, site.web) = (reserve_address(), reserve_address());
    let process = site.start(&[&site.ports()[..], &["--log", "info"]].concat());
    assert!(is_link_accepted(&site, &printed_link(&process).unwrap()));
    assert!(site.run("config export").contains("Asia/Tokyo"));
    // `systemctl reload` signals only the main process.
    process.signal(Signal::HUP);
    wait_until("both reloads", || process.log().matches("certificates reloaded").count() == 2);
    process.stop();

    let edited = fs::read_to_string(site.path("gateway.toml"))
        .unwrap()
        .replace("sample_page = true", "sample_page = false");
    fs::write(site.path("gateway.toml"), &edited).unwrap();
    assert_fails(&site, &["--web-listen", &reserve_address()], "has been edited");
    assert_fails(&site, &["--domain", "desk.example"], "has been edited");
    assert_fails(&site, &["--site", "lviv"], "created with --site main");
    assert_eq!(fs::read_to_string(site.path("gateway.toml")).unwrap(), edited);

    fs::write(site.path("node/node.toml"), "damaged").unwrap();
    assert_fails(&site, &[], "the node has exited");
    fs::remove_dir_all(site.path("node")).unwrap();
    assert_fails(&site, &[], "holds no node");
    assert!(!site.path("node").exists());
}

#[test]
fn busy_port_or_unusable_directory_creates_no_cluster() {
    let site = ServedSite::new();
    for flag in ["--listen", "--web-listen", "--chat-listen"] {
        let busy = reserve_address();
        let _listener = TcpListener::bind(&busy).unwrap();
        let mut flags = site.ports();
        flags[site.ports().iter().position(|word| *word == flag).unwrap() + 1] = &busy;
        assert_fails(&site, &flags, &format!("another address with {flag}"));
        assert!(!site.path("node").exists());
    }
    fs::write(site.home.path().join("notes"), "").unwrap();
    assert_fails(&site, &["--join", "qcj2.AAAA"], "the token is corrupt");
    assert_fails(&site, &["--data", "notes"], "a directory");
    assert_fails(&site, &["--data", "."], "contains other files");
}

#[test]
fn restored_backup_is_served_unchanged() {
    let _turn = ClusterPermit::acquire_idle();
    let site = ServedSite::new();
    let process = site.start(&[&site.ports()[..], &["--time-zone", "Asia/Tokyo"]].concat());
    let link = printed_link(&process).unwrap();
    let secret = Output::create_secret(&site.home.path().join("secret")).unwrap();
    secret.commit_with(PASSWORD.as_bytes()).unwrap();
    assert!(is_link_accepted(&site, &link));
    site.run("snapshot save all.qc --passphrase-file secret");
    process.stop();
    fs::remove_dir_all(site.path("")).unwrap();

    let node = &site.node;
    site.run(&format!(
        "snapshot restore all.qc --data new/node --site main --listen {node} --profile metro \
         --passphrase-file secret --erased /dev/null"
    ));
    let mut issue = site.command(&["node", "issue", "--principal", "admin", "--endpoint", node]);
    issue.args(["--authority", "new/node/authority.pem", "--out", "new/node/operator.identity"]);
    expect_success(issue.output().unwrap());
    let process = site.start(&[&site.ports()[2..], &["--data", "new"]].concat());
    assert_eq!(printed_link(&process), None);
    assert!(site.run("config export").contains("Asia/Tokyo"));
    process.stop();
}

#[test]
fn closing_the_terminal_stops_the_site() {
    let _turn = ClusterPermit::acquire_idle();
    let site = ServedSite::new();
    let mut command = CommandBuilder::new(quorumcall_binary());
    command.env_clear();
    command.env("HOME", site.home.path());

    command.args(["serve", "--admin", "olena"].into_iter().chain(site.ports()));
    let PtyPair { master, slave } = native_pty_system().openpty(PtySize::default()).unwrap();
    let mut process = slave.spawn_command(command).unwrap();
    drop(slave);
    let mut lines = BufReader::new(master.try_clone_reader().unwrap()).lines();
    assert!(lines.any(|line| line.unwrap().contains("is ready")));

    drop((lines, master));
    wait_until("the exit", || process.try_wait().unwrap().is_some());
    assert!(process.wait().unwrap().success());
    assert!(TcpStream::connect(&site.node).is_err());
}

#[test]
#[ignore = "benchmark"]
fn served_site_starts_quickly_and_idles_cheaply() {
    const IDLE: Duration = Duration::from_secs(30);
    let (site, started) = (ServedSite::new(), Instant::now());
    let process = site.start(&site.ports());
    let ready = started.elapsed();
    let read = |pid: &str, file: &str| fs::read_to_string(format!("/proc/{pid}/{file}")).unwrap();
    let own = process.id().to_string();
    let pids = [read(&own, &format!("task/{own}/children")).trim().to_owned(), own];
    // Sums fields of `/proc/PID/stat` over the gateway and the node.
    let sum = |fields: &[usize]| -> f64 {
        let of = |stat: String| {
            fields.iter().map(move |at| stat.split(' ').nth(*at).unwrap().parse::<f64>().unwrap())
        };
        pids.iter().flat_map(|pid| of(read(pid, "stat"))).sum()
    };
    wait_until("the first heartbeat", || site.run("service list").contains("inbox"));
    let ticks = sum(&[13, 14]);
    std::thread::sleep(IDLE);
    let percent = 100.0 * (sum(&[13, 14]) - ticks)
        / rustix::param::clock_ticks_per_second() as f64
        / IDLE.as_secs_f64();
    let megabytes = sum(&[23]) * rustix::param::page_size() as f64 / 1e6;
    println!("ready after {ready:.1?}; idle: {percent:.2} % of a core, {megabytes:.0} MB");
    assert!(ready <= Duration::from_secs(3) && percent <= 1.0 && megabytes <= 200.0);
}
