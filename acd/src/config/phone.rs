//! Phones and telephone numbers.

use core::fmt;

use ecow::EcoString;

use crate::ids::{PrincipalId, SiteId, excerpt, text_type};
use crate::rejection::Rejection;
use crate::{level, limits};

text_type!(
    /// The name of a phone on a site's PBX, or an external number starting with `+` that the PBX
    /// dials. It consists of 1–64 characters from `A-Z a-z 0-9 . _ - + * #`. A softphone's name is
    /// `browser:` followed by its owner's principal id. Cloning is cheap.
    PhoneName,
    "phone",
    can_be_dialled
);

impl PhoneName {
    /// Returns the principal that owns this softphone, or `None` for any other phone.
    pub fn softphone_owner(&self) -> Option<&str> {
        proto::softphone_owner(self.as_str())
    }
}

fn can_be_dialled(text: &str) -> bool {
    if let Some(owner) = proto::softphone_owner(text) {
        return PrincipalId::new(owner).is_ok();
    }
    (1..=limits::PHONE_BYTES_MAX).contains(&text.len())
        && text.bytes().all(|b| b.is_ascii_alphanumeric() || b"._-+*#".contains(&b))
}

/// An external telephone number of 2–32 digits with an optional leading `+`.
///
/// The connector that dials it adds its own country and area codes. Service codes with `*` or `#`,
/// such as those for call forwarding, are not allowed. Cloning is cheap.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PhoneNumber(EcoString);

impl PhoneNumber {
    /// Parses a telephone number. Returns [`Rejection::InvalidId`] unless it is 2–32 digits with an
    /// optional leading `+`.
    pub fn new(text: &str) -> Result<Self, Rejection> {
        let digits = text.strip_prefix('+').unwrap_or(text);
        let fits = (2..=limits::PHONE_DIGITS_MAX).contains(&digits.len());
        if fits && digits.bytes().all(|b| b.is_ascii_digit()) {
            Ok(Self(EcoString::from(text)))
        } else {
            Err(Rejection::InvalidId { kind: "telephone number", text: excerpt(text) })
        }
    }

    /// Returns the number as a string.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for PhoneNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Personal data must never be logged.
        write!(f, "PhoneNumber({} bytes)", self.0.len())
    }
}

impl fmt::Display for PhoneNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// A phone, identified by its name and the site of its PBX so that any site can ring it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Phone {
    /// The phone's name on the site's PBX.
    pub name: PhoneName,
    /// The site whose PBX reaches the phone.
    pub site: SiteId,
}

impl Phone {
    /// Returns the softphone of `owner`, whose page uses the gateway of `site`.
    pub fn softphone(owner: &PrincipalId, site: SiteId) -> Self {
        let mut name = EcoString::from(proto::SOFTPHONE_PREFIX);
        name.push_str(owner.as_str());
        Self { name: PhoneName(name), site }
    }

    /// Returns whether the phone is a page of the web app.
    pub fn is_softphone(&self) -> bool {
        self.name.softphone_owner().is_some()
    }

    /// Rejects a softphone that does not belong to `user`. Anybody may use any other phone.
    pub fn check_user(&self, user: &str) -> Result<(), Rejection> {
        match self.name.softphone_owner() {
            Some(owner) if owner != user => {
                Err(Rejection::NotYours { principal: user.into(), owner: owner.into() })
            }
            _ => Ok(()),
        }
    }

    /// Returns the lowest feature level whose binaries can decode the phone.
    pub(crate) fn since(&self) -> u32 {
        if self.is_softphone() { level::SOFTPHONE } else { level::AGENT_PHONES }
    }

    /// Returns whether the phone is reached through a public telephone number rather than a PBX
    /// extension.
    pub(crate) fn is_external(&self) -> bool {
        self.name.as_str().starts_with('+')
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn number_allows_only_digits() {
        for valid in ["112", "+380441234567", "0441234567", &"7".repeat(32)] {
            assert_eq!(PhoneNumber::new(valid).map(|number| number.as_str() == valid), Ok(true));
        }
        for bad in ["", "+", "1", "*72", "201#", "+38 044", "anna", "++38", &"7".repeat(33)] {
            assert!(PhoneNumber::new(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn softphone_name_contains_a_principal_id() {
        let owner = PrincipalId::new(&"a".repeat(63)).unwrap();
        let name = Phone::softphone(&owner, SiteId::new("kyiv").unwrap()).name;
        assert_eq!(name.softphone_owner(), Some(owner.as_str()));
        assert_eq!(PhoneName::new(name.as_str()), Ok(name));
        for bad in ["browser:", "browser:Anna", "browser:anna@kyiv", "sip:anna"] {
            assert!(PhoneName::new(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn phone_name_must_be_dialable() {
        for valid in ["201", "+380441234567", "Anna.Desk_1-a", "*45#", &"7".repeat(64)] {
            assert_eq!(
                PhoneName::new(valid).map(|name| name.as_str() == valid),
                Ok(true),
                "{valid}"
            );
        }
        for bad in ["", "2 01", "anna@kyiv", "PJSIP/201", "201&202", "анна", &"7".repeat(65)] {
            assert_eq!(
                PhoneName::new(bad).map_err(|e| e.code() == "invalid-id"),
                Err(true),
                "{bad}"
            );
        }
    }
}
