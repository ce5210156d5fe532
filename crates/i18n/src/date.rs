//! Localised date formats.

use std::fmt::Display;

use crate::Language;

/// Formats a date for the current language: `2027-02-01` or `01.02.2027`.
pub fn format_date(year: impl Display, month: impl Display, day: impl Display) -> String {
    match Language::current() {
        Language::English => format!("{year:04}-{month:02}-{day:02}"),
        Language::Ukrainian | Language::Russian => format!("{day:02}.{month:02}.{year:04}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn date_format_follows_language() {
        let dates = Language::ALL.map(|language| language.scope(|| format_date(2027, 2, 1)));
        assert_eq!(dates, ["2027-02-01", "01.02.2027", "01.02.2027"]);
    }
}
