//! Desktop agents, whose phones ring after they accept an offer.

use std::collections::BTreeMap;

use client::{Client, Desktop, DesktopUpdate, Endpoint};
use phone_lab::{Asterisk, with_asterisk};
use proto::api::v1::desktop_event::{Item, Stage};
use proto::api::v1::desktop_request::{Ready, Request};
use proto::stored::v1 as stored;
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command::{self as work, Command};

use crate::phones::fixture::PhoneFixture;
use crate::phones::kyiv_config;
use crate::sites::TEST_TIMEOUT;

/// An agent's desktop client, driven by a test.
pub struct TestDesktop {
    desktop: Desktop,
    items: BTreeMap<String, Item>,
}

impl TestDesktop {
    /// Logs an agent in and makes them ready.
    pub async fn log_in(centre: &PhoneFixture, agent: &str) -> Self {
        let identity = centre.identity(agent);
        let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("nodes");
        let endpoints = client.nodes().map(|(address, channel)| Endpoint {
            site: address.to_owned(),
            address: address.to_owned(),
            channel: channel.clone(),
        });
        let desktop = Desktop::new(agent, endpoints.collect(), TEST_TIMEOUT);
        let mut desk = Self { desktop, items: BTreeMap::new() };
        desk.request_ok(Request::Ready(Ready {})).await;
        desk
    }

    async fn receive(&mut self) -> DesktopUpdate {
        let news = tokio::time::timeout(TEST_TIMEOUT, self.desktop.next()).await.expect("news");
        match &news {
            DesktopUpdate::Opened { all, .. } => {
                let items = all.items.iter().cloned();
                self.items = items.map(|item| (item.contact.clone(), item)).collect();
            }
            DesktopUpdate::Changed { item, .. } => {
                self.items.insert(item.contact.clone(), item.clone());
            }
            DesktopUpdate::Gone { gone, .. } => {
                self.items.remove(&gone.contact);
            }
            _ => {}
        }
        news
    }

    /// Sends a request and asserts that it succeeds.
    pub async fn request_ok(&mut self, request: Request) {
        let request_id = self.desktop.ask(request).expect("room");
        loop {
            if let DesktopUpdate::Answered { tag, result, .. } = self.receive().await
                && tag == request_id
            {
                result.expect("the operation succeeds");
                return;
            }
        }
    }

    pub async fn send_work(&mut self, command: Command) {
        self.request_ok(Request::Work(stored::WorkCommand { command: Some(command) })).await;
    }

    /// Waits until a contact reaches `stage`, and returns its ID and offer token.
    pub async fn wait_for_item(&mut self, stage: Stage) -> (String, u64) {
        loop {
            if let Some(item) = self.items.values().find(|item| item.stage() == stage) {
                return (item.contact.clone(), item.token);
            }
            self.receive().await;
        }
    }

    /// Waits until the agent is connected to `contact` and returns the offer token.
    pub async fn wait_until_connected(&mut self, contact: &str) -> u64 {
        loop {
            match self.items.get(contact).filter(|item| item.stage() == Stage::Connected) {
                Some(item) => return item.token,
                None => self.receive().await,
            };
        }
    }

    /// Waits until the confirmed recording state of `contact` is `state`.
    pub async fn wait_for_recording(&mut self, contact: &str, state: stored::RecordingState) {
        while self.items[contact].confirmed.is_none_or(|it| it.recording() != state) {
            self.receive().await;
        }
    }

    /// Waits until `contact` has left the desktop.
    pub async fn wait_until_gone(&mut self, contact: &str) {
        while self.items.contains_key(contact) {
            self.receive().await;
        }
    }

    /// Waits for an offer and accepts it.
    pub async fn accept(&mut self) -> (String, u64) {
        let (contact, token) = self.wait_for_item(Stage::Offered).await;
        self.send_work(Command::Accept(work::Accept { contact: contact.clone(), token })).await;
        (contact, token)
    }
}

/// Returns an agent as a transfer or consultation target.
pub fn agent_target(name: &str) -> Option<stored::TransferTarget> {
    Some(stored::TransferTarget { target: Some(Target::Agent(name.to_owned())) })
}

#[test]
fn consultation_plays_music_and_transfer_reuses_channel() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("asked");
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys, ann) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.caller("ann"));
        let vira = kyiv.phone("vira");
        let (mut at_anna, mut at_borys) = (
            TestDesktop::log_in(&centre, "anna").await,
            TestDesktop::log_in(&centre, "borys").await,
        );

        let call = ann.call("600");
        let (contact, token) = at_anna.accept().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;
        at_anna.wait_for_item(Stage::Connected).await;

        // Hold from the desktop does not involve the agent's phone. A barging supervisor stays
        // connected.
        let listen = ["agent", "listen", "anna", "--phone", "vira", "--barge", "--reason", "help"];
        centre.must_succeed(&listen);
        let viras = vira.next_incoming_call().await;
        viras.answer();
        viras.until_hears("ann+anna").await;
        at_anna.send_work(Command::Hold(work::Hold { contact: contact.clone(), token })).await;
        call.until_hears("music").await;
        annas.until_hears("vira").await;
        at_anna
            .send_work(Command::Retrieve(work::Retrieve { contact: contact.clone(), token }))
            .await;
        call.until_hears("anna+vira").await;
        viras.hang_up();
        call.until_hears("anna").await;

        let consult = "question".to_owned();
        let consult_command =
            work::Consult { contact: contact.clone(), token, consult, to: agent_target("borys") };
        at_anna.send_work(Command::Consult(consult_command)).await;
        at_borys.accept().await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        annas.until_hears("borys").await;
        call.until_hears("music").await;
        // A connector restart does not affect the call.
        connector.kill();
        connector.start();

        let transfer =
            work::Transfer { contact: contact.clone(), token, to: agent_target("borys") };
        at_anna.send_work(Command::Transfer(transfer)).await;
        call.until_hears("borys").await;
        boryss.until_hears("ann").await;
        annas.until_ended().await;
        assert_eq!(borys.incoming_count(), 1, "the phone did not ring again");

        let token = at_borys.wait_until_connected(&contact).await;
        at_borys.send_work(Command::End(work::End { contact: contact.clone(), token })).await;
        call.until_ended().await;
        boryss.until_ended().await;
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "borys".into()));
    });
}
