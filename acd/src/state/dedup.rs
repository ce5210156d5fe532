//! Deduplication. Remembers closed contacts and the replies to administrative requests, so that a
//! retry gets the original reply.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::sync::Arc;
use alloc::vec::Vec;

use xxhash_rust::xxh3::xxh3_64;

use crate::channel::Channel;
use crate::collections::chunks::Chunks;
use crate::collections::digest::Digest;
use crate::command::Request;
use crate::ids::{AgentId, ContactId, OfferToken, PrincipalId, RequestId, Seq};
use crate::limits;
use crate::record::{Outcome, RejectReason};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::request_quota::{RequestAccount, RequestCharge, RequestQuotas};
use crate::time::LogTime;
use crate::values::elevation::Elevation;

/// The summary of a recently closed contact, kept so that retried commands for it can be
/// deduplicated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClosedContact {
    /// The closed contact's id, by which a retried enqueue request is recognised.
    pub id: ContactId,
    /// The sequence number assigned when the contact arrived.
    pub seq: Seq,
    /// The ingress that enqueued and owned the contact.
    pub ingress: PrincipalId,
    /// The time at which the contact arrived.
    pub arrived: LogTime,
    /// The time at which the contact closed.
    pub closed: LogTime,
    /// The hash of the contact's enqueue request, which distinguishes a retry from a different
    /// contact with the same id.
    pub fingerprint: u64,
    /// The contact's channel.
    pub channel: Channel,
    /// How the contact ended, such as abandoned or rejected. Matches the outcome in its record.
    pub outcome: Outcome,
    /// The token of the offer in effect when the contact closed, if any.
    pub token: Option<OfferToken>,
    /// The agent who had the contact or its offer when it closed, if any.
    pub agent: Option<AgentId>,
}

impl ClosedContact {
    /// Reconstructs the original reply to the contact's enqueue request, to be returned for a
    /// retry.
    pub(crate) fn enqueue_reply(&self) -> Reply {
        match self.outcome {
            Outcome::TurnedAwayClosed => Reply::TurnedAway { why: RejectReason::Closed },
            Outcome::TurnedAwayFull => Reply::TurnedAway { why: RejectReason::Full },
            _ => Reply::Enqueued { seq: self.seq, arrived: self.arrived },
        }
    }

    fn hash(&self, out: &mut Digest) -> u128 {
        let Self { id, seq, ingress, arrived, closed, fingerprint, channel, outcome, token, agent } =
            self;
        out.start(8);
        out.str(id.as_str()).u64(seq.0).str(ingress.as_str());
        out.u64s([arrived.0, closed.0, *fingerprint]).u8s([*channel as u8, *outcome as u8]);
        out.option(*token, |out, t| {
            out.u64(t.0);
        });
        out.option(agent.as_ref(), |out, a| {
            out.str(a.as_str());
        });
        out.finish()
    }
}

/// A recently closed contact with its cached contribution to the state hash.
#[derive(Clone)]
pub(crate) struct ClosedEntry {
    pub(crate) contact: ClosedContact,
    /// The contact's contribution to the state hash.
    hash: u128,
}

/// The number of buckets in the hash index of recently closed contacts. It exceeds the maximum
/// number of such contacts, to keep collisions rare.
const BUCKETS: usize = 1 << 17;
const _: () = assert!(
    BUCKETS >= limits::REMEMBERED_MAX,
    "there must be a bucket for every remembered contact"
);

/// Reduces `number` modulo `BUCKETS` to index an array in the hash table of closed contacts. A
/// contact id's hash selects its bucket; a contact's position in closing order selects its
/// collision chain link.
fn bucket_index(number: u64) -> usize {
    number as usize % BUCKETS
}

/// Recently closed contacts, kept to deduplicate retries. Each is kept for
/// [`limits::REMEMBERED_FOR`], and there are at most [`limits::REMEMBERED_MAX`].
///
/// Contacts are stored in a FIFO list and indexed by id in a chained hash table. Index entries are
/// never removed: a chain ends at the first contact that has been evicted from the list. Every
/// arriving contact's id is looked up and is usually absent. Such a miss reads only the compact
/// array of chain links, not the contacts, which are rarely in the CPU cache.
#[derive(Clone, Default)]
pub(crate) struct ClosedContacts {
    /// The recently closed contacts, in the order in which they closed.
    list: Chunks<ClosedEntry>,
    /// The buckets of the hash index by contact id. Each holds the one-based position in `list` of
    /// the bucket's most recently closed contact, or 0 if it has none. Allocated on first use.
    buckets: Vec<u64>,
    /// The collision chains of the hash index by contact id. For each closed contact, holds the
    /// hash of its id and the one-based position in `list` of the previous contact in the same
    /// bucket.
    links: Vec<[u64; 2]>,
    sum: u128,
}

impl ClosedContacts {
    pub(crate) fn find(&self, id: &ContactId) -> Option<&ClosedContact> {
        let key = xxh3_64(id.as_str().as_bytes());
        let mut next = *self.buckets.get(bucket_index(key))?;
        loop {
            let position = next.checked_sub(1).filter(|position| self.list.contains(*position))?;
            let [other, previous] = self.links[bucket_index(position)];
            if other == key
                && let Some(entry) = self.list.get(position)
                && entry.contact.id == *id
            {
                return Some(&entry.contact);
            }
            next = previous;
        }
    }

    pub(crate) fn insert(&mut self, contact: ClosedContact, digest: &mut Digest) {
        if self.list.len() >= limits::REMEMBERED_MAX {
            self.remove_first();
        }
        let hash = contact.hash(digest);
        let key = xxh3_64(contact.id.as_str().as_bytes());
        if self.buckets.is_empty() {
            self.buckets = alloc::vec![0; BUCKETS];
            self.links = alloc::vec![[0; 2]; BUCKETS];
        }
        let position = self.list.push(ClosedEntry { contact, hash });
        let last = &mut self.buckets[bucket_index(key)];
        self.links[bucket_index(position)] = [key, *last];
        *last = position + 1;
        self.sum = self.sum.wrapping_add(hash);
    }

    fn remove_first(&mut self) {
        if let Some(first) = self.list.first() {
            self.sum = self.sum.wrapping_sub(first.hash);
            self.list.remove_first();
        }
    }

    /// Removes the contacts that closed more than `limits::REMEMBERED_FOR` before `now`.
    pub(crate) fn expire(&mut self, now: LogTime) {
        let is_old = |first: &ClosedEntry| now.since(first.contact.closed) > limits::REMEMBERED_FOR;
        while self.list.first().is_some_and(is_old) {
            self.remove_first();
        }
    }

    pub(crate) fn sum(&self) -> u128 {
        self.sum
    }

    /// Recomputes the sum of the closed contacts' hashes from scratch.
    pub(crate) fn recompute_sum(&self, digest: &mut Digest) -> u128 {
        self.iter().fold(0, |sum: u128, contact| sum.wrapping_add(contact.hash(digest)))
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &ClosedContact> {
        self.list.iter().map(|entry| &entry.contact)
    }

    pub(crate) fn len(&self) -> usize {
        self.list.len()
    }

    /// Returns a copy-on-write snapshot of the closed contacts.
    pub(crate) fn fork(&self) -> Chunks<ClosedEntry> {
        self.list.clone()
    }
}

/// The original reply to an administrative request, kept so that a retry gets the same reply.
#[derive(Clone, Debug, PartialEq)]
pub struct FirstAnswer {
    /// The administrative request's id and the time of the client's first attempt.
    pub request: Request,
    /// The hash of the request's sender and command. A later request with the same id but a
    /// different hash is rejected.
    pub fingerprint: u64,
    /// The reply or rejection that the request got when it was first applied.
    pub answer: Result<Reply, Rejection>,
}

/// An entry in the request deduplication table: the original reply to an administrative request,
/// and the quota that it counts against.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct DedupEntry {
    pub(crate) first_answer: FirstAnswer,
    /// The quota that the request counts against in the deduplication table. `None` before feature
    /// level 5.
    pub(crate) charge: Option<RequestCharge>,
}

impl DedupEntry {
    fn hash(&self, out: &mut Digest) -> u128 {
        let Self { first_answer: FirstAnswer { request, fingerprint, answer }, charge } = self;
        let Request { id, issued_at, elevation } = request;
        out.start(9);
        out.u64(id.0 as u64).u64((id.0 >> 64) as u64).u64(issued_at.0).u64(*fingerprint);
        match answer {
            Ok(Reply::Done) => out.u8(0),
            Ok(Reply::Revised { revision }) => out.u8(1).u64(revision.0),
            Ok(Reply::NodeAdded { node }) => out.u8(2).u64(node.0),
            Ok(Reply::TokenIssued { token, expires }) => out.u8(5).u64(token.0).u64(expires.0),
            Ok(Reply::DrillStarted { drill, until }) => out.u8(8).u64(drill.0).u64(until.0),
            Ok(Reply::Elevated(Elevation { number, principal, until })) => {
                out.u8(12).u64(number.0).str(principal.as_str()).u64(until.0)
            }
            Ok(Reply::ReviewOpened { review }) => out.u8(13).u64(*review),
            Ok(Reply::Time { now, next_deadline }) => {
                out.u8(3).u64(now.0).option(*next_deadline, |out, t| {
                    out.u64(t.0);
                })
            }
            Ok(
                Reply::Enqueued { .. }
                | Reply::TurnedAway { .. }
                | Reply::Accepted { .. }
                | Reply::LoggedIn { .. }
                | Reply::Verdicts(_)
                | Reply::Posted { .. }
                | Reply::Leased { .. }
                | Reply::Checkpoint { .. },
            ) => unreachable!("administrative commands produce no other replies"),
            Err(rejection) => out.u8(4).str(rejection.code()),
        };
        // Omitted when absent, for hash compatibility with older states.
        if let Some(elevation) = elevation {
            out.u64(elevation.0);
        }
        if let Some(RequestCharge { account, evictable }) = charge {
            out.str(account.principal.as_str());
            out.u8s([u8::from(account.urgent), u8::from(*evictable)]);
        }
        out.finish()
    }
}

/// The original replies to administrative requests, kept for [`limits::REQUEST_WINDOW`].
///
/// Rejections are kept too, because a duplicate must not succeed after its sender saw the request
/// rejected.
#[derive(Clone, Default)]
pub(crate) struct RequestDedupTable {
    by_id: BTreeMap<RequestId, Arc<DedupEntry>>,
    by_age: BTreeSet<(LogTime, RequestId)>,
    quotas: RequestQuotas,
    sum: u128,
}

impl RequestDedupTable {
    /// Checks whether an administrative request is a retry. Returns the original reply if so,
    /// `None` if the request is new, or an error if it reuses an id, is outside the deduplication
    /// window or exceeds a limit.
    ///
    /// A new request must fit the sender's quota, `account`, or the limit of the whole table if
    /// `account` is `None`.
    pub(crate) fn look_up(
        &self,
        request: &Request,
        fingerprint: u64,
        account: Option<&RequestAccount>,
        now: LogTime,
    ) -> Result<Option<Result<Reply, Rejection>>, Rejection> {
        if let Some(first) = self.find(request.id) {
            return match &first.answer {
                _ if first.fingerprint != fingerprint => Err(Rejection::RequestReused),
                Ok(reply) => Ok(Some(Ok(reply.clone()))),
                Err(rejection) => Ok(Some(Err(rejection.clone()))),
            };
        }
        if now.since(request.issued_at) > limits::REQUEST_WINDOW {
            return Err(Rejection::RequestTooOld);
        }
        if request.issued_at.since(now) > limits::REQUEST_WINDOW {
            return Err(Rejection::RequestFromFuture);
        }
        let exhausted = match account {
            Some(account) => self.quotas.exhausted_quota(account, self.len()),
            None => (self.len() >= limits::REQUESTS_MAX).then_some(limits::REQUESTS_MAX),
        };
        if let Some(max) = exhausted {
            return Err(Rejection::LimitReached {
                what: "requests in ten minutes",
                max: max as u64,
            });
        }
        Ok(None)
    }

    /// Stores the reply to a new administrative request. If the sender's quota of stored replies
    /// requires it, one of that sender's older replies is evicted.
    pub(crate) fn remember(&mut self, entry: DedupEntry, digest: &mut Digest) {
        let charge = entry.charge.as_ref();
        if let Some(victim) =
            charge.and_then(|charge| self.quotas.eviction_candidate(charge, self.len()))
        {
            self.remove(victim, digest);
        }
        self.insert(entry, digest);
    }

    /// Stores the reply to an administrative request without evicting any other reply, as required
    /// when restoring a snapshot.
    pub(crate) fn insert(&mut self, entry: DedupEntry, digest: &mut Digest) {
        let request = entry.first_answer.request;
        self.sum = self.sum.wrapping_add(entry.hash(digest));
        if let Some(charge) = &entry.charge {
            self.quotas.add(charge, &request);
        }
        self.by_age.insert((request.issued_at, request.id));
        self.by_id.insert(request.id, Arc::new(entry));
    }

    fn remove(&mut self, id: RequestId, digest: &mut Digest) {
        let Some(answered) = self.by_id.remove(&id) else { return };
        let request = &answered.first_answer.request;
        self.sum = self.sum.wrapping_sub(answered.hash(digest));
        if let Some(charge) = &answered.charge {
            self.quotas.remove(charge, request);
        }
        self.by_age.remove(&(request.issued_at, id));
    }

    /// Removes the replies to requests that are older than the deduplication window. A retry of
    /// such a request is rejected as too old, so it still cannot be applied twice.
    pub(crate) fn expire(&mut self, now: LogTime, digest: &mut Digest) {
        while let Some((issued_at, id)) = self.by_age.first().copied() {
            if now.since(issued_at) <= limits::REQUEST_WINDOW {
                break;
            }
            self.by_age.pop_first();
            self.remove(id, digest);
        }
    }

    /// Returns the original reply to the administrative request with this id, if it is still
    /// stored.
    pub(crate) fn find(&self, id: RequestId) -> Option<&FirstAnswer> {
        self.by_id.get(&id).map(|answered| &answered.first_answer)
    }

    pub(crate) fn sum(&self) -> u128 {
        self.sum
    }

    /// Recomputes the sum of the stored replies' hashes from scratch.
    pub(crate) fn recompute_sum(&self, digest: &mut Digest) -> u128 {
        self.by_id.values().fold(0, |sum: u128, answered| sum.wrapping_add(answered.hash(digest)))
    }

    pub(crate) fn len(&self) -> usize {
        self.by_id.len()
    }

    /// Returns a snapshot of all stored replies, sorted by request id.
    pub(crate) fn fork(&self) -> Vec<Arc<DedupEntry>> {
        self.by_id.values().cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    /// Checks that closed contacts are found until they are evicted, with enough contacts to cause
    /// bucket collisions and reuse of chain links.
    #[test]
    fn closed_contacts_are_found_until_evicted() {
        let (mut closed, mut digest) = (ClosedContacts::default(), Digest::default());
        let id = |number: u64| ContactId::new(&format!("c{number}")).unwrap();
        assert_eq!(closed.find(&id(0)), None);
        let all = BUCKETS as u64 + 4_000;
        for number in 0..all {
            let contact = ClosedContact {
                id: id(number),
                seq: Seq(number),
                ingress: PrincipalId::new("edge").unwrap(),
                arrived: LogTime(0),
                closed: LogTime(number),
                fingerprint: 0,
                channel: Channel::Voice,
                outcome: Outcome::Abandoned,
                token: None,
                agent: None,
            };
            closed.insert(contact, &mut digest);
        }
        let check = |closed: &ClosedContacts, first: u64| {
            for number in (0..all + 1_000).step_by(7) {
                let found = closed.find(&id(number)).map(|contact| contact.seq);
                assert_eq!(found, (first..all).contains(&number).then_some(Seq(number)));
            }
        };
        check(&closed, all - limits::REMEMBERED_MAX as u64);
        closed.expire(LogTime(all - 3_000).plus(limits::REMEMBERED_FOR));
        check(&closed, all - 3_000);
        assert_eq!(closed.sum(), closed.recompute_sum(&mut digest));
    }
}
