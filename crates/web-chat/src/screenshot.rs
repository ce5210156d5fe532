//! Receives a visitor's image in an open chat. The image is never decoded.

use std::sync::Arc;

use acd::channel::Channel;
use acd::features::conversations::limits::SCREENSHOT_BYTES_MAX;
use acd::features::conversations::{ConversationCommand, ConversationRoute, MessageContent};
use acd::text::{Attributes, Label};
use axum::extract::{Request, State};
use axum::http::StatusCode;
use client::ClientError;
use data_encoding::BASE64;
use http_api::public::client_key;
use proto::api::v1::UploadScreenshotRequest;
use proto::stored::v1 as stored;
use serde::Deserialize;
use tonic::Code;

use crate::error::ChatError;
use crate::limits::BODY_BYTES_MAX;
use crate::state::{ChatState, bounded};
use crate::visitor::VisitorRequest;

#[derive(Deserialize)]
struct NewScreenshot {
    /// The idempotency key.
    id: String,
    /// The file, in base64.
    image: String,
}

/// Returns the media subtype of a raster image, which is also its extension.
fn image_format(file: &[u8]) -> Option<&'static str> {
    let signatures: [(usize, &[u8], _); 4] = [
        (0, b"\x89PNG\r\n", "png"),
        (0, b"\xff\xd8\xff", "jpeg"),
        (0, b"GIF8", "gif"),
        (8, b"WEBP", "webp"),
    ];
    let found = signatures
        .into_iter()
        .find(|(at, magic, _)| file.get(*at..).is_some_and(|it| it.starts_with(magic)));
    found.map(|(.., format)| format)
}

pub(crate) async fn send(
    State(state): State<Arc<ChatState>>,
    request: Request,
) -> Result<StatusCode, ChatError> {
    // The limits come first, because they also bound the memory for request bodies.
    state
        .limits
        .screenshots
        .charge(client_key(request.extensions()).expect("the listener identifies clients"))?;
    state.limits.all_screenshots.charge(())?;
    let bytes_max = BASE64.encode_len(SCREENSHOT_BYTES_MAX) + BODY_BYTES_MAX;
    let VisitorRequest { thread, body: NewScreenshot { id, image }, .. } =
        VisitorRequest::parse(request, &state, bytes_max).await?;
    let file = BASE64.decode(image.as_bytes()).map_err(|_| ChatError::BadImage)?;
    let format = image_format(&file)
        .filter(|_| file.len() <= SCREENSHOT_BYTES_MAX)
        .ok_or(ChatError::BadImage)?;
    let (id, inbox) = (Label::new(&id)?, state.config.name.clone());

    let upload = UploadScreenshotRequest {
        inbox: inbox.to_string(),
        thread: thread.as_str().to_owned(),
        content: file.into(),
    };
    let asset = bounded(&state.limits.concurrent_commands, state.client().ask(upload))
        .await?
        .map_err(|error| {
            tracing::warn!(%error, "screenshot upload failed");
            match error {
                ClientError::Refused { .. }
                | ClientError::Failed { code: Code::InvalidArgument, .. } => ChatError::Rejected,
                _ => ChatError::Unavailable,
            }
        })?;
    let file = stored::MessageAttachment {
        name: format!("screenshot.{format}"),
        media_type: format!("image/{format}"),
        bytes: asset.bytes,
        asset: Some(asset),
    };
    let content = MessageContent::new(stored::MessageContent {
        attachments: vec![file],
        ..Default::default()
    })?;
    // The route only marks the message as the customer's: an image never opens a chat.
    let route = Some(Box::new(ConversationRoute::new(
        state.config.queue.clone(),
        Channel::Chat,
        Attributes::default(),
    )));
    let command =
        ConversationCommand::Receive { inbox, thread, id, content, route, progress: None };
    state.submit(command).await.map(|()| StatusCode::NO_CONTENT)
}
