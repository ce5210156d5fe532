//! `deploy/asterisk/set-up` adds the queue to a FreePBX system without disturbing its
//! configuration, and `quorumcall gateway setup` recognises the result.
//!
//! FreePBX itself does not run here. The files mimic its generated layout: see
//! `etc/extensions.conf` and `genConfig` in github.com/FreePBX/core, and `etc/ari.conf` in
//! github.com/FreePBX/arimanager.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use phone_lab::{Asterisk, Config, with_asterisk};

use crate::phones::fixture::{DEFAULT_CENTRE_CONFIG, PhoneFixture};

const FILES: [(&str, &str); 15] = [
    (
        "extensions.conf",
        "#include extensions_override_freepbx.conf\n\
         #include extensions_additional.conf\n\
         #include extensions_custom.conf\n\
         [from-trunk]\ninclude => ext-did\n\
         [from-internal]\ninclude => from-internal-xfer\ninclude => bad-number\n\
         [from-internal-xfer]\ninclude => from-internal-custom\ninclude => from-internal-additional\n",
    ),
    ("extensions_override_freepbx.conf", ""),
    // Phones, ring group 600, and the feature codes of FreePBX's own queues. The inbound trunk
    // reaches the queue through a custom destination.
    (
        "extensions_additional.conf",
        "[from-internal-additional]\n\
         exten => _20X,1,Dial(${DB(DEVICE/${EXTEN}/dial)})\n\
         exten => 600,1,Dial(PJSIP/203)\n\
         exten => *45,1,Congestion()\n\
         [ext-did]\nexten => 0441234567,1,Goto(quorumcall-callers,699,1)\n\
         [bad-number]\nexten => _X.,1,Congestion()\n",
    ),
    ("extensions_custom.conf", "; ours\n[from-internal-custom]\nexten => 1234,1,Echo()\n"),
    (
        "ari.conf",
        "[general]\n#include ari_general_additional.conf\n#include ari_general_custom.conf\n\n\
         #include ari_additional.conf\n#include ari_additional_custom.conf\n",
    ),
    ("ari_general_additional.conf", "enabled=no\npretty=no\nwebsocket_write_timeout=100\n"),
    ("ari_general_custom.conf", ""),
    ("ari_additional.conf", "[freepbxuser]\ntype=user\npassword=other\nread_only=no\n"),
    ("http.conf", "#include http_additional.conf\n#include http_custom.conf\n"),
    ("http_additional.conf", "[general]\nenabled=no\nbindaddr=::\nbindport=8088\nprefix=\n"),
    ("http_custom.conf", ""),
    ("pjsip.conf", "#include pjsip_custom.conf\n#include pjsip.endpoint.conf\n"),
    ("pjsip_custom.conf", ""),
    ("pjsip.endpoint_custom_post.conf", ""),
    (
        "pjsip.endpoint.conf",
        "[global]\ntype = global\nendpoint_identifier_order = ip,username\n\
         [udp]\ntype = transport\nprotocol = udp\nbind = 127.0.1.10:5060\n\
         [phone](!)\ntype = endpoint\ncontext = from-internal\ndisallow = all\nallow = ulaw\ndirect_media = no\n\
         media_address = 127.0.1.10\nbind_rtp_to_media_address = yes\nrtp_symmetric = yes\n\
         [trunk](phone)\ncontext = from-trunk\n\
         [trunk]\ntype = identify\nendpoint = trunk\nmatch = 127.0.1.128/25\n",
    ),
];

/// Returns the configuration of a FreePBX with the phones 201 to 203.
pub(super) fn freepbx_config() -> Config {
    let config = Config::new("kyiv", 1).replace_file("ari_additional_custom.conf", "");
    let config = FILES.iter().fold(config, |config, (name, text)| config.replace_file(name, *text));
    let config = ["201", "202", "203"].iter().fold(config, |config, name| config.phone(name, name));
    config.append("pjsip.conf", "#include pjsip.endpoint_custom_post.conf\n")
}

/// Returns the directory that stands in for `/etc/quorumcall`.
pub(super) fn gateway_dir(asterisk: &Asterisk) -> PathBuf {
    let dir = asterisk.config_dir().with_file_name("connector");
    fs::create_dir_all(&dir).expect("writable");
    dir
}

/// Returns a `PATH` in which `asterisk` is this instance's console.
fn path_with(asterisk: &Asterisk) -> String {
    format!("{}:{}", asterisk.cli_dir().display(), std::env::var("PATH").expect("a path"))
}

/// Runs `quorumcall gateway setup` against `asterisk`. The directories are given explicitly, because
/// this Asterisk reports paths inside its chroot.
pub(super) fn gateway_setup(asterisk: &Asterisk, options: &str) -> Output {
    let mut command = Command::new(test_support::quorumcall_binary());
    command.args(["gateway", "setup", "--lang", "en", "--gateway-user", "nobody"]);
    command.arg("--asterisk-dir").arg(asterisk.config_dir());
    command.arg("--spool-dir").arg(asterisk.config_dir().with_file_name("spool"));
    command.arg("--gateway-dir").arg(gateway_dir(asterisk));
    command.args(options.split_whitespace()).env("PATH", path_with(asterisk));
    command.output().expect("the binary starts")
}

/// Runs the `set-up` script against `asterisk`, with extra `options`.
fn set_up(asterisk: &Asterisk, options: &str) -> Output {
    let place = asterisk.config_dir().parent().expect("a folder").to_owned();
    let samples = Path::new(env!("CARGO_MANIFEST_DIR")).join("../deploy/asterisk");
    let copies = place.join("samples");
    fs::create_dir_all(&copies).expect("writable");
    for sample in fs::read_dir(samples).expect("samples").flatten() {
        fs::copy(sample.path(), copies.join(sample.file_name())).expect("writable");
    }
    // Point the script at this Asterisk's directories, and skip the connector's user account.
    let script = fs::read_to_string(copies.join("set-up")).expect("a script");
    let script = script
        .replace("/etc/asterisk", &asterisk.config_dir().display().to_string())
        .replace("/etc/quorumcall", &gateway_dir(asterisk).display().to_string())
        .replace("/var/spool/asterisk", &place.join("spool").display().to_string())
        .replace("chown quorumcall-gateway", "chown root");
    fs::write(copies.join("set-up"), script).expect("writable");
    let run = Command::new("sh")
        .args(["-c", &format!("./set-up --site kyiv {options}")])
        .current_dir(copies)
        .env("PATH", path_with(asterisk))
        .output();
    run.expect("a shell")
}

pub(super) fn files(dir: &Path) -> BTreeMap<String, String> {
    let files = fs::read_dir(dir).expect("a folder").flatten();
    let read = |file: fs::DirEntry| {
        let name = file.file_name().to_string_lossy().into_owned();
        (name, fs::read_to_string(file.path()).expect("text"))
    };
    files.map(read).collect()
}

#[test]
fn freepbx_set_up_preserves_numbers_and_files() {
    with_asterisk(async || {
        let agents = DEFAULT_CENTRE_CONFIG.replace("phone = \"anna\"", "phone = \"201\"");
        let centre = PhoneFixture::bootstrap_with("freepbx", &agents);
        let kyiv = Asterisk::start(freepbx_config());
        kyiv.run_cli("database put DEVICE 202/dial PJSIP/202");

        // 600 is already taken by a ring group.
        let before = files(&kyiv.config_dir());
        let run = set_up(&kyiv, "");
        let stderr = String::from_utf8_lossy(&run.stderr);
        assert!(
            !run.status.success() && stderr.contains("600 conflicts with \"600\" in"),
            "{run:?}"
        );
        assert_eq!(files(&kyiv.config_dir()), before);
        let run = set_up(&kyiv, "--number 699");
        assert!(run.status.success(), "{run:?}");
        let after = files(&kyiv.config_dir());
        for (name, text) in &before {
            let is_free = name.ends_with("_custom.conf");
            assert!(after[name] == *text || is_free && after[name].starts_with(text), "{name}");
        }
        // The script is idempotent.
        let run = set_up(&kyiv, "--number 699");
        assert!(run.status.success(), "{run:?}");
        assert_eq!(files(&kyiv.config_dir()), after);

        // `gateway setup` would generate the same files, and can undo the script's changes.
        let run = gateway_setup(&kyiv, "--dry-run");
        let plan = String::from_utf8_lossy(&run.stdout);
        assert!(
            plan.contains("existing installation") && plan.contains("Extension 699"),
            "{run:?}"
        );
        assert!(!plan.contains("-quorumcall.conf"), "{plan}");
        assert!(gateway_setup(&kyiv, "--undo --yes").status.success());
        assert_eq!(files(&kyiv.config_dir()), before);
        assert!(set_up(&kyiv, "--number 699").status.success());
        let after = files(&kyiv.config_dir());

        // Use the address and password that the test connectors expect.
        let ari_config = kyiv.config_dir().join("ari-quorumcall.conf");
        let password = after["ari-quorumcall.conf"].split_once("\npassword = ").expect("one").1;
        let text = after["ari-quorumcall.conf"].replace(password.trim(), "lab-only");
        fs::write(ari_config, text).expect("writable");
        let (loopback, bound) = ("bindaddr = 127.0.0.1\n", "bindaddr = 127.0.1.10\n");
        kyiv.edit_config("http-quorumcall.conf", loopback, bound, "http");
        kyiv.run_cli("core reload");
        let shown = kyiv.run_cli("dialplan show *45@from-internal");
        assert!(shown.contains("from-internal-additional") && !shown.contains("quorumcall"));

        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, colleague, ann) = (kyiv.phone("201"), kyiv.phone("202"), kyiv.caller("ann"));
        assert_eq!(anna.call("*15").until_ended().await.code, 0);
        let call = ann.call("0441234567");
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("201").await;
        // FreePBX looks up the dial string in its database.
        rings.transfer("202").await;
        let rings = colleague.next_incoming_call().await;
        rings.answer();
        call.until_hears("202").await;
        call.hang_up();
        rings.until_ended().await;

        // FreePBX phones can also call the queue. A transfer to an unassigned number returns to the
        // queue.
        let call = colleague.call("699");
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("201").await;
        rings.transfer("299").await;
        rings.until_ended().await;
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("201").await;
        call.hang_up();
        rings.until_ended().await;
    });
}
