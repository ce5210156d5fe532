//! Imports call lists and do-not-call lists from spreadsheets, and exports a campaign's results.
//! All functions block, and write their messages in the current language.
//!
//! | module | purpose |
//! |---|---|
//! | `source` | opens a file, and samples its sheets |
//! | `layout`, `prefix` | find the header, the telephone numbers and their separate dialling codes |
//! | `columns`, `zones` | give the other columns their meanings |
//! | `consent` | applies `dialler::consent` and the user's decisions, and counts the values |
//! | `number`, `scan` | convert a cell to E.164; find the numbers within a text |
//! | `calls`, `parts` | build a call list |
//! | `do_not_call`, `ranges` | build a do-not-call list; recognise ranges and wildcards |
//! | `report`, `problem` | the account of an import; why a row or a file is unusable |
//! | `results` | the CSV export |

mod calls;
mod columns;
mod consent;
mod do_not_call;
mod layout;
mod number;
mod parts;
mod prefix;
mod problem;
mod ranges;
mod report;
mod results;
mod scan;
mod source;
mod zones;

pub use calls::{CallList, read_call_list};
pub use consent::{ConsentColumn, ConsentValue};
pub use do_not_call::{NumberList, keep_previous, read_numbers};
pub use problem::{Decision, FileError, ProblemKind, RowProblem};
pub use report::ImportReport;
pub use results::{fill_consent, parse_resettable_result, result_code, write_results_csv};
pub use source::{ListOptions, StruckRows};

/// Maximum size of an imported file.
pub const FILE_BYTES_MAX: usize = 128 << 20;

#[cfg(test)]
mod tests;
