//! Compares all observable state of the centre with the reference model.

use std::collections::BTreeSet;
use std::fmt::Debug;

use acd::Centre;
use acd::agent;
use acd::alarm::Alarm;
use acd::contact::{Contact, Details, Stage};
use acd::event::Event;
use acd::reply::Reply;
use acd::roles::Role;

use crate::model::{Model, Outcome, entities};

type CheckResult = Result<(), String>;

fn check_eq<T: PartialEq + Debug>(what: &str, is: T, should: T) -> CheckResult {
    if is == should {
        return Ok(());
    }
    Err(format!("{what}:\n  centre {is:?}\n  model  {should:?}"))
}

/// Checks that the state machine and the reference model gave a command the same reply or the same
/// rejection code. Checkpoint hashes are ignored, because the model computes none.
pub fn compare_outcomes(actual: &Outcome, expected: &Outcome) -> CheckResult {
    match (actual, expected) {
        (Ok(Reply::Checkpoint { .. }), Ok(Reply::Checkpoint { .. })) => Ok(()),
        (Ok(actual), Ok(expected)) => check_eq("reply", actual, expected),
        (Err(actual), Err(expected)) if actual.code() == expected.code() => Ok(()),
        (actual, expected) => check_eq("outcome", format!("{actual:?}"), format!("{expected:?}")),
    }
}

/// Formats an event for comparison with the reference model, omitting what the model cannot
/// predict: hashes, undo commands, audit chain links and rejection messages.
fn comparable(event: &Event) -> String {
    match event {
        Event::Checkpoint { index, .. } => format!("Checkpoint {index}"),
        Event::Audit(record) => {
            let mut record = record.clone();
            (record.inverse, record.before, record.link) = (None, None, None);
            let code = record.refused.take().map(|r| r.code().to_owned());
            format!("Audit {record:?}, refused: {code:?}")
        }
        other => format!("{other:?}"),
    }
}

pub fn events(is: &[Event], should: &[Event]) -> CheckResult {
    let differ = |(a, b): (&Event, &Event)| a != b && comparable(a) != comparable(b);
    match is.iter().zip(should).position(differ) {
        Some(at) => {
            let before = &is[at.saturating_sub(3)..at];
            let what = format!("event {at}, after {before:#?}");
            check_eq(&what, comparable(&is[at]), comparable(&should[at]))
        }
        None => {
            let common = is.len().min(should.len());
            check_eq("further events", &is[common..], &should[common..])
        }
    }
}

/// Compares the centre's entire state with the reference model's.
pub fn compare_states(centre: &Centre, model: &Model) -> CheckResult {
    check_eq("initialised", centre.cluster(), model.cluster.as_ref())?;
    check_eq("now", centre.clocks().now, model.now)?;
    check_eq("gaps", centre.clocks().gaps, model.gaps)?;
    check_eq("attended", centre.clocks().attended(), model.attended())?;
    check_eq("next deadline", centre.next_deadline(), model.next_deadline())?;
    check_eq("settings", centre.settings(), &model.settings)?;
    let counts = (model.contacts.len(), model.agents.len(), model.queues.len(), model.sites.len());
    check_eq("counts", centre.counts(), counts)?;
    for contact in model.contacts.values() {
        let found = centre.contact(&contact.id);
        let found = found.ok_or_else(|| format!("{} is not live", contact.id))?;
        contacts(centre, found, contact).map_err(|e| format!("contact {}: {e}", contact.id))?;
        check_eq("both live and closed", centre.closed_contact(&contact.id), None)?;
    }
    for agent in model.agents.values() {
        let id = &agent.config.id;
        let found = centre.agent(id).ok_or_else(|| format!("{id} is not on the roster"))?;
        agents(centre, found, model, agent).map_err(|e| format!("agent {id}: {e}"))?;
    }
    for queue in model.queues.values() {
        let id = &queue.config.id;
        let found = centre.queue(id).ok_or_else(|| format!("there is no queue {id}"))?;
        queues(found, model, queue).map_err(|e| format!("queue {id}: {e}"))?;
    }
    for site in model.sites.values() {
        let id = &site.config.id;
        let found = centre.site(id).ok_or_else(|| format!("there is no site {id}"))?;
        sites(found, model, site).map_err(|e| format!("site {id}: {e}"))?;
    }
    for (id, principal) in &model.principals {
        let found = centre.principal(id).ok_or_else(|| format!("{id} has no roles"))?;
        check_eq("roles", found.roles, principal.roles)?;
        check_eq("site of a principal", &found.site, &principal.site)?;
        check_eq("revision of a principal", found.revision.0, principal.revision)?;
        check_eq("limit of a principal", found.scope.as_deref(), principal.scope.as_ref())?;
    }
    check_eq("last node", centre.last_node(), model.last_node)?;
    check_eq("revision of members", centre.members_revision().0, model.members_revision)?;
    let is = centre
        .members()
        .map(|(n, site)| (n.id, site, n.role, n.leaving, (n.home.as_ref(), n.moved_to.as_ref())));
    let should = model.nodes.iter();
    let should = should
        .map(|(id, n)| (*id, &n.site, n.role, n.leaving, (n.home.as_ref(), n.moved_to.as_ref())));
    check_eq("members", is.collect::<Vec<_>>(), should.collect())?;
    let timetables = centre.timetables();
    let timetables = timetables.map(|t| (t.of.clone(), (t.rules.clone(), !t.outdated)));
    check_eq("timetables", timetables.collect(), model.timetables.clone())?;
    let choices = centre.codes().map(|entry| (entry.config.clone(), entry.revision.0));
    check_eq("choices", choices.collect::<Vec<_>>(), model.codes.values().cloned().collect())?;
    let (key, erased) = (centre.erasures().key(), centre.erasures().iter());
    let erased =
        erased.map(|who| (who.customer, (who.index, who.recordings.clone(), who.contacts.clone())));
    check_eq("customers who were erased", (key, erased.collect()), model.erased.clone())?;
    let keys = centre.ssh_keys().iter().collect::<Vec<_>>();
    check_eq("SSH keys", keys, model.ssh_keys.values().collect())?;
    let mut sessions = centre.sign_ins().collect::<Vec<_>>();
    sessions.sort_by_key(|session| &session.key);
    check_eq("sessions of people", sessions, model.sign_ins.values().collect())?;
    let mut passwords = centre.passwords().collect::<Vec<_>>();
    passwords.sort_by_key(|password| &password.principal);
    check_eq("passwords", passwords, model.passwords.values().collect())?;
    let mut invitations = centre.invitations().collect::<Vec<_>>();
    invitations.sort_by_key(|invitation| &invitation.key);
    check_eq("invitations", invitations, model.invitations.values().collect())?;
    let webhooks = centre.webhooks().collect::<Vec<_>>();
    check_eq("webhooks", webhooks, model.webhooks.values().collect())?;
    let mut vouchers = centre.assertions().collect::<Vec<_>>();
    vouchers.sort_by_key(|assertion| &assertion.principal);
    check_eq("words of the provider", vouchers, model.assertions.values().collect())?;
    check_eq("provider", centre.provider(), model.provider.as_ref())?;
    let customer_attributes = model.customer_attributes.as_slice();
    check_eq("attributes that name customers", centre.customer_attributes(), customer_attributes)?;
    check_eq("drills", centre.drills(), &model.drills)?;
    operations(centre, model)?;
    check_eq("tokens", centre.tokens().collect::<Vec<_>>(), model.tokens.iter().collect())?;
    let recovery = centre.recovery().map(|recovery| (recovery.epoch, recovery.at));
    check_eq("new beginning", recovery, model.recovery)?;
    for should in &model.subjects {
        let found = centre.subject(&should.id);
        check_eq("certificates", found, Some(should))?;
    }
    check_eq("holders of certificates", centre.subjects().count(), model.subjects.len())?;
    // A recovery skips a thousand node ids.
    for node in (1..=model.last_node.min(30)).chain([model.last_node]) {
        let id = acd::ids::PrincipalId::new(&format!("node-{node}")).expect("a slug");
        let is_member = centre.roles_of(&id).contains(Role::Node);
        let should = model.nodes.keys().any(|n| n.0 == node);
        check_eq("membership of a node", (node, is_member), (node, should))?;
    }
    closed(centre, model)
}

fn operations(centre: &Centre, model: &Model) -> CheckResult {
    for elevation in &model.elevations {
        let who = &elevation.principal;
        let active = model.active_elevations().into_iter().filter(|known| known.principal == *who);
        check_eq("elevations", centre.elevations_of(who).collect::<Vec<_>>(), active.collect())?;
    }
    let is_shelved = |alarm: &&Alarm| alarm.shelved_until > Some(model.now);
    let mut alarms: Vec<&Alarm> = model.alarms.iter().collect();
    alarms.sort_by_key(|alarm| (is_shelved(alarm), alarm.since, alarm.id.clone()));
    check_eq("alarms", centre.alarms(), alarms)
}

fn contacts(centre: &Centre, is: &Contact, should: &entities::Contact) -> CheckResult {
    let tables = centre.tables();
    check_eq("number", is.seq.0, should.seq)?;
    check_eq("channel", is.channel, should.channel)?;
    check_eq("priority", is.priority, should.priority)?;
    check_eq("queue", tables.queue(is.queue).id(), &should.queue)?;
    check_eq("site", tables.site(is.site).id(), &should.site)?;
    check_eq("ingress", &is.ingress, &should.ingress)?;
    check_eq("requirements", &is.requirements[..], &should.requirements[..])?;
    check_eq("attributes", &is.attributes, &should.attributes)?;
    check_eq("arrived", is.arrived, should.arrived)?;
    check_eq("effective", is.effective, should.effective_arrival)?;
    check_eq("entered queue", is.entered_queue, should.entered_queue)?;
    check_eq("stage", is.stage.word(), should.word())?;
    check_eq("step", usize::from(is.step), should.step)?;
    check_eq("spilled", is.spilled, should.spilled)?;
    check_eq("orphaned", is.orphaned, should.orphaned)?;
    let preferred = is.preferred.as_ref().map(|p| (p.agent.clone(), p.until));
    check_eq("preferred", &preferred, &should.preferred)?;
    check_eq("wait deadline", is.wait_deadline, should.wait_deadline)?;
    check_eq("review", is.review, should.review)?;
    check_eq("deadline", is.stage.deadline(), should.deadline)?;
    let since = match is.stage {
        Stage::Scheduled { until } => entities::Stage::Scheduled { until },
        Stage::Queued => entities::Stage::Queued,
        Stage::Stranded { .. } => entities::Stage::Stranded,
        Stage::Offered { .. } => entities::Stage::Offered,
        Stage::Accepted { .. } => entities::Stage::Accepted,
        Stage::Connected { .. } => entities::Stage::Connected,
        Stage::Held { since, .. } => entities::Stage::Held { since },
        Stage::WrapUp { since, .. } => entities::Stage::WrapUp { since },
    };
    check_eq("stage since", since, should.stage)?;
    let with = is.stage.engagement().map(|with| entities::Engagement {
        token: with.token,
        agent: tables.agent(with.agent).id().clone(),
        site: tables.site(with.site).id().clone(),
        offered: with.offered,
        reason: with.reason,
    });
    check_eq("with", &with, &should.with)?;
    check_eq("past offers", &is.past_offers, &should.past_offers)?;
    check_eq("failed offers", is.failed_offers, should.failed_offers)?;
    check_eq("answered", is.answered, should.answered)?;
    let times = (is.talk.0, is.hold.0, is.talk_here.0, is.hold_here.0);
    let expected = (should.talk, should.hold, should.talk_here, should.hold_here);
    check_eq("talk, hold, talk here, hold here", times, expected)?;
    check_eq("transfers", is.transfers, should.transfers)?;
    let details = is.details.as_deref().cloned().unwrap_or_default();
    let expected = Details {
        disposition: should.disposition.clone(),
        resolved: should.resolved,
        recording: should.recording.clone(),
        consult_of: should.consult_of.clone(),
        consults: should.consults.clone(),
        callback: should.callback,
        earlier: should.earlier.clone(),
        muted: should.muted,
        in_conference: should.in_conference,
        passed_out: should.transferred_out,
        notes: should.notes.clone(),
        origin: should.origin.clone(),
        about: should.about.clone(),
        erased: should.erased,
        script: None,
    };
    check_eq("details", details, expected)?;
    check_eq("passages", is.way.chunk_summary().cloned(), should.chunk_summary())?;
    check_eq("way", is.way.entries(), &should.history[should.recorded..])
}

fn agents(
    centre: &Centre,
    is: &agent::Agent,
    model: &Model,
    should: &entities::Agent,
) -> CheckResult {
    let tables = centre.tables();
    let id = &should.config.id;
    check_eq("config", &*is.config, &should.config)?;
    check_eq("number", is.seq.0, should.seq)?;
    check_eq("revision", is.revision.0, should.revision)?;
    let moved = is.moved.as_ref().map(|m| (m.queues.clone(), m.home_site.clone(), m.until));
    let expected = should.moved.as_ref().map(|m| (m.queues.clone(), m.home_site.clone(), m.until));
    check_eq("moved", moved, expected)?;
    let session = is.session.map(|s| entities::Session {
        epoch: s.epoch.0,
        node: s.node,
        site: tables.site(s.site).id().clone(),
        host: tables.site(s.host).id().clone(),
    });
    check_eq("session", &session, &should.session)?;
    let presence = match is.presence.clone() {
        agent::Presence::Offline => entities::Presence::Offline,
        agent::Presence::Ready => entities::Presence::Ready,
        agent::Presence::NotReady(reason) => entities::Presence::NotReady(reason),
        agent::Presence::Unreachable { deadline, before } => {
            entities::Presence::Unreachable { deadline, before }
        }
    };
    check_eq("presence", &presence, &should.presence)?;
    check_eq("pending", &is.pending, &should.pending)?;
    check_eq("closed media", is.closed_media, should.closed_media)?;
    check_eq("idle", (is.idle.0, is.idle_since), (should.idle, should.idle_since))?;
    check_eq("occupancy", is.occupancy_ppm, should.occupancy_ppm)?;
    check_eq("last offer", is.last_offer.0, should.last_offer)?;
    check_eq("activity since", is.activity_since, should.activity_since)?;
    check_eq("passed on", &is.passed_on, &should.transferred)?;
    check_eq("phone", is.phone.as_deref(), should.phone.as_ref())?;
    check_eq("teams", &is.teams, &should.teams)?;
    check_eq("latest fields", &is.options, &should.options)?;
    check_eq("phone of the session", is.session_phone.as_deref(), should.session_phone.as_ref())?;
    check_eq("metrics", &is.metrics, &should.metrics)?;
    check_eq("outgoing", is.outgoing.as_deref(), should.outbound.as_ref())?;
    check_eq("stretch", is.stretch.as_deref(), should.period.as_ref())?;
    check_eq("load", is.load(), model.load_of(id))
}

fn queues(is: &acd::queue::Queue, model: &Model, should: &entities::Queue) -> CheckResult {
    check_eq("config", &*is.config, &should.config)?;
    check_eq("number", is.seq.0, should.seq)?;
    check_eq("revision", is.revision.0, should.revision)?;
    check_eq("closed until", is.closure.map(|c| c.until), should.closed_until)?;
    let credits: Vec<_> = is.credits.iter().map(|c| (c.site.clone(), c.credit)).collect();
    check_eq("credits", &credits, &should.credits)?;
    check_eq("current site", &is.current_site, &should.current_site)?;
    check_eq("callbacks", is.callbacks, should.callbacks)?;
    check_eq("recording", is.recording, should.recording)?;
    check_eq("card", &is.card, &should.screen_pop)?;
    check_eq("latest fields", &is.options, &should.options)?;
    check_eq("metrics", &is.metrics, &should.metrics)?;
    check_eq("outgoing", is.outgoing.as_deref(), should.outbound.as_ref())?;
    check_eq("length", is.length(), model.length_of(&should.config.id))
}

fn sites(is: &acd::site::Site, model: &Model, should: &entities::Site) -> CheckResult {
    check_eq("config", &is.config, &should.config)?;
    check_eq("number", is.seq.0, should.seq)?;
    check_eq("revision", is.revision.0, should.revision)?;
    check_eq("state", is.state, should.state)?;
    check_eq("silent", is.silent, should.silent)?;
    check_eq("drain", is.drain, should.drain)?;
    check_eq("cut off", &is.cut_off, &should.failed_links)?;
    check_eq("calls over", is.calls_over, should.calls_over)?;
    check_eq("metrics", &is.metrics, &should.metrics)?;
    check_eq("engaged", is.engaged(), model.engaged_at(&should.config.id))
}

fn closed(centre: &Centre, model: &Model) -> CheckResult {
    let mut ids = BTreeSet::new();
    for should in &model.closed {
        if !ids.insert(&should.id) {
            return Err(format!("{} is closed twice", should.id));
        }
        let found = centre.closed_contact(&should.id);
        let is = found.ok_or_else(|| format!("{} is forgotten too early", should.id))?;
        let left = (is.seq.0, &is.ingress, is.arrived, is.closed, is.channel, is.outcome);
        let right = (
            should.seq,
            &should.ingress,
            should.arrived,
            should.closed,
            should.channel,
            should.outcome,
        );
        check_eq("closed contact", left, right)?;
        check_eq("its token", (is.token, &is.agent), (should.token, &should.agent))?;
    }
    Ok(())
}
