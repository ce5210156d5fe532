//! SSH login tickets, and local sessions opened without a quorum.

use std::collections::BTreeMap;
use std::ops::Add;
use std::time::Duration;

use acd::ssh_key::PublicKey;

use crate::rpc::Caller;

/// Lifetime of an unused SSH login ticket: the time allowed between key validation and the start of
/// the forced command, for the handshake and possibly a second factor.
const TICKET_LIFETIME: Duration = Duration::from_secs(120);
/// Maximum number of concurrent SSH login tickets, and separately of sessions opened without a
/// quorum. At the limit, the next to expire is evicted.
const LOGINS_MAX: usize = 1_024;

/// A user who holds an SSH login ticket or session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SshUser<I> {
    /// The user's UID on this machine.
    pub uid: u32,
    pub caller: Caller,
    /// When the user's access ends: when the key or certificate expires, or after the maximum
    /// session duration.
    pub expires_at: I,
}

struct Ticket<I> {
    user: SshUser<I>,
    expires_at: I,
    /// The SSH connection that first used the ticket, or `None` if it is unused.
    connection: Option<String>,
}

pub(super) struct LocalLogins<I> {
    tickets: BTreeMap<u128, Ticket<I>>,
    sessions: BTreeMap<PublicKey, SshUser<I>>,
    /// The key of the latest self-test, and its expiry.
    test_key: Option<(PublicKey, I)>,
}

impl<I> Default for LocalLogins<I> {
    fn default() -> Self {
        Self { tickets: BTreeMap::new(), sessions: BTreeMap::new(), test_key: None }
    }
}

impl<I: Copy + Ord + Add<Duration, Output = I>> LocalLogins<I> {
    /// Issues a short-lived SSH login ticket to `user`.
    pub fn issue_ticket(&mut self, ticket: u128, user: SshUser<I>, now: I) {
        evict_entries(&mut self.tickets, |ticket| ticket.expires_at, now);
        let expires_at = user.expires_at.min(now + TICKET_LIFETIME);
        self.tickets.insert(ticket, Ticket { user, expires_at, connection: None });
    }

    /// Redeems a ticket. Returns `None` if it is unknown, expired, or belongs to another account or
    /// connection.
    ///
    /// First use binds the ticket to that connection and extends it until the user's access ends.
    /// One SSH connection may run several commands (`ControlMaster`), and `sshd` validates the key
    /// only once for all of them.
    pub fn redeem_ticket(
        &mut self,
        ticket: u128,
        uid: u32,
        connection: &str,
        now: I,
    ) -> Option<SshUser<I>> {
        let Ticket { user, expires_at, connection: first } = self.tickets.get_mut(&ticket)?;
        let is_theirs = first.as_deref().is_none_or(|first| first == connection);
        if now >= *expires_at || user.uid != uid || !is_theirs {
            return None;
        }
        *expires_at = user.expires_at;
        *first = Some(connection.to_owned());
        Some(user.clone())
    }

    /// Accepts `key` for a self-test, for the lifetime of a ticket.
    pub fn allow_test_key(&mut self, key: PublicKey, now: I) {
        self.test_key = Some((key, now + TICKET_LIFETIME));
    }

    pub fn is_test_key(&self, key: &PublicKey, now: I) -> bool {
        self.test_key.as_ref().is_some_and(|(test, expires_at)| test == key && now < *expires_at)
    }

    /// Opens a session that is local to this node.
    pub fn open_session(&mut self, key: PublicKey, user: SshUser<I>, now: I) {
        evict_entries(&mut self.sessions, |user| user.expires_at, now);
        self.sessions.insert(key, user);
    }

    /// Returns the owner of a local session.
    pub fn find(&self, key: &PublicKey, uid: u32, now: I) -> Option<&SshUser<I>> {
        self.sessions.get(key).filter(|visitor| now < visitor.expires_at && visitor.uid == uid)
    }

    /// Ends a local session. Returns `false` if it had already ended.
    pub fn end_session(&mut self, key: &PublicKey) -> bool {
        self.sessions.remove(key).is_some()
    }
}

/// Removes expired entries and, if the map is still full, the next entry to expire.
fn evict_entries<K: Clone + Ord, V, I: Copy + Ord>(
    entries: &mut BTreeMap<K, V>,
    expires_at: impl Fn(&V) -> I,
    now: I,
) {
    entries.retain(|_, value| now < expires_at(value));
    if entries.len() >= LOGINS_MAX {
        let first =
            entries.iter().min_by_key(|(_, value)| expires_at(value)).map(|(key, _)| key.clone());
        first.map(|first| entries.remove(&first));
    }
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use acd::ids::PrincipalId;
    use acd::time::LogTime;

    use super::*;
    use crate::rpc::CallerCredential;

    const SHIFT: Duration = Duration::from_secs(12 * 3_600);

    fn ssh_user(uid: u32, expires_at: Instant) -> SshUser<Instant> {
        let principal = PrincipalId::new("olena").unwrap();
        SshUser {
            uid,
            caller: Caller::new(principal, CallerCredential::SshCertificate(LogTime(0))),
            expires_at,
        }
    }

    fn key(number: u128) -> PublicKey {
        let mut hash = [0; 32];
        hash[..16].copy_from_slice(&number.to_be_bytes());
        PublicKey::of_session(hash)
    }

    #[test]
    fn ticket_is_bound_to_account_and_first_connection() {
        let (mut visitors, now) = (LocalLogins::default(), Instant::now());
        visitors.issue_ticket(7, ssh_user(1_000, now + SHIFT), now);
        assert_eq!(visitors.redeem_ticket(7, 1_001, "a", now), None);
        assert_eq!(visitors.redeem_ticket(8, 1_000, "a", now), None);
        assert_eq!(visitors.redeem_ticket(7, 1_000, "a", now), Some(ssh_user(1_000, now + SHIFT)));
        let later = now + 2 * TICKET_LIFETIME;
        assert!(visitors.redeem_ticket(7, 1_000, "a", later).is_some(), "on the same connection");
        assert_eq!(visitors.redeem_ticket(7, 1_000, "b", later), None, "on another one");
        assert_eq!(visitors.redeem_ticket(7, 1_000, "a", now + SHIFT), None);
        visitors.issue_ticket(8, ssh_user(1_000, now + SHIFT), now);
        assert_eq!(visitors.redeem_ticket(8, 1_000, "a", now + TICKET_LIFETIME), None);
    }

    #[test]
    fn test_key_expires() {
        let (mut logins, now) = (LocalLogins::default(), Instant::now());
        logins.allow_test_key(key(1), now);
        assert!(logins.is_test_key(&key(1), now) && !logins.is_test_key(&key(2), now));
        assert!(!logins.is_test_key(&key(1), now + TICKET_LIFETIME));
    }

    #[test]
    fn ticket_expires_with_its_key() {
        let (mut visitors, now) = (LocalLogins::default(), Instant::now());
        let soon = now + Duration::from_secs(1);
        visitors.issue_ticket(7, ssh_user(1_000, soon), now);
        assert!(visitors.redeem_ticket(7, 1_000, "a", now).is_some());
        assert_eq!(visitors.redeem_ticket(7, 1_000, "a", soon), None);
    }

    #[test]
    fn session_ends_on_expiry_logout_or_eviction() {
        let (mut visitors, now) = (LocalLogins::default(), Instant::now());
        visitors.open_session(key(0), ssh_user(1, now + SHIFT), now);
        assert!(
            visitors.find(&key(0), 1, now).is_some() && visitors.find(&key(0), 2, now).is_none()
        );
        assert!(visitors.find(&key(0), 1, now + SHIFT).is_none());
        visitors.end_session(&key(0));
        assert!(visitors.find(&key(0), 1, now).is_none());
        visitors.open_session(key(0), ssh_user(1, now + Duration::from_secs(1)), now);
        for number in 1..=LOGINS_MAX as u128 {
            visitors.open_session(key(number), ssh_user(1, now + SHIFT), now);
        }
        assert!(
            visitors.find(&key(0), 1, now).is_none() && visitors.find(&key(1), 1, now).is_some()
        );
    }
}
