//! Revisions of a host's cookies, which show the host with the latest sign-in or sign-out.
//!
//! A browser has one set of cookies per gateway, and may be unable to reach some gateways when a
//! user signs in or out. The later revision always wins, so a stale set never replaces a newer one.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// The largest integer that the web app can compare exactly.
const TIME_MAX: u64 = (1 << 53) - 1;

/// The revision of one host's cookies, ordered by its fields. They are times in ms since 1970, but
/// each change increases them even if the gateways' clocks differ.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct CookieRevision {
    /// The last sign-in or sign-out.
    pub generation: u64,
    /// The last change of any kind, or 0 if the host has not received its generation's cookies.
    pub updated: u64,
    /// The last change of the wallboard's key, which is independent of the user.
    pub wallboard: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CookieChange {
    /// A user signed in or out.
    Session,
    /// Any other change that the other hosts need, such as a new refresh token.
    Update,
    WallboardKey,
    /// The wallboard's key was found to be revoked. A newer key at another host remains.
    WallboardRevoked,
}

impl CookieRevision {
    /// The revision of cookies from before revisions were recorded. It is the same at all hosts.
    pub const FIRST: Self = Self { generation: 1, updated: 1, wallboard: 0 };

    /// Returns the revision after a `change` at `now_ms`.
    pub fn after(self, change: CookieChange, now_ms: u64) -> Self {
        let next = |time: u64| now_ms.max(time.saturating_add(1)).min(TIME_MAX);
        let generation = match change {
            CookieChange::Session => next(self.generation),
            _ => self.generation.max(Self::FIRST.generation),
        };
        let wallboard = match change {
            CookieChange::WallboardKey => next(self.wallboard),
            CookieChange::WallboardRevoked => self.wallboard.saturating_add(1),
            _ => self.wallboard,
        };
        Self { generation, updated: next(self.updated), wallboard }
    }
}

impl fmt::Display for CookieRevision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.generation, self.updated, self.wallboard)
    }
}

impl FromStr for CookieRevision {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let mut times = text.splitn(3, '.').map(|time| time.parse().ok());
        let mut next = || times.next().flatten().filter(|time| *time <= TIME_MAX).ok_or(());
        Ok(Self { generation: next()?, updated: next()?, wallboard: next()? })
    }
}

#[cfg(test)]
mod tests {
    use super::CookieChange::{Session, Update, WallboardKey, WallboardRevoked};
    use super::*;

    #[test]
    fn every_change_is_later_despite_a_slow_clock() {
        let before = CookieRevision::default().after(Session, 5_000);
        for change in [Session, Update, WallboardKey, WallboardRevoked] {
            let after = before.after(change, 1_000);
            assert!(after > before, "{change:?}");
            assert_eq!(after.generation > before.generation, change == Session);
            assert_eq!(after.to_string().parse(), Ok(after));
        }
    }

    #[test]
    fn renewal_of_an_earlier_session_loses_to_a_sign_in() {
        let earlier = CookieRevision::default().after(Session, 1_000);
        assert!(earlier.after(Update, 9_000) < earlier.after(Session, 2_000));
    }

    #[test]
    fn malformed_revision_is_rejected() {
        for text in ["", "1.2", "1.2.3.4", "1.-2.3", "9007199254740992.1.1"] {
            assert_eq!(text.parse::<CookieRevision>(), Err(()), "{text}");
        }
    }
}
