//! SeaweedFS as S3-compatible storage.

use std::fs::{self, File};
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::time::Instant;

use serde_json::json;

use super::TEST_TIMEOUT;

pub const ACCESS_KEY: &str = "backup";
pub const SECRET_KEY: &str = "secret-for-tests";

/// A server with the bucket `backups`.
pub struct ObjectStorage {
    server: Child,
    /// The S3 API's `host:port`.
    pub address: String,
    /// The process in whose network namespace the server listens, unless that is the test's.
    network_of: Option<String>,
}

impl ObjectStorage {
    pub fn start(dir: &Path) -> Self {
        Self::start_with(dir, Command::new)
    }

    /// Starts the server in `dir`, with the command that `launcher` returns for its executable.
    pub fn start_with(dir: &Path, launcher: impl FnOnce(PathBuf) -> Command) -> Self {
        Self::start_in(dir, None, launcher)
    }

    /// Like [`Self::start_with`], for a launcher that enters the network namespace of a process.
    pub fn start_in(
        dir: &Path,
        network_of: Option<String>,
        launcher: impl FnOnce(PathBuf) -> Command,
    ) -> Self {
        fs::create_dir_all(dir).unwrap();
        let credentials = json!([{"accessKey": ACCESS_KEY, "secretKey": SECRET_KEY}]);
        let identity = json!({"name": "backup", "credentials": credentials, "actions": ["Admin"]});
        fs::write(dir.join("s3.json"), json!({"identities": [identity]}).to_string()).unwrap();
        let port = |address: &str| address.rsplit_once(':').unwrap().1.to_owned();
        // SeaweedFS listens on 127.0.0.1 whichever address it is given.
        let reserve_address = || test_support::address(Ipv4Addr::LOCALHOST).to_string();
        let address = reserve_address();
        let mut weed = launcher(test_support::require_cached("servers/bin/weed"));
        weed.args(["-logtostderr", "server", "-dir=.", "-s3", "-s3.config=s3.json"])
            .args(["-master.peers=none", "-master.telemetry=false", "-s3.port.iceberg=0"])
            .args(["-master.volumeSizeLimitMB=64", "-volume.max=32", "-volume.minFreeSpace=0"])
            .args(["-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock"])
            .arg("-ip=127.0.0.1")
            .arg(format!("-s3.port={}", port(&address)))
            .arg(format!("-s3.port.grpc={}", port(&reserve_address())));
        for service in ["master", "volume", "filer"] {
            for kind in ["port", "port.grpc"] {
                weed.arg(format!("-{service}.{kind}={}", port(&reserve_address())));
            }
        }
        let log = File::create(dir.join("log")).unwrap();
        weed.env_clear().current_dir(dir).stdout(log.try_clone().unwrap()).stderr(log);
        let storage = Self { server: weed.spawn().unwrap(), address, network_of };
        let started = Instant::now();
        while storage.request("PUT", "ready", "ready").is_none() {
            assert!(started.elapsed() < TEST_TIMEOUT, "SeaweedFS is not ready: {}", dir.display());
            storage.request("PUT", "", "");
            test_support::back_off(started);
        }
        storage
    }

    /// Sends a signed request for an object, and returns the body of a successful response.
    pub fn request(&self, method: &str, key: &str, body: &str) -> Option<Vec<u8>> {
        let mut curl = self
            .network_of
            .as_ref()
            .map_or_else(|| Command::new("curl"), |pid| in_network_of(pid, "curl"));
        let output = curl
            .args(["--silent", "--fail", "--noproxy", "*", "--max-time", "60", "--request", method])
            .args(["--aws-sigv4", "aws:amz:us-east-1:s3", "--data-binary", body])
            .args(["--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"])
            .args(["--header", "content-type: application/octet-stream"])
            .args(["--user", &format!("{ACCESS_KEY}:{SECRET_KEY}")])
            .arg(format!("http://{}/backups/{key}", self.address))
            .output()
            .unwrap();
        output.status.success().then_some(output.stdout)
    }
}

/// Returns a command that runs `program` in the network namespace of process `pid`.
pub fn in_network_of(pid: &str, program: impl AsRef<Path>) -> Command {
    let mut command = Command::new("nsenter");
    command.args(["--net", "--target", pid]).arg(program.as_ref());
    command
}

impl Drop for ObjectStorage {
    fn drop(&mut self) {
        let _ = self.server.kill();
        let _ = self.server.wait();
    }
}
