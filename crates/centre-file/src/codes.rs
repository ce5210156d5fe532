//! `[[break]]` and `[[disposition]]`: reason codes and disposition codes.
//!
//! The common fields are duplicated because serde's `deny_unknown_fields` does not work with
//! `flatten`.

use std::collections::BTreeMap;

use acd::config::{
    ChoiceKey, ChoiceOptions, CodeConfig, CodeList, Language, Translation, WholeChoice,
};
use acd::ids::{ChoiceId, QueueId};
use acd::rejection::Rejection;
use acd::text::Label;
use serde::{Deserialize, Serialize};

use crate::text::Text;

type Names = BTreeMap<Text<Language>, Text<Label>>;

/// A not-ready reason code.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BreakEntry {
    pub id: Text<ChoiceId>,
    /// The display name.
    pub name: Text<Label>,
    /// Names in other languages, where they differ.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub names: Names,
    /// The DTMF digits that select this code.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<Text<ChoiceKey>>,
    /// Whether the time counts as work.
    #[serde(default)]
    pub work: bool,
}

/// A disposition code, which records the outcome of a contact.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DispositionEntry {
    pub id: Text<ChoiceId>,
    /// The display name.
    pub name: Text<Label>,
    /// Names in other languages, where they differ.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub names: Names,
    /// The DTMF digits that select this code.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<Text<ChoiceKey>>,
    /// The queues that use this code, or empty for all queues.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub queues: Vec<Text<QueueId>>,
    /// Whether the code marks its contacts as resolved.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub resolves: bool,
}

fn names_of(config: &CodeConfig) -> Names {
    let names = config.names.iter();
    names.map(|one| (Text(one.language.clone()), Text(one.name.clone()))).collect()
}

fn translations(names: &Names) -> Vec<Translation> {
    let one = |(language, name): (&Text<Language>, &Text<Label>)| Translation {
        language: language.0.clone(),
        name: name.0.clone(),
    };
    names.iter().map(one).collect()
}

impl BreakEntry {
    /// Converts a configured reason code to its file entry, with all fields set.
    pub(super) fn from_object(code: &WholeChoice) -> Self {
        let WholeChoice { config, options: ChoiceOptions { resolves: _ } } = code;
        Self {
            id: Text(config.id.clone()),
            name: Text(config.name.clone()),
            names: names_of(config),
            key: config.key.clone().map(Text),
            work: config.is_work,
        }
    }

    pub(super) fn to_whole(&self) -> Result<WholeChoice, Rejection> {
        let config = CodeConfig {
            list: CodeList::Breaks,
            id: self.id.0.clone(),
            name: self.name.0.clone(),
            names: translations(&self.names),
            key: self.key.as_ref().map(|key| key.0.clone()),
            is_work: self.work,
            queues: Vec::new(),
        };
        Ok(config.normalise()?.into())
    }
}

impl DispositionEntry {
    /// Converts a configured disposition to its file entry, with all fields set.
    pub(super) fn from_object(code: &WholeChoice) -> Self {
        let WholeChoice { config, options: ChoiceOptions { resolves } } = code;
        Self {
            id: Text(config.id.clone()),
            name: Text(config.name.clone()),
            names: names_of(config),
            key: config.key.clone().map(Text),
            queues: config.queues.iter().cloned().map(Text).collect(),
            resolves: *resolves,
        }
    }

    pub(super) fn to_whole(&self) -> Result<WholeChoice, Rejection> {
        let config = CodeConfig {
            list: CodeList::Dispositions,
            id: self.id.0.clone(),
            name: self.name.0.clone(),
            names: translations(&self.names),
            key: self.key.as_ref().map(|key| key.0.clone()),
            is_work: false,
            queues: self.queues.iter().map(|queue| queue.0.clone()).collect(),
        };
        let options = ChoiceOptions { resolves: self.resolves };
        Ok(WholeChoice { config: config.normalise()?, options })
    }
}
