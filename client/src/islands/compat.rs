//! Deprecated names of released island types.

use super::decision::{ObservedCluster, ObservedNode};
use super::observations::PollHistory;

/// Former name of [`ObservedNode`].
#[deprecated(since = "0.1.5", note = "renamed to `ObservedNode`")]
pub type SeenNode = ObservedNode;

/// Former name of [`ObservedCluster`].
#[deprecated(since = "0.1.5", note = "renamed to `ObservedCluster`")]
pub type Seen = ObservedCluster;

/// Former name of [`PollHistory`].
#[deprecated(since = "0.1.5", note = "renamed to `PollHistory`")]
pub type Looks = PollHistory;
