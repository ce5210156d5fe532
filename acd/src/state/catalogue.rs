//! The small configured objects: skills, calendars, principals.

use alloc::collections::BTreeMap;

use crate::collections::digest::Digest;
use crate::config::{
    Calendar, CalendarOptions, SkillOptions, WholeCalendar, WholePrincipal, WholeSkill,
};
use crate::ids::{CalendarId, Revision, Seq, SkillId};
use crate::roles::Principal;
use crate::table::Entity;
use crate::text::Label;
use crate::time::LogTime;
use crate::timetable::{Timetable, rules_of};

/// A skill, such as a language, that agents can have and that routing can require for a contact.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Skill {
    /// The skill's id, by which agents and queues refer to it.
    pub id: SkillId,
    /// The skill's display name.
    pub name: Label,
    /// The skill's revision, incremented on each change to its configuration.
    pub revision: Revision,
    /// The skill's optional settings.
    pub options: SkillOptions,
}

impl Skill {
    /// Returns the skill's complete configuration: its id, name and options.
    pub(crate) fn whole(&self) -> WholeSkill {
        let Self { id, name, revision: _, options } = self.clone();
        WholeSkill { id, name, options }
    }
}

impl Entity for Skill {
    type Names<'a> = ();
    const KIND: u8 = 5;

    fn key(&self) -> &str {
        self.id.as_str()
    }

    fn digest(&self, (): (), out: &mut Digest) {
        let Self { id, name, revision, options } = self;
        out.str(id.as_str()).str(name.as_str()).u64(revision.0);
        if let Some(options) = options.to_bytes() {
            out.bytes(&options);
        }
    }
}

/// A calendar of opening hours, with its runtime state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CalendarEntry {
    /// The calendar's configuration.
    pub config: Calendar,
    /// Sequence number assigned when the calendar was created.
    pub seq: Seq,
    /// The calendar's revision, incremented on each change to its configuration.
    pub revision: Revision,
    /// The time at which to raise the alarm that the calendar's list of opening hours is running
    /// out, or `None` if that alarm was already raised.
    pub alarm: Option<LogTime>,
    /// The calendar's optional settings.
    pub options: CalendarOptions,
}

impl CalendarEntry {
    /// Returns the calendar's complete configuration, including its recurrence rules from
    /// `timetables`.
    pub(crate) fn whole(
        &self,
        timetables: &BTreeMap<Option<CalendarId>, Timetable>,
    ) -> WholeCalendar {
        WholeCalendar {
            config: self.config.clone(),
            rules: rules_of(timetables, Some(self.config.id.clone())),
            options: self.options.clone(),
        }
    }
}

impl Entity for CalendarEntry {
    type Names<'a> = ();
    const KIND: u8 = 6;

    fn key(&self) -> &str {
        self.config.id.as_str()
    }

    fn digest(&self, (): (), out: &mut Digest) {
        let Self { config, seq, revision, alarm, options } = self;
        let Calendar { id, name, open, covers_until } = config;
        out.str(id.as_str()).str(name.as_str()).u64(covers_until.0);
        out.list(open.iter(), |out, i| {
            out.u64(i.start.0).u64(i.end.0);
        });
        out.u64(seq.0).u64(revision.0).option(*alarm, |out, t| {
            out.u64(t.0);
        });
        if let Some(options) = options.to_bytes() {
            out.bytes(&options);
        }
    }
}

impl Principal {
    /// Returns the principal's complete configuration, including its manually assigned roles and
    /// its site.
    pub(crate) fn whole(&self) -> WholePrincipal {
        WholePrincipal {
            id: self.id.clone(),
            roles: self.roles,
            site: self.site.clone(),
            scope: self.scope.as_deref().cloned().unwrap_or_default(),
            options: self.options.clone(),
        }
    }
}

impl Entity for Principal {
    type Names<'a> = ();
    const KIND: u8 = 7;

    fn key(&self) -> &str {
        self.id.as_str()
    }

    fn digest(&self, (): (), out: &mut Digest) {
        let Self { id, roles, site, revision, scope, options } = self;
        let [first, second] = roles.0.to_le_bytes();
        out.str(id.as_str()).u8(first).u64(revision.0);
        out.option(site.as_ref(), |out, s| {
            out.str(s.as_str());
        });
        // Appended last and omitted when zero, for hash compatibility with states that had at most
        // eight roles.
        if second != 0 {
            out.u8(second);
        }
        // The second role byte never reaches these tag values.
        if let Some(scope) = scope {
            scope.digest(out.u8(255));
        }
        if let Some(options) = options.to_bytes() {
            out.u8(254).bytes(&options);
        }
    }
}
