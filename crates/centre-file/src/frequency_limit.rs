//! The setting `frequency_limit`.

use std::fmt;

use acd::features::campaigns::NO_FREQUENCY_LIMIT;
use acd::time::Millis;
use proto::stored::v1::FrequencyLimit;
use serde::de::value::MapAccessDeserializer;
use serde::de::{self, MapAccess, Unexpected, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::Duration;

const OFF: &str = "off";

/// A limit such as `frequency_limit = { calls = 3, per = "7d" }`, or `"off"`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FrequencyLimitEntry(pub FrequencyLimit);

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct CallsPerPeriod {
    #[serde(deserialize_with = "i18n::ranged::integer::<_, _, 1, 100>")]
    calls: u32,
    /// The length of the sliding window.
    per: Duration,
}

impl Serialize for FrequencyLimitEntry {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.0 == NO_FREQUENCY_LIMIT {
            return serializer.serialize_str(OFF);
        }
        CallsPerPeriod { calls: self.0.calls, per: Duration(Millis(self.0.period_ms)) }
            .serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for FrequencyLimitEntry {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct LimitVisitor;

        impl<'de> Visitor<'de> for LimitVisitor {
            type Value = FrequencyLimit;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("{ calls = 3, per = \"1d\" } | \"off\"")
            }

            fn visit_str<E: de::Error>(self, text: &str) -> Result<FrequencyLimit, E> {
                match text {
                    OFF => Ok(NO_FREQUENCY_LIMIT),
                    _ => Err(E::invalid_value(Unexpected::Str(text), &self)),
                }
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<FrequencyLimit, A::Error> {
                let CallsPerPeriod { calls, per } =
                    Deserialize::deserialize(MapAccessDeserializer::new(map))?;
                Ok(FrequencyLimit { calls, period_ms: per.0.0 })
            }
        }

        deserializer.deserialize_any(LimitVisitor).map(Self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limit_and_off_survive_an_export() {
        for (text, calls) in
            [(r#""off""#, NO_FREQUENCY_LIMIT.calls), (r#"{"calls":2,"per":"7d"}"#, 2)]
        {
            let entry: FrequencyLimitEntry = serde_json::from_str(text).unwrap();
            assert_eq!(
                (entry.0.calls, serde_json::to_string(&entry).unwrap()),
                (calls, text.to_owned())
            );
        }
        assert!(serde_json::from_str::<FrequencyLimitEntry>(r#""never""#).is_err());
    }
}
