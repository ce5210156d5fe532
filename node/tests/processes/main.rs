//! Tests that re-execute this binary to observe its exit from outside. The child
//! tests are ignored in normal runs, since they would terminate the others.

#![allow(clippy::disallowed_methods, reason = "a test runs on this machine's clocks and tasks")]

mod panics;
