//! Rewrites the valid WAV headers that `symphonia` rejects.

/// The format tags of PCM, floats, A-law and µ-law, none of which needs a format extension.
const PLAIN_FORMATS: [u16; 4] = [1, 3, 6, 7];
const BASIC_FORMAT_BYTES: usize = 16;

/// Returns `file` with a format chunk of 18 bytes, the only size that `symphonia` accepts for
/// G.711. Returns `None` if the file needs no change or is malformed.
pub(crate) fn normalise(file: &[u8]) -> Option<Vec<u8>> {
    let length_at = |at: usize| Some(u32::from_le_bytes(*file.get(at..)?.first_chunk()?) as usize);
    // Chunks are padded to an even length.
    let chunk_end = |at: usize| length_at(at + 4)?.checked_next_multiple_of(2)?.checked_add(at + 8);
    if !file.starts_with(b"RIFF") {
        return None;
    }
    let mut start = 12;
    while !file.get(start..)?.starts_with(b"fmt ") {
        start = chunk_end(start)?;
    }
    let end = chunk_end(start)?;
    let format = file.get(start + 8..end)?;
    let basic = format.get(..BASIC_FORMAT_BYTES)?;
    let tag = u16::from_le_bytes([basic[0], basic[1]]);
    if !PLAIN_FORMATS.contains(&tag) || matches!((tag, format.len()), (_, 18) | (1 | 3, 16)) {
        return None;
    }
    let parts: [&[u8]; 5] = [&file[..start + 4], &[18, 0, 0, 0], basic, &[0, 0], &file[end..]];
    let mut rewritten = parts.concat();
    // An overstated length is harmless, and a file written to a pipe must keep its maximum.
    rewritten[4..8].copy_from_slice(&(length_at(4)? as u32).saturating_add(2).to_le_bytes());
    Some(rewritten)
}
