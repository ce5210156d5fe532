//! Audit log queries, served from on-disk records and from recent entries not yet in a segment.

use acd::codec::{audit_record_to_stored, audit_trail_to_stored};
use acd::ids::PrincipalId;
use acd::record::Record;
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use storage::records::{Expiry, LoggedRecord, SearchKey, is_continuity_evidence};
use tonic::Status;

use crate::api::reads::service::pagination::{PageRequest, read_page, refused};
use crate::api::reads::service::{ReadsService, Viewer, page_rows, parse_optional_id};

fn entry(
    logged: &LoggedRecord,
    principal: Option<&PrincipalId>,
    by: &SearchKey,
) -> Option<api::AuditEntry> {
    let Record::Audit(audit_record) = &logged.record else { return None };
    let is_match = match by {
        SearchKey::Continuity => is_continuity_evidence(audit_record),
        SearchKey::WebChanges => audit_record.is_web_change(),
        _ => true,
    };
    if !is_match {
        return None;
    }
    let is_theirs = principal.is_none_or(|who| *who == audit_record.principal);
    let record = Some(audit_record_to_stored(audit_record));
    let entry = || api::AuditEntry { index: logged.index, ordinal: logged.ordinal, record };
    is_theirs.then(entry)
}

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(crate) async fn audit(
        &self,
        request: api::ListAuditRequest,
    ) -> Result<api::ListAuditResponse, Status> {
        let principal = parse_optional_id(request.principal, PrincipalId::new)?;
        let by = match (request.continuity_only, request.web_changes_only) {
            (true, _) => SearchKey::Continuity,
            (_, true) => SearchKey::WebChanges,
            _ => SearchKey::Audit,
        };
        let wanted = PageRequest {
            by: by.clone(),
            from: LogTime(request.from_ms),
            to: LogTime(request.to_ms.unwrap_or(u64::MAX)),
            limit: page_rows(request.page_size)?,
            after: request.after,
            newest_first: false,
        };
        // An export reads the hash chain to its committed end. A merge appends to the chain, and
        // leaves no gap in it.
        let is_export = request.linearizable && request.to_ms.is_none();
        let is_partial = !is_export && self.is_incomplete_before(wanted.to);
        let (records, state) = (self.records.clone(), self.node.state().clone());
        let scan = self.scan(
            Viewer::Unscoped,
            request.linearizable,
            |centre, _| {
                Ok((centre.audit_trail().clone(), Expiry::at(centre.now(), centre.retention())))
            },
            move |_, _, (recent_entries, Expiry { audit: deleted_before, .. })| {
                // Fetch these before reading the disk, so that no record is missed in between.
                let recent = state.recent_records();
                let incomplete = is_partial || records.may_be_incomplete(&(wanted.from..wanted.to));
                let pick = |logged: &LoggedRecord| entry(logged, principal.as_ref(), &by);
                let page = read_page(&records, &recent, wanted, pick);
                page.map(|(entries, next)| api::ListAuditResponse {
                    freshness: None,
                    entries,
                    next,
                    incomplete,
                    trail: recent_entries
                        .last
                        .is_some()
                        .then(|| audit_trail_to_stored(&recent_entries)),
                    deleted_before_ms: (LogTime(0) < deleted_before).then_some(deleted_before.0),
                })
            },
        );
        let (freshness, page) = scan.await?;
        let page = page.map_err(refused)?;
        Ok(api::ListAuditResponse { freshness: Some(freshness), ..page })
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use acd::command::ClusterCommand;
    use acd::record::AuditRecord;

    use super::*;
    use crate::api::reads::service::testing::store_of;

    fn audit_record(index: u64, who: &str) -> LoggedRecord {
        let timestamp = LogTime(100 + index);
        let raise = ClusterCommand::RaiseVersion { to: 2 }.into();
        let record = AuditRecord::new(timestamp, PrincipalId::new(who).unwrap(), raise);
        LoggedRecord { index, ordinal: 0, timestamp, record: Record::Audit(Box::new(record)) }
    }

    /// Reads all pages of an audit log whose entries up to `on_disk` are on disk and whose entries
    /// from `recent_from` are in memory.
    fn read_audit_log(
        on_disk: u64,
        recent_from: u64,
        limit: usize,
        principal: Option<&str>,
    ) -> Vec<u64> {
        let all: Vec<_> =
            (1..=50).map(|n| audit_record(n, if n % 25 == 0 { "vera" } else { "olena" })).collect();
        let (_dir, records) = store_of(&all[..on_disk as usize]);
        let recent = all[recent_from as usize - 1..].iter().cloned().map(Arc::new);
        let recent: Vec<_> = recent.collect();
        let (mut listed, mut after) = (Vec::new(), None);
        for _ in 0..100 {
            let principal = principal.map(|who| PrincipalId::new(who).unwrap());
            let (by, from, to) = (SearchKey::Audit, LogTime(0), LogTime(u64::MAX));
            let wanted = PageRequest { by, from, to, limit, after, newest_first: false };
            let pick = |logged: &LoggedRecord| entry(logged, principal.as_ref(), &SearchKey::Audit);
            let (entries, next) = read_page(&records, &recent, wanted, pick).unwrap();
            assert!(entries.len() <= limit);
            listed.extend(entries.iter().map(|entry| entry.index));
            match next {
                Some(_) => after = next,
                None => return listed,
            }
        }
        panic!("pagination does not terminate");
    }

    #[test]
    fn every_audit_entry_is_listed_exactly_once() {
        let all: Vec<u64> = (1..=50).collect();
        // None, all or part of the log is on disk, with and without overlap.
        for (on_disk, recent_from) in [(0, 1), (50, 1), (50, 50), (20, 1), (20, 15), (20, 21)] {
            for limit in [1, 5, 7, 20, 50, 60] {
                let listed = read_audit_log(on_disk, recent_from, limit, None);
                assert_eq!(listed, all, "{on_disk} {recent_from} {limit}");
            }
        }
    }

    #[test]
    fn sparse_principal_is_found_across_pages() {
        for on_disk in [0, 30, 50] {
            assert_eq!(read_audit_log(on_disk, 1, 1, Some("vera")), [25, 50], "{on_disk}");
        }
    }
}
