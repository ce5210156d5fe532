//! Unicode normalisation (NFC, UAX #15) and case folding of customer names, over frozen tables.
//!
//! Replicas must agree across releases, so this module uses neither a Unicode crate nor the case
//! mappings of `core`: an update of either would change the result.

use alloc::string::String;
use alloc::vec::Vec;

use super::is_invisible;
use super::unicode_14::{CASE_FOLDS, COMBINING_CLASSES, COMPOSING, COMPOSITES, EXCLUDED};

/// Whether customer ids are compared case-sensitively.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Case {
    Keep,
    /// Ignore case. Only simple case folding is applied, because `straße.de` and `strasse.de` are
    /// different domains.
    Fold,
}

/// Returns `text` in Unicode NFC, with invisible characters removed and variant apostrophes and
/// non-breaking spaces replaced by ASCII ones. `case` selects whether to case-fold it too.
pub(super) fn normalise(text: &str, case: Case) -> String {
    let mut points = Vec::with_capacity(text.len());
    for c in text.chars().filter(|c| !is_invisible(*c) && *c != '\u{ad}') {
        let c = match c {
            '\u{b4}' | '\u{2b9}' | '\u{2bc}' | '\u{2018}' | '\u{2019}' | '\u{2032}' => '\'',
            '\u{a0}' | '\u{2007}' | '\u{202f}' => ' ',
            c => c,
        };
        decompose(c.into(), &mut points);
    }
    for marks in points.split_mut(|point| combining_class(*point) == 0) {
        marks.sort_by_key(|mark| combining_class(*mark));
    }
    if case == Case::Fold {
        points.iter_mut().for_each(|point| *point = fold_case(*point));
    }
    compose(points).into_iter().filter_map(char::from_u32).collect()
}

fn decompose(point: u32, out: &mut Vec<u32>) {
    let parts = [COMPOSITES, EXCLUDED]
        .into_iter()
        .find_map(|table| table.binary_search_by_key(&point, |row| row.0).ok().map(|at| table[at]));
    let Some((_, first, second)) = parts else { return out.push(point) };
    decompose(first, out);
    if second != 0 {
        decompose(second, out);
    }
}

fn combining_class(point: u32) -> u8 {
    let range = COMBINING_CLASSES.get(COMBINING_CLASSES.partition_point(|row| row.1 < point));
    range.filter(|row| row.0 <= point).map_or(0, |row| row.2)
}

fn fold_case(point: u32) -> u32 {
    if let Some(ascii) = u8::try_from(point).ok().filter(u8::is_ascii) {
        return ascii.to_ascii_lowercase().into();
    }
    match CASE_FOLDS.get(CASE_FOLDS.partition_point(|row| row.1 < point)) {
        Some(&(first, _, step, folded))
            if first <= point && (point - first).is_multiple_of(step) =>
        {
            folded + (point - first)
        }
        _ => point,
    }
}

/// Applies Unicode canonical composition to decomposed, canonically ordered code points.
fn compose(points: Vec<u32>) -> Vec<u32> {
    let mut out: Vec<u32> = Vec::with_capacity(points.len());
    let mut starter = None;
    for point in points {
        let class = combining_class(point);
        if let Some(at) = starter {
            let is_blocked = out[at + 1..].last().is_some_and(|it| combining_class(*it) >= class);
            if let Some(composite) = composite(out[at], point).filter(|_| !is_blocked) {
                out[at] = composite;
                continue;
            }
        }
        if class == 0 {
            starter = Some(out.len());
        }
        out.push(point);
    }
    out
}

fn composite(first: u32, second: u32) -> Option<u32> {
    match (first, second) {
        // Hangul (Unicode, section 3.12): a leading consonant and a vowel, then a trailing
        // consonant.
        (0x1100..=0x1112, 0x1161..=0x1175) => {
            Some(0xac00 + ((first - 0x1100) * 21 + (second - 0x1161)) * 28)
        }
        (0xac00..=0xd7a3, 0x11a8..=0x11c2) if (first - 0xac00).is_multiple_of(28) => {
            Some(first + (second - 0x11a7))
        }
        _ => {
            COMPOSING.binary_search(&second).ok()?;
            COMPOSITES.iter().find(|row| (row.1, row.2) == (first, second)).map(|row| row.0)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks that the Unicode tables are unchanged. Changing them requires a new feature level,
    /// not an update of the expected value.
    #[test]
    fn tables_are_frozen() {
        let all = alloc::format!(
            "{:?}",
            (COMPOSITES, COMPOSING, EXCLUDED, COMBINING_CLASSES, CASE_FOLDS)
        );
        assert_eq!(xxhash_rust::xxh3::xxh3_64(all.as_bytes()), 3_177_832_387_510_694_026);
    }
}
