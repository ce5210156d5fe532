//! Limits of score cards, quality policies and reviews.

use crate::time::Millis;

/// Maximum number of score cards.
pub const CARDS_MAX: usize = 64;
/// Maximum number of card revisions, including the replaced ones that open reviews use.
pub const CARD_REVISIONS_MAX: usize = 256;
/// Maximum encoded size of a score card or a policy.
pub const OBJECT_BYTES_MAX: usize = 16 * 1_024;
/// Maximum number of a card's items.
pub const ITEMS_MAX: usize = 50;
/// Maximum number of an item's choices: a scale from 0 to 10.
pub const CHOICES_MAX: usize = 11;
/// Maximum weight of an item.
pub const WEIGHT_MAX: u32 = 100;
/// Maximum points of a choice.
pub const POINTS_MAX: u32 = 100;

/// Maximum number of contacts sampled per agent and period.
pub const PER_AGENT_MAX: u32 = 20;
/// The shortest sampling period.
pub const PERIOD_MIN: Millis = Millis::seconds(1);
/// The longest sampling period.
pub const PERIOD_MAX: Millis = Millis::days(31);
/// The longest dispute window.
pub const DISPUTE_WINDOW_MAX: Millis = Millis::days(30);
/// Maximum number of a policy's phrase lists.
pub const PHRASE_LISTS_MAX: usize = 16;
/// Maximum number of phrases in a list.
pub const PHRASES_MAX: usize = 50;

/// Maximum number of open reviews. A typical one takes less than 1 KB.
pub const OPEN_REVIEWS_MAX: usize = 20_000;
/// The number of open reviews above which phrases and low CSAT scores open no more, so that they
/// cannot crowd out sampling.
pub const FLAGGING_REVIEWS_MAX: usize = OPEN_REVIEWS_MAX / 2;
/// Maximum number of an agent's pending reviews for phrases and low CSAT scores.
pub const FLAGGED_PER_AGENT_MAX: usize = 20;
/// Maximum number of reviews that one `Sample` command opens.
pub const SAMPLE_TARGETS_MAX: usize = 100;
/// Maximum number of a calibration's reviewers.
pub const EVALUATIONS_MAX: usize = 16;
/// Maximum number of an evaluation's comments.
pub const COMMENTS_MAX: usize = 50;
/// Maximum total length of an evaluation's comments.
pub const COMMENTS_BYTES_MAX: usize = 16_000;
/// How long a review waits for a reviewer, and a dispute for a decision after the dispute window.
pub const REVIEW_TIMEOUT: Millis = Millis::days(30);
/// Maximum number of overdue reviews that one log entry closes.
pub(super) const CLOSED_PER_ENTRY_MAX: usize = 100;
