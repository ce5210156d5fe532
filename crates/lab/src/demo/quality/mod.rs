//! Adds recordings, transcripts and reviews to the generated history, through the cluster's API.

mod recordings;
mod reviews;

use bytes::Bytes;
use client::{Client, ClientError};
use tokio::task::spawn_blocking;

use self::recordings::DIALOGUES;
pub(super) use self::recordings::{Dialogue, RecordedCall};

/// The queue whose calls are recorded and reviewed.
pub(super) const QUEUE: &str = "billing";

/// Uploads the recordings and transcripts of `calls`, and reviews some of them.
pub(super) async fn install(
    operator: &Client,
    gateway: &Client,
    calls: &[RecordedCall],
) -> Result<(), ClientError> {
    for dialogue in &DIALOGUES {
        // The task fails only if the demo is stopping.
        let Ok(wav) = spawn_blocking(|| Bytes::from(dialogue.stereo_wav())).await else {
            return Ok(());
        };
        for call in calls.iter().filter(|call| call.dialogue.is_solved == dialogue.is_solved) {
            gateway.upload_recording(&call.part, wav.clone()).await?;
        }
    }
    reviews::configure(operator).await?;
    if calls.is_empty() {
        return Ok(());
    }
    let unscored = reviews::score_sample(operator, calls).await?;
    for call in calls {
        gateway.put_transcript(&call.part, call.dialogue.transcript()).await?;
    }
    let Some(call) = unscored.first() else { return Ok(()) };
    reviews::open_calibration(operator, call).await
}
