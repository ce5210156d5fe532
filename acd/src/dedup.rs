//! Deduplication: remembers the ids of closed contacts and the first answers to administrative requests, so that a retry
//! gets the same answer.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::sync::Arc;
use alloc::vec::Vec;

use xxhash_rust::xxh3::xxh3_64;

use crate::channel::Channel;
use crate::chunks::Chunks;
use crate::command::Request;
use crate::digest::Digest;
use crate::elevation::Elevation;
use crate::ids::{AgentId, ContactId, OfferToken, PrincipalId, RequestId, Seq};
use crate::limits;
use crate::record::{Outcome, TurnedAway};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::request_quota::{RequestAccount, RequestCharge, RequestQuotas};
use crate::time::LogTime;

/// A closed contact, as it is remembered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClosedContact {
    /// Id that a repeat would carry.
    pub id: ContactId,
    /// Its number as a live contact.
    pub seq: Seq,
    /// The front end that enqueued it, its owner.
    pub ingress: PrincipalId,
    /// Time of its arrival.
    pub arrived: LogTime,
    /// Time of its end.
    pub closed: LogTime,
    /// Hash of what was enqueued.
    pub fingerprint: u64,
    /// Call, chat, e-mail …
    pub channel: Channel,
    /// Outcome, as in its record.
    pub outcome: Outcome,
    /// The offer it was with an agent by when it ended.
    pub token: Option<OfferToken>,
    /// The agent of that offer.
    pub agent: Option<AgentId>,
}

impl ClosedContact {
    /// The answer its enqueue got.
    pub(crate) fn enqueue_reply(&self) -> Reply {
        match self.outcome {
            Outcome::TurnedAwayClosed => Reply::TurnedAway { why: TurnedAway::Closed },
            Outcome::TurnedAwayFull => Reply::TurnedAway { why: TurnedAway::Full },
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

/// A closed contact in the list.
#[derive(Clone)]
pub(crate) struct Remembered {
    pub(crate) contact: ClosedContact,
    /// Its hash, as it counts in the sum.
    hash: u128,
}

/// Buckets for ids: more than there are contacts, so that few share one.
const BUCKETS: usize = 1 << 17;
const _: () = assert!(BUCKETS >= limits::REMEMBERED_MAX, "each contact has a link of its own");

/// The bucket for the hash of an id, or the link of a position.
fn place(number: u64) -> usize {
    number as usize % BUCKETS
}

/// The last closed contacts: for [`limits::REMEMBERED_FOR`], at most [`limits::REMEMBERED_MAX`].
///
/// A hash table with chains, from which nothing is removed: a chain ends where it leaves the list, which no
/// longer has the forgotten contacts. Each arrival looks for its id, which is mostly new: it reads links, which lie
/// side by side, and none of the contacts, which are seldom in a cache.
#[derive(Clone, Default)]
pub(crate) struct ClosedContacts {
    /// In the order they were closed.
    list: Chunks<Remembered>,
    /// The contact that was closed last in each bucket: its position in the list, from 1. 0: none was. Empty: no contact
    /// was closed yet.
    buckets: Vec<u64>,
    /// Of each contact the hash of its id, and the position of the contact before it in its bucket, from 1 as in
    /// `buckets`.
    links: Vec<[u64; 2]>,
    sum: u128,
}

impl ClosedContacts {
    pub(crate) fn find(&self, id: &ContactId) -> Option<&ClosedContact> {
        let key = xxh3_64(id.as_str().as_bytes());
        let mut next = *self.buckets.get(place(key))?;
        loop {
            let position = next.checked_sub(1).filter(|position| self.list.has(*position))?;
            let [other, previous] = self.links[place(position)];
            if other == key
                && let Some(known) = self.list.get(position)
                && known.contact.id == *id
            {
                return Some(&known.contact);
            }
            next = previous;
        }
    }

    pub(crate) fn remember(&mut self, contact: ClosedContact, digest: &mut Digest) {
        if self.list.len() >= limits::REMEMBERED_MAX {
            self.forget_first();
        }
        let hash = contact.hash(digest);
        let key = xxh3_64(contact.id.as_str().as_bytes());
        if self.buckets.is_empty() {
            self.buckets = alloc::vec![0; BUCKETS];
            self.links = alloc::vec![[0; 2]; BUCKETS];
        }
        let position = self.list.push(Remembered { contact, hash });
        let last = &mut self.buckets[place(key)];
        self.links[place(position)] = [key, *last];
        *last = position + 1;
        self.sum = self.sum.wrapping_add(hash);
    }

    fn forget_first(&mut self) {
        if let Some(first) = self.list.first() {
            self.sum = self.sum.wrapping_sub(first.hash);
            self.list.forget_first();
        }
    }

    /// Forgets what is too old.
    pub(crate) fn expire(&mut self, now: LogTime) {
        let is_old = |first: &Remembered| now.since(first.contact.closed) > limits::REMEMBERED_FOR;
        while self.list.first().is_some_and(is_old) {
            self.forget_first();
        }
    }

    pub(crate) fn sum(&self) -> u128 {
        self.sum
    }

    /// The sum computed from nothing.
    pub(crate) fn recompute_sum(&self, digest: &mut Digest) -> u128 {
        self.iter().fold(0, |sum: u128, contact| sum.wrapping_add(contact.hash(digest)))
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &ClosedContact> {
        self.list.iter().map(|known| &known.contact)
    }

    pub(crate) fn len(&self) -> usize {
        self.list.len()
    }

    /// The list as it is now, unchanged by what happens to it later.
    pub(crate) fn fork(&self) -> Chunks<Remembered> {
        self.list.clone()
    }
}

/// The first answer to a request.
#[derive(Clone, Debug, PartialEq)]
pub struct FirstAnswer {
    /// Id and time of the request.
    pub request: Request,
    /// Hash of who asked and what: the same id with anything else is a mistake.
    pub fingerprint: u64,
    /// Its first answer.
    pub answer: Result<Reply, Rejection>,
}

/// An entry of the table of first answers.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct AnsweredRequest {
    pub(crate) first: FirstAnswer,
    /// The quota that it counts against. `None` before feature level 5.
    pub(crate) charge: Option<RequestCharge>,
}

impl AnsweredRequest {
    fn hash(&self, out: &mut Digest) -> u128 {
        let Self { first: FirstAnswer { request, fingerprint, answer }, charge } = self;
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
                | Reply::Checkpoint { .. },
            ) => unreachable!("administration gets no other answers"),
            Err(rejection) => out.u8(4).str(rejection.code()),
        };
        // Whoever names none has the hash it had before there were any.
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

/// First answers to administrative requests, for [`limits::REQUEST_WINDOW`]. Refusals are kept, too:
/// a duplicate must not succeed after its sender was told that the request was refused.
#[derive(Clone, Default)]
pub(crate) struct Requests {
    by_id: BTreeMap<RequestId, Arc<AnsweredRequest>>,
    by_age: BTreeSet<(LogTime, RequestId)>,
    quotas: RequestQuotas,
    sum: u128,
}

impl Requests {
    /// The first answer, if this request was asked before; a refusal, if it cannot be told.
    ///
    /// A new request must fit the quota of `account`, or, without one, the limit of the whole table.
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
            Some(account) => self.quotas.exhausted(account, self.len()),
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

    /// Stores the answer to a new request, evicting an older one of the same account if its quota requires that.
    pub(crate) fn remember(&mut self, answered: AnsweredRequest, digest: &mut Digest) {
        let charge = answered.charge.as_ref();
        if let Some(victim) = charge.and_then(|charge| self.quotas.victim(charge, self.len())) {
            self.remove(victim, digest);
        }
        self.insert(answered, digest);
    }

    /// Stores an answer without eviction, as restoring a snapshot must.
    pub(crate) fn insert(&mut self, answered: AnsweredRequest, digest: &mut Digest) {
        let request = answered.first.request;
        self.sum = self.sum.wrapping_add(answered.hash(digest));
        if let Some(charge) = &answered.charge {
            self.quotas.add(charge, &request);
        }
        self.by_age.insert((request.issued_at, request.id));
        self.by_id.insert(request.id, Arc::new(answered));
    }

    fn remove(&mut self, id: RequestId, digest: &mut Digest) {
        let Some(answered) = self.by_id.remove(&id) else { return };
        let request = &answered.first.request;
        self.sum = self.sum.wrapping_sub(answered.hash(digest));
        if let Some(charge) = &answered.charge {
            self.quotas.remove(charge, request);
        }
        self.by_age.remove(&(request.issued_at, id));
    }

    /// Forgets what is older than the window. A request that old is
    /// refused, so forgetting it cannot make it happen twice.
    pub(crate) fn expire(&mut self, now: LogTime, digest: &mut Digest) {
        while let Some((issued_at, id)) = self.by_age.first().copied() {
            if now.since(issued_at) <= limits::REQUEST_WINDOW {
                break;
            }
            self.by_age.pop_first();
            self.remove(id, digest);
        }
    }

    /// The first answer to a request.
    pub(crate) fn find(&self, id: RequestId) -> Option<&FirstAnswer> {
        self.by_id.get(&id).map(|answered| &answered.first)
    }

    pub(crate) fn sum(&self) -> u128 {
        self.sum
    }

    /// The sum computed from nothing.
    pub(crate) fn recompute_sum(&self, digest: &mut Digest) -> u128 {
        self.by_id.values().fold(0, |sum: u128, answered| sum.wrapping_add(answered.hash(digest)))
    }

    pub(crate) fn len(&self) -> usize {
        self.by_id.len()
    }

    /// All answers as they are now, by request id.
    pub(crate) fn fork(&self) -> Vec<Arc<AnsweredRequest>> {
        self.by_id.values().cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    /// So many that some share a bucket, and that the first links are used again.
    #[test]
    fn closed_contacts_are_found_until_they_are_forgotten() {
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
            closed.remember(contact, &mut digest);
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
