//! Auditing of reads of customer data.

use alloc::sync::Arc;

use crate::apply::Outcome;
use crate::command::OperationsCommand;
use crate::reply::Reply;
use crate::state::centre::Centre;

impl Centre {
    /// Applies a command that reports a read of customer data. Its purpose is its audit entry, which
    /// the caller writes.
    pub(crate) fn record_data_access(&mut self, command: OperationsCommand) -> Outcome {
        if let OperationsCommand::Access { key: Some(key), .. } = command
            && self.erasures.key().is_none()
        {
            Arc::make_mut(&mut self.erasures).key = Some(key);
        }
        Ok(Reply::Done)
    }
}
