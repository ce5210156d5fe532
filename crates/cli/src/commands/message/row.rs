//! A message in human-readable form.

use client::message::{Attachment, Message};
use i18n::tr;

use crate::output::time;
use crate::text::sanitise;

/// Formats a heading, the details and the text. The text is quoted, so that a customer cannot
/// imitate the other lines.
pub(super) fn format_message(message: &Message) -> String {
    let author = match &message.agent {
        Some(agent) => tr!("transcript-author-agent", agent),
        None if message.note => {
            tr!("transcript-author-note", name = message.sender_name.as_deref().unwrap_or_default())
        }
        None if message.author == "customer" => tr!("transcript-author-customer").to_owned(),
        None => tr!("transcript-author-system").to_owned(),
    };
    let mut lines = vec![format!(
        "{} #{}  {}  {author}",
        message.contact,
        message.seq,
        time(message.arrived_at_ms)
    )];
    lines.extend(message.set_aside.iter().map(|reason| tr!("transcript-set-aside", reason)));
    lines.extend(message.released.then(|| tr!("transcript-released").to_owned()));
    lines.extend(
        message.undelivered_contact.iter().map(|contact| tr!("transcript-returned", contact)),
    );
    let reply_to = message
        .reply_to
        .clone()
        .filter(|_| message.from.is_some() && message.from != message.reply_to);
    for (header, addresses) in [
        ("From", message.from.as_slice()),
        ("Reply-To", reply_to.as_slice()),
        ("To", &message.to),
        ("Cc", &message.cc),
    ] {
        lines
            .extend((!addresses.is_empty()).then(|| format!("{header}: {}", addresses.join(", "))));
    }
    lines.extend(message.subject.iter().map(|subject| tr!("transcript-subject", subject)));
    let text = if message.possibly_answered {
        tr!("transcript-possibly-answered")
    } else {
        message.text.as_str()
    };
    lines.extend(text.lines().map(|line| format!("> {}", line.replace('\t', "    "))));
    lines.extend(message.truncated.then(|| tr!("transcript-truncated").to_owned()));
    for Attachment { name, bytes } in &message.attachments {
        lines.push(tr!("transcript-attachment", name, bytes));
    }
    if message.delivery.as_deref() == Some("pending") {
        lines.push(tr!("transcript-delivery-pending").to_owned());
    }
    lines.extend(message.failure.iter().map(|why| tr!("transcript-delivery-failed", why)));
    lines.iter().map(|line| sanitise(line.trim_end()) + "\n").collect()
}
