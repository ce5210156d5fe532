//! The report of an island drill includes the callers of the drilled site.

use acd::command::{ClusterCommand, DrillCommand};
use acd::drill::DrillPlan;

use super::{centre, connect_site, merge, partition};
use crate::scene::*;

#[test]
fn island_waits_count_in_the_phase_in_which_they_ended() {
    let mut s = centre();
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("before", "billing", "kyiv");
    s.connect("before");
    let held = [("before", Some(s.token("before")))];
    s.advance(seconds(1));
    let plan = DrillPlan { overload: true, duration: seconds(60), ..drill_of("kyiv") };
    s.apply_ok("olena", DrillCommand::Isolate { plan, expected: None });

    let mut island = partition(&mut s);
    connect_site(&mut island, &["anna"], &held);
    for id in ["abandons", "talks-on", "abandons-after", "waits-on"] {
        island.call(id, "billing", "kyiv");
    }
    island.advance(seconds(12));
    island.hang_up("abandons", "kyiv");
    island.advance(seconds(13));
    island.complete("before");
    island.connect("talks-on");
    island.advance(seconds(30));
    island.hang_up("abandons-after", "kyiv");
    let held = [("talks-on", Some(island.token("talks-on"))), ("waits-on", None)];
    merge(&mut s, &mut island);
    connect_site(&mut s, &["anna"], &held);
    s.apply_ok("node-1", ClusterCommand::Tick);

    let drill = s.centre.running_drill().expect("the drill is still running");
    let (during, after) = (drill.during, drill.after);
    assert_eq!((during.offered, during.answered, during.abandoned), (2, 1, 1));
    assert_eq!((during.answered_in_target, during.wait_max_ms), (0, 25_000));
    assert_eq!((after.offered, after.abandoned), (1, 1));
    assert_eq!((drill.facts.stranded, drill.facts.resumed), (1, 1));
}
