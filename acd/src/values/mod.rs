//! The validated values that every other module is built from: ids, text, time, roles, limits,
//! feature levels and rejections.

pub mod asset;
pub mod call_quality;
pub mod channel;
pub mod customer_id;
pub(crate) mod elevation;
pub mod ids;
pub(crate) mod island;
pub mod level;
pub(crate) mod limits;
pub(crate) mod message_content;
pub(crate) mod node_role;
pub(crate) mod object_kind;
pub(crate) mod origin;
pub(crate) mod password_hash;
pub(crate) mod public_key;
pub mod rejection;
pub(crate) mod roles;
pub mod rules;
pub(crate) mod stored;
pub mod text;
pub mod time;
