use encoding_rs::{WINDOWS_1251, WINDOWS_1252};
use proto::stored::v1::CallListRow;

use super::*;

#[test]
fn effect_depends_on_heading_and_value() {
    let evidence = "Consent|Opt-in|Згода|Consent (yes/no)|consent_2";
    let consent = "Marketing consent|Opted in|Згода на дзвінки|OK to call|Werbeeinwilligung";
    let opt_out = "Do Not Call|DONOTCALL|dnc|Consent (withdrawn)|Не дзвонити|Opt-out date|No calls";
    let refusals = "No.|no consent|withdrawn|OPTED_OUT|f|0.0|відмова|No (2026-11-02)|nein|not given|\
                    said no 2 Nov|e-mail only|expired|❌|yes, revoked in May|не згоден|Don’t call";
    for (headings, values, effect) in [
        (evidence, refusals, Effect::Exclude),
        (consent, refusals, Effect::Exclude),
        (
            evidence,
            "|yes|Web form 2026-11-02|Contract No. 5512|Nov 2026|5512|IVR|Договір №7",
            Effect::Call,
        ),
        (evidence, "-|?|n/a|pending|x|#REF!|0000-00-00", Effect::Undecided),
        (evidence, "unsigned|absent", Effect::Undecided),
        (consent, "Yes|TRUE|1|так|2026-11-02|01.01.2026|opted in", Effect::Call),
        (
            consent,
            "1899-12-30|1900-01-00|1/0/1900|30.12.1899|0001-01-01T00:00:00|1970-01-01 03:00|\
             12/31/1969|1753-01-01",
            Effect::Undecided,
        ),
        (consent, "|level B|2", Effect::Undecided),
        (opt_out, "TRUE|1|x|2026-11-02|Do Not Allow", Effect::Exclude),
        (opt_out, "|false|0|Allow", Effect::Call),
        (opt_out, "federal|not opted out", Effect::Undecided),
        (
            "DNC checked|Not on DNC|Marketing|column_3|Blocked|Opt in/opt out",
            "yes|no",
            Effect::Undecided,
        ),
        (
            "Status|Notes",
            "unsubscribed|Asked us not to call|DNC|DNCC|просив не дзвонити",
            Effect::Exclude,
        ),
        (
            "Status",
            "withdrawn|do not call before 10|does not want calls|DNC Holdings",
            Effect::Undecided,
        ),
        (
            "Consent missing|Consent requested|Opt-out (0=yes)|Consent (0=given)",
            "0|1",
            Effect::Undecided,
        ),
        ("Do not email or contact|Kontaktsperre", "0|1", Effect::Undecided),
        ("Opt out (SMS and mobile)|Unsubscribed (email & other)", "yes", Effect::Undecided),
        ("Email and SMS opt-out|Email opt-out (yes or no)", "yes", Effect::None),
        ("Consent (1=yes, 0=no)|Consent (yes=1 no=0)", "0|передумав", Effect::Exclude),
        (evidence, "One-Stop Shop signup|non-profit fair|signed, no expiry", Effect::Call),
        ("Notes", "take me off your list|never contact|D.N.C.|удалить из базы", Effect::Exclude),
        ("Notes", "bitte nicht mehr anrufen|ne plus appeler", Effect::Undecided),
        ("Notes", "Unsubsidized|Ring Road, bus stop|never contacted", Effect::None),
        (
            "Notes",
            "no sales calls|would rather we didn't ring|leave me alone|no answer; never phone her|\
             більше не набирайте|Refused|declined, but OK to call",
            Effect::Undecided,
        ),
        (
            "Status|Call result",
            "Declined|Відмова банку|no answer, ok to call later|не дозвонились|not urgent, call back|\
             did not answer the phone|iPhone not delivered|card declined, agreed to pay cash",
            Effect::None,
        ),
        ("Subscription cancelled|Agreed amount", "2026-11-02|150", Effect::None),
        (
            "Notes|VIP",
            "no|no answer, please call again|One Stop Shop|cancelled|Robinson",
            Effect::None,
        ),
        ("Email Opt Out|HASOPTEDOUTOFFAX|(Do Not Modify) Row Checksum", "true|false", Effect::None),
    ] {
        for heading in headings.split('|') {
            let rule = ConsentRule::for_headings(&[heading.into()])[0];
            for value in values.split('|') {
                assert_eq!(rule.effect(value), effect, "{heading} ({rule:?}): {value}");
            }
        }
    }
}

#[test]
fn garbled_stored_refusals_are_recognised() {
    for encoding in [WINDOWS_1251, WINDOWS_1252] {
        let garble = |text: &str| [encoding.decode(text.as_bytes()).0.into_owned()];
        let consent = StoredConsent::new(&garble("Згода"), ImportCheck::None, []);
        assert!(consent.is_refusal(&garble("ні")) && consent.is_refusal(&["Ні".into()]));
        assert!(!consent.is_refusal(&garble("так")));
    }
}

#[test]
fn doubtful_stored_values_count_if_they_point_towards_a_refusal() {
    for (heading, called, refusing) in [
        ("Marketing", "yes", "no"),
        ("Marketing", "✓", "✗"),
        ("Marketing calls", "Any time|Mornings|Evenings|Weekends", "No|Never"),
        ("Calls blocked", "0", "1"),
        ("Opted in", "yes", "|pending|-|Web form"),
        ("Opted in", "Web form", "|pending"),
        ("Opt-in", "yes|2026-11-02", "|cofnięta"),
        ("Consent", "2026-11-02", ""),
        ("Consent", "Web form|Contract 5512|", "no"),
        ("Marketing", "yes", "|later"),
        ("DNC", "|n/a", "federal"),
        ("Status", "opted in", "expired"),
        ("Notes", "no answer|Declined", "does not want calls"),
        ("Calls", "0|1", "do not call"),
        ("Preferred customer", "yes|no", "do not call"),
        ("Flag", "yes|no", "do not call"),
    ] {
        let row = |value: &str| CallListRow { values: vec![value.into()], ..Default::default() };
        let rows = called.split('|').chain(refusing.split('|')).map(row);
        let consent = StoredConsent::new(&[heading.into()], ImportCheck::None, rows);
        for (values, expected) in [(called, false), (refusing, true)] {
            for value in values.split('|') {
                assert_eq!(consent.is_refusal(&[value.into()]), expected, "{heading}: {value}");
            }
        }
    }
}

#[test]
fn older_import_is_checked_again_for_empty_and_unknown_answers() {
    let row = |value: &str| CallListRow { values: vec![value.into()], ..Default::default() };
    // The user has decided on "pending".
    let values = ["yes", "", "cofnięta", "pending"];
    for (check, expected) in
        [(ImportCheck::Refusals, [false, true, true, false]), (ImportCheck::All, [false; 4])]
    {
        let consent = StoredConsent::new(&["consent".into()], check, values.map(row));
        assert_eq!(values.map(|it| consent.is_refusal(&[it.into()])), expected);
    }
}

#[test]
fn stored_answers_in_unknown_words_are_no_consent() {
    let row = |value: &str| CallListRow { values: vec![value.into()], ..Default::default() };
    let values = ["udzielona", "cofnięta", "udzielona", ""];
    for check in [ImportCheck::None, ImportCheck::Refusals] {
        let consent = StoredConsent::new(&["Consent".into()], check, values.map(row));
        assert_eq!(values.map(|it| consent.is_refusal(&[it.into()])), [true; 4], "{check:?}");
    }
}
