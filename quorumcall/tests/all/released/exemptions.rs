//! Parses and applies `tests/released/exemptions`, which documents its own format.

use std::sync::LazyLock;

use serde_json::{Value, json};

use super::columns::split_columns;
use super::json_diff::{Difference, differences};
use super::read_fixture;

static TABLE: LazyLock<String> = LazyLock::new(|| read_fixture("exemptions"));

/// The fields that may differ in one command's output, each with the permitted change.
pub struct Exemptions(Vec<(String, &'static str)>);

impl Exemptions {
    /// Returns the exemptions for `command_line` on the fixture of feature level `level`.
    pub fn of(level: u32, command_line: &str) -> Self {
        // One recorded line has global options before the command.
        let command_line = format!("{} ", command_line.trim_start_matches("--timeout 2s -o json "));
        let unfinalised = command_line.trim_start_matches("finalised ");
        let lines = [command_line.as_str(), unfinalised, unfinalised.trim_start_matches("served ")];
        let is_command =
            |name| name == "*" || lines.iter().any(|line| line.starts_with(&format!("{name} ")));
        let (mut fields, mut applies) = (Vec::new(), false);
        for line in TABLE.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
            if let Some(heading) = line.strip_prefix('[') {
                let (levels, commands) = heading.split_once("] ").expect("levels and commands");
                applies = levels.split(' ').any(|listed| listed.parse() == Ok(level))
                    && commands.split(", ").any(is_command);
                continue;
            }
            let [paths, change, _reason] = split_columns(line)[..] else {
                panic!("{line}: expected a path, a change and a reason")
            };
            if applies {
                fields.extend(expand_braces(paths).into_iter().map(|path| (path, change)));
            }
        }
        Self(fields)
    }

    pub fn allow(&self, difference: &Difference<'_>) -> bool {
        let &Difference { field, is_in_last, old, new } = difference;
        let lengths = old.as_array().zip(new.as_array()).map(|(old, new)| (old.len(), new.len()));
        let is_value = lengths.is_none() && !old.is_null() && !new.is_null();
        self.0.iter().any(|(path, change)| match *change {
            "figures" => lengths.is_none() && field.starts_with(&format!("{path}/")),
            _ if path != field => false,
            "value" => is_value,
            "last" => is_value && is_in_last,
            "nullable" => lengths.is_none(),
            "appended" => lengths.is_some_and(|(old, new)| old < new),
            "members" => lengths.is_some(),
            exact => match lengths {
                Some((old, new)) => exact == format!("{old}=>{new}"),
                None => exact == format!("{old}=>{new}"),
            },
        })
    }
}

/// Expands each `{a,b}` in `pattern`, as a shell does.
fn expand_braces(pattern: &str) -> Vec<String> {
    let Some((head, rest)) = pattern.split_once('{') else { return vec![pattern.to_owned()] };
    let (choices, tail) = rest.split_once('}').expect("a closing brace");
    choices.split(',').flat_map(|choice| expand_braces(&format!("{head}{choice}{tail}"))).collect()
}

#[test]
fn exemption_covers_only_its_level_command_path_and_change() {
    let is_compatible = |level, command, old: Value, new: Value| {
        differences(&old, &new, &|it| Exemptions::of(level, command).allow(it)).is_empty()
    };
    let text = |text: Option<&str>| json!({ "text": text });
    assert!(is_compatible(3, "explain", text(Some("a")), text(Some("b"))));
    assert!(!is_compatible(5, "explain", text(Some("a")), text(Some("b"))));
    assert!(!is_compatible(3, "report queues", text(Some("a")), text(Some("b"))));
    assert!(!is_compatible(3, "explain", text(Some("a")), text(None)));
    let nested = |value| json!({ "note": text(Some(value)) });
    assert!(!is_compatible(3, "explain", nested("a"), nested("b")));

    let audit = |entries: &[u32]| json!({ "acts": entries });
    assert!(is_compatible(5, "audit list", audit(&[1]), audit(&[1, 2])));
    assert!(!is_compatible(5, "audit list", audit(&[1]), audit(&[2, 1])));
    assert!(!is_compatible(5, "audit list", audit(&[1, 2]), audit(&[1])));
}
