//! Rejections of requests that lack write access.

/// Appends this feature's variants to [`Rejection`](crate::rejection::Rejection).
macro_rules! elevation_rejections {
    ($($collected:tt)*) => {
        $crate::rejection::macros::collect_rejections! {
            $($collected)*
            /// The requesting console does not currently have write access (elevation).
            #[error(
                "nothing is changed: {why}. To change something for a while, say `:elevate 15m REASON` in the \
                 console"
            )]
            NotElevated {
                /// Why the console has no write access, in human-readable form.
                why: &'static str,
            } = "not-elevated",
        }
    };
}
pub(crate) use elevation_rejections;
