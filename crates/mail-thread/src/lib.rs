//! The structure of a mail thread: each mail's parent, the side conversations, and the default
//! recipients of replies.
//!
//! The structure is derived from the thread's messages and never stored, so it also covers the
//! records of earlier releases. Nodes report it to the web app, and gateways compose mail by it.
//! The `mail` crate tests it together with parsing and composition.

mod ids;
mod positions;
mod thread;

pub use ids::{OwnMessageId, THREAD_KEY_BYTES, address_key, digest, message_name};
pub use positions::{is_mail, set_positions};
pub use thread::{MailKind, MailThread, ThreadMail};
