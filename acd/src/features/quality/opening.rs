//! Opens reviews: sampled, flagged and hand-picked.
//!
//! The leader samples from the records, which the state machine cannot read. Each queue's
//! [`SamplingCursor`] only moves forward, so neither a retry nor a new leader can sample an agent's
//! period twice.

use alloc::string::ToString;
use core::ops::Range;

use proto::stored::v1::SamplingCursor;

use super::{
    PhraseListId, Quality, QualityPolicy, Review, ReviewKind, ReviewStatus, ReviewTarget,
    ScoreCardId, limits,
};
use crate::apply::{Outcome, unknown_object};
use crate::codec::stored::malformed;
use crate::config::limit;
use crate::ids::{ContactId, PrincipalId, QueueId};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::time::LogTime;

impl Quality {
    /// Makes the first period end just after `now`, unless a part of it was already sampled.
    pub(super) fn start_sampling(&mut self, policy: &QualityPolicy, now: LogTime) {
        let old = self.cursors.get(&policy.queue);
        let sampled_until = old.map_or(0, |old| old.to_ms.unwrap_or(old.from_ms));
        let from_ms = (now.0 + 1).saturating_sub(policy.period_ms).max(sampled_until);
        let cursor = SamplingCursor { queue: policy.queue.clone(), from_ms, ..Default::default() };
        self.cursors.insert(policy.queue.clone(), cursor);
    }

    fn check_capacity(&self, added: usize) -> Result<(), Rejection> {
        limit("open reviews", self.reviews.table.len() + added, limits::OPEN_REVIEWS_MAX)
    }

    /// Returns whether `target` has an open review of a kind that `is_counted` accepts.
    fn is_under_review(
        &self,
        target: &ReviewTarget,
        is_counted: impl Fn(ReviewKind) -> bool,
    ) -> bool {
        let mut reviews = self.reviews.of_contact(&target.contact);
        reviews.any(|review| review.target().agent == target.agent && is_counted(review.kind()))
    }

    fn add_review(&mut self, target: ReviewTarget, template: Review) -> u64 {
        self.counters.last_review += 1;
        let id = self.counters.last_review;
        self.reviews.put(Review { id, target: Some(target), ..template });
        id
    }
}

impl Centre {
    /// Returns the next period to sample from `queue`, which is due when it has ended, and the last
    /// agent already sampled from it. Periods that were missed are sampled together, as one.
    pub fn sampling_period(&self, queue: &str) -> Option<(Range<LogTime>, Option<&str>)> {
        let period = self.quality_policy(queue).filter(|policy| policy.per_agent > 0)?.period_ms;
        let cursor = self.features.quality.cursors.get(queue)?;
        let ended = self.now().0.saturating_sub(cursor.from_ms) / period;
        let to = cursor.to_ms.unwrap_or(cursor.from_ms.saturating_add(ended.max(1) * period));
        Some((LogTime(cursor.from_ms)..LogTime(to), cursor.last_agent.as_deref()))
    }

    pub(super) fn open_sampled_reviews(
        &mut self,
        queue: &QueueId,
        period: Range<LogTime>,
        targets: &[ReviewTarget],
        is_last: bool,
    ) -> Result<(), Rejection> {
        let (queue, state) = (queue.as_str(), &self.features.quality);
        let (next, last_agent) = self.sampling_period(queue).ok_or(Rejection::ReviewState)?;
        let per_agent = self.quality_policy(queue).map_or(0, |policy| policy.per_agent as usize);
        let by_agent = || targets.chunk_by(|a, b| a.agent == b.agent);
        let agents = last_agent.into_iter().chain(by_agent().map(|own| own[0].agent.as_str()));
        let continues_cursor = period.start == next.start
            && !period.is_empty()
            && period.end <= self.now()
            && (last_agent.is_none() || period.end == next.end)
            && (is_last || !targets.is_empty())
            && agents.is_sorted_by(|a, b| a < b);
        let follows_policy = targets.len() <= limits::SAMPLE_TARGETS_MAX
            && targets.iter().all(|target| target.queue == queue)
            && by_agent().all(|own| own.len() <= per_agent);
        if !continues_cursor || !follows_policy {
            return Err(Rejection::ReviewState);
        }
        state.check_capacity(targets.len())?;
        let template = self.review_template(ReviewKind::Sampled, queue, None)?;

        for own in by_agent() {
            let template = Review { short_sample: own.len() < per_agent, ..template.clone() };
            for target in own {
                // An island's merge can record a contact again. Reviews of other kinds do not
                // count, because excluding their contacts would bias the mean.
                let is_sampled = |kind| kind == ReviewKind::Sampled;
                if !self.is_target_erased(target)
                    && !self.features.quality.is_under_review(target, is_sampled)
                {
                    self.features.quality.add_review(target.clone(), template.clone());
                }
            }
        }
        let (from_ms, to_ms, last_agent) = match targets.last().filter(|_| !is_last) {
            Some(last) => (period.start.0, Some(period.end.0), Some(last.agent.clone())),
            None => (period.end.0, None, None),
        };
        let cursor = SamplingCursor { queue: queue.into(), from_ms, to_ms, last_agent };
        self.features.quality.cursors.insert(queue.into(), cursor);
        Ok(())
    }

    pub(super) fn open_flagged_review(
        &mut self,
        target: ReviewTarget,
        phrase_list: Option<PhraseListId>,
    ) -> Result<(), Rejection> {
        let kind = if phrase_list.is_some() { ReviewKind::Phrase } else { ReviewKind::LowCsat };
        let template = self.review_template(kind, &target.queue, None)?;
        let state = &self.features.quality;
        let backlog = state.reviews.iter().filter(|review| {
            matches!(review.kind(), ReviewKind::Phrase | ReviewKind::LowCsat)
                && review.status() == ReviewStatus::Pending
                && review.target().agent == target.agent
        });
        if backlog.count() < limits::FLAGGED_PER_AGENT_MAX
            && state.reviews.table.len() < limits::FLAGGING_REVIEWS_MAX
            && !state.is_under_review(&target, |kind| kind != ReviewKind::Calibration)
            && !self.is_target_erased(&target)
        {
            let phrase_list = phrase_list.map(|list| list.to_string());
            self.features.quality.add_review(target, Review { phrase_list, ..template });
        }
        Ok(())
    }

    pub(super) fn open_picked_review(
        &mut self,
        principal: &PrincipalId,
        contact: &ContactId,
        target: Option<ReviewTarget>,
        card: Option<&ScoreCardId>,
        calibration: bool,
    ) -> Outcome {
        let target = target.filter(|target| !self.is_target_erased(target));
        let target =
            target.ok_or_else(|| unknown_object("reviewable contact", contact.as_str()))?;
        if target.agent == principal.as_str() {
            return Err(Rejection::OwnReview);
        }
        let kind = if calibration { ReviewKind::Calibration } else { ReviewKind::Manual };
        let template = self.review_template(kind, &target.queue, card)?;
        let state = &mut self.features.quality;
        if state.is_under_review(&target, |kind| (kind == ReviewKind::Calibration) == calibration) {
            return Err(Rejection::ReviewExists);
        }
        state.check_capacity(1)?;
        let opened_by = Some(principal.to_string());
        Ok(Reply::ReviewOpened {
            review: state.add_review(target, Review { opened_by, ..template }),
        })
    }

    /// Returns a pending review without id and target. `card` overrides the queue's policy.
    fn review_template(
        &self,
        kind: ReviewKind,
        queue: &str,
        card: Option<&ScoreCardId>,
    ) -> Result<Review, Rejection> {
        let of_policy = || self.quality_policy(queue)?.card.as_deref();
        let unnamed = || malformed("choose a score card, because the queue has none".into());
        let card = card.map(ScoreCardId::as_str).or_else(of_policy).ok_or_else(unnamed)?;
        Ok(Review {
            kind: kind.into(),
            status: ReviewStatus::Pending.into(),
            card: card.into(),
            card_revision: self.features.quality.find_card(card)?.revision,
            opened_ms: self.now().0,
            closes_ms: self.now().plus(limits::REVIEW_TIMEOUT).0,
            ..Review::default()
        })
    }

    pub(super) fn is_target_erased(&self, target: &ReviewTarget) -> bool {
        ContactId::new(&target.contact).is_ok_and(|contact| self.erasures.has_contact(&contact))
    }
}
