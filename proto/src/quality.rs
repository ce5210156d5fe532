//! Additions to the generated types of quality management.

use std::sync::LazyLock;

use crate::stored::v1::{QualityPolicy, Review, ReviewStatus, ReviewTarget, ScoreCard};

// prost does not derive `Eq` for messages that have repeated message fields.
impl Eq for ScoreCard {}
impl Eq for QualityPolicy {}

impl Review {
    /// Returns the reviewed part of a contact, or an empty target if the field is absent.
    pub fn target(&self) -> &ReviewTarget {
        static ABSENT: LazyLock<ReviewTarget> = LazyLock::new(ReviewTarget::default);
        self.target.as_ref().unwrap_or(&ABSENT)
    }

    /// Returns whether `principal` has scored the review.
    pub fn has_reviewer(&self, principal: &str) -> bool {
        self.evaluations.iter().any(|evaluation| evaluation.reviewer == principal)
    }
}

impl ReviewStatus {
    /// Returns whether a review with this status can still change.
    pub fn is_open(self) -> bool {
        matches!(self, Self::Pending | Self::Scored | Self::Disputed)
    }
}
