//! A webhook receiver.

use std::collections::BTreeMap;
use std::io::{self, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::mpsc;

use serde_json::Value;

/// A received webhook request.
pub struct Delivery {
    /// The request's HTTP headers, keyed by lower-case name.
    pub headers: BTreeMap<String, String>,
    pub body: Vec<u8>,
}

impl Delivery {
    pub fn event(&self) -> Value {
        serde_json::from_slice(&self.body).expect("JSON")
    }
}

/// Reads one webhook request. Fails if the gateway was killed mid-request, in which case another
/// gateway redelivers the event.
fn read_delivery(
    mut stream: BufReader<TcpStream>,
    accepts: impl Fn(&Delivery) -> bool,
) -> io::Result<Delivery> {
    let (_, headers) = test_support::read_http_head(&mut stream)?;
    let length = headers.get("content-length").ok_or(io::ErrorKind::UnexpectedEof)?;
    let mut body = vec![0; length.parse().expect("a number")];
    stream.read_exact(&mut body)?;
    let delivery = Delivery { headers, body };
    let status = if accepts(&delivery) { "204 No Content" } else { "422 Unprocessable Content" };
    let response = format!("HTTP/1.1 {status}\r\nConnection: close\r\n\r\n");
    stream.get_mut().write_all(response.as_bytes())?;
    Ok(delivery)
}

/// Starts a webhook receiver that accepts every event. Returns its address and a channel of the
/// received requests.
pub fn start_receiver() -> (String, mpsc::Receiver<Delivery>) {
    start_selective_receiver(|_| true)
}

/// Like [`start_receiver`], but rejects the requests for which `accepts` returns `false`.
pub fn start_selective_receiver(
    accepts: impl Fn(&Delivery) -> bool + Send + 'static,
) -> (String, mpsc::Receiver<Delivery>) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("bound").to_string();
    let (sender, events) = mpsc::channel();
    std::thread::spawn(move || {
        for stream in listener.incoming() {
            let stream = BufReader::new(stream.expect("a connection"));
            let Ok(delivery) = read_delivery(stream, &accepts) else { continue };
            // The test may already have finished.
            let _ = sender.send(delivery);
        }
    });
    (address, events)
}
