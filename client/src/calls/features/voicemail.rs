//! Delivery and playback of voicemails.

use bytes::Bytes;
use proto::api::v1 as api;
use proto::api::v1::voicemails_client::VoicemailsClient;

use super::level_5::{explain_missing_service, explain_upgrade};
use crate::secrets::bearer::{Bearer, on_behalf_of};
use crate::{Client, ClientError, Committed};

/// The size of a one-minute voicemail, which determines the deadline of a download.
const TYPICAL_BYTES: u64 = 960_000;

impl Client {
    /// Enqueues a voicemail, once a majority of sites has stored its audio. A retry with the same
    /// contact id and audio is idempotent.
    pub async fn deliver_voicemail(
        &self,
        voicemail: &api::DeliverVoicemailRequest,
    ) -> Result<Committed, ClientError> {
        let deliver = |channel| async move {
            explain_missing_service(VoicemailsClient::new(channel).deliver(voicemail.clone()).await)
        };
        // The audio travels twice: to a node, and from that node to the other sites.
        self.for_transfer(2 * voicemail.wav.len() as u64).command(deliver).await
    }

    /// Returns the WAV file of the voicemail `contact`, on behalf of `owner` if given.
    pub async fn voicemail_audio(
        &self,
        owner: Option<&Bearer>,
        contact: &str,
    ) -> Result<Bytes, ClientError> {
        let get = |channel| async move {
            let request = api::GetVoicemailAudioRequest { contact: contact.to_owned() };
            VoicemailsClient::new(channel).get_audio(on_behalf_of(owner, request)).await
        };
        let audio = self.for_transfer(TYPICAL_BYTES).read(get).await;
        Ok(audio.map_err(explain_upgrade)?.wav)
    }
}
