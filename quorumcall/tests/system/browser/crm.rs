//! Mock CRM that records the requests it receives.

use std::io::{BufRead, BufReader, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::thread;

/// HTML of the mock CRM page. It takes the keyboard focus, as search pages do, and reports having
/// done so. It also tries to navigate the agent's page away.
const PAGE: &str = "<!doctype html><title>CRM</title><input autofocus><script>\
    try { opener.top.location = 'about:blank' } catch {}
    document.querySelector('input').focus()
    fetch('/focused' + location.search, {referrerPolicy: 'no-referrer'})</script>";

pub struct Crm {
    /// The mock CRM's base URL, `http://127.0.0.1:PORT`. The host differs from the gateways', so
    /// browsers do not send it their cookies.
    pub address: String,
    /// The request line and headers of every page request that the mock CRM has received.
    requests: Arc<Mutex<Vec<String>>>,
}

impl Crm {
    pub fn start() -> Self {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a port");
        let address = format!("http://{}", listener.local_addr().expect("bound"));
        let requests = Arc::<Mutex<Vec<String>>>::default();
        let crm = Self { address, requests: requests.clone() };
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let requests = requests.clone();
                thread::spawn(move || serve_request(stream, &requests));
            }
        });
        crm
    }

    /// Returns the request line and headers of each request whose URL ends with the contact's ID.
    pub fn requests_for(&self, contact: &str) -> Vec<String> {
        let end = format!("id={contact} HTTP");
        let requests = self.requests.lock().expect("no thread panicked");
        requests.iter().filter(|head| head.contains(&end)).cloned().collect()
    }
}

/// Serves one HTTP request to the mock CRM. Returns `None` if the browser opened the connection
/// without using it.
fn serve_request(stream: TcpStream, requests: &Mutex<Vec<String>>) -> Option<()> {
    let mut stream = BufReader::new(stream);
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        if stream.read_line(&mut head).ok()? == 0 {
            return None;
        }
    }
    if !head.starts_with("GET /favicon.ico") {
        requests.lock().expect("no thread panicked").push(head);
    }
    let length = PAGE.len();
    let answer = format!(
        "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n{PAGE}"
    );
    stream.get_mut().write_all(answer.as_bytes()).ok()
}
