//! Formats audit entries for syslog and sends them to a log server.

use std::io::{self, Write};
use std::net::{Shutdown, TcpStream, ToSocketAddrs};
use std::os::unix::net::UnixDatagram;
use std::time::Duration;

use jiff::Timestamp;
use rustix::io::Errno;
use serde_json::Value;

use crate::audit_log::AuditRow;

/// The RFC 5424 priority of a successful command: facility "log audit", severity "notice".
/// Rejections have severity "warning".
const PRIORITY_SUCCESS: u8 = 13 * 8 + 5;
const PRIORITY_REJECTED: u8 = 13 * 8 + 4;
/// The timeout for connecting to, writing to and reading from the syslog server.
const IO_TIMEOUT: Duration = Duration::from_secs(10);

/// The maximum size of an audit entry that is truncated for syslog, in bytes. rsyslog accepts 8 KiB
/// by default.
const TRUNCATED_BYTES_MAX: usize = 8_000;
/// The maximum number of characters per string in an audit entry that is truncated for syslog.
const TRUNCATED_CHARS_MAX: usize = 200;

fn severity(entry: &AuditRow) -> u8 {
    if entry.refused.is_some() { PRIORITY_REJECTED } else { PRIORITY_SUCCESS }
}

/// Formats an entry and its JSON as an RFC 5424 line.
pub(super) fn syslog_line(entry: &AuditRow, json: &str, cluster: &str) -> String {
    let severity = severity(entry);
    let time = i64::try_from(entry.at_ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    let time = time.map_or_else(|| "-".to_owned(), |time| time.to_string());
    format!("<{severity}>1 {time} {} quorumcall - audit - {json}", host_name(cluster))
}

/// Converts the cluster's name to an RFC 5424 HOSTNAME: at most 255 printable ASCII characters. `{`
/// is removed because readers of an export take the first `{` as the start of the JSON.
fn host_name(cluster: &str) -> String {
    let ascii = deunicode::deunicode(cluster);
    let words = ascii.split(|c: char| !c.is_ascii_graphic() || c == '{');
    let mut name = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join("-");
    name.truncate(255);
    if name.is_empty() { "-".to_owned() } else { name }
}

/// Sends audit entries to a syslog server, at a local socket path or at `HOST:PORT`.
pub(super) fn send(server: &str, entries: &[(AuditRow, String)], cluster: &str) -> io::Result<()> {
    match entries.is_empty() {
        true => Ok(()),
        false if server.starts_with('/') => send_local(server, entries),
        false => send_by_tcp(server, entries, cluster),
    }
}

/// Sends audit entries to a local socket in the format of syslog(3), because rsyslog and journald
/// do not parse RFC 5424 headers on local sockets.
fn send_local(socket: &str, entries: &[(AuditRow, String)]) -> io::Result<()> {
    let server = UnixDatagram::unbound()?;
    server.connect(socket)?;
    server.set_write_timeout(Some(IO_TIMEOUT))?;
    for (entry, json) in entries {
        let severity = severity(entry);
        let send = |json: &str| server.send(format!("<{severity}>quorumcall: {json}").as_bytes());
        match send(json) {
            Err(error) if is_too_long(&error) => send(&truncate_entry(json)?)?,
            sent => sent?,
        };
    }
    Ok(())
}

/// Returns whether the datagram exceeded the socket buffer (208 KiB on Linux). Datagrams cannot be
/// split.
fn is_too_long(error: &io::Error) -> bool {
    matches!(Errno::from_io_error(error), Some(Errno::MSGSIZE | Errno::NOBUFS))
}

/// Truncates an entry and marks it as `cut`: long strings end with `…`, and changes that do not fit
/// are dropped.
fn truncate_entry(json: &str) -> serde_json::Result<String> {
    let mut entry: Value = serde_json::from_str(json)?;
    if let Some(fields) = entry.as_object_mut() {
        // A shortened entry cannot be verified.
        fields.retain(|name, _| !super::line::PROOF_FIELDS.contains(&name.as_str()));
    }
    shorten(&mut entry);
    entry["cut"] = true.into();
    let changes = entry["changes"].take();
    let mut room = TRUNCATED_BYTES_MAX.saturating_sub(entry.to_string().len());
    let fitting = changes.as_array().into_iter().flatten().take_while(|change| {
        let length = change.to_string().len() + 1;
        let fits = length <= room;
        room = room.saturating_sub(length);
        fits
    });
    entry["changes"] = fitting.cloned().collect();
    Ok(entry.to_string())
}

fn shorten(value: &mut Value) {
    match value {
        Value::String(text) => {
            if let Some((end, _)) = text.char_indices().nth(TRUNCATED_CHARS_MAX) {
                text.truncate(end);
                text.push('…');
            }
        }
        Value::Array(all) => all.iter_mut().for_each(shorten),
        Value::Object(fields) => fields.values_mut().for_each(shorten),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

/// Sends audit entries to a syslog server over TCP with RFC 6587 octet counting, and waits until
/// the server has read everything.
fn send_by_tcp(address: &str, entries: &[(AuditRow, String)], cluster: &str) -> io::Result<()> {
    let mut lines = Vec::new();
    for (entry, json) in entries {
        let line = syslog_line(entry, json, cluster);
        // The line feed is part of the frame. Receivers that ignore the length, such as syslog-ng's
        // `network()`, split on it.
        writeln!(lines, "{} {line}", line.len() + 1)?;
    }
    let mut server = connect(address)?;
    server.set_write_timeout(Some(IO_TIMEOUT))?;
    server.set_read_timeout(Some(IO_TIMEOUT))?;
    server.write_all(&lines)?;
    server.shutdown(Shutdown::Write)?;
    // The server sends nothing, but closes the connection once it has read to the end.
    io::copy(&mut server, &mut io::sink())?;
    Ok(())
}

/// Connects to the first reachable address of `host`, given as `HOST:PORT`.
fn connect(host: &str) -> io::Result<TcpStream> {
    let mut failure = io::Error::from(io::ErrorKind::NotFound);
    for address in host.to_socket_addrs()? {
        match TcpStream::connect_timeout(&address, IO_TIMEOUT) {
            Ok(server) => return Ok(server),
            Err(error) => failure = error,
        }
    }
    Err(failure)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_cluster_name_becomes_a_host_name() {
        for (cluster, host) in [
            ("Three cities", "Three-cities"),
            ("Одеса", "Odesa"),
            ("centre.example", "centre.example"),
            (" a {b ", "a-b"),
            ("", "-"),
        ] {
            assert_eq!(host_name(cluster), host);
        }
    }
}
