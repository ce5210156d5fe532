//! Commands for announcements.

use super::announcement::{AnnouncementId, AnnouncementText, Audience};
use crate::time::Millis;

/// A command that posts or withdraws an announcement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AnnouncementCommand {
    /// Posts an announcement.
    Post {
        /// An id that no current announcement has.
        id: AnnouncementId,
        /// The agents who receive it. The team, queue or site must exist.
        audience: Audience,
        /// The message. Required, but `None` in audit entries.
        text: Option<AnnouncementText>,
        /// The time until it expires.
        duration: Millis,
    },
    /// Removes an announcement before it expires.
    Withdraw {
        /// The announcement to remove.
        id: AnnouncementId,
    },
}
