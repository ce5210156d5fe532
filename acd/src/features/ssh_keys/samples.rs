//! Sample commands for SSH keys.

use alloc::vec;
use alloc::vec::Vec;

use crate::codec::samples::values::{TIMESTAMP, label, principal, ssh_key};
use crate::command::IdentityCommand;

pub(super) fn commands() -> Vec<IdentityCommand> {
    let put = |expires| IdentityCommand::PutSshKey {
        principal: principal(),
        key: ssh_key(),
        name: label(),
        expires,
    };
    vec![put(Some(TIMESTAMP)), put(None), IdentityCommand::DeleteSshKey { key: ssh_key() }]
}
