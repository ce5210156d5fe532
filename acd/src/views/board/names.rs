//! Resolves ids to display names.

use alloc::borrow::ToOwned;
use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Board;

impl Board {
    /// Returns the display names of the agents in `ids`, in the same order.
    ///
    /// An unknown id is returned unchanged. A name that several agents share is followed by the id
    /// in parentheses. Scans all agents twice.
    pub fn names_of_agents(&self, ids: &[String]) -> Vec<String> {
        resolve_names(ids, &|| {
            Box::new(self.agents().map(|agent| (agent.id().as_str(), agent.name().as_str())))
        })
    }

    /// Returns the display names of the queues in `ids`, in the same order. An unknown id is
    /// returned unchanged. A name that several queues share is followed by the id in parentheses.
    pub fn names_of_queues(&self, ids: &[String]) -> Vec<String> {
        resolve_names(ids, &|| {
            Box::new(self.queues.iter().map(|it| (it.id().as_str(), it.config.name.as_str())))
        })
    }

    /// Returns the display names of the sites in `ids`, in the same order. An unknown id is
    /// returned unchanged. A name that several sites share is followed by the id in parentheses.
    pub fn names_of_sites(&self, ids: &[String]) -> Vec<String> {
        resolve_names(ids, &|| {
            Box::new(self.sites.iter().map(|it| (it.id().as_str(), it.config.name.as_str())))
        })
    }
}

/// An iterator over the ids and display names of agents, queues or sites, as `(id, name)` pairs.
type IdNamePairs<'a> = Box<dyn Iterator<Item = (&'a str, &'a str)> + 'a>;

/// Returns the display name of each id in `ids`. `all` yields every existing id with its name. An
/// unknown id is returned unchanged, and a name that is not unique is followed by the id in
/// parentheses.
fn resolve_names<'a>(ids: &[String], all: &dyn Fn() -> IdNamePairs<'a>) -> Vec<String> {
    if ids.is_empty() {
        return Vec::new();
    }
    let wanted: BTreeSet<&str> = ids.iter().map(String::as_str).collect();
    let names_by_id: BTreeMap<&str, &str> = all().filter(|(id, _)| wanted.contains(id)).collect();
    let mut owners: BTreeMap<&str, usize> = names_by_id.values().map(|name| (*name, 0)).collect();
    for (_, name) in all() {
        if let Some(owners) = owners.get_mut(name) {
            *owners += 1;
        }
    }
    let name = |id: &String| match names_by_id.get(id.as_str()) {
        Some(name) if owners.get(name) == Some(&1) => (*name).to_owned(),
        Some(name) => format!("{name} ({id})"),
        None => id.clone(),
    };
    ids.iter().map(name).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn id_is_shown_only_for_missing_or_ambiguous_names() {
        let all = [("anna", "Anna"), ("ivan", "Ivan"), ("ivan-2", "Ivan"), ("olha", "Olha")];
        let ids = ["ivan-2", "olena", "anna"].map(str::to_owned);
        assert_eq!(
            resolve_names(&ids, &|| Box::new(all.into_iter())),
            ["Ivan (ivan-2)", "olena", "Anna"]
        );
    }
}
