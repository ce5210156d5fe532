//! Tests of the link against a mock Asterisk that exits, hangs or drops the application.

use std::future::pending;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use serde_json::{Value, json};
use tokio::io::AsyncWriteExt;
use tokio::net::{TcpListener, TcpSocket};
use tokio_tungstenite::accept_async;

use super::*;
use crate::ari::list_channels;

/// A timeout long enough never to expire during a test.
const LONG_TIMEOUT: Duration = Duration::from_secs(60);
/// A short duration for the timeouts that a test lets expire.
const SHORT_TIMEOUT: Duration = Duration::from_millis(100);
const LONG_TIMEOUTS: AriTimeouts = AriTimeouts {
    connect: LONG_TIMEOUT,
    ping: SHORT_TIMEOUT,
    probe: LONG_TIMEOUT,
    silence: LONG_TIMEOUT,
    response: LONG_TIMEOUT,
};

fn login(address: String) -> AriLogin {
    AriLogin {
        address,
        path: "/ari".into(),
        user: "quorumcall".into(),
        password: String::new(),
        application: "quorumcall".into(),
    }
}

/// Starts a mock Asterisk that responds to all call-control requests, and returns its address and
/// credentials. `serve_events` handles each event websocket.
async fn mock_asterisk<S>(serve_events: impl Fn(Socket) -> S + Send + 'static) -> AriLogin
where
    S: Future<Output = ()> + Send + 'static,
{
    let listens = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listens.local_addr().expect("a valid address");
    tokio::spawn(async move {
        while let Ok((stream, _)) = listens.accept().await {
            let mut head = [0; 1024];
            let length = stream.peek(&mut head).await.expect("a request");
            let head = String::from_utf8_lossy(&head[..length]).into_owned();
            let Ok(socket) = accept_async(stream).await else { continue };
            match head.contains("app=quorumcall ") {
                true => drop(tokio::spawn(serve_events(socket))),
                false => drop(tokio::spawn(respond(socket, |_| true))),
            }
        }
    });
    login(address.to_string())
}

/// Acts as a mock Asterisk on `socket`. Responds to a request only if `should_respond` accepts its
/// path. Also emits the user event when the client requests one to check event delivery.
async fn respond(socket: Socket, should_respond: impl Fn(&str) -> bool) {
    respond_with(socket, move |path| should_respond(path).then(String::new)).await;
}

/// Acts as a mock Asterisk on `socket`. `body` maps each request's path to the response body. If it
/// returns `None`, the request gets no response.
async fn respond_with(mut socket: Socket, body: impl Fn(&str) -> Option<String>) {
    while let Some(Ok(message)) = socket.next().await {
        let Message::Text(text) = message else { continue };
        let request: Value = serde_json::from_str(text.as_str()).expect("JSON");
        let path = request["uri"].as_str().expect("a path");
        let Some(body) = body(path) else { continue };
        let answer = json!({
            "type": "RESTResponse",
            "request_id": request["request_id"],
            "status_code": 200,
            "message_body": body,
        });
        let echo = json!({ "type": "ChannelUserevent", "eventname": "quorumcall-echo" });
        let echo = path.starts_with("events/user/").then_some(echo);
        for said in std::iter::once(answer).chain(echo) {
            // The link may have been dropped.
            let _ = socket.send(Message::text(said.to_string())).await;
        }
    }
}

/// Simulates another websocket taking over the Stasis application.
async fn take_over(socket: &mut Socket) {
    let replaced = json!({ "type": "ApplicationReplaced" }).to_string();
    socket.send(Message::text(replaced)).await.expect("the link listens");
}

/// Waits until `link` has connected to the mock Asterisk and then disconnected, and returns the
/// reason for the disconnection.
async fn wait_disconnected(link: &mut AriLink) -> String {
    let lost = async {
        while !matches!(link.next().await, AriMessage::Connected) {}
        loop {
            if let AriMessage::Disconnected { why, .. } = link.next().await {
                return why;
            }
        }
    };
    timeout(LONG_TIMEOUT, lost).await.expect("the failure is detected")
}

#[tokio::test]
async fn exited_asterisk_is_distinguished_from_unresponsive_one() {
    // The port is bound, but nothing listens on it yet.
    let port = TcpSocket::new_v4().expect("a socket");
    port.bind("127.0.0.1:0".parse().expect("a valid address")).expect("a free port");
    let mut link = AriLink::open(login(port.local_addr().expect("a valid address").to_string()));
    assert!(matches!(link.next().await, AriMessage::Disconnected { has_exited: true, .. }));
    let listens = port.listen(8).expect("a free port");
    // This server closes each connection at once.
    tokio::spawn(async move { while listens.accept().await.is_ok() {} });
    let is_silent = async {
        while !matches!(link.next().await, AriMessage::Disconnected { has_exited: false, .. }) {}
    };
    timeout(LONG_TIMEOUT, is_silent).await.expect("a listener is present");
}

#[tokio::test]
async fn silent_asterisk_triggers_reconnect() {
    // The server accepts the websocket but does not even answer pings.
    let hangs = |socket: Socket| async move {
        let _socket = socket;
        pending::<()>().await
    };
    let mut link = AriLink::open_with(
        mock_asterisk(hangs).await,
        AriTimeouts { silence: SHORT_TIMEOUT, ..LONG_TIMEOUTS },
    );
    for _ in 0..2 {
        let why = wait_disconnected(&mut link).await;
        assert!(why.starts_with("no data from Asterisk"), "{why}");
    }
}

#[tokio::test]
async fn shutdown_hides_its_hang_ups() {
    let shuts_down = |mut socket: Socket| async move {
        for (id, soft, cause) in [("left", false, 4), ("ended", true, 32), ("cut", true, 4)] {
            for kind in ["ChannelHangupRequest", "StasisEnd"] {
                let event =
                    json!({ "type": kind, "channel": { "id": id }, "soft": soft, "cause": cause });
                // The link may have been dropped.
                let _ = socket.send(Message::text(event.to_string())).await;
            }
        }
        pending::<()>().await
    };
    let timeouts = AriTimeouts { response: SHORT_TIMEOUT, ..LONG_TIMEOUTS };
    let mut link = AriLink::open_with(mock_asterisk(shuts_down).await, timeouts);
    assert!(matches!(link.next().await, AriMessage::Connected));
    let mut ended = Vec::new();
    // The mock never exits, as after `core abort shutdown`, so the link reconnects.
    loop {
        match link.next().await {
            AriMessage::Event(event) => {
                if let Event::StasisEnd { channel } = *event {
                    ended.push(channel.id);
                }
            }
            AriMessage::Disconnected { why, .. } => assert_eq!(why, "Asterisk is shutting down"),
            _ => break,
        }
    }
    assert_eq!(ended, ["left", "ended"]);
}

#[tokio::test]
async fn unanswered_list_request_drops_connection() {
    let hangs = |socket: Socket| respond(socket, |path| path != "channels");
    let mut link = AriLink::open_with(
        mock_asterisk(hangs).await,
        AriTimeouts { response: SHORT_TIMEOUT, ..LONG_TIMEOUTS },
    );
    link.request_after_pending(list_channels());
    // Requests made before the connection opened are discarded.
    assert!(matches!(link.next().await, AriMessage::Connected));
    link.request_after_pending(list_channels());
    let AriMessage::Disconnected { why, .. } = link.next().await else {
        panic!("expected the link to be reported lost")
    };
    assert!(why.starts_with("no response from Asterisk"), "{why}");
}

#[tokio::test]
async fn stalled_event_delivery_drops_connection() {
    static ECHOES: AtomicUsize = AtomicUsize::new(0);
    let forgets = |socket: Socket| respond(socket, |_| ECHOES.fetch_add(1, Relaxed) == 0);
    let mut link = AriLink::open_with(
        mock_asterisk(forgets).await,
        AriTimeouts { response: SHORT_TIMEOUT, ..LONG_TIMEOUTS },
    );
    let why = wait_disconnected(&mut link).await;
    assert!(why.starts_with("no events from Asterisk"), "{why}");
    // A server that never sends echoes does not support them, and stays connected.
    let never = |mut socket: Socket| async move {
        let mut pings = 0;
        while pings < 5 {
            match socket.next().await {
                Some(message) => pings += usize::from(matches!(message, Ok(Message::Ping(_)))),
                None => return,
            }
        }
        take_over(&mut socket).await;
        pending::<()>().await
    };
    let mut link = AriLink::open_with(
        mock_asterisk(never).await,
        AriTimeouts { response: SHORT_TIMEOUT, ..LONG_TIMEOUTS },
    );
    assert!(matches!(link.next().await, AriMessage::Connected));
    assert!(matches!(link.next().await, AriMessage::Event(_)), "the link is still connected");
}

#[tokio::test]
async fn list_of_40_000_channels_is_read() {
    const BYTES: usize = 40_000 * 450;
    let lists = |socket: Socket| {
        respond_with(socket, |path| Some("x".repeat(if path == "channels" { BYTES } else { 0 })))
    };
    let mut link = AriLink::open_with(mock_asterisk(lists).await, LONG_TIMEOUTS);
    assert!(matches!(link.next().await, AriMessage::Connected));
    let request = link.request_after_pending(list_channels());
    match link.next().await {
        AriMessage::Response { number, body, .. } => {
            assert_eq!((number, body.len()), (request, BYTES))
        }
        AriMessage::Disconnected { why, .. } => panic!("{why}"),
        _ => panic!("the state is otherwise unchanged"),
    }
}

#[tokio::test]
async fn oversized_or_truncated_message_only_drops_connection() {
    // The header of a 1 GiB text frame, and a message whose second fragment never arrives.
    let too_long = [&[0x81_u8, 127][..], &(1_u64 << 30).to_be_bytes()].concat();
    let breaks_off = b"\x01\x09{\"type\":\"".to_vec();
    for bytes in [too_long, breaks_off] {
        let handler = move |mut socket: Socket| {
            let bytes = bytes.clone();
            async move { socket.get_mut().write_all(&bytes).await.expect("the link listens") }
        };
        let mut link = AriLink::open_with(mock_asterisk(handler).await, LONG_TIMEOUTS);
        for _ in 0..2 {
            wait_disconnected(&mut link).await;
        }
    }
}

#[tokio::test]
async fn timed_out_attempt_is_not_mistaken_for_another_connector() {
    // Asterisk hangs during the first attempt. When it resumes, that attempt takes the application
    // from the second. Later, another connector takes it over.
    static ATTEMPTS: AtomicUsize = AtomicUsize::new(0);
    let listens = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listens.local_addr().expect("a valid address").to_string();
    let replaced = |mut socket: Socket| async move {
        take_over(&mut socket).await;
        respond(socket, |_| true).await;
    };
    let upstream_address = mock_asterisk(replaced).await.address;
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listens.accept().await {
            if ATTEMPTS.fetch_add(1, Relaxed) == 0 {
                // Kept open, and never answered.
                tokio::spawn(async move {
                    let _stream = stream;
                    pending::<()>().await
                });
                continue;
            }
            let mut upstream =
                TcpStream::connect(&upstream_address).await.expect("the peer is listening");
            tokio::spawn(
                async move { tokio::io::copy_bidirectional(&mut stream, &mut upstream).await },
            );
        }
    });
    let mut link = AriLink::open_with(
        login(address),
        AriTimeouts { connect: 20 * SHORT_TIMEOUT, ..LONG_TIMEOUTS },
    );
    let AriMessage::Disconnected { why, .. } = link.next().await else {
        panic!("expected the link to be reported lost")
    };
    assert_eq!(why, "Asterisk is not responding");
    let why = wait_disconnected(&mut link).await;
    assert_eq!(why, "superseded by an earlier connection attempt");
    assert!(matches!(link.next().await, AriMessage::Connected));
    let AriMessage::Event(event) = link.next().await else { panic!("the event is delivered") };
    assert_eq!(*event, Event::ApplicationReplaced {});
}

#[tokio::test]
async fn asterisk_without_websocket_requests_is_named_with_its_version() {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listener.local_addr().expect("a valid address");
    tokio::spawn(async move {
        let mut ignored = Vec::new();
        while let Ok((mut stream, _)) = listener.accept().await {
            let mut head = [0; 1024];
            let length = stream.peek(&mut head).await.expect("a request");
            if head[..length].starts_with(b"GET / ") {
                let response = "HTTP/1.1 404 Not Found\r\nServer: Asterisk/16.28.0\r\n\r\n";
                stream.write_all(response.as_bytes()).await.expect("an open connection");
                tokio::spawn(
                    async move { tokio::io::copy(&mut stream, &mut tokio::io::sink()).await },
                );
            } else {
                ignored.extend(accept_async(stream).await);
            }
        }
    });
    let timeouts = AriTimeouts { connect: 5 * SHORT_TIMEOUT, ..LONG_TIMEOUTS };
    let mut link = AriLink::open_with(login(address.to_string()), timeouts);
    // On a busy machine, an attempt may time out at an earlier step.
    let named = async {
        loop {
            if let AriMessage::Disconnected { why, .. } = link.next().await
                && why.starts_with("Asterisk/16.28.0 is not supported")
            {
                return;
            }
        }
    };
    timeout(LONG_TIMEOUT, named).await.expect("the version is reported");
}

#[tokio::test]
async fn booting_asterisk_does_not_count_as_a_rejected_login() {
    use upstream::service_health::{ServiceKind, ServiceRegistry};
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listener.local_addr().expect("a valid address");
    let health = ServiceRegistry::default().register(ServiceKind::Pbx, "kyiv");
    let mut link = AriLink::open_monitored(login(address.to_string()), health);
    let (mut stream, _) = listener.accept().await.expect("a connection");
    stream.write_all(b"HTTP/1.1 404 Not Found\r\n\r\n").await.expect("an open connection");
    assert!(
        matches!(link.next().await, AriMessage::Disconnected { why, .. } if why.contains("404"))
    );
}

#[tokio::test]
async fn frozen_asterisk_stalls_and_resumes_without_losing_a_request() {
    let upstream_address = mock_asterisk(|socket| respond(socket, |_| true)).await.address;
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listener.local_addr().expect("a valid address").to_string();
    // Asterisk appears frozen while this proxy is not polled.
    let mut proxy = Box::pin(join_all((0..=LANES).map(|_| async {
        let (mut stream, _) = listener.accept().await?;
        let mut upstream = TcpStream::connect(&upstream_address).await?;
        tokio::io::copy_bidirectional(&mut stream, &mut upstream).await
    })));
    let mut next_with_proxy = async |link: &mut AriLink| {
        tokio::select! {
            message = link.next() => message,
            _ = &mut proxy => panic!("the link closed its websockets"),
        }
    };
    let mut link =
        AriLink::open_with(login(address), AriTimeouts { probe: SHORT_TIMEOUT, ..LONG_TIMEOUTS });
    assert!(matches!(next_with_proxy(&mut link).await, AriMessage::Connected));
    let request = link.request_after_pending(list_channels());
    assert!(matches!(link.next().await, AriMessage::Stalled { .. }));
    assert!(matches!(next_with_proxy(&mut link).await, AriMessage::Resumed));
    assert_eq!(next_with_proxy(&mut link).await.response_number(), Some(request));
}
