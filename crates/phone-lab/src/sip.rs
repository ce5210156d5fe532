//! The subset of SIP messages (RFC 3261) that the phones need.

use std::fmt::Write;
use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

/// Returns a process-unique number for call IDs, tags and branches.
pub(crate) fn unique_id() -> u32 {
    static NEXT: AtomicU32 = AtomicU32::new(1);
    NEXT.fetch_add(1, Relaxed)
}

/// A SIP request or response.
#[derive(Clone, Debug, Default)]
pub(crate) struct Message {
    /// The method of a request; empty for a response.
    pub method: String,
    /// The Request-URI of a request.
    pub uri: String,
    /// The status code of a response.
    pub code: u16,
    headers: Vec<(String, String)>,
    /// The body, usually a session description (SDP).
    pub body: String,
}

impl Message {
    pub fn parse(datagram: &[u8]) -> Option<Self> {
        let text = String::from_utf8_lossy(datagram);
        let (head, body) = text.split_once("\r\n\r\n")?;
        let (start, headers) = head.split_once("\r\n")?;
        let mut tokens = start.split(' ');
        let mut message = Self { body: body.to_owned(), ..Self::default() };
        match (tokens.next()?, tokens.next()?) {
            ("SIP/2.0", code) => message.code = code.parse().ok()?,
            (method, uri) => (message.method, message.uri) = (method.to_owned(), uri.to_owned()),
        }
        let headers = headers.lines().filter_map(|line| line.split_once(':'));
        message.headers = headers
            .map(|(name, value)| (name.trim().to_owned(), value.trim().to_owned()))
            .collect();
        Some(message)
    }

    /// Converts a request that timed out into a synthetic 408 response.
    pub fn timed_out(self) -> Self {
        Self { method: String::new(), code: 408, body: String::new(), ..self }
    }

    /// Returns the first header called `name`, or an empty string.
    pub fn header(&self, name: &str) -> &str {
        self.header_values(name).next().unwrap_or_default()
    }

    pub fn header_values(&self, name: &str) -> impl Iterator<Item = &str> {
        let of_this_name = self
            .headers
            .iter()
            .filter(move |(header_name, _)| header_name.eq_ignore_ascii_case(name));
        of_this_name.map(|(_, value)| value.as_str())
    }

    /// Returns a one-line summary for logs.
    pub fn summary(&self) -> String {
        let sequence = self.header("CSeq");
        if self.method.is_empty() {
            format!("{} to {sequence}", self.code)
        } else {
            format!("{} {} ({sequence})", self.method, self.uri)
        }
    }
}

/// Returns the URI between the angle brackets of a SIP header, without header parameters.
pub(crate) fn header_uri(header: &str) -> &str {
    header.split_once('<').and_then(|(_, rest)| rest.split_once('>')).map_or(header, |(uri, _)| uri)
}

/// Returns the user part of a SIP URI.
pub(crate) fn uri_user(uri: &str) -> &str {
    let uri = uri.strip_prefix("sip:").unwrap_or(uri);
    uri.split(['@', ';']).next().unwrap_or_default()
}

/// Returns the value of the parameter `name`, such as `tag`, that follows the URI in a SIP header.
pub(crate) fn header_parameter<'a>(header: &'a str, name: &str) -> Option<&'a str> {
    let parameters = header.rsplit('>').next()?;
    parameters.split(';').find_map(|pair| pair.trim().strip_prefix(name)?.strip_prefix('='))
}

/// Serialises a SIP message, adding `Content-Length`.
pub(crate) fn serialise(start_line: &str, headers: &[(&str, &str)], body: &str) -> String {
    let mut text = format!("{start_line}\r\n");
    let kind = ("Content-Type", "application/sdp");
    for (name, value) in headers.iter().chain((!body.is_empty()).then_some(&kind)) {
        let _ = write!(text, "{name}: {value}\r\n"); // Writing to a `String` cannot fail.
    }
    let _ = write!(text, "Content-Length: {}\r\n\r\n{body}", body.len());
    text
}

/// Media direction from the point of view of the SDP's author.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Direction {
    pub sends: bool,
    pub receives: bool,
}

/// Builds an SDP offer or answer for G.711 µ-law with DTMF events.
pub(crate) fn build_sdp(address: IpAddr, port: u16, version: u32, direction: Direction) -> String {
    let direction = match (direction.sends, direction.receives) {
        (true, true) => "sendrecv",
        (true, false) => "sendonly",
        (false, true) => "recvonly",
        (false, false) => "inactive",
    };
    format!(
        "v=0\r\no=- 1 {version} IN IP4 {address}\r\ns=-\r\nc=IN IP4 {address}\r\nt=0 0\r\n\
         m=audio {port} RTP/AVP 0 101\r\na=rtpmap:0 PCMU/8000\r\na=rtpmap:101 telephone-event/8000\r\n\
         a=fmtp:101 0-16\r\na=ptime:20\r\na={direction}\r\n"
    )
}

/// Parses the peer's RTP address and media direction from its SDP.
pub(crate) fn parse_sdp(body: &str) -> Option<(SocketAddr, Direction)> {
    let value = |start: &str| body.lines().find_map(|line| line.strip_prefix(start));
    let address = value("c=IN IP4 ")?.trim().parse().ok()?;
    let port = value("m=audio ")?.split(' ').next()?.parse().ok()?;
    let is = |word: &str| body.lines().any(|line| line.strip_prefix("a=") == Some(word));
    let direction = Direction {
        sends: !is("recvonly") && !is("inactive"),
        receives: !is("sendonly") && !is("inactive"),
    };
    Some((SocketAddr::new(address, port), direction))
}
