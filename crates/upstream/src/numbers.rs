//! Normalisation of telephone numbers to E.164 (`+380441234567`).

mod centre;

use std::borrow::Cow;
use std::collections::BTreeMap;

use acd::command::{CallPurpose, NumberKind};
use acd::config::{self, NumberSource};
use acd::customer_id::{is_withheld, without_fillers};
use i18n::numbers::{check_plan, classify, dialled_to_e164, is_country_code};
use serde::Deserialize;

pub use self::centre::CentreNumbering;

/// The minimum number of digits in a callback number. Shorter numbers are extensions, emergency
/// numbers or premium services. Without this limit, a caller could spoof the caller id to make the
/// contact centre dial them.
const CALLBACK_DIGITS_MIN: usize = 7;
/// The maximum number of digits in a telephone number (ITU-T E.164, 6.1).
const DIGITS_MAX: usize = 15;

/// A gateway's numbering plan, with which it normalises numbers to E.164.
///
/// A connector uses the centre's plan for its site, unless `[numbers]` in `gateway.toml` overrides
/// it. Other services leave to the cluster what `[numbers]` does not complete.
#[derive(Clone, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct NumberPlan {
    /// The site's country calling code, without `+`. If `None`, there is no override.
    pub country: Option<String>,
    /// The area code to add to local numbers.
    #[serde(default)]
    pub area: String,
    /// The international dialling prefix.
    #[serde(default = "international")]
    pub international: String,
    /// The national (trunk) prefix; may be empty.
    #[serde(default = "national")]
    pub national: String,
    /// The length of a local number without its area code, or 0 if there are no local numbers.
    #[serde(default)]
    #[serde(deserialize_with = "i18n::ranged::integer::<_, _, 0, 15>")]
    pub local_digits: u8,
    /// The numbering plans of other sites, by site id. A site without an entry is assumed to be in
    /// the same country as this site.
    #[serde(default)]
    pub sites: BTreeMap<String, NumberPlan>,
    /// The centre's settings, which [`Crm::read_rules`](crate::crm::Crm::read_rules) keeps current.
    #[serde(skip)]
    pub centre: CentreNumbering,
    /// The site of the connector that uses this plan.
    #[serde(skip)]
    connector_site: Option<String>,
}

fn international() -> String {
    "00".to_owned()
}

fn national() -> String {
    "0".to_owned()
}

impl NumberPlan {
    /// Returns the plan of the connector at `site`.
    pub fn for_connector(self, site: &str) -> Self {
        Self { connector_site: Some(site.to_owned()), ..self }
    }

    /// Validates the numbering plans in the `[numbers]` section of `gateway.toml`. The rules are
    /// the same as for numbering plans in `centre.toml`. The error names the invalid TOML table.
    pub fn validate_plan(&self) -> Result<(), String> {
        let check = |table: &str, plan: &Self| {
            let plan = plan.configured().ok_or_else(|| format!("`{table}` requires `country`"))?;
            check_plan(plan).map(drop).map_err(|why| format!("`{table}`: {why}"))
        };
        let is_set = |prefix: &str, default: String| !prefix.is_empty() && prefix != default;
        if self.country.is_some()
            || !self.area.is_empty()
            || self.local_digits > 0
            || is_set(&self.international, international())
            || is_set(&self.national, national())
        {
            check("numbers", self)?;
        }
        for (site, site_plan) in &self.sites {
            let table = format!("numbers.sites.{site}");
            if !site_plan.sites.is_empty() {
                return Err(format!("`{table}` cannot contain nested sites"));
            }
            check(&table, site_plan)?;
        }
        Ok(())
    }

    /// Logs a warning for each numbering plan whose `country` is not an assigned calling code.
    /// Blocks until libphonenumber's data is loaded, which a connector needs for its first caller.
    pub fn warn_of_unknown_countries(&self) {
        if self.connector_site.is_some() {
            i18n::numbers::preload_metadata();
        }
        let sites = self.sites.iter().map(|(site, plan)| (format!("numbers.sites.{site}"), plan));
        for (table, plan) in [("numbers".to_owned(), self)].into_iter().chain(sites) {
            if let Some(country) = plan.country.as_deref().filter(|code| !is_country_code(code)) {
                tracing::warn!(
                    table,
                    country,
                    "unknown country code; telephone numbers may be completed wrongly"
                );
            }
        }
    }

    /// Returns the plan in force, or `None` if there is none.
    pub fn current(&self) -> Option<config::NumberPlan> {
        self.configured().or_else(|| self.centre.plan_at(self.connector_site.as_deref()?))
    }

    fn configured(&self) -> Option<config::NumberPlan> {
        Some(config::NumberPlan {
            country: self.country.clone()?,
            area: self.area.clone(),
            international: self.international.clone(),
            national: self.national.clone(),
            local_digits: self.local_digits,
        })
    }

    /// Normalises a caller id to E.164. Extensions and non-numeric ids are returned unchanged.
    pub fn normalise_caller_id(&self, caller_id: &str) -> String {
        self.normalise(caller_id, NumberSource::Telephone).unwrap_or_else(|| caller_id.to_owned())
    }

    fn normalise(&self, written: &str, source: NumberSource) -> Option<String> {
        dialled_to_e164(&self.current()?, written, source)
    }

    /// Returns the numbering plan of `site`. A site without its own plan is assumed to be in this
    /// site's country, with an unknown area code.
    fn for_site(&self, site: &str) -> Cow<'_, Self> {
        self.sites.get(site).map_or_else(
            || {
                let local_digits = if self.area.is_empty() { self.local_digits } else { 0 };
                Cow::Owned(Self { local_digits, ..self.clone() })
            },
            Cow::Borrowed,
        )
    }

    /// Normalises a customer's telephone number to E.164, so that every site represents it in the
    /// same way. The number comes from a person or an integration, rather than from caller id.
    pub(crate) fn normalise_entered(&self, number: &str) -> String {
        self.normalise_caller_id(&without_fillers(number))
    }

    /// Normalises a telephone number that an agent has entered. Uses the numbering plan of
    /// `other_site`, or this site's plan if that is `None`. The number is left unchanged if it
    /// needs a country or area code that is unknown.
    pub fn normalise_for_site(&self, number: &str, other_site: Option<&str>) -> String {
        match other_site {
            None => self.normalise_entered(number),
            Some(site) => self.for_site(site).normalise_entered(number),
        }
    }

    /// Normalises a customer's telephone number to E.164, for a contact at `site`. The site need
    /// not have a configured numbering plan.
    ///
    /// Returns `None` if a missing country or area code cannot be determined, or if `written` is
    /// not a telephone number (an e-mail address, for example).
    pub fn customer_number(&self, written: &str, site: &str) -> Option<String> {
        let number = self.for_site(site).normalise(written, NumberSource::Text);
        let number = number.unwrap_or_else(|| without_fillers(written));
        let is_whole = number.starts_with('+') && is_callback_number(&number);
        (is_whole && !is_withheld(written)).then_some(number)
    }

    /// Normalises a telephone number for a callback. Returns `None` if it must not be called back:
    /// it is too short, not dialable or a withheld caller id.
    pub fn callback_number(&self, written: &str) -> Option<String> {
        Some(self.normalise_entered(written)).filter(|number| is_callback_number(number))
    }

    /// Returns whether a connector may dial `number` for a callback. Unlike the cluster, it refuses
    /// short numbers, because a caller id can be spoofed.
    pub fn may_call_back(&self, number: &str) -> bool {
        let allowed = self.centre.allowed_prefixes();
        is_callback_number(number)
            && classify(self.current().as_ref(), number)
                .is_some_and(|number| number.check(CallPurpose::Requested, &allowed).is_ok())
    }

    /// Returns whether `number` is premium-rate, and no allowed prefix covers it.
    pub fn is_barred_premium(&self, number: &str) -> bool {
        classify(self.current().as_ref(), number).is_some_and(|it| {
            it.kind == NumberKind::Premium
                && !self.centre.allowed_prefixes().covers(it.number.as_str())
        })
    }

    /// Normalises the number of a callback that an agent has scheduled. `other_site` is the agent's
    /// site, or `None` for this site.
    ///
    /// Returns `None` if the number may not be called back. Also returns `None` if it lacks a
    /// country or area code that cannot be determined. Such a number is ambiguous, because any site
    /// may place the callback and would add its own code.
    pub fn scheduled_callback_number(
        &self,
        written: &str,
        other_site: Option<&str>,
    ) -> Option<String> {
        let number = self.normalise_for_site(written, other_site);
        let number = Some(number).filter(|number| is_callback_number(number));
        let may_lack_code =
            self.sites.is_empty() && (other_site.is_none() || self.country.is_none());
        number.filter(|number| may_lack_code || number.starts_with('+'))
    }
}

/// Returns whether `text` is non-empty and consists only of digits, `+`, `*` and `#`. Only such
/// numbers can be called through the Asterisk dial plan.
pub fn is_keypad_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit() || b"+*#".contains(&b))
}

/// Returns whether `number` may be called back: it is dialable, has at least `CALLBACK_DIGITS_MIN`
/// digits, and is not a withheld caller id.
pub fn is_callback_number(number: &str) -> bool {
    let digits = number.strip_prefix('+').unwrap_or(number);
    digits.len() >= CALLBACK_DIGITS_MIN && is_dialable(number) && !is_withheld(number)
}

/// Returns whether `number` has the form of a public telephone number: 3 to 15 digits, with an
/// optional leading `+`.
pub fn is_dialable(number: &str) -> bool {
    let digits = number.strip_prefix('+').unwrap_or(number);
    (3..=DIGITS_MAX).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_digit())
}

#[cfg(test)]
impl NumberPlan {
    /// Returns a test numbering plan for Kyiv, with an entry for a second site in Berlin.
    pub fn kyiv() -> Self {
        let plan = |country: &str, area: &str, local_digits| Self {
            country: Some(country.to_owned()),
            area: area.to_owned(),
            international: international(),
            national: national(),
            local_digits,
            ..Self::default()
        };
        let sites = BTreeMap::from([("berlin".to_owned(), plan("49", "30", 8))]);
        Self { sites, ..plan("380", "44", 7) }
    }
}

#[cfg(test)]
mod tests {
    use acd::codec::number_plan_to_stored;
    use proto::api::v1::get_rules_response::Numbers;

    use super::*;

    #[test]
    fn numbers_are_completed_by_country_and_area() {
        for (shown, whole) in [
            ("+380441234567", "+380441234567"),
            ("+380 (44) 123-45-67", "+380441234567"),
            ("+380 (0)44 123 45 67", "+380441234567"),
            ("+44 (0)20 7946 0958", "+442079460958"),
            ("0044 (0)20 7946 0958", "+442079460958"),
            ("+39 (0)6 1234 5678", "+390612345678"),
            ("0039 (0)6 1234 5678", "+390612345678"),
            ("(0)44 123 45 67", "+380441234567"),
            ("380441234567", "+380441234567"),
            ("00380441234567", "+380441234567"),
            ("0441234567", "+380441234567"),
            ("2345678", "+380442345678"),
            ("0048221234567", "+48221234567"),
            ("201", "201"),
            ("0001234567", "0001234567"),
            ("", ""),
            ("anonymous", "anonymous"),
            ("+12", "+12"),
        ] {
            assert_eq!(NumberPlan::kyiv().normalise_caller_id(shown), whole, "{shown}");
        }
        assert_eq!(
            NumberPlan::kyiv().normalise_for_site("089 2180-0", Some("berlin")),
            "+498921800"
        );
        assert_eq!(NumberPlan::default().normalise_caller_id("0441234567"), "0441234567");
    }

    #[test]
    fn callback_number_is_dialable_from_every_site() {
        let lviv = NumberPlan { area: "32".into(), local_digits: 6, ..NumberPlan::kyiv() };
        let whole = |digits: &str| Some(digits.to_owned());
        assert_eq!(lviv.callback_number("61-23-45"), whole("+38032612345"));
        assert_eq!(lviv.callback_number("(044) 123-45-67"), whole("+380441234567"));
        assert_eq!(lviv.callback_number("112"), None);
        let no_plan = NumberPlan::default();
        assert_eq!(no_plan.callback_number("+380 44 123 45 67"), whole("+380441234567"));
        assert_eq!(no_plan.callback_number("612345"), None);
        assert_eq!(no_plan.callback_number("n/a"), None);

        // Other sites have different area codes and local number lengths.
        for local in ["61-23-45", "123-45-67"] {
            assert_eq!(lviv.scheduled_callback_number(local, Some("kyiv")), None, "{local}");
        }
        assert_eq!(
            lviv.scheduled_callback_number("(044) 123-45-67", Some("kyiv")),
            whole("+380441234567")
        );
        assert_eq!(
            no_plan.scheduled_callback_number("0441234567", Some("kyiv")),
            whole("0441234567")
        );
        // In Berlin, the prefix is a German area code, although it looks like a Ukrainian one.
        for (written, number) in
            [("030 1234 5678", "+493012345678"), ("8765 4321", "+493087654321")]
        {
            assert_eq!(
                lviv.scheduled_callback_number(written, Some("berlin")),
                whole(number),
                "{written}"
            );
        }
        // Berlin would treat a number without codes as local.
        let single_site = NumberPlan { sites: BTreeMap::new(), ..lviv.clone() };
        assert_eq!(lviv.scheduled_callback_number("61-23-45", None), whole("+38032612345"));
        assert_eq!(lviv.scheduled_callback_number("44 123 45 67", None), None);
        assert_eq!(single_site.scheduled_callback_number("44 123 45 67", None), whole("441234567"));
        let without_country = NumberPlan { country: None, ..lviv.clone() };
        assert_eq!(without_country.scheduled_callback_number("044 123 45 67", None), None);
        let without_areas = NumberPlan { area: String::new(), local_digits: 9, ..lviv };
        assert_eq!(
            without_areas.scheduled_callback_number("501 234 567", Some("kyiv")),
            whole("+380501234567")
        );
    }

    fn connector_in_ukraine(allowed: &[&str]) -> NumberPlan {
        let plan = NumberPlan::default().for_connector("kyiv");
        let plans = [(None, "380"), (Some("berlin"), "49")].map(|(site, country)| Numbers {
            site: site.map(str::to_owned),
            plan: Some(number_plan_to_stored(&config::NumberPlan::new(country))),
        });
        plan.centre.update(plans.into(), allowed.iter().map(ToString::to_string).collect());
        plan
    }

    #[test]
    fn connector_uses_the_centres_plan_for_its_site() {
        let kyiv = connector_in_ukraine(&[]);
        for written in ["0442223344", "00380442223344", "380442223344"] {
            assert_eq!(kyiv.normalise_caller_id(written), "+380442223344", "{written}");
        }
        let berlin = kyiv.clone().for_connector("berlin");
        assert_eq!(berlin.normalise_caller_id("030 1234567"), "+49301234567");
        let overridden = NumberPlan { country: Some("49".into()), ..kyiv };
        assert_eq!(overridden.normalise_caller_id("030 1234567"), "+49301234567");
    }

    #[test]
    fn impossible_and_premium_numbers_are_not_called_back() {
        let plan = connector_in_ukraine(&["+3809003"]);
        for good in ["+380671234567", "0671234567", "+380900312345"] {
            assert!(plan.may_call_back(good), "{good}");
        }
        for bad in ["067123456", "+3806712345690", "1234567", "+380900212345", "112", "anonymous"] {
            assert!(!plan.may_call_back(bad), "{bad}");
        }
    }

    #[test]
    fn premium_numbers_are_barred_unless_their_prefix_is_allowed() {
        let plan = connector_in_ukraine(&["+3809003"]);
        for barred in ["0900212345", "00380900212345", "+19002345678"] {
            assert!(plan.is_barred_premium(barred), "{barred}");
        }
        for other in ["0900312345", "0671234567", "201", "112", "8812345", "*97"] {
            assert!(!plan.is_barred_premium(other), "{other}");
        }
    }

    #[test]
    fn only_digits_are_dialled() {
        for valid in ["+380441234567", "112", "0441234567"] {
            assert!(is_dialable(valid), "{valid}");
        }
        for bad in ["", "12", "anna", "+38044&Local/1", "380441234567@trunk", "1234567890123456"] {
            assert!(!is_dialable(bad), "{bad}");
        }
        assert!(
            is_keypad_number("201")
                && is_keypad_number("*45#")
                && !is_keypad_number("vira")
                && !is_keypad_number("")
        );
    }

    #[test]
    fn emergency_numbers_are_not_called_back() {
        for valid in ["+380441234567", "2345678"] {
            assert!(is_callback_number(valid), "{valid}");
        }
        for bad in ["112", "+112", "118118", "201", "anonymous", "+266696687", "0000000000"] {
            assert!(!is_callback_number(bad), "{bad}");
        }
    }
}
