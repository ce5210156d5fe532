//! `quorumcall customer erased`: the erasure list to keep outside the cluster, and proof of a
//! single erasure.

use std::collections::BTreeSet;

use acd::customer_id::{canonical, plain};
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use proto::erased::{ErasedList, format_encrypted, hashed};
use serde::Serialize;

use crate::audit_log::{AuditRow, audit_entries_at};
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::values::parse_customer;
use crate::options::{Options, ReadArgs};
use crate::output::format::Output;
use crate::output::{
    Printable, PropertyList, incomplete_warning, missing_field_failure, print, time,
};

/// Arguments of `quorumcall customer erased`.
#[derive(Debug, Args)]
pub struct CustomerErasedArgs {
    /// Show when this customer was erased, by whom and why, instead of the list.
    #[arg(long, value_name = "CUSTOMER", value_parser = parse_customer)]
    pub proof: Option<String>,
    /// Print the list unencrypted. By default, an admin's list is encrypted with the recovery key.
    #[arg(long, conflicts_with = "proof")]
    pub clear_text: bool,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

pub(super) fn run(options: &Options, args: &CustomerErasedArgs) -> Result<String, Failure> {
    let conversation = ClusterConnection::open(options)?;
    match &args.proof {
        Some(customer) => print(&ErasureProof::find(&conversation, customer)?, options.output),
        None => {
            let list = read_erasures(&conversation, args.read)?;
            let encrypts = !args.clear_text && options.output != Output::Json;
            let file = format_list(&conversation, &list, args.read, encrypts)?;
            print(&ErasureList::of(list, file), options.output)
        }
    }
}

/// All erased customers.
#[derive(Serialize)]
struct ErasureList {
    /// The key with which customer ids are hashed, as 32 hex digits. `None` if no customer has been
    /// erased.
    key: Option<String>,
    /// The customers' hashes, as 32 hex digits each.
    customers: Vec<String>,
    /// References to the customers' recordings.
    recordings: BTreeSet<String>,
    #[serde(skip)]
    file: String,
}

impl ErasureList {
    fn of(list: ErasedList, file: String) -> Self {
        Self {
            key: list.key.map(hex),
            customers: list.customers.keys().copied().map(hex).collect(),
            recordings: list.recordings,
            file,
        }
    }
}

impl Printable for ErasureList {
    fn table(&self) -> String {
        self.file.clone()
    }
}

/// The proof that a customer was erased.
#[derive(Serialize)]
struct ErasureProof {
    /// The hash that identifies the customer in the audit log and the erasure list.
    customer: String,
    /// The log index of the most recent erasure.
    index: u64,
    /// The audit entry. `None` if it has expired, or if `incomplete` is set.
    act: Option<AuditRow>,
    /// Whether the audit entry may merely be missing from the responding node.
    incomplete: bool,
}

impl ErasureProof {
    fn find(conversation: &ClusterConnection, name: &str) -> Result<Self, Failure> {
        // A lagging node may not have applied the erasure yet.
        let list = read_erasures(conversation, ReadArgs { linearizable: true })?;
        let hashes = list
            .key
            .map(|key| [&*canonical(name), &*plain(name), name].map(|name| hashed(key, name)));
        let mut hashes = hashes.into_iter().flatten();
        let found = hashes.find_map(|hash| Some((hash, (*list.customers.get(&hash)?)?)));
        let (hash, index) = found.ok_or_else(|| {
            Failure::not_found(
                &tr!("customer-not-erased", customer = name),
                tr!("customer-not-erased-cause"),
                tr!("customer-not-erased-remedy", customer = name),
            )
        })?;
        let customer = hex(hash);
        let (entries, incomplete) = audit_entries_at(conversation, index)?;
        // A restore erases many customers in one entry.
        let is_theirs =
            |entry: &AuditRow| entry.subject.split(", ").any(|erased| erased == customer);
        let entry = entries.into_iter().find(is_theirs);
        let incomplete = incomplete && entry.is_none();
        Ok(Self { customer, index, act: entry, incomplete })
    }
}

impl Printable for ErasureProof {
    fn table(&self) -> String {
        let mut facts = PropertyList::default();
        match &self.act {
            Some(entry) => {
                facts.fact("erased", time(entry.at_ms)).fact("principal", &entry.principal);
                if let Some(reason) = &entry.reason {
                    facts.fact("reason", reason);
                }
            }
            None if self.incomplete => {
                facts.fact("erased", tr!("word-yes"));
            }
            None => {
                facts.fact("erased", tr!("customer-erased-audit-expired"));
            }
        }
        facts.fact("in the audit log", format!("customer erase {}", self.customer));
        let warning = incomplete_warning(self.incomplete).map(|warning| format!("{warning}\n"));
        facts.text() + &warning.unwrap_or_default()
    }
}

fn hex(number: u128) -> String {
    format!("{number:032x}")
}

/// Returns the current list in clear text.
pub(crate) fn export_erasure_list(connection: &ClusterConnection) -> Result<String, Failure> {
    export_list(connection, false)
}

/// Returns the current file for `snapshot restore --erased`.
pub(super) fn export_list(
    connection: &ClusterConnection,
    encrypts: bool,
) -> Result<String, Failure> {
    let read = ReadArgs { linearizable: true };
    format_list(connection, &read_erasures(connection, read)?, read, encrypts)
}

/// Formats `list` with the cluster's objections and revocations, which only admins receive.
/// `encrypts` has an effect only for them, and from feature level 7.
fn format_list(
    connection: &ClusterConnection,
    list: &ErasedList,
    ReadArgs { linearizable }: ReadArgs,
    encrypts: bool,
) -> Result<String, Failure> {
    let request = api::ExportSafeguardsRequest {
        linearizable,
        with_file_key: encrypts,
        ..Default::default()
    };
    // Only admins receive the epoch.
    let response = list.epoch.map(|_| connection.read(request)).transpose().map_err(|failure| {
        match encrypts && failure.code == ErrorCode::Unavailable {
            true => Failure { remedy: tr!("customer-erased-no-key-remedy").into(), ..failure },
            false => failure,
        }
    })?;
    let api::ExportSafeguardsResponse { safeguards, file_key, .. } = response.unwrap_or_default();
    let text = proto::safeguards::format(list, safeguards.as_ref());
    let Some(key) = file_key else { return Ok(text) };
    format_encrypted(&text, key)
        .map_err(|_| missing_field_failure(tr!("response-invalid-file-key")))
}

/// Reads the complete erasure list.
fn read_erasures(connection: &ClusterConnection, args: ReadArgs) -> Result<ErasedList, Failure> {
    let mut list = ErasedList::default();
    let mut after = None;
    loop {
        let request = api::ListErasuresRequest { linearizable: args.linearizable, after };
        let page = connection.read(request)?;
        list.key = page.key.as_deref().map(number).transpose()?;
        // Nodes of earlier releases do not report the epoch.
        list.epoch = Some(page.epoch).filter(|epoch| *epoch > 0);
        for erasure in page.customers {
            list.customers.insert(number(&erasure.customer)?, Some(erasure.index));
            list.recordings.extend(erasure.recordings);
        }
        after = page.next;
        if after.is_none() {
            return Ok(list);
        }
    }
}

fn number(bytes: &[u8]) -> Result<u128, Failure> {
    let bytes =
        bytes.try_into().map_err(|_| missing_field_failure(tr!("response-invalid-hash")))?;
    Ok(u128::from_be_bytes(bytes))
}

#[cfg(test)]
mod tests {
    use acd::codec::audit_record_to_stored;
    use acd::command::ClusterCommand;
    use acd::record::AuditRecord;
    use acd::text::Label;
    use acd::time::LogTime;
    use proto::api::v1 as api;
    use test_node::{ADMIN, TestNode, principal};

    use crate::commands::tests::assert_documented;
    use crate::testing::RunCli;

    #[test]
    fn erasure_proof_is_found_by_customer_name() {
        const CUSTOMER: &str = "+380441234567";
        let node = TestNode::with_live_work();
        let proof = |more: &[&str]| {
            node.run(&[&["customer", "erased", "--proof", CUSTOMER][..], more].concat())
        };
        node.run(&["customer", "erase", "+380447654321", "--yes"]).assert_ok();
        assert_eq!(proof(&[]).error(), "E-NOT-FOUND", "a different customer was erased");
        node.run(&["customer", "erase", CUSTOMER, "--yes"]).assert_ok();
        node.state().canned.audit.clear();
        for is_lacking in [false, true] {
            node.state().canned.incomplete = is_lacking;
            let text = proof(&[]).assert_ok().out;
            let is_deleted = text.contains("the audit entry has expired");
            assert_eq!(
                (is_deleted, text.contains("This node lacks some records")),
                (!is_lacking, is_lacking)
            );
        }

        let (customer, index) = {
            let inside = node.state();
            let last = inside.centre.erasures().iter().max_by_key(|erasure| erasure.index);
            last.map(|erasure| (erasure.customer, erasure.index)).expect("an erasure")
        };
        let (recordings, contacts) = (Vec::new(), Vec::new());
        let customers = vec![1, customer];
        let erase = ClusterCommand::Erase { key: 0, customers, recordings, contacts };
        let entry = AuditRecord {
            reason: Some(Label::new("asked for it").expect("a label")),
            ..AuditRecord::new(LogTime(1_797_854_400_000), principal(ADMIN), erase.into())
        };
        let record = Some(audit_record_to_stored(&entry));
        node.state().canned.audit = vec![api::AuditEntry { index, ordinal: 0, record }];
        let text = proof(&[]).assert_ok().out;
        for part in ["2026-12-21 12:00:00Z", ADMIN, "asked for it", "customer erase "] {
            assert!(text.contains(part), "{part}: {text}");
        }
        assert!(!text.contains(CUSTOMER), "{text}");
        let json = proof(&["-o", "json"]).assert_ok().json();
        assert_eq!((&json["index"], &json["act"]["principal"]), (&index.into(), &ADMIN.into()));
        assert_documented(&json);
    }
}
