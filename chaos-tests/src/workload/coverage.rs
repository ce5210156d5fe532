//! Coverage counters. A test that never produces a kind of event proves nothing about it.

use std::collections::BTreeMap;
use std::fmt;

use acd::event::{ContactEvent, Event};

use crate::history::{AgreedLog, CommandResult};

/// Counts of each kind of command, rejection and event.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// Counts by command kind.
    pub commands: BTreeMap<String, u64>,
    /// Counts by rejection code.
    pub rejections: BTreeMap<String, u64>,
    /// Counts by event kind.
    pub events: BTreeMap<String, u64>,
}

impl Coverage {
    /// Counts the commands, rejections and events in `log`.
    pub fn add(&mut self, log: &AgreedLog) {
        for entry in log.entries.values() {
            for submission in &entry.submissions {
                count(&mut self.commands, kind_name(&submission.command, 2));
            }
            for answer in &entry.results {
                self.add_result(answer);
            }
            for event in &entry.events {
                let name = match event {
                    Event::Contact { what: ContactEvent::OfferEnded { end, .. }, .. } => {
                        format!("OfferEnded({end:?})")
                    }
                    Event::Contact { what: ContactEvent::Closed(record), .. } => {
                        format!("Closed({:?})", record.outcome)
                    }
                    Event::Contact { what, .. } => kind_name(what, 1),
                    Event::Agent { what, .. } => format!("Agent{}", kind_name(what, 1)),
                    other => kind_name(other, 1),
                };
                count(&mut self.events, name);
            }
        }
    }

    fn add_result(&mut self, answer: &CommandResult) {
        if let Err(rejection) = answer {
            count(&mut self.rejections, rejection.code().to_owned());
        }
    }
}

fn count(counts: &mut BTreeMap<String, u64>, name: String) {
    *counts.entry(name).or_default() += 1;
}

/// Returns the first `depth` identifiers in a value's `Debug` output, such as a command's group and
/// kind.
fn kind_name(value: &dyn fmt::Debug, depth: usize) -> String {
    let text = format!("{value:?}");
    let words = text.split(['(', ' ', '{']).filter(|word| !word.is_empty());
    words.take(depth).collect::<Vec<_>>().join("::").trim_end_matches(')').to_owned()
}

impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let groups = [
            ("commands", &self.commands),
            ("refusals", &self.rejections),
            ("events", &self.events),
        ];
        for (name, counts) in groups {
            let all: Vec<String> = counts.iter().map(|(what, n)| format!("{what} {n}")).collect();
            writeln!(f, "{name}: {}", all.join(", "))?;
        }
        Ok(())
    }
}
