//! Exports a list with each row's result as CSV.

use std::collections::BTreeMap;
use std::io::{self, Write};

use acd::features::campaigns::{CONSENT_ATTRIBUTE, RESETTABLE_RESULTS};
use dialler::consent::{ImportCheck, StoredConsent};
use jiff::Timestamp;
use proto::api::v1::ListCampaignRowsResponse;
use proto::stored::v1::RowResult;
use spreadsheet::escape::{escape_formulas, is_plain};

/// The columns that precede the list's own.
pub(crate) const RESULT_COLUMNS: [&str; 6] =
    ["line", "number", "result", "attempts", "result_at", "time_zone"];

/// The columns that follow the list's own.
pub(crate) const CAUSE_COLUMNS: [&str; 2] = ["sip_status", "q850_cause"];

/// Returns the machine-readable name of `result`, such as `no-answer`.
pub fn result_code(result: RowResult) -> String {
    result.as_str_name().trim_start_matches("ROW_RESULT_").to_ascii_lowercase().replace('_', "-")
}

/// Parses the name of a result whose rows can be reset.
pub fn parse_resettable_result(code: &str) -> Option<RowResult> {
    RESETTABLE_RESULTS.iter().copied().find(|result| result_code(*result) == code)
}

/// Gives each row without its own consent the campaign's basis at the row's latest attempt, or else
/// the current `consent`, and adds the column if necessary. Rows that refuse calls get none.
pub fn fill_consent(part: &mut ListCampaignRowsResponse, consent: &str) {
    let Some(list) = &mut part.list else { return };
    let stored =
        StoredConsent::new(&list.columns, ImportCheck::of(list), list.rows.iter().cloned());
    let column =
        list.columns.iter().position(|name| name == CONSENT_ATTRIBUTE).unwrap_or_else(|| {
            list.columns.push(CONSENT_ATTRIBUTE.into());
            list.columns.len() - 1
        });
    for (row, progress) in list.rows.iter_mut().zip(&part.progress) {
        row.values.resize(list.columns.len(), String::new());
        if row.values[column].is_empty()
            && !row.number.is_empty()
            && !stored.is_refusal(&row.values)
        {
            let former =
                progress.former_consent.and_then(|at| part.former_consents.get(at as usize));
            row.values[column] = former.map_or(consent, String::as_str).into();
        }
    }
}

/// Writes one part of a list. The header starts with a byte order mark, so that spreadsheets
/// recognise UTF-8. Text that could be a formula, such as `+380…`, gets a leading apostrophe.
///
/// # Errors
///
/// Fails if `out` fails.
pub fn write_results_csv(
    part: &ListCampaignRowsResponse,
    with_header: bool,
    out: &mut impl Write,
) -> io::Result<()> {
    let Some(list) = &part.list else { return Ok(()) };
    if with_header {
        out.write_all("\u{feff}".as_bytes())?;
    }
    let mut csv = csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(out);
    if with_header {
        let names = RESULT_COLUMNS.into_iter().chain(list.columns.iter().map(String::as_str));
        csv.write_record(names.chain(CAUSE_COLUMNS).map(escape_formulas))?;
    }
    let mut result_codes = BTreeMap::new();
    for (row, progress) in list.rows.iter().zip(&part.progress) {
        // The API rounds up, which could give a time in the future.
        let minute = progress.at_ms.map(|ms| ms.saturating_sub(60_000));
        let at = minute.and_then(|ms| Timestamp::from_second((ms / 1_000).cast_signed()).ok());
        let result = if row.number.is_empty() { RowResult::Erased } else { progress.result() };
        csv.write_field(row.line.to_string())?;
        csv.write_field(escape_formulas(&row.number))?;
        csv.write_field(result_codes.entry(result).or_insert_with(|| result_code(result)))?;
        csv.write_field(progress.attempts.to_string())?;
        csv.write_field(at.map(|at| at.to_string()).unwrap_or_default())?;
        for text in [&row.time_zone].into_iter().chain(&row.values) {
            match is_plain(text) {
                true => csv.write_field(text)?,
                false => csv.write_field(escape_formulas(text))?,
            }
        }
        let cause = progress.cause.unwrap_or_default();
        let codes = [cause.sip_status, cause.q850_cause]
            .map(|code| if code == 0 { String::new() } else { code.to_string() });
        csv.write_record(codes)?;
    }
    csv.flush()
}
