//! Names of browser softphones.

use crate::stored::v1::Phone;

/// The prefix of a softphone's name, which its owner's principal id follows. No other phone name
/// contains a colon.
pub const SOFTPHONE_PREFIX: &str = "browser:";

/// Returns the principal that owns the softphone `name`, or `None` for any other phone name.
pub fn softphone_owner(name: &str) -> Option<&str> {
    name.strip_prefix(SOFTPHONE_PREFIX)
}

impl Phone {
    /// Returns the softphone of the principal `owner`, whose page uses the gateway of `site`.
    pub fn softphone(owner: &str, site: &str) -> Self {
        Self { name: format!("{SOFTPHONE_PREFIX}{owner}"), site: site.to_owned() }
    }

    /// Returns the principal that owns this softphone, or `None` for any other phone.
    pub fn softphone_owner(&self) -> Option<&str> {
        softphone_owner(&self.name)
    }
}
