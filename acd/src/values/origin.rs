//! The origin of a callback.

use crate::channel::Channel;
use crate::ids::SiteId;

/// The original channel and site of a contact that became a callback.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Origin {
    /// The contact's channel before it became a callback.
    pub channel: Channel,
    /// The site that carried the contact's media before the contact became a callback.
    pub site: SiteId,
}
