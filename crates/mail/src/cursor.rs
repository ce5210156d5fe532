//! The replicated read position in a folder.
//!
//! Normally the position is a UID. When a restore or migration invalidates the UIDs, the folder is
//! rescanned by arrival time with a small overlap, which the cluster deduplicates.

use std::fmt;

use jiff::Timestamp;

use crate::imap::MailSummary;

pub(crate) const DAY_SECS: i64 = 86_400;
/// How long before the latest ingested mail a rescan begins. Arrival times are not strictly ordered.
const RESCAN_OVERLAP_SECS: i64 = 600;
/// The longest plausible time between sending and arrival. Servers retry for about five days.
const TRANSIT_SECS_MAX: i64 = 7 * DAY_SECS;

/// A read position. Times are Unix seconds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct MailCursor {
    /// Identifies the UID sequence: a hash of the user, the folder and its `UIDVALIDITY`.
    pub epoch: String,
    /// The last processed UID.
    pub uid: u32,
    /// The last UID of the backlog: the mail that was in the folder when the epoch began.
    backlog_end: u32,
    /// The earliest arrival time of the backlog's mail to ingest.
    backlog_since: i64,
    /// When the mailbox was first connected. Earlier mail is ingested only if it is unread.
    started_at: i64,
    /// The latest arrival time of ingested mail.
    latest_arrival: i64,
    /// The mail that the first start skipped, until its import is complete or declined.
    pub skipped: Option<SkippedMail>,
}

/// The UIDs of the mail from before a mailbox was added that has not been imported.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct SkippedMail {
    pub after_uid: u32,
    /// 0 if it must be found by arrival time, as after the UIDs have changed.
    pub last_uid: u32,
}

impl MailCursor {
    /// Returns the position for a mailbox's first start.
    pub fn initial(epoch: String, last_uid: u32, import_days: u16, now: i64) -> Self {
        Self {
            epoch,
            uid: if import_days == 0 { last_uid } else { 0 },
            backlog_end: last_uid,
            backlog_since: now - i64::from(import_days) * DAY_SECS,
            started_at: now,
            latest_arrival: 0,
            skipped: (import_days == 0).then_some(SkippedMail { after_uid: 0, last_uid }),
        }
    }

    pub fn parse(text: &str) -> Option<Self> {
        let mut fields = text.split(' ');
        Some(Self {
            epoch: fields.next()?.to_owned(),
            uid: fields.next()?.parse().ok()?,
            backlog_end: fields.next()?.parse().ok()?,
            backlog_since: fields.next()?.parse().ok()?,
            started_at: fields.next()?.parse().ok()?,
            latest_arrival: fields.next()?.parse().ok()?,
            skipped: fields.next().zip(fields.next()).and_then(|(after, last)| {
                Some(SkippedMail { after_uid: after.parse().ok()?, last_uid: last.parse().ok()? })
            }),
        })
    }

    /// Starts a rescan if the folder's UIDs were reassigned or rolled back, and returns whether so.
    pub fn reconcile(&mut self, epoch: String, last_uid: u32) -> bool {
        let is_stale = epoch != self.epoch || last_uid < self.uid;
        if is_stale {
            let backlog_since = self.backlog_since.max(self.latest_arrival - RESCAN_OVERLAP_SECS);
            let skipped = self.skipped.map(|_| SkippedMail::default());
            *self = Self { epoch, uid: 0, backlog_end: last_uid, backlog_since, skipped, ..*self };
        }
        is_stale
    }

    /// Returns IMAP search criteria for a superset of the mail after this position.
    pub fn search_criteria(&self) -> String {
        let after = |uid: u32| format!("UID {}:*", uid.saturating_add(1));
        if self.uid >= self.backlog_end {
            return after(self.uid);
        }
        let since = search_date(self.backlog_since - DAY_SECS);
        format!("{} OR SINCE {since} {}", after(self.uid), after(self.backlog_end))
    }

    /// Returns IMAP search criteria for a superset of the unread mail from before the mailbox was
    /// added, or `None` if the folder was empty.
    pub fn skipped_criteria(&self) -> Option<String> {
        let before = search_date(self.started_at + 2 * DAY_SECS);
        (self.backlog_end > 0).then(|| format!("UID 1:{} UNSEEN BEFORE {before}", self.backlog_end))
    }

    pub fn predates_mailbox(&self, mail: MailSummary) -> bool {
        mail.arrived_at < self.started_at
    }

    /// Returns whether `mail` belongs to the part of the backlog that is not ingested. `sent_at`, if
    /// known, reveals old mail whose arrival time a migration has reset.
    pub fn is_excluded(&self, mail: MailSummary, sent_at: Option<i64>) -> bool {
        mail.uid <= self.backlog_end
            && (mail.arrived_at < self.backlog_since
                || (mail.is_seen && mail.arrived_at <= self.started_at)
                || sent_at.is_some_and(|sent_at| sent_at < self.backlog_since - TRANSIT_SECS_MAX))
    }

    /// Moves the position past an ingested mail.
    pub fn advance(&mut self, mail: MailSummary, now: i64) {
        self.uid = mail.uid;
        self.latest_arrival = self.latest_arrival.max(mail.arrived_at.min(now));
    }
}

/// Formats a date for a search. Servers compare dates in their own time zone, so callers add a day.
fn search_date(second: i64) -> String {
    Timestamp::from_second(second.max(DAY_SECS))
        .unwrap_or_default()
        .strftime("%d-%b-%Y")
        .to_string()
}

impl fmt::Display for MailCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { epoch, uid, backlog_end, backlog_since, started_at, latest_arrival, skipped } =
            self;
        write!(f, "{epoch} {uid} {backlog_end} {backlog_since} {started_at} {latest_arrival}")?;
        // Release 0.1.6 ignores further fields.
        skipped.map_or(Ok(()), |it| write!(f, " {} {}", it.after_uid, it.last_uid))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: i64 = 1_800_000_000;

    fn mail(uid: u32, arrived_at: i64) -> MailSummary {
        MailSummary { uid, arrived_at, ..MailSummary::default() }
    }

    #[test]
    fn first_start_imports_only_recent_unread_mail() {
        assert_eq!(MailCursor::initial("a".into(), 90, 0, NOW).search_criteria(), "UID 91:*");
        let cursor = MailCursor::initial("a".into(), 90, 2, NOW);
        assert_eq!(cursor.search_criteria(), "UID 1:* OR SINCE 12-Jan-2027 UID 91:*");
        let recent = mail(80, NOW - DAY_SECS);
        assert!(!cursor.is_excluded(recent, None));
        assert!(cursor.is_excluded(MailSummary { is_seen: true, ..recent }, None));
        assert!(cursor.is_excluded(mail(80, NOW - 3 * DAY_SECS), None));
        assert!(!cursor.is_excluded(mail(91, 0), Some(0)), "old mail moved into the folder");
    }

    #[test]
    fn only_a_new_mailbox_without_import_days_offers_its_mail() {
        let mut cursor = MailCursor::initial("a".into(), 90, 0, NOW);
        assert_eq!(cursor.skipped, Some(SkippedMail { after_uid: 0, last_uid: 90 }));
        assert_eq!(MailCursor::initial("a".into(), 90, 2, NOW).skipped, None);
        assert_eq!(MailCursor::parse("a 90 90 1 1 0").unwrap().skipped, None);
        cursor.reconcile("b".into(), 40);
        assert_eq!(cursor.skipped, Some(SkippedMail::default()));
        assert_eq!(cursor.skipped_criteria().unwrap(), "UID 1:40 UNSEEN BEFORE 17-Jan-2027");
    }

    #[test]
    fn reassigned_or_rolled_back_uids_start_a_rescan() {
        for (epoch, last_uid) in [("b", 200), ("a", 50)] {
            let mut cursor = MailCursor::initial("a".into(), 0, 0, NOW - 30 * DAY_SECS);
            cursor.advance(mail(100, NOW), NOW);
            assert!(!cursor.reconcile("a".into(), 100));
            assert!(cursor.reconcile(epoch.into(), last_uid));
            assert!(cursor.is_excluded(mail(1, NOW - 3_600), None));
            assert!(cursor.is_excluded(mail(2, NOW + 1), Some(NOW - 20 * DAY_SECS)));
            assert!(!cursor.is_excluded(MailSummary { is_seen: true, ..mail(3, NOW) }, Some(NOW)));
            assert_eq!(MailCursor::parse(&cursor.to_string()), Some(cursor));
        }
    }
}
