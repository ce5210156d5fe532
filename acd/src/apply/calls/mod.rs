//! Conversations and call control: consultations, transfers, notes and outbound calls.

mod consultations;
mod conversation;
pub(crate) mod external_consultations;
pub(crate) mod gate;
mod notes;
pub(crate) mod outbound;
mod pickup;
pub(crate) mod transfers;
