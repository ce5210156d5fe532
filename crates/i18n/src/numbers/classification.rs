//! Determines what a number reaches, for the outbound gate.

use std::collections::BTreeSet;

use acd::command::{ClassifiedNumber, NumberKind};
use acd::config::{NumberPlan, NumberSource, PhoneNumber};
use acd::customer_id::{is_withheld, plain, without_fillers};
use acd::features::do_not_call::DIGITS_MIN;
use phonenumber::metadata::{DATABASE, Descriptor};
use phonenumber::{Mode, Type};

use super::{TEXT_BYTES_MAX, to_e164};
use crate::fold;

/// The leading digits that name a premium-rate service, such as 900.
const SERVICE_CODE_DIGITS: usize = 3;
/// The length of the longest usual dialling prefixes, such as 0011, or 9 for a trunk and then 011.
const PREFIX_DIGITS_MAX: usize = 4;

/// Reads the number `written` as a site with `plan` would dial it. Returns `None` for text that is
/// not a number, such as a SIP address.
pub fn classify(plan: Option<&NumberPlan>, written: &str) -> Option<ClassifiedNumber> {
    if written.len() > TEXT_BYTES_MAX {
        return None;
    }
    let folded = fold(written);
    let digits = without_fillers(&folded);
    let full = plan.and_then(|plan| to_e164(plan, written, NumberSource::Telephone));
    let number = full.unwrap_or_else(|| without_fillers(&plain(&folded)));
    let (number, kind) = match number.starts_with('+') {
        true if is_withheld(&number) => (number, NumberKind::Impossible),
        true => classify_international(&number).unwrap_or((number, NumberKind::Impossible)),
        false if number.len() < DIGITS_MIN => (number, NumberKind::Short),
        false if plan.is_some() => (number, NumberKind::Impossible),
        false => (number, NumberKind::Incomplete),
    };
    // An extension or an emergency number may begin like a dialling prefix, as 000 does.
    let is_short = digits.len() < DIGITS_MIN && !digits.starts_with('+');
    let (number, kind) = match kind {
        NumberKind::Impossible if is_short => (digits, NumberKind::Short),
        _ => (number, kind),
    };
    Some(ClassifiedNumber { number: PhoneNumber::new(&number).ok()?, kind })
}

/// Returns the E.164 candidates for the [incomplete](NumberKind::Incomplete) number `digits`, with
/// every country code and without up to four digits of dialling prefix.
pub fn readings(digits: &str) -> Vec<String> {
    let codes: BTreeSet<_> = DATABASE.iter().map(|it| it.country_code().to_string()).collect();
    let rests = (0..=PREFIX_DIGITS_MAX).filter_map(|prefix| digits.get(prefix..));
    let mut all = Vec::new();
    for rest in rests.filter(|rest| rest.len() >= DIGITS_MIN) {
        all.push(format!("+{rest}"));
        all.extend(codes.iter().map(|code| format!("+{code}{rest}")));
    }
    all
}

/// Returns `number` in E.164 with its kind, or `None` if it is impossible.
fn classify_international(number: &str) -> Option<(String, NumberKind)> {
    let parsed = phonenumber::parse(None, number).ok()?;
    let national = parsed.national().to_string();
    let regions = DATABASE.by_code(&parsed.code().value())?;
    let is_premium = |it: &Descriptor| {
        let code = it.example().and_then(|example| example.get(..SERVICE_CODE_DIGITS));
        code.is_some_and(|code| national.starts_with(code))
    };
    let has_length = |it: &Descriptor| it.possible_length().contains(&(national.len() as u16));
    let mut plans = regions.iter().map(|region| region.descriptors());
    let kind = match parsed.number_type(&DATABASE) {
        Type::PremiumRate => NumberKind::Premium,
        _ if parsed.is_valid() => NumberKind::Public,
        // The range may have been assigned since the data was published.
        _ if plans.clone().any(|it| it.premium_rate().is_some_and(is_premium)) => {
            NumberKind::Premium
        }
        _ => plans
            .any(|it| {
                it.general().is_match(&national)
                    && it.fixed_line().into_iter().chain(it.mobile()).any(has_length)
            })
            .then_some(NumberKind::Public)?,
    };
    Some((parsed.format().mode(Mode::E164).to_string(), kind))
}

#[cfg(test)]
mod tests {
    use NumberKind::{Impossible, Incomplete, Premium, Public, Short};

    use super::*;

    fn read(country: Option<&str>, written: &str) -> Option<(String, NumberKind)> {
        let found = classify(country.map(NumberPlan::new).as_ref(), written)?;
        Some((found.number.as_str().to_owned(), found.kind))
    }

    #[test]
    fn every_spelling_gives_the_same_number() {
        let expected = Some(("+380441234567".to_owned(), Public));
        let international = [
            "+380441234567",
            "+380 (44) 123-45-67",
            "+380 044 123 45 67",
            "00380441234567",
            "tel:+380441234567",
            "＋３８０４４１２３４５６７",
        ];
        for written in international {
            assert_eq!(read(None, written), expected, "{written}");
            assert_eq!(read(Some("49"), written), expected, "{written}");
        }
        for written in international.into_iter().chain(["044 123 45 67", "380441234567"]) {
            assert_eq!(read(Some("380"), written), expected, "{written}");
        }
    }

    #[test]
    fn numbers_are_classified() {
        for (country, written, kind) in [
            ("380", "0900212345", Premium),
            ("380", "0900123456", Premium),
            ("380", "+1 900 234 5678", Premium),
            ("44", "0901 234 5678", Premium),
            ("49", "0900 1234567", Premium),
            ("380", "0800123456", Public),
            ("1", "909 234 5678", Public),
            ("47", "911 23 456", Public),
            ("39", "06 1234 5678", Public),
            ("380", "+39 06 1234 5678", Public),
            // An unassigned range with the length of a subscriber's number.
            ("380", "0401234567", Public),
            ("380", "067123456", Impossible),
            ("380", "06712345690", Impossible),
            ("380", "1234567", Impossible),
            ("380", "+999123456789", Impossible),
            ("380", "+112", Impossible),
            ("1", "+1 000 000 0000", Impossible),
            ("380", "112", Short),
            ("1", "911", Short),
            ("61", "000", Short),
            ("380", "0012", Short),
            ("380", "012345", Short),
            ("49", "201", Short),
        ] {
            assert_eq!(read(Some(country), written).map(|it| it.1), Some(kind), "{written}");
        }
    }

    #[test]
    fn national_number_is_incomplete_without_a_plan() {
        assert_eq!(read(None, "044 123 45 67"), Some(("0441234567".to_owned(), Incomplete)));
        assert_eq!(read(None, "112"), Some(("112".to_owned(), Short)));
    }

    #[test]
    fn incomplete_number_is_read_in_every_country() {
        for digits in ["0441234567", "441234567", "380441234567", "90441234567", "011380441234567"]
        {
            assert!(readings(digits).contains(&"+380441234567".to_owned()), "{digits}");
        }
        assert!(!readings("0671234567").contains(&"+380441234567".to_owned()));
    }

    #[test]
    fn text_is_not_classified() {
        for written in ["", "anonymous", "sip:desk@example.org", &"1".repeat(300)] {
            assert_eq!(read(Some("380"), written), None, "{written}");
        }
    }
}
