//! Sends a caller from a queue to a flow or voicemail, and selects the survey's questions.

use acd::features::ivr::{Destination, FLOW_ATTRIBUTE, QueueExits};

use super::Call;
use crate::ari::Request;
use crate::flow_state::FLOW_VARIABLE;

/// The queues that one call can enter before a rejection ends it. This breaks longer loops.
const VISITS_MAX: u32 = 10;

impl Call {
    fn destination_for(&self, trigger: &str) -> Option<Destination> {
        self.context.prompts.exits_of(self.current_queue()).routes.remove(trigger)
    }

    /// Lets the caller leave for the queue's destination for `outcome`, or else for the dial plan.
    /// `has_waited` is `false` if the queue has rejected the call on arrival.
    pub(super) fn leave_queue(&mut self, outcome: &str, has_waited: bool) {
        let destination = match outcome {
            "closed" => self.destination_for(QueueExits::CLOSED),
            "full" => self.destination_for(QueueExits::OVERFLOW),
            _ => None,
        };
        let visits = self.contact.rsplit_once(".v").and_then(|(_, count)| count.parse().ok());
        let is_loop = |to: &Destination| {
            visits >= Some(VISITS_MAX)
                || self
                    .arrival
                    .attributes
                    .iter()
                    .any(|(name, flow)| name == FLOW_ATTRIBUTE && flow == to.as_str())
        };
        match destination.filter(|to| has_waited || !is_loop(to)) {
            Some(to) => self.send_to_flow(outcome, &to),
            None => self.return_to_dialplan(outcome),
        }
    }

    /// Handles a waiting caller's `key`. Returns `false` if the queue does not use it.
    pub(super) fn on_exit_key(&mut self, key: &str) -> bool {
        let Some(to) = self.destination_for(key) else { return false };
        self.exit_key = Some(key.to_owned());
        self.drop_agents();
        self.send_to_flow("over", &to);
        self.report_hang_up();
        true
    }

    /// Enters `[quorumcall-flow]` as its `Gosub` would, with the queue as the fallback.
    fn send_to_flow(&mut self, outcome: &str, to: &Destination) {
        let Some(line) = self.line() else { return self.return_to_dialplan(outcome) };
        let variables =
            [(FLOW_VARIABLE, to.as_str()), ("ARG1", to.as_str()), ("ARG2", self.current_queue())];
        let variables = variables.map(|(name, value)| Request::set_variable(&line, name, value));
        let dialled = Some(&*self.arrival.dialled)
            .filter(|it| it.starts_with(|c: char| c == '+' || c.is_ascii_digit()));
        let enter = Request::continue_in_dialplan(&line, "quorumcall-flow", dialled.unwrap_or("s"));
        self.release_channel(&line, variables.into_iter().chain([enter]));
    }

    /// Returns the requests that make the dial plan ask the queue's survey questions on `line`.
    pub(super) fn survey_requests(&self, line: &str) -> Vec<Request> {
        let exits = self.context.prompts.exits_of(&self.arrival.queue);
        let questions = [("QC_SURVEY", exits.csat_prompt), ("QC_SURVEY_NPS", exits.nps_prompt)];
        let requests = questions.into_iter().filter_map(|(variable, prompt)| {
            let media = self.find_prompt(&prompt?)?;
            Some(Request::set_variable(line, variable, media.uri.strip_prefix("sound:")?))
        });
        requests.collect()
    }
}
