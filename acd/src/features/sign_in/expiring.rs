//! A table of credentials that is indexed by user and by expiry, so that the cost of a sign-in does
//! not grow with the number of users.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::ops::Deref;

use crate::assertion::IdpAssertion;
use crate::collections::digest::Digest;
use crate::ids::PrincipalId;
use crate::password::Invitation;
use crate::rejection::Rejection;
use crate::sign_in::SignInSession;
use crate::snapshot::insert_restored;
use crate::table::{Entity, Slot, Table};
use crate::time::LogTime;

/// A credential that belongs to one user and expires.
pub(super) trait Expiring: Entity {
    fn principal(&self) -> &PrincipalId;

    fn expiry(&self) -> LogTime;
}

impl Expiring for SignInSession {
    fn principal(&self) -> &PrincipalId {
        &self.principal
    }

    fn expiry(&self) -> LogTime {
        self.expires
    }
}

impl Expiring for Invitation {
    fn principal(&self) -> &PrincipalId {
        &self.principal
    }

    fn expiry(&self) -> LogTime {
        self.expires
    }
}

impl Expiring for IdpAssertion {
    fn principal(&self) -> &PrincipalId {
        &self.principal
    }

    fn expiry(&self) -> LogTime {
        self.until
    }
}

/// A [`Table`] with two derived indexes. Slots differ between replicas, so callers must not depend
/// on the order of results.
#[derive(Clone)]
pub(super) struct ExpiringTable<T: Expiring> {
    table: Table<T>,
    by_principal: BTreeSet<(PrincipalId, Slot<T>)>,
    by_expiry: BTreeSet<(LogTime, Slot<T>)>,
}

impl<T: Expiring> Default for ExpiringTable<T> {
    fn default() -> Self {
        Self { table: Table::default(), by_principal: BTreeSet::new(), by_expiry: BTreeSet::new() }
    }
}

impl<T: Expiring> Deref for ExpiringTable<T> {
    type Target = Table<T>;

    fn deref(&self) -> &Table<T> {
        &self.table
    }
}

impl<T: Expiring> ExpiringTable<T> {
    /// Returns the slots of a user's credentials.
    pub(super) fn of_principal(&self, principal: &PrincipalId) -> Vec<Slot<T>> {
        let from = self.by_principal.range((principal.clone(), Slot::new(0))..);
        from.take_while(|(owner, _)| owner == principal).map(|(_, slot)| *slot).collect()
    }

    /// Returns the slots of the credentials whose expiry is at or before `now`.
    pub(super) fn expired(&self, now: LogTime) -> BTreeSet<Slot<T>> {
        let expired = self.by_expiry.iter().take_while(|(expiry, _)| *expiry <= now);
        expired.map(|(_, slot)| *slot).collect()
    }

    /// Adds a credential whose key is not in the table yet.
    pub(super) fn insert(&mut self, credential: T) {
        let slot = self.table.insert(credential);
        self.index(slot);
    }

    /// Adds a credential from a snapshot. Fails if it is a duplicate, or exceeds the limit `max`.
    pub(super) fn restore(
        &mut self,
        credential: T,
        what: &'static str,
        max: usize,
    ) -> Result<(), Rejection> {
        insert_restored(&mut self.table, credential.clone(), what, max)?;
        if let Some(slot) = self.table.find(credential.key()) {
            self.index(slot);
        }
        Ok(())
    }

    fn index(&mut self, slot: Slot<T>) {
        let credential = self.table.get(slot);
        self.by_principal.insert((credential.principal().clone(), slot));
        self.by_expiry.insert((credential.expiry(), slot));
    }

    pub(super) fn remove(&mut self, slot: Slot<T>) -> T {
        let credential = self.table.remove(slot);
        self.by_principal.remove(&(credential.principal().clone(), slot));
        self.by_expiry.remove(&(credential.expiry(), slot));
        credential
    }

    /// Removes the credentials in `slots`, and returns whether there were any.
    pub(super) fn remove_all(&mut self, slots: impl IntoIterator<Item = Slot<T>>) -> bool {
        let before = self.table.len();
        slots.into_iter().for_each(|slot| drop(self.remove(slot)));
        self.table.len() < before
    }

    /// Removes the credentials that match `predicate`. Scans the whole table.
    pub(super) fn remove_where(&mut self, predicate: impl Fn(&T) -> bool) {
        let slots = self.table.slots().filter(|slot| predicate(self.table.get(*slot)));
        let slots: Vec<_> = slots.collect();
        self.remove_all(slots);
    }

    /// See [`Table::update_cached_hash`].
    pub(super) fn update_cached_hash(&mut self, digest: &mut Digest)
    where
        for<'a> T::Names<'a>: Default,
    {
        self.table.update_cached_hash(digest);
    }

    /// Returns whether both indexes list exactly the table's credentials.
    pub(super) fn is_consistent(&self) -> bool {
        let is_indexed = |slot| {
            let credential = self.table.get(slot);
            self.by_principal.contains(&(credential.principal().clone(), slot))
                && self.by_expiry.contains(&(credential.expiry(), slot))
        };
        [self.by_principal.len(), self.by_expiry.len()] == [self.table.len(); 2]
            && self.table.slots().all(is_indexed)
    }
}
