//! Keeps the end of an overlong sensitive input out of the following steps.

use acd::features::ivr::Action;

/// Whether the caller may still be typing a secret whose step has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SurplusKeys {
    Absent,
    /// The step has ended without `#` or a timeout.
    Possible,
    /// A lookup has since ended without a further key. Callers may interrupt its menu.
    Unlikely,
    /// A key has been discarded, and the caller has not paused since.
    Arriving,
}

impl SurplusKeys {
    pub fn on_lookup_ended(&mut self) {
        if *self == Self::Possible {
            *self = Self::Unlikely;
        }
    }

    pub fn on_speech_ended(&mut self) {
        if *self != Self::Arriving {
            *self = Self::Absent;
        }
    }

    /// Handles a key at a step with `action`. Returns whether the key must be discarded.
    pub fn on_key(&mut self, key: char, action: &Action) -> bool {
        let is_surplus = match self {
            Self::Absent => false,
            Self::Unlikely => {
                !matches!(action, Action::Menu { .. } | Action::Input { is_sensitive: true, .. })
            }
            Self::Possible | Self::Arriving => true,
        };
        if key == '#' {
            *self = Self::Absent;
        } else if is_surplus {
            *self = Self::Arriving;
        }
        is_surplus
    }
}
