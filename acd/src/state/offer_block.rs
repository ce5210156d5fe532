//! Why a logged-in agent gets no offers, or only some, whatever their presence and workload.

use crate::agent::Agent;
use crate::channel::{Media, Medium};
use crate::event::SiteState;
use crate::ids::SiteId;
use crate::site::Site;
use crate::table::Slot;

/// A condition that keeps offers from a logged-in agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OfferBlock<'a> {
    /// The condition.
    pub cause: BlockCause,
    /// The site that the condition concerns, if any.
    pub site: Option<&'a SiteId>,
    /// Whether the agent gets no offers at all.
    pub is_total: bool,
}

/// The causes of an [`OfferBlock`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BlockCause {
    /// A drain has taken the agents of the agent's site off duty.
    OffDuty,
    /// The session is on the servers of a drained site.
    Maintenance,
    /// The session is on the servers of an unreachable site. If relayed, it gets that site's
    /// contacts.
    SiteDown,
    /// The session is on the servers of a returning site, and gets only that site's contacts.
    SiteReturning,
    /// The agent serves no queue.
    NoQueues,
    /// The agent's capacity allows no medium that the session can take.
    NoCapacity,
    /// Missed offers have closed all of the agent's media.
    MissedOffers,
    /// The agent gets no calls, because their phone is on the PBX of a drained site.
    PhoneDrained,
    /// The agent gets no calls, because no page has connected their softphone.
    NoSoftphone,
}

impl BlockCause {
    /// Returns the cause's name in the API.
    pub fn word(self) -> &'static str {
        match self {
            Self::OffDuty => "off-duty",
            Self::Maintenance => "maintenance",
            Self::SiteDown => "site-down",
            Self::SiteReturning => "site-returning",
            Self::NoQueues => "no-queues",
            Self::NoCapacity => "no-capacity",
            Self::MissedOffers => "missed-offers",
            Self::PhoneDrained => "phone-drained",
            Self::NoSoftphone => "no-softphone",
        }
    }
}

impl Agent {
    /// Returns the condition that keeps most offers from the agent, or `None` if there is none or
    /// the agent is not connected. `node_site` is the site of the session's node.
    pub(crate) fn offer_block<'a>(
        &'a self,
        site: impl Fn(Slot<Site>) -> &'a Site,
        node_site: Option<Slot<Site>>,
        level: u32,
    ) -> Option<OfferBlock<'a>> {
        let session = self.live_session()?;
        let (own, host) = (site(session.site), site(session.host));
        if own.is_off_duty() {
            let site = Some(own.id());
            return Some(OfferBlock { cause: BlockCause::OffDuty, site, is_total: true });
        }
        let cause = match host.state {
            SiteState::Active => None,
            _ if host.drain.is_some() => Some(BlockCause::Maintenance),
            SiteState::Returning { .. } if !host.silent => Some(BlockCause::SiteReturning),
            _ => Some(BlockCause::SiteDown),
        };
        let is_relayed = || node_site.is_some_and(|site| site != session.host);
        let is_total = !host.serves_session(is_relayed, level);
        let of_host = cause.map(|cause| OfferBlock { cause, site: Some(host.id()), is_total });
        let blocks = || [of_host, self.own_block(own.id())].into_iter().flatten();
        blocks().find(|block| block.is_total).or_else(|| blocks().next())
    }

    /// Returns the block that follows from the agent's own settings and phone at `work_site`.
    fn own_block<'a>(&'a self, work_site: &'a SiteId) -> Option<OfferBlock<'a>> {
        let total = |cause| Some(OfferBlock { cause, site: None, is_total: true });
        let taken = self.media_when_ready();
        let open = Media(taken.0 & !self.closed_media.0);
        if self.queues().is_empty() {
            return total(BlockCause::NoQueues);
        } else if taken.is_empty() {
            return total(BlockCause::NoCapacity);
        } else if open.is_empty() {
            return total(BlockCause::MissedOffers);
        } else if !open.contains(Medium::Voice) || !self.lacks_working_phone() {
            return None;
        }
        let (cause, site) = match self.is_softphone_missing() {
            true => (BlockCause::NoSoftphone, None),
            false => (
                BlockCause::PhoneDrained,
                Some(self.effective_phone().map_or(work_site, |it| &it.site)),
            ),
        };
        Some(OfferBlock { cause, site, is_total: open.without(Medium::Voice).is_empty() })
    }
}
