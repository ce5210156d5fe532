//! Which key bindings apply to the rows on screen.

use super::overview::selected_alarm;
use crate::keymap::actions::{BindingScope, KeyAction, KeyBinding};
use crate::state::model::Model;

impl KeyBinding {
    /// Returns whether the binding is currently available.
    pub(crate) fn is_available(&self, model: &Model) -> bool {
        match (self.on, self.action) {
            (BindingScope::Demo, _) => model.demo.is_some(),
            // The overview has other rows besides alarms.
            (BindingScope::View("overview"), KeyAction::FirstStep) => {
                selected_alarm(model).is_some()
            }
            _ => true,
        }
    }
}
