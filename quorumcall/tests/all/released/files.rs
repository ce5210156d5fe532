//! Configuration files based on a release's samples. `tests/released/files` holds those of commit
//! 32a586f.

use std::path::Path;

use acd::time::LogTime;
use centre_file::CentreFile;
use node::config::NodeConfig;

use super::DIR;

/// The fixed current time for the tests: 2027-02-01T10:00:00Z.
const NOW: LogTime = LogTime(1_801_476_000_000);

fn file(name: &str) -> String {
    let file = Path::new(DIR).join("files").join(name);
    std::fs::read_to_string(&file).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

#[test]
fn node_accepts_every_released_setting() {
    let sample = file("node.toml");
    // `#key = value` shows a default.
    let set = |line: &str| {
        line.strip_prefix('#')
            .filter(|rest| rest.starts_with(char::is_alphabetic))
            .map(str::to_owned)
    };
    let whole: Vec<_> =
        sample.lines().map(|line| set(line).unwrap_or_else(|| line.to_owned())).collect();
    let parse = |text: &str| {
        NodeConfig::parse(text, Path::new("node.toml")).unwrap_or_else(|error| panic!("{error}"))
    };
    let written = parse(&whole.join("\n"));
    assert_eq!(written.log.kept_entries, 8_192);
    assert_eq!(written.limits.watch_events, 131_072);
    assert_eq!(written, parse(&sample), "a default value has changed");
}

#[test]
fn released_centre_files_are_valid() {
    for (name, queues) in [("centre.toml", 6), ("centre-file.toml", 3)] {
        let centre =
            CentreFile::parse(&file(name)).unwrap_or_else(|error| panic!("{name}: {error}"));
        assert_eq!(centre.queues.len(), queues, "{name}");
        centre.to_commands(NOW).unwrap_or_else(|error| panic!("{name}: {error}"));
    }
}
