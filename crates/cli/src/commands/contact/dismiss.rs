//! `quorumcall contact dismiss`.

use std::collections::BTreeMap;
use std::io::Write;

use acd::command::{Command, ContactCommand};
use acd::ids::{ContactId, QueueId};
use acd::record::DISMISSALS_MAX;
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use crate::change::consent::{Confirmation, Consent};
use crate::change::feature_level::missing_feature_level;
use crate::change::flow::{ChangeFlow, Proposal, SentCommand};
use crate::change::plan::{Plan, PlanReport, format_outline};
use crate::commands::report::ContactRecords;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::values::parse_contact;
use crate::options::{Options, ReadArgs};
use crate::records::clock::{CentreClock, TimePoint, parse_time_point};
use crate::records::hit::SearchHit;
use crate::records::record::Record;
use crate::terminal::Terminal;
use crate::text::sanitise;

/// The most entries that one run of `--before` dismisses.
const ENTRIES_MAX: usize = 50_000;

/// Arguments of `quorumcall contact dismiss`.
#[derive(Debug, Args)]
pub struct ContactDismissArgs {
    /// Contact id.
    #[arg(value_name = "CONTACT", value_parser = parse_contact, required_unless_present = "before")]
    pub contact: Option<ContactId>,
    /// Dismiss all entries that closed before this time, such as 30d or 2026-12-20.
    #[arg(long, value_name = "TIME", value_parser = parse_time_point, conflicts_with = "contact")]
    pub before: Option<TimePoint>,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

#[derive(Debug, Default, Serialize)]
struct DismissalPlan {
    /// The contacts' ids, by queue.
    contacts: BTreeMap<String, Vec<String>>,
    /// Whether older entries remain for another run.
    more: bool,
    /// The customer's name and address, if a single contact was named.
    #[serde(skip)]
    customer: Option<String>,
}

impl DismissalPlan {
    fn of_contact(closed: stored::ContactRecord) -> Self {
        let Record { contact, attributes, .. } = Record::of(&closed);
        let hit = SearchHit::contact(&closed.contact, &contact.channel.0, &attributes);
        let known: Vec<_> = hit.name.as_deref().into_iter().chain(hit.address()).collect();
        Self {
            customer: (!known.is_empty()).then(|| known.join(", ")),
            contacts: BTreeMap::from([(closed.queue, vec![closed.contact])]),
            more: false,
        }
    }

    fn read(connection: &ClusterConnection, args: &ContactDismissArgs) -> Result<Self, Failure> {
        let mut plan = Self::default();
        if let Some(id) = &args.contact {
            let request = api::GetContactRequest { linearizable: true, contact: id.to_string() };
            if let Some(record) = connection.read(request)?.records.into_iter().next() {
                plan = Self::of_contact(record);
            }
        } else {
            let clock = CentreClock::of(connection, ReadArgs { linearizable: true })?;
            let request = api::ListRecordsRequest {
                linearizable: true,
                unreached: true,
                to_ms: args.before.map(|before| clock.ms(before)),
                ..api::ListRecordsRequest::default()
            };
            let listed = ContactRecords::read(connection, request, ENTRIES_MAX, clock)?;
            plan.more = listed.more;
            for row in &listed.contacts {
                plan.contacts.entry(row.queue().to_owned()).or_default().push(row.id().to_owned());
            }
        }
        Ok(plan)
    }

    fn commands(&self) -> Vec<Command> {
        let mut commands = Vec::new();
        for (queue, ids) in &self.contacts {
            // Records hold only valid ids.
            let Ok(queue) = QueueId::new(queue) else { continue };
            for batch in ids.chunks(DISMISSALS_MAX) {
                let contacts = batch.iter().filter_map(|id| ContactId::new(id).ok()).collect();
                commands.push(ContactCommand::Dismiss { queue: queue.clone(), contacts }.into());
            }
        }
        commands
    }
}

impl Plan for DismissalPlan {
    fn name(&self) -> String {
        tr!("contact-dismiss-plan", count = self.contacts.values().map(Vec::len).sum::<usize>())
    }

    fn text(&self) -> String {
        let mut consequences = vec![tr!("plan-irreversible").to_owned()];
        consequences.extend(self.more.then(|| tr!("contact-dismiss-more").to_owned()));
        let customer = self.customer.as_ref().map(|it| format!(" ({})", sanitise(it)));
        let outline = format_outline(&[], &consequences);
        format!("{}{}\n{outline}", self.name(), customer.unwrap_or_default())
    }

    fn inspect_command(&self) -> String {
        "quorumcall report contacts --call-back".into()
    }
}

pub(super) fn run(
    options: &Options,
    args: &ContactDismissArgs,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    let connection = ClusterConnection::open(options)?;
    let plan = DismissalPlan::read(&connection, args)?;
    let commands = plan.commands();
    if commands.is_empty() {
        return Err(Failure::new(
            ErrorCode::NotFound,
            tr!("error-nothing-done"),
            tr!("contact-dismiss-none"),
            tr!("contact-dismiss-none-remedy"),
        ));
    }
    let proposal = Proposal {
        text: plan.text(),
        report: PlanReport::planned(plan),
        failed_precondition: missing_feature_level(&connection, acd::level::UNSERVED_CUSTOMERS),
        confirmation: Confirmation::YesOrNo(tr!("contact-dismiss-confirm").to_owned()),
        needs_reason: true,
    };
    let flow = ChangeFlow { options, consent: &args.consent, terminal, out };
    flow.execute(proposal, |report, reason, _| {
        for command in &commands {
            let sent = SentCommand::command(&connection, command, reason.as_ref())?;
            report.outcome = sent.outcome();
            if let Some(failure) = sent.failure(&report.plan) {
                return Ok(Some(failure));
            }
        }
        Ok(None)
    })
}

#[cfg(test)]
mod tests {
    use prost::Message;

    use super::*;

    #[test]
    fn plan_names_the_customer() {
        let items = [("from", "web-1"), ("name", "Ann"), ("claimed_email", "ann@example.com")]
            .map(|(name, value)| stored::Attribute { name: name.into(), value: value.into() })
            .to_vec();
        let attributes = stored::Attributes { items }.encode_to_vec().into();
        let record = stored::ContactRecord { attributes, ..Default::default() };
        let text = DismissalPlan::of_contact(record).text();
        assert!(text.contains("(Ann, ann@example.com)\n"), "{text}");
    }
}
