//! Daemon output that must stay as in the source of commit 32a586f. Scripts extract directories and
//! the cluster ID from it.

use std::fs;
use std::process::Command;

use crate::cities::text;

const PLAN: &str = "cluster = \"Test\"\nadmin = \"olena\"\nprofile = \"city\"\n\
                    [[nodes]]\nsite = \"kyiv\"\naddress = \"127.0.0.1:7400\"\n";

/// Daemon command lines, each with the expected prefix of every line that it prints.
const EXPECTED_OUTPUT: [(&str, &[&str]); 3] = [
    (
        "found --plan plan.toml --out cluster",
        &[
            "cluster Test (ID) is founded in cluster",
            "  cluster/node-1 goes to 127.0.0.1:7400 at kyiv; ",
            "  cluster/operator.identity is olena's",
            "  cluster/ca.pem signs for the cluster: keep it where nobody else can read it; with it",
            "    quorumcall-node issue --authority cluster/ca.pem --principal NAME --out FILE",
        ],
    ),
    (
        "issue --authority cluster/ca.pem --principal sip --out sip.identity",
        &[
            "sip.identity is sip's, of cluster ID",
            "  what sip may do is said in the cluster: its roles, or its entry on the roster",
        ],
    ),
    (
        "init --cluster Test --site kyiv --listen 127.0.0.1:7400 --data node --admin olena",
        &[
            "cluster Test (ID) is founded",
            "  its first node is node 1 at kyiv",
            "  node/operator.identity is olena's: quorumcall --identity node/operator.identity …",
        ],
    ),
];

/// Replaces a 32-digit hexadecimal ID in `line` with the placeholder `ID`.
fn mask_id(line: &str) -> String {
    let id = line.split(|c: char| !c.is_ascii_hexdigit()).find(|word| word.len() == 32);
    id.map_or_else(|| line.to_owned(), |id| line.replace(id, "ID"))
}

#[test]
fn daemon_output_stays_parseable_by_scripts() {
    let dir = test_support::folder(env!("CARGO_TARGET_TMPDIR"), "released-printed");
    fs::write(dir.join("plan.toml"), PLAN).expect("writable");
    // Invoke the daemon by its own name, as packages install it.
    let daemon = dir.join("quorumcall-node");
    std::os::unix::fs::symlink(env!("CARGO_BIN_EXE_quorumcall"), &daemon).expect("a link");
    for (line, begin) in EXPECTED_OUTPUT {
        let mut command = Command::new(&daemon);
        let output = command.args(line.split(' ')).current_dir(&dir).output();
        let output = output.expect("the binary starts");
        assert_eq!(output.status.code(), Some(0), "{line}: {}", text(&output.stderr));
        let printed: Vec<_> = text(&output.stdout).lines().map(mask_id).collect();
        assert!(printed.len() >= begin.len(), "{line}: {printed:#?}");
        for (printed, begin) in printed.iter().zip(begin) {
            assert!(printed.starts_with(begin), "{line}: got {printed}, expected {begin}");
        }
    }
}
