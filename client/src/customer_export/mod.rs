//! All data held on one customer, for a subject access request.
//!
//! Each part is read through the service that owns it, so nodes authorise and audit every read. What
//! the caller could not read is listed in [`CustomerExport::gaps`]. Do not hand out an export with
//! gaps unless the user has accepted them.

mod contacts;
mod files;
mod quality;

use std::collections::BTreeSet;

use acd::customer_id::{NUMBER_ATTRIBUTES, canonical, is_bare_number};
use acd::features::conversations::INBOX_ATTRIBUTE;
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;

use self::contacts::attribute;
pub use self::contacts::{
    Assignment, Attribute, CampaignRow, ExportedContact, ExportedLiveContact,
};
pub use self::files::ExportedFile;
use self::files::{FileLocation, stored_attachments};
pub use self::quality::ExportedComment;
use crate::message::Message;
use crate::transcript::Transcript;
use crate::{Bearer, Client, ClientError, Export, Question};

const PAGE_CONTACTS: u32 = 1_000;
const PAGE_MESSAGES: u32 = 200;
/// The attribute of a conversation whose sender has only claimed the customer's address.
const UNVERIFIED_ATTRIBUTE: &str = "unverified";

/// A reason why an export may lack some of the customer's data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
pub enum ExportGap {
    /// A node or site that may have further records is unreachable, or records are lost.
    Records,
    /// The caller's roles are limited to some queues, teams or sites.
    Scope,
    /// The caller lacks the listener role for stored recordings.
    Transcripts,
    /// The caller is no supervisor or admin, or the node is too old to search campaigns' lists.
    CampaignRows,
    /// The comments of a pending calibration are hidden from the caller.
    ReviewComments,
    /// The customer is a number without a country code, and the centre has no country to add.
    CountryCode,
    /// The files exceed 200 MiB, some of them are lost, or the caller may not read them all.
    Files,
}

impl ExportGap {
    /// Returns the name that JSON uses, such as `campaign-rows`.
    pub fn code(self) -> &'static str {
        match self {
            Self::Records => "records",
            Self::Scope => "scope",
            Self::Transcripts => "transcripts",
            Self::CampaignRows => "campaign-rows",
            Self::ReviewComments => "review-comments",
            Self::CountryCode => "country-code",
            Self::Files => "files",
        }
    }
}

/// Contacts with their messages.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Conversations {
    /// Closed contacts and consultations, oldest first.
    pub contacts: Vec<ExportedContact>,
    /// Live contacts.
    pub live: Vec<ExportedLiveContact>,
    /// The messages of all these contacts.
    pub messages: Vec<Message>,
    /// The voicemails, screenshots and sent files of these contacts.
    pub files: Vec<ExportedFile>,
}

/// All data held on a customer.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
pub struct CustomerExport {
    /// The state of the node that listed the contacts.
    #[serde(skip)]
    pub freshness: Option<api::Freshness>,
    /// Whether `gaps` has any entry.
    pub incomplete: bool,
    /// The reasons why data may be missing.
    pub gaps: BTreeSet<ExportGap>,
    /// The customer's other IDs, whose data is included.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub linked_customers: Vec<String>,
    /// The customer's own contacts.
    #[serde(flatten)]
    pub own: Conversations,
    /// Contacts whose sender only claimed the customer's address, and may be a stranger.
    pub unverified: Conversations,
    /// The customer's rows in campaigns' lists.
    pub campaign_rows: Vec<CampaignRow>,
    /// The transcript of each recorded part.
    pub call_transcripts: Vec<Transcript>,
    /// The comments of the contacts' quality reviews.
    pub review_comments: Vec<ExportedComment>,
    /// Calls whose recordings are hidden from the caller, or are not in the recording store.
    pub omitted_transcripts: Vec<String>,
    /// Calibrations whose comments are still hidden from the caller.
    pub omitted_reviews: Vec<u64>,
}

/// Sends the queries of one export.
#[derive(Clone, Copy)]
struct Source<'a> {
    client: &'a Client,
    owner: Option<&'a Bearer>,
    customer: &'a str,
    linearizable: bool,
}

impl Source<'_> {
    async fn query<Q: Question>(self, query: Q) -> Result<Q::Answer, ClientError> {
        query.put(self.client, self.owner).await
    }
}

impl CustomerExport {
    /// Reads the data of `customer`, on behalf of `owner` if given.
    ///
    /// # Errors
    ///
    /// Fails if the contacts or their messages cannot be read.
    pub async fn read(
        client: &Client,
        owner: Option<&Bearer>,
        customer: &str,
        linearizable: bool,
    ) -> Result<Self, ClientError> {
        let (source, mut export) =
            (Source { client, owner, customer, linearizable }, Self::default());
        export.add_contacts(source).await?;
        let attachments = export.add_messages(source).await?;
        let added = export.add_files(source, attachments).await;
        export.tolerate_outage(added)?;
        let added = export.add_rows_and_scripts(source).await;
        export.tolerate_outage(added)?;
        let added = export.add_quality(source).await;
        export.tolerate_outage(added)?;
        export.check_country_code(source).await;
        export.separate_unverified();
        export.incomplete = !export.gaps.is_empty();
        Ok(export)
    }

    fn add_gap_if(&mut self, is_missing: bool, gap: ExportGap) {
        self.gaps.extend(is_missing.then_some(gap));
    }

    /// Turns an outage into a gap, so that the user can still choose to export the rest.
    fn tolerate_outage(&mut self, result: Result<(), ClientError>) -> Result<(), ClientError> {
        let is_outage =
            matches!(result, Err(ClientError::Unavailable { .. } | ClientError::NotYet { .. }));
        self.add_gap_if(is_outage, ExportGap::Records);
        if is_outage { Ok(()) } else { result }
    }

    async fn add_contacts(&mut self, source: Source<'_>) -> Result<(), ClientError> {
        let mut request = api::ListRecordsRequest {
            linearizable: source.linearizable,
            customer: Some(source.customer.to_owned()),
            consultations: true,
            live: true,
            newest_first: true,
            page_size: PAGE_CONTACTS,
            ..Default::default()
        };
        loop {
            let page = source.query(Export(request.clone())).await?;
            self.add_gap_if(page.incomplete, ExportGap::Records);
            let now_ms = page.freshness.as_ref().map_or(0, |it| it.now_ms);
            self.own
                .live
                .extend(page.live.into_iter().map(|it| ExportedLiveContact::new(it, now_ms)));
            for api::RecordedContact { record, amendments } in page.contacts {
                self.add_gap_if(record.is_none(), ExportGap::Records);
                self.own.contacts.extend(record.map(|it| ExportedContact::new(&it, &amendments)));
            }
            (self.freshness, self.linked_customers) = (page.freshness, page.linked_customers);
            (request.live, request.after) = (false, page.next);
            if request.after.is_none() {
                self.own.contacts.reverse();
                return Ok(());
            }
        }
    }

    /// Returns the ids of the contacts that may have messages.
    fn conversation_ids(&self) -> Vec<String> {
        let closed = self.own.contacts.iter().filter(|it| it.record.conversation.is_some());
        let live =
            self.own.live.iter().filter(|it| attribute(&it.attributes, INBOX_ATTRIBUTE).is_some());
        closed.map(|it| it.contact.clone()).chain(live.map(|it| it.id.clone())).collect()
    }

    /// Adds the messages, and returns those of their attachments that the cluster stores.
    async fn add_messages(&mut self, source: Source<'_>) -> Result<Vec<FileLocation>, ClientError> {
        let mut attachments = Vec::new();
        for contact in self.conversation_ids() {
            let mut request = api::ListMessagesRequest {
                contact,
                limit: PAGE_MESSAGES,
                linearizable: source.linearizable,
                ..Default::default()
            };
            loop {
                let page = source.query(request.clone()).await?;
                self.add_gap_if(page.incomplete, ExportGap::Records);
                let last_seq = page.messages.last().map(|last| last.seq).filter(|_| page.more);
                attachments.extend(page.messages.iter().flat_map(stored_attachments));
                self.own.messages.extend(page.messages.into_iter().map(Message::from));
                let Some(last_seq) = last_seq else { break };
                request.after_seq = last_seq;
            }
        }
        Ok(attachments)
    }

    async fn add_rows_and_scripts(&mut self, source: Source<'_>) -> Result<(), ClientError> {
        let (linearizable, customer) = (source.linearizable, source.customer.to_owned());
        let mut request = api::FindCustomerDataRequest { linearizable, customer, after: None };
        loop {
            let page = match source.query(request.clone()).await {
                Err(ClientError::NotPermitted { .. }) => {
                    self.gaps.insert(ExportGap::Scope);
                    return Ok(());
                }
                // The only rejection is `needs-upgrade`, from a node that cannot search lists.
                Err(ClientError::Refused { .. }) => {
                    let has_lists = match source.query(api::ListCampaignsRequest::default()).await {
                        Err(ClientError::Refused { .. }) => false,
                        response => !response?.campaigns.is_empty(),
                    };
                    self.add_gap_if(has_lists, ExportGap::CampaignRows);
                    return Ok(());
                }
                page => page?,
            };
            for contact in &mut self.own.live {
                if let Some(progress) = page.scripts.get(&contact.id) {
                    contact.script = Some(progress.into());
                }
            }
            self.add_gap_if(page.rows_withheld, ExportGap::CampaignRows);
            self.campaign_rows.extend(page.rows.into_iter().map(CampaignRow::from));
            request.after = page.next;
            if request.after.is_none() {
                return Ok(());
            }
        }
    }

    /// Adds a gap if data may be held under the number's international form. Digits that match data,
    /// but no call's number, are a customer id.
    async fn check_country_code(&mut self, source: Source<'_>) {
        let id = canonical(source.customer);
        let is_calls_number = |attributes: &[Attribute]| {
            let mut numbers = NUMBER_ATTRIBUTES.iter().filter_map(|it| attribute(attributes, it));
            attribute(attributes, INBOX_ATTRIBUTE).is_none()
                && numbers.any(|it| canonical(it) == id)
        };
        let is_number = self.own.contacts.iter().any(|it| is_calls_number(&it.attributes))
            || self.own.live.iter().any(|it| is_calls_number(&it.attributes));
        let is_empty = self.own.contacts.is_empty()
            && self.own.live.is_empty()
            && self.campaign_rows.is_empty()
            && self.call_transcripts.is_empty();
        if is_bare_number(&id) && (is_empty || is_number) {
            // A plan that cannot be read leaves the same doubt as none.
            let response = source.query(api::ListCampaignsRequest::default()).await;
            let has_country = response.is_ok_and(|it| it.number_plan.is_some());
            self.add_gap_if(!has_country, ExportGap::CountryCode);
        }
    }

    fn separate_unverified(&mut self) {
        let is_claimed =
            |attributes: &[Attribute]| attribute(attributes, UNVERIFIED_ATTRIBUTE).is_some();
        let (own, unverified) = (&mut self.own, &mut self.unverified);
        unverified.contacts =
            own.contacts.extract_if(.., |it| is_claimed(&it.attributes)).collect();
        unverified.live = own.live.extract_if(.., |it| is_claimed(&it.attributes)).collect();
        let closed = unverified.contacts.iter().map(|it| &it.contact);
        let ids: BTreeSet<_> = closed.chain(unverified.live.iter().map(|it| &it.id)).collect();
        unverified.files = own.files.extract_if(.., |it| ids.contains(&it.contact)).collect();
        unverified.messages = own.messages.extract_if(.., |it| ids.contains(&it.contact)).collect();
    }
}

#[cfg(test)]
mod tests {
    use acd::text::Attributes;
    use proto::stored::v1 as stored;

    use super::*;

    #[test]
    fn unverified_contacts_and_their_messages_are_listed_apart() {
        let mut export = CustomerExport::default();
        for (contact, name) in [("own", "from"), ("claimed", UNVERIFIED_ATTRIBUTE)] {
            let attributes = Attributes::default().with_prepended(name, "true").unwrap();
            let attributes = attributes.as_bytes().to_vec().into();
            let record =
                stored::ContactRecord { contact: contact.into(), attributes, ..Default::default() };
            export.own.contacts.push(ExportedContact::new(&record, &[]));
            let message = api::RecordedMessage { contact: contact.into(), ..Default::default() };
            export.own.messages.push(message.into());
        }
        export.separate_unverified();
        for (list, id) in [(&export.own, "own"), (&export.unverified, "claimed")] {
            assert_eq!(Vec::from_iter(list.contacts.iter().map(|it| &it.contact)), [id]);
            assert_eq!(Vec::from_iter(list.messages.iter().map(|it| &it.contact)), [id]);
        }
    }
}
