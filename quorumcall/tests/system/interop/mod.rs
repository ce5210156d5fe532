//! APIs and exported files, checked with third-party clients, validators and readers.

mod analytics;
pub mod api_contract;
mod etcd;
mod exports;
mod grpc;
mod incidents;
pub mod integrations;
mod openapi;
