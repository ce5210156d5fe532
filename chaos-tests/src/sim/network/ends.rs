//! Connection endpoints for nodes and clients: connectors, listeners and streams.

use std::future::poll_fn;
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use futures::future::BoxFuture;
use node::environment::{BoxByteStream, Connector, IncomingConnection, Listener};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::{
    BACKLOG, CONNECT_RETRY, CloseReason, Connection, ConnectionEnd, LATE_THRESHOLD, LateSegment,
    Network, PendingConnection, Pipe, RETRANSMIT_MAX, WINDOW_BYTES, wake,
};
use crate::sim::runtime::SimSleep;
use crate::sim::{Host, HostLifetime, World};

/// Opens simulated TCP connections from one host.
#[derive(Clone)]
pub struct SimConnector {
    pub(super) network: Network,
    pub(super) host: Host,
}

impl Connector for SimConnector {
    fn connect(&self, address: &str) -> BoxFuture<'static, io::Result<BoxByteStream>> {
        let Self { network, host } = self.clone();
        let lifetime = network.world.lifetime_for(host);
        let address = address.to_owned();
        Box::pin(async move {
            let stream = network.connect(lifetime, &address).await?;
            Ok(Box::new(stream) as BoxByteStream)
        })
    }
}

impl Network {
    async fn connect(&self, lifetime: HostLifetime, address: &str) -> io::Result<SimStream> {
        let from = lifetime.host;
        let to: Host = address
            .split_once(':')
            .and_then(|(host, _)| host.parse().ok())
            .ok_or_else(|| io::Error::new(io::ErrorKind::NotFound, "no such host"))?;
        let port = {
            let mut net = self.net();
            net.next_port = net.next_port.checked_add(1).unwrap_or(40_000);
            net.next_port
        };
        let mut retry = CONNECT_RETRY;
        loop {
            let (lost, peer) = {
                let mut net = self.net();
                (net.is_cut(from, to) || net.is_lost(from, to), net.delay(from, to))
            };
            if !lost {
                self.world.sleep(peer).await;
                let (answered, back) = {
                    let mut net = self.net();
                    let lost = net.is_cut(to, from) || net.is_lost(to, from);
                    let full = net
                        .listeners
                        .get(address)
                        .is_some_and(|backlog| backlog.queue.len() >= BACKLOG);
                    (!lost && !full, net.delay(to, from))
                };
                if answered {
                    let refused = !self.net().listeners.contains_key(address);
                    self.world.sleep(back).await;
                    if refused {
                        self.world.record_event(format_args!("{address} refuses {from}"));
                        return Err(io::ErrorKind::ConnectionRefused.into());
                    }
                    return self.establish(lifetime, address, from.address(port));
                }
            }
            self.world.sleep(retry).await;
            retry = (retry * 2).min(RETRANSMIT_MAX);
        }
    }

    fn establish(
        &self,
        lifetime: HostLifetime,
        address: &str,
        from: String,
    ) -> io::Result<SimStream> {
        let now = self.world.now();
        if !self.world.is_alive(lifetime) {
            return Err(io::ErrorKind::NotConnected.into());
        }
        let mut net = self.net();
        let Some(backlog) = net.listeners.get(address) else {
            // The listener closed during this round trip.
            return Err(io::ErrorKind::ConnectionReset.into());
        };
        let listening = backlog.lifetime;
        let last_leg = net.transit_time(lifetime.host, listening.host);
        net.next_connection += 1;
        let connection = net.next_connection;
        let ends = [ConnectionEnd::new(lifetime), ConnectionEnd::new(listening)];
        let pipes = [Pipe::default(), Pipe::default()];
        net.connections.insert(connection, Connection { ends, pipes });
        let mut waker = None;
        if let Some(backlog) = net.listeners.get_mut(address) {
            backlog.queue.push_back(PendingConnection { at: now + last_leg, connection, from });
            waker = backlog.waker.take();
        }
        drop(net);
        self.world.record_event(format_args!(
            "connection {connection} from {} to {address}",
            lifetime.host
        ));
        wake(waker.into_iter().collect());
        Ok(SimStream::new(self, connection, 0, lifetime))
    }
}

/// Accepts simulated TCP connections at one address.
pub struct SimListener {
    pub(super) network: Network,
    pub(super) address: String,
    pub(super) lifetime: HostLifetime,
    pub(super) timer: Option<SimSleep>,
}

impl SimListener {
    /// Returns the listen address.
    pub fn address(&self) -> &str {
        &self.address
    }
}

impl Listener for SimListener {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<IncomingConnection>> {
        Box::pin(poll_fn(move |cx| self.poll_accept(cx)))
    }
}

impl SimListener {
    fn poll_accept(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<IncomingConnection>> {
        let world = &self.network.world;
        loop {
            let now = world.now();
            let due = {
                let mut net = self.network.net();
                let backlog = net.listeners.get_mut(&self.address);
                let Some(backlog) = backlog.filter(|b| b.lifetime == self.lifetime) else {
                    return Poll::Ready(Err(io::ErrorKind::NotConnected.into()));
                };
                // Handshakes complete in the order of their last segments.
                let earliest = backlog.queue.iter().enumerate().min_by_key(|(_, p)| p.at);
                let Some((place, at)) = earliest.map(|(place, p)| (place, p.at)) else {
                    backlog.waker = Some(cx.waker().clone());
                    return Poll::Pending;
                };
                if at <= now
                    && let Some(pending) = backlog.queue.remove(place)
                {
                    drop(net);
                    let PendingConnection { connection, from, .. } = pending;
                    let stream = SimStream::new(&self.network, connection, 1, self.lifetime);
                    return Poll::Ready(Ok(IncomingConnection { stream: Box::new(stream), from }));
                }
                backlog.waker = Some(cx.waker().clone());
                at
            };
            let mut timer = world.sleep(due.saturating_sub(now));
            let polled = Pin::new(&mut timer).poll(cx);
            self.timer = Some(timer);
            if polled.is_pending() {
                return Poll::Pending;
            }
        }
    }
}

impl Drop for SimListener {
    fn drop(&mut self) {
        let mut net = self.network.net();
        let Some(backlog) = net.listeners.get(&self.address) else { return };
        if backlog.lifetime != self.lifetime || !self.network.world.is_alive(self.lifetime) {
            return;
        }
        let queue = net.listeners.remove(&self.address).map(|b| b.queue).unwrap_or_default();
        drop(net);
        for PendingConnection { connection, .. } in queue {
            // Pending connections are dropped with the listener.
            drop(SimStream::new(&self.network, connection, 1, self.lifetime));
        }
    }
}

/// One end of a simulated TCP connection.
struct SimStream {
    network: Network,
    connection: u64,
    end: usize,
    lifetime: HostLifetime,
    read_timer: Option<(Duration, SimSleep)>,
    write_timer: Option<(Duration, SimSleep)>,
}

impl SimStream {
    fn new(network: &Network, connection: u64, end: usize, lifetime: HostLifetime) -> Self {
        let network = network.clone();
        Self { network, connection, end, lifetime, read_timer: None, write_timer: None }
    }
}

fn wait_until(
    world: &World,
    timer: &mut Option<(Duration, SimSleep)>,
    due: Option<Duration>,
    cx: &mut Context<'_>,
) -> Poll<()> {
    let Some(due) = due else {
        *timer = None;
        return Poll::Pending;
    };
    if timer.as_ref().is_none_or(|(at, _)| *at != due) {
        *timer = Some((due, world.sleep(due.saturating_sub(world.now()))));
    }
    match timer {
        Some((_, sleep)) => Pin::new(sleep).poll(cx),
        None => Poll::Pending,
    }
}

impl AsyncRead for SimStream {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = &mut *self;
        if buffer.remaining() == 0 {
            return Poll::Ready(Ok(()));
        }
        loop {
            let now = this.network.world.now();
            let due = {
                let mut net = this.network.net();
                let direction = net.direction(this.connection, this.end);
                let ack_cut = direction.is_some_and(|(local, peer)| net.is_cut(local, peer));
                let Some(connection) = net.connections.get_mut(&this.connection) else {
                    return Poll::Ready(Err(io::ErrorKind::ConnectionReset.into()));
                };
                if connection.ends[this.end].close_reason.is_some() {
                    return Poll::Ready(Err(io::ErrorKind::ConnectionReset.into()));
                }
                let pipe = &mut connection.pipes[1 - this.end];
                let before = buffer.filled().len();
                let mut sent_at = None;
                while buffer.remaining() > 0
                    && let Some(segment) = pipe.segments.front_mut()
                    && segment.arrives_at.is_some_and(|at| at <= now)
                {
                    let Some(bytes) = &segment.bytes else {
                        pipe.is_eof_read = true;
                        pipe.segments.pop_front();
                        break;
                    };
                    let unread = &bytes[segment.read..];
                    let taken = unread.len().min(buffer.remaining());
                    buffer.put_slice(&unread[..taken]);
                    segment.read += taken;
                    sent_at = Some(segment.sent_at);
                    pipe.bytes -= taken;
                    if ack_cut {
                        pipe.unacknowledged += taken;
                    }
                    if segment.read == bytes.len() {
                        pipe.segments.pop_front();
                    }
                }
                let taken = buffer.filled().len() - before;
                if taken > 0 {
                    let writer = connection.ends[1 - this.end].write_waker.take();
                    if let (Some((_, from)), Some(sent_at)) = (direction, sent_at)
                        && now > sent_at + LATE_THRESHOLD
                    {
                        net.late.push(LateSegment { from, sent_at, read_at: now });
                    }
                    drop(net);
                    if !ack_cut && let Some(writer) = writer {
                        writer.wake();
                    }
                    return Poll::Ready(Ok(()));
                }
                if pipe.is_eof_read {
                    return Poll::Ready(Ok(()));
                }
                let reset_at = connection.ends[this.end].reset_at;
                if reset_at.is_some_and(|at| at <= now) {
                    return Poll::Ready(Err(io::ErrorKind::ConnectionReset.into()));
                }
                let arrival = pipe.segments.front().and_then(|segment| segment.arrives_at);
                connection.ends[this.end].read_waker = Some(cx.waker().clone());
                [arrival, reset_at].into_iter().flatten().min()
            };
            if wait_until(&this.network.world, &mut this.read_timer, due, cx).is_pending() {
                return Poll::Pending;
            }
        }
    }
}

impl AsyncWrite for SimStream {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let this = &mut *self;
        loop {
            let now = this.network.world.now();
            let due = {
                let mut net = this.network.net();
                let Some(connection) = net.connections.get_mut(&this.connection) else {
                    return Poll::Ready(Err(io::ErrorKind::ConnectionReset.into()));
                };
                let end = &mut connection.ends[this.end];
                let pipe = &connection.pipes[this.end];
                if end.close_reason.is_some() || pipe.is_write_closed {
                    return Poll::Ready(Err(io::ErrorKind::BrokenPipe.into()));
                }
                if end.reset_at.is_some_and(|at| at <= now) {
                    return Poll::Ready(Err(io::ErrorKind::ConnectionReset.into()));
                }
                let room = WINDOW_BYTES.saturating_sub(pipe.bytes + pipe.unacknowledged);
                let taken = room.min(bytes.len());
                if taken > 0 || bytes.is_empty() {
                    let wakers = if taken > 0 {
                        net.send(this.connection, this.end, Some(bytes[..taken].to_vec()), now)
                    } else {
                        Vec::new()
                    };
                    drop(net);
                    wake(wakers);
                    return Poll::Ready(Ok(taken));
                }
                end.write_waker = Some(cx.waker().clone());
                end.reset_at
            };
            if wait_until(&this.network.world, &mut this.write_timer, due, cx).is_pending() {
                return Poll::Pending;
            }
        }
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        let now = self.network.world.now();
        let mut net = self.network.net();
        let finished =
            net.connections.get(&self.connection).is_none_or(|c| c.pipes[self.end].is_write_closed);
        let wakers =
            if finished { Vec::new() } else { net.send(self.connection, self.end, None, now) };
        drop(net);
        wake(wakers);
        Poll::Ready(Ok(()))
    }
}

impl Drop for SimStream {
    fn drop(&mut self) {
        if !self.network.world.is_alive(self.lifetime) {
            // The crash itself resets the connection.
            return;
        }
        let now = self.network.world.now();
        let mut net = self.network.net();
        let Some(connection) = net.connections.get_mut(&self.connection) else { return };
        if connection.ends[self.end].close_reason.is_some() {
            return;
        }
        let finished = connection.pipes[self.end].is_write_closed;
        let mut wakers = Vec::new();
        if !finished {
            wakers = net.send(self.connection, self.end, None, now);
        }
        if let Some(connection) = net.connections.get_mut(&self.connection) {
            connection.ends[self.end].close_reason = Some(CloseReason::Closed);
        }
        wakers.extend(net.schedule_resets(self.connection, now));
        net.remove_if_closed(self.connection);
        drop(net);
        wake(wakers);
    }
}
