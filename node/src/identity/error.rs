//! Identity errors.

use std::io;
use std::path::PathBuf;

use acd::ids::PrincipalId;
use i18n::tr;

use super::ClusterId;
use crate::explain::{Explain, Explanation};

/// An error while creating, storing, loading or using an identity.
#[derive(Debug, thiserror::Error)]
#[error("{}", self.line())]
pub enum IdentityError {
    /// A file cannot be read or written.
    File {
        path: PathBuf,
        /// The failed operation: "read", "written" or "removed".
        tried: &'static str,
        error: io::Error,
    },
    /// A key file is accessible to users other than its owner.
    Exposed { path: PathBuf, mode: u32 },
    /// A file has invalid content. The message omits the content, which may be a key.
    Malformed { path: PathBuf, what: &'static str },
    /// The data is not an X.509 certificate.
    BadCertificate,
    /// A certificate names no principal, or several.
    NoPrincipal,
    OtherCluster {
        ours: ClusterId,
        /// The id of the other cluster, which the certificate names.
        theirs: ClusterId,
    },
    /// A certificate was not signed by the CA bundled with it.
    NotSigned { principal: PrincipalId },
    /// A certificate has expired or is not yet valid.
    OutOfDate {
        principal: PrincipalId,
        /// The start or end of the certificate's validity, whichever is violated, in RFC 3339
        /// format.
        limit: String,
        /// This machine's time, in RFC 3339 format.
        now: String,
        /// `true` if the certificate has expired, `false` if it is not yet valid.
        over: bool,
    },
    /// The principal name is reserved for nodes.
    ReservedName { principal: PrincipalId },
    /// The validity period ends before it starts, or after the year 9999.
    BadValidity,
    /// A certificate signing request is malformed.
    BadRequest { what: &'static str },
    /// The cryptographic library returned an error.
    Crypto { reason: String },
    /// The peer presented no certificate.
    NoCertificate,
}

impl Explain for IdentityError {
    fn explain(&self) -> Explanation {
        match self {
            Self::File { path, tried, error } => {
                let file = path.display();
                let what = match *tried {
                    "read" => tr!("file-read-failed", file),
                    "removed" => tr!("identity-file-remove-failed", file),
                    _ => tr!("file-write-failed", file),
                };
                Explanation::new(
                    "E-IDENTITY-FILE",
                    what,
                    error.to_string(),
                    "check the path, and that the current user owns the file and its directory",
                )
            }
            Self::Exposed { path, mode } => Explanation::new(
                "E-IDENTITY-EXPOSED",
                tr!("identity-file-exposed", file = path.display()),
                tr!("identity-file-exposed-cause", mode = format!("{mode:o}")),
                tr!("identity-file-exposed-remedy", file = path.display()),
            ),
            Self::Malformed { path, what } => Explanation::new(
                "E-IDENTITY-MALFORMED",
                tr!("identity-file-malformed", file = path.display()),
                *what,
                "restore the original file, or issue a new identity",
            ),
            Self::BadCertificate => Explanation::new(
                "E-CERTIFICATE-BAD",
                "cannot parse a certificate",
                "it is not an X.509 v3 certificate",
                "use certificates issued by this cluster",
            ),
            Self::NoPrincipal => Explanation::new(
                "E-CERTIFICATE-NAMELESS",
                "a certificate does not identify a principal",
                "it must contain exactly one URI, \
                 spiffe://CLUSTER.quorumcall.internal/principal/NAME",
                "use certificates issued by this cluster",
            ),
            Self::OtherCluster { ours, theirs } => Explanation::new(
                "E-OTHER-CLUSTER",
                "a certificate belongs to another cluster",
                tr!("certificate-other-cluster-cause", theirs, ours),
                "use an identity issued by this cluster; check whether directories were mixed up",
            ),
            Self::NotSigned { principal } => Explanation::new(
                "E-CERTIFICATE-FOREIGN",
                tr!("certificate-wrong-issuer", principal),
                "the signature or key usage is invalid",
                "restore the original file, or issue a new identity",
            ),
            Self::OutOfDate { principal, limit, now, over } => {
                let (what, kind) = match *over {
                    true => (tr!("certificate-has-expired", principal), "until"),
                    false => (tr!("certificate-not-yet-valid", principal), "from"),
                };
                Explanation::new(
                    "E-CERTIFICATE-DATE",
                    what,
                    tr!("certificate-validity-cause", kind, limit, now),
                    "correct the system clock if it is wrong; otherwise issue a new identity",
                )
            }
            Self::ReservedName { principal } => Explanation::new(
                "E-NAME-RESERVED",
                tr!("identity-reserved-name", principal),
                "names of the form node-NUMBER are reserved for nodes",
                "choose another name",
            ),
            Self::BadValidity => Explanation::new(
                "E-VALIDITY",
                "cannot issue the certificate",
                "its validity period would end before it starts, or after the year 9999",
                "correct the system clock or the number of days",
            ),
            Self::BadRequest { what } => Explanation::new(
                "E-SIGNING-REQUEST",
                "the certificate signing request was rejected",
                *what,
                "retry with the same version of Quorumcall that the cluster runs",
            ),
            Self::Crypto { reason } => Explanation::new(
                "E-CRYPTO",
                "a key or certificate operation failed",
                reason.clone(),
                "try again; if the error persists, report it and include this message",
            ),
            Self::NoCertificate => Explanation::new(
                "E-PEER-NAMELESS",
                "the TLS peer was rejected",
                "the peer presented no certificate",
                "configure the peer with an identity issued by this cluster",
            ),
        }
    }
}

impl From<rcgen::Error> for IdentityError {
    fn from(error: rcgen::Error) -> Self {
        Self::Crypto { reason: error.to_string() }
    }
}

impl From<rustls::Error> for IdentityError {
    fn from(error: rustls::Error) -> Self {
        Self::Crypto { reason: error.to_string() }
    }
}
