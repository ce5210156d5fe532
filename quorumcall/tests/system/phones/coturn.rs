//! The STUN and TURN probes and the TURN credentials, against coturn on loopback.

use std::fs;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, SystemTime};

use rustls::RootCertStore;
use softphone::probe::{ProbeError, stun_binding, turn_allocation};
use softphone::{IceConfig, SoftphoneToml};
use tempfile::TempDir;
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

const TEST_TIMEOUT: Duration = Duration::from_secs(120);
const MEDIA_ADDRESS: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const SHARED_SECRET: &str = "--use-auth-secret --static-auth-secret=secret";

struct Coturn {
    process: Child,
    address: SocketAddr,
    roots: RootCertStore,
    _dir: TempDir,
}

impl Coturn {
    async fn start(options: &str) -> Self {
        test_support::require_program("turnserver", "coturn");
        let dir = tempfile::tempdir().expect("a directory");
        let address = test_support::address(Ipv4Addr::LOCALHOST);
        let (ip, port) = (address.ip(), address.port());
        let tls = rcgen::generate_simple_self_signed([ip.to_string()]).expect("a certificate");
        let pem = tls.cert.pem() + &tls.signing_key.serialize_pem();
        fs::write(dir.path().join("tls.pem"), pem).expect("a writable directory");
        let mut roots = RootCertStore::empty();
        roots.add(tls.cert.der().clone()).expect("a trust anchor");
        let arguments = format!(
            "-n --listening-ip={ip} --relay-ip={ip} --listening-port={port} --no-cli --no-dtls \
             --tls-listening-port={port} --cert=./tls.pem --pkey=./tls.pem --realm=test \
             --relay-threads=0 --log-file=stdout --pidfile=./pid --db=./db {options}"
        );
        let process = Command::new("turnserver")
            .args(arguments.split_whitespace())
            .current_dir(&dir)
            .stdout(Stdio::null())
            .spawn()
            .expect("coturn starts");
        let coturn = Self { process, address, roots, _dir: dir };
        let stun = &coturn.ice("secret").stun[0];
        let listening = async {
            while stun_binding(stun).await.is_err() || TcpStream::connect(address).await.is_err() {
                sleep(Duration::from_millis(50)).await;
            }
        };
        timeout(TEST_TIMEOUT, listening).await.expect("coturn listens");
        coturn
    }

    fn ice(&self, secret: &str) -> IceConfig {
        let address = self.address;
        let table = format!(
            "media_address = '{MEDIA_ADDRESS}'\nstun = ['stun:{address}']\n\
             turn = ['turn:{address}', 'turn:{address}?transport=tcp', 'turns:{address}']"
        );
        let table: SoftphoneToml = toml::from_str(&table).expect("valid TOML");
        table.validate(Some(secret.to_owned())).expect("valid settings").ice
    }

    /// Asserts the result of an allocation over UDP, TCP and TLS, with credentials of a given age.
    async fn assert_allocation(&self, secret: &str, hours: u64, expected: Option<ProbeError>) {
        let ice = self.ice(secret);
        let issued_at = SystemTime::now() - Duration::from_secs(hours * 3_600);
        let credentials = ice.credentials("anna", issued_at);
        let expected = expected.map_or(Ok(self.address.ip()), |error| Err(error.to_string()));
        for url in &ice.turn {
            let probe = turn_allocation(url, &credentials, MEDIA_ADDRESS, self.roots.clone());
            let relay = timeout(TEST_TIMEOUT, probe).await.expect("a response");
            let relay = relay.map(|relay| relay.ip()).map_err(|error| error.to_string());
            assert_eq!(relay, expected, "{url}");
        }
    }
}

impl Drop for Coturn {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

#[tokio::test]
async fn credentials_are_accepted_until_they_expire() {
    let coturn = Coturn::start(&format!("{SHARED_SECRET} --allow-loopback-peers")).await;
    let mapped = stun_binding(&coturn.ice("secret").stun[0]).await.expect("a binding");
    assert!(mapped.ip().is_loopback(), "{mapped}");
    coturn.assert_allocation("secret", 11, None).await;
    coturn.assert_allocation("secret", 13, Some(ProbeError::Credentials)).await;
    coturn.assert_allocation("wrong", 0, Some(ProbeError::Credentials)).await;
}

#[tokio::test]
async fn forbidden_media_address_is_detected() {
    let coturn = Coturn::start(SHARED_SECRET).await;
    coturn.assert_allocation("secret", 0, Some(ProbeError::PeerForbidden)).await;
}

#[tokio::test]
async fn open_relay_is_detected() {
    let coturn = Coturn::start("--no-auth").await;
    coturn.assert_allocation("secret", 0, Some(ProbeError::OpenRelay)).await;
}
