//! The words with which numbers are dictated in English, Ukrainian and Russian.
//!
//! All languages apply to every call, since speakers and models mix Ukrainian and Russian.

use std::collections::HashMap;
use std::sync::LazyLock;

/// What a word contributes to a dictated number.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Numeral {
    /// 1 to 9, which adds no digit after [`Self::Tens`].
    Unit,
    /// 20, 30 and so on to 90.
    Tens,
    /// Any other numeral, with its number of digits.
    Digits(usize),
}

/// The words, in the spelling of [`normalise`].
const WORDS: [(Numeral, &str); 5] = [
    (
        Numeral::Unit,
        "one two three four five six seven eight nine \
         один одна одне одно два дві две три чотири четыре пять шість шесть сім семь вісім восемь \
         девять",
    ),
    (
        Numeral::Tens,
        "twenty thirty forty fifty sixty seventy eighty ninety \
         двадцять тридцять сорок пятдесят шістдесят сімдесят вісімдесят девяносто \
         двадцать тридцать пятьдесят шестьдесят семьдесят восемьдесят",
    ),
    (
        Numeral::Digits(1),
        "zero oh nought double \
         нуль одиниця одиничка двійка трійка четвірка пятірка шістка сімка вісімка девятка \
         ноль нолик единица единичка двойка тройка четверка пятерка шестерка семерка восьмерка",
    ),
    (
        Numeral::Digits(2),
        "ten eleven twelve thirteen fourteen fifteen sixteen seventeen eighteen nineteen \
         triple treble zeros zeroes \
         десять одинадцять дванадцять тринадцять чотирнадцять пятнадцять шістнадцять сімнадцять \
         вісімнадцять девятнадцять \
         нулі нулів одиниці двійки трійки четвірки пятірки шістки сімки вісімки девятки \
         одиннадцать двенадцать тринадцать четырнадцать пятнадцать шестнадцать семнадцать \
         восемнадцать девятнадцать \
         нуля ноля нулей единицы двойки тройки четверки пятерки шестерки семерки восьмерки",
    ),
    (
        Numeral::Digits(3),
        "hundred thousand million \
         сто двісті триста чотириста пятсот шістсот сімсот вісімсот девятсот тисяча тисячі тисяч \
         мільйон двести четыреста пятьсот шестьсот семьсот восемьсот девятьсот тысяча тысячи тысяч \
         миллион",
    ),
];

/// The case endings of 5 to 80 in both languages.
const SOFT_ENDINGS: &str = "и ью ьох ьом ьма ьома";

/// The oblique cases of Ukrainian and Russian cardinals, as stems and endings. Each stem takes each
/// ending; the combinations that are not words are harmless.
const INFLECTIONS: [(Numeral, &str, &str); 17] = [
    (Numeral::Digits(1), "нул нол", "ю ем е еві ям ями ях"),
    (Numeral::Unit, "одн", "ого ому им ом ім у ой ою ієї ій ією"),
    (Numeral::Unit, "дв", "ох ом ома ух ум умя"),
    (Numeral::Unit, "тр чотир четыр", "ьох ьом ьома ма ех ем емя ьмя"),
    (Numeral::Unit, "пят шест шіст восьм восем девят", SOFT_ENDINGS),
    (Numeral::Unit, "сім вісьм", "ох ом ома а"),
    // "Семью" is left out, because it usually means "family".
    (Numeral::Unit, "сем", "и"),
    (Numeral::Unit, "сьом", "а"),
    (
        Numeral::Digits(2),
        "десят одинадцят дванадцят тринадцят чотирнадцят пятнадцят шістнадцят сімнадцят \
         вісімнадцят девятнадцят одиннадцат двенадцат тринадцат четырнадцат пятнадцат шестнадцат \
         семнадцат восемнадцат девятнадцат",
        SOFT_ENDINGS,
    ),
    (
        Numeral::Tens,
        "двадцят тридцят пятдесят шістдесят сімдесят вісімдесят двадцат тридцат",
        SOFT_ENDINGS,
    ),
    (Numeral::Tens, "сорок девяност", "а"),
    (Numeral::Tens, "пяти шести семи восьми пятью шестью семью восемью восьмью", "десяти десятью"),
    (Numeral::Digits(3), "ст", "а"),
    (
        Numeral::Digits(3),
        "двох трьох чотирьох двом трьом чотирьом двух трех четырех двум трем четырем \
         пяти шести семи восьми девяти",
        "сот стам стах",
    ),
    (
        Numeral::Digits(3),
        "двома трьома чотирма пятьма пятьома шістьма шістьома сьома сімома вісьма вісьмома \
         девятьма девятьома двумя тремя четырьмя пятью шестью семью восемью восьмью девятью",
        "стами",
    ),
    (Numeral::Digits(3), "тисяч тысяч", "у е ею ей ью ам ами ах"),
    (Numeral::Digits(3), "мільйон миллион", "а у ом е і и ы ів ов ові ам ами ах"),
];

static NUMERALS: LazyLock<HashMap<String, Numeral>> = LazyLock::new(|| {
    let uninflected = WORDS.map(|(numeral, words)| (numeral, words, ""));
    let mut numerals = HashMap::new();
    for (numeral, stems, endings) in INFLECTIONS.into_iter().chain(uninflected) {
        for stem in stems.split(' ') {
            numerals.extend(endings.split(' ').map(|ending| (format!("{stem}{ending}"), numeral)));
        }
    }
    numerals
});

impl Numeral {
    /// Classifies a word. Returns `None` if it has no digits and is not a number word.
    pub fn parse(word: &str) -> Option<Self> {
        match word.chars().filter(|character| character.is_numeric()).count() {
            0 => NUMERALS.get(normalise(word).as_str()).copied(),
            digits => Some(Self::Digits(digits)),
        }
    }
}

/// Returns whether `character` is an apostrophe or a stress mark, which do not end a word.
pub(crate) fn is_word_mark(character: char) -> bool {
    matches!(character, '\'' | '’' | '‘' | 'ʼ' | '`' | '\u{301}')
}

fn normalise(word: &str) -> String {
    word.to_lowercase().replace(is_word_mark, "").replace('ё', "е")
}
