//! What a carrier permits, and how it expects numbers.

use std::num::NonZeroU32;

use upstream::numbers::NumberPlan;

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

/// The form in which a carrier expects numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum NumberFormat {
    #[default]
    E164,
    /// E.164 without the `+`.
    Digits,
    /// With the plan's international prefix.
    International(NumberPlan),
    /// With the plan's national prefix, and foreign numbers with its international prefix.
    National(NumberPlan),
}

impl NumberFormat {
    /// Converts a number in E.164. Other numbers are unchanged.
    pub fn apply(&self, number: &str) -> String {
        let Some(digits) = number.strip_prefix('+') else { return number.to_owned() };
        let plan = match self {
            Self::E164 => return number.to_owned(),
            Self::Digits => return digits.to_owned(),
            Self::International(plan) | Self::National(plan) => plan.current(),
        };
        let Some(plan) = plan else {
            tracing::error!("the trunk's number format needs the centre's country; sending E.164");
            return number.to_owned();
        };
        match (self, digits.strip_prefix(&plan.country)) {
            (Self::National(_), Some(national)) => plan.national + national,
            _ => plan.international + digits,
        }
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
