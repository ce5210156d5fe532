//! Customers on lines that no call of the connector has: in a menu, in a survey, or with somebody outside. The cluster is
//! told, so that nobody calls them meanwhile, from whichever city.
//!
//! It is told of those who had a contact. Of anybody else on a line of the telephone system it is told only when they are about
//! to be called back: who calls the company is not its business.

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use proto::stored::v1::contact_command::{Command, OnTheLine};
use tokio::time::Instant;

use super::{Connector, Due};
use crate::ari::Channel;
use crate::numbers::is_customers;

/// Mostly the dial plan hangs up at once after a contact. A line that is still there after this time stays.
const STAYS_AFTER: Duration = Duration::from_millis(500);

/// The lines of customers.
#[derive(Debug, Default)]
pub(super) struct OpenLines {
    /// By channel.
    lines: HashMap<String, Line>,
    /// Those that have ended since Asterisk was asked for its channels: its answer may still have them.
    ended: HashSet<String>,
}

#[derive(Debug)]
struct Line {
    number: String,
    /// The contact that it has or had.
    contact: Option<String>,
    /// What the cluster was told, and is to be told the end of.
    told: Option<OnTheLine>,
}

impl OpenLines {
    /// The lines that are known when Asterisk is asked for its channels.
    pub fn before_question(&mut self) -> Vec<String> {
        self.ended.clear();
        self.lines.keys().cloned().collect()
    }

    fn see(&mut self, channel: &str, number: String, contact: Option<&str>) {
        if self.ended.contains(channel) {
            return;
        }
        let told = self.lines.remove(channel).and_then(|line| line.told);
        self.lines
            .insert(channel.to_owned(), Line { number, contact: contact.map(Into::into), told });
    }

    /// What tells the cluster that the customer stays on this line.
    fn stays(&mut self, channel: &str) -> Option<OnTheLine> {
        let Line { number, contact, told } = self.lines.get_mut(channel)?;
        let contact = contact.as_deref().unwrap_or(channel).to_owned();
        Some(told.get_or_insert(OnTheLine { contact, number: number.clone(), stays: true }).clone())
    }

    /// Forgets a line. Some: what tells the cluster of its end.
    fn end(&mut self, channel: &str) -> Option<OnTheLine> {
        let (channel, line) = self.lines.remove_entry(channel)?;
        self.ended.insert(channel);
        Some(OnTheLine { stays: false, ..line.told? })
    }
}

impl Connector {
    /// Notes a line, if a customer may be on it. Asterisk tells the ends of those of PJSIP only.
    pub(super) fn see_customer(&mut self, channel: &Channel) {
        let number = self.shared.config.numbers.complete(&channel.caller.number);
        // Lines to agents in other cities show the customer's number, also before the customer is called.
        let is_for_agent = channel.variable("QC_TOKEN").is_some();
        if channel.phone().is_some() && is_customers(&number) && !is_for_agent {
            self.open_lines.see(&channel.id, number, channel.variable("QC_CONTACT"));
        } else {
            self.customer_is_gone(&channel.id);
        }
    }

    /// Handles a line that goes on in the dial plan, or ends. It may have ended already: each event comes twice.
    pub(super) fn leaves_connector(&mut self, channel: &Channel) {
        if self.open_lines.lines.contains_key(&channel.id) {
            self.see_customer(channel);
            self.may_stay(&channel.id);
        }
    }

    /// Handles a line that its call may have left to others.
    pub(super) fn may_stay(&mut self, channel: &str) {
        if self.open_lines.lines.contains_key(channel) {
            self.timeline.note(Instant::now() + STAYS_AFTER, Due::Stays(channel.to_owned()));
        }
    }

    /// Tells the cluster that a customer who had a contact is still on this line, unless the contact itself says so.
    pub(super) fn renew_line(&mut self, channel: &str) {
        let line = self.open_lines.lines.get(channel);
        if line.is_some_and(|line| line.contact.is_some() || line.told.is_some()) {
            self.tell_stays(channel);
        }
    }

    /// Whether somebody with this number is on a line here that no contact has. If so, the cluster is told.
    pub(super) fn is_on_open_line(&mut self, number: &str) -> bool {
        let lines = self.open_lines.lines.iter().filter(|(_, line)| line.number == number);
        let lines: Vec<String> = lines.map(|(channel, _)| channel.clone()).collect();
        lines.iter().any(|channel| self.tell_stays(channel))
    }

    /// Returns whether the line is one without a contact.
    fn tell_stays(&mut self, channel: &str) -> bool {
        if self.call_of(channel).is_some_and(|call| call.stands_for(channel)) {
            return false;
        }
        let Some(stays) = self.open_lines.stays(channel) else { return false };
        tracing::debug!(line = stays.contact, "a customer is on the line without a contact");
        self.tell(Command::OnTheLine(stays));
        true
    }

    /// Handles the end of a line.
    pub(super) fn customer_is_gone(&mut self, channel: &str) {
        if let Some(end) = self.open_lines.end(channel) {
            self.tell(Command::OnTheLine(end));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_end_of_a_line_is_told_by_the_names_by_which_the_cluster_knows_it() {
        let mut lines = OpenLines::default();
        lines.see("1", "+380441234567".into(), None);
        assert_eq!(lines.end("1"), None, "the cluster has never heard of it");
        lines.see("2", "+380441234567".into(), None);
        let told = lines.stays("2").unwrap();
        lines.see("2", "+380447654321".into(), Some("later"));
        assert_eq!(lines.stays("2").as_ref(), Some(&told));
        assert_eq!(lines.end("2"), Some(OnTheLine { stays: false, ..told }));
        lines.see("2", "+380447654321".into(), Some("later"));
        assert_eq!(lines.stays("2"), None, "an answer from before its end has it");
    }
}
