//! Channels: their secrets, references and validation.

use acd::channel::{Channel, Channels};
use acd::command::{Command, ConfigCommand, Put};
use acd::features::channels::*;
use acd::ids::Revision;
use acd::level;

use crate::scene::*;
use crate::state_machine::snapshots::restored;

pub fn delete(id: &str) -> ChannelCommand {
    ChannelCommand::Delete { channel: ChannelId::new(id).unwrap(), expected: None }
}

pub fn set_secret(id: &str, expected: Revision) -> ChannelCommand {
    ChannelCommand::SetSecret {
        channel: ChannelId::new(id).unwrap(),
        expected,
        sealed: SealedSecret::new("CIPHERTEXT").ok(),
    }
}

fn put(kind: ChannelKind) -> Command {
    let config = ChannelConfig {
        id: "mail".into(),
        name: "Mail".into(),
        queue: "shop".into(),
        kind: Some(kind),
    };
    ConfigCommand::Put(Put { object: config.into(), expected: None, rules: level::CHANNELS }).into()
}

fn mailbox(change: impl FnOnce(&mut MailboxChannel)) -> Command {
    let (address, imap, smtp) =
        ("a@shop.test".into(), "imaps://shop.test".into(), "smtp://[::1]:25".into());
    let mut mailbox = MailboxChannel { address, imap, smtp, ..Default::default() };
    change(&mut mailbox);
    put(ChannelKind::Mailbox(mailbox))
}

fn put_queue(channels: &[Channel]) -> ConfigCommand {
    let mut config = queue_config("shop");
    config.channels = Channels::of(channels);
    ConfigCommand::PutQueue { config, expected: None }
}

fn scene() -> Scene {
    let mut s = Scene::new();
    s.apply_ok("olena", put_queue(&[Channel::Email, Channel::Voice]));
    s.apply_ok("olena", mailbox(|_| {}));
    s.apply_ok("olena", set_secret("mail", s.centre.channel("mail").unwrap().revision));
    s
}

#[test]
fn channels_need_feature_level_6() {
    let mut s = Scene::at_level(level::CHANNELS - 1);
    for command in [mailbox(|_| {}), delete("mail").into(), set_secret("mail", Revision(1)).into()]
    {
        assert_eq!(s.refused("olena", command).code(), "needs-upgrade");
    }
}

#[test]
fn aliases_need_feature_level_7() {
    let aliased = mailbox(|it| it.aliases = vec!["billing@shop.test".into()]);
    let put = || ConfigCommand::Put(Put::new(aliased.stored_object().unwrap()));
    let mut s = Scene::at_level(level::MAIL_DESCENT - 1);
    s.apply_ok("olena", put_queue(&[Channel::Email]));
    assert_eq!(s.refused("olena", put()).code(), "needs-upgrade");

    let mut s = scene();
    s.apply_ok("olena", put());
    let kind = restored(&s.centre).channel("mail").unwrap().config.kind.clone();
    assert!(matches!(kind, Some(ChannelKind::Mailbox(it)) if it.aliases == ["billing@shop.test"]));
}

#[test]
fn secret_is_discarded_when_a_server_changes() {
    for (command, is_kept) in [
        (mailbox(|it| it.signature = Some("Regards".into())), true),
        (mailbox(|it| it.imap = "imaps://other.test".into()), false),
        (mailbox(|it| it.smtp = "smtp://[::1]:26".into()), false),
    ] {
        let mut s = scene();
        let seen = s.centre.channel("mail").unwrap().revision;
        s.apply_ok("olena", command);
        assert_eq!(s.refused("olena", set_secret("mail", seen)).code(), "stale-revision");
        assert_eq!(restored(&s.centre).channel("mail").unwrap().secret.is_some(), is_kept);
    }
}

#[test]
fn audit_log_and_undo_omit_the_secret() {
    let mut s = scene();
    s.apply_ok("olena", delete("mail"));
    assert!(!format!("{:?}", s.audit()).contains("CIPHERTEXT"));
    let undo = *s.audit().last().unwrap().inverse.clone().unwrap();
    s.apply_ok("olena", undo);
    assert!(s.centre.channel("mail").unwrap().secret.is_none());
}

#[test]
fn queue_must_accept_the_contacts_of_its_channels() {
    let mut s = scene();
    assert_eq!(
        s.refused("olena", put_queue(&[Channel::Voice])).to_string(),
        "email is used by channel mail"
    );
    s.apply_ok("olena", delete("mail"));
    s.apply_ok("olena", put_queue(&[Channel::Voice]));
    assert_eq!(s.refused("olena", mailbox(|_| {})).code(), "invalid-config");
    let phone = PhoneChannel { number: "+380441234567".into(), flow: Some("missing".into()) };
    assert_eq!(s.refused("olena", put(ChannelKind::Phone(phone))).code(), "unknown");
}

#[test]
fn server_address_holds_only_a_host_and_a_port() {
    let is_valid = |url: &str| {
        let Some(acd::config::Object::ChannelConfig(config)) =
            mailbox(|it| it.imap = url.into()).stored_object()
        else {
            panic!()
        };
        validate_channel(&config).is_ok()
    };
    assert!(["imap://a", "imaps://a.test:993/", "imaps://[::1]"].into_iter().all(is_valid));
    for url in [
        "a.test",
        "imaps://",
        "imaps://me:secret@a.test",
        "imaps://a.test/x",
        "imaps://a:99999",
        "imapss://a",
        "imaps://a b",
    ] {
        assert!(!is_valid(url), "{url}");
    }
}
