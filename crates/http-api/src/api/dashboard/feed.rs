//! Shares the reads of a dashboard between viewers who may see the same data.
//!
//! A feed is a read-through cache. The first viewer who finds it stale refreshes it with that
//! viewer's own session, so the node applies the scope and the gateway never filters data itself.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use hyper::StatusCode;
use proto::api::v1 as api;
use proto::stored::v1::Role;
use tokio::time::Instant;

use super::frame::Frame;
use crate::protocol::problem::Problem;

const LIFETIME_MIN: Duration = Duration::from_secs(1);
/// Well below the 10 s after which a dashboard reports stale data.
const LIFETIME_MAX: Duration = Duration::from_secs(3);
/// A frame lives this many times as long as its read took, which relieves a busy node.
const LIFETIME_PER_READ_TIME: u32 = 4;

/// The viewers who share a feed.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(super) enum Audience {
    /// All supervisors and operators without a scope.
    Unrestricted,
    /// The sessions of one principal, who may have a scope.
    Principal(String),
}

impl Audience {
    /// Returns a user's audience. Fails if the user has no role that may read the dashboard.
    pub fn of(user: api::Person) -> Result<Self, Problem> {
        let has = |wanted: Role| user.roles().any(|role| role == wanted);
        if ![Role::Viewer, Role::Supervisor, Role::Operator, Role::Admin].into_iter().any(has) {
            let why = "the dashboard requires the viewer, supervisor, operator or admin role";
            return Err(Problem::new(StatusCode::FORBIDDEN, "not-permitted", why));
        }
        // Nodes before 0.1.6 report the scopes of these two roles only.
        let is_unrestricted = (has(Role::Supervisor) && user.supervises.is_none())
            || (has(Role::Operator) && user.closes.is_none());
        Ok(if is_unrestricted { Self::Unrestricted } else { Self::Principal(user.principal) })
    }
}

/// The feeds that have viewers.
#[derive(Default)]
pub(super) struct Feeds(Mutex<HashMap<Audience, Weak<Feed>>>);

impl Feeds {
    /// Returns the feed of `audience`, which is dropped with its last viewer.
    pub fn subscribe(&self, audience: Audience) -> Arc<Feed> {
        // Poisoning is harmless: every change leaves the map valid.
        let mut feeds = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        feeds.get(&audience).and_then(Weak::upgrade).unwrap_or_else(|| {
            feeds.retain(|_, feed| feed.strong_count() > 0);
            let feed = Arc::default();
            feeds.insert(audience, Arc::downgrade(&feed));
            feed
        })
    }
}

/// An audience's latest frame, and its expiry.
#[derive(Default)]
pub(super) struct Feed(tokio::sync::Mutex<Option<(Arc<Frame>, Instant)>>);

impl Feed {
    /// Returns the latest frame and its expiry. Awaits `read` only if the frame has expired.
    pub async fn latest(
        &self,
        read: impl Future<Output = Result<Frame, Problem>>,
    ) -> Result<(Arc<Frame>, Instant), Problem> {
        let mut cached = self.0.lock().await;
        let started = Instant::now();
        if let Some(latest) = cached.as_ref().filter(|(_, expiry)| started < *expiry) {
            return Ok(latest.clone());
        }
        let frame = Arc::new(read.await?);
        let lifetime = started.elapsed() * LIFETIME_PER_READ_TIME;
        let expiry = Instant::now() + lifetime.clamp(LIFETIME_MIN, LIFETIME_MAX);
        Ok(cached.insert((frame, expiry)).clone())
    }
}

#[cfg(test)]
mod tests {
    use proto::stored::v1::Scope;

    use super::*;

    fn audience(role: Role, scope: Option<Scope>) -> Result<Audience, Problem> {
        Audience::of(api::Person {
            principal: "vera".to_owned(),
            roles: vec![role.into()],
            supervises: scope.clone(),
            closes: scope,
            ..Default::default()
        })
    }

    #[test]
    fn only_unscoped_users_share_across_principals() {
        let team = Scope { teams: vec!["north".to_owned()], ..Default::default() };
        let own = Ok(Audience::Principal("vera".to_owned()));
        assert_eq!(audience(Role::Supervisor, None), Ok(Audience::Unrestricted));
        assert_eq!(audience(Role::Supervisor, Some(team)), own);
        assert_eq!(audience(Role::Viewer, None), own, "a viewer's scope is unknown");
        assert!(audience(Role::Wallboard, None).is_err());
    }

    #[tokio::test(start_paused = true)]
    async fn viewers_of_one_audience_share_each_read() {
        let feeds = Feeds::default();
        let read = || async { Ok(Frame::default()) };
        let feed = feeds.subscribe(Audience::Unrestricted);
        let (first, expiry) = feed.latest(read()).await.expect("a frame");
        let is_shared = async |audience| {
            let (frame, _) = feeds.subscribe(audience).latest(read()).await.expect("a frame");
            Arc::ptr_eq(&first, &frame)
        };
        assert!(is_shared(Audience::Unrestricted).await);
        assert!(!is_shared(Audience::Principal("vera".to_owned())).await);
        tokio::time::sleep_until(expiry).await;
        assert!(!is_shared(Audience::Unrestricted).await);
    }
}
