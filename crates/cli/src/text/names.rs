//! Derives ids from names in another system.
//!
//! Ids contain only a–z, digits and `._-`, so names are transliterated. On a collision, one name
//! keeps the id and the others are numbered: MÜLLER becomes `muller`, or `muller-2` if another name
//! is `muller`.

use std::collections::HashSet;

use acd::limits::SLUG_BYTES_MAX;
use deunicode::deunicode;

/// Asterisk channel technologies whose channels are named after the person reached rather than a
/// trunk.
const PERSON_TECHNOLOGIES: [&str; 6] = ["PJSIP", "Local", "SIP", "IAX2", "SCCP", "Agent"];

/// Technologies that can also dial through a gateway, as in `SIP/gateway/301`.
const GATEWAY_TECHNOLOGIES: [&str; 2] = ["SIP", "IAX2"];

/// Returns a unique id for each of the distinct `names`, in order. The ids depend only on the set
/// of names.
///
/// `kind` is the id for a name without letters or digits.
pub fn ids<'a>(kind: &str, names: impl Iterator<Item = &'a str>) -> Vec<String> {
    let mut named: Vec<_> =
        names.enumerate().map(|(at, name)| (slugify(kind, name), name, at)).collect();
    named.sort_by(|a, b| (a.0 != *a.1, a.1).cmp(&(b.0 != *b.1, b.1)));
    let mut taken = HashSet::new();
    let mut ids = vec![String::new(); named.len()];
    for (slug, _, at) in named {
        let numbered = (2_u64..).map(|number| with_number(&slug, number));
        let mut candidates = std::iter::once(slug.clone()).chain(numbered);
        ids[at] = candidates.find(|id| taken.insert(id.clone())).unwrap_or(slug);
    }
    ids
}

/// Transliterates a name into a valid id.
fn slugify(kind: &str, name: &str) -> String {
    let letters = match name.is_ascii() {
        true => name.to_ascii_lowercase(),
        // Soft signs are transliterated as apostrophes.
        false => deunicode(name).to_ascii_lowercase().replace(['\'', '`'], ""),
    };
    let plain = |c: char| if c.is_ascii_alphanumeric() || "._-".contains(c) { c } else { '-' };
    let slug: String =
        letters.chars().skip_while(|c| !c.is_ascii_alphanumeric()).map(plain).collect();
    let slug = match &*slug {
        "" => kind.to_owned(),
        // This prefix is reserved for nodes.
        name if kind == "agent" && name.starts_with("node-") => format!("{kind}-{name}"),
        _ => slug,
    };
    slug[..slug.len().min(SLUG_BYTES_MAX)].to_owned()
}

fn with_number(slug: &str, number: u64) -> String {
    let end = format!("-{number}");
    let room = SLUG_BYTES_MAX - end.len();
    format!("{}{end}", &slug[..slug.len().min(room)])
}

/// Returns the number that an Asterisk channel dials, such as 301 for `PJSIP/301` or
/// `Local/301@from-queue/n`. Other names are returned unchanged.
pub fn number(channel: &str) -> &str {
    let Some((technology, rest)) = channel.split_once('/') else { return channel };
    let is_this = |name: &&str| name.eq_ignore_ascii_case(technology);
    if !PERSON_TECHNOLOGIES.iter().any(is_this) {
        return channel;
    }
    let called = match rest.split_once('/') {
        Some((_, behind)) if GATEWAY_TECHNOLOGIES.iter().any(is_this) => behind,
        _ => rest,
    };
    called.split(['@', '/']).next().filter(|number| !number.is_empty()).unwrap_or(channel)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn number_is_extracted_from_channel() {
        for (channel, expected) in [
            ("PJSIP/301", "301"),
            ("pjsip/301/sip:301@host", "301"),
            ("Local/301@from-queue/n", "301"),
            ("SIP/gateway/301", "301"),
            ("IAX2/301@gateway", "301"),
            ("DAHDI/g0/4", "DAHDI/g0/4"),
            ("Local/", "Local/"),
            ("Olena Tkach", "Olena Tkach"),
        ] {
            assert_eq!(number(channel), expected, "{channel}");
        }
    }
}
