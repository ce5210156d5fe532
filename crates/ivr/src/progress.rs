//! The serialisable part of a session.

use std::collections::BTreeMap;

use acd::features::ivr::PATH_ATTRIBUTE;
use serde::{Deserialize, Serialize};

use crate::session::Attributes;

/// The maximum size of the attribute that lists a caller's choices. It leaves most of a contact's
/// 4,096 bytes of attributes for other data.
const PATH_BYTES_MAX: usize = 1_000;
const PATH_SEPARATOR: &str = "; ";

/// How far a caller has come in a flow. It contains no sensitive input.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Progress {
    /// The id of the current step.
    pub(crate) step: String,
    pub(crate) language: Option<String>,
    /// The attributes from inputs and lookups.
    pub(crate) attributes: Attributes,
    /// The lookups whose results are in `attributes`, oldest first. At most one per step.
    lookups: Vec<AppliedLookup>,
    /// The steps that were left by a choice, each with that choice.
    pub(crate) choices: Vec<(String, String)>,
    pub(crate) is_served: bool,
    pub(crate) has_callback: bool,
    pub(crate) has_voicemail: bool,
}

/// What is needed to discard a lookup's result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct AppliedLookup {
    step: String,
    /// The names of the attributes that the CRM received.
    sent: Vec<String>,
    /// The earlier values of the attributes that the CRM returned.
    replaced: BTreeMap<String, Option<String>>,
}

impl Progress {
    /// Returns the progress of a caller who starts a flow with `attributes`.
    pub fn with_attributes(attributes: Attributes) -> Self {
        Self { attributes, ..Self::default() }
    }

    /// Returns the id of the current step.
    pub fn step(&self) -> &str {
        &self.step
    }

    /// Returns the attributes from inputs and lookups.
    pub fn attributes(&self) -> &Attributes {
        &self.attributes
    }

    /// Returns the progress with which the caller starts another flow: only the attributes remain.
    pub fn into_next_flow(self) -> Self {
        Self { attributes: self.attributes, lookups: self.lookups, ..Self::default() }
    }

    /// Adds the result of the current step's lookup, which received the attributes `sent`. An empty
    /// value removes an earlier lookup's attribute, but not the caller's input.
    pub(crate) fn add_lookup(&mut self, sent: Vec<String>, found: Attributes) {
        let mut replaced = BTreeMap::new();
        for (name, value) in found {
            let earlier = if !value.is_empty() {
                self.attributes.insert(name.clone(), value)
            } else if self.lookups.iter().any(|lookup| lookup.replaced.contains_key(&name)) {
                self.attributes.remove(&name)
            } else {
                continue;
            };
            replaced.insert(name, earlier);
        }
        self.lookups.push(AppliedLookup { step: self.step.clone(), sent, replaced });
    }

    /// Discards the result of the current step's earlier lookup, if any.
    pub(crate) fn discard_repeated_lookup(&mut self) {
        self.discard_lookups_from(self.lookups.iter().position(|lookup| lookup.step == self.step));
    }

    /// Discards the results that belong to the previous value of `attribute`.
    pub(crate) fn discard_lookups_with(&mut self, attribute: &str) {
        let uses_it = |lookup: &AppliedLookup| {
            lookup.sent.iter().chain(lookup.replaced.keys()).any(|name| name == attribute)
        };
        self.discard_lookups_from(self.lookups.iter().position(uses_it));
    }

    /// Undoes the lookup at `first`, and all later ones, because they received its result.
    fn discard_lookups_from(&mut self, first: Option<usize>) {
        let Some(first) = first else { return };
        for (name, earlier) in self.lookups.drain(first..).rev().flat_map(|it| it.replaced) {
            match earlier {
                Some(value) => self.attributes.insert(name, value),
                None => self.attributes.remove(&name),
            };
        }
    }

    /// Returns the attributes that the session adds to a contact: the caller's choices, inputs and
    /// the results of lookups.
    pub fn contact_attributes(&self) -> Vec<(String, String)> {
        let mut bytes = 0;
        let choices = self.choices.iter().rev().map(|(step, choice)| format!("{step}={choice}"));
        let mut latest: Vec<_> = choices
            .take_while(|choice| {
                bytes += choice.len() + PATH_SEPARATOR.len();
                bytes <= PATH_BYTES_MAX
            })
            .collect();
        latest.reverse();
        let path = (PATH_ATTRIBUTE.to_owned(), latest.join(PATH_SEPARATOR));
        let path = (!latest.is_empty()).then_some(path);
        path.into_iter().chain(self.attributes.clone()).collect()
    }
}

/// Returns the steps and choices in the value of a contact's [`PATH_ATTRIBUTE`].
pub fn parse_path(path: &str) -> impl Iterator<Item = (&str, &str)> {
    path.split(PATH_SEPARATOR).filter_map(|choice| choice.split_once('='))
}
