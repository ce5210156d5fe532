//! Q.850 hang-up causes, which phones display.

/// Normal call clearing.
pub const NORMAL: u32 = 16;
/// User busy. Also used for a declined call, in both directions.
pub const BUSY: u32 = 17;
/// No answer. The phone shows a missed call.
pub const NO_ANSWER: u32 = 19;
/// Answered elsewhere. The phone does not show a missed call.
pub const ANSWERED_ELSEWHERE: u32 = 26;
