//! Derives codes, message templates and template values from the list of rejections.

use alloc::{
    string::{String, ToString},
    vec::Vec,
};
use core::fmt;

/// Declares the `Rejection` enum and derives its error codes and message templates. In the input,
/// each variant is preceded by its message template and followed by its code.
macro_rules! refusals {
    (
        $(#[$about:meta])+
        pub enum Rejection {$(
            $(#[doc = $doc:tt])+
            #[error($sentence:tt $(, $value:ident = .$of:ident)*)]
            $name:ident $({$(
                $(#[doc = $field_doc:tt])+
                $field:ident: $type:ty,
            )+})? = $code:tt,
        )+}
    ) => {
        $(#[$about])+
        pub enum Rejection {
            $(
                $(#[doc = $doc])+
                #[error($sentence $(, $value = .$of)*)]
                $name $({$(
                    $(#[doc = $field_doc])+
                    $field: $type,
                )+})?,
            )+
            /// A rejection reduced to its code and message, such as the one stored for a request
            /// and returned again when the request is retried.
            #[error("{message}")]
            FirstAnswer {
                /// Code of the original rejection.
                code: Box<str>,
                /// Message of the original rejection.
                message: Box<str>,
            },
        }

        impl Rejection {
            /// Returns the message template for `code`, with named placeholders in braces. Returns
            /// `None` if the code is unknown or has a free-form message.
            pub fn sentence(code: &str) -> Option<&'static str> {
                Self::sentences().find(|(known, _)| *known == code).map(|(_, sentence)| sentence)
            }

            /// Returns every rejection code that has a message template, paired with that template.
            pub fn sentences() -> impl Iterator<Item = (&'static str, &'static str)> {
                const ALL: &[(&str, &str)] = &[$(($code, $sentence)),+];
                ALL.iter().copied().filter(|(_, sentence)| *sentence != FREE_FORM_TEMPLATE)
            }

            /// Returns the rejection's stable, machine-readable code, as listed in the error
            /// reference.
            pub fn code(&self) -> &str {
                match self {
                    $(Self::$name { .. } => $code,)+
                    Self::FirstAnswer { code, .. } => code,
                }
            }

            /// Returns the name and value of each placeholder in the rejection's message template.
            /// Empty if the message is free-form, or if only the rejection's code and message were
            /// stored.
            pub fn values(&self) -> Vec<(&'static str, String)> {
                match self {
                    $(Self::$name $({ $($field),+ })? => named($sentence, &[
                        $($((stringify!($field), $field as &dyn fmt::Display),)+)?
                        $((stringify!($value), $of as &dyn fmt::Display),)*
                    ]),)+
                    Self::FirstAnswer { .. } => Vec::new(),
                }
            }
        }

        /// Invokes the given macro with the code of every `Rejection` variant, each followed by a
        /// semicolon.
        #[macro_export]
        macro_rules! refusal_codes {
            ($to:ident) => { $to! { $($code;)+ } };
        }
    };
}
pub(super) use refusals;

/// Invokes `refusals!` with the core's rejections and those of the features in the list.
///
/// Each feature's macro appends its variants and calls back with the rest of the list.
macro_rules! collect_rejections {
    ([$module:ident::$rejections:ident, $($rest:tt)*] $($collected:tt)*) => {
        $crate::features::$module::rejections::$rejections! { [$($rest)*] $($collected)* }
    };
    (
        []
        { $(#[$about:meta])+ pub enum Rejection { $($before:tt)* } { $($after:tt)* } }
        $($features:tt)*
    ) => {
        refusals! { $(#[$about])+ pub enum Rejection { $($before)* $($features)* $($after)* } }
    };
}
pub(crate) use collect_rejections;

/// The message template of rejections whose message is free-form text. Such rejections report no
/// placeholder values.
pub(super) const FREE_FORM_TEMPLATE: &str = "{why}";

/// Returns the names and formatted values of the `fields` that the message `template` refers to.
pub(super) fn named(
    template: &'static str,
    fields: &[(&'static str, &dyn fmt::Display)],
) -> Vec<(&'static str, String)> {
    if template == FREE_FORM_TEMPLATE {
        return Vec::new();
    }
    let names = template.split('{').skip(1).filter_map(|part| part.split([':', '}']).next());
    let found = names.filter_map(|name| fields.iter().find(|(key, _)| *key == name));
    found.map(|(name, value)| (*name, value.to_string())).collect()
}
