//! The password policy.

use i18n::error_text;
use proto::api::v1 as api;
use proto::error_text::ErrorText;
use std::collections::BTreeSet;

/// Minimum number of characters in a password, not counting any occurrences of the user's name.
const CHARACTERS_MIN: usize = 12;
/// Minimum number of distinct characters in a password, which rules out passwords such as
/// `111111111111`.
const DISTINCT_CHARACTERS_MIN: usize = 5;
/// Minimum length of a part of the user's name that is excluded when measuring a password's length.
/// Shorter parts occur in many ordinary words.
const NAME_PART_MIN: usize = 3;
pub(super) const BYTES_MAX: usize = 256;

/// Rejects easily guessed passwords. The error is a human-readable message.
pub(super) fn check(password: &str, person: &api::Person) -> Result<(), ErrorText> {
    let mut rest = password.to_lowercase();
    for name in [Some(&person.principal), person.agent_name.as_ref()].into_iter().flatten() {
        for part in name.to_lowercase().split(|c: char| !c.is_alphanumeric()) {
            if part.chars().count() >= NAME_PART_MIN {
                rest = rest.replace(part, "");
            }
        }
    }
    let different: BTreeSet<_> = rest.chars().collect();
    if rest.chars().count() < CHARACTERS_MIN || different.len() < DISTINCT_CHARACTERS_MIN {
        return Err(error_text!(
            "sign-in-password-weak",
            min = CHARACTERS_MIN,
            distinct = DISTINCT_CHARACTERS_MIN
        ));
    }
    if password.len() > BYTES_MAX {
        return Err(error_text!("sign-in-password-too-long", max = BYTES_MAX));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn policy_discounts_names_and_repetition_in_any_script() {
        let person = api::Person {
            principal: "anna.shevchenko".to_owned(),
            agent_name: Some("Анна Шевченко".to_owned()),
            ..api::Person::default()
        };
        let is_accepted = |password: &str| check(password, &person).is_ok();
        for accepted in
            ["correct horse battery", "чотири слова", "anna likes her bike", "Ω≠ab 12345 &"]
        {
            assert!(is_accepted(accepted), "{accepted}");
        }
        let long = "correct horse ".repeat(20);
        for bad in [
            "",
            "пароль",
            "111111111111",
            "abcabcabcabcabc",
            "Anna.Shevchenko",
            "шевченко АННА 1",
            "annaannaannaanna",
            &long,
        ] {
            assert!(!is_accepted(bad), "{bad}");
        }
    }
}
