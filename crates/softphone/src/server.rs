//! Connects the user agent to its UDP socket, the clock and the HTTP handlers.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant, SystemTime};

use tokio::net::UdpSocket;
use tokio::sync::mpsc;
use tokio::time::{MissedTickBehavior, interval};

use crate::metrics::LEGS;
use crate::pages::PageId;
use crate::sip::DATAGRAM_BYTES_MAX;
use crate::user_agent::UserAgent;
use crate::{ActionError, IceConfig, IceServer, OwnerFn, PageAction, PageEvent, SoftphoneConfig};

/// The resolution of retransmissions and timeouts.
const TICK: Duration = Duration::from_millis(250);

/// The SIP endpoint of all softphones on a gateway.
///
/// A `session` argument is an opaque id of a user's sign-in, which the caller has authenticated.
pub struct SoftphoneServer {
    socket: UdpSocket,
    address: SocketAddr,
    ice: IceConfig,
    user_agent: Mutex<UserAgent>,
}

impl SoftphoneServer {
    /// Binds the SIP listener. Requests are served once [`Self::run`] is polled.
    ///
    /// # Errors
    ///
    /// Fails if the address cannot be bound.
    pub async fn bind(config: SoftphoneConfig, owner_of: OwnerFn) -> io::Result<Arc<Self>> {
        let socket = UdpSocket::bind(config.listen).await?;
        // `try_send_to` fails until the runtime has seen the socket become writable.
        socket.writable().await?;
        let address = socket.local_addr()?;
        let user_agent = Mutex::new(UserAgent::new(address, config.asterisk, owner_of));
        Ok(Arc::new(Self { socket, address, ice: config.ice, user_agent }))
    }

    /// Returns the bound address of the SIP listener.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Serves SIP until the future is dropped. No BYE is sent then, so calls survive a restart.
    pub async fn run(self: Arc<Self>) {
        let (mut buffer, mut ticks) = (vec![0; DATAGRAM_BYTES_MAX], interval(TICK));
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                received = self.socket.recv_from(&mut buffer) => match received {
                    Ok((length, source)) => {
                        self.drive(|agent, now| agent.on_datagram(&buffer[..length], source, now));
                    }
                    Err(error) => tracing::debug!(%error, "SIP receive failed"),
                },
                _ = ticks.tick() => self.drive(UserAgent::on_tick),
            }
        }
    }

    /// Makes a page the softphone of `owner`, replacing any earlier page.
    pub fn register(self: &Arc<Self>, owner: &str, session: &str) -> Registration {
        let (page, events) = self.drive(|agent, now| agent.on_page_opened(owner, session, now));
        Registration { server: self.clone(), owner: owner.to_owned(), page, events }
    }

    /// Performs the action of a page whose HTTP address is `client`.
    ///
    /// # Errors
    ///
    /// Fails if `session` has no such leg, or the action is invalid.
    pub fn perform(
        &self,
        session: &str,
        client: IpAddr,
        action: &PageAction,
    ) -> Result<(), ActionError> {
        self.drive(|agent, now| agent.on_action(session, client, action, now))
    }

    /// Returns whether any leg that was delivered to `page` remains, even if the page has closed.
    pub fn has_legs(&self, page: PageId) -> bool {
        self.drive(|agent, _| agent.has_legs(page))
    }

    /// Ends the ringing and monitoring legs of a revoked or expired session. An agent's established
    /// conversations continue, as on a desk phone.
    pub fn end_session(&self, session: &str) {
        self.drive(|agent, now| agent.on_session_ended(session, now));
    }

    /// Applies an input, and sends the resulting datagrams under the lock to preserve their order.
    fn drive<T>(&self, input: impl FnOnce(&mut UserAgent, Instant) -> T) -> T {
        // After a panic, at worst one leg is inconsistent, and it expires.
        let mut agent = self.user_agent.lock().unwrap_or_else(PoisonError::into_inner);
        let output = input(&mut agent, Instant::now());
        for (message, peer) in agent.take_datagrams() {
            if let Err(error) = self.socket.try_send_to(message.as_bytes(), peer) {
                tracing::warn!(%error, %peer, "SIP send failed");
            }
        }
        LEGS.set(agent.leg_count() as i64);
        output
    }
}

/// A page's registration as a softphone, which ends when it is dropped.
pub struct Registration {
    server: Arc<SoftphoneServer>,
    owner: String,
    page: PageId,
    events: mpsc::Receiver<PageEvent>,
}

impl Registration {
    /// Returns the id for [`SoftphoneServer::has_legs`].
    pub fn page(&self) -> PageId {
        self.page
    }

    /// Waits for the page's next event. This method is cancel safe.
    pub async fn next_event(&mut self) -> Option<PageEvent> {
        self.events.recv().await
    }

    /// Returns the page's ICE servers, with new TURN credentials.
    pub fn ice_servers(&self) -> Vec<IceServer> {
        self.server.ice.servers(&self.owner, SystemTime::now())
    }
}

impl Drop for Registration {
    fn drop(&mut self) {
        self.server.drive(|agent, now| agent.on_page_closed(&self.owner, self.page, now));
    }
}
