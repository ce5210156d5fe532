//! Network tests of the API for ingresses, desktops and operators, against three in-process nodes.

mod backups;
mod centre;
mod commands;
mod customer_spellings;
mod dashboards;
mod erasure_lists;
mod export_pages;
mod grpc;
mod history;
mod impact;
mod passwords;
mod previews;
mod providers;
mod quality;
mod reads;
mod record_gaps;
mod recorded;
mod recordings;
mod reports;
mod rolling;
mod scopes;
mod watches;
mod workspace;
