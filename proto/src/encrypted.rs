//! Passphrase encryption for files such as backups.
//!
//! ```text
//! magic 8 | iterations 4 | salt 16 | part | part | … | last part
//! ```
//!
//! The key is derived from the passphrase and salt with PBKDF2-HMAC-SHA256. Each part holds 64 KiB,
//! except the last, and is followed by its AES-256-GCM tag. A part's nonce encodes its number and
//! whether it is the last, so modifying, reordering or repeating parts, or truncating the file, is
//! detected.

use std::io::{self, Cursor, ErrorKind, Read};
use std::num::NonZeroU32;
use std::{fmt, mem};

use ring::aead::{AES_256_GCM, Aad, LessSafeKey, MAX_TAG_LEN, NONCE_LEN, Nonce, UnboundKey};
use ring::pbkdf2::{PBKDF2_HMAC_SHA256, derive};
use ring::rand::{SecureRandom, SystemRandom};

/// OWASP's recommended iteration count for PBKDF2-HMAC-SHA256. Each key derivation takes about a
/// third of a second.
pub const ITERATIONS: u32 = 600_000;
/// Maximum PBKDF2 iteration count accepted when reading an encrypted file. Higher counts would take
/// minutes.
const ITERATIONS_MAX: u32 = 20_000_000;
const MAGIC: [u8; 8] = *b"QC-ENCR\n";
const SALT_BYTES: usize = 16;
const HEADER_BYTES: usize = MAGIC.len() + 4 + SALT_BYTES;
/// Plaintext size in bytes of a full chunk. A file is encrypted chunk by chunk.
const PART_BYTES: usize = 64 << 10;
/// Ciphertext size in bytes of a full chunk, including its authentication tag.
const ENCRYPTED_CHUNK_BYTES: usize = PART_BYTES + MAX_TAG_LEN;

/// Derives the key for a passphrase and salt, or returns `None` if `iterations` is out of range.
/// Blocks for about a third of a second.
pub fn key(passphrase: &[u8], iterations: u32, salt: &[u8]) -> Option<LessSafeKey> {
    let key = key_bytes(passphrase, iterations, salt)?;
    Some(LessSafeKey::new(UnboundKey::new(&AES_256_GCM, &key).ok()?))
}

fn key_bytes(passphrase: &[u8], iterations: u32, salt: &[u8]) -> Option<[u8; 32]> {
    let iterations = NonZeroU32::new(iterations).filter(|n| n.get() <= ITERATIONS_MAX)?;
    let mut key = [0; 32];
    derive(PBKDF2_HMAC_SHA256, iterations, salt, passphrase, &mut key);
    Some(key)
}

/// Returns the header and the key of a new file that `passphrase` decrypts.
///
/// # Errors
///
/// See [`Encrypter::with_iterations`].
pub fn new_file_key(passphrase: &[u8], iterations: u32) -> io::Result<crate::api::v1::FileKey> {
    let mut salt = [0; SALT_BYTES];
    let drawn = SystemRandom::new().fill(&mut salt).ok();
    let key = drawn.and_then(|()| key_bytes(passphrase, iterations, &salt));
    let key = key.ok_or_else(encryption_error)?.to_vec().into();
    let header = [&MAGIC[..], &iterations.to_be_bytes(), &salt].concat().into();
    Ok(crate::api::v1::FileKey { header, key })
}

/// Returns the size of the encrypted file for `plaintext_bytes`.
pub fn file_size(plaintext_bytes: u64) -> u64 {
    let chunks = plaintext_bytes.div_ceil(PART_BYTES as u64).max(1);
    HEADER_BYTES as u64 + plaintext_bytes + chunks * MAX_TAG_LEN as u64
}

fn nonce(number: u64, is_last: bool) -> Nonce {
    let mut nonce = [0; NONCE_LEN];
    nonce[..8].copy_from_slice(&number.to_be_bytes());
    nonce[8] = u8::from(is_last);
    Nonce::assume_unique_for_key(nonce)
}

/// Encrypts a stream of bytes with a key derived from a passphrase.
pub struct Encrypter {
    key: LessSafeKey,
    /// Buffered plaintext that is not yet encrypted, because it may be the file's last chunk.
    pending_plaintext: Vec<u8>,
    number: u64,
}

impl Encrypter {
    /// Creates an encrypter and returns it with the file header. Blocks for about a third of a
    /// second.
    ///
    /// # Errors
    ///
    /// Fails if the system's entropy source is unavailable.
    pub fn begin(passphrase: &[u8]) -> io::Result<(Self, Vec<u8>)> {
        Self::with_iterations(passphrase, ITERATIONS)
    }

    /// Like [`Self::begin`], with another PBKDF2 iteration count. Only a random passphrase of at
    /// least 128 bits is safe with fewer than [`ITERATIONS`].
    ///
    /// # Errors
    ///
    /// Fails if the system's entropy source is unavailable, or `iterations` is out of range.
    pub fn with_iterations(passphrase: &[u8], iterations: u32) -> io::Result<(Self, Vec<u8>)> {
        Self::with_file_key(new_file_key(passphrase, iterations)?)
    }

    /// Like [`Self::begin`], with a key from [`new_file_key`], which must encrypt only one file.
    ///
    /// # Errors
    ///
    /// Fails if the key has the wrong length.
    pub fn with_file_key(file: crate::api::v1::FileKey) -> io::Result<(Self, Vec<u8>)> {
        let key = UnboundKey::new(&AES_256_GCM, &file.key).map_err(|_| encryption_error())?;
        let key = LessSafeKey::new(key);
        Ok((Self { key, pending_plaintext: Vec::new(), number: 0 }, file.header.to_vec()))
    }

    /// Consumes more plaintext and returns the ciphertext that is ready to be written.
    ///
    /// # Errors
    ///
    /// Fails if encryption fails, which does not happen in practice.
    pub fn push(&mut self, bytes: &[u8]) -> io::Result<Vec<u8>> {
        self.pending_plaintext.extend_from_slice(bytes);
        let mut ready = Vec::new();
        while self.pending_plaintext.len() > PART_BYTES {
            let rest = self.pending_plaintext.split_off(PART_BYTES);
            let part = mem::replace(&mut self.pending_plaintext, rest);
            ready.extend(self.encrypt(part, false)?);
        }
        Ok(ready)
    }

    /// Encrypts the buffered plaintext as the last chunk and returns its ciphertext.
    ///
    /// # Errors
    ///
    /// Fails if encryption fails, which does not happen in practice.
    pub fn end(mut self) -> io::Result<Vec<u8>> {
        let part = mem::take(&mut self.pending_plaintext);
        self.encrypt(part, true)
    }

    fn encrypt(&mut self, mut part: Vec<u8>, is_last: bool) -> io::Result<Vec<u8>> {
        let nonce = nonce(self.number, is_last);
        let encrypted = self.key.seal_in_place_append_tag(nonce, Aad::empty(), &mut part);
        encrypted.map_err(|_| encryption_error())?;
        self.number += 1;
        Ok(part)
    }
}

fn encryption_error() -> io::Error {
    io::Error::other("nothing can be encrypted on this machine")
}

/// An error from opening a possibly encrypted file.
#[derive(Debug)]
#[doc(alias = "DecryptError")]
pub enum Unreadable {
    /// Reading the file failed.
    Io(io::Error),
    /// The file is encrypted and no passphrase was given.
    NoPassphrase,
    /// The passphrase is wrong, or the start of the file is corrupt.
    WrongPassphrase,
}

impl fmt::Display for Unreadable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Io(error) => error.fmt(f),
            Self::NoPassphrase => f.write_str("it is encrypted by a passphrase"),
            Self::WrongPassphrase => {
                f.write_str("it is encrypted by another passphrase, or its beginning is damaged")
            }
        }
    }
}

impl std::error::Error for Unreadable {}

/// Opens a file for reading, decrypting it with `passphrase` if it is encrypted.
///
/// Reading a corrupt chunk yields [`ErrorKind::InvalidData`]. Blocks for about a third of a second
/// if the file is encrypted.
///
/// # Errors
///
/// See [`Unreadable`].
pub fn open(
    file: impl Read + 'static,
    passphrase: Option<&[u8]>,
) -> Result<Box<dyn Read>, Unreadable> {
    open_with_any(file, passphrase.as_slice())
}

/// Returns whether a file is encrypted, and a reader positioned at its start. Does not seek, so the
/// file can be a pipe.
///
/// # Errors
///
/// Returns any error from the reader.
pub fn is_encrypted<R: Read>(mut file: R) -> io::Result<(bool, impl Read + use<R>)> {
    let mut magic = Vec::new();
    (&mut file).take(MAGIC.len() as u64).read_to_end(&mut magic)?;
    Ok((magic == MAGIC, Cursor::new(magic).chain(file)))
}

/// Opens a possibly encrypted file for reading, trying each of `passphrases` in turn. Each attempt
/// takes about a third of a second.
///
/// # Errors
///
/// See [`Unreadable`].
pub fn open_with_any(
    mut file: impl Read + 'static,
    passphrases: &[impl AsRef<[u8]>],
) -> Result<Box<dyn Read>, Unreadable> {
    let mut head = Vec::new();
    (&mut file).take(HEADER_BYTES as u64).read_to_end(&mut head).map_err(Unreadable::Io)?;
    let Some(rest) = head.strip_prefix(&MAGIC) else {
        return Ok(Box::new(Cursor::new(head).chain(file)));
    };
    if passphrases.is_empty() {
        return Err(Unreadable::NoPassphrase);
    }
    let mut read_ahead = Vec::new();
    let first = (&mut file).take(ENCRYPTED_CHUNK_BYTES as u64 + 1).read_to_end(&mut read_ahead);
    let is_last = first.map_err(Unreadable::Io)? <= ENCRYPTED_CHUNK_BYTES;
    // Every file has a complete header and a tag, whatever its passphrase.
    let header = rest.split_first_chunk().filter(|_| read_ahead.len() >= MAX_TAG_LEN);
    let (iterations, salt) = header.ok_or_else(|| Unreadable::Io(damaged()))?;
    let opens_first_part = |key: &LessSafeKey| {
        let mut part = read_ahead[..read_ahead.len().min(ENCRYPTED_CHUNK_BYTES)].to_vec();
        key.open_in_place(nonce(0, is_last), Aad::empty(), &mut part).is_ok()
    };
    let mut is_damaged = false;
    let key = passphrases
        .iter()
        .filter_map(|passphrase| key(passphrase.as_ref(), u32::from_be_bytes(*iterations), salt))
        .inspect(|key| is_damaged |= starts_like_a_backup(key, &read_ahead))
        .find(opens_first_part);
    let Some(key) = key else {
        return Err(if is_damaged {
            Unreadable::Io(damaged())
        } else {
            Unreadable::WrongPassphrase
        });
    };
    Ok(Box::new(Decrypter {
        file,
        key,
        read_ahead,
        part: Cursor::default(),
        number: 0,
        is_finished: false,
    }))
}

/// Returns whether `key` turns the start of a chunk into that of a backup or a manifest. This tells a
/// damaged first chunk from a wrong passphrase, and authenticates nothing.
fn starts_like_a_backup(key: &LessSafeKey, chunk: &[u8]) -> bool {
    /// A manifest starts with the tag and length of its 32-byte key, which is followed by one of two tags.
    const MANIFEST_START_BYTES: usize = 35;
    [false, true].into_iter().any(|is_last| {
        let mut start = chunk[..chunk.len().min(MANIFEST_START_BYTES)].to_vec();
        // GCM is a stream cipher, so encrypting the ciphertext yields the plaintext.
        let is_decrypted =
            key.seal_in_place_separate_tag(nonce(0, is_last), Aad::empty(), &mut start).is_ok();
        let is_manifest = matches!(start[..], [0x0a, 0x20, .., 0x12 | 0x1a]);
        is_decrypted && (is_manifest || start.starts_with(&crate::backup::MAGIC))
    })
}

struct Decrypter<R> {
    file: R,
    key: LessSafeKey,
    /// Ciphertext read beyond the current chunk, to detect whether that chunk is the last.
    read_ahead: Vec<u8>,
    part: Cursor<Vec<u8>>,
    number: u64,
    is_finished: bool,
}

impl<R: Read> Decrypter<R> {
    fn read_part(&mut self) -> io::Result<()> {
        let wanted = ENCRYPTED_CHUNK_BYTES + 1 - self.read_ahead.len();
        (&mut self.file).take(wanted as u64).read_to_end(&mut self.read_ahead)?;
        let is_last = self.read_ahead.len() <= ENCRYPTED_CHUNK_BYTES;
        let rest = self.read_ahead.split_off(self.read_ahead.len().min(ENCRYPTED_CHUNK_BYTES));
        let mut part = mem::replace(&mut self.read_ahead, rest);
        let nonce = nonce(self.number, is_last);
        let decrypted = self.key.open_in_place(nonce, Aad::empty(), &mut part);
        let length = decrypted.map_err(|_| damaged())?.len();
        part.truncate(length);
        (self.part, self.is_finished) = (Cursor::new(part), is_last);
        self.number += 1;
        Ok(())
    }
}

fn damaged() -> io::Error {
    io::Error::new(ErrorKind::InvalidData, "a part of it is damaged, or it is cut short")
}

impl<R: Read> Read for Decrypter<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let read = self.part.read(buffer)?;
            if read > 0 || buffer.is_empty() || self.is_finished {
                return Ok(read);
            }
            self.read_part()?;
        }
    }
}
