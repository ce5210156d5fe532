//! The validated values that every other module is built from: ids, text, time, roles, limits,
//! feature levels and rejections.

pub mod channel;
pub mod customer_id;
pub mod ids;
pub mod level;
pub mod limits;
pub mod rejection;
pub(crate) mod roles;
pub mod rules;
pub mod text;
pub mod time;
