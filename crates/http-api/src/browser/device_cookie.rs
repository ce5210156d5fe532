//! Device cookies for browsers in which a user has signed in before. Nodes count wrong passwords
//! from these browsers separately, so that an attacker cannot lock out a regular user.
//!
//! The cookie holds a random browser id, followed by one proof per user that only this gateway can
//! compute: `MARK.PROOF.PROOF`.

/// Maximum number of users listed in a browser's device cookie. On a shared computer, the most
/// recent are kept.
const USERS_MAX: usize = 16;

/// Returns the browser's id from the device cookie, if `user` has signed in from this browser
/// before.
///
/// Nodes count wrong passwords from known browsers separately, so that an attacker elsewhere cannot
/// lock the user out. `derive` is this gateway's keyed derivation function.
pub(crate) fn browser_id(
    cookie: Option<&str>,
    user: &str,
    derive: impl Fn(&str) -> String,
) -> Option<String> {
    let (mark, proofs) = cookie?.split_once('.')?;
    // Normalise the name as nodes do.
    let proof = device_proof(mark, &user.trim().to_lowercase(), derive);
    proofs.split('.').any(|existing| existing == proof).then_some(proof)
}

/// Adds `user` to the device cookie after a successful sign-in, and returns the cookie's new value.
/// This cookie lists the users who have signed in from the browser.
pub(crate) fn add_user(
    cookie: Option<&str>,
    user: &str,
    derive: impl Fn(&str) -> String,
) -> String {
    let drawn = format!("{:016x}", rand::random::<u64>());
    let existing = cookie.and_then(|cookie| cookie.split_once('.'));
    let (mark, proofs) = existing.unwrap_or((drawn.as_str(), ""));
    let proof = device_proof(mark, user, derive);
    let others = proofs.split('.').filter(|existing| !existing.is_empty() && *existing != proof);
    let users = [proof.as_str()].into_iter().chain(others).take(USERS_MAX);
    [mark].into_iter().chain(users).collect::<Vec<_>>().join(".")
}

fn device_proof(mark: &str, person: &str, derive: impl Fn(&str) -> String) -> String {
    derive(&format!("browser {mark} of {person}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A test stub for the keyed derivation function that authenticates device cookies.
    fn derive(text: &str) -> String {
        text.replace(' ', "-")
    }

    #[test]
    fn browser_remembers_its_most_recent_users() {
        let mut browser = add_user(None, "anna", derive);
        let hers =
            browser_id(Some(&browser), " Anna", derive).expect("the user has just signed in");
        assert_eq!(browser_id(Some(&browser), "ihor", derive), None);
        assert_eq!(browser_id(None, "anna", derive), None);
        assert_eq!(browser_id(Some(&browser), "anna", |text| text.to_owned()), None, "elsewhere");
        let other = add_user(None, "anna", derive);
        assert_ne!(
            browser_id(Some(&other), "anna", derive),
            Some(hers.clone()),
            "another browser gets another name"
        );

        for person in ["ihor", "anna", "ihor"] {
            browser = add_user(Some(&browser), person, derive);
        }
        assert_eq!(browser.split('.').count(), 3, "each entry appears once: {browser}");
        assert_eq!(browser_id(Some(&browser), "anna", derive), Some(hers));
        for number in 0..USERS_MAX {
            browser = add_user(Some(&browser), &format!("agent-{number}"), derive);
        }
        assert_eq!(browser_id(Some(&browser), "anna", derive), None, "the oldest entry is evicted");
        assert_eq!(browser.split('.').count(), 1 + USERS_MAX);
    }
}
