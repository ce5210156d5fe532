//! `[[flow]]`: IVR flows.
//!
//! A step is one flat table. One of its keys names the action, and the action determines which
//! other keys the step needs and accepts.

use std::collections::BTreeMap;
use std::mem::take;
use std::sync::Arc;

use acd::config::{Language, Object, Priority};
use acd::features::ivr::{
    Action, AttributeName, Extension, Flow, FlowCase, FlowError, FlowId, FlowStep, InputRetry,
    SoundName, Speech, StepId,
};
use acd::ids::{CalendarId, PromptId, QueueId};
use acd::rejection::Rejection;
use acd::text::Label;
use i18n::{format_rejection, tr};
use proto::api::v1 as api;
use serde::{Deserialize, Serialize};

use crate::kinds::{FeatureKind, ObjectsFuture};
use crate::reconcile::{Cluster, ReadError, VersionedObject};
use crate::{CentreFileError, Duration, Text};

type Cases = BTreeMap<Text<Label>, Text<StepId>>;

pub(crate) const KIND: FeatureKind = FeatureKind {
    since: acd::level::IVR,
    to_objects: |file| file.flows.iter().map(|entry| entry.to_object().map(Object::from)).collect(),
    to_entry: |object| {
        let Object::Flow(flow) = object else { return None };
        toml::Table::try_from(FlowEntry::from_object(flow)).ok()
    },
    conflict: |_, _| None,
    read,
};

fn read(cluster: &Cluster, linearizable: bool) -> ObjectsFuture<'_> {
    Box::pin(async move {
        let listed =
            cluster.query(api::ListFlowsRequest { linearizable, known_version: None }).await?;
        let objects = listed.flows.into_iter().map(|stored| {
            let entry = acd::features::ivr::FlowEntry::try_from(stored)
                .map_err(|_| ReadError::unknown_object())?;
            let whole = Arc::unwrap_or_clone(entry.flow).into();
            Ok(VersionedObject { revision: entry.revision, whole })
        });
        objects.collect()
    })
}

/// An IVR flow.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FlowEntry {
    pub id: Text<FlowId>,
    name: Text<Label>,
    #[serde(skip_serializing_if = "Option::is_none")]
    language: Option<Text<Language>>,
    #[serde(default, rename = "step")]
    steps: Vec<FlowStepEntry>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct FlowStepEntry {
    id: Text<StepId>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    play: Vec<SpeechEntry>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    self_service: bool,
    /// The remaining keys, which are parsed once the step's id is known for error messages.
    #[serde(flatten)]
    action: toml::Table,
}

/// The keys of all actions. TOML omits those that are `None`.
#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ActionEntry {
    language: Option<Text<Language>>,
    calendar: Option<Text<CalendarId>>,
    open: Option<Text<StepId>>,
    closed: Option<Text<StepId>>,
    menu: Option<Cases>,
    input: Option<Text<AttributeName>>,
    digits: Option<u32>,
    min_digits: Option<u32>,
    sensitive: Option<bool>,
    attempts: Option<u32>,
    timeout: Option<Duration>,
    invalid: Option<Vec<SpeechEntry>>,
    lookup: Option<Text<QueueId>>,
    on_error: Option<Text<StepId>>,
    branch: Option<Text<AttributeName>>,
    cases: Option<Cases>,
    callback: Option<Text<QueueId>>,
    voicemail: Option<Text<QueueId>>,
    queue: Option<Text<QueueId>>,
    priority: Option<u32>,
    transfer: Option<Text<Extension>>,
    dial: Option<Text<AttributeName>>,
    range: Option<String>,
    hang_up: Option<bool>,
    next: Option<Text<StepId>>,
    otherwise: Option<Text<StepId>>,
}

/// A prompt's id, or a table such as `{ number = "balance" }`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
struct SpeechEntry(toml::Value);

impl FlowEntry {
    pub(crate) fn from_object(flow: &Flow) -> Self {
        let step = |step: &FlowStep| FlowStepEntry {
            id: Text(step.id.clone()),
            play: step.play.iter().map(SpeechEntry::of).collect(),
            self_service: step.is_self_service,
            // Cannot fail: all keys are strings.
            action: toml::Table::try_from(ActionEntry::of(&step.action)).unwrap_or_default(),
        };
        Self {
            id: Text(flow.id.clone()),
            name: Text(flow.name.clone()),
            language: flow.language.clone().map(Text),
            steps: flow.steps.iter().map(step).collect(),
        }
    }

    /// Converts and validates the flow, except for its references to other objects.
    ///
    /// # Errors
    ///
    /// Fails if a step is invalid or a dead end, or if steps form a loop without input.
    pub fn to_object(&self) -> Result<Flow, CentreFileError> {
        let invalid = |step: Option<&StepId>, why: String| {
            let flow = &self.id.0;
            let entry = match step {
                Some(step) => tr!("flow-step-entry", flow, step),
                None => tr!("apply-object-flow", id = flow),
            };
            CentreFileError::InvalidFlow { entry, why }
        };
        let steps = self.steps.iter();
        let steps = steps.map(|step| step.to_step().map_err(|why| invalid(Some(&step.id.0), why)));
        let flow = Flow {
            id: self.id.0.clone(),
            name: self.name.0.clone(),
            language: self.language.clone().map(|language| language.0),
            steps: steps.collect::<Result<_, _>>()?,
        };
        flow.validate().map_err(|error| match error {
            FlowError::Size(why) => invalid(None, format_rejection(&why)),
            FlowError::InvalidStep { step, why } => invalid(Some(&step), format_rejection(&why)),
            FlowError::DuplicateStep(step) => {
                invalid(Some(&step), tr!("flow-step-duplicate").into())
            }
            FlowError::UnknownStep { step, target } => {
                invalid(Some(&step), tr!("flow-step-unknown", target))
            }
            FlowError::Loop(steps) => {
                let steps: Vec<_> = steps.iter().map(StepId::as_str).collect();
                invalid(None, tr!("flow-loop", steps = steps.join(" → ")))
            }
        })?;
        Ok(flow)
    }

    /// Returns a warning for each step that no caller can reach.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let Ok(flow) = self.to_object() else { return Vec::new() };
        let unreachable = flow.unreachable_steps().into_iter();
        unreachable.map(|step| tr!("flow-step-unreachable", flow = flow.id, step)).collect()
    }
}

impl FlowStepEntry {
    fn to_step(&self) -> Result<FlowStep, String> {
        let mut entry: ActionEntry = self.action.clone().try_into().map_err(parser_message)?;
        let action = entry.take_action()?;
        // Cannot fail: all keys are strings.
        if let Some(key) = toml::Table::try_from(entry).unwrap_or_default().keys().next() {
            return Err(tr!("flow-key-unused", key));
        }
        let (id, is_self_service) = (self.id.0.clone(), self.self_service);
        Ok(FlowStep { id, play: to_speech(&self.play)?, is_self_service, action })
    }
}

fn parser_message(error: toml::de::Error) -> String {
    i18n::localise_or_quote(&i18n::reword_parser_error(error.message())).to_string()
}

/// Takes the step that `key` names. Without it, the step would be a dead end.
fn take_target(value: &mut Option<Text<StepId>>, key: &str) -> Result<StepId, String> {
    value.take().map(|step| step.0).ok_or_else(|| tr!("flow-dead-end", key))
}

fn to_cases(cases: Cases) -> Vec<FlowCase> {
    cases.into_iter().map(|(value, next)| FlowCase { value: value.0, next: next.0 }).collect()
}

impl ActionEntry {
    fn of(action: &Action) -> Self {
        let to = |step: &StepId| Some(Text(step.clone()));
        let cases = |cases: &[FlowCase]| {
            Some(cases.iter().map(|it| (Text(it.value.clone()), Text(it.next.clone()))).collect())
        };
        let (mut entry, usual) = (Self::default(), InputRetry::default());
        if let Some(InputRetry { attempts, timeout, invalid }) = action.retry() {
            entry.attempts = Some(*attempts).filter(|it| *it != usual.attempts);
            entry.timeout = (*timeout != usual.timeout).then_some(Duration(*timeout));
            entry.invalid =
                (!invalid.is_empty()).then(|| invalid.iter().map(SpeechEntry::of).collect());
        }
        match action {
            Action::Goto { next } => Self { next: to(next), ..entry },
            Action::SetLanguage { language, next } => {
                Self { language: Some(Text(language.clone())), next: to(next), ..entry }
            }
            Action::Hours { calendar, open, closed } => {
                let calendar = Some(Text(calendar.clone()));
                Self { calendar, open: to(open), closed: to(closed), ..entry }
            }
            Action::Menu { keys, otherwise, .. } => {
                Self { menu: cases(keys), otherwise: to(otherwise), ..entry }
            }
            Action::Input {
                attribute,
                digits_min,
                digits_max,
                is_sensitive,
                next,
                otherwise,
                ..
            } => Self {
                input: Some(Text(attribute.clone())),
                digits: Some(*digits_max),
                min_digits: Some(*digits_min).filter(|min| min != digits_max),
                sensitive: is_sensitive.then_some(true),
                next: to(next),
                otherwise: to(otherwise),
                ..entry
            },
            Action::Lookup { queue, next, otherwise, on_error } => Self {
                lookup: Some(Text(queue.clone())),
                next: to(next),
                otherwise: to(otherwise),
                on_error: to(on_error).filter(|_| on_error != otherwise),
                ..entry
            },
            Action::Branch { attribute, cases: all, otherwise } => {
                let branch = Some(Text(attribute.clone()));
                Self { branch, cases: cases(all), otherwise: to(otherwise), ..entry }
            }
            Action::Voicemail { queue, next, otherwise } => {
                let voicemail = Some(Text(queue.clone()));
                Self { voicemail, next: to(next), otherwise: to(otherwise), ..entry }
            }
            Action::Callback { queue, next, otherwise } => {
                let callback = Some(Text(queue.clone()));
                Self { callback, next: to(next), otherwise: to(otherwise), ..entry }
            }
            Action::Enqueue { queue, priority } => {
                let priority = Some(u32::from(priority.get())).filter(|it| *it > 0);
                Self { queue: Some(Text(queue.clone())), priority, ..entry }
            }
            Action::Transfer { number } => Self { transfer: Some(Text(number.clone())), ..entry },
            Action::DialExtension { attribute, first, last, otherwise } => Self {
                dial: Some(Text(attribute.clone())),
                range: Some(format!("{first}-{last}")),
                otherwise: to(otherwise),
                ..entry
            },
            Action::HangUp {} => Self { hang_up: Some(true), ..entry },
        }
    }

    /// Removes the keys of one action, and returns that action.
    fn take_action(&mut self) -> Result<Action, String> {
        Ok(if let Some(keys) = self.menu.take() {
            let (keys, retry) = (to_cases(keys), self.take_retry()?);
            Action::Menu { keys, retry, otherwise: self.take_otherwise()? }
        } else if let Some(Text(attribute)) = self.input.take() {
            let digits_max = self.digits.take().ok_or(tr!("flow-digits-required"))?;
            Action::Input {
                attribute,
                digits_min: self.min_digits.take().unwrap_or(digits_max),
                digits_max,
                is_sensitive: self.sensitive.take().unwrap_or(false),
                retry: self.take_retry()?,
                next: self.take_next()?,
                otherwise: self.take_otherwise()?,
            }
        } else if let Some(Text(calendar)) = self.calendar.take() {
            let open = take_target(&mut self.open, "open")?;
            Action::Hours { calendar, open, closed: take_target(&mut self.closed, "closed")? }
        } else if let Some(Text(queue)) = self.lookup.take() {
            let (next, otherwise) = (self.take_next()?, self.take_otherwise()?);
            let on_error = self.on_error.take().map_or_else(|| otherwise.clone(), |step| step.0);
            Action::Lookup { queue, next, otherwise, on_error }
        } else if let Some(Text(attribute)) = self.branch.take() {
            let cases = to_cases(self.cases.take().unwrap_or_default());
            Action::Branch { attribute, cases, otherwise: self.take_otherwise()? }
        } else if let Some(Text(queue)) = self.callback.take() {
            Action::Callback { queue, next: self.take_next()?, otherwise: self.take_otherwise()? }
        } else if let Some(Text(queue)) = self.voicemail.take() {
            Action::Voicemail { queue, next: self.take_next()?, otherwise: self.take_otherwise()? }
        } else if let Some(Text(queue)) = self.queue.take() {
            let priority = Priority::new(self.priority.take().unwrap_or(0));
            Action::Enqueue { queue, priority: priority.map_err(|why| format_rejection(&why))? }
        } else if let Some(Text(number)) = self.transfer.take() {
            Action::Transfer { number }
        } else if let Some(Text(attribute)) = self.dial.take() {
            let range = self.range.take().unwrap_or_default();
            let parse = |text: &str| Extension::new(text.trim()).ok();
            let ends = range
                .split_once(['-', '–'])
                .and_then(|(first, last)| parse(first).zip(parse(last)));
            let (first, last) = ends.ok_or(tr!("flow-range-required"))?;
            Action::DialExtension { attribute, first, last, otherwise: self.take_otherwise()? }
        } else if take(&mut self.hang_up) == Some(true) {
            Action::HangUp {}
        } else if let Some(Text(language)) = self.language.take() {
            Action::SetLanguage { language, next: self.take_next()? }
        } else {
            Action::Goto { next: self.next.take().ok_or(tr!("flow-action-required"))?.0 }
        })
    }

    fn take_next(&mut self) -> Result<StepId, String> {
        take_target(&mut self.next, "next")
    }

    fn take_otherwise(&mut self) -> Result<StepId, String> {
        take_target(&mut self.otherwise, "otherwise")
    }

    fn take_retry(&mut self) -> Result<InputRetry, String> {
        let usual = InputRetry::default();
        Ok(InputRetry {
            attempts: self.attempts.take().unwrap_or(usual.attempts),
            timeout: self.timeout.take().map_or(usual.timeout, |timeout| timeout.0),
            invalid: to_speech(&self.invalid.take().unwrap_or_default())?,
        })
    }
}

fn to_speech(entries: &[SpeechEntry]) -> Result<Vec<Speech>, String> {
    let parse = |entry: &SpeechEntry| match entry.parse() {
        Some(speech) => speech.map_err(|why| format_rejection(&why)),
        None => Err(tr!("flow-speech-invalid").into()),
    };
    entries.iter().map(parse).collect()
}

impl SpeechEntry {
    fn of(speech: &Speech) -> Self {
        let fields = match speech {
            Speech::Prompt { prompt } => return Self(prompt.as_str().into()),
            Speech::Sound { sound } => vec![("sound", sound.as_str())],
            Speech::Number { attribute } => vec![("number", attribute.as_str())],
            Speech::Digits { attribute } => vec![("digits", attribute.as_str())],
            Speech::Date { attribute } => vec![("date", attribute.as_str())],
            Speech::Amount { attribute, unit, subunit } => vec![
                ("amount", attribute.as_str()),
                ("unit", unit.as_str()),
                ("subunit", subunit.as_str()),
            ],
        };
        Self(BTreeMap::from_iter(fields).into())
    }

    /// Returns the speech, or `None` if the entry has none of the known forms.
    fn parse(&self) -> Option<Result<Speech, Rejection>> {
        if let Some(prompt) = self.0.as_str() {
            return Some(PromptId::new(prompt).map(|prompt| Speech::Prompt { prompt }));
        }
        let fields = self.0.as_table()?.iter().map(|(key, it)| Some((key.as_str(), it.as_str()?)));
        let mut fields: Vec<_> = fields.collect::<Option<_>>()?;
        fields.sort_unstable();
        let read = AttributeName::new;
        Some(match fields[..] {
            [("sound", name)] => SoundName::new(name).map(|sound| Speech::Sound { sound }),
            [("number", name)] => read(name).map(|attribute| Speech::Number { attribute }),
            [("digits", name)] => read(name).map(|attribute| Speech::Digits { attribute }),
            [("date", name)] => read(name).map(|attribute| Speech::Date { attribute }),
            [("amount", name), ("subunit", subunit), ("unit", unit)] => {
                read(name).and_then(|attribute| {
                    let (unit, subunit) = (PromptId::new(unit)?, PromptId::new(subunit)?);
                    Ok(Speech::Amount { attribute, unit, subunit })
                })
            }
            _ => return None,
        })
    }
}
