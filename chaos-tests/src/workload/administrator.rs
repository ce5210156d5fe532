//! Simulated administrator who sends individual commands during a run.

use acd::command::Command;
use openraft_rt::AsyncRuntime;

use super::Transport;
use super::client::Client;
use crate::history::Outcome;

pub struct Administrator<T: Transport> {
    client: Client<T>,
}

impl<T: Transport> Administrator<T> {
    pub(super) fn new(client: Client<T>) -> Self {
        Self { client }
    }

    /// Submits a command, trying each node in turn. Returns `None` if it gives up without a reply.
    pub async fn submit<RT: AsyncRuntime>(
        &mut self,
        command: impl Into<Command>,
    ) -> Option<Outcome> {
        let admin = self.client.plan.admin.clone();
        let submission = self.client.admin_submission(&admin, command);
        let at = self.client.rng.below(64) as usize;
        self.client.submit_with_retry::<RT>(at, &submission).await
    }
}
