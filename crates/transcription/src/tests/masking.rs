//! Masking of digit sequences.

use proto::stored::v1::TranscriptSegment;

use crate::mask::mask_numbers;

/// Masks segments that are separated by `|`.
fn mask(text: &str) -> String {
    let segment = |text: &str| TranscriptSegment { text: text.to_owned(), ..Default::default() };
    let mut segments: Vec<_> = text.split('|').map(segment).collect();
    mask_numbers(&mut segments);
    segments.into_iter().map(|segment| segment.text).collect::<Vec<_>>().join("|")
}

#[test]
fn digits_are_masked_in_any_grouping() {
    for number in ["4-539-1488-0343-6467-721", "453914880343 6467", "7, 2, 1", "UA213", "７２１"]
    {
        assert_eq!(mask(&format!("It is {number}.")), "It is ***.", "{number}");
    }
}

#[test]
fn number_words_are_masked_in_three_languages() {
    for number in [
        "Four five three nine",
        "seven twenty-one",
        "twenty, five",
        "double oh 7",
        "triple nine",
        "п'ять, дев’ять, пʼять",
        "Сімсот п'ять",
        "сорок пять тридцать девять",
        "три семёрки",
        "вісім восемь eight",
    ] {
        assert_eq!(mask(&format!("Код — {number}!")), "Код — ***!", "{number}");
    }
}

#[test]
fn inflected_cardinals_count_like_their_nominatives() {
    let by_missing_digits = [
        "ста двохсот п'ятистам чотирмастами трёхсот восьмистах семьюстами тисячу тысячей мільйонів",
        "десяти одинадцятьох двенадцатью двадцятьма сорока шістдесяти пятидесяти дев'яноста",
        "нулём однієї одну двох двумя трьома трёх чотирма четырьмя п'яти шістьох семи сімома вісьмох",
    ];
    for (missing, words) in by_missing_digits.into_iter().enumerate() {
        for word in words.split(' ') {
            for digits in 0..=missing {
                let text = format!("{}{word}", "1 ".repeat(digits));
                assert_eq!(mask(&text) == "***", digits == missing, "{text}");
            }
        }
    }
}

#[test]
fn sequences_span_segments_and_filler_words() {
    assert_eq!(mask("It is 45.|39.|Yes.|1 thanks"), "It is ***.|***.|Yes.|*** thanks");
    assert_eq!(mask("seven and then two, um, one"), "*** and then ***, um, ***");
}

#[test]
fn short_numbers_and_other_words_are_kept() {
    for text in [
        "",
        "One or two days.",
        "Twenty-five euros for the last 12 months.",
        "Протягом двох-трьох днів.",
        "Около двадцати пяти на семью, однако стаж пятый.",
        "Someone often phoned.",
        "Моя сім'я, сімейний тариф, стоимость, пятница, двадцять п'ять.",
    ] {
        assert_eq!(mask(text), text);
    }
}
