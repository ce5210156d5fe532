//! Completes telephone numbers to E.164, from a configured [`NumberPlan`] and libphonenumber's data.
//!
//! Dialled digits have several possible readings: international, local, national. The first one that libphonenumber knows as a
//! valid number wins. If there is none, the first one that the prefixes allow is used, so that test numbers and ranges newer than
//! the data are still completed.

use std::net::Ipv4Addr;

use acd::board::Board;
use acd::config::{NumberPlan, NumberSource};
use acd::customer_id::{is_withheld, plain, without_fillers};
use acd::rejection::Rejection;
use phonenumber::metadata::DATABASE;
use phonenumber::{Metadata, Mode, PhoneNumber};

use crate::fold;
use crate::idn::{with_ascii_domain, with_unicode_domain};

/// Digits of a number with its country code (ITU-T E.164, 6.1). Shorter ones are extensions and service numbers.
const FULL_DIGITS: std::ops::RangeInclusive<usize> = 8..=15;
/// The longest text that is read as a number, in bytes.
const TEXT_BYTES_MAX: usize = 200;
/// Digits of a number together with a prefix and a carrier code.
const DIALLED_DIGITS_MAX: usize = 22;
/// Messengers' user ids have up to this many digits.
const ID_DIGITS_MAX: usize = 10;
/// The prefixes of [`NumberPlan::new`]. A plan does not record whether they were chosen, so the country's own take precedence.
const DEFAULT_INTERNATIONAL: &str = "00";
const DEFAULT_NATIONAL: &str = "0";

/// Validates a plan from a settings file.
///
/// # Errors
///
/// Those of [`NumberPlan::normalise`], and an area code that includes the national prefix.
pub fn check_plan(plan: NumberPlan) -> Result<NumberPlan, Rejection> {
    let plan = plan.normalise()?;
    // Where there is no national prefix, as in Italy, the 0 belongs to the area code.
    if plan.area.starts_with('0') && national_prefix(&plan).is_some() {
        let what = "specify the area code without the national prefix: 44, not 044";
        return Err(Rejection::InvalidConfig { what });
    }
    Ok(plan)
}

/// Whether a country has this calling code. Settings with any other code, such as `38` for `380`, are valid but get a warning:
/// their numbers are completed by the prefixes alone.
pub fn is_country_code(code: &str) -> bool {
    region(&NumberPlan::new(code)).is_some()
}

/// Loads libphonenumber's data now, so that the first call does not wait for it.
pub fn preload(plan: &NumberPlan) {
    region(plan);
}

/// Completes a customer's number or address, such as `tel:(044) 123-45-67`.
///
/// Returns `None` if the text is complete already, is withheld, or is not a telephone number.
pub fn complete(plan: &NumberPlan, written: &str, source: NumberSource) -> Option<String> {
    // A chat visitor's IP address could be read as a North American number.
    if written.len() > TEXT_BYTES_MAX || written.parse::<Ipv4Addr>().is_ok() || is_withheld(written)
    {
        return None;
    }
    let folded = fold(written);
    let name = plain(&folded);
    let full = match name.strip_prefix('+') {
        // `plain` took 00 for the international prefix, which may be longer here.
        Some(rest) if !folded.contains('+') => complete_dialled(plan, &format!("00{rest}"), source),
        _ if has_separators(&folded) => complete_dialled(plan, &name, NumberSource::Telephone),
        _ => complete_dialled(plan, &name, source),
    };
    full.filter(|full| full != written)
}

/// Returns the E.164 form of digits with or without separators, or `None` for an extension or any other text.
pub fn complete_dialled(plan: &NumberPlan, dialled: &str, source: NumberSource) -> Option<String> {
    let digits = without_fillers(dialled);
    if let Some(rest) = digits.strip_prefix('+') {
        let full = e164(&[rest])?;
        // People leave the national prefix in: +380 044.
        let has_zero = match rest.strip_prefix(&plan.country) {
            Some(national) => national.starts_with('0'),
            None => rest[1..=3].contains('0'),
        };
        return Some(has_zero.then(|| validated(&full)).flatten().unwrap_or(full));
    }
    if digits.len() > DIALLED_DIGITS_MAX || !is_digits(&digits) {
        return None;
    }
    let NumberPlan { country, area, international, national, local_digits } = plan;
    let is_number = source == NumberSource::Telephone || cannot_be_id(dialled);
    let region = region(plan).filter(|_| is_number);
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
        digits.starts_with(country) && digits.len() >= country.len() + FULL_DIGITS.start();
    let readings = [
        abroad(international).filter(|_| international != DEFAULT_INTERNATIONAL),
        exit_code.and_then(|code| abroad(code.as_str())),
        abroad(DEFAULT_INTERNATIONAL),
        is_local.then(|| format!("+{country}{area}{digits}")),
        e164(&[&digits]).filter(|_| lacks_plus),
        inland(national).filter(|_| national != DEFAULT_NATIONAL),
    ];
    let last = [region.and_then(|region| inland(region.national_prefix()?)), inland(national)];
    let first_valid =
        |readings: &[Option<String>]| readings.iter().flatten().find_map(|it| validated(it));
    first_valid(&readings)
        .or_else(|| parse_national(region?, &digits))
        .or_else(|| first_valid(&last))
        .or_else(|| without_prefix(region?, &digits))
        .or_else(|| readings.into_iter().chain(last).flatten().next())
}

/// Completes a telephone number by the plan of the settings, or else by those of the sites if they agree.
fn complete_in_centre(board: &Board, written: &str) -> Option<String> {
    let (general, sites) = board.number_plans();
    let by = |plan: &NumberPlan| complete(plan, written, NumberSource::Telephone);
    general.and_then(by).or_else(|| {
        let mut all = sites.iter().copied().filter_map(by);
        all.next().filter(|first| all.all(|other| other == *first))
    })
}

/// Returns the name under which a customer is recorded today: the number in E.164, or else the
/// [canonical](acd::customer_id::canonical) form, with the domain of an address in Unicode.
pub fn primary_name(board: &Board, customer: &str) -> String {
    let (general, sites) = board.number_plans();
    let mut plans = general.into_iter().chain(sites.iter().copied());
    // Digits that may be an id are not completed, unless level 4 stored that number as these digits.
    let is_number = cannot_be_id(customer) || plans.all(|plan| plan.in_full(customer).is_none());
    let full = is_number.then(|| complete_in_centre(board, customer)).flatten();
    full.unwrap_or_else(|| with_unicode_domain(customer))
}

/// Returns every name under which records may have the customer who is looked up as `customer`, each in its
/// [canonical](acd::customer_id::canonical) form.
///
/// That includes both forms of an internationalised domain, and the wrong numbers that feature level 4 made of the same digits.
pub fn recorded_names(board: &Board, customer: &str) -> Vec<String> {
    let mut names = board.names_of(customer);
    let (general, sites) = board.number_plans();
    let plans = || general.into_iter().chain(sites.iter().copied());
    let resolve = |written: &str| complete_in_centre(board, written);
    let full = primary_name(board, customer);
    if full.contains('@') {
        add_missing(&mut names, [with_ascii_domain(&full), full]);
        return names;
    }
    if plans().next().is_none() || !full.strip_prefix('+').is_some_and(is_digits) {
        return names;
    }
    let mut more = board.names_of(&full);
    for plan in plans() {
        for dialled in dialled_forms(plan, &full) {
            let means_it =
                || complete(plan, &dialled, NumberSource::Telephone).as_ref() == Some(&full);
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

/// The digits that may be dialled for a number in E.164 under a plan.
fn dialled_forms(plan: &NumberPlan, full: &str) -> Vec<String> {
    let digits = &full[1..];
    let preferred = region(plan).and_then(|region| {
        let only = region.international_prefix().map(|pattern| pattern.as_str());
        region.preferred_international_prefix().or(only).filter(|prefix| is_digits(prefix))
    });
    let exit_codes = preferred.into_iter().chain([plan.international.as_str()]);
    let mut forms: Vec<_> = exit_codes.map(|code| format!("{code}{digits}")).collect();
    if let Some(national) = digits.strip_prefix(&plan.country) {
        forms.push(format!("{}{national}", plan.national));
        forms.extend(phonenumber::parse(None, full).ok().as_ref().map(national_digits));
    }
    forms.dedup();
    forms
}

/// Whether a wrongly completed number cannot belong to another customer.
fn is_unassigned(plan: &NumberPlan, full: &str) -> bool {
    let local = full.strip_prefix(&format!("+{}{}", plan.country, plan.area));
    local.is_some_and(|local| !plan.area.is_empty() && local.starts_with('0'))
        || validated(full).is_none_or(|valid| valid != full)
}

/// Reads digits by the national rules of a region, which include carrier codes and mobile prefixes.
fn parse_national(region: &Metadata, digits: &str) -> Option<String> {
    let number = phonenumber::parse(region.id().parse().ok(), digits).ok()?;
    // libphonenumber also accepts a number that lacks a required prefix, and in Germany nearly any digits are one.
    let is_dialable =
        || number.national().to_string() != digits || national_digits(&number) == digits;
    e164(&[&number.code().value().to_string(), &number.national().to_string()])
        .filter(|_| number.is_valid() && is_dialable())
}

/// Reads digits that are dialled without a prefix. [`parse_national`] misses those that begin like the country code.
fn without_prefix(region: &Metadata, digits: &str) -> Option<String> {
    let full = e164(&[&region.country_code().to_string(), digits])?;
    let number = phonenumber::parse(None, &full).ok()?;
    let is_whole = number.is_valid() && number.national().to_string() == digits;
    (is_whole && national_digits(&number) == digits).then_some(full)
}

/// The digits of a number as it is written within its country.
fn national_digits(number: &PhoneNumber) -> String {
    number.format().mode(Mode::National).to_string().replace(|c: char| !c.is_ascii_digit(), "")
}

/// Returns a `+` number without a stray national prefix, if it is in an assigned range.
fn validated(full: &str) -> Option<String> {
    let number = phonenumber::parse(None, full).ok().filter(PhoneNumber::is_valid)?;
    Some(number.format().mode(Mode::E164).to_string())
}

fn e164(parts: &[&str]) -> Option<String> {
    let digits = parts.concat();
    (FULL_DIGITS.contains(&digits.len()) && is_digits(&digits)).then(|| format!("+{digits}"))
}

/// The main region of a plan's country code. Regions that share a code also share their prefixes.
fn region(plan: &NumberPlan) -> Option<&'static Metadata> {
    DATABASE.by_code(&plan.country.parse::<u16>().ok()?)?.first().copied()
}

fn national_prefix(plan: &NumberPlan) -> Option<&'static str> {
    region(plan)?.national_prefix()
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn has_separators(text: &str) -> bool {
    without_fillers(text.trim()) != text.trim()
}

/// Whether a text cannot be the user id of a messenger.
fn cannot_be_id(text: &str) -> bool {
    !is_digits(text) || text.starts_with('0') || text.len() > ID_DIGITS_MAX
}

#[cfg(test)]
mod tests;
