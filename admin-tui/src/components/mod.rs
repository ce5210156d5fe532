//! Terminal widgets that know nothing about the contact centre: canvas, theme, lists, charts and
//! text input.

pub(crate) mod canvas;
pub(crate) mod digits;
pub(crate) mod graph;
pub(crate) mod key;
pub(crate) mod layout;
pub(crate) mod list;
pub(crate) mod text_input;
pub(crate) mod theme;
pub(crate) mod wrap;
