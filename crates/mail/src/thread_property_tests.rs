//! Plays seeded mail threads with forwards, Cc, aliases, strangers, a relay that replaces ids, and
//! clients that drop them.
//!
//! Two customers write about the same subject at once. Their mails pass the real triage, state
//! machine, default recipients and composition. The expectations come from the players' own ledger.

use std::collections::BTreeSet;
use std::future::ready;

use mail_thread::message_name;
use proto::api::v1::MailPosition;
use proto::stored::v1::MessageContent;
use upstream::originals::OriginalError;

use crate::compose::compose;
use crate::config::MailboxConfig;
use crate::config::tests::sample_config;
use crate::forward;
use crate::message::ParsedMail;
use crate::test_cluster::TestCluster;

const SEEDS: u64 = 30;
const STEPS: usize = 32;
const CUSTOMERS: [&str; 2] = ["olena@customer.test", "petro@customer.test"];
const OWN: [&str; 2] = ["support@shop.test", "billing@shop.test"];
const OTHERS: [&str; 5] =
    ["taras@customer.test", "a@supplier.test", "b@supplier.test", "c@depot.test", "d@depot.test"];

/// A mail as its sender and recipients know it.
#[derive(Clone, Default)]
struct LedgerMail {
    /// The `References` of an answer.
    references: Vec<String>,
    holders: BTreeSet<String>,
    is_side: bool,
    cites_ours: bool,
}

/// One customer's conversation.
#[derive(Default)]
struct Ledger {
    thread: String,
    /// One entry for each message of the thread.
    mails: Vec<LedgerMail>,
    participants: BTreeSet<String>,
}

struct Play {
    seed: u64,
    state: u64,
    cluster: TestCluster,
    ledgers: [Ledger; 2],
    /// The index of the customer and ledger that the current step concerns.
    turn: usize,
}

/// Returns the text of a conversation's mail `index`, which no other mail's text contains.
fn text_of(conversation: usize, index: usize) -> String {
    format!("text-{conversation}-{index}-end")
}

fn start_cluster() -> TestCluster {
    TestCluster::new(MailboxConfig { aliases: vec![OWN[1].to_owned()], ..sample_config() })
}

impl Play {
    fn new(seed: u64) -> Self {
        Self { seed, state: seed, cluster: start_cluster(), ledgers: Default::default(), turn: 0 }
    }

    /// Draws a number below `bound` from a linear congruential generator.
    fn draw(&mut self, bound: usize) -> usize {
        self.state = self.state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_041);
        (self.state >> 33) as usize % bound
    }

    fn anyone(&mut self) -> String {
        OTHERS[self.draw(OTHERS.len())].to_owned()
    }

    fn ledger(&self) -> &Ledger {
        &self.ledgers[self.turn]
    }

    fn positions(&self) -> Vec<MailPosition> {
        let transcript = self.cluster.transcript(&self.ledger().thread);
        transcript.into_iter().map(|message| message.mail.unwrap()).collect()
    }

    /// Enters the thread's latest mail into the ledger, checks its side, and returns its position.
    fn record(&mut self, mail: LedgerMail) -> MailPosition {
        let position = self.positions().remove(self.ledger().mails.len());
        assert_eq!(position.is_side, mail.is_side, "seed {}", self.seed);
        let ledger = &mut self.ledgers[self.turn];
        if !position.is_unverified {
            ledger.participants.extend(mail.holders.iter().cloned());
        }
        ledger.mails.push(mail);
        position
    }

    /// Receives a mail from `from` that answers `parent`, or else starts the thread.
    async fn receive(&mut self, from: &str, parent: LedgerMail) {
        let (index, seed, turn) = (self.ledger().mails.len(), self.seed, self.turn);
        let LedgerMail { is_side, cites_ours, mut references, .. } = parent;
        let mut copied = [self.anyone(), CUSTOMERS[turn].to_owned()];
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
        let id = format!("{turn}.{index}@sender.test");
        let raw = format!(
            "From: {from}\nReply-To: {reply_to}\nTo: {to}, {also_to}\nCc: {}\nSubject: {subject}\n\
             Message-ID: <{id}>\nReferences: {cited}\n\n{}",
            cc.join(", "),
            text_of(turn, index),
        );
        let (thread, customer) = self.cluster.receive(&raw).await;
        if index == 0 {
            self.ledgers[turn].thread.clone_from(&thread);
        }
        assert_eq!(thread, self.ledger().thread, "seed {seed}: an answer left its thread: {raw}");
        assert_eq!(customer, CUSTOMERS[turn], "seed {seed}: the contact changed its customer");
        let is_new = index > 0 && !self.ledger().participants.contains(from);
        references.push(id);
        let holders = cc.iter().cloned().chain([from.to_owned()]).collect();
        let position = self.record(LedgerMail { references, holders, is_side, cites_ours });
        assert_eq!((position.is_unverified, position.reply_to.as_str()), (is_new, from), "{seed}");
    }

    /// Lets a holder of a mail answer it, or a stranger if the mail cites ours.
    async fn answer(&mut self) {
        let at = self.draw(self.ledger().mails.len());
        let parent = self.ledger().mails[at].clone();
        let stranger = parent.cites_ours.then(|| self.anyone());
        let senders = Vec::from_iter(parent.holders.iter().cloned().chain(stranger));
        let from = &senders[self.draw(senders.len())];
        self.receive(from, parent).await;
    }

    /// Lets the customer answer with a client that cites nothing, or only a relay's id.
    async fn answer_without_ids(&mut self) {
        let references = vec!["lost@relay.test".to_owned(); self.draw(2)];
        self.receive(CUSTOMERS[self.turn], LedgerMail { references, ..Default::default() }).await;
    }

    /// Sends a reply with the proposed recipients, to the default parent or to a chosen mail.
    async fn reply(&mut self) {
        let (positions, seed) = (self.positions(), self.seed);
        let default = positions.iter().rposition(|it| it.is_default_parent).unwrap();
        assert_eq!(positions[default].reply_to, CUSTOMERS[self.turn], "seed {seed}");
        assert!(!self.ledger().mails[default].is_side, "seed {seed}");
        let at = if self.draw(2) == 0 { default } else { self.draw(positions.len()) };
        let mut cc =
            if self.draw(2) == 0 { positions[at].reply_all_cc.clone() } else { Vec::new() };
        assert!(cc.iter().all(|it| self.ledger().mails[at].holders.contains(it)), "seed {seed}");
        if self.draw(4) == 0 {
            cc.push(self.anyone());
        }
        // A client of the API may name no recipients.
        let is_implied = at == default && cc.is_empty() && self.draw(2) == 0;
        let to = if is_implied { Vec::new() } else { vec![positions[at].reply_to.clone()] };
        self.send(MessageContent { to, cc, ..Default::default() }, at).await;
    }

    /// Sends `content` as a reply to, or a forward of, mail `at`. Sometimes ends the contact.
    async fn send(&mut self, mut content: MessageContent, at: usize) {
        let (index, seed, turn) = (self.ledger().mails.len(), self.seed, self.turn);
        let thread = self.ledger().thread.clone();
        let parent = self.cluster.transcript(&thread).remove(at);
        content.text = text_of(turn, index);
        content.references = vec![message_name(&parent)];
        let mut reply = self.cluster.send(&thread, content.clone());
        if content.is_forward {
            reply = forward::load(&reply, |_, _| ready(Err(OriginalError::Gone))).await.unwrap();
        }
        let sent = compose(&self.cluster.config, &reply).unwrap();
        let holders: BTreeSet<_> = sent.envelope().to().iter().map(ToString::to_string).collect();
        let mut seen: BTreeSet<_> = content.to.iter().chain(&content.cc).cloned().collect();
        seen.extend(content.to.is_empty().then(|| CUSTOMERS[turn].to_owned()));
        assert_eq!(holders, seen, "seed {seed}: the agent did not see these recipients");

        let raw = sent.formatted();
        let mail = ParsedMail::parse(&raw);
        let text = mail.text();
        for (conversation, ledger) in self.ledgers.iter().enumerate() {
            for (earlier, entry) in ledger.mails.iter().enumerate() {
                let is_chosen = content.is_forward && earlier == at;
                let may_include =
                    conversation == turn && (is_chosen || holders.is_subset(&entry.holders));
                let is_included = text.contains(&text_of(conversation, earlier));
                assert!(may_include || !is_included, "seed {seed}: leak in {text}");
            }
        }
        let own_address = parent.message.and_then(|it| it.content).unwrap().own_address;
        if !own_address.is_empty() {
            assert_eq!(mail.headers.from, own_address, "seed {seed}");
        }

        let mut references = mail.headers.references;
        let is_relayed = self.draw(2) == 0;
        references.push(if is_relayed {
            format!("{turn}.{index}@relay.test")
        } else {
            mail.headers.message_id
        });
        let is_side = content.is_forward || self.ledger().mails[at].is_side;
        self.record(LedgerMail { references, holders, is_side, cites_ours: true });
        if let ending @ 0..2 = self.draw(4) {
            self.cluster.release(&thread, ending == 0);
        }
    }
}

#[tokio::test]
async fn text_reaches_only_seen_addresses_and_answers_stay_in_their_conversation() {
    let (mut side_answers, mut unverified) = (0, 0);
    for seed in 0..SEEDS {
        let mut play = Play::new(seed);
        for (turn, customer) in CUSTOMERS.into_iter().enumerate() {
            play.turn = turn;
            play.receive(customer, LedgerMail::default()).await;
        }
        for _ in 0..STEPS {
            play.turn = play.draw(CUSTOMERS.len());
            match play.draw(7) {
                0 => {
                    let (to, at) = (vec![play.anyone()], play.draw(play.ledger().mails.len()));
                    play.send(MessageContent { to, is_forward: true, ..Default::default() }, at)
                        .await;
                }
                1 | 2 => play.reply().await,
                3 => play.answer_without_ids().await,
                _ => play.answer().await,
            }
        }
        let positions = play.positions();
        side_answers += positions.iter().filter(|it| it.is_side && it.is_unverified).count();
        unverified += positions.iter().filter(|it| it.is_unverified).count();
    }
    assert!(0 < side_answers && side_answers < unverified, "the seeds lack strangers' answers");
}

#[tokio::test]
async fn mail_without_ids_joins_only_its_senders_single_thread() {
    const OLENA: &str = "From: olena@customer.test";
    const FORM: &str = "From: form@shop.test\nReply-To: petro@customer.test";
    let mail = |headers: &str, subject: &str| format!("{headers}\nSubject: {subject}\n\nHi");
    let mut cluster = start_cluster();
    let (lamp, _) = cluster.receive(&mail(&format!("{OLENA}\nMessage-ID: <1@c>"), "Lamp")).await;
    for (headers, subject, is_joined) in [
        (OLENA, "[EXTERNAL] Відповідь: Lamp", true),
        (OLENA, "Lamp", false),
        (OLENA, "Fwd: Lamp", false),
        (OLENA, "Re: Chair", false),
        ("From: olena@customer.test\nPrecedence: bulk", "Re: Lamp", false),
        ("From: taras@customer.test\nCc: olena@customer.test", "Re: Lamp", false),
        ("From: taras@customer.test\nReply-To: olena@customer.test", "Re: Lamp", false),
    ] {
        let thread = cluster.read(&mail(headers, subject)).await.thread;
        assert_eq!(thread.as_str() == lamp, is_joined, "{headers}, {subject}");
    }
    let (second, _) = cluster.receive(&mail(&format!("{OLENA}\nMessage-ID: <2@c>"), "Lamp")).await;
    let ambiguous = cluster.read(&mail(OLENA, "Re: Lamp")).await.thread;
    assert!(![&*lamp, &*second].contains(&ambiguous.as_str()));

    // A web form's thread is only a claim until an agent has written to the address.
    let (claimed, _) = cluster.receive(&mail(FORM, "Lamp")).await;
    let answer = mail("From: petro@customer.test", "Re: Lamp");
    assert_ne!(cluster.read(&answer).await.thread.as_str(), claimed);
    cluster.send(&claimed, MessageContent { text: "Which one?".into(), ..Default::default() });
    assert_eq!(cluster.read(&answer).await.thread.as_str(), claimed);
}
