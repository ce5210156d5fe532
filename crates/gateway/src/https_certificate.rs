//! Reads the names and dates of an HTTPS certificate.

use std::path::Path;
use std::time::{SystemTime, UNIX_EPOCH};

use acd::alarm::scale_to_lifetime;
use acd::time::Millis;
use http_api::TlsFiles;
use rustls::client::verify_server_name;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::server::ParsedCertificate;

const FILE_BYTES_MAX: u64 = 1 << 20;

/// The first certificate of a chain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct HttpsCertificate {
    pub der: CertificateDer<'static>,
    /// The end of the validity period, in seconds since the Unix epoch.
    pub expires_s: u64,
    pub lifetime_s: u64,
}

impl HttpsCertificate {
    /// Returns `None` if the PEM file is missing or invalid.
    pub fn read(file: &Path) -> Option<Self> {
        let pem = proto::text_file::read(file, FILE_BYTES_MAX).ok()?;
        Self::parse(CertificateDer::from_pem_slice(pem.as_bytes()).ok()?)
    }

    /// Returns `None` unless a listener can use both the certificate and its key.
    pub fn read_usable(files: &TlsFiles) -> Option<Self> {
        Self::read(&files.certificate).filter(|_| files.are_usable())
    }

    fn parse(der: CertificateDer<'static>) -> Option<Self> {
        let validity = x509_parser::parse_x509_certificate(&der).ok()?.1.validity().clone();
        let [starts_s, expires_s] = [validity.not_before, validity.not_after]
            .map(|time| u64::try_from(time.timestamp()).unwrap_or(0));
        Some(Self { der, expires_s, lifetime_s: expires_s.saturating_sub(starts_s) })
    }

    /// Returns whether the certificate is for the host `name`, even if it has expired.
    pub fn covers(&self, name: &str) -> bool {
        let parsed =
            ParsedCertificate::try_from(&self.der).ok().zip(ServerName::try_from(name).ok());
        parsed.is_some_and(|(certificate, name)| verify_server_name(&certificate, &name).is_ok())
    }

    /// Returns when `margin` is left, in seconds since the Unix epoch. The margin is that of a
    /// 90-day certificate, and shrinks with a shorter lifetime.
    pub fn time_with_margin_s(&self, margin: Millis) -> u64 {
        let margin = scale_to_lifetime(margin, Millis(self.lifetime_s * 1_000));
        self.expires_s.saturating_sub(margin.0 / 1_000)
    }

    /// Returns the PEM text of a self-signed certificate that is valid from 2027-01-01 for `hours`.
    #[cfg(test)]
    pub fn sample_pem(names: &[&str], hours: u64) -> String {
        let names: Vec<_> = names.iter().map(ToString::to_string).collect();
        let mut params = rcgen::CertificateParams::new(names).unwrap();
        params.not_before = rcgen::date_time_ymd(2027, 1, 1);
        params.not_after = params.not_before + std::time::Duration::from_secs(hours * 3_600);
        params.self_signed(&rcgen::KeyPair::generate().unwrap()).unwrap().pem()
    }

    #[cfg(test)]
    pub fn sample(names: &[&str], hours: u64) -> Self {
        let pem = Self::sample_pem(names, hours);
        Self::parse(CertificateDer::from_pem_slice(pem.as_bytes()).unwrap()).unwrap()
    }
}

/// Converts `time` to seconds since the Unix epoch.
pub(crate) fn unix_seconds(time: SystemTime) -> u64 {
    time.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}
