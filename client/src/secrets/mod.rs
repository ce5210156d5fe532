//! API keys, session secrets and invitations.

pub(crate) mod api_key;
pub(crate) mod bearer;
pub(crate) mod invitation;
