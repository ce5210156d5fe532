//! Feature codes and DTMF input from agents and callers: ready, break, rating.

use std::time::Duration;

use proto::stored::v1 as stored;
use proto::stored::v1::ChoiceList;
use proto::stored::v1::agent_command::{Command, NotReady};
use proto::stored::v1::contact_command::{Command as ContactCommand, RecordCsat, RecordSurvey};
use tokio::time::{Instant, timeout};

use super::pin_entry::{LoginEvent, PhoneLogin};
use crate::ari::cause::BUSY;
use crate::ari::{Channel, Request};
use crate::cluster::directory::{Directory, LoginKind};
use crate::connector::background_requests::BackgroundResult;
use crate::connector::{Connector, Scheduled};
use crate::phone_agents::{Disposition, KeypadRequest, REQUEST_TIMEOUT};

/// How long a channel stays up to play the tone that confirms a feature code.
const TONE_DURATION: Duration = Duration::from_millis(700);
/// The media URI of the tone that confirms a feature code.
const CONFIRMATION_TONE: &str = "tone:440/400";

/// An agent's request, as dialled with a feature code. Any break reason or disposition code in it
/// has not been resolved yet.
enum FeatureCode {
    Resolved(KeypadRequest),
    /// Start a break. Holds the dialled reason code and a fallback reason from `gateway.toml`. The
    /// fallback is used if the cluster does not define the code.
    Break(String, Option<String>),
    /// End wrap-up. Holds the dialled disposition code.
    EndWrapUp(String),
}

impl FeatureCode {
    /// Resolves the feature code to an agent request, looking up break reasons and dispositions in
    /// `directory`. Returns `None` if the code is not defined.
    async fn resolve(self, directory: &Directory) -> Option<KeypadRequest> {
        let choices = |list, key: String| async move {
            let found = directory.codes_for_key(list, &key).await;
            let found = found.inspect_err(|error| tracing::warn!(%error, key, "failed to look up the dialled reason or disposition code"));
            found.unwrap_or_default()
        };
        match self {
            Self::Resolved(request) => Some(request),
            Self::Break(key, own) => {
                let found = choices(ChoiceList::Breaks, key).await.into_iter().next();
                let reason = found.map(|choice| choice.id).or(own);
                Some(KeypadRequest::Break(reason.unwrap_or_else(|| "break".to_owned())))
            }
            Self::EndWrapUp(key) => {
                let found = choices(ChoiceList::Dispositions, key).await.into_iter();
                let found =
                    found.map(|stored::Choice { id, queues, .. }| Disposition { id, queues });
                let found: Vec<_> = found.collect();
                (!found.is_empty()).then_some(KeypadRequest::EndWrapUp(found))
            }
        }
    }
}

impl Connector {
    /// Handles a feature code from an agent's phone: `Stasis(quorumcall,duty,VERB,PHONE[,KEY])`.
    pub(in crate::connector) fn on_feature_code(&mut self, args: &[String], channel: &Channel) {
        if !self.unowned.feature_codes.insert(channel.id.clone()) {
            return; // Already found by reconciliation.
        }
        let key = args.get(3).cloned().unwrap_or_default();
        let request = match args.get(1).map(String::as_str) {
            Some("ready") => FeatureCode::Resolved(KeypadRequest::Ready),
            Some("pause") => {
                let own = self.context.config.breaks.get(&key).cloned();
                FeatureCode::Break(key.clone(), own)
            }
            Some("done") if key.is_empty() => {
                FeatureCode::Resolved(KeypadRequest::EndWrapUp(Vec::new()))
            }
            Some("done") => FeatureCode::EndWrapUp(key.clone()),
            Some("out") => FeatureCode::Resolved(KeypadRequest::LogOut),
            Some("queue") => return self.toggle_queue(&key, channel),
            verb => {
                tracing::error!(
                    verb,
                    "unknown key action in the dial plan; expected ready, pause, done, out or queue"
                );
                return self.request(Request::hang_up(&channel.id, BUSY));
            }
        };
        let phone = args.get(2).filter(|phone| !phone.is_empty()).cloned();
        let Some(phone) = phone.or_else(|| channel.phone().map(str::to_owned)) else {
            return self.request(Request::hang_up(&channel.id, BUSY));
        };
        // When hot-desking, agents identify themselves by the name of their own phone on the
        // roster.
        let is_ready = matches!(request, FeatureCode::Resolved(KeypadRequest::Ready));
        let own = Some(key).filter(|own| is_ready && !own.is_empty());
        let (cluster, line) = (self.cluster.clone(), channel.id.clone());
        let site = self.context.config.site.as_str().to_owned();
        let local_agent = self.phones.agents.agent_at(&phone).map(str::to_owned);
        let occupant = self.agent_of(&phone);
        let found = async move {
            let directory = &cluster.directory;
            let agent = match own {
                Some(own) => directory.hot_desking_agent(&own, &site).await,
                None => occupant.await,
            };
            let agent = agent
                .inspect_err(|error| tracing::warn!(%error, "failed to look up the phone's agent"));
            let (agent, request) = (agent.ok()??, request.resolve(directory).await?);
            if let KeypadRequest::Break(reason) = &request
                && local_agent.is_none()
            {
                // A break keeps an open desktop session. Only logging in on the phone alone
                // replaces it.
                let login = directory.login_kind(&agent).await;
                let login = login.inspect_err(
                    |error| tracing::warn!(%error, "failed to look up the agent's session"),
                );
                if let LoginKind::Desktop(epoch) = login.ok()?? {
                    let not_ready = NotReady { agent, epoch, reason: reason.clone() };
                    let done = cluster.submit(Command::NotReady(not_ready)).await;
                    let done = done.inspect_err(
                        |error| tracing::warn!(%error, "failed to start the agent's break"),
                    );
                    return Some(BackgroundResult::FeatureCodeOutcome {
                        line,
                        succeeded: done.is_ok(),
                    });
                }
            }
            let may_log_in = matches!(request, KeypadRequest::Ready | KeypadRequest::Break(_));
            if may_log_in && local_agent.as_ref() != Some(&agent) {
                let login = PhoneLogin { agent, phone, line, request, prompts: 0 };
                return Some(BackgroundResult::Login(LoginEvent::Requested(login)));
            }
            Some(BackgroundResult::FeatureCode { agent, phone, line: Some(line), request })
        };
        let refused =
            BackgroundResult::FeatureCodeOutcome { line: channel.id.clone(), succeeded: false };
        self.spawn_request(async move {
            let found = timeout(REQUEST_TIMEOUT, found).await.ok().flatten();
            Some(found.unwrap_or(refused))
        });
    }

    /// Executes a feature code once the agent is known, and may use the phone.
    pub(in crate::connector) fn execute_feature_code(
        &mut self,
        agent: &str,
        phone: String,
        channel_id: Option<String>,
        request: KeypadRequest,
        pin_set_at_ms: Option<u64>,
    ) {
        let site = self.context.config.site.as_str().to_owned();
        let phone = stored::Phone { name: phone, site };
        let is_taken =
            self.phones.agents.submit(agent, phone, request, channel_id.clone(), pin_set_at_ms);
        if let Some(channel_id) = channel_id.filter(|_| !is_taken) {
            self.answer_feature_code(channel_id, false);
        }
    }

    /// Responds to the feature code dialled on `channel_id`: plays a confirmation tone if it
    /// `succeeded`, and otherwise hangs up as busy.
    pub(in crate::connector) fn answer_feature_code(
        &mut self,
        channel_id: String,
        succeeded: bool,
    ) {
        self.answer_with_tone(channel_id, succeeded.then_some(CONFIRMATION_TONE));
    }

    /// Responds to the feature code dialled on `channel_id` with `tone`, or without one, hangs up as
    /// busy.
    pub(in crate::connector) fn answer_with_tone(
        &mut self,
        channel_id: String,
        tone: Option<&str>,
    ) {
        if !self.unowned.feature_codes.contains(&channel_id) {
            return; // The phone has hung up.
        }
        let Some(tone) = tone else {
            return self.request(Request::hang_up(&channel_id, BUSY));
        };
        self.request(Request::answer(&channel_id));
        self.request(Request::play(
            &channel_id,
            &format!("qc-key-{channel_id}"),
            &[tone.to_owned()],
        ));
        self.timeline.schedule(Instant::now() + TONE_DURATION, Scheduled::HangUp(channel_id));
    }

    /// Handles a survey answer: `Stasis(quorumcall,csat,CONTACT,1-5)` or
    /// `Stasis(quorumcall,nps,CONTACT,0-10)`. Other input counts as no answer.
    pub(in crate::connector) fn on_survey_answer(&mut self, args: &[String], channel: &Channel) {
        if let [question, contact, digits, ..] = args {
            let contact = contact.clone();
            match (question.as_str(), digits.parse::<u32>()) {
                ("csat", Ok(key @ 1..=5)) => {
                    let score = (key - 1) * 25;
                    self.submit(ContactCommand::RecordCsat(RecordCsat { contact, score }));
                }
                ("nps", Ok(score @ 0..=10)) => {
                    let survey = RecordSurvey { contact, csat: None, nps: Some(score) };
                    self.submit(ContactCommand::RecordSurvey(survey));
                }
                _ => {}
            }
        }
        self.request(Request::return_to_dialplan(&channel.id));
    }
}
