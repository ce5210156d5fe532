//! Single-command load from an ingress, in which each unit is one command. Half enqueue contacts,
//! which are offered immediately; half hang up.

use std::collections::{HashMap, VecDeque};
use std::time::Instant;

use admin_tui::Failure;
use proto::api::v1::answer::Answer;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command as Contact, HangUp};
use proto::stored::v1::submission::Command;

use super::centre::{INGRESS_PRINCIPAL, Maker};
use super::drive::{Counts, Load};
use super::transport::Transport;

pub(super) struct Commands {
    transport: Transport,
    maker: Maker,
    /// Commands in flight, by tag.
    under_way: HashMap<u64, InFlightCommand>,
    tags: u64,
    /// Enqueued contacts that have not hung up, oldest first.
    present: VecDeque<String>,
    /// Whether contacts are left waiting in unstaffed queues.
    stays: bool,
    counts: Counts,
}

struct InFlightCommand {
    due: Instant,
    contact: String,
    arrives: bool,
}

impl Commands {
    pub(super) fn new(transport: Transport, maker: Maker) -> Self {
        Self {
            transport,
            maker,
            under_way: HashMap::new(),
            tags: 0,
            present: VecDeque::new(),
            stays: false,
            counts: Counts::new(),
        }
    }

    /// Creates a load that only enqueues contacts into unstaffed queues.
    pub(super) fn backlog(transport: Transport, maker: Maker) -> Self {
        Self { stays: true, ..Self::new(transport, maker) }
    }

    fn send(&mut self, due: Instant, contact: String, command: Contact) {
        let arrives = matches!(command, Contact::Enqueue(_));
        self.tags += 1;
        let command = stored::ContactCommand { command: Some(command) };
        self.transport.put(self.tags, INGRESS_PRINCIPAL, Command::Contact(command));
        self.under_way.insert(self.tags, InFlightCommand { due, contact, arrives });
    }

    fn hang_up(&mut self, due: Instant, contact: String) {
        let command = Contact::HangUp(HangUp { contact: contact.clone() });
        self.send(due, contact, command);
    }

    /// Hangs up all remaining contacts, so that the next run starts from the same state.
    pub(super) async fn empty(&mut self) -> Result<(), Failure> {
        loop {
            while self.under_way.len() < 1_024
                && let Some(contact) = self.present.pop_front()
            {
                self.hang_up(Instant::now(), contact);
            }
            if self.under_way.is_empty() {
                return Ok(());
            }
            self.flush().await?;
            self.next().await?;
        }
    }
}

impl Load for Commands {
    fn begin(&mut self, due: Instant) {
        match self.present.pop_front() {
            Some(contact) => self.hang_up(due, contact),
            None => {
                let enqueue = if self.stays { self.maker.waiting() } else { self.maker.contact() };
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
            let Some(InFlightCommand { due, contact, arrives }) = self.under_way.remove(&tag)
            else {
                continue;
            };
            done += 1;
            let committed = self.counts.outcome(answer.answer, now.saturating_duration_since(due));
            if arrives && committed && !self.stays {
                self.present.push_back(contact);
            }
        }
        Ok(done)
    }

    fn counts(&mut self) -> &mut Counts {
        &mut self.counts
    }
}

impl Counts {
    /// Records a command's outcome. Returns whether it was committed.
    pub(super) fn outcome(&mut self, answer: Option<Answer>, latency: std::time::Duration) -> bool {
        match answer {
            Some(Answer::Committed(_)) => {
                self.committed += 1;
                self.commands.add(latency);
                return true;
            }
            Some(Answer::Refused(refused)) => *self.refused.entry(refused.code).or_default() += 1,
            Some(Answer::Unavailable(_)) => self.unavailable += 1,
            Some(Answer::Unknown(_)) | None => self.unknown += 1,
        }
        false
    }
}
