//! Limits of sessions, passwords, invitations, SSO bindings and IdP assertions.

use crate::level::LARGE_CENTRES;
use crate::limits::HOLDERS_MAX;
use crate::time::Millis;

/// The maximum number of sign-in sessions per user, enough for several devices and concurrent
/// commands. At the limit, a new sign-in evicts the session that expires first.
pub const SESSIONS_PER_PERSON_MAX: usize = 20;
/// The maximum total number of sign-in sessions, which take 20 MB at 400 B per session. Assumes
/// that a third of [`AGENTS_MAX`](crate::limits::AGENTS_MAX) agents work at once, some with two
/// sessions. Applies up to feature level 5; see [`sessions_max`].
pub const SESSIONS_MAX: usize = 50_000;
/// The maximum duration of a sign-in session, which covers a shift.
pub const SESSION_MAX: Millis = Millis::hours(12);
/// The time by which an expired sign-in session is extended while its agent still has contacts.
/// Extensions repeat for up to [`SESSION_MAX`].
pub const SESSION_EXTENSION: Millis = Millis::minutes(1);
/// The maximum time for which an identity provider's confirmation of a user's roles (an IdP
/// assertion) is valid. A user who is disabled at the provider loses access within this time.
#[doc(alias = "ASSERTION_TTL_MAX")]
pub const VOUCHER_MAX: Millis = Millis::minutes(1);
/// The maximum number of identity provider (IdP) assertions in the state, one per user. They take
/// 21 MB at a typical 150 B per assertion, or 350 B if it is scoped to three teams.
#[doc(alias = "ASSERTIONS_MAX")]
pub const VOUCHERS_MAX: usize = HOLDERS_MAX;
/// The maximum number of SSO bindings, one per account. They take 60 MB at 450 B per binding.
pub const SSO_BINDINGS_MAX: usize = HOLDERS_MAX;
/// The maximum length of a `sub` claim (OpenID Connect Core 1.0, section 2).
pub const SSO_SUBJECT_BYTES_MAX: usize = 255;
/// The maximum age of a password session that binds its account to an SSO identity. It covers a
/// sign-in at the provider, but not an unattended browser.
pub const BINDING_SESSION_AGE_MAX: Millis = Millis::minutes(10);
/// The maximum number of stored passwords, one per principal. They take 50 MB at 350 B per
/// password.
pub const PASSWORDS_MAX: usize = HOLDERS_MAX;
/// The maximum number of outstanding invitations to choose a password, enough to onboard a large
/// centre in one day. They take 12 MB at 250 B per invitation. Applies up to feature level 5; see
/// [`invitations_max`].
pub const INVITATIONS_MAX: usize = 50_000;
/// The default validity of an invitation to choose a password, which covers a weekend.
#[doc(alias = "INVITATION_TTL")]
pub const INVITATION_FOR: Millis = Millis::days(3);
/// The maximum validity of an invitation to choose a password, which covers a holiday.
pub const INVITATION_MAX: Millis = Millis::days(30);

/// Returns the maximum total number of sign-in sessions at a feature level. From level 6, every
/// principal can have two, which take 140 MB with their indexes.
pub const fn sessions_max(level: u32) -> usize {
    if level >= LARGE_CENTRES { 2 * HOLDERS_MAX } else { SESSIONS_MAX }
}

/// Returns the maximum number of outstanding invitations at a feature level. From level 6, every
/// principal can have one.
pub const fn invitations_max(level: u32) -> usize {
    if level >= LARGE_CENTRES { HOLDERS_MAX } else { INVITATIONS_MAX }
}
