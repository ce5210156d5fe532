use bytes::Bytes;
use quorumcall_proto::backup::{BadBackup, Reader, Writer};
use quorumcall_proto::stored::v1::backup_item::Item;
use quorumcall_proto::stored::v1::{BackupHead, BackupSegment, SealedAuthority};

fn backup() -> Vec<u8> {
    let (mut writer, start) = Writer::begin();
    let mut all = start.to_vec();
    let piece = |byte| Bytes::from(vec![byte; 300]);
    let items = [
        Item::Head(BackupHead { name: "Three cities".into(), ..BackupHead::default() }),
        Item::State(piece(1)),
        Item::State(piece(2)),
        Item::Segment(BackupSegment { from: 0, to: 9 }),
        Item::Records(piece(3)),
        Item::Segment(BackupSegment { from: 10, to: 12 }),
        Item::Records(piece(4)),
        Item::Authority(SealedAuthority::default()),
    ];
    for item in items {
        all.extend_from_slice(&writer.item(item));
    }
    all.extend_from_slice(&writer.end());
    all
}

fn read(bytes: &[u8], cut: usize) -> Result<usize, BadBackup> {
    let mut reader = Reader::new();
    let mut items = 0;
    for piece in bytes.chunks(cut) {
        reader.push(piece, |_| {
            items += 1;
            Ok::<_, BadBackup>(())
        })?;
    }
    reader.finish().map(|()| items)
}

#[test]
fn backup_round_trips_with_any_chunk_size() {
    let all = backup();
    for cut in [1, 7, 12, 500, all.len()] {
        assert_eq!(read(&all, cut), Ok(9));
    }
}

#[test]
fn truncated_backup_is_rejected() {
    let all = backup();
    for length in 0..all.len() {
        assert!(read(&all[..length], 64).is_err(), "{length} bytes");
    }
    let mut longer = all;
    longer.push(0);
    assert!(read(&longer, 64).is_err());
}

#[test]
fn corrupted_backup_is_rejected() {
    let all = backup();
    for at in 0..all.len() {
        let mut changed = all.clone();
        changed[at] ^= 1 << (at % 8);
        assert!(read(&changed, 64).is_err(), "byte {at}");
    }
    let mut newer = all;
    newer[11] = 2;
    assert_eq!(read(&newer, 64), Err(BadBackup::Version(2)));
    assert_eq!(read(b"something else entirely", 64), Err(BadBackup::Other));
}
