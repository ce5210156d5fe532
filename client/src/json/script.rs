//! The JSON form of a contact's answers to an agent script.

use std::collections::BTreeMap;

use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;

/// A contact's answers to an agent script.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ScriptResult {
    /// ID of the script.
    pub id: String,
    /// Revision of the script.
    pub revision: u64,
    /// Each answered step's value or choice ID, by step ID.
    pub answers: BTreeMap<String, String>,
    /// Disposition of the ending. Null if the script was not finished.
    pub ending: Option<String>,
    /// First unanswered step. Null if the script was finished.
    pub stopped_at_step: Option<String>,
}

impl ScriptResult {
    /// Returns the answers in `record`, or `None` if no script was started.
    pub fn of(record: &stored::ContactRecord) -> Option<Self> {
        record.script.as_ref().map(Self::from)
    }
}

impl From<&stored::ScriptProgress> for ScriptResult {
    fn from(progress: &stored::ScriptProgress) -> Self {
        let answers = progress.answers.iter().filter(|answer| !answer.value.is_empty());
        Self {
            id: progress.script.clone(),
            revision: progress.revision,
            answers: answers.map(|answer| (answer.step.clone(), answer.value.clone())).collect(),
            ending: progress.ending.clone(),
            stopped_at_step: progress.step.clone(),
        }
    }
}
