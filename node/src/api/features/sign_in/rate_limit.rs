//! In-memory rate limiting of failed sign-ins, by user name and by address.
//!
//! A browser from which the user has signed in before has [a counter of its own], so password
//! guessing from elsewhere, or even from the same office, cannot lock out a regular user.
//!
//! [a counter of its own]: https://owasp.org/www-community/Slow_Down_Online_Guessing_Attacks_with_Device_Cookies

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv6Addr};
use std::time::Duration;

use acd::ids::PrincipalId;
use openraft_rt::Instant;

/// Number of failed sign-ins per user name before further attempts are delayed.
const FAILURES_BEFORE_BACKOFF: u32 = 5;
/// The initial delay after repeated failed sign-ins, which doubles with each further failure.
const BACKOFF_MIN: Duration = Duration::from_secs(15);
const BACKOFF_MAX: Duration = Duration::from_secs(15 * 60);
/// Time after which a user name's failed sign-ins are forgotten.
const FAILURE_TTL: Duration = Duration::from_secs(3_600);
/// The burst of failed sign-ins allowed per IP address. A whole office may share one address at the
/// start of a shift.
const ADDRESS_BURST_MAX: u32 = 100;
/// The interval at which a rate-limited IP address regains one sign-in attempt.
const ADDRESS_REFILL_INTERVAL: Duration = Duration::from_secs(10);
/// Maximum number of user names, and of IP addresses, that the sign-in rate limiter tracks. Entries
/// with the fewest failures are evicted first.
const TRACKED_ENTRIES_MAX: usize = 10_000;

/// A sign-in attempt, without its secret.
#[derive(Clone, Debug)]
pub(super) struct SignInAttempt {
    /// The user name, or `None` if it is invalid or is to be derived from the secret.
    pub name: Option<PrincipalId>,
    pub address: IpAddr,
    /// The gateway's identifier for the browser, if the user has signed in from it before.
    pub browser: Option<String>,
}

impl SignInAttempt {
    /// Returns the key under which this attempt counts towards the rate limit per user name, or
    /// `None` if it has no user name.
    fn name_key(&self) -> Option<(PrincipalId, Option<String>)> {
        Some((self.name.clone()?, self.browser.clone()))
    }

    /// Returns the key under which this attempt counts towards the rate limit per IP address, or
    /// `None` for a known browser, which is exempt.
    fn address_key(&self) -> Option<IpAddr> {
        self.browser.is_none().then(|| subscriber_prefix(self.address))
    }
}

struct NameFailures<I> {
    failures: u32,
    /// The time until which sign-in attempts for this user name are blocked.
    blocked_until: I,
}

pub(super) struct SignInLimiter<I> {
    /// Failed sign-ins by user name. Browsers from which the user has signed in before have
    /// separate entries.
    names: BTreeMap<(PrincipalId, Option<String>), NameFailures<I>>,
    /// For each IP address, the time at which all of its failed sign-ins will have expired.
    addresses: BTreeMap<IpAddr, I>,
}

impl<I> Default for SignInLimiter<I> {
    fn default() -> Self {
        Self { names: BTreeMap::new(), addresses: BTreeMap::new() }
    }
}

impl<I: Instant> SignInLimiter<I> {
    /// Checks the rate limits without counting the attempt. The error is the time until another
    /// attempt is allowed.
    pub fn check(&self, attempt: &SignInAttempt, now: I) -> Result<(), Duration> {
        let of_name =
            attempt.name_key().and_then(|person| Some(self.names.get(&person)?.blocked_until));
        let of_address =
            attempt.address_key().and_then(|network| self.addresses.get(&network).copied());
        let after = |end: Option<I>, start: I| {
            end.map_or(Duration::ZERO, |end| end.saturating_duration_since(start))
        };
        let latest = now + ADDRESS_REFILL_INTERVAL * (ADDRESS_BURST_MAX - 1);
        let wait = after(of_name, now).max(after(of_address, latest));
        if wait > Duration::ZERO { Err(wait) } else { Ok(()) }
    }

    /// Counts an attempt as failed before it is verified, since many may be verified concurrently.
    /// The error is the remaining delay.
    pub fn record_attempt(&mut self, attempt: &SignInAttempt, now: I) -> Result<(), Duration> {
        self.check(attempt, now)?;
        if let Some(network) = attempt.address_key() {
            let forgotten = self.addresses.get(&network).map_or(now, |at| now.max(*at));
            evict_if_full(&mut self.addresses, |at| *at <= now, |at| *at);
            self.addresses.insert(network, forgotten + ADDRESS_REFILL_INTERVAL);
        }
        if let Some(person) = attempt.name_key() {
            let is_over = |entry: &NameFailures<I>| entry.blocked_until + FAILURE_TTL <= now;
            let entry = self.names.get(&person).filter(|entry| !is_over(entry));
            let failures = entry.map_or(0, |entry| entry.failures) + 1;
            evict_if_full(&mut self.names, is_over, |entry| (entry.failures, entry.blocked_until));
            self.names.insert(
                person,
                NameFailures { failures, blocked_until: now + backoff_after(failures) },
            );
        }
        Ok(())
    }

    /// Reverses the failure that `record_attempt` counted in advance, once the sign-in has
    /// succeeded.
    pub fn on_success(&mut self, attempt: &SignInAttempt) {
        if let Some(person) = attempt.name_key() {
            self.names.remove(&person);
        }
        if let Some(forgotten) = attempt.address_key().and_then(|of| self.addresses.get_mut(&of)) {
            *forgotten -= ADDRESS_REFILL_INTERVAL;
        }
    }
}

fn backoff_after(failures: u32) -> Duration {
    match failures.checked_sub(FAILURES_BEFORE_BACKOFF) {
        Some(more) => (BACKOFF_MIN * (1 << more.min(10))).min(BACKOFF_MAX),
        None => Duration::ZERO,
    }
}

/// Returns the part of an address that identifies one subscriber: the whole IPv4 address, or the
/// IPv6 /64 prefix.
fn subscriber_prefix(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() & (u128::MAX << 64)).into(),
        address @ IpAddr::V4(_) => address,
    }
}

fn evict_if_full<K: Clone + Ord, V, W: Ord>(
    all: &mut BTreeMap<K, V>,
    is_over: impl Fn(&V) -> bool,
    weight: impl Fn(&V) -> W,
) {
    if all.len() < TRACKED_ENTRIES_MAX {
        return;
    }
    all.retain(|_, entry| !is_over(entry));
    if all.len() >= TRACKED_ENTRIES_MAX {
        let least = all.iter().min_by_key(|(_, entry)| weight(entry)).map(|(key, _)| key.clone());
        least.map(|least| all.remove(&least));
    }
}

#[cfg(test)]
#[allow(clippy::disallowed_methods, reason = "any times will do")]
mod tests {
    use std::time::Instant;

    use super::*;

    const OFFICE: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 5));

    fn name(id: &str) -> PrincipalId {
        PrincipalId::new(id).unwrap()
    }

    fn other(number: usize) -> IpAddr {
        Ipv6Addr::from_bits((number as u128 + 1) << 64).into()
    }

    fn from(address: IpAddr, id: &str) -> SignInAttempt {
        SignInAttempt { name: Some(name(id)), address, browser: None }
    }

    /// Returns a sign-in attempt by the user `id` from the office's IP address.
    fn office_attempt(id: &str) -> SignInAttempt {
        from(OFFICE, id)
    }

    /// Returns a sign-in attempt from the office's IP address without a valid user name.
    fn nameless_attempt() -> SignInAttempt {
        SignInAttempt { name: None, address: OFFICE, browser: None }
    }

    #[test]
    fn delay_doubles_after_five_failures_up_to_15_minutes() {
        let (mut tries, mut now) = (SignInLimiter::default(), Instant::now());
        for _ in 0..FAILURES_BEFORE_BACKOFF {
            assert_eq!(tries.record_attempt(&office_attempt("anna"), now), Ok(()));
        }
        let mut waits = Vec::new();
        for _ in 0..8 {
            let wait = tries.record_attempt(&office_attempt("anna"), now).unwrap_err();
            assert_eq!(
                tries.record_attempt(&office_attempt("ihor"), now),
                Ok(()),
                "another user is not limited"
            );
            tries.on_success(&office_attempt("ihor"));
            now += wait;
            assert_eq!(tries.record_attempt(&office_attempt("anna"), now), Ok(()));
            waits.push(wait.as_secs());
        }
        assert_eq!(waits, [15, 30, 60, 120, 240, 480, 900, 900]);
    }

    #[test]
    fn success_or_one_hour_resets_delay() {
        let (mut tries, now) = (SignInLimiter::default(), Instant::now());
        let fill = |tries: &mut SignInLimiter<Instant>, now| {
            while tries.record_attempt(&office_attempt("anna"), now).is_ok() {}
        };
        fill(&mut tries, now);
        tries.on_success(&office_attempt("anna"));
        assert_eq!(tries.record_attempt(&office_attempt("anna"), now), Ok(()));
        fill(&mut tries, now);
        let later = now + BACKOFF_MIN + FAILURE_TTL;
        for _ in 0..FAILURES_BEFORE_BACKOFF {
            assert_eq!(tries.record_attempt(&office_attempt("anna"), later), Ok(()));
        }
    }

    #[test]
    fn address_allows_burst_then_throttles() {
        let (mut tries, now) = (SignInLimiter::default(), Instant::now());
        let mut failures = 0;
        while tries.record_attempt(&nameless_attempt(), now).is_ok() {
            failures += 1;
        }
        assert_eq!(failures, ADDRESS_BURST_MAX);
        assert_eq!(
            tries.record_attempt(&office_attempt("anna"), now),
            Err(ADDRESS_REFILL_INTERVAL)
        );
        assert_eq!(
            tries.record_attempt(&from(other(1), "anna"), now),
            Ok(()),
            "another address is not limited"
        );
        assert_eq!(
            tries.record_attempt(&nameless_attempt(), now + ADDRESS_REFILL_INTERVAL),
            Ok(())
        );
        assert!(tries.record_attempt(&nameless_attempt(), now + ADDRESS_REFILL_INTERVAL).is_err());
    }

    #[test]
    fn known_browser_cannot_be_locked_out() {
        let (mut tries, now) = (SignInLimiter::default(), Instant::now());
        while tries.record_attempt(&office_attempt("anna"), now).is_ok() {}
        while tries.record_attempt(&nameless_attempt(), now).is_ok() {}
        let hers = SignInAttempt { browser: Some("a".to_owned()), ..office_attempt("anna") };
        for _ in 0..FAILURES_BEFORE_BACKOFF {
            assert_eq!(tries.record_attempt(&hers, now), Ok(()));
        }
        assert_eq!(
            tries.record_attempt(&hers, now),
            Err(BACKOFF_MIN),
            "a known browser is still rate-limited"
        );
        tries.on_success(&hers);
        assert_eq!(tries.record_attempt(&hers, now), Ok(()));
        assert!(tries.record_attempt(&office_attempt("anna"), now).is_err());
    }

    #[test]
    fn successes_do_not_count_against_address() {
        let (mut tries, now) = (SignInLimiter::default(), Instant::now());
        for _ in 0..2 * ADDRESS_BURST_MAX {
            assert_eq!(tries.record_attempt(&office_attempt("anna"), now), Ok(()));
            tries.on_success(&office_attempt("anna"));
        }
    }

    #[test]
    fn ipv6_network_counts_as_one_address() {
        let of = |text: &str| subscriber_prefix(text.parse().unwrap());
        assert_eq!(of("2001:db8:1:2::1"), of("2001:db8:1:2:ffff::9"));
        assert_ne!(of("2001:db8:1:2::1"), of("2001:db8:1:3::1"));
        assert_eq!(of("::ffff:10.0.0.5"), OFFICE);
    }

    #[test]
    fn table_is_bounded_and_keeps_most_attacked_names() {
        let (mut tries, now) = (SignInLimiter::default(), Instant::now());
        while tries.record_attempt(&office_attempt("anna"), now).is_ok() {}
        for number in 0..=TRACKED_ENTRIES_MAX {
            let someone = from(other(number), &format!("x{number}"));
            assert_eq!(tries.record_attempt(&someone, now), Ok(()));
        }
        assert_eq!(
            (tries.names.len(), tries.addresses.len()),
            (TRACKED_ENTRIES_MAX, TRACKED_ENTRIES_MAX)
        );
        assert!(tries.record_attempt(&office_attempt("anna"), now).is_err());
    }
}
