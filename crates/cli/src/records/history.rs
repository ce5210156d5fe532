//! The event history of a contact.

use std::mem::take;

use client::quality::CallQuality;
use i18n::tr;
use proto::stored::v1 as stored;
use serde::Serialize;
use stored::moment::{Offered, Shortened, What};
use stored::{OfferEnd, OverflowCause, Plain};

use crate::output::{duration, percent};
use crate::text::labels;

/// An event in a contact's history.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub(crate) struct HistoryRow {
    #[serde(flatten)]
    told: client::record::Moment,
    #[serde(skip)]
    text: String,
}

impl HistoryRow {
    /// Converts a stored history, omitting the events of later releases.
    pub(crate) fn all(history: &[stored::Moment]) -> Vec<Self> {
        let mut context = CallContext::default();
        history.iter().filter_map(|stored| Self::of(stored, &mut context)).collect()
    }

    fn of<'a>(stored: &'a stored::Moment, context: &mut CallContext<'a>) -> Option<Self> {
        let mut entry = client::record::Moment::of(stored)?;
        entry.what = labels::or_unknown(entry.what);
        entry.cause = entry.cause.map(labels::or_unknown);
        Some(Self { told: entry, text: context.describe(stored.what.as_ref()?) })
    }

    /// Returns the time since arrival and the description, both human-readable.
    pub(crate) fn line(&self) -> (String, &str) {
        (duration(self.told.after_ms), &self.text)
    }
}

/// The state of a call at a point in its history, which decides how an interruption and a rescue
/// callback are described.
#[derive(Default)]
struct CallContext<'a> {
    /// The agent of the latest offer.
    agent: Option<&'a str>,
    /// Whether that agent has answered.
    is_answered: bool,
    /// Whether the contact is a rescue callback that has not reached its customer.
    is_rescue: bool,
    /// Whether the connector that dials the rescue callback is disconnected.
    is_rescue_stranded: bool,
}

impl<'a> CallContext<'a> {
    /// Describes the history's next event, and advances the state past it.
    fn describe(&mut self, event: &'a What) -> String {
        let is = |plain: Plain| *event == What::Plain(plain.into());
        match (event, self.agent) {
            (What::Offered(Offered { agent, site }), _) => {
                (self.agent, self.is_answered) = (Some(agent.as_str()), false);
                if self.is_rescue {
                    return tr!("contact-event-rescue-offered", agent, site);
                }
            }
            (What::OfferEnded(end), Some(agent))
                if self.is_answered && *end == i32::from(OfferEnd::IngressLost) =>
            {
                return tr!("contact-event-interrupted", agent);
            }
            (What::BecameCallback(cause), _) if *cause == i32::from(OverflowCause::SiteLost) => {
                self.is_rescue = true;
                return tr!("contact-event-rescue-queued").into();
            }
            (What::LeftOut(_) | What::Shortened(_), _) => *self = Self::default(),
            _ if is(Plain::Connected) => {
                self.is_answered = true;
                if take(&mut self.is_rescue) {
                    return tr!("contact-event-rescue-answered").into();
                }
            }
            _ if is(Plain::Stranded) => self.is_rescue_stranded = self.is_rescue,
            _ if is(Plain::Resumed) && self.is_rescue_stranded => self.is_rescue_stranded = false,
            // The site returned with the original call.
            _ if is(Plain::Resumed) || is(Plain::Adopted) => {
                self.is_answered |= is(Plain::Adopted);
                if take(&mut self.is_rescue) {
                    return tr!("contact-event-rescue-cancelled").into();
                }
            }
            _ => {}
        }
        text(event)
    }
}

/// Returns whether the contact became a rescue callback.
pub(crate) fn was_rescued(history: &[stored::Moment]) -> bool {
    let rescue = Some(What::BecameCallback(OverflowCause::SiteLost.into()));
    history.iter().any(|moment| moment.what == rescue)
}

/// Returns the accepted offer that first connected the contact, and the milliseconds from arrival to
/// that connection, if the history includes them.
pub(super) fn first_answer(history: &[stored::Moment]) -> Option<(Offered, u64)> {
    let mut offer = None;
    for moment in history {
        match &moment.what {
            Some(What::Offered(offered)) => offer = Some(offered),
            Some(What::Plain(plain)) if *plain == i32::from(Plain::Connected) => {
                return offer.cloned().zip(Some(moment.after_ms));
            }
            Some(What::LeftOut(_) | What::Shortened(_)) => return None,
            _ => {}
        }
    }
    None
}

/// Returns the agents who, according to the history, transferred the contact and were still in
/// wrap-up when it closed.
pub(super) fn agents_in_wrap_up(history: &[HistoryRow]) -> Vec<&str> {
    let mut left: Vec<&str> = Vec::new();
    let (mut last, mut is_passed_on) = (None, false);
    for HistoryRow { told: entry, .. } in history {
        let agent = entry.agent.as_deref();
        match &*entry.what {
            "offered" => last = agent,
            "wrap-up" if is_passed_on => left.extend(last),
            "wrapped-up" => {
                if let Some(done) = left.iter().position(|other| Some(*other) == agent) {
                    left.remove(done);
                }
            }
            // During the omitted events, agents may have finished wrap-up and others may have
            // handled the contact.
            "left-out" => {
                left.clear();
                last = None;
            }
            _ => {}
        }
        is_passed_on = matches!(&*entry.what, "transferred" | "offer-ended");
    }
    left
}

/// Describes an event in a contact's history.
fn text(event: &What) -> String {
    match event {
        What::Enqueued(queue) => tr!("contact-event-queued", queue),
        What::Overflowed(moved) => {
            tr!("contact-event-overflowed", queue = moved.to, why = cause_text(moved.cause()))
        }
        What::Transferred(to) => tr!("contact-event-transferred", queue = to),
        What::Offered(Offered { agent, site }) => tr!("contact-event-offered", agent, site),
        What::OfferEnded(end) => {
            let (_, why) = labels::offer_end((*end).try_into().unwrap_or_default());
            tr!("contact-event-offer-failed", why)
        }
        What::Consulted(consult) => tr!("contact-event-consultation", consult),
        What::Conferred(consult) => {
            tr!("contact-event-conference", consult)
        }
        What::RedialOf(contact) => tr!("contact-event-redial-of", contact),
        What::Redialled(contact) => tr!("contact-event-redialled", contact),
        What::CallQuality(quality) => {
            let loss = percent(CallQuality::from(*quality).packet_loss());
            tr!("contact-event-call-quality", loss, jitter = quality.jitter_ms)
        }
        What::WrappedUp(agent) => tr!("contact-event-wrapped-up", agent),
        What::BecameCallback(why) => {
            let why = match *why {
                0 => tr!("contact-callback-requested"),
                why => cause_text(why.try_into().unwrap_or_default()),
            };
            tr!("contact-event-callback", why)
        }
        What::LeftOut(count) | What::Shortened(Shortened { count, .. }) => {
            tr!("contact-event-more", count = *count)
        }
        What::Plain(word) => plain_text((*word).try_into().unwrap_or_default()).to_owned(),
    }
}

fn cause_text(cause: OverflowCause) -> &'static str {
    match cause {
        OverflowCause::Closed => tr!("overflow-cause-closed"),
        OverflowCause::Full => tr!("overflow-cause-full"),
        OverflowCause::WaitedTooLong => tr!("overflow-cause-waited-too-long"),
        OverflowCause::Moved => tr!("overflow-cause-moved"),
        OverflowCause::Deleted => tr!("overflow-cause-deleted"),
        OverflowCause::Drained => tr!("overflow-cause-drained"),
        OverflowCause::SiteLost => tr!("overflow-cause-site-lost"),
        OverflowCause::Unspecified => tr!("overflow-cause-unknown"),
    }
}

fn plain_text(plain: Plain) -> &'static str {
    match plain {
        Plain::Connected => tr!("word-answered"),
        Plain::Held => tr!("contact-event-held"),
        Plain::Retrieved => tr!("contact-event-retrieved"),
        Plain::HungUp => tr!("contact-event-customer-ended"),
        Plain::Ended => tr!("contact-event-agent-ended"),
        Plain::PassedOut => tr!("contact-event-transferred-external"),
        Plain::Scheduled => tr!("contact-event-callback-postponed"),
        Plain::Stranded => tr!("contact-event-stranded"),
        Plain::Resumed => tr!("contact-event-resumed"),
        Plain::Orphaned => tr!("contact-event-orphaned"),
        Plain::Adopted => tr!("contact-event-reconnected"),
        Plain::WrapUp => tr!("contact-event-wrap-up"),
        Plain::Due => tr!("contact-event-callback-due"),
        Plain::PriorityRaised => tr!("contact-event-priority-raised"),
        Plain::PriorityLowered => tr!("contact-event-priority-lowered"),
        Plain::AttributesChanged => tr!("contact-event-attributes-changed"),
        Plain::Annotated => tr!("contact-event-annotated"),
        Plain::CalledDespiteIsland => tr!("contact-event-called-despite-island"),
        Plain::TurnedAway => tr!("contact-event-turned-away"),
        Plain::RefusedToCarrier => tr!("contact-event-refused-to-carrier"),
        Plain::InIvr => tr!("contact-event-in-ivr"),
        Plain::IslandConversation => tr!("contact-event-island-conversation"),
        Plain::AgentInitiated => tr!("contact-event-agent-initiated"),
        Plain::Unspecified => tr!("contact-event-unknown"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rescued_conversation_is_described_as_such() {
        let plain = |event: Plain| What::Plain(event.into());
        let offered =
            |agent: &str| What::Offered(Offered { agent: agent.into(), site: "lviv".into() });
        let ingress_lost = || What::OfferEnded(OfferEnd::IngressLost.into());
        let events = [
            (offered("ivan"), "offered to ivan at lviv"),
            (ingress_lost(), "offer failed: ingress disconnected"),
            (offered("anna"), "offered to anna at lviv"),
            (plain(Plain::Connected), "answered"),
            (ingress_lost(), "the conversation with anna was interrupted"),
            (
                What::BecameCallback(OverflowCause::SiteLost.into()),
                "queued as a rescue callback, because the caller's site was lost",
            ),
            (offered("lesia"), "rescue callback offered to lesia at lviv"),
            (plain(Plain::Connected), "the customer answered the rescue callback"),
            (offered("petro"), "offered to petro at lviv"),
        ];
        let moment = |what: &What| stored::Moment { after_ms: 0, what: Some(what.clone()) };
        let history: Vec<_> = events.iter().map(|(what, _)| moment(what)).collect();
        let rows = HistoryRow::all(&history);
        let texts: Vec<_> = rows.iter().map(|row| row.line().1).collect();
        assert_eq!(texts, events.map(|(_, text)| text));
    }
}
