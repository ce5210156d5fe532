//! The survey after a chat.

use std::sync::Arc;

use axum::extract::State;
use axum::http::StatusCode;
use proto::api::v1::{GetThreadRequest, RecordedMessage};
use proto::stored::v1::MessageAuthor;
use proto::stored::v1::contact_command::RecordSurvey;
use serde::{Deserialize, Serialize};

use crate::error::ChatError;
use crate::events::PAGE_SIZE;
use crate::state::{ChatState, bounded};
use crate::visitor::VisitorRequest;

/// A question that the widget can ask after a chat.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum SurveyQuestion {
    /// Satisfaction, from 1 to 5.
    Csat,
    /// Likelihood to recommend, from 0 to 10.
    Nps,
}

#[derive(Deserialize)]
pub(crate) struct SurveyAnswer {
    question: SurveyQuestion,
    score: u32,
}

/// Records an answer about the visitor's last chat. The request names no contact, so a visitor can
/// rate only their own.
pub(crate) async fn record_answer(
    State(state): State<Arc<ChatState>>,
    VisitorRequest { address, thread, body, .. }: VisitorRequest<SurveyAnswer>,
) -> Result<StatusCode, ChatError> {
    let (csat, nps) = match (body.question, body.score) {
        (SurveyQuestion::Csat, score @ 1..=5) => (Some((score - 1) * 25), None),
        (SurveyQuestion::Nps, score @ 0..=10) => (None, Some(score)),
        _ => {
            let why = "`score` must be 1 to 5 for `csat`, and 0 to 10 for `nps`";
            return Err(ChatError::BadRequest(why.to_owned()));
        }
    };
    if !state.config.survey.contains(&body.question) {
        return Err(ChatError::NoSurvey);
    }
    state.limits.messages.charge(address)?;
    let request = GetThreadRequest {
        inbox: state.config.name.as_str().to_owned(),
        thread: thread.as_str().to_owned(),
        limit: PAGE_SIZE,
        min_index: state.threads().index().ok_or(ChatError::Unavailable)?,
        ..Default::default()
    };
    let client = state.client();
    let page = bounded(&state.limits.concurrent_reads, client.ask(request)).await?;
    let page = page.map_err(|error| {
        tracing::debug!(%error, "chat transcript read failed");
        ChatError::Unavailable
    })?;
    let missing = if page.incomplete { ChatError::Unavailable } else { ChatError::NoSurvey };
    let contact = last_chat_if_answered(&page.messages).ok_or(missing)?.to_owned();
    let survey = RecordSurvey { contact, csat, nps };
    state.commit(client.record_survey(None, &survey)).await.map(|()| StatusCode::NO_CONTENT)
}

/// Returns the contact of a thread's last chat, if an agent replied in that chat.
fn last_chat_if_answered(messages: &[RecordedMessage]) -> Option<&str> {
    let contact = messages.last()?.contact.as_str();
    let mut posted = messages.iter().filter(|it| it.contact == contact).flat_map(|it| &it.message);
    posted.any(|message| message.author() == MessageAuthor::Agent).then_some(contact)
}
