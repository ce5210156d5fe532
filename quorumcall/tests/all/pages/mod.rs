//! The pages of agents and supervisors in a real browser: Debian's `chromium-headless-shell`, which is Chromium without
//! windows.
//!
//! Tests look for what people see and hear there: headings, buttons, fields and texts, as the browser tells them to a screen
//! reader. `QUORUMCALL_SCREENSHOTS` names a folder for pictures of the pages. This makes those of the manual:
//!
//! ```text
//! QUORUMCALL_SCREENSHOTS=$PWD/docs/pictures cargo test -p quorumcall --test all the_demonstration_opens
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
