//! A simulated agent using the real desktop client: goes ready, accepts every offer, talks, and
//! completes wrap-up.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use acd::ids::{ContactId, OfferToken, PrincipalId};
use client::{Desktop, DesktopNews, Timeline};
use proto::api::v1::desktop_event::{Item, Stage};
use proto::api::v1::desktop_request::{Ready, Request};
use proto::stored::v1::WorkCommand;
use proto::stored::v1::work_command::{Accept, Command, Complete};
use tokio::sync::watch;
use tokio::time::Instant;

use super::centre::nodes_from;
use super::times::{Agent, Notes, Offer};
use crate::layer2::Trouble;
use crate::layer2::net::{CITIES, city_of, nodes_of};
use crate::layer2::transport::ProcessTransport;

/// Length of a conversation.
const TALK: Duration = Duration::from_millis(300);
/// Request timeout, longer than any outage in this test.
const PATIENCE: Duration = Duration::from_secs(60);

pub(super) struct Desk {
    principal: PrincipalId,
    agent: Agent,
    /// Nodes in the desktop's order of preference.
    nodes: Vec<u64>,
    desktop: Desktop,
    notes: Notes,
    /// Whether the session is at the agent's home site.
    is_home: watch::Sender<bool>,
    /// The (token, stage) pairs already acted on, so that each request is sent only once.
    known: BTreeSet<(u64, i32)>,
    /// Scheduled requests.
    plans: Timeline<Request>,
}

impl Desk {
    pub(super) fn new(
        principal: PrincipalId,
        agent: Agent,
        transport: &Arc<ProcessTransport>,
        notes: Notes,
        is_home: watch::Sender<bool>,
    ) -> Result<Self, Trouble> {
        let mut nodes = nodes_from(agent.city);
        // Spread a site's agents across its nodes.
        let there = nodes_of(agent.city).len();
        nodes[..there].rotate_left(agent.number % there);
        let endpoints = transport.endpoints(&principal, agent.city, &nodes)?;
        let desktop = Desktop::new(principal.as_str(), endpoints, PATIENCE);
        let (known, plans) = (BTreeSet::new(), Timeline::default());
        Ok(Self { principal, agent, nodes, desktop, notes, is_home, known, plans })
    }

    /// Returns the site of the current session.
    fn city(&self) -> Option<usize> {
        self.desktop.endpoint().map(|at| city_of(self.nodes[at]))
    }

    /// Runs until the workload ends. A change of `homeward` moves the agent back to the home site.
    pub(super) async fn work(mut self, mut homeward: watch::Receiver<u64>) {
        loop {
            while let Some(request) = self.plans.due(Instant::now()) {
                self.ask(request);
            }
            let is_away = self.city().is_some_and(|city| city != self.agent.city);
            tokio::select! {
                news = self.desktop.next() => self.handle_news(news),
                () = self.plans.wait() => {}
                called = homeward.changed(), if is_away => match called {
                    Ok(()) => self.desktop.move_to(0),
                    Err(_) => return,
                },
            }
            self.is_home.send_replace(self.city() == Some(self.agent.city));
        }
    }

    fn ask(&mut self, request: Request) {
        // Cannot overflow: an agent has only a few pending requests, and the desktop allows a
        // thousand.
        let _ = self.desktop.ask(request);
    }

    fn handle_news(&mut self, news: DesktopNews) {
        match news {
            DesktopNews::Opened { all, .. } => {
                self.known.clear();
                self.ask(Request::Ready(Ready {}));
                for item in &all.items {
                    self.take_up(item);
                }
            }
            DesktopNews::Changed { item, .. } => {
                if item.stage() == Stage::Offered {
                    self.note(&item);
                }
                self.take_up(&item);
            }
            DesktopNews::Over { why, .. } => {
                self.tell(format_args!("logged out: {}", why.as_str_name()));
                self.desktop.reopen();
            }
            DesktopNews::Broken { endpoint, why } => self.tell(format_args!("{endpoint}: {why}")),
            // After a site loss, another agent may have the contact.
            DesktopNews::Answered { request, result: Err(why), .. } => {
                self.tell(format_args!("{why}: {request:?}"));
            }
            DesktopNews::Answered { .. }
            | DesktopNews::Gone { .. }
            | DesktopNews::Standing { .. } => {}
        }
    }

    fn tell(&self, what: fmt::Arguments<'_>) {
        self.notes.tell(format!("{}: {what}", self.principal));
    }

    /// Records an offer with its time of receipt.
    fn note(&self, item: &Item) {
        let at = Instant::now();
        let from = |city: &usize| item.contact.starts_with(&format!("edge-{}:", CITIES[*city]));
        if let (Some(session), Some(anchor), Ok(contact)) =
            (self.city(), (0..CITIES.len()).find(from), ContactId::new(&item.contact))
        {
            let (agent, token) = (self.agent, OfferToken(item.token));
            self.notes.offered(Offer { at, agent, session, anchor, contact, token });
        }
    }

    fn take_up(&mut self, item: &Item) {
        if !self.known.insert((item.token, item.stage)) {
            return;
        }
        let (contact, token) = (item.contact.clone(), item.token);
        let (after, command) = match item.stage() {
            Stage::Offered => (Duration::ZERO, Command::Accept(Accept { contact, token })),
            Stage::Accepted | Stage::Connected | Stage::Held | Stage::WrapUp => {
                let complete = Complete { contact, token, disposition: None, resolved: None };
                (TALK, Command::Complete(complete))
            }
            Stage::Unspecified => return,
        };
        let request = Request::Work(WorkCommand { command: Some(command) });
        self.plans.note(Instant::now() + after, request);
    }
}
