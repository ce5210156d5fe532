//! Connection and call metrics for a server.
//!
//! Calls are counted by method and status. Unknown methods are counted as [`OTHER`], so that
//! callers cannot create metric labels. Each call costs one lookup by path and three additions.

use std::collections::BTreeMap;
use std::sync::Arc;

use hyper::http::HeaderMap;

use crate::metric_types::{Counter, Gauge};

/// The metrics label for all RPC methods that are not in the API schema.
pub const OTHER: &str = "other";

/// The older (`v1alpha`) path of the gRPC reflection method, which some tools still use.
const REFLECTION: &str = "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo";

/// gRPC status names, indexed by code.
pub const STATUSES: [&str; 17] = [
    "OK",
    "CANCELLED",
    "UNKNOWN",
    "INVALID_ARGUMENT",
    "DEADLINE_EXCEEDED",
    "NOT_FOUND",
    "ALREADY_EXISTS",
    "PERMISSION_DENIED",
    "RESOURCE_EXHAUSTED",
    "FAILED_PRECONDITION",
    "ABORTED",
    "OUT_OF_RANGE",
    "UNIMPLEMENTED",
    "INTERNAL",
    "UNAVAILABLE",
    "DATA_LOSS",
    "UNAUTHENTICATED",
];

/// The gRPC status code of an RPC that was cancelled or lost its connection.
const CANCELLED: usize = 1;
/// The gRPC status code of an RPC whose response has no status.
const UNKNOWN: usize = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConnectionRejection {
    /// The connection limit was reached.
    Full,
    /// The caller did not complete a TLS 1.3 handshake in time with a certificate from this
    /// cluster's CA.
    Handshake,
    /// The client certificate names no principal of this cluster.
    UnknownPrincipal,
    /// The certificate was revoked or belongs to a removed node.
    Revoked,
}

impl ConnectionRejection {
    pub const ALL: [Self; 4] = [Self::Full, Self::Handshake, Self::UnknownPrincipal, Self::Revoked];

    pub const fn label(self) -> &'static str {
        match self {
            Self::Full => "full",
            Self::Handshake => "handshake",
            Self::UnknownPrincipal => "stranger",
            Self::Revoked => "dismissed",
        }
    }
}

/// A server's connection and RPC counters since startup.
#[derive(Debug)]
pub struct RpcStats {
    /// Open connections, including those not yet authenticated.
    pub connections: Gauge,
    rejected: [Counter; ConnectionRejection::ALL.len()],
    /// Counters per RPC method, keyed by path without the leading slash.
    methods: BTreeMap<&'static str, Arc<MethodStats>>,
    other: Arc<MethodStats>,
}

#[derive(Debug, Default)]
pub struct MethodStats {
    /// RPCs in progress. A stream counts as one.
    pub in_flight: Gauge,
    /// Finished RPCs, by gRPC status.
    finished: [Counter; STATUSES.len()],
}

impl Default for RpcStats {
    fn default() -> Self {
        let known = proto::METHODS.iter().copied().chain([REFLECTION]);
        Self {
            connections: Gauge::default(),
            rejected: Default::default(),
            methods: known.map(|path| (path, Arc::default())).collect(),
            other: Arc::default(),
        }
    }
}

impl RpcStats {
    pub fn refused(&self, why: ConnectionRejection) {
        self.rejected[why as usize].increment();
    }

    /// Returns the number of connections rejected for this reason.
    pub fn rejections(&self, reason: ConnectionRejection) -> u64 {
        self.rejected[reason as usize].get()
    }

    pub fn begin(&self, path: &str) -> CallGuard {
        let method = path.strip_prefix('/').and_then(|path| self.methods.get(path));
        let method = method.unwrap_or(&self.other).clone();
        method.in_flight.increment();
        CallGuard { method, status: None }
    }

    /// Returns all methods by name, including [`OTHER`].
    pub fn methods(&self) -> impl Iterator<Item = (&str, &MethodStats)> {
        let known = self.methods.iter().map(|(name, method)| (*name, &**method));
        known.chain([(OTHER, &*self.other)])
    }
}

impl MethodStats {
    /// Returns the number of finished RPCs per gRPC status name.
    pub fn finished(&self) -> impl Iterator<Item = (&'static str, u64)> {
        STATUSES.iter().zip(&self.finished).map(|(status, counter)| (*status, counter.get()))
    }
}

/// An RPC in progress, counted as finished when dropped. Without a status, it counts as cancelled.
#[derive(Debug)]
pub struct CallGuard {
    method: Arc<MethodStats>,
    status: Option<usize>,
}

impl CallGuard {
    /// Records the status from headers or trailers, if present.
    pub(super) fn record_status(&mut self, headers: &HeaderMap) {
        if let Some(status) = headers.get("grpc-status") {
            let code = status.to_str().ok().and_then(|status| status.parse().ok());
            self.status = Some(code.filter(|code| *code < STATUSES.len()).unwrap_or(UNKNOWN));
        }
    }

    /// Records that the response is complete.
    pub(super) fn complete(&mut self) {
        self.status.get_or_insert(UNKNOWN);
    }
}

impl Drop for CallGuard {
    fn drop(&mut self) {
        self.method.in_flight.decrement();
        self.method.finished[self.status.unwrap_or(CANCELLED)].increment();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn finished(stats: &RpcStats, method: &str) -> Vec<(&'static str, u64)> {
        let (_, counts) = stats.methods().find(|(name, _)| *name == method).unwrap();
        assert_eq!(counts.in_flight.get(), 0);
        counts.finished().filter(|(_, count)| *count > 0).collect()
    }

    #[test]
    fn unknown_methods_share_one_label() {
        let stats = RpcStats::default();
        let known: Vec<_> = stats.methods().map(|(name, _)| name).collect();
        for method in
            ["quorumcall.api.v1.Commands/Submit", "grpc.health.v1.Health/Check", REFLECTION]
        {
            assert!(known.contains(&method), "{method} in {known:?}");
        }
        for made_up in ["/quorumcall.api.v1.Commands/Submit/x", "/", "", "/other", "/\u{1F980}"] {
            stats.begin(made_up).complete();
        }
        assert_eq!(finished(&stats, OTHER), [("UNKNOWN", 5)]);
        assert_eq!(stats.methods().count(), known.len());
    }

    #[test]
    fn call_is_counted_by_status_or_as_cancelled() {
        let stats = RpcStats::default();
        let begin = || stats.begin("/quorumcall.api.v1.Commands/Submit");
        for status in ["0", "7", "17", "-1", "seven"] {
            let mut call = begin();
            call.record_status(&HeaderMap::from_iter([(
                hyper::http::HeaderName::from_static("grpc-status"),
                hyper::http::HeaderValue::from_static(status),
            )]));
            call.complete();
        }
        let open = begin();
        let (_, counts) =
            stats.methods().find(|(name, _)| name.ends_with(".Commands/Submit")).unwrap();
        assert_eq!(counts.in_flight.get(), 1);
        drop(open);
        let expected = [("OK", 1), ("CANCELLED", 1), ("UNKNOWN", 3), ("PERMISSION_DENIED", 1)];
        assert_eq!(finished(&stats, "quorumcall.api.v1.Commands/Submit"), expected);
    }
}
