//! Snapshot encoding of the certificates of people and machines.

use alloc::vec::Vec;

use super::decode_unbounded_time;
use crate::codec::stored::stored_messages;
use crate::config::limit;
use crate::identity::{Certificate, CertificateSubject as Holder, Unlisted};
use crate::limits;
use crate::rejection::Rejection;

stored_messages! {
    Holder { id, certificates => limited_certificates, unlisted, reactivated, revision; since as since_ms => decode_unbounded_time }
    Certificate { serial; issued as issued_ms => decode_unbounded_time, expires as expires_ms => decode_unbounded_time }
    Unlisted { revoked => limited_serials, barred }
}

fn limited_certificates(certificates: Vec<Certificate>) -> Result<Vec<Certificate>, Rejection> {
    let max = limits::CERTIFICATES_PER_HOLDER_MAX;
    limit("certificates of one principal", certificates.len(), max)?;
    Ok(certificates)
}

fn limited_serials(revoked: Vec<u128>) -> Result<Vec<u128>, Rejection> {
    let max = limits::REVOKED_PER_HOLDER_MAX;
    limit("revoked certificates of one principal", revoked.len(), max)?;
    Ok(revoked)
}
