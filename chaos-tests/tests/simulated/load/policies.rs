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

use super::centre::{
    DESK, LoadCluster, SITES, agent, ingress_principal, principal, queue, site, wait_until,
};

/// Number of agents per queue and site.
const AGENTS_PER_SITE: usize = 3;
/// Handling time per contact, so that three agents handle five contacts per second.
const HANDLING_TIME: Duration = Duration::from_millis(600);
const LOAD: Duration = Duration::from_secs(10);
const SPILL_DELAY: Millis = Millis(2_000);
/// Each site's configured share of a queue's contacts, in tenths.
const SHARES: [u32; 3] = [5, 3, 2];

/// Each queue's name and its interval between arrivals at each site, in milliseconds. The first two
/// queues overload the first site; the load on the last queue is below every site's capacity.
const ARRIVAL_INTERVALS: [(&str, [u64; 3]); 3] =
    [("any", [100, 250, 500]), ("local", [120, 500, 500]), ("shares", [300, 900, 900])];

/// Runs the load at all three sites and returns all events.
fn run_load() -> Vec<(LogTime, Event)> {
    run(11, |world: World| async move {
        let centre = Arc::new(LoadCluster::bootstrap(&world).await);
        let shares =
            SITES.iter().zip(SHARES).map(|(site_name, share)| (site(site_name), share)).collect();
        let local = SitePolicy::LocalFirst { spill_after: SPILL_DELAY };
        let policies =
            [("any", SitePolicy::Any), ("local", local), ("shares", SitePolicy::Shares(shares))];
        for (name, policy) in policies {
            centre.put_queue(name, policy, AGENTS_PER_SITE).await;
        }
        let desks = world.spawn_on(Host::Outside, accept_offers(centre.clone()));
        for (name, _) in ARRIVAL_INTERVALS {
            for (node, site_name) in (1..).zip(SITES) {
                for number in 0..AGENTS_PER_SITE {
                    log_in(&centre, node, agent(name, site_name, number)).await;
                }
            }
        }
        let mut arrivals = Vec::new();
        for (name, paces) in ARRIVAL_INTERVALS {
            for ((node, site_name), pace) in (1..).zip(SITES).zip(paces) {
                let come = enqueue_contacts(centre.clone(), node, site_name, name, pace);
                arrivals.push(world.spawn_on(Host::Outside, come));
            }
        }
        for coming in arrivals {
            coming.await.unwrap();
        }
        let waits = || centre.cluster.read(1, |state| state.tables().contacts().count());
        wait_until("all are served", || waits() == Some(0)).await;
        drop(desks);
        centre.events.all()
    })
}

async fn log_in(centre: &LoadCluster, node: u64, agent: AgentId) {
    let log_in = AgentCommand::LogIn { agent: agent.clone(), node: NodeId(node) };
    let reply = centre.must_execute(node, principal(DESK), log_in.into()).await;
    let Reply::LoggedIn { epoch, .. } = reply else { panic!("{reply:?}") };
    let ready = AgentCommand::Ready { agent, epoch };
    centre.must_execute(node, principal(DESK), ready.into()).await;
}

/// Enqueues contacts from `site` in `name`, one every `interval_ms` milliseconds.
async fn enqueue_contacts(
    centre: Arc<LoadCluster>,
    node: u64,
    site: &'static str,
    name: &'static str,
    interval_ms: u64,
) {
    let interval_ms = Duration::from_millis(interval_ms);
    let count = LOAD.as_millis() / interval_ms.as_millis();
    for number in 0..count {
        let contact = ContactId::new(&format!("{name}:{site}:{number}")).unwrap();
        let enqueue = Enqueue::new(contact, queue(name), Channel::Message);
        centre
            .must_execute(node, ingress_principal(site), ContactCommand::Enqueue(enqueue).into())
            .await;
        NodeRuntime::sleep(interval_ms).await;
    }
}

/// Accepts all offers, and ends each contact after its handling time.
async fn accept_offers(centre: Arc<LoadCluster>) {
    let (_, mut watch) = centre.cluster.node(1).unwrap().state().watch(|_| ());
    loop {
        let entry = watch.next().await.unwrap();
        for event in &entry.events {
            if let Event::Contact { contact, what: ContactEvent::Offered { token, .. } } = event {
                let take = handle_contact(centre.clone(), contact.clone(), *token);
                drop(centre.world.spawn_on(Host::Outside, take));
            }
        }
    }
}

async fn handle_contact(centre: Arc<LoadCluster>, contact: ContactId, token: OfferToken) {
    let accept = WorkCommand::Accept { contact: contact.clone(), token };
    centre.must_execute(1, principal(DESK), accept.into()).await;
    NodeRuntime::sleep(HANDLING_TIME).await;
    let complete = WorkCommand::Complete { contact, token, disposition: None, resolved: None };
    centre.must_execute(1, principal(DESK), complete.into()).await;
}

/// A contact that is waiting in the queue whose events are being replayed.
struct WaitingContact {
    position: (i64, usize),
    since: LogTime,
    site: SiteId,
    spilled: Option<LogTime>,
}

#[derive(Default)]
struct Counts {
    offers: u32,
    remote_offers: u32,
    spilled: u32,
    by_site: BTreeMap<SiteId, u32>,
    /// Number of offers that were made while other contacts were waiting.
    contested_offers: u32,
}

/// Replays the events of `queue`. `visit` is called for each offer, with the waiting contacts and
/// the available agents, longest idle first.
fn replay_queue(
    events: &[(LogTime, Event)],
    queue: &str,
    visit: impl Fn(
        &Counts,
        (&ContactId, &AgentId, &SiteId),
        &BTreeMap<ContactId, WaitingContact>,
        &VecDeque<AgentId>,
    ),
) -> Counts {
    let is_own = |id: &str, end: char| id.starts_with(&format!("{queue}{end}"));
    let mut waiting: BTreeMap<ContactId, WaitingContact> = BTreeMap::new();
    let mut free: VecDeque<AgentId> = VecDeque::new();
    let mut with: BTreeMap<ContactId, AgentId> = BTreeMap::new();
    let mut counts = Counts::default();
    let mut arrived = 0;
    for (stamp, event) in events {
        match event {
            Event::Agent { agent, what: AgentEvent::Ready } if is_own(agent.as_str(), '-') => {
                free.push_back(agent.clone());
            }
            Event::Contact { contact, what } if is_own(contact.as_str(), ':') => match what {
                ContactEvent::Enqueued { effective, site, .. } => {
                    arrived += 1;
                    let (position, site) = ((*effective, arrived), site.clone());
                    let since = *stamp;
                    let waits = WaitingContact { position, since, site, spilled: None };
                    waiting.insert(contact.clone(), waits);
                }
                ContactEvent::Spilled => {
                    counts.spilled += 1;
                    waiting.get_mut(contact).unwrap().spilled = Some(*stamp);
                }
                ContactEvent::Offered { agent, site, .. } => {
                    visit(&counts, (contact, agent, site), &waiting, &free);
                    counts.offers += 1;
                    counts.contested_offers += u32::from(waiting.len() > 1);
                    counts.remote_offers += u32::from(waiting[contact].site != *site);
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
    let happened = run_load();
    any_policy_pools_all_sites(&happened);
    local_first_stays_local_until_spill(&happened);
    shares_always_hold(&happened);
}

fn any_policy_pools_all_sites(happened: &[(LogTime, Event)]) {
    let counts = replay_queue(happened, "any", |_, (contact, agent, _), waiting, free| {
        let first = waiting.values().map(|waits| waits.position).min();
        assert_eq!(first, Some(waiting[contact].position), "{contact} is not first in the queue");
        assert_eq!(free.front(), Some(agent), "{contact}: another agent was idle for longer");
    });
    assert_eq!(counts.offers, 100 + 40 + 20);
    assert!(
        counts.contested_offers > 20,
        "enough offers had several candidates: {}",
        counts.contested_offers
    );
    // Only a third of the agents are at the contact's own site.
    assert!(
        counts.remote_offers * 2 > counts.offers,
        "{} of {}",
        counts.remote_offers,
        counts.offers
    );
}

fn local_first_stays_local_until_spill(happened: &[(LogTime, Event)]) {
    let counts = replay_queue(happened, "local", |_, (contact, _, at), waiting, free| {
        let waits = &waiting[contact];
        if waits.site == *at {
            return;
        }
        let spilled =
            waits.spilled.unwrap_or_else(|| panic!("{contact} went to another site immediately"));
        assert!(spilled.since(waits.since) >= SPILL_DELAY, "{contact} spilled over too soon");
        let home = format!("local-{}-", waits.site);
        let at_home = free.iter().find(|agent| agent.as_str().starts_with(&home));
        assert_eq!(at_home, None, "{contact}: a local agent was available");
    });
    assert_eq!(counts.offers, 83 + 20 + 20);
    assert!(counts.spilled > 5 && counts.remote_offers > 5, "{} spilled", counts.spilled);
    assert!(counts.remote_offers <= counts.spilled);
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
    assert_eq!(sent, BTreeSet::from([SITES[0]]));
}

fn shares_always_hold(happened: &[(LogTime, Event)]) {
    let all: u32 = SHARES.iter().sum();
    let counts = replay_queue(happened, "shares", |before, (contact, _, at), _, _| {
        let offers = before.offers + 1;
        for (site_name, share) in SITES.iter().zip(SHARES) {
            let site_name = site(site_name);
            let count_before = before.by_site.get(&site_name).copied().unwrap_or_default();
            let count_after = count_before + u32::from(site_name == *at);
            // Each site is within one contact of its share.
            let (is, should) = (count_after * all, offers * share);
            assert!(
                is.abs_diff(should) <= all,
                "{contact}: {site_name} has {count_after} of {offers}"
            );
        }
    });
    assert_eq!(counts.offers, 33 + 11 + 11);
}
