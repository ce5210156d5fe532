//! Contacts, each of which is one customer interaction from arrival to close.
//!
//! ```text
//!             ┌───────── decline / RONA / agent lost / not bridged ─────────┐
//! enqueue → Queued → Offered → Accepted → Connected ⇄ Held → WrapUp → closed
//!             │         │      (connecting)   └ transfer → Queued (keeps its arrival)
//!             ├ abandon / max wait / overflow / reject → closed
//!             ├ Scheduled (a callback that is not due yet)
//!             └ Stranded (ingress lost; keeps its queue position, is not offered)
//! ```
//!
//! Each stage is normally ended by one of the parties, and otherwise by a deadline.

mod details;

use alloc::{borrow::Cow, boxed::Box, string::String, vec::Vec};
use core::cmp::Ordering;

pub use self::details::{Callback, ContactSegment, Details, Origin};

/// Former name of [`ContactSegment`].
#[deprecated(since = "0.1.5", note = "renamed to `ContactSegment`")]
pub type Earlier = ContactSegment;
use crate::agent::Agent;
use crate::channel::{Channel, Channels};
use crate::config::{Priority, Requirements};
use crate::digest::Digest;
use crate::event::{OfferEnd, OfferReason};
use crate::event_history::ContactHistory;
use crate::ids::{AgentId, ContactId, OfferToken, PrincipalId, Seq};
use crate::level;
use crate::queue::Queue;
use crate::record::{
    canonical_identifiers, erasure_identifiers, raw_identifiers, unique_identifiers,
};
use crate::site::Site;
use crate::table::{Entity, KeyHashes, Slot};
use crate::text::{Attributes, Notes};
use crate::time::{AttendedTime, LogTime, Millis};

/// A contact's queue position, ordered by effective arrival and then sequence number. Smaller is
/// earlier.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QueuePosition {
    /// Arrival time minus head starts, in ms of log time. Negative with strict priority.
    pub effective: i64,
    /// The contact's sequence number.
    pub seq: Seq,
}

impl QueuePosition {
    /// Packs the position into one integer for a single comparison.
    fn rank(self) -> u128 {
        // Flip the sign bit so that negative values sort first.
        let effective = (self.effective ^ i64::MIN) as u64;
        u128::from(effective) << 64 | u128::from(self.seq.0)
    }
}

impl PartialOrd for QueuePosition {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for QueuePosition {
    fn cmp(&self, other: &Self) -> Ordering {
        self.rank().cmp(&other.rank())
    }
}

/// Former name of `QueuePosition`.
pub use self::QueuePosition as Place;

/// A contact's assignment to an agent, from the offer until the end of wrap-up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Engagement {
    /// The offer's fencing token. Commands with a different token are rejected.
    pub token: OfferToken,
    /// The agent who has the contact.
    pub agent: Slot<Agent>,
    /// The agent's site at the time of the offer.
    pub site: Slot<Site>,
    /// Time of the offer.
    pub offered: LogTime,
    /// The routing criteria that selected this agent.
    pub reason: OfferReason,
}

/// A stage in a contact's life cycle.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// A callback that is not due yet.
    Scheduled {
        /// Time at which the callback enters its queue.
        until: LogTime,
    },
    /// Waiting in a queue.
    Queued,
    /// Waiting for a lost ingress to return.
    Stranded {
        /// The deadline for the ingress to return.
        deadline: AttendedTime,
    },
    /// Offered to an agent.
    Offered {
        /// The offer and its agent.
        with: Engagement,
        /// The deadline for answering.
        deadline: AttendedTime,
    },
    /// Accepted by the agent and being bridged by the ingress.
    Accepted {
        /// The offer and its agent.
        with: Engagement,
        /// The deadline for bridging.
        deadline: AttendedTime,
    },
    /// Customer and agent are in conversation.
    Connected {
        /// The offer and its agent.
        with: Engagement,
        /// The time at which the conversation reaches its maximum length. Earlier if it has lost
        /// its agent or ingress.
        deadline: AttendedTime,
    },
    /// The customer is on hold.
    Held {
        /// The offer and its agent.
        with: Engagement,
        /// Start of the hold.
        since: LogTime,
        /// The time at which the conversation reaches its maximum length. Earlier if it has lost
        /// its agent or ingress.
        deadline: AttendedTime,
    },
    /// The agent is in wrap-up.
    WrapUp {
        /// The offer and its agent.
        with: Engagement,
        /// End of the conversation.
        since: LogTime,
        /// Time at which wrap-up ends automatically.
        deadline: AttendedTime,
    },
}

impl Stage {
    /// Returns the name of this stage.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Scheduled { .. } => "scheduled",
            Self::Queued => "queued",
            Self::Stranded { .. } => "stranded",
            Self::Offered { .. } => "offered",
            Self::Accepted { .. } => "accepted",
            Self::Connected { .. } => "connected",
            Self::Held { .. } => "held",
            Self::WrapUp { .. } => "wrap-up",
        }
    }

    /// Returns the contact's assignment to an agent, if it is offered to or handled by one.
    pub fn engagement(&self) -> Option<Engagement> {
        match self {
            Self::Scheduled { .. } | Self::Queued | Self::Stranded { .. } => None,
            Self::Offered { with, .. }
            | Self::Accepted { with, .. }
            | Self::Connected { with, .. }
            | Self::Held { with, .. }
            | Self::WrapUp { with, .. } => Some(*with),
        }
    }

    /// Returns a mutable reference to the contact's assignment to an agent, if it is offered to or
    /// handled by one.
    pub(crate) fn engagement_mut(&mut self) -> Option<&mut Engagement> {
        match self {
            Self::Scheduled { .. } | Self::Queued | Self::Stranded { .. } => None,
            Self::Offered { with, .. }
            | Self::Accepted { with, .. }
            | Self::Connected { with, .. }
            | Self::Held { with, .. }
            | Self::WrapUp { with, .. } => Some(with),
        }
    }

    /// Returns the deadline at which the stage times out.
    pub fn deadline(&self) -> Option<AttendedTime> {
        match self {
            Self::Scheduled { .. } | Self::Queued => None,
            Self::Stranded { deadline }
            | Self::Offered { deadline, .. }
            | Self::Accepted { deadline, .. }
            | Self::Connected { deadline, .. }
            | Self::Held { deadline, .. }
            | Self::WrapUp { deadline, .. } => Some(*deadline),
        }
    }

    /// Returns whether customer and agent have been connected.
    pub fn is_live(&self) -> bool {
        matches!(self, Self::Connected { .. } | Self::Held { .. } | Self::WrapUp { .. })
    }

    /// Returns whether the stage counts towards the queue length: unanswered and not scheduled for
    /// later.
    #[doc(alias = "is_queued")]
    pub fn is_in_line(&self) -> bool {
        !self.is_live() && !matches!(self, Self::Scheduled { .. })
    }

    /// Returns whether no agent has the contact or an offer for it.
    pub fn is_waiting(&self) -> bool {
        self.engagement().is_none()
    }
}

/// An offer that has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PastOffer {
    /// The offer's token.
    pub token: OfferToken,
    /// The agent who was offered the contact.
    pub agent: AgentId,
    /// Time of the offer.
    pub offered: LogTime,
    /// Time at which the offer ended.
    pub ended: LogTime,
    /// Why the offer ended.
    pub end: OfferEnd,
    /// The routing criteria that selected this agent.
    pub reason: OfferReason,
    /// End of the cool-down in which this agent is not offered the contact again, if any.
    pub excluded_until: Option<LogTime>,
}

/// A contact's preference for one agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Preferred {
    /// The preferred agent.
    pub agent: AgentId,
    /// Time until which the contact waits while the agent is busy.
    pub until: LogTime,
}

/// A live contact, such as a call, chat or e-mail.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contact {
    /// The id assigned by the ingress.
    pub id: ContactId,
    /// Sequence number assigned on arrival. Orders contacts with equal effective arrival.
    pub seq: Seq,
    /// The contact's channel.
    pub channel: Channel,
    /// Priority, as enqueued.
    pub priority: Priority,
    /// The queue that the contact is in, or was answered from.
    pub queue: Slot<Queue>,
    /// The site of the contact's media.
    pub site: Slot<Site>,
    /// The ingress that enqueued and owns the contact.
    pub ingress: PrincipalId,
    /// Skills required in every routing step.
    pub requirements: Requirements,
    /// Attributes for the agent's desktop.
    pub attributes: Attributes,
    /// Hash of the enqueue request, which distinguishes a retry from a different contact with the
    /// same id.
    pub fingerprint: u64,
    /// Arrival time.
    pub arrived: LogTime,
    /// Arrival time minus head starts, in ms of log time.
    pub effective: i64,
    /// Time at which the contact entered its current queue.
    pub entered_queue: LogTime,
    /// The current routing step.
    pub step: u8,
    /// In a local-first queue, whether the contact may go to other sites.
    pub spilled: bool,
    /// Whether the conversation has lost its agent or ingress. For a stranded contact, whether only
    /// its queue position is [kept](Self::is_kept) because its site may be serving it in island
    /// mode.
    pub orphaned: bool,
    /// The preferred agent, if any.
    pub preferred: Option<Box<Preferred>>,
    /// End of the maximum wait. Time in offers counts, but the deadline is enforced only while the
    /// contact is queued.
    pub wait_deadline: AttendedTime,
    /// When to next re-evaluate the waiting contact: at a step, the end of a cool-down, the end of
    /// an agent or site preference, or its scheduled time.
    pub review: Option<LogTime>,
    /// The current stage.
    pub stage: Stage,
    /// The most recent ended offers, oldest first. At most [`crate::limits::PAST_OFFERS_MAX`].
    pub past_offers: Vec<PastOffer>,
    /// Total number of failed offers.
    pub failed_offers: u32,
    /// Time at which the contact was last answered.
    pub answered: Option<LogTime>,
    /// The talk time with earlier agents, before a transfer, excluding hold.
    pub talk: Millis,
    /// The hold time with earlier agents, before a transfer.
    pub hold: Millis,
    /// The hold time with the current agent, excluding a hold in progress.
    pub hold_here: Millis,
    /// The talk time with the current agent, set when the conversation ends.
    pub talk_here: Millis,
    /// Number of transfers by agents.
    pub transfers: u8,
    /// Rarely used fields.
    pub details: Option<Box<Details>>,
    /// The contact's history.
    pub way: ContactHistory,
}

impl Contact {
    /// Returns the contact's queue position.
    #[doc(alias = "queue_position")]
    pub fn place(&self) -> QueuePosition {
        QueuePosition { effective: self.effective, seq: self.seq }
    }

    /// Returns whether `agent` is in a cool-down for this contact.
    pub fn excludes(&self, agent: &AgentId, now: LogTime) -> bool {
        self.past_offers
            .iter()
            .any(|o| o.excluded_until.is_some_and(|until| now < until) && o.agent == *agent)
    }

    /// Returns whether any agent is in a cool-down for this contact. This is rare and makes
    /// matching slower.
    pub(crate) fn has_excluded_agents(&self, now: LogTime) -> bool {
        self.past_offers.iter().any(|o| o.excluded_until.is_some_and(|until| now < until))
    }

    /// Returns the attended-time deadline of the current stage.
    pub(crate) fn deadline(&self) -> Option<AttendedTime> {
        match self.stage {
            Stage::Queued => Some(self.wait_deadline),
            Stage::Scheduled { .. } => None,
            _ => self.stage.deadline(),
        }
    }

    /// For a consultation, returns the contact that it is about.
    pub fn consult_of(&self) -> Option<&ContactId> {
        self.details.as_ref()?.consult_of.as_ref()
    }

    /// Returns the contact's canonical [customer ids](crate::record::customers), including
    /// [additional](Details::about) ones.
    pub fn customers(&self) -> Vec<String> {
        canonical_identifiers(&self.raw_customer_ids())
    }

    /// Returns the contact's customer ids both in canonical form and as written. Earlier releases
    /// used the written form for erasure.
    pub fn customers_as_written(&self) -> Vec<String> {
        self.erasure_ids(crate::limits::CLUSTER_VERSION_MAX)
    }

    /// Returns the contact's customer ids in the form that erasures hash and compare at feature
    /// level `level`.
    pub(crate) fn erasure_ids(&self, level: u32) -> Vec<String> {
        erasure_identifiers(self.raw_customer_ids(), level)
    }

    /// Returns the contact's customer ids as the ingress sent them, without normalisation.
    pub(crate) fn raw_customer_ids(&self) -> Vec<String> {
        let about = self.details.as_deref().map(|details| &details.about);
        raw_identifiers(self.channel, &self.attributes, about)
    }

    /// Returns the customer ids used to recognise another call as being from the same customer.
    pub(crate) fn customer_match_keys(&self) -> impl Iterator<Item = Cow<'_, str>> {
        let about = self.details.as_deref().map(|details| &details.about);
        let about = about.into_iter().flat_map(|about| unique_identifiers(Channel::Voice, about));
        unique_identifiers(self.channel, &self.attributes).chain(about)
    }

    /// Returns the customer ids for a consultation's [`about`](Details::about) field. A nested
    /// consultation is about the same customer.
    pub(crate) fn consultation_subject(&self) -> Attributes {
        if let Some(details) = &self.details
            && details.consult_of.is_some()
        {
            return details.about.clone();
        }
        let names = self.raw_customer_ids();
        // Very long names may not all fit under the longer attribute name.
        names.iter().fold(Attributes::default(), |about, name| {
            about.with_prepended("customer", name).unwrap_or(about)
        })
    }

    /// Returns whether this counts as an inbound customer contact at feature level `level`. From
    /// level 3, consultations and outbound calls do not.
    pub fn is_customer(&self, level: u32) -> bool {
        level < level::CALL_CONTROL || self.consult_of().is_none() && !self.is_outgoing()
    }

    /// Returns whether this is an outbound call that is still with the calling agent. After a
    /// transfer, the customer is treated like any other caller.
    #[doc(alias = "is_outbound")]
    pub fn is_outgoing(&self) -> bool {
        self.channel == Channel::Outgoing && self.transfers == 0
    }

    /// Returns whether this is an outbound call to a customer, as opposed to an external
    /// consultation.
    pub(crate) fn is_outbound_to_customer(&self) -> bool {
        self.is_outgoing() && !self.asks_outside()
    }

    /// Returns whether this is a consultation with an external party.
    #[doc(alias = "is_external_consult")]
    pub fn asks_outside(&self) -> bool {
        self.channel == Channel::Outgoing && self.consult_of().is_some()
    }

    /// Returns whether the agent is muted.
    pub fn is_muted(&self) -> bool {
        self.details.as_ref().is_some_and(|details| details.muted)
    }

    /// Returns whether any part of the contact was recorded.
    pub fn is_recorded(&self) -> bool {
        self.details.as_ref().is_some_and(|details| details.recording.is_some())
    }

    /// Returns the combined notes of all agents.
    pub fn notes(&self) -> Notes {
        self.details.as_deref().map(Details::all_notes).unwrap_or_default()
    }

    /// For a consultation, returns whether the colleague is in conference with the customer.
    pub fn is_in_conference(&self) -> bool {
        self.details.as_ref().is_some_and(|details| details.in_conference)
    }

    /// Returns this contact's consultations.
    pub fn consults(&self) -> &[ContactId] {
        self.details.as_ref().map_or(&[], |details| &details.consults)
    }

    /// Returns whether the contact counts towards its queue's length at feature level `level`.
    pub(crate) fn is_queued(&self, level: u32) -> bool {
        self.stage.is_in_line() && self.is_customer(level) && !self.is_kept()
    }

    /// Returns whether only the contact's queue position is kept, because its site may be serving
    /// it as an [island](crate::island).
    #[doc(alias = "is_held_for_island")]
    pub fn is_kept(&self) -> bool {
        self.orphaned && matches!(self.stage, Stage::Stranded { .. })
    }

    /// Returns the contact's callback state.
    pub fn callback(&self) -> Callback {
        self.details.as_ref().and_then(|details| details.callback).unwrap_or_default()
    }

    /// Returns the channel as which the contact is routed. An outbound call, or a callback whose
    /// customer is already connected, is routed as a voice call.
    #[doc(alias = "routing_channel")]
    pub fn waits_as(&self) -> Channel {
        match self.channel {
            Channel::Callback if self.callback().on_the_line => Channel::Voice,
            Channel::Outgoing => Channel::Voice,
            channel => channel,
        }
    }

    /// Returns whether `channels` contains the contact's own channel or the one it is routed as.
    pub(crate) fn matches_channels(&self, channels: Channels) -> bool {
        channels.contains(self.channel) || channels.contains(self.waits_as())
    }

    pub(crate) fn details_mut(&mut self) -> &mut Details {
        self.details.get_or_insert_default()
    }

    /// Attributes the current disposition to the transferring agent and clears it for the next.
    pub(crate) fn record_transfer(&mut self, token: OfferToken) {
        let details = self.details_mut();
        let (disposition, resolved) = (details.disposition.take(), details.resolved.take());
        let earlier = self.segment_mut(token);
        (earlier.disposition, earlier.resolved) = (disposition, resolved);
    }

    /// Returns the contact segment of the transferring agent whose offer is `token`, creating it if
    /// needed.
    pub(crate) fn segment_mut(&mut self, token: OfferToken) -> &mut ContactSegment {
        self.details_mut().segment_mut(token)
    }

    pub(crate) fn callback_mut(&mut self) -> &mut Callback {
        self.details_mut().callback.get_or_insert_default()
    }
}

/// The tables used to resolve a contact's slot references to ids when hashing the contact.
#[derive(Clone, Copy)]
pub struct ContactNames<'a> {
    pub(crate) queues: &'a dyn KeyHashes<Queue>,
    pub(crate) agents: &'a dyn KeyHashes<Agent>,
    pub(crate) sites: &'a dyn KeyHashes<Site>,
}

fn digest_reason(out: &mut Digest, reason: &OfferReason) {
    let OfferReason { preferred, step, grade, site, strategy, key } = reason;
    out.u8s([u8::from(*preferred), *step, grade.get(), *site as u8, *strategy as u8]).u64(*key);
}

impl Entity for Contact {
    type Names<'a> = ContactNames<'a>;
    const KIND: u8 = 1;
    /// Maximum number of changed contacts whose hashing is deferred. Most contacts close before
    /// they need to be hashed.
    const UNHASHED_MAX: usize = 1_024;

    fn key(&self) -> &str {
        self.id.as_str()
    }

    fn digest(&self, names: ContactNames<'_>, out: &mut Digest) {
        // No `..`, so that a new field cannot be omitted.
        let Self {
            id,
            seq,
            channel,
            priority,
            queue,
            site,
            ingress,
            requirements,
            attributes,
            fingerprint,
            arrived,
            effective,
            entered_queue,
            step,
            spilled,
            orphaned,
            preferred,
            wait_deadline,
            review,
            stage,
            past_offers,
            failed_offers,
            answered,
            talk,
            hold,
            hold_here,
            talk_here,
            transfers,
            details,
            way,
        } = self;
        out.str(id.as_str()).u64(seq.0).u8s([*channel as u8, priority.get()]);
        out.u64s([names.queues.key_hash(*queue), names.sites.key_hash(*site)]);
        out.str(ingress.as_str());
        out.list(requirements.iter(), |out, r| {
            out.str(r.skill.as_str()).u8(r.level.get());
        });
        out.u64s([attributes.hash(), *fingerprint, arrived.0, *effective as u64, entered_queue.0]);
        out.u8s([*step, u8::from(*spilled), u8::from(*orphaned)]);
        out.option(preferred.as_ref(), |out, p| {
            out.str(p.agent.as_str()).u64(p.until.0);
        });
        out.u64(wait_deadline.0).option(*review, |out, t| {
            out.u64(t.0);
        });
        let number = match stage {
            Stage::Scheduled { until } => {
                out.u64(until.0);
                0
            }
            Stage::Queued => 1,
            Stage::Stranded { .. } => 2,
            Stage::Offered { .. } => 3,
            Stage::Accepted { .. } => 4,
            Stage::Connected { .. } => 5,
            Stage::Held { since, .. } => {
                out.u64(since.0);
                6
            }
            Stage::WrapUp { since, .. } => {
                out.u64(since.0);
                7
            }
        };
        out.u8(number).option(stage.deadline(), |out, t| {
            out.u64(t.0);
        });
        out.option(stage.engagement(), |out, with| {
            let Engagement { token, agent, site, offered, reason } = with;
            let (agent, site) = (names.agents.key_hash(agent), names.sites.key_hash(site));
            out.u64s([token.0, agent, offered.0, site]);
            digest_reason(out, &reason);
        });
        out.list(past_offers.iter(), |out, past| {
            let PastOffer { token, agent, offered, ended, end, reason, excluded_until } = past;
            out.u64(token.0).str(agent.as_str()).u64(offered.0).u64(ended.0).u8(*end as u8);
            digest_reason(out, reason);
            out.option(*excluded_until, |out, t| {
                out.u64(t.0);
            });
        });
        out.u32(*failed_offers).option(*answered, |out, t| {
            out.u64(t.0);
        });
        out.u64s([talk.0, hold.0, hold_here.0, talk_here.0]).u8(*transfers);
        out.option(details.as_deref(), |out, details| details.digest(out));
        // An empty history adds nothing, for hash compatibility with older states.
        way.digest(out);
    }
}
