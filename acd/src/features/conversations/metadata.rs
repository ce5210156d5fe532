//! The roles, scopes and audit entries of conversation commands.

use super::ConversationCommand as C;
use crate::command::metadata::{
    centre_wide_metadata, node_only_metadata, scoped_admin_metadata, unaudited_metadata,
};
use crate::command::{CommandMetadata, ScopeHandling, Subject};
use crate::ids::ContactId;
use crate::level;
use crate::roles::{AGENT_ACTION_ROLES, CUSTOMER_ACTION_ROLES, Role};
use crate::scope::Scope;
use crate::state::centre::Centre;

const INBOXES_ONLY: &str = "this command must be sent to the Inboxes service";

fn supervisor_action<'a>(name: &'static str) -> CommandMetadata<'a> {
    scoped_admin_metadata(name, level::SHARED_INBOX, &[Role::Supervisor])
}

/// Describes an audited command whose handler checks that the contact is the sender's.
fn customer_action<'a>(
    name: &'static str,
    roles: &[Role],
    contact: &'a ContactId,
) -> CommandMetadata<'a> {
    let metadata = centre_wide_metadata(name, level::SHARED_INBOX, roles);
    CommandMetadata { limit: ScopeHandling::Own, ..metadata }
        .with_subject(Subject::Contact(contact))
}

pub(super) fn of(command: &C) -> CommandMetadata<'_> {
    let roles = if command.inbox().is_some() { CUSTOMER_ACTION_ROLES } else { AGENT_ACTION_ROLES };
    let since = match command {
        C::Park { .. } | C::Pick { .. } | C::StartMail { .. } | C::AddNote { .. } => {
            level::SHARED_INBOX
        }
        C::Send { content, .. } if content.has_envelope() => level::SHARED_INBOX,
        C::ReportBounce { .. } => level::RELIABLE_MESSAGES,
        C::OfferImport { .. } | C::DecideImport { .. } => level::RELIABLE_INTAKE,
        C::KeepDraftFile { .. } => level::CONTACT_FILES,
        C::ReportDisconnection { .. } => level::WAITING_MESSAGES,
        _ => level::CONVERSATIONS,
    };
    let metadata = unaudited_metadata(since, roles);
    match command {
        C::Receive { content, .. } if content.assets().next().is_some() => {
            metadata.via_dedicated_method("a screenshot must be sent to the Messages service")
        }
        C::Receive { .. } => CommandMetadata { is_arrival: true, ..metadata },
        C::Send { content, .. } if !content.attachments.is_empty() => metadata
            .via_dedicated_method("a reply with attachments must be sent to the Messages service"),
        C::ReportBounce { .. } => metadata.nodes_only("report a failed reply with ReportDelivery"),
        C::KeepDraftFile { .. } => metadata.nodes_only("upload a file with UploadAttachment"),
        C::RecordSentFiles { .. } => {
            node_only_metadata(level::CONTACT_FILES, "only the leader writes this")
        }
        C::DeleteInbox { inbox } => centre_wide_metadata("inbox delete", since, &[Role::Admin])
            .with_subject(Subject::Other(inbox.as_str())),
        C::Release { contact, .. } => {
            scoped_admin_metadata("message release", level::RELIABLE_MESSAGES, &[Role::Supervisor])
                .with_subject(Subject::Contact(contact))
                .via_dedicated_method(INBOXES_ONLY)
        }
        C::Whisper { contact, .. } => {
            supervisor_action("conversation whisper").with_subject(Subject::Contact(contact))
        }
        C::Assign { agent, .. } => {
            supervisor_action("conversation assign").with_subject(Subject::Agent(agent))
        }
        C::Close { .. } => supervisor_action("conversation close"),
        C::DecideImport { inbox, accept } => {
            let name = if *accept { "inbox import" } else { "inbox skip-import" };
            centre_wide_metadata(name, since, &[Role::Admin])
                .with_subject(Subject::Other(inbox.as_str()))
        }
        C::Block { contact, .. } => {
            supervisor_action("customer block").with_subject(Subject::Contact(contact))
        }
        C::Unblock { contact } => {
            supervisor_action("customer unblock").with_subject(Subject::Contact(contact))
        }
        C::NameCustomer { contact, .. } => {
            customer_action("customer name", &[Role::Agent], contact)
        }
        C::ChangeCustomer { contact, .. } => {
            let change =
                centre_wide_metadata("customer change", level::MAIL_DESCENT, &[Role::Agent]);
            CommandMetadata { limit: ScopeHandling::Own, ..change }
                .with_subject(Subject::Contact(contact))
        }
        C::LinkCustomer { contact, .. } => {
            customer_action("customer link", &[Role::Agent], contact)
                .via_dedicated_method(INBOXES_ONLY)
        }
        C::UnlinkCustomer { contact } => customer_action(
            "customer unlink",
            &[Role::Agent, Role::Supervisor, Role::Admin],
            contact,
        ),
        _ => metadata,
    }
}

pub(super) fn undo(command: &C) -> Option<C> {
    match command {
        C::LinkCustomer { contact, .. } => Some(C::UnlinkCustomer { contact: contact.clone() }),
        _ => None,
    }
}

/// Removes personal data, because the audit log outlives an erasure.
pub(super) fn redact(command: &mut C) {
    match command {
        C::Release { origin, content, .. } => (*origin, *content) = (None, None),
        C::Whisper { content, .. } => *content = None,
        C::NameCustomer { name: text, .. }
        | C::ChangeCustomer { address: text, .. }
        | C::LinkCustomer { customer: text, .. } => *text = None,
        _ => {}
    }
}

pub(super) fn is_in_scope(centre: &Centre, scope: &Scope, command: &C) -> bool {
    let covers = |contact| centre.covers_conversation(scope, contact);
    match command {
        C::Release { origin, .. } => {
            origin.as_ref().is_none_or(|it| scope.has_queue(&it.route.queue))
        }
        C::Whisper { contact, .. } | C::Block { contact, .. } | C::Unblock { contact } => {
            covers(contact)
        }
        C::Assign { contacts, agent } => {
            contacts.iter().all(covers) && centre.covers_subject(scope, Subject::Agent(agent))
        }
        C::Close { contacts } => contacts.iter().all(covers),
        _ => false,
    }
}
