//! The reasons why a principal may not call a method.

use std::fmt;

use acd::ids::PrincipalId;
use acd::roles::Roles;
use i18n::error_text;
use proto::error_text::ErrorText;
use tonic::Status;

use crate::errors;

/// A failed permission check. Displays as the rest of a sentence about the method, in the wording
/// that released clients translate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Denial {
    UnknownMethod,
    NotANode(PrincipalId),
    MissingRole { principal: PrincipalId, needed: Roles, held: Roles },
    LimitedScope(PrincipalId),
}

impl Denial {
    /// Returns the status for a call of the method `path`.
    pub fn status(&self, path: &str) -> Status {
        errors::permission_denied(self.error(path))
    }

    /// Returns the status for an `action` that several methods share, such as listening.
    pub fn action_status(&self, action: &ErrorText) -> Status {
        errors::permission_denied(self.error(&action.message).with_cause("path", action))
    }

    fn error(&self, path: &str) -> ErrorText {
        let error = match self {
            Self::UnknownMethod => error_text!("api-path-unknown", path),
            Self::NotANode(principal) => error_text!("permission-nodes-only", path, principal),
            Self::LimitedScope(principal) => {
                error_text!("permission-whole-centre", path, principal)
            }
            Self::MissingRole { principal, needed, held } => {
                let (needed, held) = (describe_needed(*needed), describe_held(*held));
                error_text!("permission-role-missing", path, principal; needed, held)
            }
        };
        error.with_message(format!("{path} {self}"))
    }
}

fn describe_needed(roles: Roles) -> ErrorText {
    match roles.iter().count() {
        1 => error_text!("permission-single-role", roles),
        _ => error_text!("permission-one-of-roles", roles),
    }
}

fn describe_held(roles: Roles) -> ErrorText {
    match roles.is_empty() {
        true => error_text!("permission-no-roles-known"),
        false => error_text!("permission-roles-held", roles),
    }
}

impl fmt::Display for Denial {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UnknownMethod => f.write_str("is not available on this node"),
            Self::NotANode(principal) => write!(f, "is for nodes; {principal} is not a node"),
            Self::LimitedScope(principal) => {
                write!(f, "is of the whole centre; {principal} is limited to a part of it")
            }
            Self::MissingRole { principal, needed, held } => {
                let (needed, held) = (describe_needed(*needed), describe_held(*held));
                write!(f, "takes {needed}; {principal} has {held}")
            }
        }
    }
}
