//! Daemon output from which scripts extract paths and the cluster ID. These must stay on the same
//! lines and in the same word positions as at commit 32a586f.

use std::fs;
use std::process::Command;

use crate::sites::text;

const PLAN: &str = "cluster = \"Test\"\nadmin = \"olena\"\nprofile = \"city\"\n\
                    [[nodes]]\nsite = \"kyiv\"\naddress = \"127.0.0.1:7400\"\n";

/// Daemon command lines, each with the expected prefix of every line that it prints.
const EXPECTED_OUTPUT: [(&str, &[&str]); 3] = [
    (
        "found --plan plan.toml --out cluster",
        &[
            "cluster Test (ID) is bootstrapped in cluster",
            "  cluster/node-1 is for 127.0.0.1:7400 at kyiv; ",
            "  cluster/operator.identity identifies the administrator olena",
            "  cluster/ca.pem holds the CA key: keep it private. To issue an identity, run",
            "    quorumcall-node issue --authority cluster/ca.pem --principal NAME --out FILE",
        ],
    ),
    (
        "issue --authority cluster/ca.pem --principal sip --out sip.identity",
        &[
            "sip.identity identifies sip in cluster ID",
            "  permissions of sip come from its roles or its agent entry in the cluster",
        ],
    ),
    (
        "init --cluster Test --site kyiv --listen 127.0.0.1:7400 --data node --admin olena",
        &[
            "cluster Test (ID) is bootstrapped",
            "  its first node is node 1 at kyiv",
            "  node/operator.identity identifies olena: quorumcall --identity node/operator.identity …",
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
    std::os::unix::fs::symlink(test_support::quorumcall_binary(), &daemon).expect("a link");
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
