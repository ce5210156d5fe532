//! The configuration of the whole centre.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::agent::Agent;
use crate::catalogue::{CalendarEntry, Skill};
use crate::config::{
    AgentConfig, Calendar, CodeEntry, CodeList, Object, QueueConfig, Settings, SiteConfig,
    WholeAgent, WholePrincipal, WholeSettings, WholeSkill,
};
use crate::features::object_kind::feature_object;
use crate::ids::{CalendarId, ChoiceId, Revision};
use crate::queue::Queue;
use crate::roles::Principal;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::table::{Entity, Fork, Slot};
use crate::timetable::Timetable;

/// An object in the contact centre's configuration, such as a site, queue or agent.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "ConfigObject")]
pub enum Configured {
    /// A site's configuration.
    Site(SiteConfig),
    /// A skill with its name.
    Skill(Skill),
    /// A calendar of opening hours.
    Calendar(Calendar),
    /// A queue's configuration.
    Queue(Arc<QueueConfig>),
    /// The roster entry of an agent.
    Agent(Arc<AgentConfig>),
    /// A principal with manually assigned roles.
    Principal(Principal),
    /// The settings of the centre.
    Settings(Settings),
}

/// An immutable snapshot of the configuration.
pub struct Configuration {
    version: u32,
    sites: Fork<Site>,
    skills: Fork<Skill>,
    calendars: Fork<CalendarEntry>,
    queues: Fork<Queue>,
    agents: Fork<Agent>,
    principals: Fork<Principal>,
    settings: (WholeSettings, Revision),
    timetables: BTreeMap<Option<CalendarId>, Timetable>,
    codes: BTreeMap<(CodeList, ChoiceId), CodeEntry>,
}

impl Centre {
    /// Takes an immutable snapshot of the contact centre's configuration. Call this between log
    /// entries, not while one is being applied.
    pub fn configuration(&self) -> Configuration {
        Configuration {
            version: self.feature_level,
            sites: self.sites.fork(),
            skills: self.skills.fork(),
            calendars: self.calendars.fork(),
            queues: self.queues.fork(),
            agents: self.agents.fork(),
            principals: self.principals.fork(),
            settings: (self.full_settings(), self.settings_revision),
            timetables: self.timetables.clone(),
            codes: self.codes.clone(),
        }
    }
}

impl Configuration {
    /// Returns the cluster's feature level.
    #[doc(alias = "feature_level")]
    pub fn version(&self) -> u32 {
        self.version
    }

    /// Iterates over all configuration objects with their revisions, grouped by kind in dependency
    /// order and sorted by id. IVR flows are not included, because clients of earlier releases cannot
    /// decode them: see [`Centre::flows`].
    ///
    /// The iterator copies the configuration of queues and agents and releases their runtime state,
    /// so a slow consumer does not pin copy-on-write pages that change with every command.
    #[doc(alias = "full_objects")]
    pub fn wholes(self) -> impl Iterator<Item = (Object, Revision)> + Send + 'static {
        let Self { sites, skills, calendars, queues, agents, principals, .. } = self;
        let Self { settings: (settings, revision), timetables, codes, .. } = self;
        let sites = map_eagerly(&sites, |s| (s.whole().into(), s.revision));
        let queues = map_eagerly(&queues, |q| (q.whole().into(), q.revision));
        // An agent's lists stay shared until the agent is yielded.
        let agents = map_eagerly(&agents, |a| {
            let Agent { config, phone, teams, options, revision, .. } = a;
            (config.clone(), phone.clone(), teams.clone(), options.clone(), *revision)
        });
        let agents = agents.into_iter().map(|(config, phone, teams, options, revision)| {
            let (config, phone) = (config.to_config(), phone.map(|phone| *phone));
            (WholeAgent { config, phone, teams, options }.into(), revision)
        });
        let skills = map_lazily(skills, |s| (s.whole().into(), s.revision));
        let calendars = map_lazily(calendars, move |c| (c.whole(&timetables).into(), c.revision));
        let principals = map_lazily(principals, |p| (p.whole().into(), p.revision));
        let codes = codes.into_values().map(|entry| (entry.whole().into(), entry.revision));
        sites
            .into_iter()
            .chain(skills)
            .chain(calendars)
            .chain(queues)
            .chain(agents)
            .chain(codes)
            .chain(principals)
            .chain([(settings.into(), revision)])
    }

    /// Iterates over the configured objects and their revisions like `Self::wholes`, but with only
    /// the fields of feature level 1 and without reason and disposition codes.
    pub fn objects(self) -> impl Iterator<Item = (Configured, Revision)> + Send + 'static {
        self.wholes().filter_map(|(object, revision)| {
            let object = match object {
                Object::Site(site) => Configured::Site(site.config),
                Object::Skill(skill) => {
                    let WholeSkill { id, name, options } = *skill;
                    Configured::Skill(Skill { id, name, revision, options })
                }
                Object::Calendar(calendar) => Configured::Calendar(calendar.config),
                Object::Queue(queue) => Configured::Queue(Arc::new(queue.config)),
                Object::Agent(agent) => Configured::Agent(Arc::new(agent.config)),
                Object::Principal(principal) => {
                    let WholePrincipal { id, roles, site, scope, options } = *principal;
                    let scope = Some(scope).filter(|scope| !scope.is_everything()).map(Box::new);
                    Configured::Principal(Principal { id, roles, site, revision, scope, options })
                }
                Object::Settings(settings) => Configured::Settings(settings.config),
                Object::Choice(_) | feature_object!() => return None,
            };
            Some((object, revision))
        })
    }
}

fn by_id<T: Entity>(table: &Fork<T>) -> Vec<Slot<T>> {
    let mut slots: Vec<_> = table.slots().collect();
    slots.sort_by_key(|slot| table.get(*slot).key());
    slots
}

/// Applies `object` to each entity of a table snapshot in id order, and collects the results
/// immediately. Used for tables that change constantly, so that their copy-on-write pages are not
/// kept alive.
fn map_eagerly<T: Entity, O>(table: &Fork<T>, object: impl Fn(&T) -> O) -> Vec<O> {
    by_id(table).into_iter().map(|slot| object(table.get(slot))).collect()
}

/// Returns an iterator that applies `object` to each entity of a table snapshot in id order. It
/// keeps the snapshot alive, so it is used only for tables that rarely change.
fn map_lazily<T: Entity, O>(table: Fork<T>, object: impl Fn(&T) -> O) -> impl Iterator<Item = O> {
    by_id(&table).into_iter().map(move |slot| object(table.get(slot)))
}
