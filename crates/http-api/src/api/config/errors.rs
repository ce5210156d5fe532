//! Converts the errors of plans into problems that name their objects and fields.
//!
//! The messages are in the current thread's language.

use centre_file::reconcile::{EditError, EntryError, Object};
use hyper::StatusCode;
use i18n::tr;

use crate::protocol::problem::{InputError, Problem};

/// Creates the problem for invalid input, whose detail is the first error.
pub(super) fn invalid(errors: Vec<InputError>) -> Problem {
    let detail = errors.first().map(|first| match (first.row, &first.id, &first.field) {
        (Some(row), ..) => tr!("schedule-row-error", row, why = first.message),
        (None, Some(id), Some(field)) => format!("{id}, {field}: {}", first.message),
        (None, Some(name), None) | (None, None, Some(name)) => format!("{name}: {}", first.message),
        (None, None, None) => first.message.clone(),
    });
    Problem::new(StatusCode::UNPROCESSABLE_ENTITY, "invalid-config", detail.unwrap_or_default())
        .with_errors(errors)
}

/// Creates the problem for an invalid field of the request itself.
pub(super) fn invalid_field(field: &str, message: String) -> Problem {
    invalid(vec![InputError { field: Some(field.to_owned()), message, ..InputError::default() }])
}

pub(super) fn object_error(object: &Object, field: Option<String>, message: String) -> InputError {
    let (kind, id) = (Some(object.kind.keyword()), Some(object.id.clone()));
    InputError { kind, id, field, row: None, message }
}

impl From<EditError> for Problem {
    fn from(error: EditError) -> Self {
        match error {
            EditError::Invalid(errors) => {
                let errors = errors.into_iter().map(|EntryError { object, field, message }| {
                    object_error(&object, field, message)
                });
                invalid(errors.collect())
            }
            EditError::Conflict(objects) => {
                let message = tr!("config-edit-conflict");
                let errors = objects.iter().map(|it| object_error(it, None, message.to_owned()));
                Self::new(StatusCode::CONFLICT, "stale-revision", message)
                    .with_errors(errors.collect())
            }
            EditError::FileOwned(kind) => {
                let detail = tr!("config-file-owned", kind = kind.plural());
                Self::new(StatusCode::CONFLICT, "file-owned", detail)
            }
        }
    }
}
