//! The rule for which phone may log in an agent.

use super::PhonePin;
use crate::agent::Agent;
use crate::config::Phone;
use crate::ids::{AgentId, PrincipalId};
use crate::level;
use crate::state::centre::Centre;
use crate::time::LogTime;

/// What a phone needs to log in an agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PhoneLogin<'a> {
    /// Nothing: the phone is the agent's own.
    OwnPhone,
    /// Nothing: the phone already holds the agent's session, or the feature level has no PINs.
    Allowed,
    /// The agent's PIN.
    NeedsPin(&'a PhonePin),
    /// The login is rejected, because the agent's PIN is locked.
    PinLocked,
    /// The login is rejected, because the agent has no PIN.
    NoPin,
    /// The login is rejected, because the agent is deactivated or not on the roster.
    Inactive,
}

impl Centre {
    /// Returns what `phone` needs to log in the agent `id`.
    pub fn phone_login(&self, id: &AgentId, phone: &Phone) -> PhoneLogin<'_> {
        let agent = self.agents.by_key(id.as_str());
        let Some(agent) = agent.filter(|_| self.check_agent_active(id).is_ok()) else {
            return PhoneLogin::Inactive;
        };
        if self.is_own_phone(agent, phone) {
            return PhoneLogin::OwnPhone;
        }
        let holds_session = agent.has_phone_alone() && agent.effective_phone() == Some(phone);
        if holds_session || !self.supports_level(level::PHONE_ACCESS) {
            return PhoneLogin::Allowed;
        }
        match self.phone_pin(id) {
            Some(pin) if pin.is_locked(self.now()) => PhoneLogin::PinLocked,
            Some(pin) => PhoneLogin::NeedsPin(pin),
            None => PhoneLogin::NoPin,
        }
    }

    /// Returns whether `sender` may make the agent `id` phone-only at `phone`. `pin_set_at` identifies
    /// the PIN that was entered there, if any.
    ///
    /// Only connectors are restricted, because a phone does not authenticate its user.
    pub fn may_register_phone(
        &self,
        sender: &PrincipalId,
        id: &AgentId,
        phone: &Phone,
        pin_set_at: Option<LogTime>,
    ) -> bool {
        self.site_of_connector(sender).is_none()
            || matches!(self.phone_login(id, phone), PhoneLogin::OwnPhone | PhoneLogin::Allowed)
            || self.phone_pin(id).is_some_and(|pin| Some(pin.set_at) == pin_set_at)
    }

    /// Returns whether `phone` has the name of the agent's phone on the roster. A phone keeps its
    /// name when it registers at a second site, unless that name is another agent's there.
    fn is_own_phone(&self, agent: &Agent, phone: &Phone) -> bool {
        let own = agent.phone.as_deref();
        let name = own.map_or(agent.id().as_str(), |own| own.name.as_str());
        let is_assigned = || self.agents.iter().any(|it| it.phone.as_deref() == Some(phone));
        own == Some(phone) || name == phone.name.as_str() && !is_assigned()
    }

    /// Returns whether the agent works phone-only at a desk phone other than their own.
    pub(super) fn is_hot_desking(&self, agent: &Agent) -> bool {
        let is_foreign = |phone: &Phone| !phone.is_softphone() && !self.is_own_phone(agent, phone);
        agent.has_phone_alone() && agent.effective_phone().is_some_and(is_foreign)
    }
}
