//! Sample commands for the codec tests.

use alloc::{boxed::Box, vec, vec::Vec};

use super::{
    ConversationCommand as C, ConversationRoute, InboxProgress, MessageContent, MessageOrigin,
    ReturnRoute,
};
use crate::asset::{Asset, AssetId};
use crate::channel::Channel;
use crate::command::Command;
use crate::config::Priority;
use crate::ids::{AgentId, ContactId, InboxId, OfferToken, QueueId, ThreadKey};
use crate::record::ContactFile;
use crate::text::{Attributes, Label};
use crate::time::LogTime;

pub(super) fn commands() -> Vec<Command> {
    let inbox = || InboxId::new("support").unwrap();
    let thread = || ThreadKey::new("5f2c").unwrap();
    let contact = || ContactId::new("support.c17").unwrap();
    let label = || Label::new("42").unwrap();
    let content = || MessageContent::plain("Добрий день").unwrap();
    let token = OfferToken(18);
    let (asset, about) = (Asset { id: AssetId([7; 32]), bytes: 9 }, Attributes::default());
    let file = ContactFile { contact: contact(), asset, about, is_voicemail: false };
    let route = ConversationRoute {
        queue: QueueId::new("mail").unwrap(),
        channel: Channel::Email,
        attributes: Attributes::default().with_appended("from", "a@example.com").unwrap(),
        acknowledgement: Some(content()),
        priority: Priority::new(3).unwrap(),
        requirements: Default::default(),
    };
    let back = ReturnRoute::new(route.queue.clone(), route.channel, route.attributes.clone());
    let origin = || Box::new(MessageOrigin::new(inbox(), thread(), back.clone(), 9));
    let mut commands = vec![
        C::ReportBounce { contact: contact(), seq: 2, failure: label(), origin: origin() },
        C::CustomerTyping { inbox: inbox(), thread: thread() },
        C::RenewPresence { inbox: inbox(), threads: vec![thread()] },
        C::ReportDisconnection { inbox: inbox(), threads: vec![thread()] },
        C::Leave { inbox: inbox(), thread: thread() },
        C::AgentTyping { contact: contact(), token },
        C::MarkRead { contact: contact(), token, seq: 3 },
        C::DeleteInbox { inbox: inbox() },
        C::Park { contact: contact(), token, until: LogTime(9), awaits_customer: true },
        C::Pick { contact: contact() },
        C::StartMail { id: label(), inbox: inbox(), queue: route.queue.clone(), to: label() },
        C::AddNote { contact: contact(), token, id: label(), content: content() },
        C::Assign { contacts: vec![contact()], agent: AgentId::new("anna").unwrap() },
        C::Close { contacts: vec![contact()] },
        C::Block { contact: contact(), whole_sender: false },
        C::Block { contact: contact(), whole_sender: true },
        C::OfferImport { inbox: inbox(), unread: 12 },
        C::DecideImport { inbox: inbox(), accept: true },
        C::Unblock { contact: contact() },
        C::UnlinkCustomer { contact: contact() },
        C::KeepDraftFile { contact: contact(), asset },
        C::RecordSentFiles { files: vec![file], erasure: 7, is_last: true },
    ];
    for full in [false, true] {
        commands.extend([
            C::Whisper { contact: contact(), content: full.then(content) },
            C::NameCustomer { contact: contact(), name: full.then(label) },
            C::ChangeCustomer { contact: contact(), address: full.then(label) },
            C::LinkCustomer { contact: contact(), customer: full.then(label) },
            C::Release {
                contact: contact(),
                origin: full.then(origin),
                content: full.then(content),
            },
            C::Lease { inbox: inbox(), holder: label(), cursor: full.then(label) },
            C::Receive {
                inbox: inbox(),
                thread: thread(),
                id: label(),
                content: content(),
                route: full.then(|| Box::new(route.clone())),
                progress: full.then(|| InboxProgress { holder: label(), cursor: label() }),
            },
            C::ReportDelivery {
                inbox: inbox(),
                contact: contact(),
                seq: 2,
                failure: full.then(label),
            },
            C::Send {
                contact: contact(),
                token,
                id: label(),
                content: content(),
                read: full.then_some(1),
            },
        ]);
    }
    commands.into_iter().map(Command::from).collect()
}
