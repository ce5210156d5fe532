//! System tests of the storage layer, which `.ci/system durability` runs.

#![allow(clippy::disallowed_methods, reason = "tests use the host's clock and tasks")]

mod durability;
