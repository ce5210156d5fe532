//! An output stream with a stalled reader.

use std::io::Write;
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;

/// Returns a socket pair with a full buffer, which simulates a stalled journald connection. A
/// process that writes to the returned descriptor blocks until the returned stream is read. The
/// buffer is filled with spaces.
///
/// # Panics
///
/// Panics if the sockets cannot be created.
pub fn stalled_socket_pair() -> (UnixStream, OwnedFd) {
    let (reader, mut writer) = UnixStream::pair().expect("a connection");
    writer.set_nonblocking(true).expect("a connection");
    while writer.write(&[b' '; 1_000]).is_ok() {}
    writer.set_nonblocking(false).expect("a connection");
    (reader, writer.into())
}
