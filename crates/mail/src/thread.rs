//! Thread keys.
//!
//! A new thread's key is a hash of its correspondent, subject and root Message-ID. Our own
//! Message-IDs embed the key, so a mail that cites one finds its thread from any sender. Another
//! participant's answer to the customer's own mail has a key of its own, and joins a related thread
//! only if that thread lists its sender. An answer that has lost all ids joins the only recent
//! thread that has its sender and subject.

use mail_thread::{MailKind, MailThread, THREAD_KEY_BYTES};
pub(crate) use mail_thread::{OwnMessageId, address_key};
use proto::api::v1::RecordedMessage;
use proto::stored::v1::MessageContent;

use crate::message::{MailHeaders, MailOrigin};
use crate::text::digest;

/// Each related thread costs a read from the cluster.
const RELATED_THREADS_MAX: usize = 8;
/// The number of a subject's letters and digits that are compared. Clients shorten long subjects.
const TOPIC_CHARS_MAX: usize = 60;
/// The maximum length of a prefix such as `Re`, `AW` or `Відповідь`.
const PREFIX_CHARS_MAX: usize = 10;
/// The prefixes of replies. Unlike a forward's, they do not introduce another person's mail.
const REPLY_PREFIXES: [&str; 12] =
    ["re", "aw", "sv", "antw", "odp", "res", "відп", "відповідь", "отв", "ответ", "回复", "答复"];

/// Returns the ancestors of a mail that a gateway sent, newest first.
pub(crate) fn own_ancestors(headers: &MailHeaders) -> impl Iterator<Item = OwnMessageId<'_>> {
    headers.references.iter().rev().filter_map(|id| OwnMessageId::parse(id))
}

/// Returns the thread of a customer's mail. `fallback_root` replaces a missing Message-ID.
pub(crate) fn thread_key(headers: &MailHeaders, fallback_root: &str) -> String {
    if let Some(ancestor) = own_ancestors(headers).next() {
        return ancestor.thread.to_owned();
    }
    let root = headers.references.first().unwrap_or(&headers.message_id);
    let root = if root.is_empty() { fallback_root } else { root };
    digest(THREAD_KEY_BYTES, &[&headers.reply_to.to_lowercase(), &topic(&headers.subject), root])
}

/// Returns the other threads that a mail may answer, the most likely first.
pub(crate) fn related_threads(headers: &MailHeaders) -> Vec<String> {
    let is_known = own_ancestors(headers).next().is_some();
    let Some(root) = headers.references.first().filter(|_| !is_known) else { return Vec::new() };
    let mut threads = Vec::new();
    for address in [&headers.reply_to].into_iter().chain(&headers.all_to).chain(&headers.cc) {
        for subject in [&headers.subject, without_trailing_tags(&headers.subject)] {
            threads
                .push(digest(THREAD_KEY_BYTES, &[&address.to_lowercase(), &topic(subject), root]));
        }
    }
    threads.dedup();
    threads.truncate(RELATED_THREADS_MAX);
    threads
}

/// Returns the addresses whose threads a reply may answer although it cites none of their mails.
/// Programs and web forms write for many people, so their mails have none.
pub(crate) fn related_customers(headers: &MailHeaders) -> Vec<String> {
    let is_candidate = own_ancestors(headers).next().is_none()
        && headers.origin == MailOrigin::Person
        && address_key(&headers.from) == address_key(&headers.reply_to)
        && has_reply_prefix(&headers.subject)
        && !topic(without_trailing_tags(&headers.subject)).is_empty();
    let addresses = [&headers.reply_to].into_iter().chain(&headers.all_to).chain(&headers.cc);
    addresses.filter(|_| is_candidate).take(RELATED_THREADS_MAX).cloned().collect()
}

/// Returns whether a subject begins with a prefix such as `Re:` or `[EXTERNAL] AW[2]:`.
fn has_reply_prefix(mut subject: &str) -> bool {
    while let Some((_, rest)) =
        subject.trim_start().strip_prefix('[').and_then(|rest| rest.split_once(']'))
    {
        subject = rest;
    }
    subject.split_once([':', '：']).is_some_and(|(prefix, _)| {
        let word = prefix.trim_matches(|c: char| !c.is_alphabetic()).to_lowercase();
        REPLY_PREFIXES.contains(&word.as_str())
    })
}

/// Like [`is_answer`], for a mail that cites nothing. Anyone can open a thread in another's name, so
/// the thread's first mail must be from its reply address, or an agent must have written.
pub(crate) fn is_uncited_answer(history: &[RecordedMessage], mail: &MessageContent) -> bool {
    let thread = MailThread::new(history);
    let is_own_address = thread.mails().first().is_some_and(|first| {
        address_key(&first.content.from) == address_key(&first.position.reply_to)
    });
    (is_own_address || thread.mails().iter().any(|it| it.kind == MailKind::Sent))
        && is_answer(history, mail)
}

/// Returns whether `mail` is a participant's answer on one of the subjects of a related thread.
pub(crate) fn is_answer(history: &[RecordedMessage], mail: &MessageContent) -> bool {
    let (thread, subject) = (MailThread::new(history), topic(without_trailing_tags(&mail.subject)));
    thread.includes(&mail.reply_to)
        && thread
            .mails()
            .iter()
            .any(|it| topic(without_trailing_tags(&it.content.subject)) == subject)
}

fn without_trailing_tags(mut subject: &str) -> &str {
    while let Some((rest, _)) =
        subject.trim_end().strip_suffix(']').and_then(|it| it.rsplit_once('['))
    {
        subject = rest;
    }
    subject
}

/// Returns a short hash that changes with the correspondent or the topic.
pub(crate) fn correspondence_tag(address: &str, subject: &str) -> String {
    digest(4, &[&address_key(address), &topic(subject)])
}

/// Reduces a subject to what mail clients and filters preserve: its letters and digits, without
/// leading prefixes such as `Re[2]:` and tags such as `[EXTERNAL]`.
fn topic(mut subject: &str) -> String {
    let is_prefix =
        |word: &str| word.chars().count() <= PREFIX_CHARS_MAX && !word.trim().contains(' ');
    loop {
        subject = subject.trim_start();
        let tag = subject.strip_prefix('[').and_then(|rest| rest.split_once(']'));
        let prefix = subject.split_once([':', '：']).filter(|(word, _)| is_prefix(word));
        let Some((_, rest)) = tag.or(prefix) else { break };
        subject = rest;
    }
    subject.to_lowercase().chars().filter(|c| c.is_alphanumeric()).take(TOPIC_CHARS_MAX).collect()
}
