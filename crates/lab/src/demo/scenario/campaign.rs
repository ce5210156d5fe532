//! The demo's predictive campaign. It has its own queue and agents, because inbound callers come
//! first and keep the other agents busy.

use acd::features::campaigns::{CallListPart, CampaignCommand, default_settings};
use acd::ids::CampaignId;
use acd::time::{LogTime, Millis};
use centre_file::CentreFile;
use client::{Client, ClientError};
use proto::stored::v1::{CallListRow, CallListRows, CampaignSettings, DialMode};

use super::flow::REASON;
use super::plan::{SITES, USER_AGENT_ID};
use super::traffic::fake_name;

/// The id of the campaign, and of its queue.
pub(crate) const CAMPAIGN: &str = "renewals";
/// The disposition that counts as a conversion.
pub(super) const CONVERSION: &str = "renewed";
/// The length of the list, which lasts for about three hours.
const ROWS: u32 = 20_000;
const DURATION: Millis = Millis::minutes(30 * 24 * 60);
const AGENTS: [&str; 8] = ["Danylo", "Eva", "Hlib", "Lada", "Lev", "Orest", "Uliana", "Zlata"];
const INBOUND_AGENTS_PER_AGENT: u8 = 8;

/// Returns the name and home site of the campaign's agents in a demo with `inbound_agents`. An
/// agent's id is the name in lower case.
pub(crate) fn agents(inbound_agents: u8) -> impl Iterator<Item = (&'static str, &'static str)> {
    let count = inbound_agents.div_ceil(INBOUND_AGENTS_PER_AGENT);
    AGENTS.into_iter().zip(SITES.into_iter().cycle()).take(count.into())
}

fn centre_file(inbound_agents: u8) -> CentreFile {
    // The parser checks the references to sites.
    let mut text = concat!(include_str!("centre.toml"), include_str!("campaign.toml")).to_owned();
    for (name, site) in agents(inbound_agents) {
        let id = name.to_ascii_lowercase();
        text += &format!(
            "[[agent]]\nid = \"{id}\"\nname = \"{name}\"\nhome_site = \"{site}\"\n\
             teams = [\"{CAMPAIGN}\"]\nqueues = {{ {CAMPAIGN} = 1 }}\n"
        );
    }
    let CentreFile { sites, mut queues, mut agents, mut dispositions, .. } =
        CentreFile::parse(&text).expect("the built-in file is valid");
    queues.retain(|queue| queue.id.0.as_str() == CAMPAIGN);
    agents.retain(|agent| agent.id.0.as_str() != USER_AGENT_ID);
    dispositions.retain(|disposition| disposition.id.0.as_str() == CONVERSION);
    CentreFile { sites, queues, agents, dispositions, ..CentreFile::default() }
}

/// Creates the campaign with its queue and agents. The sites and the prompts must exist.
pub(crate) async fn install(
    client: &Client,
    inbound_agents: u8,
    now: LogTime,
) -> Result<(), ClientError> {
    for command in centre_file(inbound_agents).to_commands(now).expect("the built-in file is valid")
    {
        client.administer(&command, REASON).await?;
    }
    // No subscriber number starts with 0, and the inbound callers have other area codes.
    let rows = (1..=ROWS).map(|line| CallListRow {
        number: format!("+38048{line:07}"),
        time_zone: String::new(),
        values: vec![fake_name(line.into())],
        line,
    });
    let part = client
        .ask(CallListRows {
            columns: vec!["name".into()],
            rows: rows.collect(),
            consent_checked: true,
            answers_checked: true,
        })
        .await?;
    let asset = part.asset.and_then(|it| it.try_into().ok()).expect("the node returns an asset");
    let settings = CampaignSettings {
        queue: CAMPAIGN.into(),
        caller_id: "+380480000000".into(),
        mode: DialMode::Predictive.into(),
        time_zone: "Europe/Kyiv".into(),
        weekdays: (1..=7).collect(),
        from_minute: 0,
        to_minute: 24 * 60,
        ends_ms: now.plus(DURATION).0,
        retry_no_answer_minutes: 10,
        retry_busy_minutes: 2,
        conversion_dispositions: vec![CONVERSION.into()],
        abandon_prompt: Some("goodbye".into()),
        consent: Some("Fictional customers".into()),
        ..default_settings()
    };
    let create = CampaignCommand::Create {
        campaign: CampaignId::new(CAMPAIGN).expect("the built-in id is valid"),
        settings: settings.into(),
        list: vec![CallListPart { asset, rows: ROWS }],
        paused: false,
    };
    client.administer(&create.into(), REASON).await.map(drop)
}
