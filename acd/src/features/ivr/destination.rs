//! Flows and voicemail as destinations of queues and transfers.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use proto::stored::v1;

use super::FlowId;
use crate::Centre;
use crate::apply::unknown_object;
use crate::channel::Channel;
use crate::codec::stored::{Stored, stored_text};
use crate::ids::{PromptId, QueueId, is_slug, text_type};
use crate::rejection::Rejection;

const VOICEMAIL_PREFIX: &str = "voicemail:";

text_type!(
    /// A flow's id, `voicemail:QUEUE`, or `voicemail:QUEUE:PROMPT` with a greeting.
    Destination,
    "flow",
    |text: &str| match text.strip_prefix(VOICEMAIL_PREFIX) {
        Some(rest) => rest.splitn(2, ':').all(is_slug),
        None => is_slug(text),
    }
);
stored_text!(Destination);

impl Destination {
    /// Returns the voicemail of `queue`. Without a `greeting`, callers hear the PBX's own.
    pub fn to_voicemail(queue: &QueueId, greeting: Option<&PromptId>) -> Self {
        let ids = [queue.as_str()].into_iter().chain(greeting.map(PromptId::as_str));
        Self::new(&[VOICEMAIL_PREFIX, &Vec::from_iter(ids).join(":")].concat())
            .expect("ids are slugs")
    }

    /// Returns the queue and the greeting of a voicemail, or `None` for a flow.
    pub fn voicemail(&self) -> Option<(QueueId, Option<PromptId>)> {
        let mut ids = self.as_str().strip_prefix(VOICEMAIL_PREFIX)?.split(':');
        Some((QueueId::new(ids.next()?).ok()?, ids.next().and_then(|id| PromptId::new(id).ok())))
    }
}

/// Returns whether `text` is one key of a phone.
pub(crate) fn is_key(text: &str) -> bool {
    matches!(text.as_bytes(), [b'0'..=b'9' | b'*' | b'#'])
}

/// Where a queue's callers go when they leave it.
///
/// Flows and queues refer to each other, so a destination need not exist when the queue is stored.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct QueueExits {
    /// The destinations by trigger: [`Self::CLOSED`], [`Self::OVERFLOW`] or a key.
    pub routes: BTreeMap<String, Destination>,
    /// The prompt that asks for a rating after a conversation.
    pub csat_prompt: Option<PromptId>,
    /// The prompt that asks for an NPS answer.
    pub nps_prompt: Option<PromptId>,
}

impl QueueExits {
    /// The trigger for calls rejected by a closed or unstaffed queue.
    pub const CLOSED: &str = "closed";
    /// The trigger for callers beyond `length_max` or `wait_max`.
    pub const OVERFLOW: &str = "overflow";

    /// Iterates over the survey questions and voicemail greetings.
    pub fn prompts(&self) -> impl Iterator<Item = PromptId> {
        let greetings = self.routes.values().filter_map(|it| it.voicemail()?.1);
        self.csat_prompt.iter().chain(&self.nps_prompt).cloned().chain(greetings)
    }
}

impl Stored<v1::QueueExits> for QueueExits {
    fn to_stored(&self) -> v1::QueueExits {
        let routes = self.routes.iter().map(|(trigger, to)| v1::QueueExit {
            trigger: trigger.clone(),
            destination: to.to_stored(),
        });
        v1::QueueExits {
            routes: routes.collect(),
            csat_prompt: self.csat_prompt.to_stored(),
            nps_prompt: self.nps_prompt.to_stored(),
        }
    }

    fn from_stored(stored: v1::QueueExits, at: &'static str) -> Result<Self, Rejection> {
        let routes = stored.routes.into_iter().map(|v1::QueueExit { trigger, destination }| {
            if !is_key(&trigger) && ![Self::CLOSED, Self::OVERFLOW].contains(&trigger.as_str()) {
                return Err(Rejection::InvalidConfig { what: "a key must be 0 to 9, * or #" });
            }
            Ok((trigger, Destination::new(&destination)?))
        });
        Ok(Self {
            routes: routes.collect::<Result<_, _>>()?,
            csat_prompt: Stored::from_stored(stored.csat_prompt, at)?,
            nps_prompt: Stored::from_stored(stored.nps_prompt, at)?,
        })
    }
}

impl From<&QueueExits> for v1::QueueExits {
    fn from(exits: &QueueExits) -> Self {
        exits.to_stored()
    }
}

impl TryFrom<v1::QueueExits> for QueueExits {
    type Error = Rejection;

    fn try_from(stored: v1::QueueExits) -> Result<Self, Rejection> {
        Self::from_stored(stored, "QueueExits")
    }
}

impl Centre {
    /// Iterates over the queues that have exits.
    pub fn queue_exits(&self) -> impl Iterator<Item = (&QueueId, &QueueExits)> {
        self.tables().queues().filter_map(|it| Some((it.id(), it.treatment.exits.as_deref()?)))
    }

    /// Checks that `destination` can take a caller.
    ///
    /// # Errors
    ///
    /// Fails if the flow or queue does not exist, or the queue takes no messages.
    pub fn check_flow_destination(&self, destination: &Destination) -> Result<(), Rejection> {
        let Some((queue, _)) = destination.voicemail() else {
            let flow = self.flow(&FlowId::new(destination.as_str())?);
            return flow.map(drop).ok_or_else(|| unknown_object("flow", destination.as_str()));
        };
        match self.queues.get(self.find_queue(&queue)?).config.channels.contains(Channel::Message) {
            true => Ok(()),
            false => Err(Rejection::ChannelNotTaken { queue: queue.as_str().into() }),
        }
    }
}
