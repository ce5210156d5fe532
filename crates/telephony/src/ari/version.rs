//! Parsing of Asterisk version strings from releases and distributions.

/// Returns whether this Asterisk version fixes the transfer bug asterisk/asterisk#2021. See
/// `connector/transfer_fault.rs` for the workaround.
///
/// Certified releases count as unfixed, because they are numbered independently. So do source
/// builds, which have no version number.
pub fn has_transfer_fix(version: &str) -> bool {
    match parse_release(version) {
        Some((20, minor)) => minor >= 21,
        Some((22, minor)) => minor >= 11,
        Some((23, minor)) => minor >= 5,
        Some((major, _)) => major >= 24,
        None => false,
    }
}

/// Returns whether the Asterisk `version` is known to be too old. Each release branch has its own
/// minimum supported version.
pub fn is_unsupported(version: &str) -> bool {
    match parse_release(version) {
        // Certified releases are numbered independently.
        _ if version.contains("cert") => false,
        Some((20, minor)) => minor < 20,
        Some((22, minor)) => minor < 10,
        Some((23, minor)) => minor < 4,
        Some((major, _)) => major < 24,
        None => false,
    }
}

/// Extracts the major and minor version from an Asterisk version string: the first two numbers
/// separated by a dot.
fn parse_release(version: &str) -> Option<(u32, u32)> {
    version.split(|c: char| !c.is_ascii_digit() && c != '.').find_map(|part| {
        let (major, rest) = part.split_once('.')?;
        let minor = rest.split('.').next()?;
        Some((major.parse().ok()?, minor.parse().ok()?))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_is_parsed_in_all_formats() {
        for (version, release_is, is_fixed) in [
            ("22.10.1", Some((22, 10)), false),
            ("22.10.1+dfsg+~cs6.17.60671434-1", Some((22, 10)), false),
            ("1:22.11.0~dfsg+~cs6.17-1+b2", Some((22, 11)), true),
            ("Asterisk 22.9.0-1.sng12", Some((22, 9)), false),
            ("22.11.0-rc1", Some((22, 11)), true),
            ("20.20.1", Some((20, 20)), false),
            ("20.21.0", Some((20, 21)), true),
            ("21.12.3", Some((21, 12)), false),
            ("23.4.1", Some((23, 4)), false),
            ("23.5.0", Some((23, 5)), true),
            ("24.0.0-beta1", Some((24, 0)), true),
            ("certified/20.7-cert9", Some((20, 7)), false),
            ("certified-22.8-cert3", Some((22, 8)), false),
            ("GIT-22-1a2b3c4M", None, false),
            ("GIT-master-0123456", None, false),
            ("UNKNOWN__and_probably_unsupported", None, false),
            ("99999999999.1", None, false),
            ("", None, false),
        ] {
            assert_eq!(parse_release(version), release_is, "{version}");
            assert_eq!(has_transfer_fix(version), is_fixed, "{version}");
        }
    }

    #[test]
    fn each_branch_has_minimum_supported_release() {
        for version in ["18.26.4", "20.19.0", "21.12.0", "22.9.0", "23.0.0", "23.3.1"] {
            assert!(is_unsupported(version), "{version}");
        }
        for version in
            ["20.20.1", "22.10.1+dfsg", "23.4.0", "24.0.0", "certified-22.8-cert1", "GIT-master"]
        {
            assert!(!is_unsupported(version), "{version}");
        }
    }
}
