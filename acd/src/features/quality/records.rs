//! The records of quality reviews. Points and comments are separate records, because a customer's
//! erasure deletes only the comments.

use alloc::{format, string::String, vec, vec::Vec};

use proto::stored::v1::{Review, ReviewComment, ScoreCard};

use crate::ids::ContactId;
use crate::record::{FeatureRecord, KeyAccess, RecordKey, RecordKind, RetentionClass};

/// A closed review.
#[derive(Clone, Debug, PartialEq)]
pub struct ReviewRecord {
    /// The review in its last state.
    pub review: Review,
    /// The revision of the score card that the review used.
    pub card: ScoreCard,
}

/// The comments written in one step of a review.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReviewComments {
    /// Id of the review.
    pub review: u64,
    /// The reviewed contact.
    pub contact: ContactId,
    /// The comments, all by one author.
    pub comments: Vec<ReviewComment>,
}

/// Selects closed reviews.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ReviewKey {
    /// All reviews.
    All,
    /// The review with this id.
    Id(u64),
    /// The reviews of an agent.
    Agent(String),
    /// The reviews of a contact.
    Contact(String),
}

impl From<ReviewKey> for RecordKey {
    fn from(key: ReviewKey) -> Self {
        // The leading space keeps these terms apart from those that start with an id.
        let term = match key {
            ReviewKey::All => " reviews".into(),
            ReviewKey::Id(id) => format!(" review {id}"),
            ReviewKey::Agent(agent) => format!(" reviewed agent {agent}"),
            ReviewKey::Contact(contact) => format!(" reviewed contact {contact}"),
        };
        ReviewRecord::KIND.key(KeyAccess::Listing, term)
    }
}

impl ReviewRecord {
    pub(crate) const KIND: RecordKind = RecordKind {
        name: "reviews",
        retention: RetentionClass::Counters,
        is_written_live: false,
        export_field: None,
    };
}

impl FeatureRecord for ReviewRecord {
    fn keys(&self) -> Vec<RecordKey> {
        let target = self.review.target();
        vec![
            ReviewKey::All.into(),
            ReviewKey::Id(self.review.id).into(),
            ReviewKey::Agent(target.agent.clone()).into(),
            ReviewKey::Contact(target.contact.clone()).into(),
        ]
    }

    fn contact(&self) -> Option<&ContactId> {
        None
    }

    fn erasure_ids(&self) -> Vec<String> {
        Vec::new()
    }
}

impl ReviewComments {
    pub(crate) const KIND: RecordKind = RecordKind {
        name: "reviews",
        retention: RetentionClass::Contacts,
        is_written_live: false,
        export_field: Some("review_comments"),
    };

    /// Returns the key of all comments on `review`.
    pub fn key(review: u64) -> RecordKey {
        Self::KIND.key(KeyAccess::Listing, format!(" review {review} comments"))
    }
}

impl FeatureRecord for ReviewComments {
    fn keys(&self) -> Vec<RecordKey> {
        vec![Self::key(self.review)]
    }

    fn contact(&self) -> Option<&ContactId> {
        Some(&self.contact)
    }

    fn erasure_ids(&self) -> Vec<String> {
        Vec::new()
    }
}
