//! The queues' quality policies.

use std::collections::BTreeMap;

use acd::features::quality::default_policy;
use hyper::Response;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::quality_command::{Command, DeletePolicy, PutPolicy};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{REASON, commit_deletion, wrap};
use crate::api::prompts::reason;
use crate::cluster::administration::Idempotency;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::Query;
use crate::protocol::responses::{Body, Done, ok};
use crate::routing::docs::{LIVE_STATUSES, OPTIONAL_PAGING, READER_ROLES};
use crate::routing::{Access, Change, Header, ResourceId, Route};
use crate::views::{self, Page, Time, format_time};

const EDITOR_ROLES: &str = "Requires the supervisor or admin role, and a queue within the \
                            caller's scope. Recorded in the audit log.";

/// How a queue's contacts are reviewed and transcribed.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct QualityPolicy {
    queue: String,
    /// When saving: the revision on which the edit is based, 0 for a new policy, or null to
    /// overwrite any revision.
    revision: Option<u64>,
    /// ID of the score card. Required for sampling, `csat_below` and phrase lists.
    card: Option<String>,
    /// Contacts sampled per agent and period, from 0 to 20.
    #[serde(default)]
    per_agent: u32,
    /// The sampling period, up to 31 days.
    #[serde(default = "default_period_ms")]
    period_ms: u64,
    /// Time in which an agent can dispute a score, up to 30 days. 0 disables disputes.
    #[serde(default = "default_dispute_window_ms")]
    dispute_window_ms: u64,
    /// A CSAT score below this value, from 1 to 100, opens a review.
    csat_below: Option<u32>,
    /// Percentage of recorded calls to transcribe.
    #[serde(default)]
    transcript_share: u32,
    /// The calls' language (ISO 639), or null to detect it.
    transcript_language: Option<String>,
    /// At most 16.
    #[serde(default)]
    phrase_lists: Vec<PhraseList>,
}

fn default_period_ms() -> u64 {
    default_policy().period_ms
}

fn default_dispute_window_ms() -> u64 {
    default_policy().dispute_window_ms
}

/// Phrases that select a transcribed call for review.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PhraseList {
    id: String,
    /// 1 to 50 phrases.
    phrases: Vec<String>,
    #[serde(default)]
    speaker: PhraseSpeaker,
    /// Whether the list matches if none of the phrases was said, instead of any.
    #[serde(default)]
    missing: bool,
}

/// The side of a call whose speech is searched.
#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(inline)]
enum PhraseSpeaker {
    #[default]
    Any,
    Customer,
    Agent,
}

impl From<stored::PhraseList> for PhraseList {
    fn from(list: stored::PhraseList) -> Self {
        let speaker = match list.speaker() {
            stored::PhraseSpeaker::Unspecified => PhraseSpeaker::Any,
            stored::PhraseSpeaker::Customer => PhraseSpeaker::Customer,
            stored::PhraseSpeaker::Agent => PhraseSpeaker::Agent,
        };
        Self { id: list.id, phrases: list.phrases, speaker, missing: list.missing }
    }
}

impl From<PhraseList> for stored::PhraseList {
    fn from(PhraseList { id, phrases, speaker, missing }: PhraseList) -> Self {
        let speaker = match speaker {
            PhraseSpeaker::Any => stored::PhraseSpeaker::Unspecified,
            PhraseSpeaker::Customer => stored::PhraseSpeaker::Customer,
            PhraseSpeaker::Agent => stored::PhraseSpeaker::Agent,
        };
        Self { id, phrases, speaker: speaker.into(), missing }
    }
}

impl From<stored::QualityPolicy> for QualityPolicy {
    fn from(policy: stored::QualityPolicy) -> Self {
        Self {
            queue: policy.queue,
            revision: Some(policy.revision),
            card: policy.card,
            per_agent: policy.per_agent,
            period_ms: policy.period_ms,
            dispute_window_ms: policy.dispute_window_ms,
            csat_below: policy.csat_below,
            transcript_share: policy.transcript_share,
            transcript_language: policy.transcript_language,
            phrase_lists: policy.phrase_lists.into_iter().map(Into::into).collect(),
        }
    }
}

impl From<QualityPolicy> for PutPolicy {
    fn from(policy: QualityPolicy) -> Self {
        let stored = stored::QualityPolicy {
            queue: policy.queue,
            revision: 0,
            card: policy.card,
            per_agent: policy.per_agent,
            period_ms: policy.period_ms,
            dispute_window_ms: policy.dispute_window_ms,
            csat_below: policy.csat_below,
            transcript_share: policy.transcript_share,
            transcript_language: policy.transcript_language,
            phrase_lists: policy.phrase_lists.into_iter().map(Into::into).collect(),
        };
        Self { policy: Some(stored), if_revision: policy.revision }
    }
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct QualityPolicies {
    /// Sorted by queue.
    policies: Vec<QualityPolicy>,
    /// The end of the current sampling period, for each queue that is sampled.
    next_sample_at: BTreeMap<String, Time>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/quality-policies", Access::KeyOrSession, list)
            .calls("Quality/GetConfig")
            .historical()
            .with_docs("listQualityPolicies", "List the queues' quality policies", READER_ROLES)
            .with_parameters(OPTIONAL_PAGING)
            .with_response::<Page<QualityPolicies>>(LIVE_STATUSES),
        Route::post("/v1/quality-policies", Access::KeyOrSession, save)
            .calls("Quality/Submit")
            .with_header(Header::IDEMPOTENCY_KEY)
            .with_docs("saveQualityPolicy", "Create or replace a queue's policy", EDITOR_ROLES)
            .with_parameters(&[REASON])
            .with_body::<QualityPolicy>()
            .with_response::<Done>(&[(200, "Success.")]),
        Route::delete("/v1/quality-policies/{queue}", Access::KeyOrSession, delete)
            .calls("Quality/Submit")
            .with_header(Header::IDEMPOTENCY_KEY)
            .with_docs("deleteQualityPolicy", "Delete a queue's policy", EDITOR_ROLES)
            .with_parameters(&[REASON])
            .with_statuses(&[(204, "Deleted. The queue's reviews remain.")]),
        // Browsers that have failed over to another site's gateway may send only `GET` and `POST`.
        Route::post("/seat/quality-policies/{queue}/delete", Access::User, delete)
            .calls("Quality/Submit")
            .with_parameters(&[REASON]),
    ]
}

async fn list(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let config = context.query(api::GetQualityConfigRequest { linearizable: true }).await?;
    let (policies, next) = query.paginate(config.policies, |policy| &policy.queue)?;
    let samples = config.next_sample_ms.into_iter();
    let body = QualityPolicies {
        policies: policies.into_iter().map(Into::into).collect(),
        next_sample_at: samples.filter_map(|(queue, ms)| Some((queue, format_time(ms)?))).collect(),
    };
    Ok(ok(&views::page(body, next, config.freshness.as_ref())))
}

async fn save(
    context: RequestContext,
    query: Query,
    Change(idempotency, policy): Change<QualityPolicy>,
) -> Result<Response<Body>, Problem> {
    let command = wrap(Command::PutPolicy(policy.into()));
    context.submit_change(&idempotency, reason(&query), command).await
}

async fn delete(
    context: RequestContext,
    ResourceId(queue): ResourceId,
    query: Query,
    idempotency: Idempotency,
) -> Result<Response<Body>, Problem> {
    let command = Command::DeletePolicy(DeletePolicy { queue });
    commit_deletion(&context, &query, &idempotency, command).await
}
