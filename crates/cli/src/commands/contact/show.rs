//! `quorumcall contact show`.

use client::record::Amendment;
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use super::{ContactRow, ContactShowArgs};
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::{Options, ReadArgs};
use crate::output::{
    Freshness, Printable, PropertyList, duration, format_past, incomplete_warning, print,
};
use crate::records::history::{HistoryRow, was_rescued};
use crate::records::hit::SearchHit;
use crate::records::record::{
    Attribute, ClosedSummary, Record, add_attribute_facts, add_history_properties,
    add_multiline_property, attributes, format_amendment, format_arrival, format_channel,
    format_closing, is_already_applied,
};

pub(super) fn run(options: &Options, args: &ContactShowArgs) -> Result<String, Failure> {
    let ContactShowArgs { contact, read: ReadArgs { linearizable } } = args;
    let request =
        api::GetContactRequest { linearizable: *linearizable, contact: contact.to_string() };
    let answer = ClusterConnection::open(options)?.read(request)?;
    let freshness = Freshness::of(answer.freshness)?;
    let is_rescued = answer.live.as_ref().is_some_and(|live| was_rescued(&live.way));
    let live = answer.live.map(|live| LiveDetails::of(live, freshness.now_ms));
    let (live, attributes, notes, history) = match live {
        Some(LiveDetails { row, attributes, notes, way: history }) => {
            (Some(row), attributes, notes, history)
        }
        None => Default::default(),
    };
    let records: Vec<_> = answer.records.iter().map(Record::of).collect();
    let mut amendments: Vec<_> = answer.amendments.iter().filter_map(Amendment::of).collect();
    // Desktops retry unacknowledged messages, and the earliest amendments may duplicate the record.
    amendments.dedup();
    let is_known = |amendment: &mut Amendment| {
        records.iter().any(|record| is_already_applied(amendment, &record.contact))
    };
    while amendments.pop_if(is_known).is_some() {}
    let shown = ContactDetails {
        live,
        is_rescued,
        attributes,
        notes,
        way: history,
        closed: answer.closed.map(ClosedSummary::of),
        records,
        amendments,
        incomplete: answer.incomplete,
        freshness,
    };
    let has_records = !shown.records.is_empty() || !shown.amendments.is_empty();
    if shown.live.is_none() && shown.closed.is_none() && !has_records {
        return Err(Failure::new(
            ErrorCode::NotFound,
            tr!("contact-not-found", contact),
            tr!("contact-not-found-cause"),
            tr!("contact-not-found-remedy"),
        ));
    }
    print(&shown, options.output)
}

/// A live contact with all its details.
#[derive(Debug, Serialize)]
pub(crate) struct LiveDetails {
    #[serde(flatten)]
    row: ContactRow,
    attributes: Vec<Attribute>,
    /// The agents' notes so far.
    notes: Option<String>,
    way: Vec<HistoryRow>,
}

impl LiveDetails {
    pub(crate) fn of(stored: api::ContactStatus, now_ms: u64) -> Self {
        Self {
            attributes: attributes(&stored.attributes),
            notes: Some(stored.notes.clone()).filter(|notes| !notes.is_empty()),
            way: HistoryRow::all(&stored.way),
            row: ContactRow::of(stored, now_ms),
        }
    }

    /// Converts the contact to a search result.
    pub(crate) fn search_hit(self) -> SearchHit {
        let Self { row, attributes, .. } = self;
        SearchHit {
            arrived_ms: Some(row.arrived_ms),
            queue: Some(row.now.queue),
            agent: row.with.map(|with| with.agent),
            waited_ms: row.waited_ms,
            ..SearchHit::contact(&row.id, row.channel, &attributes).with_state(&row.stage)
        }
    }
}

#[derive(Debug, Serialize)]
struct ContactDetails {
    freshness: Freshness,
    /// The contact's status. `None` if it is not live.
    live: Option<ContactRow>,
    /// Whether the live contact was rescued, so that its current site is not the site of its arrival.
    #[serde(skip)]
    is_rescued: bool,
    /// The attributes set by the ingress, if the contact is live.
    attributes: Vec<Attribute>,
    /// The agents' notes so far, if the contact is live.
    notes: Option<String>,
    /// The history so far, if the contact is live.
    way: Vec<HistoryRow>,
    /// The closing summary, if the contact closed recently.
    closed: Option<ClosedSummary>,
    /// The node's records with this contact id, newest first.
    records: Vec<Record>,
    /// Amendments to the records, newest first.
    amendments: Vec<Amendment>,
    /// Whether the responding node may be missing records or amendments.
    incomplete: bool,
}

impl Printable for ContactDetails {
    fn table(&self) -> String {
        let now_ms = self.freshness.now_ms;
        let mut parts = Vec::new();
        if let Some(live) = &self.live {
            let arrived = match self.is_rescued {
                true => format_past(live.arrived_ms, now_ms),
                false => format_arrival(live.arrived_ms, now_ms, &live.site),
            };
            let mut facts = PropertyList::default();
            facts
                .fact("contact", &live.id)
                .fact("stage", live.stage_text())
                .fact("channel", format_channel(live.channel, live.priority))
                .fact("queue", &live.queue)
                .fact("arrived", arrived)
                .fact("ingress", &live.ingress);
            if let Some(waited) = live.waited_ms {
                facts.fact("waited", duration(waited));
            }
            if let Some(ahead) = live.ahead {
                facts.fact("contacts ahead", ahead.to_string());
            }
            facts.fact("step", (u64::from(live.step) + 1).to_string());
            if let Some(with) = &live.with {
                facts.fact(
                    "with",
                    tr!(
                        "contact-show-with-agent",
                        agent = with.agent,
                        site = with.site,
                        when = format_past(with.offered_ms, now_ms),
                        token = with.token
                    ),
                );
            }
            facts
                .fact("failed offers", live.failed_offers.to_string())
                .fact("transfers", live.transfers.to_string());
            if let Some(notes) = &self.notes {
                add_multiline_property(&mut facts, tr!("label-notes"), notes);
            }
            add_attribute_facts(&mut facts, &self.attributes);
            add_history_properties(&mut facts, &self.way);
            parts.push(facts.text());
        }
        if let Some(closed) = self.closed.as_ref().filter(|_| self.records.is_empty()) {
            let mut facts = PropertyList::default();
            facts
                .fact("ended", format_closing(closed.closed_ms, now_ms, closed.outcome_text))
                .fact("arrived", format_past(closed.arrived_ms, now_ms));
            if let Some(agent) = &closed.agent {
                facts.fact("agent", agent);
            }
            parts.push(facts.text());
        }
        parts.extend(self.records.iter().map(|record| record.properties(now_ms).text()));
        parts.extend(self.amendments.iter().map(format_amendment));
        let warning = incomplete_warning(self.incomplete).map(|warning| format!("{warning}\n"));
        parts.push(warning.unwrap_or_default() + &self.freshness.footer());
        parts.join("\n")
    }
}

#[cfg(test)]
mod tests {
    use proto::api::v1 as api;
    use proto::stored::v1 as stored;
    use test_node::TestNode;

    use crate::testing::RunCli;

    #[test]
    fn live_rescue_callback_did_not_arrive_at_the_dialling_site() {
        let node = TestNode::start();
        let rescue = stored::moment::What::BecameCallback(stored::OverflowCause::SiteLost.into());
        for (what, names_site) in [(None, true), (Some(rescue), false)] {
            let way = vec![stored::Moment { after_ms: 0, what }];
            let live = Some(api::ContactStatus { site: "odesa".into(), way, ..Default::default() });
            node.state().canned.contact =
                Some(api::GetContactResponse { live, ..Default::default() });
            let text = node.run(&["contact", "show", "c-1"]).assert_ok().out;
            assert_eq!(text.contains("at odesa"), names_site, "{text}");
        }
    }

    #[test]
    fn closed_contact_shows_its_dismissal() {
        let node = TestNode::start();
        let records = vec![stored::ContactRecord { contact: "c-1".into(), ..Default::default() }];
        let what = Some(stored::amendment::What::Dismissed(true));
        let amendments = vec![stored::Amendment { contact: "c-1".into(), what }];
        node.state().canned.contact =
            Some(api::GetContactResponse { records, amendments, ..Default::default() });
        let text = node.run(&["contact", "show", "c-1"]).assert_ok().out;
        assert!(text.contains("dismissed  from the list to call back"), "{text}");
        let json = node.run(&["contact", "show", "c-1", "-o", "json"]).assert_ok().json();
        assert_eq!(json["amendments"][0]["dismissed"], true);
    }

    #[test]
    fn live_contact_shows_history_and_notes() {
        use stored::moment::{Offered, What};
        let node = TestNode::start();
        let offered = Offered { agent: "anna".into(), site: "lviv".into() };
        let entry = stored::Moment { after_ms: 2_000, what: Some(What::Offered(offered)) };
        let live = api::ContactStatus {
            id: "c-1".into(),
            notes: "lost card\nwants a new one".into(),
            way: vec![entry],
            ..api::ContactStatus::default()
        };
        let later = |what| stored::Amendment { contact: "c-1".into(), what: Some(what) };
        let amendments = vec![
            later(stored::amendment::What::Recording("lviv:2026-12-21/c-1-*".into())),
            later(stored::amendment::What::Notes("call back at 15:00".into())),
        ];
        let live = Some(live);
        node.state().canned.contact =
            Some(api::GetContactResponse { live, amendments, ..Default::default() });
        let text = node.run(&["contact", "show", "c-1"]).assert_ok().out;
        for line in [
            "notes          lost card\n               wants a new one\n",
            "after 2s       offered to anna at lviv\n",
            "recording  lviv:2026-12-21/c-1-*\n",
            "notes  call back at 15:00\n",
        ] {
            assert!(text.contains(line), "{line}: {text}");
        }
        let json = node.run(&["contact", "show", "c-1", "-o", "json"]).assert_ok().json();
        assert_eq!(json["notes"], "lost card\nwants a new one");
        assert_eq!(json["way"][0]["agent"], "anna");
        assert_eq!(json["amendments"][1]["notes"], "call back at 15:00");
    }
}
