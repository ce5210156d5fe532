//! Keeps customers' identifiers out of the reasons in the audit log, which cannot be erased.

use acd::Centre;
use acd::command::{Subject, Submission};
use i18n::{error_text, fold};
use tonic::Status;

use crate::errors;

/// The number of final digits that identify a phone number, whatever its prefixes.
const SUBSCRIBER_DIGITS: usize = 7;
/// The length from which an id is recognised inside a longer word. Shorter ids must stand alone.
const DISTINCTIVE_CHARS_MIN: usize = 7;

/// Rejects a `reason` that contains any of a customer's `ids`.
pub(crate) fn check_reason(reason: Option<&str>, ids: &[impl AsRef<str>]) -> Result<(), Status> {
    let reason = fold(reason.unwrap_or_default());
    match ids.iter().any(|id| mentions(&reason, &fold(id.as_ref()))) {
        true => Err(errors::invalid_argument(error_text!("reason-identifies-customer"))),
        false => Ok(()),
    }
}

/// Rejects an action on a live contact whose reason identifies that contact's customer.
pub(crate) fn check_contact_reason(centre: &Centre, submission: &Submission) -> Result<(), Status> {
    let Subject::Contact(id) = submission.command.metadata().subject else { return Ok(()) };
    let mut ids = centre.contact(id).map(|contact| contact.customers()).unwrap_or_default();
    // The audit entry names the contact in any case.
    ids.retain(|customer| customer != id.as_str());
    check_reason(submission.reason.as_ref().map(|reason| reason.as_str()), &ids)
}

/// Returns whether `text` contains `id`. Both are [folded](fold).
fn mentions(text: &str, id: &str) -> bool {
    // A messenger's id, such as `telegram:123456789`, ends with a number too.
    let number = numbers(id).pop().filter(|_| !id.ends_with(char::is_alphabetic));
    if let Some(number) = number
        && let Some(start) = number.len().checked_sub(SUBSCRIBER_DIGITS)
        && numbers(text).iter().any(|found| found.contains(&number[start..]))
    {
        return true;
    }
    let is_distinctive = id.chars().count() >= DISTINCTIVE_CHARS_MIN;
    let stands_alone = |at: usize| {
        !text[..at].ends_with(char::is_alphanumeric)
            && !text[at + id.len()..].starts_with(char::is_alphanumeric)
    };
    !id.is_empty() && text.match_indices(id).any(|(at, _)| is_distinctive || stands_alone(at))
}

/// Returns the digits of each number in `text`. Only a letter ends a number, not a separator.
fn numbers(text: &str) -> Vec<String> {
    let digits = |part: &str| part.chars().filter(char::is_ascii_digit).collect::<String>();
    text.split(char::is_alphabetic).map(digits).filter(|it| !it.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn identifier_is_recognised_in_any_spelling() {
        for (id, reason) in [
            ("greta@example.org", "Request from Greta@EXAMPLE.org."),
            ("андрій@приклад.укр", "лист від АНДРІЙ@ПРИКЛАД.УКР"),
            ("greta@example.org", "gre\u{200b}ta@example.org"),
            ("+380441234567", "call from (044) 123-45-67"),
            ("+380441234567", "00380.44.123.45.67 asked"),
            ("+380441234567", "tel:１２３４５６７"),
            ("044 123 45 67", "+380441234567"),
            ("telegram:987654321", "user 987654321"),
            ("C-17", "customer c-17, by letter"),
        ] {
            assert!(check_reason(Some(reason), &["other", id]).is_err(), "{reason}");
        }
    }

    #[test]
    fn unrelated_reason_is_accepted() {
        for (id, reason) in [
            ("+380441234567", "ticket 4567 of 2027-01-09"),
            ("+380441234567", "case 123 and case 4567"),
            ("greta@example.org", "reported by dpo@example.org"),
            ("C-17", "ticket abc-170"),
            ("", "request"),
        ] {
            assert!(check_reason(Some(reason), &[id]).is_ok(), "{reason}");
        }
        assert!(check_reason(None, &["+380441234567"]).is_ok());
    }
}
