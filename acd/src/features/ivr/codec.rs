//! Protobuf conversion of flows, sessions and their counters.

use alloc::sync::Arc;
use alloc::vec::Vec;

use proto::stored::v1;

use super::flow::{
    Action, AttributeName, Extension, Flow, FlowCase, FlowId, FlowStep, InputRetry, SoundName,
    Speech, StepId,
};
use super::limits::CHOICES_MAX;
use super::session::{IvrChoice, IvrEvent, IvrKey, IvrOutcome, IvrSession};
use super::{FlowEntry, FlowError};
use crate::codec::stored::{Stored, missing_oneof, stored_messages, stored_text, stored_words};
use crate::config::limit;
use crate::ids::Revision;
use crate::limits::INTERVAL;
use crate::rejection::Rejection;
use crate::time::LogTime;

stored_text!(FlowId, StepId, AttributeName, SoundName, Extension);

stored_messages! {
    Flow { id, name, language, steps }
    FlowStep { id, play, is_self_service, action }
    FlowCase { value, next }
    InputRetry { attempts, invalid; timeout as timeout_ms }
    IvrSession { id, flow, choices => limited_choices, step, outcome }
    IvrChoice { step, choice }
}

stored_words! {
    IvrOutcome { Queued, Callback, Transferred, Contained, Abandoned, Disconnected, Voicemail }
}

fn limited_choices(choices: Vec<IvrChoice>) -> Result<Vec<IvrChoice>, Rejection> {
    limit("choices per IVR session", choices.len(), CHOICES_MAX)?;
    Ok(choices)
}

/// Implements [`Stored`] for an enum and the required `oneof` of the same name in `module`, whose
/// arms are messages with the names and fields of the variants.
macro_rules! stored_oneof {
    ($type:ident in $module:ident { $($variant:ident { $($field:ident),* })+ }) => {
        impl Stored<Option<v1::$module::$type>> for $type {
            fn to_stored(&self) -> Option<v1::$module::$type> {
                use v1::$module as wire;
                Some(match self {
                    $(Self::$variant { $($field),* } => {
                        wire::$type::$variant(wire::$variant { $($field: $field.to_stored()),* })
                    })+
                })
            }

            fn from_stored(
                stored: Option<v1::$module::$type>,
                at: &'static str,
            ) -> Result<Self, Rejection> {
                use v1::$module as wire;
                Ok(match stored.ok_or_else(|| missing_oneof(at))? {
                    $(wire::$type::$variant(wire::$variant { $($field),* }) => Self::$variant {
                        $($field: Stored::from_stored(
                            $field,
                            concat!(stringify!($variant), ".", stringify!($field)),
                        )?),*
                    },)+
                })
            }
        }
    };
}

stored_oneof! {
    Action in flow_step {
        Goto { next }
        SetLanguage { language, next }
        Hours { calendar, open, closed }
        Menu { keys, retry, otherwise }
        Input { attribute, digits_min, digits_max, is_sensitive, retry, next, otherwise }
        Lookup { queue, next, otherwise, on_error }
        Branch { attribute, cases, otherwise }
        Callback { queue, next, otherwise }
        Voicemail { queue, next, otherwise }
        Enqueue { queue, priority }
        Transfer { number }
        HangUp {}
        DialExtension { attribute, first, last, otherwise }
    }
}

stored_oneof! {
    Speech in speech {
        Prompt { prompt }
        Sound { sound }
        Number { attribute }
        Digits { attribute }
        Amount { attribute, unit, subunit }
        Date { attribute }
    }
}

impl Stored<v1::Speech> for Speech {
    fn to_stored(&self) -> v1::Speech {
        v1::Speech { speech: self.to_stored() }
    }

    fn from_stored(stored: v1::Speech, _: &'static str) -> Result<Self, Rejection> {
        Self::from_stored(stored.speech, "Speech.speech")
    }
}

impl Stored<v1::IvrCount> for (IvrKey, u32) {
    fn to_stored(&self) -> v1::IvrCount {
        let (IvrKey { quarter, flow, step, event }, count) = self;
        let event = match event {
            IvrEvent::Choice(choice) => v1::ivr_count::Event::Choice(choice.to_stored()),
            IvrEvent::Outcome(outcome) => v1::ivr_count::Event::Outcome(outcome.to_stored()),
        };
        v1::IvrCount {
            quarter: (quarter.0 / INTERVAL.0) as u32,
            flow: flow.to_stored(),
            step: step.to_stored(),
            event: Some(event),
            count: *count,
        }
    }

    fn from_stored(stored: v1::IvrCount, at: &'static str) -> Result<Self, Rejection> {
        let v1::IvrCount { quarter, flow, step, event, count } = stored;
        let event = match event.ok_or_else(|| missing_oneof("IvrCount.event"))? {
            v1::ivr_count::Event::Choice(it) => IvrEvent::Choice(Stored::from_stored(it, at)?),
            v1::ivr_count::Event::Outcome(it) => IvrEvent::Outcome(Stored::from_stored(it, at)?),
        };
        let quarter = LogTime(u64::from(quarter) * INTERVAL.0);
        let (flow, step) = (FlowId::new(&flow)?, StepId::new(&step)?);
        Ok((IvrKey { quarter, flow, step, event }, count))
    }
}

impl IvrKey {
    /// Encodes a counter with this key.
    pub fn with_count(self, count: u32) -> v1::IvrCount {
        (self, count).to_stored()
    }
}

impl From<&FlowEntry> for v1::FlowEntry {
    fn from(entry: &FlowEntry) -> Self {
        Self { flow: (*entry.flow).to_stored(), revision: entry.revision.0 }
    }
}

impl TryFrom<v1::FlowEntry> for FlowEntry {
    type Error = Rejection;

    /// Decodes and validates a flow.
    fn try_from(stored: v1::FlowEntry) -> Result<Self, Rejection> {
        let flow = Flow::from_stored(stored.flow, "FlowEntry.flow")?;
        flow.validate().map_err(FlowError::into_rejection)?;
        Ok(Self::new(Arc::new(flow), Revision(stored.revision)))
    }
}

impl From<&IvrSession> for v1::IvrSession {
    fn from(session: &IvrSession) -> Self {
        session.to_stored()
    }
}
