//! Keeps the certificate complete and current, and reports the state of each name.

use std::collections::{BTreeSet, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::{Duration, SystemTime};

use futures::future::join_all;
use tokio::net::lookup_host;
use tokio::time::timeout;
use upstream::service_health::{ServiceHandle, ServiceKind, ServiceRegistry};

use super::authority::Authority;
use super::backoff::Backoff;
use super::challenges::Challenges;
use super::failure::{Cause, NameFailures, OrderFailure};
use super::order::Attempt;
use super::renewal::Renewal;
use crate::AcmeConfig;
use crate::addresses::Announcer;
use crate::https_certificate::{HttpsCertificate, unix_seconds};

/// The interval at which the file and, after a failure, DNS are checked. Also bounds the effect of
/// a suspended machine or a changed clock.
const CHECK_INTERVAL_S: u64 = 60;
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(420);
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(3);
/// The number of changes that may expedite an order, since some DNS servers vary their responses.
const CIRCUMSTANCES_MAX: usize = 64;

pub(super) struct Upkeep<'a> {
    config: &'a AcmeConfig,
    challenges: &'a Challenges,
    announcer: &'a Announcer,
    services: &'a ServiceRegistry,
    /// Keeps the names listed as services.
    _health: Vec<ServiceHandle>,
    /// `None` while there is no certificate.
    renewal: Option<Renewal>,
    backoff: Backoff,
    /// Hashes of the DNS records and sites that this process has seen while orders failed.
    circumstances: HashSet<u64>,
    /// Whether the gateway has restarted, or the circumstances have changed, since the last attempt.
    is_expedited: bool,
}

impl<'a> Upkeep<'a> {
    pub fn new(
        config: &'a AcmeConfig,
        challenges: &'a Challenges,
        announcer: &'a Announcer,
        services: &'a ServiceRegistry,
    ) -> Self {
        Self {
            config,
            challenges,
            announcer,
            services,
            _health: Vec::new(),
            renewal: None,
            backoff: Backoff::load(&config.backoff_file()),
            circumstances: HashSet::new(),
            is_expedited: true,
        }
    }

    /// Never returns.
    pub async fn run(mut self) {
        let mut listings = self.announcer.directory.subscribe();
        let (mut was_due, mut has_reported_wait) = (true, false);
        loop {
            self.reload();
            let now_s = unix_seconds(SystemTime::now());
            self.backoff.clamp(now_s);
            if let Some(renewal) =
                self.renewal.as_mut().filter(|_| self.backoff.retry_after_s <= now_s)
            {
                renewal.refresh(self.config, now_s).await;
            }
            let due_s = self.renewal.as_ref().map_or(0, |renewal| renewal.due_s);
            let is_due = due_s <= now_s;
            if is_due && !was_due {
                // The failures of a missing name must not delay the renewal of the others.
                self.backoff.attempts = 0;
            }
            was_due = is_due;
            self.report_health(is_due);
            let mut wake_s = if is_due { u64::MAX } else { due_s };
            if is_due || !self.missing_names().is_empty() {
                self.watch_circumstances().await;
                let next_s = self.next_attempt_s();
                if next_s <= now_s {
                    self.attempt(is_due, now_s).await;
                    has_reported_wait = false;
                    continue;
                }
                if !std::mem::replace(&mut has_reported_wait, true) {
                    self.log_failures(is_due, next_s - now_s);
                }
                wake_s = wake_s.min(next_s);
            } else if self.backoff != Backoff::default() {
                (self.backoff, self.circumstances) = Default::default();
                self.backoff.save(&self.config.backoff_file());
            }
            let wait = Duration::from_secs((wake_s - now_s).min(CHECK_INTERVAL_S));
            // The directory outlives this task, so the wait never fails.
            _ = timeout(wait, listings.changed()).await;
        }
    }

    /// Reads the certificate's file, and announces the names that it covers.
    fn reload(&mut self) {
        let certificate = HttpsCertificate::read(&self.config.certificate_file);
        if certificate.as_ref() != self.certificate() {
            self.renewal = certificate.map(Renewal::new);
        }
        self.announcer.announce();
    }

    fn certificate(&self) -> Option<&HttpsCertificate> {
        self.renewal.as_ref().map(|renewal| &renewal.certificate)
    }

    fn is_covered(&self, name: &str) -> bool {
        self.certificate().is_some_and(|certificate| certificate.covers(name))
    }

    fn missing_names(&self) -> Vec<&'a String> {
        let config = self.config;
        config.domains.iter().filter(|name| !self.is_covered(name)).collect()
    }

    fn next_attempt_s(&self) -> u64 {
        self.backoff.next_attempt_s(self.certificate().map(|it| it.lifetime_s), self.is_expedited)
    }

    /// Returns whether `name` is a missing name of the only site, which the centre's name serves as
    /// well.
    fn is_dispensable(&self, name: &str) -> bool {
        self.config.site_name.as_deref() == Some(name)
            && !self.is_covered(name)
            && self.config.centre_name.as_ref().is_some_and(|centre| self.is_covered(centre))
            && !self.announcer.has_peers()
    }

    /// Returns why `name` is missing or overdue, if it is and the reason is known.
    fn failure_of(&self, name: &str, is_due: bool) -> Option<&OrderFailure> {
        self.backoff.failures.get(name).filter(|_| is_due || !self.is_covered(name))
    }

    fn report_health(&mut self, is_due: bool) {
        let (config, mut health) = (self.config, Vec::new());
        for name in config.domains.iter().filter(|name| !self.is_dispensable(name)) {
            let service = self.services.register(ServiceKind::HttpsName, name);
            match self.failure_of(name, is_due) {
                // Repeated reports would look like an intermittent failure.
                Some(failure) if service.last_outcome() != Some(Err(failure.cause.kind())) => {
                    let error = format!("{}: {}", failure.cause.advice(), failure.detail);
                    service.report_failure(failure.cause.kind(), error);
                }
                None if self.is_covered(name) => service.report_success(),
                _ => {}
            }
            health.push(service);
        }
        self._health = health;
    }

    fn log_failures(&self, is_due: bool, retry_in_s: u64) {
        let retry_in = Duration::from_secs(retry_in_s);
        if is_due && self.backoff.failures.is_empty() {
            tracing::warn!(?retry_in, "the next ACME order waits for the backoff of the last one");
        }
        for name in &self.config.domains {
            let Some(OrderFailure { cause, detail: error }) = self.failure_of(name, is_due) else {
                continue;
            };
            let advice = cause.advice();
            if self.is_dispensable(name) {
                tracing::info!(
                    name,
                    error,
                    ?retry_in,
                    "the site's own name is unavailable; {advice}"
                );
            } else {
                tracing::error!(
                    name,
                    error,
                    ?retry_in,
                    "failed to obtain an HTTPS certificate; {advice}"
                );
            }
        }
    }

    /// Expedites the next attempt if the failing names' addresses or the cluster's gateways are
    /// new.
    async fn watch_circumstances(&mut self) {
        if self.backoff.failures.is_empty() || self.circumstances.len() >= CIRCUMSTANCES_MAX {
            return;
        }
        let lookups = self.backoff.failures.keys().map(|name| async move {
            let found = timeout(LOOKUP_TIMEOUT, lookup_host((name.as_str(), 0))).await;
            found.into_iter().flatten().flatten().collect::<BTreeSet<_>>()
        });
        let addresses = join_all(lookups).await;
        let listing = self.announcer.directory.current().unwrap_or_default();
        let mut hasher = DefaultHasher::new();
        addresses.hash(&mut hasher);
        for gateway in &listing.gateways {
            (&gateway.web_app, &gateway.centre_web_app).hash(&mut hasher);
        }
        self.is_expedited |= self.circumstances.insert(hasher.finish());
    }

    async fn attempt(&mut self, is_due: bool, now_s: u64) {
        let (config, missing) = (self.config, self.missing_names());
        // Stored first, in case the process ends during the attempt.
        self.backoff.attempts = self.backoff.attempts.saturating_add(1);
        (self.backoff.last_attempt_s, self.is_expedited) = (now_s, false);
        self.backoff.save(&config.backoff_file());
        let (previous, mut failures) = (self.certificate().cloned(), NameFailures::new());
        let result = match Authority::new() {
            Ok(authority) => {
                let (challenges, current) = (self.challenges, previous.as_ref());
                let attempt =
                    Attempt { config, authority: &authority, challenges, current, is_due };
                let result = timeout(ATTEMPT_TIMEOUT, attempt.run(&mut failures)).await;
                self.backoff.retry_after_s = authority.retry_after_s();
                let late = || OrderFailure::new(Cause::CaError, "the CA did not respond in time");
                result.unwrap_or_else(|_| Err(late()))
            }
            Err(failure) => Err(failure),
        };
        self.challenges.clear();
        if let Err(failure) = result {
            for name in &config.domains {
                failures.entry(name.clone()).or_insert_with(|| failure.clone());
            }
        }
        self.backoff.failures = failures;
        self.reload();
        if self.certificate() != previous.as_ref() {
            let names: Vec<_> =
                config.domains.iter().filter(|name| self.is_covered(name)).collect();
            tracing::info!(?names, "HTTPS certificate obtained");
        }
        if missing.iter().any(|name| self.is_covered(name)) {
            self.backoff.attempts = 1;
        }
        self.backoff.clamp(unix_seconds(SystemTime::now()));
        self.backoff.save(&config.backoff_file());
    }
}
