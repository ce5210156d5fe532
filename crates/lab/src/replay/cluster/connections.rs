//! Connections from the replay to the leader: one command stream per principal and one watch.
//!
//! If a connection breaks or a command does not reach the log, all are reopened to the current
//! leader and the commands are resent one at a time. Commands carry ids and tokens, so they are
//! idempotent.

use std::collections::BTreeMap;
use std::time::Duration;

use acd::codec::{encode_submission, event_from_stored, reply_from_stored};
use acd::command::{ClusterCommand, ContactCommand, Submission};
use acd::event::Event;
use acd::ids::{ContactId, PrincipalId};
use acd::reply::Reply;
use acd::time::LogTime;
use cli::{ErrorCode, Failure};
use client::commands::CommandStream;
use client::watch::{Watch, WatchError};
use client::{Client, ClientError};
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::answer::{Answer, Refused};
use tokio::time::{Instant, sleep, timeout};
use tonic::transport::Channel;

use crate::replay::playback::script::rejection_failure;
use crate::testbed::{Testbed, cluster_failure};

/// Timeout for the cluster's response to a replayed command and for its events. Longer than the
/// node's own command timeout.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(15);
/// Time without progress after which the replay is aborted.
const STALL_TIMEOUT: Duration = Duration::from_secs(60);
/// Retry delay after a failed command.
const RETRY_DELAY: Duration = Duration::from_millis(50);

/// The outcome of a command.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum CommandOutcome {
    Committed { index: u64, reply: Reply },
    Rejected(Refused),
}

impl CommandOutcome {
    /// Returns the command's log index.
    pub(super) fn index(&self) -> u64 {
        match self {
            Self::Committed { index, .. } | Self::Rejected(Refused { index, .. }) => *index,
        }
    }
}

/// The outcomes of a batch of commands.
pub(super) struct BatchOutcomes {
    /// The outcomes in command order.
    pub(super) outcomes: Vec<CommandOutcome>,
    /// Whether no command was retried, in which case each command's events are at the log index in
    /// its outcome.
    pub(super) first_try: bool,
}

struct PrincipalStream {
    client: Client,
    stream: Option<CommandStream>,
}

pub(super) struct Connections {
    streams: BTreeMap<PrincipalId, PrincipalStream>,
    operator: PrincipalId,
    pub(super) desktops: PrincipalId,
    /// Index of the leader's endpoint.
    leader_index: usize,
    watch: Option<Watch>,
    /// The watch's resume token: the position of the last log entry whose events were received.
    token: api::Token,
    /// The log time to which the replay last advanced the cluster's clock.
    pub(super) now: LogTime,
    /// The index of the last log entry that may have set or moved one of the centre's timers.
    pub(super) last_changed_index: u64,
    /// The cached time at which the centre's next timer fires (`None` if no timer is set), with the
    /// log index at which it was read.
    pub(super) due: Option<(u64, Option<LogTime>)>,
}

impl Connections {
    /// Creates connections for the operator, the desktop gateway and the ingresses.
    pub(super) async fn new(
        testbed: &Testbed,
        desktops: PrincipalId,
        ingresses: &[PrincipalId],
    ) -> Result<Self, Failure> {
        let operator = testbed.operator_name().clone();
        let mut streams = BTreeMap::new();
        streams.insert(
            operator.clone(),
            PrincipalStream { client: testbed.operator()?, stream: None },
        );
        for principal in ingresses.iter().chain([&desktops]) {
            let party = PrincipalStream { client: testbed.client(principal)?, stream: None };
            streams.insert(principal.clone(), party);
        }
        let mut connections = Self {
            streams,
            operator,
            desktops,
            leader_index: 0,
            watch: None,
            token: api::Token::default(),
            now: LogTime(0),
            last_changed_index: 0,
            due: None,
        };
        let at = connections.client(&connections.operator)?.leader().await;
        connections.leader_index = at.map_err(|error| cluster_failure(&error))?;
        let answer = Client::cluster_at(connections.channel(&connections.operator)?).await;
        let freshness =
            answer.map_err(|error| cluster_failure(&error))?.freshness.unwrap_or_default();
        connections.token = freshness.token.unwrap_or_default();
        Ok(connections)
    }

    pub(super) fn operator_submission(
        &self,
        command: impl Into<acd::command::Command>,
    ) -> Submission {
        Submission::new(self.operator.clone(), command.into())
    }

    /// Returns a command that advances log time to `to`. Its reply includes the time at which the
    /// centre's next timer fires.
    pub(super) fn advance(&self, to: LogTime) -> Submission {
        Submission::new(self.desktops.clone(), ClusterCommand::AdvanceTo { to }.into())
    }

    /// Like [`advance`](Self::advance), but as the operator, for use before the gateway principal
    /// exists.
    pub(super) fn advance_by_operator(&self, to: LogTime) -> Submission {
        self.operator_submission(ClusterCommand::AdvanceTo { to })
    }

    /// Makes the watch skip all events up to log index `index`.
    pub(super) fn skip_to(&mut self, index: u64) {
        self.token.index = self.token.index.max(index);
    }

    fn client(&self, principal: &PrincipalId) -> Result<&Client, Failure> {
        match self.streams.get(principal) {
            Some(party) => Ok(&party.client),
            None => Err(unknown_principal(principal)),
        }
    }

    /// Returns a principal's channel to the leader.
    pub(super) fn channel(&self, principal: &PrincipalId) -> Result<Channel, Failure> {
        let channel = self.client(principal)?.node(self.leader_index);
        channel.ok_or_else(|| cluster_failure(&ClientError::NoEndpoint))
    }

    /// Returns the operator's channel to the leader.
    pub(super) fn operator_channel(&self) -> Result<Channel, Failure> {
        self.channel(&self.operator)
    }

    /// Submits a batch of commands and returns their outcomes. Each principal's commands apply in
    /// order; the order between principals is undefined.
    pub(super) async fn exchange(
        &mut self,
        submissions: &[Submission],
    ) -> Result<BatchOutcomes, Failure> {
        match self.try_exchange(submissions).await {
            Ok(outcomes) => return Ok(BatchOutcomes { outcomes, first_try: true }),
            Err(error) if is_final(&error) => return Err(cluster_failure(&error)),
            Err(_) => {}
        }
        let mut outcomes = Vec::with_capacity(submissions.len());
        for submission in submissions {
            outcomes.push(self.retry_until_definite(submission).await?);
        }
        Ok(BatchOutcomes { outcomes, first_try: false })
    }

    /// Retries a command until it has a definite outcome.
    async fn retry_until_definite(
        &mut self,
        submission: &Submission,
    ) -> Result<CommandOutcome, Failure> {
        let until = Instant::now() + STALL_TIMEOUT;
        loop {
            self.reconnect().await;
            match self.try_exchange(std::slice::from_ref(submission)).await {
                Ok(outcomes) => {
                    if let Some(outcome) = outcomes.into_iter().next() {
                        return Ok(outcome);
                    }
                }
                Err(error) if is_final(&error) || Instant::now() >= until => {
                    return Err(cluster_failure(&error));
                }
                Err(_) => {}
            }
            sleep(RETRY_DELAY).await;
        }
    }

    /// Closes all connections and rediscovers the leader.
    async fn reconnect(&mut self) {
        for party in self.streams.values_mut() {
            party.stream = None;
        }
        self.watch = None;
        // If there is briefly no leader, retry the same node, which may soon know one.
        if let Some(party) = self.streams.get(&self.operator)
            && let Ok(at) = party.client.leader().await
        {
            self.leader_index = at;
        }
    }

    async fn try_exchange(
        &mut self,
        submissions: &[Submission],
    ) -> Result<Vec<CommandOutcome>, ClientError> {
        let at = self.leader_index;
        // Send in order of each principal's first command, although order is guaranteed only within
        // a stream.
        let mut by_principal: Vec<(&PrincipalId, Vec<usize>)> = Vec::new();
        for (number, Submission { principal, .. }) in submissions.iter().enumerate() {
            match by_principal.iter_mut().find(|(known, _)| *known == principal) {
                Some((_, numbers)) => numbers.push(number),
                None => by_principal.push((principal, vec![number])),
            }
        }
        for (principal, numbers) in &by_principal {
            let Some(party) = self.streams.get_mut(*principal) else {
                return Err(ClientError::NotFound { message: unknown_principal(principal).what });
            };
            let stream = match &mut party.stream {
                Some(stream) => stream,
                closed => {
                    let channel = party.client.node(at).ok_or(ClientError::NoEndpoint)?;
                    let opened = timeout(RESPONSE_TIMEOUT, CommandStream::open(channel)).await;
                    closed.insert(opened.map_err(|_| timeout_error())??)
                }
            };
            let commands = numbers.iter().map(|number| {
                let encoded = encode_submission(&submissions[*number]);
                (*number as u64, encoded.into())
            });
            stream.send(commands).await?;
        }
        let mut fates: Vec<Option<CommandOutcome>> = vec![None; submissions.len()];
        for (principal, numbers) in &by_principal {
            let stream = self.streams.get_mut(*principal).and_then(|party| party.stream.as_mut());
            let Some(stream) = stream else { return Err(timeout_error()) };
            let mut missing = numbers.len();
            while missing > 0 {
                let outcomes = timeout(RESPONSE_TIMEOUT, stream.next())
                    .await
                    .map_err(|_| timeout_error())??;
                for (tag, answer) in outcomes {
                    let place = usize::try_from(tag).ok().and_then(|tag| fates.get_mut(tag));
                    let Some(place) = place else { continue };
                    *place = Some(definite_outcome(answer)?);
                    missing = missing.saturating_sub(1);
                }
            }
        }
        fates.into_iter().map(|outcome| outcome.ok_or_else(timeout_error)).collect()
    }

    /// Waits for the events up to log index `index`.
    ///
    /// Set `has_events` if that entry is known to have events. Otherwise an idle watch is
    /// indistinguishable from a slow one, so a marker that the watch must deliver is written to the
    /// log.
    pub(super) async fn wait_for_events(
        &mut self,
        index: u64,
        has_events: bool,
    ) -> Result<Vec<Event>, Failure> {
        let up_to = if has_events { index } else { self.write_marker().await? };
        let until = Instant::now() + STALL_TIMEOUT;
        let mut events = Vec::new();
        while self.token.index < up_to {
            let last = match self.next_events().await {
                Ok(received) => {
                    for event in received {
                        events
                            .push(event_from_stored(event).map_err(|why| rejection_failure(&why))?);
                    }
                    continue;
                }
                Err(WatchError::Compacted) => return Err(missed_events_failure()),
                Err(WatchError::Elsewhere(last)) => last,
            };
            self.watch = None;
            if Instant::now() >= until {
                let error = ClientError::Unavailable { within: STALL_TIMEOUT, last };
                return Err(cluster_failure(&error));
            }
            sleep(RETRY_DELAY).await;
        }
        Ok(events)
    }

    async fn next_events(&mut self) -> Result<Vec<proto::stored::v1::Event>, WatchError> {
        let elsewhere = |error: ClientError| WatchError::Elsewhere(error.to_string());
        let late = |_| WatchError::Elsewhere("timed out waiting for events".to_owned());
        let watch = match &mut self.watch {
            Some(watch) => watch,
            closed => {
                let party = self.streams.get(&self.operator);
                let channel = party.and_then(|party| party.client.node(self.leader_index));
                let channel = channel.ok_or_else(|| elsewhere(ClientError::NoEndpoint))?;
                let opened = Watch::open(channel, Some(self.token), &[]);
                let opened = timeout(RESPONSE_TIMEOUT, opened).await.map_err(late)?;
                let watch = closed.insert(opened.map_err(elsewhere)?);
                timeout(RESPONSE_TIMEOUT, watch.started()).await.map_err(late)??;
                watch
            }
        };
        let received = timeout(RESPONSE_TIMEOUT, watch.next()).await.map_err(late)??;
        self.token = watch.token();
        Ok(received.events)
    }

    /// Writes a marker to the log: an administrative command that is rejected. It changes nothing
    /// but produces an audit entry, which the watch delivers.
    async fn write_marker(&mut self) -> Result<u64, Failure> {
        let nothing =
            ContactId::new("mark-of-the-replay").map_err(|why| rejection_failure(&why))?;
        let mark = self.operator_submission(ContactCommand::Remove { contact: nothing });
        let outcomes = match self.try_exchange(std::slice::from_ref(&mark)).await {
            Ok(outcomes) => outcomes,
            Err(error) if is_final(&error) => return Err(cluster_failure(&error)),
            Err(_) => vec![self.retry_until_definite(&mark).await?],
        };
        match outcomes.first() {
            Some(outcome) if outcome.index() > 0 => Ok(outcome.index()),
            _ => Err(cluster_failure(&timeout_error())),
        }
    }
}

/// Returns whether a retry would fail in the same way.
fn is_final(error: &ClientError) -> bool {
    matches!(
        error,
        ClientError::NotPermitted { .. }
            | ClientError::KeyNotGood { .. }
            | ClientError::NotFound { .. }
            | ClientError::Failed { .. }
            | ClientError::BadIdentity { .. }
            | ClientError::BadEndpoint { .. }
            | ClientError::NoEndpoint
    )
}

/// Extracts the definite outcome from a response. An error means that the command should be
/// retried.
fn definite_outcome(response: api::Answer) -> Result<CommandOutcome, ClientError> {
    let unknown = |last: String| ClientError::Unknown { last };
    match response.answer {
        Some(Answer::Committed(done)) => {
            let reply = reply_from_stored(done.reply.unwrap_or_default());
            let reply = reply.map_err(|why| ClientError::Failed {
                code: tonic::Code::Internal,
                message: format!("the command was applied, but its reply is unreadable: {why}"),
            })?;
            Ok(CommandOutcome::Committed { index: done.index, reply })
        }
        Some(Answer::Refused(refused)) => Ok(CommandOutcome::Rejected(refused)),
        Some(Answer::Unavailable(unavailable)) => Err(unknown(unavailable.message)),
        Some(Answer::Unknown(unavailable)) => Err(unknown(unavailable.message)),
        None => Err(unknown("unrecognised response".to_owned())),
    }
}

fn timeout_error() -> ClientError {
    ClientError::Unknown { last: "no response before the timeout".to_owned() }
}

fn unknown_principal(principal: &PrincipalId) -> Failure {
    Failure::new(
        ErrorCode::BadIdentity,
        tr!("replay-unknown-principal", principal),
        tr!("replay-unknown-principal-cause"),
        tr!("error-report-bug-remedy"),
    )
}

fn missed_events_failure() -> Failure {
    Failure::new(
        ErrorCode::NoCluster,
        tr!("replay-events-lost"),
        tr!("replay-events-lost-cause"),
        tr!("replay-events-lost-remedy"),
    )
}

#[cfg(test)]
mod tests {
    use proto::stored::v1 as stored;

    use super::*;

    fn outcome_of(answer: Answer) -> Result<CommandOutcome, ClientError> {
        definite_outcome(api::Answer { answer: Some(answer) })
    }

    #[test]
    fn unknown_outcome_is_retried() {
        let unavailable = api::answer::Unavailable { message: "no leader".into(), leader: None };
        let unknown = api::answer::Unknown { message: "no answer in time".into() };
        for error in [
            outcome_of(Answer::Unavailable(unavailable)).expect_err("the command was not applied"),
            outcome_of(Answer::Unknown(unknown)).expect_err("the outcome is unknown"),
            definite_outcome(api::Answer::default()).expect_err("an empty response is an error"),
            timeout_error(),
        ] {
            assert!(!is_final(&error), "{error}");
        }
    }

    #[test]
    fn outcome_carries_log_index() {
        let refused =
            api::answer::Refused { index: 9, code: "unknown".into(), ..Default::default() };
        assert_eq!(outcome_of(Answer::Refused(refused)).expect("known").index(), 9);
        let done = stored::reply::Reply::Done(stored::reply::Done {});
        let reply = Some(stored::Reply { reply: Some(done) });
        let committed = api::answer::Committed { index: 8, reply, over: false };
        let outcome = outcome_of(Answer::Committed(committed)).expect("known");
        assert_eq!(outcome, CommandOutcome::Committed { index: 8, reply: Reply::Done });
    }
}
