//! Generates commands for webhooks and the gateways that deliver them.

use acd::command::{ConfigCommand, Submission};
use acd::config::WebUrl;
use acd::ids::{Revision, WebhookId};
use acd::webhook::{WebhookConfig, WebhookProgress, WebhookSecret};

use super::configs::{self, QUEUES, label};
use super::driver::Driver;
use super::initial_state::{GATEWAY, OPERATOR, by};

/// Generates a random webhook command from `seed` alone, so that it does not disturb the random
/// number generator used for the test's other commands.
pub fn webhook_command(world: &Driver, mut seed: u64) -> Submission {
    let mut below = |limit| {
        let drawn = seed % limit;
        seed /= limit;
        drawn
    };
    let webhook = WebhookId::new(if below(3) == 0 { "crm" } else { "desk" }).expect("a slug");
    let expected = (below(6) == 0).then_some(Revision(1));
    let command = match below(8) {
        0 | 1 => {
            let secret = WebhookSecret::new("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw");
            let queues = if below(2) == 0 { vec![configs::queue(QUEUES[0])] } else { Vec::new() };
            let config = WebhookConfig {
                id: webhook,
                url: WebUrl::new("https://crm.example").expect("a URL"),
                events: Vec::new(),
                queues,
                addresses: Vec::new(),
            };
            let secret = (below(4) > 0).then(|| secret.expect("a secret"));
            ConfigCommand::PutWebhook { config, secret, expected }
        }
        2 => ConfigCommand::DeleteWebhook { webhook, expected },
        _ => {
            let sender = label(if below(4) == 0 { "web-lviv 2" } else { "web-kyiv 1" });
            let now = world.model.now;
            let progress = WebhookProgress {
                epoch: 1,
                index: world.index,
                upto: now,
                gone: below(5) == 0,
                ..WebhookProgress::default()
            };
            let progress = (below(2) == 0).then_some(progress);
            return by(GATEWAY, ConfigCommand::ReportWebhook { webhook, sender, progress });
        }
    };
    by(OPERATOR, command)
}
