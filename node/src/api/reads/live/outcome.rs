//! Looks up the outcome of an administrative request.

use acd::Centre;
use acd::ids::RequestId;
use acd::rejection::Rejection;
use acd::reply::Reply;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use tonic::Status;

use crate::api::reads::service::{ReadsService, Viewer};
use crate::errors;
use crate::submit::{self, Answer};

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(crate) async fn outcome(
        &self,
        request: api::GetOutcomeRequest,
    ) -> Result<api::GetOutcomeResponse, Status> {
        let id = <[u8; 16]>::try_from(&*request.id)
            .map_err(|_| errors::invalid_argument(error_text!("read-request-id-length")))?;
        let id = RequestId(u128::from_be_bytes(id));
        let taken = self.read_state(Viewer::Unscoped, request.linearizable, |centre, _| {
            // Knowing the random request id proves that the caller made the request.
            Ok(original_response(centre, id))
        });
        let (freshness, answer) = taken.await?;
        Ok(api::GetOutcomeResponse { freshness: Some(freshness), answer })
    }
}

/// Returns the original response to an administrative request, if this node still has it.
pub(in crate::api) fn original_response(centre: &Centre, id: RequestId) -> Option<api::Answer> {
    centre.first_answer(id).map(|first| answer_to_wire(&first.answer))
}

/// Encodes a command's result as a response without a log index.
pub(crate) fn answer_to_wire(result: &Result<Reply, Rejection>) -> api::Answer {
    submit::answer_to_wire(match result {
        Ok(reply) => Answer::Committed { index: 0, reply: reply.clone() },
        Err(why) => Answer::refused(0, why),
    })
}
