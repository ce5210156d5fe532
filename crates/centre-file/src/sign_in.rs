//! `[settings.sign_in]`: the OpenID provider for single sign-on.

use std::collections::BTreeMap;

use acd::config::{GroupRoles, Provider};
use acd::rejection::Rejection;
use acd::roles::{Role, Roles};
use acd::text::Label;
use i18n::tr;
use serde::{Deserialize, Serialize};

use crate::ScopeEntry;
use crate::text::{Named, Text};

/// The ID token claim that holds the username, unless another is configured.
const DEFAULT_USERNAME_CLAIM: &str = "preferred_username";
/// The ID token claim that lists the user's groups, unless another is configured.
const DEFAULT_GROUPS_CLAIM: &str = "groups";
/// The OpenID scope requested by default, which most providers require for the username and groups
/// claims.
const DEFAULT_SCOPE: &str = "profile";

/// The `[settings.sign_in]` table: the OpenID provider for single sign-on.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SignInEntry {
    /// The display name.
    pub name: Text<Label>,
    /// The issuer, exactly as the provider reports it.
    pub issuer: Text<Label>,
    /// The contact centre's client id at the provider.
    pub client: Text<Label>,
    /// Scopes to request in addition to `openid`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scopes: Option<Vec<Text<Label>>>,
    /// The ID token claim that holds the username.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub person: Option<Text<Label>>,
    /// The domain to strip from usernames.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub domain: Option<Text<Label>>,
    /// The ID token claim that lists the user's groups.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub groups: Option<Text<Label>>,
    /// The roles granted to each group.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub roles: BTreeMap<Text<Label>, Vec<Named<Role>>>,
    /// The teams, queues and sites to which each group's roles are limited.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub only: BTreeMap<Text<Label>, ScopeEntry>,
}

impl SignInEntry {
    /// Converts a configured provider to its file entry, with all fields set.
    pub(super) fn from_config(config: &Provider) -> Self {
        let Provider { name, issuer, client, scopes, person, domain, groups, roles } = config;
        let of = |of: &GroupRoles| (Text(of.group.clone()), of.roles.iter().map(Named).collect());
        let only = |of: &GroupRoles| {
            Some((Text(of.group.clone()), ScopeEntry::from_config(of.scope.as_ref()?)))
        };
        Self {
            name: Text(name.clone()),
            issuer: Text(issuer.clone()),
            client: Text(client.clone()),
            scopes: Some(scopes.iter().cloned().map(Text).collect()),
            person: Some(Text(person.clone())),
            domain: domain.clone().map(Text),
            groups: Some(Text(groups.clone())),
            roles: roles.iter().map(of).collect(),
            only: roles.iter().filter_map(only).collect(),
        }
    }

    pub(super) fn to_config(&self) -> Result<Provider, Rejection> {
        let or = |entry: &Option<Text<Label>>, default: &str| match entry {
            Some(entry) => Ok(entry.0.clone()),
            None => Label::new(default),
        };
        if self.only.keys().any(|group| !self.roles.contains_key(group)) {
            let what = tr!("config-limit-without-roles");
            return Err(Rejection::InvalidConfig { what });
        }
        let of = |(group, roles): (&Text<Label>, &Vec<Named<Role>>)| {
            Ok(GroupRoles {
                group: group.0.clone(),
                roles: roles.iter().fold(Roles::NONE, |set, role| set.with(role.0)),
                scope: self.only.get(group).map(ScopeEntry::to_config).transpose()?,
            })
        };
        let scopes = match &self.scopes {
            Some(scopes) => scopes.iter().map(|scope| scope.0.clone()).collect(),
            None => vec![Label::new(DEFAULT_SCOPE)?],
        };
        Provider {
            name: self.name.0.clone(),
            issuer: self.issuer.0.clone(),
            client: self.client.0.clone(),
            scopes,
            person: or(&self.person, DEFAULT_USERNAME_CLAIM)?,
            domain: self.domain.as_ref().map(|domain| domain.0.clone()),
            groups: or(&self.groups, DEFAULT_GROUPS_CLAIM)?,
            roles: self.roles.iter().map(of).collect::<Result<_, Rejection>>()?,
        }
        .normalise()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn minimal_entry_gets_defaults_and_is_written_in_full() {
        let text = "name = \"Example ID\"\nissuer = \"https://id.example\"\nclient = \"desk\"\n";
        let short: SignInEntry = toml::from_str(text).expect("an entry");
        let config = short.to_config().expect("good");
        assert_eq!(
            (config.person.as_str(), config.groups.as_str()),
            (DEFAULT_USERNAME_CLAIM, DEFAULT_GROUPS_CLAIM)
        );
        let more = format!("{text}domain = \"example.com\"\n[roles]\nleads = [\"supervisor\"]\n");
        let long: SignInEntry = toml::from_str(&more).expect("an entry");
        let config = long.to_config().expect("good");
        assert_eq!(config.roles_of(["leads"]), Roles::of(&[Role::Supervisor]));
        assert_eq!(SignInEntry::from_config(&config).to_config(), Ok(config));
    }

    #[test]
    fn group_scope_needs_roles_and_must_not_be_empty() {
        let with = |only: &str| {
            let text = "name = \"ID\"\nissuer = \"https://id.example\"\nclient = \"desk\"\n";
            let roles = "roles = { leads = [\"supervisor\"], noc = [\"operator\"] }";
            let entry: SignInEntry =
                toml::from_str(&format!("{text}{roles}\nonly = {only}\n")).expect("an entry");
            entry.to_config()
        };
        let config = with("{ leads = { teams = [\"night\", \"evening\"] } }").expect("good");
        let teams = |at: usize| config.roles[at].scope.as_ref().map(|scope| scope.teams.len());
        assert_eq!((teams(0), teams(1)), (Some(2), None));
        assert_eq!(SignInEntry::from_config(&config).to_config().as_ref(), Ok(&config));
        for (only, why) in [
            ("{ leads = {} }", "the limit is empty"),
            ("{ staff = { teams = [\"night\"] } }", "a group without roles cannot have a limit"),
        ] {
            let refused = with(only).expect_err("refused").to_string();
            assert!(refused.ends_with(why), "{refused}");
        }
    }
}
