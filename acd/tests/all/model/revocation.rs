//! The end of a revoked agent's session and conversations.

use acd::event::AgentEvent;
use acd::ids::{AgentId, PrincipalId};
use acd::{level, limits};

use super::Model;

impl Model {
    pub fn is_agent_revoked(&self, id: &AgentId) -> bool {
        let principal = PrincipalId::new(id.as_str()).expect("an agent's id names a principal");
        self.feature_level >= level::PHONE_ACCESS && self.is_revoked(&principal)
    }

    pub fn log_out_if_revoked(&mut self, principal: &PrincipalId) {
        let Ok(id) = AgentId::new(principal.as_str()) else { return };
        if !self.agents.contains_key(&id) || !self.is_agent_revoked(&id) {
            return;
        }
        if self.agents[&id].session.is_some() {
            self.lose_work(&id, false);
            self.go_offline(&id, AgentEvent::LoggedOut);
        }
        for work in self.work_of(&id) {
            // A transfer closes the contact's consultations.
            if !self.work_of(&id).contains(&work) {
                continue;
            }
            let contact = self.c(&work);
            let is_unreachable =
                contact.channel.needs_bridging() && self.is_ingress_lost(&contact.ingress);
            if !contact.is_talking() || is_unreachable {
                continue;
            }
            if contact.consult_of.is_some() {
                self.end_conversation(&work).expect("a conversation");
            } else if contact.transfers < limits::TRANSFERS_PER_CONTACT_MAX {
                self.take_from_agent(&work);
            }
        }
    }

    pub fn log_out_revoked_agents(&mut self) {
        let mut names: Vec<_> = self.subjects.iter().map(|subject| subject.id.clone()).collect();
        names.sort();
        for name in &names {
            self.log_out_if_revoked(name);
        }
    }
}
