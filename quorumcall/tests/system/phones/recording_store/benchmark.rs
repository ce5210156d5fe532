//! The recording figures in `docs/benchmarks.md`. Run them on an idle machine:
//!
//! ```text
//! chaos-tests/before-release benchmark-recordings
//! ```

use std::time::{Duration, Instant};

use audio::g711::{self, BYTES_PER_MS};
use client::Client;
use phone_lab::{Asterisk, voice_samples, with_asterisk};
use proto::stored::v1::RecordingPart;
use tokio::time::sleep;

use super::player::Player;
use super::{both_say, centre_config, wait_for_parts};
use crate::phones::fixture::PhoneFixture;
use crate::phones::{connect_call, kyiv_config, log_in};
use crate::sites::{SITES, TEST_TIMEOUT};

const PART_LENGTH: Duration = Duration::from_secs(240);
const PARTS_PER_CASE: usize = 10;
/// The header and the first four seconds, after which a browser starts playing.
const FIRST_RANGE: &str = "0-65535";
const PLAYBACK_START_MAX: Duration = Duration::from_secs(1);

const CPU_PERIOD: Duration = Duration::from_secs(5);
const MARKERS: usize = 10;
const MARKER_INTERVAL: Duration = Duration::from_secs(8);
/// The largest offset between the sides that keeps a dialogue in order.
const SKEW_MAX_MS: usize = 500;

#[test]
#[ignore = "benchmark"]
fn playback_starts_within_a_second_at_every_site() {
    with_asterisk(async || {
        let mut centre = PhoneFixture::with_recording_store(&SITES, "playback", &centre_config());
        let players = SITES.map(|site| Player::start(&centre, site));
        let client = Client::new(&centre.identity("pbx-kyiv"), &[], TEST_TIMEOUT).expect("nodes");
        let [customer, agent] = ["ann", "anna"].map(|name| voice_samples(name, PART_LENGTH));
        let wav = g711::encode(&[&customer, &agent]);
        // Each part is played once, so that every request waits for its audit entry.
        let mut parts = Vec::new();
        for number in 0..5 * PARTS_PER_CASE {
            let part = RecordingPart {
                contact: format!("call-{number}"),
                started_ms: jiff::Timestamp::now().as_millisecond().unsigned_abs(),
                duration_ms: PART_LENGTH.as_secs() * 1_000,
                queue: "support".into(),
                reference: format!("kyiv:call-{number}"),
                channels: 2,
                ..RecordingPart::default()
            };
            client.upload_recording(&part, wav.clone().into()).await.expect("an upload");
            parts.push(part);
        }
        for part in &parts {
            wait_for_parts(&centre, &part.contact, 1, SITES.len()).await;
        }
        let mut cases = parts.chunks(PARTS_PER_CASE);
        let mut measure = |site: usize, case: &str| {
            let time = |part| {
                let started = Instant::now();
                players[site].request(part, FIRST_RANGE, "206");
                started.elapsed()
            };
            let mut times: Vec<_> = cases.next().expect("parts").iter().map(time).collect();
            times.sort();
            let (median, slowest) = (times[times.len() / 2], times[times.len() - 1]);
            println!("{}, {case}: median {median:.0?}, slowest {slowest:.0?}", SITES[site]);
            times
        };
        let healthy = [0, 1, 2].map(|site| measure(site, "all sites up"));
        centre.kill(1);
        centre.wait_until_in_service("lviv");
        let degraded = [1, 2].map(|site| measure(site, "Kyiv down"));
        let mut times = [healthy.concat(), degraded.concat()].concat();
        times.sort();
        test_support::print_cost("start of playback, median", times[times.len() / 2]);
        assert!(times.iter().all(|time| *time < PLAYBACK_START_MAX));
    });
}

/// Returns the times, in milliseconds, at which sound follows at least five seconds of silence.
fn marker_times(samples: &[i16]) -> Vec<usize> {
    let loud = samples.iter().enumerate().filter(|(_, sample)| sample.unsigned_abs() > 1_000);
    let times: Vec<_> = [0].into_iter().chain(loud.map(|(at, _)| at / BYTES_PER_MS)).collect();
    times.windows(2).filter(|pair| pair[1] - pair[0] > 5_000).map(|pair| pair[1]).collect()
}

#[test]
#[ignore = "benchmark"]
fn stereo_sides_stay_aligned() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_recording_store(&["kyiv"], "stereo", &centre_config());
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (anna, ann) = (kyiv.phone("anna"), kyiv.caller("ann"));
        let print_cpu = |case| {
            println!("{case}: Asterisk uses {:.2} % of a core", 100.0 * kyiv.cpu_usage(CPU_PERIOD));
        };
        log_in(&anna).await;
        print_cpu("idle");
        let (call, _annas) = connect_call(&ann, &anna, "anna").await;
        print_cpu("one mono call");
        call.hang_up();
        centre.wait_for_no_contacts();

        connector.reconfigure("[recordings]\n", "[recordings]\nstereo = true\n");
        let (call, annas) = connect_call(&ann, &anna, "anna").await;
        let contact = centre.wait_for_only_contact();
        print_cpu("one stereo call");
        call.mute(true);
        annas.mute(true);
        for _ in 0..MARKERS {
            sleep(MARKER_INTERVAL).await;
            both_say([&call, &annas], &voice_samples("marker", Duration::from_secs(1))).await;
        }
        call.hang_up();
        let parts = wait_for_parts(&centre, &contact, 1, 1).await;
        let sides = Player::start(&centre, "kyiv").play(&parts[0]);
        let pairs = marker_times(&sides[0]).into_iter().zip(marker_times(&sides[1]));
        let skews: Vec<_> = pairs.map(|(customer, agent)| customer.abs_diff(agent)).collect();
        println!("offsets between the sides over {} ms: {skews:?} ms", parts[0].duration_ms);
        assert_eq!(skews.len(), MARKERS);
        assert!(skews.iter().all(|skew| *skew <= SKEW_MAX_MS));
    });
}
