//! Reports the rules whose routing the cluster rejects, and whose mail goes to the inbox's own queue.

use std::sync::{Mutex, MutexGuard, PoisonError};

use acd::features::channels::MailRouting;
use acd::ids::InboxId;
use upstream::service_health::{FailureKind, ServiceHandle, ServiceKind, ServiceRegistry};

/// An inbox's rejected routings. Each is a failing service until the cluster accepts it.
pub(crate) struct RejectedRoutings {
    registry: ServiceRegistry,
    inbox: InboxId,
    /// At most one entry per rule.
    failing: Mutex<Vec<(MailRouting, ServiceHandle)>>,
}

impl RejectedRoutings {
    pub fn new(registry: &ServiceRegistry, inbox: &InboxId) -> Self {
        Self { registry: registry.clone(), inbox: inbox.clone(), failing: Mutex::default() }
    }

    fn failing(&self) -> MutexGuard<'_, Vec<(MailRouting, ServiceHandle)>> {
        // No change is ever left partial.
        self.failing.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn on_rejected(&self, routing: MailRouting, reason: &str) {
        let name = format!("{}:{}", self.inbox, faulty_reference(&routing, reason));
        let service = self.registry.register(ServiceKind::InboxRouting, &name);
        service.report_failure(FailureKind::Rejected, reason);
        service.confirm_failure();
        self.on_accepted(&routing);
        self.failing().push((routing, service));
    }

    pub fn on_accepted(&self, routing: &MailRouting) {
        self.failing().retain(|(other, _)| other != routing);
    }

    /// Forgets all failures, because another gateway reads the inbox.
    pub fn clear(&self) {
        self.failing().clear();
    }
}

/// Returns the queue or skill of `routing` that the rejection's `reason` names, as `KIND:ID`.
fn faulty_reference(routing: &MailRouting, reason: &str) -> String {
    let queue = routing.queue.iter().map(|queue| ("queue", queue.as_str()));
    let skills = routing.requirements.iter().map(|it| ("skill", it.skill.as_str()));
    let references: Vec<_> = queue.chain(skills).collect();
    let named = references.iter().find(|(_, id)| reason.split(' ').any(|word| word == *id));
    // A limit on combinations of skills names none of them.
    let (kind, id) = named.or(references.last()).copied().unwrap_or_default();
    format!("{kind}:{id}")
}

#[cfg(test)]
mod tests {
    use acd::features::channels::{MailRule, validate_mail_rules};

    use super::*;

    #[test]
    fn failing_service_names_the_cause_until_the_routing_is_accepted() {
        let (queue, skills) = (Some("billing".to_owned()), [("de".to_owned(), 1)].into());
        let rule = MailRule { queue, skills, ..Default::default() };
        let routing = validate_mail_rules(&[rule]).unwrap().remove(0);
        let registry = ServiceRegistry::default();
        let rejected = RejectedRoutings::new(&registry, &InboxId::new("help").unwrap());
        let failing = || {
            let services = registry.snapshot().into_iter().filter(|it| it.state.is_failing());
            services.map(|it| it.name).collect::<Vec<_>>()
        };
        rejected.on_rejected(routing.clone(), "queue billing not found");
        assert_eq!(failing(), ["help:queue:billing"]);
        rejected.on_rejected(routing.clone(), "skill de not found");
        rejected.on_accepted(&MailRouting::default());
        assert_eq!(failing(), ["help:skill:de"]);
        rejected.on_accepted(&routing);
        assert!(failing().is_empty());
    }
}
