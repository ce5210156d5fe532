//! Protobuf conversion of announcements and their commands.

use proto::stored::v1;
use proto::stored::v1::audience::Audience as StoredAudience;

use super::announcement::{Announcement, AnnouncementId, AnnouncementText, Audience};
use super::command::AnnouncementCommand;
use crate::codec::stored::{
    Stored, missing_oneof, required, stored_commands, stored_messages, stored_text,
};
use crate::ids::{QueueId, SiteId, TeamId};
use crate::rejection::Rejection;
use crate::snapshot::decode_unbounded_time;

stored_text!(AnnouncementId, AnnouncementText);

stored_commands! {
    AnnouncementCommand in announcement_command {
        Post { id, audience, text; duration as duration_ms }
        Withdraw { id }
    }
}

stored_messages! {
    Announcement {
        id, audience, text, posted_by;
        posted as posted_ms => decode_unbounded_time,
        expires as expires_ms => decode_unbounded_time,
    }
}

impl Stored<v1::Audience> for Audience {
    fn to_stored(&self) -> v1::Audience {
        let audience = match self {
            Self::Team(team) => StoredAudience::Team(team.to_stored()),
            Self::Queue(queue) => StoredAudience::Queue(queue.to_stored()),
            Self::Site(site) => StoredAudience::Site(site.to_stored()),
        };
        v1::Audience { audience: Some(audience) }
    }

    fn from_stored(stored: v1::Audience, _: &'static str) -> Result<Self, Rejection> {
        Ok(match stored.audience.ok_or_else(|| missing_oneof("Audience.audience"))? {
            StoredAudience::Team(team) => Self::Team(TeamId::new(&team)?),
            StoredAudience::Queue(queue) => Self::Queue(QueueId::new(&queue)?),
            StoredAudience::Site(site) => Self::Site(SiteId::new(&site)?),
        })
    }
}
required!(Audience);

impl From<&Announcement> for v1::Announcement {
    fn from(announcement: &Announcement) -> Self {
        announcement.to_stored()
    }
}

impl TryFrom<v1::Announcement> for Announcement {
    type Error = Rejection;

    fn try_from(stored: v1::Announcement) -> Result<Self, Rejection> {
        Self::from_stored(stored, "Announcement")
    }
}
