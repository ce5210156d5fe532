//! The softphone's figures in `docs/benchmarks.md`. Run it on an idle machine:
//!
//! ```text
//! chaos-tests/before-release benchmark-softphone
//! ```

use std::time::{Duration, Instant};

use phone_lab::Phone;
use tokio::time::sleep;

use super::failures::{Failure, fail_over};
use super::laptop::Laptop;
use super::site::Site;
use super::tab::Tab;
use super::{CENTRE_CONFIG, CUSTOMER, with_browsers};
use crate::phones::fixture::PhoneFixture;
use crate::phones::{connect_call, log_in};
use crate::sites::TEST_TIMEOUT;

/// The latency is sampled until either of these limits is reached.
const CALLS_MAX: usize = 100;
const SAMPLING_TIME_MAX: Duration = Duration::from_secs(90);
/// The time from an offer's appearance to the agent's click.
const REACTION_TIME: Duration = Duration::from_millis(250);
/// Asterisk's CPU usage for the same call varies by a third between samples, so the ratio is the
/// median of several rounds.
const CPU_ROUNDS: usize = 7;
const CPU_PERIOD: Duration = Duration::from_secs(3);

const LATENCY_P99_MAX: Duration = Duration::from_millis(400);
/// The limit for a reload, a second tab, a gateway restart and a failover.
const SILENCE_MAX: Duration = Duration::from_secs(1);
const CPU_RATIO_MAX: f64 = 2.0;

/// Returns the time from the click on Answer until each side has heard the other for 60 ms.
async fn answer_latency(agent: &Tab<'_>, customer: &Phone) -> Duration {
    let call = customer.call("600");
    agent.find("button", "Answer");
    sleep(REACTION_TIME).await;
    agent.evaluate("addEventListener('click', event => { window.clickedAt = event.timeStamp }, {capture: true, once: true})");
    let start = Instant::now();
    agent.click("button", "Answer");
    while !agent.hears(CUSTOMER) {
        assert!(start.elapsed() < TEST_TIMEOUT, "the agent does not hear the customer");
        sleep(Duration::from_millis(10)).await;
    }
    call.until_hears(agent.user).await;
    let millis = agent.evaluate("performance.now() - clickedAt").as_f64().expect("a click");
    // The next call must not find this audio in the headset's buffer.
    call.mute(true);
    agent.until_hears("");
    call.hang_up();
    agent.find("heading", "Available");
    Duration::from_secs_f64(millis / 1000.0)
}

fn go_offline(agent: &Tab<'_>) {
    agent.press("Alt+P");
    agent.click("menuitem", "Go offline");
    agent.find("heading", "Offline");
}

/// Returns Asterisk's CPU usage above idle for a call to `agent`'s softphone, relative to a call to
/// Borys's desk phone. The calls alternate, so that a change in the machine's speed affects both.
async fn measure_cpu_ratio(
    centre: &PhoneFixture,
    site: &Site,
    agent: &Tab<'_>,
    customer: &Phone,
) -> f64 {
    let percent_of_core = || site.asterisk.cpu_usage(CPU_PERIOD) * 100.0;
    let borys = site.asterisk.phone("borys");
    let mut ratios = Vec::new();
    for _ in 0..CPU_ROUNDS {
        let call = agent.take_call(customer).await;
        let softphone = percent_of_core();
        agent.end_call(&call).await;
        go_offline(agent);

        log_in(&borys).await;
        let idle = percent_of_core();
        let (call, _) = connect_call(customer, &borys, "borys").await;
        let desk = percent_of_core();
        call.hang_up();
        centre.wait_for_no_contacts();
        borys.call("*47").until_ended().await;
        agent.perform("Go online");
        agent.go_available();

        let ratio = (softphone - idle) / (desk - idle);
        println!(
            "Asterisk's CPU, % of a core: idle {idle:.2}, one desk phone call {desk:.2}, \
             one softphone call {softphone:.2}; ratio above idle {ratio:.2}"
        );
        ratios.push(ratio);
    }
    ratios.sort_by(f64::total_cmp);
    ratios[CPU_ROUNDS / 2]
}

#[test]
#[ignore = "a benchmark"]
fn latency_silence_and_cpu_meet_targets() {
    with_browsers(async || {
        let centre = PhoneFixture::with_three_nodes("softphone-benchmark", CENTRE_CONFIG);
        let [mut kyiv, mut lviv] = Site::kyiv_and_lviv(&centre);
        let customer = kyiv.asterisk.caller(CUSTOMER);

        let mut longest_silence = {
            let laptop = Laptop::start(&centre, "lena");
            let lena = laptop.start_shift(&centre, &lviv);
            let call = lena.take_call(&customer).await;
            let silence = fail_over(&mut lviv, &kyiv, &lena, &call).await;
            lena.end_call(&call).await;
            go_offline(&lena);
            silence
        };
        println!("customer's silence, failover: {longest_silence:.2?}");

        let laptop = Laptop::start(&centre, "anna");
        let mut anna = laptop.start_shift(&centre, &kyiv);
        let cpu_ratio = measure_cpu_ratio(&centre, &kyiv, &anna, &customer).await;
        println!("Asterisk's CPU above idle, softphone to desk phone: median {cpu_ratio:.2}");

        let (mut latencies, start) = (Vec::new(), Instant::now());
        while latencies.len() < CALLS_MAX && start.elapsed() < SAMPLING_TIME_MAX {
            latencies.push(answer_latency(&anna, &customer).await);
        }
        latencies.sort();
        let calls = latencies.len();
        let [p50, p99, max] = [50, 99, 100].map(|rank| latencies[(calls * rank).div_ceil(100) - 1]);
        println!(
            "click to two-way audio, {calls} calls: p50 {p50:.0?}, p99 {p99:.0?}, max {max:.0?}"
        );

        let call = anna.take_call(&customer).await;
        for failure in Failure::ALL {
            let silence = failure.inject(&mut kyiv, &laptop, &mut anna, &call).await;
            println!("customer's silence, {failure:?}: {silence:.2?}");
            if matches!(failure, Failure::Reload | Failure::SecondTab | Failure::GatewayRestart) {
                longest_silence = longest_silence.max(silence);
            }
        }

        test_support::print_cost("click to two-way audio, median", p50);
        assert!(p99 <= LATENCY_P99_MAX);
        assert!(longest_silence < SILENCE_MAX);
        assert!(cpu_ratio <= CPU_RATIO_MAX);
    });
}
