//! Converts the domain of an e-mail or SIP address between Unicode and Punycode (RFC 3492).
//!
//! Mail servers deliver the same address in either form: `anna@bücher.example` or
//! `anna@xn--bcher-kva.example`.

use acd::customer_id::canonical;
use idna::punycode;

const PREFIX: &str = "xn--";
/// Maximum length of a DNS label (one dot-separated component of a domain name).
const LABEL_LENGTH_MAX: usize = 63;

/// Returns the [canonical] form of a customer id. If the id is an e-mail or SIP address, its domain
/// is converted to Unicode.
pub(crate) fn with_unicode_domain(customer_id: &str) -> String {
    let decoded = map_domain_labels(&canonical(customer_id), |label| {
        decode_punycode(label.strip_prefix(PREFIX)?)
    });
    canonical(&decoded).into_owned()
}

/// Returns the [canonical] form of a customer id. If the id is an e-mail or SIP address, its domain
/// is converted to Punycode.
pub(crate) fn with_ascii_domain(customer_id: &str) -> String {
    map_domain_labels(&canonical(customer_id), |label| {
        Some(format!("{PREFIX}{}", encode_punycode(label)?))
    })
}

/// Applies `convert` to each DNS label in the domain of an e-mail or SIP address. Labels for which
/// it returns `None` are unchanged.
fn map_domain_labels(address: &str, convert: impl Fn(&str) -> Option<String>) -> String {
    let Some((user, host)) = address.rsplit_once('@') else { return address.to_owned() };
    // A SIP address may continue with a port or parameters.
    let (domain, rest) = host.split_at(host.find([':', ';']).unwrap_or(host.len()));
    let labels = domain.split('.').map(|label| convert(label).unwrap_or_else(|| label.to_owned()));
    format!("{user}@{}{rest}", labels.collect::<Vec<_>>().join("."))
}

/// Encodes a DNS label as Punycode, without the `xn--` prefix. Returns `None` if the label is ASCII
/// or too long.
fn encode_punycode(label: &str) -> Option<String> {
    if label.is_ascii() || label.chars().count() > LABEL_LENGTH_MAX {
        return None;
    }
    punycode::encode_str(label)
}

/// Decodes a Punycode DNS label whose `xn--` prefix has been removed. Returns `None` unless it is a
/// valid encoding of a non-ASCII label.
fn decode_punycode(encoded: &str) -> Option<String> {
    if encoded.len() > LABEL_LENGTH_MAX {
        return None;
    }
    punycode::decode_to_string(encoded)
        .filter(|label| encode_punycode(label).as_deref() == Some(encoded))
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
