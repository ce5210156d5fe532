//! A site: a city, with its nodes.

use alloc::vec::Vec;

use crate::config::{ReturnMode, SiteConfig, SiteOptions, WholeSite};
use crate::digest::Digest;
use crate::event::SiteState;
use crate::ids::{NodeId, Revision, Seq, SiteId};
use crate::metrics::{Block, QueueCounters};
use crate::table::{Entity, KeyHashes, Slot};
use crate::text::Address;
use crate::time::LogTime;

/// A drain that goes on, or whose cordon still stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Drain {
    /// Time at which offers there are taken back.
    pub deadline: LogTime,
    /// Time at which the cordon is lifted by itself, if the site is well.
    pub expiry: LogTime,
    /// At the deadline: calls and chats that wait at this site are called back instead.
    pub callback: bool,
    /// At the deadline: conversations are cut.
    pub force: bool,
    /// The deadline has passed, and was acted upon. A lost site has its deadline when it is back.
    pub deadline_passed: bool,
    /// The expiry has passed while the site was not well; people know.
    pub expired: bool,
}

impl Drain {
    /// Whether it is time for what happens at the deadline. An expiry that comes first takes it
    /// away.
    pub(crate) fn is_at_deadline(&self, now: LogTime) -> bool {
        !self.deadline_passed && self.deadline <= now && self.deadline <= self.expiry
    }
}

/// A site whose phones could not be reached from another one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CutOff {
    /// The site of the phones.
    pub site: SiteId,
    /// Time at which it is tried again.
    pub until: LogTime,
}

/// A site: its configuration, state and counters.
#[derive(Clone, Debug)]
pub struct Site {
    /// The configuration.
    pub config: SiteConfig,
    /// Number drawn when the site was created; it orders sites.
    pub seq: Seq,
    /// Revision of configuration and of what operators did to it.
    pub revision: Revision,
    /// Whether it is in service.
    pub state: SiteState,
    /// The leader has not heard of it for a moment, whatever state it is in: it is not in service
    /// before it is heard of again.
    pub silent: bool,
    /// The drain that goes on, or whose cordon still stands.
    pub drain: Option<Drain>,
    /// Sites whose phones cannot be reached from here, by site: their agents get no callers from here.
    pub cut_off: Vec<CutOff>,
    /// An operator has declared it lost: time at which nobody talks any more with the customers whom its connectors were
    /// calling, if those are gone by then.
    pub calls_over: Option<LogTime>,
    /// It is lost, and may serve its own callers: until when the cluster keeps their places. If it is being drained, the time of
    /// that: it may not have heard of it.
    pub island_until: Option<LogTime>,
    /// Counters of contacts answered by its agents, or ended unanswered with their media there.
    pub metrics: Block<QueueCounters>,
    /// The latest fields.
    pub options: SiteOptions,

    /// Contacts and offers that agents working there have. Follows from the contacts: neither
    /// hashed nor stored.
    pub(crate) engaged: u32,
}

impl Site {
    /// A new site, in service.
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
            metrics: Block::default(),
            options: SiteOptions::default(),
            engaged: 0,
        }
    }

    /// All that is configured of it.
    pub(crate) fn whole(&self) -> WholeSite {
        WholeSite { config: self.config.clone(), options: self.options.clone() }
    }

    /// The site's id, from its configuration.
    pub fn id(&self) -> &SiteId {
        &self.config.id
    }

    /// Contacts and offers that agents working there have.
    pub fn engaged(&self) -> u32 {
        self.engaged
    }

    /// Whether its nodes were switched off as planned: it had been drained, and nobody there has a contact. That is no
    /// emergency, as the loss of a city is.
    pub fn is_off_as_planned(&self) -> bool {
        self.state == SiteState::Lost && self.drain.is_some() && self.engaged == 0
    }

    /// Whether it may serve its own callers: while nobody hears of it, and until it is in service again, however long an operator
    /// takes for that.
    pub fn may_be_island(&self, now: LogTime) -> bool {
        let is_held = matches!(self.state, SiteState::Returning { .. });
        self.island_until.is_some_and(|until| is_held || now < until)
    }

    /// Whether the site's agents are restricted to the site's own contacts at this feature level.
    pub(crate) fn is_local_only(&self, level: u32) -> bool {
        matches!(self.state, SiteState::Returning { .. }) && level >= crate::rules::LEVEL_5
    }

    /// Whether the site's agents can get offers at this feature level, if only of the site's own contacts.
    pub(crate) fn takes_offers(&self, level: u32) -> bool {
        self.state.takes_offers() || (self.is_local_only(level) && !self.silent)
    }

    /// Whether the site's agents count as on duty at this feature level. A suspect site's agents do.
    pub(crate) fn is_staffed(&self, level: u32) -> bool {
        !self.state.is_out() || self.is_local_only(level)
    }

    /// Whether its agents may work without the cluster, or have done so: also if an operator has given up its calls.
    pub(crate) fn may_have_served(&self, now: LogTime) -> bool {
        let is_lost = self.state == SiteState::Lost && self.options.island.is_some();
        is_lost || self.may_be_island(now)
    }

    /// Sites whose phones cannot be reached from here, in the order of their ids.
    pub(crate) fn cut_off_sites(&self) -> Vec<SiteId> {
        self.cut_off.iter().map(|cut_off| cut_off.site.clone()).collect()
    }

    /// The next time at which something of it is due: its return, the deadline and expiry of its drain, another attempt to
    /// reach a site, or the end of its calls.
    pub(crate) fn review(&self) -> Option<LogTime> {
        let returns = match self.state {
            SiteState::Returning { until } => until,
            _ => None,
        };
        let is_lost = self.state == SiteState::Lost;
        let drain = self.drain.filter(|d| !d.expired).map(|d| {
            if is_lost || d.deadline_passed { d.expiry } else { d.deadline.min(d.expiry) }
        });
        let cut_off = self.cut_off.iter().map(|cut_off| cut_off.until).min();
        [returns, drain, cut_off, self.calls_over].into_iter().flatten().min()
    }
}

impl Entity for Site {
    type Names<'a> = ();
    const KIND: u8 = 4;
    /// Each contact changes its site several times. There are not as many as this.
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
            cut_off,
            calls_over,
            island_until,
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
            let Drain { deadline, expiry, callback, force, deadline_passed, expired } = d;
            out.u64(deadline.0).u64(expiry.0);
            for flag in [callback, force, deadline_passed, expired] {
                out.u8(u8::from(flag));
            }
        });
        metrics.digest(out);
        // Last of all, and nothing where there is none: as before there was such a thing.
        for CutOff { site, until } in cut_off {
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
    }
}

/// Role that a node is meant to have. Its part in Raft's membership follows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum NodeRole {
    /// Keeps everything and decides with the others.
    Voter = 0,
    /// Keeps everything and decides nothing.
    Learner = 1,
    /// Decides with the others and takes nobody in: no sessions, no streams of front ends.
    Witness = 2,
}

impl NodeRole {
    /// All of them, in order.
    pub const ALL: [Self; 3] = [Self::Voter, Self::Learner, Self::Witness];

    /// The word for it.
    pub fn word(self) -> &'static str {
        match self {
            Self::Voter => "voter",
            Self::Learner => "learner",
            Self::Witness => "witness",
        }
    }

    /// Whether it is meant to vote.
    pub fn votes(self) -> bool {
        self != Self::Learner
    }
}

/// Address and disk of a node that joined.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeHome {
    /// `host:port` at which other nodes reach it.
    pub address: Address,
    /// Random number of its disk, new each time the disk is set up.
    pub incarnation: u128,
    /// Time at which it joined.
    pub joined: LogTime,
}

/// A node: one process at a site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Node {
    /// Its number, never given twice.
    pub id: NodeId,
    /// The site it is at.
    pub site: Slot<Site>,
    /// Role it is meant to have.
    pub role: NodeRole,
    /// It is being retired: it takes nobody in, loses its vote, and is removed then.
    pub leaving: bool,
    /// Address and disk; none: it founded the cluster.
    pub home: Option<NodeHome>,
    /// The address that an operator has given it since.
    pub moved_to: Option<Address>,
}

impl Node {
    /// `host:port` at which other nodes are meant to reach it; none: where it was founded, which only Raft's membership knows.
    pub fn address(&self) -> Option<&Address> {
        self.moved_to.as_ref().or(self.home.as_ref().map(|home| &home.address))
    }

    /// Its part of the state hash.
    pub(crate) fn digest(&self, sites: &dyn KeyHashes<Site>, out: &mut Digest) {
        let Self { id, site, role, leaving, home, moved_to } = self;
        out.u64(id.0).u64(sites.key_hash(*site)).u8(*role as u8).u8(u8::from(*leaving));
        out.option(home.as_ref(), |out, home| {
            let NodeHome { address, incarnation, joined } = home;
            out.str(address.as_str()).u128(*incarnation).u64(joined.0);
        });
        // Nothing where there is none: as before there was such a thing.
        if let Some(address) = moved_to {
            out.str(address.as_str());
        }
    }
}
