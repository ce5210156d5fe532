//! The definition of an IVR flow.

use alloc::vec;
use alloc::vec::Vec;
use core::fmt;

use super::limits::DIGITS_MAX;
use crate::config::{Language, Priority};
use crate::ids::{CalendarId, PromptId, QueueId, is_slug, text_type};
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::Millis;

text_type!(
    /// Id of an IVR flow: a slug.
    FlowId,
    "flow",
    is_slug
);
text_type!(
    /// Id of a step within an IVR flow: a slug.
    StepId,
    "step",
    is_slug
);
text_type!(
    /// The name of a contact attribute that a flow reads or sets: up to 64 characters from `A-Z`,
    /// `a-z`, `0-9`, `.`, `_` and `-`.
    AttributeName,
    "attribute",
    |text| is_name(text, b"._-")
);
text_type!(
    /// The name of a sound file on the PBX, such as `vm-goodbye` or `custom/welcome`. It cannot be a
    /// URL or leave the PBX's sound directory.
    SoundName,
    "sound",
    |text: &str| is_name(text, b"/_-") && !text.starts_with('/')
);
text_type!(
    /// A number in the PBX's dial plan.
    Extension,
    "number",
    |text: &str| {
        (1..=DIGITS_MAX as usize).contains(&text.len())
            && text.bytes().all(|byte| byte.is_ascii_digit() || b"+*#".contains(&byte))
    }
);

fn is_name(text: &str, punctuation: &[u8]) -> bool {
    (1..=64).contains(&text.len())
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || punctuation.contains(&byte))
}

/// An IVR flow: a graph of steps that a caller passes through before a queue, or instead of one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Flow {
    /// The id by which the dial plan selects the flow.
    pub id: FlowId,
    /// The display name.
    pub name: Label,
    /// The language in which sessions start, or `None` to keep the call's language.
    pub language: Option<Language>,
    /// The steps. Sessions start at the first.
    pub steps: Vec<FlowStep>,
}

/// A step of a flow: speech, then one action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FlowStep {
    /// The id, unique within the flow.
    pub id: StepId,
    /// What the caller hears before the action. A key interrupts it in a menu or an input.
    pub play: Vec<Speech>,
    /// Whether a caller who reaches this step has been served without an agent.
    pub is_self_service: bool,
    /// What happens after the speech.
    pub action: Action,
}

/// What a step does after its speech.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Continues at another step.
    Goto {
        /// The following step.
        next: StepId,
    },
    /// Sets the language of the rest of the call.
    SetLanguage {
        /// The new language.
        language: Language,
        /// The following step.
        next: StepId,
    },
    /// Branches on opening hours.
    Hours {
        /// The calendar of opening hours.
        calendar: CalendarId,
        /// The step during opening hours.
        open: StepId,
        /// The step at other times.
        closed: StepId,
    },
    /// Waits for one key.
    Menu {
        /// The keys in ascending order, and their steps.
        keys: Vec<FlowCase>,
        /// How the menu repeats.
        retry: InputRetry,
        /// The step after the last attempt.
        otherwise: StepId,
    },
    /// Collects digits, which `#` ends early.
    Input {
        /// The attribute that receives the digits.
        attribute: AttributeName,
        /// The fewest digits that are valid.
        digits_min: u32,
        /// The number of digits that ends the input.
        digits_max: u32,
        /// Whether the digits are sent only in lookups and never stored, as for a PIN.
        is_sensitive: bool,
        /// How the input repeats.
        retry: InputRetry,
        /// The step after valid input.
        next: StepId,
        /// The step after the last attempt.
        otherwise: StepId,
    },
    /// Sends the session's attributes to a CRM, and adds the attributes of its response.
    Lookup {
        /// The queue whose CRM lookup settings apply. Only admins can change those.
        queue: QueueId,
        /// The step if the CRM knows the customer.
        next: StepId,
        /// The step if the CRM does not know the customer.
        otherwise: StepId,
        /// The step if the lookup fails.
        on_error: StepId,
    },
    /// Branches on an attribute.
    Branch {
        /// The attribute to compare.
        attribute: AttributeName,
        /// The values in ascending order, and their steps.
        cases: Vec<FlowCase>,
        /// The step for any other value, or for a missing attribute.
        otherwise: StepId,
    },
    /// Requests a callback.
    Callback {
        /// The queue in which the callback waits.
        queue: QueueId,
        /// The step once the callback is committed.
        next: StepId,
        /// The step if the callback is not possible.
        otherwise: StepId,
    },
    /// Records a voicemail.
    Voicemail {
        /// The queue in which the voicemail waits.
        queue: QueueId,
        /// The step once a message is recorded.
        next: StepId,
        /// The step if the caller says nothing, or recording fails.
        otherwise: StepId,
    },
    /// Ends the session by sending the caller to a queue.
    Enqueue {
        /// The queue.
        queue: QueueId,
        /// The contact's priority.
        priority: Priority,
    },
    /// Ends the session by dialling a number in the PBX's dial plan.
    Transfer {
        /// The number to dial.
        number: Extension,
    },
    /// Ends the call.
    HangUp {},
    /// Ends the session by dialling the extension in an attribute.
    DialExtension {
        /// The attribute, usually from an input.
        attribute: AttributeName,
        /// The lowest permitted extension.
        first: Extension,
        /// The highest permitted extension, with as many digits as `first`.
        last: Extension,
        /// The step for any other value.
        otherwise: StepId,
    },
}

/// A key of a menu or a value of a branch, and its step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FlowCase {
    /// The key or value.
    pub value: Label,
    /// The step that it leads to.
    pub next: StepId,
}

/// How a step repeats after missing or invalid input.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InputRetry {
    /// The number of times that the step is played.
    pub attempts: u32,
    /// How long to wait for each key.
    pub timeout: Millis,
    /// What the caller hears after invalid input, before the step repeats.
    pub invalid: Vec<Speech>,
}

impl Default for InputRetry {
    fn default() -> Self {
        Self { attempts: 3, timeout: Millis::seconds(5), invalid: Vec::new() }
    }
}

/// One part of what a step plays.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Speech {
    /// A prompt that is stored in the cluster.
    Prompt {
        /// The prompt's id.
        prompt: PromptId,
    },
    /// A sound file that is installed on the PBX.
    Sound {
        /// The file's name.
        sound: SoundName,
    },
    /// An attribute, read as an integer.
    Number {
        /// The attribute to read.
        attribute: AttributeName,
    },
    /// An attribute, read digit by digit.
    Digits {
        /// The attribute to read.
        attribute: AttributeName,
    },
    /// An attribute, read as an amount of money.
    Amount {
        /// The attribute to read.
        attribute: AttributeName,
        /// The prompt that names the currency.
        unit: PromptId,
        /// The prompt that names the currency's hundredths.
        subunit: PromptId,
    },
    /// An attribute in ISO 8601 format, read as a date.
    Date {
        /// The attribute to read.
        attribute: AttributeName,
    },
}

impl Flow {
    pub(crate) fn dials_extensions(&self) -> bool {
        self.steps.iter().any(|step| matches!(step.action, Action::DialExtension { .. }))
    }

    /// Returns the position of the step `id`.
    pub fn position(&self, id: &StepId) -> Option<usize> {
        self.steps.iter().position(|step| step.id == *id)
    }

    /// Iterates over the queues that the flow refers to, with duplicates.
    pub fn queues(&self) -> impl Iterator<Item = &QueueId> {
        self.steps.iter().filter_map(|step| match &step.action {
            Action::Lookup { queue, .. }
            | Action::Callback { queue, .. }
            | Action::Voicemail { queue, .. }
            | Action::Enqueue { queue, .. } => Some(queue),
            _ => None,
        })
    }

    /// Iterates over the calendars that the flow refers to, with duplicates.
    pub fn calendars(&self) -> impl Iterator<Item = &CalendarId> {
        self.steps.iter().filter_map(|step| match &step.action {
            Action::Hours { calendar, .. } => Some(calendar),
            _ => None,
        })
    }

    /// Iterates over the prompts that the flow plays, with duplicates.
    pub fn prompts(&self) -> impl Iterator<Item = &PromptId> {
        let invalid = self.steps.iter().filter_map(|step| step.action.retry());
        let speech = self.steps.iter().map(|step| &step.play);
        let speech = speech.chain(invalid.map(|retry| &retry.invalid)).flatten();
        speech.flat_map(|speech| match speech {
            Speech::Prompt { prompt } => vec![prompt],
            Speech::Amount { unit, subunit, .. } => vec![unit, subunit],
            _ => Vec::new(),
        })
    }
}

impl Action {
    /// Returns how the action repeats, if it waits for keys.
    pub fn retry(&self) -> Option<&InputRetry> {
        match self {
            Self::Menu { retry, .. } | Self::Input { retry, .. } => Some(retry),
            _ => None,
        }
    }

    /// Returns all steps that can follow this action.
    pub fn targets(&self) -> Vec<&StepId> {
        let mut targets = self.targets_without_input();
        match self {
            Self::Menu { keys, .. } => targets.extend(keys.iter().map(|key| &key.next)),
            Self::Input { next, .. } => targets.push(next),
            _ => {}
        }
        targets
    }

    /// Returns the steps that can follow this action if the caller presses no key.
    pub(super) fn targets_without_input(&self) -> Vec<&StepId> {
        match self {
            Self::Goto { next } | Self::SetLanguage { next, .. } => vec![next],
            Self::Hours { open, closed, .. } => vec![open, closed],
            Self::Menu { otherwise, .. }
            | Self::Input { otherwise, .. }
            | Self::DialExtension { otherwise, .. } => vec![otherwise],
            Self::Lookup { next, otherwise, on_error, .. } => vec![next, otherwise, on_error],
            Self::Branch { cases, otherwise, .. } => {
                cases.iter().map(|case| &case.next).chain([otherwise]).collect()
            }
            Self::Callback { next, otherwise, .. } | Self::Voicemail { next, otherwise, .. } => {
                vec![next, otherwise]
            }
            Self::Enqueue { .. } | Self::Transfer { .. } | Self::HangUp {} => Vec::new(),
        }
    }
}
