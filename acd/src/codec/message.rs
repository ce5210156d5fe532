//! A low-level protobuf writer for the fast path. It bypasses the generated types, copies each
//! string once and allocates only the output buffer.

use alloc::vec::Vec;

use super::stored::Stored;

/// A low-level writer that appends protobuf fields to a buffer. Callers write the fields in
/// field-number order.
pub(super) struct MessageWriter<'a>(pub(super) &'a mut Vec<u8>);

impl MessageWriter<'_> {
    /// Writes a nested protobuf message as `field`, with `write` producing its body. One byte is
    /// reserved for the length prefix, and the body is shifted if the prefix needs more.
    pub(super) fn message<T>(&mut self, field: u8, write: impl FnOnce(&mut Self) -> T) -> T {
        self.sized_message(field, false, write)
    }

    /// Writes a nested protobuf message as `field`, with `write` producing its body. Set `is_long`
    /// if the body usually has 128 bytes or more, to reserve two bytes for the length prefix
    /// instead of one.
    pub(super) fn sized_message<T>(
        &mut self,
        field: u8,
        is_long: bool,
        write: impl FnOnce(&mut Self) -> T,
    ) -> T {
        self.key(field, 2);
        let at = self.0.len();
        self.0.push(0);
        if is_long {
            self.0.push(0);
        }
        let start = self.0.len();
        let written = write(self);
        let length = self.0.len() - start;
        if !is_long {
            self.finish_length(at, length);
        } else if length >= 0x80 {
            self.0[at] = length as u8 | 0x80;
            self.finish_length(at + 1, length >> 7);
        } else {
            self.0[at] = length as u8;
            self.0.remove(at + 1);
        }
        written
    }

    /// Writes a nested message's `length` as a varint into the byte reserved at `offset`, shifting
    /// the message's body if the varint needs more bytes.
    fn finish_length(&mut self, mut offset: usize, mut length: usize) {
        while length >= 0x80 {
            self.0[offset] = length as u8 | 0x80;
            length >>= 7;
            offset += 1;
            self.0.insert(offset, 0);
        }
        self.0[offset] = length as u8;
    }

    pub(super) fn bytes(&mut self, field: u8, bytes: &[u8]) {
        self.key(field, 2);
        self.varint(bytes.len() as u64);
        self.0.extend_from_slice(bytes);
    }

    /// Writes a bytes field unless it is empty.
    pub(super) fn maybe_bytes(&mut self, field: u8, bytes: &[u8]) {
        if !bytes.is_empty() {
            self.bytes(field, bytes);
        }
    }

    pub(super) fn text(&mut self, field: u8, text: &str) {
        self.bytes(field, text.as_bytes());
    }

    pub(super) fn maybe_text(&mut self, field: u8, text: Option<&str>) {
        if let Some(text) = text {
            self.text(field, text);
        }
    }

    /// Writes a varint field unless it is 0.
    pub(super) fn number(&mut self, field: u8, number: u64) {
        self.maybe_number(field, Some(number).filter(|number| *number != 0));
    }

    pub(super) fn maybe_number(&mut self, field: u8, number: Option<u64>) {
        if let Some(number) = number {
            self.key(field, 0);
            self.varint(number);
        }
    }

    /// Writes a ZigZag-encoded field unless it is 0.
    pub(super) fn signed(&mut self, field: u8, number: i64) {
        self.number(field, ((number << 1) ^ (number >> 63)) as u64);
    }

    /// Writes `word` as a protobuf enum field. Its numeric value is never 0, so the field is never
    /// omitted.
    pub(super) fn word(&mut self, field: u8, word: &impl Stored<i32>) {
        self.number(field, word.to_stored() as u64);
    }

    fn key(&mut self, field: u8, wire: u8) {
        self.varint(u64::from(field) << 3 | u64::from(wire));
    }

    fn varint(&mut self, mut number: u64) {
        while number >= 0x80 {
            self.0.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.0.push(number as u8);
    }
}
