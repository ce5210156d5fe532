//! Lists the parts that are damaged, or that erasure or retention cannot reach.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use acd::limits::ERASED_RECORDINGS_MAX;
use acd::time::LogTime;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1::{
    ListRecordingProblemsRequest, ListRecordingProblemsResponse, RecordingProblem,
    RecordingProblemKind,
};
use storage::recordings::{PartEntry, PartGroup, PartName};
use tonic::Status;

use super::holder::Holder;
use super::holders::{Holders, call_all};
use super::rules::{PartRules, PartVerdict};
use super::validation::require;
use crate::errors;

/// One erasure can list a page of parts with their references.
const PARTS_PER_PAGE: usize = ERASED_RECORDINGS_MAX / 2;

struct ProblemFilter {
    before: Option<PartName>,
    names: BTreeSet<PartName>,
}

impl ProblemFilter {
    fn parse(request: &ListRecordingProblemsRequest) -> Result<Self, Status> {
        require(request.ids.len() <= PARTS_PER_PAGE, error_text!("recording-store-invalid-ids"))?;
        let parse = |id: &String| {
            PartName::parse(id)
                .ok_or_else(|| errors::invalid_argument(error_text!("recording-store-invalid-ids")))
        };
        Ok(Self {
            before: Some(&request.before).filter(|id| !id.is_empty()).map(parse).transpose()?,
            names: request.ids.iter().map(parse).collect::<Result<_, _>>()?,
        })
    }

    fn includes_hour(&self, hour: u64) -> bool {
        self.before.is_none_or(|before| hour <= before.hour())
            && (self.names.is_empty() || self.names.iter().any(|name| name.hour() == hour))
    }

    fn includes(&self, name: PartName) -> bool {
        self.before.is_none_or(|before| name < before)
            && (self.names.is_empty() || self.names.contains(&name))
    }
}

/// Returns the problem of a kept part in a migrated store, if it has one.
pub(super) fn problem_of(
    rules: &PartRules,
    part: &PartEntry,
    expiry: Option<LogTime>,
) -> Option<RecordingProblemKind> {
    if part.is_damaged {
        Some(RecordingProblemKind::Damaged)
    } else if !rules.has_customer(part) {
        Some(RecordingProblemKind::NoCustomer)
    } else {
        expiry.is_none().then_some(RecordingProblemKind::NoExpiry)
    }
}

impl<RT: AsyncRuntime> Holder<RT> {
    /// Returns this holder's newest problems: more than a page of them, or all.
    pub async fn list_problems(
        self: &Arc<Self>,
        request: ListRecordingProblemsRequest,
    ) -> Result<ListRecordingProblemsResponse, Status> {
        let filter = ProblemFilter::parse(&request)?;
        self.with_store(move |holder, store, rules| {
            let is_migrated = holder.is_migrated.load(Ordering::Relaxed);
            let problem = |name: PartName, kind: RecordingProblemKind| RecordingProblem {
                id: name.to_string(),
                node: holder.node.number(),
                started_ms: name.started_ms,
                kind: kind.into(),
                ..RecordingProblem::default()
            };
            let mut problems = Vec::<RecordingProblem>::new();
            let has_problem = |group: &PartGroup| {
                group.is_damaged || (is_migrated && rules.is_unattributed(group))
            };
            let hours = store.hours().into_iter().rev().filter(|hour| filter.includes_hour(*hour));
            let hours = hours.filter(|hour| store.groups(*hour).iter().any(has_problem));
            let parts = hours.flat_map(|hour| store.entries(hour).into_iter().rev());
            for part in parts.filter(|part| filter.includes(part.key.name())) {
                // Parts with the same start are not scanned in the order of their names.
                if problems
                    .get(PARTS_PER_PAGE)
                    .is_some_and(|it| it.started_ms > part.key.started_ms)
                {
                    break;
                }
                if (is_migrated || part.is_damaged)
                    && let PartVerdict::Keep { expiry } = rules.verdict(&part)
                    && let Some(kind) = problem_of(rules, &part, expiry)
                {
                    let has_reference = kind == RecordingProblemKind::NoCustomer;
                    let reference = has_reference.then(|| store.reference(&part.key)).flatten();
                    problems.push(RecordingProblem {
                        contact: Some(part.key.contact.to_string()),
                        queue: Some(part.queue.to_string()),
                        reference: reference.map(|reference| reference.as_str().to_owned()),
                        ..problem(part.key.name(), kind)
                    });
                }
            }
            let orphans = store.orphans().into_iter().rev().filter(|name| filter.includes(*name));
            let orphans = orphans.map(|name| problem(name, RecordingProblemKind::Damaged));
            problems.extend(orphans.take(PARTS_PER_PAGE + 1));
            let site = &holder.node.directory().own_identity().site;
            Ok(ListRecordingProblemsResponse {
                problems,
                next: String::new(),
                unreachable_sites: holder.incomplete_sites(store),
                migrating_sites: Vec::from_iter((!is_migrated).then(|| site.clone())),
            })
        })
        .await
    }
}

/// Returns a page of all holders' problems.
pub(super) async fn list_all<RT: AsyncRuntime>(
    holders: &Holders<RT>,
    request: ListRecordingProblemsRequest,
) -> Result<ListRecordingProblemsResponse, Status> {
    ProblemFilter::parse(&request)?;
    let (pages, unreachable_sites) =
        call_all(holders.nearest_first(), |link| link.list_problems(request.clone())).await;
    Ok(merge(pages, unreachable_sites))
}

fn merge(
    pages: Vec<ListRecordingProblemsResponse>,
    unreachable_sites: Vec<String>,
) -> ListRecordingProblemsResponse {
    let mut merged = ListRecordingProblemsResponse { unreachable_sites, ..Default::default() };
    let mut problems = Vec::new();
    for page in pages {
        problems.extend(page.problems);
        merged.unreachable_sites.extend(page.unreachable_sites);
        merged.migrating_sites.extend(page.migrating_sites);
    }
    for sites in [&mut merged.unreachable_sites, &mut merged.migrating_sites] {
        sites.sort_unstable();
        sites.dedup();
    }
    problems.sort_by_cached_key(|problem| (Reverse(PartName::parse(&problem.id)), problem.node));
    let mut parts = problems.chunk_by(|one, other| one.id == other.id);
    merged.problems = parts.by_ref().take(PARTS_PER_PAGE).flatten().cloned().collect();
    if let Some(last) = parts.next().and(merged.problems.last()) {
        merged.next.clone_from(&last.id);
    }
    merged
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_has_every_copy_of_the_newest_parts() {
        let id = |started_ms| PartName { started_ms, contact_hash: 1 }.to_string();
        let page = |node, newest: u64| {
            let problem = |at| RecordingProblem { id: id(at), node, ..Default::default() };
            let problems = (1..=newest).map(problem).collect();
            ListRecordingProblemsResponse { problems, ..Default::default() }
        };
        assert_eq!(merge(vec![page(1, 250), page(2, 250)], Vec::new()).next, "");
        let merged = merge(vec![page(1, 250), page(2, 251)], Vec::new());
        assert_eq!((merged.problems.len(), merged.next), (499, id(2)));
    }
}
