use data_encoding::BASE64;
use encoding_rs::{KOI8_U, UTF_8, WINDOWS_1251, WINDOWS_1252};
use proptest::prelude::*;

use super::*;

const MULTIPART: &str = "Subject: Order\r\nContent-Type: multipart/mixed; boundary=a\r\n\r\n\
    --a\r\nContent-Type: multipart/alternative; boundary=ab\r\n\r\n\
    --ab\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\ncaf=C3=A9\r\nx == y\r\n\
    --ab\r\nContent-Type: text/html\r\n\r\n<p>caf&eacute; x = y</p>\r\n--ab--\r\n\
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
fn equivalent_plain_text_is_preferred_and_attachments_keep_their_bytes() {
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

#[test]
fn html_keeps_its_meaning() {
    for (html, text) in [
        (
            "<A title='a>b' HREF = \"https://f.test/?a=1&amp;b=2&copy=3\">this</A>.",
            "this <https://f.test/?a=1&b=2&copy=3>.",
        ),
        (
            "<a href=https://f.test/>https://f.test</a> <a href=mailto:a@f.test>a@f.test</a>",
            "https://f.test a@f.test",
        ),
        (
            "<a href='javascript:x()'>a</a> <a href=http://f.test><img alt=Photo>",
            "a [Photo] <http://f.test>",
        ),
        (
            "No<blockquote>a<br>b<blockquote><p>c</blockquote></blockquote>Yes",
            "No\n> a\n> b\n> > c\nYes",
        ),
        ("<blockquote style='border: none'>Indented</blockquote>", "Indented"),
        ("<div>a<br></div><div>b</div><div><br></div>c<br><br><br>d", "a\nb\n\nc\n\nd"),
        ("<table><tr><th>a<th>b<th>c<tr><td>1<td><td>200</table>", "a | b | c\n1 | | 200"),
        ("<table><tr><td>a<td>b<td><tr><td>1<td>&nbsp;<td>200</table>", "a b\n1 | | 200"),
        ("<ol start=3><li><p>a</p><ul><li>b</ul><li>c<li></ol>d", "3. a\n- b\n4. c\nd"),
        ("<pre>a\n  b</pre><div style='white-space: pre-wrap'>c\nd</div>e\nf", "a\n  b\nc\nd\ne f"),
        ("<s>3</s> 10<sup>2</sup>&nbsp&#128; <input type=checkbox checked>", "~~3~~ 10^2 € [x]"),
        ("<div style='display: none'><div>a</div>b</div>c<span hidden>d", "cd"),
        ("<head><title>t<body><!-- a --->Write to <a@f.test>", "Write to <a@f.test>"),
    ] {
        assert_eq!(content(format!("Content-Type: text/html\n\n{html}")).text, text);
    }
}

#[test]
fn image_in_a_data_url_is_available_in_the_whole_mail() {
    let mail = content("Content-Type: text/html\n\nSee <img src='data:image/png;base64,AAAA'>");
    assert_eq!([&*mail.text, &*mail.attachments[0].name], ["See [🖼]", "message.eml"]);
}

#[test]
fn html_replaces_an_incomplete_alternative() {
    for (plain, html, text) in [
        ("Use an HTML viewer to read this message", "Cancel", "Cancel"),
        ("See this", "See <a href=http://f.test>this</a>", "See this <http://f.test>"),
        ("Send 3 2", "Send <del>3</del> 2", "Send ~~3~~ 2"),
        ("Do not cancel", "Do cancel", "Do cancel"),
        (
            "See:",
            "See:<br><img src=http://f.test/a.png><img src=http://f.test/p width=1>",
            "See:\n[🖼]",
        ),
        ("Pay 5 ?", "Pay 5 €", "Pay 5 €"),
        ("Use an HTML viewer", "👍", "👍"),
        ("Send *two*", "Send <b>two</b>", "Send *two*"),
        ("The offer", "<img alt=Banner>", "[Banner]\nThe offer"),
        ("Use an HTML viewer", "<IMG src=http://f.test/a.png>", "[🖼]\nUse an HTML viewer"),
    ] {
        let mail = content(format!(
            "Content-Type: multipart/alternative; boundary=\n \"b\"\n\n--b\n\n{plain}\n\
             --b\nContent-Type: text/html\n\n{html}\n--b--"
        ));
        assert_eq!(mail.text, text);
    }
}

#[test]
fn mails_in_a_digest_are_decoded() {
    let mail = content(
        "Content-Type: multipart/digest; boundary=b\n\n--b\nContent-Type: text/plain\n\nTopics\n\
         --b\n\nSubject: Order\nContent-Transfer-Encoding: base64\n\naGVsbG8=\n--b--",
    );
    assert_eq!(mail.text, "Topics\n\n> Order\n> hello");
    assert_eq!(mail.attachments[0].name, "message.eml");
}

#[test]
fn irregular_bodies_are_readable() {
    for (raw, text) in [
        ("Transfer-Encoding: quoted-printable\n\n=D0=A2=d0= \n=B0=D0=BA ?id=x1 =", "Так ?id=x1"),
        ("Transfer-Encoding: \"Base64\";\n\nSGVsbG8", "Hello"),
        ("Transfer-Encoding: base64\n\nSGV!sb\nG8K\nThe list's footer", "Hello\nThe list's footer"),
        (
            "Type: text/plain; format=flowed; delsp=yes\n\nkett \nle\n> a  \n> b \nc",
            "kettle\n> a b\nc",
        ),
        ("Type: text/plain\n\n1\r2", "1\n2"),
        ("Disposition: inline; filename=note.txt\n\nHello", "Hello"),
        (
            "Type: message/rfc822\n\nFrom: a@f.test\nSubject: Order\n\nHello",
            "> a@f.test\n> Order\n> Hello",
        ),
    ] {
        assert_eq!(content(format!("Content-{raw}")).text, text);
    }
    assert_eq!(
        content(b"Content-Type: text/html\n\n<meta charset=iso-8859-2>\xa3\xf3d\xbc").text,
        "Łódź"
    );
}

#[test]
fn wrong_character_sets_are_corrected() {
    for (encoding, label, text) in [
        (WINDOWS_1251, "utf-8", "Де мій рахунок?"),
        (WINDOWS_1251, "utf-8", "ДЕ МОЄ ЗАМОВЛЕННЯ"),
        (KOI8_U, "utf-8", "де моє замовлення"),
        (KOI8_U, "iso-8859-1", "Де мій рахунок?"),
        (UTF_8, "windows-1251", "Де мій рахунок?"),
        (UTF_8, "iso-8859-1", "café"),
        (UTF_8, "iso-8859-2", "Proszę"),
        (WINDOWS_1252, "utf-8", "Größe"),
        (WINDOWS_1251, "windows-1251", "Ні"),
    ] {
        let word = BASE64.encode(&encoding.encode(text).0);
        let raw = format!(
            "Subject: =?{label}?B?{word}?=\nContent-Type: text/plain; charset={label}\n\n{text}"
        );
        let mail = content(encoding.encode(&raw).0);
        assert_eq!([mail.subject, mail.text], [text, text], "{label}");
    }
    assert_eq!(content(["\nДякую".as_bytes(), b"\xff"].concat()).text, "Дякую\u{fffd}");
}

#[test]
fn split_and_folded_headers_are_joined() {
    let words = "=?utf-8?Q?=D0=90=D0?=\n =?UTF-8?B?utGC?= =?utf-8?Q?_1.pdf?=";
    for parameter in [
        "filename*1*=%BA%D1%82;\n filename*0*=UTF-8'uk'%D0%90%D0; filename*2=\" 1.pdf\"",
        "filename=\n\t\"Акт\n 1.pdf\";\n\tsize=1",
        "filename=a.pdf; FILENAME*=windows-1251''%C0%EA%F2%201.pdf",
        "filename = Акт 1.pdf",
        r#"filename="C:\a;b\Акт 1.pdf""#,
        &format!("filename=\"{words}\""),
    ] {
        let mail = content(format!("Content-Disposition: attachment; {parameter}\n\nx"));
        assert_eq!(mail.attachments[0].name, "Акт 1.pdf", "{parameter}");
    }
    let mail = content(format!("From: {words} <a@f.test>\nSubject: {words}\n\nx"));
    assert_eq!([mail.subject, mail.sender_name], ["Акт 1.pdf"; 2]);
}

#[test]
fn repairs_do_not_change_stored_fingerprints() {
    for (subject, as_hashed) in [
        ("=?utf-8?Q?caf=E9?=", "caf\u{fffd}"),
        // Version 1 of the parser reads these as "Re:café" and "café".
        ("Re:=?utf-8?Q?caf=C3=A9?=", "Re: café"),
        ("=?utf-8?Q?caf=C3?= =?utf-8?Q?=A9?=", "caf\u{fffd}\u{fffd}"),
    ] {
        let stored = crate::text::digest(16, &["", "", as_hashed, "0"]);
        assert_eq!(fingerprint(format!("Subject: {subject}\n\n").as_bytes()), stored, "{subject}");
    }
}

#[test]
fn fingerprint_hashes_id_reply_address_subject_and_date() {
    let head = "Message-ID: <7@olena>\nFrom: olena@customer.test\nSubject: Order\n\
        Date: Fri, 2 Jan 1970 02:00:00 +0200\n";
    for (reply_to, address) in [
        ("", "olena@customer.test"),
        ("Reply-To: invalid\n", "olena@customer.test"),
        ("Reply-To: taras@customer.test\n", "taras@customer.test"),
    ] {
        let stored = crate::text::digest(16, &["7@olena", address, "Order", "86400"]);
        assert_eq!(fingerprint(format!("{head}{reply_to}\n").as_bytes()), stored, "{reply_to}");
    }
}

#[test]
fn part_without_headers_keeps_its_text() {
    let raw = b"Content-Type: multipart/mixed; boundary=a\n\n--a\nCall me\nback\n\nplease\n--a--\n";
    assert_eq!(ParsedMail::parse(raw).text(), "Call me\nback\n\nplease");
}

#[test]
fn folded_file_name_does_not_shift_stored_positions() {
    let raw = b"Content-Type: text/plain; name=\r\n\t\"note.txt\"\r\n\r\nHello";
    assert!(MimeParts::parse(raw).leaves[0].is_body);
}

/// Returns a `winmail.dat` with two files, and with `body` as the MAPI property `tag`.
fn winmail(tag: u32, body: &[u8]) -> Vec<u8> {
    let attribute = |id: u32, data: &[u8]| {
        [&[2][..], &id.to_le_bytes(), &(data.len() as u32).to_le_bytes(), data, &[0, 0]].concat()
    };
    let properties = |tag: u32, value: &[u8]| {
        // A named integer precedes the property.
        let head = [2, 0x8000_0003, 0, 0, 0, 0, 0, 1, 7, tag, 1, value.len() as u32];
        let mut bytes = [head.map(u32::to_le_bytes).as_flattened(), value].concat();
        bytes.resize(bytes.len().next_multiple_of(4), 0);
        bytes
    };
    let long_name: Vec<u8> = "Рахунок 17.pdf\0".encode_utf16().flat_map(u16::to_le_bytes).collect();
    [
        b"Content-Type: application/ms-tnef; name=winmail.dat\n\n\x78\x9f\x3e\x22\0\0".to_vec(),
        attribute(0x6_9007, &1251_u64.to_le_bytes()),
        attribute(0x6_9003, &properties(tag, body)),
        attribute(0x6_9002, &[0; 14]),
        attribute(0x1_8010, b"\xc0\xea\xf2.txt\0"),
        attribute(0x6_800f, b"first"),
        attribute(0x6_9002, &[0; 14]),
        attribute(0x1_8010, b"17~1.PDF\0"),
        attribute(0x6_800f, b"second"),
        attribute(0x6_9005, &properties(0x3707_001f, &long_name)),
    ]
    .concat()
}

#[test]
fn winmail_yields_its_body_and_files() {
    let raw = winmail(0x1013_0102, b"<p>Hello");
    let mail = content(&raw);
    let names: Vec<_> = mail.attachments.iter().map(|file| file.name.as_str()).collect();
    assert_eq!(names, ["winmail.dat", "Акт.txt", "Рахунок 17.pdf"]);
    assert_eq!(mail.text, "Hello");
    assert_eq!(ParsedMail::parse(&raw).attachment(2).unwrap(), b"second");

    let raw = winmail(0x1009_0102, &compressed_rtf::compress_rtf(r"{\rtf1 Hello}").unwrap());
    assert_eq!(ParsedMail::parse(&raw).attachment(1).unwrap(), br"{\rtf1 Hello}");
}

const SYNTAX: &[&str] = &[
    "<",
    ">",
    "</",
    "<a href=http:",
    "</a>",
    "<p hidden>",
    "</p>",
    "<li>",
    "<style",
    "<!--",
    "&",
    "#",
    ";",
    "=",
    "\"",
    "'",
    "\\",
    " ",
    "\n ",
    "я",
    "D0",
    "=?utf-8?Q?",
    "=??B?",
    "?=",
    "name*",
    "%",
    "/",
];

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn arbitrary_syntax_yields_valid_content(
        pieces in prop::collection::vec(prop::sample::select(SYNTAX), 0..40),
    ) {
        let text = pieces.concat();
        for media_type in ["text/html", "text/plain; format=flowed; delsp=yes"] {
            content(format!("Subject: {text}\nContent-Type: {media_type}; {text}\n\n{text}"));
        }
    }

    #[test]
    fn corrupted_winmail_yields_valid_content(
        changes in prop::collection::vec(any::<(prop::sample::Index, u8)>(), 1..6),
    ) {
        let mut raw = winmail(0x1009_0102, &compressed_rtf::encode_rtf("{}").unwrap());
        for (position, byte) in changes {
            *position.get_mut(&mut raw) = byte;
        }
        content(raw);
    }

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
