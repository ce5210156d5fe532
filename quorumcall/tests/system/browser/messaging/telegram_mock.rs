//! A loopback mock of one bot in the [Bot API](https://core.telegram.org/bots/api).

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io::{self, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Condvar, Mutex, MutexGuard};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::world::TEST_TIMEOUT;

pub const TOKEN: &str = "4711:mock-token_that-is-never-logged";
const DOWNLOAD_BYTES_MAX: usize = 20 << 20;
const RETRY_AFTER: Duration = Duration::from_secs(2);

/// A method's result, or its error code and description.
type MethodResult = Result<Value, (u16, &'static str)>;

#[derive(Default)]
pub struct BotState {
    pub unconfirmed: VecDeque<Value>,
    pub last_update_id: i64,
    last_message_id: i64,
    /// The number of `getUpdates` requests. Each terminates the previous one.
    pub polls: u32,
    /// The last `getUpdates` request's offset.
    pub offset: Option<i64>,
    /// Makes the pending `getUpdates` request time out.
    pub is_poll_expired: bool,
    pub webhook: String,
    /// Customers' files by id.
    pub files: BTreeMap<&'static str, String>,
    /// The chats whose users have blocked the bot.
    pub blocked: BTreeSet<i64>,
    /// The chats to which sending fails with a server error.
    pub failing: BTreeSet<i64>,
    /// What each chat has received. A document appears as `NAME: CONTENT`.
    pub chats: BTreeMap<i64, Vec<String>>,
    /// The number of messages in a chat at which flood control begins.
    pub flood_limit: Option<usize>,
    flooded_until: Option<Instant>,
    /// The codes of all error responses.
    pub errors: Vec<u16>,
}

pub struct TelegramMock {
    pub address: String,
    state: Mutex<BotState>,
    changed: Condvar,
}

impl TelegramMock {
    pub fn start() -> Arc<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let address = listener.local_addr().expect("bound").to_string();
        let state = Mutex::new(BotState { last_update_id: 900_000, ..BotState::default() });
        let mock = Arc::new(Self { address, state, changed: Condvar::new() });
        let server = mock.clone();
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let server = server.clone();
                // An I/O error means that the client has disconnected.
                thread::spawn(move || server.serve(BufReader::new(stream)).ok());
            }
        });
        mock
    }

    /// Locks the state. Waiting threads examine it again once the guard is dropped.
    pub fn state(&self) -> MutexGuard<'_, BotState> {
        let state = self.state.lock().expect("no thread panicked");
        self.changed.notify_all();
        state
    }

    #[track_caller]
    pub fn wait_until(&self, condition: impl Fn(&BotState) -> bool) {
        let waited =
            self.changed.wait_timeout_while(self.state(), TEST_TIMEOUT, |it| !condition(it));
        let (state, wait) = waited.expect("no thread panicked");
        assert!(!wait.timed_out(), "{:?} {:?} {:?}", state.unconfirmed, state.chats, state.errors);
    }

    /// Waits until `chat` has received at least `count` messages, and returns them.
    #[track_caller]
    pub fn wait_for_chat(&self, chat: i64, count: usize) -> Vec<String> {
        self.wait_until(|state| state.chats.get(&chat).is_some_and(|all| all.len() >= count));
        self.state().chats[&chat].clone()
    }

    /// Sends a customer's message to the bot, and returns its update. Negative chats are groups.
    pub fn write(&self, chat: i64, mut message: Value) -> Value {
        let mut state = self.state();
        state.last_update_id += 1;
        state.last_message_id += 1;
        message["message_id"] = json!(state.last_message_id);
        message["date"] = json!(test_support::MORNING_MS / 1_000);
        message["chat"] = json!({ "id": chat, "type": if chat < 0 { "group" } else { "private" } });
        message["from"] = json!({ "id": chat.abs(), "is_bot": false, "first_name": "Марія" });
        let update = json!({ "update_id": state.last_update_id, "message": message });
        state.unconfirmed.push_back(update.clone());
        update
    }

    fn serve(&self, mut stream: BufReader<TcpStream>) -> io::Result<()> {
        loop {
            let (request, headers) = test_support::read_http_head(&mut stream)?;
            let length =
                headers.get("content-length").map_or(0, |it| it.parse().expect("a number"));
            let mut body = vec![0; length];
            stream.read_exact(&mut body)?;
            let body = String::from_utf8(body).expect("UTF-8");
            let parameters = match headers.get("content-type").map(String::as_str) {
                None => json!({}),
                Some("application/json") => serde_json::from_str(&body)?,
                Some(form) => parse_form(form, &body).expect("multipart/form-data"),
            };
            let (status, body) = self.respond(request.trim_end_matches(" HTTP/1.1"), &parameters);
            let head = format!("HTTP/1.1 {status} Mock\r\nContent-Length: {}\r\n\r\n", body.len());
            stream.get_mut().write_all((head + &body).as_bytes())?;
        }
    }

    fn respond(&self, request: &str, parameters: &Value) -> (u16, String) {
        if let Some(id) = request.strip_prefix(&format!("GET /file/bot{TOKEN}/documents/")) {
            return (200, self.state().files[id].clone());
        }
        let result = match request.strip_prefix(&format!("POST /bot{TOKEN}/")) {
            None => Err((401, "Unauthorized")),
            Some("getMe") => Ok(json!({ "id": 4711, "is_bot": true, "username": "shop_bot" })),
            Some("getWebhookInfo") => Ok(json!({ "url": self.state().webhook })),
            Some("getUpdates") => self.get_updates(parameters),
            Some("getFile") => self.state().get_file(parameters),
            Some("sendMessage") => self.state().send(parameters, "text"),
            Some("sendDocument") => self.state().send(parameters, "document"),
            Some(_) => Err((404, "Not Found")),
        };
        let (code, description) = match result {
            Ok(result) => return (200, json!({ "ok": true, "result": result }).to_string()),
            Err(error) => error,
        };
        self.state().errors.push(code);
        let mut error = json!({ "ok": false, "error_code": code, "description": description });
        if code == 429 {
            error["parameters"] = json!({ "retry_after": RETRY_AFTER.as_secs() });
        }
        (code, error.to_string())
    }

    fn get_updates(&self, parameters: &Value) -> MethodResult {
        let mut state = self.state();
        if !state.webhook.is_empty() {
            return Err((409, "Conflict: can't use getUpdates method while webhook is active"));
        }
        let (poll, offset) = (state.polls + 1, parameters["offset"].as_i64());
        (state.polls, state.offset, state.is_poll_expired) = (poll, offset, false);
        let timeout = Duration::from_secs(parameters["timeout"].as_u64().unwrap_or(0));
        let waited = self.changed.wait_timeout_while(state, timeout, |state| {
            if state.polls != poll || state.is_poll_expired {
                return false;
            }
            state.unconfirmed.retain(|update| update["update_id"].as_i64() >= offset);
            state.unconfirmed.is_empty()
        });
        let (state, _) = waited.expect("no thread panicked");
        if state.polls != poll {
            return Err((409, "Conflict: terminated by other getUpdates request"));
        }
        Ok(state.unconfirmed.iter().take(100).cloned().collect())
    }
}

impl BotState {
    fn get_file(&self, parameters: &Value) -> MethodResult {
        let id = parameters["file_id"].as_str().unwrap_or_default();
        if self.files.get(id).ok_or((400, "Bad Request: invalid file_id"))?.len()
            > DOWNLOAD_BYTES_MAX
        {
            return Err((400, "Bad Request: file is too big"));
        }
        Ok(json!({ "file_id": id, "file_path": format!("documents/{id}") }))
    }

    fn send(&mut self, parameters: &Value, field: &str) -> MethodResult {
        let id = parameters["chat_id"].as_i64().ok_or((400, "Bad Request: chat not found"))?;
        let text = parameters[field].as_str().unwrap_or_default();
        let chat = self.chats.entry(id).or_default();
        if self.flood_limit.take_if(|limit| *limit == chat.len()).is_some() {
            self.flooded_until = Some(Instant::now() + RETRY_AFTER);
        }
        if self.flooded_until.is_some_and(|until| Instant::now() < until) {
            Err((429, "Too Many Requests: retry after 2"))
        } else if self.failing.contains(&id) {
            Err((502, "Bad Gateway"))
        } else if self.blocked.contains(&id) {
            Err((403, "Forbidden: bot was blocked by the user"))
        } else if text.trim().is_empty() {
            Err((400, "Bad Request: message text is empty"))
        } else if field == "text" && text.encode_utf16().count() > 4_096 {
            Err((400, "Bad Request: message is too long"))
        } else {
            chat.push(text.to_owned());
            self.last_message_id += 1;
            Ok(json!({ "message_id": self.last_message_id }))
        }
    }
}

/// Parses a multipart form. A file's value is `NAME: CONTENT`.
fn parse_form(content_type: &str, body: &str) -> Option<Value> {
    let boundary = content_type.strip_prefix("multipart/form-data; boundary=")?;
    let parts = body.strip_suffix(&format!("--{boundary}--\r\n"))?;
    let mut form = json!({});
    for part in parts.split(&format!("--{boundary}\r\n")).skip(1) {
        let (head, value) = part.strip_suffix("\r\n")?.split_once("\r\n\r\n")?;
        match head.split('"').collect::<Vec<_>>()[..] {
            [_, name, _] => form[name] = value.parse().ok()?,
            [_, name, "; filename=", file, _] => form[name] = json!(format!("{file}: {value}")),
            _ => return None,
        }
    }
    Some(form)
}
