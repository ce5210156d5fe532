//! Calls are recorded as their queue specifies, copied, and deleted when retention expires.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use phone_lab::{Asterisk, Call, Phone, recorded, with_asterisk};

use crate::centre::{Centre, Connector, until};
use crate::kyiv;

const SUPPORT: &str = r#"
[[queue]]
id = "support"
name = "Support"
wrap_up = "0s"
recording = { share = 100, keep = "90d" }
"#;

const ANNA: &str = r#"
[[agent]]
id = "anna"
name = "Anna"
home_site = "kyiv"
phone = "anna"
queues = { support = 1 }
"#;

/// Returns the recordings in the per-day subdirectories of `folder`.
pub fn files(folder: &Path) -> Vec<PathBuf> {
    let days = fs::read_dir(folder).expect("a folder").flatten();
    let files = days.flat_map(|day| fs::read_dir(day.path()).into_iter().flatten().flatten());
    let mut found: Vec<_> = files.map(|file| file.path()).collect();
    found.retain(|path| path.extension().is_some_and(|ending| ending == "wav"));
    found.sort();
    found
}

/// Fixture: a call between Ann and Anna, who serves one queue.
struct Talk {
    _phones: [Phone; 2],
    anns: Call,
    annas: Call,
    connector: Connector,
    kyiv: Asterisk,
    centre: Centre,
}

impl Talk {
    async fn begin(name: &str, queue: &str) -> Self {
        let centre = Centre::found_with(name, &format!("{queue}{ANNA}"));
        let kyiv = Asterisk::start(kyiv().sound("beep", Duration::from_millis(500)));
        let connector = centre.connect("kyiv", &kyiv);
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        anna.call("*45").until_over().await;
        let anns = ann.call("600");
        let annas = anna.next_incoming_call().await;
        annas.answer();
        let talk = Self { _phones: [anna, ann], anns, annas, connector, kyiv, centre };
        talk.both_speak().await;
        talk
    }

    async fn both_speak(&self) {
        self.annas.until_hears("ann").await;
        self.anns.until_hears("anna").await;
    }

    /// Has only Anna speak for a moment. This marker must not appear in a recording.
    async fn anna_speaks_alone(&self) {
        self.anns.mute(true);
        self.annas.until_silent().await;
        self.anns.until_hears("anna").await;
        self.anns.mute(false);
        self.annas.until_hears("ann").await;
    }

    /// Sends rapid DTMF from Anna and waits for the confirmation beep. The beep must not leave Ann
    /// with a stuck tone.
    async fn press(&self, keys: &str) {
        self.annas.send_short_dtmf(keys);
        self.annas.until_hears("beep").await;
    }

    /// Ends the call and returns the copy of its only recording, in which Anna must never speak
    /// alone.
    async fn end(&self) -> PathBuf {
        self.annas.hang_up();
        self.anns.until_over().await;
        let copies = self.connector.copies();
        until("it is copied", || files(&copies).len() == 1);
        let copy = files(&copies).remove(0);
        let voices = recorded(&copy).expect("a recording");
        assert!(voices.contains(&"ann+anna".to_owned()), "{voices:?}");
        assert!(!voices.contains(&"anna".to_owned()), "{voices:?}");
        copy
    }
}

#[test]
fn recording_covers_whole_call_except_pauses() {
    with_asterisk(async || {
        let mut talk = Talk::begin("recording", SUPPORT).await;
        let (own, copies) = (talk.kyiv.recordings(), talk.connector.copies());
        until("it is recorded", || files(&own).len() == 1);

        // Ann hears hold music and then Anna, even if the hold ends while the connector is down.
        for is_restarted in [false, true] {
            talk.annas.hold().await;
            talk.anns.until_hears("music").await;
            if is_restarted {
                talk.connector.kill();
            }
            talk.annas.resume().await;
            if is_restarted {
                talk.connector.start();
            }
            talk.both_speak().await;
        }

        talk.press("*3").await;
        talk.anna_speaks_alone().await;
        // Ann's phone can also put Anna on hold.
        talk.anns.hold().await;
        talk.annas.until_hears("music").await;
        talk.connector.kill();
        talk.anns.resume().await;
        talk.connector.start();
        talk.both_speak().await;
        talk.press("*3").await;
        talk.both_speak().await;
        let contact = talk.centre.contact();
        let copy = talk.end().await;
        let voices = recorded(&copy).expect("a recording");
        let goes_on = |heard: &[String]| heard == ["ann", "ann+anna"];
        assert!(
            voices.windows(2).any(goes_on),
            "the call was also recorded during the hold: {voices:?}"
        );

        // The cluster stores the recording's location.
        let day = copy.parent().and_then(Path::file_name).expect("a day").display().to_string();
        talk.connector.until_logs(&format!("RecordingSet(\"kyiv:{day}/{contact}-*\")"));

        talk.connector.kill();
        talk.centre.apply(&SUPPORT.replace("90d", "1ms"));
        talk.connector.start();
        until("both are deleted", || files(&own).is_empty() && files(&copies).is_empty());
    });
}

#[test]
fn agent_records_and_pauses_on_demand() {
    with_asterisk(async || {
        let on_demand = SUPPORT.replace("share = 100", "share = 0");
        let talk = Talk::begin("on-demand", &on_demand).await;
        talk.anna_speaks_alone().await;
        talk.press("*2").await;
        talk.both_speak().await;
        talk.press("*3").await;
        talk.anna_speaks_alone().await;
        talk.end().await;
    });
}
