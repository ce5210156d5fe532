//! Completes telephone numbers to E.164, from a configured [`NumberPlan`] and libphonenumber's
//! data.
//!
//! Dialled digits have several possible readings: international, local, national. The first one
//! that libphonenumber knows as a valid number wins. If there is none, the first one that the
//! prefixes allow is used, so that test numbers and ranges newer than the data are still completed.

mod classification;

use std::net::Ipv4Addr;

use acd::board::Board;
use acd::config::{NumberPlan, NumberSource};
use acd::customer_id::{is_bare_number, is_withheld, plain, without_fillers};
use acd::rejection::Rejection;
use phonenumber::metadata::DATABASE;
use phonenumber::{Metadata, Mode, PhoneNumber};

pub use self::classification::{classify, readings};
use crate::fold;
use crate::idn::{with_ascii_domain, with_unicode_domain};

/// The valid digit counts of a telephone number, including its country code (ITU-T E.164, 6.1).
/// Shorter numbers are extensions or service numbers.
const E164_DIGITS: std::ops::RangeInclusive<usize> = 8..=15;
/// Maximum length in bytes of a text that is parsed as a telephone number.
const TEXT_BYTES_MAX: usize = 200;
/// Maximum number of digits in a dialled telephone number, including any dialling prefix and
/// carrier code.
const DIALLED_DIGITS_MAX: usize = 22;
/// Maximum number of digits in a messaging app's user id. A longer digit string is treated as a
/// telephone number.
const MESSENGER_ID_DIGITS_MAX: usize = 10;
/// The default international dialling prefix of a `NumberPlan`.
///
/// A plan does not record whether this value was configured explicitly, so the country's actual
/// prefix is tried first.
const DEFAULT_INTERNATIONAL_PREFIX: &str = "00";
const DEFAULT_NATIONAL: &str = "0";

/// Validates and normalises a telephone numbering plan from a settings file.
///
/// # Errors
///
/// Fails if [`NumberPlan::normalise`] fails, or if the area code includes the national prefix.
pub fn check_plan(plan: NumberPlan) -> Result<NumberPlan, Rejection> {
    let plan = plan.normalise()?;
    // Where there is no national prefix, as in Italy, the 0 belongs to the area code.
    if plan.area.starts_with('0') && national_prefix(&plan).is_some() {
        let what = "specify the area code without the national prefix: 44, not 044";
        return Err(Rejection::InvalidConfig { what });
    }
    Ok(plan)
}

/// Returns whether `code` is an assigned country calling code.
///
/// Settings with an unassigned code, such as `38` instead of `380`, are accepted with a warning.
/// Their numbers are converted to E.164 using only the configured prefixes.
pub fn is_country_code(code: &str) -> bool {
    region_metadata(&NumberPlan::new(code)).is_some()
}

/// Loads libphonenumber's metadata in advance, so that the first telephone call is not delayed by
/// it.
pub fn preload_metadata() {
    // The first access parses the plans of all countries.
    DATABASE.region(&1);
}

/// Converts a customer's telephone number or URI, such as `tel:(044) 123-45-67`, to E.164.
///
/// Returns `None` if `input` is already in E.164, is a withheld caller ID, or is not a telephone
/// number.
pub fn to_e164(plan: &NumberPlan, input: &str, source: NumberSource) -> Option<String> {
    // A chat visitor's IP address could be read as a North American number.
    if input.len() > TEXT_BYTES_MAX || input.parse::<Ipv4Addr>().is_ok() || is_withheld(input) {
        return None;
    }
    let folded = fold(input);
    let name = plain(&folded);
    let full = match name.strip_prefix('+') {
        // `plain` took 00 for the international prefix, which may be longer here.
        Some(rest) if !folded.contains('+') => dialled_to_e164(plan, &format!("00{rest}"), source),
        _ if has_separators(&folded) => dialled_to_e164(plan, &name, NumberSource::Telephone),
        _ => dialled_to_e164(plan, &name, source),
    };
    full.filter(|full| full != input)
}

/// Converts dialled digits, with or without separators, to an E.164 telephone number. Returns
/// `None` for an extension or for text that is not a number.
pub fn dialled_to_e164(plan: &NumberPlan, dialled: &str, source: NumberSource) -> Option<String> {
    let digits = without_fillers(dialled);
    if let Some(rest) = digits.strip_prefix('+') {
        let full = e164(&[rest])?;
        // People leave the national prefix in: +380 044.
        let has_zero = match rest.strip_prefix(&plan.country) {
            Some(national) => national.starts_with('0'),
            None => rest[1..=3].contains('0'),
        };
        return Some(has_zero.then(|| validate_international(&full)).flatten().unwrap_or(full));
    }
    if digits.len() > DIALLED_DIGITS_MAX || !is_digits(&digits) {
        return None;
    }
    let NumberPlan { country, area, international, national, local_digits } = plan;
    let is_number = source == NumberSource::Telephone || cannot_be_messenger_id(dialled);
    let region = region_metadata(plan).filter(|_| is_number);
    let behind = |prefix: &str| {
        digits.strip_prefix(prefix).filter(|rest| !prefix.is_empty() && !rest.starts_with('0'))
    };
    let abroad = |prefix: &str| e164(&[behind(prefix)?]);
    let inland = |prefix: &str| e164(&[country, behind(prefix)?]);
    let exit_code = region.and_then(|region| region.international_prefix()?.find(&digits));
    // No subscriber number begins with the 0 that announces an area code.
    let has_prefix =
        digits.starts_with('0') && (!area.is_empty() || national_prefix(plan).is_some());
    let is_local = digits.len() == usize::from(*local_digits) && !has_prefix;
    let lacks_plus =
        digits.starts_with(country) && digits.len() >= country.len() + E164_DIGITS.start();
    let readings = [
        abroad(international).filter(|_| international != DEFAULT_INTERNATIONAL_PREFIX),
        exit_code.and_then(|code| abroad(code.as_str())),
        abroad(DEFAULT_INTERNATIONAL_PREFIX),
        is_local.then(|| format!("+{country}{area}{digits}")),
        e164(&[&digits]).filter(|_| lacks_plus),
        inland(national).filter(|_| national != DEFAULT_NATIONAL),
    ];
    let last = [region.and_then(|region| inland(region.national_prefix()?)), inland(national)];
    let first_valid = |readings: &[Option<String>]| {
        readings.iter().flatten().find_map(|it| validate_international(it))
    };
    first_valid(&readings)
        .or_else(|| parse_national(region?, &digits))
        .or_else(|| first_valid(&last))
        .or_else(|| parse_without_prefix(region?, &digits))
        .or_else(|| readings.into_iter().chain(last).flatten().next())
}

/// Converts a telephone number to E.164 using the contact centre's numbering plan. Falls back to
/// the sites' plans, provided that their results agree.
fn to_e164_with_centre_plans(board: &Board, input: &str) -> Option<String> {
    let (general, sites) = board.number_plans();
    let by = |plan: &NumberPlan| to_e164(plan, input, NumberSource::Telephone);
    general.and_then(by).or_else(|| {
        let mut all = sites.iter().copied().filter_map(by);
        all.next().filter(|first| all.all(|other| other == *first))
    })
}

/// Normalises a customer id to the form used in new records.
///
/// A telephone number is converted to E.164. Any other id is converted to its
/// [canonical](acd::customer_id::canonical) form, with the domain of an address in Unicode.
pub fn normalise_customer_id(board: &Board, customer: &str) -> String {
    let (general, sites) = board.number_plans();
    let mut plans = general.into_iter().chain(sites.iter().copied());
    // Digits that may be an id are not completed, unless level 4 stored that number as these
    // digits.
    let is_number =
        cannot_be_messenger_id(customer) || plans.all(|plan| plan.in_full(customer).is_none());
    let full = is_number.then(|| to_e164_with_centre_plans(board, customer)).flatten();
    full.unwrap_or_else(|| with_unicode_domain(customer))
}

/// Returns every [canonical](acd::customer_id::canonical) id under which existing records may refer
/// to `customer`.
///
/// This includes the Unicode and Punycode forms of an internationalised domain, and the incorrect
/// E.164 numbers that feature level 4 derived from the same digits.
/// The ids that agents have linked to the customer follow, in the same forms.
pub fn customer_id_variants(board: &Board, customer: &str) -> Vec<String> {
    let mut names = spellings_of(board, customer);
    for linked in linked_customer_ids(board, customer) {
        add_missing(&mut names, spellings_of(board, &linked));
    }
    names
}

/// Returns the other ids that agents have linked to a customer.
pub fn linked_customer_ids(board: &Board, customer: &str) -> Vec<String> {
    let (own, mut linked) = (spellings_of(board, customer), Vec::new());
    let ids = board.customer_links(&own).into_iter().flat_map(|link| [&link.alias, &link.customer]);
    add_missing(&mut linked, ids.map(ToString::to_string).filter(|id| !own.contains(id)));
    linked
}

fn spellings_of(board: &Board, customer: &str) -> Vec<String> {
    let mut names = board.names_of(customer);
    let (general, sites) = board.number_plans();
    let plans = || general.into_iter().chain(sites.iter().copied());
    let resolve = |written: &str| to_e164_with_centre_plans(board, written);
    let full = normalise_customer_id(board, customer);
    if full.contains('@') {
        add_missing(&mut names, [with_ascii_domain(&full), full]);
        return names;
    }
    let Some(digits) = full.strip_prefix('+').filter(|it| is_digits(it)) else { return names };
    if plans().next().is_none() {
        // Caller ids are then stored as the carrier sent them.
        let national = phonenumber::parse(None, &full).ok().as_ref().map(national_digits);
        let national = national.filter(|it| is_bare_number(it));
        add_missing(&mut names, national.into_iter().chain([digits.into(), format!("00{digits}")]));
        return names;
    }
    let mut more = board.names_of(&full);
    for plan in plans() {
        for dialled in dialled_forms(plan, &full) {
            let means_it =
                || to_e164(plan, &dialled, NumberSource::Telephone).as_ref() == Some(&full);
            match plan.in_full(&dialled) {
                Some(old) if old != full && means_it() && is_unassigned(plan, &old) => {
                    more.push(old)
                }
                None if means_it() && resolve(&dialled).as_ref() == Some(&full) => {
                    more.push(dialled)
                }
                _ => {}
            }
        }
    }
    add_missing(&mut names, more);
    names
}

fn add_missing(names: &mut Vec<String>, more: impl IntoIterator<Item = String>) {
    for name in more {
        if !names.contains(&name) {
            names.push(name);
        }
    }
}

/// Returns the digit strings with which the E.164 number `number` can be dialled under `plan`.
fn dialled_forms(plan: &NumberPlan, number: &str) -> Vec<String> {
    let digits = &number[1..];
    let preferred = region_metadata(plan).and_then(|region| {
        let only = region.international_prefix().map(|pattern| pattern.as_str());
        region.preferred_international_prefix().or(only).filter(|prefix| is_digits(prefix))
    });
    let exit_codes = preferred.into_iter().chain([plan.international.as_str()]);
    let mut forms: Vec<_> = exit_codes.map(|code| format!("{code}{digits}")).collect();
    if let Some(national) = digits.strip_prefix(&plan.country) {
        forms.push(format!("{}{national}", plan.national));
        forms.extend(phonenumber::parse(None, number).ok().as_ref().map(national_digits));
    }
    forms.dedup();
    forms
}

/// Returns whether `number`, the result of an incorrect conversion to E.164, is unassigned and
/// therefore cannot belong to another customer.
fn is_unassigned(plan: &NumberPlan, number: &str) -> bool {
    let local = number.strip_prefix(&format!("+{}{}", plan.country, plan.area));
    local.is_some_and(|local| !plan.area.is_empty() && local.starts_with('0'))
        || validate_international(number).is_none_or(|valid| valid != number)
}

/// Parses `digits` as a national telephone number of `region`, allowing for carrier codes and
/// mobile prefixes, and returns it in E.164.
fn parse_national(region: &Metadata, digits: &str) -> Option<String> {
    let number = phonenumber::parse(region.id().parse().ok(), digits).ok()?;
    // libphonenumber also accepts a number that lacks a required prefix, and in Germany nearly any
    // digits are one.
    let is_dialable =
        || number.national().to_string() != digits || national_digits(&number) == digits;
    e164(&[&number.code().value().to_string(), &number.national().to_string()])
        .filter(|_| number.is_valid() && is_dialable())
}

/// Parses a telephone number dialled without any prefix, and returns it in E.164. Handles numbers
/// that begin with the digits of the country code, which [`parse_national`] misses.
fn parse_without_prefix(region: &Metadata, digits: &str) -> Option<String> {
    let full = e164(&[&region.country_code().to_string(), digits])?;
    let number = phonenumber::parse(None, &full).ok()?;
    let is_whole = number.is_valid() && number.national().to_string() == digits;
    (is_whole && national_digits(&number) == digits).then_some(full)
}

/// Returns the digits of a telephone number in its national format.
fn national_digits(number: &PhoneNumber) -> String {
    number.format().mode(Mode::National).to_string().replace(|c: char| !c.is_ascii_digit(), "")
}

/// Validates an international (`+`) telephone number and returns it in E.164, without any stray
/// national prefix. Returns `None` if it is not in an assigned range.
fn validate_international(international: &str) -> Option<String> {
    let number = phonenumber::parse(None, international).ok().filter(PhoneNumber::is_valid)?;
    Some(number.format().mode(Mode::E164).to_string())
}

fn e164(parts: &[&str]) -> Option<String> {
    let digits = parts.concat();
    (E164_DIGITS.contains(&digits.len()) && is_digits(&digits)).then(|| format!("+{digits}"))
}

/// Returns libphonenumber's metadata for the main region with the country code of `plan`. Regions
/// that share a code also share their dialling prefixes.
fn region_metadata(plan: &NumberPlan) -> Option<&'static Metadata> {
    DATABASE.by_code(&plan.country.parse::<u16>().ok()?)?.first().copied()
}

fn national_prefix(plan: &NumberPlan) -> Option<&'static str> {
    region_metadata(plan)?.national_prefix()
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn has_separators(text: &str) -> bool {
    without_fillers(text.trim()) != text.trim()
}

/// Returns whether `text` cannot be a messaging app's numeric user id, so that it is safe to parse
/// as a telephone number.
fn cannot_be_messenger_id(text: &str) -> bool {
    !is_digits(text) || text.starts_with('0') || text.len() > MESSENGER_ID_DIGITS_MAX
}

#[cfg(test)]
mod tests;
