//! A proxy in front of the demo's gateway. It signs in a browser that opens the secret address
//! shown in the console, and forwards all other requests.
//!
//! The proxy signs in through the gateway's normal API with an invitation, so the gateway needs no
//! special access for the demo.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use client::Invitation;
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio::time::sleep;

/// Maximum request head size, the same as the gateway's.
const HEAD_BYTES_MAX: usize = 16 << 10;
/// Back-off after a failed `accept`.
const ACCEPT_BACK_OFF: Duration = Duration::from_millis(100);

pub(super) struct SignInProxy {
    /// The proxy's origin, as sent by browsers.
    address: String,
    gateway: SocketAddr,
    /// The secret URL path that signs a browser in. Other users of this machine cannot guess it.
    ticket: String,
    /// The reusable `/seat/welcome` request body: the invitation and a password.
    welcome_body: String,
}

impl SignInProxy {
    pub fn new(own: SocketAddr, gateway: SocketAddr, invitation: &Invitation) -> Self {
        let address = format!("http://{own}");
        let link = invitation.link(&address);
        let secret = link.split_once("#welcome=").map(|(_, secret)| secret);
        let password = format!("{:032x}", rand::random::<u128>());
        Self {
            address,
            gateway,
            ticket: format!("/{:010x}", rand::random::<u64>() >> 24),
            welcome_body: json!({ "invitation": secret, "password": password }).to_string(),
        }
    }

    /// Returns the public address of the web app.
    pub fn address(&self) -> &str {
        &self.address
    }

    /// Returns the sign-in address. Append a path such as `/wall` for another screen.
    pub fn sign_in_url(&self) -> String {
        format!("{}{}", self.address, self.ticket)
    }

    /// Returns whether the gateway responds.
    pub async fn is_gateway_up(&self) -> bool {
        self.request_gateway("GET /seat/me", "", "").await.is_ok()
    }

    /// Accepts and proxies browser connections. Never returns.
    pub async fn open(self: Arc<Self>, listener: TcpListener) {
        // Dropping the set aborts all connections.
        let mut connections = JoinSet::new();
        loop {
            let Ok((browser, _)) = listener.accept().await else {
                sleep(ACCEPT_BACK_OFF).await;
                continue;
            };
            while connections.try_join_next().is_some() {}
            let proxy = self.clone();
            connections.spawn(async move {
                // Ignore errors: browsers open speculative connections and close them at will.
                let _ = proxy.serve(browser).await;
            });
        }
    }

    async fn serve(&self, mut browser: TcpStream) -> io::Result<()> {
        let mut buffer = Vec::with_capacity(1_024);
        let end = loop {
            if let Some(last) = buffer.windows(4).position(|end| end == b"\r\n\r\n") {
                break last + 2;
            }
            if buffer.len() > HEAD_BYTES_MAX || browser.read_buf(&mut buffer).await? == 0 {
                return Ok(());
            }
        };
        let (head, rest) = buffer.split_at(end);
        let head = String::from_utf8_lossy(head);
        if let Some(page) = self.requested_page(&head) {
            let answer = self.sign_in(&head, page).await?;
            return browser.write_all(answer.as_bytes()).await;
        }
        let mut gateway = TcpStream::connect(self.gateway).await?;
        // Events are small and must not be delayed.
        browser.set_nodelay(true)?;
        gateway.set_nodelay(true)?;
        gateway.write_all(&[with_connection_close(&head).as_bytes(), rest].concat()).await?;
        copy_bidirectional(&mut browser, &mut gateway).await.map(drop)
    }

    /// Returns the page requested through the sign-in path, or `None` if the request is for the
    /// gateway.
    fn requested_page(&self, head: &str) -> Option<&'static str> {
        let path = head.strip_prefix("GET ")?.split(' ').next()?;
        match path.strip_prefix(&self.ticket)? {
            "" => Some("/"),
            "/admin" => Some("/admin"),
            "/wall" => Some("/wall"),
            _ => None,
        }
    }

    /// Redirects the browser to `page`, creating a session unless it already has one. All pages
    /// share the session.
    async fn sign_in(&self, head: &str, page: &str) -> io::Result<String> {
        let cookie = header(head, "cookie").unwrap_or_default();
        let known =
            self.request_gateway("GET /seat/me", &format!("Cookie: {cookie}\r\n"), "").await?;
        let mut session = String::new();
        if !known.starts_with("HTTP/1.1 200 ") {
            let answer = self.request_gateway("POST /seat/welcome", "", &self.welcome_body).await?;
            match header(&answer, "set-cookie") {
                Some(cookie) => session = format!("Set-Cookie: {cookie}\r\n"),
                // Relay the error; there may be no quorum.
                None => return Ok(answer),
            }
        }
        Ok(format!(
            "HTTP/1.1 303 See Other\r\nLocation: {page}\r\n{session}Cache-Control: no-store\r\n\
             Content-Length: 0\r\nConnection: close\r\n\r\n"
        ))
    }

    /// Sends a request to the gateway as the web app would, and returns the whole response.
    async fn request_gateway(
        &self,
        request: &str,
        headers: &str,
        body: &str,
    ) -> io::Result<String> {
        let Self { address, gateway, .. } = self;
        let length = body.len();
        let request = format!(
            "{request} HTTP/1.1\r\nHost: {gateway}\r\nOrigin: {address}\r\nConnection: close\r\n\
             Content-Type: application/json\r\nContent-Length: {length}\r\n{headers}\r\n{body}"
        );
        let mut gateway = TcpStream::connect(gateway).await?;
        gateway.write_all(request.as_bytes()).await?;
        let mut answer = String::new();
        match gateway.read_to_string(&mut answer).await? {
            0 => Err(io::ErrorKind::UnexpectedEof.into()),
            _ => Ok(answer),
        }
    }
}

/// Rewrites a request head with `Connection: close`, because the proxy inspects only the first
/// request on a connection.
fn with_connection_close(head: &str) -> String {
    let lines = head.split_inclusive("\r\n");
    let others = lines.filter(|line| !line.to_ascii_lowercase().starts_with("connection:"));
    others.chain(["Connection: close\r\n"]).collect()
}

/// Returns the value of a request or response header.
fn header<'a>(head: &'a str, name: &str) -> Option<&'a str> {
    let mut lines = head.split("\r\n").take_while(|line| !line.is_empty());
    lines.find_map(|line| {
        let (known, value) = line.split_once(": ")?;
        known.eq_ignore_ascii_case(name).then_some(value)
    })
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    const SESSION: &str = "set-cookie: qc_session=qs_a; Path=/\r\n";

    /// A fake gateway with one page and one session, which it grants for any invitation.
    async fn run_fake_gateway(listener: TcpListener) {
        loop {
            let (mut stream, _) = listener.accept().await.expect("a connection");
            let mut request = vec![0; 4_096];
            let length = stream.read(&mut request).await.expect("a request");
            let request = String::from_utf8_lossy(&request[..length]);
            let (status, more) = match request.split(" HTTP").next() {
                Some("GET /seat/me") if request.contains("Cookie: qc_session=qs_a\r\n") => {
                    (200, "")
                }
                Some("POST /seat/welcome") if request.contains("\"invitation\":\"qi_") => {
                    (200, SESSION)
                }
                Some("GET /") if request.ends_with("Connection: close\r\n\r\n") => {
                    (200, "x-page: agent\r\n")
                }
                _ => (401, ""),
            };
            let answer = format!("HTTP/1.1 {status} Said\r\n{more}content-length: 0\r\n\r\n");
            stream.write_all(answer.as_bytes()).await.expect("the peer is reading");
        }
    }

    #[test]
    fn forwarded_request_disables_keep_alive() {
        let head = "GET / HTTP/1.1\r\nconnection: keep-alive\r\nCookie: a=\"connection: b\"\r\n";
        let request = "GET / HTTP/1.1\r\nCookie: a=\"connection: b\"\r\nConnection: close\r\n";
        assert_eq!(with_connection_close(head), request);
    }

    #[tokio::test]
    async fn ticket_signs_in_once_and_other_requests_are_forwarded() {
        let bound = async || TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port");
        let (listener, upstream) = (bound().await, bound().await);
        let own = listener.local_addr().expect("bound");
        let proxy =
            SignInProxy::new(own, upstream.local_addr().expect("bound"), &Invitation::draw());
        let sign_in_path = proxy.sign_in_url().replace(proxy.address(), "");
        let mut tasks = JoinSet::new();
        tasks.spawn(run_fake_gateway(upstream));
        tasks.spawn(Arc::new(proxy).open(listener));
        let open = async |path: &str, cookie: &str| {
            let mut stream = TcpStream::connect(own).await.expect("the peer is listening");
            let request = format!("GET {path} HTTP/1.1\r\nCookie: {cookie}\r\n\r\n");
            stream.write_all(request.as_bytes()).await.expect("the peer is reading");
            stream.shutdown().await.expect("open");
            let mut answer = String::new();
            stream.read_to_string(&mut answer).await.expect("an answer");
            answer
        };

        let first = open(&sign_in_path, "").await;
        assert!(first.starts_with("HTTP/1.1 303 "), "{first}");
        assert_eq!(header(&first, "location"), Some("/"));
        assert_eq!(header(&first, "set-cookie"), Some("qc_session=qs_a; Path=/"));
        let wall = open(&format!("{sign_in_path}/wall"), "qc_session=qs_a").await;
        assert_eq!(header(&wall, "location"), Some("/wall"));
        assert_eq!(header(&wall, "set-cookie"), None, "the pages share a session");

        assert_eq!(header(&open("/", "").await, "x-page"), Some("agent"));
        for guessed in ["/0000000000", "/0000000000/wall", &format!("{sign_in_path}/floor")] {
            let refused = open(guessed, "").await;
            assert!(refused.starts_with("HTTP/1.1 401 "), "{guessed}: {refused}");
        }
    }
}
