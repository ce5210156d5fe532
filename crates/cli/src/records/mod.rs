//! Contact records and search results, shared by `contact`, `customer`, `find` and `report`.

pub(crate) mod clock;
pub(crate) mod history;
pub(crate) mod hit;
pub(crate) mod record;
pub(crate) mod report_args;
pub(crate) mod report_file;
pub(crate) mod search_results;

pub use self::hit::{SearchHit, SearchHitKind};
pub use self::search_results::{FindOutput, NO_RESULTS};
