//! Parsing of received mail. Any sequence of bytes yields a result.

mod body;
mod charset;
mod encodings;
mod headers;
mod html;
mod html_text;
mod html_tokens;
mod mime;
mod report;
mod stored;
#[cfg(test)]
mod tests;
mod tnef;

use acd::features::conversations::limits::{ATTACHMENTS_MAX, TEXT_BYTES_MAX};
use proto::stored::v1::{MessageAttachment, MessageContent};

pub(crate) use self::headers::{MailHeaders, MailOrigin};
use self::mime::{MimePart, MimeParts};
pub(crate) use self::report::DeliveryReport;
pub(crate) use self::stored::fingerprint;
use crate::text::{prefix, single_line};

const FILE_STEM_BYTES_MAX: usize = 160;
const EXTENSION_BYTES_MAX: usize = 16;
/// The maximum number of listed attachments. One place is reserved for the whole mail.
const LISTED_ATTACHMENTS_MAX: usize = ATTACHMENTS_MAX - 1;

/// Runs a parser on a blocking thread. Returns `None` if it panics, so that no mail can stop a
/// gateway, and then each gateway that takes over.
pub(crate) async fn run_parser<T: Send + 'static>(
    parse: impl FnOnce() -> T + Send + 'static,
) -> Option<T> {
    tokio::task::spawn_blocking(|| storage::panics::contain_panic(parse).ok()).await.ok()?
}

pub(crate) struct ParsedMail<'a> {
    pub headers: MailHeaders,
    parts: MimeParts<'a>,
}

impl<'a> ParsedMail<'a> {
    pub fn parse(raw: &'a [u8]) -> Self {
        Self { headers: MailHeaders::parse(raw), parts: MimeParts::parse(raw) }
    }

    pub fn without_body(headers: MailHeaders) -> Self {
        Self { headers, parts: MimeParts::default() }
    }

    /// Returns the whole text. HTML is converted unless it has an equivalent plain-text alternative.
    pub fn text(&self) -> String {
        let mut text = body::text(&self.parts.leaves, 0)
            .replace("\r\n", "\n")
            .replace(['\r', '\x0b', '\x0c'], "\n");
        text.retain(|c| !c.is_control() || matches!(c, '\n' | '\t'));
        text.trim().to_owned()
    }

    pub fn sanitised_html(&self) -> String {
        html::sanitise(&self.bodies("text/html").map(MimePart::text).collect::<String>())
    }

    /// Returns the content of a listed attachment.
    pub fn attachment(&self, index: usize) -> Option<Vec<u8>> {
        Some(self.files().take(LISTED_ATTACHMENTS_MAX).nth(index)?.bytes().into_owned())
    }

    /// Returns the replicated form of the mail, without a locator. If that would omit parts or be
    /// empty, the whole mail of `bytes` bytes is listed as the last attachment.
    pub fn content(&self, bytes: u32, is_partial: bool) -> MessageContent {
        let (headers, text) = (&self.headers, self.text());
        let listed = if is_partial { 0 } else { LISTED_ATTACHMENTS_MAX };
        let describe = |part: &MimePart<'_>| MessageAttachment {
            name: file_name(part),
            media_type: part.media_type.clone(),
            bytes: part.bytes().len() as u64,
            asset: None,
        };
        let mut attachments: Vec<_> = self.files().take(listed).map(describe).collect();
        let is_empty = text.is_empty() && headers.subject.is_empty() && attachments.is_empty();
        let omits_parts = self.parts.is_incomplete
            || self.files().count() > listed
            || self.bodies("message/rfc822").next().is_some()
            || self.bodies("text/html").any(|html| html.text().contains("data:image/"));
        if is_empty || is_partial || omits_parts {
            attachments.push(MessageAttachment {
                name: "message.eml".to_owned(),
                media_type: "message/rfc822".to_owned(),
                bytes: bytes.into(),
                asset: None,
            });
        }
        MessageContent {
            text: prefix(&text, TEXT_BYTES_MAX).to_owned(),
            truncated: is_partial || text.len() > TEXT_BYTES_MAX,
            subject: headers.subject.clone(),
            reply_to: headers.reply_to.clone(),
            from: headers.from.clone(),
            to: headers.all_to.clone(),
            cc: headers.cc.clone(),
            message_id: headers.message_id.clone(),
            references: headers.references.clone(),
            has_html: self.bodies("text/html").next().is_some(),
            attachments,
            sender_name: headers.sender_name.clone(),
            ..MessageContent::default()
        }
    }

    fn bodies(&self, media_type: &str) -> impl Iterator<Item = &MimePart<'a>> {
        self.parts.leaves.iter().filter(move |part| part.is_body && part.media_type == media_type)
    }

    fn files(&self) -> impl Iterator<Item = &MimePart<'a>> {
        self.parts.leaves.iter().filter(|part| !part.is_body)
    }
}

/// Returns an attachment's name without directories, shortened but with its extension.
fn file_name(part: &MimePart<'_>) -> String {
    let path = part.file_name.as_deref().unwrap_or_default();
    let name = single_line(path.rsplit(['/', '\\']).next().unwrap_or_default(), usize::MAX);
    if name.is_empty() {
        let extension = match part.media_type.split_once('/') {
            Some(("message", "rfc822")) => "eml",
            Some(("text", "calendar")) => "ics",
            Some(("text" | "message", _)) => "txt",
            Some((_, subtype @ ("gif" | "jpeg" | "pdf" | "png" | "rtf"))) => subtype,
            _ => "bin",
        };
        return format!("attachment.{extension}");
    }
    let dot = name.rfind('.').filter(|dot| name.len() - dot <= EXTENSION_BYTES_MAX);
    let (stem, extension) = name.split_at(dot.unwrap_or(name.len()));
    format!("{}{extension}", prefix(stem, FILE_STEM_BYTES_MAX))
}
