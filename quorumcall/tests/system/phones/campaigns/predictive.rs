//! Predictive campaigns with a phone-only agent.

use std::fs;
use std::time::{Duration, Instant};

use acd::features::campaigns::default_settings;
use phone_lab::{Asterisk, AutoResponse, Phone, with_asterisk};
use proto::stored::v1::{CampaignSettings, DialMode, RowResult};
use rustix::fs::{CWD, RenameFlags, renameat_with};

use super::{ABANDON_PROMPT, CAMPAIGN, Supervisor, answer_next, row_of, rows};
use crate::phones::calls::prompts::upload_lasting;
use crate::phones::fixture::{Connector, PhoneFixture};
use crate::phones::{kyiv_config, log_in};

/// The conversations after which a limit of 5 % allows one abandoned call.
const WARM_UP_CALLS: u32 = 20;

/// A predictive campaign that Kyiv dials for Anna.
struct Dialler {
    supervisor: Supervisor,
    customers: Phone,
    anna: Phone,
    connector: Connector,
    _kyiv: Asterisk,
    centre: PhoneFixture,
}

impl Dialler {
    /// Starts the campaign, and holds conversations until it dials its first predictive line.
    async fn warm_up(name: &str, row_count: usize) -> Self {
        Self::warm_up_with(name, row_count, default_settings()).await
    }

    async fn warm_up_with(name: &str, row_count: usize, settings: CampaignSettings) -> Self {
        let centre = PhoneFixture::bootstrap_centre(name);
        upload_lasting(&centre, ABANDON_PROMPT, "default", ABANDON_PROMPT, Duration::from_secs(2));
        let kyiv = Asterisk::start(kyiv_config());
        let connector = centre.start_connector("kyiv", &kyiv);
        connector.wait_for_log("downloaded prompt audio");
        let (customers, anna) = (kyiv.caller("ann"), kyiv.phone("anna"));
        log_in(&anna).await;
        let supervisor = Supervisor::of(&centre);
        // Detection errors use a part of the allowance.
        let calls = WARM_UP_CALLS + u32::from(settings.machine_error_permille.is_some());
        supervisor.start_with(CAMPAIGN, DialMode::Predictive, rows(row_count), settings).await;
        for _ in 0..calls {
            anna.next_incoming_call().await.answer();
            supervisor.end_conversation(&answer_next(&customers, "anna").await).await;
        }
        Self { supervisor, customers, anna, connector, _kyiv: kyiv, centre }
    }
}

#[test]
fn lines_are_bridged_cancelled_or_abandoned_with_a_message() {
    with_asterisk(async || {
        let mut dialler = Dialler::warm_up("campaign-predictive", 24).await;
        let Dialler { supervisor, customers, anna, connector, centre, .. } = &mut dialler;
        let listed = customers.next_incoming_call().await;
        assert_eq!(anna.incoming_count(), WARM_UP_CALLS as usize, "the customer is dialled first");
        supervisor.add_do_not_call(row_of(&listed)).await;
        listed.until_ended().await;
        customers.next_incoming_call().await.refuse(486);

        // Anna's phone auto-answers. Her calls are so short that the next line starts meanwhile.
        let call = answer_next(customers, "anna").await;
        anna.until_hears("ann").await;
        let last = customers.next_incoming_call().await;
        connector.kill();
        connector.start();
        connector.wait_for_log("downloaded prompt audio");
        centre.wait_until_ready("anna");
        assert_eq!(call.audible_voices().await, ["anna"]);

        last.answer();
        last.until_hears(ABANDON_PROMPT).await;
        last.until_ended().await;
        supervisor.end_conversation(&call).await;
        let report = supervisor.wait_until(|report| report.remaining == 0).await;
        assert!(!report.can_overdial, "{report:?}");
        let expected =
            [RowResult::DoNotCall, RowResult::Busy, RowResult::Reached, RowResult::Abandoned];
        assert_eq!(supervisor.results().await[20..], expected);
        assert_eq!(customers.incoming_count(), 24);
    });
}

#[test]
fn phone_that_does_not_auto_answer_abandons_only_one_call() {
    with_asterisk(async || {
        let dialler = Dialler::warm_up("campaign-no-auto-answer", 21).await;
        dialler.anna.set_auto_response(AutoResponse::KeepRinging);
        answer_next(&dialler.customers, ABANDON_PROMPT).await.until_ended().await;
        dialler.anna.until_ended().await;
        dialler.centre.wait_for_presence("anna", "not-ready");
        assert_eq!(dialler.supervisor.results().await[20], RowResult::Abandoned);
    });
}

#[test]
fn person_reaches_an_agent_and_suspected_machine_can_opt_out() {
    with_asterisk(async || {
        let settings = CampaignSettings {
            opt_out_key: Some("9".into()),
            machine_error_permille: Some(10),
            ..default_settings()
        };
        let mut dialler = Dialler::warm_up_with("campaign-machines", 23, settings).await;
        let Dialler { supervisor, customers, anna, centre, connector, .. } = &mut dialler;
        let person = customers.next_incoming_call().await;
        person.answer();
        person.mute(true);
        person.say(&phone_lab::voice_samples("ann", Duration::from_millis(300))).await;
        person.until_hears("anna").await;
        supervisor.end_conversation(&person).await;

        // A continuous tone sounds like a recorded greeting.
        let machine = answer_next(customers, ABANDON_PROMPT).await;
        supervisor.wait_until(|report| report.remaining == 0).await;
        // The opt-out survives a connector that stops before the cluster returns.
        centre.kill(1);
        machine.send_dtmf("9");
        machine.until_ended().await;
        connector.wait_for_log("saved an outbox entry");
        connector.kill();
        centre.restart_node(1);
        // It also survives an outbox that is unreadable at first.
        let outbox = centre.identity_file("pbx-kyiv").with_extension("uploads").join("outbox");
        let moved = outbox.with_extension("moved");
        fs::rename(&outbox, &moved).unwrap();
        fs::write(&outbox, "").unwrap();
        connector.start();
        centre.cli().watch_until(&["alarm", "list"], |json| {
            json["alarms"].to_string().contains("pbx-feature-failing:outbox")
        });
        renameat_with(CWD, &moved, CWD, &outbox, RenameFlags::EXCHANGE).unwrap();
        assert_eq!(anna.incoming_count(), WARM_UP_CALLS as usize + 2);
        centre
            .cli()
            .watch_until(&["dnc", "check", &machine.number()], |json| json["listed"] == true);
        assert_eq!(
            supervisor.results().await[21..],
            [RowResult::Reached, RowResult::AnsweringMachine]
        );
    });
}

#[test]
#[ignore = "a measurement: `chaos-tests/before-release` runs it"]
fn measure_answer_to_agent_voice() {
    const SAMPLES: usize = 200;
    with_asterisk(async || {
        let dialler = Dialler::warm_up("campaign-latency", WARM_UP_CALLS as usize + SAMPLES).await;
        let mut delays = Vec::new();
        for finished in (WARM_UP_CALLS..).take(SAMPLES) {
            let call = dialler.customers.next_incoming_call().await;
            let supervisor = &dialler.supervisor;
            supervisor
                .wait_until(|it| it.total.is_some_and(|total| total.answered == finished))
                .await;
            let answered = Instant::now();
            call.answer();
            call.until_hears("anna").await;
            delays.push(answered.elapsed());
            supervisor.end_conversation(&call).await;
        }
        delays.sort_unstable();
        let [p50, p99, max] = [50, 99, 100].map(|percent| delays[SAMPLES * percent / 100 - 1]);
        println!("answer to agent's voice, {SAMPLES} calls: p50 {p50:?}, p99 {p99:?}, max {max:?}");
        test_support::print_cost("answer to agent's voice, median", p50);
        assert!(p99 <= Duration::from_millis(500));
    });
}
