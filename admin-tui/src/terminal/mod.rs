//! Terminal output: raw mode, job control, and drawing only the cells that changed.

mod encoder;
mod frame_diff;
pub(crate) mod raw_terminal;
pub(crate) mod screen;
