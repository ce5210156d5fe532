//! Deserialisers for bounded integer settings, for use with `#[serde(deserialize_with)]`.
//!
//! For a value that does not fit a field's type, serde names only the type. These functions name
//! the setting's range, `MIN` to `MAX`, instead. Values that fit are left to the setting's own
//! validation.

use std::collections::BTreeMap;
use std::fmt;
use std::marker::PhantomData;

use serde::de::{Deserialize, Deserializer, Error, Unexpected, Visitor};

/// Deserialises an integer.
///
/// # Errors
///
/// Fails if the value is not an integer that fits `T`.
pub fn integer<'de, D, T, const MIN: u32, const MAX: u32>(deserializer: D) -> Result<T, D::Error>
where
    D: Deserializer<'de>,
    T: TryFrom<u64>,
{
    deserializer.deserialize_u64(RangeVisitor::<T, MIN, MAX>(PhantomData))
}

/// Deserialises an optional integer. The field also needs `#[serde(default)]`.
///
/// # Errors
///
/// Fails if the value is not an integer that fits `T`.
pub fn optional<'de, D, T, const MIN: u32, const MAX: u32>(
    deserializer: D,
) -> Result<Option<T>, D::Error>
where
    D: Deserializer<'de>,
    T: TryFrom<u64>,
{
    Ok(Option::<Ranged<T, MIN, MAX>>::deserialize(deserializer)?.map(|value| value.0))
}

/// Deserialises a table whose values are integers.
///
/// # Errors
///
/// Fails if a key is invalid, or if a value is not an integer that fits `T`.
pub fn table<'de, D, K, T, const MIN: u32, const MAX: u32>(
    deserializer: D,
) -> Result<BTreeMap<K, T>, D::Error>
where
    D: Deserializer<'de>,
    K: Deserialize<'de> + Ord,
    T: TryFrom<u64>,
{
    let table = BTreeMap::<K, Ranged<T, MIN, MAX>>::deserialize(deserializer)?;
    Ok(table.into_iter().map(|(key, value)| (key, value.0)).collect())
}

struct Ranged<T, const MIN: u32, const MAX: u32>(T);

impl<'de, T: TryFrom<u64>, const MIN: u32, const MAX: u32> Deserialize<'de>
    for Ranged<T, MIN, MAX>
{
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        integer::<D, T, MIN, MAX>(deserializer).map(Self)
    }
}

struct RangeVisitor<T, const MIN: u32, const MAX: u32>(PhantomData<T>);

impl<T: TryFrom<u64>, const MIN: u32, const MAX: u32> Visitor<'_> for RangeVisitor<T, MIN, MAX> {
    type Value = T;

    /// Writes the form that [`reword_parser_error`](crate::reword_parser_error) translates.
    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{MIN}..={MAX}")
    }

    fn visit_u64<E: Error>(self, value: u64) -> Result<T, E> {
        T::try_from(value).map_err(|_| E::invalid_value(Unexpected::Unsigned(value), &self))
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<T, E> {
        match u64::try_from(value) {
            Ok(value) => self.visit_u64(value),
            Err(_) => Err(E::invalid_value(Unexpected::Signed(value), &self)),
        }
    }
}
