use std::io::{self, Cursor};
use std::path::PathBuf;

use quorumcall_proto::encrypted::{new_file_key, open};
use quorumcall_proto::erased::{ErasedList, format_encrypted, hashed, named, parse_encrypted};

#[test]
fn list_round_trips_and_survives_editing() {
    let customers = [(0, None), (1, Some(0)), (u128::MAX, Some(u64::MAX))].into();
    let (key, epoch) = (Some(7 << 99), Some(1 << 63));
    let list = ErasedList { key, epoch, customers, ..ErasedList::default() };
    let text = list.to_string();
    assert_eq!(text.parse(), Ok(list.clone()));
    assert_eq!(
        ["key", "epoch", "customer"]
            .iter()
            .fold(text.to_uppercase(), |text, word| text.replace(&word.to_uppercase(), word))
            .parse(),
        Ok(list.clone())
    );
    let edited = format!("\u{feff}{}", text.replace('\n', "  \r\n\r\n"));
    assert_eq!(edited.parse(), Ok(list.clone()));
    assert_eq!(ErasedList::default().to_string().parse(), Ok(ErasedList::default()));
    let recordings = ["kyiv:2026-12-21/c-1-*", "https://example.com/a b#c"].map(String::from);
    let list = ErasedList { recordings: recordings.into(), ..list };
    assert_eq!(list.to_string().replace('\n', "\r\n").parse(), Ok(list));
}

#[test]
fn invalid_list_is_rejected_with_line_number() {
    let zero = "0".repeat(32);
    for (text, why) in [
        ("key 1", "line 1: a key or hash has 32 digits, 0-9 and a-f".to_owned()),
        (&format!("key {zero}\nkey {zero}"), "line 2: there is a second key".to_owned()),
        ("\n+380441234567", "line 2: it is neither `key` nor `customer` with a number".to_owned()),
        (&format!("customer {zero}"), "it has customers and no key".to_owned()),
        (
            &format!("customer {zero} yesterday"),
            "line 1: it is neither `key` nor `customer` with a number".to_owned(),
        ),
        (
            &format!("key +{}", &zero[1..]),
            "line 1: a key or hash has 32 digits, 0-9 and a-f".to_owned(),
        ),
    ] {
        assert_eq!(text.parse::<ErasedList>(), Err(why), "{text}");
    }
}

#[test]
fn answer_none_selects_empty_list() {
    assert_eq!(named(" \n"), None);
    assert_eq!(named("erased today.txt\n"), Some(PathBuf::from("erased today.txt")));
    let empty =
        std::fs::read_to_string(named("none\n").expect("a file")).expect("the data is readable");
    assert_eq!(empty.parse(), Ok(ErasedList::default()));
}

#[test]
fn customer_hash_matches_stored_states() {
    assert_eq!(hashed(5, "+380441234567"), 0x6009_69b0_a47a_3837_9793_cfd0_1a8f_574f);
}

#[test]
fn safeguards_survive_editors_but_not_damage() {
    use quorumcall_proto::safeguards::{format, parse};
    let list = quorumcall_proto::erased::ErasedList { key: Some(7), ..Default::default() };
    let assets = vec![(0..=255).collect()];
    let safeguards = quorumcall_proto::stored::v1::Safeguards { assets, ..Default::default() };
    let text = format(&list, Some(&safeguards));
    assert_eq!(parse(&text.replace('\n', " \r\n")), Ok(Some(safeguards)));
    assert_eq!(parse(&list.to_string()), Ok(None));
    assert_eq!(text.parse(), Ok(list));
    for at in text.find("#: ").unwrap()..text.len() - 1 {
        assert!(parse(&text[..at]).is_err(), "truncated at {at}");
        assert!(parse(&[&text[..at], &text[at + 1..]].concat()).is_err(), "without byte {at}");
    }
}

#[test]
fn encrypted_list_round_trips_and_never_passes_for_clear_text() {
    const PASSPHRASE: &[u8] = b"correct horse battery";
    let list = ErasedList { key: Some(7), ..ErasedList::default() }.to_string();
    let text = format_encrypted(&list, new_file_key(PASSPHRASE, 1).unwrap()).unwrap();
    assert!(text.parse::<ErasedList>().is_err() && parse_encrypted(&list).unwrap().is_none());
    let decrypt = |text: &str| {
        let file = Cursor::new(parse_encrypted(text).ok()??);
        io::read_to_string(open(file, Some(PASSPHRASE)).ok()?).ok()
    };
    assert_eq!(decrypt(&format!("\u{feff}{}", text.replace('\n', " \r\n"))), Some(list));
    for length in 0..text.trim_end().len() {
        assert_eq!(decrypt(&text[..length]), None, "{length}");
    }
}
