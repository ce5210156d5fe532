//! Imports call lists and do-not-call lists from CSV and XLSX, and exports a campaign's results.
//! All functions block.
//!
//! | module | purpose |
//! |---|---|
//! | `source` | chooses the separator or worksheet, and streams its rows |
//! | `layout` | finds the header and the column of telephone numbers |
//! | `columns` | names the other columns |
//! | `number` | converts a cell to E.164, and recognises spreadsheet damage |
//! | `import` | builds the lists |
//! | `problem` | why a row or a file is unusable |
//! | `results` | the CSV export |

mod columns;
mod import;
mod layout;
mod number;
mod problem;
mod results;
mod source;

pub use import::{CallList, NumberList, read_call_list, read_numbers};
pub use problem::{FileError, ProblemKind, RowProblem};
pub use results::{fill_consent, parse_resettable_result, result_code, write_results_csv};

/// Maximum size of an imported file.
pub const FILE_BYTES_MAX: usize = 128 << 20;

#[cfg(test)]
mod tests;
