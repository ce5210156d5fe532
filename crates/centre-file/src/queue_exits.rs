//! Where a queue's contacts go when they cannot or will not wait, and its survey questions.

use acd::config::Overflow;
use acd::features::ivr::{Destination, QueueExits};
use acd::ids::{PromptId, QueueId};
use acd::rejection::Rejection;
use i18n::tr;
use serde::{Deserialize, Serialize};

use crate::{QueueEntry, Text};

/// A treatment: `"reject"`, `"callback"`, `{ queue = "general" }`, `{ flow = "night" }` or
/// `{ voicemail = "general" }`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OverflowEntry {
    /// The contact is rejected.
    Reject,
    /// The contact waits in another queue.
    Queue(Text<QueueId>),
    /// The customer is called back.
    Callback,
    /// A caller continues in a flow. Other contacts are rejected.
    Flow(String),
    /// A caller leaves a message for `QUEUE`, or for `QUEUE:PROMPT` with a greeting. Other contacts are rejected.
    Voicemail(String),
}

impl OverflowEntry {
    pub(crate) fn from_config(overflow: &Overflow, exit: Option<&Destination>) -> Self {
        match overflow {
            Overflow::Reject => exit.map_or(Self::Reject, Self::from_destination),
            Overflow::Queue(queue) => Self::Queue(Text(queue.clone())),
            Overflow::Callback => Self::Callback,
        }
    }

    pub(crate) fn from_destination(to: &Destination) -> Self {
        match to.as_str().split_once(':') {
            Some((_, queue)) => Self::Voicemail(queue.to_owned()),
            None => Self::Flow(to.to_string()),
        }
    }

    pub(crate) fn to_config(&self) -> Overflow {
        match self {
            Self::Reject | Self::Flow(_) | Self::Voicemail(_) => Overflow::Reject,
            Self::Queue(queue) => Overflow::Queue(queue.0.clone()),
            Self::Callback => Overflow::Callback,
        }
    }

    fn destination(&self) -> Option<Result<Destination, Rejection>> {
        match self {
            Self::Flow(flow) => Some(Destination::new(flow)),
            Self::Voicemail(queue) => Some(Destination::new(&format!("voicemail:{queue}"))),
            _ => None,
        }
    }
}

/// The prompts of a survey, such as `survey = { csat = "rate-us" }`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SurveyEntry {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub csat: Option<Text<PromptId>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub nps: Option<Text<PromptId>>,
}

impl QueueEntry {
    /// Returns the queue's exits, or `None` if it has none.
    pub(crate) fn exits(&self) -> Result<Option<Box<QueueExits>>, Rejection> {
        let invalid = |what| Rejection::InvalidConfig { what };
        if self.empty.as_ref().is_some_and(|it| it.destination().is_some())
            && self.empty != self.closed
        {
            return Err(invalid(tr!("queue-empty-destination")));
        }
        let mut exits = QueueExits::default();
        for (key, entry) in &self.keys {
            let to = entry.destination().filter(|_| key.len() == 1 && "0123456789*#".contains(key));
            exits.routes.insert(key.clone(), to.ok_or(invalid(tr!("queue-key-destination")))??);
        }
        for (trigger, entry) in
            [(QueueExits::CLOSED, &self.closed), (QueueExits::OVERFLOW, &self.overflow)]
        {
            if let Some(to) = entry.as_ref().and_then(OverflowEntry::destination) {
                exits.routes.insert(trigger.to_owned(), to?);
            }
        }
        let SurveyEntry { csat, nps } = self.survey.clone().unwrap_or_default();
        (exits.csat_prompt, exits.nps_prompt) = (csat.map(|it| it.0), nps.map(|it| it.0));
        Ok((exits != QueueExits::default()).then(|| exits.into()))
    }
}
