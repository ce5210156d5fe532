//! `quorumcall report mail`: sends files through the local `sendmail`.
//!
//! The message is built by hand because `lettre`, even with only its builder, adds 25 crates,
//! mostly for internationalised domain names.

use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use clap::Args;
use data_encoding::BASE64;
use i18n::tr;

use crate::failure::{ErrorCode, Failure};

/// The maximum total size of the attachments. Most mail systems accept 25 MB, of which Base64
/// overhead takes a quarter.
const FILES_BYTES_MAX: u64 = 18_000_000;
/// The length of a line of encoded data (RFC 2045, section 6.8).
const ENCODED_LINE_LENGTH: usize = 76;
/// The maximum size of a header's encoded word, in bytes before encoding (RFC 2047, section 2).
const ENCODED_WORD_BYTES_MAX: usize = 42;
/// The MIME boundary, which cannot occur in Base64 data.
const BOUNDARY: &str = "=_quorumcall_report";

/// Arguments of `quorumcall report mail`.
#[derive(Debug, Args)]
pub struct MailArgs {
    /// Recipient addresses, separated by commas.
    #[arg(long = "to", value_name = "ADDRESS", value_parser = parse_address, value_delimiter = ',', required = true, num_args = 1)]
    pub recipients: Vec<String>,
    /// Subject line.
    #[arg(long, value_name = "TEXT", value_parser = parse_subject, default_value = "Contact centre reports")]
    pub subject: String,
    /// Path of a sendmail-compatible program.
    #[arg(long, value_name = "PROGRAM", default_value = "/usr/sbin/sendmail")]
    pub sendmail: PathBuf,
    /// Files to attach.
    #[arg(value_name = "FILE", required = true)]
    pub files: Vec<PathBuf>,
}

fn parse_address(text: &str) -> Result<String, String> {
    let is_plain =
        text.bytes().all(|byte| byte.is_ascii_graphic() && !br#"<>()[]:;,\""#.contains(&byte));
    let has_both =
        text.split_once('@').is_some_and(|(who, host)| !who.is_empty() && !host.is_empty());
    match is_plain && has_both && text.len() <= 254 {
        true => Ok(text.into()),
        false => Err(tr!("mail-address-invalid").into()),
    }
}

fn parse_subject(text: &str) -> Result<String, String> {
    match text.chars().any(char::is_control) || text.len() > 200 {
        true => Err(tr!("mail-subject-invalid").into()),
        false => Ok(text.into()),
    }
}

pub(super) fn run(args: &MailArgs) -> Result<String, Failure> {
    let mut files = Vec::new();
    let mut left = FILES_BYTES_MAX;
    for path in &args.files {
        // A pipe has no size, so the limit applies to what is read.
        let mut bytes = Vec::new();
        let size = proto::files::open(path)
            .and_then(|file| file.take(left + 1).read_to_end(&mut bytes))
            .map_err(|error| Failure::read_failed(path, &error))?;
        left = left.checked_sub(size as u64).ok_or_else(|| {
            let megabytes = FILES_BYTES_MAX / 1_000_000;
            mail_failure(tr!("mail-too-large-cause", megabytes), tr!("mail-too-large-remedy"))
        })?;
        files.push((name_of(path), bytes));
    }
    let message = build_message(&args.recipients, &args.subject, &files);
    send(&args.sendmail, &message)?;
    Ok(tr!("mail-sent", recipients = args.recipients.join(", ")) + "\n")
}

fn name_of(path: &Path) -> String {
    // Reports write CSV to standard output.
    if proto::files::is_stdin(path) {
        return "report.csv".to_owned();
    }
    path.file_name().map_or_else(String::new, |name| name.to_string_lossy().into_owned())
}

/// Builds the message for `sendmail -t`, which reads the recipients from it and adds the sender and
/// date.
fn build_message(recipients: &[String], subject: &str, files: &[(String, Vec<u8>)]) -> String {
    let list: String = files.iter().map(|(name, _)| format!("{name}\n")).collect();
    let mut message = format!(
        "To: {}\nSubject: {}\nMIME-Version: 1.0\nAuto-Submitted: auto-generated\n\
         Content-Type: multipart/mixed; boundary=\"{BOUNDARY}\"\n\n",
        recipients.join(",\n "),
        encode_header(subject),
    );
    append_mime_part(&mut message, "text/plain; charset=utf-8", "inline", list.as_bytes());
    for (name, bytes) in files {
        let kind = match Path::new(name).extension().and_then(|ending| ending.to_str()) {
            Some("csv") => "text/csv; charset=utf-8",
            Some("xlsx") => "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
            _ => "application/octet-stream",
        };
        append_mime_part(
            &mut message,
            kind,
            &format!("attachment; {}", encode_file_name(name)),
            bytes,
        );
    }
    message.push_str(&format!("--{BOUNDARY}--\n"));
    message
}

fn append_mime_part(message: &mut String, kind: &str, place: &str, bytes: &[u8]) {
    message.push_str(&format!(
        "--{BOUNDARY}\nContent-Type: {kind}\nContent-Disposition: {place}\n\
         Content-Transfer-Encoding: base64\n\n"
    ));
    // Each chunk encodes to one full line.
    for line in bytes.chunks(ENCODED_LINE_LENGTH / 4 * 3) {
        message.push_str(&BASE64.encode(line));
        message.push('\n');
    }
}

/// Encodes non-ASCII header text (RFC 2047).
fn encode_header(text: &str) -> String {
    if text.is_ascii() {
        return text.into();
    }
    let mut words = vec![String::new()];
    for char in text.chars() {
        if words.last().is_some_and(|word| word.len() + char.len_utf8() > ENCODED_WORD_BYTES_MAX) {
            words.push(String::new());
        }
        if let Some(word) = words.last_mut() {
            word.push(char);
        }
    }
    let words = words.iter().map(|word| format!("=?utf-8?B?{}?=", BASE64.encode(word.as_bytes())));
    words.collect::<Vec<_>>().join("\n ")
}

/// Encodes a `filename` parameter (RFC 2231).
fn encode_file_name(name: &str) -> String {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-._".contains(&byte);
    if name.bytes().all(is_plain) {
        return format!("filename=\"{name}\"");
    }
    let bytes = name.bytes().map(|byte| match is_plain(byte) {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    });
    format!("filename*=utf-8''{}", bytes.collect::<String>())
}

fn send(program: &Path, message: &str) -> Result<(), Failure> {
    let not_run = |error: io::Error| {
        mail_failure(
            tr!("mail-sendmail-missing-cause", program = program.display(), error),
            tr!("mail-sendmail-missing-remedy"),
        )
    };
    let mut child = Command::new(program)
        // `-odi` makes Exim deliver before it exits. Otherwise systemd kills its delivery process
        // with the service.
        .args(["-odi", "-i", "-t"])
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .spawn()
        .map_err(not_run)?;
    // `sendmail` normally reads all its input. If it stops early, it prints the reason itself.
    let written =
        child.stdin.take().map_or(Ok(()), |mut stdin| stdin.write_all(message.as_bytes()));
    let status = child.wait().map_err(not_run)?;
    let why = match (status.success(), written) {
        (true, Ok(())) => return Ok(()),
        (true, Err(error)) => error.to_string(),
        (false, _) => {
            tr!("mail-sendmail-failed-cause", program = program.display(), status)
        }
    };
    Err(mail_failure(why, tr!("mail-sendmail-failed-remedy")))
}

fn mail_failure(why: String, remedy: &str) -> Failure {
    let what = tr!("mail-not-sent");
    Failure::new(ErrorCode::Mail, what, why, remedy)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    #[test]
    fn addresses_and_subjects_cannot_inject_headers() {
        assert!(parse_address("noc+reports@example.com").is_ok());
        for invalid in ["noc", "@example.com", "a@b c@d", "a@b\nBcc: c@d", "A <a@b>", "a@b;c@d"] {
            assert!(parse_address(invalid).is_err(), "{invalid}");
        }
        assert!(parse_subject("one\ntwo").is_err());
    }

    #[test]
    fn non_ascii_names_and_subjects_are_encoded() {
        assert_eq!(encode_header("Reports"), "Reports");
        let encoded = encode_header("Звіти контакт-центру за вчорашній день");
        let words = encoded.split("\n ").map(|word| {
            assert!(word.len() <= 75, "exceeds the RFC 2047 length limit: {word}");
            let word = word.strip_prefix("=?utf-8?B?").and_then(|word| word.strip_suffix("?="));
            String::from_utf8(BASE64.decode(word.unwrap().as_bytes()).unwrap()).unwrap()
        });
        assert_eq!(words.collect::<String>(), "Звіти контакт-центру за вчорашній день");
        assert_eq!(encode_file_name("queues.xlsx"), "filename=\"queues.xlsx\"");
        assert_eq!(encode_file_name("a\"б.csv"), "filename*=utf-8''a%22%D0%B1.csv");
    }

    #[test]
    fn sendmail_receives_message_with_attachments() {
        let dir = tempfile::tempdir().unwrap();
        let (program, got) = (dir.path().join("sendmail"), dir.path().join("got"));
        let script =
            format!("#!/bin/sh\n[ \"$*\" = \"-odi -i -t\" ] && cat >'{}'\n", got.display());
        fs::write(&program, script).unwrap();
        fs::set_permissions(&program, fs::Permissions::from_mode(0o755)).unwrap();
        let file = dir.path().join("queues.csv");
        fs::write(&file, "a,b\r\n".repeat(40)).unwrap();
        let args = MailArgs {
            recipients: vec!["a@example.com".into(), "b@example.com".into()],
            subject: "Reports".into(),
            sendmail: program.clone(),
            files: vec![file.clone()],
        };
        assert_eq!(run(&args).unwrap(), "sent to a@example.com, b@example.com\n");
        let message = fs::read_to_string(&got).unwrap();
        assert!(message.starts_with("To: a@example.com,\n b@example.com\nSubject: Reports\n"));
        assert!(message.lines().all(|line| line.len() <= 78));
        let (_, attached) = message.split_once("filename=\"queues.csv\"").unwrap();
        let (_, data) = attached.split_once("\n\n").unwrap();
        let (data, _) = data.split_once("\n--").unwrap();
        let data = BASE64.decode(data.replace('\n', "").as_bytes()).unwrap();
        assert_eq!(data, fs::read(&file).unwrap());

        fs::write(&program, "#!/bin/sh\nexit 75\n").unwrap();
        let failure = run(&args).unwrap_err();
        assert!(failure.code == ErrorCode::Mail && failure.why.contains("75"), "{failure}");
        let missing = MailArgs { sendmail: dir.path().join("none"), ..args };
        assert!(run(&missing).unwrap_err().why.contains("cannot run "));
    }
}
