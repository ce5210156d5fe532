//! Island mode, from the start of a partition to the merge.

pub(crate) mod cross_site;
mod eligibility;
mod kept_calls;
mod lifecycle;
mod merge;
mod second_record;
