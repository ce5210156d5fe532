//! Rejections that concern reviews.

/// Appends this feature's variants to [`Rejection`](crate::rejection::Rejection).
macro_rules! quality_rejections {
    ($($collected:tt)*) => {
        $crate::rejection::macros::collect_rejections! {
            $($collected)*
            /// The sender has a conflict of interest.
            #[error("you cannot review your own contact or decide a dispute of your own review")]
            OwnReview = "own-review",
            /// The action was already taken, or its time has not come or has passed.
            #[error("the review does not allow this action in its current state")]
            ReviewState = "review-state",
            /// A supervisor picked a contact that is already under review.
            #[error("this agent's part of the contact already has an open review")]
            ReviewExists = "review-exists",
        }
    };
}
pub(crate) use quality_rejections;
