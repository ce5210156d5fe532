//! The encoding of totals: LEB128 numbers, length-prefixed blocks, and sections.
//!
//! ```text
//! section: time of its first event | end of its last event | block
//! ```
//!
//! A yearly report by agent adds a million rows, so they are added straight from these bytes,
//! without the allocations that decoding a protobuf message would need.

use std::ops::Range;

use acd::report::ReportSpec;
use acd::time::LogTime;

/// A total that passed its checksum but cannot be decoded, which indicates a bug.
#[derive(Debug, thiserror::Error)]
#[error("a daily total is malformed; stop the node and delete its `totals` directory")]
pub struct MalformedTotal;

#[derive(Default)]
pub struct Encoder(Vec<u8>);

impl Encoder {
    pub fn number(&mut self, mut number: u64) {
        while number >= 0x80 {
            self.0.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.0.push(number as u8);
    }

    /// Writes a number in zigzag encoding.
    pub fn signed(&mut self, number: i64) {
        self.number(((number << 1) ^ (number >> 63)).cast_unsigned());
    }

    pub fn text(&mut self, text: &str) {
        self.number(text.len() as u64);
        self.0.extend_from_slice(text.as_bytes());
    }

    /// Writes what `write` produces, preceded by its length.
    pub fn block(&mut self, write: impl FnOnce(&mut Self)) {
        let mut block = Self::default();
        write(&mut block);
        self.number(block.0.len() as u64);
        self.0.append(&mut block.0);
    }

    /// Writes a section whose events happened in `span`.
    pub fn section(&mut self, span: &Range<LogTime>, write: impl FnOnce(&mut Self)) {
        self.number(span.start.0);
        self.number(span.end.0);
        self.block(write);
    }

    pub fn into_bytes(self) -> Vec<u8> {
        self.0
    }
}

/// Reads what an [`Encoder`] has written.
#[derive(Clone, Copy)]
pub struct Decoder<'a>(&'a [u8]);

impl<'a> Decoder<'a> {
    pub fn new(bytes: &'a [u8]) -> Self {
        Self(bytes)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    #[inline]
    pub fn number(&mut self) -> Result<u64, MalformedTotal> {
        let (mut number, mut shift) = (0, 0);
        while let [byte, rest @ ..] = self.0
            && shift < u64::BITS
        {
            self.0 = rest;
            number |= u64::from(byte & 0x7f) << shift;
            if *byte < 0x80 {
                return Ok(number);
            }
            shift += 7;
        }
        Err(MalformedTotal)
    }

    #[inline]
    pub fn signed(&mut self) -> Result<i64, MalformedTotal> {
        let number = self.number()?;
        Ok((number >> 1).cast_signed() ^ -(number & 1).cast_signed())
    }

    pub fn text(&mut self) -> Result<&'a str, MalformedTotal> {
        std::str::from_utf8(self.block()?.0).map_err(|_| MalformedTotal)
    }

    pub fn block(&mut self) -> Result<Self, MalformedTotal> {
        let length = self.number()? as usize;
        let (block, rest) = self.0.split_at_checked(length).ok_or(MalformedTotal)?;
        self.0 = rest;
        Ok(Self(block))
    }
}

/// Sections, each with the start of its report interval.
type SelectedSections<'a> = Vec<(LogTime, Decoder<'a>)>;

/// Returns the sections of `total` that lie in a report's period, or `None` if a section crosses
/// the boundary of the period or of an interval.
pub fn select_sections<'a>(
    mut total: Decoder<'a>,
    time: &Range<LogTime>,
    spec: &ReportSpec,
) -> Result<Option<SelectedSections<'a>>, MalformedTotal> {
    let mut sections = Vec::new();
    while !total.is_empty() {
        let (start, end) = (LogTime(total.number()?), LogTime(total.number()?));
        let section = total.block()?;
        if end <= time.start || start >= time.end {
            continue;
        }
        let interval = spec.interval(start);
        if start < time.start || end > time.end.min(interval.end) {
            return Ok(None);
        }
        sections.push((interval.start.max(time.start), section));
    }
    Ok(Some(sections))
}
