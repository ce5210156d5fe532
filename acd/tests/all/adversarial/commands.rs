//! Generates the next random entry from the current state. Most commands are valid, but many are
//! not.

use acd::command::{
    AgentCommand, ClusterCommand, ContactCommand, LeaderChoice, MonitorMode, Request, Submission,
    TransferTarget, WorkCommand,
};
use acd::ids::{AgentId, ContactId, NodeId, OfferToken, RequestId, Revision, SessionEpoch};
use acd::text::{Address, Attributes, Notes};
use acd::time::{LogTime, Millis};

use super::configs::{self, AGENTS, QUEUES, SITES, label};
use super::driver::Driver;
use super::initial_state::{GATEWAY, LISTENER, OPERATOR, by, ingress_name, principal};
use super::rng::TestRng;
use super::webhooks::webhook_command;
use super::{administration, arrivals, identities, operations_commands};
use crate::model::entities::{Contact, Presence, Stage};

/// Advances the clock and submits a random log entry generated from `seed`.
pub fn submit_random_entry(world: &mut Driver, seed: u64) -> Result<(), String> {
    let rng = &mut TestRng::new(seed);
    let later = advance_time(world, rng);
    let mut entry = Vec::new();
    if world.model.replay && later > 0 {
        let to = LogTime(world.model.now.0 + later);
        entry.push(by(GATEWAY, ClusterCommand::AdvanceTo { to }));
    }
    let commands = if rng.percent(8) { rng.below(7) } else { 1 };
    for _ in 0..commands {
        let mut submission = command(world, rng);
        perturb(&mut submission, world, rng);
        entry.push(submission);
    }
    if seed.is_multiple_of(31) {
        entry.push(webhook_command(world, seed / 31));
    }
    world.apply_entry(entry).map(|_| ())
}

/// Advances the clock by `delay_ms` and submits one log entry of 100 random commands. By then, more
/// deadlines may be due than one entry can fire.
pub fn submit_after_gap(
    world: &mut Driver,
    rng: &mut TestRng,
    delay_ms: u64,
) -> Result<(), String> {
    let to = LogTime(world.model.now.0 + delay_ms);
    world.timestamp = to;
    let mut entry = Vec::new();
    if world.model.replay {
        entry.push(by(GATEWAY, ClusterCommand::AdvanceTo { to }));
    }
    entry.extend((0..100).map(|_| command(world, rng)));
    world.apply_entry(entry).map(|_| ())
}

/// Picks the next log entry's timestamp and returns the delay until then, in ms.
fn advance_time(world: &mut Driver, rng: &mut TestRng) -> u64 {
    let now = world.model.now.0;
    let due = world.model.next_deadline().map_or(0, |due| due.0.saturating_sub(now));
    let pace = world.pace;
    let later = match rng.below(200) {
        0..100 => 0,
        100..170 => rng.below(pace),
        170..180 => rng.below(10 * pace),
        180..190 => due.min(3_600_000),
        190..194 => due.saturating_sub(1).min(3_600_000),
        194..198 => rng.below(40_000),
        198 => rng.below(900_000),
        _ => rng.below(1_000) * rng.below(7_200),
    };
    // A new leader's clock may be behind.
    let behind = if rng.percent(3) { rng.below(5_000) } else { 0 };
    world.timestamp = LogTime(now + later - behind);
    later
}

fn command(world: &mut Driver, rng: &mut TestRng) -> Submission {
    match rng.below(100) {
        0..17 => arrivals::enqueue(world, rng),
        17..32 => arrivals::customer(world, rng),
        32 => operations_commands::operations(world, rng),
        33..37 => arrivals::streams(world, rng),
        37..68 => work(world, rng),
        68..81 => presence(world, rng),
        81..86 => administration::site(world, rng),
        86 => administration::drill_command(world, rng),
        87..93 => administration::config(world, rng),
        93 => supervisor_command(world, rng),
        94 if rng.percent(50) => supervisor_command(world, rng),
        94 => identities::credential_command(world, rng),
        95..98 => leader(world, rng),
        _ => match rng.maybe(&world.past_submissions) {
            Some(again) => again.clone(),
            None => by("node-1", ClusterCommand::Tick),
        },
    }
}

/// Randomly varies a submission: occasionally replaces its principal, or adds an audit reason and a
/// request id that may duplicate an earlier one.
fn perturb(submission: &mut Submission, world: &Driver, rng: &mut TestRng) {
    if rng.percent(3) {
        submission.principal = random_principal(rng);
    }
    let administrative = acd::roles::is_administration(&submission.command);
    if rng.percent(if administrative { 30 } else { 2 }) {
        let now = world.model.now.0;
        let issued_at = match rng.below(10) {
            0 => now.saturating_sub(rng.below(1_200_000)),
            1 => now + rng.below(1_200_000),
            _ => now,
        };
        let id = RequestId(u128::from(rng.below(40)));
        let elevation = rng.percent(25).then(|| operations_commands::random_elevation(world, rng));
        submission.request = Some(Request { id, issued_at: LogTime(issued_at), elevation });
        submission.reason = rng.percent(50).then(|| label("drill"));
    }
}

fn random_principal(rng: &mut TestRng) -> acd::ids::PrincipalId {
    match rng.below(6) {
        0 => principal("mallory"),
        1 => principal(rng.name(&AGENTS)),
        2 => principal(&ingress_name(rng.name(&SITES))),
        3 => principal(GATEWAY),
        4 => principal(OPERATOR),
        _ => principal(&format!("node-{}", 1 + rng.below(5))),
    }
}

pub fn random_node(world: &Driver, rng: &mut TestRng) -> NodeId {
    let nodes: Vec<NodeId> = world.model.nodes.keys().copied().collect();
    match rng.maybe(&nodes) {
        Some(node) if rng.percent(96) => *node,
        _ => NodeId(rng.below(9)),
    }
}

/// Returns the principal of the node that acts as leader.
pub fn leader_principal(world: &Driver) -> String {
    let first = world.model.nodes.keys().next();
    format!("node-{}", first.map_or(1, |node| node.0))
}

/// Returns the id of a random contact that satisfies `predicate` or, occasionally, of any live,
/// closed or unknown contact.
pub fn random_contact(
    world: &Driver,
    rng: &mut TestRng,
    predicate: impl Fn(&Contact) -> bool,
) -> ContactId {
    let fits: Vec<&Contact> = world.model.contacts.values().filter(|c| predicate(c)).collect();
    if rng.percent(93)
        && let Some(contact) = rng.maybe(&fits)
    {
        return contact.id.clone();
    }
    let live: Vec<&ContactId> = world.model.contacts.keys().collect();
    match (rng.below(3), rng.maybe(&live)) {
        (0, Some(id)) => (*id).clone(),
        _ => old_contact(world, rng),
    }
}

fn old_contact(world: &Driver, rng: &mut TestRng) -> ContactId {
    let newest = world.contact_count + 2;
    let back = if rng.percent(70) { rng.below(20) } else { rng.below(newest) };
    ContactId::new(&format!("c{}", newest.saturating_sub(back))).expect("a valid ID")
}

/// Randomly picks the sender of a command for `contact`: its ingress with a probability of 85 %,
/// otherwise a gateway.
pub fn random_sender(world: &Driver, rng: &mut TestRng, contact: &ContactId) -> String {
    let live = world.model.contacts.get(contact).map(|c| c.ingress.to_string());
    let closed = world.model.closed.iter().find(|c| c.id == *contact);
    let ingress = live.or(closed.map(|c| c.ingress.to_string()));
    match ingress {
        Some(ingress) if rng.percent(85) => ingress,
        _ => GATEWAY.to_owned(),
    }
}

// -- Agents ----------------------------------------------------------------------------------------

fn work(world: &mut Driver, rng: &mut TestRng) -> Submission {
    // After a transfer, the agent only sets whether the contact was resolved.
    let wrap_up = world.model.agents.values().find_map(|a| Some((a, a.transferred.first()?)));
    if let Some((agent, transferred)) = wrap_up
        && rng.percent(4)
    {
        let (contact, token) = (transferred.contact.clone(), transferred.token);
        let (disposition, resolved) = (None, Some(rng.percent(50)));
        let command = WorkCommand::Complete { contact, token, disposition, resolved };
        return by(agent.config.id.as_str(), command);
    }
    let mut contact = random_contact(world, rng, |c| c.with.is_some());
    let live = world.model.contacts.get(&contact);
    let stage = live.map(|c| c.stage);
    let closed = world.model.closed.iter().find(|c| c.id == contact);
    let with = live.and_then(|c| c.with.as_ref());
    let agent = with.map(|with| with.agent.clone()).or(closed.and_then(|c| c.agent.clone()));
    let token = with.map(|with| with.token).or(closed.and_then(|c| c.token));
    let mut token = token.unwrap_or(OfferToken(rng.below(200)));
    let recent = &world.tokens[world.tokens.len().saturating_sub(30)..];
    if rng.percent(6)
        && let Some((old, stale)) = rng.maybe(recent)
    {
        (contact, token) = (old.clone(), *stale);
    }
    let who =
        agent.clone().filter(|_| rng.percent(85)).map_or(GATEWAY.to_owned(), |a| a.to_string());
    // Usually pick a command that fits the stage.
    let kind = match stage {
        Some(Stage::Offered) if rng.percent(90) => *rng.of(&[0, 0, 0, 0, 1]),
        // An agent with a consultation may start a conference.
        Some(Stage::Connected | Stage::Held { .. })
            if rng.percent(50) && !live.is_none_or(|c| c.consults.is_empty()) =>
        {
            *rng.of(&[9, 9, 13])
        }
        Some(Stage::Connected) if rng.percent(90) => *rng.of(&[2, 4, 5, 5, 6, 6, 7, 8, 10, 11, 12]),
        Some(Stage::Held { .. }) if rng.percent(90) => *rng.of(&[3, 3, 5, 6, 7]),
        Some(Stage::WrapUp { .. }) if rng.percent(90) => *rng.of(&[4, 8, 8, 11, 12]),
        Some(Stage::Accepted) if rng.percent(30) => 7,
        _ => rng.below(14),
    };
    let command = match kind {
        0 => WorkCommand::Accept { contact, token },
        1 => WorkCommand::Decline { contact, token },
        2 => WorkCommand::Hold { contact, token },
        3 => WorkCommand::Retrieve { contact, token },
        4 => {
            let (disposition, resolved) = (label("card blocked"), rng.percent(50));
            WorkCommand::SetDisposition { contact, token, disposition, resolved }
        }
        5 => WorkCommand::Transfer { contact, token, to: target(rng) },
        6 => {
            let consult =
                if rng.percent(90) { new_contact(world) } else { old_contact(world, rng) };
            WorkCommand::Consult { contact, token, consult, to: target(rng) }
        }
        7 => WorkCommand::End { contact, token },
        9 | 13 => {
            let consultation = live.and_then(|c| rng.maybe(&c.consults).cloned());
            let consult = consultation.unwrap_or_else(|| old_contact(world, rng));
            match kind {
                9 => WorkCommand::Conference { contact, token, consult },
                _ => WorkCommand::EndConsult { contact, token, consult },
            }
        }
        10 if token.0.is_multiple_of(2) => {
            WorkCommand::Record { contact, token, on: rng.percent(70) }
        }
        10 => WorkCommand::Mute { contact, token, muted: rng.percent(70) },
        11 => {
            let text = rng.of(&["", "card blocked", "card blocked\ncall back at 15:00"]);
            WorkCommand::SetNotes { contact, token, notes: Notes::new(text).expect("a note") }
        }
        12 => {
            let callback =
                if rng.percent(90) { new_contact(world) } else { old_contact(world, rng) };
            let now = world.model.now.0;
            let at = LogTime(match rng.below(10) {
                0 => now.saturating_sub(1_000),
                1 => now + 401 * 86_400_000,
                _ => now + rng.below(30_000),
            });
            let number = rng.percent(50).then(|| configs::number(rng));
            WorkCommand::CallBackAt { contact, token, callback, at, number }
        }
        _ => WorkCommand::Complete {
            contact,
            token,
            disposition: rng.percent(30).then(|| label("solved")),
            resolved: rng.percent(30).then_some(true),
        },
    };
    let mut submission = by(&who, command);
    if rng.percent(25) {
        // Usually use the current session.
        let session = agent.and_then(|a| world.model.agents.get(&a)?.session.clone());
        let old = SessionEpoch(rng.below(100));
        let present = session.map_or(old, |s| SessionEpoch(s.epoch));
        submission.session = Some(if rng.percent(80) { present } else { old });
    }
    submission
}

fn target(rng: &mut TestRng) -> TransferTarget {
    if rng.percent(10) {
        return TransferTarget::Number(configs::number(rng));
    }
    if rng.percent(50) {
        TransferTarget::Queue(configs::queue(if rng.percent(97) {
            rng.name(&QUEUES)
        } else {
            "nowhere"
        }))
    } else {
        TransferTarget::Agent(configs::agent(if rng.percent(97) {
            rng.name(&AGENTS)
        } else {
            "nobody"
        }))
    }
}

pub fn new_contact(world: &mut Driver) -> ContactId {
    world.contact_count += 1;
    ContactId::new(&format!("c{}", world.contact_count)).expect("a valid ID")
}

fn presence(world: &mut Driver, rng: &mut TestRng) -> Submission {
    let name = rng.name(&AGENTS);
    let agent = configs::agent(name);
    let found = world.model.agents.get(&agent);
    let epoch = found.and_then(|a| a.session.as_ref()).map_or(rng.below(100), |s| s.epoch);
    let epoch =
        SessionEpoch(if rng.percent(95) { epoch } else { epoch.saturating_sub(rng.below(9)) });
    let who = if rng.percent(80) { name } else { GATEWAY };
    // Usually pick a command that returns the agent to work.
    let helps = rng.percent(65);
    let command = match found.map(|a| &a.presence) {
        Some(Presence::Offline | Presence::Unreachable { .. }) if helps => {
            AgentCommand::LogIn { agent, node: random_node(world, rng) }
        }
        Some(Presence::NotReady(_)) if helps => AgentCommand::Ready { agent, epoch },
        Some(Presence::Ready) if helps && found.is_some_and(|a| !a.closed_media.is_empty()) => {
            AgentCommand::OpenMedium { agent, epoch, medium: configs::medium(rng) }
        }
        _ if rng.percent(25) => return outbound_call(world, rng, who, agent, epoch),
        _ if rng.percent(12) => {
            if rng.percent(50) {
                let in_use = rng.percent(50);
                return by(GATEWAY, AgentCommand::PhoneInUse { agent, in_use });
            }
            let phone = rng.percent(60).then(|| configs::phone(rng));
            AgentCommand::UsePhone { agent, epoch, phone, alone: rng.percent(60) }
        }
        _ => match rng.below(12) {
            0 => AgentCommand::LogIn { agent, node: random_node(world, rng) },
            1 => AgentCommand::LogOut { agent, epoch },
            2 | 3 => AgentCommand::Ready { agent, epoch },
            4 => AgentCommand::NotReady { agent, epoch, reason: label("lunch") },
            5 => AgentCommand::OpenMedium { agent, epoch, medium: configs::medium(rng) },
            6 | 7 => {
                return by(&leader_principal(world), AgentCommand::SessionLost { agent, epoch });
            }
            8 | 9 => return by(OPERATOR, AgentCommand::SetReady { agent }),
            10 => {
                let reason = label("meeting");
                return by(OPERATOR, AgentCommand::SetNotReady { agent, reason });
            }
            _ => return by(OPERATOR, AgentCommand::ForceLogOut { agent }),
        },
    };
    by(who, command)
}

fn outbound_call(
    world: &mut Driver,
    rng: &mut TestRng,
    who: &str,
    agent: AgentId,
    epoch: SessionEpoch,
) -> Submission {
    let command = AgentCommand::Call {
        agent,
        epoch: rng.percent(70).then_some(epoch),
        contact: if rng.percent(95) { new_contact(world) } else { old_contact(world, rng) },
        queue: configs::queue(if rng.percent(97) { rng.name(&QUEUES) } else { "nowhere" }),
        number: configs::number(rng),
        attributes: Attributes::default(),
    };
    by(who, command)
}

/// Generates a random supervisor command that monitors, moves or removes a contact, or plays back
/// its recording.
fn supervisor_command(world: &Driver, rng: &mut TestRng) -> Submission {
    if rng.percent(15) {
        let contact = random_contact(world, rng, Contact::is_talking);
        let how = *rng.of(&[MonitorMode::Listen, MonitorMode::Whisper, MonitorMode::Barge]);
        let phone = configs::phone(rng);
        let reason = rng.percent(85).then(|| label("training"));
        let listen = by(OPERATOR, ContactCommand::Overhear { contact, phone, how });
        return Submission { reason, ..listen };
    }
    if rng.percent(10) {
        let contact = old_contact(world, rng);
        let recording = label(rng.name(&["kyiv:2026-11-23/1-*", "lviv:2-*", "elsewhere"]));
        let phone = configs::phone(rng);
        let play = by(LISTENER, ContactCommand::PlayRecording { contact, recording, phone });
        return Submission { reason: rng.percent(85).then(|| label("complaint")), ..play };
    }
    let contact = random_contact(world, rng, |c| !c.is_live());
    if rng.percent(70) {
        let to = configs::queue(if rng.percent(97) { rng.name(&QUEUES) } else { "nowhere" });
        return by(OPERATOR, ContactCommand::Move { contact, to });
    }
    by(OPERATOR, ContactCommand::Remove { contact })
}

/// Generates a disaster recovery command that leaves one node as the cluster's only member. The
/// node is usually an existing member and sometimes a new one.
fn recovery_command(world: &Driver, rng: &mut TestRng) -> Submission {
    let next = NodeId(world.model.last_node + 1_001);
    let node = match rng.below(20) {
        0..14 => random_node(world, rng),
        14..19 => next,
        _ => NodeId(world.model.last_node + 2),
    };
    let node_site = world.model.nodes.get(&node).map(|node| node.site.clone());
    let site = node_site.unwrap_or_else(|| configs::site(rng.name(&SITES)));
    let command = ClusterCommand::Recovered {
        epoch: if rng.percent(90) { 2 + rng.below(1_000_000) } else { 1 },
        node,
        site,
        address: Address::new("restored:7400").expect("a valid address"),
        incarnation: u128::from(rng.below(1_000)),
        new_authority: rng.percent(20),
    };
    let by_itself = format!("node-{}", node.0);
    by(if rng.percent(90) { &by_itself } else { OPERATOR }, command)
}

fn leader(world: &Driver, rng: &mut TestRng) -> Submission {
    let now = world.model.now.0;
    let command = match rng.below(10) {
        _ if !world.model.timetables.is_empty() && rng.percent(40) => {
            let calendar = configs::calendar(rng, LogTime(now));
            let of = world.model.calendars.get(&calendar.id).map_or(0, |entry| entry.revision);
            let stale = u64::from(rng.percent(10));
            let (open, covers_until) = (calendar.open, calendar.covers_until);
            match rng.percent(70) {
                true => ClusterCommand::ExtendCalendar {
                    calendar: calendar.id,
                    revision: Revision(of + stale),
                    open,
                    covers_until,
                },
                false => ClusterCommand::ExtendDays {
                    revision: Revision(world.model.settings_revision + stale),
                    day_starts: vec![LogTime(now), LogTime(now + 900_000)],
                },
            }
        }
        0..3 => ClusterCommand::Tick,
        3..6 => {
            let gap = Millis(rng.below(20_000));
            ClusterCommand::TermStarted { leader: random_node(world, rng), gap }
        }
        6 => ClusterCommand::SetTime { to: LogTime(now + rng.below(100_000) - rng.below(100)) },
        7 => ClusterCommand::AdvanceTo { to: LogTime(now + rng.below(1_000) - rng.below(10)) },
        8 => {
            let (about, own) = world.model.checkpoint.unwrap_or((0, 0));
            let count = if rng.percent(95) { rng.below(7) } else { 17 };
            let mut number = 0;
            let mut vote = |rng: &mut TestRng| acd::command::CheckpointVote {
                node: NodeId({
                    number += 1;
                    if rng.percent(85) { number } else { 1 + rng.below(9) }
                }),
                hash: if rng.percent(70) { own } else { u128::from(rng.below(2)) },
            };
            let mut votes: Vec<_> = (0..count).map(|_| vote(rng)).collect();
            if rng.percent(20) {
                // All votes agree with each other but not with this replica.
                votes.iter_mut().for_each(|vote| vote.hash = own.wrapping_add(1));
            }
            ClusterCommand::Checkpoint { about, votes }
        }
        9 if rng.percent(50) => {
            // Never raise successfully to a level that this binary does not support.
            let now = world.model.feature_level;
            let finishes = now < acd::limits::CLUSTER_VERSION_MAX && rng.percent(30);
            let to = if finishes { now + 1 } else { now + 2 + rng.below(9) as u32 };
            let command = ClusterCommand::RaiseVersion { to };
            return by(if rng.percent(80) { "olena" } else { "node-1" }, command);
        }
        9 if rng.percent(50) => {
            let site = configs::site(if rng.percent(90) { rng.name(&SITES) } else { "odesa" });
            let to = match rng.below(4) {
                0 => LeaderChoice::Node(random_node(world, rng)),
                1 => LeaderChoice::NotNode(random_node(world, rng)),
                2 => LeaderChoice::Site(site),
                _ => LeaderChoice::NotSite(site),
            };
            let rejection_reason = rng.percent(30).then(|| label("nobody else has caught up"));
            let command = ClusterCommand::TransferLeader { to, stays: rejection_reason };
            return by(if rng.percent(80) { OPERATOR } else { "node-1" }, command);
        }
        9 if rng.percent(50) => {
            let (node, with_authority) = (random_node(world, rng), rng.percent(50));
            let command = ClusterCommand::BackUp { node, with_authority };
            return by(if rng.percent(80) { "olena" } else { OPERATOR }, command);
        }
        9 if rng.percent(20) => {
            let customers = (0..rng.below(3)).map(|_| u128::from(rng.below(20) as u32)).collect();
            let recordings = vec![label(&format!("kyiv:2026-12-21/c{}-*", rng.below(3)))];
            let key = if rng.percent(90) { 7 } else { 8 };
            // The latest contact, which may still be live.
            let latest = format!("c{}", world.contact_count);
            let contacts = vec![ContactId::new(&latest).expect("a valid ID")];
            let command = ClusterCommand::Erase { key, customers, recordings, contacts };
            return by(if rng.percent(80) { "olena" } else { OPERATOR }, command);
        }
        9 if rng.percent(20) => return recovery_command(world, rng),
        _ => ClusterCommand::Init {
            cluster: label("again"),
            site: configs::site("kyiv"),
            admin: principal("mallory"),
            replay: true,
            rules: Some(9),
        },
    };
    by(&leader_principal(world), command)
}
