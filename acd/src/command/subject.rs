//! The target objects of commands.

use core::fmt;

use crate::ids::{
    AgentId, AlarmId, CalendarId, ChoiceId, ContactId, PrincipalId, QueueId, SiteId, SkillId,
    WebhookId,
};

/// The object that a command targets. If the command refers to several objects, this is the one
/// that it changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject<'a> {
    /// The command targets this contact.
    Contact(&'a ContactId),
    /// The command targets this agent.
    Agent(&'a AgentId),
    /// The command targets this queue.
    Queue(&'a QueueId),
    /// The command targets this site.
    Site(&'a SiteId),
    /// The id of an object other than a contact, agent, queue or site.
    Other(&'a str),
    /// The contact centre as a whole, rather than a specific object.
    Centre,
}

/// Writes the id of the command's target, or nothing if it has none.
impl fmt::Display for Subject<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Contact(id) => id.as_str(),
            Self::Agent(id) => id.as_str(),
            Self::Queue(id) => id.as_str(),
            Self::Site(id) => id.as_str(),
            Self::Other(id) => id,
            Self::Centre => "",
        })
    }
}

macro_rules! subjects {
    ($($kind:ident($id:ident)),+; $($other:ident),+) => {
        $(impl<'a> From<&'a $id> for Subject<'a> {
            fn from(id: &'a $id) -> Self {
                Self::$kind(id)
            }
        })+
        $(impl<'a> From<&'a $other> for Subject<'a> {
            fn from(id: &'a $other) -> Self {
                Self::Other(id.as_str())
            }
        })+
    };
}
subjects!(
    Contact(ContactId), Agent(AgentId), Queue(QueueId), Site(SiteId);
    AlarmId, CalendarId, ChoiceId, PrincipalId, SkillId, WebhookId
);

impl<'a> From<Option<&'a SiteId>> for Subject<'a> {
    fn from(site: Option<&'a SiteId>) -> Self {
        site.map_or(Self::Centre, Self::Site)
    }
}
