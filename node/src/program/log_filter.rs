//! Parsing of log filters such as `info,node=debug,openraft=warn`.

use tracing_subscriber::filter::{LevelFilter, LevelParseError, Targets};

/// Parses a log filter.
///
/// Modules are matched by path prefix, and the longest match wins. A module without a level logs
/// everything, and an empty filter logs nothing. Span directives, which are in brackets, are
/// ignored because only libraries use spans.
///
/// The [`Targets`] parser is not used because it treats spaces as part of a name and accepts any
/// text as a name.
pub(super) fn parse_log_filter(text: &str) -> Result<Targets, LevelParseError> {
    let mut filter = Targets::new();
    let is_read = |part: &&str| !part.is_empty() && !part.contains(['[', ']']);
    for part in split_directives(text).into_iter().map(str::trim).filter(is_read) {
        filter = match part.split_once('=') {
            Some((module, level)) if is_module(module) => {
                let level = match level.trim_start() {
                    "" => LevelFilter::TRACE,
                    level => level.parse()?,
                };
                filter.with_target(module.trim_end(), level)
            }
            None if is_module(part) && part.parse::<LevelFilter>().is_err() => {
                filter.with_target(part, LevelFilter::TRACE)
            }
            // The default level, or a parse error.
            _ => filter.with_default(part.parse::<LevelFilter>()?),
        };
    }
    Ok(filter)
}

/// Splits a log filter into directives at commas, except commas inside a span directive.
fn split_directives(text: &str) -> Vec<&str> {
    let brackets = ['[', ']'];
    let is_in_brackets = |at: usize| {
        text[..at].rmatches(brackets).next() == Some("[")
            && text[at..].matches(brackets).next() == Some("]")
    };
    let (mut parts, mut from) = (Vec::new(), 0);
    for (comma, _) in text.match_indices(',').filter(|(at, _)| !is_in_brackets(*at)) {
        parts.push(&text[from..comma]);
        from = comma + 1;
    }
    parts.push(&text[from..]);
    parts
}

/// Returns whether `text` could be a module path.
fn is_module(text: &str) -> bool {
    text.starts_with(|first: char| first.is_alphanumeric() || "-:_".contains(first))
}

#[cfg(test)]
mod tests {
    use super::parse_log_filter;

    #[test]
    fn filter_accepts_common_syntax() {
        for (text, read) in [
            ("info,openraft=warn", "openraft=warn,info"),
            ("Info,openraft=OFF", "openraft=off,info"),
            ("3,node=5", "node=trace,info"),
            (",warn,,node=debug,", "node=debug,warn"),
            (" info , node = debug ", "node=debug,info"),
            ("node::raft,openraft=", "node::raft=trace,openraft=trace"),
            ("info,debug", "debug"),
            ("info,node[{a,b}]=debug,[vote]=trace", "info"),
            ("info,openraft[vote{a=1,b=2,c=3}]=debug,node=warn", "node=warn,info"),
            ("[vote,info,node]=debug,[vote,warn", "warn"),
            ("off", "off"),
            ("", ""),
        ] {
            let filter = parse_log_filter(text).unwrap_or_else(|error| panic!("{text:?}: {error}"));
            assert_eq!(filter.to_string(), read, "{text:?}");
        }
        for text in ["node=loud", "=info", "*=info", "node=info=debug"] {
            assert!(parse_log_filter(text).is_err(), "{text:?}");
        }
    }
}
