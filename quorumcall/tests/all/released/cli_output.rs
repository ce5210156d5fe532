//! Compares the CLI's JSON and CSV output with the output that a release recorded.

use std::process::Output;

use serde_json::Value;

use super::cluster::ReleasedCluster;
use super::exemptions::Exemptions;
use super::json_diff::differences;
use super::read_fixture;
use crate::sites::text;
use crate::world::json;

/// The warning of releases whose `customer export` lacked campaign rows.
const LISTS_NOT_SEARCHED: &str = "warning: campaigns' lists were not searched; use `quorumcall \
                                  campaign export`. An erasure does cover them\n";

/// Fails the test if any incompatible differences were `found`.
#[track_caller]
pub fn assert_compatible(found: &[String]) {
    assert!(found.is_empty(), "{}", found.join("\n"));
}

/// Extracts the error code from a command's `stderr`, or the first words of a usage error.
pub fn error_code(stderr: &str) -> &str {
    stderr.split(['\n', ':']).next().unwrap_or_default()
}

/// Runs the command lines in the file `lines` on the fixture of feature level `level`, and describes
/// the incompatible differences from their recorded output.
pub fn compare_lines(cluster: &ReleasedCluster, level: u32, lines: &str) -> Vec<String> {
    let mut found = Vec::new();
    for (number, line) in (1..).zip(read_fixture(lines).lines()) {
        // Some fixtures' entries are more than a day old.
        let mut invocation = line.replace("audit list", "audit list --since 3650d");
        if line.contains("CONTACT") {
            invocation = invocation.replace("CONTACT", cluster.recorded("contact").trim());
        }
        let Output { status, stdout, stderr } = cluster.run_line(&invocation);
        let recorded = |kind: &str| cluster.recorded(&format!("{number}.{kind}"));
        let code = recorded("code").trim().parse().ok();
        let old_stderr = recorded("err").replace(LISTS_NOT_SEARCHED, "");
        if (status.code(), error_code(text(&stderr))) != (code, error_code(&old_stderr)) {
            found.push(format!("{line}: {code:?} is now {status}: {}", text(&stderr)));
        } else if let Ok(old) = serde_json::from_str(&recorded("out")) {
            found.extend(compare_json(level, line, old, json(text(&stdout))));
        } else if line.ends_with("--file -") {
            found.extend(compare_csv(level, line, &recorded("out"), text(&stdout)));
        }
    }
    found
}

/// Describes the differences in the JSON output of the command `line` that are not exempt.
pub fn compare_json(level: u32, line: &str, mut old: Value, mut new: Value) -> Vec<String> {
    if level < 5 {
        remove_entered_hours(&mut old);
        remove_entered_hours(&mut new);
    }
    let exemptions = Exemptions::of(level, line);
    let found = differences(&old, &new, &|difference| exemptions.allow(difference));
    found.iter().map(|difference| format!("{line}: {difference}")).collect()
}

/// Compares CSV output cell by cell. New columns may follow the released ones.
pub fn compare_csv(level: u32, line: &str, old: &str, new: &str) -> Vec<String> {
    let [old, new] = [old, new].map(parse_csv);
    if !new[0].starts_with(&old[0]) {
        return vec![format!("{line}: the columns {:?} are now {:?}", old[0], new[0])];
    }
    let to_object = |row: &Vec<&str>| Value::from_iter(old[0].iter().copied().zip(row.clone()));
    let [old, new] = [&old, &new].map(|rows| rows[1..].iter().map(to_object).collect());
    compare_json(level, line, old, new)
}

/// Splits CSV text into rows of cells, which keep their quotes.
fn parse_csv(text: &str) -> Vec<Vec<&str>> {
    let unquoted = |separator| {
        let mut is_quoted = false;
        move |character: char| {
            is_quoted ^= character == '"';
            character == separator && !is_quoted
        }
    };
    let rows = text.trim_end().split(unquoted('\n'));
    rows.map(|row| row.trim_end_matches('\r').split(unquoted(',')).collect()).collect()
}

/// Removes the entered opening hours and time zones, which feature level 5 added to the changes of
/// audit entries, and sorts the other changes.
fn remove_entered_hours(output: &mut Value) {
    const FIELDS: [&str; 4] = ["holidays", "special", "time_zone", "weekly"];
    let entries = output.get_mut("acts").and_then(Value::as_array_mut).into_iter().flatten();
    for changes in entries.filter_map(|entry| entry.get_mut("changes")?.as_array_mut()) {
        changes.retain(|change| {
            let field = change["field"].as_str().and_then(|field| field.split('.').next());
            !field.is_some_and(|field| FIELDS.contains(&field))
        });
        changes.sort_by_key(|change| change["field"].to_string());
    }
}
