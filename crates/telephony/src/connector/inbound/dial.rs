//! Outbound calls that agents dial on their phones on behalf of a queue:
//! `Stasis(quorumcall,dial,QUEUE,NUMBER)`.

use proto::stored::v1::agent_command::{Call as Calls, Command};

use crate::ari::cause::BUSY;
use crate::ari::{Channel, Request};
use crate::call::Call;
use crate::connector::Connector;
use crate::connector::background_requests::{BackgroundResult, DialledCall};

impl Connector {
    pub(in crate::connector) fn on_agent_dialled(&mut self, args: &[String], line: &Channel) {
        if !self.unowned.feature_codes.insert(line.id.clone()) {
            return; // Already found by reconciliation.
        }
        let (Some(queue), Some(number), Some(phone)) = (args.get(1), args.get(2), line.phone())
        else {
            tracing::error!(
                "the dial plan passed no queue and number; expected Stasis(…,dial,QUEUE,NUMBER)"
            );
            return self.request(Request::hang_up(&line.id, BUSY));
        };
        let number = self.context.config.numbers.normalise_caller_id(number);
        let (queue, line) = (queue.clone(), line.clone());
        let agent = self.agent_of(phone);
        self.spawn_request(async move {
            let agent = agent
                .await
                .inspect_err(|error| tracing::warn!(%error, "failed to look up the phone's agent"));
            Some(BackgroundResult::AgentDialled(DialledCall {
                line,
                agent: agent.ok().flatten(),
                queue,
                number,
            }))
        });
    }

    /// Continues an outbound call once its agent is known. The cluster must approve the call before
    /// the customer is dialled.
    pub(in crate::connector) fn continue_outbound_call(&mut self, dialled: DialledCall) {
        let DialledCall { line, agent, queue, number } = dialled;
        // The phone may have hung up.
        if !self.unowned.feature_codes.remove(&line.id) {
            return;
        }
        let Some(agent) = agent.filter(|_| !self.report_if_connected(&number)) else {
            return self.request(Request::hang_up(&line.id, BUSY));
        };
        let contact = line.id.clone();
        self.streams.current.hold(&contact, None);
        self.add_call(Call::phone_outbound(self.context.clone(), &line, &agent, &queue, &number));
        let cluster = self.cluster.clone();
        self.spawn_request(async move {
            let calls =
                Calls { agent, contact: contact.clone(), queue, number, ..Calls::default() };
            let given = cluster.submit(Command::Call(calls)).await;
            let given = given
                .inspect_err(|error| tracing::warn!(%error, "outbound call from phone rejected"));
            Some(BackgroundResult::OutboundVerdict { contact, is_allowed: given.is_ok() })
        });
    }
}
