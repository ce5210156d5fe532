//! An announcement, its text and its audience.

use alloc::sync::Arc;
use core::fmt;

use super::limits::TEXT_CHARS_MAX;
use crate::agent::Agent;
use crate::collections::digest::Digest;
use crate::features::ItemKind;
use crate::ids::{PrincipalId, QueueId, SiteId, TeamId, is_slug, text_type};
use crate::rejection::Rejection;
use crate::scope::Scope;
use crate::time::LogTime;

text_type!(
    /// Id of an announcement: a slug that the sender chooses.
    AnnouncementId,
    "announcement",
    is_slug
);

/// A supervisor's message to the agents of a team, queue or site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Announcement {
    /// Unique among the current announcements.
    pub id: AnnouncementId,
    /// The agents who receive it.
    pub audience: Audience,
    /// The message.
    pub text: AnnouncementText,
    /// The principal that posted it.
    pub posted_by: PrincipalId,
    /// When it was posted.
    pub posted: LogTime,
    /// When it is removed, unless it is withdrawn earlier.
    pub expires: LogTime,
}

impl Announcement {
    pub(super) fn hash(&self, digest: &mut Digest) -> u128 {
        let Self { id, audience, text, posted_by, posted, expires } = self;
        digest.start(ItemKind::Announcement as u8);
        digest.str(id.as_str()).str(audience.kind()).str(audience.id()).str(text.as_str());
        digest.str(posted_by.as_str()).u64(posted.0).u64(expires.0);
        digest.finish()
    }
}

/// The agents who receive an announcement. Membership is evaluated continuously, not once at
/// posting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Audience {
    /// The members of a team.
    Team(TeamId),
    /// The agents who currently serve a queue.
    Queue(QueueId),
    /// The agents whose current home site this is. The login site does not count, so agents who
    /// fail over to another site stay in the audience.
    Site(SiteId),
}

impl Audience {
    /// Returns `team`, `queue` or `site`.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Team(_) => "team",
            Self::Queue(_) => "queue",
            Self::Site(_) => "site",
        }
    }

    /// Returns the id of the team, queue or site.
    pub fn id(&self) -> &str {
        match self {
            Self::Team(team) => team.as_str(),
            Self::Queue(queue) => queue.as_str(),
            Self::Site(site) => site.as_str(),
        }
    }

    /// Returns whether `agent` is in the audience.
    pub fn includes(&self, agent: &Agent) -> bool {
        match self {
            Self::Team(team) => agent.teams.contains(team),
            Self::Queue(queue) => agent.queues().iter().any(|served| served.queue == *queue),
            Self::Site(site) => agent.home_site() == site,
        }
    }

    /// Returns whether `scope` names this team, queue or site, or is unrestricted.
    pub fn is_within(&self, scope: &Scope) -> bool {
        match self {
            Self::Team(team) => scope.is_everything() || scope.teams.contains(team),
            Self::Queue(queue) => scope.has_queue(queue),
            Self::Site(site) => scope.has_site(site),
        }
    }
}

/// The text of an announcement: one line of plain text, without surrounding whitespace. Cloning is
/// cheap.
#[derive(Clone, PartialEq, Eq)]
pub struct AnnouncementText(Arc<str>);

impl AnnouncementText {
    /// Trims and validates a text.
    ///
    /// # Errors
    ///
    /// Fails if the text is blank, longer than [`TEXT_CHARS_MAX`], or contains control characters.
    pub fn new(text: &str) -> Result<Self, Rejection> {
        let text = text.trim();
        let length = if text.chars().all(is_invisible) { 0 } else { text.chars().count() };
        let (value, max) = (length as u64, TEXT_CHARS_MAX as u64);
        if !(1..=max).contains(&value) {
            let what = "announcement length in characters";
            return Err(Rejection::OutOfRange { what, value, min: 1, max });
        }
        if text.contains(is_forbidden) {
            let what = "an announcement cannot contain line breaks or control characters".into();
            return Err(Rejection::Malformed { what });
        }
        Ok(Self(text.into()))
    }

    /// Returns the text as a string slice.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// Returns whether `c` is a control character, a line or paragraph separator, or a bidirectional
/// embedding, override or isolate, which could reorder the text around the announcement.
fn is_forbidden(c: char) -> bool {
    c.is_control() || matches!(c, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Returns whether `c` leaves no mark: whitespace, the blank braille pattern, or a default-ignorable
/// code point such as the zero-width space.
fn is_invisible(c: char) -> bool {
    c.is_whitespace()
        || matches!(c,
            '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}'..='\u{1160}' | '\u{17b4}'..='\u{17b5}'
            | '\u{180b}'..='\u{180f}' | '\u{200b}'..='\u{200f}' | '\u{2060}'..='\u{206f}'
            | '\u{2800}' | '\u{3164}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}' | '\u{ffa0}'
            | '\u{fff0}'..='\u{fff8}' | '\u{1bca0}'..='\u{1bca3}' | '\u{1d173}'..='\u{1d17a}'
            | '\u{e0000}'..='\u{e0fff}')
}

impl fmt::Debug for AnnouncementText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The text may name a customer, so it must not reach a log.
        write!(f, "AnnouncementText({} bytes)", self.0.len())
    }
}
