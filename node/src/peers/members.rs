//! The member directory, and the peer call headers that identify the intended disk.
//!
//! A node that loses its disk forgets its votes and acknowledgements. Every disk therefore has
//! an *incarnation*, a random number in its storage marker. The membership records each node's
//! incarnation, and every peer call carries those of both caller and callee.

use std::collections::BTreeMap;
use std::sync::{Arc, PoisonError, RwLock};

use hyper::http::{HeaderName, HeaderValue};
use i18n::error_text;
use storage::DiskIdentity;
use tokio::sync::Notify;
use tonic::Status;
use tonic::metadata::MetadataMap;

use super::cloned_disk::CloneDetector;
use crate::errors;
use crate::identity::node_of;
use crate::raft::{Member, NodeId};
use crate::rpc::Caller;

const CLUSTER: HeaderName = HeaderName::from_static("quorumcall-cluster");
const FROM: HeaderName = HeaderName::from_static("quorumcall-from");
const FROM_INCARNATION: HeaderName = HeaderName::from_static("quorumcall-from-incarnation");
const TO_INCARNATION: HeaderName = HeaderName::from_static("quorumcall-to-incarnation");
/// Request header carrying the sender's boot number. `FROM_ADDRESS` carries its configured address.
const FROM_BOOT_NUMBER: HeaderName = HeaderName::from_static("quorumcall-from-start");
const FROM_ADDRESS: HeaderName = HeaderName::from_static("quorumcall-from-address");

/// Response header that tells the calling node that it was removed from the cluster, so its
/// certificate is no longer accepted.
///
/// The value is the responder's disk incarnation. The caller ignores the notice if that is not the
/// incarnation it knows, because a responder that has been through a recovery belongs to a
/// different cluster.
pub const REMOVED_HEADER: &str = "quorumcall-dismissed";

/// Response header added to a removal notice if the responder holds the CA key, so that the removed
/// node's copy is not needed.
pub const CA_KEY_HELD_HEADER: &str = "quorumcall-authority-kept";

pub type Headers = Vec<(HeaderName, HeaderValue)>;

/// Returns the headers for RPCs to member `to`.
pub(super) fn headers(directory: &MemberDirectory, to: &Member) -> Headers {
    let MemberDirectory { own, process, .. } = directory;
    let mut headers = vec![
        (CLUSTER, hex(own.cluster)),
        (FROM, HeaderValue::from(own.node)),
        (FROM_INCARNATION, hex(own.incarnation)),
        (TO_INCARNATION, hex(to.incarnation)),
    ];
    if let Some(ProcessIdentity { boot_number, address }) = &**process {
        headers.push((FROM_BOOT_NUMBER, HeaderValue::from(*boot_number)));
        // Omit an address that is not a valid header value.
        headers.extend(HeaderValue::from_str(address).ok().map(|address| (FROM_ADDRESS, address)));
    }
    headers
}

/// Returns the caller's boot number, or `None` if it runs an older release.
fn caller_boot_number(metadata: &MetadataMap) -> Option<u64> {
    metadata.get(FROM_BOOT_NUMBER.as_str())?.to_str().ok()?.parse().ok()
}

fn hex(number: u128) -> HeaderValue {
    // Hex digits are always a valid header value.
    HeaderValue::from_str(&format!("{number:032x}")).unwrap_or(HeaderValue::from_static(""))
}

/// The members known to this node, kept in sync with the Raft membership. Clones share state.
#[derive(Clone, Debug)]
pub struct MemberDirectory {
    own: Arc<DiskIdentity>,
    process: Arc<Option<ProcessIdentity>>,
    clone_detector: CloneDetector,
    members: Arc<RwLock<KnownMembers>>,
    unknown_caller: Arc<Notify>,
}

/// Identifies this node's current process to its peers.
#[derive(Debug)]
struct ProcessIdentity {
    /// The boot number, which identifies this run of the process.
    boot_number: u64,
    /// The `host:port` address in this node's own configuration.
    address: String,
}

/// The cluster members that this node knows of, from the Raft membership or from peers.
#[derive(Debug)]
struct KnownMembers {
    /// Members in the Raft membership.
    members: BTreeMap<NodeId, Member>,
    /// Members learnt from a peer and not yet in the local Raft membership. This node's log may be
    /// too stale to include the leader.
    introduced: BTreeMap<NodeId, Member>,
}

impl MemberDirectory {
    /// Creates a directory from the bootstrap members, or from those learnt when joining.
    pub fn new(own: DiskIdentity, members: BTreeMap<NodeId, Member>) -> Self {
        let known = KnownMembers { members, introduced: BTreeMap::new() };
        Self {
            own: Arc::new(own),
            process: Arc::default(),
            clone_detector: CloneDetector::default(),
            members: Arc::new(RwLock::new(known)),
            unknown_caller: Arc::default(),
        }
    }

    /// Sets the boot number and address that are sent to peers, so that they can detect a cloned
    /// disk.
    pub fn with_boot(self, boot_number: u64, address: String) -> Self {
        Self { process: Arc::new(Some(ProcessIdentity { boot_number, address })), ..self }
    }

    /// Returns the boot number, or 0 if none is set.
    pub fn boot_number(&self) -> u64 {
        self.process.as_ref().as_ref().map_or(0, |process| process.boot_number)
    }

    /// Returns this node's configured address, or `None` before `with_boot` is called.
    pub fn own_address(&self) -> Option<&str> {
        self.process.as_ref().as_ref().map(|process| process.address.as_str())
    }

    /// Returns the cloned-disk detector.
    pub fn clone_detector(&self) -> &CloneDetector {
        &self.clone_detector
    }

    /// Records a periodic RPC from an already authorised member, for cloned-disk detection.
    pub fn record_call(&self, node: NodeId, metadata: &MetadataMap) {
        let address = metadata.get(FROM_ADDRESS.as_str()).and_then(|address| address.to_str().ok());
        if let (Some(start), Some(address)) = (caller_boot_number(metadata), address) {
            self.clone_detector.record_call(node, start, address);
        }
    }

    /// Rejects a Raft RPC from a clone of a member's disk, that is, from the process that is not at
    /// the member's registered address. Otherwise both processes could vote and lead.
    ///
    /// # Errors
    ///
    /// Returns `PermissionDenied` if the sender is the clone.
    pub fn check_not_clone(&self, node: NodeId, metadata: &MetadataMap) -> Result<(), Status> {
        if caller_boot_number(metadata)
            .is_some_and(|start| self.clone_detector.is_clone(node, start))
        {
            return Err(errors::permission_denied(error_text!("peer-cloned", node)));
        }
        Ok(())
    }

    /// Returns whether the sender of an RPC may be a clone of `node` that is not yet detected.
    pub fn may_be_clone(&self, node: NodeId, metadata: &MetadataMap) -> bool {
        caller_boot_number(metadata)
            .is_some_and(|boot| self.clone_detector.may_be_clone(node, boot))
    }

    /// Returns this node's disk identity.
    pub fn own_identity(&self) -> &DiskIdentity {
        &self.own
    }

    /// Replaces the members with the Raft membership. A membership without this node predates its
    /// join, so previously known members are kept in that case.
    pub fn replace(&self, members: BTreeMap<NodeId, Member>) {
        let mut known = self.members.write().unwrap_or_else(PoisonError::into_inner);
        if known.members == members {
            return;
        }
        let before = std::mem::replace(&mut known.members, members);
        let KnownMembers { members, introduced } = &mut *known;
        match members.contains_key(&self.own.node) {
            // Absent members may have left. Newer ones will be rediscovered.
            true => introduced.clear(),
            false => introduced.extend(before),
        }
        introduced.retain(|node, _| !members.contains_key(node));
    }

    /// Adds members learnt from a peer.
    pub fn introduce(&self, members: BTreeMap<NodeId, Member>) {
        let mut known = self.members.write().unwrap_or_else(PoisonError::into_inner);
        let KnownMembers { members: own, introduced } = &mut *known;
        let new = members.into_iter().filter(|(node, _)| !own.contains_key(node));
        introduced.extend(new);
    }

    /// Waits until an RPC arrives from an unknown node.
    pub async fn wait_for_unknown_caller(&self) {
        self.unknown_caller.notified().await;
    }

    pub fn get(&self, node: NodeId) -> Option<Member> {
        let known = self.members.read().unwrap_or_else(PoisonError::into_inner);
        known.members.get(&node).or_else(|| known.introduced.get(&node)).cloned()
    }

    /// Returns all members, sorted by node id.
    pub fn all(&self) -> Vec<(NodeId, Member)> {
        let known = self.members.read().unwrap_or_else(PoisonError::into_inner);
        let all = known.members.iter().chain(&known.introduced);
        let mut all: Vec<_> = all.map(|(node, member)| (*node, member.clone())).collect();
        all.sort_unstable_by_key(|(node, _)| *node);
        all
    }

    /// Returns all members except this node.
    pub fn other_members(&self) -> Vec<(NodeId, Member)> {
        let mut all = self.all();
        all.retain(|(node, _)| *node != self.own.node);
        all
    }

    /// Verifies that an RPC comes from a member's current disk and is addressed to this node's
    /// disk. Returns the sender's node id.
    ///
    /// # Errors
    ///
    /// Returns `Unauthenticated` or `PermissionDenied`, with the reason.
    pub fn check_peer(
        &self,
        caller: Option<&Caller>,
        metadata: &MetadataMap,
    ) -> Result<NodeId, Status> {
        let caller =
            caller.ok_or_else(|| errors::unauthenticated(error_text!("access-no-certificate")))?;
        let Some(acd::ids::NodeId(node)) = node_of(&caller.principal) else {
            return Err(errors::permission_denied(error_text!(
                "peer-not-a-node",
                principal = caller.principal
            )));
        };
        self.check_disk_identity(node, metadata)?;
        Ok(node)
    }

    fn check_disk_identity(&self, node: NodeId, metadata: &MetadataMap) -> Result<(), Status> {
        let number = |name: &HeaderName| {
            let text = metadata.get(name.as_str())?.to_str().ok()?;
            u128::from_str_radix(text, 16).ok()
        };
        if number(&CLUSTER) != Some(self.own.cluster) {
            return Err(errors::permission_denied(error_text!("peer-other-cluster")));
        }
        if number(&TO_INCARNATION) != Some(self.own.incarnation) {
            return Err(errors::permission_denied(error_text!(
                "peer-other-disk",
                node = self.own.node
            )));
        }
        let from = metadata.get(FROM.as_str()).and_then(|v| v.to_str().ok()?.parse().ok());
        let Some(member) = self.get(node).filter(|_| from == Some(node)) else {
            self.unknown_caller.notify_one();
            return Err(errors::permission_denied(error_text!("peer-not-member", node)));
        };
        if number(&FROM_INCARNATION) != Some(member.incarnation) {
            return Err(errors::permission_denied(error_text!("peer-disk-replaced", node)));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use acd::ids::PrincipalId;
    use acd::time::LogTime;

    use super::*;
    use crate::identity::CertificateInfo;
    use crate::rpc::CallerCredential;

    fn directory(node: NodeId) -> MemberDirectory {
        let member = |n| Member {
            address: format!("node-{n}:7101"),
            site: "kyiv".into(),
            incarnation: 100 + u128::from(n),
        };
        let own = DiskIdentity {
            cluster: 7,
            node,
            incarnation: 100 + u128::from(node),
            site: "kyiv".into(),
        };
        MemberDirectory::new(own, (1..=3).map(|n| (n, member(n))).collect())
    }

    fn call(from: &DiskIdentity, to: &Member, principal: &str) -> Result<NodeId, Status> {
        let from = MemberDirectory::new(from.clone(), BTreeMap::new());
        let headers = headers(&from, to).into_iter().collect();
        let certificate =
            CallerCredential::Certificate(CertificateInfo { serial: 1, signed_at: LogTime(0) });
        let caller = Caller::new(PrincipalId::new(principal).unwrap(), certificate);
        directory(2).check_peer(Some(&caller), &MetadataMap::from_headers(headers))
    }

    #[test]
    fn member_call_is_accepted() {
        let two = directory(2).get(2).unwrap();
        assert_eq!(call(directory(1).own_identity(), &two, "node-1").unwrap(), 1);
    }

    #[test]
    fn wiped_or_swapped_disk_is_rejected() {
        let two = directory(2).get(2).unwrap();
        let wiped = DiskIdentity { incarnation: 55, ..directory(1).own_identity().clone() };
        let error = call(&wiped, &two, "node-1").unwrap_err();
        assert!(error.message().contains("is not the one it joined with"), "{error}");
        let other_two = Member { incarnation: 55, ..two };
        let error = call(directory(1).own_identity(), &other_two, "node-1").unwrap_err();
        assert!(error.message().contains("data directory was replaced"), "{error}");
    }

    #[test]
    fn introduced_member_is_known_until_membership_supersedes_it() {
        let directory = directory(2);
        let member = |n: u64| Member {
            address: format!("node-{n}:7101"),
            site: "lviv".into(),
            incarnation: u128::from(n),
        };
        directory.introduce([(5, member(5)), (1, member(9))].into());
        assert_eq!(directory.get(5), Some(member(5)));
        assert_eq!(directory.get(1).unwrap().incarnation, 101, "the membership takes precedence");
        let numbers = |directory: &MemberDirectory| {
            directory.all().into_iter().map(|(node, _)| node).collect::<Vec<_>>()
        };
        assert_eq!(numbers(&directory), [1, 2, 3, 5]);
        // A membership that predates this node's join removes no members.
        directory.replace([(1, member(1))].into());
        assert_eq!(numbers(&directory), [1, 2, 3, 5]);
        directory.replace([(1, member(1)), (2, member(2)), (5, member(5))].into());
        assert_eq!(numbers(&directory), [1, 2, 5], "node 3 has left in the meantime");
        directory.replace([(1, member(1)), (2, member(2))].into());
        assert_eq!(directory.get(5), None, "node 5 is no longer a member");
    }

    #[test]
    fn non_members_are_rejected() {
        let two = directory(2).get(2).unwrap();
        let directory_1 = directory(1);
        let own = directory_1.own_identity();
        assert!(call(&DiskIdentity { cluster: 8, ..own.clone() }, &two, "node-1").is_err());
        assert!(call(own, &two, "anna").is_err());
        assert!(call(own, &two, "node-01").is_err(), "a node has only one valid name");
        assert!(call(own, &two, "node-3").is_err(), "a node cannot impersonate another");
        let nine = DiskIdentity { node: 9, ..own.clone() };
        let error = call(&nine, &two, "node-9").unwrap_err();
        assert!(error.message().contains("not a cluster member"), "{error}");
        assert!(directory(2).check_peer(None, &MetadataMap::new()).is_err());
    }
}
