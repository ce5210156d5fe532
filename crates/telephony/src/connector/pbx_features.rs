//! Reports the optional parts of Asterisk that the configuration needs: `AMD()`, and the sounds with
//! which flows read numbers.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use acd::features::service_health::ServiceKind;
use tokio::time::Instant;
use upstream::service_health::{FailureKind, ServiceHandle};

use super::Connector;
use crate::ari::ari_get;

const RECHECK_INTERVAL: Duration = Duration::from_secs(60);

#[derive(Default)]
pub(super) struct PbxFeatures {
    detection: Option<ServiceHandle>,
    /// By language, with the time of the next check.
    sounds: BTreeMap<String, (ServiceHandle, Instant)>,
}

impl Connector {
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
