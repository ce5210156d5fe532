//! The records of quality reviews. Points and comments are separate records, because a customer's
//! erasure deletes only the comments.

use alloc::vec::Vec;

use proto::stored::v1::{Review, ReviewComment, ScoreCard};

use crate::ids::ContactId;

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
