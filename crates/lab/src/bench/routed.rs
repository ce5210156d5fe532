//! Routed load, in which each unit is one contact: an ingress enqueues it, a watch observes the
//! offer, and a desktop server accepts and completes it.

use std::collections::HashMap;
use std::time::Instant;

use cli::Failure;
use client::watch::{Watch, WatchEntry as Entry};
use proto::api::v1::watch_request::Kind;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::Command as Contact;
use proto::stored::v1::contact_event::Event as Happened;
use proto::stored::v1::submission::Command;
use proto::stored::v1::work_command::{Accept, Command as Work, Complete};
use tonic::transport::Channel;

use super::centre::{ContactGenerator, DESKTOP_PRINCIPAL, INGRESS_PRINCIPAL};
use super::drive::{Load, LoadStats};
use super::failures::{call_failed, watch_failure};
use super::transport::{Outcome, Transport};

pub(super) struct RoutedLoad {
    ingress: Transport,
    desktop: Transport,
    watch: Watch,
    generator: ContactGenerator,
    /// Scheduled start times of unfinished contacts.
    contacts: HashMap<String, Instant>,
    /// Commands in flight, by tag.
    in_flight: HashMap<u64, InFlightContact>,
    tags: u64,
    counts: LoadStats,
}

struct InFlightContact {
    since: Instant,
    contact: String,
    token: u64,
    step: Step,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Enqueue,
    Accept,
    Complete,
}

enum LoadEvent {
    Answers(Vec<Outcome>),
    Entry(Entry),
}

impl RoutedLoad {
    /// Creates the load and opens a watch on `channel`.
    pub(super) async fn new(
        ingress: Transport,
        desktop: Transport,
        channel: Channel,
        generator: ContactGenerator,
    ) -> Result<Self, Failure> {
        let watch = Watch::open(channel, None, &[Kind::Contact]).await;
        let mut watch = watch.map_err(|error| call_failed(&error))?;
        watch.started().await.map_err(|error| watch_failure(&error))?;
        Ok(Self {
            ingress,
            desktop,
            watch,
            generator,
            contacts: HashMap::new(),
            in_flight: HashMap::new(),
            tags: 0,
            counts: LoadStats::new(),
        })
    }

    fn send_step(&mut self, contact: String, token: u64, step: Step) {
        self.tags += 1;
        let command = match step {
            Step::Accept => Work::Accept(Accept { contact: contact.clone(), token }),
            _ => {
                let contact = contact.clone();
                Work::Complete(Complete { contact, token, ..Default::default() })
            }
        };
        let command = Command::Work(stored::WorkCommand { command: Some(command) });
        self.desktop.queue(self.tags, DESKTOP_PRINCIPAL, command);
        let in_flight = InFlightContact { since: Instant::now(), contact, token, step };
        self.in_flight.insert(self.tags, in_flight);
    }

    fn on_entry(&mut self, entry: Entry) {
        for event in entry.events {
            if let Some(stored::event::Event::Contact(event)) = event.event
                && let Some(Happened::Offered(offered)) = event.event
                && self.contacts.contains_key(&event.contact)
            {
                self.send_step(event.contact, offered.token, Step::Accept);
            }
        }
    }

    /// Processes responses and returns the number of contacts they finish.
    fn on_outcomes(&mut self, outcomes: Vec<Outcome>) -> u64 {
        let now = Instant::now();
        let mut over = 0;
        for (tag, answer) in outcomes {
            let Some(InFlightContact { since, contact, token, step }) = self.in_flight.remove(&tag)
            else {
                continue;
            };
            let latency = now.saturating_duration_since(since);
            let committed = self.counts.record_answer(answer.answer, latency);
            match (step, committed) {
                (Step::Enqueue, true) => {}
                (Step::Accept, true) => self.send_step(contact, token, Step::Complete),
                // Rejected: the contact will be offered again or is gone, for example after a
                // duplicate.
                (Step::Accept, false) => {}
                (Step::Enqueue, false) | (Step::Complete, _) => {
                    if let Some(due) = self.contacts.remove(&contact) {
                        over += 1;
                        if committed {
                            self.counts.routed.record(now.saturating_duration_since(due));
                        }
                    }
                }
            }
        }
        over
    }
}

impl Load for RoutedLoad {
    fn start_unit(&mut self, due: Instant) {
        let enqueue = self.generator.contact();
        let contact = enqueue.contact.clone();
        self.counts.contacts += 1;
        self.tags += 1;
        let command = stored::ContactCommand { command: Some(Contact::Enqueue(enqueue)) };
        self.ingress.queue(self.tags, INGRESS_PRINCIPAL, Command::Contact(command));
        self.contacts.insert(contact.clone(), due);
        let in_flight = InFlightContact { since: due, contact, token: 0, step: Step::Enqueue };
        self.in_flight.insert(self.tags, in_flight);
    }

    async fn flush(&mut self) -> Result<(), Failure> {
        self.ingress.flush().await?;
        self.desktop.flush().await
    }

    async fn next(&mut self) -> Result<u64, Failure> {
        let received = tokio::select! {
            answers = self.ingress.next() => LoadEvent::Answers(answers?),
            answers = self.desktop.next() => LoadEvent::Answers(answers?),
            entry = self.watch.next() => LoadEvent::Entry(entry.map_err(|error| watch_failure(&error))?),
        };
        match received {
            LoadEvent::Answers(answers) => Ok(self.on_outcomes(answers)),
            LoadEvent::Entry(entry) => {
                self.on_entry(entry);
                Ok(0)
            }
        }
    }

    fn counts(&mut self) -> &mut LoadStats {
        &mut self.counts
    }
}
