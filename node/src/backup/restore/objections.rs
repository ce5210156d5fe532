//! Merges later do-not-call lists into that of a backup.
//!
//! The latest change of each number and bulk list wins. Revisions of different epochs cannot be
//! compared, so changes are ordered by time and receive new revisions.

use std::collections::{BTreeMap, BTreeSet};

use acd::Centre;
use acd::asset::Asset;
use acd::command::Command;
use acd::features::do_not_call::limits::{RECENT_MAX, WITHDRAWN_AT_ONCE_MAX};
use acd::features::do_not_call::{DoNotCallCommand, hash_number};
use prost::Message;
use proto::stored::v1::{
    self as stored, DoNotCallArchive, DoNotCallChange, DoNotCallEntry, DoNotCallState, Safeguards,
};
use storage::assets::AssetStore;

use super::BackupError;
use super::safeguards::{Reapplied, malformed};

/// The number of single entries that stay in the state, which leaves room for new ones.
const KEPT_MAX: usize = RECENT_MAX / 2;

fn time(change: &Option<DoNotCallChange>) -> u64 {
    change.as_ref().map_or(0, |change| change.at_ms)
}

pub(super) fn reapply(
    store: &AssetStore,
    centre: &mut Centre,
    lists: &[&Safeguards],
    result: &mut Reapplied,
) -> Result<(), BackupError> {
    let Some(first) = lists.iter().find_map(|list| list.do_not_call.as_ref()) else {
        return Ok(());
    };
    let own = centre.safeguards();
    let (backed_up, _) = read_entries(store, &own)?;
    let empty = || DoNotCallState { key: first.key.clone(), ..Default::default() };
    let mut state = own.do_not_call.unwrap_or_else(empty);
    let mut entries = BTreeMap::<u64, DoNotCallEntry>::new();
    let mut imported = BTreeSet::new();
    for list in lists {
        let Some(later) = &list.do_not_call else { continue };
        if later.key != state.key {
            result.is_complete = false;
            continue;
        }
        // The node deletes the assets that its state does not name.
        for content in &list.assets {
            store.insert(content)?;
        }
        let (listed, is_complete) = read_entries(store, list)?;
        result.is_complete &= is_complete;
        for (hash, entry) in listed {
            let known = entries.get(&hash).or(backed_up.get(&hash));
            // Within a millisecond, the objection wins.
            if known.is_none_or(|it| {
                (time(&it.change), it.listed) < (time(&entry.change), entry.listed)
            }) {
                entries.insert(hash, entry);
            }
        }
        for import in &later.imports {
            if state
                .imports
                .iter()
                .any(|it| it.id == import.id && time(&it.change) >= time(&import.change))
            {
                continue;
            }
            if store.missing(&assets(&import.parts)?.into_iter().collect()).is_empty() {
                state.imports.retain(|it| it.id != import.id);
                state.imports.push(import.clone());
                imported.insert(&import.id);
            } else {
                result.missing_imports.insert(import.id.clone());
            }
        }
    }
    result.objections = entries.len() + imported.len();
    state.imports.sort_by(|one, other| one.id.cmp(&other.id));

    let imports = state.imports.iter_mut().filter(|it| imported.contains(&it.id));
    let changes =
        imports.map(|it| &mut it.change).chain(entries.values_mut().map(|it| &mut it.change));
    let mut changes: Vec<_> = changes.flatten().collect();
    changes.sort_by_key(|change| (change.at_ms, change.revision));
    for (change, revision) in changes.into_iter().zip(centre.first_skipped_number()..) {
        (change.revision, state.assets_revision) = (revision, revision);
    }

    for entry in own.recent {
        entries.entry(entry.hash).or_insert(entry);
    }
    let mut recent: Vec<_> = entries.into_values().collect();
    while recent.len() > KEPT_MAX {
        let archive = DoNotCallArchive { entries: recent.split_off(recent.len() - KEPT_MAX) };
        state.archives.push(store.insert(&archive.encode_to_vec())?.into());
    }
    centre.replace_do_not_call(state, recent).map_err(malformed)
}

fn assets(stored: &[stored::Asset]) -> Result<Vec<Asset>, BackupError> {
    stored.iter().map(|asset| Asset::try_from(asset.clone()).map_err(malformed)).collect()
}

/// Returns the latest single entry of each number, and whether all archives were readable.
fn read_entries(
    store: &AssetStore,
    list: &Safeguards,
) -> Result<(BTreeMap<u64, DoNotCallEntry>, bool), BackupError> {
    let (mut entries, mut is_complete) = (BTreeMap::new(), true);
    for asset in assets(list.do_not_call.as_ref().map_or(&[][..], |state| &state.archives))? {
        match store.read(asset)?.and_then(|content| DoNotCallArchive::decode(content).ok()) {
            Some(archive) => entries.extend(archive.entries.into_iter().map(|it| (it.hash, it))),
            None => is_complete = false,
        }
    }
    entries.extend(list.recent.iter().map(|entry| (entry.hash, entry.clone())));
    Ok((entries, is_complete))
}

/// Returns the commands that withdraw the backup's calls to numbers that have objected since. The
/// leader withdraws the calls that assets forbid.
pub(super) fn withdrawals(centre: &Centre) -> Vec<Command> {
    let Some(list) = centre.do_not_call() else { return Vec::new() };
    let forbidden = centre.pending_calls().into_iter().filter(|(_, number)| {
        let entry = centre.recent_do_not_call().get(&hash_number(list.key, number));
        entry.is_some_and(|it| it.listed && it.change.revision.0 >= centre.first_skipped_number())
    });
    let contacts: Vec<_> = forbidden.map(|(contact, _)| contact.id.clone()).collect();
    let chunks = contacts.chunks(WITHDRAWN_AT_ONCE_MAX);
    chunks
        .map(|contacts| DoNotCallCommand::Withdraw { contacts: contacts.to_vec() }.into())
        .collect()
}
