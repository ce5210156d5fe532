//! Recognises time zones in headings and cells.

use std::collections::HashMap;

use dialler::zones_of_number;
use hours::Zone;
use jiff::Timestamp;
use spreadsheet::normalise_heading;

use crate::layout::{has_word, is_one_of};

const HEADING_TERMS: &str = "timezone часовийпояс часовойпояс часовазона временнаязона zeitzone \
    zonahoraria fuseauhoraire fusoorario fusohorario strefaczasowa tijdzone";
const REGIONS: &str = "africa america asia atlantic australia canada etc europe indian pacific us";
const ABBREVIATIONS: &str = "est edt cst cdt mst mdt pst pdt akst hst cet cest eet eest bst aest";

/// Returns the IANA name in `cell`. HubSpot writes `america_slash_new_york`.
pub(crate) fn parse_zone(cell: &str) -> Option<String> {
    let name = cell.replace(' ', "_").replace("_slash_", "/").replace("_hyphen_", "-");
    name.parse::<Zone>().ok().map(|zone| zone.to_string())
}

/// Finds the numbers that may be in time zones whose clocks differ, and so get shorter hours.
#[derive(Default)]
pub(crate) struct ZoneSpans(HashMap<&'static str, bool>);

impl ZoneSpans {
    pub fn spans_clocks(&mut self, number: &str) -> bool {
        let Some(names) = zones_of_number(number) else { return false };
        *self.0.entry(names).or_insert_with(|| {
            let (now, zones) = (Timestamp::now(), names.split(' ').flat_map(str::parse::<Zone>));
            let offsets: Vec<_> = zones.map(|zone| zone.time_zone().to_offset(now)).collect();
            offsets.windows(2).any(|pair| pair[0] != pair[1])
        })
    }
}

pub(crate) fn is_zone_heading(heading: &str) -> bool {
    let key = normalise_heading(heading).replace(' ', "");
    HEADING_TERMS.split(' ').any(|term| key.contains(term)) || has_word(heading, "tz")
}

/// Returns whether `cell` is a name such as `Europe/Kyiv`. `Poland` is an IANA name too, but does
/// not suggest a column of zones.
pub(crate) fn is_zone_name(cell: &str) -> bool {
    let region = cell.bytes().take(10).position(|byte| matches!(byte, b'/' | b'_'));
    region.is_some_and(|end| is_one_of(REGIONS, &cell[..end].to_ascii_lowercase()))
        && parse_zone(cell).is_some()
}

/// Returns whether a column seems to hold time zones in another notation, such as `UTC+2`.
pub(crate) fn suggests_zones(heading: &str, sample: &[&str]) -> bool {
    let is_zone = has_word(heading, "zone offset utc gmt зона пояс");
    let names_base = has_word(heading, "utc gmt");
    let suggests = |cell: &str| {
        let cell = cell.trim_start_matches('(').to_lowercase();
        let offset = ["utc", "gmt", "мск", "msk"].iter().find_map(|base| cell.strip_prefix(base));
        let is_signed = cell.starts_with(['+', '-']) && (2..=6).contains(&cell.len());
        offset.is_some_and(|rest| !rest.starts_with(char::is_alphabetic))
            || is_one_of(ABBREVIATIONS, &cell)
            || cell.ends_with("standard time")
            || names_base && cell.parse::<f64>().is_ok_and(|hours| hours.abs() <= 14.0)
            || is_signed && (is_zone || cell.contains(':'))
            || (is_zone || cell.contains(" time"))
                && has_word(&cell, "eastern central mountain pacific et ct mt pt")
    };
    has_word(heading, "offset") && names_base && !sample.is_empty()
        || sample.iter().filter(|cell| suggests(cell)).count() * 2 > sample.len()
}
