//! The event history of a contact.

use language::tr;
use proto::stored::v1 as stored;
use serde::Serialize;
use stored::moment::{Offered, Shortened, What};
use stored::{OverflowCause, Plain};

use crate::labels;
use crate::output::duration;

/// An event in a contact's history.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub(in crate::cli) struct Moment {
    #[serde(flatten)]
    told: client::record::Moment,
    #[serde(skip)]
    text: String,
}

impl Moment {
    /// Returns `None` if the event is from a later release.
    pub(super) fn of(stored: &stored::Moment) -> Option<Self> {
        let mut told = client::record::Moment::of(stored)?;
        told.what = labels::known(told.what);
        told.cause = told.cause.map(labels::known);
        Some(Self { told, text: text(stored.what.as_ref()?) })
    }

    /// Returns the time since arrival and the description, both human-readable.
    pub(super) fn line(&self) -> (String, &str) {
        (duration(self.told.after_ms), &self.text)
    }
}

/// Returns the agents who, according to the history, transferred the contact and were still in
/// wrap-up when it closed.
pub(super) fn agents_in_wrap_up(way: &[Moment]) -> Vec<&str> {
    let mut left: Vec<&str> = Vec::new();
    let (mut last, mut is_passed_on) = (None, false);
    for Moment { told: moment, .. } in way {
        let agent = moment.agent.as_deref();
        match &*moment.what {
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
        is_passed_on = moment.what == "transferred";
    }
    left
}

/// Describes an event.
fn text(what: &What) -> String {
    match what {
        What::Enqueued(queue) => tr!("waits in {queue}", queue),
        What::Overflowed(moved) => {
            tr!("goes to {queue}: {why}", queue = moved.to, why = cause(moved.cause()))
        }
        What::Transferred(to) => tr!("passed on to {queue}", queue = to),
        What::Offered(Offered { agent, site }) => tr!("offered to {agent} at {site}", agent, site),
        What::OfferEnded(end) => {
            let (_, why) = labels::offer_end((*end).try_into().unwrap_or_default());
            tr!("comes to nothing: {why}", why)
        }
        What::Consulted(consult) => tr!("a colleague is asked: {consult}", consult),
        What::Conferred(consult) => {
            tr!("the colleague talks with the customer, too: {consult}", consult)
        }
        What::WrappedUp(agent) => tr!("{agent} has wrapped up", agent),
        What::BecameCallback(why) => {
            let why = match *why {
                0 => tr!("the customer asked for it"),
                why => cause(why.try_into().unwrap_or_default()),
            };
            tr!("is to be called back: {why}", why)
        }
        What::LeftOut(count) | What::Shortened(Shortened { count, .. }) => {
            tr!("and {count} more moment" | "and {count} more moments", count = *count)
        }
        What::Plain(word) => plain((*word).try_into().unwrap_or_default()).to_owned(),
    }
}

fn cause(cause: OverflowCause) -> &'static str {
    match cause {
        OverflowCause::Closed => tr!("the queue was closed"),
        OverflowCause::Full => tr!("the queue was full"),
        OverflowCause::WaitedTooLong => tr!("it waited too long"),
        OverflowCause::Moved => tr!("a supervisor moved it"),
        OverflowCause::Deleted => tr!("the queue was deleted"),
        OverflowCause::Drained => tr!("its site is being drained"),
        OverflowCause::Unspecified => tr!("for a reason that this program does not know"),
    }
}

fn plain(plain: Plain) -> &'static str {
    match plain {
        Plain::Connected => tr!("answered"),
        Plain::Held => tr!("on hold"),
        Plain::Retrieved => tr!("off hold"),
        Plain::HungUp => tr!("the customer ended the conversation"),
        Plain::Ended => tr!("the agent ended the conversation"),
        Plain::PassedOut => tr!("passed on to a number outside"),
        Plain::Scheduled => tr!("the call back is put off"),
        Plain::Stranded => tr!("its front end is gone"),
        Plain::Resumed => tr!("its front end is back"),
        Plain::Orphaned => tr!("agent or front end are gone"),
        Plain::Adopted => tr!("they are back"),
        Plain::WrapUp => tr!("the agent wraps up"),
        Plain::Due => tr!("it is time to call back"),
        Plain::Unspecified => tr!("something that this program does not know"),
    }
}
