//! Renders HTML as plain text that keeps its meaning: link targets, quotations, list numbers and
//! deletions.

use super::html_tokens::{HtmlTag, HtmlToken, HtmlTokens, decode_references};

/// The maximum number of tracked open elements. Deeper elements keep only their text.
const DEPTH_MAX: usize = 200;
const QUOTE_DEPTH_MAX: usize = 8;
/// A horizontal rule, as Outlook writes it above a thread's history.
const RULE: &str = "________________________________";
const BLOCKS: &[&str] = &[
    "address",
    "article",
    "aside",
    "blockquote",
    "br",
    "caption",
    "center",
    "dd",
    "details",
    "div",
    "dt",
    "fieldset",
    "figcaption",
    "footer",
    "form",
    "h1",
    "h2",
    "h3",
    "h4",
    "h5",
    "h6",
    "header",
    "hr",
    "legend",
    "li",
    "main",
    "nav",
    "ol",
    "option",
    "p",
    "pre",
    "section",
    "summary",
    "table",
    "textarea",
    "tr",
    "ul",
];
const VOID_ELEMENTS: &[&str] =
    &["area", "base", "br", "col", "hr", "img", "input", "link", "meta", "wbr"];

/// Returns the text of `html`, with a line for each block. Takes linear time.
pub(super) fn to_text(html: &str) -> String {
    let mut renderer = TextRenderer::default();
    for token in HtmlTokens(html) {
        match token {
            HtmlToken::Text(text) => renderer.write(&decode_references(text)),
            HtmlToken::Start(tag) => renderer.open(tag),
            HtmlToken::End(tag) => renderer.close(&tag.name),
        }
    }
    renderer.unwind(0);
    renderer.output.lines().map(str::trim_end).collect::<Vec<_>>().join("\n")
}

/// The properties that an element inherits from its parent.
#[derive(Clone, Copy, Default)]
struct TextStyle {
    quote_depth: usize,
    is_preformatted: bool,
}

struct OpenElement {
    name: String,
    /// The output's length at the start tag.
    start: usize,
    style: TextStyle,
    is_hidden: bool,
    is_deleted: bool,
    link: Option<String>,
    /// Whether a table has a border or header cells, and so holds data instead of a layout.
    is_data_table: bool,
    /// The number of an ordered list's next item, or of a row's next cell.
    next_item: i64,
}

#[derive(Default)]
struct TextRenderer {
    output: String,
    elements: Vec<OpenElement>,
    /// A list item's bullet or number, until the item's first character.
    marker: String,
    /// The number of cell boundaries in borderless tables since the last character.
    new_cells: usize,
}

impl TextRenderer {
    fn style(&self) -> TextStyle {
        self.elements.last().map(|element| element.style).unwrap_or_default()
    }

    fn is_at_line_start(&self) -> bool {
        self.output.is_empty() || self.output.ends_with('\n')
    }

    fn write(&mut self, text: &str) {
        let style = self.style();
        for c in text.chars() {
            if c.is_whitespace() && !style.is_preformatted {
                if !self.is_at_line_start() && !self.output.ends_with(' ') {
                    self.output.push(' ');
                }
                continue;
            }
            // An empty cell between two values must not move the second value to another column.
            let new_cells = std::mem::take(&mut self.new_cells);
            if new_cells > 1 && !self.is_at_line_start() {
                self.output += &"| ".repeat(new_cells);
            }
            if self.is_at_line_start() && c != '\n' {
                self.output += &"> ".repeat(style.quote_depth);
                self.output += &std::mem::take(&mut self.marker);
            }
            self.output.push(c);
        }
    }

    /// Writes the line break or space that surrounds the element `name`.
    fn separate(&mut self, name: &str) {
        if matches!(name, "td" | "th") {
            self.write(" ");
        } else if !self.is_at_line_start() && BLOCKS.contains(&name) {
            self.output.push('\n');
        }
    }

    fn open(&mut self, tag: HtmlTag<'_>) {
        let name = tag.name.as_str();
        if matches!(name, "a" | "li" | "p" | "td" | "th" | "tr")
            && self.elements.last().is_some_and(|element| element.name == name)
        {
            self.close(name);
        }
        if name == "br" && self.output.ends_with('\n') && !self.output.ends_with("\n\n") {
            self.output.push('\n');
        }
        self.separate(name);
        let start = self.output.len();
        self.write_generated_text(&tag);
        if VOID_ELEMENTS.contains(&name) || self.elements.len() >= DEPTH_MAX {
            return;
        }
        let css = tag.attribute("style").unwrap_or_default().to_ascii_lowercase();
        let css = css.replace(char::is_whitespace, "");
        let has_rule = |rule: &str| css.split(';').any(|found| found.starts_with(rule));
        let mut style = self.style();
        style.is_preformatted |= matches!(name, "pre" | "textarea") || has_rule("white-space:pre");
        // Gmail and Apple Mail indent the author's own text with a borderless `blockquote`.
        if name == "blockquote" && (!has_rule("border:none") || has_rule("border-left")) {
            style.quote_depth = QUOTE_DEPTH_MAX.min(style.quote_depth + 1);
        }
        let is_deleted = matches!(name, "del" | "s" | "strike") || css.contains("line-through");
        let is_hidden = matches!(name, "template" | "xml")
            || has_rule("display:none")
            || tag.attribute("hidden").is_some();
        let link = tag.attribute("href").filter(|_| name == "a");
        let next_item = tag.attribute("start").and_then(|text| text.parse().ok()).unwrap_or(1);
        let is_data_table = tag.attribute("border").is_some_and(|width| width != "0");
        let name = tag.name;
        self.elements.push(OpenElement {
            name,
            start,
            style,
            is_hidden,
            is_deleted,
            link,
            is_data_table,
            next_item,
        });
        if is_deleted {
            self.write("~~");
        }
    }

    /// Writes the text that a mail client derives from a start tag.
    fn write_generated_text(&mut self, tag: &HtmlTag<'_>) {
        let label = match tag.name.as_str() {
            "img" => tag.attribute("alt").filter(|alt| !alt.is_empty()).or(image_placeholder(tag)),
            "input" => match tag.attribute("type").unwrap_or_default().to_lowercase().as_str() {
                "hidden" | "password" => None,
                "checkbox" | "radio" => Some(tag.attribute("checked").map_or(" ", |_| "x").into()),
                _ => tag.attribute("value"),
            },
            _ => None,
        };
        if let Some(label) = label.filter(|label| !label.is_empty()) {
            self.write(&format!("[{label}]"));
        }
        match tag.name.as_str() {
            "hr" => {
                self.write(RULE);
                self.separate("hr");
            }
            "li" => {
                let list = self.elements.iter_mut().rfind(|it| it.name == "ol" || it.name == "ul");
                self.marker = match list {
                    Some(list) if list.name == "ol" => {
                        let number = tag.attribute("value").and_then(|text| text.parse().ok());
                        let number: i64 = number.unwrap_or(list.next_item);
                        list.next_item = number.saturating_add(1);
                        format!("{number}. ")
                    }
                    _ => "- ".to_owned(),
                };
            }
            "sup" => self.write("^"),
            "td" | "th" => self.separate_cell(tag.name == "th"),
            _ => {}
        }
    }

    /// Writes `|` between a data table's cells, so that values stay in their columns.
    fn separate_cell(&mut self, is_header: bool) {
        let mut ancestors = self.elements.iter_mut().rev();
        let Some(row) = ancestors.find(|it| it.name == "tr") else { return };
        let Some(table) = ancestors.find(|it| it.name == "table") else { return };
        table.is_data_table |= is_header;
        row.next_item = row.next_item.saturating_add(1);
        let follows_block = self.output.len() > row.start && self.output.ends_with('\n');
        if !table.is_data_table {
            self.new_cells += 1;
        } else if row.next_item > 2 && !follows_block {
            self.write("| ");
        }
    }

    fn close(&mut self, name: &str) {
        if let Some(depth) = self.elements.iter().rposition(|element| element.name == name) {
            let OpenElement { start, is_hidden, .. } = self.elements[depth];
            self.unwind(depth);
            // Hiding at the end tag prevents an unclosed element from hiding the rest of the mail.
            if is_hidden {
                self.output.truncate(start);
            }
        }
        self.separate(name);
    }

    /// Ends the open elements from `depth` on.
    fn unwind(&mut self, depth: usize) {
        for element in self.elements.split_off(depth).into_iter().rev() {
            let label = self.output[element.start..].trim_start_matches("> ").trim();
            if let Some(link) = element.link.filter(|link| is_informative(link.trim(), label)) {
                self.write(&format!(" <{}>", link.trim().replace(['\r', '\n', '\t'], "")));
            }
            if element.is_deleted {
                self.write("~~");
            }
            if element.name == "li" {
                self.marker.clear();
            }
        }
    }
}

/// Returns a symbol for an image that has no attachment of its own, unless it is a tracking pixel
/// or a spacer.
fn image_placeholder(tag: &HtmlTag<'_>) -> Option<String> {
    let is_tiny =
        |side| tag.attribute(side).is_some_and(|it| matches!(it.trim_end_matches("px"), "0" | "1"));
    let is_attached = tag.attribute("src")?.to_ascii_lowercase().starts_with("cid:");
    (!is_attached && !is_tiny("width") && !is_tiny("height")).then(|| "🖼".to_owned())
}

/// Returns whether `link` is an external address that its `label` does not already show.
fn is_informative(link: &str, label: &str) -> bool {
    link.split_once(':').is_some_and(|(scheme, address)| {
        ["ftp", "http", "https", "mailto", "tel"].contains(&scheme.to_ascii_lowercase().as_str())
            && ![link, address]
                .map(|text| text.trim_matches('/'))
                .contains(&label.trim_matches('/'))
    })
}
