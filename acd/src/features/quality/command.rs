//! Quality management commands.

use alloc::{boxed::Box, vec::Vec};
use core::fmt;

use super::{QualityPolicy, ReviewAnswer, ReviewComment, ReviewTarget, ScoreCard};
use crate::ids::{AgentId, ContactId, QueueId, Revision, is_slug, text_type};
use crate::rejection::Rejection;
use crate::text::Notes;
use crate::time::LogTime;

text_type!(
    /// Id of a score card: a slug.
    ScoreCardId,
    "score card",
    is_slug
);
text_type!(
    /// Id of an item: a slug that is unique within its score card.
    ScoreItemId,
    "score card item",
    is_slug
);
text_type!(
    /// Id of a phrase list: a slug that is unique within its policy.
    PhraseListId,
    "phrase list",
    is_slug
);

/// A command about a score card, a quality policy or a review.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QualityCommand {
    /// Creates or replaces a score card. Existing reviews keep their revision.
    PutCard {
        /// The card. Its revision is ignored.
        card: Box<ScoreCard>,
        /// The expected revision, or `None` to skip the check.
        if_revision: Option<Revision>,
    },
    /// Deletes a score card that no policy uses.
    DeleteCard {
        /// Id of the card.
        id: ScoreCardId,
    },
    /// Creates or replaces a queue's policy.
    PutPolicy {
        /// The policy. Its revision is ignored.
        policy: Box<QualityPolicy>,
        /// The expected revision, or `None` to skip the check.
        if_revision: Option<Revision>,
    },
    /// Deletes a queue's policy. Its reviews remain.
    DeletePolicy {
        /// The policy's queue.
        queue: QueueId,
    },
    /// Opens a hand-picked review or a calibration.
    Open {
        /// A closed contact.
        contact: ContactId,
        /// The agent to review, or `None` for the last agent who answered.
        agent: Option<AgentId>,
        /// The score card, or `None` for the card of the queue's policy.
        card: Option<ScoreCardId>,
        /// Whether several reviewers score the contact independently.
        calibration: bool,
        /// The agent's part, if the receiving node found it in the records. Clients send `None`.
        target: Option<Box<ReviewTarget>>,
    },
    /// Scores a pending review, or adds the sender's evaluation to a calibration.
    Score {
        /// Id of the review.
        review: u64,
        /// One answer for each item of the card, in any order.
        answers: Vec<ReviewAnswer>,
        /// The reviewer's comments.
        comments: Vec<ReviewComment>,
    },
    /// Disputes an item. Sent by the reviewed agent.
    Dispute {
        /// Id of the review.
        review: u64,
        /// An item that has less than its maximum points.
        item: ScoreItemId,
        /// The agent's reason.
        comment: Option<Notes>,
    },
    /// Decides a dispute.
    Resolve {
        /// Id of the review.
        review: u64,
        /// The disputed item.
        item: ScoreItemId,
        /// The higher points, or `None` to reject the dispute.
        points: Option<u32>,
        /// The explanation for the agent.
        comment: Option<Notes>,
    },
    /// Cancels a pending review, or ends a calibration.
    Close {
        /// Id of the review.
        review: u64,
    },
    /// Opens the reviews that the leader sampled from one period.
    Sample {
        /// The sampled queue.
        queue: QueueId,
        /// The period's start, inclusive.
        from: LogTime,
        /// The period's end, exclusive.
        to: LogTime,
        /// The sampled parts, ordered by agent. An agent's parts are all in one command.
        targets: Vec<ReviewTarget>,
        /// Whether this command completes the period.
        is_last: bool,
    },
    /// Opens a review because of a phrase or a low CSAT score. Sent by nodes.
    Flag {
        /// The part to review.
        target: Box<ReviewTarget>,
        /// The phrase list that matched, or `None` for a low CSAT score.
        phrase_list: Option<PhraseListId>,
    },
}
