//! Desktop agents, whose phones ring after they accept an offer.

use std::collections::BTreeMap;

use client::{Client, Desktop, DesktopNews, Endpoint};
use phone_lab::{Asterisk, with_asterisk};
use proto::api::v1::desktop_event::{Item, Stage};
use proto::api::v1::desktop_request::{Ready, Request};
use proto::stored::v1 as stored;
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command::{self as work, Command};

use crate::centre::Centre;
use crate::cities::PATIENCE;
use crate::kyiv;

/// An agent's desktop.
pub struct Desk {
    desktop: Desktop,
    items: BTreeMap<String, Item>,
}

impl Desk {
    /// Logs an agent in and makes them ready.
    pub async fn open(centre: &Centre, agent: &str) -> Self {
        let identity = centre.identity(agent);
        let client = Client::new(&identity, &[], PATIENCE).expect("nodes");
        let endpoints = client.nodes().map(|(address, channel)| Endpoint {
            site: address.to_owned(),
            address: address.to_owned(),
            channel: channel.clone(),
        });
        let desktop = Desktop::new(agent, endpoints.collect(), PATIENCE);
        let mut desk = Self { desktop, items: BTreeMap::new() };
        desk.ask(Request::Ready(Ready {})).await;
        desk
    }

    async fn hear(&mut self) -> DesktopNews {
        let news = tokio::time::timeout(PATIENCE, self.desktop.next()).await.expect("news");
        match &news {
            DesktopNews::Opened { all, .. } => {
                let items = all.items.iter().cloned();
                self.items = items.map(|item| (item.contact.clone(), item)).collect();
            }
            DesktopNews::Changed { item, .. } => {
                self.items.insert(item.contact.clone(), item.clone());
            }
            DesktopNews::Gone { gone, .. } => {
                self.items.remove(&gone.contact);
            }
            _ => {}
        }
        news
    }

    /// Sends a request and asserts that it succeeds.
    pub async fn ask(&mut self, request: Request) {
        let asked = self.desktop.ask(request).expect("room");
        loop {
            if let DesktopNews::Answered { tag, result, .. } = self.hear().await
                && tag == asked
            {
                result.expect("the operation succeeds");
                return;
            }
        }
    }

    pub async fn work(&mut self, command: Command) {
        self.ask(Request::Work(stored::WorkCommand { command: Some(command) })).await;
    }

    /// Waits until a contact reaches `stage`, and returns its ID and offer token.
    pub async fn until(&mut self, stage: Stage) -> (String, u64) {
        loop {
            if let Some(item) = self.items.values().find(|item| item.stage() == stage) {
                return (item.contact.clone(), item.token);
            }
            self.hear().await;
        }
    }

    /// Waits until the agent is connected to `contact` and returns the offer token.
    pub async fn until_talks_with(&mut self, contact: &str) -> u64 {
        loop {
            match self.items.get(contact).filter(|item| item.stage() == Stage::Connected) {
                Some(item) => return item.token,
                None => self.hear().await,
            };
        }
    }

    /// Waits for an offer and accepts it.
    pub async fn accept(&mut self) -> (String, u64) {
        let (contact, token) = self.until(Stage::Offered).await;
        self.work(Command::Accept(work::Accept { contact: contact.clone(), token })).await;
        (contact, token)
    }
}

/// Returns an agent as a transfer or consultation target.
pub fn agent(name: &str) -> Option<stored::TransferTarget> {
    Some(stored::TransferTarget { target: Some(Target::Agent(name.to_owned())) })
}

#[test]
fn consultation_plays_music_and_transfer_reuses_channel() {
    with_asterisk(async || {
        let centre = Centre::found("asked");
        let kyiv = Asterisk::start(kyiv());
        let mut connector = centre.connect("kyiv", &kyiv);
        let (anna, borys, ann) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.caller("ann"));
        let vira = kyiv.phone("vira");
        let (mut at_anna, mut at_borys) =
            (Desk::open(&centre, "anna").await, Desk::open(&centre, "borys").await);

        let call = ann.call("600");
        let (contact, token) = at_anna.accept().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;
        at_anna.until(Stage::Connected).await;

        // Hold from the desktop does not involve the agent's phone. A barging supervisor stays
        // connected.
        let listen = ["agent", "listen", "anna", "--phone", "vira", "--barge", "--reason", "help"];
        centre.must(&listen);
        let viras = vira.next_incoming_call().await;
        viras.answer();
        viras.until_hears("ann+anna").await;
        at_anna.work(Command::Hold(work::Hold { contact: contact.clone(), token })).await;
        call.until_hears("music").await;
        annas.until_hears("vira").await;
        at_anna.work(Command::Retrieve(work::Retrieve { contact: contact.clone(), token })).await;
        call.until_hears("anna+vira").await;
        viras.hang_up();
        call.until_hears("anna").await;

        let consult = "question".to_owned();
        let ask = work::Consult { contact: contact.clone(), token, consult, to: agent("borys") };
        at_anna.work(Command::Consult(ask)).await;
        at_borys.accept().await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        annas.until_hears("borys").await;
        call.until_hears("music").await;
        // A connector restart does not affect the call.
        connector.kill();
        connector.start();

        let transfer = work::Transfer { contact: contact.clone(), token, to: agent("borys") };
        at_anna.work(Command::Transfer(transfer)).await;
        call.until_hears("borys").await;
        boryss.until_hears("ann").await;
        annas.until_over().await;
        assert_eq!(borys.called(), 1, "the phone did not ring again");

        let token = at_borys.until_talks_with(&contact).await;
        at_borys.work(Command::End(work::End { contact: contact.clone(), token })).await;
        call.until_over().await;
        boryss.until_over().await;
        assert_eq!(centre.until_closed(&contact), ("handled".into(), "borys".into()));
    });
}
