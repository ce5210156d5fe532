//! Auditing of reads of customer data.

use alloc::sync::Arc;

use crate::apply::Outcome;
use crate::centre::Centre;
use crate::command::OperationsCommand;
use crate::reply::Reply;

impl Centre {
    /// Applies a command that reports a read of customer data. Its purpose is its audit entry, which
    /// the caller writes.
    pub(super) fn record_data_access(&mut self, command: OperationsCommand) -> Outcome {
        if let OperationsCommand::Access { key: Some(key), .. } = command
            && self.erasures.key().is_none()
        {
            Arc::make_mut(&mut self.erasures).key = Some(key);
        }
        Ok(Reply::Done)
    }
}
