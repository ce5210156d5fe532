//! Reliability over UDP (RFC 3261, section 17): a duplicate request gets the same response again,
//! and requests and final responses to INVITE are retransmitted until they are acknowledged.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use super::{Message, StartLine};

/// The first retransmission interval, which doubles up to [`T2`].
const T1: Duration = Duration::from_millis(500);
const T2: Duration = Duration::from_secs(4);
/// The lifetime of a transaction: 64 × T1.
const TIMEOUT: Duration = Duration::from_secs(32);
/// Beyond this number of transactions, messages are sent once and not stored.
const TRANSACTIONS_MAX: usize = 32_768;

/// Identifies a transaction. Without proxies, the Via branch is not needed, so one rule matches
/// the ACK of both a successful and a failed INVITE.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct TransactionId {
    pub call_id: String,
    pub sequence: u32,
    pub method: String,
    /// Whether the gateway sent the request.
    pub is_client: bool,
}

impl TransactionId {
    pub fn of(received: &Message) -> Self {
        let method = if received.method == "ACK" { "INVITE" } else { &received.method };
        Self {
            call_id: received.call_id.clone(),
            sequence: received.sequence,
            method: method.to_owned(),
            is_client: matches!(received.start, StartLine::Response { .. }),
        }
    }
}

/// A message and its destination.
type Datagram = (String, SocketAddr);

struct Transaction {
    last_sent: Datagram,
    /// The time of the next retransmission and the current interval, until acknowledged.
    retransmission: Option<(Instant, Duration)>,
    expires_at: Instant,
}

#[derive(Default)]
pub(crate) struct Transactions {
    open: HashMap<TransactionId, Transaction>,
    pub outbox: Vec<Datagram>,
}

impl Transactions {
    /// Sends a message and, if `needs_ack`, retransmits it until [`Self::acknowledge`].
    pub fn send(&mut self, id: TransactionId, datagram: Datagram, needs_ack: bool, now: Instant) {
        self.outbox.push(datagram.clone());
        if self.open.len() < TRANSACTIONS_MAX || self.open.contains_key(&id) {
            let retransmission = needs_ack.then_some((now + T1, T1));
            let expires_at = now + TIMEOUT;
            self.open.insert(id, Transaction { last_sent: datagram, retransmission, expires_at });
        }
    }

    /// Repeats the last response of a transaction. Returns `false` if the transaction is new.
    pub fn replay(&mut self, id: &TransactionId) -> bool {
        let Some(transaction) = self.open.get(id) else { return false };
        self.outbox.push(transaction.last_sent.clone());
        true
    }

    /// Stops a transaction's retransmissions. Returns `false` if there were none.
    pub fn acknowledge(&mut self, id: &TransactionId) -> bool {
        self.open.get_mut(id).and_then(|open| open.retransmission.take()).is_some()
    }

    pub fn is_unacknowledged(&self, id: &TransactionId) -> bool {
        self.open.get(id).is_some_and(|open| open.retransmission.is_some())
    }

    /// Retransmits due messages, and returns the transactions that expired unacknowledged.
    pub fn on_tick(&mut self, now: Instant) -> Vec<TransactionId> {
        let expired = self.open.extract_if(|_, open| open.expires_at <= now);
        let failed = expired.filter_map(|(id, open)| open.retransmission.map(|_| id)).collect();
        for open in self.open.values_mut() {
            if let Some((_, interval)) = open.retransmission.filter(|(due, _)| *due <= now) {
                let interval = T2.min(2 * interval);
                open.retransmission = Some((now + interval, interval));
                self.outbox.push(open.last_sent.clone());
            }
        }
        failed
    }
}
