//! The steps of an open review: scoring, disputes, decisions and closing.

use alloc::string::ToString;
use alloc::{boxed::Box, sync::Arc, vec::Vec};

use proto::stored::v1::{ReviewDispute, ReviewEvaluation};

use super::scoring::{check_points, find_item, ordered_answers, score};
use super::{
    Quality, Review, ReviewAnswer, ReviewComment, ReviewKind, ReviewNotice, ReviewStatus,
    ReviewStep, ScoreCard, corrected_answers, default_policy, limits, max_points,
};
use crate::apply::unknown_object;
use crate::codec::stored::malformed;
use crate::config::limit;
use crate::event::{ContactEvent, Event};
use crate::ids::{ContactId, PrincipalId};
use crate::record::{Record, ReviewComments, ReviewRecord};
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::text::Notes;
use crate::time::LogTime;

/// An action that a user can take on an open review.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReviewAction {
    /// Answer the card's items.
    Score,
    /// Dispute an item.
    Dispute,
    /// Decide a dispute.
    Resolve,
    /// Cancel the review, or end the calibration.
    Close,
}

impl ReviewAction {
    /// Checks that `principal` may take this action on `review` at `now`, given the necessary role
    /// and scope.
    ///
    /// # Errors
    ///
    /// Returns the rejection that the action's command would get.
    pub fn check(
        self,
        review: &Review,
        principal: &PrincipalId,
        now: LogTime,
    ) -> Result<(), Rejection> {
        let is_agent = review.target().agent == principal.as_str();
        let is_reviewer = review.has_reviewer(principal.as_str());
        let is_possible = match self {
            // Agents must not learn about their colleagues' reviews.
            Self::Dispute if !is_agent => return Err(unknown_review(review.id)),
            Self::Dispute => review.dispute_until_ms > Some(now.0),
            _ if is_agent => return Err(Rejection::OwnReview),
            Self::Resolve if is_reviewer => return Err(Rejection::OwnReview),
            Self::Resolve => review.status() == ReviewStatus::Disputed,
            Self::Score => {
                let count = review.evaluations.len() + 1;
                limit("reviewers in a calibration", count, limits::EVALUATIONS_MAX)?;
                review.status() == ReviewStatus::Pending && !is_reviewer
            }
            Self::Close => review.status() == ReviewStatus::Pending,
        };
        if is_possible { Ok(()) } else { Err(Rejection::ReviewState) }
    }
}

fn unknown_review(id: u64) -> Rejection {
    unknown_object("review", &id.to_string())
}

/// Returns the points that the reviewer gave for `item`, or `None` for "not applicable".
fn original_points(review: &Review, item: &str) -> Option<u32> {
    review.evaluations.first()?.answers.iter().find(|answer| answer.item == item)?.points
}

fn item_comments(item: &str, text: Option<Notes>) -> Vec<ReviewComment> {
    let comment = |text: Notes| ReviewComment {
        text: text.as_str().into(),
        item: Some(item.into()),
        ..ReviewComment::default()
    };
    text.filter(|text| !text.as_str().is_empty()).map(comment).into_iter().collect()
}

impl Quality {
    fn card_of(&self, review: &Review) -> Arc<ScoreCard> {
        match self.cards.get(&review.card_revision) {
            Some(card) => card.clone(),
            None => unreachable!("an open review's card revision must be retained"),
        }
    }

    /// Moves a review to the records. It gets the status `unscored` if it has no evaluation.
    pub(super) fn close(&mut self, id: u64, unscored: ReviewStatus, now: LogTime) {
        let Some(mut review) = self.reviews.remove(id) else { return };
        review.set_status(if review.evaluations.is_empty() {
            unscored
        } else {
            ReviewStatus::Final
        });
        review.closes_ms = now.0;
        let card = Arc::unwrap_or_clone(self.card_of(&review));
        self.records.push(Record::Review(Box::new(ReviewRecord { review, card })));
    }
}

impl Centre {
    /// Returns a copy of an open review and its card, if `principal` may take `action`.
    fn review_for(
        &self,
        action: ReviewAction,
        principal: &PrincipalId,
        id: u64,
    ) -> Result<(Review, Arc<ScoreCard>), Rejection> {
        let state = &self.features.quality;
        let Some(review) = state.reviews.get(id) else {
            let is_closed = (1..=state.counters.last_review).contains(&id);
            return Err(if is_closed { Rejection::ReviewState } else { unknown_review(id) });
        };
        action.check(review, principal, self.now())?;
        Ok((review.clone(), state.card_of(review)))
    }

    pub(super) fn score_review(
        &mut self,
        principal: &PrincipalId,
        id: u64,
        answers: &[ReviewAnswer],
        comments: Vec<ReviewComment>,
    ) -> Result<(), Rejection> {
        let (mut review, card) = self.review_for(ReviewAction::Score, principal, id)?;
        let answers = ordered_answers(&card, answers)?;
        for item in comments.iter().filter_map(|comment| comment.item.as_deref()) {
            find_item(&card, item)?;
        }
        let (score, critical_failure) = score(&card, &answers);
        let (reviewer, at_ms) = (principal.to_string(), self.now().0);
        review.evaluations.push(ReviewEvaluation {
            reviewer,
            at_ms,
            answers,
            score,
            critical_failure,
        });
        if review.kind() != ReviewKind::Calibration {
            let policy = self.quality_policy(&review.target().queue);
            review.dispute_until_ms =
                Some(at_ms + policy.unwrap_or(&default_policy()).dispute_window_ms);
        }
        self.commit_review_step(principal, review, ReviewStep::Scored, None, comments)
    }

    pub(super) fn dispute_review(
        &mut self,
        principal: &PrincipalId,
        id: u64,
        item: &str,
        comment: Option<Notes>,
    ) -> Result<(), Rejection> {
        let (mut review, card) = self.review_for(ReviewAction::Dispute, principal, id)?;
        let best = max_points(find_item(&card, item)?);
        if review.disputes.iter().any(|dispute| dispute.item == item) {
            return Err(Rejection::ReviewState);
        }
        if original_points(&review, item).is_none_or(|points| points == best) {
            return Err(malformed("only an item that lost points can be disputed".into()));
        }
        let at_ms = self.now().0;
        review.disputes.push(ReviewDispute { item: item.into(), at_ms, ..Default::default() });
        let comments = item_comments(item, comment);
        self.commit_review_step(principal, review, ReviewStep::Disputed, Some(item), comments)
    }

    pub(super) fn resolve_dispute(
        &mut self,
        principal: &PrincipalId,
        id: u64,
        item: &str,
        points: Option<u32>,
        comment: Option<Notes>,
    ) -> Result<(), Rejection> {
        let (mut review, card) = self.review_for(ReviewAction::Resolve, principal, id)?;
        let original = original_points(&review, item);
        let dispute =
            review.disputes.iter_mut().find(|it| it.item == item && it.resolved_by.is_none());
        let dispute = dispute.ok_or(Rejection::ReviewState)?;
        if points.is_some() {
            check_points(find_item(&card, item)?, points)?;
            if points <= original {
                return Err(malformed("upholding a dispute must raise the points".into()));
            }
        }
        dispute.points = points;
        dispute.resolved_by = Some(principal.to_string());
        dispute.resolved_ms = Some(self.now().0);
        let comments = item_comments(item, comment);
        self.commit_review_step(principal, review, ReviewStep::Resolved, Some(item), comments)
    }

    pub(super) fn close_review(
        &mut self,
        principal: &PrincipalId,
        id: u64,
    ) -> Result<(), Rejection> {
        self.review_for(ReviewAction::Close, principal, id)?;
        self.features.quality.close(id, ReviewStatus::Cancelled, self.clocks.now);
        Ok(())
    }

    /// Stores a changed review with its new score, status and deadline, records the step's comments
    /// and emits its event.
    fn commit_review_step(
        &mut self,
        principal: &PrincipalId,
        mut review: Review,
        step: ReviewStep,
        item: Option<&str>,
        mut comments: Vec<ReviewComment>,
    ) -> Result<(), Rejection> {
        let (id, now, contact) = (review.id, self.now(), ContactId::new(&review.target().contact)?);
        let is_erased = self.is_target_erased(review.target());
        let state = &mut self.features.quality;
        if !comments.is_empty() && !is_erased {
            for comment in &mut comments {
                (comment.author, comment.at_ms) = (principal.to_string(), now.0);
                comment.set_step(step);
            }
            let record = ReviewComments { review: id, contact: contact.clone(), comments };
            state.records.push(Record::ReviewComments(Box::new(record)));
        }
        // A calibration has neither a dispute window nor a score of its own.
        if let Some(until) = review.dispute_until_ms {
            let (score, critical_failure) =
                score(&state.card_of(&review), &corrected_answers(&review));
            (review.score, review.critical_failure) = (Some(score), critical_failure);
            let is_disputed = review.disputes.iter().any(|it| it.resolved_by.is_none());
            (review.status, review.closes_ms) = match is_disputed {
                true => (ReviewStatus::Disputed.into(), until + limits::REVIEW_TIMEOUT.0),
                false => (ReviewStatus::Scored.into(), until),
            };
            let what = ContactEvent::Reviewed(Box::new(ReviewNotice {
                review: id,
                step: step.into(),
                kind: review.kind,
                agent: review.target().agent.clone(),
                queue: review.target().queue.clone(),
                card: review.card.clone(),
                score,
                critical_failure,
                item: item.map(Into::into),
            }));
            self.events.push(Event::Contact { contact, what });
        }
        let is_due = review.closes_ms <= now.0;
        state.reviews.put(review);
        if is_due {
            state.close(id, ReviewStatus::Expired, now);
        }
        Ok(())
    }
}
