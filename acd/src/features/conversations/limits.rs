//! Limits of inboxes and conversations.

use crate::time::Millis;
pub use crate::values::message_content::{ATTACHMENTS_MAX, METADATA_BYTES_MAX, TEXT_BYTES_MAX};

/// Maximum number of inboxes.
pub const INBOXES_MAX: usize = 64;
/// The number of recent messages per inbox whose retries are recognised. They take about 1 MB.
pub const RECEIPTS_MAX: usize = 10_000;
/// Maximum number of undelivered replies per inbox.
pub const OUTBOX_MAX: usize = 2_000;
/// Maximum size of the files attached to an inbox's undelivered replies, in MiB.
pub const OUTBOX_MIB_MAX: usize = 512;
/// The number of messages at which a chat accepts no more from its visitor. Other channels have no
/// such limit, because a rejected message would block its inbox.
pub const CHAT_MESSAGES_MAX: usize = 2_000;
/// Maximum number of chat replies that are e-mailed to one unverified address per UTC day.
pub const VISITOR_MAILS_PER_DAY_MAX: u8 = 10;
/// Maximum number of threads in one presence renewal.
pub const PRESENCE_BATCH_MAX: usize = 500;
/// The duration of the lease on an inbox.
pub const LEASE_DURATION: Millis = Millis::seconds(20);
/// The attended time after a renewal or message for which a chat visitor counts as present.
pub const PRESENCE_DURATION: Millis = Millis::seconds(60);
/// The duration of a typing indicator. Senders renew it every 5 s.
pub const TYPING_DURATION: Millis = Millis::seconds(7);
/// The longest attended time for which a chat waits for its unreachable agent to reconnect.
pub const CHAT_ORPHAN_AFTER: Millis = Millis::seconds(60);
/// The least attended time that an agent has to read a conversation that its customer has ended.
pub const UNREAD_GRACE_MIN: Millis = Millis::seconds(30);
/// The age at which a reply without a delivery result fails. Gateways give up an hour earlier.
pub const REPLY_EXPIRES_AFTER: Millis = Millis::hours(25);
/// The longest wait at a message's source that counts towards its contact's wait.
pub const SOURCE_WAIT_MAX: Millis = Millis::days(365);
/// The longest cool-down after an offer that an agent missed during other work.
pub const EXTRA_OFFER_COOL_DOWN_MAX: Millis = Millis::seconds(5);

/// Maximum number of pending threads. They do not count as contacts.
pub const PENDING_MAX: usize = 200_000;
/// The longest time for which a thread can be parked.
pub const PARKING_MAX: Millis = Millis::days(90);
/// Maximum number of closed threads that the state remembers. The oldest make room.
pub const CLOSED_THREADS_MAX: usize = 50_000;
/// How long the state keeps a closed thread or a screenshot, unless contacts expire sooner.
pub const RECENT_FOR: Millis = Millis::days(30);
/// The longest wait of an assigned or returning parked conversation for its owner.
pub const ASSIGNED_WAIT_MAX: Millis = Millis::hours(8);
/// Maximum number of conversations in one bulk command.
pub const BULK_MAX: usize = 200;
/// Maximum number of recipients of a reply.
pub const RECIPIENTS_MAX: usize = 20;
/// Maximum number of blocked senders.
pub const BLOCKED_MAX: usize = 50_000;
/// Maximum number of links between customer ids.
pub const LINKS_MAX: usize = 500_000;
/// Maximum number of links between the ids of one customer.
pub const CUSTOMER_LINKS_MAX: usize = 20;
/// Maximum size of a chat visitor's screenshot, in bytes.
pub const SCREENSHOT_BYTES_MAX: usize = 2 << 20;
/// Maximum number of screenshots in one chat.
pub const CHAT_SCREENSHOTS_MAX: usize = 10;
/// Maximum number of stored screenshots. The oldest make room.
pub const SCREENSHOTS_MAX: usize = 1_000;
/// Maximum number of uploaded files that a conversation keeps for replies. The oldest make room.
pub const DRAFT_FILES_MAX: usize = 50;
/// Maximum number of earlier replies' files that one command records.
pub const SENT_FILES_BATCH_MAX: usize = 20;
/// How long an inbox's last use of a fallback queue is reported.
pub const REROUTING_REPORTED_FOR: Millis = Millis::days(3);
