//! Keeps the end of an overlong sensitive input out of the following steps.

use acd::features::ivr::Action;
use acd::time::Millis;

/// The shortest gap between keys that separates two answers.
pub const TYPING_PAUSE: Millis = Millis::seconds(2);

/// Whether the caller may still be typing a secret whose step has ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum SurplusKeys {
    #[default]
    Absent,
    /// The step has ended without `#` or a timeout.
    Possible,
    /// The step has timed out in the middle of the input, whose rest may follow after a pause.
    Interrupted,
    /// Like `Possible`, but the input is a card number that ends with its check digit.
    AfterCard,
    /// The CRM has since found that card, so it is complete. Callers may interrupt the next menu.
    Unlikely,
    /// This key has interrupted that menu. It counts only if a pause follows, because it may begin
    /// the card's expiry date or security code.
    Held(char),
    /// A key has been discarded, and the caller has not paused since.
    Arriving,
}

/// Returns whether `digits` has the length of a card number, and passes the Luhn check.
fn is_card_number(digits: &str) -> bool {
    let values = digits.chars().rev().filter_map(|digit| digit.to_digit(10));
    let weighted = values.zip([1, 2].into_iter().cycle()).map(|(value, weight)| value * weight);
    digits.len() >= 15 && weighted.map(|it| it / 10 + it % 10).sum::<u32>().is_multiple_of(10)
}

/// Returns whether `digits` is probably a payment card's number. Its first digits rule out IMEIs and SIM
/// card numbers, which also pass the Luhn check.
pub fn is_payment_card(digits: &str) -> bool {
    let has_issuer = match digits.len() {
        15 => digits.starts_with("34") || digits.starts_with("37"),
        16 | 19 => digits.starts_with(['2', '3', '4', '5', '6']),
        _ => false,
    };
    has_issuer && digits.bytes().all(|byte| byte.is_ascii_digit()) && is_card_number(digits)
}

impl SurplusKeys {
    /// Returns the state after a sensitive input that has ended with the last of its `keys`.
    pub fn after(keys: &str) -> Self {
        if is_card_number(keys) { Self::AfterCard } else { Self::Possible }
    }

    pub fn on_typing_pause(&mut self) {
        if *self != Self::Interrupted {
            *self = Self::Absent;
        }
    }

    pub fn on_customer_found(&mut self) {
        if *self == Self::AfterCard {
            *self = Self::Unlikely;
        }
    }

    pub fn on_speech_ended(&mut self) {
        if !matches!(self, Self::Arriving | Self::Held(_)) {
            *self = Self::Absent;
        }
    }

    pub fn held_key(self) -> Option<char> {
        if let Self::Held(key) = self { Some(key) } else { None }
    }

    /// Handles a key at a step with `action`. Returns whether the key is held or discarded.
    pub fn on_key(&mut self, key: char, action: &Action) -> bool {
        let next = match (*self, key, action) {
            (Self::Absent, ..) | (_, '#', _) => Self::Absent,
            (Self::Unlikely, _, Action::Menu { .. }) => Self::Held(key),
            _ => Self::Arriving,
        };
        std::mem::replace(self, next) != Self::Absent
    }
}
