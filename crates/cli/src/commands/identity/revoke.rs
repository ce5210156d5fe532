//! `quorumcall identity revoke`.

use std::io;

use acd::command::{Command, IdentityCommand};
use acd::ids::Revision;
use i18n::tr;
use proto::api::v1::IdentityRow;
use serde::Serialize;

use super::{IdentityRevokeArgs, ListedCertificate, SERIAL_DIGITS, format_roles, look_up, roles};
use crate::change::consent::Confirmation;
use crate::change::flow::{ChangeFlow, PlannedCommand};
use crate::change::plan::Plan;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::output::PropertyList;
use crate::terminal::Terminal;

#[derive(Clone, Debug, Serialize)]
struct RevocationPlan {
    principal: String,
    roles: Vec<&'static str>,
    /// The revision of the certificates.
    revision: u64,
    /// Listed certificates that will be revoked.
    certificates: Vec<ListedCertificate>,
    /// What is revoked: `all` for all certificates, including unlisted ones, or a single serial
    /// number.
    scope: String,
}

impl Plan for RevocationPlan {
    fn name(&self) -> String {
        tr!("identity-revoke-plan-name", principal = self.principal)
    }

    fn text(&self) -> String {
        let mut facts = PropertyList::default();
        facts.fact("principal", self.principal.clone());
        facts.fact(
            "roles",
            if self.roles.is_empty() { tr!("word-none").into() } else { format_roles(&self.roles) },
        );
        facts.fact(
            "revokes",
            match self.scope.as_str() {
                "all" => tr!("identity-revoke-all").to_owned(),
                serial => tr!("identity-revoke-certificate", serial),
            },
        );
        for certificate in &self.certificates {
            facts.fact("listed", certificate.text());
        }
        facts.fact("then", tr!("identity-revoke-effect"));
        facts.fact("revision", self.revision.to_string());
        facts.text()
    }

    fn inspect_command(&self) -> String {
        "quorumcall identity list".into()
    }

    fn conflict_message(&self) -> Option<String> {
        Some(tr!("identity-revoke-stale").into())
    }

    fn uncertainty(&self) -> String {
        tr!("identity-revoke-outcome-unknown", principal = self.principal)
    }
}

/// Plans, confirms and carries out the revocation of a principal's certificates.
pub(super) fn revoke(
    options: &Options,
    args: &IdentityRevokeArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let own = conversation.identity();
    let row = look_up(&conversation, &args.principal)?;
    let serial = args.serial.as_deref().map(|start| resolve_serial(start, &row)).transpose()?;
    if own.principal == args.principal && serial.is_none_or(|serial| own.serial == Some(serial)) {
        return Err(Failure::new(
            ErrorCode::Precondition,
            tr!("revoke-failed"),
            tr!("identity-revoke-own-cause"),
            tr!("identity-revoke-own-remedy"),
        ));
    }
    if row.roles.is_empty() && row.revision == 0 {
        return Err(Failure::new(
            ErrorCode::NotFound,
            tr!("principal-not-found", principal = args.principal),
            tr!("principal-not-found-cause"),
            tr!("principal-not-found-remedy"),
        ));
    }
    let shown_serial = serial.map(|serial| format!("{serial:032x}"));
    let listed = row.certificates.iter().map(ListedCertificate::of);
    let plan = RevocationPlan {
        principal: row.principal,
        roles: roles(&row.roles),
        revision: row.revision,
        certificates: listed
            .filter(|listed| shown_serial.as_ref().is_none_or(|serial| listed.serial == *serial))
            .collect(),
        scope: shown_serial.unwrap_or_else(|| "all".into()),
    };
    let change = PlannedCommand {
        failed_precondition: None,
        confirmation: Confirmation::Name {
            name: args.principal.to_string(),
            action: tr!("identity-revoke-confirm-action"),
        },
        needs_reason: true,
        command: Command::Identity(IdentityCommand::Revoke {
            principal: args.principal.clone(),
            serial,
            expected: Some(Revision(plan.revision)),
        }),
    };
    ChangeFlow { options, consent: &args.consent, terminal, out: &mut io::sink() }.send(
        &conversation,
        plan,
        change,
    )
}

/// Resolves a serial number from its prefix.
///
/// An unlisted certificate requires all digits. Otherwise a truncated number would appear to have
/// been revoked.
fn resolve_serial(prefix: &str, row: &IdentityRow) -> Result<u128, Failure> {
    let listed: Vec<String> = row
        .certificates
        .iter()
        .map(|certificate| ListedCertificate::of(certificate).serial)
        .collect();
    let candidates: Vec<&String> =
        listed.iter().filter(|serial| serial.starts_with(prefix)).collect();
    let digits = match candidates[..] {
        [serial] => serial,
        [] if prefix.len() == SERIAL_DIGITS => prefix,
        _ => {
            return Err(Failure::new(
                ErrorCode::NotFound,
                tr!("revoke-failed"),
                tr!(
                    "identity-serial-prefix-matches",
                    count = candidates.len(),
                    principal = row.principal,
                    start = prefix
                ),
                tr!("identity-serial-prefix-remedy"),
            ));
        }
    };
    u128::from_str_radix(digits, 16).map_err(|error| {
        Failure::new(
            ErrorCode::NotFound,
            tr!("revoke-failed"),
            tr!("identity-serial-invalid", digits, error),
            tr!("identity-serial-invalid-remedy"),
        )
    })
}

#[cfg(test)]
mod tests {
    use proto::stored::v1::Certificate;

    use super::*;

    #[test]
    fn serial_prefix_matches_only_listed_certificates() {
        let listed = |serial: u128| Certificate {
            serial: serial.to_be_bytes().to_vec().into(),
            ..Certificate::default()
        };
        let (a, b) = (0x5b5a_9100 << 96, 0x5b5a_9200 << 96);
        let certificates = vec![listed(a), listed(b)];
        let row = IdentityRow { principal: "vera".into(), certificates, ..IdentityRow::default() };
        assert_eq!(resolve_serial("5b5a91", &row).unwrap(), a);
        for start in ["5b5a", "4444"] {
            assert_eq!(
                resolve_serial(start, &row).unwrap_err().code,
                ErrorCode::NotFound,
                "{start}"
            );
        }
        let unlisted = format!("{:032x}", 9);
        assert_eq!(
            resolve_serial(&unlisted, &row).unwrap(),
            9,
            "an unlisted certificate is selected by its full serial number"
        );
    }
}
