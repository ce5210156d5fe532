//! The state machine of one caller in a flow.

use std::collections::BTreeMap;
use std::ops::ControlFlow::{self, Break, Continue};
use std::sync::Arc;

use acd::config::{Language, Priority};
use acd::features::ivr::limits::CHOICES_MAX;
use acd::features::ivr::{
    Action, AttributeName, Extension, Flow, FlowStep, InputRetry, IvrChoice, IvrOutcome,
    IvrSession, Speech, StepId,
};
use acd::ids::{CalendarId, ContactId, QueueId};
use acd::text::Label;
use acd::time::Millis;

use crate::progress::Progress;
use crate::secrets::Secrets;
use crate::speech::{self, Utterance};
use crate::surplus_keys::{SurplusKeys, TYPING_PAUSE, is_payment_card};

/// Attribute values by name.
pub type Attributes = BTreeMap<String, String>;

/// Returns whether a calendar is open now.
pub type OpeningHours<'a> = &'a dyn Fn(&CalendarId) -> bool;

/// What the driver of a session must do. Each instruction replaces the previous one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Instruction {
    /// Play these utterances, then send [`Input::Played`].
    Play(Vec<Utterance>),
    /// Wait for this long, then send [`Input::Timeout`].
    Wait(Millis),
    /// Send [`Session::lookup_attributes`] to this queue's CRM, then send [`Input::Lookup`].
    Lookup(QueueId),
    /// Enqueue a callback in this queue, then send [`Input::Callback`].
    RequestCallback(QueueId),
    /// Record a message for this queue after a beep, then send [`Input::Voicemail`].
    RecordVoicemail(QueueId),
    /// End the session.
    Exit(Exit),
}

/// Where a caller goes when a flow ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Exit {
    /// To a queue.
    Queue { queue: QueueId, priority: Priority },
    /// To a number in the dial plan.
    Transfer(Extension),
    /// Nowhere: the call ends.
    HangUp,
}

/// An event that a session reacts to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// The caller pressed a key, at any time.
    Key(char),
    /// The speech has ended.
    Played,
    /// The wait for a key has ended.
    Timeout,
    /// The CRM lookup has ended.
    Lookup(LookupResult),
    /// The request for a callback has ended.
    Callback { is_committed: bool },
    /// The recording of a voicemail has ended.
    Voicemail { is_recorded: bool },
}

/// The result of a CRM lookup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LookupResult {
    /// The CRM knows the customer, and returned these attributes.
    Found(Attributes),
    /// The CRM does not know the customer.
    NotFound,
    /// The CRM did not respond properly.
    Failed,
}

/// What a session awaits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Playing,
    Waiting,
    Requesting,
    Ended,
}

/// Either an instruction for the driver, or the position of the step to enter.
type Transition = ControlFlow<Instruction, usize>;

/// One caller's passage through a flow. The session keeps the version of the flow with which it
/// began.
#[derive(Debug)]
pub struct Session {
    flow: Arc<Flow>,
    progress: Progress,
    /// The attributes that the call had on arrival, such as `from`.
    call_attributes: Attributes,
    /// Sensitive input, which only lookups receive.
    secrets: Secrets,
    position: usize,
    phase: Phase,
    /// The number of the current attempt at a menu or an input, from 1.
    attempt: u32,
    digits: String,
    /// Whether the last key completed a menu, an input or a voicemail. Callers often add `#` nevertheless.
    ignores_hash: bool,
    surplus_keys: SurplusKeys,
}

impl Session {
    /// Starts a session at the step in `progress`, or at the first step if `flow` has no such step.
    /// Pass the default `progress` for a new caller. `flow` must be [valid](Flow::validate).
    pub fn start(
        flow: Arc<Flow>,
        mut progress: Progress,
        call_attributes: Attributes,
        is_open: OpeningHours<'_>,
    ) -> (Self, Instruction) {
        let position = flow.steps.iter().position(|step| step.id.as_str() == progress.step);
        let language = flow.language.as_ref().map(ToString::to_string);
        progress.language = progress.language.or(language);
        let mut session = Self {
            flow,
            progress,
            call_attributes,
            secrets: Secrets::default(),
            position: 0,
            phase: Phase::Playing,
            attempt: 1,
            digits: String::new(),
            ignores_hash: false,
            surplus_keys: SurplusKeys::Absent,
        };
        let instruction = session.run(Continue(position.unwrap_or(0)), is_open);
        (session, instruction)
    }

    /// Handles an event. Returns `None` if the previous instruction still applies.
    pub fn handle(&mut self, input: Input, is_open: OpeningHours<'_>) -> Option<Instruction> {
        let flow = self.flow.clone();
        let action = &flow.steps[self.position].action;
        let held_key = self.surplus_keys.held_key();
        match input {
            Input::Played => self.surplus_keys.on_speech_ended(),
            Input::Lookup(LookupResult::Found(_)) => self.surplus_keys.on_customer_found(),
            Input::Timeout => self.surplus_keys = SurplusKeys::Absent,
            _ => {}
        }
        let transition = match (input, self.phase, action) {
            (Input::Played, Phase::Playing, _) => {
                // A caller who has heard a menu offer `#` means that option.
                if let Action::Menu { keys, .. } = action {
                    self.ignores_hash &= keys.iter().all(|case| case.value.as_str() != "#");
                }
                self.act(action, is_open)
            }
            (Input::Key(key), ..) => {
                let keys = format!("{}{key}", self.digits);
                let transition = self.on_key(key, action)?;
                let is_sensitive = matches!(action, Action::Input { is_sensitive: true, .. });
                if is_sensitive && key != '#' && transition.is_continue() {
                    self.surplus_keys = SurplusKeys::after(&keys);
                }
                transition
            }
            (Input::Timeout, Phase::Waiting, _) => match held_key {
                Some(key) => self.on_key(key, action)?,
                None => self.on_input_timeout(action)?,
            },
            (
                Input::Lookup(result),
                Phase::Requesting,
                Action::Lookup { next, otherwise, on_error, .. },
            ) => match result {
                LookupResult::Found(mut attributes) => {
                    attributes.retain(|name, _| !self.is_sensitive(name));
                    self.secrets.remove_from(&mut attributes);
                    let sent = self.lookup_attributes().into_keys().collect();
                    self.progress.add_lookup(sent, attributes);
                    self.choose("found", next)
                }
                LookupResult::NotFound => self.choose("not-found", otherwise),
                LookupResult::Failed => self.choose("error", on_error),
            },
            (
                Input::Callback { is_committed },
                Phase::Requesting,
                Action::Callback { next, otherwise, .. },
            ) => {
                self.progress.has_callback |= is_committed;
                match is_committed {
                    true => self.choose("requested", next),
                    false => self.choose("unavailable", otherwise),
                }
            }
            (
                Input::Voicemail { is_recorded },
                Phase::Requesting,
                Action::Voicemail { next, otherwise, .. },
            ) => {
                self.progress.has_voicemail |= is_recorded;
                self.ignores_hash = true;
                match is_recorded {
                    true => self.choose("recorded", next),
                    false => self.choose("no-message", otherwise),
                }
            }
            _ => return None,
        };
        Some(self.run(transition, is_open))
    }

    /// Notes that the caller has paused, so the next key does not continue a sensitive input.
    pub fn note_typing_pause(&mut self) {
        self.surplus_keys.on_typing_pause();
    }

    /// Notes that the caller ended a voicemail by hanging up, so the session stays at its step.
    pub fn note_final_voicemail(&mut self) {
        self.progress.has_voicemail = true;
    }

    /// Returns whether the session awaits a lookup, a callback or a recording.
    pub fn is_requesting(&self) -> bool {
        self.phase == Phase::Requesting
    }

    /// Returns the flow that the session runs.
    pub fn flow(&self) -> &Flow {
        &self.flow
    }

    /// Returns the current step.
    pub fn step(&self) -> &FlowStep {
        &self.flow.steps[self.position]
    }

    /// Returns the state from which [`Self::start`] repeats the current step.
    pub fn progress(&self) -> &Progress {
        &self.progress
    }

    /// Returns the language that the flow has selected, if any.
    pub fn language(&self) -> Option<Language> {
        Language::new(self.progress.language.as_deref()?).ok()
    }

    /// Returns all attributes that a CRM lookup receives, including sensitive input.
    pub fn lookup_attributes(&self) -> Attributes {
        let all = [&self.call_attributes, &self.progress.attributes, &self.secrets.latest];
        all.into_iter().flat_map(Clone::clone).collect()
    }

    /// Ends the session, and returns any sensitive input, for filtering the call's later lookups.
    pub fn into_secrets(self) -> Option<Secrets> {
        self.secrets.into_history(self.surplus_keys)
    }

    /// Makes a new session filter its lookups by the `secrets` of the call's earlier sessions, and
    /// discard the rest of a secret that the caller is still typing.
    pub fn inherit_secrets(&mut self, secrets: Secrets) {
        self.surplus_keys = secrets.surplus_keys;
        self.secrets = secrets;
    }

    /// Returns whether the caller has entered the attribute `name` as sensitive input.
    pub fn is_sensitive(&self, name: &str) -> bool {
        self.secrets.latest.contains_key(name)
    }

    /// Returns the session for the statistics, under the idempotency key `id`. Unless the flow has
    /// exited, the caller counts as having hung up.
    pub fn summary(&self, id: ContactId) -> IvrSession {
        let step = self.step();
        let outcome = match (&step.action, self.phase) {
            (Action::Enqueue { .. }, Phase::Ended) => IvrOutcome::Queued,
            (Action::Transfer { .. } | Action::DialExtension { .. }, Phase::Ended) => {
                IvrOutcome::Transferred
            }
            _ if self.progress.has_callback => IvrOutcome::Callback,
            _ if self.progress.has_voicemail => IvrOutcome::Voicemail,
            _ if self.progress.is_served => IvrOutcome::Contained,
            // Callers often hang up during a closing message.
            (Action::HangUp {}, _) => IvrOutcome::Disconnected,
            _ => IvrOutcome::Abandoned,
        };
        let choices = self.progress.choices.iter().filter_map(|(step, choice)| {
            Some(IvrChoice { step: StepId::new(step).ok()?, choice: Label::new(choice).ok()? })
        });
        let (flow, choices) = (self.flow.id.clone(), choices.take(CHOICES_MAX).collect());
        IvrSession { id, flow, choices, step: step.id.clone(), outcome }
    }

    /// Enters steps until one needs the driver. This terminates, because a valid flow has no loop
    /// without input.
    fn run(&mut self, mut transition: Transition, is_open: OpeningHours<'_>) -> Instruction {
        let flow = self.flow.clone();
        loop {
            self.position = match transition {
                Break(instruction) => return instruction,
                Continue(position) => position,
            };
            let step = &flow.steps[self.position];
            self.progress.step = step.id.to_string();
            self.progress.is_served |= step.is_self_service && self.is_readable(&step.play);
            self.attempt = 1;
            self.digits.clear();
            transition = self.play(&step.play).unwrap_or_else(|| self.act(&step.action, is_open));
        }
    }

    /// Returns whether every value in `speech` is present and well-formed.
    fn is_readable(&self, speech: &[Speech]) -> bool {
        let mut utterances =
            speech.iter().flat_map(|it| speech::resolve(it, |name| self.value(name)));
        !utterances.any(|utterance| matches!(utterance, Utterance::Unreadable(_)))
    }

    /// Starts playing `speech`. Returns `None` if it is empty.
    fn play(&mut self, speech: &[Speech]) -> Option<Transition> {
        let utterances = speech.iter().flat_map(|it| speech::resolve(it, |name| self.value(name)));
        let utterances = Some(utterances.collect::<Vec<_>>()).filter(|all| !all.is_empty())?;
        Some(self.instruct(Phase::Playing, Instruction::Play(utterances)))
    }

    /// Performs the current step's action, after its speech.
    fn act(&mut self, action: &Action, is_open: OpeningHours<'_>) -> Transition {
        match action {
            Action::Goto { next } => self.go_to(next),
            Action::SetLanguage { language, next } => {
                self.progress.language = Some(language.to_string());
                self.choose(language.as_str(), next)
            }
            Action::Hours { calendar, open, .. } if is_open(calendar) => self.choose("open", open),
            Action::Hours { closed, .. } => self.choose("closed", closed),
            Action::Menu { retry, .. } | Action::Input { retry, .. } => self.wait(retry),
            Action::Branch { attribute, cases, otherwise } => {
                let value = self.value(attribute);
                match cases.iter().find(|case| Some(case.value.as_str()) == value) {
                    Some(case) => self.choose(case.value.as_str(), &case.next),
                    None => self.choose("otherwise", otherwise),
                }
            }
            Action::Lookup { queue, .. } => {
                self.progress.discard_repeated_lookup();
                self.instruct(Phase::Requesting, Instruction::Lookup(queue.clone()))
            }
            Action::Callback { queue, .. } => {
                self.instruct(Phase::Requesting, Instruction::RequestCallback(queue.clone()))
            }
            Action::Voicemail { queue, .. } => {
                self.instruct(Phase::Requesting, Instruction::RecordVoicemail(queue.clone()))
            }
            Action::Enqueue { queue, priority } => {
                self.exit(Exit::Queue { queue: queue.clone(), priority: *priority })
            }
            Action::Transfer { number } => self.exit(Exit::Transfer(number.clone())),
            Action::HangUp {} => self.exit(Exit::HangUp),
            Action::DialExtension { attribute, first, last, otherwise } => {
                let (first, last) = (first.as_str(), last.as_str());
                let is_in_range = |it: &&str| {
                    it.len() == first.len()
                        && it.bytes().all(|byte| byte.is_ascii_digit())
                        && (first..=last).contains(it)
                };
                match self.value(attribute).filter(is_in_range).map(Extension::new) {
                    Some(Ok(number)) => self.exit(Exit::Transfer(number)),
                    _ => self.choose("invalid", otherwise),
                }
            }
        }
    }

    /// Handles a key. Returns `None` if the current step ignores it.
    fn on_key(&mut self, key: char, action: &Action) -> Option<Transition> {
        let was_holding = self.surplus_keys.held_key().is_some();
        let is_surplus = self.surplus_keys.on_key(key, action);
        if std::mem::take(&mut self.ignores_hash) && key == '#' {
            return None;
        }
        match action {
            Action::Menu { .. } if self.surplus_keys.held_key().is_some() => {
                Some(self.instruct(Phase::Waiting, Instruction::Wait(TYPING_PAUSE)))
            }
            // The held key was surplus too, so the caller has yet to hear the menu.
            Action::Menu { retry, .. } if was_holding => {
                let speech = self.step().play.clone();
                Some(self.play(&speech).unwrap_or_else(|| self.wait(retry)))
            }
            // Restart the wait, because a timeout would end the discarding.
            Action::Menu { retry, .. } | Action::Input { retry, .. } if is_surplus => {
                (self.phase == Phase::Waiting).then(|| self.wait(retry))
            }
            Action::Menu { keys, .. } => {
                self.ignores_hash = key != '#';
                match keys.iter().find(|case| case.value.as_str().starts_with(key)) {
                    Some(case) => Some(self.choose(case.value.as_str(), &case.next)),
                    None => self.repeat(action, true),
                }
            }
            Action::Input { digits_max, retry, .. } if key.is_ascii_digit() => {
                self.digits.push(key);
                self.ignores_hash = self.digits.len() >= *digits_max as usize;
                match self.ignores_hash {
                    true => self.end_attempt(action, true),
                    false => Some(self.wait(retry)),
                }
            }
            Action::Input { .. } if key == '#' => self.end_attempt(action, true),
            Action::Input { .. } => self.repeat(action, true),
            _ => None,
        }
    }

    /// Ends an attempt after its timeout, and guards the rest of an incomplete secret.
    fn on_input_timeout(&mut self, action: &Action) -> Option<Transition> {
        let is_partial_secret = matches!(action, Action::Input { is_sensitive: true, digits_min, .. }
            if (1..*digits_min as usize).contains(&self.digits.len()));
        let transition = self.end_attempt(action, false)?;
        if is_partial_secret && transition.is_continue() {
            self.surplus_keys = SurplusKeys::Interrupted;
        }
        Some(transition)
    }

    /// Accepts the digits of an input if there are enough, and otherwise repeats the step.
    fn end_attempt(&mut self, action: &Action, is_ended_by_key: bool) -> Option<Transition> {
        match action {
            Action::Input { attribute, digits_min, is_sensitive, next, .. }
                if self.digits.len() >= *digits_min as usize =>
            {
                let (name, digits) = (attribute.to_string(), std::mem::take(&mut self.digits));
                self.progress.discard_lookups_with(&name);
                if *is_sensitive || is_payment_card(&digits) {
                    self.progress.attributes.remove(&name);
                    self.secrets.insert(name, digits);
                } else {
                    self.secrets.latest.remove(&name);
                    self.progress.attributes.insert(name, digits);
                }
                Some(self.choose("entered", next))
            }
            _ => self.repeat(action, is_ended_by_key || !self.digits.is_empty()),
        }
    }

    /// Repeats a menu or an input after invalid or missing input, or leaves it after the last
    /// attempt. Returns `None` for other actions.
    fn repeat(&mut self, action: &Action, is_invalid: bool) -> Option<Transition> {
        let (Action::Menu { retry, otherwise, .. } | Action::Input { retry, otherwise, .. }) =
            action
        else {
            return None;
        };
        if self.attempt >= retry.attempts {
            return Some(self.choose(if is_invalid { "invalid" } else { "timeout" }, otherwise));
        }
        self.attempt += 1;
        self.digits.clear();
        let complaint = if is_invalid { &retry.invalid[..] } else { &[] };
        let speech = [complaint, &self.step().play].concat();
        Some(self.play(&speech).unwrap_or_else(|| self.wait(retry)))
    }

    /// Returns an attribute's value. Sensitive input is neither read back nor compared.
    fn value(&self, attribute: &AttributeName) -> Option<&str> {
        let own = self.progress.attributes.get(attribute.as_str());
        own.or_else(|| self.call_attributes.get(attribute.as_str())).map(String::as_str)
    }

    /// Records the choice at the current step, and continues at `next`.
    fn choose(&mut self, choice: &str, next: &StepId) -> Transition {
        if self.progress.choices.len() < CHOICES_MAX {
            self.progress.choices.push((self.progress.step.clone(), choice.to_owned()));
        }
        self.go_to(next)
    }

    fn go_to(&self, next: &StepId) -> Transition {
        Continue(self.flow.position(next).expect("a valid flow has all steps that it refers to"))
    }

    fn wait(&mut self, retry: &InputRetry) -> Transition {
        self.instruct(Phase::Waiting, Instruction::Wait(retry.timeout))
    }

    fn exit(&mut self, exit: Exit) -> Transition {
        self.instruct(Phase::Ended, Instruction::Exit(exit))
    }

    fn instruct(&mut self, phase: Phase, instruction: Instruction) -> Transition {
        self.phase = phase;
        Break(instruction)
    }
}
