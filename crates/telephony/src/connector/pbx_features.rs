//! Reports the parts of Asterisk that the connector needs: the current dial plan, `AMD()`, and the
//! sounds with which flows read numbers.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use acd::features::service_health::ServiceKind;
use tokio::time::Instant;
use upstream::service_health::{FailureKind, ServiceHandle};

use super::Connector;
use super::background_requests::BackgroundResult;
use crate::ari::ari_get;

const RECHECK_INTERVAL: Duration = Duration::from_secs(60);
/// The extension of `[quorumcall-revision]` that marks the dial plan which this release needs.
/// Increment it, and add it to the sample, whenever the connector relies on a change in the sample.
const DIAL_PLAN_REVISION: u32 = 1;

#[derive(Default)]
pub(super) struct PbxFeatures {
    /// Present while the dial plan is outdated.
    dial_plan_alarm: Option<ServiceHandle>,
    detection: Option<ServiceHandle>,
    /// By language, with the time of the next check.
    sounds: BTreeMap<String, (ServiceHandle, Instant)>,
}

impl Connector {
    /// Checks the revision of the dial plan. Without a channel, ARI evaluates no dial plan function,
    /// but it reports a `Local` device as invalid if its extension does not exist.
    pub(super) fn check_dial_plan(&self) {
        let login = self.context.config.asterisk.clone();
        self.spawn_request(async move {
            let path = format!("/deviceStates/Local%2F{DIAL_PLAN_REVISION}%40quorumcall-revision");
            // An unreachable PBX has its own alarm.
            let device = ari_get(&login, &path).await.ok()??;
            Some(BackgroundResult::DialPlanChecked { is_current: device["state"] != "INVALID" })
        });
    }

    pub(super) fn on_dial_plan_checked(&mut self, is_current: bool) {
        if is_current {
            self.pbx_features.dial_plan_alarm = None;
        } else if self.pbx_features.dial_plan_alarm.is_none() {
            let why =
                "the dial plan is outdated; run `gateway setup`, or copy the sample's changes";
            tracing::warn!("{why}");
            let services = &self.context.config.services;
            let alarm = services.register(ServiceKind::PbxFeature, "current-dial-plan");
            alarm.report_failure(FailureKind::Rejected, why);
            alarm.confirm_failure();
            self.pbx_features.dial_plan_alarm = Some(alarm);
        }
    }

    pub(super) fn note_detection(&mut self, has_result: bool) {
        let register = || self.context.config.services.register(ServiceKind::PbxFeature, "amd");
        let health = self.pbx_features.detection.get_or_insert_with(register);
        match has_result {
            true => health.report_success(),
            false => health.report_failure(
                FailureKind::Timeout,
                "AMD() gave no result; load app_amd and run `gateway setup`",
            ),
        }
    }

    /// Checks that Asterisk has sounds in `languages`. It would otherwise speak English.
    pub(super) fn check_sounds(&mut self, languages: BTreeSet<String>) {
        let (sounds, config, now) =
            (&mut self.pbx_features.sounds, &self.context.config, Instant::now());
        sounds.retain(|language, _| languages.contains(language));
        for language in languages {
            let register = || {
                (
                    config
                        .services
                        .register(ServiceKind::PbxFeature, &format!("sounds-{language}")),
                    now,
                )
            };
            let (health, due) = sounds.entry(language.clone()).or_insert_with(register);
            if now < *due || health.last_outcome() == Some(Ok(())) {
                continue;
            }
            *due = now + RECHECK_INTERVAL;
            let (health, login) = (health.clone(), config.asterisk.clone());
            tokio::spawn(async move {
                // Asterisk falls back from `pt_br` to `pt`.
                for name in [&language, language.split('_').next().unwrap_or_default()] {
                    match ari_get(&login, &format!("/sounds?lang={name}")).await {
                        Ok(Some(_)) => return health.report_success(),
                        Ok(None) => {}
                        // The PBX has its own alarm.
                        Err(_) => return,
                    }
                }
                health.report_failure(
                    FailureKind::Rejected,
                    "Asterisk has no sounds in this language",
                );
            });
        }
    }
}
