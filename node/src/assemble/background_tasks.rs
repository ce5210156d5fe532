//! Starts the background tasks that run on every node.

use std::sync::Arc;

use openraft_rt::AsyncRuntime;

use super::Assembly;
use crate::api::maintain_totals;
use crate::identity::CaKeyPresence;
use crate::joining::{CaKeyReplicator, Renewal};
use crate::peer_api::PeerService;
use crate::peers::discover;
use crate::replica::{
    expire_records, maintain_columns, maintain_events, maintain_index, purge_erased_events,
};

impl<RT: AsyncRuntime> Assembly<RT> {
    /// Starts peer discovery, CA key replication and certificate renewal.
    pub(super) fn start_peer_upkeep(&self, ca_key_presence: &CaKeyPresence) {
        let discovery = discover::<RT>(self.directory.clone(), self.peers.clone());
        self.spawn_until_shutdown("peer discovery", discovery);
        let authority_key = CaKeyReplicator {
            state: self.state.clone(),
            raft: self.raft.clone(),
            node: self.node(),
            directory: self.directory.clone(),
            peers: self.peers.clone(),
            peer_probes: self.peer_probes.clone(),
            credentials: self.credentials.clone(),
            secret_store: self.secret_store.clone(),
            ca_key_presence: ca_key_presence.clone(),
        };
        self.spawn_until_shutdown("the CA key watcher", authority_key.run());
        let renewal = Renewal {
            raft: self.raft.clone(),
            node: self.node(),
            directory: self.directory.clone(),
            peers: self.peers.clone(),
            peer_probes: self.peer_probes.clone(),
            credentials: self.credentials.clone(),
            secret_store: self.secret_store.clone(),
            wall_clock: self.wall_clock.clone(),
        };
        self.spawn_until_shutdown("certificate renewal", renewal.run());
    }

    /// Starts the tasks that fetch missing records, delete expired ones and maintain derived data.
    pub(super) fn start_record_upkeep(&self, service: Arc<PeerService<RT>>) {
        let fill = async move { service.backfill_records().await };
        drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(fill)));
        let records = &self.storage.records;
        let expire = expire_records::<RT>(self.state.clone(), records.clone());
        drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(expire)));
        if records.totals().is_enabled() {
            let totals = maintain_totals::<RT>(self.state.clone(), records.clone());
            drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(totals)));
        }
        if records.needs_maintenance() {
            let load = self.storage.segments.load();
            let columns = maintain_columns::<RT>(self.state.clone(), records.clone(), load);
            drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(columns)));
            drop(RT::spawn(
                self.shutdown.cancel_on_shutdown::<RT>(maintain_index::<RT>(records.clone())),
            ));
        }
    }

    /// Starts the tasks that write, expire and erase events, and that fetch missing events and
    /// dashboard snapshots.
    pub(super) fn spawn_event_tasks(&self, service: Arc<PeerService<RT>>) {
        let events = &self.storage.events;
        if events.is_enabled() {
            let keep = maintain_events::<RT>(self.state.clone(), events.clone());
            drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(keep)));
            let records = self.storage.records.clone();
            let forget = purge_erased_events::<RT>(self.state.clone(), events.clone(), records);
            drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(forget)));
            let peer_service = service.clone();
            let fill = async move { peer_service.backfill_events().await };
            drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(fill)));
        }
        let fill = async move { service.backfill_dashboard_snapshots().await };
        drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(fill)));
    }

    /// Starts disk rollback detection, which queries peers for what this node previously
    /// acknowledged.
    pub(super) fn spawn_rollback_detection(&self) {
        let recall = self.rollback.clone().run(
            self.raft.clone(),
            self.directory.clone(),
            self.peers.clone(),
            self.config.timing,
        );
        drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(recall)));
    }

    /// Starts the task that ends this node's isolation when a drill expires.
    pub(super) fn start_fence_expiry(&self) {
        let fence = self.fence.clone();
        let watch = async move { fence.run_expiry::<RT>().await };
        self.spawn_until_shutdown("the fence watcher", watch);
    }
}
