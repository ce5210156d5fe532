//! Network tests of the API for ingresses, desktops and operators, against three in-process nodes.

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
