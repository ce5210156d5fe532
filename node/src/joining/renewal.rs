//! Renews a node's certificates before they expire: the node certificate, and the certificate for
//! clients without Ed25519, which is created if missing.
//!
//! ```text
//!   missing, a quarter of its lifetime left, or invalid by this node's clock
//!     → new key ─▶ signed locally, if this node has the CA key
//!               └▶ otherwise Renew, sent to each voter in turn
//!     → persisted → presented on new connections
//! ```
//!
//! Open connections keep the certificate that was valid at their handshake. Each certificate gets a
//! new key. Failed renewals are retried with exponential backoff from one second to one hour, with
//! up to 50 % jitter because a cluster's certificates often expire together.

use std::sync::Arc;
use std::time::Duration;

use acd::ids::NodeId;
use futures::future::join_all;
use openraft_rt::AsyncRuntime;
use openraft_rt::watch::WatchReceiver;
use proto::peer::v1::RenewRequest;
use rand::RngExt;
use rustls::pki_types::CertificateDer;

use crate::environment::WallClock;
use crate::identity::{
    CLOCK_SKEW, Credentials, Identity, IdentityError, KeyKind, NewKey, SecretStore, SigningRequest,
};
use crate::peers::{MemberDirectory, PeerProbes, Peers};
use crate::raft;
use crate::replica::Raft;

/// Interval between certificate expiry checks. Polling copes with changes to the wall clock.
const CHECK_INTERVAL: Duration = Duration::from_secs(60);
/// Initial delay before retrying a certificate renewal. Doubles after each failure.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// Maximum delay before retrying a certificate renewal.
const RETRY_DELAY_MAX: Duration = Duration::from_secs(3_600);
/// Timeout for a voter's response to a certificate renewal request, which involves reading a small
/// file and signing.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// Remaining certificate lifetime, in seconds, below which a failed renewal is logged as an error.
const ALARM_THRESHOLD_S: u64 = 7 * 86_400;

/// Threshold for the growing retry delay of certificate renewal. Until the delay reaches it, a node
/// that knows no voters is assumed to be still starting up.
const STARTUP_GRACE: Duration = Duration::from_secs(60);

#[derive(Debug, thiserror::Error)]
enum RenewalError {
    #[error(transparent)]
    Identity(#[from] IdentityError),
    #[error("this node's clock is {error_ms} ms off the median of its peers")]
    Clock { error_ms: i64 },
    #[error("the voters are not known yet")]
    NoVoters,
    #[error(
        "the new certificate does not extend the validity: this node's clock or the signer's \
             clock is wrong"
    )]
    NotFresh,
    #[error("no voter issued a certificate: {said}")]
    NoIssuer { said: String },
}

/// A certificate's validity period, in wall-clock seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ValidityPeriod {
    not_before_s: u64,
    expires_s: u64,
}

impl ValidityPeriod {
    fn of(identity: &Identity) -> Result<Self, IdentityError> {
        Ok(Self { not_before_s: identity.not_before_s()?, expires_s: identity.expires_s()? })
    }

    /// Returns whether renewal is due. This includes a certificate that is not yet valid, because
    /// it was issued by a clock that was ahead.
    fn is_due(self, now_ms: u64) -> bool {
        let now_s = now_ms / 1_000;
        let life_s = self.expires_s.saturating_sub(self.not_before_s);
        now_s < self.not_before_s || now_s >= self.expires_s.saturating_sub(life_s / 4)
    }
}

/// The task that renews a node's certificates.
pub struct Renewal<RT: AsyncRuntime> {
    pub raft: Raft<RT>,
    pub node: raft::NodeId,
    pub directory: MemberDirectory,
    pub peers: Peers<RT>,
    pub peer_probes: PeerProbes,
    pub credentials: Credentials,
    pub secret_store: Arc<dyn SecretStore>,
    pub wall_clock: Arc<dyn WallClock>,
}

impl<RT: AsyncRuntime> Renewal<RT> {
    /// Keeps the node's certificates of all key kinds renewed, for the node's lifetime.
    pub async fn run(self) {
        join_all(self.credentials.kinds().iter().map(|kind| self.keep_renewed(*kind))).await;
    }

    /// Keeps the certificate of one key kind renewed.
    async fn keep_renewed(&self, kind: KeyKind) {
        let mut pause = RETRY_DELAY;
        loop {
            let term = match self.credentials.current().of(kind).map(ValidityPeriod::of).transpose()
            {
                Ok(term) => term,
                Err(error) => {
                    // Unexpected: the node parsed this certificate at startup.
                    tracing::error!(%error, "failed to determine the certificate's expiry");
                    RT::sleep(RETRY_DELAY_MAX).await;
                    continue;
                }
            };
            if term.is_some_and(|term| !term.is_due(self.wall_clock.now_ms())) {
                pause = RETRY_DELAY;
                RT::sleep(CHECK_INTERVAL).await;
                continue;
            }
            match self.renew(kind).await {
                Ok(ValidityPeriod { expires_s, .. }) => {
                    tracing::info!(expires_s, key = %kind, "node certificate renewed");
                    pause = RETRY_DELAY;
                }
                Err(error) => {
                    match term {
                        Some(term) => self.log_failure(&error, kind, term, pause),
                        None => self.log_missing_p256(&error, pause),
                    }
                    let half = pause.as_millis() as u64 / 2;
                    let jitter = RT::thread_rng().random_range(0..=2 * half);
                    RT::sleep(Duration::from_millis(half + jitter)).await;
                    pause = (2 * pause).min(RETRY_DELAY_MAX);
                }
            }
        }
    }

    /// Logs a missing P-256 certificate only once, since the operator may keep the CA key offline
    /// deliberately.
    fn log_missing_p256(&self, error: &RenewalError, retry_delay: Duration) {
        if (STARTUP_GRACE..2 * STARTUP_GRACE).contains(&retry_delay) {
            tracing::warn!(
                %error,
                "this node has no P-256 certificate, so clients without Ed25519 support cannot \
                 connect; will retry. To issue one manually, run `quorumcall node issue --node \
                 {} --p256` where the CA key is stored",
                self.node
            );
        }
    }

    fn log_failure(
        &self,
        error: &RenewalError,
        kind: KeyKind,
        term: ValidityPeriod,
        pause: Duration,
    ) {
        let left_s = term.expires_s.saturating_sub(self.wall_clock.now_ms() / 1_000);
        match (error, left_s < ALARM_THRESHOLD_S) {
            // The node has just started.
            (RenewalError::NoVoters, _) if pause < STARTUP_GRACE => {}
            (_, true) => tracing::error!(
                %error,
                left_s,
                key = %kind,
                "node certificate renewal failed; the certificate expires soon, after which {} \
                 to this node",
                match kind {
                    KeyKind::Ed25519 => "no peer or client can connect",
                    KeyKind::P256 => "no client without Ed25519 support can connect",
                }
            ),
            (_, false) => tracing::warn!(
                %error,
                left_s,
                key = %kind,
                "node certificate renewal failed; will retry"
            ),
        }
    }

    /// Obtains a certificate for a new key, persists it and starts using it.
    async fn renew(&self, kind: KeyKind) -> Result<ValidityPeriod, RenewalError> {
        let skew_ms = CLOCK_SKEW.as_millis() as u64;
        if let Some(error_ms) = self.peer_probes.clock_error_ms()
            && error_ms.unsigned_abs() > skew_ms
        {
            // A certificate dated by a fast clock would be invalid once the clock is corrected.
            return Err(RenewalError::Clock { error_ms });
        }
        let held = self.credentials.current();
        let secret_store = self.secret_store.clone();
        let ca = run_blocking::<RT, _>(move || secret_store.authority()).await;
        let ca = ca.unwrap_or_else(|error| {
            tracing::warn!(%error, "failed to read the CA key; trying other voters");
            None
        });
        let ca = ca.filter(|stored| stored.certificate() == held.identity.authority());
        let key = NewKey::generate_with_kind(kind)?;
        let request = key.request()?;
        let renewed = match ca {
            Some(ca) => {
                let request = SigningRequest::parse(&request)?;
                let signed =
                    ca.certify_node(NodeId(self.node), &request, self.wall_clock.now_ms())?;
                self.build_identity(&key, signed)?
            }
            None => self.request_certificate(&key, request).await?,
        };
        let term = check_fresh(&renewed, self.wall_clock.now_ms())?;
        install_identity::<RT>(&self.credentials, &self.secret_store, renewed).await?;
        Ok(term)
    }

    /// Requests a certificate from each voter in turn.
    async fn request_certificate(
        &self,
        key: &NewKey,
        request: Vec<u8>,
    ) -> Result<Identity, RenewalError> {
        let voters: Vec<raft::NodeId> = {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            metrics.committed_membership_config.membership().voter_ids().collect()
        };
        let mut others = self.directory.other_members();
        others.retain(|(node, _)| voters.contains(node));
        if others.is_empty() {
            return Err(RenewalError::NoVoters);
        }
        let mut failures = Vec::new();
        for (node, member) in others {
            let mut peer = self.peers.urgent_client(node, &member);
            let renew_request = RenewRequest { signing_request: request.clone().into() };
            let answer = RT::timeout(REQUEST_TIMEOUT, peer.renew(renew_request)).await;
            let read = match answer {
                Err(_) => Err("no response before the timeout".to_owned()),
                Ok(Err(status)) => Err(status.message().to_owned()),
                Ok(Ok(answer)) => {
                    let certificate = answer.into_inner().certificate.to_vec();
                    self.build_identity(key, certificate.into()).map_err(|error| error.to_string())
                }
            };
            match read {
                Ok(identity) => return Ok(identity),
                Err(message) => failures.push(format!("node {node}: {message}")),
            }
        }
        Err(RenewalError::NoIssuer { said: failures.join("; ") })
    }

    /// Builds the renewed identity, checking that it names this node and is not already due for
    /// renewal.
    fn build_identity(
        &self,
        key: &NewKey,
        certificate: CertificateDer<'static>,
    ) -> Result<Identity, RenewalError> {
        let held = self.credentials.current();
        let renewed = key.identity(certificate, held.identity.authority().clone())?;
        if renewed.cluster() != held.identity.cluster()
            || renewed.principal() != held.identity.principal()
        {
            return Err(IdentityError::BadCertificate.into());
        }
        check_fresh(&renewed, self.wall_clock.now_ms())?;
        Ok(renewed)
    }
}

/// Rejects a certificate that peers would not accept or that is already due for renewal.
fn check_fresh(renewed: &Identity, now_ms: u64) -> Result<ValidityPeriod, RenewalError> {
    renewed.check(now_ms)?;
    let term = ValidityPeriod::of(renewed)?;
    if term.is_due(now_ms) { Err(RenewalError::NotFresh) } else { Ok(term) }
}

/// Runs file I/O on a blocking thread.
async fn run_blocking<RT: AsyncRuntime, T: Send + 'static>(
    work: impl FnOnce() -> Result<T, IdentityError> + Send + 'static,
) -> Result<T, IdentityError> {
    let worked = RT::spawn_blocking(work).await;
    worked.map_err(|error| IdentityError::Crypto { reason: error.to_string() })?
}

/// Persists an identity and then starts presenting it, so that a restarted node still has the key
/// that its peers have seen.
async fn install_identity<RT: AsyncRuntime>(
    credentials: &Credentials,
    secret_store: &Arc<dyn SecretStore>,
    identity: Identity,
) -> Result<(), IdentityError> {
    let (stored, secret_store) = (identity.clone(), secret_store.clone());
    run_blocking::<RT, _>(move || secret_store.store_identity(&stored)).await?;
    credentials.replace(identity)
}

/// Renews an expired node certificate with the local CA key, so that a long-offline voter can
/// rejoin unaided.
///
/// Returns `None` if the certificate has not expired or the node lacks the key.
///
/// # Errors
///
/// Fails if a file cannot be read or written, or if signing fails.
pub fn renew_at_start(
    secret_store: &dyn SecretStore,
    identity: &Identity,
    now_ms: u64,
) -> Result<Option<Identity>, IdentityError> {
    let Some(node) = identity.node() else { return Ok(None) };
    // A certificate that is not yet valid indicates a wrong clock, which renewal would not fix.
    if !matches!(identity.check(now_ms), Err(IdentityError::OutOfDate { over: true, .. })) {
        return Ok(None);
    }
    let ca = secret_store.authority()?;
    let Some(ca) = ca.filter(|stored| stored.certificate() == identity.authority()) else {
        return Ok(None);
    };
    let key = NewKey::generate()?;
    let request = SigningRequest::parse(&key.request()?)?;
    let certificate = ca.certify_node(node, &request, now_ms)?;
    let renewed = key.identity(certificate, identity.authority().clone())?;
    secret_store.store_identity(&renewed)?;
    Ok(Some(renewed))
}

#[cfg(test)]
mod tests {
    use std::sync::Mutex;

    use openraft_rt_tokio::TokioRuntime;
    use rand::SeedableRng;
    use rand::rngs::StdRng;

    use super::*;
    use crate::identity::{CertificateAuthority, ClusterId, Validity};

    const DAY_MS: u64 = 86_400_000;
    const NOW_MS: u64 = 20_000 * DAY_MS;

    struct FixedClock;

    impl WallClock for FixedClock {
        fn now_ms(&self) -> u64 {
            NOW_MS
        }
    }

    fn authority() -> CertificateAuthority {
        let rng = &mut StdRng::seed_from_u64(1);
        CertificateAuthority::create(ClusterId(7), Validity::long_lived(NOW_MS), rng).unwrap()
    }

    fn identity(ca: &CertificateAuthority, validity: Validity) -> Identity {
        ca.issue_to_node(NodeId(3), validity, &mut StdRng::seed_from_u64(2)).unwrap()
    }

    fn days(from: u64, until: u64) -> Validity {
        Validity { not_before_ms: from * DAY_MS, not_after_ms: until * DAY_MS }
    }

    /// A mock `SecretStore` that can simulate a full disk and records which certificate the node
    /// presents during each write.
    struct MockSecretStore {
        ca: Option<CertificateAuthority>,
        credentials: Mutex<Option<Credentials>>,
        identity: Mutex<Option<Identity>>,
        presented: Mutex<Vec<CertificateDer<'static>>>,
        is_full: bool,
    }

    impl MockSecretStore {
        fn new(ca: Option<CertificateAuthority>, is_full: bool) -> Self {
            let (credentials, identity) = (Mutex::default(), Mutex::default());
            Self { ca, credentials, identity, presented: Mutex::default(), is_full }
        }
    }

    impl SecretStore for MockSecretStore {
        fn authority(&self) -> Result<Option<CertificateAuthority>, IdentityError> {
            let pem = self.ca.as_ref().map(CertificateAuthority::to_pem);
            let read =
                |pem: String| CertificateAuthority::from_pem("memory".as_ref(), pem.as_bytes());
            pem.map(read).transpose()
        }

        fn store_ca(&self, _: &CertificateAuthority) -> Result<(), IdentityError> {
            Ok(())
        }

        fn delete_ca(&self) -> Result<(), IdentityError> {
            Ok(())
        }

        fn store_identity(&self, identity: &Identity) -> Result<(), IdentityError> {
            if let Some(credentials) = &*self.credentials.lock().unwrap() {
                let shown = credentials.current().identity.certificate().clone();
                self.presented.lock().unwrap().push(shown);
            }
            if self.is_full {
                return Err(IdentityError::Crypto { reason: "the disk is full".into() });
            }
            *self.identity.lock().unwrap() = Some(identity.clone());
            Ok(())
        }
    }

    #[test]
    fn renewal_is_due_with_quarter_of_lifetime_left() {
        let term = ValidityPeriod::of(&identity(&authority(), days(70, 190))).unwrap();
        assert_eq!(term, ValidityPeriod { not_before_s: 70 * 86_400, expires_s: 190 * 86_400 });
        for (day, is_due) in [(70, false), (159, false), (160, true), (190, true), (300, true)] {
            assert_eq!(term.is_due(day * DAY_MS), is_due, "day {day}");
        }
        assert!(term.is_due(69 * DAY_MS), "issued by a clock that was ahead");
        let of_1970 = ValidityPeriod::of(&identity(&authority(), days(0, 90))).unwrap();
        assert_eq!(of_1970.not_before_s, 0);
    }

    #[test]
    fn certificate_from_wrong_clock_is_rejected() {
        let ca = authority();
        let signed_at = |day: u64| identity(&ca, Validity::for_node(day * DAY_MS));
        assert!(check_fresh(&signed_at(20_000), NOW_MS).is_ok());
        assert!(check_fresh(&signed_at(19_950), NOW_MS).is_ok(), "renewal is not due for ten days");
        for (day, expected) in
            [(19_930, "does not extend"), (19_900, "expired"), (20_031, "not yet valid")]
        {
            let refused = check_fresh(&signed_at(day), NOW_MS).unwrap_err().to_string();
            assert!(refused.contains(expected), "{refused}");
        }
    }

    #[tokio::test]
    async fn renewed_identity_is_persisted_before_use() {
        let ca = authority();
        let (old, new) =
            (identity(&ca, days(0, 20_001)), identity(&ca, Validity::for_node(NOW_MS)));
        for is_full in [false, true] {
            let credentials = Credentials::new(old.clone(), Arc::new(FixedClock)).unwrap();
            let stored = Arc::new(MockSecretStore::new(None, is_full));
            *stored.credentials.lock().unwrap() = Some(credentials.clone());
            let secret_store: Arc<dyn SecretStore> = stored.clone();
            let adopted =
                install_identity::<TokioRuntime>(&credentials, &secret_store, new.clone()).await;
            assert_eq!(adopted.is_err(), is_full);
            assert_eq!(*stored.presented.lock().unwrap(), [old.certificate().clone()]);
            let expected = if is_full { &old } else { &new };
            assert_eq!(credentials.current().identity.certificate(), expected.certificate());
            assert_eq!(stored.identity.lock().unwrap().is_none(), is_full);
        }
    }

    #[test]
    fn voter_renews_expired_certificate_at_startup() {
        let ca = authority();
        let ended = identity(&ca, days(0, 100));
        let other = CertificateAuthority::create(
            ClusterId(7),
            Validity::long_lived(NOW_MS),
            &mut StdRng::seed_from_u64(9),
        );
        for stored in [None, Some(other.unwrap())] {
            let stored = MockSecretStore::new(stored, false);
            assert!(renew_at_start(&stored, &ended, NOW_MS).unwrap().is_none());
        }
        let stored = MockSecretStore::new(Some(ca), false);
        let renewed = renew_at_start(&stored, &ended, NOW_MS).unwrap().unwrap();
        renewed.check(NOW_MS + 89 * DAY_MS).unwrap();
        assert_eq!(renewed.node(), Some(NodeId(3)));
        let on_disk = stored.identity.lock().unwrap().clone().unwrap();
        assert_eq!(on_disk.certificate(), renewed.certificate());
        assert!(
            renew_at_start(&stored, &renewed, NOW_MS).unwrap().is_none(),
            "the credential is valid"
        );
        let full = MockSecretStore::new(stored.ca, true);
        assert!(renew_at_start(&full, &ended, NOW_MS).is_err());
    }
}
