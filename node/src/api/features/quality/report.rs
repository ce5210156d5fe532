//! The quality report. Only sampled reviews count, because the other kinds are not random.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use acd::agent::Agent;
use acd::features::quality::{
    Review, ReviewKind, ReviewStatus, ScoreCard, corrected_answers, max_points,
};
use acd::time::Millis;
use proto::api::v1::{self as api, ReviewFilter};
use storage::StorageError;

use super::access::ReviewAccess;
use super::queries::{matches, matches_names, search_key};
use super::reader::ReviewReader;
use super::statistics::RunningMean;

/// Minimum number of colleagues in a team's mean, so that it does not reveal one colleague's scores.
const COLLEAGUES_MIN: usize = 3;

#[derive(Default)]
struct QualityTotals {
    overall: RunningMean,
    agents: BTreeMap<String, (api::AgentQuality, RunningMean)>,
    /// By card and item.
    items: BTreeMap<(String, String), ItemTotals>,
    /// By the week's start.
    weeks: BTreeMap<u64, RunningMean>,
}

#[derive(Default)]
struct ItemTotals {
    /// The card revision from which `position` and `name` come.
    revision: u64,
    position: usize,
    name: String,
    score: RunningMean,
}

pub(super) fn build(
    reader: &ReviewReader,
    access: &ReviewAccess<'_>,
    filter: &ReviewFilter,
) -> Result<api::GetQualityReportResponse, StorageError> {
    let own = access.roster().get(access.principal());
    let ReviewFilter { from_ms, to_ms, card, .. } = filter.clone();
    let team_filter = ReviewFilter { from_ms, to_ms, card, ..ReviewFilter::default() };
    let key = search_key(if own.is_some() { &team_filter } else { filter });

    let mut totals = QualityTotals::default();
    let (mut team, mut colleagues) = (RunningMean::default(), BTreeSet::new());
    let is_complete = reader.visit_reviews(key, filter.from_ms(), |review, card| {
        if review.kind() != ReviewKind::Sampled {
            return ControlFlow::Continue(());
        }
        if matches(filter, access, review) && access.can_read(review) {
            totals.add(review, card);
        }
        if let Some((own, score)) = own.zip(review.score)
            && matches(&team_filter, access, review)
            && is_of_team(access, own, review)
        {
            team.add(score.into());
            colleagues.insert(review.target().agent.clone());
        }
        ControlFlow::Continue(())
    })?;
    colleagues.remove(access.principal());
    if filter.contact.is_none() {
        totals.add_unsampled_agents(reader, access, filter);
    }
    let team = (colleagues.len() >= COLLEAGUES_MIN).then(|| team.summary());
    Ok(api::GetQualityReportResponse { team, incomplete: !is_complete, ..totals.into_response() })
}

/// Returns whether `review` is from one of `agent`'s teams or, without teams, queues.
fn is_of_team(access: &ReviewAccess<'_>, agent: &Agent, review: &Review) -> bool {
    let target = review.target();
    match agent.teams.is_empty() {
        true => agent.queues().iter().any(|served| served.queue.as_str() == target.queue),
        false => agent.teams.iter().any(|team| access.is_in_team(&target.agent, team.as_str())),
    }
}

/// Returns Monday 00:00 UTC of the week that contains `time_ms`. The Unix epoch was a Thursday.
fn week_start(time_ms: u64) -> u64 {
    time_ms.saturating_sub(time_ms.saturating_add(Millis::days(3).0) % Millis::days(7).0)
}

impl QualityTotals {
    fn add(&mut self, review: &Review, card: &ScoreCard) {
        let (row, agent) = self.agents.entry(review.target().agent.clone()).or_default();
        row.too_few_contacts |= review.short_sample;
        let Some(score) = review.score else {
            match review.status() {
                ReviewStatus::Pending => row.pending += 1,
                _ => row.skipped += 1,
            }
            return;
        };
        row.critical_failures += u32::from(review.critical_failure);
        row.disputed += u32::from(!review.disputes.is_empty());
        let week = self.weeks.entry(week_start(review.target().at_ms)).or_default();
        for mean in [agent, week, &mut self.overall] {
            mean.add(score.into());
        }
        for (position, (item, answer)) in
            card.items.iter().zip(corrected_answers(review)).enumerate()
        {
            let totals = self.items.entry((card.id.clone(), answer.item)).or_default();
            if totals.revision < card.revision {
                (totals.revision, totals.position) = (card.revision, position);
                totals.name.clone_from(&item.name);
            }
            if let Some(points) = answer.points {
                totals.score.add(f64::from(100 * points) / f64::from(max_points(item)));
            }
        }
    }

    /// Adds a row for each agent who serves a sampled queue but has no review.
    fn add_unsampled_agents(
        &mut self,
        reader: &ReviewReader,
        access: &ReviewAccess<'_>,
        filter: &ReviewFilter,
    ) {
        let sampled = reader.open.policies().filter(|policy| policy.per_agent > 0);
        let cards: BTreeMap<_, _> = sampled.map(|it| (it.queue.as_str(), it.card())).collect();
        for (&id, agent) in access.roster() {
            let is_reported = |queue: &str| {
                cards
                    .get(queue)
                    .is_some_and(|card| matches_names(filter, access, [id, queue, card]))
                    && access.can_read_all(queue, id)
            };
            if agent.queues().iter().any(|served| is_reported(served.queue.as_str())) {
                let row = api::AgentQuality { too_few_contacts: true, ..Default::default() };
                self.agents.entry(id.to_owned()).or_insert((row, RunningMean::default()));
            }
        }
    }

    fn into_response(self) -> api::GetQualityReportResponse {
        let mut items: Vec<_> = self.items.into_iter().collect();
        items.sort_by_cached_key(|((card, _), totals)| (card.clone(), totals.position));
        let items = items.into_iter().map(|((card, item), ItemTotals { name, score, .. })| {
            api::ItemQuality { card, item, name, score: Some(score.summary()) }
        });
        let agents = self.agents.into_iter().map(|(agent, (row, score))| api::AgentQuality {
            agent,
            score: Some(score.summary()),
            ..row
        });
        let weeks = self
            .weeks
            .into_iter()
            .map(|(from_ms, score)| api::WeekQuality { from_ms, score: Some(score.summary()) });
        api::GetQualityReportResponse {
            overall: Some(self.overall.summary()),
            agents: agents.collect(),
            items: items.collect(),
            weeks: weeks.collect(),
            ..Default::default()
        }
    }
}
