//! A visitor's event stream. Each event has the thread's new messages and its whole status.

use std::convert::Infallible;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use acd::ids::ThreadKey;
use axum::body::Body;
use axum::extract::State;
use axum::response::IntoResponse;
use client::ClientError;
use futures::{StreamExt, stream};
use http_api::public::Permit;
use proto::api::v1::thread_status::Stage;
use proto::api::v1::{GetThreadRequest, RecordedMessage, ThreadStatus};
use proto::stored::v1::MessageAuthor;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::time::timeout;
use tonic::Code;

use crate::error::ChatError;
use crate::state::{Availability, ChatState, bounded};
use crate::threads::ThreadView;
use crate::visitor::VisitorRequest;

/// The longest time between two events, by which both ends detect a dead connection.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(5);
/// The number of messages per event, and of earlier messages that a new page shows.
pub(crate) const PAGE_SIZE: u32 = 100;
const HEADERS: [(&str, &str); 3] = [
    ("content-type", "text/event-stream"),
    ("cache-control", "no-store"),
    ("x-accel-buffering", "no"),
];

#[derive(Deserialize)]
pub(crate) struct Resumption {
    /// The `after` of the last event that the widget received.
    after: Option<String>,
}

pub(crate) async fn stream(
    State(state): State<Arc<ChatState>>,
    VisitorRequest { address, thread, body, .. }: VisitorRequest<Resumption>,
) -> Result<impl IntoResponse, ChatError> {
    let permit = state.limits.streams.acquire(&address);
    let _permit = permit.map_err(|_| ChatError::TooManyRequests(HEARTBEAT_INTERVAL))?;
    let view = state.threads().subscribe(thread.clone()).ok_or(ChatError::Unavailable)?;
    let mut events = VisitorEvents {
        state,
        thread,
        view,
        complete_until: body.after,
        next_page: None,
        read_index: None,
        _permit,
    };
    let first = events.current().await?;
    let rest = stream::unfold(events, |mut events| async { Some((events.next().await?, events)) });
    let frames = stream::iter([first]).chain(rest);
    let frames = frames.map(|event| Ok::<_, Infallible>(format!("data: {event}\n\n")));
    Ok((HEADERS, Body::from_stream(frames)))
}

struct VisitorEvents {
    state: Arc<ChatState>,
    thread: ThreadKey,
    view: watch::Receiver<ThreadView>,
    /// The cursor up to which no message is missing. It stays behind while the node's records have
    /// gaps, so that later reads fill them. The widget ignores repeated messages.
    complete_until: Option<String>,
    /// The cursor from which an unfinished read continues.
    next_page: Option<String>,
    /// The `messages_index` of the last read, unless that read may have had gaps.
    read_index: Option<u64>,
    _permit: Permit<IpAddr>,
}

impl VisitorEvents {
    /// Waits for a change or a heartbeat. `None` ends the stream, and the widget reconnects.
    async fn next(&mut self) -> Option<Value> {
        if self.next_page.is_none()
            && let Ok(changed) = timeout(HEARTBEAT_INTERVAL, self.view.changed()).await
        {
            changed.ok()?;
        }
        self.current().await.ok()
    }

    async fn current(&mut self) -> Result<Value, ChatError> {
        let ThreadView { status, messages_index } = self.view.borrow_and_update().clone();
        let is_current = self.next_page.is_none() && self.read_index == Some(messages_index);
        let messages = if is_current { Vec::new() } else { self.read_page(messages_index).await? };
        Ok(json!({
            "messages": messages.into_iter().filter_map(message_json).collect::<Vec<_>>(),
            "after": self.complete_until,
            "others": self.state.config.others,
            "status": status_json(&status, *self.state.availability.borrow()),
        }))
    }

    async fn read_page(&mut self, min_index: u64) -> Result<Vec<RecordedMessage>, ChatError> {
        let after = self.next_page.take().or_else(|| self.complete_until.clone());
        let is_contiguous = after == self.complete_until;
        let request = GetThreadRequest {
            inbox: self.state.config.name.as_str().to_owned(),
            thread: self.thread.as_str().to_owned(),
            after,
            limit: PAGE_SIZE,
            min_index,
            ..Default::default()
        };
        let client = self.state.client();
        let page = bounded(&self.state.limits.concurrent_reads, client.ask(request)).await?;
        let page = page.map_err(|error| match error {
            ClientError::Failed { code: Code::InvalidArgument, .. } => {
                ChatError::BadRequest("`after` must come from an earlier event".to_owned())
            }
            error => {
                tracing::debug!(%error, "chat transcript read failed");
                ChatError::Unavailable
            }
        })?;
        let last = page.messages.last().map(|message| message.cursor.clone());
        let is_complete = is_contiguous && !page.incomplete;
        if is_complete && last.is_some() {
            self.complete_until.clone_from(&last);
        }
        self.read_index = is_complete.then_some(min_index);
        self.next_page = last.filter(|_| page.more);
        Ok(page.messages)
    }
}

/// Returns what a visitor may see of a message. An agent's id is a user name, and stays private.
fn message_json(recorded: RecordedMessage) -> Option<Value> {
    let posted = recorded.message?;
    let is_own = posted.author() == MessageAuthor::Customer;
    let content = posted.content?;
    Some(json!({
        "cursor": recorded.cursor,
        "seq": recorded.seq,
        "at": recorded.at_ms,
        "id": is_own.then_some(posted.id),
        "name": if is_own { content.sender_name.as_str() } else { public_name(&content.sender_name) },
        "text": content.text,
        "image": content.attachments.first().map(|file| &file.name),
    }))
}

/// Returns the first word of an agent's name, because a full name lets any visitor identify the agent.
fn public_name(name: &str) -> &str {
    name.split(|c: char| c.is_whitespace() || c == ',')
        .find(|word| !word.is_empty())
        .unwrap_or_default()
}

fn status_json(
    status: &ThreadStatus,
    Availability { closed, opens, is_unstaffed }: Availability,
) -> Value {
    match status.stage() {
        Stage::Unspecified => json!({ "stage": "idle", "closed": closed, "opens": opens }),
        Stage::Waiting => {
            let mut waiting = json!({ "stage": "waiting", "position": status.position });
            if is_unstaffed {
                waiting["unstaffed"] = true.into();
            }
            waiting
        }
        Stage::Connected => {
            let agent = public_name(&status.agent_name);
            json!({ "stage": "connected", "agent": agent, "typing": status.agent_typing })
        }
    }
}

#[cfg(test)]
mod tests {
    use proto::stored::v1::{MessageContent, PostedMessage};

    use super::*;

    #[test]
    fn visitors_see_one_word_of_an_agents_name() {
        let name_in_message = |author: MessageAuthor, name: &str| {
            let content = Some(MessageContent { sender_name: name.into(), ..Default::default() });
            let message =
                Some(PostedMessage { author: author.into(), content, ..Default::default() });
            message_json(RecordedMessage { message, ..Default::default() }).unwrap()["name"].take()
        };
        for (name, shown) in
            [("Olha Koval", "Olha"), ("Коваль,\u{a0}Ольга", "Коваль"), ("Ivo", "Ivo")]
        {
            assert_eq!(name_in_message(MessageAuthor::Agent, name), shown);
            assert_eq!(name_in_message(MessageAuthor::Customer, name), name);
            let (stage, agent_name) = (Stage::Connected.into(), name.to_owned());
            let status = ThreadStatus { stage, agent_name, ..Default::default() };
            assert_eq!(status_json(&status, Availability::default())["agent"], shown);
        }
    }
}
