use data_encoding::BASE64;
use encoding_rs::{KOI8_U, UTF_8, WINDOWS_1251, WINDOWS_1252};
use proptest::prelude::*;

use super::*;

const MULTIPART: &str = "Subject: Order\r\nContent-Type: multipart/mixed; boundary=a\r\n\r\n\
    --a\r\nContent-Type: multipart/alternative; boundary=ab\r\n\r\n\
    --ab\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\ncaf=C3=A9\r\nx == y\r\n\
    --ab\r\nContent-Type: text/html\r\n\r\n<p>rich</p>\r\n--ab--\r\n\
    --a\r\nContent-Type: text/plain; charset=windows-1251; name=\"../list.csv\"\r\n\
    Content-Transfer-Encoding: BASE64\r\n\r\nwOHi\r\n--a--\r\n";

/// Returns the content of `raw`, after checking that the cluster would accept it.
fn content(raw: impl AsRef<[u8]>) -> MessageContent {
    let content = ParsedMail::parse(raw.as_ref()).content(1, false);
    let located = MessageContent { locator: "x".repeat(400), ..content.clone() };
    acd::features::conversations::MessageContent::new(located).unwrap();
    content
}

#[test]
fn legacy_encodings_are_decoded_even_if_undeclared() {
    let ukrainian = "Ґанок і їжа є, дякую";
    for (encoding, text) in [
        (WINDOWS_1251, ukrainian),
        (KOI8_U, ukrainian),
        (UTF_8, ukrainian),
        (WINDOWS_1252, "déjà vu"),
    ] {
        let (name, word) = (encoding.name(), BASE64.encode(&encoding.encode(text).0));
        for headers in [
            format!("Subject: =?{name}?B?{word}?=\nContent-Type: text/plain; charset={name}"),
            format!("Subject: {text}\nContent-Type: text/plain; charset={name}"),
            format!("Subject: {text}"),
        ] {
            let mail = content(encoding.encode(&format!("{headers}\n\n{text}")).0);
            assert_eq!([mail.subject, mail.text], [text, text], "{name}: {headers}");
        }
    }
}

#[test]
fn plain_text_is_preferred_and_attachments_keep_their_bytes() {
    for raw in [MULTIPART, MULTIPART.trim_end_matches("--a--\r\n")] {
        let mail = content(raw);
        assert_eq!((mail.text.as_str(), mail.has_html), ("café\nx == y", true));
        assert_eq!(mail.attachments[0].name, "list.csv");
        assert_eq!(ParsedMail::parse(raw.as_bytes()).attachment(0).unwrap(), b"\xc0\xe1\xe2");
    }
}

#[test]
fn html_becomes_readable_text() {
    let mail = content(
        "Content-Type: text/html\n\n<!DOCTYPE html><style type='text/css'>p {}</style>\
         <!--[if mso]><xml>hidden</xml><![endif]--><DIV dir=ltr>One &amp; <b>two</b></DIV>\
         <div>1 < 2<br clear=all>end</div><table><tr><td>a</td><td>b</td></tr></table>",
    );
    assert_eq!(mail.text, "One & two\n1 < 2\nend\na b");
}

#[test]
fn sanitised_html_has_no_active_or_remote_content() {
    let html = html::sanitise(
        "<base href=//bad.test><link rel=stylesheet href=//bad.test><style>@import 'bad'</style>\
         <meta http-equiv=refresh content='0;url=//bad.test'><script>bad()</script>\
         <svg onload=bad()><image href=//bad.test /></svg><img src=https://bad.test onerror=bad()>\
         <table><td background=//bad.test style='background:url(bad)' colspan=2><b>cell</b></table>\
         <iframe src=//bad.test></iframe><form action=//bad.test><input name=bad></form>\
         <a href='javascript:bad()' onclick=bad()>1</a><a href=/bad>2</a>\
         <a href=https://shop.test/ ping=//bad.test>3</a>",
    );
    assert!(!html.contains("bad"), "{html}");
    for kept in [r#"<td colspan="2"><b>cell</b>"#, r#"href="https://shop.test/""#, "noopener"] {
        assert!(html.contains(kept), "{html}");
    }
}

#[test]
fn sanitised_html_is_bounded() {
    let unclosed: String = (0..500).map(|n| format!("<b id={n}>")).collect();
    assert!(html::sanitise(&format!("<p>{unclosed}{}", "<p>x".repeat(500))).len() < 50_000);
    assert!(html::sanitise(&("<div>".repeat(30_000) + "&lt;x")).ends_with("<pre>&lt;x</pre>"));
}

#[test]
fn oversized_fields_are_shortened() {
    let (long, id) = ("я".repeat(1_000), "i".repeat(250));
    let references: String = (0..99).map(|n| format!(" <{n}{id}>")).collect();
    let files = format!("--b\nContent-Type: a/{id}; name=\"{long}.pdf\"\n\nx\n").repeat(40);
    let mail = content(format!(
        "From: {long} <a@customer.test>\nSubject: {long}\nMessage-ID: <{id}>\n\
         References:{references}\nContent-Type: multipart/mixed; boundary=b\n\n--b\n\nx{}\n{files}",
        long.repeat(9)
    ));
    assert_eq!((mail.text.len(), mail.truncated), (TEXT_BYTES_MAX - 1, true));
    assert!(mail.references[0].starts_with('0') && mail.references[11].starts_with("98"));
    assert!(mail.attachments[0].name.ends_with("я.pdf"));
    assert_eq!(mail.attachments[31].name, "message.eml");
}

#[test]
fn unreadable_mail_is_offered_as_a_file() {
    let nested: String = (0..2_000)
        .map(|n| format!("Content-Type: multipart/mixed; boundary={n}\n\n--{n}\n"))
        .collect();
    for raw in ["", "\0\0", &nested, &"Content-Type: message/rfc822\n\n".repeat(50_000)] {
        assert_eq!(content(raw).attachments[0].media_type, "message/rfc822");
    }
    assert_eq!(content("Content-Type: multipart/mixed; boundary=lost\n\nHello").text, "Hello");
}

proptest! {
    #[test]
    fn corrupted_mail_yields_valid_content(
        changes in prop::collection::vec((0..MULTIPART.len(), any::<u8>()), 0..20),
        length in 0..MULTIPART.len(),
    ) {
        let mut raw = MULTIPART.as_bytes().to_vec();
        for (position, byte) in changes {
            raw[position] = byte;
        }
        content(&raw[..length]);
    }
}
