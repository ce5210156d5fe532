//! A TCP proxy with the bandwidth and delay of a slow link. Unlike the browser's own throttling, it
//! counts the actual bytes, including TLS and compressed headers.

use std::io::{Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::mpsc::channel;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use crate::world::reserve_address;

/// 400 kbit/s in each direction.
const TIME_PER_BYTE: Duration = Duration::from_micros(20);
const ROUND_TRIP: Duration = Duration::from_millis(80);
const SEGMENT_BYTES_MAX: usize = 1460;
const TCP_IP_HEADER_BYTES: usize = 40;

/// Starts a proxy to `target`, and returns its address. All connections share the bandwidth.
pub fn start(target: &str) -> String {
    let (address, target) = (reserve_address(), target.to_owned());
    let listener = TcpListener::bind(&address).expect("a reserved address");
    let [up, down] = [(); 2].map(|()| Arc::new(Mutex::new(Instant::now())));
    thread::spawn(move || {
        for client in listener.incoming().flatten() {
            // The TCP handshake.
            thread::sleep(ROUND_TRIP);
            let Ok(server) = TcpStream::connect(&target) else { return };
            forward(&client, &server, up.clone());
            forward(&server, &client, down.clone());
        }
    });
    address
}

/// Forwards one direction. `busy_until` is when that direction will have sent all earlier data.
fn forward(from: &TcpStream, to: &TcpStream, busy_until: Arc<Mutex<Instant>>) {
    let [mut from, mut to] = [from, to].map(|stream| stream.try_clone().expect("a socket"));
    to.set_nodelay(true).expect("a socket");
    let (sender, segments) = channel();
    thread::spawn(move || {
        let mut buffer = [0; SEGMENT_BYTES_MAX];
        while let Ok(length @ 1..) = from.read(&mut buffer) {
            let bytes = u32::try_from(length + TCP_IP_HEADER_BYTES).expect("one segment");
            let mut sent_at = busy_until.lock().expect("not poisoned");
            *sent_at = Instant::now().max(*sent_at) + TIME_PER_BYTE * bytes;
            if sender.send((*sent_at + ROUND_TRIP / 2, buffer[..length].to_vec())).is_err() {
                break;
            }
        }
    });
    thread::spawn(move || {
        for (arrival, segment) in segments {
            thread::sleep(arrival.saturating_duration_since(Instant::now()));
            if to.write_all(&segment).is_err() {
                break;
            }
        }
        // The peer may already have closed the connection.
        let _ = to.shutdown(Shutdown::Write);
    });
}
