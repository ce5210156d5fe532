//! Starts and ends the simulated customers and agents, each of which is a thread.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::sync::{Mutex, MutexGuard};
use std::thread::Scope;

use chaos_tests::layer3::checks::is_owed_contact;
use chaos_tests::layer3::ledger::{Ending, Ledger, Line};
use chaos_tests::layer3::plan::{Arrival, Intent, Site, arrivals};

use super::callers::Caller;
use super::centre::Centre;
use super::config::{AGENT_QUEUES, campaign_number};
use super::{poll, sleep_ms, wait_until};

const CAMPAIGN_ROWS: usize = 2_000;

/// The state that the workload's threads share.
#[derive(Default)]
pub struct WorkloadState {
    pub seed: u64,
    pub ledger: Mutex<Ledger>,
    pub api_key: String,
    /// The site whose expert is to be ready.
    pub expert_site: Mutex<Option<Site>>,
    /// Whether each phone's lamp shows its agent as ready, by site and agent.
    pub lamps: [[AtomicBool; AGENT_QUEUES.len()]; 3],
    /// Whether the agent for chats and e-mail is to take a break.
    pub is_desk_paused: AtomicBool,
    next_serial: AtomicUsize,
    is_draining: AtomicBool,
    is_stopped: AtomicBool,
}

/// Ends all threads when dropped, so that a failed run ends too.
pub struct StopGuard<'a>(&'a WorkloadState);

impl Drop for StopGuard<'_> {
    fn drop(&mut self) {
        self.0.is_stopped.store(true, SeqCst);
    }
}

impl WorkloadState {
    pub fn new(seed: u64, centre: &Centre) -> Self {
        Self { seed, api_key: centre.run("identity key add crm --name test"), ..Self::default() }
    }

    pub fn stop_on_drop(&self) -> StopGuard<'_> {
        StopGuard(self)
    }
}

/// A handle with which any thread can start further customers.
#[derive(Clone, Copy)]
pub struct Workload<'scope, 'env> {
    pub centre: &'env Centre,
    pub state: &'env WorkloadState,
    pub scope: &'scope Scope<'scope, 'env>,
}

impl<'env> Workload<'_, 'env> {
    pub fn ledger(self) -> MutexGuard<'env, Ledger> {
        self.state.ledger.lock().unwrap()
    }

    /// Returns a new customer's serial number.
    pub fn next_serial(self) -> usize {
        self.state.next_serial.fetch_add(1, SeqCst)
    }

    pub fn new_phone_number(self) -> String {
        format!("+38044200{:04}", self.next_serial())
    }

    /// Sleeps, and returns whether the run continues.
    pub fn pause(self, duration_ms: u64) -> bool {
        sleep_ms(duration_ms);
        !self.state.is_stopped.load(SeqCst)
    }

    pub fn start(self) {
        for site in Site::ALL {
            self.scope.spawn(move || self.answer_outbound_calls(site));
            for index in 0..AGENT_QUEUES.len() {
                self.scope.spawn(move || self.work_at_phone(site, index));
            }
        }
        self.start_desk_agent();
        self.scope.spawn(move || self.read_customers_mail());
        wait_until("ready agents", || {
            self.state.lamps.iter().all(|site| site[0].load(SeqCst)).then_some(())
        });

        // Campaigns make no calls just before midnight, so the customers live where it is day.
        let is_day_in_utc = (6..18).contains(&(super::now_ms() / 3_600_000 % 24));
        let zone = if is_day_in_utc { "UTC" } else { "Etc/GMT-12" };
        let rows: Vec<_> =
            (0..CAMPAIGN_ROWS).map(|row| format!("{},{zone}", campaign_number(row))).collect();
        self.centre.write("list.csv", &format!("Phone,Time zone\n{}\n", rows.join("\n")));
        self.centre.change(&format!(
            "campaign create offers --list list.csv --queue sales --caller-id +380442999999 \
             --hours 01:00-23:00 --days mon-sun --time-zone {zone} --consent test"
        ));
        self.scope.spawn(move || {
            for arrival in arrivals(self.state.seed, "customers") {
                if !self.pause(arrival.after_ms) || self.state.is_draining.load(SeqCst) {
                    break;
                }
                self.scope.spawn(move || self.arrive(arrival));
            }
        });
    }

    fn arrive(self, arrival: Arrival) {
        match arrival.intent {
            Intent::Call => self.call(Caller::new(arrival, Line::Support)),
            Intent::UseIvr => self.call(Caller::new(arrival, Line::Ivr)),
            Intent::Chat => self.chat(arrival.site),
            Intent::Write => drop(self.write_mail()),
            Intent::WriteThenErase => self.write_then_erase(),
            Intent::RequestCallback => drop(self.request_callback(arrival.site, 0)),
            Intent::OptOutOfCampaign => self.object(&self.upcoming_campaign_row(), false),
            Intent::EraseFromCampaign => self.object(&self.upcoming_campaign_row(), true),
        }
    }

    /// Returns a number that the campaign will reach soon.
    pub fn upcoming_campaign_row(self) -> String {
        let mut ledger = self.ledger();
        let numbers = (0..CAMPAIGN_ROWS).map(campaign_number);
        let number = numbers.filter(|it| !ledger.customers.contains_key(it)).nth(3).unwrap();
        ledger.customer(&number).is_in_campaign = true;
        number
    }

    /// Stops the arrivals, and waits for the remaining work. The checker reports what is left.
    pub fn drain(self) {
        self.state.is_draining.store(true, SeqCst);
        self.centre.change("campaign pause offers");
        poll(|| {
            let ledger = self.ledger().clone();
            let is_busy = ledger.customers.values().any(|it| is_owed_contact(&ledger, it))
                || ledger.calls().any(|(_, call)| call.ending == Ending::Open);
            (!is_busy && self.centre.query("contact list")["total"] == 0).then_some(())
        });
    }
}
