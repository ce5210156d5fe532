//! The user's queue in a demo with Asterisk. Simulated customers have no audio, so the user leaves
//! their queues, and takes only real calls, on the softphone, and the sample page's chats.

use acd::time::LogTime;
use centre_file::CentreFile;
use client::{Client, ClientError};

use super::flow::REASON;
use super::plan::WIDGET_QUEUE;

/// The queue's id, as in `headset.toml` and the demo's `extensions.conf`.
pub(super) const QUEUE: &str = "headset";

/// Creates the queue, and assigns the user to it. The sites must exist.
pub(crate) async fn install(client: &Client, now: LogTime) -> Result<(), ClientError> {
    // The parser checks the references to sites and skills.
    let text = concat!(include_str!("centre.toml"), include_str!("headset.toml"));
    let CentreFile { sites, skills, mut queues, mut agents, .. } =
        CentreFile::parse(text).expect("the built-in file is valid");
    queues.retain(|queue| [QUEUE, WIDGET_QUEUE].contains(&queue.id.0.as_str()));
    // The user is the file's only agent.
    agents[0].queues = queues.iter().map(|queue| (queue.id.clone(), 1)).collect();
    agents[0].softphone = true;
    let file = CentreFile { sites, skills, queues, agents, ..CentreFile::default() };
    for command in file.to_commands(now).expect("the built-in file is valid") {
        client.administer(&command, REASON).await?;
    }
    Ok(())
}
