//! Tests of code lists: break reasons and dispositions.

use acd::command::{AgentCommand, ConfigCommand, ContactCommand, Put, WorkCommand};
use acd::config::{ChoiceKey, ChoiceOptions, CodeConfig, CodeList, WholeChoice};
use acd::event::{ContactEvent, Event, ObjectKind};
use acd::ids::Revision;
use acd::limits;
use acd::rejection::Rejection;
use acd::reply::Reply;

use crate::scene::*;

/// Returns a disposition code that is restricted to the queue `queue_id`.
pub fn disposition(id: &str, queue_id: &str) -> CodeConfig {
    let key = Some(ChoiceKey::new("7").unwrap());
    CodeConfig {
        list: CodeList::Dispositions,
        key,
        queues: vec![queue(queue_id)],
        ..break_reason(id)
    }
}

fn put(config: CodeConfig) -> ConfigCommand {
    ConfigCommand::PutChoice { config, expected: None }
}

fn listed(s: &Scene) -> Vec<(CodeList, &str, u64)> {
    let all = s.centre.codes();
    all.map(|entry| (entry.config.list, entry.config.id.as_str(), entry.revision.0)).collect()
}

#[test]
fn list_entry_is_created_updated_and_deleted() {
    let mut s = Scene::new();
    let before = s.state_hash();
    let first = Ok(Reply::Revised { revision: Revision(1) });
    assert_eq!(s.try_as("olena", put(break_reason("lunch"))), first);
    let (kind, revision) = (ObjectKind::Break, Some(Revision(1)));
    assert!(s.events.contains(&Event::Config { kind, id: "lunch".into(), revision }));
    let paid = CodeConfig { is_work: true, ..break_reason("lunch") };
    let expected = Some(Revision(1));
    s.apply_ok("olena", ConfigCommand::PutChoice { config: paid.clone(), expected });
    assert_eq!(listed(&s), [(CodeList::Breaks, "lunch", 2)]);
    let stale = s.refused("olena", ConfigCommand::PutChoice { config: paid, expected });
    assert_eq!(stale.code(), "stale-revision");
    let of = |list| ConfigCommand::DeleteChoice {
        list,
        choice: break_reason("lunch").id,
        expected: None,
    };
    let other = s.refused("olena", of(CodeList::Dispositions));
    assert_eq!(other, Rejection::Unknown { kind: "disposition", id: "lunch".into() });
    s.apply_ok("olena", of(CodeList::Breaks));
    assert_eq!(listed(&s), []);
    assert_eq!(s.state_hash(), before, "no trace remains in the state");
}

#[test]
fn disposition_must_refer_to_existing_queues() {
    let mut s = Scene::new();
    assert_eq!(s.refused("olena", put(disposition("sold", "sales"))).code(), "unknown");
    s.put_queue(queue_config("sales"));
    s.put_queue(queue_config("shop"));
    s.apply_ok("olena", put(disposition("sold", "sales")));
    let delete =
        |successor| ConfigCommand::DeleteQueue { queue: queue("sales"), successor, expected: None };
    let in_use = Rejection::InUse { id: "sales".into(), by: "disposition sold".into() };
    assert_eq!(s.refused("olena", delete(None)), in_use);
    s.apply_ok("olena", delete(Some(queue("shop"))));
    let entry = s.centre.codes().next().unwrap();
    assert_eq!((&*entry.config.queues, entry.revision.0), (&[queue("shop")][..], 2));
}

#[test]
fn list_length_is_limited() {
    let mut s = Scene::new();
    for n in 0..limits::CHOICES_MAX {
        s.apply_ok("olena", put(break_reason(&format!("break-{n}"))));
    }
    assert_eq!(s.refused("olena", put(break_reason("lunch"))).code(), "limit-reached");
    s.apply_ok("olena", put(CodeConfig { is_work: true, ..break_reason("break-0") }));
    s.put_queue(queue_config("sales"));
    s.apply_ok("olena", put(disposition("sold", "sales")));
}

#[test]
fn work_breaks_are_counted_as_work() {
    let mut s = Scene::new();
    s.put_queue(queue_config("sales"));
    s.add_ready_agent("anna", "kyiv", &[("sales", 1)]);
    s.apply_ok("olena", put(break_reason("lunch")));
    s.apply_ok("olena", put(CodeConfig { is_work: true, ..break_reason("training") }));
    for (why, pause) in [("lunch", 600), ("training", 300), ("a word of her own", 60)] {
        let (agent, epoch, reason) = (agent("anna"), s.epoch("anna"), label(why));
        s.apply_ok("anna", AgentCommand::NotReady { agent, epoch, reason });
        s.advance(seconds(pause));
    }
    let (agent, epoch) = (agent("anna"), s.epoch("anna"));
    s.apply_ok("anna", AgentCommand::Ready { agent: agent.clone(), epoch });
    let today = s.centre.agent(&agent).unwrap().metrics.today;
    assert_eq!(today.at_work_ms, 300_000);
    assert_eq!((today.handling_ms, today.available_ms), (0, 0));
}

#[test]
fn records_keep_disposition_id_or_free_text() {
    let mut s = Scene::new();
    s.put_queue(queue_config("sales"));
    s.add_ready_agent("anna", "kyiv", &[("sales", 1)]);
    s.apply_ok("olena", put(disposition("sold", "sales")));
    for (id, text) in [("c1", "sold"), ("c2", "wants to think it over")] {
        s.call(id, "sales", "kyiv");
        s.connect(id);
        s.work(id, |contact, token| {
            let (disposition, resolved) = (label(text), true);
            WorkCommand::SetDisposition { contact, token, disposition, resolved }
        });
        s.hang_up(id, "kyiv");
        s.advance(seconds(600));
        assert_eq!(s.record(id).disposition, Some(label(text)));
    }
}

fn put_resolving(id: &str) -> Put {
    let options = ChoiceOptions { resolves: true };
    Put::new(WholeChoice { config: disposition(id, "sales"), options })
}

#[test]
fn final_disposition_implies_resolution() {
    let mut s = Scene::new();
    s.put_queue(queue_config("sales"));
    s.add_ready_agent("anna", "kyiv", &[("sales", 1)]);
    s.apply_ok("olena", put_resolving("solved"));
    for (id, first, last, expected) in [
        ("c1", Some("solved"), None, true),
        ("c2", None, Some("solved"), true),
        ("c3", Some("solved"), Some("escalated"), false),
    ] {
        s.call(id, "sales", "kyiv");
        s.connect(id);
        if let Some(disposition) = first.map(label) {
            s.work(id, |contact, token| WorkCommand::SetDisposition {
                contact,
                token,
                disposition,
                resolved: false,
            });
        }
        let (disposition, resolved) = (last.map(label), None);
        s.work(id, |contact, token| WorkCommand::Complete {
            contact,
            token,
            disposition,
            resolved,
        });
        assert_eq!(s.record(id).resolved, Some(expected), "{id}");
    }
    let annotate = ContactCommand::Annotate {
        contact: contact("c3"),
        notes: notes("Solved by the back office."),
        disposition: Some(label("solved")),
        resolved: None,
    };
    s.events.clear();
    s.apply_ok("desk", annotate);
    let amendment = ContactEvent::DispositionSet { disposition: label("solved"), resolved: true };
    assert!(s.history("c3").contains(&&amendment));
}

#[test]
fn resolving_disposition_needs_level_6() {
    let mut s = Scene::at_level(5);
    s.put_queue(queue_config("sales"));
    assert_eq!(s.refused("olena", put_resolving("solved")).code(), "needs-upgrade");
}
