//! A review in JSON and in human-readable form.

use std::collections::BTreeMap;

use acd::features::quality::corrected_answers;
use client::labels::{review_kind, review_status};
use i18n::tr;
use proto::stored::v1 as stored;
use proto::stored::v1::{ReviewKind, ReviewStatus};
use serde::Serialize;

use crate::output::is_machine_readable;
use crate::text::labels::{self, UNKNOWN};

/// Points by item. `None` means "not applicable".
type Points = BTreeMap<String, Option<u32>>;

#[derive(Debug, Serialize)]
pub(super) struct ReviewRow {
    pub id: u64,
    pub contact: String,
    pub contact_ms: u64,
    pub channel: &'static str,
    pub queue: String,
    pub agent: String,
    pub kind: String,
    pub status: String,
    pub card: String,
    pub card_revision: u64,
    pub phrase_list: Option<String>,
    pub score: Option<u32>,
    pub critical_failure: bool,
    /// The points after corrections. Empty if there is no score.
    pub points: Points,
    pub evaluations: Vec<EvaluationRow>,
    pub disputes: Vec<DisputeRow>,
    /// The kind and the status, as tables show them.
    #[serde(skip)]
    pub labels: [String; 2],
}

#[derive(Debug, Serialize)]
pub(super) struct EvaluationRow {
    pub reviewer: String,
    at_ms: u64,
    pub score: u32,
    pub points: Points,
}

#[derive(Debug, Serialize)]
pub(super) struct DisputeRow {
    pub item: String,
    at_ms: u64,
    pub resolved_by: Option<String>,
    /// The corrected points, if the dispute was upheld.
    pub points: Option<u32>,
}

impl From<stored::Review> for ReviewRow {
    fn from(review: stored::Review) -> Self {
        let (kind, status) = (review_kind(review.kind()), review_status(review.status()));
        let labels = match is_machine_readable() {
            true => [kind.clone(), status.clone()],
            false => [describe_kind(review.kind()).into(), describe_status(review.status()).into()],
        };
        let points = review.score.map(|_| by_item(corrected_answers(&review))).unwrap_or_default();
        let target = review.target.unwrap_or_default();
        let evaluation = |stored::ReviewEvaluation { reviewer, at_ms, score, answers, .. }| {
            EvaluationRow { reviewer, at_ms, score, points: by_item(answers) }
        };
        let dispute = |stored::ReviewDispute { item, at_ms, resolved_by, points, .. }| DisputeRow {
            item,
            at_ms,
            resolved_by,
            points,
        };
        Self {
            id: review.id,
            channel: labels::channel(target.channel()),
            contact: target.contact,
            contact_ms: target.at_ms,
            queue: target.queue,
            agent: target.agent,
            kind,
            status,
            card: review.card,
            card_revision: review.card_revision,
            phrase_list: review.phrase_list,
            score: review.score,
            critical_failure: review.critical_failure,
            points,
            evaluations: review.evaluations.into_iter().map(evaluation).collect(),
            disputes: review.disputes.into_iter().map(dispute).collect(),
            labels,
        }
    }
}

impl ReviewRow {
    pub fn reviewers(&self) -> String {
        self.evaluations.iter().map(|it| it.reviewer.as_str()).collect::<Vec<_>>().join(",")
    }
}

fn by_item(answers: Vec<stored::ReviewAnswer>) -> Points {
    answers.into_iter().map(|answer| (answer.item, answer.points)).collect()
}

fn describe_kind(kind: ReviewKind) -> &'static str {
    match kind {
        ReviewKind::Sampled => tr!("review-kind-sampled"),
        ReviewKind::Manual => tr!("review-kind-manual"),
        ReviewKind::LowCsat => tr!("review-kind-low-csat"),
        ReviewKind::Phrase => tr!("review-kind-phrase"),
        ReviewKind::Calibration => tr!("review-kind-calibration"),
        ReviewKind::Unspecified => UNKNOWN,
    }
}

fn describe_status(status: ReviewStatus) -> &'static str {
    match status {
        ReviewStatus::Pending => tr!("review-status-pending"),
        ReviewStatus::Scored => tr!("review-status-scored"),
        ReviewStatus::Disputed => tr!("review-status-disputed"),
        ReviewStatus::Final => tr!("review-status-final"),
        ReviewStatus::Cancelled => tr!("review-status-cancelled"),
        ReviewStatus::Expired => tr!("review-status-expired"),
        ReviewStatus::Unspecified => UNKNOWN,
    }
}
