//! Repeats the objections and revocations that followed a backup.

use std::collections::BTreeSet;
use std::sync::Arc;

use acd::Centre;
use acd::features::restores::ReducedAccess;
use acd::ids::PrincipalId;
use acd::rejection::Rejection;
use acd::time::LogTime;
use backup::SavedList;
use proto::stored::v1::BackupHead;
use storage::assets::AssetStore;

use super::{BackupError, objections};
use crate::environment::RealDisk;

/// What the saved lists changed in a restored state.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Reapplied {
    /// Whether every list had safeguards that apply to the backup, and there was a list.
    pub is_complete: bool,
    /// The number of repeated do-not-call entries and imports.
    pub objections: usize,
    /// The later bulk lists whose numbers were not saved.
    pub missing_imports: BTreeSet<String>,
    /// The principals that lost a credential.
    pub revoked: BTreeSet<PrincipalId>,
    pub reduced: ReducedAccess,
    /// The admin that was created because all admins were revoked or demoted.
    pub fallback_admin: Option<PrincipalId>,
}

pub(super) fn reapply(
    disk: &RealDisk,
    centre: &mut Centre,
    head: &BackupHead,
    lists: &[SavedList],
    now: LogTime,
) -> Result<Reapplied, BackupError> {
    centre.add_old_nodes(head.members.clone());
    let all: Vec<_> = lists.iter().filter_map(|list| list.safeguards.as_ref()).collect();
    let is_complete = !all.is_empty() && all.len() == lists.len();
    let mut result = Reapplied { is_complete, ..Reapplied::default() };
    let mut own_lists = Vec::new();
    for SavedList { erased, safeguards } in lists {
        let Some(safeguards) = safeguards else { continue };
        // A new CA changes the cluster's id but not its hash key. Another cluster's list would
        // revoke every key and password.
        let has_same_key = erased.key.is_some() && erased.key == centre.erasures().key();
        if safeguards.cluster == head.cluster || has_same_key {
            result.revoked.extend(centre.reapply_revocations(safeguards).map_err(malformed)?);
            own_lists.push(safeguards);
            centre.add_old_nodes(safeguards.members.clone());
        } else {
            result.is_complete = false;
        }
    }
    for safeguards in own_lists {
        centre.reapply_reductions(safeguards, &mut result.reduced).map_err(malformed)?;
    }
    if !result.revoked.is_empty() || !result.reduced.principals.is_empty() {
        result.fallback_admin = centre.ensure_admin(now).map_err(malformed)?;
    }
    if centre.version() >= acd::level::CAMPAIGNS {
        objections::reapply(&AssetStore::open(Arc::new(disk.clone()))?, centre, &all, &mut result)?;
    } else {
        result.is_complete &= all.iter().all(|safeguards| safeguards.do_not_call.is_none());
    }
    Ok(result)
}

pub(super) fn malformed(rejection: Rejection) -> BackupError {
    BackupError::BadErasureList { path: "--erased".into(), what: rejection.to_string() }
}
