//! The event history of a contact.

use i18n::tr;
use proto::stored::v1 as stored;
use serde::Serialize;
use stored::moment::{Offered, Shortened, What};
use stored::{OverflowCause, Plain};

use crate::output::duration;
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
    /// Converts a stored history event. Returns `None` if the event is from a later release.
    pub(crate) fn of(stored: &stored::Moment) -> Option<Self> {
        let mut entry = client::record::Moment::of(stored)?;
        entry.what = labels::or_unknown(entry.what);
        entry.cause = entry.cause.map(labels::or_unknown);
        Some(Self { told: entry, text: text(stored.what.as_ref()?) })
    }

    /// Returns the time since arrival and the description, both human-readable.
    pub(crate) fn line(&self) -> (String, &str) {
        (duration(self.told.after_ms), &self.text)
    }
}

/// Returns the accepted offer that first connected the contact, if the history includes it.
pub(super) fn first_answer(history: &[stored::Moment]) -> Option<&Offered> {
    let mut offer = None;
    for moment in history {
        match &moment.what {
            Some(What::Offered(offered)) => offer = Some(offered),
            Some(What::Plain(plain)) if *plain == i32::from(Plain::Connected) => return offer,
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
        Plain::CalledDespiteIsland => tr!("contact-event-called-despite-island"),
        Plain::Unspecified => tr!("contact-event-unknown"),
    }
}
