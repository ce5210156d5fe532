//! Closing and reopening a queue with a feature code.

use alloc::format;

use crate::agent::Agent;
use crate::apply::{Outcome, unknown_object};
use crate::command::{ConfigCommand, Submission};
use crate::config::Phone;
use crate::ids::{PrincipalId, QueueId};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::Label;
use crate::{level, limits};

impl Centre {
    /// Closes or reopens `queue` as the owner of `phone`, whose roles and scope must permit it. The
    /// audit entry names the owner, with the phone and `connector` as the origin.
    pub(crate) fn set_queue_open(
        &mut self,
        connector: &PrincipalId,
        queue: QueueId,
        phone: &Phone,
        open: bool,
    ) -> Outcome {
        if !self.is_connector_of(connector, &phone.site) {
            let (principal, owner) = (connector.as_str().into(), phone.site.as_str().into());
            return Err(Rejection::NotYours { principal, owner });
        }
        let owner = self.phone_owner(phone)?;
        self.check_no_guest(phone, &owner)?;
        if self.queues.get(self.find_queue(&queue)?).closure.is_none() == open {
            return Ok(Reply::Done); // A retry.
        }
        let command = match open {
            true => ConfigCommand::ReopenQueue { queue, expected: None },
            false => {
                let until = self.clocks.now.plus(limits::DURATION_MAX);
                ConfigCommand::CloseQueue { queue, until, flush: false, expected: None }
            }
        };
        let way = Label::new(&format!("phone {} via {connector}", phone.name.as_str()))?;
        self.apply_admin_command(Submission {
            way: Some(way),
            ..Submission::new(owner, command.into())
        })
    }

    /// Rejects a phone at which an agent other than `owner` is logged in, who must not act with the
    /// owner's roles.
    fn check_no_guest(&self, phone: &Phone, owner: &PrincipalId) -> Result<(), Rejection> {
        let is_guest = |agent: &&Agent| {
            agent.session.is_some()
                && agent.effective_phone() == Some(phone)
                && agent.id().as_str() != owner.as_str()
        };
        match self.agents.iter().find(is_guest) {
            Some(guest) if self.supports_level(level::PHONE_ACCESS) => {
                let (principal, owner) = (guest.id().as_str().into(), owner.as_str().into());
                Err(Rejection::NotYours { principal, owner })
            }
            _ => Ok(()),
        }
    }

    /// Returns the principal of the only agent who has `phone` on the roster. Hot-desking is
    /// ignored, because a PIN grants only an agent's session, not the person's other roles.
    fn phone_owner(&self, phone: &Phone) -> Result<PrincipalId, Rejection> {
        let owns = |agent: &&Agent| match agent.phone.as_deref() {
            Some(own) => own == phone,
            None => {
                agent.id().as_str() == phone.name.as_str() && agent.config.home_site == phone.site
            }
        };
        let mut owners = self.agents.iter().filter(owns);
        match (owners.next(), owners.next()) {
            (Some(owner), None) => PrincipalId::new(owner.id().as_str()),
            _ => Err(unknown_object("agent", phone.name.as_str())),
        }
    }
}
