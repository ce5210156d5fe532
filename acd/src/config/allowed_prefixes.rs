//! The administrators' exceptions to the [outbound gate](crate::command::CallPurpose).

use alloc::string::String;
use alloc::vec::Vec;

use super::limit;
use crate::rejection::Rejection;
use crate::values::stored::Stored;

const PREFIXES_MAX: usize = 256;
/// The length of the longest telephone number (ITU-T E.164, 6.1).
const DIGITS_MAX: usize = 15;

/// Prefixes of numbers that may be dialled although they are premium-rate, impossible or
/// incomplete. They never override the do-not-call list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AllowedPrefixes(Vec<String>);

impl AllowedPrefixes {
    /// Validates `prefixes`.
    ///
    /// # Errors
    ///
    /// Fails if there are more than 256, or unless each has 1 to 15 digits with an optional `+`.
    pub fn new(prefixes: Vec<String>) -> Result<Self, Rejection> {
        limit("allowed prefixes", prefixes.len(), PREFIXES_MAX)?;
        let is_valid = |prefix: &String| {
            let digits = prefix.strip_prefix('+').unwrap_or(prefix);
            (1..=DIGITS_MAX).contains(&digits.len()) && digits.bytes().all(|it| it.is_ascii_digit())
        };
        if !prefixes.iter().all(is_valid) {
            let what = "an allowed prefix has 1 to 15 digits, with an optional +";
            return Err(Rejection::InvalidConfig { what });
        }
        Ok(Self(prefixes))
    }

    /// Returns the prefixes in their configured order.
    pub fn as_slice(&self) -> &[String] {
        &self.0
    }

    /// Returns whether `number` begins with one of the prefixes.
    pub fn covers(&self, number: &str) -> bool {
        self.0.iter().any(|prefix| number.starts_with(prefix.as_str()))
    }
}

impl Stored<Vec<String>> for AllowedPrefixes {
    fn to_stored(&self) -> Vec<String> {
        self.0.clone()
    }

    fn from_stored(stored: Vec<String>, _: &'static str) -> Result<Self, Rejection> {
        Self::new(stored)
    }
}
