//! The delay of the event that the current command reports.

use crate::contact::Contact;
use crate::table::Slot;
use crate::time::{LogTime, Millis};

/// How late the ingress reported the event in the command being applied. The default means on time.
#[derive(Clone, Copy, Default)]
pub(crate) struct LateEvent {
    pub(crate) age: Millis,
    /// The contact whose event the ingress reported late, and the earlier time to record for that
    /// event. `None` if nothing is backdated.
    pub(crate) backdated: Option<(Slot<Contact>, LogTime)>,
}
