//! The API for front ends, desktops and operators over the network, with three nodes in one
//! process.

mod boards;
mod centre;
mod commands;
mod customer_spellings;
mod grpc;
mod history;
mod impact;
mod limits;
mod older_records;
mod passwords;
mod previews;
mod providers;
mod reads;
mod recorded;
mod seat;
mod watches;
