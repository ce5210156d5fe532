//! A mock PBX.

use std::collections::VecDeque;

use acd::text::Attributes;
use client::{Client, Endpoint, Identity, Ingress, IngressUpdate};
use proto::stored::v1 as stored;
use proto::stored::v1::ContactEvent;
use proto::stored::v1::contact_command::{Bridged, Command, ReportControls};
use proto::stored::v1::contact_event::Event;
use tokio::runtime::Runtime;
use tokio::time::timeout;

use crate::world::{TEST_TIMEOUT, World};

pub struct MockPbx {
    ingress: Ingress,
    runtime: Runtime,
    /// Contact events received while waiting for a reply.
    pending_events: VecDeque<ContactEvent>,
    /// The call that was connected last.
    last_call: Option<Bridged>,
}

impl MockPbx {
    /// Connects a mock PBX to the cluster as the ingress `name`.
    pub fn start(world: &World, name: &str) -> Self {
        let file = world.data_path(&format!("{name}.identity"));
        world.must_run(&["identity", "issue", name, "--out", &file.display().to_string()]);
        let identity = Identity::load(&file).expect("an identity");
        let runtime = Runtime::new().expect("threads");
        let ingress = runtime.block_on(async {
            let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("a node");
            let endpoints = client.nodes().map(|(address, channel)| Endpoint {
                site: address.to_owned(),
                address: address.to_owned(),
                channel: channel.clone(),
            });
            Ingress::new(name, endpoints.collect(), 1, TEST_TIMEOUT)
        });
        let mut telephones =
            Self { ingress, runtime, pending_events: VecDeque::new(), last_call: None };
        while !matches!(telephones.receive("is attached"), IngressUpdate::Attached { .. }) {}
        telephones
    }

    /// Enqueues an inbound call.
    pub fn enqueue_call(&mut self, contact: &str, queue: &str, from: &str) {
        let attributes = Attributes::default()
            .with_prepended("from", from)
            .expect("the value is within the length limit");
        self.send_command(Command::Enqueue(stored::Enqueue {
            contact: contact.to_owned(),
            queue: queue.to_owned(),
            channel: stored::Channel::Voice.into(),
            attributes: attributes.as_bytes().to_vec().into(),
            ..stored::Enqueue::default()
        }));
    }

    /// Bridges the next call that an agent accepts or dials, and returns its contact ID.
    pub fn connect(&mut self) -> String {
        let (contact, token) = self.find("gets a call to connect", |happened| {
            let ContactEvent { contact, event } = happened;
            match event {
                Some(Event::Accepted(accepted)) => Some((contact, accepted.token)),
                _ => None,
            }
        });
        let call = Bridged { contact: contact.clone(), token };
        self.last_call = Some(call.clone());
        self.send_command(Command::Bridged(call));
        contact
    }

    /// Reports whether the call that was connected last is on hold.
    pub fn confirm_hold(&mut self, held: bool) {
        let Bridged { contact, token } = self.last_call.clone().expect("a connected call");
        let state = Some(stored::ConfirmedControls { held, ..Default::default() });
        self.send_command(Command::ReportControls(ReportControls { contact, token, state }));
    }

    /// Waits until agents have sent at least `count` DTMF digits, and returns them.
    pub fn wait_for_dtmf(&mut self, count: usize) -> String {
        let mut digits = String::new();
        while digits.len() < count {
            digits += &self.wait_for_event("is asked to send tones", |event| match event {
                Event::DtmfRequested(request) => Some(request.digits),
                _ => None,
            });
        }
        digits
    }

    /// Sends a command and waits for it to complete.
    pub fn send_command(&mut self, command: Command) {
        let request = self.ingress.ask(command).expect("the ingress has capacity for the request");
        loop {
            match self.receive("gets an answer") {
                IngressUpdate::Answered { tag, result, .. } if tag == request => {
                    result.expect("the operation succeeds");
                    return;
                }
                IngressUpdate::Happened { event, .. } => self.pending_events.push_back(event),
                _ => {}
            }
        }
    }

    /// Waits for a contact event for which `extract` returns a value, and returns that value.
    pub fn wait_for_event<T>(
        &mut self,
        description: &str,
        extract: impl Fn(Event) -> Option<T>,
    ) -> T {
        self.find(description, |happened| happened.event.and_then(&extract))
    }

    fn find<T>(&mut self, what: &str, find: impl Fn(ContactEvent) -> Option<T>) -> T {
        loop {
            let happened = match self.pending_events.pop_front() {
                Some(happened) => happened,
                None => match self.receive(what) {
                    IngressUpdate::Happened { event, .. } => event,
                    _ => continue,
                },
            };
            if let Some(found) = find(happened) {
                return found;
            }
        }
    }

    /// Receives the ingress's next update from the cluster, and prints it for diagnostics.
    fn receive(&mut self, description: &str) -> IngressUpdate {
        let Self { ingress, runtime, .. } = self;
        let news = runtime.block_on(async { timeout(TEST_TIMEOUT, ingress.next()).await });
        let news = news.unwrap_or_else(|_| panic!("the PBX never {description}"));
        println!("PBX received: {news:?}");
        news
    }
}
