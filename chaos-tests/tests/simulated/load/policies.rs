//! Site policies: how a queue distributes its contacts across sites, regardless of their origin.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use acd::channel::Channel;
use acd::command::{AgentCommand, ContactCommand, Enqueue, WorkCommand};
use acd::config::SitePolicy;
use acd::event::{AgentEvent, ContactEvent, Event};
use acd::ids::{AgentId, ContactId, NodeId, OfferToken, SiteId};
use acd::reply::Reply;
use acd::time::{LogTime, Millis};
use chaos_tests::sim::{Host, NodeRuntime, World, run};
use openraft_rt::AsyncRuntime;

use super::centre::{CITIES, Centre, DESK, agent, edge, principal, queue, site, until};

/// Number of agents per queue and site.
const AGENTS: usize = 3;
/// Handling time per contact, so that three agents handle five contacts per second.
const HANDLING: Duration = Duration::from_millis(600);
const LOAD: Duration = Duration::from_secs(10);
const SPILL_AFTER: Millis = Millis(2_000);
/// Site shares, in tenths.
const SHARES: [u32; 3] = [5, 3, 2];

/// Arrival interval per queue and site, in milliseconds. The first two queues overload the first
/// site; the last is below every site's capacity.
const PACES: [(&str, [u64; 3]); 3] =
    [("any", [100, 250, 500]), ("local", [120, 500, 500]), ("shares", [300, 900, 900])];

/// Runs the load at all three sites and returns all events.
fn happened() -> Vec<(LogTime, Event)> {
    run(11, |world: World| async move {
        let centre = Arc::new(Centre::open(&world).await);
        let shares = CITIES.iter().zip(SHARES).map(|(city, share)| (site(city), share)).collect();
        let local = SitePolicy::LocalFirst { spill_after: SPILL_AFTER };
        let policies =
            [("any", SitePolicy::Any), ("local", local), ("shares", SitePolicy::Shares(shares))];
        for (name, policy) in policies {
            centre.put_queue(name, policy, AGENTS).await;
        }
        let desks = world.spawn_on(Host::Outside, take_all(centre.clone()));
        for (name, _) in PACES {
            for (node, city) in (1..).zip(CITIES) {
                for number in 0..AGENTS {
                    log_in(&centre, node, agent(name, city, number)).await;
                }
            }
        }
        let mut arrivals = Vec::new();
        for (name, paces) in PACES {
            for ((node, city), pace) in (1..).zip(CITIES).zip(paces) {
                let come = come(centre.clone(), node, city, name, pace);
                arrivals.push(world.spawn_on(Host::Outside, come));
            }
        }
        for coming in arrivals {
            coming.await.unwrap();
        }
        let waits = || centre.cluster.read(1, |state| state.tables().contacts().count());
        until("all are served", || waits() == Some(0)).await;
        drop(desks);
        centre.record.all()
    })
}

async fn log_in(centre: &Centre, node: u64, agent: AgentId) {
    let log_in = AgentCommand::LogIn { agent: agent.clone(), node: NodeId(node) };
    let reply = centre.carry_out(node, principal(DESK), log_in.into()).await;
    let Reply::LoggedIn { epoch, .. } = reply else { panic!("{reply:?}") };
    let ready = AgentCommand::Ready { agent, epoch };
    centre.carry_out(node, principal(DESK), ready.into()).await;
}

/// Enqueues one site's contacts for one queue.
async fn come(centre: Arc<Centre>, node: u64, city: &'static str, name: &'static str, pace: u64) {
    let pace = Duration::from_millis(pace);
    let count = LOAD.as_millis() / pace.as_millis();
    for number in 0..count {
        let contact = ContactId::new(&format!("{name}:{city}:{number}")).unwrap();
        let enqueue = Enqueue::new(contact, queue(name), Channel::Message);
        centre.carry_out(node, edge(city), ContactCommand::Enqueue(enqueue).into()).await;
        NodeRuntime::sleep(pace).await;
    }
}

/// Accepts all offers, and ends each contact after its handling time.
async fn take_all(centre: Arc<Centre>) {
    let (_, mut watch) = centre.cluster.node(1).unwrap().state().watch(|_| ());
    loop {
        let entry = watch.next().await.unwrap();
        for event in &entry.events {
            if let Event::Contact { contact, what: ContactEvent::Offered { token, .. } } = event {
                let take = take(centre.clone(), contact.clone(), *token);
                drop(centre.world.spawn_on(Host::Outside, take));
            }
        }
    }
}

async fn take(centre: Arc<Centre>, contact: ContactId, token: OfferToken) {
    let accept = WorkCommand::Accept { contact: contact.clone(), token };
    centre.carry_out(1, principal(DESK), accept.into()).await;
    NodeRuntime::sleep(HANDLING).await;
    let complete = WorkCommand::Complete { contact, token, disposition: None, resolved: None };
    centre.carry_out(1, principal(DESK), complete.into()).await;
}

/// A waiting contact of a queue.
struct Waiting {
    place: (i64, usize),
    since: LogTime,
    site: SiteId,
    spilled: Option<LogTime>,
}

#[derive(Default)]
struct Counts {
    offers: u32,
    elsewhere: u32,
    spilled: u32,
    by_site: BTreeMap<SiteId, u32>,
    /// Offers that were made while other contacts waited.
    chosen: u32,
}

/// Replays one queue's events. `look` is called for each offer, with the waiting contacts and the
/// available agents, longest idle first.
fn walk(
    happened: &[(LogTime, Event)],
    name: &str,
    look: impl Fn(
        &Counts,
        (&ContactId, &AgentId, &SiteId),
        &BTreeMap<ContactId, Waiting>,
        &VecDeque<AgentId>,
    ),
) -> Counts {
    let is_own = |id: &str, end: char| id.starts_with(&format!("{name}{end}"));
    let mut waiting: BTreeMap<ContactId, Waiting> = BTreeMap::new();
    let mut free: VecDeque<AgentId> = VecDeque::new();
    let mut with: BTreeMap<ContactId, AgentId> = BTreeMap::new();
    let mut counts = Counts::default();
    let mut arrived = 0;
    for (stamp, event) in happened {
        match event {
            Event::Agent { agent, what: AgentEvent::Ready } if is_own(agent.as_str(), '-') => {
                free.push_back(agent.clone());
            }
            Event::Contact { contact, what } if is_own(contact.as_str(), ':') => match what {
                ContactEvent::Enqueued { effective, site, .. } => {
                    arrived += 1;
                    let (place, site) = ((*effective, arrived), site.clone());
                    let since = *stamp;
                    let waits = Waiting { place, since, site, spilled: None };
                    waiting.insert(contact.clone(), waits);
                }
                ContactEvent::Spilled => {
                    counts.spilled += 1;
                    waiting.get_mut(contact).unwrap().spilled = Some(*stamp);
                }
                ContactEvent::Offered { agent, site, .. } => {
                    look(&counts, (contact, agent, site), &waiting, &free);
                    counts.offers += 1;
                    counts.chosen += u32::from(waiting.len() > 1);
                    counts.elsewhere += u32::from(waiting[contact].site != *site);
                    *counts.by_site.entry(site.clone()).or_default() += 1;
                    waiting.remove(contact);
                    free.retain(|other| other != agent);
                    with.insert(contact.clone(), agent.clone());
                }
                ContactEvent::OfferEnded { .. } => {
                    panic!("the offer of {contact} was not answered")
                }
                ContactEvent::Closed(_) => free.push_back(with.remove(contact).unwrap()),
                _ => {}
            },
            _ => {}
        }
    }
    assert!(waiting.is_empty() && with.is_empty(), "no contact remains");
    counts
}

#[test]
fn each_site_policy_distributes_contacts_as_documented() {
    let happened = happened();
    any_is_one_queue_for_all_cities(&happened);
    local_first_keeps_contacts_at_home_for_its_time(&happened);
    shares_are_kept_at_every_moment(&happened);
}

fn any_is_one_queue_for_all_cities(happened: &[(LogTime, Event)]) {
    let counts = walk(happened, "any", |_, (contact, agent, _), waiting, free| {
        let first = waiting.values().map(|waits| waits.place).min();
        assert_eq!(first, Some(waiting[contact].place), "{contact} is not first in the queue");
        assert_eq!(free.front(), Some(agent), "{contact}: another agent was idle for longer");
    });
    assert_eq!(counts.offers, 100 + 40 + 20);
    assert!(counts.chosen > 20, "enough offers had several candidates: {}", counts.chosen);
    // Only a third of the agents are at the contact's own site.
    assert!(counts.elsewhere * 2 > counts.offers, "{} of {}", counts.elsewhere, counts.offers);
}

fn local_first_keeps_contacts_at_home_for_its_time(happened: &[(LogTime, Event)]) {
    let counts = walk(happened, "local", |_, (contact, _, at), waiting, free| {
        let waits = &waiting[contact];
        if waits.site == *at {
            return;
        }
        let spilled =
            waits.spilled.unwrap_or_else(|| panic!("{contact} went to another site immediately"));
        assert!(spilled.since(waits.since) >= SPILL_AFTER, "{contact} spilled over too soon");
        let home = format!("local-{}-", waits.site);
        let at_home = free.iter().find(|agent| agent.as_str().starts_with(&home));
        assert_eq!(at_home, None, "{contact}: a local agent was available");
    });
    assert_eq!(counts.offers, 83 + 20 + 20);
    assert!(counts.spilled > 5 && counts.elsewhere > 5, "{} spilled", counts.spilled);
    assert!(counts.elsewhere <= counts.spilled);
    // Sites with spare capacity keep all their contacts.
    let sent: BTreeSet<_> = happened
        .iter()
        .filter_map(|(_, event)| match event {
            Event::Contact { contact, what: ContactEvent::Spilled } => {
                Some(contact.as_str().split(':').nth(1).unwrap_or_default())
            }
            _ => None,
        })
        .collect();
    assert_eq!(sent, BTreeSet::from([CITIES[0]]));
}

fn shares_are_kept_at_every_moment(happened: &[(LogTime, Event)]) {
    let all: u32 = SHARES.iter().sum();
    let counts = walk(happened, "shares", |before, (contact, _, at), _, _| {
        let offers = before.offers + 1;
        for (city, share) in CITIES.iter().zip(SHARES) {
            let city = site(city);
            let had = before.by_site.get(&city).copied().unwrap_or_default();
            let has = had + u32::from(city == *at);
            // Each site is within one contact of its share.
            let (is, should) = (has * all, offers * share);
            assert!(is.abs_diff(should) <= all, "{contact}: {city} has {has} of {offers}");
        }
    });
    assert_eq!(counts.offers, 33 + 11 + 11);
}
