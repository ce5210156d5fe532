//! The emergency message, and a queue's greeting, periodic announcement and music.

use proto::api::v1::PromptCatalogue;
use proto::api::v1::prompt_catalogue::Queue;

use super::super::prompts::PromptTimer;
use super::*;
use crate::prompts::tests::{asset, entry};

const STORM: u8 = 1;
const WELCOME: u8 = 2;
const WELCOME_UK: u8 = 3;
const STAY: u8 = 4;
const JAZZ: u8 = 5;

/// Returns a context in which the emergency message is on, and `support` has all its prompts.
fn with_prompts() -> Arc<CallContext> {
    let context = shared();
    let periodic = stored::PeriodicAnnouncement { prompt: "stay".into(), interval_ms: 1_500 };
    let prompts = stored::QueuePrompts {
        greeting: Some("welcome".into()),
        periodic_announcement: Some(periodic),
        music: Some("jazz".into()),
    };
    context.prompts.set_address(([127, 0, 0, 1], 7480).into());
    context.prompts.set_catalogue(PromptCatalogue {
        prompts: vec![
            entry("storm", &[(None, STORM)]),
            entry("welcome", &[(None, WELCOME), (Some("uk"), WELCOME_UK)]),
            entry("stay", &[(None, STAY)]),
            entry("jazz", &[(None, JAZZ)]),
        ],
        emergency: Some(stored::EmergencyMessage { prompt: "storm".into(), ..Default::default() }),
        queues: vec![Queue { exits: None, id: "support".into(), prompts: Some(prompts) }],
        calls: Vec::new(),
    });
    (STORM..=JAZZ)
        .for_each(|number| context.prompts.add_audio(asset(number).id, Default::default()));
    context
}

fn arrive(channel: &Channel) -> Scenario {
    let (context, args) = (with_prompts(), ["call".to_owned(), "support".to_owned()]);
    let arrival = Arrival::new(&context, &args, channel).expect("a queue");
    Scenario { call: Call::inbound(context, CALLER, channel, arrival) }
}

/// What a call requested since its actions were last taken.
#[derive(Debug, Default)]
struct Requested {
    /// The id of the started playback.
    playback: String,
    /// The numbers of its assets.
    audio: Vec<u8>,
    offset_ms: String,
    stopped: Vec<String>,
    enqueues: bool,
}

fn requested(scenario: &mut Scenario) -> Requested {
    let mut found = Requested::default();
    for action in scenario.call.take_actions() {
        found.enqueues |= matches!(action, CallAction::Submit(Command::Enqueue(_)));
        let CallAction::SendRequest(request, _) = action else { continue };
        let text = request.describe();
        found.stopped.extend(text.strip_prefix("DELETE playbacks/").map(str::to_owned));
        let Some((_, playback)) = text.split_once("/play/") else { continue };
        let message: serde_json::Value = serde_json::from_str(&request.encode(0)).expect("JSON");
        let value = |at: usize| message["query_strings"][at]["value"].as_str().unwrap_or_default();
        let number = |uri: &str| uri.rsplit_once('/')?.1.get(..2)?.parse().ok();
        found.audio = value(0).split(',').filter_map(number).collect();
        (found.playback, found.offset_ms) = (playback.to_owned(), value(1).to_owned());
    }
    found
}

/// Returns a queued caller and the playback of the queue's music.
fn hearing_music() -> (Scenario, String) {
    let mut scenario = arrive(&caller());
    let introduction = requested(&mut scenario).playback;
    scenario.call.on_playback_finished(&introduction);
    let music = requested(&mut scenario);
    assert_eq!((music.enqueues, music.audio), (true, vec![JAZZ]));
    scenario.on_enqueued(Ok(in_queue()));
    assert_eq!(scenario.take_actions(), ["wake announce", "wake prompt"]);
    (scenario, music.playback)
}

#[test]
fn introduction_precedes_the_queue_in_the_callers_language() {
    let first = requested(&mut arrive(&Channel { language: "uk_UA".into(), ..caller() }));
    assert_eq!((first.audio, first.enqueues), (vec![STORM, WELCOME_UK], false));
    let from_flow = Channel { channelvars: [("QC_FLOW".into(), "main".into())].into(), ..caller() };
    assert_eq!(requested(&mut arrive(&from_flow)).audio, [WELCOME]);
}

#[test]
fn call_is_enqueued_once_if_the_introduction_never_ends() {
    let mut scenario = arrive(&caller());
    let introduction = requested(&mut scenario).playback;
    scenario.call.on_timer(CallTimer::Prompt(PromptTimer::IntroductionOverdue));
    let next = requested(&mut scenario);
    assert!(next.enqueues && next.stopped.contains(&introduction), "{next:?}");
    scenario.call.on_playback_finished(&introduction);
    assert!(!requested(&mut scenario).enqueues);
}

#[test]
fn caller_who_hangs_up_during_the_introduction_is_reported_but_not_enqueued() {
    let mut scenario = arrive(&caller());
    let introduction = requested(&mut scenario).playback;
    scenario.call.left(CALLER);
    scenario.call.on_playback_finished(&introduction);
    assert_eq!(scenario.take_actions(), ["reportgreetinghangup", "tell hang-up"]);
}

#[test]
fn music_loops_and_resumes_after_the_periodic_announcement() {
    let (mut scenario, music) = hearing_music();
    scenario.call.on_timer(CallTimer::Prompt(PromptTimer::Periodic));
    let periodic = requested(&mut scenario);
    assert_eq!((periodic.audio, periodic.stopped), (vec![STAY], vec![music.clone()]));
    scenario.call.on_playback_finished(&music);
    assert!(requested(&mut scenario).audio.is_empty());

    scenario.call.on_playback_finished(&periodic.playback);
    let resumed = requested(&mut scenario);
    assert_eq!((resumed.audio, resumed.offset_ms.as_str()), (vec![JAZZ], "1500"));
    scenario.call.on_playback_finished(&resumed.playback);
    let repeated = requested(&mut scenario);
    assert_eq!((repeated.audio, repeated.offset_ms.as_str()), (vec![JAZZ], "0"));
}

#[test]
fn music_that_fails_is_not_retried() {
    let (mut scenario, music) = hearing_music();
    scenario.call.on_playback_failed(&music);
    scenario.call.on_playback_finished(&music);
    assert!(requested(&mut scenario).audio.is_empty());
}

#[test]
fn agent_interrupts_the_music() {
    let (mut scenario, music) = hearing_music();
    scenario.ring(7, "anna", true);
    scenario.call.on_channel_started("qc-7");
    scenario.call.on_channel_state("qc-7", true);
    scenario.accept(7);
    let bridged = requested(&mut scenario);
    assert_eq!((bridged.stopped, bridged.audio), (vec![music], vec![]));
    scenario.call.on_timer(CallTimer::Prompt(PromptTimer::Periodic));
    assert!(requested(&mut scenario).audio.is_empty());
}
