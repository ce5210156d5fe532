//! Agents who stay ready, accept every offer, and answer every mail. They park each answered
//! question once, and race to pick half of the pending threads.

use acd::Centre;
use acd::agent::Presence;
use acd::channel::Medium;
use acd::command::{AgentCommand, Command, WorkCommand};
use acd::contact::{Contact, Stage};
use acd::features::conversations::{ConversationCommand, MessageContent};
use acd::ids::{AgentId, NodeId};
use acd::text::Label;
use acd::time::Millis;

use super::actor::Environment;
use super::setup::{GATEWAY, valid};

const PARKED_FOR: Millis = Millis::seconds(8);

pub(super) async fn run(environment: &Environment, id: AgentId) {
    let mut actor = environment.actor(id.as_str(), GATEWAY);
    let mut picker = environment.actor(&format!("{id} picking"), id.as_str());
    loop {
        let node = NodeId(actor.node);
        let Some(command) = actor.read(|centre| next_command(centre, &id, node)).await else {
            continue;
        };
        // The pause is a call's talk time, and lets new mail race with the end of its conversation.
        if matches!(command, Command::Work(WorkCommand::End { .. })) {
            actor.pause(1_000, 2_400).await;
        }
        if matches!(command, Command::Conversation(ConversationCommand::Pick { .. })) {
            picker.node = actor.node;
            picker.submit(command).await;
        } else {
            actor.submit(command).await;
        }
    }
}

fn next_command(centre: &Centre, id: &AgentId, node: NodeId) -> Option<Command> {
    let (agent, tables) = (centre.agent(id)?, centre.tables());
    let Some(session) = agent.live_session() else {
        return Some(AgentCommand::LogIn { agent: id.clone(), node }.into());
    };
    if agent.presence != Presence::Ready {
        return Some(AgentCommand::Ready { agent: id.clone(), epoch: session.epoch }.into());
    }
    if agent.closed_media.contains(Medium::Email) {
        let (agent, epoch) = (id.clone(), session.epoch);
        return Some(AgentCommand::OpenMedium { agent, epoch, medium: Medium::Email }.into());
    }
    let is_own = |it: &&Contact| it.engagements().any(|with| tables.agent(with.agent).id() == id);
    let work = tables.contacts().filter(is_own);
    // Offers come first, so that none times out.
    if let Some(next) = work.min_by_key(|contact| (contact.stage.is_live(), contact.seq)) {
        return handle(centre, next);
    }
    let wanted = centre.pending_threads().filter(|it| it.thread.as_str().ends_with(['0', '2']));
    let contact =
        wanted.map(|it| it.contact.clone()).filter(|it| centre.can_pick(agent, it)).min()?;
    Some(ConversationCommand::Pick { contact }.into())
}

fn handle(centre: &Centre, work: &Contact) -> Option<Command> {
    let (contact, token) = (work.id.clone(), work.stage.engagement()?.token);
    Some(match (work.stage, centre.conversation(&work.id)) {
        (Stage::Offered { .. }, _) => WorkCommand::Accept { contact, token }.into(),
        (Stage::Connected { .. }, Some(mail))
            if mail.customer_seq > mail.replied_seq
                || mail.parked_until.is_some() && mail.first_reply.is_none() =>
        {
            let id = valid(Label::new(&format!("after {}", mail.last_seq)));
            let (content, read) = (valid(MessageContent::plain("Thank you")), Some(mail.last_seq));
            ConversationCommand::Send { contact, token, id, content, read }.into()
        }
        (Stage::Connected { .. }, Some(mail))
            if mail.parked_until.is_none()
                && mail.failed_seq == 0
                && mail.thread.as_str().starts_with("customer") =>
        {
            let until = centre.now().plus(PARKED_FOR);
            ConversationCommand::Park { contact, token, until, awaits_customer: false }.into()
        }
        (Stage::Connected { .. }, _) => WorkCommand::End { contact, token }.into(),
        _ => return None,
    })
}
