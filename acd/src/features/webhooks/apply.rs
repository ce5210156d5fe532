//! Webhook configuration and delivery leases.

use crate::apply::configuration::objects::check_revision;
use crate::apply::{Outcome, unknown_object};
use crate::config::limit;
use crate::event::ObjectKind;
use crate::ids::{Revision, WebhookId};
use crate::level;
use crate::limits;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::Label;
use crate::webhook::{Webhook, WebhookConfig, WebhookProgress, WebhookSecret};

impl Centre {
    pub(super) fn put_webhook(
        &mut self,
        config: WebhookConfig,
        secret: Option<WebhookSecret>,
        expected: Option<Revision>,
    ) -> Outcome {
        let config = config.normalise()?;
        let id = config.id.clone();
        let old = self.features.webhooks.by_id.get(&id);
        check_revision(id.as_str(), expected, old.map(|existing| existing.revision))?;
        for queue in &config.queues {
            self.find_queue(queue)?;
        }
        let secret = secret.or_else(|| old.map(|existing| existing.secret.clone()));
        let what = "a new webhook needs a secret";
        let secret = secret.ok_or(Rejection::InvalidConfig { what })?;
        let webhook = match old.cloned() {
            Some(old) => Webhook {
                config,
                secret,
                revision: Revision(old.revision.0 + 1),
                progress: WebhookProgress { gone: false, ..old.progress },
                ..old
            },
            None => {
                limit("webhooks", self.features.webhooks.by_id.len() + 1, limits::WEBHOOKS_MAX)?;
                let (epoch, index, upto) = (self.epoch(), self.entry.index, self.clocks.now);
                let progress = WebhookProgress { epoch, index, upto, ..WebhookProgress::default() };
                let (sender, reserved) = (None, upto);
                Webhook { config, secret, revision: Revision(1), progress, sender, reserved }
            }
        };
        let revision = webhook.revision;
        self.features.webhooks.by_id.insert(id.clone(), webhook);
        self.emit_revised(ObjectKind::Webhook, id.as_str(), revision)
    }

    pub(super) fn delete_webhook(&mut self, id: &WebhookId, expected: Option<Revision>) -> Outcome {
        let existing = self
            .features
            .webhooks
            .by_id
            .get(id)
            .ok_or_else(|| unknown_object("webhook", id.as_str()))?;
        check_revision(id.as_str(), expected, Some(existing.revision))?;
        self.features.webhooks.by_id.remove(id);
        self.emit_deleted(ObjectKind::Webhook, id.as_str())
    }

    /// Marks a webhook's rejected events for a replay. Ends the lease, so that its holder cannot
    /// overwrite the marks.
    pub(super) fn replay_webhook(&mut self, id: &WebhookId) -> Outcome {
        let existing = self.features.webhooks.by_id.get_mut(id);
        let existing = existing.ok_or_else(|| unknown_object("webhook", id.as_str()))?;
        let progress = &mut existing.progress;
        if progress.rejected.is_empty() {
            return Err(unknown_object("rejected events of webhook", id.as_str()));
        }
        progress.rejected.iter_mut().for_each(|events| events.is_replaying = true);
        progress.missed = progress.lost();
        (progress.gone, existing.sender) = (false, None);
        Ok(Reply::Done)
    }

    /// Takes or renews the lease that makes gateway `sender` the only one to deliver a webhook's
    /// events, and records its delivery `progress`. Only the current leaseholder may report
    /// progress, since any other gateway's progress is out of date.
    pub(super) fn report_webhook(
        &mut self,
        id: &WebhookId,
        sender: Label,
        progress: Option<WebhookProgress>,
    ) -> Outcome {
        let (now, can_replay) = (self.clocks.now, self.supports_level(level::RELIABLE_INTAKE));
        let existing = self
            .features
            .webhooks
            .by_id
            .get_mut(id)
            .ok_or_else(|| unknown_object("webhook", id.as_str()))?;
        if existing.sender.as_ref() != Some(&sender) {
            let by = existing.sender.as_ref().filter(|_| now < existing.reserved);
            if let Some(by) = by {
                return Err(Rejection::InUse { id: id.as_str().into(), by: by.as_str().into() });
            }
            if progress.is_some() {
                return Err(unknown_object("sender", sender.as_str()));
            }
        }
        if let Some(mut progress) = progress {
            progress.rejected.truncate(if can_replay { limits::WEBHOOK_REJECTIONS_MAX } else { 0 });
            existing.progress = progress;
        }
        existing.sender = Some(sender);
        existing.reserved = now.plus(limits::WEBHOOK_RESERVED_FOR);
        Ok(Reply::Done)
    }
}
