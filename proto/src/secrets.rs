//! `Debug` implementations that redact the secrets in messages.

use std::fmt;

use crate::api::v1::{BackupSecret, ChannelSecret};
use crate::stored::v1::config_command::PutWebhook;
use crate::stored::v1::credential_command::ChangePassword;
use crate::stored::v1::duty_command::SetPassword;
use crate::stored::v1::{Password, Webhook, WebhookConfig};

/// Returns a webhook's id for `Debug` output, which omits the URL because it may contain a secret.
fn webhook_id(config: Option<&WebhookConfig>) -> &str {
    config.map_or("", |config| config.id.as_str())
}

impl fmt::Debug for Webhook {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Webhook")
            .field("id", &webhook_id(self.config.as_ref()))
            .field("revision", &self.revision)
            .field("progress", &self.progress)
            .finish_non_exhaustive()
    }
}

impl fmt::Debug for PutWebhook {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PutWebhook")
            .field("id", &webhook_id(self.config.as_ref()))
            .finish_non_exhaustive()
    }
}

impl fmt::Debug for Password {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Password").field("principal", &self.principal).finish_non_exhaustive()
    }
}

impl fmt::Debug for SetPassword {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SetPassword").field("invitation", &self.invitation).finish_non_exhaustive()
    }
}

impl fmt::Debug for ChangePassword {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ChangePassword").finish_non_exhaustive()
    }
}

impl fmt::Debug for crate::api::v1::FileKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("FileKey").finish_non_exhaustive()
    }
}

impl fmt::Debug for BackupSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("BackupSecret").finish_non_exhaustive()
    }
}

impl fmt::Debug for ChannelSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ChannelSecret").finish_non_exhaustive()
    }
}
