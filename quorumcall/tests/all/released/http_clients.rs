//! Simulated API clients and browsers that send the requests in `tests/released/http` to a gateway.

use std::collections::BTreeMap;
use std::io::{BufRead, Read};
use std::time::Instant;

use serde_json::{Value, json};

use crate::http::{HttpResponse, send};
use crate::world::TEST_TIMEOUT;

/// A simulated HTTP API client or browser.
#[derive(Default)]
pub struct HttpClient {
    /// The API key, if this is an API client.
    pub key: Option<String>,
    /// The latest value received for each response field, substituted for `$name` in the request
    /// script.
    pub variables: BTreeMap<String, String>,
    cookies: BTreeMap<String, String>,
    stream: Option<HttpResponse>,
}

impl HttpClient {
    /// Executes one line of the request script and returns the response.
    pub fn run_line(&mut self, line: &str, gateway: &str) -> Value {
        if let Some((request, wanted)) = line.split_once(" until ") {
            let start = Instant::now();
            loop {
                let answer = self.run_line(request, gateway);
                if answer.to_string().contains(wanted) || start.elapsed() > TEST_TIMEOUT {
                    return answer;
                }
                test_support::back_off(start);
            }
        }
        let line = self.substitute(line);
        let answer = match line.split_once(' ') {
            Some(("sees", wanted)) => self.next_event(wanted),
            Some((method, rest)) => self.request(gateway, method, rest),
            None => self.visit_provider(gateway),
        };
        self.record_fields(&answer);
        answer
    }

    fn substitute(&self, line: &str) -> String {
        let mut parts = line.split('$');
        let first = parts.next().unwrap_or_default().to_owned();
        parts.fold(first, |filled, part| {
            let end = part.find(|c: char| !c.is_ascii_lowercase()).unwrap_or(part.len());
            let (name, rest) = part.split_at(end);
            let value = self.variables.get(name).unwrap_or_else(|| panic!("{line}: no ${name}"));
            filled + value + rest
        })
    }

    /// Stores the fields of a JSON response as script variables. Outer fields take precedence over
    /// nested ones.
    fn record_fields(&mut self, response: &Value) {
        match response {
            Value::Array(all) => all.iter().for_each(|one| self.record_fields(one)),
            Value::Object(fields) => {
                fields.values().for_each(|value| self.record_fields(value));
                for (name, value) in fields {
                    let value = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
                    self.variables.insert(name.clone(), value);
                }
            }
            _ => {}
        }
    }

    fn request(&mut self, gateway: &str, method: &str, rest: &str) -> Value {
        let (head, body) = rest.split_at(rest.find('{').unwrap_or(rest.len()));
        let (path, header) = head.split_once(' ').unwrap_or((head, ""));
        let cookies = self.cookies.iter().map(|(name, value)| format!("{name}={value}"));
        let mut headers = match &self.key {
            Some(key) => format!("Authorization: Bearer {key}\r\n"),
            None if header.starts_with("Origin") => String::new(),
            None => format!(
                "Origin: http://{gateway}\r\nContent-Type: application/json\r\nCookie: {}\r\n",
                cookies.collect::<Vec<_>>().join("; ")
            ),
        };
        for header in header.split('|').map(str::trim).filter(|header| !header.is_empty()) {
            headers += &format!("{header}\r\n");
        }
        let mut answer = send(gateway, &format!("{method} {path}"), &headers, body);
        for cookie in answer.headers.get("set-cookie").into_iter().flat_map(|all| all.lines()) {
            let mut parts = cookie.split(['=', ';']).map(str::to_owned);
            self.cookies.extend(parts.next().zip(parts.next()));
        }
        let mut response = json!({ "status": answer.status, "headers": answer.headers });
        let kind = answer.headers.get("content-type").map_or("", String::as_str);
        if kind == "text/event-stream" {
            self.stream = Some(answer);
        } else if kind.ends_with("json") {
            response["body"] = serde_json::from_slice(&read_body(&mut answer)).expect("JSON");
        }
        response
    }

    /// Returns the next server-sent event that contains `expected`. Each event is its own HTTP
    /// chunk, so no chunk starts mid-line.
    fn next_event(&mut self, expected: &str) -> Value {
        let stream = &mut self.stream.as_mut().expect("a stream").body;
        let (start, mut name, mut skipped) = (Instant::now(), None, Vec::new());
        // Keep-alives arrive continuously, so check the deadline here.
        for line in stream.lines().take_while(|_| start.elapsed() < TEST_TIMEOUT) {
            let line = line.unwrap_or_else(|error| panic!("no event with {expected}: {error}"));
            match line.split_once(": ") {
                Some(("event", event)) => name = Some(event.to_owned()),
                Some(("id", place)) => drop(self.variables.insert("place".into(), place.into())),
                Some(("data", data)) if data.contains(expected) => {
                    let data: Value = serde_json::from_str(data).expect("JSON");
                    return json!({ "event": name, "body": data });
                }
                Some(("data", data)) => skipped.push(data.to_owned()),
                None if line.is_empty() => name = None,
                _ => {}
            }
        }
        skipped.reverse();
        panic!("no event with {expected} in {:?}; latest first: {skipped:?}", start.elapsed())
    }

    /// Signs in at the identity provider, to which the last response redirected.
    fn visit_provider(&self, gateway: &str) -> Value {
        let address = super::provider::authorise(&self.variables["location"]);
        json!({ "back": address.strip_prefix(&format!("http://{gateway}")).expect("the return address") })
    }
}

/// Reads the whole body of `response`.
fn read_body(response: &mut HttpResponse) -> Vec<u8> {
    let mut body = Vec::new();
    let read = match response.headers.contains_key("transfer-encoding") {
        true => chunked_transfer::Decoder::new(&mut response.body).read_to_end(&mut body),
        false => response.body.read_to_end(&mut body),
    };
    read.expect("a body");
    body
}
