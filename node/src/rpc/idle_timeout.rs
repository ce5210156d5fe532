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

/// A stream that fails after a configured time without traffic.
pub(super) struct IdleTimeoutStream<RT: AsyncRuntime, S> {
    stream: S,
    timeout: Duration,
    last_activity: RT::Instant,
    /// Whether the last write would have blocked.
    is_write_blocked: bool,
    timer: Pin<Box<dyn Future<Output = ()> + Send>>,
}

impl<RT: AsyncRuntime, S> IdleTimeoutStream<RT, S> {
    pub fn new(stream: S, timeout: Duration) -> Self {
        let timer = Box::pin(RT::sleep(timeout));
        Self { stream, timeout, last_activity: RT::Instant::now(), is_write_blocked: false, timer }
    }

    /// Resolves to an error once the connection is considered lost.
    fn poll_idle_timeout(&mut self, cx: &mut Context<'_>) -> Poll<io::Error> {
        loop {
            ready!(self.timer.as_mut().poll(cx));
            let idle = RT::Instant::now().saturating_duration_since(self.last_activity);
            if idle >= self.timeout {
                let message = format!("no data received for {idle:?}");
                return Poll::Ready(io::Error::new(io::ErrorKind::TimedOut, message));
            }
            self.timer = Box::pin(RT::sleep(self.timeout - idle));
        }
    }
}

impl<RT: AsyncRuntime, S: AsyncRead + Unpin> AsyncRead for IdleTimeoutStream<RT, S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = &mut *self;
        if let Poll::Ready(read) = Pin::new(&mut this.stream).poll_read(cx, buffer) {
            this.last_activity = RT::Instant::now();
            return Poll::Ready(read);
        }
        this.poll_idle_timeout(cx).map(Err)
    }
}

impl<RT: AsyncRuntime, S: AsyncWrite + Unpin> AsyncWrite for IdleTimeoutStream<RT, S> {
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

impl<RT: AsyncRuntime, S> IdleTimeoutStream<RT, S> {
    fn record_write(&mut self, written: Poll<io::Result<usize>>) -> Poll<io::Result<usize>> {
        if std::mem::replace(&mut self.is_write_blocked, written.is_pending()) && written.is_ready()
        {
            self.last_activity = RT::Instant::now();
        }
        written
    }
}
