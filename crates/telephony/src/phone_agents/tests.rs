use acd::reply::Reply;

use super::*;

fn at(phone: &str) -> stored::Phone {
    stored::Phone { name: phone.into(), site: "kyiv".into() }
}

/// Creates a phone-only agent's session on phone 201, and returns it with the receiver of its
/// events. The session has had no reply from the cluster yet.
fn session() -> (PhoneSession, mpsc::UnboundedReceiver<PhoneAgentEvent>) {
    let (news, events) = mpsc::unbounded_channel();
    let (endpoints, placement) = (watch::channel(Vec::new()).1, watch::Sender::default());
    let mut session = PhoneSession::new("anna", at("201"), endpoints, placement.subscribe(), news);
    session.register_phone();
    (session, events)
}

fn submit(session: &mut PhoneSession, request: KeypadRequest, phone: &str, line: &str) {
    session.execute(PhoneRequest {
        request,
        phone: at(phone),
        line: Some(line.into()),
        pin_set_at_ms: None,
    });
}

fn opened() -> DesktopUpdate {
    DesktopUpdate::Opened { index: 1, endpoint: 0, all: api::desktop_event::Opened::default() }
}

fn committed() -> Result<Committed, ClientError> {
    Ok(Committed { index: 1, reply: Reply::Done })
}

fn refused(code: &str) -> Result<Committed, ClientError> {
    Err(ClientError::Refused { code: code.into(), message: String::new() })
}

/// Builds the cluster's reply to the session's phone registration.
fn registration_reply(
    session: &PhoneSession,
    tag: u64,
    result: Result<Committed, ClientError>,
) -> DesktopUpdate {
    let phone = Some(session.phone.clone());
    let request = Request::UsePhone(UsePhone { phone, alone: true, pin_set_at_ms: None });
    DesktopUpdate::Answered { tag, request, result }
}

/// Drains `events` and returns the results of keypad requests. Each result is an Asterisk channel
/// id and whether the request succeeded.
fn outcomes(events: &mut mpsc::UnboundedReceiver<PhoneAgentEvent>) -> Vec<(String, bool)> {
    let news = std::iter::from_fn(|| events.try_recv().ok());
    let answers = news.filter_map(|news| match news {
        PhoneAgentEvent::Outcome { line, succeeded } => Some((line, succeeded)),
        _ => None,
    });
    answers.collect()
}

#[test]
fn stale_lamps_are_turned_off() {
    let mut agents = PhoneAgents::new(Vec::new(), mpsc::unbounded_channel().0);
    agents.record_lamp("201", true);
    let lamp = |name: &str, state: &str| Lamp { name: name.into(), state: state.into() };
    let lamps = [
        lamp("Stasis:ready-201", "INUSE"),
        lamp("Stasis:ready-202", "INUSE"),
        lamp("Stasis:ready-203", "NOT_INUSE"),
        lamp("Stasis:door", "INUSE"),
    ];
    assert_eq!(agents.stale_lamps(&lamps), ["202"]);
}

#[test]
fn ended_session_does_not_remove_its_successor() {
    let mut agents = PhoneAgents::new(Vec::new(), mpsc::unbounded_channel().0);
    let (requests, wished) = mpsc::unbounded_channel();
    agents.sessions.insert("anna".into(), SessionHandle { phone: "201".into(), requests });
    agents.remove_ended("anna");
    assert_eq!(agents.agent_at("201"), Some("anna"));
    drop(wished);
    assert_eq!(agents.agent_at("201"), None);
    agents.remove_ended("anna");
    assert!(agents.sessions.is_empty());
}

#[test]
fn login_logs_out_previous_agent_on_same_phone() {
    let mut agents = PhoneAgents::new(Vec::new(), mpsc::unbounded_channel().0);
    let [mut anna, mut borys] = ["anna", "borys"].map(|agent| {
        let (requests, wished) = mpsc::unbounded_channel();
        agents
            .sessions
            .insert(agent.into(), SessionHandle { phone: format!("{agent}s"), requests });
        wished
    });
    assert!(agents.submit("anna", at("boryss"), KeypadRequest::Ready, Some("line".into()), None));
    assert!(anna.try_recv().is_ok_and(|received| received.request == KeypadRequest::Ready));
    assert!(borys.try_recv().is_ok_and(|received| received.request == KeypadRequest::LogOut));
    assert_eq!(agents.agent_at("annas"), None);
}

#[test]
fn disposition_is_chosen_by_queue() {
    let (mut session, mut events) = session();
    session.wrap_ups.insert(("c-1".into(), 7), "sales".into());
    let disposition = |id: &str, queues: &[&str]| Disposition {
        id: id.into(),
        queues: queues.iter().map(|queue| (*queue).to_owned()).collect(),
    };
    assert!(disposition("sold", &["sales"]).is_for("sales") && disposition("any", &[]).is_for("x"));
    let dispositions = vec![disposition("helped", &["support"]), disposition("sold", &["sales"])];
    submit(&mut session, KeypadRequest::EndWrapUp(dispositions), "201", "done");
    assert_eq!(session.desktop.pending(), 2);
    assert_eq!(outcomes(&mut events), [], "the cluster has not confirmed yet");
    session.on_reply(2, true);
    assert_eq!(outcomes(&mut events), [("done".into(), true)]);
}

#[test]
fn keypad_request_reports_cluster_result() {
    let (mut session, mut events) = session();
    submit(&mut session, KeypadRequest::Ready, "201", "in");
    assert_eq!(
        session.desktop.pending(),
        1,
        "an agent whose phone does not ring is set to not ready"
    );
    let rings = registration_reply(&session, 1, committed());
    assert!(session.on_desktop_event(opened()) && session.on_desktop_event(rings));
    assert_eq!((session.desktop.pending(), outcomes(&mut events)), (2, vec![]));
    session.on_reply(2, true);
    assert_eq!(outcomes(&mut events), [("in".into(), true)]);
    // Completing fails without a wrap-up, and logging out fails during one.
    submit(&mut session, KeypadRequest::EndWrapUp(Vec::new()), "201", "done");
    submit(&mut session, KeypadRequest::LogOut, "201", "out");
    assert_eq!(outcomes(&mut events), [("done".into(), false)]);
    let request = Request::LogOut(LogOut {});
    let busy = DesktopUpdate::Answered { tag: 3, request, result: refused("agent-busy") };
    assert!(session.on_desktop_event(busy));
    assert_eq!(outcomes(&mut events), [("out".into(), false)]);
}

#[test]
fn agent_is_not_logged_in_after_failed_phone_registration() {
    // No node responds.
    let (mut session, mut events) = session();
    submit(&mut session, KeypadRequest::Ready, "201", "in");
    let away = ClientError::Unavailable { within: REQUEST_TIMEOUT, last: String::new() };
    let away = registration_reply(&session, 1, Err(away));
    assert!(!session.on_desktop_event(away));
    assert_eq!(outcomes(&mut events), [("in".into(), false)]);
    // The cluster is at an older feature level.
    let (mut session, mut events) = self::session();
    submit(&mut session, KeypadRequest::Ready, "201", "in");
    let old = registration_reply(&session, 1, refused("needs-upgrade"));
    assert!(session.on_desktop_event(opened()) && session.on_desktop_event(old));
    assert_eq!(outcomes(&mut events), [("in".into(), false)]);
    assert_eq!(session.desktop.pending(), 2, "the agent is logged out");
}

#[test]
fn login_on_another_phone_moves_session() {
    let (mut session, mut events) = session();
    let rings = registration_reply(&session, 1, committed());
    assert!(session.on_desktop_event(opened()) && session.on_desktop_event(rings));
    submit(&mut session, KeypadRequest::Ready, "202", "in");
    assert_eq!((session.phone.name.as_str(), session.desktop.pending()), ("202", 2));
    let rings = registration_reply(&session, 2, committed());
    assert!(session.on_desktop_event(rings));
    session.on_reply(3, true);
    assert_eq!(outcomes(&mut events), [("in".into(), true)]);
}

#[test]
fn phone_is_registered_again_after_logout() {
    let (mut session, _events) = session();
    session.on_desktop_event(opened());
    assert_eq!(session.desktop.pending(), 1, "the request is already pending");
    let rings = registration_reply(&session, 1, committed());
    session.on_desktop_event(rings);
    session.on_desktop_event(opened());
    assert_eq!(session.desktop.pending(), 2);
    // An offer is open on a desktop.
    let busy = registration_reply(&session, 2, refused("agent-busy"));
    session.on_desktop_event(busy);
    let gone = api::desktop_event::Gone::default();
    session.on_desktop_event(DesktopUpdate::Gone { index: 2, gone });
    assert_eq!(session.desktop.pending(), 3);
}

#[test]
fn only_a_ready_agent_is_made_ready_again_after_an_outage() {
    let not_ready = |reason| Presence::NotReady(stored::NotReadyReason { reason: Some(reason) });
    let opened_as = |presence| {
        let presence = Some(stored::Presence { presence: Some(presence) });
        let standing = Some(Standing { presence, ..Standing::default() });
        let all = api::desktop_event::Opened { standing, ..Default::default() };
        DesktopUpdate::Opened { index: 1, endpoint: 0, all }
    };
    let (ready, missed_call) =
        (Presence::Ready(Default::default()), Reason::Rona(Default::default()));
    for (before, ready_requests) in [(ready, 1), (not_ready(missed_call), 0)] {
        let (mut session, _events) = session();
        session.on_desktop_event(opened_as(before));
        session.on_desktop_event(registration_reply(&session, 1, committed()));
        session.on_desktop_event(opened_as(not_ready(Reason::LoggedIn(Default::default()))));
        let pending = session.desktop.pending();
        session.on_desktop_event(registration_reply(&session, 2, committed()));
        assert_eq!(session.desktop.pending() - pending, ready_requests);
    }
}
