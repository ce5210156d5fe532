//! Tolerant decoders for MIME's transfer encodings, encoded words and parameters.
//!
//! Unlike `mail_parser`'s decoders, they keep prose within base64, and correct a wrong character set.

use std::collections::BTreeMap;

use mail_parser::Encoding;
use percent_encoding::percent_decode_str;

use super::charset;

pub(super) fn lines(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    bytes.split_inclusive(|&byte| byte == b'\n')
}

/// Decodes base64, ignoring stray characters. Lines of prose, such as a list's footer, are kept.
pub(super) fn decode_base64(encoded: &[u8]) -> Vec<u8> {
    let is_symbol = |byte: &u8| byte.is_ascii_alphanumeric() || b"+/=".contains(byte);
    if encoded.iter().all(|byte| is_symbol(byte) || byte.is_ascii_whitespace()) {
        return Encoding::Base64.decode(encoded).into_owned();
    }
    let (mut output, mut pending) = (Vec::new(), Vec::new());
    for line in lines(encoded) {
        let text = line.trim_ascii();
        if text.contains(&b' ') || text.iter().filter(|byte| !is_symbol(byte)).count() > 1 {
            Encoding::Base64.decode_append(&std::mem::take(&mut pending), &mut output);
            output.extend_from_slice(line);
        } else {
            pending.extend(text.iter().copied().filter(is_symbol));
        }
    }
    Encoding::Base64.decode_append(&pending, &mut output);
    output
}

/// Decodes quoted-printable, and keeps invalid escapes (RFC 2045, section 6.7).
pub(super) fn decode_quoted_printable(encoded: &[u8]) -> Vec<u8> {
    let mut output = Vec::with_capacity(encoded.len());
    for line in lines(encoded) {
        let mut rest = line.trim_ascii_end().strip_suffix(b"=").unwrap_or(line);
        while let [first, tail @ ..] = rest {
            let digit = |index: usize| char::from(*tail.get(index)?).to_digit(16);
            if *first == b'='
                && let Some((high, low)) = digit(0).zip(digit(1))
            {
                output.push((high * 16 + low) as u8);
                rest = &tail[2..];
            } else {
                output.push(*first);
                rest = tail;
            }
        }
    }
    output
}

/// Joins the soft line breaks of `format=flowed` text (RFC 3676).
pub(super) fn unwrap_flowed(text: &str, deletes_space: bool) -> String {
    let (mut output, mut open_depth) = (String::new(), None);
    for line in text.lines() {
        let content = line.trim_start_matches('>');
        let depth = line.len() - content.len();
        let content = content.strip_prefix(' ').unwrap_or(content);
        let is_signature = content == "-- ";
        if open_depth != Some(depth) || is_signature {
            output.extend(["\n", &line[..depth], if depth > 0 { " " } else { "" }]);
        }
        output += content;
        open_depth = (content.ends_with(' ') && !is_signature).then_some(depth);
        if open_depth.is_some() && deletes_space {
            output.pop();
        }
    }
    output
}

/// Replaces each run of encoded words (RFC 2047) by `replace(decoded)`.
pub(super) fn replace_words(mut text: &str, replace: impl Fn(String) -> String) -> String {
    let mut output = String::new();
    while let Some(start) = text.find("=?") {
        let Some((label, mut bytes, mut rest)) = parse_word(&text[start..]) else {
            output += &text[..start + 2];
            text = &text[start + 2..];
            continue;
        };
        // The words of stateful encodings are self-contained, and invalid if concatenated.
        while let Some((next_label, more, tail)) = parse_word(rest.trim_start())
            && next_label.eq_ignore_ascii_case(label)
            && !more.is_ascii()
        {
            bytes.extend(more);
            rest = tail;
        }
        output += &text[..start];
        output += &replace(charset::decode(&bytes, label.split('*').next()));
        text = if parse_word(rest.trim_start()).is_some() { rest.trim_start() } else { rest };
    }
    output + text
}

/// Returns the character set and bytes of the encoded word that begins `text`, and the text after it.
fn parse_word(text: &str) -> Option<(&str, Vec<u8>, &str)> {
    let mut fields = text.strip_prefix("=?")?.splitn(4, '?');
    let (label, encoding, data) = (fields.next()?, fields.next()?, fields.next()?);
    let rest = fields.next()?.strip_prefix('=')?;
    let bytes = match encoding {
        _ if label.contains('\n') || data.contains('\n') => return None,
        "B" | "b" => decode_base64(data.as_bytes()),
        "Q" | "q" => decode_quoted_printable(data.replace('_', " ").as_bytes()),
        _ => return None,
    };
    Some((label, bytes, rest))
}

/// Returns the parameter `name` of a raw header value, preferring its extended form (RFC 2231).
pub(super) fn parameter(header: &str, name: &str) -> Option<String> {
    let (mut plain, mut label, mut segments) = (None, None, BTreeMap::new());
    let (mut is_quoted, mut is_escaped) = (false, false);
    let header = header.replace(['\r', '\n'], "");
    let items = header.split(|c: char| {
        is_quoted ^= c == '"' && !is_escaped;
        is_escaped = c == '\\' && !is_escaped;
        c == ';' && !is_quoted
    });
    for (key, value) in items.filter_map(|item| item.split_once('=')) {
        let (key, value) = (key.trim().to_ascii_lowercase(), unquote(value.trim()));
        if key == name {
            plain.get_or_insert(value);
        } else if let Some(section) = key.strip_prefix(name).filter(|rest| rest.starts_with('*')) {
            let index: u32 = section.trim_matches('*').parse().unwrap_or(0);
            let fields: Vec<&str> = value.splitn(3, '\'').collect();
            let bytes: Vec<u8> = match fields[..] {
                _ if !section.ends_with('*') => value.as_bytes().to_vec(),
                [declared, _language, data] if index == 0 => {
                    label = Some(declared.to_owned());
                    percent_decode_str(data).collect()
                }
                _ => percent_decode_str(&value).collect(),
            };
            segments.insert(index, bytes);
        }
    }
    let bytes: Vec<u8> = segments.into_values().flatten().collect();
    let value = if bytes.is_empty() { plain? } else { charset::decode(&bytes, label.as_deref()) };
    (!value.is_empty()).then_some(value)
}

/// Removes a value's quotes. Other backslashes than escapes remain, as in a Windows path.
fn unquote(value: &str) -> String {
    let Some(inner) = value.strip_prefix('"') else { return value.to_owned() };
    let inner = inner.rsplit_once('"').map_or(inner, |(inner, _)| inner);
    inner.replace("\\\"", "\"").replace("\\\\", "\\")
}
