//! Certificates, joining, renewal and authentication.

mod handshake;
mod identities;
mod identity_files;
mod joining;
mod renewal;
mod sign_ins;
mod source_address;
mod unauthenticated;
