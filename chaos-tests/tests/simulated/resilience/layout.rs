//! The sites, nodes, queues and agents of a seed.

use acd::config::{AgentConfig, Assignment, Grade, QueueConfig, Requirement, SkillLevel, Step};
use acd::ids::{AgentId, QueueId, SiteId, SkillId};
use acd::text::Label;
use acd::time::Millis;
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

const SITES: [&str; 5] = ["kyiv", "lviv", "odesa", "rivne", "sumy"];
const QUEUES: [&str; 3] = ["billing", "sales", "support"];
pub const SKILL: &str = "de";
/// The wait after which a queue's second routing step applies.
pub const SECOND_STEP: Millis = Millis::seconds(1);

#[derive(Debug)]
pub struct Layout {
    pub sites: &'static [&'static str],
    /// The site of each node, from node 1 on.
    pub nodes: Vec<&'static str>,
    pub queues: Vec<QueueConfig>,
    pub agents: Vec<AgentConfig>,
}

impl Layout {
    /// Draws three to five nodes at two to five sites, with few enough agents to leave weaknesses.
    pub fn draw(seed: u64) -> Self {
        let mut rng = SmallRng::seed_from_u64(seed);
        let mut draw = |count: usize| rng.random_range(0..count);
        let sites = &SITES[..2 + draw(4)];
        let mut nodes = sites.to_vec();
        for _ in sites.len()..3 + draw(3) {
            nodes.push(sites[draw(sites.len())]);
        }
        let site = |at: usize| SiteId::new(sites[at]).unwrap();
        let queue = |at: usize| QueueId::new(QUEUES[at % QUEUES.len()]).unwrap();
        let (skill, level) = (SkillId::new(SKILL).unwrap(), SkillLevel::new(5).unwrap());
        let mut queues = Vec::new();
        for (at, name) in QUEUES.into_iter().enumerate() {
            let mut config = QueueConfig::new(queue(at), Label::new(name).unwrap());
            config.wrap_up = Millis::ZERO;
            match draw(4) {
                0 => config.steps[0].skills = [Requirement { skill: skill.clone(), level }].into(),
                1 => config.steps[0].sites = vec![site(draw(sites.len()))],
                _ => {}
            }
            if draw(3) == 0 {
                let extra_queues = vec![queue(at + 1)];
                config.steps.push(Step { after: SECOND_STEP, extra_queues, ..Step::default() });
            }
            queues.push(config);
        }
        let mut agents = Vec::new();
        for number in 0..4 + draw(4) {
            let name = format!("agent-{number}");
            let (id, name) = (AgentId::new(&name).unwrap(), Label::new(&name).unwrap());
            let mut agent = AgentConfig::new(id, name, site(draw(sites.len())));
            agent.queues.push(Assignment { queue: queue(number), grade: Grade::new(1).unwrap() });
            agent.skills.extend((draw(3) > 0).then(|| (skill.clone(), level)));
            agents.push(agent);
        }
        Self { sites, nodes, queues, agents }
    }

    pub fn site_of(&self, node: u64) -> &'static str {
        self.nodes[node as usize - 1]
    }

    pub fn nodes_at(&self, site: &str) -> Vec<u64> {
        (1..=self.nodes.len() as u64).filter(|node| self.site_of(*node) == site).collect()
    }

    pub fn count_agents_at(&self, site: &str) -> usize {
        self.agents.iter().filter(|agent| agent.home_site.as_str() == site).count()
    }
}
