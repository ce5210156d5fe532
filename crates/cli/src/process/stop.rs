//! Ctrl-C and SIGTERM handling: the first signal requests a graceful stop, the second forces it.

use std::io;

use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::watch;

/// Counts termination signals.
#[derive(Clone)]
pub struct StopSignals(watch::Receiver<u32>);

impl StopSignals {
    /// Starts listening for the signals.
    pub fn listen() -> io::Result<Self> {
        let (mut interrupt, mut terminate) =
            (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?);
        let (count, counted) = watch::channel(0);
        // The task ends with the runtime.
        tokio::spawn(async move {
            loop {
                let more = tokio::select! {
                    more = interrupt.recv() => more,
                    more = terminate.recv() => more,
                };
                if more.is_none() {
                    return;
                }
                count.send_modify(|count| *count += 1);
            }
        });
        Ok(Self(counted))
    }

    /// Waits for the first termination signal, which requests a graceful stop.
    pub async fn requested(&self) {
        self.wait_for_signals(1).await;
    }

    /// Waits for the second termination signal, which forces a stop.
    pub async fn forced(&self) {
        self.wait_for_signals(2).await;
    }

    async fn wait_for_signals(&self, wanted: u32) {
        let mut count = self.0.clone();
        if count.wait_for(|count| *count >= wanted).await.is_err() {
            // The listener has ended, so no signal can arrive.
            std::future::pending().await
        }
    }
}
