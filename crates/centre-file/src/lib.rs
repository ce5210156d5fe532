//! `centre.toml`: the declarative configuration of a contact centre.
//!
//! ```text
//! text ⇄ CentreFile (as written, with units) → objects (validated, ordered) → commands
//! object of a running centre → ObjectEntry (file form, with all fields)
//! ```
//!
//! A [`CentreFile`] preserves exactly what was written. Omitted values stay omitted, and take the
//! state machine's defaults on conversion to commands. A file is self-contained: it defines every
//! object that it refers to.
//!
//! Local times are converted to instants before they reach the cluster ([`compile`]), so all nodes
//! have the same hours regardless of their time zone data. The instants cover the next
//! [`COMPILED_DAYS`] days; the leader extends them using the rules stored in the cluster.
//!
//! [`reconcile`] builds on the file format, and plans the changes that make a running centre match a
//! file, or that apply edits from the web app. [`export`] writes a running centre as a file, and
//! [`people`] reads agents and roles from CSV. The crate has no user interface.

mod backup;
mod calendar;
mod channel;
mod codes;
mod compile;
mod drills;
mod duration;
mod error;
mod export;
mod flow;
mod frequency_limit;
mod kinds;
mod object_entry;
mod parts;
pub mod people;
mod plan;
mod prompts;
mod quality;
mod queue;
mod queue_exits;
pub mod reconcile;
mod roster;
mod script;
mod sign_in;
mod site_entries;
mod size;
mod text;
mod thresholds;
mod workforce;

use acd::command::Command;
use acd::config::Object;
use acd::limits;
use acd::rejection::Rejection;
use acd::time::LogTime;
use i18n::numbers::is_country_code;
use i18n::tr;

pub use self::calendar::{CalendarEntry, InstantHours, OpenEntry, OpeningHours};
pub use self::codes::{BreakEntry, DispositionEntry};
pub use self::compile::compile;
pub use self::drills::{
    AbortIfEntry, DEFAULT_DRILL_DURATION, DrillKind, DrillScheduleEntry, DrillsEntry,
    TestCallEntry, TimeOfDay, Weekday,
};
pub use self::duration::{Duration, InvalidDuration};
pub use self::error::CentreFileError;
pub use self::export::export;
pub use self::flow::FlowEntry;
pub use self::frequency_limit::FrequencyLimitEntry;
pub use self::kinds::CentreFile;
pub use self::object_entry::{ObjectEntry, agent_file_form, queue_file_form};
pub(crate) use self::parts::{limit_to_level, next_command};
pub(crate) use self::plan::{referenced_queues, without_queue_references};
pub use self::prompts::PeriodicAnnouncementEntry;
pub use self::queue::{
    CallbacksEntry, HeadStartEntry, PriorityKey, QueueEntry, RecordingEntry, ScreenPopEntry,
    SitePolicyEntry, StepEntry, TargetEntry,
};
pub use self::queue_exits::{OverflowEntry, SurveyEntry};
pub use self::roster::{AgentEntry, PhoneEntry, PrincipalEntry, ScopeEntry};
pub use self::sign_in::SignInEntry;
pub use self::site_entries::{
    IslandAfter, NumbersEntry, RescueAfter, RetentionEntry, ReturnAfter, SettingsEntry, SiteEntry,
    SkillEntry,
};
pub use self::text::{Instant, Keyword, Named, Parsed, Text};
pub use self::thresholds::ThresholdsEntry;
pub use self::workforce::{HourlyRate, RebalancingEntry};
pub use hours::{
    COMPILED_DAYS, Day, DayHours, InvalidDay, InvalidHours, InvalidZone, LocalHours, Opening,
    WeeklyHours, Zone, day_starts,
};

impl CentreFile {
    /// Parses a file and validates its syntax, limits and references.
    ///
    /// The number of intervals in local hours can be checked only when they are compiled.
    pub fn parse(text: &str) -> Result<Self, CentreFileError> {
        let file = Self::deserialise(text)?;
        plan::check_file(&file)?;
        Ok(file)
    }

    /// Parses a file like [`Self::parse`], but accepts undefined references that a running centre
    /// may resolve: to the kinds that the web app can own, and from access scopes to deleted sites.
    /// [`reconcile::Plan::new`] resolves or rejects them.
    pub fn parse_partial(text: &str) -> Result<Self, CentreFileError> {
        let file = Self::deserialise(text)?;
        match plan::check_file(&file) {
            Ok(()) => Ok(file),
            Err(CentreFileError::UnknownReference { entry, kind, .. })
                if kind != "site"
                    || entry.starts_with("principal ")
                    || entry.starts_with("group ") =>
            {
                Ok(file)
            }
            Err(error) => Err(error),
        }
    }

    fn deserialise(text: &str) -> Result<Self, CentreFileError> {
        size::check_size(text)?;
        let file: Self =
            toml::from_str(text).map_err(|error| CentreFileError::from_toml(&error, text))?;
        if file.agents.len() > limits::AGENTS_MAX {
            let why = Rejection::LimitReached { what: "agents", max: limits::AGENTS_MAX as u64 };
            return Err(CentreFileError::Invalid { entry: "[[agent]]".to_owned(), why });
        }
        Ok(file)
    }

    /// Returns a warning for each setting that is valid but probably a mistake.
    pub fn warnings(&self) -> Vec<String> {
        let general = self.settings.iter().map(|it| ("settings".to_owned(), &it.numbers));
        let sites = self.sites.iter().map(|it| (format!("site {}", it.id.0), &it.numbers));
        let warnings = general.chain(sites).filter_map(|(entry, numbers)| {
            let code = &numbers.as_ref()?.country;
            (!is_country_code(code)).then(|| tr!("centre-unknown-country-code", entry, code))
        });
        let records = self.settings.as_ref().and_then(|it| it.keep.as_ref()?.contacts);
        let warnings = warnings.chain(self.queues.iter().filter_map(|entry| {
            let outlives_records = entry.recording?.keep.0 > records?.0;
            outlives_records.then(|| tr!("centre-recordings-outlive-records", queue = entry.id.0))
        }));
        warnings.chain(self.flows.iter().flat_map(FlowEntry::warnings)).collect()
    }

    /// Serialises the file. The result round-trips through [`CentreFile::parse`].
    pub fn to_toml(&self) -> Result<String, CentreFileError> {
        toml::to_string_pretty(self)
            .map_err(|error| CentreFileError::NotWritable { what: error.to_string() })
    }

    /// Returns the centre's objects in dependency order.
    ///
    /// Queues may refer to each other cyclically, so a queue with a forward reference appears
    /// twice, first without its references.
    ///
    /// Local hours are compiled from the day of `now`, the operator's current time. A file yields
    /// the same objects throughout a day.
    pub fn to_objects(&self, now: LogTime) -> Result<Vec<Object>, CentreFileError> {
        plan::objects(self, now, &[], &[])
    }

    /// Returns the commands that create this centre, in dependency order. They replace existing
    /// objects and delete nothing. A new centre has no audio, so the queues get no prompts.
    pub fn to_commands(&self, now: LogTime) -> Result<Vec<Command>, CentreFileError> {
        self.to_commands_for(now, limits::CLUSTER_VERSION_MAX)
    }

    /// Returns the commands that create this centre on a cluster at `feature_level`, in dependency
    /// order.
    ///
    /// Below level 4 the objects must not exist yet: each group of an object's fields needs its own
    /// command, and groups with default values are omitted.
    pub fn to_commands_for(
        &self,
        now: LogTime,
        feature_level: u32,
    ) -> Result<Vec<Command>, CentreFileError> {
        let mut commands = Vec::new();
        for mut wanted in self.to_objects(now)? {
            if let Object::Queue(queue) = &mut wanted {
                queue.treatment.prompts = None;
            }
            let (wanted, mut current) = (limit_to_level(feature_level, wanted), None);
            while let Some((command, left)) =
                next_command(feature_level, current.as_ref(), &wanted, None)
            {
                commands.push(command);
                current = Some(left);
            }
        }
        Ok(commands)
    }
}

#[cfg(test)]
mod tests;
