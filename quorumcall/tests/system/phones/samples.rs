//! Runs the samples in `deploy/asterisk`, on which the lab's own configuration is built, in a real
//! Asterisk.

use std::time::Duration;

use phone_lab::{Asterisk, Config, with_asterisk};

#[test]
fn caller_gets_music_then_fallback_without_connector() {
    with_asterisk(async || {
        // Play 5 s of music instead of 30.
        let config = Config::new("kyiv", 1).substitute("extensions.conf", "> 30]", "> 5]");
        // This trunk does not pass the called number.
        let unnamed = "exten => s,1,Gosub(quorumcall-queue,${EXTEN},1(support))";
        let unnamed = format!("[from-trunk]\nexten => 700,1,Goto(s,1)\n{unnamed}\n");
        let config = config.append("extensions.conf", &unnamed);
        // An agent has transferred a caller to a number that no phone can dial.
        let slip = "[from-trunk]\nexten => 701,1,Set(QC_TRANSFER=299)\n\
                    same => n,Set(QC_QUEUE=support)\nsame => n,Goto(quorumcall-outcome,transfer,1)\n";
        let config = config.append("extensions.conf", slip);
        let kyiv = Asterisk::start(config.prompt("vm-nobodyavail", Duration::from_secs(5)));
        let users = kyiv.run_cli("ari show users");
        assert!(users.contains("quorumcall"), "{users}");

        let ann = kyiv.caller("ann");
        let call = ann.call("600");
        ann.until_hears("music").await;
        ann.until_hears("vm-nobodyavail").await;
        call.hang_up();
        call.until_ended().await;

        for number in ["700", "701"] {
            let call = ann.call(number);
            ann.until_hears("music").await;
            call.hang_up();
            call.until_ended().await;
        }
    });
}
