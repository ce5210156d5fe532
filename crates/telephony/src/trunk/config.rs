//! What a carrier permits, and how it expects numbers.

use std::num::NonZeroU32;

/// The limits and formats of a trunk. The default has no limits, and sends E.164.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TrunkConfig {
    /// The most simultaneous calls in both directions.
    pub channels: Option<NonZeroU32>,
    /// The channels that outbound calls leave to inbound calls.
    pub inbound_reserve: u32,
    pub calls_per_second: Option<NonZeroU32>,
    pub number_format: NumberFormat,
    pub caller_id_format: NumberFormat,
    /// A channel variable that adds a SIP header, and its value with `{number}` for the caller id.
    pub caller_id_header: Option<(String, String)>,
}

/// Replacements for the start of a number in E.164, of which the first match applies.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NumberFormat(pub Vec<(String, String)>);

impl NumberFormat {
    pub fn apply(&self, number: &str) -> String {
        let replaced =
            self.0.iter().find_map(|(old, new)| Some([new, number.strip_prefix(old)?].concat()));
        replaced.unwrap_or_else(|| number.to_owned())
    }
}

impl TrunkConfig {
    /// Returns the channel variables that present `caller_id`, such as `Shop <+380441234567>`.
    pub fn caller_id_variables(&self, caller_id: Option<&str>) -> Vec<(&str, String)> {
        let Some(caller_id) = caller_id else { return Vec::new() };
        let number = caller_id.rsplit('<').next().unwrap_or_default().trim_matches(['>', ' ']);
        let formatted = self.caller_id_format.apply(number);
        let header = self
            .caller_id_header
            .iter()
            .map(|(name, value)| (name.as_str(), value.replace("{number}", &formatted)));
        header.chain([("CONNECTEDLINE(all)", caller_id.replace(number, &formatted))]).collect()
    }
}
