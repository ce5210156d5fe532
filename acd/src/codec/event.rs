//! Protobuf conversion of events, as streamed to watches and stored by nodes for a few days.
//!
//! The event format has no version of its own. Encoding copies each string once, and decoding
//! copies it again into the ids' shared strings.

use alloc::string::String;
use alloc::vec::Vec;

use prost::encoding::message;
use proto::stored::v1;

use super::fast_encode;
use super::record::{any_duration, any_time, any_time_or_none};
use super::stored::{Stored, malformed, missing_oneof, stored_words};
use crate::config::in_range;
use crate::event::{AgentEvent, Alarm, ContactEvent, Event, ObjectKind, OverflowCause};
use crate::features::object_kind;
use crate::ids::{
    AgentId, AlarmId, CalendarId, ChoiceId, ContactId, DrillId, NodeId, PrincipalId, QueueId,
    Revision, Seq, SiteId, SkillId, WebhookId,
};
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// Appends `events`, as [protobuf messages](event_to_stored), to the encoded message in `bytes` as
/// the repeated field number `field`.
pub fn encode_events(events: &[Event], field: u8, bytes: &mut Vec<u8>) {
    for event in events {
        if fast_encode::event(event, field, bytes).is_none() {
            message::encode(u32::from(field), &event_to_stored(event), bytes);
        }
    }
}

/// Converts an event to its protobuf message. If the event is an audit entry for a rejected
/// command, only the rejection's code and message are kept.
pub fn event_to_stored(event: &Event) -> v1::Event {
    use v1::event as wire;
    // No `..` here or below, so that a new field cannot be omitted.
    let event = match event {
        Event::Contact { contact, what } => wire::Event::Contact(v1::ContactEvent {
            contact: contact.to_stored(),
            event: what.to_stored(),
        }),
        Event::Agent { agent, what } => {
            wire::Event::Agent(v1::AgentEvent { agent: agent.to_stored(), event: what.to_stored() })
        }
        Event::Site { site, state } => wire::Event::Site(wire::SiteChanged {
            site: site.to_stored(),
            state: state.to_stored(),
        }),
        Event::DrainDeadline { site, withdrawn, live, waiting } => {
            wire::Event::DrainDeadline(wire::DrainDeadline {
                site: site.to_stored(),
                withdrawn: *withdrawn,
                live: *live,
                waiting: *waiting,
            })
        }
        Event::QueueClosed { queue, until } => wire::Event::QueueClosed(wire::QueueClosed {
            queue: queue.to_stored(),
            until_ms: until.0,
        }),
        Event::QueueReopened { queue } => wire::Event::QueueReopened(queue.to_stored()),
        Event::Config { kind, id, revision } => wire::Event::Config(wire::ConfigChanged {
            kind: kind.to_stored(),
            id: id.clone(),
            revision: revision.map(|r| r.0),
        }),
        Event::NodeAdded { node, site, role } => wire::Event::NodeAdded(wire::NodeAdded {
            node: node.0,
            site: site.to_stored(),
            role: role.to_stored(),
        }),
        Event::NodeRoleChanged { node, role } => {
            wire::Event::NodeRoleChanged(wire::NodeRoleChanged {
                node: node.0,
                role: role.to_stored(),
            })
        }
        Event::NodeLeaving { node } => wire::Event::NodeLeaving(node.0),
        Event::TokenEnded { token } => wire::Event::TokenEnded(token.0),
        Event::Identity { principal, revoked } => wire::Event::Identity(wire::IdentityChanged {
            principal: principal.to_stored(),
            revoked: *revoked,
        }),
        Event::DrillStarted { drill, site, duration, until } => {
            wire::Event::DrillStarted(wire::DrillStarted {
                drill: drill.0,
                site: site.to_stored(),
                duration_ms: duration.0,
                until_ms: until.0,
            })
        }
        Event::DrillAborted { drill } => wire::Event::DrillAborted(drill.0),
        Event::DrillEnded { drill } => wire::Event::DrillEnded(drill.0),
        Event::NodeRemoved { node } => wire::Event::NodeRemoved(node.0),
        Event::NodeLost { node } => wire::Event::NodeLost(node.0),
        Event::IngressStreams { ingress, nodes } => {
            wire::Event::IngressStreams(wire::IngressStreams {
                ingress: ingress.to_stored(),
                nodes: *nodes,
            })
        }
        Event::TermStarted { leader, gap } => {
            wire::Event::TermStarted(wire::TermStarted { leader: leader.0, gap_ms: gap.0 })
        }
        Event::TimeSet { from, to } => {
            wire::Event::TimeSet(wire::TimeSet { from_ms: from.0, to_ms: to.0 })
        }
        Event::Checkpoint { index, hash } => {
            wire::Event::Checkpoint(wire::CheckpointTaken { index: *index, hash: hash.to_stored() })
        }
        Event::Diverged { index, own, majority } => wire::Event::Diverged(wire::Diverged {
            index: *index,
            own: own.to_stored(),
            majority: majority.to_stored(),
        }),
        Event::VersionRaised { to } => wire::Event::VersionRaised(*to),
        Event::VersionUnknown { to } => wire::Event::VersionUnknown(*to),
        Event::Alarm(Alarm::CalendarEnds { calendar, at }) => {
            wire::Event::CalendarEnds(wire::CalendarEnds {
                calendar: calendar.clone(),
                at_ms: at.0,
            })
        }
        Event::Alarm(Alarm::DrainExpiredUnwell { site }) => {
            wire::Event::DrainExpiredUnwell(site.to_stored())
        }
        Event::Alarm(Alarm::Raised { alarm, text, critical }) => {
            wire::Event::AlarmRaised(wire::AlarmRaised {
                alarm: alarm.to_stored(),
                text: text.to_stored(),
                critical: *critical,
            })
        }
        Event::Alarm(Alarm::Cleared { alarm }) => wire::Event::AlarmCleared(alarm.to_stored()),
        Event::Audit(record) => wire::Event::Audit(record.to_stored()),
    };
    v1::Event { event: Some(event) }
}

/// Validates and converts the stored form of an event.
///
/// A rejection in an audit entry is returned as [`Rejection::FirstAnswer`] with its original code
/// and message.
///
/// # Errors
///
/// Returns [`Rejection::Malformed`] if a field is missing or has a value unknown to this binary,
/// and propagates the validation errors of ids, strings and numbers.
pub fn event_from_stored(stored: v1::Event) -> Result<Event, Rejection> {
    use v1::event as wire;
    Ok(match stored.event.ok_or_else(|| missing_oneof("Event.event"))? {
        wire::Event::Contact(v1::ContactEvent { contact, event }) => Event::Contact {
            contact: ContactId::new(&contact)?,
            what: Stored::from_stored(event, "ContactEvent.event")?,
        },
        wire::Event::Agent(v1::AgentEvent { agent, event }) => Event::Agent {
            agent: AgentId::new(&agent)?,
            what: Stored::from_stored(event, "AgentEvent.event")?,
        },
        wire::Event::Site(wire::SiteChanged { site, state }) => Event::Site {
            site: SiteId::new(&site)?,
            state: Stored::from_stored(state, "SiteChanged.state")?,
        },
        wire::Event::DrainDeadline(wire::DrainDeadline { site, withdrawn, live, waiting }) => {
            Event::DrainDeadline { site: SiteId::new(&site)?, withdrawn, live, waiting }
        }
        wire::Event::QueueClosed(wire::QueueClosed { queue, until_ms }) => {
            Event::QueueClosed { queue: QueueId::new(&queue)?, until: LogTime(until_ms) }
        }
        wire::Event::QueueReopened(queue) => Event::QueueReopened { queue: QueueId::new(&queue)? },
        wire::Event::Config(wire::ConfigChanged { kind, id, revision }) => {
            let kind = ObjectKind::from_stored(kind, "ConfigChanged.kind")?;
            let id = object_id(kind, id)?;
            Event::Config { kind, id, revision: revision.map(Revision) }
        }
        wire::Event::NodeAdded(wire::NodeAdded { node, site, role }) => Event::NodeAdded {
            node: NodeId(node),
            site: SiteId::new(&site)?,
            role: Stored::from_stored(role, "NodeAdded.role")?,
        },
        wire::Event::NodeRoleChanged(wire::NodeRoleChanged { node, role }) => {
            Event::NodeRoleChanged {
                node: NodeId(node),
                role: Stored::from_stored(role, "NodeRoleChanged.role")?,
            }
        }
        wire::Event::NodeLeaving(node) => Event::NodeLeaving { node: NodeId(node) },
        wire::Event::TokenEnded(token) => Event::TokenEnded { token: Seq(token) },
        wire::Event::Identity(wire::IdentityChanged { principal, revoked }) => {
            Event::Identity { principal: PrincipalId::new(&principal)?, revoked }
        }
        wire::Event::DrillStarted(wire::DrillStarted { drill, site, duration_ms, until_ms }) => {
            Event::DrillStarted {
                drill: DrillId(drill),
                site: SiteId::new(&site)?,
                duration: Millis(duration_ms),
                until: LogTime(until_ms),
            }
        }
        wire::Event::DrillAborted(drill) => Event::DrillAborted { drill: DrillId(drill) },
        wire::Event::DrillEnded(drill) => Event::DrillEnded { drill: DrillId(drill) },
        wire::Event::NodeRemoved(node) => Event::NodeRemoved { node: NodeId(node) },
        wire::Event::NodeLost(node) => Event::NodeLost { node: NodeId(node) },
        wire::Event::IngressStreams(wire::IngressStreams { ingress, nodes }) => {
            Event::IngressStreams { ingress: PrincipalId::new(&ingress)?, nodes }
        }
        wire::Event::TermStarted(wire::TermStarted { leader, gap_ms }) => {
            Event::TermStarted { leader: NodeId(leader), gap: Millis(gap_ms) }
        }
        wire::Event::TimeSet(wire::TimeSet { from_ms, to_ms }) => {
            Event::TimeSet { from: LogTime(from_ms), to: LogTime(to_ms) }
        }
        wire::Event::Checkpoint(wire::CheckpointTaken { index, hash }) => {
            Event::Checkpoint { index, hash: Stored::from_stored(hash, "CheckpointTaken.hash")? }
        }
        wire::Event::Diverged(wire::Diverged { index, own, majority }) => Event::Diverged {
            index,
            own: Stored::from_stored(own, "Diverged.own")?,
            majority: Stored::from_stored(majority, "Diverged.majority")?,
        },
        wire::Event::VersionRaised(to) => Event::VersionRaised { to },
        wire::Event::VersionUnknown(to) => Event::VersionUnknown { to },
        wire::Event::CalendarEnds(wire::CalendarEnds { calendar, at_ms }) => {
            CalendarId::new(&calendar)?;
            Event::Alarm(Alarm::CalendarEnds { calendar, at: LogTime(at_ms) })
        }
        wire::Event::DrainExpiredUnwell(site) => {
            Event::Alarm(Alarm::DrainExpiredUnwell { site: SiteId::new(&site)? })
        }
        wire::Event::AlarmRaised(wire::AlarmRaised { alarm, text, critical }) => {
            let (alarm, text) = (AlarmId::new(&alarm)?, Label::new(&text)?);
            Event::Alarm(Alarm::Raised { alarm, text, critical })
        }
        wire::Event::AlarmCleared(alarm) => {
            Event::Alarm(Alarm::Cleared { alarm: AlarmId::new(&alarm)? })
        }
        wire::Event::Audit(record) => Event::Audit(Stored::from_stored(record, "Event.audit")?),
    })
}

/// Returns `id` if it is a valid id for a configuration object of `kind`, such as a queue or an
/// agent.
fn object_id(kind: ObjectKind, id: String) -> Result<String, Rejection> {
    match kind {
        ObjectKind::Queue => QueueId::new(&id).map(drop),
        ObjectKind::Agent => AgentId::new(&id).map(drop),
        ObjectKind::Site => SiteId::new(&id).map(drop),
        ObjectKind::Skill => SkillId::new(&id).map(drop),
        ObjectKind::Calendar => CalendarId::new(&id).map(drop),
        ObjectKind::Principal => PrincipalId::new(&id).map(drop),
        ObjectKind::Break | ObjectKind::Disposition => ChoiceId::new(&id).map(drop),
        ObjectKind::Webhook => WebhookId::new(&id).map(drop),
        ObjectKind::Settings if id == "settings" => Ok(()),
        ObjectKind::Settings => Err(malformed("ConfigChanged.id is not that of settings".into())),
        _ => object_kind::check_event_id(kind, &id),
    }?;
    Ok(id)
}

/// Implements the conversion of an event enum to the `oneof` in the message of the same name, whose
/// nested types are in `module`:
///
/// - `nothing { Variant }`: no payload;
/// - `boxed { Variant }`: the payload is the stored form of the boxed value;
/// - `value { Variant { field } as Choice(name) }`: the payload is the stored form of one field;
/// - `message { Variant { fields; field as other_name } }`: the payload is a message of that name.
///
/// A field may be followed by `=> check`, as in
/// [`stored_messages`](super::stored::stored_messages).
macro_rules! stored_events {
    ($group:ident in $module:ident {
        nothing { $($nothing:ident),+ $(,)? }
        $(boxed { $($boxed:ident),+ })?
        value {
            $($single:ident { $inner:ident $(=> $inner_check:path)? } as $choice:ident($at:ident)),+
            $(,)?
        }
        message {
            $($variant:ident {
                $($same:ident $(=> $check:path)?),*
                $(; $($field:ident as $wire:ident $(=> $wire_check:path)?),+)?
            })+
        }
    }) => {
        impl Stored<Option<v1::$module::Event>> for $group {
            fn to_stored(&self) -> Option<v1::$module::Event> {
                use v1::$module as wire;
                Some(match self {
                    $(Self::$nothing => wire::Event::$nothing(wire::Nothing {}),)+
                    $($(Self::$boxed(inner) => wire::Event::$boxed(inner.to_stored()),)+)?
                    $(Self::$single { $inner } => {
                        wire::Event::$choice(Stored::to_stored($inner))
                    })+
                    $(Self::$variant { $($same,)* $($($field),+)? } => {
                        wire::Event::$variant(wire::$variant {
                            $($same: Stored::to_stored($same),)*
                            $($($wire: Stored::to_stored($field),)+)?
                        })
                    })+
                })
            }

            fn from_stored(
                stored: Option<v1::$module::Event>,
                at: &'static str,
            ) -> Result<Self, Rejection> {
                use super::stored::read_field;
                use v1::$module as wire;
                Ok(match stored.ok_or_else(|| missing_oneof(at))? {
                    $(wire::Event::$nothing(wire::Nothing {}) => Self::$nothing,)+
                    $($(wire::Event::$boxed(inner) => {
                        Self::$boxed(Stored::from_stored(inner, stringify!($boxed))?)
                    })+)?
                    $(wire::Event::$choice(inner) => Self::$single {
                        $inner: read_field!(
                            inner,
                            concat!(stringify!($group), ".", stringify!($at))
                            $(, $inner_check)?
                        ),
                    },)+
                    $(wire::Event::$variant(wire::$variant {
                        $($same,)* $($($wire),+)?
                    }) => Self::$variant {
                        $($same: read_field!(
                            $same,
                            concat!(stringify!($variant), ".", stringify!($same))
                            $(, $check)?
                        ),)*
                        $($($field: read_field!(
                            $wire,
                            concat!(stringify!($variant), ".", stringify!($wire))
                            $(, $wire_check)?
                        ),)+)?
                    },)+
                })
            }
        }

        #[cfg(test)]
        super::stored::variants! {
            $group { $($nothing,)+ $($($boxed,)+)? $($single,)+ $($variant),+ }
        }
    };
}

stored_events! {
    ContactEvent in contact_event {
        nothing {
            Spilled, Held, Retrieved, Resumed, Adopted, UnverifiedCaller, AttributesChanged,
            Annotated
        }
        boxed { Closed, ControlsRequested, Reviewed }
        value {
            Queued { queue } as Queued(queued),
            Scheduled { until => any_time } as ScheduledUntilMs(scheduled_until_ms),
            StepReached { step } as StepReached(step_reached),
            PreferredGivenUp { agent } as PreferredGivenUp(preferred_given_up),
            WrapUpStarted { agent } as WrapUpStarted(wrap_up_started),
            Stranded { deadline } as StrandedUntilMs(stranded_until_ms),
            Orphaned { deadline } as OrphanedUntilMs(orphaned_until_ms),
            ConsultStarted { consult } as ConsultStarted(on_consult_started),
            ResolvedSet { resolved } as ResolvedSet(resolved_set),
            SubjectSet { disposition } as SubjectSet(subject_set),
            RecordingSet { reference } as RecordingSet(recording_set),
            CsatReceived { score => score_in_range } as CsatReceived(csat_received),
            NpsReceived { score => nps_in_range } as NpsReceived(nps_received),
            ConferenceStarted { consult } as ConferenceStarted(conference_started),
            Muted { muted } as Muted(muted),
            RecordingAsked { on } as RecordingAsked(recording_request),
            NotesSet { notes } as NotesSet(notes_set),
        }
        message {
            Enqueued { queue, channel, priority, site, ingress; effective as effective_ms }
            PlaceChanged { step; from as from_ms, to as to_ms }
            Offered { token, agent, site, queue, auto_answer, reason; deadline as deadline_ms }
            OfferEnded { token, agent, end }
            Accepted { token, agent }
            Connected { token, agent; waited as waited_ms => any_duration }
            Transferred { agent, from, to }
            Overflowed { from, to, cause }
            BecameCallback { cause }
            DispositionSet { disposition, resolved }
            Ring { token, agent, phone, answers, parallel }
            RingAgain { token, agent, phone, answers }
            Overheard { principal, phone, how }
            PassedOut { agent, number }
            RecordingPlayed { ingress, principal, phone, recording }
            ListenerCalled { phone, outcome }
            DtmfRequested { digits, id }
            PriorityChanged { from, to; effective as effective_ms }
        }
    }
}

fn score_in_range(score: u32) -> Result<u8, Rejection> {
    in_range("ContactEvent.csat_received", score, 0, 100)
}

fn nps_in_range(score: u32) -> Result<u8, Rejection> {
    in_range("ContactEvent.nps_received", score, 0, 10)
}

stored_events! {
    AgentEvent in agent_event {
        nothing { LoggedOut, Unreachable, Offline, Ready, MoveEnded }
        boxed { StateEnded }
        value {
            NotReady { reason } as NotReady(not_ready),
            NotReadyWhenFree { reason } as NotReadyWhenFree(not_ready_when_free),
            MediumClosed { medium } as MediumClosed(medium_closed),
            MediumOpened { medium } as MediumOpened(medium_opened),
            WrapUpEnded { contact } as WrapUpEnded(wrap_up_ended),
        }
        message {
            LoggedIn { epoch, node, site, host, instead_of }
            Moved { ; until as until_ms => any_time_or_none }
        }
    }
}

stored_words! {
    OverflowCause { Closed, Full, WaitedTooLong, Moved, Deleted, Drained, SiteLost }
}
