//! Awaitable queries to Asterisk: whether a phone or number exists, and the values of variables.

use std::collections::HashMap;

use serde_json::Value;
use tokio::sync::oneshot;

use super::Connector;
use crate::ari::Request;

/// The queries to Asterisk that are awaiting a response.
#[derive(Debug, Default)]
pub(super) struct PendingQueries {
    /// The senders that deliver Asterisk's responses to the waiting futures, by ARI request number.
    open: HashMap<u64, oneshot::Sender<QueryResponse>>,
}

/// Asterisk's response to a query.
#[derive(Debug)]
struct QueryResponse {
    is_found: bool,
    /// The variable's value, if the query read a channel variable or dial plan function.
    value: Option<String>,
}

impl QueryResponse {
    fn is_true(&self) -> bool {
        self.is_found && self.value.as_deref() != Some("0")
    }
}

impl PendingQueries {
    /// Returns a future for Asterisk's response to ARI request `number`. The future yields `None`
    /// if the connection is lost first.
    fn register(
        &mut self,
        number: u64,
    ) -> impl Future<Output = Option<QueryResponse>> + Send + use<> {
        let (tells, receiver) = oneshot::channel();
        self.open.insert(number, tells);
        async move { receiver.await.ok() }
    }

    /// Delivers Asterisk's response to ARI request `number` to the future that awaits it. Returns
    /// `false` if that request is not a pending query.
    pub fn deliver(&mut self, number: u64, status: u16, body: &str) -> bool {
        let Some(sender) = self.open.remove(&number) else { return false };
        let response: Value = serde_json::from_str(body).unwrap_or_default();
        let value = response["value"].as_str().map(str::to_owned);
        // The receiver may have been dropped.
        let _ = sender.send(QueryResponse { is_found: status == 200, value });
        true
    }

    /// Cancels the pending queries, which get no response once the connection to Asterisk has been
    /// lost.
    pub fn on_asterisk_lost(&mut self) {
        self.open.clear();
    }
}

impl Connector {
    /// Sends `request`, a yes-or-no query to Asterisk such as whether a phone or extension exists.
    /// Yields `false` if the connection is lost first.
    pub(super) fn query_exists(
        &mut self,
        subject: &str,
        request: Request,
    ) -> impl Future<Output = bool> + Send + use<> {
        let answer = self.query_bool(subject, request);
        async move { answer.await.unwrap_or(false) }
    }

    /// Sends `request`, a yes-or-no query to Asterisk. Yields `true` if the response has status
    /// 200, unless it carries the value `0`. Yields `None` if the connection is lost first.
    pub(super) fn query_bool(
        &mut self,
        subject: &str,
        request: Request,
    ) -> impl Future<Output = Option<bool>> + Send + use<> {
        let response = self.query_asterisk(subject, request);
        async move { Some(response.await?.is_true()) }
    }

    /// Sends `request`, which reads a channel variable from Asterisk, and yields the value. Yields
    /// `None` if the value is empty or the connection is lost first.
    pub(super) fn read_variable(
        &mut self,
        subject: &str,
        request: Request,
    ) -> impl Future<Output = Option<String>> + Send + use<> {
        let response = self.query_asterisk(subject, request);
        async move { response.await?.value.filter(|value| !value.is_empty()) }
    }

    fn query_asterisk(
        &mut self,
        about: &str,
        request: Request,
    ) -> impl Future<Output = Option<QueryResponse>> + Send + use<> {
        let number = self.asterisk.link.request(about, request);
        self.asterisk.queries.register(number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn phone_or_number_exists_unless_asterisk_denies_it() {
        for (status, body, has_it) in [
            (200, r#"{"value":"1"}"#, true),
            (200, r#"{"value":"0"}"#, false),
            // The function is not loaded, so the result is unknown.
            (200, r#"{"value":""}"#, true),
            (200, r#"{"technology":"PJSIP","resource":"anna","state":"online"}"#, true),
            (404, r#"{"message":"Endpoint not found"}"#, false),
        ] {
            let mut inquiries = PendingQueries::default();
            let answer = inquiries.register(7);
            assert!(inquiries.deliver(7, status, body));
            assert_eq!(answer.await.map(|response| response.is_true()), Some(has_it), "{body}");
        }
        // A lost connection is not a negative response either.
        let mut inquiries = PendingQueries::default();
        let answer = inquiries.register(7);
        inquiries.on_asterisk_lost();
        assert!(answer.await.is_none());
    }
}
