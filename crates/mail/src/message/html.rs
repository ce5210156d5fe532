//! Converts untrusted HTML into plain text, or into a document without active or remote content.

use ammonia::{Builder, UrlRelative};
use mail_parser::decoders::html::html_to_text;

/// The maximum number of tags that are sanitised. Parsing takes quadratic time in their depth.
const TAGS_MAX: usize = 20_000;
/// The maximum size of a tag that keeps its attributes.
const TAG_BYTES_MAX: usize = 2_048;

/// Returns the text of `html`, with a line for each block. Takes linear time.
pub(super) fn to_text(html: &str) -> String {
    // `html_to_text` breaks lines only at `<br>` and `</p>`, and only without attributes.
    let html = rewrite_tags(html, |name, _| match name.trim_start_matches('/') {
        "blockquote" | "div" | "h1" | "h2" | "h3" | "h4" | "hr" | "li" | "p" | "pre" | "tr" => {
            "<br>".to_owned()
        }
        "td" | "th" => " ".to_owned(),
        "body" => "</head>".to_owned(),
        _ => format!("<{name}>"),
    });
    let text = html_to_text(&html);
    text.lines().map(str::trim).filter(|line| !line.is_empty()).collect::<Vec<_>>().join("\n")
}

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
