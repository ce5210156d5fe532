//! Customers who chat, write, request callbacks and object.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::Write;

use chaos_tests::layer3::ledger::{Delivery, Objection, Request, RequestChannel};
use chaos_tests::layer3::plan::Site;
use chaos_tests::layer3::reports::items;
use mail_parser::MessageParser;
use serde_json::json;

use super::config::{ACKNOWLEDGEMENT, CHAT_PORT, HTTP_PORT};
use super::http::{self, Response};
use super::now_ms;
use super::workload::Workload;

fn mail_address(serial: usize) -> String {
    format!("writer{serial:04}@customer.test")
}

impl Workload<'_, '_> {
    /// Records a request, and repeats `attempt` until it succeeds.
    fn submit(self, id: &str, channel: RequestChannel, mut attempt: impl FnMut() -> bool) {
        let mut request = Request { channel, sent_ms: now_ms(), accepted_ms: None };
        self.ledger().customer(id).request = Some(request);
        while !attempt() {
            if !self.pause(2_000) {
                return;
            }
        }
        request.accepted_ms = Some(now_ms());
        self.ledger().customer(id).request = Some(request);
    }

    /// Sends a chat message, and keeps the page open until the reply. The visitor stays with a
    /// partitioned gateway, and leaves only a dead one.
    pub fn chat(self, mut site: Site) {
        let serial = self.next_serial();
        let (name, token) = (format!("visitor{serial:04}"), format!("{serial:032x}"));
        let body = json!({ "token": token, "id": token, "name": name, "text": "Hello" });
        // Rate limits apply per address.
        let source = format!("X-Forwarded-For: 198.18.{}.{}", serial / 256, serial % 256);
        let mut post = |path: &str| {
            if !self.centre[site].serve.is_running() {
                site = site.next();
            }
            let request = format!("POST /chat/{path}");
            http::send(site, CHAT_PORT, &request, &source, &body).filter(Response::is_success)
        };
        self.submit(&name, RequestChannel::Chat, || post("messages").is_some());
        while self.pause(1_000) {
            let events = post("events").into_iter().flat_map(Response::events);
            for event in events.take_while(|_| self.pause(0)) {
                let replies = items(&event["messages"]).iter().filter(|it| it["text"] == "Answer");
                let mut ledger = self.ledger();
                let received = &mut ledger.customer(&name).received;
                for id in replies.map(|reply| reply["cursor"].to_string()) {
                    if received.iter().all(|it| it.id != id) {
                        received.push(Delivery { at_ms: now_ms(), id, is_acknowledgement: false });
                    }
                }
                if event["status"]["stage"] == "idle" && !received.is_empty() {
                    return;
                }
            }
        }
    }

    /// Sends a new customer's e-mail, and returns the customer's address.
    pub fn write_mail(self) -> String {
        let address = mail_address(self.next_serial());
        let mail = format!(
            "From: {address}\r\nTo: support@shop.test\r\nSubject: Order\r\n\
             Message-ID: <{address}>\r\n\r\nQuestion from {address}"
        );
        self.submit(&address, RequestChannel::Mail, || {
            self.centre.mail.deliver(&address, "support", mail.as_bytes());
            true
        });
        address
    }

    pub fn write_then_erase(self) {
        let address = self.write_mail();
        while self.pause(500) {
            if self.ledger().customer(&address).is_served() {
                return self.object(&address, true);
            }
        }
    }

    /// Gives all customers one Maildir, and records each mail that arrives in it.
    pub fn read_customers_mail(self) {
        let servers = &self.centre.mail;
        let user = |serial| mail_address(serial) + ":{CRYPT}*:1000:1000::/home/customers\n";
        let mut users =
            File::options().append(true).open(servers.path("etc/dovecot/users")).unwrap();
        users.write_all((0..10_000).map(user).collect::<String>().as_bytes()).unwrap();
        let mut seen = BTreeSet::new();
        while self.pause(200) {
            for file in servers.files("customers").into_iter().filter(|it| seen.insert(it.clone()))
            {
                let bytes = fs::read(file).unwrap();
                let mail = MessageParser::default().parse(&bytes).unwrap();
                let recipient = mail.to().and_then(|to| to.first()?.address()).unwrap();
                self.ledger().customer(recipient).received.push(Delivery {
                    at_ms: now_ms(),
                    id: mail.message_id().unwrap().to_owned(),
                    is_acknowledgement: mail.body_text(0).unwrap().starts_with(ACKNOWLEDGEMENT),
                });
            }
        }
    }

    /// Requests a callback from `site` in `delay_s` seconds, and returns the new customer's number.
    pub fn request_callback(self, site: Site, delay_s: u64) -> String {
        let number = self.new_phone_number();
        let mut body = json!({ "number": number, "queue": "callbacks" });
        if delay_s > 0 {
            let due = jiff::Timestamp::from_second((now_ms() / 1_000 + delay_s) as i64).unwrap();
            (body["at"], body["site"]) = (json!(due.to_string()), json!(site));
        }
        let (key, id) = (&self.state.api_key, &number[1..]);
        let headers = format!("Authorization: Bearer {key}\r\nIdempotency-Key: {id}");
        let mut gateways = [site].into_iter().chain(site.others()).cycle();
        self.submit(&number, RequestChannel::Callback, || {
            let site = gateways.next().unwrap();
            let response = http::send(site, HTTP_PORT, "POST /v1/callbacks", &headers, &body);
            response.is_some_and(|it| it.is_success())
        });
        number
    }

    /// Has the operator erase a customer, or add the customer to the do-not-call list.
    pub fn object(self, id: &str, is_erasure: bool) {
        let command = if is_erasure { "customer erase --yes" } else { "dnc add" };
        while self.centre.try_run(&format!("{command} {id} --reason request")).is_err() {
            if !self.pause(2_000) {
                return;
            }
        }
        self.ledger().customer(id).objection =
            Some(Objection { is_erasure, confirmed_ms: now_ms() });
    }
}
