//! Configuration of a queue.

use alloc::{sync::Arc, vec::Vec};

use super::agent::{SkillLevel, check_unique, in_range, limit};
use crate::channel::Channels;
use crate::ids::{CalendarId, QueueId, SiteId, SkillId};
use crate::limits;
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::Millis;

/// A contact's priority, from 0 (normal) to 9. Each queue defines its effect; see
/// [`QueueConfig::head_starts`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Priority(u8);

impl Priority {
    /// Creates a priority. Returns [`Rejection::OutOfRange`] unless it is from 0 to 9.
    pub fn new(priority: u32) -> Result<Self, Rejection> {
        in_range("priority", priority, 0, 9).map(Self)
    }

    /// Returns the priority as a number.
    pub fn get(self) -> u8 {
        self.0
    }
}

/// How far a priority advances a contact in its queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HeadStart {
    /// The contact is queued as if it had arrived this much earlier.
    By(Millis),
    /// A head start longer than any wait, so that the contact always precedes those without strict
    /// priority.
    Strict,
}

impl HeadStart {
    /// Returns the time by which a contact's arrival is backdated for queue ordering. For `Strict`,
    /// this is longer than any wait.
    pub fn millis(self) -> Millis {
        match self {
            Self::By(millis) => millis,
            Self::Strict => limits::HEAD_START_STRICT,
        }
    }
}

/// A required skill with a minimum level.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Requirement {
    /// The skill that an agent must have.
    pub skill: SkillId,
    /// The minimum level that an agent must have in the skill.
    pub level: SkillLevel,
}

/// Required skills, sorted by id and without duplicates. Clones share the list.
pub type Requirements = Arc<[Requirement]>;

/// A routing step, which defines the agents who are eligible for a contact once it has waited for a
/// given time. Agents who match an earlier step are preferred.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// How long a contact must have waited in the queue before this routing step applies. It is 0
    /// for the first step and strictly increases with each later step.
    pub after: Millis,
    /// The skills that agents need in this routing step, in addition to those that the contact
    /// itself requires.
    pub skills: Requirements,
    /// The sites whose agents are eligible in this routing step. Empty means all sites.
    pub sites: Vec<SiteId>,
    /// The queues, besides the contact's own, whose agents are eligible in this routing step.
    pub extra_queues: Vec<QueueId>,
    /// The time by which a contact advances in the queue on reaching this routing step, as if it
    /// had arrived that much earlier.
    pub head_start: Millis,
}

impl Default for Step {
    fn default() -> Self {
        Self {
            after: Millis::ZERO,
            skills: Requirements::default(),
            sites: Vec::new(),
            extra_queues: Vec::new(),
            head_start: Millis::ZERO,
        }
    }
}

/// How a queue chooses among agents who are otherwise equally suitable for a contact.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum Strategy {
    /// Offers the contact to the agent who has been idle longest.
    #[default]
    LongestIdle = 0,
    /// Offers the contact to the agent with the lowest occupancy today, measured when each agent
    /// last became idle.
    LeastOccupied = 1,
    /// Offers the contact to the agent with the highest total level in the skills that the routing
    /// step requires. Ties go to the agent who has been idle longest.
    MostSkilled = 2,
    /// Offers the contact to the agent who has gone longest without an offer.
    RoundRobin = 3,
}

/// How a queue distributes contacts across sites.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum SitePolicy {
    /// Offers contacts to agents at any site, as a single global queue.
    #[default]
    Any,
    /// Prefers agents at the contact's own site, and uses other sites only after `spill_after`.
    LocalFirst {
        /// How long after entering the queue a contact is offered only to agents at its own site.
        spill_after: Millis,
    },
    /// Distributes offers among the listed sites in proportion to their weights, skipping sites
    /// that have no available agent.
    Shares(Vec<(SiteId, u32)>),
    /// Routes contacts to the site with the most available agents for the queue, and switches only
    /// when another site has at least `hysteresis` more. Of the agents who can handle several
    /// contacts at once, only the least loaded count as available.
    FreeCapacity {
        /// How many more available agents another site must have than the current one before
        /// contacts are routed there instead.
        hysteresis: u32,
    },
}

/// The handling of a contact that cannot wait, or keep waiting, in a queue.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Overflow {
    /// Reject the contact.
    #[default]
    Reject,
    /// Move the contact to another queue, keeping its arrival time.
    Queue(QueueId),
    /// Convert the contact to a callback, keeping its queue position.
    Callback,
}

/// A service level target: `percent` of contacts answered `within` a threshold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServiceTarget {
    /// Share of contacts to answer within the threshold, from 1 to 100 %.
    pub percent: u8,
    /// The service-level threshold: the wait within which a contact should be answered.
    pub within: Millis,
    /// The short-abandon threshold. Contacts abandoned after a shorter wait, such as misdials, are
    /// counted separately from other abandons.
    pub short_abandon: Millis,
}

impl ServiceTarget {
    /// The service level target used for a deleted queue, which no contact meets.
    pub(crate) const NONE: Self =
        Self { percent: 1, within: Millis::ZERO, short_abandon: Millis::ZERO };
}

/// The retry policy for a queue's callbacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CallbackRules {
    /// The maximum number of attempts to call the customer back, from 1 to
    /// [`limits::CALLBACK_ATTEMPTS_MAX`].
    pub attempts: u8,
    /// The pause between callback attempts.
    pub pause: Millis,
}

impl Default for CallbackRules {
    fn default() -> Self {
        Self { attempts: 3, pause: Millis::minutes(30) }
    }
}

impl CallbackRules {
    /// Validates the number of callback attempts and the pause between them.
    pub fn normalise(self) -> Result<Self, Rejection> {
        let max = u32::from(limits::CALLBACK_ATTEMPTS_MAX);
        in_range("attempts of a callback", u32::from(self.attempts), 1, max)?;
        check_timeout(self.pause)?;
        Ok(self)
    }
}

/// The share of a queue's conversations to record, and the retention of recordings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordingRules {
    /// The percentage of conversations to record automatically, from 0 to 100. With 0, a
    /// conversation is recorded only if its agent starts the recording.
    pub share: u8,
    /// Retention period of recordings, at most [`limits::RECORDINGS_KEPT_MAX`].
    pub keep: Millis,
}

impl RecordingRules {
    /// Validates the recorded percentage and the retention period.
    pub fn normalise(self) -> Result<Self, Rejection> {
        in_range("recordings of 100 conversations", u32::from(self.share), 0, 100)?;
        let max = limits::RECORDINGS_KEPT_MAX;
        if self.keep == Millis::ZERO || self.keep > max {
            let (what, value) = ("ms to keep recordings", self.keep.0);
            return Err(Rejection::OutOfRange { what, value, min: 1, max: max.0 });
        }
        Ok(self)
    }
}

/// Configuration of a queue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueueConfig {
    /// The queue's id, by which contacts, agents and other queues refer to it.
    pub id: QueueId,
    /// The queue's display name.
    pub name: Label,
    /// The channels that the queue accepts.
    pub channels: Channels,
    /// The queue's service level target, such as 80 % of calls answered within 20 s. For other
    /// channels, see [`Queue::target`](crate::queue::Queue::target).
    pub target: ServiceTarget,
    /// The queue's 1–8 routing steps, which widen the set of eligible agents as a contact waits.
    /// The first step applies immediately.
    pub steps: Vec<Step>,
    /// How far each priority advances a contact in the queue, sorted by priority and without
    /// duplicates. Unlisted priorities have no effect.
    pub head_starts: Vec<(Priority, HeadStart)>,
    /// How to choose among agents who are otherwise equally suitable for a contact.
    pub strategy: Strategy,
    /// How to choose among sites with eligible agents.
    pub site_policy: SitePolicy,
    /// Time an agent has to answer an offer.
    pub offer_timeout: Millis,
    /// Time the ingress has to bridge customer and agent after the agent accepts.
    pub connect_timeout: Millis,
    /// Time for which a contact is not offered again to an agent who declined or missed it.
    pub cool_down: Millis,
    /// Time after which wrap-up ends automatically. 0 disables wrap-up.
    pub wrap_up: Millis,
    /// The maximum duration of a conversation, after which its contact is closed as orphaned.
    pub handle_max: Millis,
    /// How long a contact waits for its preferred agent while that agent is busy, unless the
    /// enqueue request overrides it.
    pub preferred_wait: Millis,
    /// The maximum number of contacts that may wait in the queue.
    pub length_max: u32,
    /// The maximum time for which a contact may wait in the queue. 0 means no limit other than the
    /// largest configurable duration.
    pub wait_max: Millis,
    /// What happens to a contact that arrives when the queue has reached `length_max`, or that
    /// waits longer than `wait_max`.
    pub overflow: Overflow,
    /// The handling of contacts that arrive while the queue is closed.
    pub closed: Overflow,
    /// The calendar of the queue's opening hours, or `None` if the queue is always open.
    pub calendar: Option<CalendarId>,
    /// Whether agents' desktops accept this queue's offers automatically.
    pub auto_answer: bool,
}

impl QueueConfig {
    /// Creates a queue with the defaults: voice, a target of 80 % in 20 s, a 20 s offer timeout and
    /// 30 s of wrap-up.
    pub fn new(id: QueueId, name: Label) -> Self {
        Self {
            id,
            name,
            channels: Channels::of(&[
                crate::channel::Channel::Voice,
                crate::channel::Channel::Callback,
            ]),
            target: ServiceTarget {
                percent: 80,
                within: Self::DEFAULT_THRESHOLD,
                short_abandon: Millis::seconds(5),
            },
            steps: alloc::vec![Step::default()],
            head_starts: Vec::new(),
            strategy: Strategy::default(),
            site_policy: SitePolicy::default(),
            offer_timeout: Millis::seconds(20),
            connect_timeout: Millis::seconds(30),
            cool_down: Millis::seconds(60),
            wrap_up: Millis::seconds(30),
            handle_max: Millis::hours(12),
            preferred_wait: Millis::seconds(30),
            length_max: limits::QUEUE_LENGTH_MAX,
            wait_max: Millis::ZERO,
            overflow: Overflow::default(),
            closed: Overflow::default(),
            calendar: None,
            auto_answer: false,
        }
    }

    /// Sorts the lists in the queue's configuration and validates its values. References to other
    /// configuration objects are not checked.
    pub fn normalise(mut self) -> Result<Self, Rejection> {
        if self.channels.is_empty() || self.channels.0 >= 1 << 5 {
            return Err(Rejection::InvalidConfig { what: "a queue takes at least one channel" });
        }
        in_range("service target", u32::from(self.target.percent), 1, 100)?;
        self.normalise_steps()?;
        self.head_starts.sort_by_key(|(priority, _)| *priority);
        if self.head_starts.windows(2).any(|w| w[0].0 == w[1].0) {
            return Err(Rejection::InvalidConfig { what: "a priority is listed twice" });
        }
        self.normalise_policy()?;
        let target = &self.target;
        let any = [target.within, target.short_abandon, self.cool_down, self.wrap_up];
        let wait = [self.wait_max, self.preferred_wait];
        let head_starts = self.head_starts.iter().map(|(_, h)| match h {
            HeadStart::By(millis) => *millis,
            HeadStart::Strict => Millis::ZERO,
        });
        for duration in any.into_iter().chain(wait).chain(head_starts) {
            check_duration(duration)?;
        }
        for duration in [self.offer_timeout, self.connect_timeout, self.handle_max] {
            check_timeout(duration)?;
        }
        if self.length_max == 0 || self.length_max > limits::QUEUE_LENGTH_MAX {
            return Err(Rejection::OutOfRange {
                what: "length_max",
                value: u64::from(self.length_max),
                min: 1,
                max: u64::from(limits::QUEUE_LENGTH_MAX),
            });
        }
        if [&self.overflow, &self.closed].contains(&&Overflow::Queue(self.id.clone())) {
            return Err(Rejection::InvalidConfig { what: "a queue overflows into itself" });
        }
        Ok(self)
    }

    fn normalise_steps(&mut self) -> Result<(), Rejection> {
        if self.steps.is_empty() {
            self.steps.push(Step::default());
        }
        limit("steps of a queue", self.steps.len(), limits::STEPS_PER_QUEUE_MAX)?;
        if self.steps[0].after != Millis::ZERO {
            return Err(Rejection::InvalidConfig { what: "the first step starts at 0" });
        }
        if self.steps.windows(2).any(|w| w[0].after >= w[1].after) {
            return Err(Rejection::InvalidConfig { what: "steps start one after the other" });
        }
        if self.steps[0].head_start != Millis::ZERO {
            return Err(Rejection::InvalidConfig {
                what: "the first step gives no head start; priorities do",
            });
        }
        for step in &mut self.steps {
            check_duration(step.after)?;
            check_duration(step.head_start)?;
            step.skills = normalise_requirements(core::mem::take(&mut step.skills))?;
            step.sites.sort();
            step.extra_queues.sort();
            limit("sites of a step", step.sites.len(), limits::STEP_LIST_MAX)?;
            limit("extra queues of a step", step.extra_queues.len(), limits::STEP_LIST_MAX)?;
            check_unique("site", step.sites.iter().map(SiteId::as_str))?;
            check_unique("queue", step.extra_queues.iter().map(QueueId::as_str))?;
        }
        Ok(())
    }

    fn normalise_policy(&mut self) -> Result<(), Rejection> {
        match &mut self.site_policy {
            SitePolicy::Any | SitePolicy::FreeCapacity { .. } => Ok(()),
            SitePolicy::LocalFirst { spill_after } => check_duration(*spill_after),
            SitePolicy::Shares(shares) => {
                shares.sort();
                limit("site shares", shares.len(), limits::SITES_MAX)?;
                check_unique("site", shares.iter().map(|(id, _)| id.as_str()))?;
                if shares.is_empty() || shares.iter().any(|(_, s)| *s == 0 || *s > 1_000) {
                    return Err(Rejection::InvalidConfig {
                        what: "a site's share is 1 to 1,000, and there is at least one",
                    });
                }
                Ok(())
            }
        }
    }

    /// Returns the time by which `priority` advances a contact in this queue, as if the contact had
    /// arrived that much earlier.
    pub fn head_start(&self, priority: Priority) -> Millis {
        let found = self.head_starts.iter().find(|(p, _)| *p == priority);
        found.map_or(Millis::ZERO, |(_, head_start)| head_start.millis())
    }
}

/// Sorts and validates a list of required skills. An already sorted list, the common case, is not
/// copied.
pub(crate) fn normalise_requirements(list: Requirements) -> Result<Requirements, Rejection> {
    limit("required skills", list.len(), limits::REQUIREMENTS_MAX)?;
    if list.windows(2).all(|pair| pair[0].skill < pair[1].skill) {
        return Ok(list);
    }
    let mut sorted = list.to_vec();
    sorted.sort();
    check_unique("skill", sorted.iter().map(|r| r.skill.as_str()))?;
    Ok(Requirements::from(sorted))
}

/// Rejects a configured duration that exceeds `limits::DURATION_MAX`.
pub(crate) fn check_duration(duration: Millis) -> Result<(), Rejection> {
    if duration > limits::DURATION_MAX {
        return Err(Rejection::OutOfRange {
            what: "duration in ms",
            value: duration.0,
            min: 0,
            max: limits::DURATION_MAX.0,
        });
    }
    Ok(())
}

/// Rejects a configured timeout that is zero or exceeds `limits::DURATION_MAX`.
pub(crate) fn check_timeout(duration: Millis) -> Result<(), Rejection> {
    if duration == Millis::ZERO {
        return Err(Rejection::OutOfRange {
            what: "deadline in ms",
            value: 0,
            min: 1,
            max: limits::DURATION_MAX.0,
        });
    }
    check_duration(duration)
}
