//! Single-command load from an ingress, in which each unit is one command. Half enqueue contacts,
//! which are offered immediately; half hang up.

use std::collections::{HashMap, VecDeque};
use std::time::Instant;

use cli::Failure;
use proto::api::v1::answer::Answer;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command as Contact, HangUp};
use proto::stored::v1::submission::Command;

use super::centre::{ContactGenerator, INGRESS_PRINCIPAL};
use super::drive::{Load, LoadStats};
use super::transport::Transport;

pub(super) struct CommandLoad {
    transport: Transport,
    generator: ContactGenerator,
    /// Commands in flight, by tag.
    in_flight: HashMap<u64, InFlightCommand>,
    tags: u64,
    /// Enqueued contacts that have not hung up, oldest first.
    present: VecDeque<String>,
    /// Whether contacts are left waiting in unstaffed queues.
    builds_backlog: bool,
    counts: LoadStats,
}

struct InFlightCommand {
    due: Instant,
    contact: String,
    is_enqueue: bool,
}

impl CommandLoad {
    pub(super) fn new(transport: Transport, generator: ContactGenerator) -> Self {
        Self {
            transport,
            generator,
            in_flight: HashMap::new(),
            tags: 0,
            present: VecDeque::new(),
            builds_backlog: false,
            counts: LoadStats::new(),
        }
    }

    /// Creates a load that only enqueues contacts into unstaffed queues.
    pub(super) fn backlog(transport: Transport, generator: ContactGenerator) -> Self {
        Self { builds_backlog: true, ..Self::new(transport, generator) }
    }

    fn send(&mut self, due: Instant, contact: String, command: Contact) {
        let is_enqueue = matches!(command, Contact::Enqueue(_));
        self.tags += 1;
        let command = stored::ContactCommand { command: Some(command) };
        self.transport.queue(self.tags, INGRESS_PRINCIPAL, Command::Contact(command));
        self.in_flight.insert(self.tags, InFlightCommand { due, contact, is_enqueue });
    }

    fn hang_up(&mut self, due: Instant, contact: String) {
        let command = Contact::HangUp(HangUp { contact: contact.clone() });
        self.send(due, contact, command);
    }

    /// Hangs up all remaining contacts, so that the next run starts from the same state.
    pub(super) async fn hang_up_all(&mut self) -> Result<(), Failure> {
        loop {
            while self.in_flight.len() < 1_024
                && let Some(contact) = self.present.pop_front()
            {
                self.hang_up(Instant::now(), contact);
            }
            if self.in_flight.is_empty() {
                return Ok(());
            }
            self.flush().await?;
            self.next().await?;
        }
    }
}

impl Load for CommandLoad {
    fn start_unit(&mut self, due: Instant) {
        match self.present.pop_front() {
            Some(contact) => self.hang_up(due, contact),
            None => {
                let enqueue = if self.builds_backlog {
                    self.generator.backlog_contact()
                } else {
                    self.generator.contact()
                };
                self.counts.contacts += 1;
                self.send(due, enqueue.contact.clone(), Contact::Enqueue(enqueue));
            }
        }
    }

    async fn flush(&mut self) -> Result<(), Failure> {
        self.transport.flush().await
    }

    async fn next(&mut self) -> Result<u64, Failure> {
        let outcomes = self.transport.next().await?;
        let now = Instant::now();
        let mut done = 0;
        for (tag, answer) in outcomes {
            let Some(InFlightCommand { due, contact, is_enqueue }) = self.in_flight.remove(&tag)
            else {
                continue;
            };
            done += 1;
            let committed =
                self.counts.record_answer(answer.answer, now.saturating_duration_since(due));
            if is_enqueue && committed && !self.builds_backlog {
                self.present.push_back(contact);
            }
        }
        Ok(done)
    }

    fn counts(&mut self) -> &mut LoadStats {
        &mut self.counts
    }
}

impl LoadStats {
    /// Records a command's outcome. Returns whether it was committed.
    pub(super) fn record_answer(
        &mut self,
        answer: Option<Answer>,
        latency: std::time::Duration,
    ) -> bool {
        match answer {
            Some(Answer::Committed(_)) => {
                self.committed += 1;
                self.commands.record(latency);
                return true;
            }
            Some(Answer::Refused(refused)) => *self.rejected.entry(refused.code).or_default() += 1,
            Some(Answer::Unavailable(_)) => self.unavailable += 1,
            Some(Answer::Unknown(_)) | None => self.unknown += 1,
        }
        false
    }
}
