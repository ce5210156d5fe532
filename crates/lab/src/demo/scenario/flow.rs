//! The demo's IVR flow and its prompts.

use acd::command::{Command, ConfigCommand, Put};
use acd::config::Object;
use acd::features::ivr::Flow;
use acd::features::prompts::{PromptAudio, PromptCommand};
use acd::ids::PromptId;
use acd::limits::CLUSTER_VERSION_MAX;
use centre_file::CentreFile;
use client::{Client, ClientError};
use futures::future::try_join_all;

pub(crate) const REASON: Option<&str> = Some("demonstration");
const PROMPTS: [(&str, &[u8]); 10] = [
    ("anything-else", include_bytes!("prompts/anything-else.ogg")),
    ("enter-order", include_bytes!("prompts/enter-order.ogg")),
    ("goodbye", include_bytes!("prompts/goodbye.ogg")),
    ("invalid-choice", include_bytes!("prompts/invalid-choice.ogg")),
    ("leave-message", include_bytes!("prompts/leave-message.ogg")),
    ("main-menu", include_bytes!("prompts/main-menu.ogg")),
    ("message-saved", include_bytes!("prompts/message-saved.ogg")),
    ("order-shipped", include_bytes!("prompts/order-shipped.ogg")),
    ("welcome", include_bytes!("prompts/welcome.ogg")),
    ("your-order", include_bytes!("prompts/your-order.ogg")),
];

/// Returns the flow as it is before the user edits it. Voicemails go to a queue of the user, which
/// depends on whether the demo has a PBX.
pub(crate) fn initial_flow(has_pbx: bool) -> Flow {
    let queue = if has_pbx { super::headset::QUEUE } else { "support" };
    let flow = include_str!("flow.toml").replace("{user_queue}", queue);
    // The parser checks the flow's references to queues.
    let text = [include_str!("centre.toml"), include_str!("headset.toml"), &flow].concat();
    let file = CentreFile::parse(&text).expect("the built-in file is valid");
    file.flows[0].to_object().expect("the built-in flow is valid")
}

/// Uploads the prompts and creates the flow. The queues must exist.
pub(crate) async fn install(client: &Client, has_pbx: bool) -> Result<(), ClientError> {
    try_join_all(PROMPTS.map(|(id, file)| upload_prompt(client, id, file))).await?;
    let object = Object::from(initial_flow(has_pbx));
    let put = Put { rules: CLUSTER_VERSION_MAX, object, expected: None };
    client.administer(&Command::Config(ConfigCommand::Put(put)), REASON).await.map(drop)
}

async fn upload_prompt(client: &Client, id: &str, file: &'static [u8]) -> Result<(), ClientError> {
    let prompt = PromptId::new(id).expect("the built-in id is valid");
    let wav = audio::convert(file).expect("the built-in audio is valid");
    let asset = client.upload_prompt_audio(None, wav.into()).await?;
    let audio = vec![PromptAudio { language: None, asset }];
    client.administer(&PromptCommand::Put { prompt, audio }.into(), REASON).await.map(drop)
}
