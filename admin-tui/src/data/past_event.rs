//! Human-readable descriptions of past events.

use std::collections::{BTreeMap, BTreeSet};

use cli::audit_log::{AuditRow, Narrative};
use cli::commands::UNSERVED_PREFIX;
use cli::output::duration;
use cli::text::labels;
use i18n::{localise_received, localise_static, tr};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_event::Event as OfContact;
use proto::stored::v1::event::Event;

use super::operational_commands;
use super::queue_problems::BEHIND_ALARM_PREFIX;
use super::views::View;
use crate::components::theme::Tone;

/// Configuration writes of one kind within this time share a row.
const IMPORT_DURATION_MS: u64 = 5_000;
/// The time without a leader from which an election is reported as the end of a quorum loss.
const QUORUM_LOSS_MS_MIN: u64 = 10_000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PastEvent {
    pub id: String,
    pub at_ms: u64,
    pub actor: String,
    pub description: String,
    pub tone: Tone,
    /// The view of the object that the event concerns.
    pub object: Option<View>,
    /// The name of the object that the event concerns, for copying to the clipboard.
    pub name: String,
    pub kind: EventCategory,
    /// The operator action that the event belongs to.
    action: Option<Action>,
    /// The ids of the action's earlier events, which this row stands for too.
    pub grouped_ids: Vec<String>,
}

/// What the commands of one operator action have in common.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Action {
    id: String,
    command: &'static str,
    /// The command's target.
    subject: String,
    narrative: Narrative,
    /// The handover note of an acknowledgement.
    note: Option<String>,
}

impl Action {
    /// Describes an action of `count` commands by the principal `by`.
    fn sentence(&self, by: &str, count: usize) -> String {
        let sentence = operational_commands::sentence(by, self.command, &self.subject, count)
            .unwrap_or_else(|| self.narrative.sentence(by, count));
        match &self.note {
            Some(note) => format!("{sentence}: {note}"),
            None => sentence,
        }
    }
}

/// The event categories that affect filtering, wording and symbols.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EventCategory {
    /// A site changed to the given state.
    Site(&'static str),
    AlarmRaised,
    AlarmResolved,
    LeaderElected,
    /// A sign-in, a sign-out, a change of write access or an audited read.
    SignIn,
    /// An operator's command.
    Command,
    Other,
}

impl EventCategory {
    fn of(event: &Event) -> Self {
        use stored::any_command::Command::Duty;
        use stored::duty_command::Command::{
            Access, Elevate, Read, SetPassword, SignIn, SignOut, StepDown,
        };
        match event {
            Event::Site(changed) => Self::Site(labels::site_state(changed.state.as_ref())),
            Event::AlarmRaised(_) => Self::AlarmRaised,
            Event::AlarmCleared(_) => Self::AlarmResolved,
            Event::TermStarted(term) if term.gap_ms < QUORUM_LOSS_MS_MIN => Self::LeaderElected,
            Event::Audit(stored::AuditRecord {
                command:
                    Some(stored::AnyCommand {
                        command:
                            Some(Duty(stored::DutyCommand {
                                command:
                                    Some(
                                        SignIn(_) | SignOut(_) | Read(_) | Access(_) | Elevate(_)
                                        | StepDown(_) | SetPassword(_),
                                    ),
                            })),
                    }),
                refused: None,
                ..
            }) => Self::SignIn,
            Event::Audit(_) => Self::Command,
            _ => Self::Other,
        }
    }
}

/// An event's description, colour tone and related object.
struct EventDescription {
    actor: String,
    description: String,
    tone: Tone,
    object: Option<View>,
    name: String,
    action: Option<Action>,
}

impl PastEvent {
    /// Converts a node's events in order, dropping those of no interest to operators.
    pub(crate) fn convert_all(events: Vec<api::PastEvent>) -> Vec<Self> {
        Self::convert_unknown(events, &BTreeSet::new())
    }

    /// Converts the events whose ids are not in `known_ids`. Describing a large import takes a tenth
    /// of a second.
    pub(crate) fn convert_unknown(
        events: Vec<api::PastEvent>,
        known_ids: &BTreeSet<&String>,
    ) -> Vec<Self> {
        // Number the events within each log entry, so that row ids are stable.
        let (mut entry, mut ordinal) = (None, 0);
        let mut all = Vec::new();
        for event in events {
            ordinal = if entry.replace(event.index) == Some(event.index) { ordinal + 1 } else { 0 };
            let id = format!("{}.{ordinal}", event.index);
            if !known_ids.contains(&id) {
                all.extend(Self::of(id, event));
            }
        }
        all
    }

    /// Converts an event, or returns `None` if it is of no interest to operators.
    fn of(id: String, past: api::PastEvent) -> Option<Self> {
        let api::PastEvent { at_ms, index, event } = past;
        let event = event?.event?;
        let kind = EventCategory::of(&event);
        let EventDescription { actor, description, tone, object, name, action } =
            describe_event(index, event)?;
        // Sign-ins and reads would crowd out everything else.
        (kind != EventCategory::SignIn).then_some(Self {
            id,
            at_ms,
            actor,
            description,
            tone,
            object,
            name,
            kind,
            action,
            grouped_ids: Vec::new(),
        })
    }

    /// Returns the event as displayed, such as `olena moved 6 agents to sales`.
    pub(crate) fn text(&self) -> String {
        match &self.action {
            Some(action) => action.sentence(&self.actor, self.grouped_ids.len() + 1),
            None if self.actor.is_empty() => self.description.clone(),
            None => format!("{}: {}", self.actor, self.description),
        }
    }

    /// Returns whether this event follows `earlier` in a burst of configuration writes, as when a
    /// script creates objects one by one.
    fn continues_import(&self, earlier: &Self) -> bool {
        let commands =
            [self, earlier].map(|event| event.action.as_ref().map(|action| action.command));
        commands[0] == commands[1]
            && commands[0].is_some_and(|command| command.ends_with(" put"))
            && self.actor == earlier.actor
            && self.at_ms.saturating_sub(earlier.at_ms) <= IMPORT_DURATION_MS
    }

    /// Folds the commands of each operator action in `events` into the newest of them.
    pub(crate) fn group_actions(events: &mut Vec<Self>) {
        let mut rows: BTreeMap<String, usize> = BTreeMap::new();
        for event in std::mem::take(events) {
            let action = event.action.as_ref().map(|action| action.id.clone());
            match action.map(|id| (*rows.entry(id.clone()).or_insert(events.len()), id)) {
                Some((row, id)) if row < events.len() => {
                    let newest = &mut events[row];
                    newest.grouped_ids.extend(event.grouped_ids.into_iter().chain([event.id]));
                    (newest.object, newest.name) = (Some(audit_page(&id)), id);
                }
                _ => match events.last_mut().filter(|newer| newer.continues_import(&event)) {
                    Some(newer) => {
                        newer.grouped_ids.extend(event.grouped_ids.into_iter().chain([event.id]));
                        rows.retain(|_, row| *row < events.len());
                    }
                    None => events.push(event),
                },
            }
        }
    }

    /// Rewords and filters the alarm events in `events`, which are ordered newest first.
    ///
    /// An alarm-cleared event has only an id, so it takes the text of the matching raised event if
    /// that is present.
    ///
    /// Alarms that duplicate a site's state change (lost, unreachable, reachable again) are
    /// dropped.
    ///
    /// Node and connector alarms also clear when their whole site is lost. That is not a recovery,
    /// so those events are dropped.
    pub(crate) fn reword_alarms(events: &mut Vec<Self>) {
        let mut sites: BTreeMap<String, &str> = BTreeMap::new();
        let mut started: BTreeMap<String, String> = BTreeMap::new();
        // Process in chronological order.
        events.reverse();
        events.retain_mut(|event| {
            if event.name.starts_with("site-lost:") {
                return false;
            }
            let unreachable_site = event.name.strip_prefix("site-silent:");
            let state = unreachable_site.and_then(|site| sites.get(site).copied());
            let ends = match event.kind {
                EventCategory::Site(state) => {
                    sites.insert(event.name.clone(), state);
                    return true;
                }
                EventCategory::AlarmResolved => true,
                _ => false,
            };
            match (unreachable_site, state) {
                (Some(_), Some("suspect" | "lost" | "active")) => return false,
                (Some(site), _) if ends => {
                    event.description = tr!("event-site-reachable", site);
                    return true;
                }
                _ => {}
            }
            if !ends {
                started.insert(event.name.clone(), event.description.clone());
                return true;
            }
            let Some(alarm) = started.get(&event.name) else { return true };
            event.description = tr!("event-alarm-cleared", alarm);
            let mut out = sites.iter().filter(|(_, state)| matches!(**state, "suspect" | "lost"));
            let is_of_site =
                ["node-silent:", "connector-gone:"].iter().any(|kind| event.name.starts_with(kind));
            !(is_of_site && out.any(|(site, _)| contains_word(alarm, site)))
        });
        events.reverse();
    }
}

/// Returns the page with the audit entries of a request or action.
fn audit_page(id: &str) -> View {
    View::Page(vec![["audit", "list", "--request", id].map(str::to_owned).to_vec()])
}

/// Returns whether `text` contains `id` as a whole word.
fn contains_word(text: &str, id: &str) -> bool {
    text.split(|c: char| !c.is_alphanumeric() && c != '-').any(|word| word == id)
}

fn describe_event(index: u64, event: Event) -> Option<EventDescription> {
    let describe = |description: String, tone: Tone, object: Option<View>, name: &str| {
        Some(EventDescription {
            actor: String::new(),
            description,
            tone,
            object,
            name: name.to_owned(),
            action: None,
        })
    };
    let of_node = |node: u64, description: String, tone| {
        let id = node.to_string();
        describe(description, tone, Some(View::for_object("node", &id)), &id)
    };
    let of_drill = |drill: u64, description: String| {
        let id = drill.to_string();
        describe(description, Tone::Warning, Some(View::for_object("drill", &id)), &id)
    };
    match event {
        Event::Contact(event) => describe_contact_event(event),
        Event::Site(changed) => {
            let state = labels::site_state(changed.state.as_ref());
            let tone = match state {
                "active" => Tone::Good,
                "lost" => Tone::Critical,
                _ => Tone::Warning,
            };
            let site = &changed.site;
            let description = match state {
                "suspect" => tr!("event-site-suspect", site),
                "returning" => tr!("event-site-returning", site),
                "active" => tr!("event-site-in-service", site),
                _ => tr!("site-is-in-state", site, state = localise_static(state)),
            };
            describe(description, tone, Some(View::for_object("site", site)), site)
        }
        Event::DrainDeadline(deadline) => {
            let site = &deadline.site;
            let live = deadline.live;
            let description = tr!("event-drain-deadline", live, site);
            describe(description, Tone::Warning, Some(View::for_object("site", site)), site)
        }
        Event::AlarmRaised(alarm) => {
            let tone = if alarm.critical { Tone::Critical } else { Tone::Warning };
            // The most frequent alarms need forms that fit a narrow pane.
            let description = if let Some(queue) = alarm.alarm.strip_prefix(BEHIND_ALARM_PREFIX) {
                tr!("incident-title-breach", queues = queue)
            } else if let Some(queue) = alarm.alarm.strip_prefix(UNSERVED_PREFIX) {
                tr!("event-queue-unserved", queue)
            } else if let Some(node) = alarm.alarm.strip_prefix("profile-too-fast:") {
                tr!("event-node-high-latency", node)
            } else {
                localise_received(&alarm.text).into_owned()
            };
            describe(description, tone, View::for_alarm(&alarm.alarm), &alarm.alarm)
        }
        Event::AlarmCleared(id) => {
            describe(tr!("event-alarm-cleared", alarm = id), Tone::Good, View::for_alarm(&id), &id)
        }
        Event::TermStarted(term) => {
            let (node, gap) = (term.leader, duration(term.gap_ms));
            match term.gap_ms {
                0 => of_node(node, tr!("event-leader-elected", node), Tone::Plain),
                QUORUM_LOSS_MS_MIN.. => {
                    of_node(node, tr!("event-quorum-restored", gap), Tone::Warning)
                }
                _ => {
                    let description = tr!("event-leader-elected-after-gap", node, gap);
                    of_node(node, description, Tone::Warning)
                }
            }
        }
        Event::NodeAdded(added) => {
            let node = added.node;
            of_node(node, tr!("event-node-joined", node), Tone::Plain)
        }
        Event::NodeRemoved(node) => of_node(node, tr!("event-node-removed", node), Tone::Plain),
        Event::NodeLost(node) => of_node(node, tr!("event-node-lost", node), Tone::Critical),
        Event::DrillStarted(started) => {
            let (drill, site) = (started.drill, &started.site);
            of_drill(drill, tr!("event-drill-started", drill, site))
        }
        Event::DrillAborted(drill) => of_drill(drill, tr!("event-drill-aborted", drill)),
        Event::DrillEnded(drill) => of_drill(drill, tr!("event-drill-ended", drill)),
        Event::VersionRaised(version) => {
            describe(tr!("event-feature-level", version), Tone::Plain, None, "")
        }
        Event::Audit(record) => {
            let entry = api::AuditEntry { index, record: Some(record), ..Default::default() };
            let action = AuditRow::of(entry).ok().filter(|row| !row.is_incident_record())?;
            // An acknowledgement's reason is the handover note.
            let note = action.reason.clone().filter(|_| action.command == "alarm acknowledge");
            let summary = Action {
                id: action.action_id().unwrap_or_default().to_owned(),
                command: action.command,
                subject: action.subject.clone(),
                narrative: action.narrative.clone(),
                note,
            };
            let what = format!("{} {}", action.command, action.subject);
            let (actor, description, group) = match action.refused {
                Some(refused) => {
                    let code = refused.code;
                    (action.principal, tr!("event-action-rejected", what, code), None)
                }
                // A command without a request id is an action of its own.
                None if summary.id.is_empty() => {
                    (String::new(), summary.sentence(&action.principal, 1), None)
                }
                None => (action.principal, what, Some(summary)),
            };
            let name = action.request.unwrap_or_default();
            let object = (!name.is_empty()).then(|| audit_page(&name));
            Some(EventDescription {
                actor,
                description,
                tone: Tone::Plain,
                object,
                name,
                action: group,
            })
        }
        // Configuration changes appear as audit entries; the remaining events are for integrations.
        _ => None,
    }
}

fn describe_contact_event(event: stored::ContactEvent) -> Option<EventDescription> {
    let stored::ContactEvent { contact, event } = event;
    let (actor, description) = match event? {
        OfContact::Enqueued(new) => {
            (String::new(), tr!("event-contact-queued", contact, queue = new.queue))
        }
        OfContact::Queued(queue) => (String::new(), tr!("event-contact-requeued", contact, queue)),
        OfContact::Offered(offer) => {
            let description = tr!("event-contact-offered", contact, queue = offer.queue);
            (offer.agent, description)
        }
        OfContact::OfferEnded(offer) => {
            let (_, how) = labels::offer_end(offer.end());
            (offer.agent, tr!("event-offer-ended", contact, how))
        }
        OfContact::Connected(connected) => {
            let wait = duration(connected.waited_ms);
            (connected.agent, tr!("event-contact-answered", contact, wait))
        }
        OfContact::WrapUpStarted(agent) => (agent, tr!("event-conversation-ended", contact)),
        OfContact::Transferred(passed) => {
            let (from, to) = (passed.from, passed.to);
            (passed.agent, tr!("event-contact-transferred", contact, from, to))
        }
        OfContact::Overflowed(passed) => {
            let (from, to) = (passed.from, passed.to);
            (String::new(), tr!("event-contact-moved", contact, from, to))
        }
        OfContact::BecameCallback(_) => (String::new(), tr!("event-contact-callback", contact)),
        OfContact::StrandedUntilMs(_) => (String::new(), tr!("event-contact-stranded", contact)),
        OfContact::OrphanedUntilMs(_) => (String::new(), tr!("event-contact-orphaned", contact)),
        OfContact::Closed(record) => {
            let (_, how) = labels::outcome(record.outcome());
            let description = tr!("event-contact-closed", contact, how);
            (record.agent.clone().unwrap_or_default(), description)
        }
        _ => return None,
    };
    // Use `--` because a contact id can look like an option.
    let line = ["contact", "show", "--", &contact].map(str::to_owned).to_vec();
    let object = Some(View::Page(vec![line]));
    Some(EventDescription {
        actor,
        description,
        tone: Tone::Plain,
        object,
        name: contact,
        action: None,
    })
}
