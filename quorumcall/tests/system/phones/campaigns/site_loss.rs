//! A campaign over three sites, one of which is destroyed. `QUORUMCALL_CAMPAIGN_ROWS` sets the
//! length of the list.

use std::time::{Duration, Instant};

use phone_lab::{Asterisk, AutoResponse, Call, Config, with_asterisk};
use proto::stored::v1::{DialMode, RowResult};
use tokio::time::sleep;

use super::{ABANDON_PROMPT, POLL_INTERVAL, Supervisor, row_of, rows, zone_at};
use crate::phones::calls::prompts::upload_lasting;
use crate::phones::fixture::PhoneFixture;
use crate::phones::log_in;
use crate::sites::{SITES, TEST_TIMEOUT};

const AGENTS: [&str; 3] = ["anna", "lena", "dana"];
const TALK_TIME: Duration = Duration::from_millis(200);
const QUEUE: &str = r#"
[settings]
orphan_after = "10s"

[[queue]]
id = "support"
name = "Support"
wrap_up = "0s"
ring_again = true
"#;

/// Returns the result of `row` unless its call is abandoned or lost with a site.
fn expected_result(row: usize) -> RowResult {
    match row % 10 {
        2 => RowResult::Busy,
        4 => RowResult::InvalidNumber,
        6 => RowResult::Pending,
        9 => RowResult::DoNotCall,
        _ => RowResult::Reached,
    }
}

/// Plays the customer of `call`, who hangs up soon after hearing a voice.
async fn respond(call: Call) {
    match expected_result(row_of(&call)) {
        RowResult::Busy => call.refuse(486),
        RowResult::InvalidNumber => call.refuse(404),
        _ => {
            call.answer();
            while !call.has_ended() && call.audible_voices().await.is_empty() {
                sleep(POLL_INTERVAL).await;
            }
            sleep(TALK_TIME).await;
            call.hang_up();
        }
    }
}

fn start_asterisk(site: usize) -> Asterisk {
    let config = Config::new(SITES[site], site as u8 + 1).phone(AGENTS[site], "201");
    let others = (0..SITES.len()).filter(|other| *other != site);
    Asterisk::start(
        others.fold(config, |it, other| it.trunk_to_site(SITES[other], other as u8 + 1)),
    )
}

#[test]
fn site_loss_neither_repeats_nor_skips_a_row() {
    with_asterisk(async || {
        let count = std::env::var("QUORUMCALL_CAMPAIGN_ROWS")
            .map_or(100, |it| it.parse().expect("a number"));
        let agents = AGENTS.iter().zip(SITES).map(|(id, site)| {
            format!(
                "[[agent]]\nid = \"{id}\"\nname = \"{id}\"\nhome_site = \"{site}\"\n\
                 phone = \"{id}\"\nqueues = {{ support = 1 }}\n"
            )
        });
        let config = QUEUE.to_owned() + &agents.collect::<String>();
        let mut centre = PhoneFixture::with_three_nodes("campaign-site-loss", &config);
        upload_lasting(&centre, ABANDON_PROMPT, "default", ABANDON_PROMPT, Duration::from_secs(1));
        let mut pbxs = [0, 1, 2].map(start_asterisk);
        let mut connectors = [0, 1, 2].map(|site| centre.start_connector(SITES[site], &pbxs[site]));
        let carriers = pbxs.each_ref().map(|pbx| pbx.caller("customer"));
        let phones = [0, 1, 2].map(|site| pbxs[site].phone(AGENTS[site]));
        for site in 0..SITES.len() {
            connectors[site].wait_for_log("downloaded prompt audio");
            let others = SITES.iter().filter(|other| **other != SITES[site]);
            others.for_each(|other| pbxs[site].wait_until_reachable(other));
            phones[site].set_auto_response(AutoResponse::Answer);
            log_in(&phones[site]).await;
        }

        let with_result = |result| (0..count).filter(move |row| expected_result(*row) == result);
        let (supervisor, mut list) = (Supervisor::of(&centre), rows(count));
        with_result(RowResult::Pending).for_each(|row| list[row].time_zone = zone_at(1));
        let listed: Vec<_> = with_result(RowResult::DoNotCall).collect();
        for row in &listed[1..] {
            supervisor.add_do_not_call(*row).await;
        }
        supervisor.start_campaign(DialMode::Predictive, list).await;
        // The first calls are ringing meanwhile, and keep every agent busy.
        supervisor.add_do_not_call(listed[0]).await;

        let (mut calls, mut by_site) = (vec![0; count], [0; 3]);
        let (mut lost_row, mut last_call, mut has_returned) = (None, Instant::now(), false);
        loop {
            for (site, carrier) in carriers.iter().enumerate() {
                while by_site[site] < carrier.incoming_count() {
                    let call = carrier.next_incoming_call().await;
                    let row = row_of(&call);
                    by_site[site] += 1;
                    calls[row] += 1;
                    last_call = Instant::now();
                    if site == 0 && row >= count * 6 / 10 && lost_row.is_none() {
                        lost_row = Some(row);
                        connectors[0].kill();
                        pbxs[0].kill();
                        centre.kill(1);
                    } else {
                        tokio::spawn(respond(call));
                    }
                }
            }
            let report = supervisor.report().await;
            let rows_with = |result| {
                report.results.iter().find(|it| it.result() == result).map_or(0, |it| it.rows)
            };
            let waiting = with_result(RowResult::Pending).count();
            let due = (report.remaining - rows_with(RowResult::Deferred)) as usize;
            let due = due.saturating_sub(waiting);
            // The other sites finish the list. The lost site's attempts wait for its connector.
            if !has_returned && due <= rows_with(RowResult::InProgress) as usize {
                has_returned = true;
                centre.restart_node(1);
                pbxs[0].boot();
                connectors[0].start();
            }
            if due == 0 {
                println!("calls by site: {by_site:?}; {:?}", report.results);
                break;
            }
            assert!(last_call.elapsed() < 2 * TEST_TIMEOUT, "{report:?}");
            sleep(POLL_INTERVAL).await;
        }

        assert!(lost_row.is_some() && !by_site.contains(&0), "{by_site:?}");
        let mut disturbed = 0;
        for (row, result) in supervisor.results().await.into_iter().enumerate() {
            let expected = expected_result(row);
            let allowed = match (expected, result) {
                (RowResult::Pending | RowResult::DoNotCall, _) => {
                    assert_eq!(result, expected, "row {row}");
                    0..=0
                }
                (_, RowResult::Deferred) => 0..=0,
                // The cluster cannot know whether the lost site had dialled.
                (_, RowResult::Abandoned | RowResult::Failed) => 0..=1,
                _ => {
                    assert_eq!(result, expected, "row {row}");
                    1..=1
                }
            };
            assert!(allowed.contains(&calls[row]), "row {row}, {result:?}: {} calls", calls[row]);
            disturbed += usize::from(result != expected);
        }
        // The abandonment limit, and the calls in progress at the loss.
        assert!(disturbed <= count / 20 + 2 * AGENTS.len(), "{disturbed} rows");
    });
}
