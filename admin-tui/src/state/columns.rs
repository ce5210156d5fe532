//! The columns by which nodes can sort the agent and contact lists.

use crate::data::views::BY_STATE;

/// The agent columns that the node can sort by, matching `AGENT_ORDERS` by position.
pub(crate) const AGENT_COLUMNS: &[usize] = &[1, 2, BY_STATE, 5, 7, 8, 9, 10];
/// The contact columns that the node can sort by, matching `CONTACT_ORDERS` by position.
pub(crate) const CONTACT_COLUMNS: &[usize] = &[1, 2, 3, 4, 5, 6];
