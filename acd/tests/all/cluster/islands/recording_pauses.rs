//! Unconfirmed recording pauses across a partition.

use super::*;

fn talking() -> Scene {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s
}

fn island_with_call(s: &mut Scene) -> Scene {
    let held = [("c1", Some(s.token("c1")))];
    let mut island = partition(s);
    connect_site(&mut island, &["anna"], &held);
    island
}

fn request_recording(s: &mut Scene, on: bool) {
    s.work("c1", |contact, token| WorkCommand::Record { contact, token, on });
}

fn pauses(s: &Scene) -> Vec<(u64, Option<u64>)> {
    let pauses = s.centre.unconfirmed_pauses(&contact("c1")).iter();
    pauses.map(|pause| (pause.from_ms, pause.until_ms)).collect()
}

#[test]
fn pause_on_island_survives_merge() {
    let mut s = talking();
    let mut island = island_with_call(&mut s);
    request_recording(&mut island, false);
    let paused_at = island.now;
    island.complete("c1");
    merge(&mut s, &mut island);
    restore(&mut s);
    assert_eq!(pauses(&s), [(paused_at, None)]);
}

#[test]
fn resumption_on_island_ends_earlier_pause() {
    let mut s = talking();
    request_recording(&mut s, false);
    let paused_at = s.now;
    let mut island = island_with_call(&mut s);
    request_recording(&mut island, true);
    let resumed_at = island.now;
    merge(&mut s, &mut island);
    assert_eq!(pauses(&s), [(paused_at, Some(resumed_at))]);
    assert_eq!(s.centre.recording_request(s.contact("c1")), Some(true));
}

#[test]
fn pauses_of_both_sides_are_kept() {
    let mut s = talking();
    // The island's replica lacks the cluster's last request.
    let mut island = island_with_call(&mut fork_scene(&s));
    request_recording(&mut s, false);
    let first = s.now;
    partition(&mut s);
    request_recording(&mut island, false);
    let second = island.now;
    merge(&mut s, &mut island);
    assert_eq!(pauses(&s), [(first, Some(second)), (second, None)]);
}
