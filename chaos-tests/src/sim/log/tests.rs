use bytes::Bytes;
use node::raft::LeaderId;
use openraft_rt::{AsyncRuntime, Oneshot};

use super::*;
use crate::sim::run;

const NODE: Host = Host::Node(1);
const SECOND: Duration = Duration::from_secs(1);

fn id(index: u64) -> LogId {
    LogId::new(LeaderId { term: 1, node_id: 1 }, index)
}

fn entry(index: u64) -> Entry {
    let payload = EntryPayload::Normal(EntryBytes(Bytes::from(vec![0; 100])));
    Entry { log_id: id(index), payload }
}

fn vote(term: u64) -> Vote {
    Vote { leader_id: LeaderId { term, node_id: 1 }, committed: false }
}

async fn append(log: &mut SimLog, indexes: Range<u64>) {
    let entries: Vec<_> = indexes.map(entry).collect();
    log.append(entries, IOFlushed::noop()).await.expect("appended");
}

fn last(log: &SimLog) -> Option<u64> {
    log.entries().last().map(|entry| entry.log_id.index)
}

#[test]
fn append_is_readable_immediately_and_durable_after_fsync() {
    run(1, |world| async move {
        let mut log = SimLog::new(&world, NODE);
        append(&mut log, 0..3).await;
        let (sender, flushed) = <NodeRuntime as AsyncRuntime>::Oneshot::channel();
        log.append([entry(3)], IOFlushed::signal(sender)).await.expect("appended");
        assert_eq!(log.try_get_log_entries(..).await.expect("read").len(), 4);
        assert_eq!(log.durable_state(), (None, None));
        flushed.await.expect("told").expect("flushed");
        assert!(world.now() >= FSYNC.start);
        assert_eq!(log.durable_state(), (Some(id(3)), None));
    });
}

#[test]
fn power_cut_keeps_synced_entries_and_unsynced_prefix() {
    let mut seen = Vec::new();
    for seed in 0..64 {
        let left = run(seed, |world| async move {
            let mut log = SimLog::new(&world, NODE);
            append(&mut log, 0..2).await;
            world.sleep(SECOND).await;
            append(&mut log, 2..4).await;
            log.truncate_after(Some(id(2))).await.expect("truncated");
            world.crash(NODE);
            assert_eq!(log.durable_state().0.map(|id| id.index), last(&log));
            last(&log)
        });
        seen.push(left);
    }
    seen.sort();
    seen.dedup();
    // None, half or all of the append survives. Keeping the later truncation also leaves half.
    assert_eq!(seen, [Some(1), Some(2), Some(3)]);
}

#[test]
fn killed_process_loses_no_entries() {
    run(1, |world| async move {
        let mut log = SimLog::new(&world, NODE);
        append(&mut log, 0..2).await;
        world.kill(NODE);
        assert_eq!(last(&log), Some(1));
    });
}

#[test]
fn save_vote_returns_only_when_durable() {
    run(1, |world| async move {
        let mut log = SimLog::new(&world, NODE);
        log.set_fsync(SECOND..SECOND);
        log.save_vote(&vote(2)).await.expect("saved");
        assert_eq!(world.now(), SECOND);
        world.crash(NODE);
        assert_eq!(log.read_vote().await.expect("read"), Some(vote(2)));
    });
}

#[test]
fn unpersisted_vote_is_lost_in_crash() {
    run(1, |world| async move {
        let mut log = SimLog::new(&world, NODE);
        log.set_mutations(Mutations { vote_not_persisted: true, ..Mutations::default() });
        log.save_vote(&vote(2)).await.expect("saved");
        assert_eq!(log.read_vote().await.expect("read"), Some(vote(2)));
        world.crash(NODE);
        assert_eq!(log.read_vote().await.expect("read"), None);
    });
}

#[test]
fn crash_at_append_precedes_fsync_and_stops_task() {
    run(1, |world| async move {
        let log = SimLog::new(&world, NODE);
        let lifetime = world.lifetime(NODE);
        log.crash_at_append(2);
        let mut inner = log.clone();
        let task = world.spawn_on(NODE, async move {
            append(&mut inner, 0..1).await;
            NodeRuntime::sleep(SECOND).await;
            append(&mut inner, 1..2).await;
            append(&mut inner, 2..3).await;
        });
        world.wait_for_end(lifetime).await;
        assert_eq!(world.now(), SECOND);
        assert!(task.await.is_err());
        assert!(last(&log) == Some(0) || last(&log) == Some(1));
        assert_eq!(log.append_count(), 2);
    });
}

#[test]
fn limited_read_returns_at_least_one_entry() {
    run(1, |world| async move {
        let mut log = SimLog::new(&world, NODE);
        append(&mut log, 0..10).await;
        log.set_read_limit(250);
        assert_eq!(log.limited_get_log_entries(0, 10).await.expect("read").len(), 2);
        log.set_read_limit(1);
        assert_eq!(log.limited_get_log_entries(4, 10).await.expect("read").len(), 1);
    });
}

#[test]
fn failing_disk_fails_writes() {
    run(1, |world| async move {
        let mut log = SimLog::new(&world, NODE);
        log.fail_writes(Some(io::ErrorKind::StorageFull));
        assert!(log.append([entry(0)], IOFlushed::noop()).await.is_err());
        assert!(log.save_vote(&vote(2)).await.is_err());
        log.fail_writes(None);
        append(&mut log, 0..1).await;
        log.wipe();
        assert_eq!(last(&log), None);
    });
}

#[test]
fn stall_accepts_writes_but_delays_reads_and_fsyncs() {
    run(1, |world| async move {
        let mut log = SimLog::new(&world, NODE);
        log.set_stalled(true);
        append(&mut log, 0..2).await;
        let read = NodeRuntime::timeout(SECOND, log.try_get_log_entries(..)).await;
        assert_eq!((read.is_err(), log.durable_state()), (true, (None, None)));
        log.set_stalled(false);
        world.sleep(SECOND).await;
        assert_eq!(log.try_get_log_entries(..).await.expect("read").len(), 2);
        assert_eq!(log.durable_state(), (Some(id(1)), None));
    });
}
