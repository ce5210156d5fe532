//! Alarms for the work and retention that a restore holds, and for the nodes and sites that a
//! recovery or restore leaves behind.
//!
//! Old nodes may not know the address of any current node, so the current nodes probe for them.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use acd::ids::{AlarmId, SiteId};
use acd::time::{LogTime, Millis};
use acd::{Centre, alarm, level};
use futures::future::join_all;
use openraft_rt::AsyncRuntime;
use proto::peer::v1::MembersRequest;
use tonic::{Code, Status};

use super::rules::WantedAlarm;
use crate::errors;
use crate::identity::{HandshakeError, utc_date};
use crate::leader::tasks::LeaderTasks;
use crate::raft::stored::member_from_stored;
use crate::raft::{Member, NodeId};
use crate::rpc::RpcError;

/// The pause between probes of the old nodes, and the timeout of each probe.
const PROBE_INTERVAL: Duration = Duration::from_secs(5);
/// For how long after a recovery old nodes are probed. Their certificates then have expired.
const PROBE_PERIOD: Millis = Millis::days(90);
/// The notice before recordings expire again after a restore. It outlasts a long weekend.
const RETENTION_NOTICE: Millis = Millis::days(4);

/// The first old node that responded to the latest probes.
type RunningOldNode = Arc<Mutex<Option<(NodeId, Member)>>>;

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    pub(super) fn restore_alarms(
        &self,
        old_node: &RunningOldNode,
    ) -> BTreeMap<AlarmId, WantedAlarm> {
        let view = self.state.view();
        let centre = view.centre();
        let is_holding =
            centre.held_replies().next().is_some() || centre.held_callbacks().next().is_some();
        let held = is_holding.then(|| ("restore-held", alarm::restore_held(), false));
        let old = old_node.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let old =
            old.map(|(node, member)| ("old-nodes", alarm::old_node(node, member.address), true));
        let retention = retention_notice(centre).map(|text| ("retention-resumes", text, false));
        let alarms =
            held.into_iter().chain(old).chain(retention).filter_map(|(id, text, is_critical)| {
                Some((AlarmId::new(id).ok()?, WantedAlarm::new(text, is_critical)?))
            });
        let empty = sites_without_nodes(centre).filter_map(|site| {
            let id = AlarmId::new(&format!("site-without-nodes:{site}")).ok()?;
            Some((id, WantedAlarm::new(alarm::site_without_nodes(site), false)?))
        });
        alarms.chain(empty).collect()
    }

    /// Starts the probes. Followers probe too, so that the alarm survives a leader change.
    pub(super) fn watch_for_old_nodes(self: &Arc<Self>) -> RunningOldNode {
        let result = RunningOldNode::default();
        let (tasks, found) = (self.clone(), result.clone());
        drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(async move {
            loop {
                let mut probes = Vec::new();
                for (node, member) in tasks.old_nodes() {
                    probes.push(tasks.probe_old_node(node, member));
                }
                let first = join_all(probes).await.into_iter().flatten().next();
                *found.lock().unwrap_or_else(PoisonError::into_inner) = first;
                RT::sleep(PROBE_INTERVAL).await;
            }
        })));
        result
    }

    /// Returns the old nodes to probe, which excludes addresses that current members have reused.
    fn old_nodes(&self) -> Vec<(NodeId, Member)> {
        let view = self.state.view();
        let centre = view.centre();
        let restored = centre.last_restore().map(|restore| LogTime(restore.restored_ms));
        let since = centre.recovery().map(|recovery| recovery.at).max(restored);
        if since.is_none_or(|since| centre.now().since(since) > PROBE_PERIOD) {
            return Vec::new();
        }
        let current = self.directory.all();
        let old = centre.old_nodes().iter().filter_map(|it| member_from_stored(it.clone()).ok());
        old.filter(|(_, old)| current.iter().all(|(_, it)| it.address != old.address)).collect()
    }

    async fn probe_old_node(&self, node: NodeId, member: Member) -> Option<(NodeId, Member)> {
        let mut client = self.peers.probe_client(node, &member);
        let response = RT::timeout(PROBE_INTERVAL, client.members(MembersRequest {})).await.ok()?;
        let is_ca_replaced = self.state.view().centre().is_ca_replaced();
        is_from_old_node(&response.err()?, is_ca_replaced).then_some((node, member))
    }
}

/// Returns the sites that have had a node, and have none. Other sites may need none.
fn sites_without_nodes(centre: &Centre) -> impl Iterator<Item = &SiteId> {
    centre.tables().sites().map(|site| site.id()).filter(|site| {
        let has_had_node = centre.site_launch_options(site).is_some()
            || centre.old_nodes().iter().any(|old| old.site == site.as_str());
        centre.version() >= level::AUTOMATIC_BACKUPS
            && has_had_node
            && centre.nodes().all(|(_, at)| at != *site)
    })
}

/// Returns the alarm text while a centre that records calls nears the end of suspended retention.
fn retention_notice(centre: &Centre) -> Option<String> {
    let (now, end) = (centre.now(), centre.recording_retention_resumes()?);
    let is_due = now < end
        && end <= now.plus(RETENTION_NOTICE)
        && centre.tables().queues().any(|queue| queue.recording.is_some());
    is_due.then(|| alarm::retention_resumes(utc_date(end)))
}

/// Returns whether a probe's error shows that an old node is running.
fn is_from_old_node(error: &Status, is_ca_replaced: bool) -> bool {
    if let Some(RpcError::Connect { source, .. }) = RpcError::of(error) {
        return is_ca_replaced && HandshakeError::of(source) == HandshakeError::OtherCa;
    }
    // TLS has proved the node's id. An old node rejects the probe of a non-member, whereas a current
    // member that has the same id and address under another name has another disk.
    error.code() == Code::PermissionDenied && errors::text_of(error).id != "peer-other-disk"
}

#[cfg(test)]
mod tests {
    use std::io;

    use super::*;

    #[test]
    fn foreign_certificate_is_an_old_node_only_after_the_ca_was_replaced() {
        let failed = |error: io::Error| {
            let (address, source) = ("lviv-1:7400".to_owned(), Arc::new(error));
            Status::from_error(Box::new(RpcError::Connect { address, source }))
        };
        let foreign = rustls::Error::from(rustls::CertificateError::UnknownIssuer);
        let foreign = failed(io::Error::other(foreign));
        assert!(is_from_old_node(&foreign, true) && !is_from_old_node(&foreign, false));
        assert!(!is_from_old_node(&failed(io::ErrorKind::ConnectionRefused.into()), true));
    }
}
