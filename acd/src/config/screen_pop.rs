//! Screen pop configuration: the CRM page shown to agents, the CRM lookup before enqueueing, and
//! the visibility of earlier contacts.

use alloc::borrow::ToOwned;
use alloc::string::String;
use alloc::vec::Vec;
use core::net::{IpAddr, Ipv4Addr};

use ecow::EcoString;

use super::agent::limit;
use crate::channel::Channel;
use crate::collections::digest::Digest;
use crate::ids::ContactId;
use crate::limits;
use crate::rejection::Rejection;
use crate::text::Attributes;
use crate::time::Millis;

/// Which agents see a customer's earlier contacts from a queue, and their notes, in the screen pop.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[doc(alias = "PastContactVisibility")]
pub enum PastFor {
    /// Only agents who serve the queue see a customer's earlier contacts from it.
    #[default]
    Queue,
    /// All agents see a customer's earlier contacts from the queue.
    Everybody,
    /// No agent sees a customer's earlier contacts from the queue.
    Nobody,
}

/// A queue's CRM integration: screen pop and customer lookup.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScreenPopRules {
    /// The CRM page shown to agents as a screen pop, if any.
    pub page: Option<CardPage>,
    /// The CRM lookup performed before a contact is enqueued, if any.
    pub look_up: Option<LookUp>,
}

/// The CRM page about a customer that is shown to an agent as a screen pop.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "ScreenPopPage")]
pub struct CardPage {
    /// The URL template of the CRM page, with placeholders for contact attributes.
    pub url: CardUrl,
    /// Whether the agent workspace embeds the CRM page in a frame, in addition to linking to it.
    pub framed: bool,
    /// Whether agents open the CRM page manually. Otherwise it opens automatically.
    pub by_hand: bool,
}

/// A CRM lookup that gateways perform when a contact arrives.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "CrmLookup")]
pub struct LookUp {
    /// The URL of the CRM's customer lookup endpoint.
    pub url: WebUrl,
    /// How long to wait for the CRM's response, at most [`limits::LOOK_UP_WITHIN_MAX`].
    pub within: Millis,
    /// The private network addresses at which the CRM may be queried. Plain HTTP is allowed only to
    /// these addresses.
    pub addresses: Vec<IpAddr>,
}

impl ScreenPopRules {
    /// Sorts the CRM lookup's allowed addresses and validates the lookup's limits.
    pub fn normalise(mut self) -> Result<Self, Rejection> {
        let Some(LookUp { url, within, addresses }) = &mut self.look_up else { return Ok(self) };
        let (value, min, max) = (within.0, 1, limits::LOOK_UP_WITHIN_MAX.0);
        if !(min..=max).contains(&value) {
            let what = "ms to wait for a CRM";
            return Err(Rejection::OutOfRange { what, value, min, max });
        }
        limit("addresses of a CRM", addresses.len(), limits::LOOK_UP_ADDRESSES_MAX)?;
        addresses.sort_unstable();
        addresses.dedup();
        if addresses.is_empty() && !url.as_str().starts_with("https") {
            let what = "plain HTTP is for addresses in private networks that are named";
            return Err(Rejection::InvalidConfig { what });
        }
        Ok(self)
    }

    pub(crate) fn digest(&self, out: &mut Digest) {
        let Self { page, look_up } = self;
        out.option(page.as_ref(), |out, CardPage { url, framed, by_hand }| {
            out.str(url.as_str()).u8(u8::from(*framed) + 2 * u8::from(*by_hand));
        });
        out.option(look_up.as_ref(), |out, LookUp { url, within, addresses }| {
            out.str(url.as_str()).u64(within.0).addresses(addresses);
        });
    }
}

/// An HTTP or HTTPS URL whose host is a DNS name or an IPv4 address. Cloning is cheap.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WebUrl(EcoString);

impl WebUrl {
    /// Parses a URL. Returns [`Rejection::InvalidConfig`] if it is invalid.
    pub fn new(text: &str) -> Result<Self, Rejection> {
        check_length(text)?;
        check_url(text)?;
        Ok(Self(EcoString::from(text)))
    }

    /// Returns the URL as written.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the URL reduced to its origin (scheme, host and port). This hides the path and
    /// query, which for many services contain an access secret.
    #[doc(alias = "origin")]
    pub fn server(&self) -> Self {
        Self(EcoString::from(origin(&self.0)))
    }

    /// Returns a redacted URL: the origin followed by a 16-bit hash of the path and query, which
    /// may contain a secret. The hash shows whether they changed, but is too short to recover them
    /// by brute force.
    #[doc(alias = "redacted")]
    pub fn veiled(&self) -> Self {
        let server = origin(&self.0);
        match &self.0[server.len()..] {
            "" | "/" => self.server(),
            rest => {
                let hash = xxhash_rust::xxh3::xxh3_64(rest.as_bytes()) as u16;
                let veiled = alloc::format!("{server}/...{hash:04x}");
                Self::new(&veiled).unwrap_or_else(|_| self.server())
            }
        }
    }
}

/// A screen pop URL template with attribute names in braces, such as `/search?phone={from}`.
///
/// `{contact}` is the contact id. The scheme is `https`, or `http` for the agent's own machine.
/// Cloning is cheap.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "ScreenPopUrl")]
pub struct CardUrl(EcoString);

impl CardUrl {
    /// Parses a URL template. Returns [`Rejection::InvalidConfig`] if it is invalid or has a
    /// placeholder in its origin.
    pub fn new(text: &str) -> Result<Self, Rejection> {
        check_length(text)?;
        let is_name = |name: &str| {
            let is_part = |c: char| c.is_alphanumeric() || matches!(c, '-' | '_' | '.');
            (1..=limits::ATTRIBUTE_NAME_BYTES_MAX).contains(&name.len())
                && name.chars().all(is_part)
        };
        let what = "braces in a URL hold names of attributes, and stand behind the server";
        let invalid = Rejection::InvalidConfig { what };
        let example = fill_template(text, |name| is_name(name).then(|| "x".to_owned()));
        let Some(example) = example else { return Err(invalid) };
        check_url(&example)?;
        if !split_url(&example)
            .is_some_and(|(scheme, server, _)| is_secure_transport(scheme, server))
        {
            let what = "what agents see comes over https://, or from their own machine";
            return Err(Rejection::InvalidConfig { what });
        }
        // A caller must not be able to choose the host.
        let is_behind = text
            .split_once('{')
            .is_none_or(|(fixed, _)| split_url(fixed).is_some_and(|(_, _, path)| !path.is_empty()));
        if is_behind { Ok(Self(EcoString::from(text))) } else { Err(invalid) }
    }

    /// Returns the template as written.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the scheme, host and port, such as `https://crm.example:8443`.
    pub fn origin(&self) -> &str {
        origin(&self.0)
    }

    /// Returns the screen pop URL for a contact, replacing the template's placeholders with
    /// percent-encoded values.
    ///
    /// `{from}` is the customer's number, even for an outbound call. Returns `None` if the values
    /// would cause path traversal or make the URL too long.
    pub fn of(
        &self,
        contact: &ContactId,
        channel: Channel,
        attributes: &Attributes,
    ) -> Option<String> {
        let attribute = |name: &str| attributes.value(name).unwrap_or_default();
        let url = fill_template(&self.0, |name| {
            Some(match name {
                "contact" => contact.as_str().to_owned(),
                "from" if channel == Channel::Outgoing => attribute("to"),
                name => attribute(name),
            })
        });
        url.filter(|url| url.len() <= limits::FILLED_URL_BYTES_MAX && !has_dot_segment(url))
    }
}

fn check_length(text: &str) -> Result<(), Rejection> {
    let (value, max) = (text.len() as u64, limits::URL_BYTES_MAX as u64);
    match value <= max {
        true => Ok(()),
        false => Err(Rejection::OutOfRange { what: "bytes of a URL", value, min: 1, max }),
    }
}

fn check_url(url: &str) -> Result<(), Rejection> {
    if !split_url(url).is_some_and(|(scheme, server, _)| is_valid_authority(scheme, server)) {
        let what = "a URL begins with https:// and the name of a server";
        return Err(Rejection::InvalidConfig { what });
    }
    let is_plain = |b: u8| b.is_ascii_alphanumeric() || b"-._~:/?#[]@!$&'()*+,;=%".contains(&b);
    if !url.bytes().all(is_plain) || has_dot_segment(url) {
        let what = "a URL has no spaces, no letters beyond ASCII and no folders of dots";
        return Err(Rejection::InvalidConfig { what });
    }
    Ok(())
}

/// Splits a URL into scheme, authority and remainder.
fn split_url(url: &str) -> Option<(&str, &str, &str)> {
    let (scheme, rest) = url.split_once("://")?;
    let (server, path) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    Some((scheme, server, path))
}

/// Returns a URL's scheme and authority.
fn origin(url: &str) -> &str {
    let path = split_url(url).map_or(0, |(_, _, path)| path.len());
    &url[..url.len() - path]
}

fn is_valid_authority(scheme: &str, server: &str) -> bool {
    let (host, port) = server.split_once(':').unwrap_or((server, "443"));
    let is_port = port.bytes().all(|b| b.is_ascii_digit()) && port.parse::<u16>().is_ok();
    let is_part = |part: &str| {
        !part.is_empty() && part.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-')
    };
    // Browsers also parse `127.1` and `0x7f000001` as addresses.
    let last = host.rsplit('.').next().unwrap_or_default();
    let is_name = host.split('.').all(is_part) && !last.starts_with(|c: char| c.is_ascii_digit());
    let is_host = is_name || host.parse::<Ipv4Addr>().is_ok();
    is_port && is_host && matches!(scheme, "https" | "http")
}

/// Returns whether a connection with this URL scheme and server is safe from eavesdropping: HTTPS
/// or loopback.
fn is_secure_transport(scheme: &str, server: &str) -> bool {
    let host = server.split(':').next().unwrap_or_default();
    let is_loopback = |address: Ipv4Addr| address.is_loopback();
    scheme == "https" || host == "localhost" || host.parse().is_ok_and(is_loopback)
}

/// Returns whether the URL's path has a `.` or `..` segment, even a percent-encoded one.
fn has_dot_segment(url: &str) -> bool {
    let path = split_url(url).map_or("", |(_, _, path)| path);
    let path = path.split(['?', '#']).next().unwrap_or_default();
    path.split('/').any(|part| {
        let part = part.to_ascii_lowercase().replace("%2e", ".");
        part == "." || part == ".."
    })
}

/// Replaces each `{name}` in a URL template with the percent-encoded result of `value(name)`.
/// Returns `None` if a value is missing, a brace is unclosed or the URL is too long.
fn fill_template(template: &str, value: impl Fn(&str) -> Option<String>) -> Option<String> {
    let mut url = String::with_capacity(template.len());
    let mut rest = template;
    while let Some((before, after)) = rest.split_once('{') {
        let (name, after) = after.split_once('}')?;
        url.push_str(before);
        percent_encode(&value(name)?, &mut url);
        if url.len() > limits::FILLED_URL_BYTES_MAX {
            return None;
        }
        rest = after;
    }
    url.push_str(rest);
    Some(url)
}

/// Appends `value` to `url`, percent-encoding all but the unreserved characters (RFC 3986, section
/// 2.3).
fn percent_encode(value: &str, url: &mut String) {
    const HEX_DIGITS: &[u8; 16] = b"0123456789ABCDEF";
    for byte in value.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
            url.push(char::from(byte));
        } else {
            let digits = [byte >> 4, byte & 15].map(|digit| HEX_DIGITS[usize::from(digit)]);
            url.push('%');
            url.extend(digits.map(char::from));
        }
    }
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use prost::Message;
    use proto::stored::v1;

    use super::*;

    fn attributes(items: &[(&str, &str)]) -> Attributes {
        let item = |(name, value): &(&str, &str)| v1::Attribute {
            name: (*name).to_owned(),
            value: (*value).to_owned(),
        };
        let items: Vec<_> = items.iter().map(item).collect();
        Attributes::new(&v1::Attributes { items }.encode_to_vec()).unwrap()
    }

    fn page(template: &str, items: &[(&str, &str)]) -> Option<String> {
        let contact = ContactId::new("pbx1-7.0/?&").unwrap();
        CardUrl::new(template).unwrap().of(&contact, Channel::Voice, &attributes(items))
    }

    #[test]
    fn placeholder_values_are_percent_encoded() {
        let search = "https://crm.example/search?phone={from}&id={contact}&name={name}#top";
        for (special, encoded) in [
            ("+380441234567", "%2B380441234567"),
            ("a&admin=1", "a%26admin%3D1"),
            ("{contact}", "%7Bcontact%7D"),
            ("\"><script>", "%22%3E%3Cscript%3E"),
            ("\r\n\0", "%0D%0A%00"),
            ("%41/../#?", "%2541%2F..%2F%23%3F"),
            ("Є", "%D0%84"),
        ] {
            let url = format!(
                "https://crm.example/search?phone={encoded}&id=pbx1-7.0%2F%3F%26&name=#top"
            );
            assert_eq!(page(search, &[("from", special)]), Some(url));
        }
    }

    #[test]
    fn caller_cannot_change_host_or_traverse_path() {
        let customer = "https://crm.example/customers/{customer}/open";
        let open = |who| page(customer, &[("customer", who)]);
        assert_eq!(open("7"), Some("https://crm.example/customers/7/open".to_owned()));
        assert_eq!(open("../admin"), Some("https://crm.example/customers/..%2Fadmin/open".into()));
        assert_eq!((open(".."), open(".")), (None, None));
        assert_eq!(page("https://crm.example/a/%2E{customer}", &[("customer", ".")]), None);
        assert_eq!(page("https://crm.example/?a={a}", &[("a", &"є".repeat(2_000))]), None);
        for server in
            ["https://{from}/", "https://crm.example{from}", "https://crm.{from}.example/"]
        {
            assert!(CardUrl::new(server).is_err(), "{server}");
        }
    }

    #[test]
    fn from_is_dialled_number_for_outbound_call() {
        let url = CardUrl::new("https://crm.example/?phone={from}").unwrap();
        let (contact, called) = (ContactId::new("c-1").unwrap(), attributes(&[("to", "112")]));
        let page = |channel| url.of(&contact, channel, &called);
        assert_eq!(page(Channel::Outgoing), Some("https://crm.example/?phone=112".to_owned()));
        assert_eq!(page(Channel::Voice), Some("https://crm.example/?phone=".to_owned()));
    }

    #[test]
    fn urls_need_host_and_pages_need_secure_origin() {
        for valid in [
            "https://crm.example",
            "https://crm.example:8443/a?b=%20#c",
            "https://10.0.0.7/",
            "http://127.0.0.1:8000/crm",
            "http://localhost/",
        ] {
            assert_eq!(WebUrl::new(valid).map(|url| url.as_str() == valid), Ok(true), "{valid}");
            assert!(
                CardUrl::new(valid).is_ok_and(|url| valid.starts_with(url.origin())),
                "{valid}"
            );
        }
        let long = format!("https://crm.example/{}", "x".repeat(1_000));
        for bad in [
            "",
            "crm.example",
            "ftp://localhost/",
            "javascript://crm.example/%0aalert(1)",
            "https://",
            "https://anna@crm.example/",
            "https://crm.example:0x1/",
            "https://crm.example:99999/",
            "https://crm..example/",
            "https://127.1/",
            "https://[::1]/",
            "https://crm.example\\@other.example/",
            "https://crm.example/a b",
            "https://crm.example/картка",
            "https://crm.example/a/../b",
            "https://crm.example/}",
            long.as_str(),
        ] {
            assert!(WebUrl::new(bad).is_err(), "{bad}");
            assert!(CardUrl::new(bad).is_err(), "{bad}");
        }
        let plain = "http://crm.example/";
        assert!(WebUrl::new(plain).is_ok() && CardUrl::new(plain).is_err());
        for bad in ["/{", "/{}", "/{a b}", "/{a", "/{a}}"] {
            assert!(CardUrl::new(&format!("https://crm.example{bad}")).is_err(), "{bad}");
        }
        let url = CardUrl::new("https://crm.example:8443/{from}").unwrap();
        assert_eq!(url.origin(), "https://crm.example:8443");
    }

    #[test]
    fn crm_lookup_timeout_is_bounded() {
        let rules = |within| {
            let url = WebUrl::new("https://crm.example/").unwrap();
            ScreenPopRules {
                page: None,
                look_up: Some(LookUp { url, within, addresses: Vec::new() }),
            }
        };
        assert!(
            rules(Millis(300)).normalise().is_ok() && ScreenPopRules::default().normalise().is_ok()
        );
        for within in [Millis::ZERO, Millis(5_001)] {
            let refused = rules(within).normalise().map_err(|error| error.code() == "out-of-range");
            assert_eq!(refused, Err(true));
        }
    }

    #[test]
    fn plain_http_requires_listed_addresses() {
        let rules = |addresses: &[&str]| {
            let url = WebUrl::new("http://crm.example/").unwrap();
            let addresses = addresses.iter().map(|address| address.parse().unwrap()).collect();
            let look_up = Some(LookUp { url, within: Millis(300), addresses });
            ScreenPopRules { page: None, look_up }.normalise()
        };
        assert!(rules(&[]).is_err());
        assert_eq!(rules(&["10.3.0.7", "10.3.0.6", "10.3.0.7"]), rules(&["10.3.0.6", "10.3.0.7"]));
    }
}
