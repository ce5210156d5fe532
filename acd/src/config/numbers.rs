//! Numbering plans, which normalise telephone numbers so that a customer is recognised however the
//! number is written.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::net::Ipv4Addr;

use super::in_range;
use crate::collections::lists::deduplicated;
use crate::customer_id::{Dialling, canonical, is_withheld, plain};
use crate::rejection::Rejection;

/// The maximum number of digits in a telephone country code.
const COUNTRY_DIGITS_MAX: usize = 3;
/// Maximum digits in an area code or a dialling prefix.
const CODE_DIGITS_MAX: usize = 5;
/// The maximum number of digits in a telephone number (ITU-T E.164, 6.1).
const NUMBER_DIGITS_MAX: u32 = 15;
/// The minimum number of digits for a customer id without a leading 0 to count as a phone number
/// with its country code. Shorter ids may be messenger user ids, which have up to 10 digits.
const INTERNATIONAL_DIGITS_MIN: usize = 11;

/// The origin of a customer id, which determines whether bare digits are treated as a telephone
/// number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NumberSource {
    /// The customer id is a caller id or a number to dial, so bare digits are a telephone number.
    Telephone,
    /// The customer id is the sender of a chat or message, so bare digits may be a messenger's user
    /// id rather than a telephone number.
    Text,
}

/// The telephone numbering plan of a site or of the whole centre, used to expand local and national
/// numbers to E.164.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NumberPlan {
    /// The telephone country code, without `+`, such as `380`.
    pub country: String,
    /// The area code to assume for numbers without one.
    pub area: String,
    /// The international dialling prefix, or empty if there is none.
    pub international: String,
    /// The national (trunk) prefix, or empty if there is none.
    pub national: String,
    /// The number of digits in a telephone number without its area code, or 0 if there is no local
    /// dialling.
    pub local_digits: u8,
}

impl NumberPlan {
    /// Creates a plan with the most common prefixes: 0 for national and 00 for international calls.
    pub fn new(country: &str) -> Self {
        Self {
            country: country.to_owned(),
            area: String::new(),
            international: "00".to_owned(),
            national: "0".to_owned(),
            local_digits: 0,
        }
    }

    /// Validates the numbering plan.
    ///
    /// # Errors
    ///
    /// Fails if the country code, area code or a dialling prefix contains non-digits or is too
    /// long.
    pub fn normalise(self) -> Result<Self, Rejection> {
        let Self { country, area, international, national, local_digits } = &self;
        let is_code =
            |code: &str, most| code.len() <= most && code.bytes().all(|byte| byte.is_ascii_digit());
        if !is_code(country, COUNTRY_DIGITS_MAX) || country.is_empty() || country.starts_with('0') {
            let what = "a country code has 1 to 3 digits, the first of them not 0";
            return Err(Rejection::InvalidConfig { what });
        }
        if ![area, international, national].into_iter().all(|code| is_code(code, CODE_DIGITS_MAX)) {
            let what = "area codes and prefixes of telephone numbers have at most 5 digits";
            return Err(Rejection::InvalidConfig { what });
        }
        in_range("local_digits", u32::from(*local_digits), 0, NUMBER_DIGITS_MAX)?;
        Ok(self)
    }

    /// Expands a telephone number to E.164, such as `+380441234567` for `(044) 123-45-67`.
    ///
    /// Returns `None` if `written` is already in E.164 form, lacks a code that the plan cannot
    /// supply, or is not a number.
    #[doc(alias = "to_e164")]
    pub fn in_full(&self, written: &str) -> Option<String> {
        if written.parse::<Ipv4Addr>().is_ok() {
            // A chat visitor's IP address, whose digits could pass for a North American number.
            return None;
        }
        let Self { country, area, international, national, local_digits } = self;
        let local_digits = usize::from(*local_digits);
        let dialling = Dialling { country, area, international, national, local_digits };
        let whole = dialling.complete(&plain(written))?;
        (whole != written && !is_withheld(written)).then_some(whole)
    }
}

/// Returns the [canonical] customer ids under which contacts of the customer `written` may have
/// been recorded.
///
/// There can be several, because contacts that predate the numbering plan have phone numbers in
/// national form, or without the `+` as some trunks present them. `written` is expanded to E.164
/// with `default_plan` or, failing that, with `site_plans` if they agree on the result.
pub(crate) fn recorded_ids(
    written: &str,
    default_plan: Option<&NumberPlan>,
    site_plans: &[&NumberPlan],
) -> Vec<String> {
    let meant = |number: &str| {
        default_plan.and_then(|plan| plan.in_full(number)).or_else(|| {
            let mut wholes = site_plans.iter().filter_map(|plan| plan.in_full(number));
            let first = wholes.next()?;
            wholes.all(|other| other == first).then_some(first)
        })
    };
    let name = canonical(written).into_owned();
    let is_number = is_unambiguous_number(&name) || written.trim_start().starts_with('(');
    let whole = if is_number { meant(&name) } else { None };
    let whole = whole.unwrap_or_else(|| name.clone());
    let abroad = whole.strip_prefix('+');
    let plans = default_plan.into_iter().chain(site_plans.iter().copied());
    let shown = plans.filter_map(|NumberPlan { country, national, .. }| {
        let rest = abroad?.strip_prefix(country.as_str())?;
        Some([format!("{national}{rest}"), format!("{country}{rest}")])
    });
    let shown = deduplicated(shown.flatten()).into_iter();
    let shown = shown.filter(|it| is_unambiguous_number(it) && meant(it).as_ref() == Some(&whole));
    deduplicated([whole.clone(), name].into_iter().chain(shown))
}

/// Returns whether `customer_id` can only be a telephone number: it starts with 0, or has enough
/// digits to include a country code. Other digit strings may be messenger user ids.
fn is_unambiguous_number(customer_id: &str) -> bool {
    let are_digits = || customer_id.bytes().all(|byte| byte.is_ascii_digit());
    customer_id.starts_with('0') || customer_id.len() >= INTERNATIONAL_DIGITS_MIN && are_digits()
}
