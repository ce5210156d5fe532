//! A restored centre behaves exactly like the original.

use acd::Centre;
use acd::command::{ClusterCommand, Command, ContactCommand, Submission, WorkCommand};
use acd::config::Step;
use acd::event::Event;
use acd::ids::NodeId;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::time::LogTime;

use super::{bytes_of, full_scene, request_submission, requests, restored};
use crate::generator::CommandGenerator;
use crate::scene::*;

/// A centre and its restored copy, which both receive the same commands.
struct ReplicaPair {
    scene: Scene,
    replica: Centre,
    events: Vec<Event>,
}

impl ReplicaPair {
    fn of(scene: Scene) -> Self {
        let replica = restored(&scene.centre);
        Self::with_replica(scene, replica)
    }

    fn with_replica(scene: Scene, replica: Centre) -> Self {
        let events = scene.events.clone();
        Self { scene, replica, events }
    }

    fn submit(&mut self, submission: Submission) -> Result<Reply, Rejection> {
        let outcome = self.scene.submit(submission.clone());
        let (index, stamp) = (self.scene.index, LogTime(self.scene.now));
        let again = self.replica.apply(index, stamp, submission, &mut self.events);
        assert_eq!(again, outcome);
        assert_eq!(self.events, self.scene.events);
        assert_eq!(self.replica.state_hash(), self.scene.centre.state_hash());
        assert_eq!(self.replica.next_deadline(), self.scene.centre.next_deadline());
        self.events.clear();
        self.scene.events.clear();
        outcome
    }

    fn tick(&mut self) {
        let tick = ClusterCommand::Tick.into();
        self.submit(Submission::new(principal("node-1"), tick)).unwrap();
    }

    fn finish(self) -> Scene {
        self.replica.check_invariants().unwrap();
        assert!(bytes_of(&self.replica) == bytes_of(&self.scene.centre));
        self.scene
    }
}

#[test]
fn restored_centre_behaves_like_original() {
    let mut met = std::collections::BTreeSet::new();
    // Run until the snapshots have covered every contact stage, agent presence and site state.
    for seed in 0..400 {
        if seed >= 4 && met.len() == 8 + 4 + 6 {
            break;
        }
        let mut chance = CommandGenerator::new(seed);
        let mut s = chance.scene();
        let before = 20 + chance.below(400);
        for _ in 0..before {
            s.now += chance.next_delay();
            let submission = chance.submission(&s.centre);
            _ = s.submit(submission);
        }
        for _ in 0..4 {
            let tables = s.centre.tables();
            met.extend(tables.contacts().map(|contact| contact.stage.word()));
            met.extend(tables.agents().map(|agent| agent.presence.word()));
            met.extend(tables.sites().map(|site| site.state.word()));
            // The copy's slots are compact, whereas the original's have holes.
            let mut twins = ReplicaPair::of(s);
            for _ in 0..60 {
                twins.scene.now += chance.next_delay();
                let submission = chance.submission(&twins.scene.centre);
                _ = twins.submit(submission);
            }
            s = twins.finish();
        }
    }
    assert_eq!(met.len(), 8 + 4 + 6, "{met:?}");
}

/// Tests that a cloned centre behaves like its original, although the two share their internal data
/// structures.
#[test]
fn clone_behaves_like_original() {
    for seed in 0..5 {
        let mut chance = CommandGenerator::new(seed);
        let mut s = chance.scene();
        for _ in 0..3 {
            let replica = s.centre.clone();
            let mut twins = ReplicaPair::with_replica(s, replica);
            for _ in 0..40 {
                twins.scene.now += chance.next_delay();
                let submission = chance.submission(&twins.scene.centre);
                _ = twins.submit(submission);
            }
            s = twins.finish();
        }
    }
}

#[test]
fn restored_centre_matches_original_through_all_deadlines() {
    let mut twins = ReplicaPair::of(full_scene());
    while let Some(next) = twins.scene.centre.next_deadline() {
        twins.scene.now = twins.scene.now.max(next.0);
        twins.tick();
    }
    assert!(twins.scene.now > MORNING_MS + 7_200_000, "the callback was made");
    twins.finish();
}

#[test]
fn overdue_deadlines_fire_in_same_order_after_restore() {
    let mut s = Scene::new();
    let mut config = queue_config("billing");
    config.steps.push(Step { after: seconds(10), head_start: seconds(1), ..Step::default() });
    config.wait_max = seconds(20);
    s.put_queue(config);
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
    let apply = |s: &mut Scene, who: &str, command: Command| {
        s.index += 1;
        let submission = Submission::new(principal(who), command);
        s.centre.apply(s.index, LogTime(s.now), submission, &mut s.events).unwrap();
    };
    for n in 0..2_500 {
        let mut enqueue = call(&format!("c{n}"), "billing");
        if n % 5 == 0 {
            // Some contacts prefer an offline agent; that preference is dropped immediately.
            (enqueue.preferred, enqueue.preferred_wait) = (Some(agent("anna")), Some(seconds(15)));
        }
        apply(&mut s, "edge-kyiv", ContactCommand::Enqueue(enqueue).into());
    }
    // A step is due for every contact, but fires only for the first 1,000.
    s.now += 10_000;
    apply(&mut s, "node-1", ClusterCommand::Tick.into());
    let at = |s: &Centre, n: usize| s.contact(&contact(&format!("c{n}"))).map(|c| c.step);
    assert_eq!((at(&s.centre, 999), at(&s.centre, 1_000)), (Some(1), Some(0)));
    let replica = restored(&s.centre);
    assert_eq!(
        (at(&replica, 999), at(&replica, 1_000)),
        (Some(1), Some(0)),
        "no timer fires twice"
    );
    assert!(replica.next_deadline().unwrap() <= replica.now());

    let mut twins = ReplicaPair::of(s);
    // A command on a remaining contact first fires that contact's deadline. Then the maximum wait
    // expires for all contacts while steps are still due.
    let hang_up = ContactCommand::HangUp { contact: contact("c2400") }.into();
    twins.submit(Submission::new(principal("edge-kyiv"), hang_up)).unwrap();
    twins.scene.now += 10_000;
    for _ in 0..3 {
        twins.tick();
    }
    let mut twins = ReplicaPair::of(twins.scene);
    while twins.scene.centre.next_deadline().is_some_and(|next| next <= twins.scene.centre.now()) {
        twins.tick();
    }
    assert_eq!(twins.scene.centre.counts().0, 0);
    twins.finish();
}

#[test]
fn preferred_agent_wait_survives_restore() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[]);
    let apply = |s: &mut Scene, who: &str, command: Command| {
        s.index += 1;
        let submission = Submission::new(principal(who), command);
        s.centre.apply(s.index, LogTime(s.now), submission, &mut s.events).unwrap();
    };
    // Anna serves no queue but is the preferred agent. She takes one call, and 1,200 more wait for
    // her.
    for n in 0..1_201 {
        let mut enqueue = call(&format!("c{n}"), "billing");
        (enqueue.preferred, enqueue.preferred_wait) = (Some(agent("anna")), Some(seconds(10)));
        apply(&mut s, "edge-kyiv", ContactCommand::Enqueue(enqueue).into());
    }
    s.connect("c0");
    // All preferences have expired, but only 1,000 were processed. Re-evaluating them on restore
    // would wrongly drop the rest.
    s.now += 10_000;
    apply(&mut s, "node-1", ClusterCommand::Tick.into());
    let request =
        |s: &Centre, n: usize| s.contact(&contact(&format!("c{n}"))).unwrap().preferred.clone();
    assert!(request(&s.centre, 1_000).is_none() && request(&s.centre, 1_001).is_some());
    let replica = restored(&s.centre);
    assert!(request(&replica, 1_000).is_none() && request(&replica, 1_001).is_some());
    // Anna completes her call in the same entry that drops the remaining preferences.
    let mut twins = ReplicaPair::of(s);
    let (contact, token) = (contact("c0"), twins.scene.token("c0"));
    let end = WorkCommand::Complete { contact, token, disposition: None, resolved: None };
    twins.submit(Submission::new(principal("anna"), end.into())).unwrap();
    twins.tick();
    assert!(request(&twins.replica, 1_200).is_none());
    twins.finish();
}

#[test]
fn deduplication_survives_restore() {
    let mut s = full_scene();
    s.hang_up("near1", "lviv");
    let mut twins = ReplicaPair::of(s);
    // A retry gets the original reply; reusing the id for another command is rejected.
    for (n, command) in requests().into_iter().enumerate() {
        _ = twins.submit(request_submission(n as u128, command));
    }
    let time = twins.submit(request_submission(4, requests().remove(4))).unwrap();
    assert!(matches!(time, Reply::Time { now: LogTime(now), .. } if now == MORNING_MS + 5_000));
    let rejection = twins.submit(request_submission(5, requests().remove(5))).unwrap_err();
    assert!(
        matches!(&rejection, Rejection::FirstAnswer { code, .. } if &**code == "wrong-site-state")
    );
    let reused = twins.submit(request_submission(0, requests().remove(1))).unwrap_err();
    assert_eq!(reused, Rejection::RequestReused);
    // A closed contact is still remembered, so its id cannot be reused yet.
    let edge = |id: &str, command: ContactCommand| Submission::new(principal(id), command.into());
    let hang_up = ContactCommand::HangUp { contact: contact("near1") };
    assert_eq!(twins.submit(edge("edge-lviv", hang_up)), Ok(Reply::Done));
    let again = ContactCommand::Enqueue(call("near1", "near"));
    let again = twins.submit(edge("edge-lviv", again)).unwrap();
    assert!(matches!(again, Reply::Enqueued { .. }));
    assert_eq!(twins.scene.state("near1"), "closed");
    let other = ContactCommand::Enqueue(call("near1", "calls"));
    let other = twins.submit(edge("edge-lviv", other)).unwrap_err();
    assert_eq!(other, Rejection::ContactIdReused { contact: contact("near1") });
    // Both copies expire the request at the same time.
    for _ in 0..12 {
        twins.scene.now += 60_000;
        twins.tick();
    }
    let forgotten = twins.submit(request_submission(4, requests().remove(4))).unwrap_err();
    assert_eq!(forgotten, Rejection::RequestTooOld);
    twins.finish();
}

#[test]
fn divergence_is_reported_after_restore() {
    let mut s = Scene::new();
    s.apply_ok("node-1", ClusterCommand::Checkpoint { about: 0, votes: Vec::new() });
    let about = s.index;
    let mut twins = ReplicaPair::of(s);
    let vote = |node, hash| acd::command::CheckpointVote { node: NodeId(node), hash };
    let votes = vec![vote(1, 1), vote(2, 1)];
    let next = ClusterCommand::Checkpoint { about, votes }.into();
    twins.submit(Submission::new(principal("node-1"), next)).unwrap();
    let mut replica = restored(&twins.scene.centre);
    let about = twins.scene.index;
    let next = ClusterCommand::Checkpoint { about, votes: vec![vote(1, 1), vote(2, 1)] }.into();
    let mut events = Vec::new();
    let submission = Submission::new(principal("node-1"), next);
    replica.apply(about + 1, LogTime(twins.scene.now), submission, &mut events).unwrap();
    assert!(
        events
            .iter()
            .any(|event| matches!(event, Event::Diverged { index, .. } if *index == about))
    );
}
