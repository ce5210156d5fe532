//! The id and arguments of a node's error, sent as a `google.rpc.ErrorInfo` in the gRPC error
//! details.

use std::collections::{BTreeMap, HashMap};
use std::fmt;

use tonic::{Code, Status};
use tonic_types::{ErrorInfo, StatusExt as _};

const DOMAIN: &str = "quorumcall";
/// Details are sent in a header, and gRPC clients commonly accept only 8 KiB of headers.
const DETAILS_BYTES_MAX: usize = 3_072;

/// An error as a stable id with arguments, and as an English message.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ErrorText {
    /// The kind of error, such as `read-page-size`.
    pub id: String,
    /// The values in the message, by name. If the argument `why` is itself an error, `why-reason`
    /// is its id, and its arguments have the prefix `why-`.
    pub arguments: BTreeMap<String, String>,
    /// The English message, whose wording may change.
    pub message: String,
}

impl ErrorText {
    /// Creates an error from its parts.
    pub fn new(id: String, arguments: BTreeMap<String, String>, message: String) -> Self {
        Self { id, arguments, message }
    }

    /// Replaces the English message, for example with a wording that released clients recognise.
    #[must_use]
    pub fn with_message(self, message: String) -> Self {
        Self { message, ..self }
    }

    /// Sets the argument `name` to another error.
    #[must_use]
    pub fn with_cause(mut self, name: &str, cause: &Self) -> Self {
        let nested = cause.arguments.iter();
        self.arguments.extend(nested.map(|(key, value)| (format!("{name}-{key}"), value.clone())));
        self.arguments.insert(format!("{name}-reason"), cause.id.clone());
        self.arguments.insert(name.to_owned(), cause.message.clone());
        self
    }

    /// Returns the argument `name`, if it is another error.
    pub fn cause(&self, name: &str) -> Option<Self> {
        let prefix = format!("{name}-");
        let mut arguments: BTreeMap<_, _> = (self.arguments.iter())
            .filter_map(|(key, value)| Some((key.strip_prefix(&prefix)?.to_owned(), value.clone())))
            .collect();
        let id = arguments.remove("reason")?;
        Some(Self { id, arguments, message: self.arguments.get(name)?.clone() })
    }

    /// Converts the error to a status. The details are omitted if they exceed 3 KiB.
    pub fn into_status(self, code: Code) -> Status {
        let info = ErrorInfo::new(self.id, DOMAIN, HashMap::from_iter(self.arguments));
        let status = Status::with_error_details_vec(code, &self.message, [info.into()]);
        if fits(&status) { status } else { Status::new(code, self.message) }
    }

    /// Reads a status's details. Returns `None` for transport errors, and for nodes up to 0.1.5.
    pub fn from_status(status: &Status) -> Option<Self> {
        let info = fits(status).then(|| status.get_details_error_info())??;
        let arguments = info.metadata.into_iter().collect();
        (info.domain == DOMAIN)
            .then(|| Self::new(info.reason, arguments, status.message().to_owned()))
    }
}

fn fits(status: &Status) -> bool {
    status.details().len() <= DETAILS_BYTES_MAX
}

impl fmt::Display for ErrorText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error(id: &str, value: &str) -> ErrorText {
        ErrorText::new(id.into(), [("id".into(), value.into())].into(), format!("{id}: {value}"))
    }

    #[test]
    fn causes_survive_a_status() {
        let middle = error("middle", "черга").with_cause("why", &error("inner", "a: b; c"));
        let outer = error("outer", "7").with_cause("why", &middle);
        let received = ErrorText::from_status(&outer.clone().into_status(Code::NotFound)).unwrap();
        assert_eq!(received, outer);
        assert_eq!([received.cause("why"), received.cause("id")], [Some(middle), None]);
    }

    #[test]
    fn long_error_keeps_its_message_without_details() {
        let long = error("long", &"x".repeat(DETAILS_BYTES_MAX));
        let status = long.clone().into_status(Code::NotFound);
        assert!(status.details().is_empty());
        assert_eq!((status.message(), ErrorText::from_status(&status)), (&*long.message, None));
    }
}
