//! The `PhonePins` service, which hashes and verifies agents' PINs, so that their digits never
//! enter the log. It also decides on connectors' logins and listeners.

use std::sync::Arc;

use acd::Centre;
use acd::codec::command_to_stored;
use acd::command::Submission;
use acd::config::{Phone, PhoneName};
use acd::features::phone_access::limits::{FAILURES_BEFORE_LOCK, PIN_DIGITS_MAX, PIN_DIGITS_MIN};
use acd::features::phone_access::{PhoneLogin, PhonePin, PhonePinCommand};
use acd::ids::{AgentId, ContactId, PrincipalId, SiteId};
use acd::rejection::Rejection;
use acd::roles::Role::{Admin, Agent, Gateway, Operator};
use acd::roles::Roles;
use acd::text::Label;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::check_phone_login_response::Verdict;
use proto::api::v1::phone_pins_server::{PhonePins, PhonePinsServer};
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as AnyGroup;
use proto::stored::v1::submission::Command as Group;
use tokio::sync::Semaphore;
use tonic::{Request, Response, Status};

use super::StateGauge;
use super::sign_in::hashing;
use crate::api::auth::permissions::AccessRule::AnyOf;
use crate::api::auth::permissions::Method;
use crate::api::auth::permissions::ScopePolicy::{Commands, Irrelevant};
use crate::api::common::intake::{MESSAGE_BYTES_MAX, authenticated_caller};
use crate::api::context::ServiceContext;
use crate::errors;
use crate::identity::sha256;
use crate::rpc::{Caller, Routes};
use crate::streams::SessionSection;
use crate::submit::Answer;

/// Maximum number of concurrent hashes. Each takes 19 MiB and about 20 ms of CPU time.
const CONCURRENT_HASHES_MAX: usize = 2;
/// The longest group of digits whose repetition makes a PIN easy to guess, as in 123123.
const REPEATED_DIGITS_MAX: usize = 3;

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.PhonePins/Get", AnyOf(&[Operator, Admin, Agent]), Irrelevant)
        .read_only(),
    Method::new("/quorumcall.api.v1.PhonePins/Set", AnyOf(&[Admin, Agent]), Commands)
        .administrative(),
    Method::new("/quorumcall.api.v1.PhonePins/Clear", AnyOf(&[Admin, Agent]), Commands)
        .administrative(),
    Method::new("/quorumcall.api.v1.PhonePins/CheckLogin", AnyOf(&[Gateway]), Irrelevant),
    Method::new("/quorumcall.api.v1.PhonePins/CheckListener", AnyOf(&[Gateway]), Irrelevant),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let hash_permits = Arc::new(Semaphore::new(CONCURRENT_HASHES_MAX));
    let server = PhonePinsServer::new(PhonePinsService { context: context.clone(), hash_permits });
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

struct PhonePinsService<RT: AsyncRuntime> {
    context: ServiceContext<RT>,
    hash_permits: Arc<Semaphore>,
}

impl<RT: AsyncRuntime> PhonePinsService<RT> {
    /// Runs `hash` on a blocking thread once a permit is free.
    async fn run_hash<T: Send + 'static>(
        &self,
        hash: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Status> {
        let permit = self.hash_permits.clone().acquire_owned().await.map_err(errors::internal)?;
        let hashed = RT::spawn_blocking(move || {
            let _permit = permit;
            hash()
        });
        hashed.await.map_err(errors::internal)
    }

    async fn administer(
        &self,
        caller: Caller,
        request: Option<stored::Request>,
        reason: Option<String>,
        command: PhonePinCommand,
    ) -> Result<Response<api::Answer>, Status> {
        let command = match command_to_stored(&command.into()).command {
            Some(AnyGroup::PhonePin(command)) => Some(Group::PhonePin(command)),
            _ => None,
        };
        self.context.administration.administer(caller, request, reason, command).await
    }

    /// Compares the `entered` digits with `pin`, and returns the result once the log has counted the
    /// attempt.
    async fn verify(
        &self,
        connector: PrincipalId,
        pin: PhonePin,
        phone: Phone,
        entered: String,
    ) -> Result<Verdict, Status> {
        let PhonePin { agent, hash, set_at, failures, .. } = pin;
        let is_correct = entered.len() <= PIN_DIGITS_MAX
            && self.run_hash(move || hashing::verify(&entered, Some(&hash))).await?;
        let way = Label::new(&format!("phone {} at {}", phone.name.as_str(), phone.site)).ok();
        let attempt = PhonePinCommand::RecordAttempt { agent, phone, set_at, is_correct };
        let submission = Submission { way, ..Submission::new(connector, attempt.into()) };
        match self.context.node.router().call(&submission).await {
            Answer::Committed { .. } if is_correct => Ok(Verdict::Allowed),
            Answer::Committed { .. } if failures < FAILURES_BEFORE_LOCK - 1 => {
                Ok(Verdict::PinIncorrect)
            }
            // A rejection means that a concurrent command has locked, changed or revoked the PIN.
            Answer::Committed { .. } | Answer::Rejected { .. } => Ok(Verdict::PinLocked),
            Answer::Unavailable { message, .. } | Answer::Unknown { message } => {
                Err(errors::unavailable(errors::relayed(message)))
            }
        }
    }

    async fn decide_login(
        &self,
        connector: PrincipalId,
        request: api::CheckPhoneLoginRequest,
    ) -> Result<api::CheckPhoneLoginResponse, Status> {
        let without_pin = |verdict: Verdict| {
            Ok(api::CheckPhoneLoginResponse { verdict: verdict.into(), pin_set_at_ms: None })
        };
        let api::CheckPhoneLoginRequest { agent, phone, pin: entered } = request;
        let (agent, phone) = (parse_agent(&agent)?, phone.unwrap_or_default());
        let name = PhoneName::new(&phone.name).map_err(invalid)?;
        let phone = Phone { name, site: SiteId::new(&phone.site).map_err(invalid)? };
        let node = &self.context.node;
        // The usual login needs no quorum read: the log rejects a deactivated agent's session.
        let is_own_phone =
            node.state().view().centre().phone_login(&agent, &phone) == PhoneLogin::OwnPhone;
        if is_own_phone {
            return without_pin(Verdict::Allowed);
        }
        let pin = match node.catch_up().await?.centre().phone_login(&agent, &phone) {
            PhoneLogin::OwnPhone | PhoneLogin::Allowed => return without_pin(Verdict::Allowed),
            PhoneLogin::PinLocked => return without_pin(Verdict::PinLocked),
            PhoneLogin::NoPin => return without_pin(Verdict::NoPin),
            PhoneLogin::Inactive => return without_pin(Verdict::Inactive),
            PhoneLogin::NeedsPin(pin) => pin.clone(),
        };
        let Some(entered) = entered else { return without_pin(Verdict::PinRequired) };
        let set_at_ms = pin.set_at.0;
        let verdict = self.verify(connector, pin, phone, entered).await?;
        let pin_set_at_ms = (verdict == Verdict::Allowed).then_some(set_at_ms);
        Ok(api::CheckPhoneLoginResponse { verdict: verdict.into(), pin_set_at_ms })
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> PhonePins for PhonePinsService<RT> {
    async fn get(
        &self,
        message: Request<api::GetPhonePinRequest>,
    ) -> Result<Response<api::PhonePinStatus>, Status> {
        let caller = authenticated_caller(&message)?.principal;
        let agent = parse_agent(&message.into_inner().agent)?;
        let view = self.context.node.catch_up().await?;
        let centre = view.centre();
        let may_read_all = centre.roles_of(&caller).any_of(Roles::of(&[Operator, Admin]));
        if caller.as_str() != agent.as_str() && !may_read_all {
            let why =
                Rejection::NotYours { principal: caller.to_string(), owner: agent.to_string() };
            return Err(errors::permission_denied(errors::rejection(&why)));
        }
        if centre.agent(&agent).is_none() {
            let why = Rejection::Unknown { kind: "agent", id: agent.to_string() };
            return Err(errors::not_found(errors::rejection(&why)));
        }
        let pin = centre.phone_pin(&agent);
        let locked = pin.filter(|pin| pin.is_locked(centre.now()));
        Ok(Response::new(api::PhonePinStatus {
            set_at_ms: pin.map(|pin| pin.set_at.0),
            locked_until_ms: locked.map(|pin| pin.locked_until.0),
        }))
    }

    async fn set(
        &self,
        message: Request<api::SetPhonePinRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SetPhonePinRequest { request, reason, agent, pin } = message.into_inner();
        let agent = parse_agent(&agent)?;
        check_new_pin(&pin)?;
        // A retry must yield the same command on every node, so the salt derives from the request.
        let id = request.as_ref().map(|request| request.id.clone()).unwrap_or_default();
        let digest = sha256(&[&id[..], agent.as_str().as_bytes()]);
        let salt: [u8; 16] = std::array::from_fn(|index| digest[index]);
        let hash = self.run_hash(move || hashing::hash(&pin, salt)).await?;
        let hash = Some(hash.map_err(errors::internal)?);
        self.administer(caller, request, reason, PhonePinCommand::SetPin { agent, hash }).await
    }

    async fn clear(
        &self,
        message: Request<api::ClearPhonePinRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::ClearPhonePinRequest { request, reason, agent } = message.into_inner();
        let command = PhonePinCommand::ClearPin { agent: parse_agent(&agent)? };
        self.administer(caller, request, reason, command).await
    }

    async fn check_login(
        &self,
        message: Request<api::CheckPhoneLoginRequest>,
    ) -> Result<Response<api::CheckPhoneLoginResponse>, Status> {
        let connector = authenticated_caller(&message)?.principal;
        Ok(Response::new(self.decide_login(connector, message.into_inner()).await?))
    }

    async fn check_listener(
        &self,
        message: Request<api::CheckListenerRequest>,
    ) -> Result<Response<api::CheckListenerResponse>, Status> {
        let api::CheckListenerRequest { principal, contact, is_playback } = message.into_inner();
        let principal = PrincipalId::new(&principal).map_err(invalid)?;
        let contact = ContactId::new(&contact).map_err(invalid)?;
        let may_listen = if is_playback { Centre::may_hear_recording } else { Centre::may_monitor };
        let node = &self.context.node;
        let mut is_allowed = may_listen(node.state().view().centre(), &principal, &contact);
        if !is_allowed {
            // This node may not have applied the grant yet.
            is_allowed = may_listen(node.catch_up().await?.centre(), &principal, &contact);
        }
        Ok(Response::new(api::CheckListenerResponse { is_allowed }))
    }
}

fn parse_agent(id: &str) -> Result<AgentId, Status> {
    AgentId::new(id).map_err(invalid)
}

fn invalid(why: Rejection) -> Status {
    errors::invalid_argument(errors::rejection(&why))
}

/// Rejects a PIN that a keypad cannot enter, or that is among the first guesses.
fn check_new_pin(pin: &str) -> Result<(), Status> {
    let (digits, min, max) = (pin.as_bytes(), PIN_DIGITS_MIN, PIN_DIGITS_MAX);
    if !(min..=max).contains(&digits.len()) || !digits.iter().all(u8::is_ascii_digit) {
        return Err(errors::invalid_argument(error_text!("phone-pin-invalid", min, max)));
    }
    let has_step = |step: u8| digits.windows(2).all(|pair| (pair[1] + 10 - pair[0]) % 10 == step);
    let has_period = |period: usize| digits[period..] == digits[..digits.len() - period];
    if has_step(1) || has_step(9) || (1..=REPEATED_DIGITS_MAX).any(has_period) {
        return Err(errors::invalid_argument(error_text!("phone-pin-guessable")));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_pin_must_be_digits_and_hard_to_guess() {
        for pin in ["480273", "004815", "918273645501"] {
            assert!(check_new_pin(pin).is_ok(), "{pin}");
        }
        let malformed = ["", "48027", "9182736455013", "48027#", "480 273", "４８０２７３"];
        let guessable = ["000000", "123456", "987654", "7890123", "121212", "580580"];
        for pin in malformed.into_iter().chain(guessable) {
            assert!(check_new_pin(pin).is_err(), "{pin}");
        }
    }
}
