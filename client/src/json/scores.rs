//! JSON types of the report on review scores. Fields may be added but never renamed.

use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;

/// A mean of percentages, with its margin of error.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, JsonSchema)]
pub struct MeanScore {
    /// Number of values.
    pub count: u32,
    /// From 0 to 100; null without values.
    pub mean: Option<f64>,
    /// Half the width of the 95% confidence interval; null with fewer than two values.
    pub margin: Option<f64>,
}

impl From<api::MeanScore> for MeanScore {
    fn from(api::MeanScore { count, mean, margin }: api::MeanScore) -> Self {
        Self { count, mean, margin }
    }
}

/// One agent's sampled reviews.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub struct AgentQuality {
    /// ID of the agent.
    pub agent: String,
    /// The scores after corrections.
    pub score: MeanScore,
    /// Reviews that await a reviewer.
    pub pending: u32,
    /// Reviews that were cancelled or expired.
    pub skipped: u32,
    /// Reviews in which a critical item has 0 points.
    pub critical_failures: u32,
    /// Reviews with a dispute.
    pub disputed: u32,
    /// Whether the agent had too few contacts to fill a period's sample.
    pub too_few_contacts: bool,
}

impl From<api::AgentQuality> for AgentQuality {
    fn from(row: api::AgentQuality) -> Self {
        Self {
            agent: row.agent,
            score: row.score.unwrap_or_default().into(),
            pending: row.pending,
            skipped: row.skipped,
            critical_failures: row.critical_failures,
            disputed: row.disputed,
            too_few_contacts: row.too_few_contacts,
        }
    }
}

/// The results of one item of a score card.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub struct ItemQuality {
    /// ID of the score card.
    pub card: String,
    /// ID of the item.
    pub item: String,
    /// The item's name in the latest revision used.
    pub name: String,
    /// Percentages of the item's maximum points, excluding "not applicable".
    pub score: MeanScore,
}

impl From<api::ItemQuality> for ItemQuality {
    fn from(api::ItemQuality { card, item, name, score }: api::ItemQuality) -> Self {
        Self { card, item, name, score: score.unwrap_or_default().into() }
    }
}
