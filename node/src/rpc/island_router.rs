//! The island router. Calls for an island arrive at its host node's server and name the island in
//! the HTTP/2 `:authority`.

use std::collections::BTreeMap;
use std::future::{pending, ready};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

use futures::future::BoxFuture;
use hyper::Uri;
use i18n::error_text;
use proto::error_text::ErrorText;
use tonic::Status;

use super::caller::{Caller, Gate, not_started};
use super::routes::Routes;

/// A set of gRPC services together with the gate that authorises RPCs to them.
#[derive(Clone)]
pub struct GatedRoutes {
    pub gate: Arc<dyn Gate>,
    pub routes: Routes,
}

/// Routes RPCs by epoch to this node's island-mode instances: the active one and any that remain
/// only to be merged. Clones share state.
#[derive(Clone, Default)]
pub struct IslandRouter(Arc<RwLock<BTreeMap<u64, GatedRoutes>>>);

impl IslandRouter {
    /// Starts routing RPCs for the island with this epoch to `routes`.
    pub fn open(&self, epoch: u64, routes: GatedRoutes) {
        self.0.write().unwrap_or_else(PoisonError::into_inner).insert(epoch, routes);
    }

    /// Stops routing RPCs to the island with this epoch.
    pub fn close(&self, epoch: u64) {
        let closed = self.0.write().unwrap_or_else(PoisonError::into_inner).remove(&epoch);
        // Drop outside the lock, as this may be expensive.
        drop(closed);
    }

    /// Returns whether any island is accepting RPCs.
    pub(crate) fn has_open_island(&self) -> bool {
        !self.0.read().unwrap_or_else(PoisonError::into_inner).is_empty()
    }

    /// Returns the routes of the island that an RPC addresses, or `None` if the RPC is for the node
    /// itself.
    pub(super) fn addressed_island(&self, uri: &Uri) -> Option<GatedRoutes> {
        let epoch = proto::island_of(uri.authority()?.as_str())?;
        let open = self.0.read().unwrap_or_else(PoisonError::into_inner);
        Some(open.get(&epoch).cloned().unwrap_or_else(unknown_island))
    }
}

/// Returns placeholder routes that reject RPCs for an island that is not running on this node.
fn unknown_island() -> GatedRoutes {
    GatedRoutes { gate: Arc::new(IslandNotFound), routes: Routes::default() }
}

struct IslandNotFound;

impl IslandNotFound {
    fn refusal() -> Status {
        not_started(error_text!("island-not-running-here"))
    }
}

impl Gate for IslandNotFound {
    fn check_connection(&self, _: &Caller) -> Result<Option<Duration>, ErrorText> {
        Ok(None)
    }

    fn check_call(&self, _: Option<&Caller>, _: &str) -> Result<(), Status> {
        Err(Self::refusal())
    }

    fn resolve_secret(
        &self,
        _: Option<&Caller>,
        _: &[u8],
        _: &str,
    ) -> BoxFuture<'static, Result<Caller, Status>> {
        Box::pin(ready(Err(Self::refusal())))
    }

    fn is_gateway(&self, _: &Caller) -> bool {
        false
    }

    fn access_changed(&self) -> BoxFuture<'static, ()> {
        Box::pin(pending())
    }

    fn disconnect_signal(&self) -> BoxFuture<'static, ()> {
        Box::pin(pending())
    }
}

#[cfg(test)]
mod tests {
    use tonic::Code;

    use super::*;

    /// Returns the status code with which `router` rejects an RPC to `authority`, or `None` if the
    /// RPC does not address an island.
    fn refused(router: &IslandRouter, authority: &str) -> Option<Code> {
        let uri =
            format!("https://{authority}/quorumcall.api.v1.Reads/GetCluster").parse().unwrap();
        let side = router.addressed_island(&uri)?;
        Some(
            side.gate
                .check_call(None, uri.path())
                .map_or_else(|status| status.code(), |()| Code::Ok),
        )
    }

    struct AllowAll;

    impl Gate for AllowAll {
        fn check_connection(&self, _: &Caller) -> Result<Option<Duration>, ErrorText> {
            Ok(None)
        }

        fn check_call(&self, _: Option<&Caller>, _: &str) -> Result<(), Status> {
            Ok(())
        }

        fn resolve_secret(
            &self,
            _: Option<&Caller>,
            _: &[u8],
            _: &str,
        ) -> BoxFuture<'static, Result<Caller, Status>> {
            Box::pin(pending())
        }

        fn is_gateway(&self, _: &Caller) -> bool {
            false
        }

        fn access_changed(&self) -> BoxFuture<'static, ()> {
            Box::pin(pending())
        }

        fn disconnect_signal(&self) -> BoxFuture<'static, ()> {
            Box::pin(pending())
        }
    }

    #[test]
    fn calls_are_routed_to_the_named_island_only() {
        let (router, [first, second]) =
            (IslandRouter::default(), [7, 8].map(proto::island_authority));
        assert_eq!(refused(&router, "kyiv-1.example:7400"), None, "the address is the node's own");
        assert_eq!(refused(&router, &first), Some(Code::Unavailable), "no phone rings");
        let side = || GatedRoutes { gate: Arc::new(AllowAll), routes: Routes::default() };
        router.open(7, side());
        assert_eq!(refused(&router, &first), Some(Code::Ok));
        assert_eq!(refused(&router, &second), Some(Code::Unavailable));
        router.open(8, side());
        // Closing a superseded island leaves the active one open.
        router.close(7);
        assert_eq!(refused(&router, &second), Some(Code::Ok));
        // After a restart, the superseded island may be opened after the active one.
        router.open(7, side());
        router.close(7);
        assert_eq!(refused(&router, &second), Some(Code::Ok));
        router.close(8);
        assert_eq!(refused(&router, &second), Some(Code::Unavailable));
    }
}
