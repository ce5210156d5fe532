//! Tests of interrupted calls, which are recovered by a redial or a rescue callback.

pub mod callers;
mod early_redial;
pub mod late_results;
mod redial;
mod rescue;
mod rescue_defaults;
mod rescue_rules;

use acd::command::{Enqueue, SiteCommand, WorkCommand};
use acd::event_history::HistoryEvent;
use acd::roles::Role;
use acd::text::Attributes;

use crate::scene::*;

/// Creates three sites, each with a connector (`edge-kyiv`, …), and the queue `billing`.
pub fn centre() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    for site in ["kyiv", "lviv", "dnipro"] {
        let connector = format!("edge-{site}");
        s.grant(&connector, &[Role::Ingress, Role::Gateway], Some(site));
        s.attach(&connector, site);
    }
    s
}

/// Returns the complete phone number of customer `n`.
pub fn number(n: u64) -> String {
    format!("+38067{n:07}")
}

pub fn call_from(id: &str, from: &str) -> Enqueue {
    let attributes = Attributes::default().with_prepended("from", from).unwrap();
    Enqueue { attributes, ..call(id, "billing") }
}

/// Enqueues a call from customer `n` at `site`, one second after the previous command.
pub fn dial(s: &mut Scene, id: &str, n: u64, site: &str) {
    s.advance(seconds(1));
    s.enqueue(call_from(id, &number(n)), site);
}

pub fn rescue(s: &mut Scene, site_name: &str) {
    s.apply_ok("olena", SiteCommand::Rescue { site: site(site_name), expected: None });
}

fn write_notes(s: &mut Scene, id: &str, text: &str) {
    s.work(id, |contact, token| WorkCommand::SetNotes { contact, token, notes: notes(text) });
}

pub fn has_event(s: &Scene, id: &str, event: &HistoryEvent) -> bool {
    s.contact(id).way.entries().iter().any(|entry| entry.what == *event)
}

/// Lets `agent`, who is ready, serve every waiting contact. Returns their ids in order.
fn serve_all(s: &mut Scene, agent: &str) -> Vec<String> {
    let mut served = Vec::new();
    while let Some(id) = offered(s).into_iter().find(|id| s.with(id).as_deref() == Some(agent)) {
        s.connect(&id);
        s.complete(&id);
        served.push(id);
    }
    served
}

/// Returns the sorted ids of the contacts that are on offer.
pub fn offered(s: &Scene) -> Vec<String> {
    let contacts = s.centre.tables().contacts().filter(|it| it.stage.word() == "offered");
    let mut ids: Vec<_> = contacts.map(|it| it.id.to_string()).collect();
    ids.sort();
    ids
}
