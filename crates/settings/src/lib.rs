//! Overrides the settings of a TOML file with environment variables.
//!
//! `PREFIX__SECTION__KEY` sets `key` in `[section]`. A string setting takes the variable's value
//! verbatim, so a password may look like a number. Any other setting takes a TOML value.
//!
//! The variables are merged into the parsed file before it is deserialised, so every setting is
//! covered and is validated in one place. Each variable has a span beyond the end of the file,
//! which attributes an error to the variable.

pub mod address_scope;
pub mod extra_ca;

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::ops::Range;

use serde::de::DeserializeOwned;
use toml::Spanned;
use toml::de::{DeTable, DeValue, Deserializer};

const SEPARATOR: &str = "__";
/// The span offset of the first variable.
const VARIABLES_OFFSET: usize = usize::MAX / 2;
/// Maximum number of keys in a variable's name, which bounds recursion.
const DEPTH_MAX: usize = 8;

/// The environment variables that override one configuration file.
#[derive(Default)]
pub struct Overlay {
    /// Sorted by name, so that a table precedes its keys.
    variables: Vec<Variable>,
    alternatives: Vec<[&'static str; 2]>,
}

struct Variable {
    name: String,
    path: Vec<String>,
    value: OsString,
}

/// An unknown, missing or mistyped setting.
#[derive(Debug)]
pub enum OverlayError {
    /// The error is in the file.
    File(toml::de::Error),
    /// The error is in an environment variable.
    Variable {
        /// The variable's name.
        name: String,
        /// The parser's message. A mistyped value is omitted, because it may be a secret.
        message: String,
    },
}

/// Records which settings came from environment variables, for errors of later validation.
pub struct Overrides {
    /// The dotted key of each overridden setting, and its variable.
    keys: Vec<(String, String)>,
}

impl Overrides {
    /// Returns the comma-separated variables that set any of the dotted `keys` or a setting below
    /// them, or `None` if there are none.
    pub fn variables_for(&self, keys: &[impl AsRef<str>]) -> Option<String> {
        let is_wanted = |set: &str| keys.iter().any(|key| is_within(set, key.as_ref()));
        let found = self.keys.iter().filter(|(set, _)| is_wanted(set));
        let names: BTreeSet<_> = found.map(|(_, name)| name.as_str()).collect();
        (!names.is_empty()).then(|| Vec::from_iter(names).join(", "))
    }
}

fn is_within(key: &str, table: &str) -> bool {
    key.strip_prefix(table).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

impl Overlay {
    /// Collects this process's variables whose names start with `prefix` and two underscores.
    pub fn from_env(prefix: &str) -> Self {
        Self::new(prefix, std::env::vars_os())
    }

    /// Like [`Overlay::from_env`], with the given names and values.
    pub fn new(
        prefix: &str,
        environment: impl IntoIterator<Item = (impl Into<OsString>, impl Into<OsString>)>,
    ) -> Self {
        let variables = environment.into_iter().filter_map(|(name, value)| {
            let name = name.into().to_string_lossy().into_owned();
            let path = name.strip_prefix(prefix)?.strip_prefix(SEPARATOR)?;
            let path = path.splitn(DEPTH_MAX, SEPARATOR).map(str::to_ascii_lowercase).collect();
            Some(Variable { name, path, value: value.into() })
        });
        let mut variables: Vec<_> = variables.collect();
        variables.sort_by(|a, b| a.name.cmp(&b.name));
        Self { variables, alternatives: Vec::new() }
    }

    /// Declares two dotted keys as mutually exclusive: a variable for either key also overrides
    /// the other key in the file.
    pub fn with_alternatives(mut self, first: &'static str, second: &'static str) -> Self {
        self.alternatives.extend([[first, second], [second, first]]);
        self
    }

    /// Returns whether no variable is set.
    pub fn is_empty(&self) -> bool {
        self.variables.is_empty()
    }

    /// Deserialises the TOML document `text` with the variables applied.
    ///
    /// # Errors
    ///
    /// Fails if `text` is not TOML, or if the merged settings do not match `T`.
    pub fn deserialise<T: DeserializeOwned>(
        &self,
        text: &str,
    ) -> Result<(T, Overrides), OverlayError> {
        let mut file = DeTable::parse(text).map_err(OverlayError::File)?;
        for [key, alternative] in &self.alternatives {
            if self.variables.iter().any(|variable| is_within(&variable.path.join("."), key)) {
                remove(file.get_mut(), alternative);
            }
        }
        let values = self.variables.iter().map(|variable| self.initial_value(variable));
        let mut values = values.collect::<Result<Vec<_>, _>>()?;
        // Only `T` knows the types. Each round converts one variable that must not be a string.
        loop {
            let (mut merged, mut overrides) = (file.clone(), Overrides { keys: Vec::new() });
            for (index, (variable, value)) in self.variables.iter().zip(&values).enumerate() {
                let span = VARIABLES_OFFSET + index..VARIABLES_OFFSET + index;
                for (path, leaf) in leaves(variable.path.clone(), value) {
                    insert(merged.get_mut(), &path, with_span(leaf, &span));
                    overrides.keys.push((path.join("."), variable.name.clone()));
                }
            }
            let error = match T::deserialize(Deserializer::from(merged)) {
                Ok(settings) => return Ok((settings, overrides)),
                Err(error) => error,
            };
            let index = error.span().and_then(|span| span.start.checked_sub(VARIABLES_OFFSET));
            let Some(index) = index else { return Err(OverlayError::File(error)) };
            let variable = &self.variables[index];
            let mismatch = error.message().strip_prefix("invalid type: ");
            let Some((_, expected)) = mismatch.and_then(|it| it.rsplit_once(", expected ")) else {
                return Err(variable.error(error.message()));
            };
            match variable.as_toml() {
                Some(typed) if values[index].is_str() && !typed.is_str() => values[index] = typed,
                _ => return Err(variable.error(format!("invalid type: `…`, expected {expected}"))),
            }
        }
    }

    /// Returns a variable's value as a string, or as a table if other variables set keys in it.
    fn initial_value<'a>(&self, variable: &'a Variable) -> Result<DeValue<'a>, OverlayError> {
        let text = variable.value.to_str().ok_or_else(|| variable.error("invalid UTF-8"))?;
        let is_child = |other: &Variable| {
            other.path != variable.path && other.path.starts_with(&variable.path)
        };
        if !self.variables.iter().any(is_child) {
            return Ok(DeValue::String(text.into()));
        }
        let table = variable.as_toml().filter(DeValue::is_table);
        table.ok_or_else(|| variable.error("expected a table, since other variables set its keys"))
    }
}

impl Variable {
    fn as_toml(&self) -> Option<DeValue<'_>> {
        DeValue::parse(self.value.to_str()?.trim()).ok().map(Spanned::into_inner)
    }

    fn error(&self, message: impl Into<String>) -> OverlayError {
        OverlayError::Variable { name: self.name.clone(), message: message.into() }
    }
}

/// Flattens the tables in `value`, so that they merge with the file's tables key by key.
fn leaves<'a, 'i>(
    path: Vec<String>,
    value: &'a DeValue<'i>,
) -> Vec<(Vec<String>, &'a DeValue<'i>)> {
    let DeValue::Table(table) = value else { return vec![(path, value)] };
    let mut found = Vec::new();
    for (key, child) in table {
        let path = [&path[..], &[key.get_ref().to_string()]].concat();
        found.extend(leaves(path, child.get_ref()));
    }
    found
}

/// Copies `value`, and assigns `span` to it and to the items of its lists.
fn with_span<'i>(value: &DeValue<'i>, span: &Range<usize>) -> Spanned<DeValue<'i>> {
    let value = match value {
        DeValue::Array(items) => {
            DeValue::Array(items.iter().map(|item| with_span(item.get_ref(), span)).collect())
        }
        other => other.clone(),
    };
    Spanned::new(span.clone(), value)
}

/// Sets the value at `path`, and creates the tables that lead to it.
fn insert<'i>(table: &mut DeTable<'i>, path: &[String], value: Spanned<DeValue<'i>>) {
    let [key, rest @ ..] = path else { return };
    let span = value.span();
    let previous = table.remove(key.as_str()).map(Spanned::into_inner);
    let value = if rest.is_empty() {
        value
    } else {
        let mut child = match previous {
            Some(DeValue::Table(child)) => child,
            _ => DeTable::new(),
        };
        insert(&mut child, rest, value);
        Spanned::new(span.clone(), DeValue::Table(child))
    };
    table.insert(Spanned::new(span, key.clone().into()), value);
}

fn remove(table: &mut DeTable<'_>, dotted_key: &str) {
    let Some((parent, rest)) = dotted_key.split_once('.') else {
        table.remove(dotted_key);
        return;
    };
    if let Some(DeValue::Table(child)) = table.get_mut(parent).map(Spanned::get_mut) {
        remove(child, rest);
    }
}

#[cfg(test)]
mod tests;
