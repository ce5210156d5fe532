//! The first log entries of a new cluster.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use chaos_tests::cluster::{Cluster, ObserverFactory};
use chaos_tests::sim::faults::set_fsync;
use chaos_tests::sim::{Network, run};
use node::config::Profile;
use node::raft::LogId;
use node::replica::{ObservedEntry, Observer};

use crate::cluster::start_all;

#[derive(Default)]
struct RejectionCodes(Mutex<Vec<String>>);

impl Observer for RejectionCodes {
    fn applied(&self, entry: ObservedEntry<'_>) {
        let rejections = entry.results.0.iter().filter_map(|result| result.as_ref().err());
        self.0.lock().unwrap().extend(rejections.map(|rejection| rejection.code().to_owned()));
    }

    fn on_restored(&self, _: Option<LogId>, _: u128) {}
}

/// On a slow disk, the bootstrap begins before any entry has advanced log time.
#[test]
fn first_request_is_not_rejected_as_too_old() {
    for fsync in [1, 30, 60, 120].map(Duration::from_millis) {
        run(1, move |world| async move {
            let codes = Arc::new(RejectionCodes::default());
            let observer = codes.clone();
            let observers: ObserverFactory = Arc::new(move |_| observer.clone());
            let network = Network::new(&world);
            let cluster = Cluster::found(&world, &network, &["kyiv"], Profile::Metro, observers);
            set_fsync(&cluster, &[1], fsync..fsync);
            start_all(cluster).await;
            let codes = codes.0.lock().unwrap();
            assert!(!codes.iter().any(|code| code == "request-too-old"), "{fsync:?}: {codes:?}");
        });
    }
}
