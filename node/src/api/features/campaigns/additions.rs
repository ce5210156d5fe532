//! Stores further rows for an existing campaign.

use acd::level;
use acd::rejection::Rejection;
use dialler::list::{fit_addition, validate};
use dialler::refusals::refused_numbers;
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::api::v1::{UploadAdditionRequest, UploadAdditionResponse};
use proto::stored::v1::CallListPart;
use tonic::Status;

use super::refusals::stop_rows;
use super::{CampaignService, is_in_scope};
use crate::api::features::outbound::{compute, prepare_upload, require_level};
use crate::api::reads::service::Viewer;
use crate::errors;
use crate::rpc::Caller;

/// The size of a request beyond its rows.
pub(super) const OVERHEAD_BYTES: usize = 128;

impl<RT: AsyncRuntime> CampaignService<RT> {
    pub(super) async fn store_addition(
        &self,
        caller: &Caller,
        UploadAdditionRequest { campaign: id, rows }: UploadAdditionRequest,
    ) -> Result<UploadAdditionResponse, Status> {
        prepare_upload(&self.node).await?;
        require_level(&self.node, level::OUTBOUND_LIMITS)?;
        let read =
            self.reads.read_state(Viewer::Caller(&caller.principal), false, |centre, scope| {
                let found =
                    centre.campaigns().find(|it| it.id.as_str() == id && is_in_scope(it, scope));
                Ok(found.map(|it| (it.list.clone(), it.progress.rows())))
            });
        let Some((list, known_rows)) = read.await?.1 else {
            return Err(errors::not_found(errors::rejection(&Rejection::Unknown {
                kind: "campaign",
                id,
            })));
        };
        let addition = rows.unwrap_or_default();
        let check = move || validate(&addition).map(|()| (refused_numbers(&addition), addition));
        let (refused, mut addition) = compute::<RT, _>(check).await?;
        stop_rows(&self.node, caller, refused).await?;
        let mut assets = Vec::new();
        for part in list {
            assets.push(self.node.assets().read(part.asset).await?);
        }
        let fit = move || {
            fit_addition(&mut addition, assets)?;
            Ok((addition.rows.len() as u32, addition.encode_to_vec()))
        };
        let part = match compute::<RT, _>(fit).await? {
            (0, _) => None,
            (rows, content) => Some(CallListPart {
                asset: Some(self.node.assets().publish(content.into()).await?.into()),
                rows,
            }),
        };
        Ok(UploadAdditionResponse { part, known_rows })
    }
}
