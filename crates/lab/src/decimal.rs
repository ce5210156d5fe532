//! Localised number formatting.

use i18n::{Language, tr};

/// Applies the current language's decimal separator to a formatted number.
pub(crate) fn localise_decimal(number: String) -> String {
    match Language::current() {
        Language::English => number,
        Language::Ukrainian | Language::Russian => number.replace('.', ","),
    }
}

/// Formats a ratio from 0 to 1 as a percentage with `digits` decimal places.
pub(crate) fn percent(ratio: Option<f64>, digits: usize) -> String {
    match ratio {
        Some(ratio) => localise_decimal(format!("{:.digits$} %", ratio * 100.0)),
        None => tr!("value-no-data").to_owned(),
    }
}

pub(crate) fn seconds(value: Option<f64>) -> String {
    match value {
        Some(seconds) => {
            tr!("unit-decimal-seconds", seconds = localise_decimal(format!("{seconds:.2}")))
        }
        None => tr!("value-no-data").to_owned(),
    }
}
