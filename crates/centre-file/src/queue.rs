//! `[[queue]]`.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;

use acd::PromptId;
use acd::channel::{Channel, Channels};
use acd::config::{
    CallTreatment, CallbackRules, CannedReplies, CardPage, CardUrl, HeadStart, LookUp, PastFor,
    Priority, QueueConfig, QueueOptions, QueuePrompts, RecordingRules, Requirement, ScreenPopRules,
    ServiceTarget, SitePolicy, SkillLevel, Step, Strategy, WebUrl, WholeQueue,
};
use acd::features::ivr::QueueExits;
use acd::ids::{CalendarId, QueueId, SiteId, SkillId};
use acd::rejection::Rejection;
use acd::text::Label;
use acd::time::Millis;
use i18n::tr;
use serde::de::{Deserializer, Error as _};
use serde::ser::Serializer;
use serde::{Deserialize, Serialize};

use crate::duration::Duration;
use crate::prompts::PeriodicAnnouncementEntry;
use crate::queue_exits::{OverflowEntry, SurveyEntry};
use crate::text::{Named, Text};
use crate::thresholds::ThresholdsEntry;

/// The default timeout of a CRM lookup.
const DEFAULT_LOOKUP_TIMEOUT: Millis = Millis(300);

/// A queue. Omitted values default to those of [`QueueConfig::new`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct QueueEntry {
    pub id: Text<QueueId>,
    /// The display name.
    pub name: Text<Label>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub channels: Option<Vec<Named<Channel>>>,
    /// How to choose among equally suitable agents.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub strategy: Option<Named<Strategy>>,
    /// How long an offer rings before it is missed (RONA).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub offer_timeout: Option<Duration>,
    /// How long the ingress has to connect the contact after the agent accepts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub connect_timeout: Option<Duration>,
    /// How long before a contact is offered again to an agent who declined or missed it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cool_down: Option<Duration>,
    /// The maximum wrap-up time. `0s` disables wrap-up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wrap_up: Option<Duration>,
    /// The maximum duration of a conversation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub handle_max: Option<Duration>,
    /// How long a contact waits for a busy preferred agent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub preferred_wait: Option<Duration>,
    /// The maximum number of waiting contacts.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(default, deserialize_with = "i18n::ranged::optional::<_, _, 1, 100_000>")]
    pub length_max: Option<u32>,
    /// The maximum waiting time. `0s` means no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wait_max: Option<Duration>,
    /// Opening hours.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calendar: Option<Text<CalendarId>>,
    /// Whether desktops answer offers automatically.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub auto_answer: Option<bool>,
    /// Whether a phone that missed a call still rings for the next caller.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ring_again: Option<bool>,
    /// The number of agents who are offered a call at once. Default: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(default, deserialize_with = "i18n::ranged::optional::<_, _, 1, 10>")]
    pub ring_all: Option<u8>,
    /// Whether a caller who dials again after an interruption regains their place. Default: true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub redial: Option<bool>,
    /// Whether a caller who abandons the queue is called back. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub call_back_abandoned: Option<bool>,
    /// Whether agents can pick conversations from their inbox list.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pick: Option<bool>,
    /// Which agents see this queue's past contacts in a customer's screen pop.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub past_for: Option<Named<PastFor>>,
    /// The prompt that callers hear before they enter the queue.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub greeting: Option<Text<PromptId>>,
    /// The prompt that waiting callers hear in a loop.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub music: Option<Text<PromptId>>,
    /// The URL of the customer's CRM page, with attribute names in braces as placeholders.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub card_url: Option<String>,
    /// How the CRM page is shown to agents.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub card: Option<ScreenPopEntry>,
    /// The URL at which to look up the customer before the contact is enqueued.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lookup_url: Option<String>,
    /// The timeout of the CRM lookup.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lookup_within: Option<Duration>,
    /// The allowlist of private addresses for CRM lookups.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lookup_addresses: Vec<IpAddr>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub target: Option<TargetEntry>,
    /// The service-level thresholds of chats, e-mails and messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub thresholds: Option<ThresholdsEntry>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub head_starts: BTreeMap<PriorityKey, HeadStartEntry>,
    /// How contacts are distributed among sites.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub site_policy: Option<SitePolicyEntry>,
    /// The treatment of contacts that exceed `length_max` or `wait_max`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub overflow: Option<OverflowEntry>,
    /// The treatment of contacts that arrive while the queue is closed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub closed: Option<OverflowEntry>,
    /// The treatment of calls and chats while no agent is on duty. By default, they wait.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub empty: Option<OverflowEntry>,
    /// The flows and voicemail that waiting callers can choose, by DTMF key.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub keys: BTreeMap<String, OverflowEntry>,
    /// The questions after a call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub survey: Option<SurveyEntry>,
    /// The retry policy for unanswered callbacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub callbacks: Option<CallbacksEntry>,
    /// The recording policy.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recording: Option<RecordingEntry>,
    /// The prompt that is repeated while a caller waits.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub periodic_announcement: Option<PeriodicAnnouncementEntry>,
    /// The texts that agents can insert into replies, by shortcut.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub canned_replies: BTreeMap<String, String>,
    /// Routing steps, which change the set of eligible agents as a contact waits.
    #[serde(default, rename = "step", skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<StepEntry>,
}

/// How a screen pop is shown: `"window"`, `"frame"` or `"link"`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ScreenPopEntry {
    /// Shows the CRM page in a dedicated window.
    Window,
    /// Shows the CRM page in a frame in the agent workspace.
    Frame,
    /// Shows only a link to the CRM page.
    Link,
}

/// A callback retry policy, such as `callbacks = { attempts = 3, pause = "30m" }`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CallbacksEntry {
    /// The maximum number of attempts.
    #[serde(deserialize_with = "i18n::ranged::integer::<_, _, 1, 20>")]
    pub attempts: u8,
    /// The delay between attempts.
    pub pause: Duration,
}

/// A recording policy, such as `recording = { share = 100, keep = "90d" }`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecordingEntry {
    /// The percentage of conversations to record. With 0, only agents start recordings.
    #[serde(deserialize_with = "i18n::ranged::integer::<_, _, 0, 100>")]
    pub share: u8,
    /// The retention period of recordings.
    pub keep: Duration,
}

impl QueueEntry {
    fn recording(&self) -> Result<Option<RecordingRules>, Rejection> {
        let rules = |RecordingEntry { share, keep }| RecordingRules { share, keep: keep.0 };
        self.recording.map(|entry| rules(entry).normalise()).transpose()
    }

    fn screen_pop(&self) -> Result<ScreenPopRules, Rejection> {
        let invalid = |what| Err(Rejection::InvalidConfig { what });
        let page = match (&self.card_url, self.card) {
            (None, Some(_)) => return invalid(tr!("queue-card-requires-url")),
            (None, None) => None,
            (Some(url), card) => {
                let (framed, by_hand) =
                    (card == Some(ScreenPopEntry::Frame), card == Some(ScreenPopEntry::Link));
                Some(CardPage { url: CardUrl::new(url)?, framed, by_hand })
            }
        };
        let is_alone = self.lookup_within.is_some() || !self.lookup_addresses.is_empty();
        let look_up = match &self.lookup_url {
            None if is_alone => {
                return invalid(tr!("queue-lookup-requires-url"));
            }
            None => None,
            Some(url) => {
                let within = self.lookup_within.map_or(DEFAULT_LOOKUP_TIMEOUT, |within| within.0);
                let addresses = self.lookup_addresses.clone();
                Some(LookUp { url: WebUrl::new(url)?, within, addresses })
            }
        };
        ScreenPopRules { page, look_up }.normalise()
    }

    fn callbacks(&self) -> Result<CallbackRules, Rejection> {
        let rules = |entry: CallbacksEntry| CallbackRules {
            attempts: entry.attempts,
            pause: entry.pause.0,
        };
        self.callbacks.map_or_else(CallbackRules::default, rules).normalise()
    }
}

/// A service level target, such as
/// `target = { percent = 80, within = "20s", short_abandon = "5s" }`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TargetEntry {
    /// The percentage of contacts to answer within the threshold.
    #[serde(deserialize_with = "i18n::ranged::integer::<_, _, 1, 100>")]
    pub percent: u8,
    /// The service level threshold.
    pub within: Duration,
    /// Contacts abandoned sooner than this are counted separately, as short abandons.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub short_abandon: Option<Duration>,
}

/// A routing step: the agents eligible for a contact after it has waited a given time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StepEntry {
    /// The time in the queue at which this step starts.
    pub after: Duration,
    /// The head start that a contact gains on reaching this step.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub head_start: Option<Duration>,
    /// The sites whose agents are eligible, or empty for all sites.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sites: Vec<Text<SiteId>>,
    /// Additional queues whose agents are eligible.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub extra_queues: Vec<Text<QueueId>>,
    /// Required skills, each with its minimum level.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[serde(deserialize_with = "i18n::ranged::table::<_, _, _, 1, 10>")]
    pub skills: BTreeMap<Text<SkillId>, u32>,
}

/// A site policy: `"any"`, `{ local-first = { spill_after = "30s" } }`,
/// `{ shares = { kyiv = 3, lviv = 1 } }` or `{ free-capacity = { hysteresis = 2 } }`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum SitePolicyEntry {
    /// A single global queue, with no site preference.
    Any,
    /// Prefers agents at the contact's own site.
    LocalFirst {
        /// The wait after which agents at other sites become eligible.
        spill_after: Duration,
    },
    /// Distributes contacts among sites in the given proportions.
    Shares(
        #[serde(deserialize_with = "i18n::ranged::table::<_, _, _, 1, 1_000>")]
        BTreeMap<Text<SiteId>, u32>,
    ),
    /// Prefers the site with the most available agents.
    FreeCapacity {
        /// How many more available agents another site needs in order to be preferred.
        hysteresis: u32,
    },
}

/// A priority used as a table key, which in TOML must be a string.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PriorityKey(pub Priority);

impl Serialize for PriorityKey {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&self.0.get())
    }
}

impl<'de> Deserialize<'de> for PriorityKey {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        let priority = text.parse().ok().and_then(|number| Priority::new(number).ok());
        priority.map(Self).ok_or_else(|| {
            let text = format!("{text:?}");
            D::Error::custom(tr!("config-invalid-priority", text))
        })
    }
}

/// A head start: a duration such as `"90s"`, or `"strict"`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct HeadStartEntry(pub HeadStart);

const STRICT: &str = "strict";

impl Serialize for HeadStartEntry {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            HeadStart::By(millis) => Duration(millis).serialize(serializer),
            HeadStart::Strict => serializer.serialize_str(STRICT),
        }
    }
}

impl<'de> Deserialize<'de> for HeadStartEntry {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        if text == STRICT {
            return Ok(Self(HeadStart::Strict));
        }
        match text.parse::<Duration>() {
            Ok(duration) => Ok(Self(HeadStart::By(duration.0))),
            Err(error) => {
                let error = tr!("config-expected-or-keyword", error, word = STRICT);
                Err(D::Error::custom(error))
            }
        }
    }
}

impl QueueEntry {
    /// Creates an entry with all optional fields omitted.
    pub fn new(id: QueueId, name: Label) -> Self {
        Self {
            id: Text(id),
            name: Text(name),
            channels: None,
            strategy: None,
            offer_timeout: None,
            connect_timeout: None,
            cool_down: None,
            wrap_up: None,
            handle_max: None,
            preferred_wait: None,
            length_max: None,
            wait_max: None,
            calendar: None,
            auto_answer: None,
            ring_again: None,
            ring_all: None,
            redial: None,
            call_back_abandoned: None,
            pick: None,
            past_for: None,
            target: None,
            thresholds: None,
            head_starts: BTreeMap::new(),
            site_policy: None,
            overflow: None,
            closed: None,
            empty: None,
            keys: BTreeMap::new(),
            survey: None,
            callbacks: None,
            recording: None,
            greeting: None,
            music: None,
            periodic_announcement: None,
            card_url: None,
            card: None,
            lookup_url: None,
            lookup_within: None,
            lookup_addresses: Vec::new(),
            canned_replies: BTreeMap::new(),
            steps: Vec::new(),
        }
    }

    /// Converts a configured queue to its file entry, with all fields set.
    pub(super) fn from_object(queue: &WholeQueue) -> Self {
        // Destructure exhaustively so that a new field cannot be missed.
        let WholeQueue { config, callbacks, recording, card, options, treatment } = queue;
        let CallbackRules { attempts, pause } = *callbacks;
        let ScreenPopRules { page, look_up } = card;
        let QueueOptions {
            ring_again,
            past_for,
            ignores_redials,
            ring_all,
            call_back_abandoned,
            pick,
            chat_threshold: _,
            email_threshold: _,
            message_threshold: _,
        } = options;
        let CallTreatment { prompts, empty, canned_replies, exits } = treatment;
        let QueueExits { mut routes, csat_prompt, nps_prompt, .. } =
            exits.as_deref().cloned().unwrap_or_default();
        let survey = SurveyEntry { csat: csat_prompt.map(Text), nps: nps_prompt.map(Text) };
        let canned_replies = canned_replies.as_slice().iter().cloned();
        let QueuePrompts { greeting, periodic_announcement, music } =
            prompts.as_deref().cloned().unwrap_or_default();
        let QueueConfig {
            id,
            name,
            channels,
            target,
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
        let duration = |millis: &Millis| Some(Duration(*millis));
        Self {
            id: Text(id.clone()),
            name: Text(name.clone()),
            channels: Some(channels.iter().map(Named).collect()),
            strategy: Some(Named(*strategy)),
            offer_timeout: duration(offer_timeout),
            connect_timeout: duration(connect_timeout),
            cool_down: duration(cool_down),
            wrap_up: duration(wrap_up),
            handle_max: duration(handle_max),
            preferred_wait: duration(preferred_wait),
            length_max: Some(*length_max),
            wait_max: duration(wait_max),
            calendar: calendar.clone().map(Text),
            auto_answer: Some(*auto_answer),
            ring_again: ring_again.then_some(true),
            ring_all: (*ring_all > 1).then_some(*ring_all),
            redial: ignores_redials.then_some(false),
            call_back_abandoned: call_back_abandoned.then_some(true),
            pick: pick.then_some(true),
            thresholds: ThresholdsEntry::from_options(options),
            past_for: (*past_for != PastFor::default()).then_some(Named(*past_for)),
            target: Some(TargetEntry {
                percent: target.percent,
                within: Duration(target.within),
                short_abandon: duration(&target.short_abandon),
            }),
            head_starts: head_starts
                .iter()
                .map(|(priority, worth)| (PriorityKey(*priority), HeadStartEntry(*worth)))
                .collect(),
            site_policy: Some(SitePolicyEntry::from_config(site_policy)),
            overflow: Some(OverflowEntry::from_config(
                overflow,
                routes.remove(QueueExits::OVERFLOW).as_ref(),
            )),
            closed: Some(OverflowEntry::from_config(
                closed,
                routes.remove(QueueExits::CLOSED).as_ref(),
            )),
            empty: empty.as_ref().map(|rule| OverflowEntry::from_config(rule, None)),
            keys: routes
                .iter()
                .map(|(key, to)| (key.clone(), OverflowEntry::from_destination(to)))
                .collect(),
            survey: (survey != SurveyEntry::default()).then_some(survey),
            callbacks: Some(CallbacksEntry { attempts, pause: Duration(pause) }),
            recording: recording.map(|RecordingRules { share, keep }| RecordingEntry {
                share,
                keep: Duration(keep),
            }),
            greeting: greeting.map(Text),
            music: music.map(Text),
            periodic_announcement: periodic_announcement.map(Into::into),
            card_url: page.as_ref().map(|page| page.url.as_str().to_owned()),
            card: page.as_ref().map(|page| match (page.framed, page.by_hand) {
                (true, _) => ScreenPopEntry::Frame,
                (false, true) => ScreenPopEntry::Link,
                (false, false) => ScreenPopEntry::Window,
            }),
            lookup_url: look_up.as_ref().map(|look_up| look_up.url.as_str().to_owned()),
            lookup_within: look_up.as_ref().map(|look_up| Duration(look_up.within)),
            lookup_addresses: look_up
                .iter()
                .flat_map(|look_up| look_up.addresses.clone())
                .collect(),
            canned_replies: canned_replies.map(|reply| (reply.id, reply.text)).collect(),
            steps: steps.iter().map(StepEntry::from_config).collect(),
        }
    }

    /// Validates the entry and builds the complete queue.
    pub(super) fn to_object(&self) -> Result<WholeQueue, Rejection> {
        Ok(WholeQueue {
            config: self.to_config()?,
            callbacks: self.callbacks()?,
            recording: self.recording()?,
            card: self.screen_pop()?,
            options: QueueOptions {
                ring_again: self.ring_again.unwrap_or_default(),
                ring_all: self.ring_all.filter(|count| *count > 1).unwrap_or_default(),
                ignores_redials: self.redial == Some(false),
                call_back_abandoned: self.call_back_abandoned.unwrap_or_default(),
                pick: self.pick.unwrap_or_default(),
                chat_threshold: self.thresholds.and_then(|it| it.chat).map(|it| it.0),
                email_threshold: self.thresholds.and_then(|it| it.email).map(|it| it.0),
                message_threshold: self.thresholds.and_then(|it| it.message).map(|it| it.0),
                past_for: self.past_for.map_or_else(PastFor::default, |Named(past_for)| past_for),
            },
            treatment: CallTreatment {
                prompts: self.prompts()?,
                exits: self.exits()?,
                empty: self.empty.as_ref().map(OverflowEntry::to_config),
                canned_replies: CannedReplies::new(self.canned_replies.clone())?,
            },
        })
    }

    fn to_config(&self) -> Result<QueueConfig, Rejection> {
        let defaults = QueueConfig::new(self.id.0.clone(), self.name.0.clone());
        let millis = |entry: Option<Duration>, default| entry.map_or(default, |d| d.0);
        let list = self.channels.as_deref();
        let steps: Result<Vec<_>, _> = self.steps.iter().map(StepEntry::to_config).collect();
        let steps = steps?;
        QueueConfig {
            channels: list.map_or(defaults.channels, |names| {
                names.iter().fold(Channels::NONE, |set, name| set.with(name.0))
            }),
            target: self.target.map_or(defaults.target, |t| ServiceTarget {
                percent: t.percent,
                within: t.within.0,
                short_abandon: millis(t.short_abandon, defaults.target.short_abandon),
            }),
            steps: if steps.is_empty() { defaults.steps } else { steps },
            head_starts: self.head_starts.iter().map(|(p, h)| (p.0, h.0)).collect(),
            strategy: self.strategy.map_or(defaults.strategy, |name| name.0),
            site_policy: self
                .site_policy
                .as_ref()
                .map_or(defaults.site_policy, SitePolicyEntry::to_config),
            offer_timeout: millis(self.offer_timeout, defaults.offer_timeout),
            connect_timeout: millis(self.connect_timeout, defaults.connect_timeout),
            cool_down: millis(self.cool_down, defaults.cool_down),
            wrap_up: millis(self.wrap_up, defaults.wrap_up),
            handle_max: millis(self.handle_max, defaults.handle_max),
            preferred_wait: millis(self.preferred_wait, defaults.preferred_wait),
            length_max: self.length_max.unwrap_or(defaults.length_max),
            wait_max: millis(self.wait_max, defaults.wait_max),
            overflow: self.overflow.as_ref().map_or(defaults.overflow, OverflowEntry::to_config),
            closed: self.closed.as_ref().map_or(defaults.closed, OverflowEntry::to_config),
            calendar: self.calendar.as_ref().map(|id| id.0.clone()),
            auto_answer: self.auto_answer.unwrap_or(defaults.auto_answer),
            id: defaults.id,
            name: defaults.name,
        }
        .normalise()
    }
}

impl StepEntry {
    fn from_config(step: &Step) -> Self {
        let Step { after, skills, sites, extra_queues, head_start } = step;
        Self {
            after: Duration(*after),
            head_start: Some(Duration(*head_start)),
            sites: sites.iter().cloned().map(Text).collect(),
            extra_queues: extra_queues.iter().cloned().map(Text).collect(),
            skills: skills
                .iter()
                .map(|needed| (Text(needed.skill.clone()), u32::from(needed.level.get())))
                .collect(),
        }
    }

    fn to_config(&self) -> Result<Step, Rejection> {
        let skills: Result<Arc<[_]>, _> = self
            .skills
            .iter()
            .map(|(skill, level)| {
                Ok::<_, Rejection>(Requirement {
                    skill: skill.0.clone(),
                    level: SkillLevel::new(*level)?,
                })
            })
            .collect();
        Ok(Step {
            after: self.after.0,
            skills: skills?,
            sites: self.sites.iter().map(|id| id.0.clone()).collect(),
            extra_queues: self.extra_queues.iter().map(|id| id.0.clone()).collect(),
            head_start: self.head_start.map_or(Millis::ZERO, |d| d.0),
        })
    }
}

impl SitePolicyEntry {
    fn from_config(policy: &SitePolicy) -> Self {
        match policy {
            SitePolicy::Any => Self::Any,
            SitePolicy::LocalFirst { spill_after } => {
                Self::LocalFirst { spill_after: Duration(*spill_after) }
            }
            SitePolicy::Shares(shares) => Self::Shares(
                shares.iter().map(|(site, share)| (Text(site.clone()), *share)).collect(),
            ),
            SitePolicy::FreeCapacity { hysteresis } => {
                Self::FreeCapacity { hysteresis: *hysteresis }
            }
        }
    }

    fn to_config(&self) -> SitePolicy {
        match self {
            Self::Any => SitePolicy::Any,
            Self::LocalFirst { spill_after } => {
                SitePolicy::LocalFirst { spill_after: spill_after.0 }
            }
            Self::Shares(shares) => SitePolicy::Shares(
                shares.iter().map(|(site, share)| (site.0.clone(), *share)).collect(),
            ),
            Self::FreeCapacity { hysteresis } => {
                SitePolicy::FreeCapacity { hysteresis: *hysteresis }
            }
        }
    }
}
