//! Passphrase files as editors save them.

use std::io::ErrorKind;

use quorumcall_proto::passphrase::{candidates, normalise, read_line};

const PAPER: &str = "синій їжак п'є 1987";
const DECOMPOSED: &str = "синіи\u{306} і\u{308}жак п'є 1987";

fn utf16(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
    format!("\u{feff}{text}").encode_utf16().flat_map(bytes).collect()
}

#[test]
fn files_that_look_alike_give_one_passphrase() {
    for text in [
        PAPER.to_owned(),
        format!("{PAPER} \r\nsecond line\r\n"),
        format!("{PAPER}\rsecond line\r"),
        format!("\u{feff} {PAPER}\u{200b}\n"),
        PAPER.replace(' ', "\u{a0}"),
        PAPER.replace('\'', "’"),
        PAPER.replace('\'', "ʼ"),
        DECOMPOSED.to_owned(),
    ] {
        let encoded = [utf16(&text, u16::to_le_bytes), utf16(&text, u16::to_be_bytes)];
        for file in encoded.into_iter().chain([text.clone().into_bytes()]) {
            assert_eq!(normalise(&read_line(&file[..]).unwrap()), PAPER, "{file:?}");
        }
    }
}

#[test]
fn line_feed_byte_inside_utf16_letter_does_not_end_the_line() {
    for bytes in [u16::to_le_bytes, u16::to_be_bytes] {
        let text = "Њ \u{100}\u{a05}\u{100} Њ";
        assert_eq!(read_line(&utf16(&format!("{text}\nmore"), bytes)[..]).unwrap(), text);
    }
}

#[test]
fn other_encodings_are_rejected() {
    for file in [&b"\xf1\xe8\xed\xb3\xe9 1251\n"[..], b"\xff\xfea\0b", b"\xff\xfe\0\xd8"] {
        assert_eq!(read_line(file).unwrap_err().kind(), ErrorKind::InvalidData);
    }
}

#[test]
fn candidates_include_the_spellings_of_earlier_releases() {
    let tried = candidates(PAPER);
    assert_eq!(tried[0], PAPER);
    for earlier in [DECOMPOSED, &format!("\u{feff}{PAPER}"), &format!("\u{feff}{DECOMPOSED}")] {
        assert!(tried.iter().any(|candidate| candidate == earlier), "{earlier:?}");
    }
    let unusual = "\u{feff} it’s\u{a0}a\rpassphrase";
    assert!(candidates(unusual).iter().any(|candidate| candidate == unusual));
}

#[test]
fn arbitrary_files_normalise_idempotently() {
    let alphabet = [0, 0xff, 0xfe, b'\n', b'\r', b' ', b'e', 0xcc, 0x81, 0xc2, 0xa0, 0xad];
    let mut state = 1_u64;
    for _ in 0..20_000 {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        let bytes = state.to_be_bytes().map(|byte| alphabet[usize::from(byte) % alphabet.len()]);
        if let Ok(line) = read_line(&bytes[..6]) {
            assert_eq!(normalise(&normalise(&line)), normalise(&line), "{bytes:?}");
        }
    }
}
