//! Calls in which a customer has no waiting or connected contact: in an IVR menu, in a survey or
//! with an external party.
//!
//! Each is a lease that its ingress renews, so a lost ingress does not block calls to the customer
//! for long.

use alloc::collections::BTreeMap;

use crate::collections::digest::Digest;
use crate::ids::ContactId;
use crate::time::AttendedTime;

/// A lease that marks a customer as being on the phone without a waiting or connected contact, for
/// example in an IVR menu or a survey. The ingress renews it, and the customer is not called while
/// it lasts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct CallLease {
    /// The hash of the customer's number, as indexed by [`LiveCalls`](crate::state::lines::LiveCalls).
    pub(crate) customer: u64,
    /// The id of the contact that the leased call belongs or belonged to.
    pub(crate) contact: ContactId,
    /// The time at which the lease expires unless the ingress renews it.
    pub(crate) until: AttendedTime,
}

/// The leases that mark customers as being on the phone without a waiting or connected contact, for
/// example in an IVR menu or a survey.
#[derive(Clone, Default)]
pub(crate) struct CallLeases {
    /// Lease expiry times, by the hash of the customer's number and then by contact.
    leases: BTreeMap<u64, BTreeMap<ContactId, AttendedTime>>,
    count: usize,
    /// A lower bound on the expiry times of all leases, used to skip the scan for expired ones.
    earliest_expiry: AttendedTime,
}

impl CallLeases {
    pub(crate) fn insert(&mut self, CallLease { customer, contact, until }: CallLease) {
        self.earliest_expiry = self.earliest_expiry.min(until);
        let before = self.leases.entry(customer).or_default().insert(contact, until);
        self.count += usize::from(before.is_none());
    }

    pub(crate) fn remove(&mut self, customer: u64, contact: &ContactId) {
        let Some(lines) = self.leases.get_mut(&customer) else { return };
        self.count -= usize::from(lines.remove(contact).is_some());
        if lines.is_empty() {
            self.leases.remove(&customer);
        }
    }

    /// Iterates in ascending order over the contact ids of a customer's leased calls. `customer` is
    /// the hash of the customer's phone number.
    pub(crate) fn of(&self, customer: u64) -> impl Iterator<Item = &ContactId> {
        self.leases.get(&customer).into_iter().flat_map(BTreeMap::keys)
    }

    pub(crate) fn len(&self) -> usize {
        self.count
    }

    /// Iterates over all leases, sorted by customer and contact.
    pub(crate) fn iter(&self) -> impl Iterator<Item = CallLease> {
        self.leases.iter().flat_map(|(customer, lines)| {
            lines.iter().map(|(contact, until)| CallLease {
                customer: *customer,
                contact: contact.clone(),
                until: *until,
            })
        })
    }

    /// Removes expired leases.
    pub(crate) fn expire(&mut self, now: AttendedTime) {
        if now >= self.earliest_expiry {
            let all = core::mem::take(self);
            self.earliest_expiry = AttendedTime(u64::MAX);
            all.iter().filter(|line| now < line.until).for_each(|line| self.insert(line));
        }
    }

    /// Returns the call leases' contribution to the state hash. This is 0 if there are none, so
    /// that the hashes of states that predate leases are unchanged.
    pub(crate) fn hash(&self, out: &mut Digest) -> u128 {
        let hash = |CallLease { customer, contact, until }| {
            out.start(30);
            out.str(contact.as_str()).u64s([customer, until.0]).finish()
        };
        self.iter().map(hash).fold(0, u128::wrapping_add)
    }
}
