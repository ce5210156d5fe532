//! Checks that the sandboxed service can silence paused audio in Asterisk's own files.

use std::fs;
use std::time::Duration;

use phone_lab::{Phone, recorded_voices, voice_samples};

use super::asterisk::wait_for_connector;
use super::{Machine, wait_for};

/// Checks the default spool directory, and then another one, configured as in the Asterisk guide.
pub async fn check_spool_directories(machine: &Machine, anna: &Phone, caller: &Phone) {
    machine.run(
        r#"sed -i '/"Support"/a wrap_up = "0s"\nrecording = { share = 100, keep = "1d" }' first.toml
           quorumcall apply -f first.toml --yes --reason recording
           systemctl restart quorumcall-gateway"#,
    );
    check_missed_pause(machine, anna, caller).await;

    // The new directory has no ACLs.
    machine.run(
        r#"systemctl stop quorumcall-gateway
           mount --mkdir --bind /var/spool/asterisk /srv/asterisk
           umount /var/spool/asterisk
           rm -r /srv/asterisk/recording
           install -d -m 750 -o asterisk /srv/asterisk/recording
           sed -i 's|^#*folder = "/var/spool|folder = "/srv|' /etc/quorumcall/gateway.toml"#,
    );
    let mut blocks = include_str!("../../../../../docs/reference/asterisk.md").split("```\n");
    machine.run(blocks.find(|block| block.starts_with("spool=")).expect("the guide's example"));
    check_missed_pause(machine, anna, caller).await;
    machine.run("rm -r /etc/systemd/system/quorumcall-gateway.service.d; systemctl daemon-reload");
}

/// Presses the pause key while the service is stopped, so that Asterisk records a card number.
async fn check_missed_pause(machine: &Machine, anna: &Phone, caller: &Phone) {
    wait_for_connector(machine);
    wait_for("end of the previous call", || {
        (!machine.run("quorumcall contact list").contains("anna")).then_some(())
    });
    let call = caller.call("600");
    let annas = anna.next_incoming_call().await;
    annas.answer();
    call.until_hears("201").await;
    call.say(&voice_samples("hello", Duration::from_secs(3))).await;
    machine.run("systemctl stop quorumcall-gateway");
    annas.send_short_dtmf("*3");
    call.say(&voice_samples("card", Duration::from_secs(3))).await;
    call.hang_up();
    annas.hang_up();
    wait_for("recorded card number", || is_recorded(machine, "card").then_some(()));
    machine.run("systemctl start quorumcall-gateway");
    wait_for("silence", || (!is_recorded(machine, "card")).then_some(()));
    assert!(is_recorded(machine, "hello"), "the rest of the file stays");
}

fn is_recorded(machine: &Machine, voice: &str) -> bool {
    let days = fs::read_dir(machine.spool.join("recording")).unwrap().flatten();
    let files = days.flat_map(|day| fs::read_dir(day.path()).unwrap().flatten());
    files
        .filter(|file| file.path().extension().is_some_and(|it| it == "wav"))
        .any(|file| recorded_voices(&file.path()).unwrap().concat().contains(voice))
}
