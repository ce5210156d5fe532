//! Sample commands for announcements.

use alloc::vec;
use alloc::vec::Vec;

use super::{AnnouncementCommand, AnnouncementId, AnnouncementText, Audience};
use crate::ids::{QueueId, SiteId, TeamId};
use crate::time::Millis;

pub(super) fn commands() -> Vec<AnnouncementCommand> {
    let id = AnnouncementId::new("outage").unwrap();
    let text = AnnouncementText::new("Card payments are down").unwrap();
    let post = |audience, text| AnnouncementCommand::Post {
        id: id.clone(),
        audience,
        text,
        duration: Millis::hours(1),
    };
    vec![
        post(Audience::Team(TeamId::new("night").unwrap()), Some(text.clone())),
        post(Audience::Queue(QueueId::new("billing").unwrap()), Some(text)),
        post(Audience::Site(SiteId::new("kyiv").unwrap()), None),
        AnnouncementCommand::Withdraw { id },
    ]
}
