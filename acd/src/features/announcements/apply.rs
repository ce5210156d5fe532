//! Posting and withdrawal of announcements.

use super::announcement::{Announcement, AnnouncementId, Audience};
use super::limits::{ANNOUNCEMENTS_MAX, DURATION_MAX, DURATION_MIN, PER_AUDIENCE_MAX};
use crate::apply::{Outcome, check_range, unknown_object};
use crate::config::limit;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;

impl Centre {
    /// Validates and adds an announcement that is new or restored from a snapshot.
    pub(super) fn add_announcement(&mut self, new: Announcement) -> Result<(), Rejection> {
        check_range("duration in ms", new.expires.since(new.posted), DURATION_MIN, DURATION_MAX)?;
        let current = &self.features.announcements.by_id;
        if current.contains_key(&new.id) {
            let by = "another announcement".into();
            return Err(Rejection::InUse { id: new.id.as_str().into(), by });
        }
        let same_audience = current.values().filter(|other| other.audience == new.audience).count();
        limit("announcements for one team, queue or site", same_audience + 1, PER_AUDIENCE_MAX)?;
        limit("current announcements", current.len() + 1, ANNOUNCEMENTS_MAX)?;
        self.features.announcements.insert(new);
        Ok(())
    }

    pub(super) fn withdraw_announcement(&mut self, id: &AnnouncementId) -> Outcome {
        if !self.features.announcements.by_id.contains_key(id) {
            return Err(unknown_object("announcement", id.as_str()));
        }
        self.features.announcements.remove_if(|announcement| announcement.id == *id);
        Ok(Reply::Done)
    }

    /// Rejects an audience that does not exist. A team exists while it has a member.
    pub(super) fn check_audience(&self, audience: &Audience) -> Result<(), Rejection> {
        let exists = match audience {
            Audience::Team(_) => self.tables().agents().any(|agent| audience.includes(agent)),
            Audience::Queue(queue) => self.queue(queue).is_some(),
            Audience::Site(site) => self.site(site).is_some(),
        };
        if exists { Ok(()) } else { Err(unknown_object(audience.kind(), audience.id())) }
    }
}
