//! The HTTPS certificate, reloaded on renewal.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use rustls::ServerConfig;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::version::TLS13;
use upstream::outbound::crypto_provider;

use super::config::TlsFiles;

pub(super) const ALPN_HTTP2: &[u8] = b"h2";

/// The mtime and ctime of the TLS certificate file and the key file, each as seconds and
/// nanoseconds. They are used to detect changes. The ctime also reveals a permission change that
/// makes a file readable.
type FileTimestamps = [Option<[i64; 4]>; 2];

pub(crate) struct Certificates {
    files: TlsFiles,
    loaded: Mutex<LoadedCertificate>,
}

struct LoadedCertificate {
    timestamps: FileTimestamps,
    config: Arc<ServerConfig>,
}

impl Certificates {
    /// Loads the certificate and key.
    ///
    /// # Errors
    ///
    /// Fails if the files cannot be read or are invalid.
    pub fn load(files: TlsFiles) -> Result<Self, String> {
        let timestamps = file_timestamps(&files);
        let config = load_server_config(&files)?;
        Ok(Self { files, loaded: Mutex::new(LoadedCertificate { timestamps, config }) })
    }

    /// Returns the TLS configuration for new connections, reloading it if the certificate or key
    /// file has changed. Each call costs two `stat` calls.
    pub fn current(&self) -> Arc<ServerConfig> {
        // Poisoning is harmless: each change is a single assignment.
        let mut held = self.loaded.lock().unwrap_or_else(PoisonError::into_inner);
        let now = file_timestamps(&self.files);
        if now != held.timestamps {
            held.timestamps = now;
            match load_server_config(&self.files) {
                Ok(config) => {
                    tracing::info!("HTTPS certificate reloaded");
                    held.config = config;
                }
                // One of the two files may still be missing.
                Err(why) => {
                    tracing::warn!(
                        why,
                        "the new HTTPS certificate is unusable; keeping the current one"
                    )
                }
            }
        }
        held.config.clone()
    }
}

impl TlsFiles {
    /// Returns whether the files hold a certificate and its key.
    pub fn are_usable(&self) -> bool {
        load_server_config(self).is_ok()
    }
}

fn file_timestamps(files: &TlsFiles) -> FileTimestamps {
    let changed = |path: &Path| {
        let file = fs::metadata(path).ok()?;
        Some([file.mtime(), file.mtime_nsec(), file.ctime(), file.ctime_nsec()])
    };
    [changed(&files.certificate), changed(&files.key)]
}

fn load_server_config(files: &TlsFiles) -> Result<Arc<ServerConfig>, String> {
    let TlsFiles { certificate, key } = files;
    let invalid = |path: &Path, why: String| format!("{}: {why}", path.display());
    let pem = |path: &Path| {
        const FILE_BYTES_MAX: u64 = 1 << 20;
        proto::text_file::read(path, FILE_BYTES_MAX)
            .map_err(|error| invalid(path, error.to_string()))
    };
    let chain = CertificateDer::pem_slice_iter(pem(certificate)?.as_bytes())
        .collect::<Result<Vec<_>, _>>()
        .map_err(|error| invalid(certificate, error.to_string()))?;
    let private = PrivateKeyDer::from_pem_slice(pem(key)?.as_bytes())
        .map_err(|error| invalid(key, error.to_string()))?;
    let mut config = ServerConfig::builder_with_provider(crypto_provider())
        .with_protocol_versions(&[&TLS13])
        .map_err(|error| error.to_string())?
        .with_no_client_auth()
        .with_single_cert(chain, private)
        .map_err(|error| invalid(certificate, error.to_string()))?;
    config.alpn_protocols = vec![ALPN_HTTP2.to_vec(), b"http/1.1".to_vec()];
    Ok(Arc::new(config))
}
