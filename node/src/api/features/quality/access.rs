//! Decides which reviews a caller can see and act on.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use acd::Centre;
use acd::agent::Agent;
use acd::board::Board;
use acd::features::quality::{Review, ReviewAction, ReviewKind, ReviewStatus};
use acd::ids::PrincipalId;
use acd::roles::Role;
use acd::scope::Scope;

use crate::api::auth::permissions::{READER_ROLES, scope_of};
use crate::api::auth::visibility::has_queue;

/// One caller's roles and scopes, with the roster against which they are evaluated.
pub(super) struct ReviewAccess<'a> {
    caller: &'a ReviewCaller,
    roster: OnceCell<BTreeMap<&'a str, &'a Agent>>,
}

/// The part of [`ReviewAccess`] that is copied from the state.
pub(super) struct ReviewCaller {
    principal: PrincipalId,
    /// `None` without a role that reads other agents' reviews.
    reader_scope: Option<Scope>,
    /// `None` without the supervisor role.
    supervisor_scope: Option<Scope>,
    board: Board,
}

impl ReviewCaller {
    pub fn of(centre: &Centre, principal: &PrincipalId) -> Self {
        Self {
            principal: principal.clone(),
            reader_scope: scope_of(centre, principal, READER_ROLES).ok(),
            supervisor_scope: scope_of(centre, principal, &[Role::Supervisor]).ok(),
            board: centre.board(),
        }
    }

    pub fn access(&self) -> ReviewAccess<'_> {
        ReviewAccess { caller: self, roster: OnceCell::new() }
    }
}

/// Returns whether `review` is a scored review of `agent`. Calibrations have no score.
pub(super) fn is_shown_to_agent(review: &Review, agent: &str) -> bool {
    review.target().agent == agent && review.score.is_some()
}

impl<'a> ReviewAccess<'a> {
    pub fn principal(&self) -> &str {
        self.caller.principal.as_str()
    }

    /// Returns whether the caller can see only their own reviews.
    pub fn is_only_agent(&self) -> bool {
        self.caller.reader_scope.is_none()
    }

    pub fn roster(&self) -> &BTreeMap<&'a str, &'a Agent> {
        let agents = self.caller.board.agents();
        self.roster.get_or_init(|| agents.map(|agent| (agent.id().as_str(), agent)).collect())
    }

    pub fn is_in_team(&self, agent: &str, team: &str) -> bool {
        self.roster().get(agent).is_some_and(|it| it.teams.iter().any(|own| own.as_str() == team))
    }

    fn covers(&self, scope: Option<&Scope>, queue: &str, agent: &str) -> bool {
        scope.is_some_and(|scope| {
            has_queue(scope, queue) || self.roster().get(agent).is_some_and(|it| scope.manages(it))
        })
    }

    /// Returns whether the caller can see all reviews of `agent` in `queue`.
    pub fn can_read_all(&self, queue: &str, agent: &str) -> bool {
        self.covers(self.caller.reader_scope.as_ref(), queue, agent)
    }

    pub fn can_read(&self, review: &Review) -> bool {
        let target = review.target();
        is_shown_to_agent(review, self.principal())
            || self.can_read_all(&target.queue, &target.agent)
    }

    pub fn can_take(&self, action: ReviewAction, review: &Review) -> bool {
        let ReviewCaller { principal, supervisor_scope, board, .. } = self.caller;
        let target = review.target();
        let has_role = action == ReviewAction::Dispute
            || self.covers(supervisor_scope.as_ref(), &target.queue, &target.agent);
        has_role && action.check(review, principal, board.now()).is_ok()
    }

    /// Returns whether `review` is a calibration whose evaluations the caller must not see yet.
    pub fn is_blind(&self, review: &Review) -> bool {
        (review.kind(), review.status()) == (ReviewKind::Calibration, ReviewStatus::Pending)
            && !review.has_reviewer(self.principal())
    }

    /// Returns a copy of `review` without the evaluations that are hidden from the caller.
    pub fn redacted(&self, review: &Review) -> Review {
        let mut copy = review.clone();
        if self.is_blind(review) {
            copy.evaluations.clear();
        }
        copy
    }
}
