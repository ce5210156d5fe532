//! Who is who by what was written: one customer is one, however a number or an address is written, and whoever withholds it
//! is nobody.
//!
//! Only what is compared has this form. Attributes stay as front ends sent them, but for numbers that the centre
//! [completes](crate::config::NumberPlan).

mod folding;
mod unicode_14;

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use core::net::IpAddr;

use folding::{Case, normalise};

/// What stands in the place of a number or address that is withheld or not known: words of telephone systems (RFC 3323, 3GPP
/// TS 23.003), the name that an Asterisk without a number gives itself, and what programs write into an empty field.
const NOBODY: [&str; 13] = [
    "anonymous",
    "asterisk",
    "blocked",
    "none",
    "notavailable",
    "null",
    "private",
    "restricted",
    "unavailable",
    "undefined",
    "unknown",
    "withheld",
    "number withheld",
];
/// What may stand before an address: `sip:anna@example.com`.
const SCHEMES: [&str; 5] = ["mailto", "sip", "sips", "tel", "whatsapp"];
/// The fewest digits of a number with its country code, and of one without it.
const INTERNATIONAL_MIN: usize = 8;
const NATIONAL_MIN: usize = 7;
/// The most digits of a number (ITU-T E.164, 6.1).
const DIGITS_MAX: usize = 15;

/// The form in which numbers, addresses and ids of customers are compared: `anna@example.com` for `Anna <Anna@Example.com>`, and
/// `+380441234567` for `00380 (44) 123-45-67`. Ids stay as they are.
pub fn plain(written: &str) -> Cow<'_, str> {
    let text = written.trim_matches(|c: char| c.is_whitespace() || is_mark(c));
    let in_brackets = text.strip_suffix('>').and_then(|text| text.rsplit_once('<'));
    let text = in_brackets.map_or(text, |(_, address)| address);
    let is_scheme = |before: &str| SCHEMES.iter().any(|known| before.eq_ignore_ascii_case(known));
    let text = match text.split_once(':') {
        Some((scheme, address)) if is_scheme(scheme) => address,
        _ => text,
    };
    match text.split_once('@') {
        // `+380441234567@provider.example`
        Some((user, _)) if user.starts_with('+') => {
            number(user).unwrap_or_else(|| Cow::Owned(text.to_ascii_lowercase()))
        }
        Some(_) if text.bytes().any(|byte| byte.is_ascii_uppercase()) => {
            Cow::Owned(text.to_ascii_lowercase())
        }
        Some(_) => Cow::Borrowed(text),
        None => number(text).unwrap_or(Cow::Borrowed(text)),
    }
}

/// The [plain] form, normalised so that names which look the same are equal: `анна@приклад.укр` for `Анна@Приклад.укр`. Only
/// addresses lose their letter case.
///
/// Reads always use this form; replicated state does from feature level 5. The result never changes between releases.
pub fn canonical(written: &str) -> Cow<'_, str> {
    let name = plain(written);
    if name.is_ascii() {
        return name;
    }
    Cow::Owned(normalise(&name, if name.contains('@') { Case::Fold } else { Case::Keep }))
}

/// A telephone number without the signs between its digits, with `+` before its country code. None: it may be something else,
/// such as an IP address, or an id with parts of any length, which would be somebody else's without the signs.
fn number(text: &str) -> Option<Cow<'_, str>> {
    if text.strip_prefix('+').is_some_and(|digits| has(digits, INTERNATIONAL_MIN)) {
        return Some(Cow::Borrowed(text));
    }
    if !text.starts_with(['+', '0', '(']) {
        return None;
    }
    let digits = without_fillers(text);
    let abroad = digits.strip_prefix('+').or_else(|| digits.strip_prefix("00"));
    match abroad.filter(|rest| !rest.starts_with('0') && has(rest, INTERNATIONAL_MIN)) {
        Some(rest) => Some(Cow::Owned(format!("+{rest}"))),
        // `01-12345` may be an id, and another one than `011-2345`.
        None if !text.contains(|c: char| c == '(' || is_space(c)) => None,
        None => has(&digits, NATIONAL_MIN).then_some(Cow::Owned(digits)),
    }
}

/// Whether a text has nothing but digits, at least so many, and no more than a number.
fn has(digits: &str, least: usize) -> bool {
    (least..=DIGITS_MAX).contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_digit())
}

/// How telephone numbers are dialled in a place.
#[derive(Clone, Copy, Debug)]
pub struct Dialling<'a> {
    /// The country code, without `+`.
    pub country: &'a str,
    /// The area code, for numbers that are dialled without one.
    pub area: &'a str,
    /// The prefix of a number in another country; empty: there is none.
    pub international: &'a str,
    /// The prefix of a number in another area; empty: there is none.
    pub national: &'a str,
    /// Digits of a number without its area code. 0: there are no such numbers.
    pub local_digits: usize,
}

impl Dialling<'_> {
    /// A number in full, as E.164 has it: `+380441234567` for `044 123-45-67`. None: it is an extension, or no number.
    ///
    /// The state goes by this, so another result needs another version of the [rules](crate::rules).
    pub fn complete(&self, shown: &str) -> Option<String> {
        let Self { country, area, international, national, local_digits } = *self;
        let digits = without_fillers(shown);
        if let Some(rest) = digits.strip_prefix('+') {
            return has(rest, INTERNATIONAL_MIN).then_some(digits);
        }
        if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        if let Some(rest) = behind(international, &digits).filter(|it| has(it, INTERNATIONAL_MIN)) {
            return Some(format!("+{rest}"));
        }
        if local_digits > 0 && digits.len() == local_digits {
            return Some(format!("+{country}{area}{digits}"));
        }
        // Some lines omit the `+`. Longer ones are ids.
        if digits.starts_with(country) && has(&digits, country.len() + INTERNATIONAL_MIN) {
            return Some(format!("+{digits}"));
        }
        let whole = format!("{country}{}", behind(national, &digits)?);
        has(&whole, INTERNATIONAL_MIN).then(|| format!("+{whole}"))
    }
}

/// What is dialled behind a prefix. No code there begins with 0: such digits are an id.
fn behind<'a>(prefix: &str, digits: &'a str) -> Option<&'a str> {
    digits.strip_prefix(prefix).filter(|rest| !prefix.is_empty() && !rest.starts_with('0'))
}

/// Whether a text is a telephone number without its country code, or without the `+` before that. The same number with both is
/// another customer.
pub fn lacks_country(written: &str) -> bool {
    let number = plain(written);
    (NATIONAL_MIN..=DIGITS_MAX).contains(&number.len())
        && number.bytes().all(|byte| byte.is_ascii_digit())
        && !is_withheld(written)
}

/// Whether nobody sees it: address books and messengers put marks for the direction of a text around a number that is copied.
fn is_mark(c: char) -> bool {
    let is_direction = matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}');
    is_direction || matches!(c, '\u{200b}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

/// Whether it is a space of any width, as between the digits of numbers on web pages.
fn is_space(c: char) -> bool {
    c.is_whitespace() && !c.is_control()
}

/// Whether people write it between the digits of a number.
fn is_filler(c: char) -> bool {
    // Hyphens and dashes of all lengths, and the minus.
    let is_dash = matches!(c, '-' | '\u{2010}'..='\u{2015}' | '\u{2212}');
    is_dash || matches!(c, '(' | ')' | '.' | '/') || is_space(c) || is_mark(c)
}

/// A number without the signs between its digits, and without the 0 that cards show behind the country code:
/// `+380 (0)44`. It is dialled within the country only.
pub fn without_fillers(written: &str) -> String {
    let digits = |text: &str| -> String { text.chars().filter(|c| !is_filler(*c)).collect() };
    // In Italy it belongs to the number.
    let is_country = |code: &str| {
        let code = code.strip_prefix('+').or_else(|| code.strip_prefix("00"));
        code.is_some_and(|code| (1..=3).contains(&code.len()) && code != "39")
    };
    match written.split_once("(0)").map(|(code, rest)| (digits(code), rest)) {
        Some((code, rest)) if is_country(&code) => code + &digits(rest),
        _ => digits(written),
    }
}

/// Whether a text stands for a number or an address that is withheld or not known. Then it is of many customers.
pub fn is_withheld(written: &str) -> bool {
    // `<sip:anonymous@anonymous.invalid>;tag=1`
    let written = written.rsplit_once(">;").map_or(written, |(address, _)| address);
    let written =
        written.rsplit_once('<').map_or(written, |(_, it)| it.trim_end().trim_end_matches('>'));
    let name = plain(written);
    let Some((user, host)) = name.split_once('@') else { return is_nobody(&name) };
    let host = host.split(';').next().unwrap_or_default();
    let server = host.rsplit_once(':').map_or(host, |(server, _port)| server);
    let is_address = |host: &str| host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok();
    let scheme = written.trim_start().split_once(':').map_or("", |(scheme, _)| scheme);
    let is_sip = ["sip", "sips"].iter().any(|sip| scheme.eq_ignore_ascii_case(sip));
    // No host has such a name (RFC 2606). Telephone systems also name themselves behind the `@`.
    server.ends_with(".invalid")
        || (is_sip || is_address(host) || is_address(server)) && is_nobody(user)
}

/// Whether a word or digits say that a number is withheld.
fn is_nobody(name: &str) -> bool {
    // Without the `+`, the keys of short words could be somebody's number, or id.
    let is_surely_typed = || ["anonymous", "restricted"].iter().any(|word| is_typed(name, word));
    name.bytes().all(|byte| matches!(byte, b'0' | b'+'))
        || is_surely_typed()
        || NOBODY.iter().any(|word| {
            name.eq_ignore_ascii_case(word)
                || name.strip_prefix('+').is_some_and(|digits| is_typed(digits, word))
        })
}

/// Whether these are the keys of a telephone for a word. Some providers write so that a number is withheld: `+266696687`. No
/// country has such numbers.
fn is_typed(digits: &str, word: &str) -> bool {
    let key = |letter: u8| match letter {
        b'a'..=b'c' => b'2',
        b'd'..=b'f' => b'3',
        b'g'..=b'i' => b'4',
        b'j'..=b'l' => b'5',
        b'm'..=b'o' => b'6',
        b'p'..=b's' => b'7',
        b't'..=b'v' => b'8',
        _ => b'9',
    };
    digits.len() == word.len() && digits.bytes().eq(word.bytes().map(key))
}
