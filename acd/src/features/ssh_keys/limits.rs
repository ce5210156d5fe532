//! Limits of SSH keys and API keys.

use crate::limits::PRINCIPALS_MAX;

/// The maximum total number of SSH and API keys, equal to the maximum number of principals. They
/// take 3 MB at 300 B per key.
pub const SSH_KEYS_MAX: usize = PRINCIPALS_MAX;
