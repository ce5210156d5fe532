//! Changes that integrations make to contacts.

use proto::api::v1::contact_updates_client::ContactUpdatesClient;
use proto::stored::v1::contact_command::{Annotate, Discard, RecordSurvey, Update};

use super::level_5::explain_missing_service;
use crate::secrets::bearer::{Bearer, on_behalf_of};
use crate::{Client, ClientError, Committed};

impl Client {
    /// Changes a waiting contact's priority, queue or attributes, on behalf of `owner` if given.
    pub async fn update_contact(
        &self,
        owner: Option<&Bearer>,
        command: &Update,
    ) -> Result<Committed, ClientError> {
        self.command(|channel| async move {
            let request = on_behalf_of(owner, command.clone());
            explain_missing_service(ContactUpdatesClient::new(channel).update(request).await)
        })
        .await
    }

    /// Adds notes or a disposition to a live or closed contact, on behalf of `owner` if given.
    pub async fn annotate_contact(
        &self,
        owner: Option<&Bearer>,
        command: &Annotate,
    ) -> Result<Committed, ClientError> {
        self.command(|channel| async move {
            let request = on_behalf_of(owner, command.clone());
            explain_missing_service(ContactUpdatesClient::new(channel).annotate(request).await)
        })
        .await
    }

    /// Records a customer's survey answers about a live or closed contact, on behalf of `owner` if
    /// given. Questions that the customer has already answered are ignored.
    pub async fn record_survey(
        &self,
        owner: Option<&Bearer>,
        command: &RecordSurvey,
    ) -> Result<Committed, ClientError> {
        self.command(|channel| async move {
            let request = on_behalf_of(owner, command.clone());
            explain_missing_service(ContactUpdatesClient::new(channel).record_survey(request).await)
        })
        .await
    }

    /// Closes an unanswered contact without counting it, on behalf of `owner` if given.
    pub async fn discard_contact(
        &self,
        owner: Option<&Bearer>,
        command: &Discard,
    ) -> Result<Committed, ClientError> {
        self.command(|channel| async move {
            let request = on_behalf_of(owner, command.clone());
            explain_missing_service(ContactUpdatesClient::new(channel).discard(request).await)
        })
        .await
    }
}
