//! Derives agents and call types from the names in a log.
//!
//! Names that [look the same](i18n::fold) or differ only in whitespace are merged.

use std::collections::HashMap;

use acd::rejection::Rejection;
use acd::text::Label;
use cli::text::names;

/// An index into a [`NameTable`], which stands for an agent or call type until the whole call log
/// has been read and ids can be assigned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct NameKey(pub(super) usize);

/// The distinct names, such as those of agents, in one column of a call log.
#[derive(Debug, Default)]
pub(super) struct NameTable {
    keys: HashMap<String, NameKey>,
    /// The case-folded name and the display name, indexed by `NameKey`.
    names: Vec<(String, Label)>,
}

impl NameTable {
    /// Interns a name. Returns `None` if it is invalid or the table already holds `max` names.
    pub(super) fn intern(&mut self, name: &str, max: usize) -> Option<NameKey> {
        let name = name.split_whitespace().collect::<Vec<_>>().join(" ");
        let folded = i18n::fold(&name);
        if let Some(key) = self.keys.get(&folded) {
            return Some(*key);
        }
        if self.names.len() >= max || !name.chars().any(char::is_alphanumeric) {
            return None;
        }
        let label = Label::new(&display_name(&name)).ok()?;
        let key = NameKey(self.names.len());
        self.names.push((folded.clone(), label));
        self.keys.insert(folded, key);
        Some(key)
    }

    /// Returns whether any name contains non-ASCII characters.
    pub(super) fn has_non_ascii(&self) -> bool {
        self.names.iter().any(|(name, _)| !name.is_ascii())
    }

    /// Returns an id for each key, independent of the order of names in the log.
    pub(super) fn assign_ids<T>(
        &self,
        kind: &str,
        parse: fn(&str) -> Result<T, Rejection>,
    ) -> Vec<T> {
        let ids = names::ids(kind, self.names.iter().map(|(name, _)| name.as_str()));
        ids.iter().filter_map(|id| parse(id).ok()).collect()
    }

    /// Returns the display names in key order.
    pub(super) fn into_names(self) -> impl Iterator<Item = Label> {
        self.names.into_iter().map(|(_, label)| label)
    }
}

/// Capitalises a single-case name, so that `ANAT` becomes `Anat`. Mixed-case names are unchanged.
fn display_name(name: &str) -> String {
    if name.chars().any(char::is_lowercase) && name.chars().any(char::is_uppercase) {
        return name.to_owned();
    }
    let capitalised = |word: &str| {
        let mut rest = word.chars();
        let first = rest.next().into_iter().flat_map(char::to_uppercase);
        first.collect::<String>() + &rest.as_str().to_lowercase()
    };
    name.split(' ').map(capitalised).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use acd::ids::AgentId;

    use super::*;

    fn ids_and_names(names: &[&str]) -> Vec<(String, String)> {
        let mut agents = NameTable::default();
        for name in names {
            agents.intern(name, 100).expect("a name");
        }
        let ids = agents.assign_ids("agent", AgentId::new);
        ids.iter()
            .map(ToString::to_string)
            .zip(agents.into_names().map(|l| l.to_string()))
            .collect()
    }

    fn ids(names: &[&str]) -> Vec<String> {
        ids_and_names(names).into_iter().map(|(id, _)| id).collect()
    }

    #[test]
    fn distinct_names_get_distinct_ids() {
        assert_eq!(ids(&["MÜLLER", "MÖLLER"]), ["muller", "moller"]);
        assert_eq!(ids(&["MÜLLER", "MULLER", "MÙLLER"]), ["muller-3", "muller", "muller-2"]);
        assert_eq!(ids(&["Олена", "ОЛЕНА", "Олена  Щербань"]), ["olena", "olena-shcherban"]);
        assert_eq!(ids(&["O'BRIEN", "O BRIEN", "O-BRIEN"]), ["o-brien-3", "o-brien-2", "o-brien"]);
        assert_eq!(ids(&["أحمد", "李娜", "#12"]).len(), 3);
    }

    #[test]
    fn lookalike_spellings_are_one_agent() {
        let names = ["Мар'яна", "Мар’яна", "Марʼяна", "Андрій", "Андріи\u{306}"];
        assert_eq!(ids(&names).len(), 2);
    }

    #[test]
    fn ids_are_independent_of_name_order() {
        let sorted = |names: &[&str]| {
            let mut agents = ids_and_names(names);
            agents.sort();
            agents
        };
        let names = ["MÜLLER", "MULLER", "MÙLLER", "muller-2"];
        let turned: Vec<_> = names.iter().rev().copied().collect();
        assert_eq!(sorted(&names), sorted(&turned));
        assert_eq!(ids(&names), ["muller-4", "muller", "muller-3", "muller-2"]);
    }

    #[test]
    fn long_names_get_distinct_bounded_ids() {
        let long = "ы".repeat(90);
        let longer = "ы".repeat(95);
        let ids = ids(&[&long, &longer]);
        assert_eq!((ids[0].len(), ids[1].len()), (63, 63));
        assert_ne!(ids[0], ids[1]);
        assert!(
            NameTable::default().intern(&"ы".repeat(101), 1).is_none(),
            "an overlong name is rejected"
        );
    }

    #[test]
    fn display_names_are_capitalised() {
        let names = ["ANAT", "dorit", "ОЛЕНА ЩЕРБАНЬ", "Ihor McDonald", "JO-ANN"];
        let shown: Vec<_> = ids_and_names(&names).into_iter().map(|(_, name)| name).collect();
        assert_eq!(shown, ["Anat", "Dorit", "Олена Щербань", "Ihor McDonald", "Jo-ann"]);
    }
}
