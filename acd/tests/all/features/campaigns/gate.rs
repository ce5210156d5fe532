//! The outbound gate: every command that can place a call, against every kind of number.

use std::collections::{BTreeMap, BTreeSet};

use acd::channel::Channel;
use acd::command::CallPurpose::{self, Marketing, Requested, Service, Staff};
use acd::command::NumberKind::{self, Impossible, Incomplete, Premium, Public, Short};
use acd::command::{
    AgentCommand, ClassifiedNumber, Command, DrillCommand, Enqueue, MonitorMode, Put, Screening,
    Submission, TransferTarget, WorkCommand,
};
use acd::config::{AllowedPrefixes, Phone, QueueOptions, WholeQueue, WholeSettings};
use acd::drill::{DrillPlan, Scenario, TestCall};
use acd::features::do_not_call::{DoNotCallCommand, hash_number};
use acd::features::prompts::PromptCommand;
use acd::ids::{ImportId, PromptId};
use acd::rejection::Rejection;
use acd::reply::Reply;
use prost::Message;
use prost_types::{DescriptorProto, FileDescriptorSet};

use super::callbacks::request;
use super::do_not_call::{KEY, scene_with_key};
use super::*;

/// The number that every way dials. A case decides what the receiving node makes of it.
fn dialled() -> PhoneNumber {
    number(0)
}

fn own_phone() -> Phone {
    phone(dialled().as_str(), "kyiv")
}

/// A way of placing a call: its protobuf message, its purpose, and a function that prepares a scene
/// and returns the sender and the command.
type Way = (&'static str, CallPurpose, fn(&mut Scene) -> (&'static str, Command));

/// Connects the caller in `row` with Anna, and returns her command about that call.
fn in_call(
    s: &mut Scene,
    row: u32,
    command: impl FnOnce(acd::ids::ContactId, acd::ids::OfferToken) -> WorkCommand,
) -> (&'static str, Command) {
    s.enqueue(caller("call", row), "kyiv");
    s.connect("call");
    ("anna", command(contact("call"), s.token("call")).into())
}

fn promise(s: &mut Scene, row: u32, number: Option<PhoneNumber>) -> (&'static str, Command) {
    let (callback, at) = (contact("later"), LogTime(s.now + 60_000));
    in_call(s, row, |contact, token| WorkCommand::CallBackAt {
        contact,
        token,
        callback,
        at,
        number,
    })
}

fn enqueue_callback() -> Command {
    ContactCommand::Enqueue(Enqueue { channel: Channel::Callback, ..caller("callback", 0) }).into()
}

fn ways() -> Vec<Way> {
    vec![
        ("CampaignCommand.dial", Marketing, |s| ("node-1", order(s, 0, false).into())),
        ("CampaignCommand.request_callback", Service, |_| ("desk", request("web", 0, None).into())),
        ("AgentCommand.call", Service, |_| {
            let call = AgentCommand::Call {
                agent: agent("anna"),
                epoch: None,
                contact: contact("manual"),
                queue: queue("sales"),
                number: dialled(),
                attributes: Attributes::default(),
            };
            ("anna", call.into())
        }),
        ("WorkCommand.transfer", Service, |s| {
            let to = TransferTarget::Number(dialled());
            in_call(s, 1, |contact, token| WorkCommand::Transfer { contact, token, to })
        }),
        ("WorkCommand.consult", Service, |s| {
            let (consult, to) = (contact("consult"), TransferTarget::Number(dialled()));
            in_call(s, 1, |contact, token| WorkCommand::Consult { contact, token, consult, to })
        }),
        ("WorkCommand.call_back_at", Service, |s| promise(s, 0, None)),
        ("WorkCommand.call_back_at", Service, |s| promise(s, 1, Some(dialled()))),
        ("ContactCommand.enqueue", Service, |_| ("edge-dnipro", enqueue_callback())),
        ("ContactCommand.enqueue", Requested, |_| ("edge-kyiv", enqueue_callback())),
        ("ContactCommand.request_callback", Requested, |s| {
            s.enqueue(caller("call", 0), "kyiv");
            let request =
                ContactCommand::RequestCallback { contact: contact("call"), not_before: None };
            ("edge-kyiv", request.into())
        }),
        ("ContactCommand.hang_up", Service, |s| {
            let options = QueueOptions { call_back_abandoned: true, ..QueueOptions::default() };
            s.apply_ok("olena", Put::new(WholeQueue { options, ..sales().into() }));
            s.not_ready("anna", "lunch");
            s.enqueue(caller("call", 0), "kyiv");
            s.advance(seconds(20));
            ("edge-kyiv", ContactCommand::HangUp { contact: contact("call") }.into())
        }),
        ("AgentCommand.use_phone", Staff, |s| {
            let (agent, epoch, phone) = (agent("anna"), s.epoch("anna"), Some(own_phone()));
            ("anna", AgentCommand::UsePhone { agent, epoch, phone, alone: false }.into())
        }),
        ("ContactCommand.overhear", Staff, |s| {
            s.enqueue(caller("call", 1), "kyiv");
            s.connect("call");
            let (contact, how) = (contact("call"), MonitorMode::Listen);
            ("olena", ContactCommand::Overhear { contact, phone: own_phone(), how }.into())
        }),
        ("ContactCommand.play_recording", Staff, |s| {
            s.grant("listener", &[Role::Listener], None);
            let (contact, recording) = (contact("call"), label("kyiv:call"));
            let play = ContactCommand::PlayRecording { contact, recording, phone: own_phone() };
            ("listener", play.into())
        }),
        ("PromptCommand.start_call", Staff, |_| {
            let (prompt, phone) = (PromptId::new("sorry").unwrap(), own_phone());
            let start =
                PromptCommand::StartCall { call: 1, prompt, language: None, phone, records: true };
            ("olena", start.into())
        }),
        ("DrillCommand.start", Staff, |_| {
            let scenario = Scenario::PbxLoss { site: site("lviv") };
            let test_call = Some(TestCall { queue: queue("sales"), number: Some(dialled()) });
            let plan = DrillPlan { scenario, test_call, duration: seconds(60), ..drill_of("lviv") };
            ("olena", DrillCommand::Start { plan, expected: None }.into())
        }),
    ]
}

/// The commands that mention a number, a phone, attributes or a call, and need no gate.
const PLACE_NO_CALL: &[&str] = &[
    // These configure numbers, which needs an administrator, or use such a number.
    "ConfigCommand.put",
    "ConfigCommand.put_phone",
    "DrillCommand.start_scheduled",
    // These create contacts that only a later command or a rescue turns into a call.
    "ContactCommand.finish_flow",
    "ContactCommand.report_caller",
    "ConversationCommand.receive",
    "ConversationCommand.release",
    "ConversationCommand.report_bounce",
    "VoicemailCommand.deliver",
    // An update cannot change a contact's numbers.
    "ContactCommand.update",
    // The others only report, cancel or configure.
    "CampaignCommand.cancel_callback",
    "CampaignCommand.postpone_callback",
    "CampaignCommand.report_dial",
    "ConfigCommand.put_callbacks",
    "ConfigCommand.put_customer_attributes",
    "ContactCommand.listener_called",
    "ContactCommand.on_the_line",
    "ContactCommand.set_queue_open",
    "ContactCommand.withdraw_callback",
    "DrillCommand.isolate",
    "DrillCommand.record",
    "PhonePinCommand.record_attempt",
    "PromptCommand.report_call",
    "WorkforceCommand.import_schedule",
];

/// Submits a command as a node that has classified its number as `kind` and has found it in the
/// list's assets, if there are any.
fn submit(
    s: &mut Scene,
    who: &str,
    command: Command,
    kind: NumberKind,
) -> Result<Reply, Rejection> {
    let assets_revision = s.centre.do_not_call().unwrap().assets_revision;
    let number = if kind == Incomplete { PhoneNumber::new("2345678").unwrap() } else { dialled() };
    let dialled = Some(ClassifiedNumber { number, kind });
    let screening = Some(Screening { assets_revision, listed_by: assets_revision, dialled });
    let reason = acd::roles::is_administration(&command).then(|| label("test"));
    s.submit(Submission { screening, reason, ..Submission::new(principal(who), command) })
}

fn list(s: &mut Scene) {
    s.apply_ok("olena", DoNotCallCommand::Add { hash: hash_number(KEY, dialled().as_str()) });
}

fn list_for_marketing(s: &mut Scene) {
    let hash = hash_number(KEY, dialled().as_str());
    s.apply_ok("olena", DoNotCallCommand::AddMarketing { hash });
}

fn import(s: &mut Scene) {
    let list = ImportId::new("registry").unwrap();
    s.apply_ok("olena", DoNotCallCommand::Import { list, parts: vec![asset(2)] });
}

fn allow_prefix(s: &mut Scene) {
    let mut settings = WholeSettings::default();
    settings.options.allowed_prefixes = AllowedPrefixes::new(vec!["+38032".into()]).unwrap();
    s.apply_ok("olena", Put::new(settings));
}

fn add_to_roster(s: &mut Scene) {
    let config = roster_entry("boris", "kyiv", &[]);
    let agent = acd::config::WholeAgent { phone: Some(own_phone()), ..config.into() };
    s.apply_ok("olena", Put::new(agent));
}

#[test]
fn every_way_of_placing_a_call_passes_the_gate() {
    const ALL: &[CallPurpose] = &[Marketing, Service, Requested, Staff];
    const SCREENED: &[CallPurpose] = &[Marketing, Service];
    type Case = (NumberKind, &'static [fn(&mut Scene)], &'static [CallPurpose], &'static str);
    let cases: [Case; 13] = [
        (Public, &[], &[], ""),
        (Short, &[import], &[], ""),
        (Premium, &[], ALL, "premium-number"),
        (Impossible, &[], ALL, "impossible-number"),
        (Incomplete, &[], SCREENED, "incomplete-number"),
        (Public, &[list], SCREENED, "do-not-call"),
        (Public, &[import], SCREENED, "do-not-call"),
        (Public, &[list_for_marketing], &[Marketing], "do-not-call"),
        (Premium, &[allow_prefix], &[], ""),
        (Impossible, &[allow_prefix], &[], ""),
        (Premium, &[allow_prefix, list], SCREENED, "do-not-call"),
        (Public, &[add_to_roster, list], &[Marketing], "do-not-call"),
        (Impossible, &[add_to_roster], &[Marketing], "impossible-number"),
    ];
    for (name, purpose, prepare) in ways() {
        for (case, (kind, changes, rejected, code)) in cases.into_iter().enumerate() {
            let mut s = scene_with_key();
            let (who, command) = prepare(&mut s);
            changes.iter().for_each(|change| change(&mut s));
            let call = s.centre.outbound_call(&principal(who), &command).expect(name);
            assert_eq!((call.purpose, call.written), (purpose, dialled().to_string()), "{name}");
            let outcome = submit(&mut s, who, command, kind);
            let rejection = outcome.err().map(|it| it.code().to_owned());
            let expected = rejected.contains(&purpose).then(|| code.to_owned());
            if name == "ContactCommand.hang_up" {
                let is_called_back = !s.centre.pending_calls().is_empty();
                assert_eq!((rejection, is_called_back), (None, expected.is_none()), "case {case}");
            } else {
                assert_eq!(rejection, expected, "{name} for {purpose:?}, case {case}");
            }
        }
    }
}

#[test]
fn node_that_has_not_applied_the_contact_still_reads_the_number() {
    let lagging = scene_with_key();
    let in_calls = ways().into_iter().filter(|(name, ..)| name.starts_with("WorkCommand."));
    let calls = in_calls.map(|(_, _, prepare)| prepare(&mut scene_with_key()));
    let read: Vec<_> = calls
        .map(|(who, command)| lagging.centre.outbound_call(&principal(who), &command).is_some())
        .collect();
    // The third promises a callback to the contact's own number, which connectors check.
    assert_eq!(read, [true, true, false, true]);
}

#[test]
fn retry_gets_the_original_reply_after_the_number_was_listed() {
    let creating = ["request_callback", "call", "consult", "call_back_at", "enqueue", "transfer"];
    for (name, _, prepare) in ways() {
        if creating.iter().any(|it| name.ends_with(&format!(".{it}"))) {
            let mut s = scene_with_key();
            let (who, command) = prepare(&mut s);
            submit(&mut s, who, command.clone(), Public).expect(name);
            import(&mut s);
            submit(&mut s, who, command, Premium).expect(name);
        }
    }
}

/// Returns whether `message` has a field, at any depth, whose name suggests a number to dial.
fn mentions_number(messages: &BTreeMap<String, &DescriptorProto>, message: &str) -> bool {
    let (mut pending, mut seen) = (vec![message], BTreeSet::new());
    while let Some(name) = pending.pop() {
        let Some(message) = messages.get(name).filter(|_| seen.insert(name)) else { continue };
        for field in &message.field {
            if field.name().split('_').any(|it| ["number", "phone", "attributes"].contains(&it)) {
                return true;
            }
            pending.push(field.type_name());
        }
    }
    false
}

#[test]
fn every_command_that_could_carry_a_number_is_in_a_table() {
    let files = FileDescriptorSet::decode(proto::DESCRIPTORS).unwrap();
    let top_level = files.file.iter().flat_map(|file| {
        file.message_type.iter().map(|message| (format!(".{}", file.package()), message))
    });
    let (mut pending, mut messages) = (top_level.collect::<Vec<_>>(), BTreeMap::new());
    while let Some((scope, message)) = pending.pop() {
        let name = format!("{scope}.{}", message.name());
        pending.extend(message.nested_type.iter().map(|nested| (name.clone(), nested)));
        messages.insert(name, message);
    }
    let mut found = BTreeSet::new();
    for group in &messages[".quorumcall.stored.v1.AnyCommand"].field {
        let group = messages[group.type_name()];
        for command in &group.field {
            let is_call = command.name().contains("call") || command.name().contains("dial");
            if is_call || mentions_number(&messages, command.type_name()) {
                found.insert(format!("{}.{}", group.name(), command.name()));
            }
        }
    }
    let mut listed: BTreeSet<_> = ways().iter().map(|way| way.0.to_owned()).collect();
    listed.extend(PLACE_NO_CALL.iter().map(ToString::to_string));
    // A hang-up calls back the number of its contact.
    listed.remove("ContactCommand.hang_up");
    let unlisted: Vec<_> = found.symmetric_difference(&listed).collect();
    assert!(unlisted.is_empty(), "add these to `ways` or `PLACE_NO_CALL`: {unlisted:#?}");
}
