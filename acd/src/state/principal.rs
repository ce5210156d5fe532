//! Principals with manually assigned roles.

use alloc::boxed::Box;

use crate::config::PrincipalOptions;
use crate::ids::{PrincipalId, Revision, SiteId};
use crate::roles::Roles;
use crate::scope::Scope;

/// An authenticated identity (a person or a machine) with its roles and scope.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Principal {
    /// Id of the person or machine.
    pub id: PrincipalId,
    /// The explicitly granted roles.
    pub roles: Roles,
    /// If the principal is an ingress, the site at which its contacts' media is assumed to be
    /// unless a contact names another.
    pub site: Option<SiteId>,
    /// Revision, incremented on each change.
    pub revision: Revision,
    /// The teams, queues and sites to which the principal is restricted, or `None` if unrestricted.
    pub scope: Option<Box<Scope>>,
    /// The principal's additional configuration fields. Currently empty; reserved for later feature
    /// levels.
    pub options: PrincipalOptions,
}
