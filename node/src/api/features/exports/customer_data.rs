//! Finds the data of a customer that is in no record: campaign rows and live script answers.

use acd::contact::Contact;
use acd::customer_id::canonical;
use acd::features::campaigns::{Campaign, MANAGERS};
use acd::limits::CUSTOMER_BYTES_MAX;
use acd::text::Label;
use dialler::list::Eraser;
use i18n::error_text;
use i18n::numbers::customer_id_variants;
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::find_customer_data_response::CampaignRow;
use proto::stored::v1::{CallListRow, CallListRows};
use tonic::Status;

use crate::api::auth::permissions::scope_of;
use crate::api::common::catch_up::ensure_erasures_applied;
use crate::api::context::ServiceContext;
use crate::api::reads::has_any;
use crate::api::reads::records::access::audit_customer_data_export;
use crate::api::reads::service::Viewer;
use crate::errors;
use crate::node::Node;
use crate::rpc::Caller;

pub(super) async fn find<RT: AsyncRuntime>(
    ServiceContext { node, reads, .. }: &ServiceContext<RT>,
    caller: &Caller,
    request: api::FindCustomerDataRequest,
) -> Result<api::FindCustomerDataResponse, Status> {
    let api::FindCustomerDataRequest { linearizable, customer, after } = request;
    if !(1..=CUSTOMER_BYTES_MAX).contains(&customer.len()) {
        let why = error_text!("recording-customer-id-length", max = CUSTOMER_BYTES_MAX);
        return Err(errors::invalid_argument(why));
    }
    ensure_erasures_applied(node).await?;
    let (principal, is_first, wanted) = (&caller.principal, after.is_none(), customer.clone());
    let scan = reads.scan(
        Viewer::Unscoped,
        linearizable,
        |centre, _| {
            let mut remaining =
                centre.campaigns().filter(|it| Some(it.id.as_str()) > after.as_deref());
            let search = remaining.next().map(|campaign| ListSearch {
                campaign: campaign.clone(),
                eraser: (campaign.pending_erasure != 0).then(|| Eraser::new(centre, campaign)),
                id_columns: centre.customer_attributes().to_vec(),
            });
            let is_manager =
                scope_of(centre, principal, MANAGERS).is_ok_and(|scope| scope.is_everything());
            Ok((search, remaining.next().is_some(), is_manager))
        },
        move |board, _, state| {
            let ids = customer_id_variants(board, &wanted);
            let script_of = |contact: &Contact| {
                let progress = contact.script_progress()?;
                (is_first && has_any(&contact.customers(), &ids))
                    .then(|| (contact.id.to_string(), progress.into()))
            };
            let scripts = board.contacts().filter_map(script_of).collect();
            (api::FindCustomerDataResponse { scripts, ..Default::default() }, ids, state)
        },
    );
    let (_, (mut found, ids, (search, has_more, is_manager))) = scan.await?;
    if let Some(search) = search {
        found.next = has_more.then(|| search.campaign.id.to_string());
        let rows = search.run(node, &ids).await?;
        match is_manager {
            true => found.rows = rows,
            false => found.rows_withheld = !rows.is_empty(),
        }
    }
    let count = found.rows.len() + found.scripts.len() + usize::from(found.rows_withheld);
    if count > 0 {
        audit_customer_data_export(node, caller, &customer, count).await?;
    }
    Ok(found)
}

/// A search of one campaign's list.
struct ListSearch {
    campaign: Campaign,
    /// Present while the list still has the rows of erased customers.
    eraser: Option<Eraser>,
    /// The columns besides `customer` that identify a customer.
    id_columns: Vec<Label>,
}

impl ListSearch {
    /// Returns the rows of the customer with any of `ids`.
    async fn run<RT: AsyncRuntime>(
        &self,
        node: &Node<RT>,
        ids: &[String],
    ) -> Result<Vec<CampaignRow>, Status> {
        let (mut found, mut first_row) = (Vec::new(), 0);
        for part in &self.campaign.list {
            let content = node.assets().read(part.asset).await?;
            let (eraser, id_columns, ids) =
                (self.eraser.clone(), self.id_columns.clone(), ids.to_vec());
            let search = RT::spawn_blocking(move || {
                CallListRows::decode(content).map(|mut list| {
                    if let Some(eraser) = eraser {
                        eraser.apply(&mut list);
                    }
                    (matching_rows(&list, &id_columns, &ids), list.columns)
                })
            });
            let (rows, columns) =
                search.await.map_err(errors::internal)?.map_err(errors::internal)?;
            for (at, row) in rows {
                let state = self.campaign.progress.get(first_row + at);
                found.push(CampaignRow {
                    campaign: self.campaign.id.to_string(),
                    columns: columns.clone(),
                    row: Some(row),
                    result: state.map_or(0, |state| state.result.into()),
                    attempts: state.map_or(0, |state| state.attempts),
                });
            }
            first_row += part.rows;
        }
        Ok(found)
    }
}

/// Returns the rows whose number or customer id is among `ids`, with their positions.
fn matching_rows(
    list: &CallListRows,
    id_columns: &[Label],
    ids: &[String],
) -> Vec<(u32, CallListRow)> {
    let is_id = |name: &str| name == "customer" || id_columns.iter().any(|it| it.as_str() == name);
    let is_match = |row: &CallListRow| {
        let mut values = list.columns.iter().zip(&row.values);
        ids.contains(&row.number)
            || values
                .any(|(name, value)| is_id(name) && ids.contains(&canonical(value).into_owned()))
    };
    (0..)
        .zip(&list.rows)
        .filter(|(_, row)| is_match(row))
        .map(|(at, row)| (at, row.clone()))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_match_by_number_and_by_id_columns_only() {
        let row = |number: &str, values: [&str; 3]| CallListRow {
            number: number.into(),
            values: values.map(String::from).into(),
            ..CallListRow::default()
        };
        let list = CallListRows {
            columns: ["customer", "email", "referrer"].map(String::from).into(),
            rows: vec![
                row("+380441234567", ["", "", ""]),
                row("+380440000001", ["", "Anna@Example.org", ""]),
                row("+380440000002", ["", "", "anna@example.org"]),
                row("+380440000003", ["+380 44 123-45-67", "", ""]),
            ],
            ..CallListRows::default()
        };
        let ids = ["+380441234567", "anna@example.org"].map(String::from);
        let found = matching_rows(&list, &[Label::new("email").unwrap()], &ids);
        assert_eq!(Vec::from_iter(found.iter().map(|(at, _)| *at)), [0, 1, 3]);
    }
}
