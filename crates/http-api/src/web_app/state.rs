//! The agent's state as sent to the workspace: presence and all contacts, in full on every change.

use std::time::Duration;

use proto::api::v1::desktop_event::{Consult, Gone, Item, Opened, Stage, Standing};
use proto::stored::v1 as stored;
use proto::stored::v1::presence::Presence;
use serde_json::{Value, json};
use tokio::time::Instant;

use crate::views::{channel, decode_attributes, format_time, reason_kind_and_text, word};

pub(super) struct WorkspaceState {
    /// The epoch (fencing number) of the agent's session, which the workspace sends back when it
    /// reconnects.
    epoch: u64,
    status: Standing,
    contacts: Vec<HeldItem>,
}

/// One of an agent's current contacts, either offered or being handled. Includes the time at which
/// its current stage times out.
struct HeldItem {
    item: Item,
    /// When the contact's current stage, such as the offer or wrap-up, times out. `None` if the
    /// stage has no time limit.
    deadline: Option<Instant>,
}

impl HeldItem {
    fn new(item: Item) -> Self {
        let deadline = item.ends_in_ms.map(|left| Instant::now() + Duration::from_millis(left));
        Self { item, deadline }
    }

    fn json(&self) -> Value {
        let Self { item, deadline } = self;
        let left =
            deadline.map(|deadline| deadline.saturating_duration_since(Instant::now()).as_millis());
        json!({
            "contact": item.contact,
            "token": item.token,
            "state": stage_label(item.stage()),
            "ends_in_ms": left.map(|left| left as u64),
            "auto_answer": item.auto_answer,
            "channel": channel(item.channel()),
            "queue": item.queue,
            "priority": item.priority,
            "arrived_at": format_time(item.arrived_ms),
            "consult_of": item.consult_of,
            "muted": item.muted,
            "recorded": item.recorded,
            "confirmed": item.confirmed.map(controls_json),
            "recording_request": item.recording_request,
            "in_conference": item.in_conference,
            "consults": item.consults.iter().map(consult_json).collect::<Vec<_>>(),
            "attributes": decode_attributes(&item.attributes),
            "notes": item.notes,
        })
    }
}

impl WorkspaceState {
    pub fn new(all: Opened) -> Self {
        let contacts = all.items.into_iter().map(HeldItem::new).collect();
        Self { epoch: all.epoch, status: all.standing.unwrap_or_default(), contacts }
    }

    pub fn set_status(&mut self, status: Standing) {
        self.status = status;
    }

    /// Adds or updates a contact, preserving the order of the agent's other contacts.
    pub fn upsert(&mut self, item: Item) {
        let is_same =
            |held: &HeldItem| held.item.contact == item.contact && held.item.token == item.token;
        match self.contacts.iter().position(is_same) {
            Some(at) => self.contacts[at] = HeldItem::new(item),
            None => self.contacts.push(HeldItem::new(item)),
        }
    }

    pub fn remove(&mut self, gone: &Gone) {
        let Gone { contact, token } = gone;
        self.contacts.retain(|held| held.item.contact != *contact || held.item.token != *token);
    }

    /// Returns whether a call is ringing or in progress.
    pub fn has_live_call(&self) -> bool {
        use stored::Channel::{Callback, Outgoing, Voice};
        self.contacts.iter().any(|HeldItem { item, .. }| {
            matches!(item.channel(), Voice | Callback | Outgoing) && item.stage() != Stage::WrapUp
        })
    }

    pub fn json(&self) -> Value {
        let Standing { presence, pending, closed_media, since_ms, set_by, pending_set_by } =
            &self.status;
        let presence = presence.as_ref().and_then(|presence| presence.presence.as_ref());
        let (state, why) = match presence {
            Some(Presence::Ready(_)) => ("ready", None),
            Some(Presence::NotReady(why)) => ("not-ready", Some(why)),
            Some(Presence::Unreachable(_)) => ("unreachable", None),
            Some(Presence::Offline(_)) | None => ("offline", None),
        };
        let (kind, text) = why.map(reason_kind_and_text).unzip();
        let pending = pending.as_ref().map(|pending| {
            let (kind, text) = reason_kind_and_text(pending);
            json!({ "reason": text, "reason_kind": kind, "set_by": pending_set_by })
        });
        let media = closed_media.iter().filter_map(|medium| stored::Medium::try_from(*medium).ok());
        json!({
            "session": self.epoch,
            "presence": {
                "state": state,
                "reason": text.flatten(),
                "reason_kind": kind,
                "set_by": set_by,
                "since": since_ms.and_then(format_time),
            },
            "pending": pending,
            "closed_media": media.map(medium_label).collect::<Vec<_>>(),
            "contacts": self.contacts.iter().map(HeldItem::json).collect::<Vec<_>>(),
        })
    }
}

/// Returns the label of a medium, such as `voice`.
pub(super) fn medium_label(medium: stored::Medium) -> String {
    word(medium.as_str_name(), "MEDIUM")
}

fn stage_label(stage: Stage) -> String {
    word(stage.as_str_name(), "STAGE")
}

/// Serialises the state that a call's ingress has confirmed. `recording` is null if unknown.
fn controls_json(confirmed: proto::stored::v1::ConfirmedControls) -> Value {
    use proto::stored::v1::RecordingState;
    let recording = match confirmed.recording() {
        RecordingState::Unspecified => None,
        RecordingState::Off => Some("off"),
        RecordingState::On => Some("on"),
        RecordingState::Paused => Some("paused"),
    };
    json!({ "recording": recording, "muted": confirmed.muted, "held": confirmed.held })
}

/// Serialises an agent's consultation as JSON for the workspace. The `state` field is null until
/// the consultation is offered to another agent.
fn consult_json(consult: &Consult) -> Value {
    let is_with_somebody = consult.stage() != Stage::Unspecified;
    json!({
        "contact": consult.contact,
        "agent": consult.agent,
        "state": is_with_somebody.then(|| stage_label(consult.stage())),
        "in_conference": consult.in_conference,
    })
}

#[cfg(test)]
mod tests {
    use prost::Message;
    use proto::stored::v1::not_ready_reason::Reason;

    use super::*;

    fn item(contact: &str, token: u64, stage: Stage) -> Item {
        Item {
            contact: contact.to_owned(),
            token,
            stage: stage.into(),
            channel: stored::Channel::Voice.into(),
            ..Item::default()
        }
    }

    fn states(state: &WorkspaceState) -> Vec<(String, String)> {
        let contacts = state.json()["contacts"].as_array().cloned().expect("a list");
        let text = |value: &Value| value.as_str().expect("a text").to_owned();
        contacts.iter().map(|held| (text(&held["contact"]), text(&held["state"]))).collect()
    }

    #[test]
    fn contacts_keep_their_order_when_updated() {
        let items = vec![item("c-1", 1, Stage::Connected), item("c-2", 2, Stage::Offered)];
        let mut state = WorkspaceState::new(Opened { items, ..Opened::default() });
        state.upsert(item("c-1", 1, Stage::WrapUp));
        // Transferred, then returned under a new offer.
        state.upsert(item("c-1", 3, Stage::Offered));
        let pair = |contact: &str, state: &str| (contact.to_owned(), state.to_owned());
        let all = [pair("c-1", "wrap-up"), pair("c-2", "offered"), pair("c-1", "offered")];
        assert_eq!(states(&state), all);
        state.remove(&Gone { contact: "c-1".to_owned(), token: 1 });
        assert_eq!(states(&state), all[1..]);
    }

    #[tokio::test(start_paused = true)]
    async fn offer_countdown_runs_while_workspace_is_disconnected() {
        let offer = Item { ends_in_ms: Some(12_000), ..item("c-1", 1, Stage::Offered) };
        let state = WorkspaceState::new(Opened { items: vec![offer], ..Opened::default() });
        tokio::time::advance(Duration::from_secs(5)).await;
        assert_eq!(state.json()["contacts"][0]["ends_in_ms"], 7_000);
        tokio::time::advance(Duration::from_secs(8)).await;
        assert_eq!(state.json()["contacts"][0]["ends_in_ms"], 0);
    }

    /// Checks that the serialised agent state stays compatible with the older web app of commit
    /// 5d74c742. A page served by an older gateway may fail over to this one.
    #[test]
    fn pages_of_5d74c742_find_all_that_they_know() {
        let consulting =
            Item { consults: vec![Consult::default()], ..item("c-1", 1, Stage::Connected) };
        let pending = Some(stored::NotReadyReason { reason: Some(Reason::Said("lunch".into())) });
        let status = Some(Standing { pending, ..Standing::default() });
        let state = WorkspaceState::new(Opened {
            epoch: 5,
            standing: status,
            items: vec![consulting],
            ..Opened::default()
        })
        .json();
        let consult =
            json!({ "contact": "", "agent": null, "state": null, "in_conference": false });
        let contact = json!({
            "contact": "c-1", "token": 1, "state": "connected", "ends_in_ms": null,
            "auto_answer": false, "channel": "voice", "queue": "", "priority": 0,
            "arrived_at": "1970-01-01T00:00:00.000Z", "consult_of": null, "muted": false,
            "recorded": false, "in_conference": false, "consults": [consult], "attributes": {},
            "notes": "", "confirmed": null, "recording_request": null,
        });
        let expected = json!({
            "session": 5,
            "presence": {
                "state": "offline", "reason": null, "reason_kind": null, "set_by": null,
                "since": null,
            },
            "pending": { "reason": "lunch", "reason_kind": "said", "set_by": null },
            "closed_media": [],
            "contacts": [contact],
        });
        assert_eq!(state, expected);
    }

    #[test]
    fn state_names_its_setter_and_escapes_text() {
        let odd = "</script>\r\n\r\nevent: over\u{0}\"";
        let why = stored::NotReadyReason { reason: Some(Reason::Supervisor(odd.to_owned())) };
        let presence = stored::Presence { presence: Some(Presence::NotReady(why)) };
        let status = Standing {
            presence: Some(presence),
            set_by: Some("olena".to_owned()),
            since_ms: Some(1_797_877_800_123),
            closed_media: vec![stored::Medium::Voice.into()],
            ..Standing::default()
        };
        let from = stored::Attribute { name: "from".to_owned(), value: odd.to_owned() };
        let attributes = stored::Attributes { items: vec![from] }.encode_to_vec().into();
        let notes = odd.to_owned();
        let items = vec![Item { attributes, notes, ..item("c-1", 1, Stage::Connected) }];
        let all = Opened { standing: Some(status), items, ..Opened::default() };
        let json = WorkspaceState::new(all).json();
        let presence = &json["presence"];
        assert_eq!(presence["state"], "not-ready");
        assert_eq!(presence["reason"], odd);
        assert_eq!(
            (&presence["reason_kind"], &presence["set_by"]),
            (&json!("supervisor"), &json!("olena"))
        );
        assert_eq!(presence["since"], "2026-12-21T18:30:00.123Z");
        assert_eq!(json["closed_media"], json!(["voice"]));
        assert_eq!(json["contacts"][0]["attributes"]["from"], odd);
        assert_eq!(json["contacts"][0]["notes"], odd);
        // The JSON must fit on one line of the event stream.
        assert!(!json.to_string().contains(['\r', '\n', '\0']));
    }
}
