//! Assembles `widget.js` from the modules in `web/widget`. One classic script loads across origins
//! in a single request.

use std::fs;

use http_api::public::{development_dir, strip_script_comments};
use serde_json::json;

use crate::WidgetConfig;

/// Returns the text of a file in `web/widget`.
macro_rules! source {
    ($name:literal) => {
        development_dir()
            .and_then(|web| fs::read_to_string(web.join("widget").join($name)).ok())
            .unwrap_or_else(|| include_str!(concat!("../../../web/widget/", $name)).to_owned())
    };
}

pub(crate) fn sample_page() -> String {
    source!("sample.html")
}

/// Removes line breaks and the spaces around punctuation. The styles' strings must contain neither.
fn minify_styles(styles: &str) -> String {
    let joined: String = styles.lines().map(str::trim).collect();
    let spaced = ["; ", ": ", ", ", "{ ", " {", " }"];
    spaced.into_iter().fold(joined, |text, mark| text.replace(mark, mark.trim()))
}

pub(crate) fn widget(config: &WidgetConfig) -> String {
    // Each module follows those that it imports.
    let modules = [
        source!("texts.js"),
        source!("dom.js"),
        source!("gateways.js"),
        source!("chat.js"),
        source!("transcript.js"),
        source!("offline-form.js"),
        source!("survey.js"),
        source!("visitor-form.js"),
        source!("chime.js"),
        source!("panel.js"),
        source!("attachment.js"),
        source!("main.js"),
    ];
    let code = strip_script_comments(&modules.concat());
    let lines = code.lines().filter(|line| !line.trim().is_empty() && !line.starts_with("import "));
    let lines: Vec<_> = lines.map(|line| line.trim_start_matches("export ").trim()).collect();
    let settings = json!({
        "inbox": config.name.as_str(),
        "path": config.path,
        "others": config.others,
        "hasOfflineForm": config.offline.is_some(),
        "hasVisitorForm": config.has_form,
        "questions": config.survey,
        "styles": minify_styles(&source!("widget.css")),
    });
    format!("(() => {{\n'use strict'\n{}\nstart({settings})\n}})()\n", lines.join("\n"))
}
