//! Localised number formatting.

use language::{Language, tr};

/// Applies the current language's decimal separator to a formatted number.
pub(crate) fn decimal(number: String) -> String {
    match Language::current() {
        Language::English => number,
        Language::Ukrainian | Language::Russian => number.replace('.', ","),
    }
}

/// Formats a ratio from 0 to 1 as a percentage with `digits` decimal places.
pub(crate) fn percent(share: Option<f64>, digits: usize) -> String {
    match share {
        Some(share) => decimal(format!("{:.digits$} %", share * 100.0)),
        None => tr!("value-no-data").to_owned(),
    }
}

pub(crate) fn seconds(value: Option<f64>) -> String {
    match value {
        Some(seconds) => tr!("unit-decimal-seconds", seconds = decimal(format!("{seconds:.2}"))),
        None => tr!("value-no-data").to_owned(),
    }
}
