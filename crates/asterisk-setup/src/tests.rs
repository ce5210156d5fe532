//! Tests of plans against directories with a scripted console. The tests with a real Asterisk are in
//! `quorumcall/tests/system/phones/setup`.

use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};

use clap::Parser;
use tempfile::TempDir;

use super::*;
use crate::samples::{DIAL_PLAN, SAMPLES};

const PLAIN: [(&str, &str); 4] = [
    ("extensions.conf", "[from-internal]\nexten => 201,1,Dial(PJSIP/201)"),
    ("pjsip.conf", ""),
    ("ari.conf", "[general]\r\nenabled = no\r\n"),
    ("http.conf", "[general]\n\n"),
];

const FREEPBX: [(&str, &str); 10] = [
    (
        "extensions.conf",
        "#include extensions_override_freepbx.conf\n#include extensions_additional.conf\n\
         #include extensions_custom.conf\n",
    ),
    ("extensions_override_freepbx.conf", ""),
    (
        "extensions_additional.conf",
        "[ext-queues]\nexten => 8001,1,Macro(user-callerid,)\nexten => 8001,n,Queue(8001)\n\
         exten => 8002,1,Macro(user-callerid,)\nexten => *458001,1,NoOp()\n",
    ),
    ("extensions_custom.conf", ""),
    ("pjsip.conf", "#include pjsip_custom.conf\n"),
    ("pjsip_custom.conf", ""),
    ("ari.conf", "[general]\n#include ari_additional_custom.conf\n"),
    ("ari_additional_custom.conf", ""),
    ("http.conf", "[general]\n#include http_custom.conf\n"),
    ("http_custom.conf", ""),
];

#[derive(Parser)]
struct TestCli {
    #[command(flatten)]
    args: SetupArgs,
}

/// A host with Asterisk's files in `etc`, and no gateway or spool directory yet.
struct Host {
    root: TempDir,
    version: &'static str,
    /// The output of `dialplan show`, by its argument.
    dial_plan: BTreeMap<String, String>,
}

impl Console for Host {
    fn query(&self, command: &str) -> Result<String, Failure> {
        let root = self.root.path().display();
        Ok(match command.strip_prefix("dialplan show ") {
            Some(number) => self.dial_plan.get(number).cloned().unwrap_or_default(),
            None => format!(
                "  Version:  {}\n  Configuration directory:  {root}/etc\n  \
                 Spool directory:  {root}/spool\n  PID file:  {root}\n  \
                 Port start:  12000\n  Port end:  13000\n",
                self.version
            ),
        })
    }
}

impl Host {
    fn new(files: &[(&str, &str)]) -> Self {
        let root = TempDir::new().unwrap();
        fs::create_dir(root.path().join("etc")).unwrap();
        let host = Self { root, version: "22.10.1", dial_plan: BTreeMap::new() };
        files.iter().for_each(|(name, text)| host.write(&format!("etc/{name}"), text));
        host
    }

    fn path(&self, name: &str) -> PathBuf {
        self.root.path().join(name)
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap()
    }

    fn write(&self, name: &str, text: &str) {
        fs::create_dir_all(self.path(name).parent().unwrap()).unwrap();
        fs::write(self.path(name), text).unwrap();
    }

    fn plan(&self, options: &str) -> Result<Plan, Failure> {
        let gateway_dir = format!("--gateway-dir={}", self.path("gateway").display());
        let line = ["setup", &gateway_dir, "--gateway-user=no-such-user"];
        let line = line.into_iter().chain(options.split_whitespace());
        TestCli::try_parse_from(line).unwrap().args.plan(self)
    }

    /// Applies a plan and returns its output, after checking that a repetition changes nothing.
    fn run(&self, options: &str) -> String {
        let mut plan = self.plan(options).unwrap();
        plan.apply().unwrap();
        let repeated = self.plan(options).unwrap();
        assert!(repeated.changes.is_empty(), "{}", repeated.table());
        plan.table()
    }

    /// Returns the reason why `options` are rejected.
    fn rejection(&self, options: &str) -> String {
        self.plan(options).unwrap_err().why
    }

    fn snapshot(&self) -> BTreeMap<PathBuf, String> {
        let mut entries = BTreeMap::new();
        collect_entries(self.root.path(), &mut entries);
        entries
    }
}

fn collect_entries(dir: &Path, entries: &mut BTreeMap<PathBuf, String>) {
    for entry in fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        let file = path.symlink_metadata().unwrap();
        if file.is_dir() {
            collect_entries(&path, entries);
        }
        let (link, content) = (fs::read_link(&path).ok(), fs::read(&path).ok());
        entries.insert(path, format!("{:o} {} {link:?} {content:?}", file.mode(), file.ino()));
    }
}

#[test]
fn undo_restores_files_links_and_modes() {
    let host = Host::new(&PLAIN);
    fs::rename(host.path("etc/pjsip.conf"), host.path("pjsip.conf")).unwrap();
    symlink("../pjsip.conf", host.path("etc/pjsip.conf")).unwrap();
    symlink("nowhere", host.path("etc/dangling.conf")).unwrap();
    fs::set_permissions(host.path("etc/ari.conf"), Permissions::from_mode(0o604)).unwrap();
    fs::write(host.path("etc/extensions.conf"), b"; \xca\xe8\xbf\xe2\n[from-internal]").unwrap();
    let before = host.snapshot();

    let output = host.run("--site lviv");
    assert!(output.starts_with("Asterisk 22.10.1"), "{output}");
    let includes = "\n#include pjsip-quorumcall.conf\n\n#include pjsip-quorumcall-sites.conf\n";
    assert_eq!(host.read("pjsip.conf"), includes);
    assert!(host.read("etc/http-quorumcall.conf").ends_with("\nbindaddr = 127.0.0.1\n"));
    let gateway: toml::Table = toml::from_str(&host.read("gateway/gateway.toml")).unwrap();
    let password = samples::gateway_password(&gateway).unwrap();
    assert_eq!(samples::ari_password(&host.read("etc/ari-quorumcall.conf")), Some(password));
    assert!(password.len() == 32 && !output.contains(password));
    assert_eq!(gateway["site"].as_str(), Some("lviv"));
    let mode = |name| host.path(name).metadata().unwrap().mode() & 0o777;
    assert_eq!((mode("etc/ari-quorumcall.conf"), mode("gateway/gateway.toml")), (0o640, 0o600));

    host.run("--undo");
    assert_eq!(host.snapshot(), before);
}

#[test]
fn interrupted_run_can_be_completed_or_undone() {
    const OPTIONS: &str = "--site kyiv --move 8001";
    for completed in 0..Host::new(&FREEPBX).plan(OPTIONS).unwrap().changes.len() {
        for resumes in [false, true] {
            let host = Host::new(&FREEPBX);
            fs::create_dir(host.path("gateway")).unwrap();
            let before = host.snapshot();
            let mut plan = host.plan(OPTIONS).unwrap();
            plan.changes.truncate(completed);
            plan.apply().unwrap();
            if resumes {
                host.run(OPTIONS);
            }
            host.run("--undo");
            assert_eq!(host.snapshot(), before, "after {completed} changes");
        }
    }
}

#[test]
fn options_are_remembered_and_can_be_changed() {
    let host = Host::new(&PLAIN);
    assert!(host.rejection("").contains("site"));
    host.run("--site kyiv --keys *7 --phones office");
    host.run("--number 699 --queue sales");
    let dial_plan = host.read("etc/extensions-quorumcall.conf");
    assert!(dial_plan.contains("\nexten => 699,1,Gosub(quorumcall-queue,${EXTEN},1(sales))\n"));
    assert!(dial_plan.contains("\n[office]\n") && !dial_plan.contains("from-internal"));
    let numbers = dial_plan::dialable_numbers(&dial_plan);
    assert!(["699", "*75", "*761", "*75201"].iter().all(|it| numbers.contains(*it)), "{numbers:?}");
    assert!(!numbers.iter().any(|it| it.starts_with("*4") || it == "600"), "{numbers:?}");
    assert_eq!(moved::transfer_numbers(&host.read("gateway/gateway.toml")), ["699"]);
}

#[test]
fn edits_are_never_lost() {
    let host = Host::new(&PLAIN);
    host.run("--site kyiv");
    let edited = host.read("etc/extensions-quorumcall.conf") + "exten => 601,1,Echo()\n";
    host.write("etc/extensions-quorumcall.conf", &edited);
    host.write("etc/pjsip.conf", &(host.read("etc/pjsip.conf") + "[202](quorumcall-phone)\n"));
    host.write("spool/recording/call.wav", "");
    assert!(host.run("").contains("extensions-quorumcall.conf differs"));
    assert!(host.rejection("--number 699").contains("extensions-quorumcall.conf"));

    let output = host.run("--undo");
    assert!(output.contains("pjsip.conf still uses"), "{output}");
    assert_eq!(host.read("gateway/extensions-quorumcall.conf.removed-1"), edited);
    assert_eq!(host.read("etc/pjsip.conf"), "[202](quorumcall-phone)\n");
    assert!(host.path("spool/recording/call.wav").exists());
}

#[test]
fn existing_gateway_configuration_is_left_alone() {
    let host = Host::new(&PLAIN);
    host.write("gateway/gateway.toml", "site = \"kyiv\"\n[http]\nlisten = \"127.0.0.1:8080\"\n");
    let before = host.snapshot();
    let output = host.run("");
    assert!(output.contains("copy the password"), "{output}");
    host.run("--undo");
    assert_eq!(host.snapshot(), before);
}

#[test]
fn running_http_server_and_ari_applications_keep_their_settings() {
    let host = Host::new(&PLAIN);
    let http = "[general]\nenabled=yes\nbindaddr=::\nbindport=8188\nprefix=pbx\n";
    host.write("etc/http.conf", http);
    host.write("etc/ari.conf", "[general]\nchannelvars = ACCOUNT, QC_CONTACT\n");
    let output = host.run("--site kyiv");
    assert!(output.contains("listens on ::"), "{output}");
    assert_eq!(host.read("etc/http.conf"), http);
    assert!(host.read("etc/ari-quorumcall.conf").contains(",ACCOUNT\n"));
    let gateway: toml::Table = toml::from_str(&host.read("gateway/gateway.toml")).unwrap();
    assert_eq!(gateway["asterisk"]["url"].as_str(), Some("http://127.0.0.1:8188/pbx/ari"));
    assert_eq!(gateway["recordings"]["folder"].as_str(), host.path("spool/recording").to_str());
}

#[test]
fn unsupported_asterisk_is_named_with_its_version() {
    let mut host = Host::new(&PLAIN);
    for version in ["16.28.0~dfsg-0+deb11u4", "20.6.0", "21.12.0", "certified/18.9-cert4"] {
        host.version = version;
        let failure = host.plan("--site kyiv").unwrap_err();
        assert_eq!(failure.code, ErrorCode::AsteriskVersion);
        assert!(failure.why.contains(version), "{failure}");
    }
    for version in ["20.20.0", "23.4.1", "certified-22.8-cert1", "GIT-master-1a2b"] {
        host.version = version;
        host.plan("--site kyiv").unwrap();
    }
}

#[test]
fn conflicting_configuration_is_rejected() {
    let mut host = Host::new(&PLAIN);
    let shown = |context: &str, extension: &str| {
        format!("[ Context '{context}' created by 'pbx_config' ]\n  '{extension}' =>  1. Echo()\n")
    };
    host.dial_plan.insert("600@from-internal".into(), shown("from-internal", "_X."));
    assert!(host.plan("--site kyiv").unwrap().table().contains("_X."));
    host.dial_plan.insert("*461@from-internal".into(), shown("features", "_*4XX"));
    assert!(host.rejection("--site kyiv").contains("_*4XX in [features]"));
    host.dial_plan.insert("*75@x".into(), "There is no existence of 'x' context\n".into());
    assert!(host.rejection("--site kyiv --keys *7 --phones x").contains("[x]"));

    assert!(host.rejection("--site kyiv --move 8001").contains("FreePBX"));
    host.write("etc/ari.conf", "[general]\n[quorumcall]\ntype = user\n");
    assert!(host.rejection("--site kyiv").contains("already has the user"));
    host.write("etc/http.conf", "");
    assert!(host.rejection("--site kyiv").contains("http.conf has no [general]"));
    fs::remove_file(host.path("etc/pjsip.conf")).unwrap();
    assert!(host.rejection("--site kyiv").contains("pjsip.conf does not exist"));
    host.write("gateway/asterisk-setup.json", "{");
    assert!(host.rejection("--undo").contains("asterisk-setup.json"));
}

#[test]
fn queues_move_and_move_back_one_at_a_time() {
    let host = Host::new(&FREEPBX);
    host.run("--site kyiv");
    let edited = host.read("gateway/gateway.toml").replace("#outside", "outside");
    host.write("gateway/gateway.toml", &edited);
    assert!(host.plan("--move 8003").unwrap_err().remedy.ends_with("8001, 8002"));

    host.run("--move 8001");
    host.run("--move 8002=sales");
    let transfers = || moved::transfer_numbers(&host.read("gateway/gateway.toml"));
    assert_eq!(transfers(), ["600", "8001", "8002"]);
    let moved = host.read("etc/extensions-quorumcall-moved.conf");
    assert!(moved.contains(",1(sales))\n same => n(fallback),Macro(user-callerid,)\n"), "{moved}");

    // The moved queues survive the loss of the record, and the deletion of an old queue.
    fs::remove_file(host.path("gateway/asterisk-setup.json")).unwrap();
    host.run("");
    host.write("etc/extensions_additional.conf", "[ext-queues]\nexten => 8001,1,NoOp()\n");
    assert!(host.run("").contains("8002 is moved to the queue sales, without a fallback"));

    host.run("--move-back 8001");
    assert_eq!(transfers(), ["600", "8002"]);
    host.plan("--move-back 8002").unwrap().apply().unwrap();
    assert_eq!(host.read("gateway/gateway.toml"), edited);
    assert_eq!(host.read("etc/extensions_override_freepbx.conf"), "");
    assert!(!host.path("etc/extensions-quorumcall-moved.conf").exists());
}

#[test]
fn installation_from_older_samples_is_recognised() {
    let host = Host::new(&FREEPBX);
    let dial_plan = "[quorumcall-callers]\nexten => 699,1,Gosub(quorumcall-queue,${EXTEN},1(support))\n\
                     [quorumcall-phones]\nexten => *75,1,Stasis(quorumcall,duty,ready,${CHANNEL(endpoint)})\n";
    for sample in &SAMPLES {
        let text = if sample.name == DIAL_PLAN.name { dial_plan } else { sample.text };
        host.write(&format!("etc/{}", sample.name), &text.replace("CHANGE-ME", "old"));
        host.write(&format!("etc/{}", sample.custom_file), &includes::addition(sample.name));
    }
    host.write("gateway/gateway.toml", "site = \"lviv\"\n[asterisk]\npassword = \"old\"\n");

    let output = host.run("");
    assert!(output.contains("699 leads to the queue support, and *75 logs"), "{output}");
    assert_eq!(host.read("etc/extensions-quorumcall.conf"), dial_plan);
    assert!(host.rejection("--move 8001").contains("QC_FALLBACK"));
    host.run("--undo");
    assert_eq!(host.read("gateway/extensions-quorumcall.conf.removed-1"), dial_plan);
    assert_eq!(fs::read_dir(host.path("etc")).unwrap().count(), FREEPBX.len());
    FREEPBX.iter().for_each(|(name, text)| assert_eq!(host.read(&format!("etc/{name}")), *text));
}

const ENDPOINT_FILE: &str = "etc/pjsip-quorumcall-softphone.conf";

/// Sets up a host without softphones, and returns a function that sets its `[softphone]` table.
fn softphone_editor(host: &Host) -> impl Fn(&str) {
    host.run("--site kyiv");
    let original = host.read("gateway/gateway.toml");
    move |keys: &str| {
        let header = if keys.is_empty() { "" } else { "[softphone]\n" };
        host.write("gateway/gateway.toml", &format!("{original}{header}{keys}"));
    }
}

#[test]
fn softphone_endpoint_follows_gateway_configuration() {
    for (files, parent) in [(&PLAIN[..], "etc/pjsip.conf"), (&FREEPBX, "etc/pjsip_custom.conf")] {
        let host = Host::new(files);
        let before = host.snapshot();
        let configure = softphone_editor(&host);
        let is_included = || host.read(parent).contains("softphone");
        assert!(!is_included());

        configure("media_address = '127.0.0.2'");
        let output = host.run("");
        for missing in ["res_srtp.so", "no UDP transport", "[pages]", "loopback"] {
            assert!(output.contains(missing), "{output}");
        }
        assert!(is_included() && host.read(ENDPOINT_FILE).contains("address = 127.0.0.2\n"));

        configure("");
        host.run("");
        assert!(!is_included() && !host.path(ENDPOINT_FILE).exists());

        configure("media_address = '127.0.0.2'\nlisten = '[::1]:5071'");
        host.run("");
        assert!(host.read(ENDPOINT_FILE).contains("\ncontact = sip:[::1]:5071\n"));
        configure("");
        host.run("--undo");
        assert_eq!(host.snapshot(), before);
    }
}

#[test]
fn invalid_softphone_settings_are_rejected() {
    let host = Host::new(&PLAIN);
    let configure = softphone_editor(&host);
    for keys in [
        "stun = []",
        "media_address = 'pbx.example'",
        "media_address = '0.0.0.0'",
        "media_address = '127.0.0.2'\nlisten = '0.0.0.0:5070'",
        "turn_secret = 'hunter2",
    ] {
        configure(keys);
        let why = host.rejection("");
        assert!(why.contains("softphone settings") && !why.contains("hunter2"), "{why}");
    }
}

#[test]
fn edited_softphone_endpoint_is_kept() {
    let host = Host::new(&PLAIN);
    let configure = softphone_editor(&host);
    configure("media_address = '127.0.0.20'");
    host.run("");
    let edited = host.read(ENDPOINT_FILE).replace("alaw,ulaw", "opus");
    host.write(ENDPOINT_FILE, &edited);
    host.run("");
    configure("media_address = '127.0.0.2'");
    assert!(host.plan("").unwrap_err().remedy.contains("`media_address = 127.0.0.2`"));
    configure("");
    host.run("");
    assert_eq!(host.read(ENDPOINT_FILE), edited);

    // An endpoint in the user's own file is not defined twice.
    fs::rename(host.path(ENDPOINT_FILE), host.path("etc/browsers.conf")).unwrap();
    configure("media_address = '127.0.0.2'");
    assert!(host.run("").contains("browsers.conf"));
    assert!(!host.path(ENDPOINT_FILE).exists());
}

#[test]
fn files_that_predate_softphones_are_updated_or_named() {
    for (file, name) in crate::softphone::REQUIRED_NAMES {
        let host = Host::new(&PLAIN);
        softphone_editor(&host)("media_address = '127.0.0.2'");
        let file = format!("etc/{file}");
        let older = host.read(&file).replace(name, "OTHER");
        host.write(&file, &older);
        assert!(host.run("").contains(&format!("{file} lacks {name}")));

        // The same content, as generated by an earlier release.
        let mut record = record::Record::load(&host.path("gateway")).unwrap().unwrap();
        record.add_generated(&host.path(&file), &older);
        host.write("gateway/asterisk-setup.json", &serde_json::to_string(&record).unwrap());
        assert!(!host.run("").contains("lacks"));
        assert!(host.read(&file).contains(name));
    }
}

#[test]
fn edited_installation_gains_trunks_between_sites() {
    let host = Host::new(&FREEPBX);
    for sample in &SAMPLES {
        let older = sample.text.replace("CHANGE-ME", "old").replace("QC_PEER_SITE", "QC_OWN");
        host.write(&format!("etc/{}", sample.name), &(older + "; edited\n"));
    }
    let output = host.run("--site kyiv");
    assert!(output.contains("ari-quorumcall.conf lacks QC_PEER_SITE"), "{output}");
    for sample in &site_trunks::FILES {
        assert_eq!(host.read(&format!("etc/{}", sample.name)), sample.text);
        assert!(host.read(&format!("etc/{}", sample.custom_file)).contains(sample.name));
    }
}

#[test]
fn invalid_options_are_rejected() {
    for options in [
        "--number=6;0",
        "--keys=45",
        "--phones=a]b",
        "--site=A\"",
        "--move=1=a)",
        "--undo --move=1",
    ] {
        let line = std::iter::once("setup").chain(options.split(' '));
        assert!(TestCli::try_parse_from(line).is_err(), "{options}");
    }
}

#[test]
fn rtp_filter_covers_the_ports_of_asterisk_unless_edited() {
    let host = Host::new(&PLAIN);
    host.run("--site=kyiv");
    assert!(host.read("gateway/stale-rtp.nft").contains("rtp_ports = 12000-13000\n"));
    host.write("gateway/stale-rtp.nft", "");
    host.run("");
    assert_eq!(host.read("gateway/stale-rtp.nft"), "");
}

#[test]
fn every_sample_is_installed() {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../deploy/asterisk");
    for entry in fs::read_dir(dir).unwrap() {
        let name = entry.unwrap().file_name().into_string().unwrap();
        assert!(!name.ends_with(".conf") || samples::file_names().any(|it| it == name), "{name}");
    }
}

#[test]
fn existing_endpoints_gain_missing_options_until_undone() {
    let host = Host::new(&PLAIN);
    let phones = "[desk](!)\ntype=endpoint\ncontext=office\n[201](desk)\nauth=201\n\
                  [202](desk)\ncallerid=Ann <202>\n[202]\ntype=identify\nendpoint=202\n\
                  [203](desk)\n[203](+)\nrtp_timeout=0\n;--\n[204](desk)\n--;\n#include trunks.conf\n";
    let trunks = "[by-ip]\r\ntype = endpoint\r\n[match]\r\ntype = identify\r\nendpoint = by-ip\r\n\
                  [login]\r\ntype = endpoint\r\noutbound_auth = login\r\nallow_transfer = yes\r\n";
    host.write("etc/pjsip.conf", phones);
    host.write("etc/trunks.conf", trunks);
    host.write("etc/pjsip-backup.conf", trunks);
    let before = host.snapshot();
    let plan = host.plan("--site kyiv").unwrap();
    let added = plan.changes.iter().filter_map(|change| match &change.action {
        change::Action::SetOptions { options, .. } => Some(options.join(", ")),
        _ => None,
    });
    let expected = [
        "[201] rtp_timeout = 30, [202] rtp_timeout = 30",
        "[by-ip] rtp_timeout = 30, [by-ip] allow_transfer = no, [by-ip] send_connected_line = no, \
         [login] rtp_timeout = 30, [login] send_connected_line = no",
    ];
    assert_eq!(added.collect::<Vec<_>>(), expected);
    host.run("--site kyiv");
    let start = "[by-ip]\r\nrtp_timeout = 30 ; added by gateway setup\r\nallow_transfer = no ;";
    assert!(host.read("etc/trunks.conf").starts_with(start));
    host.run("--undo");
    assert_eq!(host.snapshot(), before);
}

#[test]
fn freepbx_endpoints_gain_options_in_an_included_file() {
    const ADDITIONS: &str = "etc/pjsip-quorumcall-endpoints.conf";
    let host = Host::new(&FREEPBX);
    let phone = "[201]\ntype=endpoint\nauth=201-auth\nrtp_timeout=30\n";
    let trunk = "[carrier]\ntype=endpoint\noutbound_auth=carrier\nsend_connected_line=no\n";
    let includes = "#include pjsip_custom.conf\n#include pjsip.endpoint.conf\n\
                    #include pjsip.endpoint_custom_post.conf\n";
    host.write("etc/pjsip.conf", includes);
    host.write("etc/pjsip.endpoint.conf", &format!("{phone}{trunk}"));
    host.write("etc/pjsip.endpoint_custom_post.conf", "");
    let before = host.snapshot();
    host.run("--site kyiv");
    let section =
        "\n[carrier](+TEMPLATES=include&type=endpoint)\nrtp_timeout = 30\nallow_transfer = no\n";
    assert!(host.read(ADDITIONS).ends_with(section), "{}", host.read(ADDITIONS));
    let include = "\n#include pjsip-quorumcall-endpoints.conf\n";
    assert_eq!(host.read("etc/pjsip.endpoint_custom_post.conf"), include);
    host.run("--undo");
    assert_eq!(host.snapshot(), before);

    host.run("--site kyiv");
    host.write("etc/pjsip.endpoint.conf", phone);
    host.run("");
    assert!(!host.path(ADDITIONS).exists(), "the trunk was deleted");
}

#[test]
fn deleted_freepbx_trunk_leaves_later_trunks_their_options() {
    let host = Host::new(&FREEPBX);
    let trunk = |name: &str| format!("[{name}]\ntype=endpoint\noutbound_auth={name}\n");
    let includes = "#include pjsip_custom.conf\n#include pjsip.endpoint.conf\n\
                    #include pjsip.endpoint_custom_post.conf\n";
    host.write("etc/pjsip.conf", includes);
    host.write("etc/pjsip.endpoint.conf", &[trunk("old"), trunk("new")].concat());
    host.write("etc/pjsip.endpoint_custom_post.conf", "");
    host.run("--site kyiv");

    host.write("etc/pjsip.endpoint.conf", &trunk("new"));
    let read = |name| cli::import::read_asterisk_section(&host.path("etc"), "pjsip.conf", name);
    let kept = read("new").unwrap().expect("the trunk exists");
    assert!(kept.contains(&("send_connected_line".into(), "no".into())), "{kept:?}");
    assert_eq!(read("old").unwrap(), None);
}
