//! Limits of channels.

/// Maximum number of channels. Written channels also count towards the limit on inboxes.
pub const CHANNELS_MAX: usize = 2_000;
/// Maximum number of origins that may embed a widget.
pub const ORIGINS_MAX: usize = 64;
/// Maximum size of a signature, greeting or acknowledgement.
pub const TEMPLATE_BYTES_MAX: usize = 4_000;
/// Maximum size of a password or token.
pub const SECRET_BYTES_MAX: usize = 1_024;
/// Maximum length of a dialled number, with any routing prefix of the carrier.
pub const NUMBER_DIGITS_MAX: usize = 32;
/// Maximum number of routing rules of a mailbox.
pub const MAIL_RULES_MAX: usize = 100;
/// Maximum encoded size of those rules, in bytes.
pub const MAIL_RULES_BYTES_MAX: usize = 32 << 10;
