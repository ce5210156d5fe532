//! Splits a line into optionally quoted fields (RFC 4180).

use csv_core::{ReadRecordResult, Reader, ReaderBuilder, Terminator};

use super::bounded_lines::LINE_BYTES_MAX;

/// Buffer size for the fields of the longest line. The parser needs one byte more than it writes.
const BUFFER_BYTES: usize = LINE_BYTES_MAX + 2;

/// Splits lines at a separator.
#[derive(Debug)]
pub(super) struct Splitter {
    reader: Reader,
    text: Vec<u8>,
    ends: Vec<usize>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Fields<'a> {
    text: &'a str,
    ends: &'a [usize],
}

impl Splitter {
    pub(super) fn new(separator: u8) -> Self {
        let reader =
            ReaderBuilder::new().delimiter(separator).terminator(Terminator::Any(b'\n')).build();
        Self { reader, text: vec![0; BUFFER_BYTES], ends: vec![0; BUFFER_BYTES] }
    }

    /// Returns whether a line of at most [`LINE_BYTES_MAX`] bytes ends inside a quoted field.
    pub(super) fn ends_in_quote(&mut self, line: &[u8]) -> bool {
        // Paired quotes either close a field or escape a quote.
        if line.iter().filter(|byte| **byte == b'"').count().is_multiple_of(2) {
            return false;
        }
        self.reader.reset();
        let (_, _, written, ended) = self.reader.read_record(line, &mut self.text, &mut self.ends);
        let (result, ..) =
            self.reader.read_record(b"\n", &mut self.text[written..], &mut self.ends[ended..]);
        result == ReadRecordResult::InputEmpty
    }

    /// Splits a line of at most [`LINE_BYTES_MAX`] bytes. An open quote ends with the line.
    pub(super) fn split(&mut self, line: &str) -> Fields<'_> {
        self.reader.reset();
        let (_, _, written, ended) =
            self.reader.read_record(line.as_bytes(), &mut self.text, &mut self.ends);
        // Empty input signals the end of the line to the parser.
        let (_, _, _, last) =
            self.reader.read_record(&[], &mut self.text[written..], &mut self.ends[ended..]);
        // Separators and quotes are ASCII, so the fields remain valid UTF-8.
        let text = str::from_utf8(&self.text[..written]).unwrap_or_default();
        Fields { text, ends: &self.ends[..ended + last] }
    }
}

impl<'a> Fields<'a> {
    /// Returns the trimmed fields in order.
    pub(super) fn iter(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        let text = self.text;
        let mut start = 0;
        self.ends.iter().map(move |end| {
            let field = text.get(start..*end).unwrap_or_default();
            start = *end;
            field.trim()
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn split(separator: u8, line: &str) -> Vec<String> {
        Splitter::new(separator).split(line).iter().map(str::to_owned).collect()
    }

    #[test]
    fn fields_split_at_separators_outside_quotes() {
        assert_eq!(split(b';', "a; b ;;ї"), ["a", "b", "", "ї"]);
        assert_eq!(split(b',', r#""a,b","say ""no""",c"#), ["a,b", r#"say "no""#, "c"]);
        assert_eq!(split(b'\t', "5\"\t\"open\tto the end"), ["5\"", "open\tto the end"]);
        assert_eq!(split(b';', ";"), ["", ""]);
    }

    #[test]
    fn field_is_open_until_quote_closes() {
        let is_open = |line: &str| Splitter::new(b';').ends_in_quote(line.as_bytes());
        for open in ["a;\"b", "\"", "\"a;\"\"b", "a;\"b\nc;d"] {
            assert!(is_open(open), "{open:?}");
        }
        for closed in ["", "a;\"b\"", "5\";a", "\"a\nb\";5\"", "\"a\"b\""] {
            assert!(!is_open(closed), "{closed:?}");
        }
        assert!(is_open(&format!("\"{}", "x".repeat(LINE_BYTES_MAX - 1))));
    }

    #[test]
    fn longest_line_fits_buffer() {
        for line in ["x".repeat(LINE_BYTES_MAX), ";".repeat(LINE_BYTES_MAX)] {
            let fields = split(b';', &line);
            let bytes: usize = fields.iter().map(String::len).sum();
            assert_eq!(bytes + fields.len() - 1, LINE_BYTES_MAX);
        }
    }

    #[test]
    fn splitter_state_resets_between_lines() {
        let mut splitter = Splitter::new(b',');
        assert_eq!(splitter.split("\"open").iter().count(), 1);
        assert_eq!(splitter.split("a,b").iter().count(), 2);
    }
}
