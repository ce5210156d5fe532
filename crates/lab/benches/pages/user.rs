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
use tokio::time::{MissedTickBehavior, interval_at, sleep, timeout};

use crate::browser::{Browser, EventStream, Gateway};
use crate::centre::agent_id;

const PASSWORD: &str = "four words nobody combines";
/// The workspace's request timeout.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(55);
/// The delay before a simulated user retries a failed request. Under overload the real workspace
/// retries by itself after 2 to 4 s.
const RETRY_DELAY: Duration = Duration::from_secs(3);
const ATTEMPTS_MAX: u32 = 50;
/// The interval at which the workspace polls the agent's daily statistics.
const DAY_STATS_INTERVAL: Duration = Duration::from_secs(60);
/// The interval at which the workspace polls the agent's queues and sign-in session.
const QUEUES_INTERVAL: Duration = Duration::from_secs(10);
/// What the workspace reads once after it has started.
const STARTUP_READS: [&str; 5] =
    ["/seat/me", "/seat/choices", "/seat/phone", "/seat/names?sites=kyiv", "/seat/contacts"];

/// A user who has not signed in.
pub struct SimulatedUser {
    name: String,
    browser: Browser,
}

impl SimulatedUser {
    pub fn new(gateway: &Arc<Gateway>, number: usize) -> Self {
        Self { name: agent_id(number), browser: Browser::new(gateway, number) }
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
        self.browser.request("POST /seat/welcome", &chosen.to_string()).await?.check()
    }

    /// Opens the sign-in page.
    pub async fn open_sign_in_page(&mut self) -> io::Result<()> {
        self.browser.load().await?;
        // The first two requests are rejected.
        self.browser.request("GET /seat/me", "").await?;
        self.browser.request("POST /seat/oidc/renew", "{}").await?;
        self.browser.get("/seat/ways").await
    }

    /// Signs in and waits for the workspace to load. Also returns the number of attempts.
    pub async fn sign_in(mut self) -> io::Result<(Agent, u32)> {
        let typed = json!({ "name": self.name, "password": PASSWORD }).to_string();
        let mut tries = 1;
        loop {
            let request = self.browser.request("POST /seat/sign-in", &typed);
            let answer = timeout(REQUEST_TIMEOUT, request).await;
            match answer.unwrap_or_else(|_| Err(ErrorKind::TimedOut.into())) {
                Ok(answer) if answer.status == 200 => {
                    self.browser.store_cookies(&answer);
                    break;
                }
                Ok(answer) if !matches!(answer.status, 429 | 503) => answer.check()?,
                // The workspace retries automatically.
                Ok(_) => {}
                Err(error) if tries == ATTEMPTS_MAX => return Err(error),
                Err(_) => tries += 1,
            }
            sleep(RETRY_DELAY).await;
        }
        self.browser.load().await?;
        self.browser.get("/seat/me").await?;
        let mut events = self.browser.open_events().await?;
        events.next().await?;
        for path in STARTUP_READS {
            self.browser.get(path).await?;
        }
        Ok((Agent { browser: self.browser, events, loaded_at: Instant::now() }, tries))
    }
}

/// A signed-in agent.
pub struct Agent {
    browser: Browser,
    events: EventStream,
    loaded_at: Instant,
}

impl Agent {
    /// Sets the agent to ready and completes every offered contact immediately, until the event
    /// stream ends.
    pub async fn work(self, latencies: Arc<OfferLatencies>) -> io::Result<()> {
        let (state_sender, states) = unbounded_channel();
        tokio::try_join!(
            listen(self.events, &latencies, state_sender),
            serve(self.browser, self.loaded_at, states)
        )?;
        Ok(())
    }
}

async fn listen(
    mut events: EventStream,
    floor: &OfferLatencies,
    state_sender: UnboundedSender<Value>,
) -> io::Result<()> {
    loop {
        let state = events.next().await?;
        floor.observe(&state);
        state_sender.send(state).map_err(io::Error::other)?;
    }
}

async fn serve(
    mut browser: Browser,
    loaded_at: Instant,
    mut states: UnboundedReceiver<Value>,
) -> io::Result<()> {
    browser.request("POST /seat/acts", r#"{"do":"ready"}"#).await?.check()?;
    // A workspace polls from the time it loaded, so the agents do not poll in step.
    let [mut day, mut queues] = [DAY_STATS_INTERVAL, QUEUES_INTERVAL].map(|period| {
        let mut ticks = interval_at(loaded_at.into(), period);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
        ticks
    });
    let mut done = Value::Null;
    loop {
        tokio::select! {
            Some(state) = states.recv() => {
                for action in next_actions(&state) {
                    // An unrelated state change may repeat an action already taken.
                    if action != done {
                        perform(&mut browser, &action).await?;
                        done = action;
                    }
                }
            }
            _ = day.tick() => browser.get("/seat/day").await?,
            _ = queues.tick() => {
                browser.get("/seat/queues").await?;
                browser.get("/seat/me").await?;
            }
        }
    }
}

/// Returns the simulated agent's next action for each contact in the workspace `state`.
fn next_actions(state: &Value) -> Vec<Value> {
    let contacts = state["contacts"].as_array().into_iter().flatten();
    let actions = contacts.filter_map(|contact| {
        let what = match contact["state"].as_str()? {
            "offered" => "accept",
            "connected" => "end",
            "wrap-up" => "complete",
            _ => return None,
        };
        Some(json!({ "do": what, "contact": contact["contact"], "token": contact["token"] }))
    });
    actions.collect()
}

async fn perform(browser: &mut Browser, action: &Value) -> io::Result<()> {
    if action["do"] == "accept" {
        let contact = action["contact"].as_str().unwrap_or_default();
        browser.get(&format!("/seat/card?contact={contact}&token={}", action["token"])).await?;
    }
    browser.request("POST /seat/acts", &action.to_string()).await?.check()?;
    match action["do"].as_str() {
        Some("accept") => browser.get("/seat/queues").await,
        Some("complete") => {
            browser.get("/seat/day").await?;
            browser.get("/seat/contacts").await
        }
        _ => Ok(()),
    }
}

/// Offer latencies observed across all workspaces.
#[derive(Default)]
pub struct OfferLatencies(Mutex<LatencyState>);

#[derive(Default)]
struct LatencyState {
    /// Send times of contacts not yet seen in a workspace.
    sent: HashMap<String, Instant>,
    latencies: Vec<Duration>,
}

impl OfferLatencies {
    /// Records that a contact is about to be sent.
    pub fn record_send(&self, contact: &str) {
        let mut seen = self.0.lock().expect("the lock is not poisoned");
        seen.sent.insert(contact.to_owned(), Instant::now());
    }

    fn observe(&self, state: &Value) {
        let contacts = state["contacts"].as_array().into_iter().flatten();
        for contact in contacts.filter_map(|contact| contact["contact"].as_str()) {
            let mut seen = self.0.lock().expect("the lock is not poisoned");
            if let Some(sent) = seen.sent.remove(contact) {
                seen.latencies.push(sent.elapsed());
            }
        }
    }

    /// Returns the sorted delivery latencies and the number of undelivered contacts.
    pub fn results(&self) -> (Vec<Duration>, usize) {
        let seen = self.0.lock().expect("the lock is not poisoned");
        let mut shown = seen.latencies.clone();
        shown.sort();
        (shown, seen.sent.len())
    }
}
