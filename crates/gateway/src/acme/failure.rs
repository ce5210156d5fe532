//! Why a name was not certified, and what the operator should do.

use std::collections::BTreeMap;
use std::error::Error;
use std::fmt::Display;
use std::path::Path;

use instant_acme::Problem;
use serde::{Deserialize, Serialize};
use upstream::service_health::FailureKind;

/// Bounds the text that a CA can put into the log and onto the disk.
const DETAIL_CHARS_MAX: usize = 1_000;

/// The failures of one attempt, by host name.
pub(super) type NameFailures = BTreeMap<String, OrderFailure>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Cause {
    Dns,
    /// The CA cannot connect to the name's address.
    Connection,
    /// The server at the name's address lacks the response.
    WrongResponse,
    /// The CA's policy or a CAA record forbids the name.
    NameRejected,
    RateLimited,
    AccountBindingRequired,
    CaUnreachable,
    /// Any other error of the CA.
    CaError,
    File,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct OrderFailure {
    pub cause: Cause,
    pub detail: String,
}

impl Cause {
    pub fn advice(self) -> &'static str {
        match self {
            Self::Dns => "add a DNS record for the name",
            Self::Connection => {
                "point the name's DNS records only at running sites, and open port 80"
            }
            Self::WrongResponse => {
                "point a site's name only at that site, and the centre's name only at sites that \
                 run this release and reach a node"
            }
            Self::NameRejected => "check the domain's CAA records and the CA's policy",
            Self::RateLimited => "wait for the CA's rate limit",
            Self::AccountBindingRequired => "use a CA that needs no external account binding",
            Self::CaUnreachable => "check `acme.directory`, the trusted CAs and outbound HTTPS",
            Self::CaError => "check the CA's status",
            Self::File => "make the gateway's directory writable",
        }
    }

    pub fn kind(self) -> FailureKind {
        match self {
            Self::Dns | Self::Connection | Self::CaUnreachable => FailureKind::Unreachable,
            Self::RateLimited => FailureKind::Throttled,
            Self::AccountBindingRequired => FailureKind::Credentials,
            Self::WrongResponse | Self::NameRejected | Self::CaError | Self::File => {
                FailureKind::Rejected
            }
        }
    }
}

impl OrderFailure {
    pub fn new(cause: Cause, detail: impl Display) -> Self {
        Self { cause, detail: detail.to_string().chars().take(DETAIL_CHARS_MAX).collect() }
    }

    pub fn of_file(file: &Path, error: impl Display) -> Self {
        Self::new(Cause::File, format!("{}: {error}", file.display()))
    }

    /// Classifies the error of a challenge.
    pub fn of_challenge(problem: &Problem) -> Self {
        match problem_type(problem) {
            // Elsewhere, `unauthorized` concerns the account.
            "unauthorized" | "incorrectResponse" | "tls" => {
                Self { cause: Cause::WrongResponse, ..Self::of_problem(problem) }
            }
            _ => Self::of_problem(problem),
        }
    }

    fn of_problem(problem: &Problem) -> Self {
        let cause = match problem_type(problem) {
            "dns" => Cause::Dns,
            "connection" => Cause::Connection,
            "rejectedIdentifier" | "unsupportedIdentifier" | "caa" => Cause::NameRejected,
            "rateLimited" => Cause::RateLimited,
            "externalAccountRequired" => Cause::AccountBindingRequired,
            _ => Cause::CaError,
        };
        match &problem.detail {
            Some(detail) => Self::new(cause, detail),
            None => Self::new(cause, problem),
        }
    }
}

impl From<instant_acme::Error> for OrderFailure {
    fn from(error: instant_acme::Error) -> Self {
        let cause = match &error {
            instant_acme::Error::Api(problem) => return Self::of_problem(problem),
            instant_acme::Error::Other(source) if source.is::<reqwest::Error>() => {
                Cause::CaUnreachable
            }
            _ => Cause::CaError,
        };
        let first: &dyn Error = &error;
        let causes = std::iter::successors(Some(first), |error| (*error).source());
        Self::new(cause, causes.map(ToString::to_string).collect::<Vec<_>>().join(": "))
    }
}

/// Returns the last part of a problem's type, such as `rateLimited`.
pub(super) fn problem_type(problem: &Problem) -> &str {
    problem.r#type.as_deref().and_then(|urn| urn.rsplit(':').next()).unwrap_or_default()
}
