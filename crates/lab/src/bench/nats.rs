//! Comparison load for NATS JetStream: acknowledged 200-byte messages to a stream with three
//! replicas, with the same driver and concurrency.
//!
//! The NATS protocol consists of text lines, some followed by a payload (docs.nats.io, "Client
//! Protocol"). Only the required subset of it and of JetStream's JSON is implemented.

use std::collections::{BTreeMap, HashMap};
use std::time::{Duration, Instant};

use bytes::{Buf, Bytes, BytesMut};
use cli::Failure;
use serde::Deserialize;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::drive::{Load, LoadStats};
use super::failures::comparison_failed;

const VALUE_BYTES: usize = 200;
const REPLICAS: u32 = 3;
/// The size limit of the benchmark's JetStream stream in bytes, beyond which NATS drops the oldest
/// messages.
const STREAM_BYTES_MAX: u64 = 1 << 30;
/// Timeout for connecting to NATS and for creating the JetStream stream.
const SETUP_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) struct Nats {
    connection: TcpStream,
    received: BytesMut,
    to_send: Vec<u8>,
    /// Base name of the stream, its subject and the reply inbox.
    name: String,
    /// Scheduled send times of unacknowledged messages, by number.
    in_flight: HashMap<u64, Instant>,
    published: u64,
    counts: LoadStats,
}

/// The fields of a JetStream response that the benchmark uses.
#[derive(Deserialize)]
struct JetStreamResponse {
    error: Option<ApiError>,
}

#[derive(Deserialize)]
struct ApiError {
    description: String,
}

impl Nats {
    /// Connects and creates a stream.
    pub(super) async fn open(endpoint: &str) -> Result<Self, Failure> {
        let connecting = timeout(SETUP_TIMEOUT, TcpStream::connect(endpoint)).await;
        let connection =
            connecting.map_err(|_| failed("no response before the timeout"))?.map_err(failed)?;
        connection.set_nodelay(true).map_err(failed)?;
        let name = format!("quorumcall-bench-{:08x}", rand::random::<u32>());
        let mut nats = Self {
            connection,
            received: BytesMut::new(),
            to_send: Vec::new(),
            name,
            in_flight: HashMap::new(),
            published: 0,
            counts: LoadStats::new(),
        };
        let options = r#"{"verbose":false,"pedantic":false,"headers":true,"no_responders":true}"#;
        let hello = format!("CONNECT {options}\r\nSUB _INBOX.{}.* 1\r\n", nats.name);
        nats.to_send.extend_from_slice(hello.as_bytes());
        let stream = serde_json::json!({
            "name": nats.name,
            "subjects": [nats.name],
            "storage": "file",
            "num_replicas": REPLICAS,
            "max_bytes": STREAM_BYTES_MAX,
            "discard": "old",
        });
        nats.request("CREATE", &stream.to_string()).await?;
        Ok(nats)
    }

    /// Deletes the stream.
    pub(super) async fn close(mut self) -> Result<(), Failure> {
        self.request("DELETE", "").await
    }

    /// Sends a stream management request, such as `DELETE`, to JetStream.
    async fn request(&mut self, operation: &str, payload: &str) -> Result<(), Failure> {
        let subject = format!("$JS.API.STREAM.{operation}.{}", self.name);
        self.publish(&subject, Instant::now(), payload.as_bytes());
        self.flush().await?;
        let answered = timeout(SETUP_TIMEOUT, self.next()).await;
        answered.map_err(|_| failed(format!("no response to {subject}")))?.map(drop)
    }

    fn publish(&mut self, subject: &str, due: Instant, payload: &[u8]) {
        self.published += 1;
        let (name, number, length) = (&self.name, self.published, payload.len());
        let line = format!("PUB {subject} _INBOX.{name}.{number} {length}\r\n");
        self.to_send.extend_from_slice(line.as_bytes());
        self.to_send.extend_from_slice(payload);
        self.to_send.extend_from_slice(b"\r\n");
        self.in_flight.insert(number, due);
    }

    /// Processes the buffered responses and returns their number.
    fn process_responses(&mut self) -> Result<u64, Failure> {
        let mut done = 0;
        while let Some(frame) = Frame::take(&mut self.received).map_err(failed)? {
            match frame {
                Frame::Other => {}
                Frame::Ping => self.to_send.extend_from_slice(b"PONG\r\n"),
                Frame::Message { number, body } => {
                    let answer: JetStreamResponse =
                        serde_json::from_slice(&body).map_err(failed)?;
                    if let Some(ApiError { description }) = answer.error {
                        return Err(failed(description));
                    }
                    if let Some(due) = self.in_flight.remove(&number) {
                        self.counts.committed += 1;
                        self.counts.commands.record(due.elapsed());
                        done += 1;
                    }
                }
            }
        }
        Ok(done)
    }
}

impl Load for Nats {
    fn start_unit(&mut self, due: Instant) {
        let subject = self.name.clone();
        self.publish(&subject, due, &[b'x'; VALUE_BYTES]);
    }

    async fn flush(&mut self) -> Result<(), Failure> {
        self.connection.write_all(&self.to_send).await.map_err(failed)?;
        self.to_send.clear();
        Ok(())
    }

    async fn next(&mut self) -> Result<u64, Failure> {
        loop {
            let done = self.process_responses()?;
            if done > 0 {
                return Ok(done);
            }
            if self.connection.read_buf(&mut self.received).await.map_err(failed)? == 0 {
                return Err(failed("the connection was closed"));
            }
        }
    }

    fn counts(&mut self) -> &mut LoadStats {
        &mut self.counts
    }
}

/// A protocol message from the server.
#[derive(Debug, PartialEq)]
enum Frame {
    /// The response to message `number`.
    Message {
        number: u64,
        body: Bytes,
    },
    Ping,
    /// A message that needs no reply.
    Other,
}

impl Frame {
    /// Removes the first frame from the buffer. Returns `None` if it is incomplete.
    fn take(received: &mut BytesMut) -> Result<Option<Self>, String> {
        let Some(end) = received.windows(2).position(|two| two == b"\r\n") else { return Ok(None) };
        let line = String::from_utf8_lossy(&received[..end]).into_owned();
        let mut words = line.split(' ');
        let verb = words.next().unwrap_or_default();
        let (has_headers, is_message) = (verb == "HMSG", matches!(verb, "MSG" | "HMSG"));
        if !is_message {
            received.advance(end + 2);
            return match verb {
                "-ERR" => Err(line),
                "PING" => Ok(Some(Self::Ping)),
                _ => Ok(Some(Self::Other)),
            };
        }
        let number = words.next().and_then(|to| to.rsplit('.').next()?.parse().ok());
        let length = words.next_back().and_then(|length| length.parse::<usize>().ok());
        let (Some(number), Some(length)) = (number, length) else { return Err(line) };
        if received.len() < end + 2 + length + 2 {
            return Ok(None);
        }
        received.advance(end + 2);
        let body = received.split_to(length).freeze();
        received.advance(2);
        if has_headers {
            // The only message with headers here is the "no responders" status: no stream accepted
            // the message.
            return Err(String::from_utf8_lossy(&body).trim().to_owned());
        }
        Ok(Some(Self::Message { number, body }))
    }
}

fn failed(why: impl ToString) -> Failure {
    comparison_failed("NATS", why.to_string())
}

/// Returns a description of the NATS comparison workload, for the report.
pub(super) fn report_description() -> BTreeMap<&'static str, &'static str> {
    let unit = "message of 200 bytes to a stream of three replicas, acknowledged, no TLS";
    BTreeMap::from([("system", "nats"), ("unit", unit)])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn frames(bytes: &[u8]) -> Vec<Result<Option<Frame>, String>> {
        let mut received = BytesMut::from(bytes);
        std::iter::from_fn(|| {
            let frame = Frame::take(&mut received);
            (frame != Ok(None)).then_some(frame)
        })
        .collect()
    }

    #[test]
    fn frames_are_parsed_only_when_complete() {
        let bytes = b"INFO {}\r\nPING\r\nMSG _INBOX.a.17 1 11\r\n{\"seq\": 4}\n\r\n";
        let body = Bytes::from_static(b"{\"seq\": 4}\n");
        let all = [Frame::Other, Frame::Ping, Frame::Message { number: 17, body }];
        assert_eq!(frames(bytes), all.map(|frame| Ok(Some(frame))));
        for cut in 0..bytes.len() {
            assert!(frames(&bytes[..cut]).len() < 3, "{cut}");
        }
    }

    #[test]
    fn errors_carry_server_text() {
        let no_responders = b"HMSG _INBOX.a.1 1 16 16\r\nNATS/1.0 503\r\n\r\n\r\n";
        assert_eq!(frames(no_responders), [Err("NATS/1.0 503".to_owned())]);
        let error_line = "-ERR 'Authorization Violation'";
        assert_eq!(frames(format!("{error_line}\r\n").as_bytes()), [Err(error_line.to_owned())]);
    }
}
