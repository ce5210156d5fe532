//! Telephone numbers in E.164 (`+380441234567`), from all the forms in which lines show them.

use std::borrow::Cow;
use std::collections::BTreeMap;

use acd::config::{self as centre, NumberSource};
use acd::naming::{is_withheld, without_fillers};
use language::numbers::{check_plan, complete_dialled, preload};
use serde::Deserialize;

/// The fewest digits of a number that gets a callback. Shorter ones are extensions, emergency
/// numbers and paid services, and any caller can fake one.
const CUSTOMER_MIN: usize = 7;
/// The most digits of a number (ITU-T E.164, 6.1).
const DIGITS_MAX: usize = 15;

/// The local rules for telephone numbers.
#[derive(Clone, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct NumberPlan {
    /// The country code, without `+`. None: numbers stay as the line shows them.
    pub country: Option<String>,
    /// The area code, for numbers that are shown without one.
    #[serde(default)]
    pub area: String,
    /// The prefix of a number in another country.
    #[serde(default = "international")]
    pub international: String,
    /// The prefix of a number in another area; may be empty.
    #[serde(default = "national")]
    pub national: String,
    /// Digits of a number without its area code. 0: there are no such numbers.
    #[serde(default)]
    pub local_digits: u8,
    /// The rules of other cities, by site. A city without an entry is in the same country.
    #[serde(default)]
    pub sites: BTreeMap<String, NumberPlan>,
}

fn international() -> String {
    "00".to_owned()
}

fn national() -> String {
    "0".to_owned()
}

impl NumberPlan {
    /// Validates `[numbers]` by the rules of `centre.toml`. The error names the table.
    pub(crate) fn check(&self) -> Result<(), String> {
        let check = |table: &str, plan: &Self| match plan.as_in_centre() {
            Some(plan) => {
                let plan = check_plan(plan).map_err(|why| format!("`{table}`: {why}"))?;
                // In the background, so that it delays neither the start nor the first caller.
                std::thread::spawn(move || preload(&plan));
                Ok(())
            }
            None => Err(format!("`{table}` needs `country`")),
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
        for (site, there) in &self.sites {
            let table = format!("numbers.sites.{site}");
            if !there.sites.is_empty() {
                return Err(format!("`{table}` has no sites of its own"));
            }
            check(&table, there)?;
        }
        Ok(())
    }

    fn as_in_centre(&self) -> Option<centre::NumberPlan> {
        Some(centre::NumberPlan {
            country: self.country.clone()?,
            area: self.area.clone(),
            international: self.international.clone(),
            national: self.national.clone(),
            local_digits: self.local_digits,
        })
    }

    /// The number in E.164. Extensions, and texts that are no number, stay as they are.
    pub fn complete(&self, shown: &str) -> String {
        self.in_full(shown, NumberSource::Telephone).unwrap_or_else(|| shown.to_owned())
    }

    fn in_full(&self, written: &str, source: NumberSource) -> Option<String> {
        complete_dialled(&self.as_in_centre()?, written, source)
    }

    /// The rules at another site. One without an entry is in the same country, with an unknown area code.
    fn at(&self, site: &str) -> Cow<'_, Self> {
        self.sites.get(site).map_or_else(
            || {
                let local_digits = if self.area.is_empty() { self.local_digits } else { 0 };
                Cow::Owned(Self { local_digits, ..self.clone() })
            },
            Cow::Borrowed,
        )
    }

    /// Completes a customer's number, as people and programs write it. In full, it is the same in
    /// all cities.
    pub fn written(&self, written: &str) -> String {
        self.complete(&without_fillers(written))
    }

    /// The same for an agent who works in this city or `elsewhere`, and writes numbers as people do there. One whose codes
    /// are not known here stays as it is.
    pub fn written_in(&self, written: &str, elsewhere: Option<&str>) -> String {
        match elsewhere {
            None => self.written(written),
            Some(site) => self.at(site).written(written),
        }
    }

    /// The same for the number of a customer in a contact for `site`, which may be unknown here. None: it lacks a code that
    /// nobody knows, or is something else, such as an address.
    pub fn of_customer(&self, written: &str, site: &str) -> Option<String> {
        let number = self.at(site).in_full(written, NumberSource::Text);
        let number = number.unwrap_or_else(|| without_fillers(written));
        let is_whole = number.starts_with('+') && is_customers(&number);
        (is_whole && !is_withheld(written)).then_some(number)
    }

    /// The same for a callback. None: nobody is called back there.
    pub fn callback(&self, written: &str) -> Option<String> {
        Some(self.written(written)).filter(|number| is_customers(number))
    }

    /// The same for a callback that an agent promises, who works in this city or `elsewhere`. None also
    /// if a code is missing that is not known here: any city may make the callback, and would add its
    /// own.
    pub fn promised(&self, written: &str, elsewhere: Option<&str>) -> Option<String> {
        let number = self.written_in(written, elsewhere);
        let number = Some(number).filter(|number| is_customers(number));
        let may_lack_code =
            self.sites.is_empty() && (elsewhere.is_none() || self.country.is_none());
        number.filter(|number| may_lack_code || number.starts_with('+'))
    }
}

/// Whether the text can be dialled with keys. The dial plan can call nothing else.
pub fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit() || b"+*#".contains(&b))
}

/// Whether a customer can be called back at a number.
pub fn is_customers(number: &str) -> bool {
    let digits = number.strip_prefix('+').unwrap_or(number);
    digits.len() >= CUSTOMER_MIN && is_dialable(number) && !is_withheld(number)
}

/// Whether a text can be dialled as a number of the public network.
pub fn is_dialable(number: &str) -> bool {
    let digits = number.strip_prefix('+').unwrap_or(number);
    (3..=DIGITS_MAX).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_digit())
}

#[cfg(test)]
impl NumberPlan {
    /// The rules in Kyiv, where those in Berlin are known, too.
    pub fn kyiv() -> Self {
        let plan = |country: &str, area: &str, local_digits| Self {
            country: Some(country.to_owned()),
            area: area.to_owned(),
            international: international(),
            national: national(),
            local_digits,
            sites: BTreeMap::new(),
        };
        let sites = BTreeMap::from([("berlin".to_owned(), plan("49", "30", 8))]);
        Self { sites, ..plan("380", "44", 7) }
    }
}

#[cfg(test)]
mod tests {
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
            assert_eq!(NumberPlan::kyiv().complete(shown), whole, "{shown}");
        }
        assert_eq!(NumberPlan::kyiv().written_in("089 2180-0", Some("berlin")), "+498921800");
        assert_eq!(NumberPlan::default().complete("0441234567"), "0441234567");
    }

    #[test]
    fn a_callback_has_a_number_that_can_be_called_from_each_city() {
        let lviv = NumberPlan { area: "32".into(), local_digits: 6, ..NumberPlan::kyiv() };
        let whole = |digits: &str| Some(digits.to_owned());
        assert_eq!(lviv.callback("61-23-45"), whole("+38032612345"));
        assert_eq!(lviv.callback("(044) 123-45-67"), whole("+380441234567"));
        assert_eq!(lviv.callback("112"), None);
        let nowhere = NumberPlan::default();
        assert_eq!(nowhere.callback("+380 44 123 45 67"), whole("+380441234567"));
        assert_eq!(nowhere.callback("612345"), None);
        assert_eq!(nowhere.callback("n/a"), None);

        // Agents of other cities have other area codes, and local numbers of another length.
        for local in ["61-23-45", "123-45-67"] {
            assert_eq!(lviv.promised(local, Some("kyiv")), None, "{local}");
        }
        assert_eq!(lviv.promised("(044) 123-45-67", Some("kyiv")), whole("+380441234567"));
        assert_eq!(nowhere.promised("0441234567", Some("kyiv")), whole("0441234567"));
        // What looks like an area code in Lviv is one of Germany in Berlin.
        for (written, number) in
            [("030 1234 5678", "+493012345678"), ("8765 4321", "+493087654321")]
        {
            assert_eq!(lviv.promised(written, Some("berlin")), whole(number), "{written}");
        }
        // Berlin would take a number without its codes for one of its own.
        let alone = NumberPlan { sites: BTreeMap::new(), ..lviv.clone() };
        assert_eq!(lviv.promised("61-23-45", None), whole("+38032612345"));
        assert_eq!(lviv.promised("44 123 45 67", None), None);
        assert_eq!(alone.promised("44 123 45 67", None), whole("441234567"));
        let without_country = NumberPlan { country: None, ..lviv.clone() };
        assert_eq!(without_country.promised("044 123 45 67", None), None);
        let without_areas = NumberPlan { area: String::new(), local_digits: 9, ..lviv };
        assert_eq!(without_areas.promised("501 234 567", Some("kyiv")), whole("+380501234567"));
    }

    #[test]
    fn only_digits_are_dialled() {
        for good in ["+380441234567", "112", "0441234567"] {
            assert!(is_dialable(good), "{good}");
        }
        for bad in ["", "12", "anna", "+38044&Local/1", "380441234567@trunk", "1234567890123456"] {
            assert!(!is_dialable(bad), "{bad}");
        }
        assert!(is_number("201") && is_number("*45#") && !is_number("vira") && !is_number(""));
    }

    #[test]
    fn nobody_is_called_back_at_an_emergency_number() {
        for good in ["+380441234567", "2345678"] {
            assert!(is_customers(good), "{good}");
        }
        for bad in ["112", "+112", "118118", "201", "anonymous", "+266696687", "0000000000"] {
            assert!(!is_customers(bad), "{bad}");
        }
    }
}
