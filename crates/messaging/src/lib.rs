//! Connects mailboxes and messengers to the cluster.
//!
//! Every gateway runs the same inboxes, and the holder of an inbox's lease reads its source and
//! delivers its replies. A message and the read position are committed together, so each message
//! is recorded once. Replies are delivered at least once.
//!
//! | module | purpose |
//! |---|---|
//! | `source` | the trait that a mailbox or messenger implements |
//! | `inboxes` | a gateway's inboxes, and access to their originals |
//! | `runner` | one inbox's lease and read loop |
//! | `sink`, `limits` | the commit of incoming messages, shortened to the cluster's limits |
//! | `rerouting` | the alarm for rules whose routing the cluster rejects |
//! | `outbox` | the delivery of replies |
//! | `undelivered` | the return of failed replies below feature level 6 |
//! | `health`, `metrics` | service health and Prometheus metrics |
//! | `telegram` | the Telegram Bot API as a source |

mod forwarded_files;
mod health;
mod inboxes;
mod limits;
mod metrics;
mod outbox;
mod rerouting;
mod runner;
mod sink;
mod source;
mod telegram;
mod undelivered;

pub use inboxes::{InboxCheck, Inboxes};
pub use proto::stored::v1::SetAsideReason;
pub use sink::InboxSink;
pub use source::{InboxError, InboxSource, IncomingMessage, MessageHandling, OutgoingReply};
pub use telegram::{TelegramBot, TelegramConfig, TelegramToml};
