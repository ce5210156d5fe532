//! Gives a gateway that is not the packaged service access to Asterisk's recordings.

use std::io::{self, Write};
use std::path::Path;
use std::process::{Command, Stdio};

/// The `tmpfiles.d` rules that the packaged service applies.
const PACKAGED_RULES: &str = include_str!("../../../deploy/systemd/recording-access.conf");
const PACKAGED_SPOOL_DIR: &str = "/var/spool/asterisk";
const PACKAGED_USER: &str = "quorumcall-gateway";

/// Returns the packaged rules for another spool directory and user.
fn rules(spool_dir: &Path, uid: u32) -> String {
    let spool_dir = spool_dir.display().to_string().replace('%', "%%");
    let rules = PACKAGED_RULES.lines().filter_map(|line| {
        let (kind, rest) = line.split_once(PACKAGED_SPOOL_DIR)?;
        let (subdirectory, acl) = rest.split_once(' ')?;
        let acl = acl.replace(PACKAGED_USER, &uid.to_string());
        Some(format!("{kind}\"{spool_dir}{subdirectory}\" {}\n", acl.trim_start()))
    });
    rules.collect()
}

/// Adds the ACL entries with which the user `uid` can list, silence and copy recordings.
pub(crate) fn grant(spool_dir: &Path, uid: u32) -> io::Result<()> {
    let mut command = Command::new("systemd-tmpfiles");
    let mut child = command.args(["--create", "-"]).stdin(Stdio::piped()).spawn()?;
    let input = child.stdin.take();
    let written = input.map(|mut input| input.write_all(rules(spool_dir, uid).as_bytes()));
    match child.wait()? {
        status if status.success() => written.transpose().map(drop),
        status => Err(io::Error::other(status.to_string())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_name_the_spool_directory_and_the_user() {
        let rules = rules(Path::new("/srv/my 100% pbx"), 1_000);
        let expected = "a+ \"/srv/my 100%% pbx/recording/2*\" - - - - \
                        user:1000:r-x,default:user:1000:rwx";
        assert_eq!((rules.lines().count(), rules.lines().last()), (3, Some(expected)));
    }
}
