//! The assets of the do-not-call list, and lookups in them.

use std::collections::BTreeMap;

use acd::asset::Asset;
use acd::command::Screening;
use acd::features::do_not_call::limits::PART_NUMBERS_MAX;
use acd::features::do_not_call::marketing_hash;
use acd::features::do_not_call::{DoNotCallEntry, DoNotCallState, hash_number};
use acd::ids::Revision;
use acd::rejection::Rejection;
use bytes::Bytes;
use prost::Message;
use proto::api::v1::CheckDoNotCallResponse;
use proto::stored::v1 as stored;

use crate::list::{is_e164, malformed};

/// Encodes a part of a bulk list from the digits of its `numbers`.
///
/// # Errors
///
/// Fails if there are no or too many numbers, or if a number is not in E.164.
pub fn encode_part(key: u128, numbers: &[u64]) -> Result<Bytes, Rejection> {
    let hash = |number| {
        Some(format!("+{number}")).filter(|it| is_e164(it)).map(|it| hash_number(key, &it))
    };
    let hashes: Option<Vec<_>> = numbers.iter().map(hash).collect();
    let hashes = hashes.filter(|hashes| (1..=PART_NUMBERS_MAX).contains(&hashes.len()));
    let mut hashes = hashes.ok_or_else(|| malformed("UploadDoNotCallRequest.numbers"))?;
    hashes.sort_unstable();
    hashes.dedup();
    Ok(hashes.into_iter().flat_map(u64::to_be_bytes).collect())
}

/// Returns whether `content` is a part of a bulk list.
pub fn is_part(content: &[u8]) -> bool {
    let (hashes, rest) = content.as_chunks::<8>();
    rest.is_empty() && hashes.is_sorted()
}

/// Encodes single entries as an archive, and returns it with the revision of its latest entry.
pub fn encode_archive(entries: &BTreeMap<u64, DoNotCallEntry>) -> (Bytes, Revision) {
    let archive = stored::DoNotCallArchive { entries: entries.values().map(Into::into).collect() };
    let through = entries.values().map(|entry| entry.change.revision).max().unwrap_or_default();
    (archive.encode_to_vec().into(), through)
}

/// One revision of the list's assets, in memory.
#[derive(Default)]
pub struct DoNotCallIndex {
    state: DoNotCallState,
    contents: BTreeMap<Asset, Bytes>,
    /// The latest archived entry of each hash.
    archived: BTreeMap<u64, stored::DoNotCallEntry>,
}

impl DoNotCallIndex {
    /// Indexes the `contents` of all assets of `state`.
    ///
    /// # Errors
    ///
    /// Fails if an asset is missing or an archive cannot be decoded.
    pub fn new(state: DoNotCallState, contents: BTreeMap<Asset, Bytes>) -> Result<Self, Rejection> {
        if let Some(missing) = state.assets().find(|asset| !contents.contains_key(asset)) {
            return Err(Rejection::Unknown { kind: "asset", id: missing.id.to_string() });
        }
        let mut archived = BTreeMap::new();
        for asset in &state.archives {
            let archive = stored::DoNotCallArchive::decode(&*contents[asset]).map_err(malformed)?;
            archived.extend(archive.entries.into_iter().map(|entry| (entry.hash, entry)));
        }
        Ok(Self { state, contents, archived })
    }

    /// Returns whether this index has the current key and assets of the list.
    pub fn is_current(&self, current: Option<&DoNotCallState>) -> bool {
        current.is_none_or(|it| {
            (it.key, it.assets_revision) == (self.state.key, self.state.assets_revision)
        })
    }

    /// Returns the content of an indexed asset, for reuse in the next revision.
    pub fn content(&self, asset: Asset) -> Option<Bytes> {
        self.contents.get(&asset).cloned()
    }

    /// Looks up a number in E.164, in the assets and in the state's `recent` entries.
    pub fn check(
        &self,
        number: &str,
        recent: &BTreeMap<u64, DoNotCallEntry>,
    ) -> CheckDoNotCallResponse {
        let for_all_calls = self.check_call(number, recent, false);
        if for_all_calls.listed {
            return for_all_calls;
        }
        let found = self.check_call(number, recent, true);
        CheckDoNotCallResponse { is_marketing_only: found.listed, ..found }
    }

    /// Looks up a number for a marketing call, or for any other. The latest change that applies decides.
    pub fn check_call(
        &self,
        number: &str,
        recent: &BTreeMap<u64, DoNotCallEntry>,
        is_marketing: bool,
    ) -> CheckDoNotCallResponse {
        let hash = hash_number(self.state.key, number);
        let hashes = [hash].into_iter().chain(is_marketing.then(|| marketing_hash(hash)));
        let single = hashes.filter_map(|hash| {
            recent.get(&hash).map(Into::into).or_else(|| self.archived.get(&hash).cloned())
        });
        let single = single.map(|entry: stored::DoNotCallEntry| (entry.listed, entry.change, None));
        let has_hash =
            |part| self.contents[part].as_chunks().0.binary_search(&hash.to_be_bytes()).is_ok();
        let imports =
            self.state.imports.iter().filter(|it| {
                (is_marketing || !it.is_marketing_only) && it.parts.iter().any(has_hash)
            });
        let imports = imports.map(|it| (true, Some((&it.change).into()), Some(it.id.to_string())));
        let latest = single
            .chain(imports)
            .max_by_key(|(_, change, _)| change.as_ref().map(|it| it.revision));
        let (listed, change, import) = latest.unwrap_or_default();
        CheckDoNotCallResponse {
            number: number.to_owned(),
            listed,
            change,
            import,
            is_marketing_only: false,
        }
    }

    /// Looks up a command's number in the assets, for the state machine.
    pub fn screen(&self, number: &str, is_marketing: bool) -> Screening {
        let found = self.check_call(number, &BTreeMap::new(), is_marketing);
        let listed_by = found.change.filter(|_| found.listed).map_or(0, |change| change.revision);
        let assets_revision = self.state.assets_revision;
        Screening { assets_revision, listed_by: Revision(listed_by), dialled: None }
    }
}
