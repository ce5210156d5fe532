//! Each channel has its own service-level threshold.

use acd::board::UrgentWait;
use acd::channel::{Channel, Channels};
use acd::command::Put;
use acd::config::{QueueConfig, QueueOptions, WholeQueue};
use acd::level;
use acd::time::Millis;

use crate::scene::*;

fn blended_queue() -> QueueConfig {
    QueueConfig { channels: all_channels(), ..queue_config("billing") }
}

fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(blended_queue());
    s
}

#[test]
fn email_keeps_the_threshold_of_its_time() {
    let mut s = scene();
    let answer_after_30_s = |s: &mut Scene, id: &str| {
        s.enqueue(on_channel(Channel::Email, id, "billing"), "kyiv");
        s.advance(seconds(30));
        s.set_ready("anna");
        s.accept(id);
        s.complete(id);
        s.not_ready("anna", "lunch");
    };
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.not_ready("anna", "lunch");
    answer_after_30_s(&mut s, "m1");
    let options = QueueOptions { email_threshold: Some(seconds(10)), ..QueueOptions::default() };
    s.apply_ok("olena", Put::new(WholeQueue { options, ..blended_queue().into() }));
    answer_after_30_s(&mut s, "m2");

    let today = s.centre.queue(&queue("billing")).unwrap().metrics.today;
    assert_eq!((today.answered, today.answered_in_target), (2, 1));
    let thresholds = ["m1", "m2"].map(|id| s.record(id).targets[0].within);
    assert_eq!(thresholds, [Millis::hours(24), seconds(10)]);
}

#[test]
fn only_a_queue_of_deferred_work_keeps_a_short_target() {
    let mut s = scene();
    let deferred = Channels::of(&[Channel::Email, Channel::Message]);
    let mixed = deferred.with(Channel::Chat);
    for (channels, within, expected) in [
        (mixed, 60, [60, 14_400, 86_400]),
        (mixed, 28_800, [28_800, 28_800, 86_400]),
        (deferred, 20, [20, 14_400, 86_400]),
        (deferred, 600, [600, 600, 600]),
    ] {
        let mut config = QueueConfig { channels, ..queue_config("billing") };
        config.target.within = seconds(within);
        s.put_queue(config);
        let billing = s.centre.queue(&queue("billing")).unwrap();
        let thresholds = |level| {
            [Channel::Chat, Channel::Message, Channel::Email]
                .map(|channel| billing.target(channel, level).within)
        };
        assert_eq!(thresholds(level::CHANNEL_TARGETS), expected.map(seconds));
        assert_eq!(thresholds(level::CHANNEL_TARGETS - 1), [seconds(within); 3]);
    }
}

#[test]
fn late_call_is_more_urgent_than_an_older_email() {
    let mut s = scene();
    s.enqueue(on_channel(Channel::Email, "m1", "billing"), "kyiv");
    s.advance(seconds(600));
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(30));
    let board = s.centre.board();
    let call = UrgentWait { wait: seconds(30), threshold: seconds(20) };
    let email = UrgentWait { wait: seconds(630), threshold: Millis::hours(24) };
    let rows = board.queue_rows(None);
    assert_eq!((rows[0].oldest_wait, rows[0].most_urgent), (Some(email.wait), Some(call)));
    assert_eq!(board.queues_lately()[0].channel_waits, [call, email]);
    assert_eq!(board.longest_wait(), Some((queue("billing"), call.wait)), "a drill's stop rule");
}
