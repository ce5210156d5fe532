//! Converts the internationalised domain of an e-mail or SIP address between Unicode and Punycode (RFC 3492).
//!
//! Mail servers deliver the same address in either form: `anna@bücher.example` or `anna@xn--bcher-kva.example`.

use acd::naming::canonical;

const PREFIX: &str = "xn--";
/// The DNS limit on a label. It also keeps the encoder's arithmetic from overflowing.
const LABEL_LENGTH_MAX: usize = 63;
const DIGITS: &[u8] = b"abcdefghijklmnopqrstuvwxyz0123456789";
const BASE: u32 = 36;
const FIRST_NON_ASCII: u32 = 128;
const INITIAL_BIAS: u32 = 72;

/// Returns the [canonical] form of a customer's name, with its domain, if any, in Unicode.
pub(crate) fn with_unicode_domain(name: &str) -> String {
    let decoded = map_labels(&canonical(name), |label| decode(label.strip_prefix(PREFIX)?));
    canonical(&decoded).into_owned()
}

/// Returns the [canonical] form of a customer's name, with its domain, if any, in Punycode.
pub(crate) fn with_ascii_domain(name: &str) -> String {
    map_labels(&canonical(name), |label| Some(format!("{PREFIX}{}", encode(label)?)))
}

/// Replaces the labels of an address's domain for which `convert` returns a value.
fn map_labels(address: &str, convert: impl Fn(&str) -> Option<String>) -> String {
    let Some((user, host)) = address.rsplit_once('@') else { return address.to_owned() };
    // A SIP address may continue with a port or parameters.
    let (domain, rest) = host.split_at(host.find([':', ';']).unwrap_or(host.len()));
    let labels = domain.split('.').map(|label| convert(label).unwrap_or_else(|| label.to_owned()));
    format!("{user}@{}{rest}", labels.collect::<Vec<_>>().join("."))
}

/// Encodes a label. Returns `None` if it is ASCII or too long.
fn encode(label: &str) -> Option<String> {
    let points: Vec<u32> = label.chars().map(u32::from).collect();
    if label.is_ascii() || points.len() > LABEL_LENGTH_MAX {
        return None;
    }
    let mut encoded: String = label.chars().filter(char::is_ascii).collect();
    let ascii = encoded.len() as u32;
    if ascii > 0 {
        encoded.push('-');
    }
    let (mut floor, mut delta, mut bias, mut done) = (FIRST_NON_ASCII, 0, INITIAL_BIAS, ascii);
    while let Some(next) = points.iter().copied().filter(|point| *point >= floor).min() {
        delta += (next - floor) * (done + 1);
        for point in &points {
            if *point < next {
                delta += 1;
            } else if *point == next {
                push_integer(&mut encoded, delta, bias);
                bias = adapt_bias(delta, done + 1, done == ascii);
                (delta, done) = (0, done + 1);
            }
        }
        (delta, floor) = (delta + 1, next + 1);
    }
    Some(encoded)
}

/// Decodes a label without its prefix. Returns `None` unless it is the encoding of a non-ASCII label.
fn decode(encoded: &str) -> Option<String> {
    if encoded.len() > LABEL_LENGTH_MAX {
        return None;
    }
    let (ascii, digits) = encoded.rsplit_once('-').unwrap_or(("", encoded));
    let (mut label, mut digits) = (ascii.chars().collect::<Vec<_>>(), digits.bytes());
    let (mut point, mut position, mut bias) = (FIRST_NON_ASCII, 0_u32, INITIAL_BIAS);
    while digits.len() > 0 {
        let (delta, length) = (read_integer(&mut digits, bias)?, label.len() as u32 + 1);
        bias = adapt_bias(delta, length, position == 0);
        position = position.checked_add(delta)?;
        point = point.checked_add(position / length)?;
        position %= length;
        label.insert(position as usize, char::from_u32(point)?);
        position += 1;
    }
    Some(String::from_iter(label)).filter(|label| encode(label).as_deref() == Some(encoded))
}

/// The thresholds of the successive digits of a variable-length integer. A digit below its threshold is the last.
fn thresholds(bias: u32) -> impl Iterator<Item = u32> {
    (1..).map(move |place| (place * BASE).saturating_sub(bias).clamp(1, 26))
}

fn push_integer(encoded: &mut String, mut value: u32, bias: u32) {
    for threshold in thresholds(bias) {
        if value < threshold {
            break;
        }
        let (rest, radix) = (value - threshold, BASE - threshold);
        encoded.push(DIGITS[(threshold + rest % radix) as usize].into());
        value = rest / radix;
    }
    encoded.push(DIGITS[value as usize].into());
}

fn read_integer(digits: &mut impl Iterator<Item = u8>, bias: u32) -> Option<u32> {
    let (mut value, mut weight) = (0_u32, 1_u32);
    for (threshold, byte) in thresholds(bias).zip(digits) {
        let digit = DIGITS.iter().position(|digit| *digit == byte)? as u32;
        value = value.checked_add(digit.checked_mul(weight)?)?;
        if digit < threshold {
            return Some(value);
        }
        weight = weight.checked_mul(BASE - threshold)?;
    }
    None
}

/// The bias adaptation function of RFC 3492, 6.1, with the parameters of section 5.
fn adapt_bias(delta: u32, length: u32, is_first: bool) -> u32 {
    let damped = delta / if is_first { 700 } else { 2 };
    let (mut delta, mut bias) = (damped + damped / length, 0);
    while delta > (BASE - 1) * 26 / 2 {
        (delta, bias) = (delta / (BASE - 1), bias + BASE);
    }
    bias + BASE * delta / (delta + 38)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn domains_convert_in_both_directions() {
        for (unicode, ascii) in [
            ("anna@bücher.example", "anna@xn--bcher-kva.example"),
            (
                "андрій@пошта.івано-франківськ.укр",
                "андрій@xn--80a1acn3a.xn----7sbbfd1cbtchxq7a4i1fk.xn--j1amh",
            ),
            ("anna@straße.example", "anna@xn--strae-oqa.example"),
            ("li@例え1テスト𠮷.example", "li@xn--1-87tuqvbl9538b00z2c.example"),
            ("201@приклад.укр:5060", "201@xn--80aikifvh.xn--j1amh:5060"),
        ] {
            for written in [unicode, ascii] {
                assert_eq!(with_unicode_domain(written), unicode);
                assert_eq!(with_ascii_domain(written), ascii);
            }
        }
        assert_eq!(with_unicode_domain("Anna <Anna@XN--BCHER-KVA.example>"), "anna@bücher.example");
    }

    #[test]
    fn other_names_are_unchanged() {
        let long = format!("a@xn--{}", "a".repeat(200));
        let invalid =
            ["a@xn--", "a@xn--bank-.example", "a@xn--99999999999", "a@xn--bcher-kv", &long];
        for name in ["xn--bcher-kva", "xn--bcher-kva@example.com"].into_iter().chain(invalid) {
            assert_eq!(with_unicode_domain(name), name);
            assert_eq!(with_ascii_domain(name), name);
        }
    }
}
