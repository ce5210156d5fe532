//! A centre in virtual time, with the real planner and state machine, and simulated people.
//!
//! Conversations last 120 s and wrap-up 20 s on average, both exponentially distributed. A customer
//! answers after 4 to 20 s. Of the other calls, a third are busy after 2 s, and the rest ring 25 s.

use std::collections::BTreeMap;

use acd::Centre;
use acd::asset::{Asset, AssetId};
use acd::channel::Channel;
use acd::command::{
    AgentCommand, BridgeFailure, ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue,
    Submission, WorkCommand,
};
use acd::config::{AgentConfig, Assignment, Grade, QueueConfig};
use acd::event::{ContactEvent, Event};
use acd::features::campaigns::{CallListPart, Campaign, CampaignCommand, default_settings};
use acd::features::prompts::{PromptAudio, PromptCommand};
use acd::ids::{
    AgentId, CampaignId, ContactId, NodeId, OfferToken, PrincipalId, PromptId, QueueId, SiteId,
};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::{LogTime, Millis};
use dialler::{Planner, Situation};
use prost::Message;
use proto::stored::v1::{
    CallListRow, CallListRows, CampaignSettings, DialCause, DialFault, DialMode,
};
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

/// Monday 4 January 2027, 09:00 UTC.
pub const START_MS: u64 = 1_799_053_200_000;
const STEP_MS: u64 = 500;
pub const ASSET: Asset = Asset { id: AssetId([1; 32]), bytes: 16_044 };

pub fn settings(mode: DialMode) -> CampaignSettings {
    CampaignSettings {
        queue: "sales".into(),
        caller_id: "+380442000000".into(),
        mode: mode.into(),
        time_zone: "UTC".into(),
        ends_ms: START_MS + Millis::days(30).0,
        abandon_prompt: Some("sorry".into()),
        ..default_settings()
    }
}

pub fn list(rows: u32) -> CallListRows {
    let row = |line| CallListRow {
        number: format!("+38032{line:07}"),
        time_zone: "UTC".into(),
        line,
        ..Default::default()
    };
    CallListRows { rows: (0..rows).map(row).collect(), ..Default::default() }
}

pub struct Simulation {
    pub centre: Centre,
    pub now: u64,
    index: u64,
    rng: SmallRng,
    /// The future commands of customers and agents, by time.
    agenda: BTreeMap<u64, Vec<Command>>,
    planner: Option<Planner>,
    pub answer_rate: f64,
    pub inbound_per_hour: f64,
    pub blocked: Vec<String>,
    pub invalid: Vec<String>,
    /// Returns the carrier's immediate rejection of a row, if any.
    pub carrier: fn(u32) -> Option<DialFault>,
    /// The row and time of each attempt.
    pub dialled: Vec<(u32, u64)>,
    pub inbound_waits: Vec<Millis>,
}

impl Simulation {
    pub fn new(seed: u64, agents: u32, settings: CampaignSettings, list: &CallListRows) -> Self {
        let mut it = Self {
            centre: Centre::new(),
            now: START_MS,
            index: 0,
            rng: SmallRng::seed_from_u64(seed),
            agenda: BTreeMap::new(),
            planner: None,
            answer_rate: 0.3,
            inbound_per_hour: 0.0,
            blocked: Vec::new(),
            invalid: Vec::new(),
            carrier: |_| None,
            dialled: Vec::new(),
            inbound_waits: Vec::new(),
        };
        it.configure(agents).unwrap();
        let (campaign, parts) = (
            CampaignId::new("renewals").unwrap(),
            vec![CallListPart { asset: ASSET, rows: list.rows.len() as u32 }],
        );
        it.apply(
            "admin",
            CampaignCommand::Create {
                campaign,
                settings: settings.into(),
                list: parts,
                paused: false,
            },
        )
        .unwrap();
        it.change_leader(list);
        it
    }

    /// Replaces the planner by one without caches.
    pub fn change_leader(&mut self, list: &CallListRows) {
        self.planner =
            Some(Planner::new(self.campaign(), vec![list.encode_to_vec().into()]).unwrap());
    }

    fn configure(&mut self, agents: u32) -> Result<(), Rejection> {
        let (site, queue, name) =
            (SiteId::new("kyiv")?, QueueId::new("sales")?, Label::new("test")?);
        let (admin, pbx, node) = (PrincipalId::new("admin")?, PrincipalId::new("pbx")?, NodeId(1));
        self.apply(
            "admin",
            ClusterCommand::Init {
                cluster: name.clone(),
                site: site.clone(),
                admin,
                replay: false,
                rules: Some(acd::level::LATEST),
            },
        )?;
        let roles = Roles::of(&[Role::Ingress, Role::Gateway]);
        self.apply(
            "admin",
            ConfigCommand::PutPrincipal {
                principal: pbx.clone(),
                roles,
                site: Some(site.clone()),
                expected: None,
            },
        )?;
        self.apply("node-1", ContactCommand::Attach { ingress: pbx, node })?;
        let config = QueueConfig::new(queue.clone(), name.clone());
        self.apply("admin", ConfigCommand::PutQueue { config, expected: None })?;
        let audio = vec![PromptAudio { language: None, asset: ASSET }];
        self.apply("admin", PromptCommand::Put { prompt: PromptId::new("sorry")?, audio })?;
        for number in 0..agents {
            let agent = AgentId::new(&format!("agent-{number}"))?;
            let queues = vec![Assignment { queue: queue.clone(), grade: Grade::new(1)? }];
            let config = AgentConfig {
                queues,
                ..AgentConfig::new(agent.clone(), name.clone(), site.clone())
            };
            self.apply("admin", ConfigCommand::PutAgent { config, expected: None })?;
            if let Reply::LoggedIn { epoch, .. } =
                self.apply("pbx", AgentCommand::LogIn { agent: agent.clone(), node })?
            {
                self.apply("pbx", AgentCommand::Ready { agent, epoch })?;
            }
        }
        Ok(())
    }

    pub fn campaign(&self) -> &Campaign {
        self.centre.campaigns().next().unwrap()
    }

    pub fn apply(&mut self, who: &str, command: impl Into<Command>) -> Result<Reply, Rejection> {
        self.index += 1;
        let (submission, mut events) =
            (Submission::new(PrincipalId::new(who)?, command.into()), Vec::new());
        let reply = self.centre.apply(self.index, LogTime(self.now), submission, &mut events);
        for event in events {
            if let Event::Contact { contact, what } = event
                && let Some((delay, command)) = self.reaction(contact, &what)
            {
                self.agenda.entry(self.now + delay).or_default().push(command);
            }
        }
        reply
    }

    fn ring(&mut self) -> (u64, Option<BridgeFailure>) {
        if self.rng.random_bool(self.answer_rate) {
            (self.rng.random_range(4_000..20_000), None)
        } else if self.rng.random_ratio(1, 3) {
            (2_000, Some(BridgeFailure::CustomerBusy))
        } else {
            (25_000, Some(BridgeFailure::CustomerNoAnswer))
        }
    }

    /// Dials a customer for the offer `token` or on a predictive line, and returns the report.
    fn call_customer(&mut self, contact: ContactId, token: Option<OfferToken>) -> (u64, Command) {
        let fault = (self.carrier)(contact.as_str().rsplit('-').next().unwrap().parse().unwrap());
        let (delay, failure) = match fault {
            Some(DialFault::Number) => (100, Some(BridgeFailure::CustomerWrongNumber)),
            Some(_) => (100, Some(BridgeFailure::NoLine)),
            None => self.ring(),
        };
        let cause = DialCause { fault: fault.unwrap_or_default().into(), ..DialCause::default() };
        let report = match (failure, token) {
            (Some(failure), _) => {
                CampaignCommand::ReportDial { contact, token, failure, cause }.into()
            }
            (None, Some(token)) => ContactCommand::Bridged { contact, token }.into(),
            (None, None) => CampaignCommand::ReportLine { contact, failure }.into(),
        };
        (delay, report)
    }

    fn reaction(&mut self, contact: ContactId, event: &ContactEvent) -> Option<(u64, Command)> {
        let live = self.centre.contact(&contact)?;
        let (is_outbound, is_new) = (live.is_outgoing(), live.arrived.0 == self.now);
        Some(match *event {
            ContactEvent::Scheduled { .. } if is_outbound => self.call_customer(contact, None),
            ContactEvent::Offered { token, .. } if !is_outbound => {
                (0, WorkCommand::Accept { contact, token }.into())
            }
            ContactEvent::Accepted { token, .. } if is_outbound && is_new => {
                self.call_customer(contact, Some(token))
            }
            ContactEvent::Accepted { token, .. } => {
                (0, ContactCommand::Bridged { contact, token }.into())
            }
            ContactEvent::Connected { token, waited, .. } => {
                self.inbound_waits.extend((!is_outbound).then_some(waited));
                let [talk, wrap_up] =
                    [120e3, 20e3].map(|mean| -mean * (1.0 - self.rng.random::<f64>()).ln());
                (
                    (talk + wrap_up) as u64,
                    WorkCommand::Complete { contact, token, disposition: None, resolved: None }
                        .into(),
                )
            }
            _ => return None,
        })
    }

    /// Runs for `duration`, and asserts at each step that the abandonment limit holds.
    pub fn run(&mut self, duration: Millis) {
        for _ in 0..duration.0 / STEP_MS {
            self.now += STEP_MS;
            self.apply("node-1", ClusterCommand::Tick).unwrap();
            if self.rng.random_bool(self.inbound_per_hour * STEP_MS as f64 / 3.6e6) {
                let id = ContactId::new(&format!("inbound-{}", self.now)).unwrap();
                let call = Enqueue::new(id, QueueId::new("sales").unwrap(), Channel::Voice);
                self.apply("pbx", ContactCommand::Enqueue(call)).unwrap();
            }
            while let Some(due) = self.agenda.first_entry().filter(|it| *it.key() <= self.now) {
                for command in due.remove() {
                    self.apply("pbx", command).unwrap();
                }
            }
            self.dial();
            let Campaign { days, settings, .. } = self.campaign();
            assert!(days.iter().all(|it| it.abandoned * 1_000 <= it.answered * settings.abandon_limit_permille), "{days:?}");
        }
    }

    /// Applies one plan, without a preceding log entry.
    pub fn dial(&mut self) {
        let Some(situation) = Situation::of(&self.centre, self.campaign(), LogTime(self.now))
        else {
            return;
        };
        let is_blocked = |number: &str| self.blocked.iter().any(|it| it == number);
        let is_invalid = |number: &str| self.invalid.iter().any(|it| it == number);
        for command in self.planner.as_mut().unwrap().plan(&situation, is_blocked, is_invalid) {
            if let CampaignCommand::Dial { order, .. } = &command {
                self.dialled.push((order.row, self.now));
            }
            self.apply("node-1", command).expect("the planner applies the state machine's rules");
        }
    }
}
