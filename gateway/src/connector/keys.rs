//! Feature codes and DTMF input from agents and callers: ready, break, rating.

use std::time::Duration;

use proto::stored::v1 as stored;
use proto::stored::v1::ChoiceList;
use proto::stored::v1::agent_command::{Command, NotReady};
use proto::stored::v1::contact_command::{Command as ContactCommand, RecordCsat};
use tokio::time::{Instant, timeout};

use super::errands::Done;
use super::{Connector, Due};
use crate::ari::cause::BUSY;
use crate::ari::{Channel, Request};
use crate::directory::{Directory, Seat};
use crate::phone_agents::{Disposition, PATIENCE, Wish};

/// How long the channel stays up for the confirmation tone.
const TONE_DURATION: Duration = Duration::from_millis(700);
/// The confirmation tone.
const TONE: &str = "tone:440/400";

/// The request behind an agent's feature code.
enum Key {
    Known(Wish),
    /// A break, with its code and the fallback reason from `gateway.toml`.
    Break(String, Option<String>),
    /// The end of wrap-up, with a disposition code.
    Done(String),
}

impl Key {
    /// Resolves the code. Returns `None` if it is not defined.
    async fn look_up(self, directory: &Directory) -> Option<Wish> {
        let choices = |list, key: String| async move {
            let found = directory.choices(list, &key).await;
            let found = found.inspect_err(|error| tracing::warn!(%error, key, "failed to look up the dialled reason or disposition code"));
            found.unwrap_or_default()
        };
        match self {
            Self::Known(wish) => Some(wish),
            Self::Break(key, own) => {
                let found = choices(ChoiceList::Breaks, key).await.into_iter().next();
                let reason = found.map(|choice| choice.id).or(own);
                Some(Wish::Break(reason.unwrap_or_else(|| "break".to_owned())))
            }
            Self::Done(key) => {
                let found = choices(ChoiceList::Dispositions, key).await.into_iter();
                let found =
                    found.map(|stored::Choice { id, queues, .. }| Disposition { id, queues });
                let found: Vec<_> = found.collect();
                (!found.is_empty()).then_some(Wish::Done(found))
            }
        }
    }
}

impl Connector {
    /// Handles a feature code from an agent's phone: `Stasis(quorumcall,duty,VERB,PHONE[,KEY])`.
    pub(super) fn on_feature_code(&mut self, args: &[String], channel: &Channel) {
        if !self.unowned.keys.insert(channel.id.clone()) {
            return; // Already found by reconciliation.
        }
        let key = args.get(3).cloned().unwrap_or_default();
        let wish = match args.get(1).map(String::as_str) {
            Some("ready") => Key::Known(Wish::Ready),
            Some("pause") => {
                let own = self.shared.config.breaks.get(&key).cloned();
                Key::Break(key.clone(), own)
            }
            Some("done") if key.is_empty() => Key::Known(Wish::Done(Vec::new())),
            Some("done") => Key::Done(key.clone()),
            Some("out") => Key::Known(Wish::LogOut),
            verb => {
                tracing::error!(
                    verb,
                    "unknown key action in the dial plan; expected ready, pause, done or out"
                );
                return self.ask(Request::hang_up(&channel.id, BUSY));
            }
        };
        let phone = args.get(2).filter(|phone| !phone.is_empty()).cloned();
        let Some(phone) = phone.or_else(|| channel.phone().map(str::to_owned)) else {
            return self.ask(Request::hang_up(&channel.id, BUSY));
        };
        // When hot-desking, agents identify themselves by the name of their own phone on the
        // roster.
        let is_ready = matches!(wish, Key::Known(Wish::Ready));
        let own = Some(key).filter(|own| is_ready && !own.is_empty());
        let (cluster, line) = (self.cluster.clone(), channel.id.clone());
        let site = self.shared.config.site.as_str().to_owned();
        let is_here = self.phones.agents.agent_at(&phone).is_some();
        let there = self.agent_of(&phone);
        let found = async move {
            let directory = &cluster.directory;
            let agent = match own {
                Some(own) => directory.guest(&own, &site).await,
                None => there.await,
            };
            let agent = agent
                .inspect_err(|error| tracing::warn!(%error, "failed to look up the phone's agent"));
            let (agent, wish) = (agent.ok()??, wish.look_up(directory).await?);
            if let Wish::Break(reason) = &wish
                && !is_here
            {
                // A break keeps an open desktop session. Only logging in on the phone alone
                // replaces it.
                let seat = directory.seat(&agent).await;
                let seat = seat.inspect_err(
                    |error| tracing::warn!(%error, "failed to look up the agent's session"),
                );
                if let Seat::Desktop(epoch) = seat.ok()?? {
                    let not_ready = NotReady { agent, epoch, reason: reason.clone() };
                    let done = cluster.give(Command::NotReady(not_ready)).await;
                    let done = done.inspect_err(
                        |error| tracing::warn!(%error, "failed to start the agent's break"),
                    );
                    return Some(Done::Answered { line, is_done: done.is_ok() });
                }
            }
            Some(Done::Key { agent, phone, line: Some(line), wish })
        };
        let refused = Done::Answered { line: channel.id.clone(), is_done: false };
        self.spawn_request(async move {
            let found = timeout(PATIENCE, found).await.ok().flatten();
            Some(found.unwrap_or(refused))
        });
    }

    /// Executes a feature code once the agent is known.
    pub(super) fn fulfil(&mut self, agent: &str, phone: String, line: Option<String>, wish: Wish) {
        let site = self.shared.config.site.as_str().to_owned();
        let phone = stored::Phone { name: phone, site };
        let is_taken = self.phones.agents.wish(agent, phone, wish, line.clone());
        if let Some(line) = line.filter(|_| !is_taken) {
            self.answer_feature_code(line, false);
        }
    }

    /// Confirms a feature code with a tone, or rejects it with busy.
    pub(super) fn answer_feature_code(&mut self, line: String, is_done: bool) {
        if !self.unowned.keys.contains(&line) {
            return; // The phone has hung up.
        }
        if !is_done {
            return self.ask(Request::hang_up(&line, BUSY));
        }
        self.ask(Request::answer(&line));
        self.ask(Request::play(&line, &format!("qc-key-{line}"), &[TONE.to_owned()]));
        self.timeline.note(Instant::now() + TONE_DURATION, Due::HangUp(line));
    }

    /// Handles a customer's rating from 1 (worst) to 5 (best):
    /// `Stasis(quorumcall,csat,CONTACT,KEY)`.
    pub(super) fn on_csat_rating(&mut self, args: &[String], channel: &Channel) {
        let key = args.get(2).and_then(|key| key.parse::<u32>().ok());
        if let (Some(contact), Some(key @ 1..=5)) = (args.get(1), key) {
            let (contact, score) = (contact.clone(), (key - 1) * 25);
            self.tell(ContactCommand::RecordCsat(RecordCsat { contact, score }));
        }
        self.ask(Request::go_on(&channel.id));
    }
}
