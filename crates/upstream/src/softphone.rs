//! The SIP user by which Asterisk addresses a browser softphone.

use acd::ids::PrincipalId;

/// Returns the user part of the Request-URI that rings the softphone of `owner`. A principal id needs
/// no escaping, in SIP or in the dial plan between sites.
pub fn sip_user(owner: &str) -> String {
    owner.to_owned()
}

/// Returns the owner of the softphone that `user` addresses, or `None` if `user` is not a principal
/// id.
pub fn owner_of(user: &str) -> Option<String> {
    PrincipalId::new(user).ok().map(|owner| owner.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_principal_ids_own_softphones() {
        assert_eq!(owner_of(&sip_user("anna.k_2-b")).as_deref(), Some("anna.k_2-b"));
        for user in ["", "%61nna", "Anna", "a@b", &"a".repeat(64)] {
            assert_eq!(owner_of(user), None, "{user}");
        }
    }
}
