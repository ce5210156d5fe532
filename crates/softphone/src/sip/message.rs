//! Parsing and formatting of SIP messages.

use std::net::SocketAddr;

/// The `Server` header of responses, by which a probe recognises a gateway.
pub(crate) const SERVER: &str = "Quorumcall";
const MESSAGE_BYTES_MAX: usize = 16 << 10;
const HEADERS_MAX: usize = 64;

/// A status code and its reason phrase.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Status(pub u16, &'static str);

impl Status {
    pub const RINGING: Self = Self(180, "Ringing");
    pub const PROGRESS: Self = Self(183, "Session Progress");
    pub const OK: Self = Self(200, "OK");
    pub const NOT_FOUND: Self = Self(404, "Not Found");
    pub const NOT_ALLOWED: Self = Self(405, "Method Not Allowed");
    pub const BAD_EXTENSION: Self = Self(420, "Bad Extension");
    pub const UNAVAILABLE: Self = Self(480, "Temporarily Unavailable");
    pub const NO_DIALOG: Self = Self(481, "Call/Transaction Does Not Exist");
    pub const BUSY: Self = Self(486, "Busy Here");
    pub const TERMINATED: Self = Self(487, "Request Terminated");
    pub const NOT_ACCEPTABLE: Self = Self(488, "Not Acceptable Here");
    pub const DECLINE: Self = Self(603, "Decline");
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StartLine {
    Request { uri: String },
    Response { code: u16 },
}

/// A received request or response. Its header values contain no line breaks.
#[derive(Clone, Debug)]
pub struct Message {
    pub start: StartLine,
    pub call_id: String,
    /// The number in `CSeq`.
    pub sequence: u32,
    /// The method in `CSeq`.
    pub method: String,
    pub from: String,
    pub to: String,
    /// All headers, under their long names in lower case.
    headers: Vec<(String, String)>,
    pub body: String,
}

impl Message {
    /// Parses a datagram. Returns `None` if it is malformed, truncated or too large.
    pub fn parse(datagram: &[u8]) -> Option<Self> {
        if datagram.len() > MESSAGE_BYTES_MAX {
            return None;
        }
        let end = datagram.windows(4).position(|bytes| bytes == b"\r\n\r\n")?;
        // A trunk may supply a caller's name in a legacy encoding, which must not fail the call.
        let head = String::from_utf8_lossy(&datagram[..end]);
        let (first, rest) = head.split_once("\r\n")?;
        let headers = parse_headers(rest)?;
        let header = |name| find_header(&headers, name).filter(|value| !value.is_empty());
        header("via")?;
        let (sequence, method) = header("cseq")?.split_once(' ')?;
        let method = method.trim();
        let start = match first.splitn(3, ' ').collect::<Vec<_>>()[..] {
            ["SIP/2.0", code, _] => StartLine::Response { code: code.parse().ok()? },
            [name, uri, "SIP/2.0"] if name == method => StartLine::Request { uri: uri.to_owned() },
            _ => return None,
        };
        let mut body = &datagram[end + 4..];
        if let Some(length) = header("content-length") {
            body = body.get(..length.parse().ok()?)?;
        }
        Some(Self {
            start,
            call_id: header("call-id")?.to_owned(),
            sequence: sequence.parse().ok()?,
            method: method.to_owned(),
            from: header("from")?.to_owned(),
            to: header("to")?.to_owned(),
            body: String::from_utf8_lossy(body).into_owned(),
            headers,
        })
    }

    /// Returns the first value of the header with the lower-case `name`.
    pub fn header(&self, name: &str) -> Option<&str> {
        find_header(&self.headers, name)
    }

    /// Returns all values of the header with the lower-case `name`.
    pub fn headers(&self, name: &str) -> impl Iterator<Item = &str> {
        self.headers.iter().filter(move |(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    /// Returns the user part of the Request-URI.
    pub fn user(&self) -> Option<&str> {
        let StartLine::Request { uri } = &self.start else { return None };
        Some(uri.strip_prefix("sip:")?.split_once('@')?.0)
    }

    /// Returns the tag in `To`, which a request has only within a dialog.
    pub fn dialog_tag(&self) -> Option<&str> {
        let parameters = self.to.rsplit('>').next()?;
        parameters.split(';').find_map(|parameter| parameter.trim().strip_prefix("tag="))
    }

    pub fn contact_uri(&self) -> Option<&str> {
        let contact = self.header("contact")?;
        let uri = match contact.rsplit_once('<') {
            Some((_, bracketed)) => bracketed.split_once('>')?.0,
            None => contact.split(';').next()?,
        };
        (uri.starts_with("sip:") && !uri.contains(' ')).then_some(uri)
    }

    /// Formats a response to this request. `tag` is used unless the request has one, and `sdp` may
    /// be empty.
    pub fn response(&self, status: Status, tag: &str, local: SocketAddr, sdp: &str) -> String {
        let Self { call_id, sequence, method, from, to, .. } = self;
        let mut lines = vec![format!("SIP/2.0 {} {}", status.0, status.1)];
        lines.extend(self.headers("via").map(|via| format!("Via: {via}")));
        lines.extend([
            format!("From: {from}"),
            self.dialog_tag()
                .map_or_else(|| format!("To: {to};tag={tag}"), |_| format!("To: {to}")),
            format!("Call-ID: {call_id}"),
            format!("CSeq: {sequence} {method}"),
            format!("Contact: <sip:{local}>"),
            format!("Server: {SERVER}"),
            "Allow: INVITE, ACK, CANCEL, BYE, OPTIONS, UPDATE".to_owned(),
        ]);
        if status == Status::BAD_EXTENSION {
            lines.extend(self.headers("require").map(|names| format!("Unsupported: {names}")));
        }
        if !sdp.is_empty() {
            lines.push("Content-Type: application/sdp".to_owned());
        }
        format!("{}\r\nContent-Length: {}\r\n\r\n{sdp}", lines.join("\r\n"), sdp.len())
    }
}

fn find_header<'a>(headers: &'a [(String, String)], name: &str) -> Option<&'a str> {
    headers.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
}

fn parse_headers(text: &str) -> Option<Vec<(String, String)>> {
    let unfolded = text.replace('\t', " ").replace("\r\n ", " ");
    let mut headers = Vec::new();
    for line in unfolded.split("\r\n") {
        if headers.len() == HEADERS_MAX || line.contains(['\r', '\n']) {
            return None;
        }
        let (name, value) = line.split_once(':')?;
        let name = name.trim().to_ascii_lowercase();
        let name = match name.as_str() {
            "f" => "from",
            "i" => "call-id",
            "l" => "content-length",
            "m" => "contact",
            "t" => "to",
            "v" => "via",
            long => long,
        };
        headers.push((name.to_owned(), value.trim().to_owned()));
    }
    Some(headers)
}

/// A request without a body: BYE, UPDATE or OPTIONS.
pub(crate) struct OutgoingRequest<'a> {
    pub method: &'static str,
    pub uri: &'a str,
    pub from: &'a str,
    pub to: &'a str,
    pub call_id: &'a str,
    pub sequence: u32,
}

impl OutgoingRequest<'_> {
    /// Formats the request as a new transaction from the address `local`.
    pub fn format(&self, local: SocketAddr) -> String {
        let Self { method, uri, from, to, call_id, sequence } = self;
        let branch = random_token();
        format!(
            "{method} {uri} SIP/2.0\r\nVia: SIP/2.0/UDP {local};rport;branch=z9hG4bK{branch}\r\n\
             Max-Forwards: 70\r\nFrom: {from}\r\nTo: {to}\r\nCall-ID: {call_id}\r\n\
             CSeq: {sequence} {method}\r\nContact: <sip:{local}>\r\nContent-Length: 0\r\n\r\n"
        )
    }
}

/// Returns a unique value for a tag, branch or Call-ID.
pub(crate) fn random_token() -> String {
    format!("{:016x}", rand::random::<u64>())
}

#[cfg(test)]
mod tests {
    use super::*;

    const COMPACT: &[u8] = b"INVITE sip:anna@pbx SIP/2.0\r\nv: one\r\nVIA : two\r\n\
        f: \"\xc0\xed\" <sip:1@pbx>\r\n\t;tag=a\r\nt: \";tag=x\" <sip:anna@pbx;tag=y>\r\ni: c\r\n\
        m: \"<\" <sip:pbx;lr>;q=1\r\nCSeq: 7  INVITE\r\nl: 3\r\n\r\nv=0";

    #[test]
    fn compact_folded_and_non_utf8_headers_are_parsed() {
        let message = Message::parse(&[COMPACT, b"padding"].concat()).expect("a valid message");
        assert_eq!(message.headers("via").collect::<Vec<_>>(), ["one", "two"]);
        assert!(message.from.ends_with("<sip:1@pbx> ;tag=a"));
        assert_eq!((message.user(), message.dialog_tag()), (Some("anna"), None));
        assert_eq!(message.contact_uri(), Some("sip:pbx;lr"));
        assert_eq!((message.sequence, message.body.as_str()), (7, "v=0"));
    }

    #[test]
    fn truncated_and_oversized_messages_are_rejected() {
        assert!((0..COMPACT.len()).all(|length| Message::parse(&COMPACT[..length]).is_none()));
        assert!(Message::parse(&[COMPACT, &[0; MESSAGE_BYTES_MAX]].concat()).is_none());
    }
}
