//! Sample ingress and agent commands.

use alloc::{vec, vec::Vec};

use super::enqueue;
use super::values::{
    EPOCH, TIMESTAMP, TOKEN, agent, attributes, contact, label, notes, number, phone, principal,
    queue,
};
use crate::call_quality::CallQuality;
use crate::channel::{Channel, Medium};
use crate::command::{
    AgentCommand, BridgeFailure, Command, ContactCommand, Enqueue, HeldContact, ListenerPhone,
    MonitorMode, TransferTarget, WorkCommand,
};
use crate::config::{Priority, Requirements};
use crate::features::scripts::{ScriptId, ScriptText};
use crate::ids::{ContactId, NodeId, OfferToken};
use crate::text::{Attributes, DtmfDigits, Notes};

pub(super) fn contacts() -> Vec<ContactCommand> {
    use ContactCommand as C;
    let (contact, ingress, node) = (contact(), principal(), NodeId(5));
    let Command::Contact(full) = enqueue().command else {
        unreachable!("the sample must be an enqueue command")
    };
    let held = |token| HeldContact { contact: self::contact(), token };
    let overhear = |how| C::Overhear { contact: self::contact(), phone: phone(), how };
    let called = |outcome| C::ListenerCalled { contact: self::contact(), phone: phone(), outcome };
    vec![
        full,
        C::Enqueue(Enqueue {
            contact: contact.clone(),
            queue: queue(),
            channel: Channel::Voice,
            priority: Priority::default(),
            site: None,
            requirements: Requirements::from([]),
            preferred: None,
            preferred_wait: None,
            not_before: None,
            attributes: Attributes::default(),
            asked_for: None,
            can_ring_all: true,
        }),
        C::HangUp { contact: contact.clone() },
        C::Bridged { contact: contact.clone(), token: TOKEN },
        C::BridgeFailed { contact: contact.clone(), token: TOKEN },
        C::RequestCallback { contact: contact.clone(), not_before: Some(TIMESTAMP) },
        C::RequestCallback { contact: contact.clone(), not_before: None },
        C::SetRecording { contact: contact.clone(), reference: label() },
        C::RecordCsat { contact: contact.clone(), score: 100 },
        C::Attach { ingress: ingress.clone(), node },
        C::Detach { ingress, node },
        C::Reattach { contacts: vec![held(None), held(Some(TOKEN)), held(Some(OfferToken(0)))] },
        C::Move { contact: contact.clone(), to: queue() },
        C::Remove { contact: contact.clone() },
        C::Dismiss { queue: queue(), contacts: vec![contact.clone()] },
        C::BridgeFailedBecause {
            contact: contact.clone(),
            token: TOKEN,
            why: BridgeFailure::CustomerBusy,
        },
        C::WithdrawCallback { contact },
        overhear(MonitorMode::Listen),
        overhear(MonitorMode::Whisper),
        overhear(MonitorMode::Barge),
        C::PlayRecording { contact: self::contact(), recording: label(), phone: phone() },
        called(ListenerPhone::Rings),
        called(ListenerPhone::Busy),
        called(ListenerPhone::Unreachable),
        C::Interrupted { contact: self::contact() },
        C::PickUp { contact: self::contact(), token: TOKEN, agent: agent() },
        C::SetQueueOpen { queue: queue(), phone: phone(), open: true },
        C::Update {
            contact: self::contact(),
            priority: Some(Priority::default()),
            queue: Some(queue()),
            attributes: attributes(),
        },
        C::Update {
            contact: self::contact(),
            priority: None,
            queue: None,
            attributes: Attributes::default(),
        },
        C::Annotate {
            contact: self::contact(),
            notes: notes(),
            disposition: Some(label()),
            resolved: Some(false),
        },
        C::Discard { contact: self::contact() },
        C::RecordSurvey { contact: self::contact(), csat: Some(100), nps: Some(10) },
        C::OnTheLine { contact: self::contact(), number: number(), stays: true },
    ]
}

pub(super) fn work() -> Vec<WorkCommand> {
    use WorkCommand as W;
    let (contact, token) = (contact(), TOKEN);
    let consult = ContactId::new("second").unwrap();
    let call_back = |number| W::CallBackAt {
        contact: contact.clone(),
        token,
        callback: consult.clone(),
        at: TIMESTAMP,
        number,
    };
    vec![
        W::Accept { contact: contact.clone(), token },
        W::Decline { contact: contact.clone(), token },
        W::Hold { contact: contact.clone(), token },
        W::Retrieve { contact: contact.clone(), token },
        W::End { contact: contact.clone(), token },
        W::Complete { contact: contact.clone(), token, disposition: None, resolved: None },
        W::Complete {
            contact: contact.clone(),
            token,
            disposition: Some(label()),
            resolved: Some(false),
        },
        W::SetDisposition { contact: contact.clone(), token, disposition: label(), resolved: true },
        W::Transfer { contact: contact.clone(), token, to: TransferTarget::Queue(queue()) },
        W::Transfer { contact: contact.clone(), token, to: TransferTarget::Number(number()) },
        W::Consult {
            contact: contact.clone(),
            token,
            consult: consult.clone(),
            to: TransferTarget::Agent(agent()),
        },
        W::Conference { contact: contact.clone(), token, consult: consult.clone() },
        W::Mute { contact: contact.clone(), token, muted: true },
        W::Mute { contact: contact.clone(), token, muted: false },
        W::Record { contact: contact.clone(), token, on: true },
        W::Record { contact: contact.clone(), token, on: false },
        W::SetNotes { contact: contact.clone(), token, notes: notes() },
        W::SetNotes { contact: contact.clone(), token, notes: Notes::default() },
        call_back(None),
        call_back(Some(number())),
        W::EndConsult { contact: contact.clone(), token, consult: consult.clone() },
        W::AnswerScript {
            contact: contact.clone(),
            token,
            script: ScriptId::new("late").unwrap(),
            revision: crate::ids::Revision(3),
            answers: ["", "yes"].map(|value| ScriptText::new(value).unwrap()).into(),
        },
        W::ReportQuality {
            contact: contact.clone(),
            token,
            quality: CallQuality { connection: 7, packets: 1_500, lost: 3, jitter_ms: 4 },
        },
        W::SendDtmf {
            contact: contact.clone(),
            token,
            digits: DtmfDigits::new("1#").unwrap(),
            id: 7,
        },
    ]
}

pub(super) fn agents() -> Vec<AgentCommand> {
    use AgentCommand as A;
    let (agent, epoch) = (agent(), EPOCH);
    let mut samples = vec![
        A::LogIn { agent: agent.clone(), node: NodeId(u64::MAX) },
        A::LogOut { agent: agent.clone(), epoch },
        A::Ready { agent: agent.clone(), epoch },
        A::NotReady { agent: agent.clone(), epoch, reason: label() },
        A::SessionLost { agent: agent.clone(), epoch },
        A::SetReady { agent: agent.clone() },
        A::SetNotReady { agent: agent.clone(), reason: label() },
        A::ForceLogOut { agent: agent.clone() },
        A::UsePhone { agent: agent.clone(), epoch, phone: Some(phone()), alone: true },
        A::UsePhone { agent: agent.clone(), epoch, phone: None, alone: false },
        A::PhoneInUse { agent: agent.clone(), in_use: true },
        A::PhoneInUse { agent: agent.clone(), in_use: false },
    ];
    samples.extend([Some(epoch), None].map(|epoch| A::Call {
        agent: agent.clone(),
        epoch,
        contact: contact(),
        queue: queue(),
        number: number(),
        attributes: epoch.map_or_else(Attributes::default, |_| attributes()),
    }));
    let open = |medium| A::OpenMedium { agent: agent.clone(), epoch, medium };
    samples.extend(Medium::ALL.map(open));
    samples
}
