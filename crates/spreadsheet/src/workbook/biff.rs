//! Reads the records and strings of Excel's binary format, BIFF (MS-XLS, 2.1.4 and 2.5.293).

use super::unreadable;

const CONTINUE: u16 = 0x003C;

/// A position in a stream of records. Reads proceed into a record's `Continue` records.
pub(super) struct Records<'a> {
    /// The unread part of the current record.
    pub body: &'a [u8],
    /// The following records.
    pub rest: &'a [u8],
}

pub(super) fn malformed() -> String {
    unreadable("XLS")
}

impl<'a> Records<'a> {
    pub fn new(stream: &'a [u8]) -> Self {
        Self { body: &[], rest: stream }
    }

    /// Advances to the next record, and returns its type.
    pub fn advance(&mut self) -> Result<u16, String> {
        let (&[a, b, c, d], rest) = self.rest.split_first_chunk::<4>().ok_or_else(malformed)?;
        (self.body, self.rest) =
            rest.split_at_checked(u16::from_le_bytes([c, d]).into()).ok_or_else(malformed)?;
        Ok(u16::from_le_bytes([a, b]))
    }

    /// Returns whether the current record has unread bytes or a continuation.
    pub fn has_more(&self) -> bool {
        !self.body.is_empty() || self.rest.starts_with(&CONTINUE.to_le_bytes())
    }

    pub fn u8(&mut self) -> Result<u8, String> {
        while self.body.is_empty() && self.has_more() {
            self.advance()?;
        }
        self.body.split_off_first().copied().ok_or_else(malformed)
    }

    pub fn bytes<const N: usize>(&mut self) -> Result<[u8; N], String> {
        let mut bytes = [0; N];
        for byte in &mut bytes {
            *byte = self.u8()?;
        }
        Ok(bytes)
    }

    /// Reads a 16-bit number.
    pub fn word(&mut self) -> Result<u32, String> {
        Ok(u16::from_le_bytes(self.bytes()?).into())
    }

    pub fn u32(&mut self) -> Result<u32, String> {
        self.bytes().map(u32::from_le_bytes)
    }

    pub fn skip(&mut self, bytes: u32) -> Result<(), String> {
        (0..bytes).try_for_each(|_| self.u8().map(drop))
    }

    /// Reads a number in the compressed RK encoding.
    pub fn rk_number(&mut self) -> Result<f64, String> {
        let bits = self.u32()?;
        let number = match bits & 2 {
            0 => f64::from_bits(u64::from(bits & !3) << 32),
            _ => f64::from(bits.cast_signed() >> 2),
        };
        Ok(if bits & 1 == 0 { number } else { number / 100.0 })
    }

    /// Reads a BIFF8 string of `length` UTF-16 units, and skips its formatting.
    pub fn unicode(&mut self, length: u32) -> Result<String, String> {
        self.rich_unicode(length, |_| {})
    }

    /// Like [`Self::unicode`], but passes the font of each run of text to `on_font`.
    pub fn rich_unicode(
        &mut self,
        length: u32,
        mut on_font: impl FnMut(u32),
    ) -> Result<String, String> {
        let mut flags = if length == 0 && !self.has_more() { 0 } else { self.u8()? };
        let runs = if flags & 8 == 0 { 0 } else { self.word()? };
        let phonetic_bytes = if flags & 4 == 0 { 0 } else { self.u32()? };
        let mut units = Vec::with_capacity(length as usize);
        for _ in 0..length {
            // Each continuation declares its own character width.
            while self.body.is_empty() {
                flags = self.u8()?;
            }
            units.push(if flags & 1 == 0 { u16::from(self.u8()?) } else { self.word()? as u16 });
        }
        for _ in 0..runs {
            let (start, font) = (self.word()?, self.word()?);
            if start < length {
                on_font(font);
            }
        }
        self.skip(phonetic_bytes)?;
        Ok(String::from_utf16_lossy(&units))
    }
}
