//! Checks that programs written against release 1fe1c4e5 (0.1.5) of `acd`, `proto` and `client`
//! still compile.
//!
//! The programs use constructors, `..Default::default()`, `..` patterns and wildcard arms, so a
//! release may add struct fields and enum variants. They must never be edited. If one stops
//! compiling, restore the item that it uses, for example as a deprecated alias in `compat`.

#![allow(deprecated, reason = "renamed items keep a deprecated alias")]
#![allow(clippy::needless_update, reason = "the programs allow for new fields")]

mod acd_program;
#[allow(dead_code, reason = "the program needs a cluster, so it is only type-checked")]
mod client_program;
mod proto_program;

#[test]
fn released_acd_program_routes_a_call() {
    acd_program::main().unwrap();
}

#[test]
fn released_proto_program_decodes_its_messages() {
    proto_program::main().unwrap();
}
