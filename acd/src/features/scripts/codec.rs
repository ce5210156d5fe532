//! Protobuf conversion of scripts and answers.

use alloc::sync::Arc;

use prost::Message;
use proto::stored::v1;

use super::answers::limited_answers;
use super::{
    Script, ScriptAnswer, ScriptChoice, ScriptField, ScriptId, ScriptLink, ScriptObjection,
    ScriptProgress, ScriptRevision, ScriptStep, ScriptText,
};
use crate::codec::stored::{Stored, stored_messages, stored_text, stored_words};
use crate::collections::digest::Digest;
use crate::ids::Revision;
use crate::rejection::Rejection;

stored_text!(ScriptId, ScriptText);

stored_messages! {
    Script { id, name, queues, campaigns, steps, objections }
    ScriptStep { id, say, field, is_optional, prefill, choices, next, end, links }
    ScriptChoice { id, name, next, end }
    ScriptLink { name, url }
    ScriptObjection { name, say }
    ScriptAnswer { step, value }
    ScriptProgress { script, revision, answers => limited_answers, step, ending }
}

stored_words! {
    ScriptField { Text, Number, Date, Phone }
}

impl ScriptProgress {
    pub(crate) fn digest(&self, out: &mut Digest) {
        out.bytes(&v1::ScriptProgress::from(self).encode_to_vec());
    }
}

impl From<&ScriptProgress> for v1::ScriptProgress {
    fn from(progress: &ScriptProgress) -> Self {
        progress.to_stored()
    }
}

impl From<&ScriptRevision> for v1::ScriptRevision {
    fn from(entry: &ScriptRevision) -> Self {
        let (revision, is_retired) = (entry.revision.0, entry.is_retired);
        Self { script: (*entry.script).to_stored(), revision, is_retired }
    }
}

impl TryFrom<v1::ScriptRevision> for ScriptRevision {
    type Error = Rejection;

    /// Decodes and validates a script.
    fn try_from(stored: v1::ScriptRevision) -> Result<Self, Rejection> {
        let script = Script::from_stored(stored.script, "ScriptRevision.script")?;
        script.validate().map_err(|error| error.why)?;
        Ok(Self::new(Arc::new(script), Revision(stored.revision), stored.is_retired))
    }
}
