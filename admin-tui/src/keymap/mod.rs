//! Key bindings. One table drives key handling, the footer and the help page.

pub(crate) mod actions;
pub(crate) mod bindings;
