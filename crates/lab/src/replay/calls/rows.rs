//! Assembles table rows from lines. A row spans several lines if a quoted field contains line
//! breaks.
//!
//! A stray quote must not swallow the following calls, so lines are joined only if together they
//! form one row, and the first and next are not both complete rows.

use std::collections::VecDeque;
use std::io::BufRead;

use super::CallLogError;
use super::bounded_lines::{BoundedLines, LINE_BYTES_MAX, RawLine};
use super::columns::Columns;
use super::fields::Splitter;

/// The bytes of a line or row, or `None` if it exceeds [`LINE_BYTES_MAX`].
type BoundedBytes = Option<Vec<u8>>;

/// The maximum number of lines that a quoted column name in the header may span.
const NAME_LINES_MAX: usize = 20;

pub(super) struct Rows<R> {
    lines: BoundedLines<R>,
    /// Numbered lines read ahead to find the end of a field.
    ahead: VecDeque<(u64, BoundedBytes)>,
}

impl<R: BufRead> Rows<R> {
    pub(super) fn new(lines: BoundedLines<R>) -> Self {
        Self { lines, ahead: VecDeque::new() }
    }

    /// Skips the remaining lines of the header's last column name, if it is quoted and spans lines.
    /// Nothing is skipped if the opening quote was stray, as shown by a following line with several
    /// fields.
    pub(super) fn skip_header_name(&mut self, splitter: &mut Splitter) -> Result<(), CallLogError> {
        while let Some((number, line)) = self.read()? {
            let text = line.as_ref().map(|line| String::from_utf8_lossy(line));
            let is_rest = text.is_some_and(|text| splitter.split(&text).iter().count() <= 1);
            let ends = line.as_ref().is_some_and(|line| line.contains(&b'"'));
            self.ahead.push_back((number, line));
            if is_rest && ends {
                self.ahead.clear();
            }
            if !is_rest || ends || self.ahead.len() == NAME_LINES_MAX {
                break;
            }
        }
        Ok(())
    }

    /// Returns the next row and its first line number, or `None` at the end of the file.
    pub(super) fn next(
        &mut self,
        columns: &Columns,
        splitter: &mut Splitter,
    ) -> Result<Option<(u64, BoundedBytes)>, CallLogError> {
        let first = match self.ahead.pop_front() {
            Some(line) => Some(line),
            None => self.read()?,
        };
        let Some((number, Some(line))) = first else { return Ok(first) };
        let row = match splitter.ends_in_quote(&line) {
            true => self.join_continuation_lines(line, columns, splitter)?,
            false => line,
        };
        Ok(Some((number, Some(row))))
    }

    /// Joins `line` with the following lines up to the end of its open field. Returns it alone if
    /// the result is not a row.
    fn join_continuation_lines(
        &mut self,
        line: Vec<u8>,
        columns: &Columns,
        splitter: &mut Splitter,
    ) -> Result<Vec<u8>, CallLogError> {
        let is_row = |line: &[u8], splitter: &mut Splitter| {
            columns.parse_row(splitter.split(&String::from_utf8_lossy(line))).is_ok()
        };
        let is_whole = is_row(&line, splitter);
        let mut row = line.clone();
        for count in 1.. {
            if self.ahead.len() < count {
                let Some(next) = self.read()? else { break };
                self.ahead.push_back(next);
            }
            let Some(next) = &self.ahead[count - 1].1 else { break };
            if row.len() + 1 + next.len() > LINE_BYTES_MAX || is_whole && is_row(next, splitter) {
                break;
            }
            row.push(b'\n');
            row.extend_from_slice(next);
            // Only another quote can close the field.
            if next.contains(&b'"') && !splitter.ends_in_quote(&row) {
                if is_row(&row, splitter) {
                    self.ahead.drain(..count);
                    return Ok(row);
                }
                break;
            }
        }
        Ok(line)
    }

    fn read(&mut self) -> Result<Option<(u64, BoundedBytes)>, CallLogError> {
        let number = self.lines.number() + 1;
        Ok(self.lines.next()?.map(|line| match line {
            RawLine::Bytes(line) => (number, Some(line.to_owned())),
            RawLine::TooLong => (number, None),
        }))
    }
}
