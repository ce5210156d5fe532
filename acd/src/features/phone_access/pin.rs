//! An agent's PIN, its lock, and the handlers of its commands.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use proto::stored::v1;

use super::limits::{FAILURES_BEFORE_LOCK, LOCK_MAX, LOCK_MIN};
use crate::apply::{Outcome, unknown_object};
use crate::codec::stored::{missing, stored_messages};
use crate::collections::digest::Digest;
use crate::event::Event;
use crate::features::ItemKind;
use crate::ids::{AgentId, PrincipalId};
use crate::password::PasswordHash;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::{Role, Roles};
use crate::state::centre::Centre;
use crate::table::{Entity, Slot};
use crate::time::{LogTime, Millis};

/// The PIN with which an agent logs in at phones other than their own.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PhonePin {
    /// Id of the agent.
    pub agent: AgentId,
    /// The PIN's hash.
    pub hash: PasswordHash,
    /// When the PIN was set.
    pub set_at: LogTime,
    /// The number of incorrect entries, at any site, since the last correct one.
    pub failures: u32,
    /// Entries are rejected until this time.
    pub locked_until: LogTime,
}

stored_messages! {
    PhonePin { agent, hash, failures; set_at as set_at_ms, locked_until as locked_until_ms }
}

impl PhonePin {
    /// Returns whether entries are rejected at `now`.
    pub fn is_locked(&self, now: LogTime) -> bool {
        now < self.locked_until
    }

    fn count_failure(&mut self, at: LogTime) {
        self.failures = self.failures.saturating_add(1);
        if let Some(doublings) = self.failures.checked_sub(FAILURES_BEFORE_LOCK) {
            let lock = LOCK_MIN.0.saturating_mul(2u64.saturating_pow(doublings)).min(LOCK_MAX.0);
            self.locked_until = self.locked_until.max(at.plus(Millis(lock)));
        }
    }
}

impl Entity for PhonePin {
    type Names<'a> = ();
    const KIND: u8 = ItemKind::PhonePin as u8;

    fn key(&self) -> &str {
        self.agent.as_str()
    }

    fn digest(&self, (): (), out: &mut Digest) {
        let Self { agent, hash, set_at, failures, locked_until } = self;
        out.str(agent.as_str()).str(hash.as_str()).u64(set_at.0).u32(*failures).u64(locked_until.0);
    }
}

impl Centre {
    /// Returns an agent's PIN.
    pub fn phone_pin(&self, agent: &AgentId) -> Option<&PhonePin> {
        self.features.phone_access.pins.by_key(agent.as_str())
    }

    pub(super) fn set_phone_pin(
        &mut self,
        sender: &PrincipalId,
        agent: AgentId,
        hash: Option<PasswordHash>,
    ) -> Outcome {
        let owner = self.find_pin_owner(sender, &agent)?;
        self.check_agent_active(&agent)?;
        let hash = hash.ok_or_else(|| missing("SetPin.hash"))?;
        self.discard_phone_pin(sender, &owner);
        let (set_at, locked_until) = (self.now(), LogTime(0));
        let pin = PhonePin { agent, hash, set_at, failures: 0, locked_until };
        self.features.phone_access.pins.insert(pin);
        Ok(Reply::Done)
    }

    pub(super) fn clear_phone_pin(&mut self, sender: &PrincipalId, agent: &AgentId) -> Outcome {
        let owner = self.find_pin_owner(sender, agent)?;
        self.discard_phone_pin(sender, &owner);
        Ok(Reply::Done)
    }

    /// Returns the principal of `agent`, checking that `sender` is that principal or an admin.
    fn find_pin_owner(
        &self,
        sender: &PrincipalId,
        agent: &AgentId,
    ) -> Result<PrincipalId, Rejection> {
        let owner = PrincipalId::new(agent.as_str())?;
        if *sender != owner && !self.has_any_role(sender, Roles::of(&[Role::Admin])) {
            let (principal, owner) = (sender.as_str().into(), owner.as_str().into());
            return Err(Rejection::NotYours { principal, owner });
        }
        self.find_agent(agent)?;
        Ok(owner)
    }

    /// Removes the PIN of `owner`, if there is one. An admin's change also ends a hot-desking
    /// session, which anyone who knew the PIN could hold.
    fn discard_phone_pin(&mut self, sender: &PrincipalId, owner: &PrincipalId) {
        self.features.phone_access.pins.remove_key(owner.as_str());
        self.events.push(Event::Identity { principal: owner.clone(), revoked: false });
        if sender != owner {
            self.end_hot_desking(owner);
        }
    }

    /// Removes the PIN of an account whose password or SSO binding an admin has reset, because the
    /// credential's previous holder could have set the PIN.
    pub(crate) fn reset_phone_pin(&mut self, owner: &PrincipalId) {
        if self.features.phone_access.pins.remove_key(owner.as_str()) {
            self.end_hot_desking(owner);
        }
    }

    fn end_hot_desking(&mut self, owner: &PrincipalId) {
        if let Some(slot) = self.agents.find(owner.as_str())
            && self.is_hot_desking(self.agents.get(slot))
        {
            self.end_session(slot);
        }
    }

    pub(super) fn record_pin_attempt(
        &mut self,
        agent: &AgentId,
        set_at: LogTime,
        is_correct: bool,
    ) -> Outcome {
        self.check_agent_active(agent)?;
        let slot = self.find_phone_pin(agent, set_at);
        let slot = slot.ok_or_else(|| unknown_object("PIN", agent.as_str()))?;
        let (now, pins) = (self.clocks.now, &mut self.features.phone_access.pins);
        if pins.get(slot).is_locked(now) {
            let max = u64::from(FAILURES_BEFORE_LOCK);
            return Err(Rejection::LimitReached { what: "incorrect PINs", max });
        }
        match is_correct {
            true => pins.get_mut(slot).failures = 0,
            false => pins.get_mut(slot).count_failure(now),
        }
        Ok(Reply::Done)
    }

    /// Counts an incorrect entry that was made on an island `at` that time.
    pub(super) fn merge_pin_failure(&mut self, agent: &AgentId, set_at: LogTime, at: LogTime) {
        if let Some(slot) = self.find_phone_pin(agent, set_at) {
            self.features.phone_access.pins.get_mut(slot).count_failure(at);
        }
    }

    fn find_phone_pin(&self, agent: &AgentId, set_at: LogTime) -> Option<Slot<PhonePin>> {
        let pins = &self.features.phone_access.pins;
        pins.find(agent.as_str()).filter(|slot| pins.get(*slot).set_at == set_at)
    }

    /// Returns the valid PINs for the safeguards, by agent, without hashes or locks.
    pub(crate) fn phone_pin_safeguards(&self) -> Vec<v1::PhonePin> {
        let pins = self.features.phone_access.pins.iter().map(|pin| v1::PhonePin {
            agent: pin.agent.as_str().into(),
            set_at_ms: pin.set_at.0,
            ..v1::PhonePin::default()
        });
        let mut pins: Vec<_> = pins.collect();
        pins.sort_by(|one, other| one.agent.cmp(&other.agent));
        pins
    }

    /// While restoring a backup, removes the PINs that were replaced or cleared by the time of the
    /// `safeguards`. Returns their owners.
    pub(crate) fn remove_replaced_phone_pins(
        &mut self,
        safeguards: &v1::Safeguards,
    ) -> Vec<PrincipalId> {
        let valid = safeguards.phone_pins.iter().map(|pin| (pin.agent.as_str(), pin.set_at_ms));
        let valid: BTreeSet<_> = valid.collect();
        let is_replaced = |pin: &PhonePin| {
            pin.set_at.0 <= safeguards.credentials_at_ms
                && !valid.contains(&(pin.agent.as_str(), pin.set_at.0))
        };
        let pins = &mut self.features.phone_access.pins;
        let replaced = pins.iter().filter(|pin| is_replaced(pin));
        let owners = replaced.filter_map(|pin| PrincipalId::new(pin.key()).ok()).collect();
        pins.remove_where(is_replaced);
        owners
    }
}
