//! Defaults and validation of score cards and quality policies.

use alloc::vec::Vec;

use prost::Message;

use super::{
    PhraseList, PhraseListId, PhraseSpeaker, QualityPolicy, ScoreCard, ScoreCardId, ScoreItem,
    ScoreItemId, limits,
};
use crate::apply::check_range;
use crate::codec::stored::unknown_enum_value;
use crate::config::agent::check_unique;
use crate::config::{in_range, limit};
use crate::ids::QueueId;
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::Millis;

/// Returns a policy that neither samples nor transcribes. The queue remains to be set.
pub fn default_policy() -> QualityPolicy {
    let week = Millis::days(7).0;
    QualityPolicy { period_ms: week, dispute_window_ms: week, ..QualityPolicy::default() }
}

/// Checks a score card.
///
/// # Errors
///
/// Returns the rejection for the first invalid field.
pub fn validate_card(card: &ScoreCard) -> Result<(), Rejection> {
    ScoreCardId::new(&card.id)?;
    Label::new(&card.name)?;
    limit("items in a score card", card.items.len(), limits::ITEMS_MAX)?;
    // Sizes exclude the revision, which is assigned after validation.
    let bytes = card.items.iter().map(Message::encoded_len).sum();
    limit("bytes in a score card", bytes, limits::OBJECT_BYTES_MAX)?;
    card.items.iter().try_for_each(validate_item)?;
    check_distinct("score card item", card.items.iter().map(|item| item.id.as_str()))?;
    let has_score = card.items.iter().any(|item| item.weight > 0 && !item.optional);
    require(has_score, "a score card needs an item that has a weight and is not optional")
}

fn validate_item(item: &ScoreItem) -> Result<(), Rejection> {
    ScoreItemId::new(&item.id)?;
    Label::new(&item.name)?;
    in_range("weight", item.weight, u32::from(!item.critical), limits::WEIGHT_MAX)?;
    let choices = &item.choices;
    limit("choices in an item", choices.len(), limits::CHOICES_MAX)?;
    for choice in choices {
        Label::new(&choice.name)?;
        in_range("points", choice.points, 0, limits::POINTS_MAX)?;
    }
    check_distinct("choice", choices.iter().map(|choice| choice.name.as_str()))?;
    let is_scale = choices.len() != 1
        && choices.first().is_none_or(|lowest| lowest.points == 0)
        && choices.is_sorted_by(|a, b| a.points < b.points);
    require(is_scale, "an item needs at least two choices, with points that ascend from 0")
}

/// Checks everything about a policy that does not depend on the state.
///
/// # Errors
///
/// Returns the rejection for the first invalid field.
pub fn validate_policy(policy: &QualityPolicy) -> Result<(), Rejection> {
    QueueId::new(&policy.queue)?;
    policy.card.as_deref().map(ScoreCardId::new).transpose()?;
    in_range("per_agent", policy.per_agent, 0, limits::PER_AGENT_MAX)?;
    check_range("period_ms", Millis(policy.period_ms), limits::PERIOD_MIN, limits::PERIOD_MAX)?;
    let window = Millis(policy.dispute_window_ms);
    check_range("dispute_window_ms", window, Millis(0), limits::DISPUTE_WINDOW_MAX)?;
    policy.csat_below.map(|score| in_range("csat_below", score, 1, 100)).transpose()?;
    in_range("transcript_share", policy.transcript_share, 0, 100)?;
    let is_language =
        |code: &str| (2..=3).contains(&code.len()) && code.bytes().all(|b| b.is_ascii_lowercase());
    require(
        policy.transcript_language.as_deref().is_none_or(is_language),
        "the transcript language must be an ISO 639 code, such as en or uk",
    )?;

    let lists = &policy.phrase_lists;
    limit("phrase lists in a policy", lists.len(), limits::PHRASE_LISTS_MAX)?;
    let bytes = lists.iter().map(Message::encoded_len).sum();
    limit("bytes of phrases in a policy", bytes, limits::OBJECT_BYTES_MAX)?;
    lists.iter().try_for_each(validate_phrase_list)?;
    check_distinct("phrase list", lists.iter().map(|list| list.id.as_str()))?;
    let opens_reviews = policy.per_agent > 0 || policy.csat_below.is_some() || !lists.is_empty();
    require(
        policy.card.is_some() || !opens_reviews,
        "a policy that opens reviews needs a score card",
    )
}

fn validate_phrase_list(list: &PhraseList) -> Result<(), Rejection> {
    PhraseListId::new(&list.id)?;
    PhraseSpeaker::try_from(list.speaker)
        .map_err(|_| unknown_enum_value("PhraseList.speaker", list.speaker))?;
    limit("phrases in a list", list.phrases.len(), limits::PHRASES_MAX)?;
    list.phrases.iter().try_for_each(|phrase| Label::new(phrase).map(drop))?;
    require(!list.phrases.is_empty(), "a phrase list needs at least one phrase")
}

pub(super) fn check_distinct<'a>(
    kind: &'static str,
    ids: impl Iterator<Item = &'a str>,
) -> Result<(), Rejection> {
    let mut ids: Vec<_> = ids.collect();
    ids.sort_unstable();
    check_unique(kind, ids.into_iter())
}

fn require(condition: bool, what: &'static str) -> Result<(), Rejection> {
    if condition { Ok(()) } else { Err(Rejection::InvalidConfig { what }) }
}
