//! The agent script that the demo's user follows during calls.

use acd::command::{Command, ConfigCommand, Put};
use acd::config::Object;
use acd::limits::CLUSTER_VERSION_MAX;
use centre_file::CentreFile;
use client::{Client, ClientError};

use super::flow::REASON;

/// Creates the script for the user's voice queues, which must exist.
pub(crate) async fn install(client: &Client, has_pbx: bool) -> Result<(), ClientError> {
    let queue = if has_pbx { super::headset::QUEUE } else { "sales" };
    let script = include_str!("script.toml").replace("{user_queue}", queue);
    // The parser checks the script's references to queues and dispositions.
    let text = [include_str!("centre.toml"), include_str!("headset.toml"), &script].concat();
    let file = CentreFile::parse(&text).expect("the built-in file is valid");
    let object = Object::from(file.scripts[0].to_object().expect("the built-in script is valid"));
    let put = Put { rules: CLUSTER_VERSION_MAX, object, expected: None };
    client.administer(&Command::Config(ConfigCommand::Put(put)), REASON).await.map(drop)
}
