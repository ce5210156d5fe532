//! The audio that phones keep sending after a crash of Asterisk.

use std::time::Duration;

use phone_lab::{Asterisk, Config, Phone, network, with_asterisk};

use crate::sites::TEST_TIMEOUT;

/// Stands in for the start-up time of an Asterisk with all of its modules.
const RESTART_DELAY: Duration = Duration::from_millis(300);

/// Crashes an Asterisk during Anna's call with Borys, and connects Clara to Dmytro on the same RTP
/// ports. Clara's own audio then stops.
async fn reuse_ports_after_crash(subnet: u8) -> (Asterisk, [Phone; 4]) {
    let names = ["anna", "borys", "clara", "dmytro"];
    let mut config = Config::new("kyiv", subnet).substitute("rtp.conf", "29999", "10002");
    for (name, number) in names.into_iter().zip(["101", "102", "103", "104"]) {
        config = config.phone(name, number);
    }
    let mut asterisk = Asterisk::start(config);
    let phones = names.map(|name| asterisk.phone(name));
    let [anna, borys, clara, dmytro] = &phones;
    anna.call("102");
    borys.next_incoming_call().await.answer();
    anna.until_hears("borys").await;
    borys.until_hears("anna").await;

    asterisk.kill();
    tokio::time::sleep(RESTART_DELAY).await;
    asterisk.boot();
    clara.call("104");
    dmytro.next_incoming_call().await.answer();
    dmytro.until_hears("clara").await;
    clara.switch_off();
    (asterisk, phones)
}

/// Returns the voices that `listener` hears after Clara's.
async fn voices_after_clara(listener: &Phone) -> Vec<String> {
    loop {
        let voices = listener.audible_voices().await;
        if voices != ["clara"] {
            return voices;
        }
    }
}

#[test]
fn crashed_call_is_audible_in_a_new_call_only_without_the_filter() {
    with_asterisk(async || {
        let (_unfiltered, phones) = reuse_ports_after_crash(1).await;
        let leak = async {
            while voices_after_clara(&phones[3]).await.is_empty() {
                tokio::task::yield_now().await;
            }
        };
        tokio::time::timeout(TEST_TIMEOUT, leak).await.expect("Dmytro hears the lost call");

        network::filter_stale_rtp();
        let (_filtered, phones) = reuse_ports_after_crash(2).await;
        assert_eq!(voices_after_clara(&phones[3]).await, [""; 0]);
    });
}
