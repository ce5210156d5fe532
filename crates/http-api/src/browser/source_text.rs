//! Scans the web app's own JavaScript and CSS, whose layout the formatter guarantees.

/// Removes JSDoc and whole-line comments, which are a third of a script's compressed size. Line
/// numbers stay valid for stack traces. String literals must not contain such comments.
pub fn strip_script_comments(script: &str) -> String {
    let lines = script.lines().map(|line| if line.trim().starts_with("//") { "" } else { line });
    strip_blocks(&lines.collect::<Vec<_>>().join("\n"), "/**")
}

pub(super) fn strip_style_comments(style_sheet: &str) -> String {
    strip_blocks(style_sheet, "/*")
}

/// Removes the block comments that begin with `opener` and white space, except for line breaks.
fn strip_blocks(mut text: &str, opener: &str) -> String {
    let mut kept = String::with_capacity(text.len());
    while let Some((before, after)) = text.split_once(opener) {
        kept.push_str(before);
        match after.split_once("*/").filter(|_| after.starts_with([' ', '\n'])) {
            Some((comment, rest)) => {
                kept.extend(comment.matches('\n'));
                text = rest;
            }
            None => {
                kept.push_str(opener);
                text = after;
            }
        }
    }
    kept + text
}

/// Returns the paths of the modules that the module at `path` imports statically.
pub(super) fn static_imports(path: &str, script: &str) -> Vec<String> {
    let specifiers = script.lines().filter_map(|line| {
        let (statement, specifier) = line.strip_suffix('\'')?.rsplit_once(" '")?;
        let is_declaration = ["import ", "export ", "} "].iter().any(|s| line.starts_with(s));
        let is_import = statement == "import" || statement.ends_with(" from");
        (is_declaration && is_import).then_some(specifier)
    });
    specifiers.map(|specifier| resolve(path, specifier)).collect()
}

fn resolve(importer: &str, specifier: &str) -> String {
    let mut segments: Vec<_> = importer.split('/').collect();
    segments.pop();
    for segment in specifier.split('/') {
        match segment {
            "." => {}
            ".." => segments.truncate(segments.len().saturating_sub(1)),
            name => segments.push(name),
        }
    }
    segments.join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_are_removed_and_line_numbers_kept() {
        let script =
            "/**\n * Doc.\n */\n  // See /** here\nf(/** @type {A} */ (a), 'a/**/b', 'http://c')";
        assert_eq!(strip_script_comments(script), "\n\n\n\nf( (a), 'a/**/b', 'http://c')");
        assert_eq!(strip_style_comments("/* A */a { b: c; }"), "a { b: c; }");
    }

    #[test]
    fn only_static_imports_are_found() {
        let script = "import {a} from './a.js'\nimport {\n  b,\n} from '../../b.js'\nimport './c.js'\n\
                      export {d} from '../d/d.js'\nexport const e = 'e'\nawait import('./lazy.js')";
        assert_eq!(
            static_imports("app/core/x.js", script),
            ["app/core/a.js", "b.js", "app/core/c.js", "app/d/d.js"]
        );
    }
}
