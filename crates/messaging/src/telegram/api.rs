//! A client of the Bot API. URLs contain the token, so they never leave this module.

use std::time::Duration;

use hyper::body::Bytes;
use hyper::header::{CONTENT_TYPE, HeaderMap, HeaderValue};
use i18n::error_text;
use proto::error_text::ErrorText;
use serde_json::{Value, json};
use upstream::originals::OriginalError;
use upstream::outbound::{OutboundClient, Post, PostError};

use super::json::parse_lossy;
use super::{TelegramConfig, hex_digest};
use crate::InboxError;

/// How long Telegram holds a `getUpdates` request, in seconds.
pub(super) const LONG_POLL_SECS: u64 = 20;
const CALL_TIMEOUT: Duration = Duration::from_secs(LONG_POLL_SECS + 10);
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(90);
/// The Bot API's limit for downloads. Also ample for 100 updates.
const RESPONSE_BYTES_MAX: usize = 20 << 20;

/// A failed call, as the runner and as a connection test report it.
#[derive(Debug)]
struct CallError {
    error: InboxError,
    text: Box<ErrorText>,
}

impl CallError {
    fn new(classify: impl FnOnce(String) -> InboxError, text: ErrorText) -> Self {
        Self { error: classify(text.to_string()), text: Box::new(text) }
    }
}

pub(super) struct BotApi {
    pub config: TelegramConfig,
    http: OutboundClient,
}

impl BotApi {
    pub fn new(config: TelegramConfig) -> Self {
        let http = if config.has_trusted_server() {
            OutboundClient::for_provider()
        } else {
            OutboundClient::new()
        };
        Self { config, http }
    }

    /// Calls a method and returns its result.
    pub async fn call(&self, method: &str, parameters: Value) -> Result<Value, InboxError> {
        let (headers, body) = (HeaderMap::new(), Bytes::from(parameters.to_string()));
        self.post(method, &headers, &body, CALL_TIMEOUT).await.map_err(|failed| failed.error)
    }

    /// Calls a method without parameters, for a connection test.
    pub async fn probe(&self, method: &str) -> Result<Value, ErrorText> {
        let (headers, body) = (HeaderMap::new(), Bytes::from_static(b"{}"));
        self.post(method, &headers, &body, CALL_TIMEOUT).await.map_err(|failed| *failed.text)
    }

    /// Calls `getUpdates`. No error is final, and a batch without ids could never be confirmed.
    pub async fn get_updates(&self, parameters: Value) -> Result<Vec<Value>, InboxError> {
        let has_id = |update: &Value| update["update_id"].is_i64();
        match self.call("getUpdates", parameters).await {
            Ok(Value::Array(all)) if all.is_empty() || all.iter().any(has_id) => Ok(all),
            Ok(_) => Err(InboxError::Rejected("Telegram: unexpected response".to_owned())),
            Err(InboxError::Undeliverable(why)) => Err(InboxError::Rejected(why)),
            Err(error) => Err(error),
        }
    }

    /// Sends plain text: without a `parse_mode`, Telegram interprets no markup.
    pub async fn send_message(&self, chat: i64, text: &str) -> Result<(), InboxError> {
        self.call("sendMessage", json!({ "chat_id": chat, "text": text })).await.map(drop)
    }

    pub async fn send_document(
        &self,
        chat: i64,
        name: &str,
        file: &[u8],
    ) -> Result<(), InboxError> {
        // A file cannot contain its own hash.
        let boundary = hex_digest(file);
        let name = name.replace(|c: char| c.is_control() || matches!(c, '"' | '\\'), "_");
        let field = format!("--{boundary}\r\nContent-Disposition: form-data; name=");
        let head = format!(
            "{field}\"chat_id\"\r\n\r\n{chat}\r\n{field}\"document\"; filename=\"{name}\"\r\n\
             Content-Type: application/octet-stream\r\n\r\n"
        );
        let body = [head.as_bytes(), file, format!("\r\n--{boundary}--\r\n").as_bytes()].concat();
        let form = HeaderValue::try_from(format!("multipart/form-data; boundary={boundary}"));
        let headers = HeaderMap::from_iter([(CONTENT_TYPE, form.expect("the value is ASCII"))]);
        let sent = self.post("sendDocument", &headers, &body.into(), TRANSFER_TIMEOUT).await;
        sent.map(drop).map_err(|failed| failed.error)
    }

    /// Downloads a customer's file. Its path expires after an hour, so each download requests one.
    pub async fn download(&self, file_id: &str) -> Result<Vec<u8>, OriginalError> {
        let file = self.call("getFile", json!({ "file_id": file_id })).await;
        let file = file.map_err(|error| match error {
            InboxError::Undeliverable(why) if why.contains("too big") => OriginalError::TooLarge,
            InboxError::Undeliverable(_) => OriginalError::Gone,
            error => OriginalError::Unavailable(error.to_string()),
        })?;
        let path = file["file_path"].as_str().ok_or(OriginalError::Gone)?;
        let token = self.config.read_token().map_err(OriginalError::Unavailable)?;
        // A server in `--local` mode returns an absolute path, below a directory named by the token.
        let path = relative_path(path, &token);
        let url = format!("{}/file/bot{token}/{path}", self.config.api_url);
        let allowlist = self.config.private_allowlist.as_slice();
        match self.http.get(&url, allowlist, TRANSFER_TIMEOUT, RESPONSE_BYTES_MAX).await {
            Ok(response) if response.status.is_success() => Ok(response.body.into()),
            Ok(response) if response.status == 404 => Err(OriginalError::Unavailable(
                "Telegram: file not found; a self-hosted Bot API server needs a proxy for /file/"
                    .into(),
            )),
            Ok(response) => {
                Err(OriginalError::Unavailable(format!("Telegram: {}", response.status)))
            }
            Err(PostError::ResponseTooLarge { .. }) => Err(OriginalError::TooLarge),
            Err(error) => Err(OriginalError::Unavailable(format!("Telegram: {error}"))),
        }
    }

    async fn post(
        &self,
        method: &str,
        headers: &HeaderMap,
        body: &Bytes,
        timeout: Duration,
    ) -> Result<Value, CallError> {
        let token = self.config.read_token().map_err(|error| {
            CallError::new(InboxError::Credentials, error_text!("channel-external-error", error))
        })?;
        let post = Post {
            url: &format!("{}/bot{token}/{method}", self.config.api_url),
            private_allowlist: self.config.private_allowlist.as_slice(),
            headers,
            body,
            timeout,
            response_bytes_max: Some(RESPONSE_BYTES_MAX),
        };
        match self.http.post(post).await {
            Ok(response) => parse_response(response.status.as_u16(), &response.body, &token),
            Err(error) => {
                let classify = match error {
                    PostError::TimedOut => InboxError::TimedOut,
                    _ => InboxError::Temporary,
                };
                let why = error.text();
                Err(CallError::new(classify, error_text!("channel-telegram-failed"; why)))
            }
        }
    }
}

fn parse_response(status: u16, body: &[u8], token: &str) -> Result<Value, CallError> {
    // A proxy's error page is not JSON, and may quote the URL.
    let mut response = parse_lossy(body);
    if response["ok"] == true {
        return Ok(response["result"].take());
    }
    let status = response["error_code"].as_u64().unwrap_or(status.into());
    let retry_after = response["parameters"]["retry_after"].as_u64().map(Duration::from_secs);
    let throttled = |reason| InboxError::Throttled { reason, retry_after };
    if status == 429 || retry_after.is_some() {
        return Err(CallError::new(throttled, error_text!("channel-telegram-throttled")));
    }
    if status == 413 {
        let text = error_text!("channel-telegram-file-too-large");
        return Err(CallError::new(InboxError::Undeliverable, text));
    }
    let Some(description) = response["description"].as_str() else {
        let text = error_text!("channel-telegram-unexpected", status);
        return Err(CallError::new(InboxError::Rejected, text));
    };
    let secret = token.rsplit(':').next().unwrap_or(token);
    let reply = description.replace(secret, "[redacted]");
    let text = error_text!("channel-telegram-rejected", reply);
    let mentions =
        |phrases: &[&str]| phrases.iter().any(|it| description.to_lowercase().contains(it));
    Err(match status {
        // These rejections concern the bot or the server, not the recipient.
        400 | 403 if mentions(&["flood"]) => CallError::new(throttled, text),
        400 | 403 if mentions(&["logged out", "frozen"]) => {
            CallError::new(InboxError::Credentials, text)
        }
        400 if mentions(&["temporarily", "internal"]) => CallError::new(InboxError::Rejected, text),
        400 | 403 => CallError::new(InboxError::Undeliverable, text),
        401 | 404 => {
            let text = error_text!("channel-telegram-token-rejected", reply);
            CallError::new(InboxError::Credentials, text)
        }
        _ => CallError::new(InboxError::Rejected, text),
    })
}

/// Returns `path` relative to the bot's directory, which is named after its token.
fn relative_path<'a>(path: &'a str, token: &str) -> &'a str {
    path.split_once(&format!("/{token}/")).map_or(path, |(_, relative)| relative)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_rejections_of_the_recipient_or_content_are_final() {
        for (code, description, expected) in [
            (400, "Bad Request: chat not found", "Undeliverable"),
            (403, "Forbidden: user is deactivated", "Undeliverable"),
            (413, "Request Entity Too Large", "Undeliverable"),
            (400, "Logged out", "Credentials"),
            (401, "Unauthorized", "Credentials"),
            (400, "Bad Request: PEER_FLOOD", "Throttled"),
            (429, "Too Many Requests", "Throttled"),
            (400, "Bad Request: wrong file_id or the file is temporarily unavailable", "Rejected"),
            (409, "Conflict", "Rejected"),
            (500, "Internal Server Error: restart", "Rejected"),
        ] {
            let body = json!({ "ok": false, "error_code": code, "description": description });
            let error = parse_response(code, body.to_string().as_bytes(), "1:s3cret");
            let error = error.unwrap_err().error;
            assert!(format!("{error:?}").starts_with(expected), "{error:?}");
        }
    }

    #[test]
    fn rejection_is_translated_and_quotes_telegram() {
        let body = br#"{"ok":false,"error_code":401,"description":"Unauthorized"}"#;
        let text = parse_response(401, body, "1:s3cret").unwrap_err().text;
        assert_eq!(text.message, "Telegram: Unauthorized; check the bot's token");
        let translated = i18n::Language::Ukrainian.scope(|| i18n::localise_error(&text));
        assert_eq!(translated.unwrap(), "Telegram: «Unauthorized»; перевірте токен бота");
    }

    #[test]
    fn file_path_of_a_self_hosted_server_becomes_relative() {
        for path in ["photos/1.jpg", "/var/lib/telegram-bot-api/1:s3cret/photos/1.jpg"] {
            assert_eq!(relative_path(path, "1:s3cret"), "photos/1.jpg");
        }
    }

    #[test]
    fn proxy_errors_are_temporary_and_hide_the_token() {
        for (status, body) in [
            (403, "<h1>/bot1:s3cret/getMe is blocked</h1>"),
            (502, r#"{"description":"no route to /bot1%3As3cret/getMe"}"#),
            (200, "[]"),
        ] {
            let error = parse_response(status, body.as_bytes(), "1:s3cret").unwrap_err().error;
            assert!(
                matches!(&error, InboxError::Rejected(why) if !why.contains("s3cret")),
                "{error}"
            );
        }
    }
}
