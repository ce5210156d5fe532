//! Sample commands for webhooks.

use alloc::vec;
use alloc::vec::Vec;
use core::net::IpAddr;

use crate::codec::samples::values::{TIMESTAMP, label, queue};
use crate::command::ConfigCommand;
use crate::config::WebUrl;
use crate::ids::{EventName, Revision, WebhookId};
use crate::webhook::{MissedEvents, RejectedEvents, WebhookConfig, WebhookProgress, WebhookSecret};

pub(super) fn commands() -> Vec<ConfigCommand> {
    use ConfigCommand as C;

    let (from, to, id) = (TIMESTAMP, TIMESTAMP, Some(label()));
    let rejected =
        vec![RejectedEvents { epoch: 1, index: 4_200, from, to, id, is_replaying: true }];
    let mut samples = vec![
        C::ReplayWebhook { webhook: webhook(false).id },
        C::ReportWebhook {
            webhook: webhook(false).id,
            sender: label(),
            progress: Some(WebhookProgress { rejected, ..webhook_progress() }),
        },
    ];
    for set in [true, false] {
        let expected = set.then_some(Revision(3));
        samples.extend([
            C::PutWebhook {
                config: webhook(set),
                secret: set
                    .then(|| WebhookSecret::new("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw").unwrap()),
                expected,
            },
            C::DeleteWebhook { webhook: webhook(set).id, expected },
            C::ReportWebhook {
                webhook: webhook(set).id,
                sender: label(),
                progress: set.then(webhook_progress),
            },
        ]);
    }
    samples
}

/// Returns a sample webhook that is fully populated if `populated`, and minimal otherwise.
fn webhook(populated: bool) -> WebhookConfig {
    let addresses = ["10.1.2.3", "fd00::1"].map(|address| address.parse::<IpAddr>().unwrap());
    WebhookConfig {
        id: WebhookId::new("crm").unwrap(),
        url: WebUrl::new("https://crm.example/hook?from=qc").unwrap(),
        events: if populated { vec![EventName::new("contact.closed").unwrap()] } else { vec![] },
        queues: if populated { vec![queue()] } else { vec![] },
        addresses: if populated { addresses.into() } else { vec![] },
    }
}

fn webhook_progress() -> WebhookProgress {
    WebhookProgress {
        epoch: 1,
        index: 4_242,
        upto: TIMESTAMP,
        waiting: 7,
        failure: Some(label()),
        gone: true,
        tested: Revision(2),
        test_failure: Some(label()),
        missed: Some(MissedEvents { from: TIMESTAMP, to: TIMESTAMP, told: Some(TIMESTAMP) }),
        rejected: Vec::new(),
    }
}
