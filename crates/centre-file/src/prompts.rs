//! References from a centre file to prompts, which are uploaded separately.

use std::collections::BTreeSet;

use acd::PromptId;
use acd::config::{PeriodicAnnouncement, QueuePrompts};
use acd::rejection::Rejection;
use serde::{Deserialize, Serialize};

use crate::{CentreFile, CentreFileError, Duration, FlowEntry, QueueEntry, Text};

/// A periodic announcement, such as `periodic_announcement = { prompt = "stay", interval = "1m" }`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PeriodicAnnouncementEntry {
    pub prompt: Text<PromptId>,
    /// The wait before the first announcement, and between two announcements.
    pub interval: Duration,
}

impl From<PeriodicAnnouncement> for PeriodicAnnouncementEntry {
    fn from(PeriodicAnnouncement { prompt, interval }: PeriodicAnnouncement) -> Self {
        Self { prompt: Text(prompt), interval: Duration(interval) }
    }
}

impl QueueEntry {
    /// Returns the queue's prompts, or `None` if it has none.
    pub(crate) fn prompts(&self) -> Result<Option<Box<QueuePrompts>>, Rejection> {
        let periodic = self.periodic_announcement.clone().map(|entry| {
            let interval = PeriodicAnnouncement::check_interval(entry.interval.0);
            interval.map(|interval| PeriodicAnnouncement { prompt: entry.prompt.0, interval })
        });
        let prompts = QueuePrompts {
            greeting: self.greeting.clone().map(|Text(prompt)| prompt),
            periodic_announcement: periodic.transpose()?,
            music: self.music.clone().map(|Text(prompt)| prompt),
        };
        Ok((prompts != QueuePrompts::default()).then(|| prompts.into()))
    }
}

impl CentreFile {
    /// Returns each prompt that the file names, with the entry that names it, such as
    /// `queue support`.
    pub fn prompt_references(&self) -> Vec<(String, PromptId)> {
        let mut references = Vec::new();
        for queue in &self.queues {
            let periodic = queue.periodic_announcement.iter().map(|entry| &entry.prompt);
            let prompts = queue.greeting.iter().chain(periodic).chain(&queue.music);
            let entry = format!("queue {}", queue.id.0);
            references.extend(prompts.map(|Text(prompt)| (entry.clone(), prompt.clone())));
            if let Ok(Some(exits)) = queue.exits() {
                references.extend(exits.prompts().map(|prompt| (entry.clone(), prompt)));
            }
        }
        for flow in self.flows.iter().flat_map(FlowEntry::to_object) {
            references.extend(flow.prompts().map(|it| (format!("flow {}", flow.id), it.clone())));
        }
        references
    }

    /// Checks that every prompt that the file names is one of the `existing` ids.
    pub fn check_prompts(&self, existing: &BTreeSet<String>) -> Result<(), CentreFileError> {
        let mut references = self.prompt_references().into_iter();
        match references.find(|(_, prompt)| !existing.contains(prompt.as_str())) {
            Some((entry, id)) => Err(CentreFileError::UnknownPrompt { entry, id: id.to_string() }),
            None => Ok(()),
        }
    }
}
