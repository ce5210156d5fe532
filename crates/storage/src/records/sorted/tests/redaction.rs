//! Checks that redaction leaves a valid tree, and nothing else, in an index file.

use std::collections::BTreeSet;

use super::super::block::{BlockRef, LeafEntry};
use super::super::cursor::read_children;
use super::*;

const KEY: u128 = 5;

/// Returns all keys under `block`, and zeroes the blocks that hold them in `bytes`. Checks that each
/// separator is a prefix of a remaining key.
fn take_keys(file: &IndexFile, block: BlockRef, levels: u32, bytes: &mut [u8]) -> Vec<Vec<u8>> {
    bytes[block.offset as usize..][..block.length as usize].fill(0);
    let mut keys = Vec::new();
    if levels == 0 {
        let (leaf, mut entry) = (file.read(block).unwrap(), LeafEntry::default());
        let mut rest = &leaf[..];
        while !rest.is_empty() {
            entry.read_next(&mut rest).unwrap();
            keys.push(entry.key());
        }
        return keys;
    }
    for child in read_children(file, block).unwrap() {
        let below = take_keys(file, child.block, levels - 1, bytes);
        assert!(below[0].starts_with(&child.separator) && keys.last() < Some(&child.separator));
        keys.extend(below);
    }
    keys
}

#[test]
fn redacted_files_hold_exactly_the_keys_of_remaining_records() {
    for seed in 0..4 {
        let mut pairs = IndexComparison::new(seed, usize::MAX);
        pairs.reopen(IndexParams { block_bytes: 200, ..SMALL });
        pairs.files.set_erasure_key(KEY).unwrap();
        (0..9).for_each(|n| pairs.add(n).unwrap());
        while pairs.files.compact_step().unwrap() {}
        let merged = *pairs.files.lock().files.keys().next().unwrap();
        // Segments are redacted repeatedly, and one loses all its records.
        for (n, share) in [(2, 0.2), (5, 0.2), (2, 0.2), (8, 1.0)] {
            let (replaced, records) = pairs.expected.remove(&(n * SEGMENT)).unwrap();
            let (deleted, retained): (Vec<_>, Vec<_>) =
                records.into_iter().partition(|_| pairs.rng.random_bool(share));
            let current = SegmentIdentity { checksum: pairs.rng.random(), ..replaced };
            pairs.memory.add(&current, keys(&retained)).unwrap();
            pairs.files.add(&current, keys(&retained)).unwrap();
            pairs.expected.insert(current.from, (current, retained));
            pairs.files.redact(&replaced, keys(&deleted));
            assert!(!pairs.files.purge_step().unwrap(), "no file needs a rewrite");
            pairs.compare(20);
        }
        assert_eq!(pairs.reopen(SMALL), 0);
        assert!(!pairs.files.purge_step().unwrap());
        pairs.compare(20);

        let mut expected = BTreeSet::new();
        for (_, records) in pairs.expected.values() {
            let mut keys = keys(records);
            keys.add_erasure_keys(KEY);
            let visit = |name: &[u8], numbers: &KeyNumbers| {
                expected.insert(encode_key(name, numbers));
                Ok(())
            };
            keys.for_each_key(visit).unwrap();
        }
        let file = pairs.files.lock().files[&merged].file.clone();
        let mut bytes = std::fs::read(pairs._dir.path().join(&file.path)).unwrap();
        let found = take_keys(&file, file.header.root, file.header.inner_levels, &mut bytes);
        assert!(found.iter().eq(&expected) && found.len() as u64 == file.header.keys);
        assert!(bytes[file.header.frame().len()..].iter().all(|byte| *byte == 0));
    }
}
