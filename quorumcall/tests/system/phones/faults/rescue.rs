//! Callers whose calls are lost with their site or their Asterisk redial or are called back.

use std::time::{Duration, Instant, UNIX_EPOCH};

use futures::future::select_all;
use phone_lab::{Asterisk, Call, Config, Dial, Phone, with_asterisk};
use proto::api::v1::desktop_event::Stage;
use rustix::process::Signal;
use tokio::time::timeout;

use crate::phones::agents::desktop::TestDesktop;
use crate::phones::fixture::{Connector, PhoneFixture, poll_until};
use crate::phones::log_in;
use crate::sites::{SITES, TEST_TIMEOUT};

/// One agent at each site. Callers do not wait for their previous agent, so that the order of
/// service is the queue's.
pub(super) const CENTRE: &str = r#"
[[queue]]
id = "support"
name = "Support"
offer_timeout = "60s"
connect_timeout = "2m"
cool_down = "0s"
wrap_up = "0s"
preferred_wait = "0s"

[[agent]]
id = "anna"
name = "Anna"
home_site = "kyiv"
phone = "anna"
queues = { support = 1 }

[[agent]]
id = "lena"
name = "Lena"
home_site = "lviv"
phone = "lena"
queues = { support = 1 }

[[agent]]
id = "dana"
name = "Dana"
home_site = "dnipro"
phone = "dana"
queues = { support = 1 }
"#;

/// For tests whose interrupted calls must stay stranded, however slow the machine is.
pub(super) const KYIV_WITHOUT_RESCUE: &str =
    "[[site]]\nid = 'kyiv'\nname = 'kyiv'\nisland = 'never'\nrescue_after = 'never'\n";

/// How long the carrier waits for any response from a site before it tries the next.
const FAILOVER_TIMEOUT: Duration = Duration::from_secs(3);

/// Returns the phone number of the test's caller `index`.
fn number(index: usize) -> String {
    format!("+38044123450{index}")
}

/// Returns the name of the voice of the test's caller `index`.
fn voice(index: usize) -> String {
    format!("caller-{index}")
}

/// A carrier with a trunk to each site, in order of preference.
struct Carrier(Vec<Phone>);

impl Carrier {
    fn new(pbxs: &[Asterisk]) -> Self {
        Self(pbxs.iter().map(|pbx| pbx.caller("carrier")).collect())
    }

    /// Delivers a call to the first site that answers, and returns that site with the call. Fails
    /// over after SIP 503 or a timeout.
    async fn deliver(&self, caller: usize) -> (&'static str, Call) {
        self.deliver_within(&SITES, caller).await
    }

    /// Delivers a call to one of `sites`, which are the first in `SITES`. Starts over if all reject
    /// it, because a busy machine can cost the cluster its quorum.
    async fn deliver_within(&self, sites: &[&'static str], caller: usize) -> (&'static str, Call) {
        let started = Instant::now();
        for (site, trunk) in sites.iter().zip(&self.0).cycle() {
            assert!(started.elapsed() < TEST_TIMEOUT, "no site accepted caller {caller}");
            let call = trunk.dial(Dial::to("600").from(number(caller)).voice(voice(caller)));
            let result = match timeout(FAILOVER_TIMEOUT, call.until_answered()).await {
                Ok(result) => result,
                Err(_) if call.has_response() || sites.len().min(self.0.len()) == 1 => {
                    call.until_answered().await
                }
                Err(_) => continue,
            };
            match result {
                Ok(()) => return (site, call),
                Err(code) => assert_eq!(code, 503),
            }
        }
        unreachable!("there is at least one site")
    }

    /// Waits for the next call that any site places to a customer.
    async fn next_callback(&self) -> Call {
        select_all(self.0.iter().map(|trunk| Box::pin(trunk.next_incoming_call()))).await.0
    }
}

/// Starts an Asterisk with carrier failover and a connector at each site, with trunks between all.
pub(super) fn start_sites(
    centre: &PhoneFixture,
    adapt: impl Fn(Config) -> Config,
) -> (Vec<Asterisk>, Vec<Connector>) {
    let subnets = || SITES.into_iter().zip(1..);
    let start = |((site, subnet), agent): ((&str, u8), &str)| {
        let config = Config::new(site, subnet).phone(agent, "201").carrier_failover();
        let others = subnets().filter(|(other, _)| *other != site);
        let config = others.fold(config, |config, (other, at)| config.trunk_to_site(other, at));
        // The admission check must not time out on a busy machine.
        let config = config.substitute("extensions.conf", "(absolute)=3)", "(absolute)=60)");
        Asterisk::start(adapt(config))
    };
    let pbxs: Vec<_> = subnets().zip(["anna", "lena", "dana"]).map(start).collect();
    let connectors = SITES.iter().zip(&pbxs).map(|(site, pbx)| centre.start_connector(site, pbx));
    let connectors = connectors.collect();
    for (site, pbx) in SITES.iter().zip(&pbxs) {
        SITES
            .iter()
            .filter(|other| *other != site)
            .for_each(|other| pbx.wait_until_reachable(other));
    }
    (pbxs, connectors)
}

/// Has `agent` answer the next call, and checks that it is with `caller`.
async fn answer(agent: &Phone, caller: usize) -> Call {
    let rings = agent.next_incoming_call().await;
    rings.answer();
    rings.until_hears(&voice(caller)).await;
    rings
}

/// Returns the outcomes of the closed contacts of `caller`, in alphabetical order.
fn outcomes(centre: &PhoneFixture, caller: usize) -> Vec<String> {
    let rows = centre.contact_report();
    let own = rows.iter().filter(|row| row.to_string().contains(&number(caller)));
    let mut outcomes: Vec<_> =
        own.map(|row| row["outcome"].as_str().expect("an outcome").to_owned()).collect();
    outcomes.sort();
    outcomes
}

/// Waits until `count` contacts are stranded or orphaned.
fn wait_for_interrupted(centre: &PhoneFixture, count: usize) {
    centre.operator().watch_until(&["contact", "list"], |json| {
        let all = json["contacts"].as_array().into_iter().flatten();
        all.filter(|contact| contact["stage"] == "stranded" || contact["orphaned"] == true).count()
            == count
    });
}

fn rescue_kyiv(centre: &PhoneFixture) {
    let rescue = ["site", "failover", "kyiv", "--unplanned", "--yes", "--reason", "fire"];
    centre.operator().retry_until(&rescue, |output| output.status.success());
}

#[test]
fn agents_of_lost_calls_take_the_rescue_callbacks() {
    with_asterisk(async || {
        let config = CENTRE
            .replace(r#"connect_timeout = "2m""#, r#"connect_timeout = "20s""#)
            .replace(r#"wrap_up = "0s""#, r#"wrap_up = "10m""#)
            .replace(r#"preferred_wait = "0s""#, "");
        let mut centre = PhoneFixture::with_three_nodes("rescue-agents", &config);
        let (mut pbxs, mut connectors) = start_sites(&centre, |config| config);
        let carrier = Carrier::new(&pbxs);
        let (lena, dana) = (pbxs[1].phone("lena"), pbxs[2].phone("dana"));
        log_in(&lena).await;
        carrier.deliver_within(&["kyiv"], 0).await;
        let lenas_leg = answer(&lena, 0).await;
        carrier.deliver_within(&["kyiv"], 1).await;
        centre.wait_for_queue_length(1);

        // The node fails first, so that Dana's session is at another site. She accepts caller 1,
        // but her phone never rings.
        centre.kill(1);
        let mut at_dana = TestDesktop::log_in(&centre, "dana").await;
        at_dana.wait_for_item(Stage::Offered).await;
        connectors[0].signal(Signal::STOP);
        let (accepted, _) = at_dana.accept().await;
        connectors[0].kill();
        pbxs[0].kill();
        at_dana.wait_for_item(Stage::Accepted).await;
        lenas_leg.until_ended().await;
        connectors[1].wait_for_log("lost with its Asterisk");
        centre.wait_for_stage(&accepted, "stranded");

        rescue_kyiv(&centre);
        for (caller, (name, phone)) in [("lena", &lena), ("dana", &dana)].into_iter().enumerate() {
            if name == "dana" {
                at_dana.accept().await;
            }
            phone.next_incoming_call().await.answer();
            let callback = carrier.next_callback().await;
            assert_eq!(callback.number(), number(caller));
            callback.answer();
            callback.until_hears(name).await;
        }
    });
}

#[test]
fn every_caller_of_a_destroyed_site_is_served_once() {
    const REDIALS: usize = 3;
    const NEWCOMER: usize = 6;
    with_asterisk(async || {
        let mut centre = PhoneFixture::with_three_nodes("rescue", CENTRE);
        let (mut pbxs, mut connectors) = start_sites(&centre, |config| config);
        let carrier = Carrier::new(&pbxs);
        let (anna, lena, dana) =
            (pbxs[0].phone("anna"), pbxs[1].phone("lena"), pbxs[2].phone("dana"));

        // Callers 0 and 1 talk to agents in Kyiv and Lviv, and callers 2 to 5 wait.
        let mut agent_legs = Vec::new();
        for (caller, agent) in [&anna, &lena].into_iter().enumerate() {
            log_in(agent).await;
            carrier.deliver_within(&["kyiv"], caller).await;
            agent_legs.push(answer(agent, caller).await);
        }
        for caller in 2..NEWCOMER {
            carrier.deliver_within(&["kyiv"], caller).await;
            centre.wait_for_queue_length(caller as u64 - 1);
        }
        // Lena takes no further calls, so that one agent serves all callers in a visible order.
        centre.must_succeed(&["agent", "not-ready", "lena", "--yes", "--reason", "test"]);

        centre.kill(1);
        connectors[0].kill();
        pbxs[0].kill();
        let (site, newcomer) = carrier.deliver(NEWCOMER).await;
        assert_ne!(site, "kyiv");
        wait_for_interrupted(&centre, NEWCOMER);
        // Lena's leg times out. Her connector must not report the conversation as finished.
        agent_legs[1].until_ended().await;
        connectors[1].wait_for_log("lost with its Asterisk");

        let (_, redial) = carrier.deliver(REDIALS).await;
        centre.wait_for_queue_length(2);
        rescue_kyiv(&centre);
        centre.wait_for_queue_length(NEWCOMER as u64 + 1);

        log_in(&dana).await;
        for caller in 0..=NEWCOMER {
            let rings = dana.next_incoming_call().await;
            rings.answer();
            let call = match caller {
                REDIALS => redial.clone(),
                NEWCOMER => newcomer.clone(),
                _ => {
                    let callback = carrier.next_callback().await;
                    assert_eq!(callback.number(), number(caller));
                    callback.answer();
                    callback
                }
            };
            call.until_hears("dana").await;
            call.hang_up();
            rings.until_ended().await;
        }

        centre.wait_for_no_contacts();
        assert_eq!(carrier.0.iter().map(Phone::incoming_count).sum::<usize>(), NEWCOMER - 1);
        assert_eq!(dana.incoming_count(), NEWCOMER + 1);
        for caller in 0..=NEWCOMER {
            let expected =
                if caller == REDIALS { &["handled", "redialled"][..] } else { &["handled"] };
            assert_eq!(outcomes(&centre, caller), expected, "caller {caller}");
        }
    });
}

/// Waits until the clock has left the second in which the newest call began. Channel ids, which are
/// the contact ids, have that resolution, and the connector compares them with Asterisk's start.
fn wait_until_restart_is_distinguishable(centre: &PhoneFixture) {
    let list = centre.operator().watch_until(&["contact", "list"], |_| true);
    let began = list["contacts"].as_array().expect("contacts").iter().map(|contact| {
        let id = contact["id"].as_str().expect("an id");
        let seconds = id.rsplit('-').next().and_then(|unique_id| unique_id.split('.').next());
        seconds.and_then(|seconds| seconds.parse::<u64>().ok()).expect("a channel id")
    });
    let newest = began.max().expect("a call");
    poll_until("the next second has begun", || {
        UNIX_EPOCH.elapsed().is_ok_and(|now| now.as_secs() > newest)
    });
}

/// Crashes and restarts the only Asterisk, optionally with its connector, while caller 0 talks and
/// caller 1 waits. Both redial after the new caller 2, and are served first.
async fn redial_after_crash(name: &str, with_connector: bool) {
    let centre = PhoneFixture::bootstrap_with(name, CENTRE);
    centre.apply(KYIV_WITHOUT_RESCUE);
    let mut pbxs = [Asterisk::start(Config::new("kyiv", 1).phone("anna", "201"))];
    let mut connector = centre.start_connector("kyiv", &pbxs[0]);
    let (carrier, anna) = (Carrier::new(&pbxs), pbxs[0].phone("anna"));
    log_in(&anna).await;
    let (_, talks) = carrier.deliver(0).await;
    let annas = answer(&anna, 0).await;
    let (_, waits) = carrier.deliver(1).await;
    centre.wait_for_queue_length(1);
    centre.must_succeed(&["agent", "not-ready", "anna", "--yes", "--reason", "test"]);

    wait_until_restart_is_distinguishable(&centre);
    if with_connector {
        connector.kill();
    }
    pbxs[0].kill();
    pbxs[0].boot();
    // The restarted Asterisk does not know these calls.
    [talks, waits, annas].iter().for_each(Call::hang_up);
    if with_connector {
        connector.start();
    }
    connector.wait_for_log_count("lost with its Asterisk", 2);

    let mut calls = Vec::new();
    for caller in [2, 1, 0] {
        calls.push(carrier.deliver(caller).await.1);
        centre.wait_for_queue_length(calls.len() as u64);
    }
    log_in(&anna).await;
    for (caller, call) in calls.iter().rev().enumerate() {
        let rings = answer(&anna, caller).await;
        let shown = rings.header("From");
        assert_eq!(shown.contains("UNVERIFIED"), caller < 2, "caller {caller}: {shown}");
        call.hang_up();
        rings.until_ended().await;
    }
    centre.wait_for_no_contacts();
    for caller in [0, 1] {
        assert_eq!(outcomes(&centre, caller), ["handled", "redialled"], "caller {caller}");
    }
}

#[test]
fn callers_regain_their_places_after_asterisk_crashes() {
    with_asterisk(async || redial_after_crash("crash", false).await);
}

#[test]
fn callers_regain_their_places_after_asterisk_and_connector_crash() {
    with_asterisk(async || redial_after_crash("crash-both", true).await);
}

#[test]
fn outage_starts_when_asterisk_crashes() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_with("outage-start", CENTRE);
        let mut pbxs = [Asterisk::start(Config::new("kyiv", 1))];
        let _connector = centre.start_connector("kyiv", &pbxs[0]);
        let carrier = Carrier::new(&pbxs);
        let _call = carrier.deliver(0).await;
        let contact = centre.wait_for_only_contact();
        pbxs[0].kill();
        let report = centre.operator().watch_until(&["report", "continuity"], |it| {
            it["disruptions"][0]["failure"] == "pbx-loss"
        });
        let started_ms = report["disruptions"][0]["started_ms"].as_u64().unwrap();
        let shown = centre.operator().watch_until(&["contact", "show", &contact], |_| true);
        let history = shown["way"].as_array().unwrap();
        let stranded = history.iter().find(|it| it["what"] == "stranded").unwrap();
        let stranded_ms =
            shown["live"]["arrived_ms"].as_u64().unwrap() + stranded["after_ms"].as_u64().unwrap();
        // The connector waits a second for Asterisk before it detaches.
        assert!(started_ms + 1_000 <= stranded_ms, "{started_ms}, {stranded_ms}");
    });
}

#[test]
fn caller_who_hangs_up_while_only_the_connector_is_down_has_abandoned() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_with("connector-only", CENTRE);
        let pbxs = [Asterisk::start(Config::new("kyiv", 1))];
        let mut connector = centre.start_connector("kyiv", &pbxs[0]);
        let carrier = Carrier::new(&pbxs);
        let (_, call) = carrier.deliver(0).await;
        let contact = centre.wait_for_only_contact();
        connector.kill();
        call.hang_up();
        call.until_ended().await;
        connector.start();
        assert_eq!(centre.wait_until_closed(&contact).0, "abandoned");
    });
}
