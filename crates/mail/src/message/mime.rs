//! A bounded walk of a mail's MIME tree.
//!
//! `mail_parser` parses the headers. Its own walk is not used, because stored messages refer to
//! files by their position in this one.

use std::borrow::Cow;

use data_encoding::BASE64;
use mail_parser::{Message, MessageParser};

use super::encodings::{self, lines};
use super::html_tokens::{HtmlToken, HtmlTokens};
use super::tnef::TnefMessage;
use super::{charset, stored};
use crate::text::single_line;

const DEPTH_MAX: usize = 12;
const PARTS_MAX: usize = 500;
const MEDIA_TYPE_BYTES_MAX: usize = 80;
const HEADER_BYTES_MAX: usize = 256 * 1024;

/// A leaf of the MIME tree.
#[derive(Default)]
pub(super) struct MimePart<'a> {
    /// The lower-case type and subtype.
    pub media_type: String,
    pub file_name: Option<String>,
    /// Whether the part is not listed as a file. Stored messages refer to files by their position.
    pub is_body: bool,
    /// Whether the part is a body, or a file whose disposition is `inline`.
    pub is_displayed: bool,
    /// Whether the disposition is `attachment`.
    pub is_attachment: bool,
    /// Identifies the outermost `multipart/alternative` around the part.
    pub alternative: Option<usize>,
    /// The raw `Content-Type`.
    content_type: String,
    charset: Option<String>,
    transfer_encoding: String,
    encoded: Cow<'a, [u8]>,
}

impl MimePart<'_> {
    /// Returns the content without its transfer encoding.
    pub fn bytes(&self) -> Cow<'_, [u8]> {
        if self.transfer_encoding.contains("base64") {
            encodings::decode_base64(&self.encoded).into()
        } else if self.transfer_encoding.contains("quoted-printable") {
            encodings::decode_quoted_printable(&self.encoded).into()
        } else {
            Cow::Borrowed(&self.encoded[..])
        }
    }

    pub fn text(&self) -> String {
        let (bytes, is_html) = (self.bytes(), self.media_type == "text/html");
        let mut label = self.charset.clone();
        if is_html && label.is_none() && str::from_utf8(&bytes).is_err() {
            label = meta_charset(&String::from_utf8_lossy(&bytes));
        }
        let text = charset::decode(&bytes, label.as_deref());
        let has = |name: &str, expected: &str| {
            let value = encodings::parameter(&self.content_type, name);
            value.is_some_and(|value| value.eq_ignore_ascii_case(expected))
        };
        if !is_html && has("format", "flowed") {
            return encodings::unwrap_flowed(&text, has("delsp", "yes"));
        }
        text
    }

    pub fn is_mail(&self) -> bool {
        matches!(self.media_type.as_str(), "message/rfc822" | "message/global")
    }

    fn is_tnef(&self) -> bool {
        self.media_type.ends_with("ms-tnef")
            || self.file_name.as_ref().is_some_and(|name| name.eq_ignore_ascii_case("winmail.dat"))
    }
}

fn meta_charset(html: &str) -> Option<String> {
    HtmlTokens(html).find_map(|token| match token {
        HtmlToken::Start(tag) if tag.name == "meta" => tag
            .attribute("charset")
            .or_else(|| encodings::parameter(&tag.attribute("content")?, "charset")),
        _ => None,
    })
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
        parts.walk(raw, 0, None);
        if !parts.is_incomplete {
            parts.unpack_tnef();
        }
        parts
    }

    /// Appends the contents of each `winmail.dat`, so that the other files keep their positions.
    fn unpack_tnef(&mut self) {
        let containers = self.leaves.iter().filter(|part| part.is_tnef());
        let containers: Vec<_> = containers.map(|part| part.bytes().into_owned()).collect();
        for (index, container) in containers.iter().enumerate() {
            let message = TnefMessage::parse(container);
            let is_text =
                |part: &MimePart<'_>| part.is_body && !part.bytes().trim_ascii().is_empty();
            if index == 0
                && !self.leaves.iter().any(is_text)
                && let Some((media_type, bytes)) = message.body()
            {
                let is_body = media_type.starts_with("text/");
                self.leaves.push(MimePart {
                    media_type: media_type.to_owned(),
                    is_body,
                    is_displayed: is_body,
                    encoded: bytes.into(),
                    ..MimePart::default()
                });
            }
            for file in message.files {
                let media_type = file.media_type.as_deref().unwrap_or("application/octet-stream");
                self.leaves.push(MimePart {
                    media_type: single_line(&media_type.to_lowercase(), MEDIA_TYPE_BYTES_MAX),
                    file_name: file.name,
                    is_attachment: true,
                    encoded: file.data.to_vec().into(),
                    ..MimePart::default()
                });
            }
        }
    }

    fn walk(&mut self, raw: &'a [u8], depth: usize, alternative: Option<usize>) {
        if depth > DEPTH_MAX || self.leaves.len() >= PARTS_MAX {
            self.is_incomplete = true;
            return;
        }
        let (headers, body) = split_headers(raw, charset::decode);
        let headers = headers.as_ref();
        let content_type = headers.and_then(Message::content_type);
        let raw_value = |name: &str| headers.map_or("", |headers| raw_header(headers, name));
        let parameter = |name: &str| {
            let value = content_type?.attribute(name).filter(|value| !value.is_empty());
            value
                .map(str::to_owned)
                .or_else(|| encodings::parameter(raw_value("Content-Type"), name))
        };
        let mut media_type = content_type
            .and_then(|value| Some(format!("{}/{}", value.ctype(), value.subtype()?)))
            .map_or_else(
                || "text/plain".to_owned(),
                |name| single_line(&name.to_lowercase(), MEDIA_TYPE_BYTES_MAX),
            );
        if media_type.starts_with("multipart/") {
            let children = parameter("boundary").map(|boundary| split_multipart(body, &boundary));
            if let Some(children) = children.filter(|children| !children.is_empty()) {
                let own = (media_type == "multipart/alternative").then_some(self.leaves.len());
                for child in children {
                    let index = self.leaves.len();
                    self.walk(child, depth + 1, alternative.or(own));
                    // A digest's parts are mails by default (RFC 2046, section 5.1.5).
                    if media_type == "multipart/digest"
                        && !has_content_type(child)
                        && let Some(part) = self.leaves.get_mut(index)
                    {
                        "message/rfc822".clone_into(&mut part.media_type);
                    }
                }
                return;
            }
            "text/plain".clone_into(&mut media_type);
        }
        let parsed_name = headers.and_then(Message::attachment_name);
        let file_name = encodings::parameter(raw_value("Content-Disposition"), "filename")
            .or_else(|| encodings::parameter(raw_value("Content-Type"), "name"))
            .map(|name| encodings::replace_words(&name, |decoded| decoded))
            .or_else(|| parsed_name.map(str::to_owned));
        let disposition = headers.and_then(Message::content_disposition);
        let is_attachment = disposition.is_some_and(|value| value.is_attachment());
        let is_body = !is_attachment
            && matches!(media_type.as_str(), "text/plain" | "text/html")
            && !stored::has_file_name(raw);
        self.leaves.push(MimePart {
            is_body,
            is_displayed: is_body || disposition.is_some_and(|value| value.is_inline()),
            is_attachment,
            alternative,
            media_type,
            file_name,
            content_type: raw_value("Content-Type").to_owned(),
            charset: parameter("charset"),
            transfer_encoding: raw_value("Content-Transfer-Encoding").to_ascii_lowercase(),
            encoded: body.into(),
        });
    }
}

fn has_content_type(part: &[u8]) -> bool {
    split_headers(part, charset::decode).0.is_some_and(|headers| headers.content_type().is_some())
}

/// Returns the undecoded value of the header `name`, or an empty string.
pub(super) fn raw_header<'a>(headers: &'a Message<'_>, name: &str) -> &'a str {
    let header = headers.headers().all(name).next();
    header.and_then(|header| str::from_utf8(header.raw_value()).ok()).map_or("", str::trim)
}

/// Decodes headers, and rewrites their encoded words into a form that `mail_parser` reads correctly.
pub(super) fn normalise_headers(bytes: &[u8], label: Option<&str>) -> String {
    encodings::replace_words(&charset::decode(bytes, label), |decoded| {
        format!("=?utf-8?B?{}?=", BASE64.encode(decoded.as_bytes()))
    })
}

/// Splits a mail or a part at its first empty line.
pub(super) fn split_head(raw: &[u8]) -> (&[u8], &[u8]) {
    let header_lines = lines(raw).take_while(|line| !matches!(*line, b"\n" | b"\r\n"));
    let (head, rest) = raw.split_at(header_lines.map(<[u8]>::len).sum());
    (head, &rest[lines(rest).next().map_or(0, <[u8]>::len)..])
}

/// Splits a mail or a part into its parsed headers, if it has any, and its body. `decode` converts
/// the headers from a character set.
pub(super) fn split_headers(
    raw: &[u8],
    decode: fn(&[u8], Option<&str>) -> String,
) -> (Option<Message<'static>>, &[u8]) {
    let (head, body) = split_head(raw);
    if head.is_empty() {
        return (None, body);
    }
    let parse = |charset: Option<&str>| {
        let text = decode(&head[..head.len().min(HEADER_BYTES_MAX)], charset) + "\r\n\r\n";
        let parsed = MessageParser::default().parse_headers(&text);
        parsed.filter(|message| !message.headers().is_empty()).map(Message::into_owned)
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
