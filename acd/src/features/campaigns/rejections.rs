//! Rejections of campaign commands.

/// Appends this feature's variants to [`Rejection`](crate::rejection::Rejection).
macro_rules! campaign_rejections {
    ($($collected:tt)*) => {
        $crate::rejection::macros::collect_rejections! {
            $($collected)*
            /// The id of a new campaign is taken.
            #[error("campaign {campaign} already exists")]
            CampaignExists {
                /// The campaign's id.
                campaign: String,
            } = "campaign-exists",
            /// An ended campaign cannot be changed.
            #[error("campaign {campaign} has ended")]
            CampaignEnded {
                /// The campaign's id.
                campaign: String,
            } = "campaign-ended",
            /// An active campaign cannot be deleted.
            #[error("campaign {campaign} is running or has calls in progress")]
            CampaignActive {
                /// The campaign's id.
                campaign: String,
            } = "campaign-active",
            /// The leader's order to dial is outdated, or would risk the abandonment limit.
            #[error("the row cannot be dialled now")]
            DialRejected = "dial-rejected",
            /// The number is already waiting for a callback from the same queue.
            #[error("a callback to this number is already pending")]
            CallbackPending = "callback-pending",
            /// A callback cannot be promised for a time outside its campaign's calling hours.
            #[error("the time is outside the customer's calling hours")]
            OutsideCallingHours = "outside-calling-hours",
            /// No trunk that could carry an agent's call has a free channel.
            #[error("all outbound trunk channels are in use; try again shortly")]
            TrunkFull = "trunk-full",
        }
    };
}
pub(crate) use campaign_rejections;
