//! Lists erased customers, for the copy of the list kept outside the cluster and for connectors
//! that hold recordings.

use acd::codec::erasure_to_stored;
use acd::erasure::Erasure;
use acd::ids::PrincipalId;
use acd::level;
use acd::roles::Role;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tonic::Status;

use crate::api::reads::service::{ReadsService, Viewer};

/// Maximum number of erased customers per response, which take 250 KB without their recordings.
const PAGE_ROWS: usize = 10_000;
/// Maximum number of recordings per response, unless a single customer has more.
const RECORDINGS_PER_RESPONSE_MAX: usize = 10_000;

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(crate) async fn erasures(
        &self,
        caller: &PrincipalId,
        request: api::ListErasuresRequest,
    ) -> Result<api::ListErasuresResponse, Status> {
        let api::ListErasuresRequest { linearizable, after } = request;
        let skip = usize::try_from(after.unwrap_or(0)).unwrap_or(usize::MAX);
        let taken = self.read_state(Viewer::Unscoped, linearizable, |centre, _| {
            let knows_all = centre.roles_of(caller).contains(Role::Admin);
            // Earlier releases count all erasures in the cursor, and a client may change nodes.
            let lists_all = knows_all || centre.version() < level::LARGE_CENTRES;
            Ok((centre.erasures().clone(), centre.epoch(), knows_all, lists_all))
        });
        let (freshness, (erasures, epoch, knows_all, lists_all)) = taken.await?;
        let (mut customers, mut recordings) = (Vec::new(), 0);
        let listed: Box<dyn Iterator<Item = &Erasure>> = match lists_all {
            true => Box::new(erasures.iter_after(skip)),
            false => {
                Box::new(erasures.with_lists().filter(|it| !it.recordings.is_empty()).skip(skip))
            }
        };
        let mut next = None;
        for erasure in listed {
            recordings += erasure.recordings.len();
            let is_full = customers.len() == PAGE_ROWS || recordings > RECORDINGS_PER_RESPONSE_MAX;
            if is_full && !customers.is_empty() {
                next = Some((skip + customers.len()) as u64);
                break;
            }
            let stored = erasure_to_stored(erasure);
            customers.push(match knows_all {
                // Only the state machine needs the contact ids.
                true => stored::Erasure { contacts: Vec::new(), ..stored },
                false => stored::Erasure { recordings: stored.recordings, ..Default::default() },
            });
        }
        Ok(api::ListErasuresResponse {
            freshness: Some(freshness),
            key: erasures.key().filter(|_| knows_all).map(|key| key.to_be_bytes().to_vec().into()),
            next,
            total: knows_all.then_some(erasures.len() as u64),
            customers,
            epoch: if knows_all { epoch } else { 0 },
        })
    }
}
