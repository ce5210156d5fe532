//! `quorumcall customer`.

mod erase;
mod erased;
mod export;
mod unlink;

use std::io::Write;
use std::iter;
use std::ops::RangeInclusive;

use acd::customer_id::{plain, without_fillers};
use acd::text::Notes;
use acd::time::Millis;
use clap::{Args, Subcommand};
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use self::erase::CustomerEraseArgs;
use self::erased::CustomerErasedArgs;
pub(crate) use self::erased::export_erasure_list;
use self::export::CustomerExportArgs;
use self::unlink::CustomerUnlinkArgs;
use super::report::ContactRecords;
use crate::change::flow::ChangeFlow;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::values::parse_customer;
use crate::options::{Options, ReadArgs};
use crate::output::format::Output;
use crate::output::{Printable, PropertyList, RowLimit, print};
use crate::records::clock::CentreClock;
use crate::records::record::add_multiline_property;
use crate::terminal::Terminal;

/// The valid number of digits in a phone number without its country code, when searching for
/// similar numbers. A shorter suffix would match too many numbers.
const DIGITS: RangeInclusive<usize> = 7..=15;
/// The number of contacts that `customer show` shows on a terminal.
const SCREEN_CONTACTS: u32 = 10;
/// The maximum number of contacts searched for phone numbers similar to a customer's.
const SIMILAR_SEARCH_MAX: usize = 1_000;
/// How far back to search for phone numbers similar to a customer's.
const SIMILAR_SEARCH_WINDOW: Millis = Millis::days(30);

/// Customer data subcommands.
#[derive(Debug, Subcommand)]
pub enum CustomerVerb {
    /// List a customer's recent contacts.
    Show(CustomerShowArgs),
    /// Export all of a customer's records as JSON, for a subject access request.
    Export(CustomerExportArgs),
    /// Erase all existing records of a customer.
    Erase(CustomerEraseArgs),
    /// Print the erasure list (hashes of erased customers), for storage outside the cluster.
    Erased(CustomerErasedArgs),
    /// Remove the link between customer ids that an agent made during a contact.
    Unlink(CustomerUnlinkArgs),
}

/// Arguments of `quorumcall customer show`.
#[derive(Debug, Args)]
pub struct CustomerShowArgs {
    /// Phone number (+380441234567), its last digits, or the customer id assigned by the ingress.
    #[arg(value_name = "CUSTOMER", value_parser = parse_customer)]
    pub customer: String,
    /// Maximum number of rows, keeping the most recent [default: 10 on a terminal, otherwise all].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=10_000))]
    pub last: Option<u32>,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

impl Noun for CustomerVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::Show(_) | Self::Export(_) | Self::Erased(_) => Effect::Read,
            Self::Unlink(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Erase(args) => Effect::for_dry_run(args.consent.dry_run),
        }
    }

    fn touches_files(&self) -> bool {
        matches!(self, Self::Erase(CustomerEraseArgs { erased: Some(_), .. }))
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let text = match self {
            Self::Show(CustomerShowArgs { customer, last, read }) => {
                let conversation = ClusterConnection::open(options)?;
                let request = api::ListRecordsRequest {
                    linearizable: read.linearizable,
                    customer: Some(customer.clone()),
                    ..api::ListRecordsRequest::default()
                };
                // Machine-readable output uses exact matches only.
                let is_for_people = options.output == Output::Table;
                let list = if is_for_people {
                    ContactRecords::read_by_suffix
                } else {
                    ContactRecords::read
                };
                let clock = CentreClock::of(&conversation, *read)?;
                let limit = RowLimit::new(*last, SCREEN_CONTACTS, options.output);
                let records = list(&conversation, request, limit.rows(), clock)?;
                limit.check(records.more)?;
                print(&CustomerDetails { records }, options.output)
            }
            Self::Export(args) => export::run(options, args, terminal),
            Self::Erase(args) => return erase::run(options, args, terminal, out),
            Self::Unlink(CustomerUnlinkArgs { contact, consent }) => {
                let connection = ClusterConnection::open(options)?;
                return unlink::unlink(
                    ChangeFlow { options, consent, terminal, out },
                    &connection,
                    contact,
                );
            }
            Self::Erased(args) => erased::run(options, args),
        };
        text.map(CommandOutput::from)
    }
}

/// A customer's most recent contacts, followed by the agents' notes.
#[derive(Serialize)]
struct CustomerDetails {
    #[serde(flatten)]
    records: ContactRecords,
}

impl Printable for CustomerDetails {
    fn table(&self) -> String {
        let table = match self.records.contacts.is_empty() {
            true => format!("{}\n\n{}", no_records_advice(&[]), self.records.table()),
            false => self.records.table(),
        };
        match self.notes().text() {
            notes if notes.is_empty() => table,
            notes => format!("{table}\n{notes}"),
        }
    }
}

impl CustomerDetails {
    /// Returns the agents' notes for each contact, read from the JSON form. Amendments are
    /// appended, as in the agent workspace.
    fn notes(&self) -> PropertyList {
        let mut facts = PropertyList::default();
        if !self.records.linked_customers.is_empty() {
            facts.fact("linked ids", self.records.linked_customers.join(", "));
        }
        let contacts = serde_json::to_value(&self.records.contacts).unwrap_or_default();
        for contact in contacts.as_array().into_iter().flatten() {
            let later = contact["amendments"].as_array().into_iter().flatten();
            let texts = iter::once(contact).chain(later).filter_map(|from| from["notes"].as_str());
            let texts = texts.filter_map(|text| Notes::new(text).ok());
            let all = texts.fold(Notes::default(), |all, later| all.and(&later));
            if let (Some(id), Some(notes)) = (contact["contact"].as_str(), all.written()) {
                add_multiline_property(&mut facts, id, notes.as_str());
            }
        }
        facts
    }
}

/// Returns advice for a customer with no records, suggesting the `similar` phone numbers if there
/// are any.
fn no_records_advice(similar: &[String]) -> String {
    if !similar.is_empty() {
        let numbers = similar.join(", ");
        return tr!("customer-no-records-suggestion", numbers);
    }
    tr!("customer-no-records").to_owned()
}

/// Returns recorded numbers that end with the digits of `customer`, if it has no `+`. The centre
/// may not know the country code.
fn similar_numbers(
    connection: &ClusterConnection,
    customer: &str,
    read: ReadArgs,
) -> Result<Vec<String>, Failure> {
    let written = without_fillers(&plain(customer));
    let digits = written.trim_start_matches('0');
    if !DIGITS.contains(&digits.len()) || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return Ok(Vec::new());
    }
    let clock = CentreClock::of(connection, read)?;
    let request = api::ListRecordsRequest {
        linearizable: read.linearizable,
        // Limit the range, because the node scans every contact in it.
        from_ms: clock.ago(SIMILAR_SEARCH_WINDOW),
        text: Some(digits.to_owned()),
        ..api::ListRecordsRequest::default()
    };
    let found = ContactRecords::read(connection, request, SIMILAR_SEARCH_MAX, clock)?;
    let numbers = found.numbers_ending(digits).into_iter();
    Ok(numbers.filter(|number| *number != written).collect())
}

fn records(
    conversation: &ClusterConnection,
    customer: &str,
    last: usize,
    read: ReadArgs,
    wanted: api::ListRecordsRequest,
) -> Result<ContactRecords, Failure> {
    let clock = CentreClock::of(conversation, read)?;
    let request = api::ListRecordsRequest {
        linearizable: read.linearizable,
        customer: Some(customer.to_owned()),
        ..wanted
    };
    ContactRecords::read(conversation, request, last, clock)
}

#[cfg(test)]
mod tests {
    use prost::Message;
    use proto::api::v1 as api;
    use proto::stored::v1 as stored;
    use test_node::TestNode;

    use crate::commands::tests::assert_documented;
    use crate::testing::RunCli;

    /// Returns a recorded contact from `number`.
    pub(super) fn caller(number: &str) -> api::RecordedContact {
        let from = stored::Attribute { name: "from".into(), value: number.into() };
        let attributes = stored::Attributes { items: vec![from] }.encode_to_vec().into();
        let record = stored::ContactRecord { attributes, ..stored::ContactRecord::default() };
        api::RecordedContact { record: Some(record), amendments: Vec::new() }
    }

    #[test]
    fn export_has_every_kind_of_record_with_customer_data() {
        let export =
            TestNode::start().run(&["customer", "export", "+380441234567"]).assert_ok().json();
        for field in acd::record::RecordKind::ALL.iter().filter_map(|kind| kind.export_field) {
            assert!(export[field].is_array(), "the export lacks `{field}`");
        }
    }

    #[test]
    fn customer_show_has_notes_and_export_has_live_contacts() {
        use stored::amendment::What;
        let node = TestNode::start();
        let unknown = node.run(&["customer", "show", "0441234567"]).assert_ok().out;
        assert!(unknown.contains("+ and the country code"), "{unknown}");
        node.state().canned.search_hits = vec![caller("+380441234567"), caller("+380671234567")];
        for ending in ["(044) 123-45-67", "4567", "41234567"] {
            let alike = node.run(&["customer", "show", ending]).assert_ok().out;
            assert!(alike.contains("+380441234567"), "{alike}");
            assert!(alike.contains(&format!("No exact match for {ending}: showing")), "{alike}");
            assert_eq!(alike.contains("+380671234567"), ending == "4567", "{alike}");
        }
        let report = ["report", "contacts", "--customer", "4567"];
        assert!(node.run(&report).assert_ok().out.contains("+380671234567"));
        let exact = node.run(&["customer", "show", "4567", "-o", "json"]).assert_ok().json();
        assert_eq!(
            exact["contacts"],
            serde_json::json!([]),
            "machine-readable output uses exact matching"
        );
        let record = |contact: &str, notes: Option<&str>| stored::ContactRecord {
            contact: contact.into(),
            channel: stored::Channel::Voice.into(),
            outcome: stored::Outcome::Handled.into(),
            notes: notes.map(str::to_owned),
            ..stored::ContactRecord::default()
        };
        let later = What::Notes("lost card\nblocked".into());
        let later = stored::Amendment { contact: "c-2".into(), what: Some(later) };
        let recorded = |record, amendments| api::RecordedContact { record, amendments };
        let consult_of = Some("c-2".to_owned());
        let consultation =
            stored::ContactRecord { consult_of, ..record("ask", Some("she has two cards")) };
        let from = stored::Attribute { name: "from".into(), value: "+380441234567".into() };
        let attributes = stored::Attributes { items: vec![from] }.encode_to_vec().into();
        let callback = api::ContactStatus {
            id: "c-3".into(),
            stage: "scheduled".into(),
            attributes,
            ..api::ContactStatus::default()
        };
        let another = api::ContactStatus { id: "c-4".into(), ..api::ContactStatus::default() };
        node.state().canned.contacts = vec![callback, another];
        node.state().canned.records = vec![
            recorded(Some(record("c-1", None)), vec![]),
            recorded(Some(record("c-2", Some("lost card"))), vec![later]),
            recorded(Some(consultation), vec![]),
        ];
        let text = node.run(&["customer", "show", "+380441234567"]).assert_ok().out;
        assert!(text.ends_with("\n\nc-2  lost card\n     blocked\n"), "{text}");
        let json = node.run(&["customer", "export", "+380441234567"]).assert_ok().json();
        assert_eq!(json["contacts"][1]["notes"], "lost card");
        assert_eq!(json["contacts"][1]["amendments"][0]["notes"], "lost card\nblocked");
        let consultation = &json["contacts"][2];
        assert_eq!(
            (&consultation["consult_of"], &consultation["notes"]),
            (&"c-2".into(), &"she has two cards".into())
        );
        assert_documented(&json);
        let shown = node.run(&["customer", "show", "+380441234567", "-o", "json"]).assert_ok();
        assert_eq!(shown.json()["contacts"][1], json["contacts"][1]);
        let live = json["live"].as_array().expect("a list");
        assert_eq!(live.len(), 1, "{live:?}");
        assert_eq!((&live[0]["id"], &live[0]["stage"]), (&"c-3".into(), &"scheduled".into()));
        assert_eq!(live[0]["attributes"][0]["value"], "+380441234567");
    }
}
