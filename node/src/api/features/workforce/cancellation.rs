//! Stops a query on a blocking thread when its request is dropped.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use i18n::error_text;
use openraft_rt::AsyncRuntime;
use tonic::Status;

use crate::errors;

/// A flag that a long query polls.
#[derive(Clone, Default)]
pub(in crate::api::features) struct Cancellation(Arc<AtomicBool>);

struct CancelOnDrop(Cancellation);

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        self.0.0.store(true, Ordering::Relaxed);
    }
}

impl Cancellation {
    /// Fails if the query's result is no longer awaited.
    pub(super) fn check(&self) -> Result<(), Status> {
        match self.0.load(Ordering::Relaxed) {
            true => Err(errors::cancelled(error_text!("read-cancelled"))),
            false => Ok(()),
        }
    }

    /// Runs `query` on a blocking thread. Dropping the future sets the flag.
    pub(super) async fn run_blocking<RT: AsyncRuntime, T: Send + 'static>(
        self,
        query: impl FnOnce() -> Result<T, Status> + Send + 'static,
    ) -> Result<T, Status> {
        let _guard = CancelOnDrop(self);
        RT::spawn_blocking(query).await.map_err(errors::internal)?
    }
}

#[cfg(test)]
mod tests {
    use std::task::{Context, Waker};

    use super::*;
    use crate::runtime::TokioRuntime;

    #[tokio::test]
    async fn dropped_request_cancels_its_query() {
        let (_release, released) = std::sync::mpsc::channel::<()>();
        let cancellation = Cancellation::default();
        let query = move || Ok(released.recv());
        let mut request = Box::pin(cancellation.clone().run_blocking::<TokioRuntime, _>(query));
        assert!(request.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending());
        assert!(cancellation.check().is_ok());
        drop(request);
        assert!(cancellation.check().is_err());
    }
}
