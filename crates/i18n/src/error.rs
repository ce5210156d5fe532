//! Errors that a node builds in English, and that a client translates by id.

use std::collections::BTreeMap;
use std::fmt::Display;

use proto::error_text::ErrorText;

use crate::compat::{NESTING_DEPTH_MAX, translate_value};
use crate::{Language, Message, refusal};

/// The id of a command's rejection is its code with this prefix.
const REJECTION_PREFIX: &str = "rejection-";

/// Builds an [`ErrorText`] from a message id and its arguments, which are checked as by
/// [`tr!`](crate::tr). Arguments after a semicolon are variables that hold other errors.
///
/// ```
/// let why = i18n::error_text!("asset-corrupt");
/// let error = i18n::error_text!("asset-fetch-failed", id = "5f", node = 2; why);
/// assert_eq!(error.message, "cannot fetch asset 5f from node 2: the content is corrupt");
/// ```
#[macro_export]
macro_rules! error_text {
    ($id:literal $(, $name:ident $(= $value:expr)?)* $(; $($cause:ident),+)?) => {
        $crate::build_error(
            const {
                let names: &[&str] = &[$(stringify!($name),)* $($(stringify!($cause)),+)?];
                $crate::Message::checked($id, names)
            },
            &[
                $((stringify!($name), &$crate::tr!(@ $name $(= $value)?)),)*
                $($((stringify!($cause), &$cause)),+)?
            ],
        )
        $($(.with_cause(stringify!($cause), &$cause))+)?
    };
}

/// Implements [`error_text!`](crate::error_text).
#[doc(hidden)]
pub fn build_error(message: Message, arguments: &[(&'static str, &dyn Display)]) -> ErrorText {
    Language::English.scope(|| {
        let values = arguments.iter().map(|(name, value)| ((*name).to_owned(), value.to_string()));
        ErrorText::new(message.id().to_owned(), values.collect(), message.format(arguments))
    })
}

/// Converts a command's rejection to an error.
pub fn rejection_error(code: &str, message: String, values: BTreeMap<String, String>) -> ErrorText {
    ErrorText::new(format!("{REJECTION_PREFIX}{code}"), values, message)
}

/// Translates an error into the current language. Returns `None` if its own message should be
/// shown: in English, or if the node's release has another id or other arguments.
pub fn localise_error(error: &ErrorText) -> Option<String> {
    if Language::current() == Language::English {
        return None;
    }
    if let Some(code) = error.id.strip_prefix(REJECTION_PREFIX) {
        return Some(refusal(code, &error.message, &error.arguments).into_owned());
    }
    let message = Message::with_id(&error.id)?;
    let value = |name| match error.cause(name) {
        Some(cause) => Some(localise_error(&cause).unwrap_or(cause.message)),
        None => Some(translate_value(name, error.arguments.get(name)?, NESTING_DEPTH_MAX)),
    };
    let names = message.english().split(['{', '}']).skip(1).step_by(2);
    let values: Vec<_> = names.map(|name| Some((name, value(name)?))).collect::<Option<_>>()?;
    let arguments: Vec<_> =
        values.iter().map(|(name, value)| (*name, value as &dyn Display)).collect();
    Some(message.format(&arguments))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn in_ukrainian(error: &ErrorText) -> Option<String> {
        Language::Ukrainian.scope(|| localise_error(error))
    }

    #[test]
    fn translation_does_not_depend_on_the_english_wording() {
        let why = error_text!("upload-too-large", max = 9).with_message("reworded".into());
        let error = error_text!("asset-fetch-failed", id = "a: b; c", node = 2; why);
        assert_eq!(
            in_ukrainian(&error.with_message("reworded too".into())).unwrap(),
            "не вдається отримати файл a: b; c з вузла 2: файл більший за 9 Б"
        );
    }

    #[test]
    fn node_sends_english_whatever_its_own_language() {
        let error = Language::Russian.scope(|| error_text!("upload-too-large", max = 9));
        assert_eq!(error.message, "the file exceeds 9 bytes");
    }

    #[test]
    fn unknown_id_or_missing_argument_is_not_translated() {
        for id in ["added-in-a-later-release", "upload-too-large"] {
            let why = ErrorText::new(id.into(), BTreeMap::new(), "something new".into());
            assert_eq!(in_ukrainian(&why), None);
            let outer = in_ukrainian(&error_text!("sso-provider-failed"; why));
            assert_eq!(outer.unwrap(), "провайдер OpenID недоступний: something new");
        }
    }
}
