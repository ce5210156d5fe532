//! Configuration queries.

use acd::Centre;
use acd::board::{Configuration, Configured};
use acd::codec::{
    agent_config_to_stored, calendar_to_stored, callback_rules_to_stored, card_rules_to_stored,
    choice_to_stored, number_plan_to_stored, phone_to_stored, provider_to_stored, put_to_stored,
    queue_config_to_stored, recording_rules_to_stored, retention_to_stored, roles_to_stored,
    scope_to_stored, settings_to_stored, site_config_to_stored, timetable_to_stored,
};
use acd::command::Put;
use acd::config::{CallbackRules, Retention, ScreenPopRules};
use acd::ids::Revision;
use futures::stream::{self, BoxStream};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::configured_object::{Object, Principal, Skill};
use proto::api::v1::get_rules_response::{
    AgentPhone, AgentTeams, Callbacks, Card, Numbers, PrincipalScope, Recording,
};
use tonic::Status;

use super::agents::teams;
use crate::api::reads::service::{ReadsService, Viewer};
use crate::errors;

impl<RT: AsyncRuntime> ReadsService<RT> {
    /// Streams the configuration, encoding one object at a time. A slow client only keeps an old
    /// copy of the configuration in memory.
    pub(crate) async fn configuration(
        &self,
        api::GetConfigurationRequest { whole, allow_stale }: api::GetConfigurationRequest,
    ) -> Result<BoxStream<'static, Result<api::ConfiguredObject, Status>>, Status> {
        let taken =
            self.read_state(Viewer::Unscoped, !allow_stale, |centre, _| Ok(centre.configuration()));
        let (freshness, configuration) = taken.await?;
        let objects = RT::spawn_blocking(move || objects_to_wire(configuration, whole)).await;
        let objects = objects.map_err(errors::internal)?;
        let first =
            api::ConfiguredObject { revision: 0, object: Some(Object::Freshness(freshness)) };
        Ok(Box::pin(stream::iter(std::iter::once(first).chain(objects).map(Ok))))
    }
}

/// Encodes the objects of a configuration. Each is sent as one complete object if
/// `complete_objects` is set and the feature level supports that form.
pub fn objects_to_wire(
    configuration: Configuration,
    complete_objects: bool,
) -> Box<dyn Iterator<Item = api::ConfiguredObject> + Send> {
    let rule_set = configuration.version();
    if !complete_objects || rule_set < Put::SINCE {
        return Box::new(configuration.objects().map(to_wire));
    }
    Box::new(configuration.wholes().map(move |(object, Revision(revision))| {
        let put = put_to_stored(&Put { rules: rule_set, object, expected: None });
        api::ConfiguredObject { revision, object: Some(Object::Whole(put)) }
    }))
}

fn to_wire((object, revision): (Configured, Revision)) -> api::ConfiguredObject {
    let object = match object {
        Configured::Site(config) => Object::Site(site_config_to_stored(&config)),
        Configured::Skill(skill) => Object::Skill(Skill {
            id: skill.id.as_str().to_owned(),
            name: skill.name.as_str().to_owned(),
        }),
        Configured::Calendar(config) => Object::Calendar(calendar_to_stored(&config)),
        Configured::Queue(config) => Object::Queue(queue_config_to_stored(&config)),
        Configured::Agent(config) => Object::Agent(agent_config_to_stored(&config)),
        Configured::Principal(principal) => Object::Principal(Principal {
            id: principal.id.as_str().to_owned(),
            roles: roles_to_stored(&principal.roles),
            site: principal.site.map(|site| site.as_str().to_owned()),
        }),
        Configured::Settings(settings) => Object::Settings(settings_to_stored(&settings)),
    };
    api::ConfiguredObject { revision: revision.0, object: Some(object) }
}

/// Returns the reason and disposition codes available to agents.
pub(crate) fn agent_codes(centre: &Centre) -> api::GetRulesResponse {
    let choices = centre.codes().map(choice_to_stored).collect();
    api::GetRulesResponse { version: centre.version(), choices, ..Default::default() }
}

/// Encodes the centre-wide configuration that does not belong to any individual object, as the
/// response to `GetRules`.
pub fn rules_to_wire(centre: &Centre) -> api::GetRulesResponse {
    let queues = centre.tables().queues();
    let callbacks = queues.filter(|queue| queue.callbacks != CallbackRules::default());
    api::GetRulesResponse {
        timetables: centre.timetables().map(timetable_to_stored).collect(),
        callbacks: callbacks
            .map(|queue| Callbacks {
                queue: queue.id().as_str().to_owned(),
                rules: Some(callback_rules_to_stored(&queue.callbacks)),
            })
            .collect(),
        recordings: centre
            .tables()
            .queues()
            .filter_map(|queue| {
                let rule_set = queue.recording.as_ref().map(recording_rules_to_stored)?;
                Some(Recording { queue: queue.id().as_str().to_owned(), rules: Some(rule_set) })
            })
            .collect(),
        phones: centre
            .tables()
            .agents()
            .filter_map(|agent| {
                let phone = agent.phone.as_deref().map(phone_to_stored)?;
                Some(AgentPhone { agent: agent.id().as_str().to_owned(), phone: Some(phone) })
            })
            .collect(),
        teams: centre
            .tables()
            .agents()
            .filter(|agent| !agent.teams.is_empty())
            .map(|agent| AgentTeams { agent: agent.id().as_str().to_owned(), teams: teams(agent) })
            .collect(),
        scopes: centre
            .principals()
            .filter_map(|principal| {
                let scope = Some(scope_to_stored(principal.scope.as_deref()?));
                Some(PrincipalScope { principal: principal.id.to_string(), scope })
            })
            .collect(),
        retention: Some(centre.retention())
            .filter(|keep| *keep != Retention::default())
            .map(|keep| retention_to_stored(&keep)),
        cards: centre
            .tables()
            .queues()
            .filter(|queue| queue.card != ScreenPopRules::default())
            .map(|queue| Card {
                queue: queue.id().as_str().to_owned(),
                rules: Some(card_rules_to_stored(&queue.card)),
            })
            .collect(),
        provider: centre.provider().map(provider_to_stored),
        customer_attributes: centre.customer_attributes().iter().map(ToString::to_string).collect(),
        numbers: centre
            .number_plans()
            .map(|(site, plan)| Numbers {
                site: site.map(ToString::to_string),
                plan: Some(number_plan_to_stored(plan)),
            })
            .collect(),
        allowed_prefixes: centre.allowed_prefixes().as_slice().to_vec(),
        is_recording_retention_suspended: centre.is_recording_retention_suspended(centre.now()),
        ..agent_codes(centre)
    }
}
