//! The readings of headers on which stored messages depend.
//!
//! A stored message finds its mail by a fingerprint, and each file by its position. The parser's
//! version and the limits below are therefore part of the data format, and headers get no repair.

use mail_parser_stored::decoders::charsets::map::charset_decoder;
use mail_parser_stored::{Address, Message, MessageParser, MimeHeaders};

use super::charset::decode_as_labelled;
use super::headers::{is_valid_address, is_valid_id};
use super::mime::split_head;
use crate::text::{digest, single_line};

const HEADER_BYTES_MAX: usize = 256 * 1024;
const SUBJECT_BYTES_MAX: usize = 600;

/// Returns a hash that recognises the mail `raw` after its UID has changed.
pub(crate) fn fingerprint(raw: &[u8]) -> String {
    let Some(headers) = parse_headers(split_head(raw).0) else {
        return digest(16, &["", "", "", "0"]);
    };
    let id = headers.message_id().filter(|id| is_valid_id(id)).unwrap_or_default();
    let reply_to = first_address(headers.reply_to()).or_else(|| first_address(headers.from()));
    let subject = single_line(headers.subject().unwrap_or_default(), SUBJECT_BYTES_MAX);
    let sent_at =
        headers.date().filter(|date| date.is_valid()).map_or(0, |date| date.to_timestamp());
    digest(16, &[id, reply_to.unwrap_or_default(), &subject, &sent_at.to_string()])
}

/// Returns whether the part `raw` has a file name, which gives a text a position among the files.
pub(super) fn has_file_name(raw: &[u8]) -> bool {
    parse_headers(split_head(raw).0).is_some_and(|headers| headers.attachment_name().is_some())
}

fn parse_headers(head: &[u8]) -> Option<Message<'static>> {
    let parse = |charset: Option<&str>| {
        let bytes = &head[..head.len().min(HEADER_BYTES_MAX)];
        let text = decode_as_labelled(bytes, charset, charset_decoder) + "\r\n\r\n";
        MessageParser::default().parse_headers(&text).map(Message::into_owned)
    };
    let headers = parse(None)?;
    let declared = headers.content_type().and_then(|value| value.attribute("charset"));
    let is_legacy = declared.is_some() && str::from_utf8(head).is_err();
    let reparsed = if is_legacy { parse(declared) } else { None };
    reparsed.or(Some(headers))
}

fn first_address<'a>(list: Option<&'a Address<'_>>) -> Option<&'a str> {
    list?.first()?.address().filter(|text| is_valid_address(text))
}
