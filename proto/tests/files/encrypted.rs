//! Tests of encrypted files.

use std::io::{Cursor, Read};

use quorumcall_proto::encrypted::{Encrypter, open};

/// Size in bytes of an encrypted file's header.
const FILE_HEADER_BYTES: usize = 28;
const CHUNK_BYTES: usize = 64 << 10;
const TAG_BYTES: usize = 16;
const PASSPHRASE: &[u8] = b"correct horse battery staple";

fn encrypted(pieces: &[&[u8]]) -> Vec<u8> {
    let (mut encrypter, mut file) = Encrypter::begin(PASSPHRASE).unwrap();
    for piece in pieces {
        file.extend(encrypter.push(piece).unwrap());
    }
    file.extend(encrypter.end().unwrap());
    file
}

fn read(file: &[u8], passphrase: Option<&[u8]>) -> Result<Vec<u8>, String> {
    let mut all = Vec::new();
    let mut file =
        open(Cursor::new(file.to_vec()), passphrase).map_err(|error| error.to_string())?;
    file.read_to_end(&mut all).map_err(|error| error.to_string())?;
    Ok(all)
}

#[test]
fn encryption_round_trips_at_any_length() {
    let text: Vec<u8> = (0..3 * CHUNK_BYTES).map(|n| (n % 251) as u8).collect();
    for length in [0, 1, CHUNK_BYTES - 1, CHUNK_BYTES, CHUNK_BYTES + 1, 3 * CHUNK_BYTES] {
        let (first, second) = text[..length].split_at(length / 3);
        let file = encrypted(&[first, second]);
        assert_eq!(read(&file, Some(PASSPHRASE)).as_deref(), Ok(&text[..length]), "{length}");
        assert!(length < 9 || !file.windows(9).any(|bytes| bytes == &text[..9]));
    }
}

#[test]
fn wrong_passphrase_and_corruption_are_detected() {
    let text = vec![7; 2 * CHUNK_BYTES + 5];
    let file = encrypted(&[&text]);
    assert_eq!(read(&file, None), Err("it is encrypted by a passphrase".into()));
    let other = read(&file, Some(b"another one"));
    let wrong_passphrase = "it is encrypted by another passphrase, or its beginning is damaged";
    assert_eq!(other, Err(wrong_passphrase.into()));
    let part = CHUNK_BYTES + TAG_BYTES;
    let (head, parts) = file.split_at(FILE_HEADER_BYTES);
    let swapped = [head, &parts[part..2 * part], &parts[..part], &parts[2 * part..]].concat();
    let mut changed = file.clone();
    *changed.last_mut().unwrap() ^= 1;
    for damaged in
        [&file[..file.len() - 1], &file[..FILE_HEADER_BYTES + 2 * part], &swapped, &changed]
    {
        assert!(read(damaged, Some(PASSPHRASE)).is_err());
    }
}

#[test]
fn truncated_backup_is_not_mistaken_for_a_wrong_passphrase() {
    let manifest = [&[0x0a, 0x20][..], &[7; 32], &[0x1a]].concat();
    for start in [&quorumcall_proto::backup::MAGIC[..], &manifest] {
        for bytes in [1_000, 2 * CHUNK_BYTES] {
            let (mut encrypter, mut file) = Encrypter::with_iterations(PASSPHRASE, 1).unwrap();
            file.extend(encrypter.push(&[start, &vec![0; bytes]].concat()).unwrap());
            file.extend(encrypter.end().unwrap());
            for length in [10, FILE_HEADER_BYTES + 3, 500] {
                let error = read(&file[..length], Some(PASSPHRASE)).unwrap_err();
                assert!(error.contains("cut short"), "{length} of {bytes}: {error}");
            }
            let error = read(&file[..500], Some(b"another one")).unwrap_err();
            assert!(error.contains("another passphrase"), "{error}");
        }
    }
}

#[test]
fn unencrypted_file_is_read_unchanged() {
    for text in [&b""[..], b"short", &[1; 100]] {
        assert_eq!(read(text, Some(PASSPHRASE)).as_deref(), Ok(text));
    }
}
