use acd::reply::Reply;

use super::*;

fn at(phone: &str) -> stored::Phone {
    stored::Phone { name: phone.into(), site: "kyiv".into() }
}

/// Returns a session on phone 201 with no replies yet, and its event receiver.
fn session() -> (Session, mpsc::UnboundedReceiver<PhoneAgentEvent>) {
    let (news, heard) = mpsc::unbounded_channel();
    let (endpoints, placement) = (watch::channel(Vec::new()).1, watch::Sender::default());
    let mut session = Session::new("anna", at("201"), endpoints, placement.subscribe(), news);
    session.use_phone();
    (session, heard)
}

fn wish(session: &mut Session, wish: Wish, phone: &str, line: &str) {
    session.fulfil(Asked { wish, phone: at(phone), line: Some(line.into()) });
}

fn opened() -> DesktopNews {
    DesktopNews::Opened { index: 1, endpoint: 0, all: api::desktop_event::Opened::default() }
}

fn done() -> Result<Committed, ClientError> {
    Ok(Committed { index: 1, reply: Reply::Done })
}

fn refused(code: &str) -> Result<Committed, ClientError> {
    Err(ClientError::Refused { code: code.into(), message: String::new() })
}

/// Builds the cluster's reply to the session's phone registration.
fn phone(session: &Session, tag: u64, result: Result<Committed, ClientError>) -> DesktopNews {
    let phone = Some(session.phone.clone());
    let request = Request::UsePhone(UsePhone { phone, alone: true });
    DesktopNews::Answered { tag, request, result }
}

/// Drains the results reported for channels.
fn answers(heard: &mut mpsc::UnboundedReceiver<PhoneAgentEvent>) -> Vec<(String, bool)> {
    let news = std::iter::from_fn(|| heard.try_recv().ok());
    let answers = news.filter_map(|news| match news {
        PhoneAgentEvent::Answered { line, is_done } => Some((line, is_done)),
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
    let (wishes, wished) = mpsc::unbounded_channel();
    agents.sessions.insert("anna".into(), Seat { phone: "201".into(), wishes });
    agents.over("anna");
    assert_eq!(agents.agent_at("201"), Some("anna"));
    drop(wished);
    assert_eq!(agents.agent_at("201"), None);
    agents.over("anna");
    assert!(agents.sessions.is_empty());
}

#[test]
fn login_logs_out_previous_agent_on_same_phone() {
    let mut agents = PhoneAgents::new(Vec::new(), mpsc::unbounded_channel().0);
    let [mut anna, mut borys] = ["anna", "borys"].map(|agent| {
        let (wishes, wished) = mpsc::unbounded_channel();
        agents.sessions.insert(agent.into(), Seat { phone: format!("{agent}s"), wishes });
        wished
    });
    assert!(agents.wish("anna", at("boryss"), Wish::Ready, Some("line".into())));
    assert!(anna.try_recv().is_ok_and(|asked| asked.wish == Wish::Ready));
    assert!(borys.try_recv().is_ok_and(|asked| asked.wish == Wish::LogOut));
    assert_eq!(agents.agent_at("annas"), None);
}

#[test]
fn disposition_is_chosen_by_queue() {
    let (mut session, mut heard) = session();
    session.wrap_ups.insert(("c-1".into(), 7), "sales".into());
    let disposition = |id: &str, queues: &[&str]| Disposition {
        id: id.into(),
        queues: queues.iter().map(|queue| (*queue).to_owned()).collect(),
    };
    assert!(disposition("sold", &["sales"]).is_for("sales") && disposition("any", &[]).is_for("x"));
    let said = vec![disposition("helped", &["support"]), disposition("sold", &["sales"])];
    wish(&mut session, Wish::Done(said), "201", "done");
    assert_eq!(session.desk.pending(), 2);
    assert_eq!(answers(&mut heard), [], "the cluster has not confirmed yet");
    session.answered(2, true);
    assert_eq!(answers(&mut heard), [("done".into(), true)]);
}

#[test]
fn keypad_request_reports_cluster_result() {
    let (mut session, mut heard) = session();
    wish(&mut session, Wish::Ready, "201", "in");
    assert_eq!(session.desk.pending(), 1, "an agent whose phone does not ring is set to not ready");
    let rings = phone(&session, 1, done());
    assert!(session.handle_news(opened()) && session.handle_news(rings));
    assert_eq!((session.desk.pending(), answers(&mut heard)), (2, vec![]));
    session.answered(2, true);
    assert_eq!(answers(&mut heard), [("in".into(), true)]);
    // Completing fails without a wrap-up, and logging out fails during one.
    wish(&mut session, Wish::Done(Vec::new()), "201", "done");
    wish(&mut session, Wish::LogOut, "201", "out");
    assert_eq!(answers(&mut heard), [("done".into(), false)]);
    let request = Request::LogOut(LogOut {});
    let busy = DesktopNews::Answered { tag: 3, request, result: refused("agent-busy") };
    assert!(session.handle_news(busy));
    assert_eq!(answers(&mut heard), [("out".into(), false)]);
}

#[test]
fn agent_is_not_logged_in_after_failed_phone_registration() {
    // No node responds.
    let (mut session, mut heard) = session();
    wish(&mut session, Wish::Ready, "201", "in");
    let away = ClientError::Unavailable { within: PATIENCE, last: String::new() };
    let away = phone(&session, 1, Err(away));
    assert!(!session.handle_news(away));
    assert_eq!(answers(&mut heard), [("in".into(), false)]);
    // The cluster is at an older feature level.
    let (mut session, mut heard) = self::session();
    wish(&mut session, Wish::Ready, "201", "in");
    let old = phone(&session, 1, refused("needs-upgrade"));
    assert!(session.handle_news(opened()) && session.handle_news(old));
    assert_eq!(answers(&mut heard), [("in".into(), false)]);
    assert_eq!(session.desk.pending(), 2, "the agent is logged out");
}

#[test]
fn login_on_another_phone_moves_session() {
    let (mut session, mut heard) = session();
    let rings = phone(&session, 1, done());
    assert!(session.handle_news(opened()) && session.handle_news(rings));
    wish(&mut session, Wish::Ready, "202", "in");
    assert_eq!((session.phone.name.as_str(), session.desk.pending()), ("202", 2));
    let rings = phone(&session, 2, done());
    assert!(session.handle_news(rings));
    session.answered(3, true);
    assert_eq!(answers(&mut heard), [("in".into(), true)]);
}

#[test]
fn phone_is_registered_again_after_logout() {
    let (mut session, _heard) = session();
    session.handle_news(opened());
    assert_eq!(session.desk.pending(), 1, "the request is already pending");
    let rings = phone(&session, 1, done());
    session.handle_news(rings);
    session.handle_news(opened());
    assert_eq!(session.desk.pending(), 2);
    // An offer is open on a desktop.
    let busy = phone(&session, 2, refused("agent-busy"));
    session.handle_news(busy);
    let gone = api::desktop_event::Gone::default();
    session.handle_news(DesktopNews::Gone { index: 2, gone });
    assert_eq!(session.desk.pending(), 3);
}
