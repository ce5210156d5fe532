//! Checks a dismissal against the records, because the state has forgotten its closed contacts.

use acd::ids::ContactId;
use acd::record::{ContactRecord, DISMISSALS_MAX};
use acd::rejection::Rejection;
use openraft_rt::AsyncRuntime;
use proto::api::v1::Answer;
use proto::stored::v1::contact_command::Dismiss;
use storage::StorageError;
use storage::records::ErasedCustomers;
use tonic::{Response, Status};

use super::administration::AdministrationService;
use crate::api::common::intake::rejection_response;
use crate::api::common::missing_records::{
    peer_may_have_more, retry_later_response, still_replicating, unreadable_response,
};
use crate::api::reads::live::contacts::latest_records;
use crate::errors;

impl<RT: AsyncRuntime> AdministrationService<RT> {
    /// Returns the response that rejects `dismissal` if one of its contacts has no record in its
    /// queue. The state machine rejects live contacts, invalid ids and an oversized list.
    pub(super) async fn check_dismissal(
        &self,
        dismissal: Dismiss,
    ) -> Result<Option<Response<Answer>>, Status> {
        let Dismiss { queue, contacts } = dismissal;
        let ids = contacts.iter().take(DISMISSALS_MAX).filter_map(|id| ContactId::new(id).ok());
        let closed: Vec<_> =
            ids.filter(|id| self.state.view().centre().contact(id).is_none()).collect();
        let erased = ErasedCustomers::by(self.state.view().centre());
        let (records, state) = (self.records.clone(), self.state.clone());
        let find_unknown = move || -> Result<_, StorageError> {
            for id in closed {
                let is_in_queue =
                    |record: &ContactRecord| record.queues().iter().any(|it| it.as_str() == queue);
                let recent = state.recent_of_contact(&id);
                let found = latest_records(&records, &recent, &id, &erased, is_in_queue)?;
                if found.latest().is_none() {
                    return Ok(Some((id, found.is_incomplete(None))));
                }
            }
            Ok(None)
        };
        Ok(match RT::spawn_blocking(find_unknown).await.map_err(errors::internal)? {
            Ok(None) => None,
            Ok(Some((_, true))) if peer_may_have_more(&self.node) => {
                Some(retry_later_response(&still_replicating().message))
            }
            Ok(Some((id, _))) => {
                let why = Rejection::Unknown { kind: "contact", id: id.as_str().to_owned() };
                Some(rejection_response(&why))
            }
            Err(error) => Some(unreadable_response("", &error)),
        })
    }
}
