//! Rewrites the SIP messages that cross between sites.
//!
//! A message carries its own route. A request names its site in the Request-URI, as in
//! `sip:lviv+201@…`; the relay puts such a URI into each `Contact`, for later requests in the dialog.
//! A response names its site in the `Via` that the relay added to the request.
//!
//! Both ends are PJSIP, which writes one header per line, so unknown headers pass unparsed.

use std::fmt;
use std::net::{IpAddr, SocketAddr};

/// Separates the site from the extension in a URI. Site ids do not contain it.
pub(super) const SITE_SEPARATOR: char = '+';
pub(super) const MESSAGE_BYTES_MAX: usize = 16 << 10;
/// The `Via` parameter with the site to which a response returns.
const VIA_SITE: &str = ";qc-site=";
/// The start of the Call-ID of the relay's own OPTIONS requests.
const PROBE_CALL_ID: &str = "quorumcall-probe-";

/// The names of a header: the long one, and the compact one.
type HeaderName = [&'static str; 2];
const VIA: HeaderName = ["Via", "v"];
const FROM: HeaderName = ["From", "f"];
const TO: HeaderName = ["To", "t"];
const CALL_ID: HeaderName = ["Call-ID", "i"];
const CSEQ: HeaderName = ["CSeq"; 2];
const CONTACT: HeaderName = ["Contact", "m"];
const CONTENT_LENGTH: HeaderName = ["Content-Length", "l"];
const REASON: HeaderName = ["Reason"; 2];
const SITE: HeaderName = ["X-QC-Site"; 2];
/// The headers that could lead later requests away from the relay.
const ROUTES: [HeaderName; 2] = [["Route"; 2], ["Record-Route"; 2]];

/// A SIP message. It has no `Debug`, because it holds SRTP keys and customers' numbers.
pub(super) struct SipMessage {
    start: String,
    /// The header lines, apart from `Content-Length`.
    headers: Vec<String>,
    body: String,
}

fn value_of(line: &str, name: HeaderName) -> Option<&str> {
    let (key, value) = line.split_once(':')?;
    name.iter().any(|name| key.trim().eq_ignore_ascii_case(name)).then(|| value.trim())
}

impl SipMessage {
    /// Parses a datagram. Returns `None` if it is malformed or too large.
    pub fn parse(datagram: &[u8]) -> Option<Self> {
        // A carrier may supply a caller's name in a legacy encoding, which must not fail the call.
        let text = String::from_utf8_lossy(datagram);
        let (head, body) =
            text.split_once("\r\n\r\n").filter(|_| text.len() <= MESSAGE_BYTES_MAX)?;
        let mut lines = head.split("\r\n");
        let start = lines.next()?.to_owned();
        let headers = lines.filter(|line| value_of(line, CONTENT_LENGTH).is_none());
        let message = Self { start, headers: headers.map(Into::into).collect(), body: body.into() };
        // A line that continues another, or hides one, would escape the rewriting.
        let is_plain =
            |line: &String| !line.starts_with([' ', '\t']) && !line.contains(['\r', '\n']);
        (is_plain(&message.start) && message.headers.iter().all(is_plain)).then_some(message)
    }

    /// Returns an OPTIONS request, which the other site's Asterisk answers.
    pub fn probe(relay: SocketAddr) -> Self {
        let token = format!("{:016x}", rand::random::<u64>());
        let headers = vec![
            format!("Via: SIP/2.0/UDP {relay};branch=z9hG4bK{token}"),
            "Max-Forwards: 70".to_owned(),
            format!("From: <sip:{relay}>;tag={token}"),
            format!("To: <sip:{relay}>"),
            format!("Call-ID: {PROBE_CALL_ID}{token}"),
            "CSeq: 1 OPTIONS".to_owned(),
        ];
        let start = format!("OPTIONS sip:{SITE_SEPARATOR}@{relay} SIP/2.0");
        Self { start, headers, body: String::new() }
    }

    /// Returns the status code, if this is the response to a [probe](Self::probe).
    pub fn probe_status(&self) -> Option<u16> {
        self.status()
            .filter(|_| self.header(CALL_ID).is_some_and(|id| id.starts_with(PROBE_CALL_ID)))
    }

    fn header(&self, name: HeaderName) -> Option<&str> {
        self.headers.iter().find_map(|line| value_of(line, name))
    }

    fn status(&self) -> Option<u16> {
        self.start.strip_prefix("SIP/2.0 ")?.split(' ').next()?.parse().ok()
    }

    /// Returns a request's method, site and extension.
    pub fn target(&self) -> Option<(&str, &str, &str)> {
        let (method, uri) = self.start.split_once(" sip:").filter(|_| self.status().is_none())?;
        let (site, extension) = uri.split_once('@')?.0.split_once(SITE_SEPARATOR)?;
        Some((method, site, extension))
    }

    /// Returns whether this is an INVITE outside a dialog.
    pub fn is_new_call(&self) -> bool {
        self.start.starts_with("INVITE ") && self.header(TO).is_some_and(|to| !to.contains(";tag="))
    }

    /// Returns whether this ends a call whose audio has stopped.
    pub fn is_media_timeout(&self) -> bool {
        let mut reasons = self.headers.iter().filter_map(|line| value_of(line, REASON));
        reasons.any(|reason| reason == "Q.850;cause=44")
    }

    /// Prepares a message of the local Asterisk for its site, and returns that site.
    pub fn route_outbound(&mut self) -> Option<String> {
        if self.status().is_none() {
            return self.target().map(|(_, site, _)| site.to_owned());
        }
        let via = self.headers.iter().position(|line| value_of(line, VIA).is_some())?;
        let via = self.headers.remove(via);
        Some(via.split_once(VIA_SITE)?.1.split(';').next()?.to_owned())
    }

    /// Prepares a message of `site`, whose RTP ports are at `media`, for the local Asterisk.
    pub fn route_inbound(mut self, site: &str, media: IpAddr, relay: SocketAddr) -> Option<Self> {
        let has_contact = self.header(CONTACT).is_some();
        let replaced = [CONTACT, SITE, ROUTES[0], ROUTES[1]];
        self.headers.retain(|line| replaced.iter().all(|name| value_of(line, *name).is_none()));
        if has_contact {
            self.headers.push(format!("Contact: <sip:{site}{SITE_SEPARATOR}@{relay}>"));
        }
        if self.status().is_none() {
            let (method, _, extension) = self.target()?;
            let at = if extension.is_empty() { "" } else { "@" };
            self.start = format!("{method} sip:{extension}{at}{relay} SIP/2.0");
            // A retransmission, CANCEL or ACK must have the branch of its request.
            let branch = self.header(VIA)?.split_once(";branch=")?.1.split([';', ',']).next()?;
            let via = format!("Via: SIP/2.0/UDP {relay};rport;branch={branch}{VIA_SITE}{site}");
            self.headers.insert(0, via);
            self.headers.push(format!("X-QC-Site: {site}"));
        }
        let version = if media.is_ipv4() { 4 } else { 6 };
        let lines = self.body.lines().map(|line| match line.starts_with("c=") {
            true => format!("c=IN IP{version} {media}\r\n"),
            false => format!("{line}\r\n"),
        });
        self.body = lines.collect();
        Some(self)
    }

    /// Returns the response that ends this request with `status`, such as `603 Decline`.
    pub fn rejection(&self, status: &str) -> Self {
        let copied = self.headers.iter().filter_map(|line| match value_of(line, TO) {
            Some(_) => Some(format!("{line};tag=relay")),
            None => [VIA, FROM, CALL_ID, CSEQ]
                .iter()
                .any(|name| value_of(line, *name).is_some())
                .then(|| line.clone()),
        });
        Self { start: format!("SIP/2.0 {status}"), headers: copied.collect(), body: String::new() }
    }
}

impl fmt::Display for SipMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { start, headers, body } = self;
        write!(
            f,
            "{start}\r\n{}\r\nContent-Length: {}\r\n\r\n{body}",
            headers.join("\r\n"),
            body.len()
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const INVITE: &str = "INVITE sip:lviv+201@127.0.0.71:5071 SIP/2.0\r\n\
        v: SIP/2.0/UDP 127.0.0.1:5060;rport;branch=z9hG4bK1\r\nf: <sip:ann@pbx>;tag=a\r\n\
        t: <sip:lviv+201@127.0.0.71>\r\nm: <sip:asterisk@127.0.0.1:5060>\r\ni: call\r\n\
        CSeq: 1 INVITE\r\nx-qc-site: odesa\r\nRecord-Route: <sip:192.0.2.9;lr>\r\nl: 25\r\n\r\n\
        v=0\r\nc=IN IP4 127.0.0.1\r\n";

    fn parse(text: &str) -> SipMessage {
        SipMessage::parse(text.as_bytes()).expect("a valid message")
    }

    fn receive(text: &str, media: &str) -> SipMessage {
        let (media, relay) = (media.parse().unwrap(), "127.0.0.71:5071".parse().unwrap());
        parse(text).route_inbound("kyiv", media, relay).expect("a routable message")
    }

    #[test]
    fn inbound_request_gets_its_authenticated_site_and_media_address() {
        assert_eq!(parse(INVITE).route_outbound().as_deref(), Some("lviv"));
        assert_eq!(
            receive(INVITE, "2001:db8::1").to_string(),
            "INVITE sip:201@127.0.0.71:5071 SIP/2.0\r\n\
             Via: SIP/2.0/UDP 127.0.0.71:5071;rport;branch=z9hG4bK1;qc-site=kyiv\r\n\
             v: SIP/2.0/UDP 127.0.0.1:5060;rport;branch=z9hG4bK1\r\nf: <sip:ann@pbx>;tag=a\r\n\
             t: <sip:lviv+201@127.0.0.71>\r\ni: call\r\nCSeq: 1 INVITE\r\n\
             Contact: <sip:kyiv+@127.0.0.71:5071>\r\nX-QC-Site: kyiv\r\nContent-Length: 27\r\n\r\n\
             v=0\r\nc=IN IP6 2001:db8::1\r\n"
        );
    }

    #[test]
    fn response_returns_to_the_requesting_site() {
        let mut response = receive(INVITE, "192.0.2.1").rejection("486 Busy Here");
        assert_eq!(response.route_outbound().as_deref(), Some("kyiv"));
        assert_eq!(response.to_string(), parse(INVITE).rejection("486 Busy Here").to_string());
        assert_eq!((response.probe_status(), response.route_outbound()), (None, None));

        let probe = SipMessage::probe("127.0.0.71:5071".parse().unwrap()).to_string();
        assert_eq!(receive(&probe, "192.0.2.1").rejection("200 OK").probe_status(), Some(200));
    }

    #[test]
    fn only_an_invite_outside_a_dialog_is_a_new_call() {
        assert!(parse(INVITE).is_new_call());
        assert!(!parse(&INVITE.replace("0.71>", "0.71>;tag=b")).is_new_call());
        assert!(!parse(&INVITE.replace("INVITE", "CANCEL")).is_new_call());
    }

    #[test]
    fn malformed_messages_are_dropped() {
        let oversized = INVITE.to_owned() + &"a".repeat(MESSAGE_BYTES_MAX);
        let hidden = INVITE.replace("i: call", "i: call\nX-QC-Site: odesa");
        let folded = INVITE.replace("odesa", "\r\n odesa");
        for text in ["", "\r\n", &INVITE[..80], &oversized, &hidden, &folded] {
            assert!(SipMessage::parse(text.as_bytes()).is_none(), "{text:.200}");
        }
        assert_eq!(parse(&INVITE.replace("lviv+", "")).route_outbound(), None);
    }
}
