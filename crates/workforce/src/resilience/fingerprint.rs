//! Detects changes in the matrix's inputs, so that an idle centre is not assessed again.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::hash::{DefaultHasher, Hash, Hasher};

use super::MatrixInputs;
use crate::simulation::Model;

impl MatrixInputs<'_> {
    /// Returns a hash of everything on which critical weaknesses depend. It is comparable only
    /// within one process.
    pub fn fingerprint(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        // Configuration types do not implement `Hash`, but their `Debug` output has every field.
        let mut add = |value: &dyn Debug| format!("{value:?}").hash(&mut hasher);
        for model in [&Model::of(self.board), &self.situation.model] {
            add(&model.queues);
            for agent in &model.agents {
                add(agent);
            }
        }
        for row in self.board.site_rows() {
            add(&(row.site.id(), row.site.state, row.site.options.island));
        }
        add(&(self.topology, self.gateways, self.resources));
        let mut nodes_by_site = BTreeMap::<_, Vec<_>>::new();
        for member in self.topology.members_up() {
            add(&(self.last_copies)(&[member.node]));
            nodes_by_site.entry(&member.site).or_default().push(member.node);
        }
        for nodes in nodes_by_site.values() {
            add(&(self.last_copies)(nodes));
        }
        hasher.finish()
    }
}
