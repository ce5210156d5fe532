//! Converts a file to objects: validates entries and references, then sorts the objects in
//! dependency order.

use std::collections::BTreeSet;

use acd::config::{
    AgentConfig, Object, ObjectRef, Overflow, SitePolicy, WholeAgent, WholeChoice, WholePrincipal,
    WholeQueue, WholeSite,
};
use acd::ids::QueueId;
use acd::rejection::Rejection;
use acd::scope::Scope;
use acd::time::LogTime;
use i18n::tr;

use crate::reconcile::{self, ObjectKind};
use crate::{CentreFile, CentreFileError, Parsed, Text};

/// Validates everything that is independent of the current time.
pub(super) fn check_file(file: &CentreFile) -> Result<(), CentreFileError> {
    ValidatedObjects::of(file, &[], &[]).map(drop)
}

/// Returns a file's objects at `now`, in this order: sites, skills, calendars, queues, agents,
/// reason and disposition codes, the features' kinds, principals, settings. The
/// file may also refer to the `external` objects, and its access scopes to the `deleted` ones.
pub(super) fn objects(
    file: &CentreFile,
    now: LogTime,
    external: &[reconcile::Object],
    deleted: &[reconcile::Object],
) -> Result<Vec<Object>, CentreFileError> {
    let ValidatedObjects { sites, queues, agents, codes, features, principals } =
        ValidatedObjects::of(file, external, deleted)?;
    let mut out: Vec<Object> = sites.into_iter().map(Object::from).collect();
    out.extend(file.skills.iter().map(|skill| skill.to_whole().into()));
    for calendar in &file.calendars {
        out.push(calendar.to_object(now).map_err(refused("calendar", &calendar.id))?.into());
    }
    out.extend(queues_in_order(queues).into_iter().map(Object::from));
    out.extend(agents.into_iter().map(Object::from));
    out.extend(codes.into_iter().map(Object::from));
    out.extend(features);
    out.extend(principals.into_iter().map(Object::from));
    if let Some(settings) = &file.settings {
        out.push(settings.to_object(Some(now)).map_err(settings_rejected)?.into());
    }
    Ok(out)
}

/// The time-independent objects of a validated file.
struct ValidatedObjects {
    sites: Vec<WholeSite>,
    queues: Vec<WholeQueue>,
    agents: Vec<WholeAgent>,
    codes: Vec<WholeChoice>,
    /// The features' objects, in dependency order.
    features: Vec<Object>,
    principals: Vec<WholePrincipal>,
}

impl ValidatedObjects {
    fn of(
        file: &CentreFile,
        external: &[reconcile::Object],
        deleted: &[reconcile::Object],
    ) -> Result<Self, CentreFileError> {
        let mut defined = DefinedIds::of(file)?;
        defined.extend(external);
        let mut sites = Vec::with_capacity(file.sites.len());
        for site in &file.sites {
            sites.push(site.to_whole().map_err(refused("site", &site.id))?);
        }
        for calendar in &file.calendars {
            calendar.validate().map_err(refused("calendar", &calendar.id))?;
        }
        let mut queues = Vec::with_capacity(file.queues.len());
        for queue in &file.queues {
            let queue = queue.to_object().map_err(refused("queue", &queue.id))?;
            defined.check_queue(&queue)?;
            queues.push(queue);
        }
        let mut agents = Vec::with_capacity(file.agents.len());
        for agent in &file.agents {
            let agent = agent.to_object().map_err(refused("agent", &agent.id))?;
            defined.check_agent(&agent.config)?;
            if let Some(phone) = &agent.phone {
                let from = ("agent", agent.config.id.as_str());
                check_reference(from, "site", &defined.sites, phone.site.as_str())?;
            }
            agents.push(agent);
        }
        let codes = build_codes(file)?;
        for WholeChoice { config: choice, .. } in &codes {
            for queue in &choice.queues {
                check_reference(
                    ("disposition", choice.id.as_str()),
                    "queue",
                    &defined.queues,
                    queue.as_str(),
                )?;
            }
        }
        let features = defined.validate_features(file, external)?;
        let mut principals = Vec::with_capacity(file.principals.len());
        for principal in &file.principals {
            let principal = principal.to_object().map_err(refused("principal", &principal.id))?;
            defined.check_principal(&principal, deleted)?;
            principals.push(principal);
        }
        if let Some(settings) = &file.settings {
            let settings = settings.to_object(None).map_err(settings_rejected)?;
            for of in settings.provider.iter().flat_map(|provider| &provider.roles) {
                if let Some(scope) = &of.scope {
                    defined.check_scope(("group", of.group.as_str()), scope, deleted)?;
                }
            }
            for schedule in settings.options.drills.iter().flat_map(|drills| &drills.schedules) {
                let from = ("drill", schedule.name.as_str());
                for site in schedule.plan.scenario.sites() {
                    check_reference(from, "site", &defined.sites, site.as_str())?;
                }
                if let Some(call) = &schedule.plan.test_call {
                    check_reference(from, "queue", &defined.queues, call.queue.as_str())?;
                }
            }
        }
        Ok(Self { sites, queues, agents, codes, features, principals })
    }
}

/// Builds the reason and disposition codes, and checks that their DTMF keys do not conflict.
fn build_codes(file: &CentreFile) -> Result<Vec<WholeChoice>, CentreFileError> {
    let mut all: Vec<WholeChoice> = Vec::with_capacity(file.breaks.len() + file.dispositions.len());
    for entry in &file.breaks {
        all.push(entry.to_whole().map_err(refused("break", &entry.id))?);
    }
    for entry in &file.dispositions {
        all.push(entry.to_whole().map_err(refused("disposition", &entry.id))?);
    }
    for (at, WholeChoice { config: choice, .. }) in all.iter().enumerate() {
        if all[..at].iter().any(|other| choice.shares_key_with(&other.config)) {
            let entry = format!("{} {}", choice.list.word(), choice.id);
            let why = Rejection::InvalidConfig { what: tr!("config-duplicate-code-key") };
            return Err(CentreFileError::Invalid { entry, why });
        }
    }
    Ok(all)
}

/// Sorts queues in dependency order. References may be cyclic, so a queue with a forward reference
/// is first created without references and completed once all queues exist.
fn queues_in_order(queues: Vec<WholeQueue>) -> Vec<WholeQueue> {
    let mut created = BTreeSet::new();
    let mut out = Vec::with_capacity(queues.len());
    let mut incomplete = Vec::new();
    for queue in queues {
        let complete = referenced_queues(&queue).all(|queue| created.contains(queue));
        created.insert(queue.config.id.clone());
        if complete {
            out.push(queue);
        } else {
            out.push(without_queue_references(queue.clone()));
            incomplete.push(queue);
        }
    }
    out.extend(incomplete);
    out
}

/// Returns the queues that `queue` refers to.
pub(crate) fn referenced_queues(queue: &WholeQueue) -> impl Iterator<Item = &QueueId> {
    let config = &queue.config;
    let rules = [&config.overflow, &config.closed].into_iter().chain(&queue.treatment.empty);
    let overflows = rules.filter_map(|to| match to {
        Overflow::Queue(queue) => Some(queue),
        Overflow::Reject | Overflow::Callback => None,
    });
    config.steps.iter().flat_map(|step| &step.extra_queues).chain(overflows)
}

/// Removes a queue's references to other queues.
pub(crate) fn without_queue_references(mut queue: WholeQueue) -> WholeQueue {
    let config = &mut queue.config;
    for step in &mut config.steps {
        step.extra_queues.clear();
    }
    for to in [&mut config.overflow, &mut config.closed] {
        if matches!(to, Overflow::Queue(_)) {
            *to = Overflow::default();
        }
    }
    queue.treatment.empty.take_if(|to| matches!(to, Overflow::Queue(_)));
    queue
}

/// The ids defined in a file.
struct DefinedIds<'a> {
    sites: BTreeSet<&'a str>,
    skills: BTreeSet<&'a str>,
    calendars: BTreeSet<&'a str>,
    queues: BTreeSet<&'a str>,
    flows: BTreeSet<&'a str>,
}

impl<'a> DefinedIds<'a> {
    fn of(file: &'a CentreFile) -> Result<Self, CentreFileError> {
        collect_unique_ids("agent", file.agents.iter().map(|entry| &entry.id))?;
        collect_unique_ids("break", file.breaks.iter().map(|entry| &entry.id))?;
        collect_unique_ids("disposition", file.dispositions.iter().map(|entry| &entry.id))?;
        collect_unique_ids("principal", file.principals.iter().map(|entry| &entry.id))?;
        Ok(Self {
            sites: collect_unique_ids("site", file.sites.iter().map(|entry| &entry.id))?,
            skills: collect_unique_ids("skill", file.skills.iter().map(|entry| &entry.id))?,
            calendars: collect_unique_ids(
                "calendar",
                file.calendars.iter().map(|entry| &entry.id),
            )?,
            queues: collect_unique_ids("queue", file.queues.iter().map(|entry| &entry.id))?,
            flows: file.flows.iter().map(|entry| entry.id.0.as_str()).collect(),
        })
    }

    fn extend(&mut self, external: &'a [reconcile::Object]) {
        for reconcile::Object { kind, id } in external {
            let ids = match kind {
                ObjectKind::Site => &mut self.sites,
                ObjectKind::Skill => &mut self.skills,
                ObjectKind::Calendar => &mut self.calendars,
                ObjectKind::Queue => &mut self.queues,
                ObjectKind::Flow => &mut self.flows,
                _ => continue,
            };
            ids.insert(id);
        }
    }

    fn check_queue(&self, queue: &WholeQueue) -> Result<(), CentreFileError> {
        let config = &queue.config;
        let from = ("queue", config.id.as_str());
        for step in &config.steps {
            for site in &step.sites {
                check_reference(from, "site", &self.sites, site.as_str())?;
            }
            for requirement in step.skills.iter() {
                check_reference(from, "skill", &self.skills, requirement.skill.as_str())?;
            }
        }
        for queue in referenced_queues(queue) {
            check_reference(from, "queue", &self.queues, queue.as_str())?;
        }
        for to in queue.treatment.exits.iter().flat_map(|exits| exits.routes.values()) {
            match to.voicemail() {
                Some((queue, _)) => check_reference(from, "queue", &self.queues, queue.as_str())?,
                None => check_reference(from, "flow", &self.flows, to.as_str())?,
            }
        }
        if let SitePolicy::Shares(shares) = &config.site_policy {
            for (site, _) in shares {
                check_reference(from, "site", &self.sites, site.as_str())?;
            }
        }
        match &config.calendar {
            Some(calendar) => check_reference(from, "calendar", &self.calendars, calendar.as_str()),
            None => Ok(()),
        }
    }

    fn validate_features(
        &self,
        file: &CentreFile,
        external: &[reconcile::Object],
    ) -> Result<Vec<Object>, CentreFileError> {
        let (mut objects, mut names) = (Vec::new(), BTreeSet::new());
        for (kind, feature) in ObjectKind::FEATURES {
            let first = objects.len();
            for object in (feature.to_objects)(file)? {
                let name = reconcile::Object::of(&object);
                let entry = format!("{} {}", kind.keyword(), name.id);
                if !names.insert(name) {
                    return Err(CentreFileError::DuplicateId { entry });
                }
                for ObjectRef { keyword, id, .. } in object.feature_references() {
                    let to = reconcile::Object {
                        kind: ObjectKind::with_keyword(keyword),
                        id: id.into(),
                    };
                    if !(self.contains(&to) || names.contains(&to) || external.contains(&to)) {
                        return Err(CentreFileError::UnknownReference {
                            entry,
                            kind: keyword,
                            id: to.id,
                        });
                    }
                }
                let mut earlier = objects[first..].iter();
                if let Some(conflict) = earlier.find_map(|other| (feature.conflict)(&object, other))
                {
                    return Err(CentreFileError::InvalidFlow { entry, why: conflict.message });
                }
                objects.push(object);
            }
        }
        Ok(objects)
    }

    fn contains(&self, object: &reconcile::Object) -> bool {
        let ids = match object.kind {
            ObjectKind::Site => &self.sites,
            ObjectKind::Skill => &self.skills,
            ObjectKind::Calendar => &self.calendars,
            ObjectKind::Queue => &self.queues,
            _ => return false,
        };
        ids.contains(object.id.as_str())
    }

    fn check_agent(&self, config: &AgentConfig) -> Result<(), CentreFileError> {
        let from = ("agent", config.id.as_str());
        check_reference(from, "site", &self.sites, config.home_site.as_str())?;
        for assignment in &config.queues {
            check_reference(from, "queue", &self.queues, assignment.queue.as_str())?;
        }
        for (skill, _) in &config.skills {
            check_reference(from, "skill", &self.skills, skill.as_str())?;
        }
        Ok(())
    }

    fn check_principal(
        &self,
        principal: &WholePrincipal,
        deleted: &[reconcile::Object],
    ) -> Result<(), CentreFileError> {
        let from = ("principal", principal.id.as_str());
        if let Some(site) = &principal.site {
            check_reference(from, "site", &self.sites, site.as_str())?;
        }
        self.check_scope(from, &principal.scope, deleted)
    }

    fn check_scope(
        &self,
        from: (&str, &str),
        scope: &Scope,
        deleted: &[reconcile::Object],
    ) -> Result<(), CentreFileError> {
        for object in scope_references(scope).filter(|object| !deleted.contains(object)) {
            let defined = if object.kind == ObjectKind::Site { &self.sites } else { &self.queues };
            check_reference(from, object.kind.keyword(), defined, &object.id)?;
        }
        Ok(())
    }
}

/// Returns the sites and queues that an access scope names.
pub(crate) fn scope_references(scope: &Scope) -> impl Iterator<Item = reconcile::Object> {
    let sites = scope.sites.iter().map(|site| (ObjectKind::Site, site.as_str()));
    let queues = scope.queues.iter().map(|queue| (ObjectKind::Queue, queue.as_str()));
    sites.chain(queues).map(|(kind, id)| reconcile::Object { kind, id: id.into() })
}

/// Collects ids, rejecting duplicates.
fn collect_unique_ids<'a, T: Parsed + 'a>(
    kind: &str,
    ids: impl Iterator<Item = &'a Text<T>>,
) -> Result<BTreeSet<&'a str>, CentreFileError> {
    let mut found = BTreeSet::new();
    for id in ids.map(|id| id.0.text()) {
        if !found.insert(id) {
            return Err(CentreFileError::DuplicateId { entry: format!("{kind} {id}") });
        }
    }
    Ok(found)
}

fn check_reference(
    from: (&str, &str),
    kind: &'static str,
    defined: &BTreeSet<&str>,
    id: &str,
) -> Result<(), CentreFileError> {
    if defined.contains(id) {
        return Ok(());
    }
    let entry = format!("{} {}", from.0, from.1);
    Err(CentreFileError::UnknownReference { entry, kind, id: id.into() })
}

pub(crate) fn refused<T: Parsed>(
    kind: &str,
    id: &Text<T>,
) -> impl FnOnce(Rejection) -> CentreFileError {
    let entry = format!("{kind} {}", id.0.text());
    |why| CentreFileError::Invalid { entry, why }
}

fn settings_rejected(why: Rejection) -> CentreFileError {
    CentreFileError::Invalid { entry: "settings".into(), why }
}
