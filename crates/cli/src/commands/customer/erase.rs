//! `quorumcall customer erase`.

use std::collections::BTreeSet;
use std::io::Write;
use std::path::PathBuf;

use acd::customer_id::without_fillers;
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1::Channel;
use serde::Serialize;

use super::erased::export_list;
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal, SentCommand};
use crate::change::outcome::Outcome;
use crate::change::plan::{Plan, PlanReport, format_outline};
use crate::commands::snapshot::automatic::read_status_if_supported;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::values::parse_customer;
use crate::options::{Options, ReadArgs};
use crate::output::file::{OutputFile, keep_stdout_for_data};
use crate::output::{Freshness, time};
use crate::terminal::Terminal;
use crate::text::sanitise;

/// Arguments of `quorumcall customer erase`.
#[derive(Debug, Args)]
pub struct CustomerEraseArgs {
    /// Phone number (+380441234567), or the customer id assigned by the ingress.
    #[arg(value_name = "CUSTOMER", value_parser = parse_customer)]
    pub customer: String,
    /// File to which the updated erasure list is written, for `node restore --erased`. Store it
    /// outside the cluster.
    #[arg(long, value_name = "FILE", env = "QUORUMCALL_ERASED")]
    pub erased: Option<PathBuf>,
    /// Write that list unencrypted. By default, it is encrypted with the recovery key.
    #[arg(long, requires = "erased")]
    pub clear_text: bool,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// The maximum number of live contacts named in a human-readable plan.
const LIVE_LISTED_MAX: usize = 10;

#[derive(Debug, Serialize)]
struct ErasePlan {
    freshness: Freshness,
    customer: String,
    /// The number of closed contacts.
    contacts: usize,
    /// The number of closed contacts with a recording, including those whose record is gone.
    recordings: usize,
    /// The ids of live contacts.
    live: Vec<String>,
    /// Whether the responding nodes may be missing records.
    incomplete: bool,
    /// The time by which the automatic backups with the records will have expired, if there are any.
    backups_expire_ms: Option<u64>,
    consequences: Vec<String>,
    /// The file to which the erasure list was written, if any.
    #[serde(skip)]
    listed_in: Option<PathBuf>,
}

impl Plan for ErasePlan {
    fn name(&self) -> String {
        tr!("customer-erase-plan-name", customer = self.customer)
    }

    fn text(&self) -> String {
        let Self { freshness, customer, contacts, recordings, consequences, .. } = self;
        let title = tr!(
            "customer-erase-title",
            contacts = *contacts,
            customer = sanitise(customer),
            recordings
        );
        format!("{title}\n{}{}", format_outline(&[], consequences), freshness.footer())
    }

    fn inspect_command(&self) -> String {
        format!("quorumcall customer show {}", self.customer)
    }

    fn conflict_message(&self) -> Option<String> {
        None
    }

    fn format_outcome(&self, outcome: &Outcome) -> String {
        let text = format!("{}: {}", sanitise(&self.name()), outcome.describe());
        let mut lines = vec![text];
        if outcome.is_done() {
            lines.extend(self.backups_expire_ms.map(describe_backup_expiry));
            lines.extend(match &self.listed_in {
                Some(file) => Some(tr!("customer-erase-list-written", file = file.display())),
                // Nodes keep the list beside their backups.
                None if self.backups_expire_ms.is_some() => None,
                None => Some(tr!("customer-erase-list-reminder").to_owned()),
            });
        }
        lines.join("\n") + "\n"
    }
}

fn describe_backup_expiry(expire_ms: u64) -> String {
    tr!("customer-erase-backups-expire", time = time(expire_ms))
}

/// Erases a customer.
pub(super) fn run(
    options: &Options,
    args: &CustomerEraseArgs,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    let CustomerEraseArgs { customer, erased, clear_text, consent } = args;
    let conversation = ClusterConnection::open(options)?;
    let read = ReadArgs { linearizable: true };
    let wanted = api::ListRecordsRequest { live: true, ..api::ListRecordsRequest::default() };
    let records = super::records(&conversation, customer, usize::MAX, read, wanted)?;
    let recorded = records.contacts.iter().filter(|contact| contact.is_recorded());
    let live: Vec<_> = records.live.iter().map(|contact| contact.id.clone()).collect();
    let stored = find_recordings(&conversation, customer)?;
    let mut without_record: BTreeSet<_> =
        stored.parts.iter().map(|it| it.contact.as_str()).collect();
    for id in recorded.clone().map(|contact| contact.id()).chain(live.iter().map(String::as_str)) {
        without_record.remove(id);
    }
    let is_unknown = records.contacts.is_empty() && live.is_empty() && stored.parts.is_empty();
    let alike = match is_unknown {
        true => super::similar_numbers(&conversation, customer, read)?,
        false => Vec::new(),
    };
    let then = match is_unknown {
        true => super::no_records_advice(&alike),
        false => tr!("customer-erase-reports-kept").to_owned(),
    };
    // A customer without records may still be in backups, so that alone does not block erasure. But
    // a number in dialled form, or without the `+`, most likely means the recorded number with a
    // country code.
    let digits = without_fillers(customer);
    let is_whole = |number: &String| number.strip_prefix('+') == Some(digits.as_str());
    let is_dialled = customer.starts_with(['0', '(']) || alike.iter().any(is_whole);
    let failed_precondition = (is_dialled && !alike.is_empty()).then(|| {
        Failure::new(
            ErrorCode::Precondition,
            tr!("customer-erase-failed"),
            then.clone(),
            tr!("customer-erase-number-remedy"),
        )
    });
    let mut consequences = vec![tr!("plan-irreversible-emphatic").to_owned(), then];
    if !records.linked_customers.is_empty() {
        consequences.push(tr!(
            "customer-erase-linked",
            ids = sanitise(&records.linked_customers.join(", "))
        ));
    }
    // If another node has the records, the erasure finds them there.
    let incomplete_note = records.incomplete.then(|| tr!("customer-erase-damaged-records"));
    consequences.extend(incomplete_note.map(str::to_owned));
    consequences.extend(stored.incomplete.then(|| tr!("customer-erase-holder-down").to_owned()));
    let unattributed = conversation.request(|client| async move {
        client::has_unattributed_parts(|request| client.ask(request)).await
    });
    let store_warning = match unattributed {
        // The only rejection is `needs-upgrade`, from a node that attributes no parts.
        Ok(Some(false)) | Err(Failure { code: ErrorCode::Refused, .. }) => None,
        Ok(Some(true)) => Some(tr!("customer-erase-unattributed")),
        Ok(None) | Err(_) => Some(tr!("customer-erase-store-unchecked")),
    };
    consequences.extend(store_warning.map(str::to_owned));
    consequences.extend(restore_warning(&conversation)?);
    let (callbacks, others): (Vec<_>, Vec<_>) =
        records.live.iter().partition(|it| is_pending_callback(it));
    consequences.extend(
        list_ids(&callbacks).map(|contacts| tr!("customer-erase-callbacks-cancelled", contacts)),
    );
    consequences
        .extend(list_ids(&others).map(|contacts| tr!("customer-erase-active-contacts", contacts)));
    let backups_expire_ms =
        read_status_if_supported(&conversation, Default::default())?.expire_by_ms;
    let without_expiry = || tr!("customer-erase-backups-remain").to_owned();
    consequences.push(backups_expire_ms.map_or_else(without_expiry, describe_backup_expiry));
    let plan = ErasePlan {
        customer: customer.clone(),
        contacts: records.contacts.len(),
        recordings: recorded.count() + without_record.len(),
        live,
        incomplete: records.incomplete,
        backups_expire_ms,
        consequences,
        freshness: records.freshness,
        listed_in: None,
    };
    let proposal = Proposal {
        text: plan.text(),
        confirmation: Confirmation::Name {
            name: customer.clone(),
            action: tr!("customer-erase-confirm-action"),
        },
        report: PlanReport::planned(plan),
        failed_precondition,
        needs_reason: false,
    };
    let mut stderr = std::io::stderr();
    let list_to_stdout = erased.as_deref().filter(|path| proto::files::is_stdout(path));
    let out: &mut dyn Write = if list_to_stdout.is_some() { &mut stderr } else { out };
    let flow = ChangeFlow { options, consent, terminal: &mut *terminal, out };
    let answer = flow.execute(proposal, |report, reason, _| {
        // Detect an unwritable file before erasing anything.
        let part = erased.as_deref().map(OutputFile::create).transpose()?;
        let sent = SentCommand::send_with(&conversation, |client, request| async move {
            let reason = reason.as_ref().map(|reason| reason.as_str());
            client.erase_customer(customer, request, reason).await
        })?;
        report.outcome = sent.outcome();
        let failure = sent.failure(&report.plan);
        let Some(part) = part.filter(|_| failure.is_none()) else { return Ok(failure) };
        let saved = write_erasure_list(&conversation, part, !clear_text).map_err(|failure| {
            Failure { remedy: tr!("customer-erase-list-failed-remedy").into(), ..failure }
        });
        report.plan.listed_in = erased.clone().filter(|_| saved.is_ok());
        Ok(saved.err())
    })?;
    Ok(match list_to_stdout {
        Some(path) => keep_stdout_for_data(path, answer, terminal),
        None => answer,
    })
}

/// Finds a customer's parts in the recording store, independently of the contact records.
fn find_recordings(
    connection: &ClusterConnection,
    customer: &str,
) -> Result<api::FindRecordingsResponse, Failure> {
    match connection.read(api::FindRecordingsRequest { customer: customer.to_owned() }) {
        // The only rejection is `needs-upgrade`: no part has been attributed yet.
        Err(Failure { code: ErrorCode::Refused, .. }) => Ok(api::FindRecordingsResponse::default()),
        found => found,
    }
}

/// Warns about the calls whose records a restore has lost. Only the recording store links their PBX
/// files to the customer, and an erasure that the restore also lost may have deleted that link.
fn restore_warning(connection: &ClusterConnection) -> Result<Option<String>, Failure> {
    let restored_ms = match connection.read(api::ListHeldRequest { linearizable: true }) {
        // The only rejection is `needs-upgrade`, from a node that records no restores.
        Err(Failure { code: ErrorCode::Refused, .. }) => None,
        held => held?.restored_ms,
    };
    Ok(restored_ms.map(|ms| tr!("customer-erase-after-restore", time = time(ms))))
}

/// Returns whether the contact is a callback that has not reached the customer yet.
fn is_pending_callback(live: &api::ContactStatus) -> bool {
    let is_reached = ["connected", "held", "wrap-up"].contains(&live.stage.as_str());
    live.channel() == Channel::Callback && live.waits_as.is_none() && !is_reached
}

/// Lists the ids of up to `LIVE_LISTED_MAX` contacts. Returns `None` if there are none.
fn list_ids(contacts: &[&api::ContactStatus]) -> Option<String> {
    let mut named: Vec<_> =
        contacts.iter().take(LIVE_LISTED_MAX).map(|it| it.id.as_str()).collect();
    if contacts.len() > LIVE_LISTED_MAX {
        named.push("…");
    }
    (!named.is_empty()).then(|| named.join(", "))
}

/// Writes the list of all erased customers.
fn write_erasure_list(
    connection: &ClusterConnection,
    mut file: OutputFile,
    encrypts: bool,
) -> Result<(), Failure> {
    file.write(export_list(connection, encrypts)?.as_bytes())?;
    file.publish()
}

#[cfg(test)]
mod tests {
    use proto::api::v1 as api;
    use proto::stored::v1::Channel;
    use test_node::TestNode;

    use crate::commands::customer::tests::caller;
    use crate::commands::tests::assert_documented;
    use crate::testing::RunCli;

    #[test]
    fn erased_customer_is_listed_by_hash() {
        let node = TestNode::with_live_work();
        let none = node.run(&["customer", "erased"]).assert_ok();
        assert!(none.out.starts_with("# ") && !none.out.contains("\nkey"), "{}", none.out);
        let erase = ["customer", "erase", "+380441234567"];
        assert_eq!(node.run(&erase).error(), "E-NEEDS-YES");
        let plan = || node.run(&[&erase[..], &["--dry-run"]].concat()).assert_ok().out;
        assert!(plan().contains("NO RECORDS found for this customer"));
        for (id, channel) in [("c-8", Channel::Callback), ("c-9", Channel::Voice)] {
            let (id, channel, attributes) =
                (id.into(), channel.into(), "from +380441234567".into());
            let live = api::ContactStatus { id, channel, attributes, ..Default::default() };
            node.state().canned.contacts.push(live);
        }
        let plan = plan();
        assert!(
            !plan.contains("NO RECORDS") && plan.contains("callbacks to be cancelled: c-8"),
            "{plan}"
        );
        assert!(plan.contains("will be stored without customer data: c-9"), "{plan}");
        let output =
            node.run(&[&erase[..], &["--yes", "--reason", "asked for it", "-o", "json"]].concat());
        assert_documented(&output.assert_ok().json());
        let listed = node.run(&["customer", "erased", "-o", "json"]).assert_ok().json();
        assert_documented(&listed);
        assert_eq!(listed["customers"].as_array().map(Vec::len), Some(1));
        let audit = node.run(&["audit", "list"]).assert_ok();
        assert!(!audit.out.contains("380441234567"), "{}", audit.out);
    }

    #[test]
    fn erasure_rejects_number_missing_its_country_code() {
        let node = TestNode::with_live_work();
        node.state().canned.search_hits = vec![caller("+380441234567")];
        let erase = |customer| node.run(&["customer", "erase", customer, "--yes"]);
        let listed = || node.run(&["customer", "erased"]).assert_ok().out;
        let none = listed();
        for written in ["0441234567", "380441234567", "380 44 123-45-67"] {
            let refused = erase(written);
            assert_eq!(refused.error(), "E-PRECONDITION");
            assert!(refused.err.contains("similar numbers: +380441234567"), "{}", refused.err);
        }
        assert_eq!(listed(), none);
        erase("+380441234567").assert_ok();
        assert_ne!(listed(), none);
    }

    #[test]
    fn plan_warns_that_unknown_recordings_may_remain() {
        let node = TestNode::with_live_work();
        let plan =
            || node.run(&["customer", "erase", "+380441234567", "--dry-run"]).assert_ok().out;
        let warning = "some records are missing or corrupt";
        assert!(!plan().contains(warning));
        node.state().canned.incomplete = true;
        assert!(plan().contains(warning));
    }

    #[test]
    fn erasure_writes_list_or_advises_keeping_it() {
        let node = TestNode::with_live_work();
        let file = node.write_file("erased.txt", "of yesterday");
        let path = file.to_str().expect("UTF-8");
        let erase = |customer, list: &[&str]| {
            node.run(&[&["customer", "erase", customer, "--yes"][..], list].concat())
        };
        let listed = || node.run(&["customer", "erased"]).assert_ok().out;
        let none = listed();
        assert_eq!(erase("+380441234567", &["--erased", &format!("{path}/a")]).error(), "E-OUTPUT");
        assert_eq!(listed(), none, "no records were erased");
        let text = erase("+380441234567", &["--erased", path]).assert_ok().out;
        assert!(text.ends_with("erased.txt; it is required to restore a backup\n"));
        assert_eq!(std::fs::read_to_string(&file).expect("a list"), listed());
        assert_ne!(listed(), none);
        let text = erase("+380447654321", &[]).assert_ok().out;
        assert!(text.contains("save the output of `quorumcall customer erased`"), "{text}");
    }
}
