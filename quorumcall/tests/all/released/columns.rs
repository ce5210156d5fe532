//! Checks that tables keep the columns of earlier releases.

/// Table column headers that have been renamed since an earlier release, as (old, new) pairs. A
/// renamed column keeps its position.
const RENAMED_COLUMNS: [(&str, &str); 17] = [
    ("ACT", "ACTION"),
    ("AGENTS THEN", "AGENTS AFTER"),
    ("AGENTS THERE", "SITE AGENTS"),
    ("ENGAGED", "ACTIVE"),
    ("FREE", "AVAIL"),
    ("HANDLED", "ONGOING"),
    ("HEARD", "SEEN"),
    ("IN TARGET", "WITHIN SL"),
    ("LEFT FREE", "AVAIL LEFT"),
    ("LOAD THEN", "LOAD AFTER"),
    ("NOT LISTED", "UNLISTED"),
    ("OLDEST", "MAX WAIT"),
    ("PROGRAM", "VERSION"),
    ("RULES", "LEVEL"),
    ("SERVES", "QUEUES"),
    ("THEN", "AFTER"),
    ("THERE", "AT SITE"),
];

/// Splits a table header into column names, which are separated by at least two spaces.
pub fn split_columns(header: &str) -> Vec<&str> {
    header.split("  ").map(str::trim).filter(|name| !name.is_empty()).collect()
}

/// Returns whether a table in `output` starts with the columns of `old_header`, as required by
/// scripts that select columns by position.
pub fn has_columns(output: &str, old_header: &str) -> bool {
    let mut expected = split_columns(old_header);
    for name in &mut expected {
        if let Some((_, current)) = RENAMED_COLUMNS.iter().find(|(released, _)| released == name) {
            *name = current;
        }
    }
    output.lines().any(|line| split_columns(line).starts_with(&expected))
}
