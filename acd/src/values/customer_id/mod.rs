//! Customer identity: normalises numbers and addresses so that a customer is recognised however
//! they are written, and detects withheld ones.
//!
//! Normalised forms are used only for comparison. Attributes stay as the ingress sent them, except
//! for numbers that the centre [completes](crate::config::NumberPlan).

mod folding;
mod unicode_14;

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use core::net::IpAddr;

use folding::{Case, normalise};

/// Placeholders for a withheld or unknown number or address: those of telephony standards (RFC
/// 3323, 3GPP TS 23.003), Asterisk's default caller id, and values that clients write into empty
/// fields.
const ANONYMOUS: [&str; 13] = [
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
/// URI schemes that may precede an address, as in `sip:anna@example.com`.
const SCHEMES: [&str; 5] = ["mailto", "sip", "sips", "tel", "whatsapp"];
/// The minimum number of digits in a phone number with a country code. `NATIONAL_MIN` applies to
/// numbers without one.
const INTERNATIONAL_MIN: usize = 8;
const NATIONAL_MIN: usize = 7;
/// The maximum number of digits in a telephone number (ITU-T E.164, 6.1).
const DIGITS_MAX: usize = 15;

/// Normalises a customer's phone number or address for comparison.
///
/// For example, `Anna <Anna@Example.com>` becomes `anna@example.com`, and `00380 (44) 123-45-67`
/// becomes `+380441234567`. Other customer ids are unchanged.
#[doc(alias = "normalise")]
pub fn plain(written: &str) -> Cow<'_, str> {
    let text = written.trim_matches(|c: char| c.is_whitespace() || is_invisible(c));
    let in_brackets = text.strip_suffix('>').and_then(|text| text.rsplit_once('<'));
    let text = in_brackets.map_or(text, |(_, address)| address);
    let is_scheme = |before: &str| SCHEMES.iter().any(|listed| before.eq_ignore_ascii_case(listed));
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

/// Returns the [plain] form of a customer id with Unicode normalisation applied, so that ids that
/// look the same are equal. Only addresses with an `@` are case-folded: `Анна@Приклад.укр` becomes
/// `анна@приклад.укр`.
///
/// Queries always use this form, and the replicated state uses it from feature level 5. The result
/// never changes between releases.
pub fn canonical(written: &str) -> Cow<'_, str> {
    let name = plain(written);
    if name.is_ascii() {
        return name;
    }
    Cow::Owned(normalise(&name, if name.contains('@') { Case::Fold } else { Case::Keep }))
}

/// Strips the separators from a telephone number and replaces a leading `00` with `+`.
///
/// Returns `None` if `text` may not be a telephone number, such as an IP address, or an id in which
/// separators matter (`01-12345` versus `011-2345`).
fn number(text: &str) -> Option<Cow<'_, str>> {
    if text.strip_prefix('+').is_some_and(|digits| has_digits(digits, INTERNATIONAL_MIN)) {
        return Some(Cow::Borrowed(text));
    }
    if !text.starts_with(['+', '0', '(']) {
        return None;
    }
    let digits = without_fillers(text);
    let abroad = digits.strip_prefix('+').or_else(|| digits.strip_prefix("00"));
    match abroad.filter(|rest| !rest.starts_with('0') && has_digits(rest, INTERNATIONAL_MIN)) {
        Some(rest) => Some(Cow::Owned(format!("+{rest}"))),
        // `01-12345` may be an id that differs from `011-2345`.
        None if !text.contains(|c: char| c == '(' || is_space(c)) => None,
        None => has_digits(&digits, NATIONAL_MIN).then_some(Cow::Owned(digits)),
    }
}

/// Returns whether `digits` consists of `min_len` to `DIGITS_MAX` ASCII digits.
fn has_digits(digits: &str, min_len: usize) -> bool {
    (min_len..=DIGITS_MAX).contains(&digits.len())
        && digits.bytes().all(|byte| byte.is_ascii_digit())
}

/// The telephone dialling conventions of a location, used to expand local and national numbers to
/// E.164.
#[derive(Clone, Copy, Debug)]
pub struct Dialling<'a> {
    /// The telephone country code, without `+`, such as `380`.
    pub country: &'a str,
    /// The area code to assume for numbers without one.
    pub area: &'a str,
    /// The international dialling prefix, or empty if there is none.
    pub international: &'a str,
    /// The national (trunk) prefix, or empty if there is none.
    pub national: &'a str,
    /// The number of digits in a telephone number without its area code, or 0 if there is no local
    /// dialling.
    pub local_digits: usize,
}

impl Dialling<'_> {
    /// Expands a telephone number to E.164 form, such as `+380441234567` for `044 123-45-67`.
    /// Returns `None` if `shown` is a PBX extension or not a telephone number.
    ///
    /// The replicated state depends on the result, so changing this function's behaviour requires a
    /// new [feature level](crate::rules).
    #[doc(alias = "to_e164")]
    pub fn complete(&self, shown: &str) -> Option<String> {
        let Self { country, area, international, national, local_digits } = *self;
        let digits = without_fillers(shown);
        if let Some(rest) = digits.strip_prefix('+') {
            return has_digits(rest, INTERNATIONAL_MIN).then_some(digits);
        }
        if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        if let Some(rest) =
            after_prefix(international, &digits).filter(|it| has_digits(it, INTERNATIONAL_MIN))
        {
            return Some(format!("+{rest}"));
        }
        if local_digits > 0 && digits.len() == local_digits {
            return Some(format!("+{country}{area}{digits}"));
        }
        // Some trunks omit the `+`. Longer digit strings are ids.
        if digits.starts_with(country) && has_digits(&digits, country.len() + INTERNATIONAL_MIN) {
            return Some(format!("+{digits}"));
        }
        let whole = format!("{country}{}", after_prefix(national, &digits)?);
        has_digits(&whole, INTERNATIONAL_MIN).then(|| format!("+{whole}"))
    }
}

/// Returns the digits after a dialling prefix, or `None` if the prefix is absent or followed by 0.
/// No country or area code starts with 0, so such a string is an id rather than a telephone number.
fn after_prefix<'a>(prefix: &str, digits: &'a str) -> Option<&'a str> {
    digits.strip_prefix(prefix).filter(|rest| !prefix.is_empty() && !rest.starts_with('0'))
}

/// Returns whether `written` is a telephone number that lacks its country code or the leading `+`.
/// Such a number does not match its E.164 form, so the two count as different customers.
pub fn lacks_country(written: &str) -> bool {
    let number = plain(written);
    (NATIONAL_MIN..=DIGITS_MAX).contains(&number.len())
        && number.bytes().all(|byte| byte.is_ascii_digit())
        && !is_withheld(written)
}

/// Returns whether `c` is a zero-width or bidirectional control character. Address books and
/// messengers add such characters around copied phone numbers.
fn is_invisible(c: char) -> bool {
    let is_direction = matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}');
    is_direction || matches!(c, '\u{200b}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

/// Returns whether `c` is a Unicode space of any width, excluding tabs and line feeds. Web pages
/// use such spaces between the digits of phone numbers.
fn is_space(c: char) -> bool {
    c.is_whitespace() && !c.is_control()
}

/// Returns whether `c` may separate the digits of a written phone number, such as a dash, bracket
/// or space.
fn is_digit_separator(c: char) -> bool {
    // Hyphens, dashes and the minus sign.
    let is_dash = matches!(c, '-' | '\u{2010}'..='\u{2015}' | '\u{2212}');
    is_dash || matches!(c, '(' | ')' | '.' | '/') || is_space(c) || is_invisible(c)
}

/// The attributes of a call that may hold the customer's telephone number.
pub const NUMBER_ATTRIBUTES: [&str; 3] = ["from", "to", "callback"];

/// Returns whether `id` may be a public telephone number that lacks its `+`. Without a numbering
/// plan, the other forms of such a number cannot be derived.
pub fn is_bare_number(id: &str) -> bool {
    let digits = without_fillers(&plain(id));
    (7..=15).contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_digit())
}

/// Removes the separators from a telephone number. Also removes a bracketed national prefix after
/// the country code, such as the `(0)` in `+380 (0)44`.
#[doc(alias = "strip_separators")]
pub fn without_fillers(written: &str) -> String {
    let digits =
        |text: &str| -> String { text.chars().filter(|c| !is_digit_separator(*c)).collect() };
    // In Italy, the 0 is part of the number.
    let is_country = |code: &str| {
        let code = code.strip_prefix('+').or_else(|| code.strip_prefix("00"));
        code.is_some_and(|code| (1..=3).contains(&code.len()) && code != "39")
    };
    match written.split_once("(0)").map(|(code, rest)| (digits(code), rest)) {
        Some((code, rest)) if is_country(&code) => code + &digits(rest),
        _ => digits(written),
    }
}

/// Returns whether `written` is a placeholder for a withheld or unknown phone number or address,
/// such as `anonymous`. Many customers share such a value, so it identifies none of them.
pub fn is_withheld(written: &str) -> bool {
    // `<sip:anonymous@anonymous.invalid>;tag=1`
    let written = written.rsplit_once(">;").map_or(written, |(address, _)| address);
    let written =
        written.rsplit_once('<').map_or(written, |(_, it)| it.trim_end().trim_end_matches('>'));
    let name = plain(written);
    let Some((user, host)) = name.split_once('@') else { return is_anonymous(&name) };
    let host = host.split(';').next().unwrap_or_default();
    let server = host.rsplit_once(':').map_or(host, |(server, _port)| server);
    let is_address = |host: &str| host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok();
    let scheme = written.trim_start().split_once(':').map_or("", |(scheme, _)| scheme);
    let is_sip = ["sip", "sips"].iter().any(|sip| scheme.eq_ignore_ascii_case(sip));
    // `.invalid` is reserved (RFC 2606). A PBX may also put its own host after the `@`.
    server.ends_with(".invalid")
        || (is_sip || is_address(host) || is_address(server)) && is_anonymous(user)
}

/// Returns whether a word or digit string in a caller id means that the number is withheld.
fn is_anonymous(name: &str) -> bool {
    // Without the `+`, the keypad digits of a short word could be a real number or id.
    let is_surely_typed =
        || ["anonymous", "restricted"].iter().any(|word| is_keypad_spelling(name, word));
    name.bytes().all(|byte| matches!(byte, b'0' | b'+'))
        || is_surely_typed()
        || ANONYMOUS.iter().any(|word| {
            name.eq_ignore_ascii_case(word)
                || name.strip_prefix('+').is_some_and(|digits| is_keypad_spelling(digits, word))
        })
}

/// Returns whether `digits` spell `word` on a telephone keypad.
///
/// Some carriers mark a withheld number this way, such as `+266696687` for "anonymous". No country
/// has such numbers.
fn is_keypad_spelling(digits: &str, word: &str) -> bool {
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
