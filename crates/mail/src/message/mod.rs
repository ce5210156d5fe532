//! Parsing of received mail. Any sequence of bytes yields a result.

mod charset;
mod headers;
mod html;
mod mime;
#[cfg(test)]
mod tests;

use acd::features::conversations::limits::{ATTACHMENTS_MAX, TEXT_BYTES_MAX};
use proto::stored::v1::{MessageAttachment, MessageContent};

pub(crate) use self::headers::{MailHeaders, MailOrigin};
use self::mime::{MimePart, MimeParts};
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

    /// Returns the whole text. HTML is converted unless it has a plain-text alternative.
    pub fn text(&self) -> String {
        let has_alternative = self
            .bodies("text/plain")
            .any(|part| part.is_alternative && !part.bytes().trim_ascii().is_empty());
        let bodies = self.parts.leaves.iter().filter(|part| part.is_body);
        let texts = bodies.filter_map(|part| match part.media_type.as_str() {
            "text/html" if part.is_alternative && has_alternative => None,
            "text/html" => Some(html::to_text(&part.text())),
            _ => Some(part.text()),
        });
        let mut text = texts.collect::<Vec<_>>().join("\n");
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
        if is_empty || is_partial || self.parts.is_incomplete || self.files().count() > listed {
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
            message_id: headers.message_id.clone(),
            references: headers.references.clone(),
            has_html: self.bodies("text/html").next().is_some(),
            attachments,
            locator: String::new(),
            sender_name: headers.sender_name.clone(),
        }
    }

    /// Returns the headers of the mail to which a delivery report refers.
    pub fn returned_headers(&self) -> Option<MailHeaders> {
        let types =
            ["message/rfc822", "text/rfc822-headers", "message/global", "message/global-headers"];
        if let Some(part) = self.files().find(|part| types.contains(&part.media_type.as_str())) {
            return Some(MailHeaders::parse(&part.bytes()));
        }
        // Servers that predate RFC 3464 paste the mail into the report's text.
        let text = self.text();
        let mut paragraphs = prefix(&text, TEXT_BYTES_MAX)
            .split("\n\n")
            .map(|text| MailHeaders::parse(text.as_bytes()));
        paragraphs.find(|headers| !headers.message_id.is_empty())
    }

    /// Returns whether a delivery report describes a failure, as opposed to a delay or a success.
    pub fn is_failure_report(&self) -> bool {
        let status = self.files().find(|part| part.media_type.ends_with("delivery-status"));
        status.is_none_or(|part| {
            part.text().to_ascii_lowercase().replace(' ', "").contains("action:failed")
        })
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
            Some((_, subtype @ ("gif" | "jpeg" | "pdf" | "png"))) => subtype,
            _ => "bin",
        };
        return format!("attachment.{extension}");
    }
    let dot = name.rfind('.').filter(|dot| name.len() - dot <= EXTENSION_BYTES_MAX);
    let (stem, extension) = name.split_at(dot.unwrap_or(name.len()));
    format!("{}{extension}", prefix(stem, FILE_STEM_BYTES_MAX))
}
