//! Q.850 hang-up causes, which phones display.

/// The Q.850 hang-up cause for normal call clearing.
pub const NORMAL: u32 = 16;
/// The Q.850 hang-up cause for user busy. Also sent and received when a call is declined.
pub const BUSY: u32 = 17;
/// The Q.850 hang-up cause for no answer. The phone shows a missed call.
pub const NO_ANSWER: u32 = 19;
/// The Q.850 hang-up cause for a call answered elsewhere. The phone does not show a missed call.
pub const ANSWERED_ELSEWHERE: u32 = 26;
