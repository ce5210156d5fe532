//! The JSON forms of reviews.

use client::labels::{all, review_kind, review_status};
use client::record::Channel;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::views::{Time, format_time, word};

/// The review of one agent's part in a contact.
#[derive(Serialize, JsonSchema)]
pub(super) struct Review {
    id: u64,
    contact: String,
    agent: String,
    /// The queue from which the agent answered.
    queue: String,
    channel: Channel,
    contact_at: Option<Time>,
    /// Why the review was opened. Only sampled reviews count in means.
    #[schemars(extend("enum" = all().map(review_kind).collect::<Vec<_>>()))]
    kind: String,
    #[schemars(extend("enum" = all().map(review_status).collect::<Vec<_>>()))]
    status: String,
    /// ID of the score card.
    card: String,
    card_revision: u64,
    opened_at: Option<Time>,
    /// Null if the review was opened automatically.
    opened_by: Option<String>,
    /// ID of the phrase list that matched.
    phrase_list: Option<String>,
    /// When an open review closes automatically, or when the review closed.
    closes_at: Option<Time>,
    /// End of the dispute window, once scored.
    dispute_until: Option<Time>,
    /// The score after corrections, from 0 to 100. Null until scored, and for calibrations.
    score: Option<u32>,
    /// Whether a critical item has 0 points after corrections.
    critical_failure: bool,
    /// Whether the agent had too few contacts to fill the period's sample.
    short_sample: bool,
    /// The original evaluation. A calibration has several, hidden until the caller has scored it.
    evaluations: Vec<ReviewEvaluation>,
    disputes: Vec<ReviewDispute>,
}

/// One reviewer's answers.
#[derive(Serialize, JsonSchema)]
struct ReviewEvaluation {
    reviewer: String,
    at: Option<Time>,
    /// From 0 to 100.
    score: u32,
    critical_failure: bool,
    answers: Vec<ReviewAnswer>,
}

/// The answer to one item of a score card.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ReviewAnswer {
    pub item: String,
    /// The points of one of the item's choices, or null for "not applicable".
    pub points: Option<u32>,
}

/// An agent's dispute of one item.
#[derive(Serialize, JsonSchema)]
struct ReviewDispute {
    item: String,
    at: Option<Time>,
    /// Null while undecided.
    resolved_by: Option<String>,
    resolved_at: Option<Time>,
    /// The corrected points, if the dispute was upheld.
    points: Option<u32>,
}

impl From<stored::Review> for Review {
    fn from(review: stored::Review) -> Self {
        let (kind, status) = (review_kind(review.kind()), review_status(review.status()));
        let target = review.target.unwrap_or_default();
        let answer = |stored::ReviewAnswer { item, points }| ReviewAnswer { item, points };
        let evaluations = review.evaluations.into_iter().map(|evaluation| ReviewEvaluation {
            reviewer: evaluation.reviewer,
            at: format_time(evaluation.at_ms),
            score: evaluation.score,
            critical_failure: evaluation.critical_failure,
            answers: evaluation.answers.into_iter().map(answer).collect(),
        });
        let disputes = review.disputes.into_iter().map(|dispute| ReviewDispute {
            item: dispute.item,
            at: format_time(dispute.at_ms),
            resolved_by: dispute.resolved_by,
            resolved_at: dispute.resolved_ms.and_then(format_time),
            points: dispute.points,
        });
        Self {
            id: review.id,
            channel: target.channel().into(),
            contact: target.contact,
            agent: target.agent,
            queue: target.queue,
            contact_at: format_time(target.at_ms),
            kind,
            status,
            card: review.card,
            card_revision: review.card_revision,
            opened_at: format_time(review.opened_ms),
            opened_by: review.opened_by,
            phrase_list: review.phrase_list,
            closes_at: format_time(review.closes_ms),
            dispute_until: review.dispute_until_ms.and_then(format_time),
            score: review.score,
            critical_failure: review.critical_failure,
            short_sample: review.short_sample,
            evaluations: evaluations.collect(),
            disputes: disputes.collect(),
        }
    }
}

/// A comment on a review.
#[derive(Serialize, JsonSchema)]
pub(super) struct ReviewComment {
    /// Plain text. Escape it before inserting it into HTML.
    text: String,
    item: Option<String>,
    /// ID of the recording's part.
    part: Option<u64>,
    /// Position within that part.
    offset_ms: Option<u64>,
    author: String,
    at: Option<Time>,
    /// The action that the comment accompanied.
    #[schemars(extend("enum" = ["scored", "disputed", "resolved"]))]
    step: String,
}

impl From<stored::ReviewComment> for ReviewComment {
    fn from(comment: stored::ReviewComment) -> Self {
        let step = word(comment.step().as_str_name(), "REVIEW_STEP");
        let stored::ReviewComment { text, item, part, offset_ms, author, at_ms, .. } = comment;
        Self { text, item, part, offset_ms, author, at: format_time(at_ms), step }
    }
}

/// The state of a review after a step, without comments.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct ReviewEvent {
    /// ID of the review.
    review: u64,
    /// `sampled`, `manual`, `low-csat` or `phrase`. Only sampled reviews count in means.
    kind: String,
    /// The reviewed agent.
    agent: String,
    /// The queue from which the agent answered.
    queue: String,
    /// ID of the score card.
    card: String,
    /// The current score, from 0 to 100.
    score: u32,
    /// Whether a critical item has 0 points.
    critical_failure: bool,
    /// The disputed item.
    #[serde(skip_serializing_if = "Option::is_none")]
    item: Option<String>,
}

impl From<stored::ReviewNotice> for ReviewEvent {
    fn from(notice: stored::ReviewNotice) -> Self {
        let kind = review_kind(notice.kind());
        let stored::ReviewNotice {
            review, agent, queue, card, score, critical_failure, item, ..
        } = notice;
        Self { review, kind, agent, queue, card, score, critical_failure, item }
    }
}
