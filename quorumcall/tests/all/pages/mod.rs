//! Web app tests in a real browser: Debian's `chromium-headless-shell`.
//!
//! Tests locate headings, buttons, fields and text through the accessibility tree, as a screen
//! reader does. `QUORUMCALL_SCREENSHOTS` names a directory for screenshots. To regenerate those in
//! the manual:
//!
//! ```text
//! QUORUMCALL_SCREENSHOTS=$PWD/docs/pictures cargo test -p quorumcall --test all interactive_demo
//! ```

mod acts;
mod agent;
mod axe;
mod boards;
pub mod browser;
mod calls;
mod centre;
mod cities;
mod crm;
pub mod demo;
mod haste;
mod leads;
mod names;
mod odd_texts;
mod page;
pub mod provider;
mod screens;
mod slow_line;
mod telephones;
mod words;
