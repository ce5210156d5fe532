//! Configuration of the OpenID provider for single sign-on.

use alloc::vec::Vec;

use super::agent::{check_unique, limit};
use crate::collections::digest::Digest;
use crate::limits;
use crate::rejection::Rejection;
use crate::roles::{Role, Roles, UNSCOPED_ROLES};
use crate::scope::{RoleLimit, Scope};
use crate::text::Label;

/// An OpenID provider and the mapping of its claims to users and roles.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Provider {
    /// The OpenID provider's display name.
    pub name: Label,
    /// The issuer URL, exactly as the provider writes it (`https://…`).
    pub issuer: Label,
    /// The OAuth client id under which the contact centre is registered at the OpenID provider.
    pub client: Label,
    /// The OAuth scopes to request in addition to `openid`.
    pub scopes: Vec<Label>,
    /// The name of the OpenID claim that contains the user name.
    pub person: Label,
    /// The domain to strip from the OpenID provider's user names, if any. The `@` before it is
    /// stripped too.
    pub domain: Option<Label>,
    /// The name of the OpenID claim that contains the user's groups.
    pub groups: Label,
    /// The roles granted to the members of each group at the OpenID provider, sorted by group.
    pub roles: Vec<GroupRoles>,
}

/// The roles granted to the members of a group at the OpenID provider.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupRoles {
    /// The group's name at the OpenID provider.
    pub group: Label,
    /// The roles granted to the group's members.
    pub roles: Roles,
    /// The teams, queues and sites to which the group's roles are restricted, or `None` if they are
    /// unrestricted.
    pub scope: Option<Scope>,
}

impl GroupRoles {
    /// Returns the roles that a group at the OpenID provider may grant: viewer, supervisor,
    /// operator, admin and listener. The agent role comes only from the roster.
    pub fn grantable() -> Roles {
        Roles::of(&[Role::Viewer, Role::Supervisor, Role::Operator, Role::Admin, Role::Listener])
    }
}

impl Provider {
    /// Validates the OpenID provider's configuration and sorts its groups.
    pub fn normalise(mut self) -> Result<Self, Rejection> {
        if !self.issuer.as_str().starts_with("https://") {
            return Err(Rejection::InvalidConfig { what: "a provider is asked over HTTPS only" });
        }
        limit("scopes of a provider", self.scopes.len(), limits::SCOPES_MAX)?;
        limit("groups of a provider", self.roles.len(), limits::GROUPS_MAX)?;
        let grantable = GroupRoles::grantable();
        let is_granted = |of: &GroupRoles| {
            !of.roles.is_empty() && of.roles.iter().all(|role| grantable.contains(role))
        };
        if !self.roles.iter().all(is_granted) {
            return Err(Rejection::InvalidConfig {
                what: "a group has some of the roles viewer, supervisor, operator, admin and listener",
            });
        }
        self.roles.sort_by(|a, b| a.group.cmp(&b.group));
        check_unique("group", self.roles.iter().map(|of| of.group.as_str()))?;
        let mut names = 0;
        for of in &mut self.roles {
            let Some(scope) = of.scope.take() else { continue };
            let scope = scope.normalise()?;
            if scope.is_everything() {
                continue;
            }
            if of.roles.any_of(UNSCOPED_ROLES) {
                return Err(Rejection::InvalidConfig {
                    what: "admins and gateways have no limits",
                });
            }
            names += scope.entry_count();
            of.scope = Some(scope);
        }
        limit("names in the limits of groups", names, limits::GROUP_NAMES_MAX)?;
        Ok(self)
    }

    /// Returns all roles granted to a user who belongs to `groups` at the OpenID provider.
    pub fn roles_of<'a>(&self, groups: impl IntoIterator<Item = &'a str>) -> Roles {
        let mut held = Roles::NONE;
        for group in groups {
            for of in self.roles.iter().filter(|of| of.group.as_str() == group) {
                held = of.roles.iter().fold(held, Roles::with);
            }
        }
        held
    }

    /// Returns the access scopes that restrict the roles of a user who belongs to `groups`, at most
    /// one per group. A role that any of the groups grants without a scope is unrestricted.
    #[doc(alias = "scopes_of")]
    pub fn limits_of(&self, groups: &[&str]) -> Vec<RoleLimit> {
        let is_theirs = |of: &&GroupRoles| groups.contains(&of.group.as_str());
        let matching: Vec<_> = self.roles.iter().filter(is_theirs).collect();
        let free = matching.iter().filter(|of| of.scope.is_none()).flat_map(|of| of.roles.iter());
        let free = free.fold(Roles::NONE, Roles::with);
        let limit_of = |of: &GroupRoles| {
            let limited = of.roles.iter().filter(|role| !free.contains(*role));
            let roles = limited.fold(Roles::NONE, Roles::with);
            let scope = of.scope.clone().filter(|_| !roles.is_empty())?;
            Some(RoleLimit { roles, scope })
        };
        matching.into_iter().filter_map(limit_of).collect()
    }

    /// Returns the contribution of the OpenID provider's configuration to the state hash.
    pub(crate) fn hash(&self, out: &mut Digest) -> u128 {
        // No `..`, so that a new field cannot be omitted.
        let Self { name, issuer, client, scopes, person, domain, groups, roles } = self;
        out.start(25);
        for text in [name, issuer, client, person, groups] {
            out.str(text.as_str());
        }
        out.list(scopes.iter(), |out, scope| {
            out.str(scope.as_str());
        });
        out.option(domain.as_ref(), |out, domain| {
            out.str(domain.as_str());
        });
        out.list(roles.iter(), |out, GroupRoles { group, roles, scope }| {
            out.str(group.as_str()).u32(u32::from(roles.0));
            out.option(scope.as_ref(), |out, scope| scope.digest(out));
        });
        out.finish()
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::String;
    use alloc::{format, vec};

    use super::*;
    use crate::ids::SiteId;

    fn label(text: &str) -> Label {
        Label::new(text).unwrap()
    }

    fn provider(roles: &[(&str, &[Role])]) -> Provider {
        let of = |(group, roles): &(&str, &[Role])| GroupRoles {
            group: label(group),
            roles: Roles::of(roles),
            scope: None,
        };
        Provider {
            name: label("Example ID"),
            issuer: label("https://id.example"),
            client: label("quorumcall"),
            scopes: vec![label("profile")],
            person: label("preferred_username"),
            domain: None,
            groups: label("groups"),
            roles: roles.iter().map(of).collect(),
        }
    }

    #[test]
    fn user_has_roles_of_all_groups() {
        let configured = provider(&[("noc", &[Role::Operator]), ("leads", &[Role::Supervisor])]);
        let configured = configured.normalise().unwrap();
        assert_eq!(configured.roles[0].group, label("leads"), "roles are sorted by group");
        let both = Roles::of(&[Role::Supervisor, Role::Operator]);
        assert_eq!(configured.roles_of(["noc", "canteen", "leads"]), both);
        assert_eq!(configured.roles_of(["Leads"]), Roles::NONE);
    }

    fn sites(ids: &[&str]) -> Scope {
        let sites = ids.iter().map(|id| SiteId::new(id).unwrap()).collect();
        Scope { sites, ..Scope::default() }
    }

    /// Returns a test OpenID provider with the groups in `roles`, each restricted to the access
    /// scope at the same index in `limits`.
    fn scoped_provider(roles: &[(&str, &[Role])], limits: &[Option<Scope>]) -> Provider {
        let mut provider = provider(roles);
        for (of, scope) in provider.roles.iter_mut().zip(limits) {
            of.scope = scope.clone();
        }
        provider
    }

    #[test]
    fn role_combines_group_scopes_or_is_unrestricted() {
        let groups: [(&str, &[Role]); 3] = [
            ("kyiv", &[Role::Viewer, Role::Supervisor]),
            ("lviv", &[Role::Supervisor]),
            ("staff", &[Role::Viewer]),
        ];
        let limits = [Some(sites(&["kyiv"])), Some(sites(&["lviv"])), Some(Scope::default())];
        let configured = scoped_provider(&groups, &limits).normalise().unwrap();
        let of =
            |roles: &[Role], site| RoleLimit { roles: Roles::of(roles), scope: sites(&[site]) };
        assert_eq!(
            configured.limits_of(&["kyiv"]),
            [of(&[Role::Viewer, Role::Supervisor], "kyiv")]
        );
        let both = [of(&[Role::Viewer, Role::Supervisor], "kyiv"), of(&[Role::Supervisor], "lviv")];
        assert_eq!(configured.limits_of(&["lviv", "canteen", "kyiv"]), both);
        assert_eq!(configured.limits_of(&["kyiv", "staff"]), [of(&[Role::Supervisor], "kyiv")]);
        assert!(configured.limits_of(&["staff"]).is_empty());
    }

    #[test]
    fn group_scopes_are_validated_and_bounded() {
        const VIEWER: &[Role] = &[Role::Viewer];
        let admins = scoped_provider(&[("x", &[Role::Admin])], &[Some(sites(&["kyiv"]))]);
        assert_eq!(admins.normalise().unwrap_err().code(), "invalid-config");
        let twice = scoped_provider(&[("x", VIEWER)], &[Some(sites(&["kyiv", "kyiv"]))]);
        assert_eq!(twice.normalise().unwrap_err().code(), "named-twice");
        let ids: Vec<_> = (0..limits::SCOPE_NAMES_MAX).map(|n| format!("site-{n}")).collect();
        let all = sites(&ids.iter().map(String::as_str).collect::<Vec<_>>());
        let names: Vec<_> = (0..8).map(|n| format!("group-{n}")).collect();
        let groups: Vec<_> = names.iter().map(|name| (name.as_str(), VIEWER)).collect();
        let scopes = vec![Some(all); groups.len()];
        assert!(scoped_provider(&groups[1..], &scopes).normalise().is_ok());
        let refused = scoped_provider(&groups, &scopes).normalise().unwrap_err();
        assert_eq!(refused.code(), "limit-reached");
    }

    #[test]
    fn machine_roles_and_plain_http_issuers_are_rejected() {
        for roles in [&[Role::Gateway][..], &[Role::Viewer, Role::Node], &[Role::Agent], &[]] {
            let refused = provider(&[("x", roles)]).normalise().unwrap_err();
            assert_eq!(refused.code(), "invalid-config");
        }
        let twice = provider(&[("x", &[Role::Viewer]), ("x", &[Role::Admin])]);
        assert_eq!(twice.normalise().unwrap_err().code(), "named-twice");
        let issuer = label("http://id.example");
        let open = Provider { issuer, ..provider(&[]) };
        assert_eq!(open.normalise().unwrap_err().code(), "invalid-config");
    }
}
