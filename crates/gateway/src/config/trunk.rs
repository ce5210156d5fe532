//! `[trunk]` in `gateway.toml`: the limits and formats of the outbound trunk.

use std::num::NonZeroU32;

use serde::Deserialize;
use telephony::{NumberFormat, TrunkConfig};
use upstream::numbers::NumberPlan;

#[derive(Default, Deserialize, PartialEq)]
#[serde(default, deny_unknown_fields)]
pub(super) struct TrunkToml {
    #[serde(deserialize_with = "i18n::ranged::optional::<_, _, 1, 100_000>")]
    channels: Option<u32>,
    inbound_reserve: u32,
    #[serde(deserialize_with = "i18n::ranged::optional::<_, _, 1, 1_000>")]
    calls_per_second: Option<u32>,
    number_format: FormatToml,
    caller_id_format: FormatToml,
    caller_id_header: Option<String>,
}

#[derive(Clone, Copy, Default, Deserialize, PartialEq)]
#[serde(rename_all = "lowercase")]
enum FormatToml {
    #[default]
    E164,
    Digits,
    International,
    National,
}

impl FormatToml {
    fn compile(self, plan: &NumberPlan) -> NumberFormat {
        match self {
            Self::E164 => NumberFormat::E164,
            Self::Digits => NumberFormat::Digits,
            Self::International => NumberFormat::International(plan.clone()),
            Self::National => NumberFormat::National(plan.clone()),
        }
    }
}

fn parse_header(line: &str) -> Result<(String, String), String> {
    let (name, value) = line.split_once(':').unwrap_or_default();
    let is_name =
        !name.is_empty() && name.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'-');
    if !is_name || !value.contains("{number}") || value.contains(char::is_control) {
        return Err(
            "`trunk.caller_id_header` must be one SIP header with {number} in its value".into()
        );
    }
    Ok((format!("PJSIP_HEADER(add,{name})"), value.trim().to_owned()))
}

impl TrunkToml {
    pub(super) fn validate(
        self,
        plan: &NumberPlan,
        has_trunk: bool,
    ) -> Result<TrunkConfig, String> {
        if !has_trunk && self != Self::default() {
            return Err("`[trunk]` needs `phones.outside`".into());
        }
        if self.inbound_reserve >= self.channels.unwrap_or(1) {
            return Err("`trunk.inbound_reserve` must be less than `trunk.channels`".into());
        }
        Ok(TrunkConfig {
            channels: self.channels.and_then(NonZeroU32::new),
            inbound_reserve: self.inbound_reserve,
            calls_per_second: self.calls_per_second.and_then(NonZeroU32::new),
            number_format: self.number_format.compile(plan),
            caller_id_format: self.caller_id_format.compile(plan),
            caller_id_header: self.caller_id_header.as_deref().map(parse_header).transpose()?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<TrunkConfig, String> {
        toml::from_str::<TrunkToml>(text)
            .unwrap()
            .validate(&toml::from_str("country = '380'").unwrap(), true)
    }

    #[test]
    fn formats_keep_foreign_and_short_numbers_dialable() {
        for (format, expected) in [
            ("e164", "+380441234567 +4930123456 112"),
            ("digits", "380441234567 4930123456 112"),
            ("international", "00380441234567 004930123456 112"),
            ("national", "0441234567 004930123456 112"),
        ] {
            let format = parse(&format!("number_format = '{format}'")).unwrap().number_format;
            assert_eq!(
                ["+380441234567", "+4930123456", "112"].map(|it| format.apply(it)).join(" "),
                expected
            );
        }
    }

    #[test]
    fn settings_without_effect_are_rejected() {
        for text in [
            "inbound_reserve = 1",
            "channels = 2\ninbound_reserve = 2",
            "caller_id_header = 'Remote-Party-ID'",
        ] {
            assert!(parse(text).is_err(), "{text}");
        }
    }
}
