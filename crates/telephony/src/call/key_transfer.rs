//! Blind and attended transfers by DTMF keys, for phones without a transfer button.
//!
//! ```text
//! idle ─ sequence → collecting ─ # or pause → resolving ┬→ transferring
//!                                                       └→ requesting → consulting ─ hang-up → transferring
//! ```
//!
//! The customer hears music from the sequence onwards. After a failure, the customer returns to the
//! agent, or to the queue if the agent has hung up.

use std::time::Duration;

use proto::stored::v1 as stored;
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command::{self as work, Command as WorkCommand};
use upstream::numbers::is_dialable;

use super::hold::Hold;
use super::leg::{Leg, LegStage};
use super::{Call, CallAction, CallTimer};
use crate::ari::Request;

/// The longest pause between the keys of a sequence, as Asterisk's `featuredigittimeout`.
const SEQUENCE_TIMEOUT: Duration = Duration::from_secs(1);
/// The pause after which a number is complete, as Asterisk's `transferdigittimeout`.
const DIGIT_TIMEOUT: Duration = Duration::from_secs(3);
/// The time that the agent has to start entering the number.
const FIRST_DIGIT_TIMEOUT: Duration = Duration::from_secs(8);
/// The interval between the beeps that the agent hears until the consulted party answers.
const RINGBACK_INTERVAL: Duration = Duration::from_secs(3);
const SEQUENCE_KEYS_MAX: usize = 4;
const NUMBER_DIGITS_MAX: usize = 20;

/// An agent's transfer by DTMF keys.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct KeyTransfer {
    stage: Stage,
    is_attended: bool,
    /// The latest keys, or while collecting, the number so far.
    keys: String,
    /// The dial plan context of the agent's channel.
    context: String,
    /// Counts keys and changes of stage, so that stale timers are ignored.
    step: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
enum Stage {
    #[default]
    Idle,
    Collecting,
    Resolving,
    /// The consultation is submitted to the cluster.
    Requesting {
        consult: String,
        to: Target,
    },
    Consulting {
        consult: String,
        to: Target,
    },
    /// The transfer is submitted to the cluster.
    Transferring,
}

impl KeyTransfer {
    /// Returns whether a transfer is in progress, during which the customer hears music.
    pub fn is_active(&self) -> bool {
        self.stage != Stage::Idle
    }

    fn enter(&mut self, stage: Stage) {
        self.stage = stage;
        self.keys.clear();
        self.step += 1;
    }
}

/// The number that an agent entered for a transfer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DialledTarget {
    /// The token of the agent's offer.
    pub token: u64,
    pub number: String,
    /// The dial plan context in which a number that is neither a queue nor an agent must exist.
    pub context: String,
    pub is_attended: bool,
}

impl Call {
    /// Handles a DTMF `key` on `channel`, whose dial plan context is `context`. Returns `true` if the
    /// key belongs to a transfer, and so has no other meaning.
    pub fn on_transfer_key(&mut self, channel: &str, context: &str, key: &str) -> bool {
        let sequences = &self.context.config.transfer_keys;
        let can_start = self.line().is_some() && self.consults.is_empty();
        let is_agent = |leg: &&mut Leg| leg.channel == channel && leg.stage == LegStage::Talking;
        let Some(leg) = self.leg.as_mut().filter(is_agent) else { return false };
        let transfer = &mut leg.key_transfer;
        transfer.step += 1;
        if transfer.stage == Stage::Collecting {
            match key {
                "*" => self.return_to_customer(),
                "#" => self.resolve_number(),
                _ if transfer.keys.len() >= NUMBER_DIGITS_MAX => self.fail_key_transfer(),
                _ => {
                    transfer.keys.push_str(key);
                    self.set_key_timer(DIGIT_TIMEOUT);
                }
            }
            return true;
        }
        if transfer.keys.len() >= SEQUENCE_KEYS_MAX {
            transfer.keys.remove(0);
        }
        transfer.keys.push_str(key);
        let is_pressed = |sequence: &str| !sequence.is_empty() && transfer.keys.ends_with(sequence);
        let (is_blind, is_attended) =
            (is_pressed(&sequences.blind), is_pressed(&sequences.attended));
        let starts_sequence = sequences.blind.contains(key) || sequences.attended.contains(key);
        match &transfer.stage {
            Stage::Idle if can_start && (is_blind || is_attended) => {
                transfer.enter(Stage::Collecting);
                (transfer.is_attended, transfer.context) = (is_attended, context.to_owned());
                self.play_to_agent("sound:pbx-transfer");
                self.set_key_timer(FIRST_DIGIT_TIMEOUT);
            }
            Stage::Consulting { consult, .. } if is_attended => {
                let (contact, token, consult) = (self.contact.clone(), leg.token, consult.clone());
                let end = work::EndConsult { contact, token, consult };
                self.actions.push(CallAction::SubmitWork(WorkCommand::EndConsult(end)));
                self.return_to_customer();
            }
            Stage::Idle if !starts_sequence => return false,
            _ => {
                self.set_key_timer(SEQUENCE_TIMEOUT);
                return false;
            }
        }
        true
    }

    pub(super) fn on_key_transfer_timer(&mut self, step: u32) {
        let Some(transfer) = self.key_transfer().filter(|it| it.step == step) else { return };
        if transfer.stage == Stage::Collecting {
            return self.resolve_number();
        }
        transfer.keys.clear();
        if let Stage::Consulting { consult, .. } = transfer.stage.clone()
            && !self.consult_leg(&consult).is_some_and(|leg| leg.is_on_line())
        {
            self.play_to_agent("sound:beep");
            self.set_key_timer(RINGBACK_INTERVAL);
        }
    }

    /// Looks up the number that the agent has entered, or cancels the transfer if there is none.
    fn resolve_number(&mut self) {
        let Some(Leg { token, key_transfer: transfer, .. }) = &mut self.leg else { return };
        if transfer.keys.is_empty() {
            return self.return_to_customer();
        }
        self.actions.push(CallAction::LookUpTransferTarget(DialledTarget {
            token: *token,
            number: transfer.keys.clone(),
            context: transfer.context.clone(),
            is_attended: transfer.is_attended,
        }));
        transfer.enter(Stage::Resolving);
    }

    /// Transfers the customer to `target`, or consults it. `None` means that the number is invalid.
    pub fn on_transfer_target(&mut self, dialled: &DialledTarget, target: Option<Target>) {
        let (contact, token) = (self.contact.clone(), dialled.token);
        let is_resolving =
            |leg: &&mut Leg| leg.token == token && leg.key_transfer.stage == Stage::Resolving;
        let Some(leg) = self.leg.as_mut().filter(is_resolving) else { return };
        match target {
            None => self.fail_key_transfer(),
            Some(Target::Agent(agent)) if agent == leg.agent => self.fail_key_transfer(),
            Some(to)
                if dialled.is_attended && !leg.has_ended() && !matches!(to, Target::Flow(_)) =>
            {
                let consult =
                    format!("ask-{token}-{}-{}", self.context.started_at, leg.key_transfer.step);
                leg.key_transfer
                    .enter(Stage::Requesting { consult: consult.clone(), to: to.clone() });
                let to = Some(stored::TransferTarget { target: Some(to) });
                let command = work::Consult { contact, token, consult, to };
                self.actions.push(CallAction::SubmitWork(WorkCommand::Consult(command)));
            }
            Some(to) => self.transfer_or_return(to),
        }
    }

    /// Transfers the customer, who returns to the agent if the transfer is rejected.
    pub(super) fn transfer_or_return(&mut self, to: Target) {
        let Some(leg) = &mut self.leg else { return };
        match to {
            // A short code, which only the dial plan knows.
            Target::Number(number) if !is_dialable(&number) => {
                self.transfer_external_untracked(&number)
            }
            to => {
                leg.key_transfer.enter(Stage::Transferring);
                let token = leg.token;
                self.transfer_to(to, token);
            }
        }
    }

    /// Handles the outcome of a command of a transfer by keys. Returns `false` for other commands.
    pub(super) fn on_key_transfer_result(
        &mut self,
        command: &WorkCommand,
        is_ok: bool,
        is_final: bool,
    ) -> bool {
        let Some(Leg { token, key_transfer: transfer, .. }) = &mut self.leg else { return false };
        let is_own = match (command, &transfer.stage) {
            (WorkCommand::Transfer(it), Stage::Transferring) => it.token == *token,
            (WorkCommand::Consult(it), Stage::Requesting { consult, .. }) => it.consult == *consult,
            (WorkCommand::EndConsult(it), _) => it.token == *token && !is_final,
            _ => false,
        };
        if !is_own {
            return false;
        }
        if !is_final {
            self.actions.push(CallAction::SubmitWork(command.clone()));
        } else if !is_ok {
            self.fail_key_transfer();
        } else if let Stage::Requesting { consult, to } = transfer.stage.clone() {
            transfer.enter(Stage::Consulting { consult, to });
            self.set_key_timer(SEQUENCE_TIMEOUT);
        }
        true
    }

    /// Completes the transfer in progress if `channel`, which has ended, is the transferring agent's.
    /// Returns `false` if there is no such transfer.
    pub(super) fn complete_key_transfer(&mut self, channel: &str) -> bool {
        let is_transferring =
            |leg: &&mut Leg| leg.channel == channel && leg.key_transfer.is_active();
        let Some(leg) = self.leg.as_mut().filter(is_transferring) else { return false };
        leg.stage = LegStage::Gone;
        match leg.key_transfer.stage.clone() {
            Stage::Collecting => self.resolve_number(),
            Stage::Requesting { to, .. } | Stage::Consulting { to, .. } => {
                leg.key_transfer.enter(Stage::Transferring);
                let token = leg.token;
                self.transfer_to(to, token);
            }
            Stage::Idle | Stage::Resolving | Stage::Transferring => {}
        }
        true
    }

    /// Returns the agent to the customer if `contact` is the consultation of a transfer by keys.
    pub(super) fn on_key_consult_ended(&mut self, contact: &str) {
        if let Some(KeyTransfer {
            stage: Stage::Requesting { consult, .. } | Stage::Consulting { consult, .. },
            ..
        }) = self.key_transfer()
            && consult == contact
        {
            self.return_to_customer();
        }
    }

    /// Abandons the transfer in progress, if any, and leaves its consultation unchanged.
    pub(super) fn reset_key_transfer(&mut self) {
        if let Some(transfer) = self.key_transfer() {
            transfer.enter(Stage::Idle);
        }
    }

    fn fail_key_transfer(&mut self) {
        self.play_to_agent("sound:pbx-invalid");
        self.return_to_customer();
    }

    /// Ends the transfer. The conversation resumes, or the customer is requeued if the agent has hung
    /// up.
    fn return_to_customer(&mut self) {
        self.reset_key_transfer();
        let Some(leg) = &mut self.leg else { return };
        let (contact, token) = (self.contact.clone(), leg.token);
        if leg.has_ended() {
            self.requeue_customer(token);
        } else if leg.hold == Hold::ByDesktop {
            // A restarted connector takes an interrupted transfer for a hold.
            leg.hold = Hold::No;
            let retrieve = work::Retrieve { contact, token };
            self.actions.push(CallAction::SubmitWork(WorkCommand::Retrieve(retrieve)));
        }
    }

    fn key_transfer(&mut self) -> Option<&mut KeyTransfer> {
        self.leg.as_mut().map(|leg| &mut leg.key_transfer)
    }

    fn set_key_timer(&mut self, after: Duration) {
        if let Some(step) = self.key_transfer().map(|transfer| transfer.step) {
            self.set_timer(after, CallTimer::KeyTransfer(step));
        }
    }

    /// Plays `sound` to the agent, after any change to the bridges.
    fn play_to_agent(&mut self, sound: &str) {
        let agent = self.leg.as_ref().filter(|leg| !leg.has_ended());
        if let Some(channel) = agent.map(|leg| leg.channel.clone()) {
            let playback = self.new_id("say");
            self.deferred.push(Request::play(&channel, &playback, &[sound.to_owned()]));
        }
    }
}
