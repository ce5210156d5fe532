//! Rejections of drill commands.

/// Appends this feature's variants to [`Rejection`](crate::rejection::Rejection).
macro_rules! drill_rejections {
    ($($collected:tt)*) => {
        $crate::rejection::macros::collect_rejections! {
            $($collected)*
            /// A drill is already running.
            #[error("drill {drill} goes on; one at a time")]
            DrillRunning {
                /// Id of the running drill.
                drill: $crate::ids::DrillId,
            } = "drill-running",
            /// The drill's simulated failure has already ended.
            #[error("the failure of drill {drill} is over; its city comes back")]
            DrillOver {
                /// The drill whose simulated failure has already ended.
                drill: $crate::ids::DrillId,
            } = "drill-over",
            /// The drill would cause a real outage.
            #[error("a drill of {site} would become an outage: {why}")]
            DrillUnsafe {
                /// The site that the rejected drill would have isolated.
                site: String,
                /// Why the drill would cause a real outage.
                why: &'static str,
            } = "drill-unsafe",
            /// The drill would overload a queue.
            #[error("a drill would leave more work than hands: queue {queue}")]
            DrillOverload {
                /// Id of the first queue that would be understaffed.
                queue: String,
            } = "drill-overload",
        }
    };
}
pub(crate) use drill_rejections;
