//! Webhooks.

use acd::FIRST_EPOCH;
use acd::event::ObjectKind;
use acd::ids::{Revision, WebhookId};
use acd::limits;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::text::Label;
use acd::webhook::{Webhook, WebhookConfig, WebhookProgress, WebhookSecret};

use super::config::check_revision;
use super::{Model, Outcome, unknown_object};

impl Model {
    pub fn put_webhook(
        &mut self,
        config: WebhookConfig,
        secret: Option<WebhookSecret>,
        expected: Option<Revision>,
    ) -> Outcome {
        let config = config.normalise()?;
        let id = config.id.clone();
        let old = self.webhooks.get(&id).cloned();
        check_revision(id.as_str(), expected, old.as_ref().map(|old| old.revision.0))?;
        for queue in &config.queues {
            self.find_queue(queue)?;
        }
        let what = "a secret is missing";
        let mut webhook = match (old, secret) {
            (Some(old), None) => old,
            (Some(old), Some(secret)) => Webhook { secret, ..old },
            (None, None) => return Err(Rejection::InvalidConfig { what }),
            (None, Some(secret)) => Webhook {
                config: config.clone(),
                secret,
                revision: Revision(0),
                progress: WebhookProgress {
                    epoch: self.recovery.map_or(FIRST_EPOCH, |(epoch, _)| epoch),
                    index: self.index,
                    upto: self.now,
                    ..WebhookProgress::default()
                },
                sender: None,
                reserved: self.now,
            },
        };
        webhook.config = config;
        webhook.progress.gone = false;
        webhook.revision.0 += 1;
        let revision = webhook.revision.0;
        self.webhooks.insert(id.clone(), webhook);
        self.emit_revised(ObjectKind::Webhook, id.as_str(), revision)
    }

    pub fn delete_webhook(&mut self, id: &WebhookId, expected: Option<Revision>) -> Outcome {
        let Some(webhook) = self.webhooks.get(id) else {
            return Err(unknown_object("webhook", id.as_str()));
        };
        check_revision(id.as_str(), expected, Some(webhook.revision.0))?;
        self.webhooks.remove(id);
        self.emit_deleted(ObjectKind::Webhook, id.as_str())
    }

    pub fn report_webhook(
        &mut self,
        id: &WebhookId,
        sender: Label,
        progress: Option<WebhookProgress>,
    ) -> Outcome {
        let now = self.now;
        let Some(webhook) = self.webhooks.get_mut(id) else {
            return Err(unknown_object("webhook", id.as_str()));
        };
        let is_theirs = webhook.sender == Some(sender.clone());
        match &webhook.sender {
            Some(other) if !is_theirs && now < webhook.reserved => {
                return Err(Rejection::InUse { id: id.to_string(), by: other.to_string() });
            }
            _ if !is_theirs && progress.is_some() => {
                return Err(unknown_object("sender", sender.as_str()));
            }
            _ => {}
        }
        webhook.progress = progress.unwrap_or(webhook.progress.clone());
        webhook.sender = Some(sender);
        webhook.reserved = now.plus(limits::WEBHOOK_RESERVED_FOR);
        Ok(Reply::Done)
    }
}
