//! The audited actions on conversations and their customers.

use acd::features::conversations::{ConversationCommand as C, MessageContent};
use acd::ids::{AgentId, ContactId};
use acd::rejection::Rejection;
use acd::text::Label;
use hyper::Response;
use proto::stored::v1::any_command::Command as Group;
use schemars::JsonSchema;
use serde::Deserialize;

use super::parse_message;
use crate::cluster::administration::Idempotency;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, no_content};
use crate::routing::{Access, Header, Route};

/// An action on conversations, which are named by their threads' latest contacts.
#[derive(Deserialize, JsonSchema)]
#[serde(tag = "action", rename_all = "kebab-case", deny_unknown_fields)]
enum ConversationAction {
    /// Gives up to 200 conversations to an agent. Supervisors who name themselves take over.
    Assign { contacts: Vec<String>, agent: String },
    /// Closes up to 200 conversations.
    Close { contacts: Vec<String> },
    /// Closes a conversation, and blocks its author's messages through its sender.
    Block {
        contact: String,
        /// Blocks an e-mail's `From` address for all authors, such as all users of a web form.
        #[serde(default)]
        whole_sender: bool,
    },
    /// Ends the block that was made with a contact.
    Unblock { contact: String },
    /// Adds an internal note to a live conversation.
    Whisper { contact: String, text: String },
    /// Names the customer of the calling agent's contact.
    Name { contact: String, name: String },
    /// Makes an e-mail address the customer of the calling agent's e-mail.
    ChangeCustomer { contact: String, email: String },
    /// Links the customer of the calling agent's contact to another number, address or id.
    Link { contact: String, customer: String },
    /// Removes the link that was made during a contact.
    Unlink { contact: String },
}

impl ConversationAction {
    fn to_command(&self) -> Result<C, Rejection> {
        let id = |contact: &String| ContactId::new(contact);
        let ids = |contacts: &[String]| contacts.iter().map(id).collect::<Result<_, _>>();
        let label = |text: &str| Label::new(text.trim()).map(Some);
        Ok(match self {
            Self::Assign { contacts, agent } => {
                C::Assign { contacts: ids(contacts)?, agent: AgentId::new(agent)? }
            }
            Self::Close { contacts } => C::Close { contacts: ids(contacts)? },
            Self::Block { contact, whole_sender } => {
                C::Block { contact: id(contact)?, whole_sender: *whole_sender }
            }
            Self::Unblock { contact } => C::Unblock { contact: id(contact)? },
            Self::Whisper { contact, text } => {
                C::Whisper { contact: id(contact)?, content: Some(MessageContent::plain(text)?) }
            }
            Self::Name { contact, name } => {
                C::NameCustomer { contact: id(contact)?, name: label(name)? }
            }
            Self::ChangeCustomer { contact, email } => {
                C::ChangeCustomer { contact: id(contact)?, address: label(email)? }
            }
            Self::Link { contact, customer } => {
                C::LinkCustomer { contact: id(contact)?, customer: label(customer)? }
            }
            Self::Unlink { contact } => C::UnlinkCustomer { contact: id(contact)? },
        })
    }
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::post("/v1/conversations/actions", Access::KeyOrSession, act)
            .calls("Inboxes/Submit")
            .with_header(Header::IDEMPOTENCY_KEY)
            .with_docs(
                "actOnConversations",
                "Assign, close or annotate conversations, or block or link a customer",
                "`name`, `change-customer` and `link` require the contact's agent, who can also \
                 `unlink`. The others require the supervisor role within its scope. Recorded in \
                 the audit log.",
            )
            .with_body::<ConversationAction>()
            .with_statuses(&[(204, "The action is committed.")]),
    ]
}

async fn act(
    context: RequestContext,
    idempotency: Idempotency,
    body: Body,
) -> Result<Response<Body>, Problem> {
    let command = parse_message::<ConversationAction>(body).await?.to_command()?;
    context
        .commit(&idempotency.admitting_agents(), None, Group::Conversation((&command).into()))
        .await?;
    Ok(no_content())
}
