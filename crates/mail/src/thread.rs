//! Thread keys.
//!
//! A thread is one correspondent writing about one subject under one root Message-ID. Its key is a
//! hash of the three. Our own Message-IDs embed the key, so an answer finds its thread even if its
//! mail client drops `References`, or the thread began as a web form. Another participant's answer
//! has a key of its own, and joins a related thread only if that thread lists its sender.

use crate::message::MailHeaders;
use crate::text::digest;

const THREAD_KEY_BYTES: usize = 16;
/// Each related thread costs a read from the cluster.
const RELATED_THREADS_MAX: usize = 8;
/// The number of a subject's letters and digits that are compared. Clients shorten long subjects.
const TOPIC_CHARS_MAX: usize = 60;
/// The maximum length of a prefix such as `Re`, `AW` or `Відповідь`.
const PREFIX_CHARS_MAX: usize = 10;

/// The fields of a Message-ID that a gateway generated.
pub(crate) struct OwnMessageId<'a> {
    pub thread: &'a str,
    /// Whether the mail was an acknowledgement instead of an agent's reply.
    pub is_automatic: bool,
    /// The [`correspondence_tag`] of the mail's recipient and subject.
    pub tag: &'a str,
}

impl<'a> OwnMessageId<'a> {
    pub fn parse(id: &'a str) -> Option<Self> {
        let mut fields = id.split('.');
        let is_automatic = match fields.next()? {
            "qc" => false,
            "qca" => true,
            _ => return None,
        };
        let is_key = |key: &&str| {
            key.len() == 2 * THREAD_KEY_BYTES && key.bytes().all(|byte| byte.is_ascii_hexdigit())
        };
        Some(Self { is_automatic, thread: fields.next().filter(is_key)?, tag: fields.next()? })
    }

    /// Formats the Message-ID of message `seq` of `contact`. It is deterministic, so that a mail
    /// system can recognise a second copy after a takeover.
    pub fn format(&self, contact: &str, seq: u32, domain: &str) -> String {
        let kind = if self.is_automatic { "qca" } else { "qc" };
        let unique = digest(6, &[contact, &seq.to_string()]);
        format!("{kind}.{}.{}.{unique}@{domain}", self.thread, self.tag)
    }
}

/// Returns the ancestors of a mail that a gateway sent, newest first.
pub(crate) fn own_ancestors(headers: &MailHeaders) -> impl Iterator<Item = OwnMessageId<'_>> {
    headers.references.iter().rev().filter_map(|id| OwnMessageId::parse(id))
}

/// Returns the thread of a customer's mail. `fallback_root` replaces a missing Message-ID.
pub(crate) fn thread_key(headers: &MailHeaders, fallback_root: &str) -> String {
    let tag = correspondence_tag(&headers.reply_to, &headers.subject);
    if let Some(ancestor) = own_ancestors(headers).find(|ancestor| ancestor.tag == tag) {
        return ancestor.thread.to_owned();
    }
    let root = headers.references.first().unwrap_or(&headers.message_id);
    let root = if root.is_empty() { fallback_root } else { root };
    digest(THREAD_KEY_BYTES, &[&headers.reply_to.to_lowercase(), &topic(&headers.subject), root])
}

/// Returns the other threads that a mail may answer, the most likely first.
pub(crate) fn related_threads(headers: &MailHeaders) -> Vec<String> {
    let tag = correspondence_tag(&headers.reply_to, &headers.subject);
    let is_known = own_ancestors(headers).any(|ancestor| ancestor.tag == tag);
    let Some(root) = headers.references.first().filter(|_| !is_known) else { return Vec::new() };
    let mut threads =
        Vec::from_iter(own_ancestors(headers).map(|ancestor| ancestor.thread.to_owned()));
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

/// Returns whether two subjects differ only by prefixes, and by tags such as a ticket number.
pub(crate) fn is_same_topic(one: &str, other: &str) -> bool {
    topic(without_trailing_tags(one)) == topic(without_trailing_tags(other))
}

fn without_trailing_tags(mut subject: &str) -> &str {
    while let Some((rest, _)) =
        subject.trim_end().strip_suffix(']').and_then(|it| it.rsplit_once('['))
    {
        subject = rest;
    }
    subject
}

/// Returns the form in which addresses are compared.
pub(crate) fn address_key(address: &str) -> String {
    let (user, domain) = address.rsplit_once('@').unwrap_or((address, ""));
    let domain = idna::domain_to_ascii(domain).unwrap_or_else(|_| domain.to_owned());
    format!("{user}@{domain}").to_lowercase()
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
