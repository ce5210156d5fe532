//! The outbound gate, which every command passes before it can cause a call.
//!
//! [`Centre::outbound_call`] is the only list of those commands. The receiving node uses it to
//! attach a [`Screening`], and the state machine to apply the rules.
//!
//! Timers also turn calls into callbacks, without a command. The leader looks
//! rescues up in the do-not-call list, and connectors apply
//! [`ClassifiedNumber::check`] to every callback. An IVR flow's transfer needs no command either, so
//! its connector requests the decision of [`Centre::check_screened_call`] from a node.

use alloc::string::String;

use crate::apply::contacts::numbers::DIALLED_ATTRIBUTE;
use crate::channel::Channel;
use crate::command::{
    AgentCommand, CallPurpose, ClassifiedNumber, Command, ContactCommand, DrillCommand, NumberKind,
    OutboundCall, Screening, TransferTarget, WorkCommand,
};
use crate::config::{AllowedPrefixes, PhoneNumber};
use crate::features::campaigns::CampaignCommand;
use crate::features::prompts::PromptCommand;
use crate::ids::{ContactId, PrincipalId, SiteId};
use crate::level;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::text::Attributes;

/// Returns the number that is dialled to reach the customer of a contact with these properties.
pub(crate) fn number_to_dial(channel: Channel, attributes: &Attributes) -> Option<String> {
    match channel {
        Channel::Outgoing => attributes.value(DIALLED_ATTRIBUTE),
        _ => attributes.value("callback").or_else(|| attributes.value("from")),
    }
}

impl Centre {
    /// Returns the call that `command` from `sender` may cause. A retry causes none, so that it
    /// gets the original reply.
    pub fn outbound_call(&self, sender: &PrincipalId, command: &Command) -> Option<OutboundCall> {
        use CallPurpose::{Marketing, Requested, Service, Staff};
        let slot = |site: &SiteId| self.sites.find(site.as_str());
        let is_new = |id: &ContactId| self.contact(id).is_none() && self.closed.find(id).is_none();
        let text = |number: &PhoneNumber| String::from(number.as_str());
        // A node that has not applied a contact yet reads its numbers with the centre's plan.
        let site_of = |id: &ContactId| match self.contact(id) {
            Some(contact) => Some(Some(contact.site)),
            None => is_new(id).then_some(None),
        };
        let (purpose, site, written) = match command {
            Command::Agent(AgentCommand::Call { agent, contact, number, .. })
                if is_new(contact) =>
            {
                let agent = self.agents.by_key(agent.as_str())?;
                let works_at = agent.session.map(|session| session.site);
                let site = agent.effective_phone().map_or(works_at, |phone| slot(&phone.site));
                (Service, site, text(number))
            }
            Command::Work(WorkCommand::Transfer {
                contact,
                to: TransferTarget::Number(number),
                ..
            }) => {
                let details = self.contact(contact).and_then(|it| it.details.as_ref());
                if details.is_some_and(|details| details.passed_out) {
                    return None;
                }
                (Service, site_of(contact)?, text(number))
            }
            Command::Work(WorkCommand::Consult {
                contact,
                consult,
                to: TransferTarget::Number(number),
                ..
            }) if is_new(consult) => (Service, site_of(contact)?, text(number)),
            Command::Work(WorkCommand::CallBackAt { contact, callback, number, .. })
                if is_new(callback) =>
            {
                let known = self.contact(contact);
                let own = || known.and_then(|it| number_to_dial(it.channel, &it.attributes));
                (Service, site_of(contact)?, number.as_ref().map(text).or_else(own)?)
            }
            Command::Campaign(CampaignCommand::Dial { order, .. }) => {
                (Marketing, None, text(&order.number))
            }
            Command::Campaign(CampaignCommand::RequestCallback { contact, number, .. })
                if is_new(contact) =>
            {
                (Service, None, text(number))
            }
            Command::Contact(ContactCommand::Enqueue(new))
                if new.channel == Channel::Callback && is_new(&new.contact) =>
            {
                // A connector enqueues a callback only at the request of the caller.
                let purpose = self.site_of_connector(sender).map_or(Service, |_| Requested);
                let own_site = || self.principals.by_key(sender.as_str())?.site.as_ref();
                let site = new.site.as_ref().or_else(own_site).and_then(slot);
                (purpose, site, number_to_dial(new.channel, &new.attributes)?)
            }
            Command::Contact(ContactCommand::RequestCallback { contact, .. }) => {
                let contact = self.contact(contact).filter(|it| it.channel != Channel::Callback)?;
                let number = number_to_dial(contact.channel, &contact.attributes)?;
                (Requested, Some(contact.site), number)
            }
            Command::Contact(ContactCommand::HangUp { contact }) => {
                let contact = self.contact(contact)?;
                if !self.queues.get(contact.queue).options.call_back_abandoned {
                    return None;
                }
                (Service, Some(contact.site), contact.attributes.value("from")?)
            }
            Command::Agent(AgentCommand::UsePhone { phone: Some(phone), .. })
            | Command::Contact(
                ContactCommand::Overhear { phone, .. } | ContactCommand::PlayRecording { phone, .. },
            )
            | Command::Prompt(PromptCommand::StartCall { phone, .. })
                // Any other phone is an endpoint of the PBX.
                if phone.name.as_str().starts_with('+') =>
            {
                (Staff, slot(&phone.site), phone.name.as_str().into())
            }
            Command::Drill(DrillCommand::Start { plan, .. }) => {
                (Staff, None, text(plan.test_call.as_ref()?.number.as_ref()?))
            }
            _ => return None,
        };
        Some(OutboundCall { purpose, written, plan: self.number_plan_at(site).cloned() })
    }

    /// Returns the call with which an IVR flow at `site` transfers its caller to `number`.
    pub fn flow_transfer_call(&self, site: &str, number: &str) -> OutboundCall {
        let plan = self.number_plan_at(self.sites.find(site)).cloned();
        OutboundCall { purpose: CallPurpose::Service, written: number.into(), plan }
    }

    /// Returns the exceptions to the gate's rules for numbers.
    pub fn allowed_prefixes(&self) -> &AllowedPrefixes {
        &self.settings_options.allowed_prefixes
    }

    /// Returns the current command's number, if the gate applies to the command.
    pub(crate) fn gated_number(&self) -> Option<&ClassifiedNumber> {
        let number = self.entry.screening.as_ref()?.dialled.as_ref();
        number.filter(|_| self.supports_level(level::OUTBOUND_GATE))
    }

    /// Rejects `command` if the gate forbids its call.
    pub(crate) fn check_outbound_command(
        &self,
        sender: &PrincipalId,
        command: &Command,
    ) -> Result<(), Rejection> {
        // A hang-up is a fact. Only its callback can be forbidden.
        let is_hang_up = matches!(command, Command::Contact(ContactCommand::HangUp { .. }));
        if self.gated_number().is_none() || is_hang_up {
            return Ok(());
        }
        self.outbound_call(sender, command)
            .map_or(Ok(()), |it| self.check_outbound_call(it.purpose))
    }

    /// Rejects a call to the current command's number, unless `purpose` permits it.
    pub(crate) fn check_outbound_call(&self, purpose: CallPurpose) -> Result<(), Rejection> {
        self.entry.screening.as_ref().map_or(Ok(()), |it| self.check_screened_call(purpose, it))
    }

    /// Decides whether the number in `screening` may be called for `purpose`.
    ///
    /// # Errors
    ///
    /// Fails if the rules for numbers or the do-not-call list forbid the call, or if the lookup in
    /// the list's assets is not current.
    pub fn check_screened_call(
        &self,
        purpose: CallPurpose,
        screening: &Screening,
    ) -> Result<(), Rejection> {
        let has_gate = self.supports_level(level::OUTBOUND_GATE);
        let Some(dialled) = screening.dialled.as_ref().filter(|_| has_gate) else { return Ok(()) };
        let number = dialled.number.as_str();
        let mut verdict = dialled.check(purpose, self.allowed_prefixes());
        // An emergency call must not wait for the list's assets.
        if verdict.is_ok() && purpose.is_screened() && dialled.kind != NumberKind::Short {
            verdict = self.screen_call(number, purpose, Some(screening));
        }
        // Only a call that would be rejected pays for the scan of the roster.
        match verdict {
            Err(_) if purpose != CallPurpose::Marketing && self.is_roster_phone(number) => Ok(()),
            verdict => verdict,
        }
    }

    fn is_roster_phone(&self, number: &str) -> bool {
        let mut phones = self.agents.iter().filter_map(|agent| agent.phone.as_deref());
        phones.any(|phone| phone.name.as_str() == number)
    }
}
