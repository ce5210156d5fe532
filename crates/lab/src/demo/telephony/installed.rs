//! Locates the locally installed Asterisk.

use std::io;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use i18n::tr;

/// The oldest Asterisk release that the connector supports (docs/asterisk.md).
const VERSION_MIN: (u32, u32) = (22, 10);
/// Candidate paths for the Asterisk binary, since `PATH` may omit the `sbin` directories.
const BINARY_PATHS: [&str; 3] = ["asterisk", "/usr/sbin/asterisk", "/usr/local/sbin/asterisk"];

/// Returns the path of a supported Asterisk binary, or why there is none.
pub(super) fn find() -> Result<PathBuf, String> {
    find_among(&BINARY_PATHS)
}

fn find_among(binaries: &[&str]) -> Result<PathBuf, String> {
    for program in binaries {
        match Command::new(program).arg("-V").stdin(Stdio::null()).output() {
            Ok(output) => {
                let version_text = String::from_utf8_lossy(&output.stdout);
                return check_version(&version_text).map(|()| PathBuf::from(program));
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(tr!("demo-asterisk-spawn-failed", program, error)),
        }
    }
    Err(tr!("demo-asterisk-missing").to_owned())
}

fn check_version(version_text: &str) -> Result<(), String> {
    match parse_version(version_text) {
        Some(version) if version < VERSION_MIN => {
            Err(tr!("demo-asterisk-too-old", version = version_text.trim()))
        }
        // Branch builds have no version number.
        _ => Ok(()),
    }
}

/// Returns advice on installing a supported Asterisk.
pub(super) fn remedy() -> String {
    let (major, minor) = VERSION_MIN;
    tr!("demo-asterisk-install-remedy", version = format!("{major}.{minor}"))
}

/// Parses the version from `Asterisk 22.10.1~dfsg-1`.
fn parse_version(version_text: &str) -> Option<(u32, u32)> {
    let mut numbers = version_text.strip_prefix("Asterisk ")?.split(|c: char| !c.is_ascii_digit());
    Some((numbers.next()?.parse().ok()?, numbers.next()?.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_asterisk_is_reported() {
        let found = find_among(&["/nowhere/asterisk", "/nowhere/else/asterisk"]);
        assert_eq!(found, Err("Asterisk is not installed".to_owned()));
        // A program that prints no version is accepted.
        assert_eq!(find_among(&["/nowhere/asterisk", "true"]), Ok("true".into()));
    }

    #[test]
    fn outdated_version_is_reported() {
        for good in
            ["Asterisk 22.10.1+dfsg+~cs6.17\n", "Asterisk 23.0.0", "Asterisk GIT-master-1a2b"]
        {
            assert_eq!(check_version(good), Ok(()), "{good}");
        }
        for old in ["Asterisk 20.6.0~dfsg\n", "Asterisk 22.9.0"] {
            assert!(check_version(old).is_err_and(|why| why.contains(old.trim())), "{old}");
        }
    }
}
