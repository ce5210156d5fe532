//! Auditing of reads of customer data.

use alloc::sync::Arc;

use crate::apply::Outcome;
use crate::command::{AccessKind, OperationsCommand};
use crate::reply::Reply;
use crate::state::centre::Centre;

impl Centre {
    /// Returns the key from which nodes derive the secret that signs CRM lookups, or `None` until the
    /// secret is first read.
    pub fn lookup_key(&self) -> Option<u128> {
        self.lookup_key
    }

    /// Applies a command that reports a read of customer data. Its purpose is its audit entry, which
    /// the caller writes.
    pub(crate) fn record_data_access(&mut self, command: OperationsCommand) -> Outcome {
        if let OperationsCommand::Access { kind, key: Some(key), .. } = command {
            if kind == AccessKind::LookupSecret {
                self.lookup_key.get_or_insert(key);
            } else if self.erasures.key().is_none() {
                Arc::make_mut(&mut self.erasures).key = Some(key);
            }
        }
        Ok(Reply::Done)
    }
}
