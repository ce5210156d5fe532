//! Logins by phone: the cluster's verdict, and the PIN prompt of a hot desk.
//!
//! The PIN arrives as DTMF after the call is answered. It is therefore in no dialled number,
//! channel variable or CDR, and the dial plan cannot skip it.

use std::collections::HashMap;
use std::time::Duration;

use acd::features::phone_access::limits::PIN_DIGITS_MAX;
use proto::api::v1::check_phone_login_response::Verdict;
use proto::api::v1::{CheckPhoneLoginRequest, CheckPhoneLoginResponse};
use proto::stored::v1 as stored;
use tokio::time::{sleep, timeout};

use crate::ari::Request;
use crate::connector::Connector;
use crate::connector::background_requests::BackgroundResult;
use crate::phone_agents::{KeypadRequest, REQUEST_TIMEOUT};

/// How long a call may take to enter a correct PIN.
const ENTRY_TIMEOUT: Duration = Duration::from_secs(60);
/// The number of incorrect PINs that ends a call.
const ATTEMPTS_PER_CALL_MAX: u32 = 3;
/// "Please enter your password followed by the pound key."
const PROMPT: &str = "sound:agent-pass";
/// "Password incorrect", followed by the same request.
const RETRY_PROMPT: &str = "sound:auth-incorrect";
const REJECTION_TONE: &str = "tone:busy";

/// A feature code that would open an agent's session.
pub(in crate::connector) struct PhoneLogin {
    pub agent: String,
    pub phone: String,
    /// The id of the channel on which the code was dialled.
    pub line: String,
    pub request: KeypadRequest,
    /// The number of prompts played so far.
    pub prompts: u32,
}

impl PhoneLogin {
    fn playback_id(&self) -> String {
        format!("qc-pin-{}-{}", self.line, self.prompts)
    }
}

/// The result of a login's background task.
pub(in crate::connector) enum LoginEvent {
    /// The agent is identified, and the cluster must now decide.
    Requested(PhoneLogin),
    /// The cluster's decision. Its verdict is `Unspecified` if the request failed.
    Decided(PhoneLogin, CheckPhoneLoginResponse),
    /// The time for entering a PIN on this channel has passed.
    TimedOut(String),
}

/// The logins that await a PIN, each with the digits so far, by channel id.
#[derive(Default)]
pub(in crate::connector) struct PinEntries(HashMap<String, (PhoneLogin, String)>);

impl Connector {
    pub(in crate::connector) fn on_login_event(&mut self, event: LoginEvent) {
        match event {
            LoginEvent::Requested(login) => self.check_login(login, None),
            LoginEvent::Decided(login, decision) => self.on_login_decision(login, decision),
            LoginEvent::TimedOut(line) => {
                self.unowned.pin_entries.0.remove(&line);
                self.answer_feature_code(line, false);
            }
        }
    }

    fn check_login(&self, login: PhoneLogin, pin: Option<String>) {
        let site = self.context.config.site.as_str().to_owned();
        let phone = Some(stored::Phone { name: login.phone.clone(), site });
        let request = CheckPhoneLoginRequest { agent: login.agent.clone(), phone, pin };
        let client = self.cluster.client.clone();
        self.spawn_request(async move {
            let decision = match timeout(REQUEST_TIMEOUT, client.check_phone_login(request)).await {
                Ok(Ok(decision)) => decision,
                Ok(Err(error)) => {
                    tracing::warn!(agent = login.agent, %error, "phone login check failed");
                    CheckPhoneLoginResponse::default()
                }
                Err(_) => {
                    tracing::warn!(agent = login.agent, "phone login check timed out");
                    CheckPhoneLoginResponse::default()
                }
            };
            Some(BackgroundResult::Login(LoginEvent::Decided(login, decision)))
        });
    }

    fn on_login_decision(&mut self, login: PhoneLogin, decision: CheckPhoneLoginResponse) {
        let verdict = decision.verdict();
        match verdict {
            Verdict::Allowed => {
                let PhoneLogin { agent, phone, line, request, .. } = login;
                self.execute_feature_code(
                    &agent,
                    phone,
                    Some(line),
                    request,
                    decision.pin_set_at_ms,
                );
            }
            Verdict::PinRequired if login.prompts == 0 => {
                let line = login.line.clone();
                self.spawn_request(async move {
                    sleep(ENTRY_TIMEOUT).await;
                    Some(BackgroundResult::Login(LoginEvent::TimedOut(line)))
                });
                self.prompt_for_pin(login, PROMPT);
            }
            Verdict::PinIncorrect if login.prompts < ATTEMPTS_PER_CALL_MAX => {
                self.prompt_for_pin(login, RETRY_PROMPT);
            }
            _ => {
                let PhoneLogin { agent, phone, line, prompts, .. } = login;
                tracing::warn!(
                    agent,
                    phone,
                    verdict = verdict.as_str_name(),
                    "phone login rejected"
                );
                // An answered call can no longer be rejected as busy.
                self.answer_with_tone(line, (prompts > 0).then_some(REJECTION_TONE));
            }
        }
    }

    fn prompt_for_pin(&mut self, mut login: PhoneLogin, prompt: &str) {
        if !self.unowned.feature_codes.contains(&login.line) {
            return; // The phone has hung up.
        }
        login.prompts += 1;
        self.request(Request::answer(&login.line));
        self.request(Request::play(&login.line, &login.playback_id(), &[prompt.to_owned()]));
        self.unowned.pin_entries.0.insert(login.line.clone(), (login, String::new()));
    }

    /// Adds a DTMF `key` to the PIN being entered on `line`: `#` submits the PIN, and `*` restarts
    /// it. Returns `false` if the channel awaits no PIN.
    pub(in crate::connector) fn on_pin_key(&mut self, line: &str, key: &str) -> bool {
        let Some((login, mut digits)) = self.unowned.pin_entries.0.remove(line) else {
            return false;
        };
        match key {
            "#" if !digits.is_empty() => {
                self.check_login(login, Some(digits));
                return true;
            }
            "#" | "*" => digits.clear(),
            // One digit too many is kept, so that an overlong entry is incorrect.
            _ if digits.len() > PIN_DIGITS_MAX => {}
            _ => {
                if digits.is_empty() {
                    // In the channel's lane, the request cannot overtake the playback's start.
                    self.asterisk.link.request(line, Request::stop_playing(&login.playback_id()));
                }
                digits.push_str(key);
            }
        }
        self.unowned.pin_entries.0.insert(line.to_owned(), (login, digits));
        true
    }
}
