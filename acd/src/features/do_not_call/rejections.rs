//! Rejections of calls by the outbound gate and the do-not-call list.

/// Appends this feature's variants to [`Rejection`](crate::rejection::Rejection).
macro_rules! do_not_call_rejections {
    ($($collected:tt)*) => {
        $crate::rejection::macros::collect_rejections! {
            $($collected)*
            /// The number must not be called.
            #[error("the number is on the do-not-call list")]
            DoNotCall = "do-not-call",
            /// A customer's number cannot be converted to E.164.
            #[error("not a complete telephone number: write it with + and its country code")]
            IncompleteNumber = "incomplete-number",
            /// The number belongs to a premium-rate service, and no allowed prefix covers it.
            #[error("the number is a premium-rate number")]
            PremiumNumber = "premium-number",
            /// The number's country has no such numbers, and no allowed prefix covers it.
            #[error("no such telephone number exists; check its digits")]
            ImpossibleNumber = "impossible-number",
            /// The receiving node has not checked the number against the current bulk lists.
            #[error("the do-not-call list is being loaded; try again in a few seconds")]
            DoNotCallStale = "do-not-call-stale",
        }
    };
}
pub(crate) use do_not_call_rejections;
