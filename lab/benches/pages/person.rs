//! Simulated agents, who choose a password, sign in and handle offers, making the same requests as
//! the real workspace.

use std::collections::HashMap;
use std::io::{self, ErrorKind};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use acd::command::{Command, IdentityCommand};
use acd::ids::PrincipalId;
use acd::limits::INVITATION_FOR;
use acd::time::LogTime;
use client::{Client, Invitation};
use serde_json::{Value, json};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::time::{interval, sleep, timeout};

use crate::browser::{Browser, Events, Gateway};
use crate::centre::name;

const PASSWORD: &str = "four words nobody combines";
/// The workspace's request timeout.
const GIVES_UP_AFTER: Duration = Duration::from_secs(55);
/// Delay before the user retries. Under overload the workspace retries by itself after 2 to 4 s.
const AGAIN_AFTER: Duration = Duration::from_secs(3);
const TRIES_MAX: u32 = 50;
/// Polling intervals for the agent's daily statistics and for the queues.
const DAY_EVERY: Duration = Duration::from_secs(60);
const QUEUES_EVERY: Duration = Duration::from_secs(20);

/// A user who has not signed in.
pub struct Person {
    name: String,
    browser: Browser,
}

impl Person {
    pub fn new(gateway: &Arc<Gateway>, number: usize) -> Self {
        Self { name: name(number), browser: Browser::new(gateway, number, String::new()) }
    }

    /// Invites the user, ahead of the measurement. Returns the invitation secret.
    pub async fn invite(&self, operator: &Client) -> io::Result<String> {
        let invitation = Invitation::draw();
        let now = SystemTime::now().duration_since(UNIX_EPOCH).map_err(io::Error::other)?;
        let invite = Command::Identity(IdentityCommand::Invite {
            principal: PrincipalId::new(&self.name).expect("a name"),
            invitation: invitation.public(),
            expires: LogTime(now.as_millis() as u64).plus(INVITATION_FOR),
        });
        let invited = operator.administer(&invite, Some("benchmark")).await;
        invited.map_err(|error| io::Error::other(error.to_string()))?;
        let link = invitation.link("");
        let (_, secret) = link.split_once("#welcome=").expect("the link contains the secret");
        Ok(secret.to_owned())
    }

    /// Accepts the invitation by setting a password.
    pub async fn choose_password(&mut self, invitation: &str) -> io::Result<()> {
        let chosen = json!({ "invitation": invitation, "password": PASSWORD });
        self.browser.ask("POST /seat/welcome", &chosen.to_string()).await?.check()
    }

    /// Opens the sign-in page.
    pub async fn open(&mut self) -> io::Result<()> {
        self.browser.load().await?;
        // The first two requests are rejected.
        for request in ["GET /seat/me", "POST /seat/oidc/renew", "GET /seat/ways"] {
            self.browser.ask(request, "{}").await?;
        }
        Ok(())
    }

    /// Signs in and waits for the workspace to load. Also returns the number of attempts.
    pub async fn sign_in(mut self) -> io::Result<(Agent, u32)> {
        let typed = json!({ "name": self.name, "password": PASSWORD }).to_string();
        let mut tries = 1;
        loop {
            let asked = self.browser.ask("POST /seat/sign-in", &typed);
            let answer = timeout(GIVES_UP_AFTER, asked).await;
            match answer.unwrap_or_else(|_| Err(ErrorKind::TimedOut.into())) {
                Ok(answer) if answer.status == 200 => {
                    self.browser.keep(&answer);
                    break;
                }
                Ok(answer) if !matches!(answer.status, 429 | 503) => answer.check()?,
                // The workspace retries automatically.
                Ok(_) => {}
                Err(error) if tries == TRIES_MAX => return Err(error),
                Err(_) => tries += 1,
            }
            sleep(AGAIN_AFTER).await;
        }
        self.browser.load().await?;
        self.browser.ask("GET /seat/me", "").await?.check()?;
        let mut events = self.browser.follow().await?;
        events.next().await?;
        Ok((Agent { browser: self.browser, events }, tries))
    }
}

/// A signed-in agent.
pub struct Agent {
    browser: Browser,
    events: Events,
}

impl Agent {
    /// Goes ready and completes every contact immediately, until the stream ends.
    pub async fn work(self, floor: Arc<Floor>) -> io::Result<()> {
        let (heard, states) = unbounded_channel();
        tokio::try_join!(listen(self.events, &floor, heard), serve(self.browser, states))?;
        Ok(())
    }
}

async fn listen(
    mut events: Events,
    floor: &Floor,
    heard: UnboundedSender<Value>,
) -> io::Result<()> {
    loop {
        let state = events.next().await?;
        floor.see(&state);
        heard.send(state).map_err(io::Error::other)?;
    }
}

async fn serve(mut browser: Browser, mut states: UnboundedReceiver<Value>) -> io::Result<()> {
    for request in ["GET /seat/me", "GET /seat/choices"] {
        browser.ask(request, "").await?.check()?;
    }
    browser.ask("POST /seat/acts", r#"{"do":"ready"}"#).await?.check()?;
    let (mut day, mut queues) = (interval(DAY_EVERY), interval(QUEUES_EVERY));
    let mut done = Value::Null;
    loop {
        let request = tokio::select! {
            Some(state) = states.recv() => {
                for act in acts(&state) {
                    // An unrelated state change may repeat an action already taken.
                    if act != done {
                        carry_out(&mut browser, &act).await?;
                        done = act;
                    }
                }
                continue;
            }
            _ = day.tick() => "GET /seat/day",
            _ = queues.tick() => "GET /seat/targets?filter=",
        };
        browser.ask(request, "").await?.check()?;
    }
}

/// Returns the next action for each contact.
fn acts(state: &Value) -> Vec<Value> {
    let contacts = state["contacts"].as_array().into_iter().flatten();
    let acts = contacts.filter_map(|contact| {
        let what = match contact["state"].as_str()? {
            "offered" => "accept",
            "connected" => "end",
            "wrap-up" => "complete",
            _ => return None,
        };
        Some(json!({ "do": what, "contact": contact["contact"], "token": contact["token"] }))
    });
    acts.collect()
}

async fn carry_out(browser: &mut Browser, act: &Value) -> io::Result<()> {
    if act["do"] == "accept" {
        let contact = act["contact"].as_str().unwrap_or_default();
        let card = format!("GET /seat/card?contact={contact}&token={}", act["token"]);
        browser.ask(&card, "").await?.check()?;
    }
    browser.ask("POST /seat/acts", &act.to_string()).await?.check()
}

/// Offer latencies observed across all workspaces.
#[derive(Default)]
pub struct Floor(Mutex<Seen>);

#[derive(Default)]
struct Seen {
    /// Send times of contacts not yet seen in a workspace.
    sent: HashMap<String, Instant>,
    shown: Vec<Duration>,
}

impl Floor {
    /// Records that a contact is about to be sent.
    pub fn expect(&self, contact: &str) {
        let mut seen = self.0.lock().expect("the lock is not poisoned");
        seen.sent.insert(contact.to_owned(), Instant::now());
    }

    fn see(&self, state: &Value) {
        let contacts = state["contacts"].as_array().into_iter().flatten();
        for contact in contacts.filter_map(|contact| contact["contact"].as_str()) {
            let mut seen = self.0.lock().expect("the lock is not poisoned");
            if let Some(sent) = seen.sent.remove(contact) {
                seen.shown.push(sent.elapsed());
            }
        }
    }

    /// Returns the sorted delivery latencies and the number of undelivered contacts.
    pub fn shown(&self) -> (Vec<Duration>, usize) {
        let seen = self.0.lock().expect("the lock is not poisoned");
        let mut shown = seen.shown.clone();
        shown.sort();
        (shown, seen.sent.len())
    }
}
