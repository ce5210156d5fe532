//! Access to the cluster: connections to the nodes, and requests on a caller's behalf.

pub(crate) mod administration;
pub(crate) mod nodes;
pub(crate) mod request_context;
pub(crate) mod watch_source;
