//! The audio of voicemails.

use hyper::Response;
use hyper::header::HeaderMap;

use super::prompts::{AudioFile, WAV, audio_response};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::Body;
use crate::routing::{Access, ResourceId, Route};

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/contacts/{contact}/voicemail", Access::KeyOrSession, download)
            .calls("Voicemails/GetAudio")
            .with_docs(
                "getVoicemailAudio",
                "Get the audio of a voicemail",
                "Requires the listener role, or an agent who has the contact or serves its customer. Recorded in the audit log.",
            )
            .with_media_type(WAV)
            .with_response::<AudioFile>(&[
                (200, "A WAV file: 8 kHz, mono, 16-bit."),
                (206, "The part of the file that the `Range` header selects."),
            ]),
    ]
}

async fn download(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    let wav = context.client.voicemail_audio(Some(&context.key), &contact).await?;
    Ok(audio_response(wav, &headers))
}
