//! Conferences between agent, customer and colleague, and muting.

use acd::channel::Channel;
use acd::command::WorkCommand;
use acd::config::QueueConfig;
use acd::event::ContactEvent;
use acd::event_history::{HistoryEvent, SimpleEvent};
use acd::limits;
use acd::record::Outcome;
use acd::text::DtmfDigits;
use acd::time::Millis;

use crate::contacts::histories::restore;
use crate::scene::*;

/// Creates a test centre in which the agent Anna is talking to a customer and consults the agent
/// Petro.
fn consulting() -> Scene {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { wrap_up: seconds(45), ..queue_config("support") });
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    s.call("cust", "support", "kyiv");
    s.connect("cust");
    s.add_ready_agent("petro", "kyiv", &[("support", 1)]);
    s.consult("cust", "ask", to_agent("petro"));
    s.connect("ask");
    s
}

fn start_conference(s: &mut Scene) {
    start_conference_with(s, "ask");
}

fn start_conference_with(s: &mut Scene, consult_id: &str) {
    let consult = contact(consult_id);
    s.work("cust", |contact, token| WorkCommand::Conference { contact, token, consult });
}

fn in_conference() -> Scene {
    let mut s = consulting();
    start_conference(&mut s);
    s
}

fn mute(s: &mut Scene, id: &str, muted: bool) {
    s.work(id, |contact, token| WorkCommand::Mute { contact, token, muted });
}

#[test]
fn consulted_colleague_joins_conference() {
    let mut s = consulting();
    s.hold("cust");
    s.hold("ask");
    start_conference(&mut s);
    start_conference(&mut s);
    let expected = ContactEvent::ConferenceStarted { consult: contact("ask") };
    let history = s.history("cust");
    assert_eq!(history[history.len() - 2..], [&ContactEvent::Retrieved, &expected], "once");
    assert_eq!((s.state("cust"), s.state("ask")), ("connected", "connected"));
    assert!(s.contact("ask").is_in_conference());
}

#[test]
fn leaving_conference_transfers_customer_to_colleague() {
    let done = |contact, token| WorkCommand::Complete {
        contact,
        token,
        disposition: Some(label("card")),
        resolved: None,
    };
    for (is_done, command) in [
        (false, (|contact, token| WorkCommand::End { contact, token }) as fn(_, _) -> _),
        (true, done),
    ] {
        let mut s = in_conference();
        let (token, before) = (s.token("cust"), s.contact("cust").effective);
        let command: WorkCommand = command(contact("cust"), token);
        s.apply_ok("anna", command.clone());
        assert_eq!((s.with("cust").as_deref(), s.state("cust")), (Some("petro"), "accepted"));
        assert_eq!((s.state("ask"), s.contact("cust").effective), ("closed", before));
        assert_eq!(s.centre.agent(&agent("anna")).unwrap().is_busy(), !is_done, "wrap-up");
        s.apply_ok("anna", command.clone());
        s.bridge("cust");
        s.advance(seconds(45));
        s.apply_ok("anna", command);
        s.complete("cust");
        assert_eq!(s.record("cust").outcome, Outcome::Handled);
        assert_eq!(s.record("cust").disposition, is_done.then(|| label("card")));
    }
}

#[test]
fn conferenced_colleague_takes_over_text_contact_of_lost_agent() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { channels: all_channels(), ..queue_config("support") });
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    s.enqueue(on_channel(Channel::Email, "cust", "support"), "kyiv");
    s.connect_chat("cust");
    s.add_ready_agent("petro", "kyiv", &[("support", 1)]);
    s.consult("cust", "ask", to_agent("petro"));
    s.connect_chat("ask");
    start_conference(&mut s);
    s.lose_session("anna");
    // An agent with a chat is not offered e-mails.
    s.enqueue(on_channel(Channel::Chat, "chat", "support"), "kyiv");
    s.connect_chat("chat");
    s.advance(Millis(Millis::minutes(10).0 - 1));
    assert_eq!(s.with("cust").as_deref(), Some("anna"), "the agent may have closed her laptop");
    s.advance(Millis(1));
    assert_eq!((s.with("cust").as_deref(), s.state("cust")), (Some("petro"), "connected"));
    assert_eq!(s.state("ask"), "closed");
    // The history shows that the customer did not wait in between.
    let [.., transferred, offered, connected] = s.contact("cust").way.entries() else { panic!() };
    assert!(matches!(transferred.what, HistoryEvent::Transferred(_)), "{transferred:?}");
    assert!(matches!(offered.what, HistoryEvent::Offered { .. }), "{offered:?}");
    assert_eq!(connected.what, HistoryEvent::Plain(SimpleEvent::Connected));
    assert_eq!(connected.after, transferred.after);
}

/// Creates a test centre with a contact that has been transferred `TRANSFERS_PER_CONTACT_MAX + 1`
/// times, each time by its agent leaving a conference. The first agent has set a disposition.
fn over_transfer_limit(channel: Channel) -> Scene {
    let mut s = Scene::new();
    let (channels, wrap_up) = (all_channels(), seconds(45));
    s.put_queue(QueueConfig { channels, wrap_up, ..queue_config("support") });
    for id in ["anna", "petro"] {
        s.add_ready_agent(id, "kyiv", &[("support", 1)]);
    }
    s.enqueue(on_channel(channel, "cust", "support"), "kyiv");
    connect_any(&mut s, "cust");
    for round in 0..=limits::TRANSFERS_PER_CONTACT_MAX {
        let (current_agent, token) = (s.with("cust").unwrap(), s.token("cust"));
        let colleague = conference_other_agent(&mut s, &format!("ask-{round}"));
        s.end("cust");
        assert_eq!(s.with("cust"), Some(colleague), "round {round}");
        if round == 0 {
            let (cust, disposition) = (contact("cust"), label("card"));
            let about =
                WorkCommand::SetDisposition { contact: cust, token, disposition, resolved: true };
            s.apply_ok(&current_agent, about);
            let (contact, notes) = (contact("cust"), notes("call back at 15:00"));
            s.apply_ok(&current_agent, WorkCommand::SetNotes { contact, token, notes });
        }
        if s.state("cust") == "accepted" {
            s.bridge("cust");
        }
        s.advance(seconds(1));
        s.complete_transferred(&current_agent, "cust");
    }
    s
}

fn connect_any(s: &mut Scene, id: &str) {
    s.accept(id);
    if s.state(id) == "accepted" {
        s.bridge(id);
    }
}

/// Makes whichever of the agents Anna and Petro is handling the customer start a conference with
/// the other. Returns the id of the agent who was added.
fn conference_other_agent(s: &mut Scene, consult_id: &str) -> String {
    let other = if s.with("cust").as_deref() == Some("anna") { "petro" } else { "anna" };
    s.consult("cust", consult_id, to_agent(other));
    connect_any(s, consult_id);
    start_conference_with(s, consult_id);
    other.into()
}

#[test]
fn transfer_limit_does_not_apply_to_conferenced_colleague() {
    let mut s = over_transfer_limit(Channel::Voice);
    restore(&mut s);
    let (current_agent, token) = (s.with("cust").unwrap(), s.token("cust"));
    let to = to_queue("support");
    let loops = WorkCommand::Transfer { contact: contact("cust"), token, to };
    assert_eq!(s.refused(&current_agent, loops).code(), "limit-reached");
    let colleague = conference_other_agent(&mut s, "last");
    s.transfer("cust", to_agent(&colleague));
    assert_eq!((s.with("cust"), s.state("cust")), (Some(colleague), "accepted"));
    s.bridge("cust");
    restore(&mut s);
    s.complete("cust");

    let (record, rounds) = (s.record("cust"), limits::TRANSFERS_PER_CONTACT_MAX + 1);
    assert_eq!((record.outcome, record.transfers), (Outcome::Handled, rounds + 1));
    assert_eq!(record.wrap_up, seconds(rounds.into()), "wrap-up time covers all agents");
    assert_eq!((&record.disposition, record.resolved), (&Some(label("card")), Some(true)));
    assert_eq!(record.notes, Some(notes("call back at 15:00")));
}

#[test]
fn text_contact_takeover_ignores_transfer_limit() {
    let mut s = over_transfer_limit(Channel::Email);
    let current_agent = s.with("cust").unwrap();
    let colleague = conference_other_agent(&mut s, "last");
    s.lose_session(&current_agent);
    s.advance(Millis::minutes(10));
    assert_eq!((s.with("cust"), s.state("cust")), (Some(colleague), "connected"));
}

#[test]
fn conversation_continues_after_colleague_leaves() {
    let mut s = in_conference();
    s.end("ask");
    assert_eq!((s.state("cust"), s.state("ask")), ("connected", "closed"));
    s.end("cust");
    assert_eq!(s.state("cust"), "wrap-up", "no agent remains with the customer");
}

#[test]
fn consulting_agent_can_end_consultation_or_conference() {
    for setup in [consulting, in_conference] {
        let mut s = setup();
        let enough = |s: &Scene, id: &str| {
            let (contact, token, consult) = (contact("cust"), s.token("cust"), contact(id));
            WorkCommand::EndConsult { contact, token, consult }
        };
        let first = enough(&s, "ask");
        s.apply_ok("anna", first.clone());
        assert_eq!((s.state("cust"), s.state("ask")), ("connected", "closed"));
        s.apply_ok("anna", first);

        s.consult("cust", "again", to_agent("petro"));
        assert_eq!(s.state("again"), "offered");
        let second = enough(&s, "again");
        s.apply_ok("anna", second);
        assert_eq!(s.record("again").outcome, Outcome::ConsultOver);
        assert!(!s.centre.agent(&agent("petro")).unwrap().is_busy());

        s.call("next", "support", "kyiv");
        let other = enough(&s, "next");
        assert_eq!(
            s.refused("anna", other).code(),
            "unknown",
            "the contact is a different customer"
        );
    }
}

#[test]
fn customer_hang_up_ends_conference() {
    let mut s = in_conference();
    s.hang_up("cust", "kyiv");
    assert_eq!((s.state("cust"), s.state("ask")), ("wrap-up", "closed"));
    assert!(!s.centre.agent(&agent("petro")).unwrap().is_busy());
}

#[test]
fn hold_takes_the_customer_out_of_the_conference() {
    let mut s = in_conference();
    s.hold("cust");
    assert!(!s.contact("ask").is_in_conference());
    s.retrieve("cust");
    s.end("cust");
    assert_eq!(s.state("ask"), "connected", "the colleague is still connected");
}

#[test]
fn conference_requires_answered_consultation() {
    let mut s = consulting();
    let (token, consult) = (s.token("cust"), contact("else"));
    let other = WorkCommand::Conference { contact: contact("cust"), token, consult };
    assert_eq!(s.refused("anna", other).code(), "unknown");
    s.end("ask");
    s.consult("cust", "again", to_agent("petro"));
    let consult = contact("again");
    let early = WorkCommand::Conference { contact: contact("cust"), token, consult };
    assert_eq!(s.refused("anna", early).code(), "wrong-state");
}

#[test]
fn agent_can_start_and_pause_recording_even_on_hold() {
    let mut s = consulting();
    for on in [true, false] {
        s.work("cust", |contact, token| WorkCommand::Record { contact, token, on });
        let history = s.history("cust");
        assert_eq!(history[history.len() - 1..], [&ContactEvent::RecordingAsked { on }]);
        s.hold("cust");
    }
    let token = s.token("cust");
    s.end("cust");
    let late = WorkCommand::Record { contact: contact("cust"), token, on: true };
    assert_eq!(s.refused("anna", late).code(), "wrong-state");
}

#[test]
fn dtmf_is_sent_only_while_the_call_is_connected() {
    let mut s = consulting();
    let (digits, token) = (DtmfDigits::new("12*#").unwrap(), s.token("cust"));
    let send =
        WorkCommand::SendDtmf { contact: contact("cust"), token, digits: digits.clone(), id: 7 };
    s.work("cust", |_, _| send.clone());
    assert_eq!(s.history("cust").last(), Some(&&ContactEvent::DtmfRequested { digits, id: 7 }));
    s.hold("cust");
    assert_eq!(s.refused("anna", send).code(), "wrong-state");
}

#[test]
fn dtmf_digits_are_validated_and_never_printed() {
    for invalid in ["", "1a", "1 2", "1&before=9", "١", &"1".repeat(limits::DTMF_DIGITS_MAX + 1)] {
        assert_eq!(DtmfDigits::new(invalid).unwrap_err().code(), "malformed", "{invalid}");
    }
    assert_eq!(format!("{:?}", DtmfDigits::new("4821").unwrap()), "DtmfDigits(4 digits)");
}

#[test]
fn mute_lasts_through_a_hold_until_unmute() {
    let mut s = consulting();
    mute(&mut s, "cust", true);
    mute(&mut s, "cust", true);
    assert!(s.contact("cust").is_muted());
    s.hold("cust");
    mute(&mut s, "cust", false);
    let muted = |muted| ContactEvent::Muted { muted };
    let history = s.history("cust");
    let expected = [&muted(true), &ContactEvent::Held, &muted(false)];
    assert_eq!(history[history.len() - 3..], expected);
    mute(&mut s, "cust", true);
    s.retrieve("cust");
    assert!(s.contact("cust").is_muted());
    s.transfer("cust", to_agent("petro"));
    assert!(!s.contact("cust").is_muted(), "the mute applied to Anna only");
}
