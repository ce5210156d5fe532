//! Checks answers against a score card, and computes scores.

use alloc::{format, vec::Vec};

use super::validation::check_distinct;
use super::{Review, ReviewAnswer, ScoreCard, ScoreItem};
use crate::apply::unknown_object;
use crate::codec::stored::malformed;
use crate::rejection::Rejection;

/// The fixed-point unit of an item's share of its points. Integers keep replicas identical.
const SHARE_UNIT: u64 = 1_000_000_000;

/// Returns the points of an item's best choice.
pub fn max_points(item: &ScoreItem) -> u32 {
    item.choices.last().map_or(1, |best| best.points)
}

/// Returns the answers of a review's first evaluation, with the points of upheld disputes.
pub fn corrected_answers(review: &Review) -> Vec<ReviewAnswer> {
    let mut answers = review.evaluations.first().map(|it| it.answers.clone()).unwrap_or_default();
    for answer in &mut answers {
        let dispute = review.disputes.iter().find(|dispute| dispute.item == answer.item);
        answer.points = dispute.and_then(|dispute| dispute.points).or(answer.points);
    }
    answers
}

pub(super) fn find_item<'a>(card: &'a ScoreCard, id: &str) -> Result<&'a ScoreItem, Rejection> {
    let item = card.items.iter().find(|item| item.id == id);
    item.ok_or_else(|| unknown_object("score card item", id))
}

/// Checks that `points`, or "not applicable" for `None`, is an answer that the item offers.
pub(super) fn check_points(item: &ScoreItem, points: Option<u32>) -> Result<(), Rejection> {
    let is_offered = match points {
        None => item.optional,
        Some(points) if item.choices.is_empty() => points <= 1,
        Some(points) => item.choices.iter().any(|choice| choice.points == points),
    };
    if is_offered { Ok(()) } else { Err(invalid_answer(&item.id)) }
}

fn invalid_answer(item: &str) -> Rejection {
    malformed(format!("item {item} must be answered with one of its choices"))
}

/// Checks that each item has exactly one valid answer, and returns the answers in the card's order.
pub(super) fn ordered_answers(
    card: &ScoreCard,
    answers: &[ReviewAnswer],
) -> Result<Vec<ReviewAnswer>, Rejection> {
    check_distinct("score card item", answers.iter().map(|answer| answer.item.as_str()))?;
    for answer in answers {
        check_points(find_item(card, &answer.item)?, answer.points)?;
    }
    let answer_to = |item: &ScoreItem| {
        let answer = answers.iter().find(|answer| answer.item == item.id);
        answer.cloned().ok_or_else(|| invalid_answer(&item.id))
    };
    card.items.iter().map(answer_to).collect()
}

/// Returns the percentage for `answers` in the card's order, and whether a critical item failed.
pub(super) fn score(card: &ScoreCard, answers: &[ReviewAnswer]) -> (u32, bool) {
    let (mut earned, mut possible) = (0, 0);
    for (item, answer) in card.items.iter().zip(answers) {
        let Some(points) = answer.points else { continue };
        if item.critical && points == 0 {
            return (0, true);
        }
        let weight = u64::from(item.weight) * SHARE_UNIT;
        // Rounding up here keeps an exact half from being rounded down below.
        earned += (weight * u64::from(points)).div_ceil(max_points(item).into());
        possible += weight;
    }
    ((earned * 100 + possible / 2).checked_div(possible).unwrap_or(0) as u32, false)
}
