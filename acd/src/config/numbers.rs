//! How telephone numbers are dialled: so one customer is one, however front ends and people write the number.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::net::Ipv4Addr;

use super::in_range;
use crate::naming::{Dialling, canonical, is_withheld, plain};
use crate::record::each_once;
use crate::rejection::Rejection;

/// Digits of a country code.
const COUNTRY_DIGITS_MAX: usize = 3;
/// Digits of an area code, and of a prefix.
const CODE_DIGITS_MAX: usize = 5;
/// Digits of a number (ITU-T E.164, 6.1).
const NUMBER_DIGITS_MAX: u32 = 15;
/// The fewest digits without a 0 before them that are taken for a number with its country code. Ids of messengers have up to 10.
const WHOLE_DIGITS_MIN: usize = 11;

/// Where a text comes from, which decides whether bare digits are a telephone number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NumberSource {
    /// A caller id or a number to dial.
    Telephone,
    /// The sender of a chat or message, which may also be a messenger's user id.
    Text,
}

/// How telephone numbers are dialled at a site, or in the whole centre.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NumberPlan {
    /// The country code, without `+`.
    pub country: String,
    /// The area code, for numbers that are dialled without one.
    pub area: String,
    /// The prefix of a number in another country; empty: there is none.
    pub international: String,
    /// The prefix of a number in another area; empty: there is none.
    pub national: String,
    /// Digits of a number without its area code. 0: there are no such numbers.
    pub local_digits: u8,
}

impl NumberPlan {
    /// A country where numbers are dialled as in most: with 0 before the area code, and 00 before that of a country.
    pub fn new(country: &str) -> Self {
        Self {
            country: country.to_owned(),
            area: String::new(),
            international: "00".to_owned(),
            national: "0".to_owned(),
            local_digits: 0,
        }
    }

    /// Checks limits.
    ///
    /// # Errors
    ///
    /// A code has other signs than digits, or too many of them.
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

    /// A customer's number in full: `+380441234567` for `(044) 123-45-67`. None: it is so already, lacks a code that nobody
    /// knows, or is something else.
    pub fn in_full(&self, written: &str) -> Option<String> {
        if written.parse::<Ipv4Addr>().is_ok() {
            return None; // A visitor of a chat: its digits could be a number of North America.
        }
        let Self { country, area, international, national, local_digits } = self;
        let local_digits = usize::from(*local_digits);
        let dialling = Dialling { country, area, international, national, local_digits };
        let whole = dialling.complete(&plain(written))?;
        (whole != written && !is_withheld(written)).then_some(whole)
    }
}

/// The names under which a customer may be recorded who is asked for as `written`, each in its [canonical] form. Contacts from
/// before there was a plan have numbers as they are dialled in the country, or without the `+`, as some lines show them.
///
/// `general` is the plan of the settings, by which people write numbers. Those of `sites` count where none contradicts another.
pub(crate) fn recorded_names(
    written: &str,
    general: Option<&NumberPlan>,
    sites: &[&NumberPlan],
) -> Vec<String> {
    let meant = |number: &str| {
        general.and_then(|plan| plan.in_full(number)).or_else(|| {
            let mut wholes = sites.iter().filter_map(|plan| plan.in_full(number));
            let first = wholes.next()?;
            wholes.all(|other| other == first).then_some(first)
        })
    };
    let name = canonical(written).into_owned();
    let is_number = is_no_id(&name) || written.trim_start().starts_with('(');
    let whole = if is_number { meant(&name) } else { None };
    let whole = whole.unwrap_or_else(|| name.clone());
    let abroad = whole.strip_prefix('+');
    let plans = general.into_iter().chain(sites.iter().copied());
    let shown = plans.filter_map(|NumberPlan { country, national, .. }| {
        let rest = abroad?.strip_prefix(country.as_str())?;
        Some([format!("{national}{rest}"), format!("{country}{rest}")])
    });
    let shown = each_once(shown.flatten()).into_iter();
    let shown = shown.filter(|it| is_no_id(it) && meant(it).as_ref() == Some(&whole));
    each_once([whole.clone(), name].into_iter().chain(shown))
}

/// Whether it can only be a number, as it is dialled or with its country code. Other digits may be the id that a messenger gives
/// somebody.
fn is_no_id(name: &str) -> bool {
    let are_digits = || name.bytes().all(|byte| byte.is_ascii_digit());
    name.starts_with('0') || name.len() >= WHOLE_DIGITS_MIN && are_digits()
}
