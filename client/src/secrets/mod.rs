//! API keys, session secrets, invitations and SSH keys.

pub(crate) mod api_key;
pub(crate) mod bearer;
pub(crate) mod invitation;
pub(crate) mod ssh_key;
