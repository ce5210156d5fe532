//! Voicemail: routing, the lifetime of its audio, erasure, limits and islands.

use acd::command::{ClusterCommand, ConfigCommand, ContactCommand};
use acd::config::QueueConfig;
use acd::features::voicemail::VoicemailCommand;
use acd::features::voicemail::limits::TOTAL_MINUTES_MAX;
use acd::ids::NodeId;
use acd::level;
use acd::record::{Outcome, Record};
use acd::roles::Role;
use acd::text::Attributes;
use acd::time::Millis;

use super::prompts::asset;
use crate::scene::*;
use crate::state_machine::snapshots::restored;

pub fn deliver(id: &str, seconds: u16) -> VoicemailCommand {
    VoicemailCommand::Deliver {
        contact: contact(id),
        queue: queue("inbox"),
        attributes: Attributes::default().with_prepended("from", "+380441234567").unwrap(),
        audio: asset(seconds),
    }
}

fn scene_at(level: u32) -> Scene {
    let mut s = Scene::at_level(level);
    s.grant("pbx", &[Role::Ingress], Some("kyiv"));
    for id in ["inbox", "other"] {
        let (channels, wait_max) = (all_channels(), seconds(60));
        s.put_queue(QueueConfig { channels, wait_max, length_max: 1, ..queue_config(id) });
    }
    s
}

fn scene() -> Scene {
    scene_at(level::VOICEMAIL)
}

/// Returns the contacts and the assets of the recorded voicemails.
fn recorded(s: &Scene) -> Vec<(&str, acd::asset::Asset)> {
    let files = s.records.iter().filter_map(|record| match record {
        Record::File(file) if file.is_voicemail => Some((file.contact.as_str(), file.asset)),
        _ => None,
    });
    files.collect()
}

#[test]
fn record_keeps_the_audio_after_wrap_up_times_out() {
    let mut s = scene_at(level::CONTACT_FILES);
    s.apply_ok("pbx", deliver("v1", 12));
    s.apply_ok("pbx", deliver("v1", 12));
    s.add_ready_agent("anna", "lviv", &[("inbox", 1)]);
    s.accept("v1");
    s.end("v1");
    s.advance(seconds(3_600));
    assert_eq!(s.record("v1").outcome, Outcome::Handled);
    assert_eq!(recorded(&s), [("v1", asset(12))]);
    assert_eq!((s.centre.assets().len(), s.centre.discarded_voicemails().count()), (0, 0));
}

#[test]
fn finalisation_records_the_live_voicemails() {
    let mut s = scene_at(level::CONTACT_FILES - 1);
    s.apply_ok("pbx", deliver("v1", 12));
    assert_eq!(recorded(&s), []);
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: level::CONTACT_FILES });
    s.advance(seconds(1));
    assert_eq!(recorded(&s), [("v1", asset(12))]);
}

#[test]
fn handling_timeout_requeues_a_voicemail() {
    let mut s = scene_at(level::CONTACT_FILES);
    s.apply_ok("pbx", deliver("v1", 12));
    s.add_ready_agent("anna", "lviv", &[("inbox", 1)]);
    s.accept("v1");
    s.not_ready("anna", "lunch");
    s.advance(Millis::days(2));
    assert_eq!(s.state("v1"), "queued");
}

#[test]
fn audio_lasts_until_the_contact_closes_below_level_7() {
    let mut s = scene();
    let reply = s.apply_ok("pbx", deliver("v1", 12));
    assert_eq!(s.contact("v1").attributes.value("voicemail").as_deref(), Some("12"));
    s.centre = restored(&s.centre);
    s.add_ready_agent("anna", "lviv", &[("inbox", 1)]);
    s.accept("v1");
    s.end("v1");
    assert_eq!(s.centre.assets(), [asset(12)].into());
    s.complete("v1");
    assert_eq!(s.apply_ok("pbx", deliver("v1", 12)), reply, "a retry enqueues nothing");
    assert_eq!(s.refused("pbx", deliver("v1", 13)).code(), "contact-id-reused");
    assert!(s.centre.assets().is_empty());
    assert!(restored(&s.centre).discarded_voicemails().eq([asset(12)]));
}

#[test]
fn voicemail_outlasts_closure_length_limit_and_maximum_wait() {
    let mut s = scene();
    s.apply_ok("pbx", deliver("v1", 1));
    s.apply_ok("pbx", deliver("v2", 2));
    let until = s.centre.now().plus(Millis::days(2));
    s.apply_ok(
        "olena",
        ConfigCommand::CloseQueue { queue: queue("inbox"), until, flush: true, expected: None },
    );
    s.apply_ok("pbx", deliver("v3", 3));
    s.apply_ok("olena", ContactCommand::Move { contact: contact("v1"), to: queue("other") });
    s.lose("kyiv");
    s.advance(seconds(7_200));
    assert_eq!(["v1", "v2", "v3"].map(|id| s.state(id)), ["queued"; 3]);
}

#[test]
fn erasure_discards_the_audio_and_withdraws_unanswered_voicemail() {
    let mut s = scene();
    s.add_ready_agent("anna", "lviv", &[("inbox", 1)]);
    s.apply_ok("pbx", deliver("v1", 1));
    s.accept("v1");
    s.apply_ok("pbx", deliver("v2", 2));
    s.apply_ok("pbx", deliver("v3", 3));
    let contacts = vec![contact("v1"), contact("v2")];
    s.apply_ok(
        "olena",
        ClusterCommand::Erase { key: 7, customers: vec![1], recordings: vec![], contacts },
    );
    assert_eq!((s.state("v1"), s.record("v2").outcome), ("connected", Outcome::Withdrawn));
    assert_eq!(s.centre.assets(), [asset(3)].into());
    assert!(s.centre.discarded_voicemails().eq([asset(1), asset(2)]));

    // A restore omits the customers who were erased after the backup.
    s.centre.leave_out(|_| true);
    assert!(s.centre.assets().is_empty());
}

#[test]
fn delivery_needs_level_5_the_message_channel_and_room() {
    let code = |s: &mut Scene| s.refused("pbx", deliver("v1", 180)).code().to_owned();
    assert_eq!(code(&mut scene_at(level::VOICEMAIL - 1)), "needs-upgrade");
    let mut s = scene();
    s.put_queue(queue_config("inbox"));
    assert_eq!(code(&mut s), "channel-not-taken");
    let mut s = scene();
    for n in 0..TOTAL_MINUTES_MAX / 10 {
        s.apply_ok("pbx", deliver(&format!("old-{n}"), 600));
    }
    assert!(s.refused("pbx", deliver("v1", 1)).to_string().contains("minutes of voicemail"));
}

#[test]
fn island_leaves_voicemail_to_the_cluster() {
    let mut s = scene();
    s.apply_ok("pbx", deliver("v1", 1));
    crate::cluster::islands::enable_island_mode(&mut s);
    s.now += 10_000;
    s.apply_ok("node-1", ClusterCommand::Isolated { epoch: 7, node: NodeId(1) });
    assert_eq!((s.centre.voicemail_count(), s.centre.discarded_voicemails().count()), (0, 0));
    assert_eq!(s.refused("pbx", deliver("v2", 2)).code(), "cut-off");
}
