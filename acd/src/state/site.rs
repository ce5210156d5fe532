//! Site state: configuration, service state, drain and counters.

use alloc::vec::Vec;

use crate::channel::Channel;
use crate::collections::digest::Digest;
use crate::config::{ReturnMode, SiteConfig, SiteOptions, WholeSite};
use crate::event::SiteState;
use crate::ids::{NodeId, Revision, Seq, SiteId};
use crate::level;
use crate::metrics::{Block, QueueCounters};
use crate::table::{Entity, KeyHashes, Slot};
use crate::text::Address;
use crate::time::LogTime;
pub use crate::values::node_role::NodeRole;

/// A site drain that is in progress, or that has finished but still keeps the site out of service
/// (cordoned).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Drain {
    /// Time at which offers still pending with the drained site's agents are withdrawn.
    pub deadline: LogTime,
    /// Time at which the drained site automatically returns to service, if it is healthy.
    pub expiry: LogTime,
    /// Whether calls and chats waiting at the drained site become callbacks at the drain's
    /// deadline.
    pub callback: bool,
    /// Whether conversations still in progress at the drained site are terminated at the drain's
    /// deadline.
    pub force: bool,
    /// Whether the drain's deadline has been processed. For a lost site, this happens when the site
    /// returns.
    pub deadline_passed: bool,
    /// Whether the drain's expiry time has passed while the site was too unhealthy to return to
    /// service, and an alarm has been raised.
    pub expired: bool,
    /// Whether the site's agents are off duty. Otherwise, they work through other sites' servers.
    pub off_duty: bool,
    /// Whether the work that the drain waited for has ended. Never set below feature level 7.
    pub finished: bool,
    /// Whether the site had a connector when the drain began, so that its agents without a configured
    /// phone use its PBX. Never set below feature level 7.
    pub has_pbx: bool,
}

impl Drain {
    /// Returns whether the drain's deadline has been reached at `now` and is still to be processed.
    /// Always `false` if the drain expires before its deadline.
    pub(crate) fn is_at_deadline(&self, now: LogTime) -> bool {
        !self.deadline_passed && self.deadline <= now && self.deadline <= self.expiry
    }
}

/// The state of the rescue of a lost site's callers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rescue {
    /// The time until which the site's callers are kept for a rescue.
    pub until: LogTime,
    /// The time at which the site's interrupted calls become rescue callbacks, if scheduled.
    pub due: Option<LogTime>,
    /// Whether the rescue has started, so that it also covers calls that are interrupted later.
    pub started: bool,
}

/// A failed voice link: a site whose agents' phones could not be reached from the site that holds
/// this entry, and when to try again.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "UnreachableSite")]
pub struct CutOff {
    /// The site whose phones were unreachable.
    pub site: SiteId,
    /// Time at which calls to the unreachable site's phones are retried.
    pub until: LogTime,
}

/// A site: its configuration, state and counters.
#[derive(Clone, Debug)]
pub struct Site {
    /// The site's configuration.
    pub config: SiteConfig,
    /// Sequence number assigned at creation; defines the order of sites.
    pub seq: Seq,
    /// Revision of the configuration and of operator actions on the site.
    pub revision: Revision,
    /// The site's service state, such as active, draining or lost.
    pub state: SiteState,
    /// Whether the leader has lost contact with the site, independent of `state`. The site cannot
    /// be in service until it responds again.
    pub silent: bool,
    /// The drain that is in progress or still keeps the site out of service, if any.
    pub drain: Option<Drain>,
    /// Sites whose phones are unreachable from this site, ordered by id. Their agents are not
    /// offered this site's callers.
    pub cut_off: Vec<CutOff>,
    /// Set when an operator declares the site lost: the time after which calls placed by its
    /// connectors are assumed to have ended, if those connectors are still down.
    pub calls_over: Option<LogTime>,
    /// While the site is lost and may be in island mode, the time until which the cluster keeps the
    /// queue positions of the site's callers. For a draining site, this holds the time of the drain
    /// command instead, because the site may not have received that command.
    pub island_until: Option<LogTime>,
    /// The state of the rescue of the site's interrupted calls. `None` if an operator declared the
    /// site lost without a rescue.
    pub rescue: Option<Rescue>,
    /// Counters of contacts answered by the site's agents, or ended unanswered with their media at
    /// the site.
    pub metrics: Block<QueueCounters>,
    /// The site's optional settings: its island mode timeout and numbering plan.
    pub options: SiteOptions,

    /// Number of contacts and offers held by agents at this site. Derived from the contacts, so
    /// neither hashed nor stored.
    pub(crate) engaged: u32,
}

impl Site {
    /// Creates a site that is in service.
    pub(crate) fn new(config: SiteConfig, seq: Seq) -> Self {
        Self {
            config,
            seq,
            revision: Revision(1),
            state: SiteState::Active,
            silent: false,
            drain: None,
            cut_off: Vec::new(),
            calls_over: None,
            island_until: None,
            rescue: None,
            metrics: Block::default(),
            options: SiteOptions::default(),
            engaged: 0,
        }
    }

    /// Returns the site's complete configuration.
    pub(crate) fn whole(&self) -> WholeSite {
        WholeSite { config: self.config.clone(), options: self.options.clone() }
    }

    /// Returns the site's id.
    pub fn id(&self) -> &SiteId {
        &self.config.id
    }

    /// Returns the number of contacts and offers held by agents at this site.
    pub fn engaged(&self) -> u32 {
        self.engaged
    }

    /// Returns whether the site was shut down as planned: it has a drain, which waits for no
    /// contact. Unlike an unplanned loss, this is not an emergency.
    #[doc(alias = "is_shut_down")]
    pub fn is_off_as_planned(&self) -> bool {
        self.state == SiteState::Lost
            && self.drain.is_some_and(|it| it.finished || self.engaged == 0)
    }

    /// Returns whether a drain has taken the site's agents off duty.
    pub fn is_off_duty(&self) -> bool {
        self.drain.is_some_and(|drain| drain.off_duty)
    }

    /// Returns whether the site may be serving its own callers in island mode. This holds while the
    /// site is unreachable, up to `island_until`. Once the site has reconnected, it holds until the
    /// site is back in service, however long that takes.
    pub fn may_be_island(&self, now: LogTime) -> bool {
        let is_held = matches!(self.state, SiteState::Returning { .. });
        self.island_until.is_some_and(|until| is_held || now < until)
    }

    /// Returns whether, at feature level `level`, the site's agents may be offered only contacts
    /// from the same site. This applies while the site is returning to service, or is lost but can
    /// be relayed through another node.
    pub(crate) fn is_local_only(&self, level: u32) -> bool {
        matches!(self.state, SiteState::Returning { .. }) && level >= level::RELAYS
            || self.can_be_relayed(level)
    }

    /// Returns whether, at feature level `level`, a node at another site may host this site's agent
    /// sessions and ingress streams. This requires that the site is lost and has no drain.
    pub(crate) fn can_be_relayed(&self, level: u32) -> bool {
        self.state == SiteState::Lost && self.drain.is_none() && level >= level::RELAYS
    }

    /// Returns whether, at feature level `level`, a session on the site's servers can receive offers,
    /// at least of the site's own contacts. At a lost site, this requires a session relayed by
    /// another site's node, since the lost site's own nodes lag behind the log.
    pub(crate) fn serves_session(&self, is_relayed: impl FnOnce() -> bool, level: u32) -> bool {
        self.state.takes_offers()
            || self.is_local_only(level)
                && !self.silent
                && (self.state != SiteState::Lost || is_relayed())
    }

    /// Returns whether, at feature level `level`, the site's agents count as on duty. They still do
    /// while the site is only suspect, that is, has just stopped responding.
    pub(crate) fn is_staffed(&self, level: u32) -> bool {
        !self.state.is_out() || self.is_local_only(level)
    }

    /// Returns the failed voice links that affect this site's contacts on `channel`.
    pub(crate) fn failed_links(&self, channel: Channel, level: u32) -> &[CutOff] {
        if channel.needs_bridging() || level < level::CALLER_CONTINUITY {
            &self.cut_off
        } else {
            &[]
        }
    }

    /// Returns the sites that this site's contacts on `channel` cannot reach, ordered by id.
    pub(crate) fn unreachable_sites(&self, channel: Channel, level: u32) -> Vec<SiteId> {
        self.failed_links(channel, level).iter().map(|link| link.site.clone()).collect()
    }

    /// Returns the site's next deadline: its return to service, its drain's deadline or expiry, a
    /// retry of an unreachable site, a rescue, or the time at which its connectors' calls are
    /// assumed to have ended.
    pub(crate) fn next_deadline(&self) -> Option<LogTime> {
        let returns = match self.state {
            SiteState::Returning { until } => until,
            _ => None,
        };
        let is_lost = self.state == SiteState::Lost;
        let drain = self.drain.filter(|d| !d.expired).map(|d| {
            if is_lost || d.deadline_passed { d.expiry } else { d.deadline.min(d.expiry) }
        });
        let link = self.cut_off.iter().map(|link| link.until).min();
        let rescue = self.rescue.and_then(|rescue| rescue.due);
        [returns, drain, link, rescue, self.calls_over].into_iter().flatten().min()
    }
}

impl Entity for Site {
    type Names<'a> = ();
    const KIND: u8 = 4;
    /// Maximum number of modified sites whose update of the state hash may be deferred. It exceeds
    /// the maximum number of sites, so rehashing is always deferred; otherwise every contact would
    /// cause its site to be rehashed several times.
    const UNHASHED_MAX: usize = 512;

    fn key(&self) -> &str {
        self.config.id.as_str()
    }

    fn digest(&self, (): (), out: &mut Digest) {
        let Self {
            config,
            seq,
            revision,
            state,
            silent,
            drain,
            cut_off: link,
            calls_over,
            island_until,
            rescue,
            metrics,
            options,
            engaged: _,
        } = self;
        let SiteConfig { id, name, return_mode, leader_priority } = config;
        out.str(id.as_str()).str(name.as_str()).u8(*leader_priority);
        match return_mode {
            ReturnMode::After(ms) => out.u8(0).u64(ms.0),
            ReturnMode::ByHand => out.u8(1),
        };
        out.u64(seq.0).u64(revision.0).str(state.word()).u8(u8::from(*silent));
        if let SiteState::Returning { until } = state {
            out.option(*until, |out, t| {
                out.u64(t.0);
            });
        }
        out.option(*drain, |out, d| {
            let Drain {
                deadline,
                expiry,
                callback,
                force,
                deadline_passed,
                expired,
                off_duty,
                finished,
                has_pbx,
            } = d;
            out.u64(deadline.0).u64(expiry.0);
            for flag in [callback, force, deadline_passed, expired] {
                out.u8(u8::from(flag));
            }
            if off_duty || finished || has_pbx {
                out.str("drain")
                    .u8(u8::from(off_duty))
                    .u8(u8::from(finished))
                    .u8(u8::from(has_pbx));
            }
        });
        metrics.digest(out);
        // These fields are hashed last and omitted when unset, so that hashes stay compatible with
        // releases that lack them.
        for CutOff { site, until } in link {
            out.str(site.as_str()).u64(until.0);
        }
        if let Some(at) = calls_over {
            out.u64(at.0);
        }
        if let Some(options) = options.to_bytes() {
            out.bytes(&options);
        }
        if let Some(until) = island_until {
            out.str("island").u64(until.0);
        }
        if let Some(Rescue { until, due, started }) = rescue {
            out.str("rescue").u64(until.0).u8(u8::from(*started)).option(*due, |out, t| {
                out.u64(t.0);
            });
        }
    }
}

/// The address and disk incarnation of a node that joined the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeHome {
    /// The `host:port` at which peers reach the node.
    pub address: Address,
    /// Random id of the node's disk, regenerated whenever the disk is initialised.
    pub incarnation: u128,
    /// Time at which the node joined.
    pub joined: LogTime,
}

/// A node: one process at a site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Node {
    /// The node's id, which is never reused.
    pub id: NodeId,
    /// Table slot of the site at which the node runs.
    pub site: Slot<Site>,
    /// The node's intended Raft role: voter, learner or witness. The actual membership converges on
    /// it.
    pub role: NodeRole,
    /// Whether the node is being retired: it accepts no new clients, loses its vote and is then
    /// removed.
    pub leaving: bool,
    /// The peer address and disk id with which the node joined, or `None` for the node that
    /// bootstrapped the cluster.
    pub home: Option<NodeHome>,
    /// The node's new peer address, if an operator has changed it.
    pub moved_to: Option<Address>,
}

impl Node {
    /// Returns the intended peer address as `host:port`. `None` means the bootstrap address, which
    /// is stored only in the Raft membership.
    pub fn address(&self) -> Option<&Address> {
        self.moved_to.as_ref().or(self.home.as_ref().map(|home| &home.address))
    }

    /// Adds the node to the state hash.
    pub(crate) fn digest(&self, sites: &dyn KeyHashes<Site>, out: &mut Digest) {
        let Self { id, site, role, leaving, home, moved_to } = self;
        out.u64(id.0).u64(sites.key_hash(*site)).u8(*role as u8).u8(u8::from(*leaving));
        out.option(home.as_ref(), |out, home| {
            let NodeHome { address, incarnation, joined } = home;
            out.str(address.as_str()).u128(*incarnation).u64(joined.0);
        });
        // Omitted when unset, so that hashes stay compatible with releases that lack this field.
        if let Some(address) = moved_to {
            out.str(address.as_str());
        }
    }
}
