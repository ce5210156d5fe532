//! Minimal OpenSSH certificate parsing, to extract the subject and signing CA. `sshd` does the
//! verification.
//!
//! ```text
//! kind | nonce | public key | serial 8 | type 4 | key id | principals | from 8 | until 8 | options | extensions | reserved |
//! CA key | signature          other fields: 4-byte length, then data (OpenSSH's PROTOCOL.certkeys)
//! ```

use data_encoding::BASE64;

/// The suffix of the key type of every OpenSSH certificate.
const CERT_TYPE_SUFFIX: &str = "-cert-v01@openssh.com";
/// Value of the type field in an OpenSSH user certificate. Host certificates have type 2.
const USER_CERT_TYPE: u32 = 1;

/// The user name, signing CA and validity period of an OpenSSH user certificate.
#[derive(Debug, PartialEq, Eq)]
pub struct Certificate {
    /// The certificate's key ID, which is the user's name.
    pub name: String,
    /// The signing CA's key type and public key, as in a `.pub` file.
    pub ca_key: String,
    /// Start of the certificate's validity, in seconds since the Unix epoch.
    pub valid_from: u64,
    /// End of the certificate's validity, in seconds since the Unix epoch.
    pub valid_until: u64,
}

/// A reader over the unparsed remainder of a message in SSH wire format.
struct WireReader<'a>(&'a [u8]);

impl<'a> WireReader<'a> {
    fn take(&mut self, length: usize) -> Option<&'a [u8]> {
        let (taken, rest) = self.0.split_at_checked(length)?;
        self.0 = rest;
        Some(taken)
    }

    fn number(&mut self) -> Option<u32> {
        Some(u32::from_be_bytes(self.take(4)?.try_into().ok()?))
    }

    fn read_u64(&mut self) -> Option<u64> {
        Some(u64::from_be_bytes(self.take(8)?.try_into().ok()?))
    }

    fn bytes(&mut self) -> Option<&'a [u8]> {
        let length = self.number()?;
        self.take(usize::try_from(length).ok()?)
    }

    fn text(&mut self) -> Option<&'a str> {
        str::from_utf8(self.bytes()?).ok()
    }
}

impl Certificate {
    /// Returns whether `key_type` names an OpenSSH certificate rather than a plain public key.
    pub fn is_certificate_type(key_type: &str) -> bool {
        key_type.ends_with(CERT_TYPE_SUFFIX)
    }

    /// Parses an OpenSSH certificate. Returns `None` unless it is a well-formed user certificate.
    pub fn parse(key_type: &str, key: &str) -> Option<Self> {
        // Number of fields in the public key itself.
        let fields = match key_type.strip_suffix(CERT_TYPE_SUFFIX)? {
            "ssh-ed25519" => 1,
            "ssh-rsa" | "sk-ssh-ed25519" => 2,
            "sk-ecdsa-sha2-nistp256" => 3,
            key_type if key_type.starts_with("ecdsa-sha2-nistp") => 2,
            _ => return None,
        };
        let bytes = BASE64.decode(key.as_bytes()).ok()?;
        let mut rest = WireReader(&bytes);
        if rest.text()? != key_type {
            return None;
        }
        for _ in 0..=fields {
            rest.bytes()?;
        }
        rest.read_u64()?;
        if rest.number()? != USER_CERT_TYPE {
            return None;
        }
        let name = rest.text()?.to_owned();
        rest.bytes()?;
        let (valid_from, valid_until) = (rest.read_u64()?, rest.read_u64()?);
        for _ in 0..3 {
            rest.bytes()?;
        }
        let ca_key = rest.bytes()?;
        let key_type = WireReader(ca_key).text()?;
        let ca_key = format!("{key_type} {}", BASE64.encode(ca_key));
        Some(Self { name, ca_key, valid_from, valid_until })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn field(bytes: &[u8]) -> Vec<u8> {
        [&(bytes.len() as u32).to_be_bytes()[..], bytes].concat()
    }

    fn certificate(used_for: u32) -> Vec<u8> {
        let ca_key = [field(b"ssh-ed25519"), field(&[9; 32])].concat();
        [
            field(b"ssh-ed25519-cert-v01@openssh.com"),
            field(&[7; 32]),
            field(&[8; 32]),
            vec![0; 8],
            used_for.to_be_bytes().to_vec(),
            field(b"olena"),
            field(&field(b"olena")),
            vec![0; 16],
            field(b""),
            field(b""),
            field(b""),
            field(&ca_key),
            field(&[1; 83]),
        ]
        .concat()
    }

    fn read(bytes: &[u8]) -> Option<Certificate> {
        Certificate::parse("ssh-ed25519-cert-v01@openssh.com", &BASE64.encode(bytes))
    }

    #[test]
    fn certificate_yields_subject_and_ca() {
        let found = read(&certificate(USER_CERT_TYPE)).expect("a certificate");
        assert_eq!(found.name, "olena");
        assert!(found.ca_key.starts_with("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI"));
        assert_eq!(read(&certificate(2)), None, "a host certificate is rejected");
    }

    /// A certificate for a hardware key, generated with
    /// `ssh-keygen -s authority -I olena -n olena -V 20260101000000Z:20270101000000Z`.
    const HARDWARE_CERTIFICATE: (&str, &str) = (
        "sk-ssh-ed25519-cert-v01@openssh.com",
        "AAAAI3NrLXNzaC1lZDI1NTE5LWNlcnQtdjAxQG9wZW5zc2guY29tAAAAIEQ/7o4opznU5fagnO9Xz8cfm2/DSYlmuc7PNOGA95tHAAAAIHl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5AAAABHNzaDoAAAAAAAAAAAAAAAEAAAAFb2xlbmEAAAAJAAAABW9sZW5hAAAAAGlVuQAAAAAAazbsgAAAAAAAAACCAAAAFXBlcm1pdC1YMTEtZm9yd2FyZGluZwAAAAAAAAAXcGVybWl0LWFnZW50LWZvcndhcmRpbmcAAAAAAAAAFnBlcm1pdC1wb3J0LWZvcndhcmRpbmcAAAAAAAAACnBlcm1pdC1wdHkAAAAAAAAADnBlcm1pdC11c2VyLXJjAAAAAAAAAAAAAAAzAAAAC3NzaC1lZDI1NTE5AAAAILdiWSm28WvHkCmVoUF985cAatwz/AKky7I+89clEQzfAAAAUwAAAAtzc2gtZWQyNTUxOQAAAEB0/ji74PmJytUSjNvO29/SIP8/gIm8/w1h3Bl5UILpvKVKmSHHAfONZrax45YXgm8uJJfQF9Lz2UsZfvni+woI",
    );

    #[test]
    fn hardware_key_certificate_yields_validity_period() {
        let (kind, key) = HARDWARE_CERTIFICATE;
        let found = Certificate::parse(kind, key).expect("a certificate");
        let valid = (found.valid_from, found.valid_until);
        assert_eq!((found.name.as_str(), valid), ("olena", (1_767_225_600, 1_798_761_600)));
        assert_eq!(
            found.ca_key,
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILdiWSm28WvHkCmVoUF985cAatwz/AKky7I+89clEQzf"
        );
    }

    #[test]
    fn truncated_or_corrupted_certificate_does_not_panic() {
        let whole = certificate(USER_CERT_TYPE);
        let ca_key = whole.len() - 87;
        for end in 0..ca_key {
            assert_eq!(read(&whole[..end]), None, "{end}");
        }
        for at in 0..whole.len() {
            for byte in [0, 1, 0x7f, 0xff] {
                let mut changed = whole.clone();
                changed[at] = byte;
                drop(read(&changed));
            }
        }
    }
}
