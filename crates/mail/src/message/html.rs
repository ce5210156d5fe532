//! Converts untrusted HTML into a document without active or remote content.

use ammonia::{Builder, UrlRelative};

use super::html_text::to_text;

/// The maximum number of tags that are sanitised. Parsing takes quadratic time in their depth.
const TAGS_MAX: usize = 20_000;
/// The maximum size of a tag that keeps its attributes.
const TAG_BYTES_MAX: usize = 2_048;

/// Returns a document with the text, structure and links of `html`, but no scripts, styles, forms
/// or images.
pub(super) fn sanitise(html: &str) -> String {
    let body = if html.matches('<').count() > TAGS_MAX {
        format!("<pre>{}</pre>", ammonia::clean_text(&to_text(html)))
    } else {
        // An HTML parser copies unclosed formatting tags into every later block, but at most three
        // identical ones. Dropping their attributes first therefore bounds the tree's size.
        let html = rewrite_tags(html, |name, tag| match name {
            "a" | "ol" | "td" | "th" if tag.len() <= TAG_BYTES_MAX => format!("<{tag}>"),
            _ => format!("<{name}>"),
        });
        Builder::default()
            .rm_tags(["area", "img", "map"])
            .add_clean_content_tags(["title"])
            .url_schemes(["http", "https", "mailto", "tel"].into())
            .url_relative(UrlRelative::Deny)
            .set_tag_attribute_value("a", "target", "_blank")
            .clean(&html)
            .to_string()
    };
    format!("<!doctype html><meta charset=\"utf-8\">{body}")
}

/// Replaces each tag by `rewrite(name, content)`. Names are in lower case, and those of end tags
/// begin with a slash. This is an approximation, and not a sanitiser.
fn rewrite_tags(html: &str, rewrite: impl Fn(&str, &str) -> String) -> String {
    let mut pieces = html.split('<');
    let mut output = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let name_start = usize::from(piece.starts_with('/'));
        let is_tag = piece[name_start..].starts_with(|c: char| c.is_ascii_alphabetic());
        match piece.split_once('>') {
            Some((tag, text)) if is_tag => {
                let length = tag[name_start..].find(|c: char| c.is_ascii_whitespace() || c == '/');
                let name = length.map_or(tag, |length| &tag[..name_start + length]);
                output.extend([rewrite(&name.to_ascii_lowercase(), tag).as_str(), text]);
            }
            _ if piece.starts_with(['!', '?']) => output.extend(["<", piece]),
            _ => output.extend(["&lt;", piece]),
        }
    }
    output
}
