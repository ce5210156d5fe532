//! Orders a certificate for all configured names, or else for those that the CA accepts.

use std::time::{Duration, SystemTime};

use instant_acme::{
    Account, AuthorizationStatus, CertificateIdentifier, ChallengeType, Identifier, NewOrder,
    Order, OrderStatus, RetryPolicy,
};
use proto::files::Output;
use tokio::time::{Instant, sleep};

use super::authority::Authority;
use super::challenges::Challenges;
use super::failure::{Cause, NameFailures, OrderFailure};
use crate::AcmeConfig;
use crate::https_certificate::{HttpsCertificate, unix_seconds};

const POLLING: RetryPolicy = RetryPolicy::new().timeout(Duration::from_secs(120));
const VALIDATION_TIMEOUT: Duration = Duration::from_secs(90);
const VALIDATION_POLL_MIN: Duration = Duration::from_millis(250);
const VALIDATION_POLL_MAX: Duration = Duration::from_secs(8);
/// In the last twentieth of its lifetime, a certificate is replaced even by one with fewer names.
pub(super) const LAST_RESORT_DIVISOR: u64 = 20;

/// One attempt to obtain a certificate.
pub(super) struct Attempt<'a> {
    pub config: &'a AcmeConfig,
    pub authority: &'a Authority,
    pub challenges: &'a Challenges,
    pub current: Option<&'a HttpsCertificate>,
    /// Whether the current certificate is due for renewal, and not merely incomplete.
    pub is_due: bool,
}

impl Attempt<'_> {
    /// Stores a certificate, unless the names that the CA accepts make none worth having. Adds the
    /// other names to `failures`.
    ///
    /// # Errors
    ///
    /// Returns a failure that concerns all names.
    pub async fn run(&self, failures: &mut NameFailures) -> Result<(), OrderFailure> {
        let (file, domains) = (&self.config.certificate_file, &self.config.domains);
        // Created first, so that an unwritable directory does not use up the CA's rate limit.
        let output =
            Output::create_secret(file).map_err(|error| OrderFailure::of_file(file, error))?;
        let account = self.authority.register(self.config).await?;
        // Each repetition has fewer names.
        let mut order = loop {
            let names: Vec<_> = domains.iter().filter(|it| !failures.contains_key(*it)).collect();
            let now_s = unix_seconds(SystemTime::now());
            if !is_worth_ordering(&names, domains, self.current, self.is_due, now_s) {
                return Ok(());
            }
            let known_failures = failures.len();
            match self.create_order(&account, &names).await {
                Ok(mut order) => {
                    self.validate(&mut order, failures).await?;
                    if failures.len() == known_failures {
                        break order;
                    }
                }
                Err(failure) if names.len() > 1 && self.may_concern_one_name(&failure) => {
                    self.find_rejected_names(&account, &names, failures).await?;
                    if failures.len() == known_failures {
                        return Err(failure);
                    }
                }
                Err(failure) => return Err(failure),
            }
        };
        if order.poll_ready(&POLLING).await? != OrderStatus::Ready {
            return Err(OrderFailure::new(Cause::CaError, "the CA rejected the order"));
        }
        let key = order.finalize().await?;
        let chain = order.poll_certificate(&POLLING).await?;
        output
            .commit_with(format!("{chain}\n{key}").as_bytes())
            .map_err(|error| OrderFailure::of_file(file, error))
    }

    async fn create_order(
        &self,
        account: &Account,
        names: &[&String],
    ) -> Result<Order, OrderFailure> {
        let names: Vec<_> = names.iter().map(|name| Identifier::Dns((*name).clone())).collect();
        let replaced = self.current.and_then(|it| CertificateIdentifier::try_from(&it.der).ok());
        if let Some(replaced) = replaced {
            match account.new_order(&NewOrder::new(&names).replaces(replaced)).await {
                Ok(order) => return Ok(order),
                Err(error) if self.authority.retry_after_s() > 0 => return Err(error.into()),
                // The CA may lack ARI, the certificate may belong to a lost account, or an
                // interrupted order may have replaced it. CAs report these in different ways.
                Err(error) => tracing::debug!(%error, "ordering again without `replaces`"),
            }
        }
        Ok(account.new_order(&NewOrder::new(&names)).await?)
    }

    /// Let's Encrypt reports a paused name as a rate limit without an end.
    fn may_concern_one_name(&self, failure: &OrderFailure) -> bool {
        matches!(failure.cause, Cause::NameRejected | Cause::RateLimited)
            && self.authority.retry_after_s() == 0
    }

    /// Orders each name separately, because not every CA says which name it rejects.
    async fn find_rejected_names(
        &self,
        account: &Account,
        names: &[&String],
        failures: &mut NameFailures,
    ) -> Result<(), OrderFailure> {
        for &name in names {
            let identifiers = [Identifier::Dns(name.clone())];
            match account.new_order(&NewOrder::new(&identifiers)).await.map_err(OrderFailure::from)
            {
                Ok(_) => {}
                Err(failure) if self.may_concern_one_name(&failure) => {
                    failures.insert(name.clone(), failure);
                }
                Err(failure) => return Err(failure),
            }
        }
        Ok(())
    }

    /// Answers the order's challenges, and waits for the result of each.
    async fn validate(
        &self,
        order: &mut Order,
        failures: &mut NameFailures,
    ) -> Result<(), OrderFailure> {
        let mut authorizations = order.authorizations();
        while let Some(mut authorization) = authorizations.next().await.transpose()? {
            if authorization.status != AuthorizationStatus::Pending {
                continue;
            }
            let name = authorization.identifier().to_string();
            let mut challenge =
                authorization.challenge(ChallengeType::Http01).ok_or_else(|| {
                    OrderFailure::new(Cause::CaError, "the CA offers no HTTP challenge")
                })?;
            let response = challenge.key_authorization();
            self.challenges.publish(&name, response.as_str()).await;
            match challenge.set_ready().await {
                // Some CAs validate before they respond.
                Err(instant_acme::Error::Api(problem)) if self.authority.retry_after_s() == 0 => {
                    failures.insert(name, OrderFailure::of_challenge(&problem));
                }
                ready => ready?,
            }
        }
        // The order itself is invalid from the first failure, while other names are still pending.
        let deadline = Instant::now() + VALIDATION_TIMEOUT;
        let mut authorizations = order.authorizations();
        while let Some(mut authorization) = authorizations.next().await.transpose()? {
            let (name, mut delay) = (authorization.identifier().to_string(), VALIDATION_POLL_MIN);
            if failures.contains_key(&name) {
                continue;
            }
            while authorization.status == AuthorizationStatus::Pending {
                sleep(delay).await;
                delay = (2 * delay).min(VALIDATION_POLL_MAX);
                authorization.refresh().await?;
                if Instant::now() >= deadline {
                    break;
                }
            }
            if authorization.status != AuthorizationStatus::Valid {
                let failure = match authorization.challenges.iter().find_map(|it| it.error.as_ref())
                {
                    Some(problem) => OrderFailure::of_challenge(problem),
                    None => OrderFailure::new(Cause::Connection, "the validation did not finish"),
                };
                failures.insert(name, failure);
            }
        }
        Ok(())
    }
}

/// Returns whether a certificate for `names` would be better than the current one. A name that
/// fails now, as when DNS lists a lost site, stays covered for as long as possible.
fn is_worth_ordering(
    names: &[&String],
    configured: &[String],
    current: Option<&HttpsCertificate>,
    is_due: bool,
    now_s: u64,
) -> bool {
    let Some(current) = current.filter(|_| !names.is_empty()) else { return !names.is_empty() };
    let gains_a_name = names.iter().any(|name| !current.covers(name));
    let loses_a_name = configured.iter().any(|name| current.covers(name) && !names.contains(&name));
    let is_last_resort = now_s + current.lifetime_s / LAST_RESORT_DIVISOR >= current.expires_s;
    gains_a_name || is_due && (!loses_a_name || is_last_resort)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn partial_certificate_is_ordered_only_if_it_helps() {
        let configured = ["lviv.desk.example", "desk.example"].map(str::to_owned);
        let [own, centre] = configured.each_ref();
        let worth = |names: &[&String], covered: &[&str], days_left: u64| {
            let current = HttpsCertificate::sample(covered, 90 * 24);
            let now_s = current.expires_s - days_left * 86_400;
            is_worth_ordering(names, &configured, Some(&current), days_left <= 30, now_s)
        };
        assert!(is_worth_ordering(&[own], &configured, None, true, 0));
        assert!(!is_worth_ordering(&[], &configured, None, true, 0));
        assert!(worth(&[own, centre], &[own], 80), "a name is gained");
        assert!(!worth(&[own], &[own], 80), "the missing name still fails");
        assert!(worth(&[own], &[own], 30), "the missing name does not block the renewal");
        assert!(!worth(&[own], &[own, centre], 30), "the centre's name stays covered");
        assert!(worth(&[own], &[own, centre], 4), "both names would expire");
        assert!(!worth(&[], &[own, centre], 0));
    }
}
