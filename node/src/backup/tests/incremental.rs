//! The objects of incremental backups.

use proto::api::v1::StoredBackupObjects;

use super::*;

/// Returns each object's name, and whether its content is sent to a client that has `names`.
fn objects(inputs: BackupInputs, key: u8, names: &[&[u8]]) -> Vec<(Vec<u8>, bool)> {
    let stored =
        StoredBackupObjects { name_key: vec![key; 16].into(), names: names.concat().into() };
    let stored = Some(StoredObjects::parse(&stored).unwrap());
    let mut chunks = BackupChunks::start(BackupInputs { stored, ..inputs }).unwrap();
    let mut objects = Vec::new();
    while let Some(chunk) = chunks.next_chunk().unwrap() {
        if !chunk.object_name.is_empty() {
            objects.push((chunk.object_name.to_vec(), false));
        } else if !chunk.object_data.is_empty() {
            objects.last_mut().unwrap().1 = true;
        }
    }
    objects
}

#[test]
fn only_changed_segments_and_assets_are_sent() {
    let world = Fixture::new();
    let inputs = || {
        let inputs = world.inputs(None, at(), |_| true);
        let assets = vec![inputs.asset_store.insert(b"voicemail").unwrap()];
        BackupInputs { assets, ..inputs }
    };
    let sent = |objects: Vec<(Vec<u8>, bool)>| Vec::from_iter(objects.iter().map(|it| it.1));
    let first = objects(inputs(), 1, &[]);
    let names: Vec<_> = first.iter().map(|(name, _)| name.as_slice()).collect();
    assert_eq!(sent(first.clone()), [true; 4]);
    assert_eq!(sent(objects(inputs(), 1, &names)), [false; 4]);
    assert_eq!(sent(objects(inputs(), 2, &names)), [true; 4], "names depend on the key");

    let rewritten = inputs();
    let expiry = storage::records::Expiry { contacts: LogTime(NOW_MS), ..Default::default() };
    assert!(rewritten.records.expire(expiry, Default::default).unwrap());
    assert_eq!(sent(objects(rewritten, 1, &names)), [true, false, false, false]);
}

#[test]
fn malformed_names_are_rejected() {
    for (key_bytes, name_bytes) in [(0, 0), (17, 16), (16, 15)] {
        let (name_key, names) = (vec![0; key_bytes].into(), vec![0; name_bytes].into());
        assert!(StoredObjects::parse(&StoredBackupObjects { name_key, names }).is_none());
    }
}
