//! Rewrites serde's type errors, which name Rust types, in the terms of a settings file.

use crate::tr;

/// Rewords a TOML parser's type error, such as `invalid type: string "5", expected u32`, so that it
/// does not mention Rust types. Other messages are only trimmed.
pub fn reword_parser_error(message: &str) -> String {
    reword(message.trim_end()).unwrap_or_else(|| message.trim_end().to_owned())
}

fn reword(message: &str) -> Option<String> {
    let kinds = ["invalid type: ", "invalid value: "];
    let rest = kinds.into_iter().find_map(|kind| message.strip_prefix(kind))?;
    let (found, expected) = rest.rsplit_once(", expected ")?;
    let up_to = |max: u32| tr!("expected-integer-between", min = 0, max);
    let expected = match expected {
        "u8" => up_to(u8::MAX.into()),
        "u16" => up_to(u16::MAX.into()),
        "u32" => up_to(u32::MAX),
        "u64" | "usize" => tr!("expected-unsigned-integer").into(),
        "i8" | "i16" | "i32" | "i64" => tr!("expected-integer").into(),
        "f32" | "f64" => tr!("expected-decimal").into(),
        "a boolean" => tr!("expected-boolean").into(),
        "a string" | "path string" => tr!("expected-string").into(),
        "a sequence" => tr!("expected-list").into(),
        _ if expected.starts_with("a tuple") => tr!("expected-list").into(),
        _ if expected == "a map" || expected.starts_with("struct ") => tr!("expected-table").into(),
        _ => {
            let (min, max) = expected.split_once("..=")?;
            tr!("expected-integer-between", min, max)
        }
    };
    let found = match found {
        "sequence" => "[…]",
        "map" => "{…}",
        // integer `5`, string "5"
        _ => found[found.find(['`', '"'])?..].trim_matches('`'),
    };
    Some(tr!("expected-type-mismatch", expected, found))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn type_errors_name_no_rust_types() {
        for (message, reworded) in [
            (
                "invalid value: integer `300`, expected u8",
                "expected an integer from 0 to 255, found 300",
            ),
            (
                "invalid type: string \"5\", expected u64\n",
                "expected a non-negative integer, found \"5\"",
            ),
            ("invalid type: sequence, expected struct Written", "expected a TOML table, found […]"),
            ("unknown field `a`, expected `b`", "unknown field `a`, expected `b`"),
        ] {
            assert_eq!(reword_parser_error(message), reworded);
        }
    }
}
