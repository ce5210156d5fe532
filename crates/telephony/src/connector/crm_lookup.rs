//! Optional CRM lookup for new callers before they are enqueued.

use std::collections::HashMap;
use std::sync::Arc;

use client::{ClientError, Committed};
use proto::stored::v1::Enqueue;
use proto::stored::v1::contact_command::Command;
use tokio::time::Instant;
use upstream::contact::{CALLBACK_ATTRIBUTE, decode_attributes};
use upstream::crm::{Crm, EnrichedContact};

use super::background_requests::BackgroundResult;
use super::{Connector, Scheduled};
use crate::config::ConnectorConfig;

/// The state of the CRM lookups that are made for new callers before they are enqueued.
pub(super) struct NewCallers {
    pub crm: Arc<Crm>,
    /// The original enqueue commands, without the data from the CRM lookup, by contact id. They are
    /// the fallback if the cluster rejects the CRM's data.
    originals: HashMap<String, Enqueue>,
}

impl NewCallers {
    pub fn new(config: &ConnectorConfig) -> Self {
        let crm =
            Crm::new(config.lookup_secret.clone(), config.numbers.clone(), config.services.clone());
        let crm = Arc::new(crm);
        crm.start_probing();
        Self { crm, originals: HashMap::new() }
    }
}

impl Connector {
    pub(super) fn enqueue(&mut self, new: Enqueue) {
        if !self.new_callers.crm.may_need_lookup(&new.queue) {
            return self.submit(Command::Enqueue(new));
        }
        let crm = self.new_callers.crm.clone();
        self.spawn_request(async move {
            Some(BackgroundResult::CrmLookup(Box::new(crm.enrich(new).await)))
        });
    }

    pub(super) fn enqueue_after_lookup(&mut self, looked_up: EnrichedContact) {
        let EnrichedContact { mut contact, original } = looked_up;
        if let Some(original) = &original {
            self.remove_secrets(&mut contact, original);
        }
        let number = decode_attributes(&contact.attributes).remove(CALLBACK_ATTRIBUTE);
        self.with_call(&contact.contact, |call| call.set_callback_number(number));
        self.new_callers
            .originals
            .extend(original.map(|original| (contact.contact.clone(), original)));
        self.submit(Command::Enqueue(contact));
    }

    /// Retries a rejected enqueue without the invalid data that the CRM lookup added, such as an
    /// unknown agent. Returns `false` if `result` is not a rejection, or `command` is not an
    /// enqueue with CRM data.
    pub(super) fn retry_corrected_enqueue(
        &mut self,
        command: &Command,
        result: &Result<Committed, ClientError>,
    ) -> bool {
        let Command::Enqueue(new) = command else { return false };
        let Some(plain) = self.new_callers.originals.remove(&new.contact) else { return false };
        let Err(ClientError::Refused { message, .. }) = result else { return false };
        self.new_callers.crm.warn_rate_limited(&new.queue, message);
        let refused = EnrichedContact { contact: new.clone(), original: Some(plain) };
        self.enqueue_after_lookup(refused.fallback_after_rejection(message));
        true
    }

    /// Reads the queues' CRM lookup settings, and schedules the next refresh.
    pub(super) fn refresh_crm_rules(&mut self) {
        self.timeline.schedule(
            Instant::now() + self.new_callers.crm.refresh_delay(),
            Scheduled::ReadLookupRules,
        );
        let (crm, client) = (self.new_callers.crm.clone(), self.cluster.client.clone());
        self.spawn_request(async move {
            crm.read_rules(&client).await;
            None
        });
    }
}
