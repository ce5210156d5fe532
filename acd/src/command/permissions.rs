//! The roles that a command requires.

use super::{Command, ConfigCommand, OperationsCommand};
use crate::level;
use crate::roles::{Role, Roles};

/// Returns the roles that permit `command`; any one suffices. See
/// [`CommandMetadata::roles`](crate::command::CommandMetadata::roles).
#[doc(alias = "required_roles")]
pub fn needed(command: &Command) -> Roles {
    command.metadata().roles
}

/// Returns the roles that permit `command` at feature level `level`; any one suffices. Below level
/// 5, a wallboard's API key is not permitted to sign in. Below level 7, operators cannot move agents.
pub fn needed_at(command: &Command, level: u32) -> Roles {
    let needed = roles_at(command, needed(command), level);
    match command {
        Command::Duty(OperationsCommand::SignIn { .. }) if level < level::WALLBOARD_SIGN_IN => {
            Roles(needed.0 & !(1 << Role::Wallboard as u8))
        }
        _ => needed,
    }
}

/// Removes from `roles` the scoped roles that do not permit `command` at feature level `level` yet.
pub(crate) fn roles_at(command: &Command, roles: Roles, level: u32) -> Roles {
    match command {
        Command::Config(ConfigCommand::MoveAgent { .. } | ConfigCommand::EndMove { .. })
            if level < level::OPERATOR_MOVES =>
        {
            Roles(roles.0 & !(1 << Role::Operator as u8))
        }
        _ => roles,
    }
}

/// Returns whether `command` is administrative and therefore audited, whatever its outcome.
pub fn is_administration(command: &Command) -> bool {
    command.metadata().is_administration()
}
