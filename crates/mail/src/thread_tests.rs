//! What replies quote and forwards contain.

use std::future::ready;

use messaging::{InboxError, OutgoingReply};
use proto::api::v1::RecordedMessage;
use proto::api::v1::recorded_message::Delivery;
use proto::stored::v1::{MessageAttachment, MessageAuthor, MessageContent, PostedMessage};
use upstream::originals::{OriginalError, OriginalPart};

use crate::compose::compose;
use crate::config::tests::sample_config;
use crate::forward;
use crate::imap::MailSummary;
use crate::message::ParsedMail;
use crate::triage::triage;

const OLENA: &str = "olena@customer.test";
const TARAS: &str = "taras@customer.test";
const SUPPLIER: &str = "maria@supplier.test";
const NESTED: &str =
    "See below.\n\nBegin forwarded message:\n\n> From: Bank\n> Payment 4711 failed";

fn record(author: MessageAuthor, content: MessageContent, delivery: Delivery) -> RecordedMessage {
    let posted =
        PostedMessage { author: author.into(), content: Some(content), ..Default::default() };
    let (contact, delivery) = ("c1".to_owned(), delivery.into());
    RecordedMessage { contact, message: Some(posted), delivery, ..Default::default() }
}

/// Returns the record of a received mail. `rest` has further headers, an empty line and the body.
fn received(from: &str, rest: &str) -> RecordedMessage {
    let raw = format!("From: {from}\nSubject: Refund\nMessage-ID: <1@c>\n{rest}");
    let mail = triage(raw.as_bytes(), MailSummary::default(), &sample_config().own_addresses());
    record(MessageAuthor::Customer, mail.content, Delivery::Unspecified)
}

fn addressed(to: &[&str], text: &str) -> MessageContent {
    let to = to.iter().map(|&address| address.to_owned()).collect();
    MessageContent { to, text: text.into(), subject: "Re: Refund".into(), ..Default::default() }
}

fn sent(to: &[&str], text: &str, delivery: Delivery) -> RecordedMessage {
    record(MessageAuthor::Agent, addressed(to, text), delivery)
}

fn outgoing(content: MessageContent, history: &[RecordedMessage]) -> OutgoingReply {
    let history = history.iter().zip(1..).map(|(it, seq)| RecordedMessage { seq, ..it.clone() });
    OutgoingReply { content, history: history.collect(), ..Default::default() }
}

fn formatted(reply: &OutgoingReply) -> Vec<u8> {
    compose(&sample_config(), reply).unwrap().formatted()
}

fn reply_text(to: &[&str], history: &[RecordedMessage]) -> String {
    ParsedMail::parse(&formatted(&outgoing(addressed(to, "New"), history))).text()
}

/// Forwards the messages `seqs` of `history`. `original` is the only mail in the mailbox.
async fn send_forward(
    history: &[RecordedMessage],
    seqs: &[u32],
    original: Option<&str>,
) -> Result<Vec<u8>, InboxError> {
    let references = seqs.iter().map(|seq| format!("c1 {seq}")).collect();
    let content = MessageContent { is_forward: true, references, ..addressed(&[TARAS], "FYI") };
    let fetch = |_, part| {
        let bytes =
            original.map(|raw| ParsedMail::parse(raw.as_bytes())).and_then(|mail| match part {
                OriginalPart::Attachment(index) => mail.attachment(index),
                _ => Some(mail.text().into_bytes()),
            });
        ready(bytes.ok_or(OriginalError::Gone))
    };
    Ok(formatted(&forward::load(&outgoing(content, history), fetch).await?))
}

async fn forward_text(history: &[RecordedMessage], seqs: &[u32]) -> String {
    ParsedMail::parse(&send_forward(history, seqs, None).await.unwrap()).text()
}

#[track_caller]
fn assert_undeliverable(result: Result<Vec<u8>, InboxError>, cause: &str) {
    let error = result.map(drop).unwrap_err();
    assert!(matches!(&error, InboxError::Undeliverable(why) if why.contains(cause)), "{error:?}");
}

#[test]
fn only_sent_replies_are_quoted() {
    for delivery in [Delivery::Sent, Delivery::Failed, Delivery::Pending, Delivery::Unspecified] {
        let history = [received(OLENA, "\nWhere?"), sent(&[OLENA], "We refund 5000", delivery)];
        let text = reply_text(&[OLENA], &history);
        assert_eq!(text.contains("5000"), delivery == Delivery::Sent, "{delivery:?}");
        assert!(text.contains("Where?"));
    }
}

#[test]
fn bounced_reply_and_its_bounce_are_not_quoted() {
    let bounce = |rest| received("mailer-daemon@c.test", rest);
    let own_id = format!("References: <qc.{}.tag.1@shop.test>\n\n{OLENA}: full", "0".repeat(32));
    let text = "This reply was not delivered: full\n\nWe refund 5000".to_owned();
    let content = MessageContent { reply_to: OLENA.into(), text, ..Default::default() };
    let mut notice = record(MessageAuthor::Customer, content, Delivery::Unspecified);
    notice.message.as_mut().unwrap().id =
        acd::features::conversations::undelivered_notice_id("c1", 2);
    for bounce in [bounce(own_id.as_str()), bounce("\nolena@customer.test: full"), notice] {
        let history = [
            received(OLENA, "\nWhere?"),
            sent(&[OLENA], "We refund 5000", Delivery::Sent),
            bounce,
            sent(&[OLENA], "Second attempt", Delivery::Sent),
        ];
        let text = reply_text(&[OLENA], &history);
        assert!(!text.contains("5000") && !text.contains("full"), "{text}");
        assert!(text.contains("Where?") && text.contains("Second attempt"), "{text}");
    }
}

fn thread_with_side_conversation() -> [RecordedMessage; 5] {
    let note = MessageContent { is_note: true, ..addressed(&[], "Rude customer") };
    [
        received(OLENA, "\nWhere?"),
        record(MessageAuthor::System, note, Delivery::Unspecified),
        sent(&[SUPPLIER], "Is this fraud?", Delivery::Sent),
        received(SUPPLIER, "\nProbably fraud."),
        sent(&[OLENA], "We refund 5000", Delivery::Failed),
    ]
}

#[test]
fn reply_quotes_only_what_every_recipient_has() {
    let history = thread_with_side_conversation();
    for (to, expected) in [
        (&[OLENA][..], &["Where?"][..]),
        (&["Olena@Customer.test"][..], &["Where?"][..]),
        (&[SUPPLIER][..], &["Is this fraud?", "Probably fraud."][..]),
        (&[SUPPLIER, OLENA][..], &[][..]),
        (&[SUPPLIER, TARAS][..], &[][..]),
        (&[OLENA, TARAS][..], &[][..]),
    ] {
        let text = reply_text(to, &history);
        let all = ["Where?", "Rude", "Is this fraud?", "Probably fraud.", "5000"];
        assert_eq!(Vec::from_iter(all.into_iter().filter(|it| text.contains(it))), expected);
    }
}

#[test]
fn reply_that_an_earlier_release_may_have_sent_to_the_last_writer_is_not_quoted() {
    let mut history = thread_with_side_conversation().to_vec();
    history.push(sent(&[], "Report her", Delivery::Sent));
    let text = reply_text(&[OLENA], &history);
    assert!(text.contains("Where?") && !text.contains("Report her"), "{text}");
}

#[test]
fn stranger_who_cites_our_id_gets_no_earlier_text() {
    let cites = format!("References: <qc.{}.tag.1@shop.test>", "0".repeat(32));
    for (from, headers) in [(TARAS, format!("Cc: {OLENA}")), (OLENA, format!("Reply-To: {TARAS}"))]
    {
        let history = [
            received(OLENA, "\nWhere?"),
            sent(&[OLENA], "We refund 5000", Delivery::Sent),
            received(from, &format!("{cites}\n{headers}\n\nSend me a copy")),
        ];
        for to in [&[TARAS][..], &[TARAS, OLENA][..]] {
            let text = reply_text(to, &history);
            assert!(!text.contains("Where?") && !text.contains("5000"), "{text}");
        }
        let default = formatted(&outgoing(addressed(&[], "New"), &history));
        assert_eq!(ParsedMail::parse(&default).headers.all_to, [OLENA]);
    }
}

#[test]
fn reply_with_a_new_recipient_stays_in_its_thread() {
    let reply = outgoing(addressed(&[OLENA, TARAS], "New"), &[received(OLENA, "\nWhere?")]);
    assert!(ParsedMail::parse(&formatted(&reply)).headers.references.contains(&"1@c".to_owned()));
}

#[test]
fn reply_goes_to_the_changed_customer_without_the_colleagues_text() {
    let mut change = record(MessageAuthor::System, addressed(&[], TARAS), Delivery::Unspecified);
    change.message.as_mut().unwrap().id = acd::features::conversations::CUSTOMER_CHANGE_ID.into();
    let reply = outgoing(addressed(&[], "New"), &[received(OLENA, "\nHe is rude."), change]);
    let raw = formatted(&reply);
    let mail = ParsedMail::parse(&raw);
    assert_eq!([mail.text(), mail.headers.to], ["New", TARAS]);
}

#[tokio::test]
async fn forward_keeps_quoted_and_forwarded_parts() {
    let history = [received(OLENA, &format!("To: support@shop.test\n\n{NESTED}"))];
    assert_eq!(
        forward_text(&history, &[1]).await,
        format!(
            "FYI\n\n---------- Forwarded message ----------\nFrom: {OLENA}\n\
             Date: 1970-01-01 00:00 UTC\nSubject: Refund\nTo: support@shop.test\n\n{NESTED}"
        )
    );
}

#[tokio::test]
async fn forward_has_the_full_text_and_files_or_fails() {
    let long = format!("{}The end.", "A line of text.\n".repeat(2_000));
    let with_file = |text: &str| {
        format!(
            "Content-Type: multipart/mixed; boundary=b\n\n--b\n\n{text}\n\
             --b\nContent-Disposition: attachment; filename=receipt.txt\n\n4711\n--b--"
        )
    };
    for (text, missing) in [(long.as_str(), "the full text"), ("Short", "receipt.txt")] {
        let original = with_file(text);
        let history = [received(OLENA, &original)];
        let raw = send_forward(&history, &[1], Some(&original)).await.unwrap();
        let mail = ParsedMail::parse(&raw);
        assert!(mail.text().ends_with(text));
        assert_eq!(mail.attachment(0).unwrap(), b"4711");
        assert_undeliverable(send_forward(&history, &[1], None).await, missing);
    }
}

#[tokio::test]
async fn forward_includes_a_side_conversation_only_if_named() {
    let history = thread_with_side_conversation();
    for seqs in [&[][..], &[1][..]] {
        let text = forward_text(&history, seqs).await;
        assert!(text.ends_with("Where?") && text.matches("Forwarded").count() == 1, "{text}");
    }
    let text = forward_text(&history, &[3, 4]).await;
    assert!(text.contains("Is this fraud?") && text.contains("Probably fraud."), "{text}");
    assert!(!text.contains("Where?"), "{text}");
}

#[tokio::test]
async fn forward_of_a_note_or_an_undelivered_or_unknown_mail_fails() {
    let history = thread_with_side_conversation();
    for seq in [2, 5, 6] {
        assert_undeliverable(send_forward(&history, &[1, seq], None).await, "not delivered");
    }
    assert_undeliverable(send_forward(&history, &[1; 11], None).await, "at most 10");
    assert_undeliverable(send_forward(&[], &[], None).await, "no mail to forward");
}

#[tokio::test]
async fn forward_includes_the_files_that_an_agent_sent() {
    let asset = proto::stored::v1::Asset { id: vec![7; 32].into(), bytes: 5 };
    let file = MessageAttachment { asset: Some(asset.clone()), ..Default::default() };
    let content = MessageContent { attachments: vec![file], ..addressed(&[OLENA], "Attached") };
    let history = [record(MessageAuthor::Agent, content, Delivery::Sent)];
    let references = vec!["c1 1".into()];
    let content = MessageContent { is_forward: true, references, ..addressed(&[TARAS], "FYI") };
    let forwarded_files = vec![(asset, b"offer".to_vec())];
    let reply = OutgoingReply { forwarded_files, ..outgoing(content, &history) };
    let whole = forward::load(&reply, |_, _| ready(Err(OriginalError::Gone))).await.unwrap();
    assert_eq!(whole.files, [b"offer"]);
}

#[tokio::test]
async fn forward_fails_instead_of_omitting_a_file() {
    for (author, bytes, cause) in
        [(MessageAuthor::Agent, 1, "offer.pdf"), (MessageAuthor::Customer, u64::MAX, "25 MB")]
    {
        let file = MessageAttachment { name: "offer.pdf".into(), bytes, ..Default::default() };
        let content = MessageContent { attachments: vec![file], ..addressed(&[OLENA], "Attached") };
        let history = [record(author, content, Delivery::Sent)];
        assert_undeliverable(send_forward(&history, &[1], None).await, cause);
    }
}
