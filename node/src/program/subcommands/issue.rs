//! `quorumcall node issue`.

use std::process::ExitCode;
use std::time::Duration;

use acd::ids::NodeId;
use i18n::tr;
use proto::files::{self, Output};

use crate::bootstrap::OWNER_FILE;
use crate::environment::{SystemClock, WallClock};
use crate::explain::Explanation;
use crate::identity::{CertificateAuthority, IdentityError, Validity, read_endpoints};
use crate::program::arguments::IssueArguments;
use crate::program::failure::Failure;
use crate::program::output::{detail, say};

pub fn issue(arguments: &IssueArguments) -> ExitCode {
    match try_issue(arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => failure.report(),
    }
}

pub(crate) fn try_issue(arguments: &IssueArguments) -> Result<(), Failure> {
    let IssueArguments { authority: ca, principal, node, p256, endpoints, out } = arguments;
    if files::would_overwrite(out) {
        // The existing identity may be in use.
        return Err(Explanation::new(
            "E-IDENTITY-EXISTS",
            "cannot issue the identity",
            format!("{} already exists", out.display()),
            "choose another file name, or move the existing file",
        )
        .into());
    }
    let endpoints = match principal {
        Some(_) if endpoints.is_empty() => &read_endpoints(&ca.with_file_name(OWNER_FILE)),
        _ => endpoints,
    };
    let ca = CertificateAuthority::load(ca)?;
    if principal.is_some() {
        // Removing a principal invalidates certificates issued in the same second, so wait for the
        // next second in case this identity replaces one.
        std::thread::sleep(Duration::from_millis(1_000 - SystemClock.now_ms() % 1_000));
    }
    let (now_ms, rng) = (SystemClock.now_ms(), &mut rand::rng());
    let identity = match (principal, node) {
        (Some(principal), _) => ca.issue_to(principal, Validity::long_lived(now_ms), rng)?,
        (None, node) => {
            let node = NodeId(node.unwrap_or_default());
            match p256 {
                // This certificate cannot be renewed if the CA key is kept offline.
                true => ca.issue_p256_to_node(node, Validity::long_lived(now_ms), rng)?,
                // The node renews this certificate itself.
                false => ca.issue_to_node(node, Validity::for_node(now_ms), rng)?,
            }
        }
    };
    Output::create_secret(out)
        .and_then(|output| output.commit_with(identity.to_text(endpoints).as_bytes()))
        .map_err(|error| IdentityError::File { path: out.clone(), tried: "written", error })?;
    if files::is_stdout(out) {
        return Ok(());
    }
    let (file, subject, cluster) = (out.display(), identity.principal(), ca.cluster());
    say(&tr!("issue-identity-written", file, whose = subject, cluster));
    detail(&match node {
        None => tr!("issue-permissions-notice", whose = subject),
        Some(_) if *p256 => tr!("issue-p256-install", whose = subject),
        Some(_) => tr!("issue-node-install", whose = subject),
    });
    Ok(())
}
