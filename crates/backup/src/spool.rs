//! A temporary queue for a backup's messages.
//!
//! A node aborts a stream that stalls for a minute, and one upload over a slow link takes longer. A
//! remote client therefore receives the whole stream before it uploads.

use std::fs::File;
use std::io::{self, Write};
use std::os::unix::fs::FileExt;

use prost::Message;
use proto::api::v1::SaveBackupResponse;

use crate::Error;
use crate::keys::{ObjectCipher, random};

/// A first-in, first-out queue in an unnamed file in `TMPDIR`, encrypted with a one-time key.
pub struct Spool {
    file: File,
    cipher: ObjectCipher,
    read_offset: u64,
    /// The number of queued messages.
    length: usize,
}

impl Spool {
    pub fn create() -> Result<Self, Error> {
        let cipher = ObjectCipher::new(&random::<32>()?).expect("the key has 32 bytes");
        let file = tempfile::tempfile().map_err(Error::temporary_failed)?;
        Ok(Self { file, cipher, read_offset: 0, length: 0 })
    }

    pub fn push(&mut self, message: &SaveBackupResponse) -> Result<(), Error> {
        let frame = self.cipher.encrypt(0, message.encode_to_vec())?;
        let length = (frame.len() as u32).to_be_bytes();
        self.file.write_all(&[&length[..], &frame].concat()).map_err(Error::temporary_failed)?;
        self.length += 1;
        Ok(())
    }

    pub fn pop(&mut self) -> Result<Option<SaveBackupResponse>, Error> {
        if self.length == 0 {
            return Ok(None);
        }
        self.length -= 1;
        self.read_message().map(Some).map_err(Error::temporary_failed)
    }

    fn read_message(&mut self) -> io::Result<SaveBackupResponse> {
        let mut length = [0; 4];
        self.file.read_exact_at(&mut length, self.read_offset)?;
        let mut frame = vec![0; u32::from_be_bytes(length) as usize];
        self.file.read_exact_at(&mut frame, self.read_offset + length.len() as u64)?;
        self.read_offset += (length.len() + frame.len()) as u64;
        let message = self.cipher.decrypt(0, frame).ok_or(io::ErrorKind::InvalidData)?;
        SaveBackupResponse::decode(&message[..]).map_err(io::Error::other)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_keep_their_order_and_are_encrypted() {
        let message = |text: &'static str| SaveBackupResponse {
            object_data: text.as_bytes().into(),
            ..Default::default()
        };
        let (mut spool, texts) = (Spool::create().unwrap(), ["+380441234567", "", "last"]);
        texts.iter().for_each(|text| spool.push(&message(text)).unwrap());
        let mut stored = [0; 64];
        spool.file.read_exact_at(&mut stored, 0).unwrap();
        assert!(!String::from_utf8_lossy(&stored).contains(texts[0]));
        assert!(std::iter::from_fn(|| spool.pop().unwrap()).eq(texts.map(message)));
    }
}
