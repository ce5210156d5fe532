//! Comparison load for etcd: 200-byte puts, with the same driver and concurrency.
//!
//! Only `etcdserverpb.KV/Put` is called. Its two messages are declared here using the field numbers
//! from etcd's `rpc.proto`. The response body is ignored.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use cli::Failure;
use futures::future::BoxFuture;
use futures::stream::{FuturesUnordered, StreamExt};
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::{Channel, Endpoint};
use tonic::{Request, Status};
use tonic_prost::ProstCodec;

use super::drive::{Load, LoadStats};
use super::failures::comparison_failed;

const VALUE_BYTES: usize = 200;
/// The number of distinct etcd keys, written round-robin.
const KEYS: u64 = 100_000;
/// The maximum number of RPCs in flight per etcd connection, the same as for a Quorumcall node.
const CALLS_PER_CONNECTION: u64 = 128;
const CALL_TIMEOUT: Duration = Duration::from_secs(15);
const PUT: &str = "/etcdserverpb.KV/Put";

/// The fields of etcd's `etcdserverpb.PutRequest` that the benchmark uses.
#[derive(Clone, PartialEq, prost::Message)]
struct PutRequest {
    #[prost(bytes = "bytes", tag = "1")]
    key: bytes::Bytes,
    #[prost(bytes = "bytes", tag = "2")]
    value: bytes::Bytes,
}

/// `etcdserverpb.PutResponse`, with all fields ignored.
#[derive(Clone, PartialEq, prost::Message)]
struct PutResponse {}

pub(super) struct Etcd {
    connections: Vec<Channel>,
    in_flight: FuturesUnordered<BoxFuture<'static, (Instant, Result<(), Status>)>>,
    value: bytes::Bytes,
    puts: u64,
    counts: LoadStats,
}

impl Etcd {
    /// Creates the load, connecting lazily.
    pub(super) fn new(endpoint: &str, in_flight: u64) -> Result<Self, Failure> {
        let connection = |_| {
            let endpoint = Endpoint::from_shared(format!("http://{endpoint}"))?;
            Ok(endpoint.tcp_nodelay(true).connect_timeout(Duration::from_secs(5)).connect_lazy())
        };
        let connections: Result<_, tonic::transport::Error> =
            (0..in_flight.div_ceil(CALLS_PER_CONNECTION)).map(connection).collect();
        Ok(Self {
            connections: connections.map_err(|error| unreachable_peer(&error.to_string()))?,
            in_flight: FuturesUnordered::new(),
            value: vec![b'x'; VALUE_BYTES].into(),
            puts: 0,
            counts: LoadStats::new(),
        })
    }
}

async fn put(channel: Channel, request: PutRequest) -> Result<(), Status> {
    let mut client = Grpc::new(channel);
    client.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
    let path = PathAndQuery::from_static(PUT);
    let codec = ProstCodec::<PutRequest, PutResponse>::default();
    client.unary(Request::new(request), path, codec).await.map(drop)
}

impl Load for Etcd {
    fn start_unit(&mut self, due: Instant) {
        let key = format!("quorumcall-bench/{:08}", self.puts % KEYS).into();
        let at = (self.puts % self.connections.len() as u64) as usize;
        self.puts += 1;
        let request = PutRequest { key, value: self.value.clone() };
        let answer = put(self.connections[at].clone(), request);
        self.in_flight.push(Box::pin(async move {
            let answer = tokio::time::timeout(CALL_TIMEOUT, answer).await;
            (
                due,
                answer.unwrap_or_else(|_| {
                    Err(Status::deadline_exceeded("no response before the timeout"))
                }),
            )
        }));
    }

    async fn flush(&mut self) -> Result<(), Failure> {
        Ok(())
    }

    async fn next(&mut self) -> Result<u64, Failure> {
        match self.in_flight.next().await {
            Some((due, Ok(()))) => {
                self.counts.committed += 1;
                self.counts.commands.record(due.elapsed());
                Ok(1)
            }
            Some((_, Err(status))) => {
                Err(unreachable_peer(&format!("{:?}: {}", status.code(), status.message())))
            }
            None => std::future::pending().await,
        }
    }

    fn counts(&mut self) -> &mut LoadStats {
        &mut self.counts
    }
}

fn unreachable_peer(why: &str) -> Failure {
    comparison_failed("etcd", why.to_owned())
}

/// Returns a description of the etcd comparison workload, for the report.
pub(super) fn etcd_description() -> BTreeMap<&'static str, &'static str> {
    BTreeMap::from([("system", "etcd"), ("unit", "put of 200 bytes, one call each, no TLS")])
}

#[cfg(test)]
mod tests {
    use prost::Message;

    use super::*;

    #[test]
    fn put_matches_etcd_wire_format() {
        let request = PutRequest { key: "k".into(), value: "vv".into() };
        assert_eq!(request.encode_to_vec(), [0x0a, 1, b'k', 0x12, 2, b'v', b'v']);
        // A header in field 1, which is ignored.
        assert!(PutResponse::decode(&[0x0a, 2, 0x08, 7][..]).is_ok());
    }
}
