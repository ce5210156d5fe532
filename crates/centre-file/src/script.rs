//! `[[script]]`: agent scripts.

use std::sync::Arc;

use acd::config::{Object, WebUrl};
use acd::features::ivr::{AttributeName, StepId};
use acd::features::scripts::{
    Script, ScriptChoice, ScriptError, ScriptField, ScriptId, ScriptLink, ScriptObjection,
    ScriptRevision, ScriptStep, ScriptText,
};
use acd::ids::{CampaignId, ChoiceId, QueueId};
use acd::text::Label;
use i18n::{format_rejection, tr};
use proto::api::v1 as api;
use serde::{Deserialize, Serialize};

use crate::kinds::{Conflict, FeatureKind, ObjectsFuture};
use crate::reconcile::{Cluster, ReadError, VersionedObject};
use crate::text::{Keyword, Named};
use crate::{CentreFileError, Text};

pub(crate) const KIND: FeatureKind = FeatureKind {
    since: acd::level::SCRIPTS,
    to_objects: |file| {
        file.scripts.iter().map(|entry| entry.to_object().map(Object::from)).collect()
    },
    to_entry: |object| {
        let Object::Script(script) = object else { return None };
        toml::Table::try_from(ScriptEntry::from_object(script)).ok()
    },
    conflict: assignment_conflict,
    read,
};

fn read(cluster: &Cluster, linearizable: bool) -> ObjectsFuture<'_> {
    Box::pin(async move {
        let listed = cluster.query(api::ListScriptsRequest { linearizable }).await?;
        let objects = listed.scripts.into_iter().map(|stored| {
            let entry =
                ScriptRevision::try_from(stored).map_err(|_| ReadError::unknown_object())?;
            let whole = Arc::unwrap_or_clone(entry.script).into();
            Ok(VersionedObject { revision: entry.revision, whole })
        });
        objects.collect()
    })
}

/// An agent script.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ScriptEntry {
    pub id: Text<ScriptId>,
    name: Text<Label>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    queues: Vec<Text<QueueId>>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    campaigns: Vec<Text<CampaignId>>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    objections: Vec<ObjectionEntry>,
    #[serde(default, rename = "step")]
    steps: Vec<ScriptStepEntry>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ScriptStepEntry {
    id: Text<StepId>,
    say: Text<ScriptText>,
    field: Option<Named<ScriptField>>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    optional: bool,
    prefill: Option<Text<AttributeName>>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    choices: Vec<ScriptChoiceEntry>,
    next: Option<Text<StepId>>,
    end: Option<Text<Label>>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    links: Vec<LinkEntry>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ScriptChoiceEntry {
    id: Text<ChoiceId>,
    name: Text<Label>,
    next: Option<Text<StepId>>,
    end: Option<Text<Label>>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct LinkEntry {
    name: Text<Label>,
    url: Text<WebUrl>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ObjectionEntry {
    name: Text<Label>,
    say: Text<ScriptText>,
}

impl Keyword for ScriptField {
    const KIND: &'static str = "field type";
    const KEYWORDS: &'static [(&'static str, Self)] = &[
        ("text", Self::Text),
        ("number", Self::Number),
        ("date", Self::Date),
        ("phone", Self::Phone),
    ];
}

fn map_all<A, B>(items: Vec<A>, convert: impl FnMut(A) -> B) -> Vec<B> {
    items.into_iter().map(convert).collect()
}

impl ScriptEntry {
    /// Converts and validates the entry.
    ///
    /// # Errors
    ///
    /// Fails if the script is invalid, for example because it has a dead end.
    pub fn to_object(&self) -> Result<Script, CentreFileError> {
        let Self { id, name, queues, campaigns, objections, steps } = self.clone();
        let script = Script {
            id: id.0,
            name: name.0,
            queues: map_all(queues, |it| it.0),
            campaigns: map_all(campaigns, |it| it.0),
            steps: map_all(steps, ScriptStepEntry::into_step),
            objections: map_all(objections, |it| ScriptObjection {
                name: it.name.0,
                say: it.say.0,
            }),
        };
        script.validate().map_err(|ScriptError { step, why }| {
            let id = &script.id;
            let entry = match step {
                Some(step) => tr!("script-step-entry", id, step),
                None => tr!("apply-object-script", id),
            };
            CentreFileError::InvalidFlow { entry, why: format_rejection(&why) }
        })?;
        Ok(script)
    }

    pub(crate) fn from_object(script: &Script) -> Self {
        let Script { id, name, queues, campaigns, steps, objections } = script.clone();
        Self {
            id: Text(id),
            name: Text(name),
            queues: map_all(queues, Text),
            campaigns: map_all(campaigns, Text),
            objections: map_all(objections, |it| ObjectionEntry {
                name: Text(it.name),
                say: Text(it.say),
            }),
            steps: map_all(steps, ScriptStepEntry::from_step),
        }
    }
}

impl ScriptStepEntry {
    fn into_step(self) -> ScriptStep {
        ScriptStep {
            id: self.id.0,
            say: self.say.0,
            field: self.field.map(|it| it.0),
            is_optional: self.optional,
            prefill: self.prefill.map(|it| it.0),
            choices: map_all(self.choices, |choice| ScriptChoice {
                id: choice.id.0,
                name: choice.name.0,
                next: choice.next.map(|it| it.0),
                end: choice.end.map(|it| it.0),
            }),
            next: self.next.map(|it| it.0),
            end: self.end.map(|it| it.0),
            links: map_all(self.links, |it| ScriptLink { name: it.name.0, url: it.url.0 }),
        }
    }

    fn from_step(step: ScriptStep) -> Self {
        Self {
            id: Text(step.id),
            say: Text(step.say),
            field: step.field.map(Named),
            optional: step.is_optional,
            prefill: step.prefill.map(Text),
            choices: map_all(step.choices, |choice| ScriptChoiceEntry {
                id: Text(choice.id),
                name: Text(choice.name),
                next: choice.next.map(Text),
                end: choice.end.map(Text),
            }),
            next: step.next.map(Text),
            end: step.end.map(Text),
            links: map_all(step.links, |it| LinkEntry { name: Text(it.name), url: Text(it.url) }),
        }
    }
}

/// Returns a conflict if two scripts name the same queue or campaign.
fn assignment_conflict(script: &Object, other: &Object) -> Option<Conflict> {
    let (Object::Script(script), Object::Script(other)) = (script, other) else { return None };
    let (id, name) = (script.shared_assignment(other)?, &other.name);
    Some(Conflict { field: "queues", message: tr!("script-assignment-taken", id, name) })
}
