//! Queue state: configuration, closure and counters.

use alloc::{boxed::Box, sync::Arc, vec::Vec};

use crate::collections::digest::Digest;
use crate::config::{
    CallTreatment, CallbackRules, HeadStart, Overflow, QueueConfig, QueueOptions, RecordingRules,
    ScreenPopRules, ServiceTarget, SitePolicy, Step, WholeQueue,
};
use crate::ids::{QueueId, Revision, Seq, SiteId};
use crate::metrics::{Block, OutgoingCounters, QueueCounters};
use crate::table::Entity;
use crate::time::LogTime;

/// A manual closure of a queue, which overrides the queue's calendar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Closure {
    /// Time at which the queue reopens automatically.
    pub until: LogTime,
}

/// How far a site is behind or ahead of its share of contacts, in a queue that distributes contacts
/// among sites by weighted round robin.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SiteCredit {
    /// Id of the site.
    pub site: SiteId,
    /// Number of contacts by which the site is behind (positive) or ahead of (negative) its share.
    pub credit: i64,
}

/// A queue: its configuration, closure and counters.
#[derive(Clone, Debug)]
pub struct Queue {
    /// The queue's configuration.
    pub config: Arc<QueueConfig>,
    /// Cached hash of `config`, so that updating a counter does not rehash the configuration.
    pub(crate) config_hash: u64,
    /// The sequence number assigned when the queue was created. Defines the order of queues.
    pub seq: Seq,
    /// The queue's revision, incremented whenever its configuration or manual closure changes.
    pub revision: Revision,
    /// The manual closure, if any.
    pub closure: Option<Closure>,
    /// How far each site is behind or ahead of its share under `SitePolicy::Shares`, ordered by
    /// site id.
    pub credits: Vec<SiteCredit>,
    /// The site currently selected by `SitePolicy::FreeCapacity`.
    pub current_site: Option<SiteId>,
    /// How the queue handles callbacks.
    pub callbacks: CallbackRules,
    /// Recording rules, or `None` if conversations are not recorded.
    pub recording: Option<RecordingRules>,
    /// Screen pop rules: the CRM page and lookup for the queue's customers.
    pub card: ScreenPopRules,
    /// Configuration fields that were added after `config` was first released.
    pub options: QueueOptions,
    /// The queue's treatment of waiting callers.
    pub treatment: CallTreatment,
    /// Counters for the current interval, the previous interval and the day.
    pub metrics: Block<QueueCounters>,
    /// Counters of outbound calls made on behalf of the queue, or `None` if there has never been
    /// one.
    pub outgoing: Option<Box<Block<OutgoingCounters>>>,

    /// The number of unanswered contacts in the queue. Derived from the contact table, so neither
    /// hashed nor stored in snapshots.
    pub(crate) length: u32,
    /// The number of live contacts that belong to the queue, including answered ones.
    pub(crate) contacts: u32,
}

impl Queue {
    pub(crate) fn new(config: QueueConfig, seq: Seq) -> Self {
        Self {
            config_hash: config_hash(&config),
            config: Arc::new(config),
            seq,
            revision: Revision(1),
            closure: None,
            credits: Vec::new(),
            current_site: None,
            callbacks: CallbackRules::default(),
            recording: None,
            card: ScreenPopRules::default(),
            options: QueueOptions::default(),
            treatment: CallTreatment::default(),
            metrics: Block::default(),
            outgoing: None,
            length: 0,
            contacts: 0,
        }
    }

    /// Replaces the configuration.
    pub(crate) fn set_config(&mut self, config: QueueConfig) {
        if config.site_policy != self.config.site_policy {
            self.credits.clear();
            self.current_site = None;
        }
        self.config_hash = config_hash(&config);
        self.config = Arc::new(config);
        self.revision.0 += 1;
    }

    /// Returns the queue's id.
    pub fn id(&self) -> &QueueId {
        &self.config.id
    }

    /// Returns the queue's complete configuration.
    pub(crate) fn whole(&self) -> WholeQueue {
        WholeQueue {
            config: (*self.config).clone(),
            callbacks: self.callbacks,
            recording: self.recording,
            card: self.card.clone(),
            options: self.options.clone(),
            treatment: self.treatment.clone(),
        }
    }

    /// Returns the number of unanswered contacts in the queue.
    pub fn length(&self) -> u32 {
        self.length
    }

    pub(crate) fn next_review(&self) -> Option<LogTime> {
        self.closure.map(|c| c.until)
    }
}

pub(crate) fn config_hash(config: &QueueConfig) -> u64 {
    let mut out = Digest::default();
    let QueueConfig {
        id,
        name,
        channels,
        target: ServiceTarget { percent, within, short_abandon },
        steps,
        head_starts,
        strategy,
        site_policy,
        offer_timeout,
        connect_timeout,
        cool_down,
        wrap_up,
        handle_max,
        preferred_wait,
        length_max,
        wait_max,
        overflow,
        closed,
        calendar,
        auto_answer,
    } = config;
    out.str(id.as_str()).str(name.as_str()).u8(channels.0);
    out.u8(*percent).u64(within.0).u64(short_abandon.0);
    out.list(steps.iter(), |out, step| {
        let Step { after, skills, sites, extra_queues, head_start } = step;
        out.u64(after.0).u64(head_start.0);
        out.list(skills.iter(), |out, r| {
            out.str(r.skill.as_str()).u8(r.level.get());
        });
        out.list(sites.iter(), |out, s| {
            out.str(s.as_str());
        });
        out.list(extra_queues.iter(), |out, q| {
            out.str(q.as_str());
        });
    });
    out.list(head_starts.iter(), |out, (priority, head_start)| {
        out.u8(priority.get());
        match head_start {
            HeadStart::By(ms) => out.u8(0).u64(ms.0),
            HeadStart::Strict => out.u8(1),
        };
    });
    out.u8(*strategy as u8);
    match site_policy {
        SitePolicy::Any => out.u8(0),
        SitePolicy::LocalFirst { spill_after } => out.u8(1).u64(spill_after.0),
        SitePolicy::Shares(shares) => out.u8(2).list(shares.iter(), |out, (site, share)| {
            out.str(site.as_str()).u32(*share);
        }),
        SitePolicy::FreeCapacity { hysteresis } => out.u8(3).u32(*hysteresis),
    };
    for ms in [offer_timeout, connect_timeout, cool_down, wrap_up, handle_max, preferred_wait] {
        out.u64(ms.0);
    }
    out.u32(*length_max).u64(wait_max.0);
    for overflow in [overflow, closed] {
        match overflow {
            Overflow::Reject => out.u8(0),
            Overflow::Queue(queue) => out.u8(1).str(queue.as_str()),
            Overflow::Callback => out.u8(2),
        };
    }
    out.option(calendar.as_ref(), |out, c| {
        out.str(c.as_str());
    });
    out.u8(u8::from(*auto_answer));
    out.finish() as u64
}

impl Entity for Queue {
    type Names<'a> = ();
    const KIND: u8 = 3;
    /// The maximum number of modified queues whose contribution to the state hash may be awaiting
    /// recomputation. Deferring it pays off because each contact modifies its queue several times.
    const UNHASHED_MAX: usize = 512;

    fn key(&self) -> &str {
        self.config.id.as_str()
    }

    fn digest(&self, (): (), out: &mut Digest) {
        let Self {
            config: _,
            config_hash,
            seq,
            revision,
            closure,
            credits,
            current_site,
            callbacks,
            recording,
            card,
            options,
            treatment,
            metrics,
            outgoing,
            length: _,
            contacts: _,
        } = self;
        out.u64(*config_hash).u64(seq.0).u64(revision.0);
        out.option(*closure, |out, c| {
            out.u64(c.until.0);
        });
        out.list(credits.iter(), |out, c| {
            out.str(c.site.as_str()).i64(c.credit);
        });
        out.option(current_site.as_ref(), |out, s| {
            out.str(s.as_str());
        });
        metrics.digest(out);
        // These fields are hashed last and omitted when unset, so that hashes stay compatible with
        // releases that lack them.
        if *callbacks != CallbackRules::default() {
            let CallbackRules { attempts, pause } = callbacks;
            out.u8(*attempts).u64(pause.0);
        }
        if let Some(RecordingRules { share, keep }) = recording {
            out.str("recording").u8(*share).u64(keep.0);
        }
        if let Some(outgoing) = outgoing {
            outgoing.digest(out.str("outgoing"));
        }
        if *card != ScreenPopRules::default() {
            card.digest(out.str("card"));
        }
        if let Some(options) = options.to_bytes() {
            out.str("options").bytes(&options);
        }
        treatment.canned_replies.digest(out);
        if let Some(treatment) = treatment.without_canned_replies().to_bytes() {
            out.str("treatment").bytes(&treatment);
        }
    }
}
