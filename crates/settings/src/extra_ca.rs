//! The CAs that nodes, gateways and the CLI trust for external servers, besides the system's.

use std::path::Path;

use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject;

const VARIABLE: &str = "QUORUMCALL_EXTRA_CA_FILE";

/// Reads the PEM file that `QUORUMCALL_EXTRA_CA_FILE` names, if the variable is set.
///
/// # Errors
///
/// Returns a message if the file is unreadable or has no certificate.
pub fn read_certificates() -> Result<Vec<CertificateDer<'static>>, String> {
    let path = std::env::var_os(VARIABLE).filter(|path| !path.is_empty());
    path.map_or(Ok(Vec::new()), |path| read_file(Path::new(&path)))
}

fn read_file(path: &Path) -> Result<Vec<CertificateDer<'static>>, String> {
    match CertificateDer::pem_file_iter(path).and_then(Iterator::collect::<Result<Vec<_>, _>>) {
        Ok(certificates) if !certificates.is_empty() => Ok(certificates),
        Ok(_) => Err(format!("{VARIABLE}: the file contains no PEM certificate")),
        Err(error) => Err(format!("{VARIABLE}: {error}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unusable_file_is_an_error() {
        for path in ["/dev/null", "/dev/null/missing"] {
            assert!(read_file(Path::new(path)).unwrap_err().starts_with(VARIABLE));
        }
    }
}
