//! Changes to queues, skills, calendars, principals, codes and settings.

mod codes;
pub(crate) mod objects;
mod phone_closures;
mod queues;
mod reporting_day;
mod timetables;
mod whole;
