//! Supervisor announcements: short, expiring messages for the agents of a team, queue or site.
//!
//! The state holds only the current announcements, and nothing per agent. Nodes compute an agent's
//! announcements from the roster with [`Centre::announcements_for`].
//!
//! The text may name a customer, so it is kept out of everything permanent: audit entries, events
//! and records. It leaves the state within [`limits::DURATION_MAX`].

mod announcement;
mod apply;
mod codec;
mod command;
pub mod limits;
#[cfg(test)]
mod samples;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use proto::stored::v1::snapshot_item::Item;

use crate::agent::Agent;
use crate::apply::Outcome;
use crate::codec::stored::missing;
use crate::collections::digest::Digest;
use crate::command::metadata::scoped_admin_metadata;
use crate::command::{Command, CommandMetadata, Subject};
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId};
use crate::island::Island;
use crate::level;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::Role;
use crate::scope::Scope;
use crate::state::centre::Centre;
use crate::table::HashMode;
use crate::time::LogTime;

pub use self::announcement::{Announcement, AnnouncementId, AnnouncementText, Audience};
pub use self::command::AnnouncementCommand;

/// The current announcements.
#[derive(Clone, Default)]
pub(crate) struct Announcements {
    by_id: BTreeMap<AnnouncementId, Announcement>,
    /// The earliest expiry in `by_id`.
    next_expiry: Option<LogTime>,
    /// The number of changes on this replica. Not part of the hash or of snapshots.
    revision: u64,
}

impl Announcements {
    fn insert(&mut self, announcement: Announcement) {
        self.by_id.insert(announcement.id.clone(), announcement);
        self.on_change();
    }

    fn remove_if(&mut self, predicate: impl Fn(&Announcement) -> bool) {
        let count = self.by_id.len();
        self.by_id.retain(|_, announcement| !predicate(announcement));
        if self.by_id.len() < count {
            self.on_change();
        }
    }

    fn on_change(&mut self) {
        self.next_expiry = self.by_id.values().map(|announcement| announcement.expires).min();
        self.revision += 1;
    }

    /// Returns the announcements whose audience satisfies `predicate`, oldest first.
    fn select(&self, predicate: impl Fn(&Audience) -> bool) -> Vec<&Announcement> {
        let all = self.by_id.values();
        let mut selected: Vec<_> =
            all.filter(|announcement| predicate(&announcement.audience)).collect();
        selected.sort_by_key(|announcement| announcement.posted);
        selected
    }
}

impl Centre {
    /// Returns the current announcements whose audience is within `scope`, oldest first.
    pub fn announcements_within(&self, scope: &Scope) -> Vec<&Announcement> {
        self.features.announcements.select(|audience| audience.is_within(scope))
    }

    /// Returns the current announcements for `agent`, oldest first.
    pub fn announcements_for(&self, agent: &Agent) -> Vec<&Announcement> {
        self.features.announcements.select(|audience| audience.includes(agent))
    }

    /// Returns a counter that increases whenever an announcement is added or removed. It is local
    /// to this replica, and restarts when the state is restored from a snapshot.
    pub fn announcements_revision(&self) -> u64 {
        self.features.announcements.revision
    }
}

impl Feature for Announcements {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        let Command::Announcement(command) = command else { misrouted() };
        let (name, id) = match command {
            AnnouncementCommand::Post { id, .. } => ("announcement post", id),
            AnnouncementCommand::Withdraw { id } => ("announcement withdraw", id),
        };
        scoped_admin_metadata(name, level::ANNOUNCEMENTS, &[Role::Supervisor])
            .with_subject(Subject::Other(id.as_str()))
    }

    fn apply(centre: &mut Centre, sender: Sender<'_>, command: Command) -> Outcome {
        let Command::Announcement(command) = command else { misrouted() };
        match command {
            AnnouncementCommand::Post { id, audience, text, duration } => {
                let text = text.ok_or_else(|| missing("Post.text"))?;
                centre.check_audience(&audience)?;
                let (posted_by, posted) = (sender.principal.clone(), centre.now());
                let expires = posted.plus(duration);
                let announcement = Announcement { id, audience, text, posted_by, posted, expires };
                centre.add_announcement(announcement)?;
                Ok(Reply::Done)
            }
            AnnouncementCommand::Withdraw { id } => centre.withdraw_announcement(&id),
        }
    }

    fn undo(_: &Centre, command: &Command) -> Option<Command> {
        // Undoing a withdrawal would need the text, which the audit log does not keep.
        let Command::Announcement(AnnouncementCommand::Post { id, .. }) = command else {
            return None;
        };
        Some(AnnouncementCommand::Withdraw { id: id.clone() }.into())
    }

    fn redact(command: &mut Command, _: u32) {
        if let Command::Announcement(AnnouncementCommand::Post { text, .. }) = command {
            *text = None;
        }
    }

    fn is_in_scope(centre: &Centre, scope: &Scope, command: &Command) -> bool {
        let Command::Announcement(command) = command else { misrouted() };
        match command {
            AnnouncementCommand::Post { audience, .. } => audience.is_within(scope),
            // An unknown id passes, so that the handler can report it.
            AnnouncementCommand::Withdraw { id } => {
                let existing = centre.features.announcements.by_id.get(id);
                existing.is_none_or(|announcement| announcement.audience.is_within(scope))
            }
        }
    }

    #[cfg(test)]
    fn samples() -> Vec<Command> {
        samples::commands().into_iter().map(Command::from).collect()
    }

    fn hash(&self, _: HashMode, digest: &mut Digest) -> u128 {
        let hashes = self.by_id.values().map(|announcement| announcement.hash(digest));
        hashes.fold(0, u128::wrapping_add)
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, _: ItemKind, out: &mut impl FnMut(Item)) {
        fork.by_id.values().for_each(|announcement| out(Item::Announcement(announcement.into())));
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        let Item::Announcement(stored) = item else { misrouted() };
        let announcement = Announcement::try_from(stored)?;
        let key = ItemKey::Text(announcement.id.as_str().into());
        centre.add_announcement(announcement)?;
        Ok(key)
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        let Self { by_id, next_expiry, .. } = &centre.features.announcements;
        if by_id.len() > limits::ANNOUNCEMENTS_MAX {
            return Err("the number of announcements exceeds its limit".into());
        }
        if *next_expiry != by_id.values().map(|announcement| announcement.expires).min() {
            return Err("the announcements' timer is not at the earliest expiry".into());
        }
        let is_orphaned = |Announcement { audience, .. }: &Announcement| {
            !matches!(audience, Audience::Team(_)) && centre.check_audience(audience).is_err()
        };
        match by_id.values().any(is_orphaned) {
            true => Err("an announcement addresses a deleted queue or site".into()),
            false => Ok(()),
        }
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        // The audience's agents at other sites would not see the change.
        false
    }

    fn on_island_start(_: &mut Centre) {
        // The island's agents keep their announcements, which expire there as usual.
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // An island can neither post nor withdraw.
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // Free text cannot be matched with hashed customer ids. It expires within days, and a
        // supervisor can withdraw it.
    }

    fn on_recovery(_: &mut Centre, _: NodeId) {
        // Announcements grant no access, so one whose withdrawal was lost may stay until it expires.
    }

    fn on_deletion(centre: &mut Centre, kind: ObjectKind, id: &str) {
        // The id may be reused for a different queue or site. Teams are never deleted.
        centre.features.announcements.remove_if(|Announcement { audience, .. }| {
            let is_same_kind = matches!(
                (kind, audience),
                (ObjectKind::Queue, Audience::Queue(_)) | (ObjectKind::Site, Audience::Site(_))
            );
            is_same_kind && audience.id() == id
        });
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // An announcement outlives its author's access. Any other supervisor can withdraw it.
        false
    }

    fn next_deadline(&self) -> Option<LogTime> {
        self.next_expiry
    }

    fn on_deadline(centre: &mut Centre) {
        let now = centre.now();
        centre.features.announcements.remove_if(|announcement| announcement.expires <= now);
    }
}
