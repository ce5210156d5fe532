//! A tolerant HTML tokeniser that takes linear time. `html5ever`'s is quadratic in a tag's attributes.

use encoding_rs::WINDOWS_1252;
use mail_parser::decoders::html::add_html_token;

const ATTRIBUTES_MAX: usize = 64;

pub(super) enum HtmlToken<'a> {
    /// Text whose character references are still encoded.
    Text(&'a str),
    Start(HtmlTag<'a>),
    End(HtmlTag<'a>),
}

pub(super) struct HtmlTag<'a> {
    /// In lower case.
    pub name: String,
    attributes: Vec<(&'a str, &'a str)>,
}

impl HtmlTag<'_> {
    pub fn attribute(&self, name: &str) -> Option<String> {
        let found = self.attributes.iter().find(|(key, _)| key.eq_ignore_ascii_case(name));
        found.map(|(_, value)| decode_references(value))
    }
}

/// The tokens of a document, without comments, declarations, scripts, styles and the title.
pub(super) struct HtmlTokens<'a>(pub &'a str);

impl<'a> Iterator for HtmlTokens<'a> {
    type Item = HtmlToken<'a>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            match self.0.as_bytes() {
                [] => return None,
                [b'<', b'!', b'-', b'-', ..] => self.take_through("-->"),
                [b'<', b'!' | b'?', ..] => self.take_through(">"),
                [b'<', b'/', first, ..] if first.is_ascii_alphabetic() => {
                    return Some(HtmlToken::End(self.take_tag()));
                }
                [b'<', first, ..] if first.is_ascii_alphabetic() => {
                    let source = self.0;
                    let tag = self.take_tag();
                    let source = &source[..source.len() - self.0.len()];
                    // Web forms often fail to escape an address in angle brackets.
                    if tag.name.contains('@') || matches!(tag.name.as_str(), "http:" | "https:") {
                        return Some(HtmlToken::Text(source));
                    }
                    if matches!(tag.name.as_str(), "script" | "style" | "title")
                        && !source.ends_with("/>")
                    {
                        self.skip_raw_text(&tag.name);
                    }
                    return Some(HtmlToken::Start(tag));
                }
                [b'<', ..] => {
                    self.0 = &self.0[1..];
                    return Some(HtmlToken::Text("<"));
                }
                _ => return Some(HtmlToken::Text(self.take_while(|c| c != '<'))),
            };
        }
    }
}

impl<'a> HtmlTokens<'a> {
    fn take_while(&mut self, accepts: impl Fn(char) -> bool) -> &'a str {
        let (taken, rest) = self.0.split_at(self.0.find(|c| !accepts(c)).unwrap_or(self.0.len()));
        self.0 = rest;
        taken
    }

    /// Returns the text before `delimiter`, and consumes both.
    fn take_through(&mut self, delimiter: &str) -> &'a str {
        let (taken, rest) = self.0.split_once(delimiter).unwrap_or((self.0, ""));
        self.0 = rest;
        taken
    }

    fn take_tag(&mut self) -> HtmlTag<'a> {
        let is_separator = |c: char| c.is_whitespace() || c == '/';
        self.take_while(|c| c == '<' || c == '/');
        let name = self.take_while(|c| !is_separator(c) && c != '>').to_ascii_lowercase();
        let mut attributes = Vec::new();
        loop {
            self.take_while(is_separator);
            if self.0.is_empty() || self.0.starts_with('>') {
                self.take_through(">");
                return HtmlTag { name, attributes };
            }
            let key = self.take_while(|c| !is_separator(c) && c != '>' && c != '=');
            let has_value = self.take_while(|c| c.is_whitespace() || c == '=').contains('=');
            let value = match self.0.split_at_checked(1) {
                _ if !has_value => "",
                Some((quote @ ("\"" | "'"), rest)) if rest.contains(quote) => {
                    self.0 = rest;
                    self.take_through(quote)
                }
                _ => self.take_while(|c| !c.is_whitespace() && c != '>'),
            };
            if attributes.len() < ATTRIBUTES_MAX {
                attributes.push((key, value));
            }
        }
    }

    /// Skips to the end tag of `name`, or to the body if that tag is missing.
    fn skip_raw_text(&mut self, name: &str) {
        let (text, end_tag) = (self.0, format!("</{name}"));
        let is_at = |at: usize, tag: &str| {
            text.get(at..at + tag.len()).is_some_and(|found| found.eq_ignore_ascii_case(tag))
        };
        let end =
            text.match_indices('<').find(|&(at, _)| is_at(at, &end_tag) || is_at(at, "<body"));
        self.0 = end.map_or("", |(at, _)| &text[at..]);
    }
}

/// Decodes character references such as `&amp;` and `&#8212;`.
pub(super) fn decode_references(text: &str) -> String {
    let mut pieces = text.split('&');
    let mut output = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let end = piece.find(|c: char| !c.is_ascii_alphanumeric() && c != '#');
        let (name, rest) = piece.split_at(end.unwrap_or(piece.len()));
        let Some(rest) = rest.strip_prefix(';').or((name == "nbsp").then_some(rest)) else {
            output.extend(["&", piece]);
            continue;
        };
        let mut decoded = String::new();
        add_html_token(&mut decoded, format!("&{name};").as_bytes(), false);
        // HTML reads references to the C1 controls as windows-1252.
        if let [0xc2, byte @ 0x80..=0x9f] = *decoded.as_bytes() {
            decoded = WINDOWS_1252.decode(&[byte]).0.into_owned();
        }
        output.extend([decoded.as_str(), rest]);
    }
    output
}
