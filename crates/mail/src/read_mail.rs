//! A received mail on its way to the cluster: its contact's attributes, and its final thread.

use acd::ids::ThreadKey;
use acd::limits::CUSTOMER_BYTES_MAX;
use messaging::{InboxError, InboxSink, IncomingMessage};
use proto::api::v1::GetThreadResponse;

use crate::config::MailboxConfig;
use crate::rules::routing_of;
use crate::thread::{address_key, is_answer, is_uncited_answer};
use crate::triage::TriagedMail;

/// A mail whose thread may depend on earlier mails.
pub(crate) struct ReadMail {
    pub message: IncomingMessage,
    related_threads: Vec<String>,
    related_customers: Vec<String>,
}

impl ReadMail {
    /// `arrived_at` is the mail's arrival at the mailbox, in seconds since 1970.
    pub fn new(
        mail: TriagedMail,
        config: &MailboxConfig,
        arrived_at: i64,
        acknowledgement: Option<String>,
    ) -> Self {
        let mut attributes = vec![("name", mail.customer_name)];
        if !(1..=CUSTOMER_BYTES_MAX).contains(&mail.customer.len()) {
            // Without a customer id, the mail could not be erased.
            attributes.push(("customer", format!("mail-{}", mail.thread)));
        }
        if !mail.content.from.is_empty()
            && address_key(&mail.content.from) != address_key(&mail.customer)
        {
            // Mail servers authenticate only `From`, so `Reply-To` is a claim.
            attributes.push(("unverified", "true".to_owned()));
            if mail.content.from.len() <= CUSTOMER_BYTES_MAX {
                attributes.push(("sender", mail.content.from.clone()));
            }
        }
        attributes.push(("from", mail.customer));
        attributes.retain(|(_, value)| !value.is_empty());
        let message = IncomingMessage {
            routing: routing_of(&config.rules, &mail.content, &mail.delivered_to),
            thread: ThreadKey::new(&mail.thread).expect("32 hexadecimal digits are a valid key"),
            id: mail.id,
            content: mail.content,
            handling: mail.handling,
            arrived_at_ms: u64::try_from(arrived_at * 1_000).ok().filter(|&at| at > 0),
            attributes,
            acknowledgement,
        };
        Self {
            message,
            related_threads: mail.related_threads,
            related_customers: mail.related_customers,
        }
    }

    /// Moves the mail into the thread that it answers, if there is one.
    pub async fn into_threaded(self, sink: &InboxSink) -> Result<IncomingMessage, InboxError> {
        self.into_threaded_by(|thread, customers| sink.read_thread(thread, customers)).await
    }

    /// Like [`into_threaded`](Self::into_threaded), with `read` as [`InboxSink::read_thread`].
    pub async fn into_threaded_by<F>(
        self,
        read: impl Fn(String, Vec<String>) -> F,
    ) -> Result<IncomingMessage, InboxError>
    where
        F: Future<Output = Result<GetThreadResponse, InboxError>>,
    {
        let Self { message, related_threads, related_customers } = self;
        for thread in related_threads {
            if is_answer(&read(thread.clone(), Vec::new()).await?.messages, &message.content) {
                return Ok(IncomingMessage { thread: ThreadKey::new(&thread)?, ..message });
            }
        }
        if related_customers.is_empty() {
            return Ok(message);
        }
        let (own, mut answered) = (message.thread.as_str().to_owned(), Vec::new());
        for thread in read(own, related_customers).await?.customer_threads {
            let history = read(thread.clone(), Vec::new()).await?.messages;
            answered.extend(is_uncited_answer(&history, &message.content).then_some(thread));
        }
        // A guess between threads could join one person's mail to another's.
        let [thread] = &answered[..] else { return Ok(message) };
        Ok(IncomingMessage { thread: ThreadKey::new(thread)?, acknowledgement: None, ..message })
    }
}
