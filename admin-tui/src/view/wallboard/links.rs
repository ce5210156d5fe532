//! Status of the inter-site links.

use cli::output::duration;
use cli::status::LinkRow;
use i18n::tr;
use unicode_width::UnicodeWidthStr;

use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;

/// Maximum rows of link status. Links that do not fit are only counted.
const ROWS_MAX: usize = 3;

/// A summary of the inter-site network links, broken ones first, such as
/// `network, 1s ago: dnipro × lviv, kyiv – 9ms – lviv, 2 more`.
#[derive(Default)]
pub(super) struct LinkSummary {
    /// Age of the link reports.
    age: String,
    pairs: Vec<(String, Tone)>,
    /// Row width in cells.
    width: usize,
}

impl LinkSummary {
    pub(super) fn of(dashboard: &Dashboard, width: u16) -> Self {
        let age_ms = dashboard.links.iter().filter_map(|line| line.age_ms).max().unwrap_or(0);
        let pairs = LinkRow::pairs(&dashboard.links).into_iter().map(|pair| {
            let tone = if pair.is_broken() { Tone::Warning } else { Tone::Dim };
            (pair.text, tone)
        });
        Self {
            // Round to whole seconds so that the text rarely changes.
            age: duration(age_ms.div_ceil(1_000).max(1) * 1_000),
            pairs: pairs.collect(),
            width: width.into(),
        }
    }

    /// Returns the number of rows needed for the broken links.
    pub(super) fn essential_rows(&self) -> usize {
        let broken = self.pairs.iter().take_while(|(_, tone)| *tone == Tone::Warning).count();
        if broken == 0 {
            return 0;
        }
        let mut rows = Vec::new();
        self.pairs[..broken]
            .iter()
            .for_each(|(label, tone)| self.append_text(&mut rows, label, *tone));
        self.append_overflow_count(&mut rows, broken);
        rows.len().min(ROWS_MAX)
    }

    /// Returns the link summary in at most `max_rows` rows.
    pub(super) fn rows(&self, max_rows: usize) -> Vec<(String, Tone)> {
        let max_rows = max_rows.min(ROWS_MAX);
        let (mut rows, mut fitting) = (Vec::new(), Vec::new());
        for (at, (label, tone)) in self.pairs.iter().enumerate() {
            let mut counted = rows.clone();
            self.append_overflow_count(&mut counted, at);
            if counted.len() <= max_rows {
                fitting = counted;
            }
            self.append_text(&mut rows, label, *tone);
            if rows.len() > max_rows {
                return fitting;
            }
        }
        rows
    }

    /// Appends a count of the links from index `first_hidden` onwards.
    fn append_overflow_count(&self, rows: &mut Vec<(String, Tone)>, first_hidden: usize) {
        if let Some((_, tone)) = self.pairs.get(first_hidden) {
            self.append_text(
                rows,
                &tr!("list-count-more", count = self.pairs.len() - first_hidden),
                *tone,
            );
        }
    }

    fn append_text(&self, rows: &mut Vec<(String, Tone)>, label: &str, tone: Tone) {
        match rows.last_mut() {
            None => {
                rows.push((tr!("console-network-status", age = self.age, line = label), tone));
            }
            // Reserve one cell for a trailing comma.
            Some((row, _)) if row.width() + 2 + label.width() < self.width => {
                row.push_str(", ");
                row.push_str(label);
            }
            Some((row, _)) => {
                row.push(',');
                rows.push((label.to_owned(), tone));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn summary(broken: usize, all: usize) -> LinkSummary {
        let tone = |at| if at < broken { Tone::Warning } else { Tone::Dim };
        let pairs = (0..all).map(|at| (format!("a – {at}ms – b"), tone(at))).collect();
        LinkSummary { age: "1s".into(), pairs, width: 50 }
    }

    #[test]
    fn overflowing_links_are_counted_in_last_row() {
        let rows = |lines: &LinkSummary, most| -> Vec<String> {
            lines.rows(most).into_iter().map(|(row, _)| row).collect()
        };
        let few = summary(0, 2);
        assert_eq!(rows(&few, 1), ["network, 1s ago: a – 0ms – b, a – 1ms – b"]);
        assert_eq!(rows(&few, 0), [""; 0]);
        let many = summary(0, 9);
        assert_eq!(rows(&many, 1), ["network, 1s ago: a – 0ms – b, a – 1ms – b, 7 more"]);
        let two = [
            "network, 1s ago: a – 0ms – b, a – 1ms – b,",
            "a – 2ms – b, a – 3ms – b, a – 4ms – b, 4 more",
        ];
        assert_eq!(rows(&many, 2), two);
        assert!(rows(&summary(0, 99), 9)[2].ends_with(" more"));
    }

    #[test]
    fn only_broken_links_require_rows() {
        assert_eq!(summary(0, 9).essential_rows(), 0);
        assert_eq!(summary(1, 9).essential_rows(), 1);
        assert_eq!(summary(5, 9).essential_rows(), 2);
        assert_eq!(summary(90, 99).essential_rows(), ROWS_MAX);
    }
}
