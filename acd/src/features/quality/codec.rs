//! Conversion to and from protobuf. Most values are held in their stored form, and only validated.

use alloc::vec::Vec;

use super::{
    PhraseListId, QualityCommand, QualityPolicy, Review, ReviewAnswer, ReviewComment, ReviewNotice,
    ReviewTarget, ScoreCard, ScoreCardId, ScoreItemId, limits, validate_card, validate_policy,
};
use crate::channel::Channel;
use crate::codec::stored::{
    Stored, missing, required, stored_commands, stored_messages, stored_text,
};
use crate::config::limit;
use crate::ids::{AgentId, ContactId, QueueId};
use crate::record::{ReviewComments, ReviewRecord};
use crate::rejection::Rejection;
use crate::text::Notes;

stored_text!(ScoreCardId, ScoreItemId, PhraseListId);

stored_commands! {
    QualityCommand in quality_command {
        PutCard { card, if_revision }
        DeleteCard { id }
        PutPolicy { policy, if_revision }
        DeletePolicy { queue }
        Open { contact, agent, card, calibration, target }
        Score { review, answers, comments => bounded_comments }
        Dispute { review, item, comment }
        Resolve { review, item, points, comment }
        Close { review }
        Sample { queue, targets, is_last; from as from_ms, to as to_ms }
        Flag { target, phrase_list }
    }
}

stored_messages! {
    ReviewRecord { review, card }
    ReviewComments { review, contact, comments }
}

macro_rules! stored_unchanged {
    ($($type:ident by $validate:ident,)+) => {$(
        impl Stored<$type> for $type {
            fn to_stored(&self) -> Self {
                self.clone()
            }

            fn from_stored(stored: Self, _: &'static str) -> Result<Self, Rejection> {
                $validate(&stored).map(|()| stored)
            }
        }
    )+};
}

stored_unchanged! {
    ScoreCard by validate_card,
    QualityPolicy by validate_policy,
    Review by validate_review,
    ReviewTarget by validate_target,
    ReviewAnswer by validate_answer,
    ReviewComment by validate_comment,
    ReviewNotice by validate_notice,
}
required!(ScoreCard, QualityPolicy, Review, ReviewTarget);

fn validate_review(review: &Review) -> Result<(), Rejection> {
    validate_target(review.target())
}

fn validate_target(target: &ReviewTarget) -> Result<(), Rejection> {
    ContactId::new(&target.contact)?;
    AgentId::new(&target.agent)?;
    QueueId::new(&target.queue)?;
    Channel::from_stored(target.channel, "ReviewTarget.channel").map(drop)
}

fn validate_answer(answer: &ReviewAnswer) -> Result<(), Rejection> {
    ScoreItemId::new(&answer.item).map(drop)
}

fn validate_comment(comment: &ReviewComment) -> Result<(), Rejection> {
    if comment.text.is_empty() {
        return Err(missing("ReviewComment.text"));
    }
    comment.item.as_deref().map(ScoreItemId::new).transpose()?;
    Notes::new(&comment.text).map(drop)
}

fn validate_notice(notice: &ReviewNotice) -> Result<(), Rejection> {
    AgentId::new(&notice.agent)?;
    QueueId::new(&notice.queue).map(drop)
}

fn bounded_comments(comments: Vec<ReviewComment>) -> Result<Vec<ReviewComment>, Rejection> {
    limit("comments in a review", comments.len(), limits::COMMENTS_MAX)?;
    let bytes = comments.iter().map(|comment| comment.text.len()).sum();
    limit("bytes of comments in a review", bytes, limits::COMMENTS_BYTES_MAX)?;
    Ok(comments)
}
