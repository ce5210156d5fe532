//! Keeps keypad digits, which may be a card number or a PIN, out of the log.
//!
//! ```text
//! SendDtmf ─▶ leader ── ticket ──▶ log ──▶ the ingress's node ── digits ──▶ ingress
//!               └─ digits, in memory ── ReadDtmf ──┘
//! ```
//!
//! The command still passes through the log, which authorises it and orders it with the call's other
//! events. Only its digits are replaced, by a ticket that names the leader. The ingress's node has just
//! received the entry from that leader, so it can reach the digits even in a partial partition.
//!
//! The leader withholds its response until the digits have been read. If it fails first, the outcome is
//! unknown, and the client's retry gives the digits to the next leader.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::peer::v1::ReadDtmfRequest;
use proto::stored::v1::contact_event::Event;
use proto::stored::v1::{self as stored, submission, work_command};
use tokio::sync::{mpsc, oneshot};

use super::answer::{Answer, ReplyTo};
use super::inbox::Submitted;
use crate::peers::{MemberDirectory, Peers};
use crate::raft::NodeId;
use crate::stopwatch::{Stopwatch, stopwatch};

/// How long digits can be read. It allows for an ingress stream that lags behind another.
const LIFETIME: Duration = Duration::from_secs(30);
/// How long a committed request waits for its first read. A client abandons a node after 5 s.
const READ_TIMEOUT: Duration = Duration::from_secs(3);
/// Maximum number of requests in memory. A further request displaces the oldest.
const REQUESTS_MAX: usize = 16_384;
/// The ingress's other events wait for at most this long behind a request.
const FETCH_TIMEOUT: Duration = Duration::from_secs(1);
/// A ticket is `#*#NODE*NUMBER`, which is valid in the place of digits.
const TICKET_PREFIX: &str = "#*#";
/// Keeps a ticket within 32 characters.
const TICKET_NUMBERS: u32 = 100_000_000;

/// The path to `SendDtmf` in a [`stored::Submission`]. Decoding it skips all other commands cheaply.
#[derive(Message)]
struct SubmissionProbe {
    #[prost(message, optional, tag = "6")]
    work: Option<WorkProbe>,
}

#[derive(Message)]
struct WorkProbe {
    #[prost(bytes = "vec", optional, tag = "16")]
    send_dtmf: Option<Vec<u8>>,
}

struct HeldDigits {
    /// Includes the contact and the request's id, because a restarted node reuses ticket numbers.
    key: ReadDtmfRequest,
    digits: String,
    held_at: Duration,
    /// Signals the first read. `None` afterwards.
    first_read: Option<oneshot::Sender<()>>,
}

/// Digits that no ingress is known to have received yet.
struct PendingDigits {
    key: ReadDtmfRequest,
    first_read: oneshot::Receiver<()>,
}

/// The digits of the latest requests, oldest first.
#[derive(Default)]
struct DigitStore {
    last_number: u32,
    held: VecDeque<HeldDigits>,
}

impl DigitStore {
    /// Returns `encoded` with a ticket instead of its digits, or `None` if it is malformed.
    fn conceal(
        &mut self,
        node: NodeId,
        encoded: &[u8],
        now: Duration,
    ) -> Option<(Bytes, Option<PendingDigits>)> {
        let (mut decoded, mut pending) = (stored::Submission::decode(encoded).ok()?, None);
        if let Some(submission::Command::Work(work)) = &mut decoded.command
            && let Some(work_command::Command::SendDtmf(request)) = &mut work.command
        {
            self.expire(now);
            if self.held.len() == REQUESTS_MAX {
                self.held.pop_front();
            }
            self.last_number = (self.last_number + 1) % TICKET_NUMBERS;
            let ticket = format!("{TICKET_PREFIX}{node}*{}", self.last_number);
            let digits = std::mem::replace(&mut request.digits, ticket.clone());
            let key = ReadDtmfRequest { contact: request.contact.clone(), id: request.id, ticket };
            let (sender, first_read) = oneshot::channel();
            pending = Some(PendingDigits { key: key.clone(), first_read });
            self.held.push_back(HeldDigits { key, digits, held_at: now, first_read: Some(sender) });
        }
        // Encoding also drops the digits of a command that a later field has overridden.
        Some((decoded.encode_to_vec().into(), pending))
    }

    fn read(&mut self, key: &ReadDtmfRequest, now: Duration) -> Option<String> {
        self.expire(now);
        let held = self.held.iter_mut().rfind(|held| held.key == *key)?;
        if let Some(first_read) = held.first_read.take() {
            // The receiver is gone if the command's outcome is unknown.
            let _ = first_read.send(());
        }
        Some(held.digits.clone())
    }

    /// Removes digits that have not been read, so that they can never play.
    fn discard_unread(&mut self, key: &ReadDtmfRequest) {
        self.held.retain(|held| held.first_read.is_none() || held.key != *key);
    }

    fn expire(&mut self, now: Duration) {
        while self.held.pop_front_if(|held| held.held_at + LIFETIME <= now).is_some() {}
    }
}

fn has_digits(encoded: &[u8]) -> bool {
    let work = SubmissionProbe::decode(encoded).ok().and_then(|probe| probe.work);
    work.is_some_and(|work| work.send_dtmf.is_some())
}

/// Returns the node that holds the digits of `ticket`, or `None` if the text is not a ticket.
fn holder_of(ticket: &str) -> Option<NodeId> {
    ticket.strip_prefix(TICKET_PREFIX)?.split_once('*')?.0.parse().ok()
}

/// Carries keypad digits from the leader to the ingress's node, past the log.
pub struct DtmfRelay<RT: AsyncRuntime> {
    node: NodeId,
    peers: Peers<RT>,
    directory: MemberDirectory,
    now: Stopwatch,
    store: Mutex<DigitStore>,
}

impl<RT: AsyncRuntime> DtmfRelay<RT> {
    pub fn new(node: NodeId, peers: Peers<RT>, directory: MemberDirectory) -> Arc<Self> {
        Arc::new(Self { node, peers, directory, now: stopwatch::<RT>(), store: Mutex::default() })
    }

    fn store(&self) -> MutexGuard<'_, DigitStore> {
        // No code under this lock panics midway.
        self.store.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Replaces any digits in an encoded submission with a ticket. `feature_level` returns 0 while the
    /// level is unknown. Below `CALL_PRIVACY`, the ingress's node might not understand a ticket.
    pub(super) fn conceal(
        self: &Arc<Self>,
        submitted: &mut Submitted,
        feature_level: impl FnOnce() -> u32,
    ) {
        if !has_digits(&submitted.submission)
            || (1..acd::level::CALL_PRIVACY).contains(&feature_level())
        {
            return;
        }
        let concealed = self.store().conceal(self.node, &submitted.submission, (self.now)());
        let Some((concealed, pending)) = concealed else { return };
        submitted.submission = concealed;
        let Some(pending) = pending else { return };
        let (sender, mut answers) = mpsc::unbounded_channel();
        let client = std::mem::replace(&mut submitted.reply_to, ReplyTo::new(0, sender));
        let relay = self.clone();
        drop(RT::spawn(async move {
            let Some((_, mut answer)) = answers.recv().await else { return };
            if matches!(answer, Answer::Committed { .. }) && !relay.wait_for_read(pending).await {
                let message = "the tones were not sent, because the call's ingress is unreachable";
                answer = Answer::rejected_locally("no-connector", message);
            }
            client.answer(answer);
        }));
    }

    /// Returns whether the digits were read in time. Otherwise, discards them.
    async fn wait_for_read(&self, PendingDigits { key, mut first_read }: PendingDigits) -> bool {
        if let Ok(read) = RT::timeout(READ_TIMEOUT, &mut first_read).await {
            return read.is_ok();
        }
        self.store().discard_unread(&key);
        // A read may have preceded the removal.
        first_read.try_recv().is_ok()
    }

    /// Returns the digits of one of this node's tickets, unless they have expired.
    pub(crate) fn read(&self, key: &ReadDtmfRequest) -> Option<String> {
        self.store().read(key, (self.now)())
    }

    /// Replaces any ticket in `event` with its digits. Returns `None` if they are lost, because a
    /// ticket must never be played.
    pub(crate) async fn reveal(
        &self,
        mut event: stored::ContactEvent,
    ) -> Option<stored::ContactEvent> {
        if let Some(Event::DtmfRequested(request)) = &mut event.event
            && let Some(holder) = holder_of(&request.digits)
        {
            let (contact, ticket) = (event.contact.clone(), request.digits.clone());
            let key = ReadDtmfRequest { contact, id: request.id, ticket };
            let Some(digits) = Box::pin(self.fetch(holder, key)).await else {
                tracing::warn!(holder, contact = event.contact, "keypad digits are unavailable");
                return None;
            };
            request.digits = digits;
        }
        Some(event)
    }

    async fn fetch(&self, holder: NodeId, key: ReadDtmfRequest) -> Option<String> {
        if holder == self.node {
            return self.read(&key);
        }
        let mut peer = self.peers.urgent_client(holder, &self.directory.get(holder)?);
        RT::timeout(FETCH_TIMEOUT, peer.read_dtmf(key)).await.ok()?.ok()?.into_inner().digits
    }
}

#[cfg(test)]
mod tests {
    use acd::text::DtmfDigits;

    use super::*;

    const CARD: &str = "4111111111111111";

    fn encoded(command: work_command::Command) -> Vec<u8> {
        let work = stored::WorkCommand { command: Some(command) };
        let command = Some(submission::Command::Work(work));
        stored::Submission { command, ..Default::default() }.encode_to_vec()
    }

    fn tones(digits: &str) -> Vec<u8> {
        let (contact, digits) = ("c1".to_owned(), digits.to_owned());
        let request = work_command::SendDtmf { contact, token: 3, digits, id: 7 };
        encoded(work_command::Command::SendDtmf(request))
    }

    #[test]
    fn ticket_replaces_the_digits_until_they_expire() {
        let mut store = DigitStore { last_number: TICKET_NUMBERS - 2, ..Default::default() };
        let (concealed, _) = store.conceal(NodeId::MAX, &tones(CARD), Duration::ZERO).unwrap();
        let key = store.held[0].key.clone();
        assert_eq!(concealed, tones(&key.ticket));
        assert!(DtmfDigits::new(&key.ticket).is_ok());
        assert_eq!((holder_of(&key.ticket), holder_of(CARD)), (Some(NodeId::MAX), None));
        assert_eq!(store.read(&ReadDtmfRequest { id: 8, ..key.clone() }, Duration::ZERO), None);
        assert_eq!(store.read(&key, LIFETIME / 2).as_deref(), Some(CARD));
        assert_eq!(store.read(&key, LIFETIME), None);
    }

    #[test]
    fn digits_are_dropped_from_an_overridden_command() {
        let hold = encoded(work_command::Command::Hold(Default::default()));
        let both = [tones(CARD), hold.clone()].concat();
        assert!(has_digits(&tones(CARD)) && has_digits(&both) && !has_digits(&hold));
        assert_eq!(DigitStore::default().conceal(1, &both, Duration::ZERO).unwrap().0, hold);
    }
}
