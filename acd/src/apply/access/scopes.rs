//! Scope checks, which restrict what users and integrations may manage. See [`Scope`].

use alloc::borrow::Cow;

use crate::agent::Agent;
use crate::command::permissions::roles_at;
use crate::command::{Command, ConfigCommand, ContactCommand, ScopeHandling, Subject};
use crate::config::Assignment;
use crate::contact::Contact;
use crate::features::dispatch;
use crate::ids::{PrincipalId, QueueId, SiteId};
use crate::rejection::Rejection;
use crate::roles::{CUSTOMER_ACTION_ROLES, Roles, UNSCOPED_ROLES};
use crate::scope::Scope;
use crate::state::centre::Centre;

impl Centre {
    /// Returns the scope (queues, sites and teams) that restricts a principal and its API keys in
    /// operations that need one of the `needed` roles.
    ///
    /// Returns `None` if the principal is unrestricted or has none of these roles. A scope
    /// configured on the principal itself applies to all its roles and overrides the scopes of its
    /// identity provider groups.
    #[doc(alias = "scope_of")]
    pub fn limit_of(&self, principal: &PrincipalId, needed: Roles) -> Option<Cow<'_, Scope>> {
        let manual = self.manual_principal(principal);
        let scope = match manual.and_then(|manual| manual.scope.as_deref()) {
            Some(own) => Cow::Borrowed(own),
            None if manual.is_some_and(|manual| manual.roles.any_of(needed)) => return None,
            None => {
                let assertion = self.assertion(principal, self.certificate_time())?;
                Cow::Owned(assertion.scope_for(needed)?)
            }
        };
        (!self.has_any_role(principal, UNSCOPED_ROLES)).then_some(scope)
    }

    /// Returns whether an open contact is within a principal's access `scope`, judged by the
    /// contact's queue and current agent.
    pub fn covers(&self, scope: &Scope, contact: &Contact) -> bool {
        let with = contact.stage.engagement().map(|with| self.agents.get(with.agent));
        scope.has_contact(self.queues.get(contact.queue).id(), with)
    }

    /// Rejects a command whose target is outside the principal's access scope. The principal's role
    /// must already have been checked.
    ///
    /// Scopes never restrict what principals do as an agent, as an ingress for their own contacts,
    /// or for themselves.
    pub(crate) fn check_command_scope(
        &self,
        principal: &PrincipalId,
        command: &Command,
    ) -> Result<(), Rejection> {
        let terms = command.metadata();
        let needed = roles_at(command, terms.roles, self.feature_level);
        let Some(scope) = self.limit_of(principal, needed) else { return Ok(()) };
        let is_within = match terms.limit {
            ScopeHandling::Own => true,
            ScopeHandling::Whole => false,
            ScopeHandling::Within if dispatch::is_feature_command(command) => {
                dispatch::is_in_scope(self, &scope, command)
            }
            ScopeHandling::Within => {
                self.covers_subject(&scope, terms.subject)
                    && self.covers_destination(&scope, command)
            }
        };
        match is_within {
            true => Ok(()),
            false => Err(Rejection::OutOfScope { principal: principal.as_str().into() }),
        }
    }

    /// Rejects an enqueue into a queue outside the ingress's scope. Fast path of
    /// `check_command_scope`.
    pub(crate) fn check_ingress_scope(
        &self,
        principal: &PrincipalId,
        queue: &QueueId,
    ) -> Result<(), Rejection> {
        match self.limit_of(principal, CUSTOMER_ACTION_ROLES) {
            Some(scope) if !scope.has_queue(queue) => {
                Err(Rejection::OutOfScope { principal: principal.as_str().into() })
            }
            _ => Ok(()),
        }
    }

    /// Returns whether the contact, agent or queue that a command targets is within `scope`.
    ///
    /// An unknown contact or agent passes, so that the command's handler can report it. Closed
    /// contacts pass too: the node that received the command has checked the scope against their
    /// stored records.
    pub(crate) fn covers_subject(&self, scope: &Scope, subject: Subject<'_>) -> bool {
        match subject {
            Subject::Contact(id) => {
                let contact = self.contacts.by_key(id.as_str());
                contact.is_none_or(|contact| self.covers(scope, contact))
            }
            Subject::Agent(id) => {
                self.agents.by_key(id.as_str()).is_none_or(|agent| scope.has_agent(agent))
            }
            Subject::Queue(id) => scope.has_queue(id),
            Subject::Site(_) | Subject::Other(_) | Subject::Centre => false,
        }
    }

    /// Returns whether `scope` allows the destination of a command that moves a contact or an
    /// agent.
    fn covers_destination(&self, scope: &Scope, command: &Command) -> bool {
        match command {
            Command::Contact(
                ContactCommand::Move { to: queue, .. } | ContactCommand::Dismiss { queue, .. },
            ) => scope.has_queue(queue),
            Command::Config(ConfigCommand::MoveAgent {
                agent,
                queues,
                home_site,
                duration,
                ..
            }) => {
                let moved = self.agents.by_key(agent.as_str());
                moved.is_none_or(|agent| {
                    // A supervisor cannot make a borrowed agent's move permanent.
                    let (leads, from) = match duration {
                        Some(_) => (scope.manages(agent), (agent.queues(), agent.home_site())),
                        None => (
                            scope.leads_for_good(agent),
                            (&*agent.config.profile.queues, &agent.config.home_site),
                        ),
                    };
                    may_move(scope, agent, leads, from, (queues, home_site.as_ref()))
                })
            }
            _ => true,
        }
    }
}

/// Returns whether a supervisor with `scope` may change an agent's queues from `from` to `to`, and
/// their home site from `home` to `new_home`.
///
/// A supervisor who manages the agent (`leads_agent`) may remove the agent from any queue. Other
/// supervisors may change only the queues in their scope, and not the home site.
fn may_move(
    scope: &Scope,
    agent: &Agent,
    leads_agent: bool,
    (from, home): (&[Assignment], &SiteId),
    (to, new_home): (&[Assignment], Option<&SiteId>),
) -> bool {
    let is_own = |it: &Assignment| scope.has_queue(&it.queue);
    if leads_agent {
        let serves = |queue: &QueueId| agent.all_queues().any(|served| served.queue == *queue);
        let is_home = |site: &SiteId| agent.home_sites().any(|home| home == site);
        return to.iter().all(|it| is_own(it) || serves(&it.queue))
            && new_home.is_none_or(|site| is_home(site) || scope.sites.contains(site));
    }
    from.iter().all(|it| is_own(it) || to.contains(it))
        && to.iter().all(|it| is_own(it) || from.contains(it))
        && new_home.is_none_or(|site| site == home)
}
