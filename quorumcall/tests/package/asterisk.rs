//! Follows the Asterisk guide (`docs/asterisk.md`) verbatim up to the first call.
//!
//! The test Asterisk runs outside the container's file system but in its network namespace. The two
//! share `/etc/asterisk`.

use std::fs::{self, File, Permissions};
use std::os::fd::AsFd;
use std::os::unix::fs::PermissionsExt;
use std::thread;
use std::time::Duration;

use phone_lab::{Asterisk, Config};
use rustix::thread::{LinkNameSpaceType, move_into_link_name_space};
use tokio::runtime;
use tokio::time::timeout;

use crate::{Machine, wait_for};

/// Part of `pjsip.conf` common to all phones. The address is the one that the lab assigns to
/// Asterisk.
const PJSIP_COMMON: &str = "\
[global]
type = global
endpoint_identifier_order = ip,username

[udp]
type = transport
protocol = udp
bind = 127.0.1.10:5060

[phone](!)
type = endpoint
context = from-internal
disallow = all
allow = ulaw
direct_media = no
media_address = 127.0.1.10
bind_rtp_to_media_address = yes
rtp_symmetric = yes
";

/// Number of call attempts. On a busy machine, a phone may ring too late.
const ATTEMPTS_MAX: usize = 5;
/// Timeout for the agent's phone to ring.
const RING_TIMEOUT: Duration = Duration::from_secs(15);

/// Returns the `pjsip.conf` sections for a phone.
fn phone(name: &str, address: &str) -> String {
    format!(
        "\n[{name}](phone)\naors = {name}\n\
         [{name}]\ntype = aor\ncontact = sip:{name}@{address}:5060\n\
         [{name}]\ntype = identify\nendpoint = {name}\nmatch = {address}\n"
    )
}

/// Returns the configuration files of a plain Asterisk with phones 201 and 202.
fn files() -> [(&'static str, String); 4] {
    // The lab assigns these addresses to the first two phones.
    let phones = [phone("201", "127.0.1.31"), phone("202", "127.0.1.32")].concat();
    let dial_plan = "[from-internal]\nexten => _20[12],1,Dial(PJSIP/${EXTEN})\n";
    [
        ("ari.conf", "[general]\n".to_owned()),
        ("http.conf", "[general]\nbindaddr = 127.0.0.1\n".to_owned()),
        ("extensions.conf", dial_plan.to_owned()),
        ("pjsip.conf", PJSIP_COMMON.to_owned() + &phones),
    ]
}

/// Returns the commands of a step in the guide.
fn step(number: usize) -> &'static str {
    let page = include_str!("../../../docs/asterisk.md");
    page.split("```\n").nth(2 * number - 1).expect("a step")
}

/// Prepares the Asterisk without starting it.
pub fn set_up() -> Asterisk {
    let config = Config::new("pbx", 1).phone("201", "201").phone("202", "202");
    let with_file = |config: Config, (name, text): (&str, String)| config.replace_file(name, text);
    Asterisk::set_up(files().into_iter().fold(config, with_file))
}

/// Runs step 1 on a machine that already has the package.
pub fn bootstrap_cluster(machine: &Machine) {
    let (install, others) = step(1).split_once('\n').unwrap();
    assert!(install.starts_with("apt install ./quorumcall_"), "{install}");
    machine.run(others);
}

/// Runs steps 2 to 5. Without an Asterisk, only its configuration exists and the connector keeps
/// waiting.
pub fn connect(machine: &Machine, asterisk: Option<Asterisk>) {
    machine.run("useradd --system --user-group asterisk; install -d /etc/asterisk");
    // The Asterisk CLI is outside the container, so stub it to report every number as free to
    // `set-up`. The phone tests cover numbers that are taken.
    let console = machine.root.join("usr/bin/asterisk");
    fs::write(&console, "#!/bin/sh\necho There is no existence of it\n").unwrap();
    fs::set_permissions(console, Permissions::from_mode(0o755)).unwrap();
    let Some(mut asterisk) = asterisk else {
        for (name, text) in files() {
            fs::write(machine.root.join("etc/asterisk").join(name), text).unwrap();
        }
        start_connector(machine, |_| {});
        return wait_for_connector_log(machine, "lost connection to Asterisk");
    };
    // Only this thread and its children enter the container's network namespace.
    thread::scope(|scope| {
        scope.spawn(|| {
            let network = File::open(format!("/proc/{}/ns/net", machine.init)).unwrap();
            let kind = Some(LinkNameSpaceType::Network);
            move_into_link_name_space(network.as_fd(), kind).unwrap();
            asterisk.boot();
            start_connector(machine, |command| drop(asterisk.cli(command)));
            wait_for_connector_log(machine, "connected to Asterisk");
            wait_for_connector_log(machine, "connected to the cluster");
            let runtime = runtime::Builder::new_current_thread().enable_all().build().unwrap();
            runtime.block_on(call(&asterisk));
        });
    });
}

/// Runs steps 2 to 4. `tell_asterisk` executes Asterisk CLI commands.
fn start_connector(machine: &Machine, tell_asterisk: impl Fn(&str)) {
    machine.run(&format!("{}\n{}", step(2), step(3)));
    machine.run("! grep -r CHANGE-ME /etc/asterisk /etc/quorumcall");
    let dial_plan = machine.run("cat /etc/asterisk/extensions.conf");
    let before = files().into_iter().find(|(name, _)| *name == "extensions.conf").unwrap().1;
    assert_eq!(dial_plan, before + "\n#include extensions-quorumcall.conf\n");
    for line in step(4).lines() {
        if let Some(command) = line.strip_prefix("asterisk -rx ") {
            tell_asterisk(command.trim_matches('"'));
        } else if !line.starts_with("journalctl -f") {
            machine.run(line);
        }
    }
}

fn wait_for_connector_log(machine: &Machine, text: &str) {
    wait_for(text, || {
        let log = machine.command("journalctl --unit=quorumcall-gateway").output().unwrap();
        String::from_utf8_lossy(&log.stdout).contains(text).then_some(())
    });
}

/// Runs step 5. After a RONA, retries as the guide describes.
async fn call(asterisk: &Asterisk) {
    let (anna, caller) = (asterisk.phone("201"), asterisk.phone("202"));
    for _ in 0..ATTEMPTS_MAX {
        if anna.call("*45").until_ended().await.code != 0 {
            continue;
        }
        let call = caller.call("600");
        call.until_hears("music").await;
        if let Ok(rings) = timeout(RING_TIMEOUT, anna.next_incoming_call()).await {
            rings.answer();
            // The connector may just have timed out a phone that rang late.
            let is_connected = tokio::select! {
                () = call.until_hears("201") => true,
                _ = rings.until_ended() => false,
            };
            if is_connected {
                rings.until_hears("202").await;
                call.hang_up();
                rings.until_ended().await;
                return;
            }
        }
        call.hang_up();
    }
    panic!("extension 600 does not answer");
}
