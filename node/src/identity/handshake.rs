//! TLS handshake errors.

use std::io;

use rustls::{AlertDescription, CertificateError, Error, OtherError};

use super::ClusterId;
use super::files::format_time;
use super::pin::ForeignCa;
use crate::explain::{Explain, Explanation};

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.line())]
pub enum HandshakeError {
    NoPrincipal,
    /// The peer's certificate was issued by another CA.
    OtherCa,
    /// The peer belongs to another cluster.
    OtherCluster {
        theirs: ClusterId,
    },
    /// The peer is not the node that was dialled.
    NameMismatch {
        dialled: String,
        shown: String,
    },
    /// The peer's certificate has expired or is not yet valid.
    OutOfDate {
        /// The start or end of the certificate's validity, whichever is violated, in RFC 3339
        /// format, if known.
        limit: String,
        /// This node's time in RFC 3339 format, if known.
        now: String,
        /// `true` if the certificate has expired, `false` if it is not yet valid.
        over: bool,
    },
    /// The peer does not support TLS 1.3, or does not use TLS.
    ProtocolMismatch,
    /// The peer rejected the handshake.
    Rejected {
        reason: &'static str,
    },
    /// The connection failed, or an uncommon error occurred.
    Broken {
        reason: String,
    },
}

impl HandshakeError {
    /// Classifies an error from a TLS handshake or, on the client, from the first read.
    ///
    /// A server checks the client's certificate only after the client has finished its handshake
    /// (RFC 8446, section 4.6.2).
    pub fn of(error: &io::Error) -> Self {
        match error.get_ref().and_then(|inner| inner.downcast_ref::<Error>()) {
            Some(inner) => Self::classify_tls_error(inner),
            None => Self::Broken { reason: error.to_string() },
        }
    }

    fn classify_tls_error(error: &Error) -> Self {
        match error {
            Error::NoCertificatesPresented => Self::NoPrincipal,
            Error::InvalidCertificate(error) => Self::classify_certificate_error(error),
            Error::PeerIncompatible(_) | Error::InvalidMessage(_) => Self::ProtocolMismatch,
            Error::AlertReceived(alert) => Self::classify_alert(*alert),
            other => Self::Broken { reason: other.to_string() },
        }
    }

    fn classify_certificate_error(error: &CertificateError) -> Self {
        let unknown = || "an unknown time".to_owned();
        match error {
            CertificateError::UnknownIssuer | CertificateError::BadSignature => Self::OtherCa,
            CertificateError::NotValidForNameContext { expected, presented } => {
                Self::NameMismatch {
                    dialled: expected.to_str().into_owned(),
                    shown: if presented.is_empty() {
                        "a host with no server name".to_owned()
                    } else {
                        presented.join(", ")
                    },
                }
            }
            CertificateError::ExpiredContext { time, not_after } => Self::OutOfDate {
                limit: format_time(*not_after),
                now: format_time(*time),
                over: true,
            },
            CertificateError::NotValidYetContext { time, not_before } => Self::OutOfDate {
                limit: format_time(*not_before),
                now: format_time(*time),
                over: false,
            },
            CertificateError::Expired => {
                Self::OutOfDate { limit: unknown(), now: unknown(), over: true }
            }
            CertificateError::NotValidYet => {
                Self::OutOfDate { limit: unknown(), now: unknown(), over: false }
            }
            CertificateError::Other(OtherError(other)) => match other.downcast_ref() {
                Some(ForeignCa(peer_cluster)) => Self::OtherCluster { theirs: *peer_cluster },
                None => Self::Broken { reason: other.to_string() },
            },
            other => Self::Broken { reason: other.to_string() },
        }
    }

    fn classify_alert(alert: AlertDescription) -> Self {
        let reason = match alert {
            AlertDescription::UnknownCA | AlertDescription::DecryptError => {
                "the peer does not recognise this certificate as belonging to its cluster"
            }
            AlertDescription::CertificateExpired => {
                "this certificate has expired according to the peer's clock"
            }
            AlertDescription::CertificateRequired => "the peer received no certificate",
            AlertDescription::BadCertificate
            | AlertDescription::CertificateUnknown
            | AlertDescription::UnsupportedCertificate
            | AlertDescription::CertificateRevoked
            | AlertDescription::AccessDenied => "the peer does not accept this certificate",
            AlertDescription::ProtocolVersion | AlertDescription::HandshakeFailure => {
                "the peer does not support TLS 1.3"
            }
            AlertDescription::NoApplicationProtocol => "the peer does not support HTTP/2",
            other => return Self::Broken { reason: format!("the peer sent TLS alert {other:?}") },
        };
        Self::Rejected { reason }
    }
}

impl Explain for HandshakeError {
    fn explain(&self) -> Explanation {
        let what = "the TLS peer was rejected";
        match self {
            Self::NoPrincipal => Explanation::new(
                "E-PEER-NAMELESS",
                what,
                "the peer presented no certificate",
                "configure the peer with an identity issued by this cluster",
            ),
            Self::OtherCa => Explanation::new(
                "E-PEER-FOREIGN",
                what,
                "the peer's certificate was not issued by this cluster's CA",
                "check the peer's address, and configure it with an identity issued by this \
                 cluster",
            ),
            Self::OtherCluster { theirs: peer_cluster } => Explanation::new(
                "E-PEER-CLUSTER",
                what,
                format!("the peer belongs to cluster {peer_cluster}"),
                "check the peer's address",
            ),
            Self::NameMismatch { dialled, shown } => Explanation::new(
                "E-PEER-OTHER",
                what,
                format!("expected {dialled}, but connected to {shown}"),
                "check the members' addresses, and whether node directories were mixed up",
            ),
            Self::OutOfDate { limit, now, over } => Explanation::new(
                "E-PEER-DATE",
                what,
                format!(
                    "the peer's certificate is valid {} {limit}, and the local time is {now}",
                    if *over { "until" } else { "from" }
                ),
                "correct whichever clock is wrong; otherwise issue the peer a new identity",
            ),
            Self::ProtocolMismatch => Explanation::new(
                "E-PEER-PROTOCOL",
                what,
                "the peer does not support TLS 1.3",
                "check what is connecting to this address; clients must support TLS 1.3",
            ),
            Self::Rejected { reason } => Explanation::new(
                "E-PEER-REFUSES",
                "the peer rejected the connection",
                *reason,
                "check the peer's log, and verify clocks, addresses and identities",
            ),
            Self::Broken { reason } => Explanation::new(
                "E-PEER-BROKEN",
                "the connection failed during the TLS handshake",
                reason.clone(),
                "check the peer's log and the network path to it",
            ),
        }
    }
}
