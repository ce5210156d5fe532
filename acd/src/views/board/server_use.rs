//! What depends on a site's servers, for the plan and the progress of a drain.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::Board;
use crate::agent::Agent;
use crate::channel::{Channel, Medium};
use crate::contact::Stage;
use crate::ids::{QueueId, SiteId};
use crate::level;
use crate::site::NodeRole;

/// The agents and contacts that a drain of a site's servers affects.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ServerUse<'a> {
    /// Connected sessions on the site's nodes.
    pub sessions: u32,
    /// Connected agents who take calls on a phone of the site's PBX, other than a softphone.
    pub desk_phones: u32,
    /// Offered or connecting contacts that a drain waits for. During an off-duty drain, this count
    /// and the next two include all contacts of the site's agents.
    pub offered: u32,
    /// Conversations that a drain waits for, including those on hold.
    pub talking: u32,
    /// Contacts in wrap-up that a drain waits for.
    pub wrapping_up: u32,
    /// Whether another site is in service and has a node that accepts sessions.
    pub has_other_host: bool,
    /// The queues in which only the agents of `desk_phones` take calls, sorted by id.
    pub queues_without_phones: Vec<&'a QueueId>,
}

impl Board {
    /// Returns what depends on the servers of site `id`, or `None` if the site does not exist or the
    /// feature level is below 7. Scans all agents and contacts. `has_pbx` is the result of
    /// [`Centre::has_pbx`](crate::Centre::has_pbx).
    pub fn server_use(&self, id: &SiteId, has_pbx: bool) -> Option<ServerUse<'_>> {
        let slot = self.sites.slots().find(|slot| self.site(*slot).id() == id);
        let slot = slot.filter(|_| self.rules >= level::WORK_SITES)?;
        let (site, mut usage) = (self.site(slot), ServerUse::default());
        for contact in self.contacts() {
            let covered = contact.engagements().filter(|with| {
                site.drain_covers(slot, contact, *with, self.agent(with.agent), self.rules)
            });
            let count = match contact.stage {
                Stage::Connected { .. } | Stage::Held { .. } => &mut usage.talking,
                Stage::WrapUp { .. } => &mut usage.wrapping_up,
                _ => &mut usage.offered,
            };
            *count += covered.count() as u32;
        }
        let desk_site = |agent: &Agent| match agent.effective_phone() {
            Some(phone) => (!phone.is_softphone()).then(|| phone.site.clone()),
            None => Some(self.works_at(agent).clone()).filter(|at| has_pbx || at != id),
        };
        let drained: Vec<_> = self.sites.iter().filter(|it| it.drain.is_some()).collect();
        let (mut here, mut elsewhere) = (BTreeSet::new(), BTreeSet::new());
        for agent in self.agents() {
            let Some(session) = agent.live_session() else { continue };
            usage.sessions += u32::from(session.host == slot);
            if !agent.takes_medium(Medium::Voice) || self.site(session.site).is_off_duty() {
                continue;
            }
            let queues = agent.queues().iter().map(|served| &served.queue);
            match desk_site(agent) {
                Some(at) if at == *id => {
                    usage.desk_phones += 1;
                    here.extend(queues);
                }
                Some(at) if drained.iter().any(|site| *site.id() == at) => {}
                _ => elsewhere.extend(queues),
            }
        }
        let voice_queues =
            self.queues.iter().filter(|queue| queue.config.channels.contains(Channel::Voice));
        let voice_queues = voice_queues.map(|queue| queue.id());
        usage.queues_without_phones =
            voice_queues.filter(|id| here.contains(id) && !elsewhere.contains(id)).collect();
        usage.queues_without_phones.sort();
        usage.has_other_host = self.nodes.values().any(|node| {
            node.site != slot
                && node.role != NodeRole::Witness
                && !node.leaving
                && self.site(node.site).state.takes_offers()
        });
        Some(usage)
    }
}
