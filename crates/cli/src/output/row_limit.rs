//! How many rows a list has. A default limit applies only to a screen, never to a file or a program.

use i18n::tr;

use super::format::Output;
use super::is_machine_readable;
use crate::failure::{ErrorCode, Failure};

/// Maximum number of rows in a table or JSON output, which are built in memory.
pub(crate) const PRINTED_ROWS_MAX: u32 = 1_000_000;

/// The number of rows that a command prints.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RowLimit {
    /// The user's limit, or the default of a screen, which shows that there are more rows.
    AtMost(u32),
    /// Every row, or a failure.
    All,
}

impl RowLimit {
    /// Returns the `requested` limit. Without one, only a table on a terminal is limited, to `screen`.
    pub(crate) fn new(requested: Option<u32>, screen: u32, output: Output) -> Self {
        let is_screen = output == Output::Table && !is_machine_readable();
        requested.or(is_screen.then_some(screen)).map_or(Self::All, Self::AtMost)
    }

    /// Returns the number of rows after which reading stops.
    pub(crate) fn rows(self) -> usize {
        match self {
            Self::AtMost(rows) => rows as usize,
            Self::All => PRINTED_ROWS_MAX as usize,
        }
    }

    /// Returns the size of the pages to request from a node that allows `max` rows.
    pub(crate) fn page_size(self, max: u32) -> u32 {
        self.rows().min(max as usize) as u32
    }

    /// Fails if all rows were wanted, but the list `has_more`.
    pub(crate) fn check(self, has_more: bool) -> Result<(), Failure> {
        if self == Self::All && has_more {
            return Err(Failure::new(
                ErrorCode::ExportIncomplete,
                tr!("export-not-written"),
                tr!("export-too-many-rows"),
                tr!("export-too-many-rows-remedy"),
            ));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_screen_or_the_user_limits_a_list() {
        assert_eq!(RowLimit::new(None, 20, Output::Table), RowLimit::AtMost(20));
        assert_eq!(RowLimit::new(Some(5), 20, Output::Json), RowLimit::AtMost(5));
        assert_eq!(RowLimit::new(None, 20, Output::Json), RowLimit::All);
        assert!(RowLimit::AtMost(5).check(true).is_ok() && RowLimit::All.check(false).is_ok());
        assert_eq!(RowLimit::All.check(true).unwrap_err().code, ErrorCode::ExportIncomplete);
    }
}
