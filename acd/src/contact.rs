//! A contact: one thing a customer wants, from its arrival until it is closed.
//!
//! ```text
//!             ┌───────── decline / RONA / agent lost / not bridged ─────────┐
//! enqueue → Queued → Offered → Accepted → Connected ⇄ Held → WrapUp → closed
//!             │         │      (connecting)   └ transfer → Queued (keeps its arrival)
//!             ├ abandon / max wait / overflow / reject → closed
//!             ├ Scheduled (a callback whose time has not come)
//!             └ Stranded (its ingress is gone; keeps its place, is not offered)
//! ```
//!
//! Every stage has somebody who ends it and a deadline that ends it if they do not.

mod details;

use alloc::{borrow::Cow, boxed::Box, string::String, vec::Vec};
use core::cmp::Ordering;

pub use self::details::{Callback, Details, Earlier, Origin};
use crate::agent::Agent;
use crate::channel::{Channel, Channels};
use crate::config::{Priority, Requirements};
use crate::digest::Digest;
use crate::event::{OfferEnd, OfferReason};
use crate::ids::{AgentId, ContactId, OfferToken, PrincipalId, Seq};
use crate::queue::Queue;
use crate::record::{as_written, erasure_names, own_names, somebody};
use crate::site::Site;
use crate::table::{Entity, KeyHashes, Slot};
use crate::text::{Attributes, Notes};
use crate::time::{AttendedTime, LogTime, Millis};
use crate::way::Way;

/// Position of a contact among others: effective arrival, then number. Smaller is earlier.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QueuePosition {
    /// Arrival less head starts, in ms of log time. Below zero with strict priority.
    pub effective: i64,
    /// The contact's number.
    pub seq: Seq,
}

impl QueuePosition {
    /// In one number, which is compared at once.
    fn rank(self) -> u128 {
        // With the sign turned, what is below zero comes first.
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

/// Its name in the first release.
pub use self::QueuePosition as Place;

/// The offer by which a contact is with an agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Engagement {
    /// The offer's number, its fence: commands that carry another one are refused.
    pub token: OfferToken,
    /// The agent it is with.
    pub agent: Slot<Agent>,
    /// The site the agent worked at then.
    pub site: Slot<Site>,
    /// Time of the offer.
    pub offered: LogTime,
    /// The keys by which this agent won.
    pub reason: OfferReason,
}

/// Stage in the life of a contact.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// A callback whose time has not come.
    Scheduled {
        /// Time from which it waits.
        until: LogTime,
    },
    /// Waiting in its place.
    Queued,
    /// Its ingress is gone.
    Stranded {
        /// End of the time in which its ingress may come back.
        deadline: AttendedTime,
    },
    /// Before an agent.
    Offered {
        /// The offer and its agent.
        with: Engagement,
        /// End of the time to answer.
        deadline: AttendedTime,
    },
    /// The agent takes it; the front end connects the two.
    Accepted {
        /// The offer and its agent.
        with: Engagement,
        /// End of the time to connect them.
        deadline: AttendedTime,
    },
    /// Customer and agent are in conversation.
    Connected {
        /// The offer and its agent.
        with: Engagement,
        /// End of the longest conversation, or sooner as an orphan.
        deadline: AttendedTime,
    },
    /// The customer is on hold.
    Held {
        /// The offer and its agent.
        with: Engagement,
        /// Beginning of the hold.
        since: LogTime,
        /// The same as while connected.
        deadline: AttendedTime,
    },
    /// The agent wraps up.
    WrapUp {
        /// The offer and its agent.
        with: Engagement,
        /// End of the conversation.
        since: LogTime,
        /// Time at which wrap-up ends by itself.
        deadline: AttendedTime,
    },
}

impl Stage {
    /// The word for it.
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

    /// The offer it is with an agent by.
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

    /// The same, to be changed.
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

    /// The deadline that ends it if nobody does.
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

    /// Whether customer and agent have been connected.
    pub fn is_live(&self) -> bool {
        matches!(self, Self::Connected { .. } | Self::Held { .. } | Self::WrapUp { .. })
    }

    /// Whether a customer counts in the length of the queue: they have not been answered, and want to be by
    /// now.
    pub fn is_in_line(&self) -> bool {
        !self.is_live() && !matches!(self, Self::Scheduled { .. })
    }

    /// Whether it is not with an agent.
    pub fn is_waiting(&self) -> bool {
        self.engagement().is_none()
    }
}

/// An offer that came to nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PastOffer {
    /// The offer's number.
    pub token: OfferToken,
    /// The agent who was offered the contact.
    pub agent: AgentId,
    /// Time at which it was made.
    pub offered: LogTime,
    /// Time at which it ended.
    pub ended: LogTime,
    /// Reason for its end.
    pub end: OfferEnd,
    /// The keys by which this agent won.
    pub reason: OfferReason,
    /// Until when this agent is not offered this contact again; none: no such rule.
    pub excluded_until: Option<LogTime>,
}

/// Waiting for one agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Preferred {
    /// The one agent it waits for.
    pub agent: AgentId,
    /// Until when, while the agent is busy.
    pub until: LogTime,
}

/// A live contact: a call, a chat, an e-mail …
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contact {
    /// Id from the ingress.
    pub id: ContactId,
    /// Number drawn at its arrival: it orders contacts with equal effective arrival.
    pub seq: Seq,
    /// Call, chat, e-mail …
    pub channel: Channel,
    /// Priority, as enqueued.
    pub priority: Priority,
    /// The queue it is in, or was answered from.
    pub queue: Slot<Queue>,
    /// The site where its media is.
    pub site: Slot<Site>,
    /// The front end that enqueued it, its owner.
    pub ingress: PrincipalId,
    /// Skills it needs in every step.
    pub requirements: Requirements,
    /// Attributes for the agent's desktop.
    pub attributes: Attributes,
    /// Hash of what was enqueued: tells a repeat from another contact with the same id.
    pub fingerprint: u64,
    /// Time of its arrival.
    pub arrived: LogTime,
    /// Arrival less head starts, in ms of log time.
    pub effective: i64,
    /// Time at which it entered its queue.
    pub entered_queue: LogTime,
    /// The step it has reached.
    pub step: u8,
    /// Whether it may go to other sites (local-first queues).
    pub spilled: bool,
    /// Whether a deadline of this stage is that of an orphan; without its front end: whether only its place is
    /// [kept](Self::is_kept).
    pub orphaned: bool,
    /// The agent it waits for.
    pub preferred: Option<Box<Preferred>>,
    /// Latest end of waiting; counts on through offers, and is acted upon when the contact waits.
    pub wait_deadline: AttendedTime,
    /// Next time to look at it while it waits: a step, a cool-down, the end of waiting for one agent or
    /// one site, or its scheduled time.
    pub review: Option<LogTime>,
    /// Stage it is in.
    pub stage: Stage,
    /// Offers that came to nothing, the latest last, at most
    /// [`crate::limits::PAST_OFFERS_MAX`].
    pub past_offers: Vec<PastOffer>,
    /// Number of offers that came to nothing, all of them.
    pub failed_offers: u32,
    /// Time of the last answer.
    pub answered: Option<LogTime>,
    /// Conversation without hold of earlier engagements.
    pub talk: Millis,
    /// Hold of earlier engagements.
    pub hold: Millis,
    /// Hold within this engagement, without the one that goes on.
    pub hold_here: Millis,
    /// Conversation of this engagement, once it is over and wrap-up goes on.
    pub talk_here: Millis,
    /// Number of transfers by agents.
    pub transfers: u8,
    /// Rare fields.
    pub details: Option<Box<Details>>,
    /// Its history so far.
    pub way: Way,
}

impl Contact {
    /// Its position among others that wait.
    pub fn place(&self) -> QueuePosition {
        QueuePosition { effective: self.effective, seq: self.seq }
    }

    /// Whether this agent is not to be offered it now.
    pub fn excludes(&self, agent: &AgentId, now: LogTime) -> bool {
        self.past_offers
            .iter()
            .any(|o| o.excluded_until.is_some_and(|until| now < until) && o.agent == *agent)
    }

    /// Whether anybody at all is excluded now: the rare case that costs more.
    pub(crate) fn excludes_anybody(&self, now: LogTime) -> bool {
        self.past_offers.iter().any(|o| o.excluded_until.is_some_and(|until| now < until))
    }

    /// The deadline on the attended clock that its stage is under.
    pub(crate) fn deadline(&self) -> Option<AttendedTime> {
        match self.stage {
            Stage::Queued => Some(self.wait_deadline),
            Stage::Scheduled { .. } => None,
            _ => self.stage.deadline(),
        }
    }

    /// The contact this is a consultation for.
    pub fn consult_of(&self) -> Option<&ContactId> {
        self.details.as_ref()?.consult_of.as_ref()
    }

    /// The [names](crate::record::customers) of its customer, and [further](Details::about) ones.
    pub fn customers(&self) -> Vec<String> {
        somebody(&self.names())
    }

    /// The same, and each as it was written. Earlier releases erased customers by that.
    pub fn customers_as_written(&self) -> Vec<String> {
        self.erasure_names(crate::limits::CLUSTER_VERSION_MAX)
    }

    /// The names whose hashes an erasure matches at a feature level.
    pub(crate) fn erasure_names(&self, level: u32) -> Vec<String> {
        erasure_names(self.names(), level)
    }

    /// What its customer is called, as it was written.
    pub(crate) fn names(&self) -> Vec<String> {
        let about = self.details.as_deref().map(|details| &details.about);
        as_written(self.channel, &self.attributes, about)
    }

    /// The names by which another call is known to be of the same customer.
    pub(crate) fn reached_by(&self) -> impl Iterator<Item = Cow<'_, str>> {
        let about = self.details.as_deref().map(|details| &details.about);
        let about = about.into_iter().flat_map(|about| own_names(Channel::Voice, about));
        own_names(self.channel, &self.attributes).chain(about)
    }

    /// The names of its customer, as a consultation [about](Details::about) them has them. A question about a question is
    /// about the same customer.
    pub(crate) fn to_ask_about(&self) -> Attributes {
        if let Some(details) = &self.details
            && details.consult_of.is_some()
        {
            return details.about.clone();
        }
        let names = self.names();
        // Very long ones may not all have room under the longer name of the attribute.
        names.iter().fold(Attributes::default(), |about, name| {
            about.behind("customer", name).unwrap_or(about)
        })
    }

    /// Whether it is a customer who came to us, by this version of the rules, and neither a question to a colleague nor
    /// a call that an agent makes: only these customers are counted.
    pub fn is_customer(&self, rules: u32) -> bool {
        rules < 3 || self.consult_of().is_none() && !self.is_outgoing()
    }

    /// Whether it is with the agent who calls the customer. Whoever was passed on after that is a caller like any other.
    pub fn is_outgoing(&self) -> bool {
        self.channel == Channel::Outgoing && self.transfers == 0
    }

    /// The same, and it is a customer whom the agent calls, and nobody who is asked about one.
    pub(crate) fn calls_customer(&self) -> bool {
        self.is_outgoing() && !self.asks_outside()
    }

    /// Whether it is the question of an agent about a customer to somebody outside, whom the agent calls for it.
    pub fn asks_outside(&self) -> bool {
        self.channel == Channel::Outgoing && self.consult_of().is_some()
    }

    /// Whether nobody hears the agent.
    pub fn is_muted(&self) -> bool {
        self.details.as_ref().is_some_and(|details| details.muted)
    }

    /// Whether a part of it was recorded.
    pub fn is_recorded(&self) -> bool {
        self.details.as_ref().is_some_and(|details| details.recording.is_some())
    }

    /// Notes of its agents.
    pub fn notes(&self) -> Notes {
        self.details.as_deref().map(Details::all_notes).unwrap_or_default()
    }

    /// For a consultation: whether the colleague talks with the customer, too.
    pub fn is_in_conference(&self) -> bool {
        self.details.as_ref().is_some_and(|details| details.in_conference)
    }

    /// Consultations for this contact.
    pub fn consults(&self) -> &[ContactId] {
        self.details.as_ref().map_or(&[], |details| &details.consults)
    }

    /// Whether it counts in the length of its queue by this version of the rules.
    pub(crate) fn is_in_line(&self, rules: u32) -> bool {
        self.stage.is_in_line() && self.is_customer(rules) && !self.is_kept()
    }

    /// Whether nothing but its place is kept here, as its city may serve it as an [island](crate::island).
    pub fn is_kept(&self) -> bool {
        self.orphaned && matches!(self.stage, Stage::Stranded { .. })
    }

    /// The attempts to call the customer back.
    pub fn callback(&self) -> Callback {
        self.details.as_ref().and_then(|details| details.callback).unwrap_or_default()
    }

    /// The channel by which it waits: a customer who was called and is on the line waits like a caller.
    pub fn waits_as(&self) -> Channel {
        match self.channel {
            Channel::Callback if self.callback().on_the_line => Channel::Voice,
            Channel::Outgoing => Channel::Voice,
            channel => channel,
        }
    }

    /// Whether a queue with these channels takes it: as what it came as, or as what it waits as.
    pub(crate) fn is_taken_by(&self, channels: Channels) -> bool {
        channels.contains(self.channel) || channels.contains(self.waits_as())
    }

    pub(crate) fn details_mut(&mut self) -> &mut Details {
        self.details.get_or_insert_default()
    }

    /// Keeps the disposition so far as that of the agent who passes the contact on. Later ones are the next agent's.
    pub(crate) fn pass_on(&mut self, token: OfferToken) {
        let details = self.details_mut();
        let (disposition, resolved) = (details.disposition.take(), details.resolved.take());
        let earlier = self.earlier_mut(token);
        (earlier.disposition, earlier.resolved) = (disposition, resolved);
    }

    /// The part of an agent who passed it on.
    pub(crate) fn earlier_mut(&mut self, token: OfferToken) -> &mut Earlier {
        self.details_mut().earlier_mut(token)
    }

    pub(crate) fn callback_mut(&mut self) -> &mut Callback {
        self.details_mut().callback.get_or_insert_default()
    }
}

/// Tables whose names go into the hash of a contact.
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
    /// Most contacts are closed before it is their turn.
    const UNHASHED_MAX: usize = 1_024;

    fn key(&self) -> &str {
        self.id.as_str()
    }

    fn digest(&self, names: ContactNames<'_>, out: &mut Digest) {
        // No `..`: a new field must be hashed.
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
        // Nothing where there is none: as before ways were kept.
        way.digest(out);
    }
}
