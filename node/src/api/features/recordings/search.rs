//! Parses transcript searches, and merges the holders' pages.

use std::collections::BTreeMap;

use acd::ids::{AgentId, ContactId, QueueId, SiteId, TeamId};
use acd::rejection::Rejection;
use acd::scope::Scope;
use data_encoding::HEXLOWER;
use i18n::error_text;
use proto::api::v1::{SearchTranscriptsRequest, SearchTranscriptsResponse};
use proto::peer::v1::ScopedSearch;
use storage::recordings::{PartEntry, PartKey, Phrase, TranscriptQuery};
use tonic::Status;

use super::rules::PartRules;
use super::validation::{parse_part, require};
use crate::api::reads::service::malformed;
use crate::errors;

const TEXT_BYTES_MAX: usize = 200;
const WORDS_MAX: usize = 8;
const HITS_DEFAULT: u32 = 50;
const HITS_MAX: u32 = 200;

pub(super) fn scoped_search(search: SearchTranscriptsRequest, scope: &Scope) -> ScopedSearch {
    ScopedSearch {
        search: Some(search),
        teams: scope.teams.iter().map(ToString::to_string).collect(),
        queues: scope.queues.iter().map(ToString::to_string).collect(),
        sites: scope.sites.iter().map(ToString::to_string).collect(),
    }
}

pub(super) fn format_page(key: &PartKey) -> String {
    format!("{}-{}", key.started_ms, HEXLOWER.encode(key.contact.as_str().as_bytes()))
}

fn parse_page(page: &str) -> Option<PartKey> {
    let (started_ms, contact) = page.split_once('-')?;
    let contact = String::from_utf8(HEXLOWER.decode(contact.as_bytes()).ok()?).ok()?;
    Some(PartKey { started_ms: started_ms.parse().ok()?, contact: ContactId::new(&contact).ok()? })
}

fn parse_ids<T>(ids: &[String], parse: fn(&str) -> Result<T, Rejection>) -> Result<Vec<T>, Status> {
    ids.iter().map(|id| parse(id).map_err(malformed)).collect()
}

pub(super) struct ParsedSearch {
    pub query: TranscriptQuery,
    queue: Option<QueueId>,
    agent: Option<AgentId>,
    scope: Scope,
}

impl ParsedSearch {
    pub fn new(scoped: &ScopedSearch) -> Result<Self, Status> {
        let search = scoped.search.clone().unwrap_or_default();
        let phrase = (search.text.len() <= TEXT_BYTES_MAX).then(|| Phrase::new(&search.text));
        let Some(phrase) = phrase.flatten().filter(|it| it.word_count() <= WORDS_MAX) else {
            return Err(errors::invalid_argument(error_text!("recording-store-search-words")));
        };
        require(search.limit <= HITS_MAX, error_text!("recording-store-search-limit"))?;
        let before = parse_page(&search.page);
        require(
            before.is_some() || search.page.is_empty(),
            error_text!("recording-store-search-cursor"),
        )?;
        Ok(Self {
            query: TranscriptQuery {
                phrase,
                speaker: search.speaker(),
                period_ms: search.from_ms.unwrap_or(0)..search.until_ms.unwrap_or(u64::MAX),
                before,
                limit: if search.limit == 0 { HITS_DEFAULT } else { search.limit } as usize,
            },
            queue: search.queue.as_deref().map(QueueId::new).transpose().map_err(malformed)?,
            agent: search.agent.as_deref().map(AgentId::new).transpose().map_err(malformed)?,
            scope: Scope {
                teams: parse_ids(&scoped.teams, TeamId::new)?,
                queues: parse_ids(&scoped.queues, QueueId::new)?,
                sites: parse_ids(&scoped.sites, SiteId::new)?,
            },
        })
    }

    pub fn includes(&self, rules: &PartRules, part: &PartEntry) -> bool {
        self.queue.as_ref().is_none_or(|queue| *queue == part.queue)
            && (self.agent.is_none() || self.agent == part.agent)
            && rules.is_in_scope(&self.scope, part)
            && rules.is_kept(part)
    }

    /// Merges the holders' pages. The result ends where the shortest page does, so that the next
    /// page skips nothing.
    pub fn merge(
        &self,
        rules: &PartRules,
        pages: Vec<SearchTranscriptsResponse>,
        unreachable_sites: Vec<String>,
    ) -> Result<SearchTranscriptsResponse, Status> {
        let mut end = pages.iter().filter_map(|page| parse_page(&page.next_page)).max();
        let mut hits = BTreeMap::new();
        for hit in pages.into_iter().flat_map(|page| page.hits) {
            let part = parse_part(hit.part.as_ref())?;
            // This node may know of an erasure that a holder has not applied yet.
            if Some(&part.key) >= end.as_ref() && self.includes(rules, &part) {
                hits.insert(part.key, hit);
            }
        }
        if hits.len() > self.query.limit {
            end = hits.keys().nth_back(self.query.limit - 1).cloned();
        }
        Ok(SearchTranscriptsResponse {
            hits: hits.into_values().rev().take(self.query.limit).collect(),
            next_page: end.as_ref().map(format_page).unwrap_or_default(),
            unreachable_sites,
        })
    }
}
