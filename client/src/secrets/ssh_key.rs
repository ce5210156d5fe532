//! SSH public keys as users supply them.

use acd::ssh_key::PublicKey;
use acd::text::Label;
use data_encoding::{BASE64, BASE64_NOPAD};
use ring::digest::{SHA256, digest};

const RFC_4716_BEGIN: &str = "---- BEGIN SSH2 PUBLIC KEY ----";
const RFC_4716_END: &str = "---- END SSH2 PUBLIC KEY ----";

/// An SSH public key with its comment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SshPublicKey {
    /// The key, as the cluster stores it.
    pub key: PublicKey,
    /// The comment, if there is one that fits a label.
    pub comment: Option<Label>,
}

/// Why a text is not a usable SSH public key. The message never quotes the text, which may be secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum SshKeyError {
    /// The text is a private key.
    #[error("this is a private key, which must stay secret: enter the contents of its .pub file")]
    Private,
    /// The text has more than one line.
    #[error("enter one key, on one line")]
    SeveralLines,
    /// The key's type is insecure or unknown, or the key is a certificate.
    #[error("this type of key is not supported: create one with `ssh-keygen -t ed25519`")]
    Unsupported,
    /// The key is incomplete or damaged.
    #[error("expected the whole contents of a .pub file, such as `ssh-ed25519 AAAA… olena@laptop`")]
    Malformed,
}

impl SshPublicKey {
    /// Parses an OpenSSH `.pub` file, or the RFC 4716 file that PuTTYgen saves.
    ///
    /// # Errors
    ///
    /// Returns what is wrong with `text`.
    pub fn parse(text: &str) -> Result<Self, SshKeyError> {
        let text = text.trim_start_matches('\u{feff}').trim();
        if text.contains("PRIVATE KEY") || text.contains("PuTTY-User-Key-File") {
            return Err(SshKeyError::Private);
        }
        if let Some(body) = text.strip_prefix(RFC_4716_BEGIN) {
            return Self::parse_rfc_4716(body.strip_suffix(RFC_4716_END).unwrap_or_default());
        }
        if text.contains('\n') {
            return Err(SshKeyError::SeveralLines);
        }
        let (kind, rest) = text.split_once([' ', '\t']).ok_or(SshKeyError::Malformed)?;
        let rest = rest.trim_start();
        let (encoded, comment) = rest.split_once([' ', '\t']).unwrap_or((rest, ""));
        let parsed = Self::decode(encoded, comment)?;
        let has_kind = parsed.key.as_str().split(' ').next() == Some(kind);
        if has_kind { Ok(parsed) } else { Err(SshKeyError::Malformed) }
    }

    fn parse_rfc_4716(body: &str) -> Result<Self, SshKeyError> {
        let body = body.replace('\r', "").replace("\\\n", "");
        let (headers, data): (Vec<_>, Vec<_>) =
            body.lines().map(str::trim).partition(|line| line.contains(':'));
        let comment = headers.iter().find_map(|header| header.strip_prefix("Comment:"));
        Self::decode(&data.concat(), comment.unwrap_or_default().trim().trim_matches('"'))
    }

    /// Checks the key's structure, because `sshd` would silently never match a truncated key.
    fn decode(encoded: &str, comment: &str) -> Result<Self, SshKeyError> {
        let bytes = BASE64.decode(encoded.as_bytes()).map_err(|_| SshKeyError::Malformed)?;
        let (kind, mut rest) = split_field(&bytes).ok_or(SshKeyError::Malformed)?;
        let kind = str::from_utf8(kind).map_err(|_| SshKeyError::Malformed)?;
        let key = PublicKey::new(&format!("{kind} {encoded}"));
        let key = key.map_err(|_| SshKeyError::Unsupported)?;
        // A hardware key also names its application.
        let fields = if kind.contains("ed25519") { 1 } else { 2 };
        for _ in 0..fields + usize::from(kind.starts_with("sk-")) {
            rest = split_field(rest).ok_or(SshKeyError::Malformed)?.1;
        }
        let comment = Label::new(comment.trim()).ok();
        if rest.is_empty() { Ok(Self { key, comment }) } else { Err(SshKeyError::Malformed) }
    }

    /// Returns the fingerprint of a stored key, in the format of `ssh-keygen -l`.
    pub fn fingerprint(key: &str) -> String {
        let bytes = key.split(' ').nth(1).and_then(|key| BASE64.decode(key.as_bytes()).ok());
        let hash = digest(&SHA256, &bytes.unwrap_or_default());
        format!("SHA256:{}", BASE64_NOPAD.encode(hash.as_ref()))
    }
}

/// Splits a length-prefixed string (RFC 4251, section 5) from the following bytes.
fn split_field(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = bytes.split_first_chunk()?;
    rest.split_at_checked(usize::try_from(u32::from_be_bytes(*length)).ok()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    const ENCODED: &str = "AAAAC3NzaC1lZDI1NTE5AAAAIHl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5";

    fn encode(fields: &[&str]) -> String {
        let field = |it: &&str| [&(it.len() as u32).to_be_bytes()[..], it.as_bytes()].concat();
        let bytes: Vec<u8> = fields.iter().flat_map(field).collect();
        format!("{} {}", fields[0], BASE64.encode(&bytes))
    }

    #[test]
    fn openssh_and_putty_files_give_the_same_key() {
        let (head, tail) = ENCODED.split_at(64);
        let putty = format!(
            "{RFC_4716_BEGIN}\r\nComment: \"Olena's \\\r\nlaptop\"\r\n{head}\r\n{tail}\r\n{RFC_4716_END}\r\n"
        );
        for text in [format!("\u{feff}ssh-ed25519  {ENCODED} Olena's laptop\r\n"), putty] {
            let SshPublicKey { key, comment } = SshPublicKey::parse(&text).unwrap();
            assert_eq!(key.as_str(), format!("ssh-ed25519 {ENCODED}"));
            assert_eq!(comment.unwrap().as_str(), "Olena's laptop");
        }
    }

    #[test]
    fn every_supported_type_needs_all_its_fields() {
        for fields in [
            &["ssh-ed25519", "key"][..],
            &["ssh-rsa", "e", "n"],
            &["ecdsa-sha2-nistp256", "curve", "point"],
            &["sk-ssh-ed25519@openssh.com", "key", "ssh:"],
            &["sk-ecdsa-sha2-nistp256@openssh.com", "curve", "point", "ssh:"],
        ] {
            assert_eq!(SshPublicKey::parse(&encode(fields)).unwrap().comment, None);
            let short = encode(&fields[..fields.len() - 1]);
            assert_eq!(SshPublicKey::parse(&short), Err(SshKeyError::Malformed));
        }
    }

    #[test]
    fn common_mistakes_have_their_own_errors() {
        let key = format!("ssh-ed25519 {ENCODED}");
        for (text, error) in [
            ("-----BEGIN OPENSSH PRIVATE KEY-----\nb3Bl".to_owned(), SshKeyError::Private),
            ("PuTTY-User-Key-File-3: ssh-ed25519\nEncryption: none".into(), SshKeyError::Private),
            (format!("{key}\n{key}"), SshKeyError::SeveralLines),
            (encode(&["ssh-dss", "p", "q", "g", "y"]), SshKeyError::Unsupported),
            (encode(&["ssh-ed25519-cert-v01@openssh.com", "nonce"]), SshKeyError::Unsupported),
            (key[..key.len() - 4].to_owned(), SshKeyError::Malformed),
            (format!("ssh-rsa {ENCODED}"), SshKeyError::Malformed),
            (format!("restrict {key}"), SshKeyError::Malformed),
            (format!("quorumcall-key {}", "0f".repeat(32)), SshKeyError::Malformed),
            (String::new(), SshKeyError::Malformed),
        ] {
            assert_eq!(SshPublicKey::parse(&text), Err(error), "{text}");
        }
    }
}
