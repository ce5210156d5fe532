//! Configuration fields added since feature level 4.
//!
//! A new field needs one entry here and one in the message of the same name in `config.proto`.
//! Commands, the state hash and snapshots then include it, and only [`Put`](crate::command::Put)
//! sets it.
//!
//! A field at its default is not encoded, so its default must be the protobuf default. Binaries
//! with and without the field then agree.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use prost::Message;
use proto::stored::v1;

use super::allowed_prefixes::AllowedPrefixes;
use super::canned_replies::CannedReplies;
use super::drill_schedule::DrillSettings;
use super::numbers::NumberPlan;
use super::ownership::EditableKind;
use super::queue::Overflow;
use super::queue_prompts::QueuePrompts;
use super::rebalancing::RebalancingRules;
use super::screen_pop::PastFor;
use crate::features::ivr::QueueExits;
use crate::level;
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::Millis;
use crate::values::stored::Stored;

/// Declares the struct of optional settings for a configuration object. Each field is listed with
/// its type, the feature level that introduced it and its name in the protobuf message.
macro_rules! options {
    ($(
        $(#[$about:meta])*
        $name:ident as $message:ident {$(
            $(#[$about_field:meta])*
            $field:ident: $type:ty, since($since:expr) as $stored:ident;
        )*}
    )+) => {$(
        $(#[$about])*
        #[derive(Clone, Debug, Default, PartialEq, Eq)]
        pub struct $name {$(
            $(#[$about_field])*
            pub $field: $type,
        )*}

        #[allow(unused_variables, reason = "some objects have no latest field yet")]
        impl $name {
            /// Returns the highest feature level among the options that differ from their defaults,
            /// or 0 if none does.
            pub fn since(&self) -> u32 {
                let default = Self::default();
                let since: &[u32] = &[$(if self.$field == default.$field { 0 } else { $since }),*];
                since.iter().copied().max().unwrap_or(0)
            }

            /// Merges these options with the existing ones, `there`. Fields introduced after
            /// feature level `rules` keep their existing values; all others come from `self`.
            pub(crate) fn with_newer_fields(self, there: Self, rules: u32) -> Self {
                Self { $($field: if $since > rules { there.$field } else { self.$field },)* }
            }

            /// Clears the stored options introduced after feature level `rules`. Runs before
            /// validation, because an older binary skips such fields whatever they contain.
            pub(crate) fn skip_later(stored: &mut v1::$message, rules: u32) {
                $(if $since > rules {
                    stored.$stored = Default::default();
                })*
            }

            /// Validates the options by converting them to protobuf and back, which applies the
            /// same range checks as decoding.
            pub fn normalise(self) -> Result<Self, Rejection> {
                // The limits are those of the stored form.
                Self::from_stored(Stored::<v1::$message>::to_stored(&self), "")
            }

            /// Encodes the options as protobuf, or returns `None` if they all have their default
            /// values.
            pub(crate) fn to_bytes(&self) -> Option<Vec<u8>> {
                let stored: Option<v1::$message> = self.to_stored();
                stored.map(|stored| stored.encode_to_vec())
            }
        }

        #[allow(unused_variables, reason = "as above")]
        impl Stored<v1::$message> for $name {
            fn to_stored(&self) -> v1::$message {
                v1::$message { $($stored: Stored::to_stored(&self.$field),)* }
            }

            fn from_stored(stored: v1::$message, _: &'static str) -> Result<Self, Rejection> {
                Ok(Self {$(
                    $field: Stored::from_stored(
                        stored.$stored,
                        concat!(stringify!($message), ".", stringify!($stored)),
                    )?,
                )*})
            }
        }

        impl Stored<Option<v1::$message>> for $name {
            fn to_stored(&self) -> Option<v1::$message> {
                (*self != Self::default()).then(|| self.to_stored())
            }

            fn from_stored(
                stored: Option<v1::$message>,
                at: &'static str,
            ) -> Result<Self, Rejection> {
                stored.map_or_else(|| Ok(Self::default()), |stored| Self::from_stored(stored, at))
            }
        }
    )+};
}

options! {
    /// A queue's optional settings, added in feature level 4 or later.
    QueueOptions as QueueOptions {
        /// Whether an agent who misses a call stays ready and is offered the next call, instead of
        /// having voice offers suspended (RONA).
        ring_again: bool, since(level::RONA_OPTIONS) as ring_again;
        /// Which agents see a customer's earlier contacts from this queue in the screen pop.
        past_for: PastFor, since(level::HISTORY_VISIBILITY) as past_for;
        /// Whether a caller who dials again after an interruption starts as a new caller.
        ignores_redials: bool, since(level::CONTINUITY) as ignores_redials;
        /// The number of agents who are offered a call at once, at most
        /// [`RING_ALL_MAX`](crate::limits::RING_ALL_MAX). 0 means one.
        ring_all: u8, since(level::RING_ALL) as ring_all;
        /// Whether a caller who abandons the queue is called back.
        call_back_abandoned: bool, since(level::CAMPAIGNS) as call_back_abandoned;
        /// Whether agents can pick waiting conversations, and take their colleagues' pending and
        /// closed ones.
        pick: bool, since(level::SHARED_INBOX) as pick;
        /// The service-level threshold of chats, or `None` for the default.
        chat_threshold: Option<Millis>, since(level::CHANNEL_TARGETS) as chat_threshold_ms;
        /// The service-level threshold of e-mails, or `None` for the default.
        email_threshold: Option<Millis>, since(level::CHANNEL_TARGETS) as email_threshold_ms;
        /// The service-level threshold of messages and voicemail, or `None` for the default.
        message_threshold: Option<Millis>, since(level::CHANNEL_TARGETS) as message_threshold_ms;
    }

    /// A queue's treatment of waiting callers, and its canned replies. These fields own strings, so
    /// they cannot be part of [`QueueOptions`], whose protobuf form was released as `Copy`.
    CallTreatment as CallTreatment {
        /// The prompts played to callers, if any.
        prompts: Option<Box<QueuePrompts>>, since(level::PROMPTS) as prompts;
        /// The handling of calls and chats while no agent is on duty for the queue. If `None`, they
        /// wait.
        empty: Option<Overflow>, since(level::EMPTY_QUEUES) as empty;
        /// The prepared texts for the queue's chats, e-mails and messages.
        canned_replies: CannedReplies, since(level::CONVERSATIONS) as canned_replies;
        /// The flows and survey questions that follow the queue, if any.
        exits: Option<Box<QueueExits>>, since(level::FLOW_DESTINATIONS) as exits;
    }

    /// The optional settings of an agent's roster entry, added in feature level 4 or later.
    AgentOptions as AgentOptions {
        /// The agent's wrap-up time, where 0 disables wrap-up. `None` uses the queue's setting.
        wrap_up: Option<Millis>, since(level::AGENT_WRAP_UP) as wrap_up_ms;
    }

    /// A site's optional settings, added in feature level 4 or later.
    SiteOptions as SiteOptions {
        /// Time without a quorum after which the site enters island mode, or `None` to disable
        /// island mode.
        island: Option<Millis>, since(level::ISLANDS) as island_ms;
        /// The site's telephone numbering plan, or `None` to use the centre's default plan.
        numbers: Option<NumberPlan>, since(level::NUMBER_PLANS) as numbers;
        /// The cost of an agent's hour, in hundredths of the centre's currency.
        hourly_rate: Option<u32>, since(level::WORKFORCE) as hourly_rate_cents;
        /// How long the site's interrupted callers wait until they become rescue callbacks. If
        /// `None`, the delay depends on the failure.
        rescue_after: Option<Millis>, since(level::CONTINUITY) as rescue_after_ms;
        /// Whether only an operator starts a rescue. Overrides `rescue_after`.
        never_rescues: bool, since(level::DEFAULT_RESCUE) as never_rescues;
    }

    /// Additional configuration fields of a skill. Currently empty.
    SkillOptions as SkillOptions {}

    /// Additional configuration fields of a reason or disposition code.
    ChoiceOptions as ChoiceOptions {
        /// Whether the disposition marks its contacts as resolved. Ignored for a break.
        resolves: bool, since(level::RESOLVING_DISPOSITIONS) as resolves;
    }

    /// Additional configuration fields of a calendar. Currently empty.
    CalendarOptions as CalendarOptions {}

    /// Additional configuration fields of a principal. Currently empty.
    PrincipalOptions as PrincipalOptions {}

    /// Optional centre-wide settings, added in feature level 4 or later.
    SettingsOptions as SettingsOptions {
        /// The default telephone numbering plan, which sites may override. If `None`, phone numbers
        /// stay as the ingress sent them.
        numbers: Option<NumberPlan>, since(level::NUMBER_PLANS) as numbers;
        /// The guard rails of rebalancing. If `None`, rebalancing is manual.
        rebalancing: Option<RebalancingRules>, since(level::WORKFORCE) as rebalancing;
        /// The drill schedules. If `None`, drills run only on demand.
        drills: Option<Box<DrillSettings>>, since(level::DRILL_SCHEDULES) as drills;
        /// The recovery time objective, against which the continuity report measures outages.
        rto: Option<Millis>, since(level::CONTINUITY) as rto_ms;
        /// The recovery point objective, against which the continuity report measures data loss.
        rpo: Option<Millis>, since(level::CONTINUITY) as rpo_ms;
        /// The kinds of object that the web app owns, and that `apply` leaves alone.
        web_owned: BTreeSet<EditableKind>, since(level::WEB_OWNERSHIP) as web_owned;
        /// The centre's display name. If `None`, the name given at the bootstrap applies.
        name: Option<Label>, since(level::CENTRE_NAME) as name;
        /// The limit on all campaigns' calls to one number, if any.
        frequency_limit: Option<v1::FrequencyLimit>, since(level::OUTBOUND_LIMITS) as frequency_limit;
        /// The exceptions to the outbound gate's rules for numbers.
        allowed_prefixes: AllowedPrefixes, since(level::OUTBOUND_GATE) as allowed_prefixes;
    }
}

impl CallTreatment {
    /// Returns a copy without the canned replies, which are too large to encode repeatedly.
    pub fn without_canned_replies(&self) -> Self {
        Self { canned_replies: CannedReplies::default(), ..self.clone() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    options! {
        /// Test options with fields from three feature levels, stored in an unrelated protobuf
        /// message.
        Sample as ServiceTarget {
            /// A test option introduced at feature level 4.
            share: u8, since(4) as percent;
            /// A test option introduced at feature level 5.
            within: Millis, since(5) as within_ms;
            /// A test option introduced at feature level 6.
            short: Millis, since(6) as short_abandon_ms;
        }
    }

    fn sample() -> Sample {
        Sample { share: 3, within: Millis(2), short: Millis(0) }
    }

    #[test]
    fn non_default_fields_determine_feature_level() {
        assert_eq!(Sample::default().since(), 0);
        assert_eq!(sample().since(), 5, "the last field has its default value");
        assert_eq!(Sample { short: Millis(1), ..sample() }.since(), 6);
    }

    #[test]
    fn fields_above_senders_level_are_preserved() {
        let existing = Sample { share: 1, within: Millis(8), short: Millis(9) };
        let put = |level| sample().with_newer_fields(existing.clone(), level);
        assert_eq!(put(3), existing);
        assert_eq!(put(4), Sample { share: 3, ..existing.clone() });
        assert_eq!(put(5), Sample { short: Millis(9), ..sample() });
        assert_eq!(put(6), sample());
    }

    #[test]
    fn newer_fields_are_skipped_regardless_of_content() {
        let invalid = u64::MAX;
        let mut stored = v1::ServiceTarget { percent: 3, within_ms: 2, short_abandon_ms: invalid };
        assert!(Sample::from_stored(stored, "").is_err());
        Sample::skip_later(&mut stored, 5);
        assert_eq!(Sample::from_stored(stored, ""), Ok(sample()));
    }

    /// Checks that default queue and agent options equal the protobuf defaults and so are not
    /// encoded. Binaries that know an option then produce the same bytes as those that do not.
    #[test]
    fn defaults_match_protobuf_defaults() {
        let queue: v1::QueueOptions = QueueOptions::default().to_stored();
        assert_eq!(queue, v1::QueueOptions::default());
        let agent: v1::AgentOptions = AgentOptions::default().to_stored();
        assert_eq!(agent, v1::AgentOptions::default());
    }

    #[test]
    fn default_options_are_not_encoded() {
        assert_eq!(Sample::default().to_bytes(), None);
        let stored: Option<v1::ServiceTarget> = sample().to_stored();
        assert_eq!(Sample::from_stored(stored, ""), Ok(sample()));
        assert_eq!(Sample::from_stored(None::<v1::ServiceTarget>, ""), Ok(Sample::default()));
    }

    #[test]
    fn invalid_country_codes_are_rejected() {
        let plan = |country: &str| SettingsOptions {
            numbers: Some(NumberPlan::new(country)),
            ..SettingsOptions::default()
        };
        assert_eq!(plan("380").normalise(), Ok(plan("380")));
        for invalid in ["", "+380", "0380", "3800"] {
            let refused = plan(invalid).normalise();
            assert!(matches!(refused, Err(Rejection::InvalidConfig { .. })), "{invalid}");
        }
    }

    #[test]
    fn out_of_range_duration_is_rejected() {
        let long = Sample { within: Millis(u64::MAX), ..sample() };
        assert!(matches!(long.normalise(), Err(Rejection::OutOfRange { .. })));
    }
}
