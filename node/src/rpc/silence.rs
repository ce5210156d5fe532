//! Connection failure detection: a connection is considered lost after a period without traffic.
//!
//! hyper's own detector counts only responses to its pings, and on a slow link a ping can queue for
//! seconds behind other data. This detector counts all incoming data, as well as a blocked write
//! becoming ready, which shows that the remote end has consumed something.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Instant as _};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

/// A stream that fails after `patience` without traffic.
pub(super) struct Watched<RT: AsyncRuntime, S> {
    stream: S,
    patience: Duration,
    moved: RT::Instant,
    /// Whether the last write would have blocked.
    is_full: bool,
    timer: Pin<Box<dyn Future<Output = ()> + Send>>,
}

impl<RT: AsyncRuntime, S> Watched<RT, S> {
    pub fn new(stream: S, patience: Duration) -> Self {
        let timer = Box::pin(RT::sleep(patience));
        Self { stream, patience, moved: RT::Instant::now(), is_full: false, timer }
    }

    /// Resolves to an error once the connection is considered lost.
    fn poll_idle_timeout(&mut self, cx: &mut Context<'_>) -> Poll<io::Error> {
        loop {
            ready!(self.timer.as_mut().poll(cx));
            let silent = RT::Instant::now().saturating_duration_since(self.moved);
            if silent >= self.patience {
                let words = format!("no data received for {silent:?}");
                return Poll::Ready(io::Error::new(io::ErrorKind::TimedOut, words));
            }
            self.timer = Box::pin(RT::sleep(self.patience - silent));
        }
    }
}

impl<RT: AsyncRuntime, S: AsyncRead + Unpin> AsyncRead for Watched<RT, S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = &mut *self;
        if let Poll::Ready(read) = Pin::new(&mut this.stream).poll_read(cx, buffer) {
            this.moved = RT::Instant::now();
            return Poll::Ready(read);
        }
        this.poll_idle_timeout(cx).map(Err)
    }
}

impl<RT: AsyncRuntime, S: AsyncWrite + Unpin> AsyncWrite for Watched<RT, S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write(cx, bytes);
        self.record_write(written)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write_vectored(cx, bytes);
        self.record_write(written)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

impl<RT: AsyncRuntime, S> Watched<RT, S> {
    fn record_write(&mut self, written: Poll<io::Result<usize>>) -> Poll<io::Result<usize>> {
        if std::mem::replace(&mut self.is_full, written.is_pending()) && written.is_ready() {
            self.moved = RT::Instant::now();
        }
        written
    }
}
