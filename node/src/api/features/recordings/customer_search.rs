//! Finds a customer's parts by their hashes, for an export or the plan of an erasure.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use acd::customer_id::plain;
use acd::limits::CUSTOMER_BYTES_MAX;
use i18n::error_text;
use i18n::numbers::customer_id_variants;
use openraft_rt::AsyncRuntime;
use proto::api::v1::FindRecordingsResponse;
use proto::peer::v1::CustomerHashes;
use tonic::Status;

use super::customer_hashes::{hash_id, value_of};
use super::holder::Holder;
use super::holders::{call_all, within};
use super::service::RecordingService;
use super::validation::{parse_part, require};
use crate::api::auth::permissions::{READER_ROLES, scope_of};
use crate::api::reads::records::access::audit_recording_search;
use crate::errors;
use crate::rpc::Caller;

const PARTS_MAX: usize = 5_000;
/// Keeps an export or an erasure within its client's deadline while every holder is down.
const HOLDER_TIMEOUT: Duration = Duration::from_secs(4);

impl<RT: AsyncRuntime> Holder<RT> {
    pub async fn find_by_customer(
        self: &Arc<Self>,
        request: CustomerHashes,
    ) -> Result<FindRecordingsResponse, Status> {
        let wanted: BTreeSet<_> = request.hashes.iter().map(value_of).collect();
        let mut keys: Vec<_> = request.hashes.iter().map(|hash| hash.low).collect();
        keys.sort_unstable();
        self.with_store(move |_, store, rules| {
            let hours = store.hours_with_keys(&keys).into_iter().rev();
            let mut found = hours.flat_map(|hour| store.entries(hour)).filter(|part| {
                let mut hashes = part.attribution.customer.iter().flat_map(|it| &it.hashes);
                hashes.any(|hash| wanted.contains(&value_of(hash))) && rules.is_kept(part)
            });
            let parts = found.by_ref().take(PARTS_MAX).map(|part| part.outline()).collect();
            let incomplete = found.next().is_some() || !store.is_complete();
            Ok(FindRecordingsResponse { parts, incomplete })
        })
        .await
    }
}

impl<RT: AsyncRuntime> RecordingService<RT> {
    pub(super) async fn find_parts(
        &self,
        caller: &Caller,
        customer: String,
    ) -> Result<FindRecordingsResponse, Status> {
        let limit = error_text!("recording-customer-id-length", max = CUSTOMER_BYTES_MAX);
        require((1..=CUSTOMER_BYTES_MAX).contains(&customer.len()), limit)?;
        let (node, rules) = (&self.context.node, self.rules.current().await?);
        let (key, board, scope, is_recording) = {
            let view = node.state().view();
            let centre = view.centre();
            let scope = scope_of(centre, &caller.principal, READER_ROLES);
            (centre.erasures().key(), centre.board(), scope, centre.records_calls())
        };
        let scope =
            scope.map_err(|why| why.action_status(&error_text!("permission-action-reading")))?;
        // In a centre that records nothing, an unreachable node does not make exports incomplete.
        let has_store = self.holders.is_enabled().unwrap_or(is_recording);
        let Some(key) = key.filter(|_| has_store && rules.stores_attributions()) else {
            return Ok(FindRecordingsResponse::default());
        };
        let typed = customer.clone();
        let hashes = RT::spawn_blocking(move || {
            let mut ids = customer_id_variants(&board, &typed);
            ids.push(plain(&typed).into_owned());
            CustomerHashes { hashes: ids.iter().map(|id| hash_id(key, id)).collect() }
        });
        let hashes = hashes.await.map_err(errors::internal)?;
        let (lists, unreachable) = call_all(self.holders.nearest_first(), |link| {
            within::<RT, _>(HOLDER_TIMEOUT, link.find_by_customer(hashes.clone()))
        })
        .await;
        let incomplete = !unreachable.is_empty() || lists.iter().any(|list| list.incomplete);
        let mut parts = BTreeMap::new();
        for part in lists.into_iter().flat_map(|list| list.parts) {
            let entry = parse_part(Some(&part))?;
            if rules.is_in_scope(&scope, &entry) {
                parts.insert(entry.key, part);
            }
        }
        audit_recording_search(node, caller, &customer, parts.len()).await?;
        Ok(FindRecordingsResponse { parts: parts.into_values().collect(), incomplete })
    }
}
