//! A bounded walk of a mail's MIME tree.
//!
//! `mail_parser` parses the headers and transfer encodings. Its own walk is not used, because it
//! limits neither depth nor parts, and converts text attachments to UTF-8.

use std::borrow::Cow;

use mail_parser::decoders::base64::base64_decode;
use mail_parser::decoders::quoted_printable::quoted_printable_decode;
use mail_parser::{Message, MessageParser, MimeHeaders};

use super::charset;
use crate::text::single_line;

const DEPTH_MAX: usize = 12;
const PARTS_MAX: usize = 500;
const HEADER_BYTES_MAX: usize = 256 * 1024;

/// A leaf of the MIME tree.
pub(super) struct MimePart<'a> {
    /// The lower-case type and subtype.
    pub media_type: String,
    pub file_name: Option<String>,
    /// Whether the part is text or HTML to display, as opposed to an attachment.
    pub is_body: bool,
    /// Whether the part is inside a `multipart/alternative`.
    pub is_alternative: bool,
    charset: Option<String>,
    transfer_encoding: String,
    encoded: &'a [u8],
}

impl MimePart<'_> {
    /// Returns the content without its transfer encoding. Undecodable lines are kept as they are.
    pub fn bytes(&self) -> Cow<'_, [u8]> {
        let decode = match self.transfer_encoding.as_str() {
            "base64" => base64_decode,
            "quoted-printable" => quoted_printable_decode,
            _ => return self.encoded.into(),
        };
        let decode_line = |line: &[u8]| decode(line).unwrap_or_else(|| line.to_vec());
        decode(self.encoded)
            .unwrap_or_else(|| lines(self.encoded).flat_map(decode_line).collect())
            .into()
    }

    pub fn text(&self) -> String {
        charset::decode(&self.bytes(), self.charset.as_deref())
    }
}

/// The leaves of a MIME tree, in order.
#[derive(Default)]
pub(super) struct MimeParts<'a> {
    pub leaves: Vec<MimePart<'a>>,
    /// Whether parts beyond the limits were left out.
    pub is_incomplete: bool,
}

impl<'a> MimeParts<'a> {
    pub fn parse(raw: &'a [u8]) -> Self {
        let mut parts = Self::default();
        parts.walk(raw, 0, false);
        parts
    }

    fn walk(&mut self, raw: &'a [u8], depth: usize, is_alternative: bool) {
        if depth > DEPTH_MAX || self.leaves.len() >= PARTS_MAX {
            self.is_incomplete = true;
            return;
        }
        let (headers, body) = split_headers(raw);
        let headers = headers.as_ref();
        let content_type = headers.and_then(MimeHeaders::content_type);
        let parameter = |name| content_type?.attribute(name);
        let mut media_type = content_type
            .and_then(|value| Some(format!("{}/{}", value.ctype(), value.subtype()?)))
            .map_or_else(|| "text/plain".to_owned(), |name| single_line(&name.to_lowercase(), 80));
        if media_type.starts_with("multipart/") {
            let children = parameter("boundary").map(|boundary| split_multipart(body, boundary));
            if let Some(children) = children.filter(|children| !children.is_empty()) {
                let is_alternative = is_alternative || media_type == "multipart/alternative";
                for child in children {
                    self.walk(child, depth + 1, is_alternative);
                }
                return;
            }
            "text/plain".clone_into(&mut media_type);
        }
        let file_name = headers.and_then(MimeHeaders::attachment_name).map(str::to_owned);
        let disposition = headers.and_then(MimeHeaders::content_disposition);
        let is_file = file_name.is_some() || disposition.is_some_and(|value| value.is_attachment());
        let transfer_encoding = headers.and_then(MimeHeaders::content_transfer_encoding);
        self.leaves.push(MimePart {
            is_body: !is_file && matches!(media_type.as_str(), "text/plain" | "text/html"),
            is_alternative,
            media_type,
            file_name,
            charset: parameter("charset").map(str::to_owned),
            transfer_encoding: transfer_encoding.unwrap_or_default().to_ascii_lowercase(),
            encoded: body,
        });
    }
}

/// Splits a mail or a part into its parsed headers, if it has any, and its body.
pub(super) fn split_headers(raw: &[u8]) -> (Option<Message<'static>>, &[u8]) {
    let header_lines = lines(raw).take_while(|line| !matches!(*line, b"\n" | b"\r\n"));
    let (head, rest) = raw.split_at(header_lines.map(<[u8]>::len).sum());
    let body = &rest[lines(rest).next().map_or(0, <[u8]>::len)..];
    if head.is_empty() {
        return (None, body);
    }
    let parse = |charset: Option<&str>| {
        let text = charset::decode(&head[..head.len().min(HEADER_BYTES_MAX)], charset) + "\r\n\r\n";
        MessageParser::default().parse_headers(&text).map(Message::into_owned)
    };
    let Some(headers) = parse(None) else { return (None, raw) };
    // Old mailers write unencoded headers in the body's character set.
    let declared = headers.content_type().and_then(|value| value.attribute("charset"));
    let is_legacy = declared.is_some() && str::from_utf8(head).is_err();
    let reparsed = if is_legacy { parse(declared) } else { None };
    (reparsed.or(Some(headers)), body)
}

/// Returns the parts between the boundaries, tolerating a missing final boundary.
fn split_multipart<'a>(body: &'a [u8], boundary: &str) -> Vec<&'a [u8]> {
    let delimiter = format!("--{boundary}");
    let (mut parts, mut start, mut offset) = (Vec::new(), None, 0);
    for line in lines(body) {
        let suffix = line.strip_prefix(delimiter.as_bytes()).map(<[u8]>::trim_ascii_end);
        if let Some(suffix @ (b"" | b"--")) = suffix {
            if let Some(start) = start {
                // The line break before a boundary belongs to the boundary.
                let part: &[u8] = &body[start..offset];
                parts.push(part.strip_suffix(b"\r\n").or(part.strip_suffix(b"\n")).unwrap_or(part));
            }
            if suffix == b"--" || parts.len() > PARTS_MAX {
                return parts;
            }
            start = Some(offset + line.len());
        }
        offset += line.len();
    }
    parts.extend(start.map(|start| &body[start..]));
    parts
}

fn lines(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    bytes.split_inclusive(|&byte| byte == b'\n')
}
