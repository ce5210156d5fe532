//! The owners of nodes' directories.
//!
//! The user who owns a voter's directory controls the cluster through the node's keys anyway. Each
//! node therefore has an implicit principal for that user, whose roles follow from the membership.
//! It has no credentials of its own, so it cannot expire, be revoked, or be missing after a
//! recovery: nodes authenticate it by the node's certificate.

use alloc::format;

use crate::ids::{NodeId, PrincipalId, SiteId};
use crate::roles::Role::{Admin, Listener, Operator, Supervisor, Viewer};
use crate::roles::Roles;
use crate::site::NodeRole;
use crate::state::centre::Centre;
use crate::{level, limits};

/// Returns the principal of the user who owns the directory of `node`, such as `node-2-owner.lviv`.
/// A long site id is truncated.
pub fn owner_principal(node: NodeId, site: &SiteId) -> PrincipalId {
    let mut name = format!("node-{}-owner.{site}", node.0);
    name.truncate(limits::SLUG_BYTES_MAX);
    PrincipalId::new(&name).expect("a slug")
}

/// Returns the node if `principal` has the form of an [`owner_principal`].
pub fn owned_node(principal: &PrincipalId) -> Option<NodeId> {
    let (number, _site) = principal.as_str().strip_prefix("node-")?.split_once("-owner.")?;
    number.parse().ok().map(NodeId)
}

/// Returns whether `principal` names a node itself, whose actions are automatic.
pub(crate) fn is_node(principal: &PrincipalId) -> bool {
    principal.as_str().starts_with("node-") && owned_node(principal).is_none()
}

impl Centre {
    /// Returns the roles of `principal` if it is the owner of a member's directory.
    ///
    /// The intended role counts, not the vote: the second of two sites does not vote yet.
    pub(crate) fn owner_roles(&self, principal: &PrincipalId) -> Option<Roles> {
        let node = self.nodes.get(&owned_node(principal)?)?;
        let is_owner = self.supports_level(level::LOCAL_OWNERS)
            && *principal == owner_principal(node.id, self.sites.get(node.site).id());
        is_owner.then(|| match node.role {
            NodeRole::Voter | NodeRole::Witness => {
                Roles::of(&[Viewer, Supervisor, Operator, Admin, Listener])
            }
            NodeRole::Learner => Roles::of(&[Viewer]),
        })
    }
}
