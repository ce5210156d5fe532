//! Tracks which commands, events, outcomes and rejections have occurred.

use std::collections::BTreeMap;
use std::fmt::{self, Debug, Write};

use acd::command::{Command, ConfigCommand, Submission};
use acd::event::{ContactEvent, Event};
use acd::reply::Reply;

use crate::model::Outcome;

/// Counts how often each command, event, outcome and rejection occurred in the random sequences, by
/// kind and name.
#[derive(Clone, Default)]
pub struct Coverage {
    pub seen: BTreeMap<(&'static str, String), u64>,
}

/// A `fmt::Write` sink that keeps the first word and then fails. It extracts a variant's name
/// without the cost of formatting a whole command or event.
#[derive(Default)]
struct FirstWord(String);

impl Write for FirstWord {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        let end = text.find(|c: char| !c.is_alphanumeric());
        self.0.push_str(&text[..end.unwrap_or(text.len())]);
        if end.is_none() { Ok(()) } else { Err(fmt::Error) }
    }
}

/// Returns the name of an enum variant.
fn variant_name(value: &impl Debug) -> String {
    let mut name = FirstWord::default();
    // An error only means that the name is complete.
    let _ = write!(name, "{value:?}");
    name.0
}

impl Coverage {
    fn record_name(&mut self, kind: &'static str, name: String) {
        *self.seen.entry((kind, name)).or_default() += 1;
    }

    pub fn add(&mut self, other: Self) {
        for (key, count) in other.seen {
            *self.seen.entry(key).or_default() += count;
        }
    }

    pub fn record_entry(
        &mut self,
        submissions: &[Submission],
        outcomes: &[Outcome],
        events: &[Event],
    ) {
        for (submission, outcome) in submissions.iter().zip(outcomes) {
            let command = match &submission.command {
                Command::Cluster(c) => variant_name(c),
                Command::Contact(c) => variant_name(c),
                Command::Work(c) => variant_name(c),
                Command::Agent(c) => variant_name(c),
                Command::Site(c) => variant_name(c),
                Command::Config(ConfigCommand::Put(put)) => {
                    format!("Whole{}", variant_name(&put.object))
                }
                Command::Config(c) => variant_name(c),
                Command::Identity(c) => variant_name(c),
                Command::Drill(c) => format!("Drill{}", variant_name(c)),
                Command::Duty(c) => variant_name(c),
                other => variant_name(other),
            };
            match outcome {
                Ok(reply) => {
                    self.record_name("carried out", command);
                    self.record_name("reply", variant_name(reply));
                    if let Reply::Verdicts(verdicts) = reply {
                        verdicts.iter().for_each(|v| self.record_name("verdict", variant_name(v)));
                    }
                }
                Err(rejection) => {
                    self.record_name("refused", command);
                    self.record_name("rejection", rejection.code().to_owned());
                }
            }
        }
        for event in events {
            match event {
                Event::Contact { what, .. } => {
                    self.record_name("contact", variant_name(what));
                    match what {
                        ContactEvent::OfferEnded { end, .. } => {
                            self.record_name("offer end", variant_name(end))
                        }
                        ContactEvent::Overflowed { cause, .. } => {
                            self.record_name("overflow", variant_name(cause));
                        }
                        ContactEvent::BecameCallback { cause } => {
                            self.record_name(
                                "callback",
                                cause.map_or("Asked".into(), |c| variant_name(&c)),
                            );
                        }
                        ContactEvent::Closed(record) => {
                            self.record_name("ending", variant_name(&record.outcome))
                        }
                        ContactEvent::Offered { reason, .. } => {
                            self.record_name("strategy", variant_name(&reason.strategy));
                            self.record_name("site choice", variant_name(&reason.site));
                            self.record_name("step", reason.step.to_string());
                            self.record_name("preferred", reason.preferred.to_string());
                        }
                        _ => {}
                    }
                }
                Event::Agent { what, .. } => self.record_name("agent", variant_name(what)),
                Event::Site { state, .. } => self.record_name("site", variant_name(state)),
                Event::Alarm(alarm) => self.record_name("alarm", variant_name(alarm)),
                other => self.record_name("event", variant_name(other)),
            }
        }
    }

    /// Returns the commands, events, outcomes and rejections in `expected` that never occurred in
    /// the test.
    pub fn missing(&self, expected: &[(&'static str, &str)]) -> Vec<String> {
        let mut missing = Vec::new();
        for (kind, names) in expected {
            for name in names.split_whitespace() {
                if !self.seen.contains_key(&(*kind, name.to_owned())) {
                    missing.push(format!("{kind}: {name}"));
                }
            }
        }
        missing
    }
}
