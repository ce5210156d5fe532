//! Tests of the features in `acd::features`.

mod assertions;
mod drills;
mod elevations_and_alarms;
mod webhooks;
