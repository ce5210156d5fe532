//! Calls that record or play a prompt.
//!
//! ```text
//! StartCall → Requested ─ connector claims it ─▶ Started ─▶ Completed, Unanswered, Discarded, Failed
//!                 └─ not claimed in time ─▶ Failed
//! ```

use alloc::string::ToString;
use alloc::vec::Vec;

use super::limits::{CALL_LIFETIME, CALL_START_TIMEOUT, CALLS_MAX, CALLS_PER_CONNECTOR_MAX};
use super::prompt::{PromptAudio, PromptCall, PromptCallStatus};
use crate::apply::unknown_object;
use crate::asset::Asset;
use crate::config::{Language, Phone, limit};
use crate::ids::{PrincipalId, PromptId};
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::time::LogTime;

const KIND: &str = "prompt call";

impl PromptCall {
    /// Returns when the call times out or leaves the state.
    pub(super) fn deadline(&self) -> LogTime {
        let is_unclaimed = self.status == PromptCallStatus::Requested;
        self.requested.plus(if is_unclaimed { CALL_START_TIMEOUT } else { CALL_LIFETIME })
    }
}

impl Centre {
    pub(super) fn start_prompt_call(
        &mut self,
        principal: &PrincipalId,
        id: u64,
        (prompt, language): (PromptId, Option<Language>),
        phone: Phone,
        records: bool,
    ) -> Result<(), Rejection> {
        if !records {
            self.find_prompt(&prompt)?;
        }
        let phone = self.find_phone_for(principal.as_str(), phone)?;
        let connector = self.connector_at(phone.site.as_str(), principal)?;
        self.check_phone_free(&phone)?;
        if self.features.prompts.calls.contains_key(&id) {
            return Err(Rejection::NamedTwice { what: KIND, id: id.to_string() });
        }
        let active = || self.prompt_calls().filter(|call| !call.status.has_ended());
        let at_connector = active().filter(|call| call.connector == connector).count();
        limit("prompt calls at one site", at_connector + 1, CALLS_PER_CONNECTOR_MAX)?;
        limit("prompt calls", active().count() + 1, CALLS_MAX)?;
        let call = PromptCall {
            id,
            prompt,
            language: language.as_ref().map(Language::to_lowercase),
            phone,
            records,
            connector,
            requested_by: principal.clone(),
            requested: self.now(),
            status: PromptCallStatus::Requested,
        };
        let calls = &mut self.features.prompts.calls;
        let ended = calls.values().filter(|call| call.status.has_ended());
        let oldest = ended.min_by_key(|call| call.requested).map(|call| call.id);
        if let Some(oldest) = oldest.filter(|_| calls.len() >= CALLS_MAX) {
            calls.remove(&oldest);
        }
        calls.insert(id, call);
        Ok(())
    }

    pub(super) fn report_prompt_call(
        &mut self,
        connector: &PrincipalId,
        id: u64,
        status: PromptCallStatus,
    ) -> Result<(), Rejection> {
        let expected = match status {
            PromptCallStatus::Requested => return Err(unknown_object(KIND, &id.to_string())),
            PromptCallStatus::Started => PromptCallStatus::Requested,
            _ => PromptCallStatus::Started,
        };
        self.find_prompt_call(connector, id, expected)?;
        self.features.prompts.calls.entry(id).and_modify(|call| call.status = status);
        Ok(())
    }

    pub(super) fn save_prompt_recording(
        &mut self,
        connector: &PrincipalId,
        id: u64,
        asset: Asset,
    ) -> Result<(), Rejection> {
        let call = self.find_prompt_call(connector, id, PromptCallStatus::Started)?.clone();
        if !call.records {
            return Err(unknown_object(KIND, &id.to_string()));
        }
        // The requester may have lost the role during the call.
        self.require_any_role(&call.requested_by, crate::roles::Roles::of(super::EDITORS))?;
        let audio = Vec::from([PromptAudio { language: call.language, asset }]);
        self.put_prompt(&call.requested_by, call.prompt, audio)?;
        self.report_prompt_call(connector, id, PromptCallStatus::Completed)
    }

    /// Returns the call with this id if it belongs to `connector` and has `status`.
    fn find_prompt_call(
        &self,
        connector: &PrincipalId,
        id: u64,
        status: PromptCallStatus,
    ) -> Result<&PromptCall, Rejection> {
        let call = self.features.prompts.calls.get(&id).filter(|call| call.status == status);
        let call = call.ok_or_else(|| unknown_object(KIND, &id.to_string()))?;
        if call.connector != *connector {
            let (principal, owner) = (connector.to_string(), call.connector.to_string());
            return Err(Rejection::NotYours { principal, owner });
        }
        Ok(call)
    }

    /// Fails the calls that were not started in time, and removes expired calls.
    pub(super) fn expire_prompt_calls(&mut self) {
        let now = self.now();
        self.features.prompts.calls.retain(|_, call| {
            if call.status == PromptCallStatus::Requested && call.deadline() <= now {
                call.status = PromptCallStatus::Failed;
            }
            now < call.deadline()
        });
    }
}
