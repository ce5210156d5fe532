//! `quorumcall gateway setup` moves one FreePBX queue, with the old queue as the fallback, and then
//! undoes everything.

use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown, symlink};
use std::path::{Path, PathBuf};
use std::time::Instant;

use phone_lab::{Asterisk, Phone, with_asterisk};

use super::freepbx::{freepbx_config, gateway_dir, gateway_setup};
use crate::phones::fixture::{Connector, PhoneFixture};
use crate::sites::{TEST_TIMEOUT, text};

/// Two queues in the shape that `functions.inc/dialplan.php` in github.com/FreePBX/queues generates.
/// `[from-queue]` rings a member only if the queue's own dial plan has run from its first priority.
const QUEUES_DIAL_PLAN: &str = r#"
[from-internal-additional]
include => ext-queues
[ext-did]
exten => 0448001,1,Goto(ext-queues,8001,1)
exten => 0448002,1,Goto(ext-queues,8002,1)
[ext-queues]
exten => 8001,1,Gosub(macro-user-callerid,s,1())
exten => 8001,n,Set(__NODEST=${EXTEN})
exten => 8001,n(qcall),Queue(8001,t)
exten => 8002,1,Gosub(macro-user-callerid,s,1())
exten => 8002,n,Set(__NODEST=${EXTEN})
exten => 8002,n(qcall),Queue(8002,t)
;--== end of [ext-queues] ==--;
[macro-user-callerid]
exten => s,1,Set(__TTL=64)
exten => s,n,Return()
[from-queue]
exten => _X.,1,GotoIf($["${NODEST}" = "" | "${TTL}" = ""]?hangup)
exten => _X.,n,Dial(PJSIP/${EXTEN})
exten => _X.,n(hangup),Hangup()
"#;

/// The old queues ring 202 and 203, so the ringing phone shows which system routed a call.
const OLD_QUEUES: &str = "[general]\n[8001]\nmember=Local/202@from-queue/n\n\
                          [8002]\nmember=Local/203@from-queue/n\n";

const CENTRE: &str = r#"
[[queue]]
id = "8001"
name = "Sales"
wrap_up = "0s"

[[agent]]
id = "201"
name = "Anna"
home_site = "kyiv"
phone = "201"
queues = { 8001 = 1 }
"#;

/// A file's mode, owner, group, link target and content.
type FileState = (u32, u32, u32, Option<PathBuf>, String);

fn snapshot(dirs: &[&Path]) -> BTreeMap<PathBuf, FileState> {
    let entries = dirs.iter().flat_map(|dir| fs::read_dir(dir).expect("a directory").flatten());
    let state = |path: PathBuf| {
        let file = path.symlink_metadata().expect("a file");
        let (link, content) = (fs::read_link(&path).ok(), fs::read_to_string(&path).expect("text"));
        (path, (file.mode(), file.uid(), file.gid(), link, content))
    };
    entries.map(|entry| state(entry.path())).collect()
}

/// Dials `number`, and checks that the caller talks to the phone `name`.
async fn assert_answered_by(caller: &Phone, number: &str, phone: &Phone, name: &str) {
    let call = caller.call(number);
    let rings = phone.next_incoming_call().await;
    rings.answer();
    call.until_hears(name).await;
    call.hang_up();
    rings.until_ended().await;
}

#[test]
fn moved_queue_falls_back_and_undo_restores_every_file() {
    with_asterisk(async || {
        let mut centre = PhoneFixture::bootstrap_with("migration", CENTRE);
        let config = freepbx_config()
            .append("extensions_additional.conf", QUEUES_DIAL_PLAN)
            .replace_file("queues.conf", OLD_QUEUES)
            .replace_file("extensions_override_freepbx.conf", "; no final line break");
        let mut pbx = Asterisk::prepare(config);
        let (etc, gateway) = (pbx.config_dir(), gateway_dir(&pbx));
        // FreePBX links Asterisk's main files to its modules.
        let modules = etc.with_file_name("modules");
        fs::create_dir(&modules).expect("writable");
        for name in ["extensions.conf", "ari.conf", "http_custom.conf"] {
            fs::rename(etc.join(name), modules.join(name)).expect("writable");
            symlink(Path::new("../modules").join(name), etc.join(name)).expect("writable");
        }
        let custom = etc.join("extensions_custom.conf");
        chown(&custom, Some(33), Some(34)).expect("root");
        fs::set_permissions(&custom, Permissions::from_mode(0o664)).expect("root");
        fs::copy(centre.identity_file("pbx-kyiv"), gateway.join("gateway.identity"))
            .expect("a file");
        pbx.boot();
        let files = || snapshot(&[&etc, &modules, &gateway]);
        let before = files();
        let apply = |options: &str| {
            let run = gateway_setup(&pbx, &format!("{options} --yes"));
            assert!(run.status.success(), "{run:?}");
            pbx.run_cli("core reload");
            text(&run.stdout).to_owned()
        };

        // A conflict, a dry run and an unconfirmed plan change nothing.
        let run = gateway_setup(&pbx, "--site kyiv --yes");
        assert!(text(&run.stderr).contains("600 is already in use"), "{run:?}");
        let run = gateway_setup(&pbx, "--site kyiv --number 699 --dry-run");
        assert!(run.status.success() && text(&run.stdout).contains(" (FreePBX)"), "{run:?}");
        let run = gateway_setup(&pbx, "--site kyiv --number 699");
        assert!(text(&run.stderr).contains("E-NEEDS-YES"), "{run:?}");
        assert_eq!(files(), before);

        let output = apply("--site kyiv --number 699");
        assert!(!output.contains("Warning"), "{output}");
        let allows_transfer = |endpoint: &str| {
            let options = pbx.run_cli(&format!("pjsip show endpoint {endpoint}"));
            let option = options.lines().find(|line| line.contains("allow_transfer"));
            option.expect("the endpoint is loaded").contains("true")
        };
        assert_eq!([allows_transfer("trunk"), allows_transfer("201")], [false, true]);
        apply("--move 8001");
        let installed = files();
        assert!(apply("--move 8001").ends_with("Nothing to change.\n"));
        assert_eq!(files(), installed);

        // The connector runs with the generated configuration. Only queue 8001 has moved.
        let mut connector = Connector::with_config_dir(&gateway);
        connector.start();
        let [new, old, other] = ["201", "202", "203"].map(|name| pbx.phone(name));
        let caller = pbx.caller("ann");
        assert_eq!(new.call("*15").until_ended().await.code, 0);
        assert_answered_by(&caller, "0448001", &new, "201").await;
        assert_answered_by(&other, "8001", &new, "201").await;
        assert_answered_by(&caller, "0448002", &other, "203").await;

        centre.wait_for_no_contacts();
        centre.kill(1);
        assert_answered_by(&caller, "0448001", &old, "202").await;
        centre.restart_node(1);
        let restarted = Instant::now();
        while new.call("*15").until_ended().await.code != 0 {
            assert!(restarted.elapsed() < TEST_TIMEOUT, "the agent cannot log in");
        }
        assert_answered_by(&caller, "0448001", &new, "201").await;

        apply("--undo");
        assert_answered_by(&caller, "0448001", &old, "202").await;
        drop(connector);
        for name in ["log", "gateway.identity.nodes"] {
            fs::remove_file(gateway.join(name)).expect("a file that the connector wrote");
        }
        let state_dir = gateway.join("gateway.uploads");
        fs::remove_dir_all(state_dir).expect("the connector journalled the caller of the outage");
        assert_eq!(files(), before);
    });
}
