//! `quorumcall contact follow-up`: calls a customer or writes to them, as the user's own agent.

use acd::codec::encode_submission;
use acd::command::{AgentCommand, Command, Submission};
use acd::config::PhoneNumber;
use acd::customer_id::plain;
use acd::features::conversations::{ConversationCommand, InboxId, is_email_address};
use acd::ids::{AgentId, ContactId, PrincipalId, QueueId};
use acd::rejection::Rejection;
use acd::text::{Attributes, Label};
use clap::Args;
use i18n::{format_rejection, tr};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use crate::change::flow::request_id;
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::{parse_contact, parse_queue};
use crate::output::{Printable, print};
use crate::records::record::attributes;

/// Arguments of `quorumcall contact follow-up`.
#[derive(Debug, Args)]
pub struct ContactFollowUpArgs {
    /// Contact id.
    #[arg(value_name = "CONTACT", value_parser = parse_contact)]
    pub contact: ContactId,
    /// Queue for the call or e-mail. Default: the contact's queue.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
    pub queue: Option<QueueId>,
    /// Show the plan without making changes.
    #[arg(long)]
    pub dry_run: bool,
}

/// The action with which an agent follows up a closed contact.
#[derive(Debug, PartialEq, Eq)]
enum FollowUp {
    Call(PhoneNumber),
    Mail {
        inbox: InboxId,
        to: Label,
    },
    /// Continues a chat or a messenger's thread.
    Reopen,
}

impl FollowUp {
    fn of(record: &stored::ContactRecord) -> Option<Self> {
        let attributes = attributes(&record.attributes);
        let value = |name: &str| Some(attributes.iter().find(|it| it.name == name)?.value.as_str());
        match (&record.conversation, record.channel()) {
            (Some(conversation), stored::Channel::Email) => Some(Self::Mail {
                inbox: InboxId::new(&conversation.inbox).ok()?,
                to: Label::new(value("from").filter(|it| is_email_address(it))?).ok()?,
            }),
            (Some(_), _) => Some(Self::Reopen),
            (None, channel) => {
                let own = if channel == stored::Channel::Outgoing { "to" } else { "from" };
                let number = value("callback").or_else(|| value(own))?;
                PhoneNumber::new(&plain(number)).ok().map(Self::Call)
            }
        }
    }

    /// Returns the machine-readable name and the human-readable description.
    fn describe(&self) -> (&'static str, String) {
        match self {
            Self::Call(to) => ("call", tr!("contact-follow-up-call", number = to.as_str())),
            Self::Mail { to, .. } => ("mail", tr!("contact-follow-up-mail", address = to.as_str())),
            Self::Reopen => ("reopen", tr!("contact-follow-up-reopen").to_owned()),
        }
    }

    /// Builds the command of `agent`. `key` makes its retries idempotent.
    fn command(
        self,
        agent: &PrincipalId,
        contact: &ContactId,
        queue: &str,
        key: &str,
    ) -> Result<Command, Rejection> {
        let queue = QueueId::new(queue)?;
        Ok(match self {
            Self::Call(number) => Command::Agent(AgentCommand::Call {
                agent: AgentId::new(agent.as_str())?,
                epoch: None,
                contact: ContactId::new(key)?,
                queue,
                number,
                attributes: Attributes::default(),
            }),
            Self::Mail { inbox, to } => {
                ConversationCommand::StartMail { id: Label::new(key)?, inbox, queue, to }.into()
            }
            Self::Reopen => ConversationCommand::Pick { contact: contact.clone() }.into(),
        })
    }
}

#[derive(Debug, Serialize)]
struct FollowUpReport {
    contact: String,
    /// `call`, `mail` or `reopen`.
    action: &'static str,
    /// `false` for a dry run.
    done: bool,
    #[serde(skip)]
    description: String,
}

impl Printable for FollowUpReport {
    fn table(&self) -> String {
        match self.done {
            // The connector has yet to ring the user's phone.
            true if self.action == "call" => {
                format!("{}\n", tr!("contact-follow-up-requested", action = self.description))
            }
            true => format!("{}\n", tr!("contact-follow-up-done", action = self.description)),
            false => format!("{}\n", self.description),
        }
    }
}

pub(super) fn run(options: &Options, args: &ContactFollowUpArgs) -> Result<String, Failure> {
    let ContactFollowUpArgs { contact, queue, dry_run } = args;
    let failure = |code, why: String| {
        Failure::new(code, tr!("error-nothing-done"), why, tr!("contact-dismiss-none-remedy"))
    };
    let connection = ClusterConnection::open(options)?;
    let request = api::GetContactRequest { linearizable: true, contact: contact.to_string() };
    let records = connection.read(request)?.records;
    let found = records.first().and_then(|record| Some((FollowUp::of(record)?, record)));
    let Some((follow_up, record)) = found else {
        return Err(failure(ErrorCode::Precondition, tr!("contact-follow-up-impossible", contact)));
    };
    let (action, description) = follow_up.describe();
    if !dry_run {
        let request = connection
            .request(|client| async move { Ok::<_, Failure>(client.new_request().await) })?;
        let key = format!("follow-up-{:032x}", request_id(&request.id).0);
        let queue = queue.as_ref().map_or(record.queue.as_str(), QueueId::as_str);
        let agent = connection.principal().clone();
        let command = follow_up
            .command(&agent, contact, queue, &key)
            .map_err(|why| failure(ErrorCode::InvalidArgument, format_rejection(&why)))?;
        connection.request(|client| async move {
            match command {
                Command::Conversation(command) => client.submit_conversation(None, &command).await,
                command => {
                    client.submit(encode_submission(&Submission::new(agent, command)).into()).await
                }
            }
        })?;
    }
    let report =
        FollowUpReport { contact: contact.to_string(), action, done: !dry_run, description };
    print(&report, options.output)
}

#[cfg(test)]
mod tests {
    use prost::Message;

    use super::*;

    #[test]
    fn call_is_reported_as_requested() {
        let (action, description) = FollowUp::Call(PhoneNumber::new("100").unwrap()).describe();
        let text = FollowUpReport { contact: "c".into(), action, done: true, description }.table();
        assert!(text.starts_with("requested: call 100 from your phone"), "{text}");
    }

    #[test]
    fn action_follows_from_the_channel() {
        use stored::Channel::{Email, Message as Messenger, Outgoing, Voice};
        let call = |number| Some(FollowUp::Call(PhoneNumber::new(number).unwrap()));
        let (inbox, to) = (InboxId::new("help").unwrap(), Label::new("a@example.com").unwrap());
        let caller = ("from", "+380441234567");
        for (channel, has_conversation, items, expected) in [
            (Voice, false, &[caller][..], call("+380441234567")),
            (Voice, false, &[caller, ("callback", "+380671234567")], call("+380671234567")),
            (Voice, false, &[("from", "anonymous"), ("customer", "4711")], None),
            (Outgoing, false, &[caller, ("to", "+380501234567")], call("+380501234567")),
            // A voicemail.
            (Messenger, false, &[caller], call("+380441234567")),
            // A messenger's user id is not a phone number.
            (Messenger, true, &[("from", "123456789")], Some(FollowUp::Reopen)),
            (Email, true, &[("from", "a@example.com")], Some(FollowUp::Mail { inbox, to })),
        ] {
            let attribute = |(name, value): &(&str, &str)| stored::Attribute {
                name: (*name).to_owned(),
                value: (*value).to_owned(),
            };
            let items = items.iter().map(attribute).collect();
            let summary =
                stored::ConversationSummary { inbox: "help".into(), ..Default::default() };
            let record = stored::ContactRecord {
                channel: channel.into(),
                attributes: stored::Attributes { items }.encode_to_vec().into(),
                conversation: has_conversation.then_some(summary),
                ..Default::default()
            };
            assert_eq!(FollowUp::of(&record), expected, "{channel:?}");
        }
    }
}
