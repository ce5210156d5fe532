//! Hourly files of dashboard snapshots (screens).

use std::collections::BTreeMap;

use bytes::Bytes;
use prost::Message;
use proto::stored::v1;
use xxhash_rust::xxh3::xxh3_128;

use super::DASHBOARD_SNAPSHOT_DIR;
use crate::disk::{Disk, DiskFile};
use crate::error::StorageError;
use crate::framed::{self, FileFormat, TEMPORARY_SUFFIX, path, write_atomically};

const SUFFIX: &str = ".screens";

const FORMAT: FileFormat<v1::ScreenFileHead> = FileFormat {
    magic: *b"QC-SCRN\n",
    readers: &[(1, read_v1)],
    damaged: |file, what| StorageError::SegmentDamaged { file, what },
};

fn read_v1(message: &[u8]) -> Result<v1::ScreenFileHead, String> {
    v1::ScreenFileHead::decode(message).map_err(|_| "invalid header".to_owned())
}

/// One hour's dashboard snapshots, compressed per minute.
pub(super) type Minutes = BTreeMap<u64, v1::ScreenMinute>;

/// Metadata of an hourly dashboard snapshot file that is available without reading its body.
#[derive(Clone, Copy, Debug)]
pub(super) struct HourInfo {
    pub(super) minutes: u32,
    pub(super) is_downsampled: bool,
    pub(super) bytes: u64,
}

pub(super) fn name(hour: u64) -> String {
    format!("{hour:020}{SUFFIX}")
}

pub(super) fn open_hour(disk: &dyn Disk, name: &str) -> Option<(u64, HourInfo)> {
    let full = path(DASHBOARD_SNAPSHOT_DIR, name);
    let hour = name.strip_suffix(SUFFIX).and_then(|hour| hour.parse().ok());
    let Some(hour) = hour.filter(|hour| self::name(*hour) == name) else {
        tracing::warn!(file = full, "ignoring file: not a dashboard snapshot file");
        return None;
    };
    let file = disk.open(&full).map_err(StorageError::io("open", &full));
    match file.and_then(|file| read_header(&*file, &full, hour)) {
        Ok((v1::ScreenFileHead { minutes, thinned, length, .. }, at)) => {
            Some((hour, HourInfo { minutes, is_downsampled: thinned, bytes: at + length }))
        }
        Err(error @ StorageError::SegmentDamaged { .. }) => {
            tracing::error!(%error, "deleting damaged dashboard snapshot file; its contents will be fetched from a \
                 peer");
            if let Err(error) = disk.remove(&full) {
                tracing::warn!(%error, file = full, "failed to delete file");
            }
            None
        }
        // The file may be readable after a restart, or by the release that wrote it.
        Err(error) => {
            tracing::error!(%error, "failed to read dashboard snapshot file");
            None
        }
    }
}

/// Reads the header of an hourly file and returns it with the offset at which the dashboard
/// snapshots start.
fn read_header(
    file: &dyn DiskFile,
    name: &str,
    hour: u64,
) -> Result<(v1::ScreenFileHead, u64), StorageError> {
    let (head, at) = FORMAT.read(file, name)?;
    let length = file.length().map_err(StorageError::io("read", name))?;
    if head.hour_ms != hour || at.checked_add(head.length) != Some(length) {
        return Err(damaged(name, "the file's length or name does not match its header"));
    }
    Ok((head, at))
}

fn damaged(name: &str, what: &str) -> StorageError {
    StorageError::SegmentDamaged { file: name.into(), what: what.into() }
}

pub(super) fn read_hour(disk: &dyn Disk, hour: u64) -> Result<Minutes, StorageError> {
    let full = path(DASHBOARD_SNAPSHOT_DIR, &name(hour));
    let file = disk.open(&full).map_err(StorageError::io("open", &full))?;
    let (head, at) = read_header(&*file, &full, hour)?;
    let mut body = vec![0; head.length as usize];
    let read = file.read_at(at, &mut body).map_err(StorageError::io("read", &full))?;
    body.truncate(read);
    if framed::number(&head.checksum, "checksum") != Ok(xxh3_128(&body)) {
        return Err(damaged(&full, "dashboard snapshot checksum mismatch"));
    }
    let hour = v1::ScreenHour::decode(Bytes::from(body));
    let hour = hour.map_err(|_| damaged(&full, "malformed dashboard snapshot framing"))?;
    Ok(hour.minutes.into_iter().map(|minute| (minute.minute_ms, minute)).collect())
}

pub(super) fn write_hour(
    disk: &dyn Disk,
    hour: u64,
    minutes: &Minutes,
    thinned: bool,
) -> Result<HourInfo, StorageError> {
    let body = v1::ScreenHour { minutes: minutes.values().cloned().collect() }.encode_to_vec();
    let head = v1::ScreenFileHead {
        hour_ms: hour,
        minutes: minutes.len() as u32,
        thinned,
        length: body.len() as u64,
        checksum: xxh3_128(&body).to_be_bytes().to_vec().into(),
    };
    let head_bytes = FORMAT.frame(&head.encode_to_vec());
    let name = path(DASHBOARD_SNAPSHOT_DIR, &name(hour));
    let temporary = format!("{name}{TEMPORARY_SUFFIX}");
    write_atomically(disk, &temporary, &name, [&head_bytes[..], &body[..]])?;
    let bytes = (head_bytes.len() + body.len()) as u64;
    Ok(HourInfo { minutes: head.minutes, is_downsampled: thinned, bytes })
}
