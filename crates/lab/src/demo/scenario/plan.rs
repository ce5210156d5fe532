//! The demo's contact centre: three sites, four queues and sixty agents.

use std::collections::BTreeMap;

use acd::channel::Medium;
use acd::command::Command;
use acd::ids::{AgentId, QueueId, SiteId, SkillId, TeamId};
use acd::metrics::interval_start;
use acd::rejection::Rejection;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use centre_file::{
    AgentEntry, CentreFile, CentreFileError, Instant, IslandAfter, Named, SettingsEntry, Text, Zone,
};

/// The sites, in the order used by the traffic generator.
pub const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
/// The number of nodes at each demo site. Each site has fewer than half, so losing one site keeps
/// the quorum.
pub const NODES: [usize; 3] = [2, 2, 1];
/// The name of the gateway principal that acts for all simulated desktops.
pub const DESKTOPS: &str = "desktops";
/// The one unsimulated agent, played by the user in the agent workspace.
pub const USER_AGENT_ID: &str = "you";
/// The queue of the sample page's chats, as in `centre.toml`.
pub const WIDGET_QUEUE: &str = "website";

/// Time without a quorum before a site enters island mode.
const ISLAND_DELAY: Millis = Millis::seconds(10);

/// The demo's `centre.toml`, excluding the simulated agents.
const CENTRE: &str = include_str!("centre.toml");
/// Maximum number of simulated agents.
pub const AGENTS_MAX: u8 = 60;
const AGENTS: [&str; AGENTS_MAX as usize] = [
    "Alina",
    "Anatolii",
    "Andrii",
    "Anna",
    "Artem",
    "Bohdan",
    "Bohdana",
    "Daryna",
    "Denys",
    "Diana",
    "Dmytro",
    "Halyna",
    "Hanna",
    "Hryhorii",
    "Ihor",
    "Inna",
    "Iryna",
    "Ivan",
    "Ivanna",
    "Kateryna",
    "Khrystyna",
    "Kostiantyn",
    "Larysa",
    "Lesia",
    "Liudmyla",
    "Maksym",
    "Maria",
    "Marko",
    "Marta",
    "Mykhailo",
    "Mykola",
    "Myroslava",
    "Nadiia",
    "Natalia",
    "Nazar",
    "Nina",
    "Oksana",
    "Oleh",
    "Oleksandr",
    "Olena",
    "Olha",
    "Orysia",
    "Ostap",
    "Pavlo",
    "Petro",
    "Roman",
    "Ruslana",
    "Serhii",
    "Sofiia",
    "Solomiia",
    "Stepan",
    "Svitlana",
    "Taras",
    "Tetiana",
    "Vasyl",
    "Vira",
    "Volodymyr",
    "Yana",
    "Yurii",
    "Zoia",
];
/// The simulated agents' home sites, as indices into `SITES`, repeating every twelve agents in the
/// ratio 5:4:3.
const HOME_SITES: [usize; 12] = [0, 1, 2, 0, 1, 2, 0, 1, 0, 1, 2, 0];
/// The simulated agents' queues and grades, repeating every four agents.
const QUEUES: [&[(&str, u32)]; 4] = [
    &[("sales", 1), ("billing", 2)],
    &[("support", 1), ("sales", 2)],
    &[("billing", 1), ("support", 2)],
    &[("web", 1), ("support", 2), ("sales", 2)],
];
/// The simulated agents' levels in the `tech` skill, repeating every four agents. 0 means that the
/// agent lacks the skill.
const TECH_LEVELS: [u32; 4] = [0, 8, 3, 6];
/// English skill level of every third agent.
const ENGLISH_LEVEL: u32 = 7;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Agent {
    pub id: String,
    pub site: usize,
    /// The agent's set of queues, as an index into [`QUEUES`].
    pub kind: usize,
}

impl Agent {
    /// Returns the queue in which the agent has the best grade.
    pub fn main_queue(&self) -> &'static str {
        QUEUES[self.kind][0].0
    }
}

/// Returns up to `count` simulated agents.
pub(crate) fn agents(count: u8) -> Vec<Agent> {
    let agent = |(at, name): (usize, &&str)| Agent {
        id: name.to_ascii_lowercase(),
        site: HOME_SITES[at % HOME_SITES.len()],
        kind: turn(at) % QUEUES.len(),
    };
    AGENTS.iter().take(count.into()).enumerate().map(agent).collect()
}

/// Returns the time zone of a demo with a history.
pub(crate) fn time_zone() -> Zone {
    "Europe/Kyiv".parse().unwrap_or_else(|_| Zone::utc())
}

/// Returns the centre with `count` agents. With a history, reporting days are local days. Otherwise
/// the day starts at `now`, so that daily statistics cover the whole demo even across midnight.
pub(crate) fn centre(
    count: u8,
    now: LogTime,
    has_history: bool,
) -> Result<CentreFile, CentreFileError> {
    let mut file = CentreFile::parse(CENTRE)?;
    let settings = file.settings.unwrap_or_default();
    file.settings = Some(match has_history {
        true => SettingsEntry { time_zone: Some(time_zone()), ..settings },
        false => SettingsEntry { day_starts: vec![Instant(interval_start(now))], ..settings },
    });
    let entries = agents(count).into_iter().enumerate().map(|(at, agent)| entry(at, &agent));
    let refused = |why| CentreFileError::Invalid { entry: "an agent".into(), why };
    file.agents.extend(entries.collect::<Result<Vec<_>, _>>().map_err(refused)?);
    Ok(file)
}

/// Returns the principal of a site's ingress.
pub(crate) fn ingress_principal(site: &str) -> String {
    format!("edge-{site}")
}

/// Returns the commands that enable or disable island mode for a site.
pub(crate) fn island_mode_commands(
    site_name: &str,
    enabled: bool,
) -> Result<Vec<Command>, CentreFileError> {
    let CentreFile { mut sites, .. } = CentreFile::parse(CENTRE)?;
    sites.retain(|site| site.id.0.as_str() == site_name);
    if enabled {
        for site in &mut sites {
            site.island = Some(IslandAfter(Some(ISLAND_DELAY)));
        }
    }
    // The file has no opening hours, so any time will do.
    CentreFile { sites, ..CentreFile::default() }.to_commands(LogTime(0))
}

/// Returns an agent's position in the rotations of queues and skills. It is offset, so that every
/// site gets agents of all kinds.
fn turn(at: usize) -> usize {
    at + at / HOME_SITES.len()
}

fn entry(at: usize, agent: &Agent) -> Result<AgentEntry, Rejection> {
    let turn = turn(at);
    let mut queues = BTreeMap::new();
    for (queue, grade) in QUEUES[agent.kind] {
        queues.insert(Text(QueueId::new(queue)?), *grade);
    }
    let mut skills = BTreeMap::new();
    let tech = TECH_LEVELS[turn % TECH_LEVELS.len()];
    let english = if turn.is_multiple_of(3) { ENGLISH_LEVEL } else { 0 };
    for (skill, level) in [("tech", tech), ("english", english)] {
        if level > 0 {
            skills.insert(Text(SkillId::new(skill)?), level);
        }
    }
    let (id, name) = (AgentId::new(&agent.id)?, Label::new(AGENTS[at])?);
    let home_site = SiteId::new(SITES[agent.site])?;
    let teams = vec![Text(TeamId::new(QUEUES[agent.kind][0].0)?)];
    Ok(AgentEntry {
        queues,
        skills,
        teams,
        // Voicemails wait for the user's own agent.
        capacity: [(Named(Medium::Message), 0)].into(),
        ..AgentEntry::new(Text(id), Text(name), Text(home_site))
    })
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use super::*;

    #[test]
    fn centre_is_valid_and_every_site_has_all_agent_kinds() {
        let now = LogTime(1_800_000_000_000);
        let file = centre(AGENTS_MAX, now, false).expect("a centre");
        let commands = file.to_commands(now).expect("commands");
        assert_eq!(commands.len(), 3 + 2 + 1 + 5 + 61 + 8 + 8 + 1);
        let mut kinds: BTreeMap<&str, BTreeSet<Vec<&str>>> = BTreeMap::new();
        let mut skilled: BTreeSet<(&str, &str)> = BTreeSet::new();
        for agent in file.agents.iter().filter(|agent| agent.id.0.as_str() != USER_AGENT_ID) {
            let site = agent.home_site.0.as_str();
            let queues = agent.queues.keys().map(|queue| queue.0.as_str()).collect();
            kinds.entry(site).or_default().insert(queues);
            skilled.extend(agent.skills.keys().map(|skill| (site, skill.0.as_str())));
        }
        assert!(kinds.values().all(|kinds| kinds.len() == QUEUES.len()), "{kinds:?}");
        assert_eq!(skilled.len(), 2 * SITES.len(), "{skilled:?}");
        let ids: BTreeSet<_> = file.agents.iter().map(|agent| agent.id.0.as_str()).collect();
        assert_eq!(ids.len(), AGENTS.len() + 1);
        assert!(ids.contains(USER_AGENT_ID));
        assert_eq!(CentreFile::parse(&file.to_toml().expect("writable")), Ok(file));
    }

    #[test]
    fn disabling_island_mode_restores_original_configuration() {
        let now = LogTime(1_800_000_000_000);
        let all = centre(AGENTS_MAX, now, false)
            .and_then(|file| file.to_commands(now))
            .expect("a centre");
        for site in SITES {
            let island_commands = island_mode_commands(site, true).expect("commands");
            assert_eq!(island_commands.len(), 1);
            assert!(
                island_commands.iter().all(|command| !all.contains(command)),
                "{island_commands:?}"
            );
            let as_before = island_mode_commands(site, false).expect("commands");
            assert!(as_before.iter().all(|command| all.contains(command)), "{as_before:?}");
        }
    }

    #[test]
    fn no_site_has_half_of_nodes() {
        let all: usize = NODES.iter().sum();
        assert!(NODES.iter().all(|nodes| 2 * nodes < all));
    }
}
