//! Validation of a page's SDP answer, the only input from a browser that reaches Asterisk's SIP
//! stack.

use std::cmp::Reverse;
use std::net::IpAddr;

const BYTES_MAX: usize = 16 << 10;
const LINES_MAX: usize = 200;
/// PJSIP limits the attributes of a media section, and a laptop with VPNs has dozens of candidates.
const CANDIDATES_MAX: usize = 16;

/// Validates an answer and rewrites it for Asterisk.
///
/// Browsers may hide their addresses behind mDNS names, which Asterisk cannot resolve. Host names
/// are replaced by `client`, the page's HTTP address. If that guess is wrong, ICE still discovers
/// the page as a peer-reflexive candidate. The placeholder 0.0.0.0 is replaced too, because Asterisk
/// interprets it as hold.
pub(crate) fn prepare_answer(sdp: &str, client: IpAddr) -> Result<String, &'static str> {
    if sdp.len() > BYTES_MAX || sdp.lines().count() > LINES_MAX {
        return Err("exceeds 16 KiB or 200 lines");
    }
    let is_field = |line: &str| {
        matches!(line.as_bytes(), [b'a'..=b'z', b'=', ..])
            && line.bytes().all(|byte| matches!(byte, b' '..=b'~'))
    };
    if sdp.lines().next() != Some("v=0") || !sdp.lines().all(is_field) {
        return Err("is malformed");
    }
    let count = |prefix: &str| sdp.lines().filter(|line| line.starts_with(prefix)).count();
    if count("m=") != 1 || count("m=audio ") != 1 {
        return Err("must have exactly one media section, for audio");
    }
    if ["a=ice-ufrag:", "a=ice-pwd:", "a=fingerprint:"].into_iter().any(|name| count(name) == 0) {
        return Err("must use ICE and DTLS");
    }
    let (mut lines, mut candidates) = (Vec::new(), Vec::new());
    for line in sdp.lines() {
        if line.starts_with("a=candidate:") {
            candidates.extend(prepare_candidate(line, client));
        } else if line.starts_with("c=") && !line.split(' ').nth(2).is_some_and(is_address) {
            lines.push(format!("c=IN IP{} {client}", if client.is_ipv4() { 4 } else { 6 }));
        } else if line.starts_with("m=") {
            lines.push(with_first_codec(line, sdp));
        } else {
            lines.push(line.to_owned());
        }
    }
    // A relay may be the only working path, so surplus host candidates are dropped first.
    candidates
        .sort_by_key(|line| Reverse((line.contains("typ relay"), line.contains("typ srflx"))));
    lines.extend(candidates.into_iter().take(CANDIDATES_MAX));
    Ok(lines.join("\r\n") + "\r\n")
}

/// Reduces the formats of the `media` line to DTMF and the first codec, which the browser sends.
///
/// Given a choice, Asterisk uses the endpoint's preferred codec from the 200 response until the
/// next RTP packet. A call that is bridged meanwhile is transcoded for good.
fn with_first_codec(media: &str, sdp: &str) -> String {
    let dtmf_formats: Vec<_> = sdp
        .lines()
        .filter_map(|line| Some(line.strip_prefix("a=rtpmap:")?.split_once(" telephone-event/")?.0))
        .collect();
    let mut fields = media.split(' ');
    // The media type, port, protocol and first format.
    let mut kept: Vec<_> = fields.by_ref().take(4).collect();
    kept.extend(fields.filter(|format| dtmf_formats.contains(format)));
    kept.join(" ")
}

fn is_address(text: &str) -> bool {
    text.parse::<IpAddr>().is_ok_and(|address| !address.is_unspecified())
}

/// Returns the candidate with a numeric address, or `None` if Asterisk cannot use it.
fn prepare_candidate(line: &str, client: IpAddr) -> Option<String> {
    let client = client.to_string();
    let mut fields: Vec<_> = line.split_whitespace().collect();
    let [_, _, transport, _, address, _, "typ", _, ..] = fields[..] else { return None };
    if !is_address(address) {
        fields[4] = &client;
    }
    transport.eq_ignore_ascii_case("udp").then(|| fields.join(" "))
}

/// Returns whether a new offer keeps the streams, direction, ICE session and certificate of the
/// first, so that the page's answer still applies.
pub(crate) fn is_same_session(first: &str, new: &str) -> bool {
    fn essentials(sdp: &str) -> Vec<&str> {
        let names = ["a=ice-", "a=fingerprint:", "a=sendonly", "a=recvonly", "a=inactive"];
        let attributes = sdp.lines().filter(|line| names.iter().any(|name| line.starts_with(name)));
        let media = sdp.lines().filter(|line| line.starts_with("m="));
        attributes.chain(media.flat_map(|line| line.split(' ').take(3))).collect()
    }
    essentials(first) == essentials(new)
}

#[cfg(test)]
pub(crate) mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    pub const CLIENT: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 7));
    pub const SDP: &str = "v=0\r\no=- 1 2 IN IP4 127.0.0.1\r\ns=-\r\nt=0 0\r\n\
        m=audio 9 UDP/TLS/RTP/SAVPF 8\r\nc=IN IP4 192.0.2.1\r\na=ice-ufrag:abcd\r\n\
        a=ice-pwd:efgh\r\na=fingerprint:sha-256 00:11\r\na=sendrecv\r\n";

    #[test]
    fn hidden_addresses_become_client_address() {
        let with_host = |host| {
            SDP.replace("192.0.2.1", host)
                + &format!("a=candidate:1 1 UDP 9 {host} 50 typ host\r\n")
        };
        for host in ["a1.local", "0.0.0.0"] {
            assert_eq!(prepare_answer(&with_host(host), CLIENT), Ok(with_host("192.0.2.7")));
        }
    }

    #[test]
    fn answer_keeps_one_codec_and_dtmf() {
        let with_formats = |formats| {
            SDP.replace("SAVPF 8", &format!("SAVPF {formats}"))
                + "a=rtpmap:101 telephone-event/8000\r\n"
        };
        assert_eq!(prepare_answer(&with_formats("0 8 101"), CLIENT), Ok(with_formats("0 101")));
    }

    #[test]
    fn relay_survives_candidate_limit() {
        let hosts = "a=candidate:1 1 tcp 9 192.0.2.1 9 typ host\r\n\
                     a=candidate:2 1 udp 9 192.0.2.1 50 typ host\r\n";
        let relay = "a=candidate:3 1 udp 1 192.0.2.2 50 typ relay\r\n";
        let answer = format!("{SDP}{}{relay}", hosts.repeat(30));
        let answer = prepare_answer(&answer, CLIENT).expect("a valid answer");
        assert_eq!(answer.matches("a=candidate").count(), CANDIDATES_MAX);
        assert!(answer.contains(relay) && !answer.contains("tcp"));
    }

    #[test]
    fn only_webrtc_audio_is_accepted() {
        for invalid in [
            String::new(),
            format!("{SDP}\r\nINVITE sip:100@pbx SIP/2.0\r\n"),
            format!("{SDP}a=x\ry\r\n"),
            format!("{SDP}m=video 9 UDP/TLS/RTP/SAVPF 96\r\n"),
            format!("{SDP}a={}\r\n", "x".repeat(BYTES_MAX)),
            SDP.replace("a=fingerprint", "a=crypto"),
        ] {
            assert!(prepare_answer(&invalid, CLIENT).is_err(), "{invalid}");
        }
    }
}
