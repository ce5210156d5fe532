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

static NUMERALS: LazyLock<HashMap<&str, Numeral>> = LazyLock::new(|| {
    WORDS
        .into_iter()
        .flat_map(|(numeral, words)| words.split(' ').map(move |word| (word, numeral)))
        .collect()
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
