//! PIN commands and their protobuf conversion.

use crate::codec::stored::stored_commands;
use crate::config::Phone;
use crate::ids::AgentId;
use crate::password::PasswordHash;
use crate::time::LogTime;

/// A command about an agent's PIN.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum PhonePinCommand {
    /// Sets or replaces a PIN, and lifts its lock. Sent by the agent or an admin.
    SetPin {
        /// Id of the agent.
        agent: AgentId,
        /// The PIN's hash. `None` in the audit log.
        hash: Option<PasswordHash>,
    },
    /// Removes a PIN. Sent by the agent or an admin.
    ClearPin {
        /// Id of the agent.
        agent: AgentId,
    },
    /// Records a PIN entry that a node has verified for a connector. Rejected while the PIN is
    /// locked, whether or not the entry is correct.
    RecordAttempt {
        /// Id of the agent.
        agent: AgentId,
        /// The phone at which the PIN was entered.
        phone: Phone,
        /// When the PIN that the node used was set, which fences the command against a change.
        set_at: LogTime,
        /// Whether the entry matched.
        is_correct: bool,
    },
}

stored_commands! {
    PhonePinCommand in phone_pin_command {
        SetPin { agent, hash }
        ClearPin { agent }
        RecordAttempt { agent, phone, is_correct; set_at as set_at_ms }
    }
}

#[cfg(test)]
pub(super) fn samples() -> alloc::vec::Vec<crate::command::Command> {
    let agent = || AgentId::new("anna").unwrap();
    let phone = Phone {
        name: crate::config::PhoneName::new("209").unwrap(),
        site: crate::ids::SiteId::new("kyiv").unwrap(),
    };
    let hash = PasswordHash::new("$argon2id$v=19$m=19456,t=2,p=1$AAAA$BBBB").ok();
    let commands = [
        PhonePinCommand::SetPin { agent: agent(), hash },
        PhonePinCommand::SetPin { agent: agent(), hash: None },
        PhonePinCommand::ClearPin { agent: agent() },
        PhonePinCommand::RecordAttempt {
            agent: agent(),
            phone,
            set_at: LogTime(5),
            is_correct: true,
        },
    ];
    commands.into_iter().map(Into::into).collect()
}
