//! Contact records and their human-readable form.

use std::iter;

use acd::features::ivr::PATH_ATTRIBUTE;
use client::record::{Amendment, ClosedContact};
use i18n::{Language, tr};
use ivr::parse_path;
use prost::Message;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::history::{HistoryRow, agents_in_wrap_up, first_answer, was_rescued};
use crate::output::{PropertyList, duration, format_past};
use crate::text::labels;

/// Returns whether `record` already contains everything in the amendment.
pub(crate) fn is_already_applied(amendment: &Amendment, record: &ClosedContact) -> bool {
    let is_covered = |recorded: &Option<String>, amendment: &Option<String>| {
        amendment.is_none() || amendment == recorded
    };
    amendment.csat.is_none()
        && amendment.nps.is_none()
        && amendment.passed_out.is_none()
        && amendment.dismissed.is_none()
        && is_covered(&record.disposition, &amendment.disposition)
        && is_covered(&record.recording, &amendment.recording)
        && is_covered(&record.notes, &amendment.notes)
        && amendment.resolved.is_none_or(|amendment| Some(amendment) == record.resolved)
}

/// Formats an amendment to a record.
pub(crate) fn format_amendment(amendment: &Amendment) -> String {
    let mut facts = PropertyList::default();
    if let Some(score) = amendment.csat {
        facts.fact("customer rating", tr!("contact-survey-score", score));
    }
    if let Some(score) = amendment.nps {
        facts.fact("NPS answer", tr!("survey-nps-score", score));
    }
    if let Some(number) = &amendment.passed_out {
        facts.fact("transferred to", number);
    }
    if let Some(disposition) = &amendment.disposition {
        facts.fact("later disposition", disposition);
    }
    if let Some(resolved) = amendment.resolved {
        facts.fact("resolved", yes_or_no(resolved));
    }
    if amendment.dismissed.is_some() {
        facts.fact("dismissed", tr!("contact-dismissed-detail"));
    }
    if let Some(recording) = &amendment.recording {
        facts.fact("recording", recording);
    }
    if let Some(notes) = &amendment.notes {
        add_multiline_property(&mut facts, tr!("label-notes"), notes);
    }
    facts.text()
}

fn has_left_flow(attributes: &[Attribute]) -> bool {
    attributes.iter().any(|attribute| attribute.name == acd::record::LEFT_FLOW_ATTRIBUTE)
}

/// Returns whether a connector rejected the call for lack of a quorum.
fn was_turned_away(history: &[stored::Moment]) -> bool {
    let rejections = [stored::Plain::TurnedAway, stored::Plain::RefusedToCarrier].map(i32::from);
    history.iter().any(|event| {
        matches!(&event.what, Some(stored::moment::What::Plain(it)) if rejections.contains(it))
    })
}

fn yes_or_no(holds: bool) -> &'static str {
    if holds { tr!("word-yes") } else { tr!("word-no") }
}

#[derive(Debug, Serialize)]
pub struct Attribute {
    pub name: String,
    pub value: String,
}

/// Decodes the attributes set by the ingress, which the cluster validated on enqueue. Attributes in
/// the format of a later release are omitted.
pub(crate) fn attributes(encoded: &[u8]) -> Vec<Attribute> {
    let items = stored::Attributes::decode(encoded).unwrap_or_default().items;
    let attribute = |stored::Attribute { name, value }| Attribute { name, value };
    items.into_iter().map(attribute).collect()
}

/// Adds a property whose name is already translated. Translating it again would rename a contact
/// attribute such as `queue`.
fn add_translated_property(properties: &mut PropertyList, name: &str, value: &str) {
    Language::English.scope(|| {
        properties.fact(name, value);
    });
}

/// Adds a multi-line property whose name is already translated.
pub(crate) fn add_multiline_property(properties: &mut PropertyList, name: &str, text: &str) {
    for (name, line) in iter::once(name).chain(iter::repeat("")).zip(text.lines()) {
        add_translated_property(properties, name, line);
    }
}

/// Adds a contact's history, one event per line.
pub(crate) fn add_history_properties(properties: &mut PropertyList, history: &[HistoryRow]) {
    for (after, what) in history.iter().map(HistoryRow::line) {
        add_translated_property(properties, &tr!("duration-after", duration = after), what);
    }
}

/// Adds a contact's attributes. The caller's IVR choices come last, one per line, so that they lead
/// into the history.
pub(crate) fn add_attribute_facts(facts: &mut PropertyList, attributes: &[Attribute]) {
    let is_path = |it: &&Attribute| it.name == PATH_ATTRIBUTE && parse_path(&it.value).count() > 0;
    let (paths, others): (Vec<_>, Vec<_>) = attributes.iter().partition(is_path);
    for Attribute { name, value } in others {
        add_translated_property(facts, &tr!("label-attribute", name), value);
    }
    for (step, choice) in paths.into_iter().flat_map(|path| parse_path(&path.value)) {
        add_translated_property(facts, &tr!("ivr-timeline-step", step), choice);
    }
}

/// The summary of a recently closed contact.
#[derive(Debug, Serialize)]
pub(crate) struct ClosedSummary {
    pub(crate) arrived_ms: u64,
    pub(crate) closed_ms: u64,
    outcome: &'static str,
    /// The last agent to handle the contact.
    pub(crate) agent: Option<String>,
    #[serde(skip)]
    pub(crate) outcome_text: &'static str,
}

impl ClosedSummary {
    pub(crate) fn of(stored: stored::ClosedContact) -> Self {
        let (outcome, outcome_text) = labels::outcome(stored.outcome());
        let stored::ClosedContact { arrived_ms, closed_ms, agent, .. } = stored;
        Self { arrived_ms, closed_ms, outcome, agent, outcome_text }
    }
}

/// The agent who answered a contact, and the time from its arrival to that answer.
#[derive(Debug)]
struct ContactAnswer {
    agent: Option<String>,
    site: Option<String>,
    after_ms: u64,
}

impl ContactAnswer {
    /// Returns the last answer, which the record stores. Returns the first answer in the history
    /// instead if the contact was rescued, or closed without an agent after being requeued.
    fn of(record: &stored::ContactRecord) -> Option<Self> {
        let prefers_first = record.agent.is_none() || was_rescued(&record.way);
        Some(match first_answer(&record.way).filter(|_| prefers_first) {
            Some((offer, after_ms)) => {
                Self { agent: Some(offer.agent), site: Some(offer.site), after_ms }
            }
            None => Self {
                agent: record.agent.clone(),
                site: record.agent_site.clone(),
                after_ms: record.answered_ms?.saturating_sub(record.arrived_ms),
            },
        })
    }

    fn describe(&self) -> String {
        let agent = self.agent.as_deref().unwrap_or(tr!("contact-unknown-agent"));
        let waited = duration(self.after_ms);
        match &self.site {
            Some(site) => tr!("contact-answered-by-at-site", agent, site, waited),
            None => tr!("contact-answered-by", agent, waited),
        }
    }
}

/// The record of a closed contact, with all data for reports.
#[derive(Debug, Serialize)]
pub(crate) struct Record {
    seq: u64,
    #[serde(flatten)]
    pub contact: ClosedContact,
    token: Option<u64>,
    consult_of: Option<String>,
    pub attributes: Vec<Attribute>,
    /// The contact's history. Empty if it only waited until it closed, or if the record predates
    /// feature level 3.
    way: Vec<HistoryRow>,
    /// The site at which the contact arrived. A callback may be dialled from another.
    #[serde(skip)]
    arrival_site: String,
    #[serde(skip)]
    answer: Option<ContactAnswer>,
    #[serde(skip)]
    pub outcome_text: &'static str,
}

impl Record {
    pub(crate) fn of(stored: &stored::ContactRecord) -> Self {
        let mut contact = ClosedContact::of(stored);
        contact.channel.0 = labels::or_unknown(contact.channel.0);
        contact.outcome.0 = labels::or_unknown(contact.outcome.0);
        Self {
            seq: stored.seq,
            contact,
            token: stored.token,
            consult_of: stored.consult_of.clone(),
            attributes: attributes(&stored.attributes),
            way: HistoryRow::all(&stored.way),
            arrival_site: stored.origin.as_ref().map_or(&stored.site, |it| &it.site).clone(),
            answer: ContactAnswer::of(stored),
            outcome_text: match (stored.outcome(), stored.answered_ms) {
                (stored::Outcome::Abandoned, Some(_)) => tr!("outcome-abandoned-requeued-detail"),
                (stored::Outcome::LostIngress, _) if was_turned_away(&stored.way) => {
                    tr!("outcome-no-quorum-detail")
                }
                (stored::Outcome::Discarded, _)
                    if has_left_flow(&attributes(&stored.attributes)) =>
                {
                    tr!("outcome-left-flow-detail")
                }
                (outcome, _) => labels::outcome(outcome).1,
            },
        }
    }

    /// Returns whether the caller left an IVR flow unserved, and so never entered a queue.
    pub(crate) fn has_left_flow(&self) -> bool {
        has_left_flow(&self.attributes)
    }

    /// Returns the record in human-readable form.
    pub(crate) fn properties(&self, now_ms: u64) -> PropertyList {
        let contact = &self.contact;
        let mut facts = PropertyList::default();
        facts
            .fact("ended", format_closing(contact.closed_ms, now_ms, self.outcome_text))
            .fact("channel", format_channel(&contact.channel.0, contact.priority))
            .fact("queue", &contact.queue)
            .fact("arrived", format_arrival(contact.arrived_ms, now_ms, &self.arrival_site))
            .fact("ingress", &contact.ingress);
        let answer = self.answer.as_ref().map(ContactAnswer::describe);
        facts.fact("answered", answer.unwrap_or_else(|| tr!("word-no").into()));
        facts.fact(
            "talk, hold, wrap-up",
            [contact.talk_ms, contact.hold_ms, contact.wrap_up_ms].map(duration).join(", "),
        );
        if let Some(conversation) = &contact.conversation {
            facts.fact("message count", conversation.messages.to_string());
            if let Some(ms) = conversation.first_response_ms {
                facts.fact("first response", duration(ms));
            }
            if let Some(ms) = conversation.resolution_ms {
                facts.fact("resolution time", duration(ms));
            }
        }
        facts.fact("transfers", contact.transfers.to_string());
        facts.fact("failed offers", contact.failed_offers.to_string());
        for (name, value) in [
            ("disposition", contact.disposition.as_deref()),
            ("resolved", contact.resolved.map(yes_or_no)),
            ("recording", contact.recording.as_deref()),
            ("consultation for", self.consult_of.as_deref()),
        ] {
            if let Some(value) = value {
                facts.fact(name, value);
            }
        }
        if let Some(notes) = &contact.notes {
            add_multiline_property(&mut facts, tr!("label-notes"), notes);
        }
        if let Some(script) = &contact.script {
            add_translated_property(&mut facts, tr!("script-kind"), &script.id);
            for (step, value) in &script.answers {
                add_translated_property(&mut facts, &tr!("script-answer", step), value);
            }
        }
        add_attribute_facts(&mut facts, &self.attributes);
        add_history_properties(&mut facts, &self.way);
        let after = duration(contact.closed_ms.saturating_sub(contact.arrived_ms));
        for agent in agents_in_wrap_up(&self.way) {
            let what = tr!("contact-wrap-up-continues", agent);
            add_translated_property(&mut facts, &tr!("duration-after", duration = after), &what);
        }
        facts
    }
}

/// Formats a contact's closing time and outcome.
pub(crate) fn format_closing(closed_ms: u64, now_ms: u64, outcome: &str) -> String {
    format!("{}: {outcome}", format_past(closed_ms, now_ms))
}

pub(crate) fn format_channel(channel: &str, priority: u32) -> String {
    tr!("contact-channel-priority", channel = i18n::text(channel), priority)
}

/// Formats a contact's arrival time and site.
pub(crate) fn format_arrival(arrived_ms: u64, now_ms: u64, site: &str) -> String {
    tr!("contact-arrived-at-site", when = format_past(arrived_ms, now_ms), site)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn record_shows_agent_and_wait() {
        let record = Record::of(&stored::ContactRecord {
            agent: Some("anna".into()),
            agent_site: Some("lviv".into()),
            outcome: stored::Outcome::Handled.into(),
            arrived_ms: 1_000,
            answered_ms: Some(24_000),
            closed_ms: 100_000,
            talk_ms: 76_000,
            resolved: Some(true),
            ..stored::ContactRecord::default()
        });
        let text = record.properties(160_000).text();
        assert!(text.contains("by anna at lviv after 23s"), "{text}");
        assert!(text.contains("1m 16s, 0s, 0s") && text.contains("1m ago: handled"), "{text}");
        let json = serde_json::to_value(&record).expect("JSON");
        assert_eq!((&json["outcome"], &json["talk_ms"]), (&"handled".into(), &76_000.into()));
    }

    #[test]
    fn caller_who_abandons_after_a_requeue_was_answered_by_a_known_agent() {
        use stored::moment::{Offered, What};
        let offered =
            |agent: &str| What::Offered(Offered { agent: agent.into(), site: "lviv".into() });
        let history = [
            offered("anna"),
            What::OfferEnded(stored::OfferEnd::Rona.into()),
            offered("lesia"),
            What::Plain(stored::Plain::Connected.into()),
            What::Transferred("support".into()),
            offered("bohdan"),
        ];
        let record = Record::of(&stored::ContactRecord {
            outcome: stored::Outcome::Abandoned.into(),
            answered_ms: Some(23_000),
            way: history.map(|what| stored::Moment { after_ms: 23_000, what: Some(what) }).into(),
            ..stored::ContactRecord::default()
        });
        let text = record.properties(160_000).text();
        assert!(text.contains("by lesia at lviv after 23s"), "{text}");
        assert!(text.contains("abandoned after being requeued"), "{text}");
    }

    #[test]
    fn rescued_contact_shows_its_original_site_and_first_answer() {
        use stored::moment::{Offered, What};
        let offered =
            |agent: &str| What::Offered(Offered { agent: agent.into(), site: "lviv".into() });
        let history = [
            (1_000, offered("anna")),
            (2_000, What::Plain(stored::Plain::Connected.into())),
            (40_000, What::BecameCallback(stored::OverflowCause::SiteLost.into())),
            (40_000, offered("lesia")),
            (45_000, What::Plain(stored::Plain::Connected.into())),
        ];
        let moment = |(after_ms, what)| stored::Moment { after_ms, what: Some(what) };
        let record = Record::of(&stored::ContactRecord {
            site: "dnipro".into(),
            origin: Some(stored::Origin { site: "kyiv".into(), ..Default::default() }),
            agent: Some("lesia".into()),
            answered_ms: Some(45_000),
            way: history.map(moment).into(),
            ..stored::ContactRecord::default()
        });
        let text = record.properties(60_000).text();
        assert!(text.contains("1m ago at kyiv"), "{text}");
        assert!(text.contains("by anna at lviv after 2s"), "{text}");
    }

    #[test]
    fn record_json_matches_release_5d74c742() {
        use stored::moment::{Offered, What};
        let released = r#"{
            "seq": 19, "channel": "voice", "priority": 1, "ingress": "edge-lviv", "site": "lviv",
            "queue": "support", "agent": null, "agent_site": null, "token": null,
            "outcome": "abandoned", "arrived_ms": 1798068515804, "entered_queue_ms": 1798068515804,
            "answered_ms": null, "closed_ms": 1798068515841, "talk_ms": 0, "hold_ms": 0,
            "wrap_up_ms": 0, "transfers": 0, "failed_offers": 1, "disposition": null,
            "resolved": null, "recording": null, "consult_of": null, "notes": null,
            "attributes": [
                { "name": "from", "value": "+380500000001" }, { "name": "account", "value": "A1" },
                { "name": "customer", "value": "A1" }
            ],
            "way": [
                { "after_ms": 0, "what": "enqueued", "queue": "support", "agent": null, "site": null,
                  "cause": null, "consult": null, "count": null, "hold_ms": null },
                { "after_ms": 0, "what": "offered", "queue": null, "agent": "petro", "site": "lviv",
                  "cause": null, "consult": null, "count": null, "hold_ms": null },
                { "after_ms": 37, "what": "offer-ended", "queue": null, "agent": null, "site": null,
                  "cause": "abandoned", "consult": null, "count": null, "hold_ms": null }
            ]
        }"#;
        let released: serde_json::Value = serde_json::from_str(released).expect("JSON");
        let item = |(name, value): (&str, &str)| stored::Attribute {
            name: name.to_owned(),
            value: value.to_owned(),
        };
        let items = [("from", "+380500000001"), ("account", "A1"), ("customer", "A1")].map(item);
        let entry = |after_ms, what| stored::Moment { after_ms, what: Some(what) };
        let offered = Offered { agent: "petro".into(), site: "lviv".into() };
        let record = Record::of(&stored::ContactRecord {
            contact: "call-1".into(),
            seq: 19,
            channel: stored::Channel::Voice.into(),
            priority: 1,
            ingress: "edge-lviv".into(),
            site: "lviv".into(),
            queue: "support".into(),
            outcome: stored::Outcome::Abandoned.into(),
            arrived_ms: 1_798_068_515_804,
            entered_queue_ms: 1_798_068_515_804,
            closed_ms: 1_798_068_515_841,
            failed_offers: 1,
            attributes: stored::Attributes { items: items.into() }.encode_to_vec().into(),
            way: vec![
                entry(0, What::Enqueued("support".into())),
                entry(0, What::Offered(offered)),
                entry(37, What::OfferEnded(stored::OfferEnd::Abandoned.into())),
            ],
            ..stored::ContactRecord::default()
        });
        assert_eq!(serde_json::to_value(&record).expect("JSON"), released);
    }

    #[test]
    fn attribute_names_are_not_translated() {
        let record = Record {
            attributes: vec![Attribute { name: "queue".into(), value: "7".into() }],
            ..Record::of(&stored::ContactRecord::default())
        };
        let text = Language::Ukrainian.scope(|| record.properties(0).text());
        assert!(text.contains("атрибут queue"), "{text}");
    }

    #[test]
    fn record_shows_contact_history() {
        use stored::moment::{Offered, What};
        let entry = |after_ms, what| stored::Moment { after_ms, what: Some(what) };
        let offered = |agent: &str| Offered { agent: agent.into(), site: "lviv".into() };
        let record = Record::of(&stored::ContactRecord {
            way: vec![
                entry(0, What::Enqueued("support".into())),
                entry(2_000, What::Offered(offered("anna"))),
                entry(22_000, What::OfferEnded(stored::OfferEnd::Rona.into())),
                entry(23_000, What::Offered(offered("borys"))),
                entry(25_000, What::Plain(stored::Plain::Connected.into())),
                stored::Moment { after_ms: 26_000, what: None },
            ],
            ..stored::ContactRecord::default()
        });
        let text = record.properties(160_000).text();
        for line in ["offered to anna at lviv", "missed (RONA)", "offered to borys", "answered"] {
            assert!(text.contains(line), "{line}: {text}");
        }
        let json = serde_json::to_value(&record).expect("JSON");
        assert_eq!(
            json["way"].as_array().map(Vec::len),
            Some(5),
            "an entry written by a later release is included"
        );
        assert_eq!(
            (&json["way"][2]["cause"], &json["way"][3]["agent"]),
            (&"rona".into(), &"borys".into())
        );
    }

    #[test]
    fn timeline_shows_call_quality() {
        let quality = stored::CallQuality { connection: 1, packets: 800, lost: 20, jitter_ms: 6 };
        let what = Some(stored::moment::What::CallQuality(quality));
        let way = vec![stored::Moment { after_ms: 3_000, what }];
        let record = Record::of(&stored::ContactRecord { way, ..Default::default() });
        let text = record.properties(160_000).text();
        assert!(text.contains("packet loss 2.5 %, jitter 6 ms"), "{text}");
        let json = serde_json::to_value(&record).expect("JSON");
        assert_eq!(json["way"][0]["quality"]["jitter_ms"], 6);
    }

    #[test]
    fn record_shows_gaps_in_history() {
        use stored::Plain;
        use stored::moment::{Offered, Shortened, What};
        let entry = |after_ms, what| stored::Moment { after_ms, what: Some(what) };
        let offered =
            |agent: &str| What::Offered(Offered { agent: agent.into(), site: "lviv".into() });
        let plain = |word: Plain| What::Plain(word.into());
        let record = Record::of(&stored::ContactRecord {
            closed_ms: 80_000,
            way: vec![
                entry(0, offered("olha")),
                entry(1_000, What::Transferred("billing".into())),
                entry(1_000, plain(Plain::WrapUp)),
                entry(20_000, What::LeftOut(12)),
                entry(21_000, offered("anna")),
                entry(22_000, plain(Plain::Connected)),
                entry(29_000, What::Shortened(Shortened { count: 8, hold_ms: 4_000 })),
                entry(30_000, What::Transferred("sales".into())),
                entry(30_000, plain(Plain::WrapUp)),
                entry(31_000, offered("borys")),
                entry(32_000, plain(Plain::Connected)),
                entry(50_000, What::Transferred("support".into())),
                entry(50_000, plain(Plain::WrapUp)),
                entry(51_000, offered("vira")),
                entry(52_000, plain(Plain::Connected)),
                entry(60_000, What::WrappedUp("borys".into())),
                entry(70_000, plain(Plain::HungUp)),
                entry(70_000, plain(Plain::WrapUp)),
            ],
            ..stored::ContactRecord::default()
        });
        let text = record.properties(160_000).text();
        assert!(text.contains("and 12 more events"), "{text}");
        assert!(text.contains("and 8 more events"), "{text}");
        assert!(text.contains("anna is still in wrap-up"), "{text}");
        assert_eq!(
            text.matches("is still in wrap-up").count(),
            1,
            "the other agents may have finished: {text}"
        );
        let json = serde_json::to_value(&record).expect("JSON");
        assert_eq!(json["way"][3]["count"], 12);
        assert_eq!(
            (&json["way"][6]["count"], &json["way"][6]["hold_ms"]),
            (&8.into(), &4_000.into())
        );
    }
}
