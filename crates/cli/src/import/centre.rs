//! Converts an Asterisk configuration to `centre.toml`. Settings without an equivalent field become
//! comments.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use acd::config::PhoneName;
use acd::ids::SiteId;
use acd::limits::{
    DURATION_MAX, LABEL_BYTES_MAX, QUEUE_LENGTH_MAX, QUEUES_PER_AGENT_MAX, RECORDINGS_KEPT_MAX,
    RING_ALL_MAX,
};
use acd::text::Label;
use acd::time::Millis;
use centre_file::{
    AgentEntry, CentreFile, CentreFileError, Duration, Named, Parsed, PhoneEntry, QueueEntry,
    RecordingEntry, SiteEntry, TargetEntry, Text,
};

use super::asterisk::{Agent, Asterisk, Queue, is_false, is_true};
use super::queue_options::{closest_strategy, empty_rule, prompt_settings, queue_name};
use crate::text::{names, sanitise};

/// The id of the site that an import creates if none is given.
const DEFAULT_SITE: &str = "main";
const GRADE_MAX: u32 = 10;
/// Wrap width for standalone comments.
const COLUMNS_MAX: usize = 100;
/// Maximum characters of a value quoted in a comment.
const VALUE_CHARS_MAX: usize = 80;

/// Asterisk queue settings that have an equivalent field in `centre.toml`.
const MAPPED_SETTINGS: &[&str] = &[
    "timeout",
    "retry",
    "wrapuptime",
    "maxlen",
    "servicelevel",
    "autopause",
    "joinempty",
    "leavewhenempty",
    "music",
    "musicclass",
    "musiconhold",
    "monitor-format",
    "monitor-join",
    "monitor-type",
    "periodic-announce",
    "periodic-announce-frequency",
];

/// A group of Asterisk settings that have no equivalent field in `centre.toml`.
struct UnmappedSettings {
    /// Setting names. A trailing `*` matches any suffix.
    settings: &'static [&'static str],
    /// Values that match Quorumcall's behaviour and need no comment.
    equivalent_values: &'static [&'static str],
    /// Explains Quorumcall's behaviour or the missing feature.
    explanation: &'static str,
}

/// Asterisk settings that have no equivalent in `centre.toml`, with explanations. The first match
/// wins.
const UNMAPPED_SETTINGS: &[UnmappedSettings] = &[
    UnmappedSettings {
        settings: &["announce", "reportholdtime"],
        equivalent_values: &["no"],
        explanation: "not imported, so agents hear no announcement",
    },
    UnmappedSettings {
        settings: &["announce-*", "min-announce-frequency", "queue-*"],
        equivalent_values: &["no"],
        explanation: "`announce_every` in gateway.toml announces position and wait",
    },
    UnmappedSettings {
        settings: &["weight"],
        equivalent_values: &["no"],
        explanation: "in Quorumcall, agents first serve the queue in which they have the best grade",
    },
    UnmappedSettings {
        settings: &["ringinuse"],
        equivalent_values: &["no"],
        explanation: "in Quorumcall, an agent handles one call at a time",
    },
    UnmappedSettings {
        settings: &["autofill"],
        equivalent_values: &["yes"],
        explanation: "Quorumcall offers waiting calls to all available agents in parallel",
    },
    UnmappedSettings {
        settings: &["shared_lastcall"],
        equivalent_values: &["yes"],
        explanation: "in Quorumcall, wrap-up applies across all of an agent's queues",
    },
    UnmappedSettings {
        settings: &["context"],
        equivalent_values: &["no"],
        explanation: "not imported; the queue's `keys` send waiting callers to a flow or voicemail",
    },
    UnmappedSettings {
        settings: &["defaultrule"],
        equivalent_values: &["no"],
        explanation: "not imported; `[[queue.step]]` widens the set of agents as a caller waits",
    },
    UnmappedSettings {
        settings: &["autopausebusy", "autopausedelay", "autopauseunavail"],
        equivalent_values: &["no"],
        explanation: "not imported; `ring_again` decides whether agents stay ready after a missed call",
    },
    UnmappedSettings {
        settings: &["timeoutpriority", "timeoutrestart"],
        equivalent_values: &["no", "app"],
        explanation: "not imported; `offer_timeout` limits each offer, and `wait_max` the wait",
    },
    UnmappedSettings {
        settings: &[
            "periodic-announce-*",
            "random-periodic-announce",
            "relative-periodic-announce",
        ],
        equivalent_values: &["no"],
        explanation: "not imported; `periodic_announcement` repeats one prompt at a fixed interval",
    },
    UnmappedSettings {
        settings: &["membergosub", "membermacro"],
        equivalent_values: &["no"],
        explanation: "not imported; see `card_url` for screen pops, and `[[webhook]]` for events",
    },
    UnmappedSettings {
        settings: &["persistentmembers"],
        equivalent_values: &["no"],
        explanation: "members added by the dial plan are stored in Asterisk's database, which was not read",
    },
    UnmappedSettings {
        settings: &["*"],
        equivalent_values: &["no", "app"],
        explanation: "Quorumcall has no equivalent",
    },
];

/// Renders an Asterisk configuration as `centre.toml`, assigning the PBX to `site`.
pub(super) fn write(
    asterisk: &Asterisk,
    dir: &Path,
    site: Option<&SiteId>,
) -> Result<String, CentreFileError> {
    let queue_ids = assign_ids("queue", asterisk.queues.iter().map(|queue| &*queue.name));
    let agent_ids = assign_ids("agent", asterisk.agents.keys().map(String::as_str));
    let home = site.map_or(DEFAULT_SITE, SiteId::as_str);
    let mut page = TomlWriter::default();
    page.write_comment(&format!(
        "Generated from the Asterisk configuration in {}. Comments note differences in behaviour \
         and settings that could not be imported. Compare this file with your cluster, then \
         apply it:",
        dir.display()
    ));
    page.write_comment("");
    page.write_comment("    quorumcall diff -f centre.toml");
    page.write_comment("    quorumcall apply -f centre.toml");
    if !asterisk.notes.is_empty() {
        page.write_comment("");
        page.write_comment("Not read:");
    }
    asterisk.notes.iter().for_each(|note| page.write_comment(&format!("- {note}")));
    let general = describe_unmapped(&asterisk.general);
    if !general.is_empty() {
        page.write_comment("");
        page.write_comment("For all queues:");
    }
    general.iter().for_each(|difference| page.write_comment(&format!("- {difference}")));

    let entry = SiteEntry {
        hourly_rate: None,
        rescue_after: None,
        id: text(home)?,
        name: text(home)?,
        return_after: None,
        leader_priority: None,
        island: None,
        numbers: None,
    };
    let comments = match site {
        Some(_) => String::new(),
        None => "the site of this Asterisk; use --site to choose another id".into(),
    };
    page.write_entry(CentreFile { sites: vec![entry], ..Default::default() }, &[("id", comments)])?;

    let mut penalties: BTreeMap<&str, BTreeSet<u32>> = BTreeMap::new();
    for (queue, penalty) in asterisk.agents.values().flat_map(|agent| &agent.queues) {
        penalties.entry(queue).or_default().insert(*penalty);
    }
    let mut grades = BTreeMap::new();
    for queue in &asterisk.queues {
        let name = &*queue.name;
        let of_queue = Grades::of(penalties.remove(name).unwrap_or_default());
        page.queue(queue, &queue_ids[name], &of_queue)?;
        grades.insert(name, of_queue);
    }
    for (number, agent) in &asterisk.agents {
        let id = &agent_ids[&**number];
        let mut queues: Vec<_> = agent
            .queues
            .iter()
            .map(|(queue, penalty)| {
                (grades[&**queue].grade_for_penalty(*penalty), &queue_ids[&**queue])
            })
            .collect();
        queues.sort();
        let unserved = queues.split_off(queues.len().min(QUEUES_PER_AGENT_MAX));
        let served = queues.into_iter();
        let served = served.map(|(grade, queue)| Ok::<_, CentreFileError>((text(queue)?, grade)));
        let (phone, comment) = phone_entry(asterisk, agent);
        let name = sanitise_label(agent.name.as_deref().unwrap_or(number), id)?;
        let (wrap_up, wrap_up_comment) = own_wrap_up(agent);
        let entry = AgentEntry {
            wrap_up,
            queues: served.collect::<Result<Vec<_>, _>>()?.into_iter().collect(),
            phone,
            ..AgentEntry::new(text(id)?, name, text(home)?)
        };
        let comments = [comment, ("wrap_up", wrap_up_comment)];
        page.write_entry(CentreFile { agents: vec![entry], ..Default::default() }, &comments)?;
        for (_, queue) in unserved {
            let most = QUEUES_PER_AGENT_MAX;
            page.write_comment(&format!("{queue}: an agent can serve at most {most} queues"));
        }
        agent.notes.iter().for_each(|note| page.write_comment(&format!("{note}: not imported")));
    }

    let mut phones = asterisk.unassigned_phones().peekable();
    if phones.peek().is_some() {
        page.text.push('\n');
        page.write_comment("Phones that are not in any queue:");
    }
    phones.for_each(|(name, phone)| page.write_comment(&format!("- {name}: {phone}")));
    Ok(page.text)
}

/// A builder for the text of a commented `centre.toml`.
#[derive(Default)]
struct TomlWriter {
    text: String,
}

impl TomlWriter {
    /// Writes a wrapped standalone comment.
    fn write_comment(&mut self, text: &str) {
        let mut line = String::from("#");
        for word in sanitise(text).split(' ') {
            if line.len() > 1 && line.chars().count() + word.chars().count() >= COLUMNS_MAX {
                self.text.push_str(&line);
                self.text.push('\n');
                line.truncate(1);
            }
            line.push(' ');
            line.push_str(word);
        }
        self.text.push_str(line.trim_end());
        self.text.push('\n');
    }

    /// Writes the entry in `file` as TOML. `comments` maps field names to trailing comments.
    fn write_entry(
        &mut self,
        file: CentreFile,
        comments: &[(&str, String)],
    ) -> Result<(), CentreFileError> {
        self.text.push('\n');
        for line in file.to_toml()?.lines() {
            let field = line.split(" = ").next();
            let comment = comments.iter().find(|(name, _)| Some(*name) == field);
            self.text.push_str(line);
            if let Some((_, comment)) = comment.filter(|(_, comment)| !comment.is_empty()) {
                self.text.push_str("  # ");
                self.text.push_str(&sanitise(comment));
            }
            self.text.push('\n');
        }
        Ok(())
    }

    fn queue(&mut self, queue: &Queue, id: &str, grades: &Grades) -> Result<(), CentreFileError> {
        let (strategy, how) = closest_strategy(queue);
        let timeout = queue.number("timeout", 15);
        let length = queue.number("maxlen", 0).min(u64::from(QUEUE_LENGTH_MAX));
        let within = queue.number("servicelevel", 0);
        let target = TargetEntry { percent: 80, within: seconds(within), short_abandon: None };
        let (name, name_comment) = queue_name(queue);
        let (empty, empty_comment) = empty_rule(queue).unzip();
        let is_recorded = queue.settings.get("monitor-format").is_some_and(|it| !it.is_empty());
        let recording = RecordingEntry { share: 100, keep: Duration(RECORDINGS_KEPT_MAX) };
        let entry = QueueEntry {
            recording: is_recorded.then_some(recording),
            ring_all: queue.rings_all().then_some(RING_ALL_MAX),
            empty,
            ring_again: (!queue.has_autopause()).then_some(true),
            strategy: Some(Named(strategy)),
            offer_timeout: (timeout > 0).then(|| seconds(timeout)),
            cool_down: Some(seconds(match queue.number("retry", 5) {
                0 => 5,
                retry => retry,
            })),
            wrap_up: Some(seconds(queue.number("wrapuptime", 0))),
            length_max: u32::try_from(length).ok().filter(|length| *length > 0),
            target: (within > 0).then_some(target),
            ..QueueEntry::new(text(id)?.0, sanitise_label(name, id)?.0)
        };
        let file = CentreFile { queues: vec![entry], ..Default::default() };
        let start = self.text.len();
        self.write_entry(
            file,
            &[
                ("name", name_comment.into()),
                ("strategy", how),
                ("empty", empty_comment.unwrap_or_default()),
                ("ring_again", "autopause is off: agents stay ready after a missed call".into()),
                ("percent", "Asterisk has no target percentage".into()),
                ("keep", "Asterisk never deletes recordings: set your retention period".into()),
            ],
        )?;
        // These keys belong to the queue's own table, so they must precede its target.
        let target = self.text[start..].find("\n[queue.");
        self.text
            .insert_str(target.map_or(self.text.len(), |at| start + at), &prompt_settings(queue));
        if queue.settings.get("autopause").is_some_and(|value| is_true(value)) {
            self.write_comment(
                "autopause = yes: in Quorumcall, an agent who misses a call becomes not ready in \
                 all queues",
            );
        }
        if let Some(seconds) = queue.dial_plan.as_ref().and_then(|it| it.max_wait.as_ref()) {
            self.write_comment(&format!(
                "Maximum wait of {} s and its fail-over destination: not imported; see `wait_max` \
                 and `overflow`",
                truncate_value(seconds)
            ));
        }
        if timeout == 0 {
            self.write_comment(
                "timeout = 0: Quorumcall does not ring indefinitely; it stops after \
                 `offer_timeout`",
            );
        }
        if let Some(changed) = grades.mapping_note() {
            self.write_comment(&changed);
        }
        if queue.members.is_empty() {
            self.write_comment(
                "No members in queues.conf. Members added by the dial plan (AddQueueMember) \
                 cannot be imported: add this queue to those agents' `queues`",
            );
        }
        describe_unmapped(&queue.settings)
            .iter()
            .for_each(|difference| self.write_comment(difference));
        Ok(())
    }
}

/// Returns the wrap-up time of an agent who overrides a queue's, and a comment if it is approximate.
/// Quorumcall has one such time per agent, so the longest applies.
fn own_wrap_up(agent: &Agent) -> (Option<Duration>, String) {
    let longest = agent.wrap_ups.values().max().filter(|_| agent.has_own_wrap_up);
    let comment = match agent.wrap_ups.values().all(|time| Some(time) == longest) {
        true => String::new(),
        false => {
            let times = agent.wrap_ups.iter().map(|(queue, time)| format!("{time} s in {queue}"));
            let times = truncate_value(&times.collect::<Vec<_>>().join(", "));
            format!("applies to all queues; the longest of {times}")
        }
    };
    (longest.map(|time| seconds(*time)), comment)
}

/// Describes the settings that have no equivalent, one line per reason.
fn describe_unmapped(settings: &BTreeMap<String, String>) -> Vec<String> {
    let mut found: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for (name, value) in settings.iter().filter(|(name, _)| !MAPPED_SETTINGS.contains(&&***name)) {
        let is_of = |setting: &&str| match setting.strip_suffix('*') {
            Some(start) => name.starts_with(start),
            None => name == setting,
        };
        let word: &str = match value {
            value if is_false(value) => "no",
            value if is_true(value) => "yes",
            value => value,
        };
        let unlike = UNMAPPED_SETTINGS.iter().find(|unlike| unlike.settings.iter().any(is_of));
        if let Some(unlike) = unlike.filter(|unlike| !unlike.equivalent_values.contains(&word)) {
            let setting = format!("{} = {}", truncate_value(name), truncate_value(value));
            found.entry(unlike.explanation).or_default().push(setting);
        }
    }
    found.into_iter().map(|(why, all)| format!("{}: {why}", all.join(", "))).collect()
}

/// Returns an agent's phone, if known, and a comment with the field to attach it to.
fn phone_entry(asterisk: &Asterisk, agent: &Agent) -> (Option<PhoneEntry>, (&'static str, String)) {
    let called =
        agent.interfaces.iter().map(|name| truncate_value(name)).collect::<Vec<_>>().join(", ");
    let Some(phone) = &agent.phone else {
        let why = match called.is_empty() {
            true => "can log in at any phone".into(),
            false => format!("not a phone in pjsip.conf; dialled as {called}"),
        };
        return (None, ("id", why));
    };
    let Ok(name) = text(phone) else {
        let why =
            format!("phone PJSIP/{} must be renamed: {}", truncate_value(phone), PhoneName::FORM);
        return (None, ("id", why));
    };
    let mut comments = Vec::new();
    if !phone.starts_with('+')
        && !asterisk.phones.is_empty()
        && !asterisk.phones.contains_key(phone)
    {
        comments.push("not in pjsip.conf".to_owned());
    }
    if !called.is_empty() && called != format!("PJSIP/{phone}") {
        comments.push(format!("dialled as {called}"));
    }
    (Some(PhoneEntry { name, site: None }), ("phone", comments.join(", ")))
}

/// Maps a queue's penalties to grades.
struct Grades {
    /// Penalties to be graded by rank because they exceed the grade range. Empty if they all fit.
    ranked: Vec<u32>,
}

impl Grades {
    fn of(penalties: BTreeSet<u32>) -> Self {
        let has_room = penalties.last().is_none_or(|highest| *highest < GRADE_MAX);
        Self { ranked: if has_room { Vec::new() } else { penalties.into_iter().collect() } }
    }

    /// Returns the grade for an Asterisk penalty. Penalty 0 is grade 1, and so on, unless the
    /// penalties exceed the grade range and are graded by rank.
    fn grade_for_penalty(&self, penalty: u32) -> u32 {
        let before = match self.ranked.binary_search(&penalty) {
            Ok(rank) => u32::try_from(rank).unwrap_or(GRADE_MAX),
            Err(_) => penalty,
        };
        before.saturating_add(1).min(GRADE_MAX)
    }

    /// Returns a comment that lists each penalty's grade, if the penalties are graded by rank.
    fn mapping_note(&self) -> Option<String> {
        let pair =
            |penalty: &u32| format!("{penalty} becomes {}", self.grade_for_penalty(*penalty));
        let pairs: Vec<_> = self.ranked.iter().take(2 * GRADE_MAX as usize).map(pair).collect();
        (!pairs.is_empty())
            .then(|| format!("Penalties mapped to grades, in order: {}", pairs.join(", ")))
    }
}

/// Assigns an id to each name.
fn assign_ids<'a>(
    kind: &str,
    names: impl Iterator<Item = &'a str> + Clone,
) -> BTreeMap<&'a str, String> {
    names.clone().zip(names::ids(kind, names)).collect()
}

/// Sanitises a display name, falling back to `id` if nothing remains.
fn sanitise_label(name: &str, id: &str) -> Result<Text<Label>, CentreFileError> {
    let name: String = name.chars().filter(|c| !c.is_control()).collect();
    let mut end = name.len().min(LABEL_BYTES_MAX);
    while !name.is_char_boundary(end) {
        end -= 1;
    }
    text(Some(name[..end].trim()).filter(|name| !name.is_empty()).unwrap_or(id))
}

/// Parses an id or name that is expected to be valid.
fn text<T: Parsed>(text: &str) -> Result<Text<T>, CentreFileError> {
    T::parse(text).map(Text).map_err(|why| CentreFileError::Invalid { entry: text.into(), why })
}

fn seconds(seconds: u64) -> Duration {
    Duration(Millis(seconds.saturating_mul(1_000)).min(DURATION_MAX))
}

/// Truncates text to fit in a comment.
pub(super) fn truncate_value(text: &str) -> String {
    match text.char_indices().nth(VALUE_CHARS_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
