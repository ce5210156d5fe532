//! Explains why a contact is waiting.

use std::collections::BTreeMap;

use acd::codec::{engagement_to_stored, past_offer_to_stored};
use acd::explain::{Explanation, Rule};
use acd::ids::{ContactId, PrincipalId};
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::explain_contact_response::{ExcludedAgent, Exclusion};
use tonic::Status;

use crate::api::reads::service::{ReadsService, Viewer, malformed, not_found_status};

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(crate) async fn explain(
        &self,
        caller: &PrincipalId,
        request: api::ExplainContactRequest,
    ) -> Result<api::ExplainContactResponse, Status> {
        let id = ContactId::new(&request.contact).map_err(malformed)?;
        // Only the matcher knows which rule excludes an agent, and a fork does not include it.
        let taken =
            self.read_state(Viewer::Caller(caller), request.linearizable, |centre, scope| {
                let explanation = centre.explain_within(scope, &id);
                let explanation =
                    explanation.ok_or_else(|| not_found_status("live contact", id.as_str()))?;
                Ok((explanation, centre.now()))
            });
        let (freshness, (mut explanation, entry)) = taken.await?;
        explanation.waited.0 += LogTime(freshness.now_ms).since(entry).0;
        Ok(explanation_to_wire(freshness, explanation))
    }
}

fn explanation_to_wire(
    freshness: api::Freshness,
    explanation: Explanation,
) -> api::ExplainContactResponse {
    let Explanation {
        contact,
        queue,
        stage,
        waited,
        place,
        step,
        next_review,
        with,
        past_offers,
        excluded,
        agents,
    } = explanation;
    let agents = agents.into_iter().map(|(agent, rule)| ExcludedAgent {
        agent: agent.as_str().to_owned(),
        rule: rule.code().to_owned(),
        about: rule_subject(&rule).to_owned(),
    });
    api::ExplainContactResponse {
        freshness: Some(freshness),
        contact: contact.as_str().to_owned(),
        queue: queue.as_str().to_owned(),
        stage: stage.to_owned(),
        waited_ms: waited.0,
        step: u32::from(step),
        effective_ms: place.effective,
        next_review_ms: next_review.map(|time| time.0),
        with: with.as_ref().map(engagement_to_stored),
        past_offers: past_offers.iter().map(past_offer_to_stored).collect(),
        excluded: exclusions_to_wire(excluded),
        agents: agents.collect(),
    }
}

/// Encodes the routing rules that keep agents from a waiting contact, each with the number of
/// agents that it is the first to exclude.
pub(in crate::api) fn exclusions_to_wire(excluded: BTreeMap<Rule, u32>) -> Vec<Exclusion> {
    let exclusion = |(rule, agents): (Rule, u32)| Exclusion {
        rule: rule.code().to_owned(),
        about: rule_subject(&rule).to_owned(),
        agents,
    };
    excluded.into_iter().map(exclusion).collect()
}

/// Returns the skill, agent or site that a routing rule refers to, or an empty string.
pub(in crate::api) fn rule_subject(rule: &Rule) -> &str {
    match rule {
        Rule::WaitsForAnother(agent) => agent.as_str(),
        Rule::SkillMissing(skill) => skill.as_str(),
        Rule::SiteUnreachable(site) => site.as_str(),
        _ => "",
    }
}
