//! A session's model, and the messages and effects of the pure core.

pub(crate) mod advice;
pub(crate) mod columns;
pub(crate) mod completion;
pub(crate) mod demo;
pub(crate) mod islands;
pub(crate) mod message;
pub(crate) mod model;
pub(crate) mod reason_field;
pub(crate) mod refresh;
mod tasks;
pub(crate) mod verdict;
