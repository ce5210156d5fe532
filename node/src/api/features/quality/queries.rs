//! Lists of reviews, and single reviews in full.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use acd::features::quality::{Review, ReviewAction, ReviewKind, ScoreCard, ScoreCardId};
use acd::ids::{AgentId, ContactId, QueueId, TeamId};
use acd::record::ReviewKey;
use i18n::error_text;
use proto::api::v1::{self as api, ReviewFilter};
use storage::StorageError;
use tonic::Status;

use super::access::ReviewAccess;
use super::reader::ReviewReader;
use crate::api::reads::service::parse_optional_id;
use crate::errors;

const PAGE_REVIEWS: usize = 100;
const PAGE_REVIEWS_MAX: u32 = 500;

pub(super) fn page_size(requested: u32) -> Result<usize, Status> {
    match requested {
        0 => Ok(PAGE_REVIEWS),
        1..=PAGE_REVIEWS_MAX => Ok(requested as usize),
        _ => Err(errors::invalid_argument(error_text!("read-page-size", max = PAGE_REVIEWS_MAX))),
    }
}

/// Checks the ids in a request's filter.
pub(super) fn parse_filter(filter: Option<ReviewFilter>) -> Result<ReviewFilter, Status> {
    let filter = filter.unwrap_or_default();
    let ReviewFilter { agent, team, queue, card, contact, .. } = filter.clone();
    parse_optional_id(agent, AgentId::new)?;
    parse_optional_id(team, TeamId::new)?;
    parse_optional_id(queue, QueueId::new)?;
    parse_optional_id(card, ScoreCardId::new)?;
    parse_optional_id(contact, ContactId::new)?;
    Ok(filter)
}

/// Returns the narrowest index key that covers `filter`.
pub(super) fn search_key(filter: &ReviewFilter) -> ReviewKey {
    let by_agent = || filter.agent.clone().map_or(ReviewKey::All, ReviewKey::Agent);
    filter.contact.clone().map_or_else(by_agent, ReviewKey::Contact)
}

/// Returns whether `filter` admits reviews of `agent` in `queue` with `card`.
pub(super) fn matches_names(
    filter: &ReviewFilter,
    access: &ReviewAccess<'_>,
    [agent, queue, card]: [&str; 3],
) -> bool {
    let conditions = [(&filter.agent, agent), (&filter.queue, queue), (&filter.card, card)];
    conditions.iter().all(|(wanted, actual)| wanted.as_deref().is_none_or(|it| it == *actual))
        && filter.team.as_deref().is_none_or(|team| access.is_in_team(agent, team))
}

pub(super) fn matches(filter: &ReviewFilter, access: &ReviewAccess<'_>, review: &Review) -> bool {
    let target = review.target();
    (filter.from_ms()..filter.to_ms.unwrap_or(u64::MAX)).contains(&target.at_ms)
        && filter.contact.as_ref().is_none_or(|contact| *contact == target.contact)
        && matches_names(filter, access, [&target.agent, &target.queue, &review.card])
}

pub(super) fn list(
    reader: &ReviewReader,
    access: &ReviewAccess<'_>,
    mut filter: ReviewFilter,
    request: &api::ListReviewsRequest,
    limit: usize,
) -> Result<api::ListReviewsResponse, StorageError> {
    if access.is_only_agent() {
        filter.agent.get_or_insert_with(|| access.principal().to_owned());
    }
    let is_listed = |review: &Review| {
        request.before.is_none_or(|before| review.id < before)
            && (request.statuses.is_empty() || request.statuses.contains(&review.status))
            && (request.kinds.is_empty() || request.kinds.contains(&review.kind))
            && matches(&filter, access, review)
            && access.can_read(review)
    };
    let (mut page, mut has_more) = (BTreeMap::new(), false);
    let mut visit = |review: &Review, _: &ScoreCard| {
        if is_listed(review) {
            page.insert(review.id, access.redacted(review));
            has_more |= page.len() > limit && page.pop_first().is_some();
        }
        // A review that closed before the page's oldest was opened has a lower id.
        let is_past_page = page.values().next().is_some_and(|it| review.closes_ms < it.opened_ms);
        if has_more && is_past_page { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    };
    let mut is_complete = true;
    if request.statuses.is_empty() || request.statuses().any(|status| !status.is_open()) {
        is_complete = reader.visit_reviews(search_key(&filter), filter.from_ms(), visit)?;
    } else {
        for (review, card) in reader.open.reviews() {
            // Open reviews are unordered, so none can be skipped.
            let _ = visit(review, card);
        }
    }
    Ok(api::ListReviewsResponse {
        freshness: None,
        next: page.keys().next().copied().filter(|_| has_more),
        reviews: page.into_values().rev().collect(),
        incomplete: !is_complete,
    })
}

/// Returns a review in full, or `None` if it does not exist or the caller cannot see it.
pub(super) fn details(
    reader: &ReviewReader,
    access: &ReviewAccess<'_>,
    id: u64,
) -> Result<Option<api::GetReviewResponse>, StorageError> {
    let found = reader.review(id)?.filter(|(review, _)| access.can_read(review));
    let Some((review, card)) = found else { return Ok(None) };
    let has_contact = reader.has_contact_of(&review)?;
    let has_comments = has_contact && !access.is_blind(&review) && !review.evaluations.is_empty();
    let visible = access.redacted(&review);
    Ok(Some(api::GetReviewResponse {
        freshness: None,
        comments: if has_comments { reader.comments(id)? } else { Vec::new() },
        contact_removed: !has_contact,
        reviewers: review.evaluations.iter().map(|it| it.reviewer.clone()).collect(),
        agreement: agreement(&visible, &card),
        can_score: access.can_take(ReviewAction::Score, &review),
        can_dispute: access.can_take(ReviewAction::Dispute, &review),
        can_resolve: access.can_take(ReviewAction::Resolve, &review),
        can_close: access.can_take(ReviewAction::Close, &review),
        review: Some(visible),
        card: Some(card),
    }))
}

/// Counts, for each item of a calibration, the reviewers who gave the most common answer.
fn agreement(review: &Review, card: &ScoreCard) -> Vec<api::ItemAgreement> {
    if review.kind() != ReviewKind::Calibration {
        return Vec::new();
    }
    let items = card.items.iter().enumerate().filter_map(|(position, item)| {
        let answers = || review.evaluations.iter().filter_map(|it| it.answers.get(position));
        let agreeing =
            answers().map(|own| answers().filter(|other| *other == own).count()).max()?;
        let (agreeing, total) = (agreeing as u32, answers().count() as u32);
        Some(api::ItemAgreement { item: item.id.clone(), agreeing, total })
    });
    items.collect()
}
