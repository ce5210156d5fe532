//! Plays seeded mail threads with forwards, Cc, aliases, strangers and a relay that replaces ids.
//!
//! Mails pass the real triage and composition. The expectations come from the players' own ledger.

use std::collections::BTreeSet;
use std::future::ready;

use mail_thread::{MailThread, message_name};
use messaging::OutgoingReply;
use proto::api::v1::recorded_message::Delivery;
use proto::api::v1::{MailPosition, RecordedMessage};
use proto::stored::v1::{MessageAuthor, MessageContent, PostedMessage};
use upstream::originals::OriginalError;

use crate::compose::compose;
use crate::config::MailboxConfig;
use crate::config::tests::sample_config;
use crate::forward;
use crate::imap::MailSummary;
use crate::message::ParsedMail;
use crate::thread::is_answer;
use crate::triage::triage;

const SEEDS: u64 = 60;
const STEPS: usize = 16;
const CUSTOMER: &str = "olena@customer.test";
const OWN: [&str; 2] = ["support@shop.test", "billing@shop.test"];
const OTHERS: [&str; 5] =
    ["taras@customer.test", "a@supplier.test", "b@supplier.test", "c@depot.test", "d@depot.test"];

/// A mail as its sender and recipients know it.
#[derive(Clone)]
struct LedgerMail {
    /// The `References` of an answer.
    references: Vec<String>,
    holders: BTreeSet<String>,
    is_side: bool,
    cites_ours: bool,
}

struct Play {
    seed: u64,
    state: u64,
    config: MailboxConfig,
    thread: String,
    history: Vec<RecordedMessage>,
    /// One entry for each message of `history`.
    ledger: Vec<LedgerMail>,
    participants: BTreeSet<String>,
}

/// Returns the text of mail `index`, which no other mail's text contains.
fn text_of(index: usize) -> String {
    format!("text-{index}-end")
}

impl Play {
    fn new(seed: u64) -> Self {
        let config = MailboxConfig { aliases: vec![OWN[1].to_owned()], ..sample_config() };
        let (thread, history, ledger, participants) = Default::default();
        Self { seed, state: seed, config, thread, history, ledger, participants }
    }

    /// Draws a number below `bound` from a linear congruential generator.
    fn draw(&mut self, bound: usize) -> usize {
        self.state = self.state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_041);
        (self.state >> 33) as usize % bound
    }

    fn anyone(&mut self) -> String {
        OTHERS[self.draw(OTHERS.len())].to_owned()
    }

    fn positions(&self) -> Vec<MailPosition> {
        MailThread::new(&self.history).mails().iter().map(|mail| mail.position.clone()).collect()
    }

    /// Appends a message, and checks the side on which the thread puts it.
    fn record(&mut self, author: MessageAuthor, content: MessageContent, mail: LedgerMail) {
        let posted =
            PostedMessage { author: author.into(), content: Some(content), ..Default::default() };
        self.history.push(RecordedMessage {
            contact: "c1".to_owned(),
            seq: self.history.len() as u32 + 1,
            message: Some(posted),
            delivery: Delivery::Sent.into(),
            ..Default::default()
        });
        let position = self.positions().remove(self.ledger.len());
        assert_eq!(position.is_side, mail.is_side, "seed {}", self.seed);
        if !position.is_unverified {
            self.participants.extend(mail.holders.iter().cloned());
        }
        self.ledger.push(mail);
    }

    /// Receives a mail from `from` that answers `parent`, or else starts the thread.
    fn receive(&mut self, from: &str, parent: Option<LedgerMail>) {
        let (index, seed) = (self.history.len(), self.seed);
        let (is_side, cites_ours, mut references) =
            parent.map(|it| (it.is_side, it.cites_ours, it.references)).unwrap_or_default();
        let mut copied = [self.anyone(), CUSTOMER.to_owned()];
        let (copies, subject) = if cites_ours {
            (self.draw(3), ["Re: Lamp", "AW: Lamp [#7]", "Another matter"][self.draw(3)])
        } else if index == 0 {
            (self.draw(3), "Lamp")
        } else {
            // Without our id, an answer is recognised by its subject and by the customer's address.
            copied.reverse();
            (1 + self.draw(2), ["Re: Lamp", "AW: Lamp [#7]"][self.draw(2)])
        };
        let cc = &copied[..copies];
        let (to, also_to) = (OWN[self.draw(2)], OWN[self.draw(2)]);
        let reply_to = if self.draw(4) == 0 { to } else { from };
        let cited = Vec::from_iter(references.iter().map(|id| format!("<{id}>"))).join(" ");
        let raw = format!(
            "From: {from}\nReply-To: {reply_to}\nTo: {to}, {also_to}\nCc: {}\nSubject: {subject}\n\
             Message-ID: <{index}@sender.test>\nReferences: {cited}\n\n{}",
            cc.join(", "),
            text_of(index),
        );
        let mail = triage(raw.as_bytes(), MailSummary::default(), &self.config.own_addresses());
        if index == 0 {
            self.thread.clone_from(&mail.thread);
        }
        let is_related =
            mail.related_threads.contains(&self.thread) && is_answer(&self.history, &mail.content);
        assert!(mail.thread == self.thread || is_related, "seed {seed}: an answer left its thread");
        let is_new = index > 0 && !self.participants.contains(from);
        references.push(format!("{index}@sender.test"));
        let holders = cc.iter().cloned().chain([from.to_owned()]).collect();
        let entry = LedgerMail { references, holders, is_side, cites_ours };
        self.record(MessageAuthor::Customer, mail.content, entry);
        let position = self.positions().remove(index);
        assert_eq!((position.is_unverified, position.reply_to.as_str()), (is_new, from), "{seed}");
    }

    /// Lets a holder of a mail answer it, or a stranger if the mail cites ours.
    fn answer(&mut self) {
        let at = self.draw(self.ledger.len());
        let parent = self.ledger[at].clone();
        let stranger = parent.cites_ours.then(|| self.anyone());
        let senders = Vec::from_iter(parent.holders.iter().cloned().chain(stranger));
        let from = &senders[self.draw(senders.len())];
        self.receive(from, Some(parent));
    }

    /// Sends a reply with the proposed recipients, to the default parent or to a chosen mail.
    async fn reply(&mut self) {
        let positions = self.positions();
        let default = positions.iter().rposition(|it| it.is_default_parent).unwrap();
        assert_eq!(positions[default].reply_to, CUSTOMER, "seed {}", self.seed);
        assert!(!self.ledger[default].is_side, "seed {}", self.seed);
        let at = if self.draw(2) == 0 { default } else { self.draw(positions.len()) };
        let mut cc =
            if self.draw(2) == 0 { positions[at].reply_all_cc.clone() } else { Vec::new() };
        assert!(cc.iter().all(|it| self.ledger[at].holders.contains(it)), "seed {}", self.seed);
        if self.draw(4) == 0 {
            cc.push(self.anyone());
        }
        // A client of the API may name no recipients.
        let is_implied = at == default && cc.is_empty() && self.draw(2) == 0;
        let to = if is_implied { Vec::new() } else { vec![positions[at].reply_to.clone()] };
        self.send(MessageContent { to, cc, ..Default::default() }, at).await;
    }

    /// Sends `content` as a reply to, or a forward of, mail `at`.
    async fn send(&mut self, mut content: MessageContent, at: usize) {
        let (index, seed) = (self.history.len(), self.seed);
        content.text = text_of(index);
        content.references = vec![message_name(&self.history[at])];
        let mut reply = OutgoingReply {
            thread: self.thread.clone(),
            contact: "c1".to_owned(),
            seq: index as u32 + 1,
            content: content.clone(),
            history: self.history.clone(),
            ..Default::default()
        };
        if content.is_forward {
            reply = forward::load(&reply, |_, _| ready(Err(OriginalError::Gone))).await.unwrap();
        }
        let sent = compose(&self.config, &reply).unwrap();
        let holders: BTreeSet<_> = sent.envelope().to().iter().map(ToString::to_string).collect();
        let mut seen: BTreeSet<_> = content.to.iter().chain(&content.cc).cloned().collect();
        seen.extend(content.to.is_empty().then(|| CUSTOMER.to_owned()));
        assert_eq!(holders, seen, "seed {seed}: the agent did not see these recipients");

        let raw = sent.formatted();
        let mail = ParsedMail::parse(&raw);
        let text = mail.text();
        for (earlier, entry) in self.ledger.iter().enumerate() {
            let is_chosen = content.is_forward && earlier == at;
            let may_include = is_chosen || holders.is_subset(&entry.holders);
            assert!(
                may_include || !text.contains(&text_of(earlier)),
                "seed {seed}: leak in {text}"
            );
        }
        let parent = self.history[at].message.as_ref().and_then(|it| it.content.as_ref()).unwrap();
        if !parent.own_address.is_empty() {
            assert_eq!(mail.headers.from, parent.own_address, "seed {seed}");
        }

        let mut references = mail.headers.references;
        let is_relayed = self.draw(2) == 0;
        references.push(if is_relayed {
            format!("{index}@relay.test")
        } else {
            mail.headers.message_id
        });
        let is_side = content.is_forward || self.ledger[at].is_side;
        let entry = LedgerMail { references, holders, is_side, cites_ours: true };
        self.record(MessageAuthor::Agent, content, entry);
    }
}

#[tokio::test]
async fn text_reaches_only_seen_addresses_and_answers_stay_in_their_conversation() {
    let (mut side_answers, mut unverified) = (0, 0);
    for seed in 0..SEEDS {
        let mut play = Play::new(seed);
        play.receive(CUSTOMER, None);
        for _ in 0..STEPS {
            match play.draw(6) {
                0 => {
                    let (to, at) = (vec![play.anyone()], play.draw(play.history.len()));
                    play.send(MessageContent { to, is_forward: true, ..Default::default() }, at)
                        .await;
                }
                1 | 2 => play.reply().await,
                _ => play.answer(),
            }
        }
        let positions = play.positions();
        side_answers += positions.iter().filter(|it| it.is_side && it.is_unverified).count();
        unverified += positions.iter().filter(|it| it.is_unverified).count();
    }
    assert!(0 < side_answers && side_answers < unverified, "the seeds lack strangers' answers");
}
