//! Authentication and authorisation: admission, API keys, method permissions and scopes.

pub(crate) mod admission;
pub(crate) mod api_keys;
pub(crate) mod core_methods;
pub(crate) mod denial;
pub(crate) mod permissions;
pub(crate) mod visibility;
