//! Runs one seed from bootstrap to the end.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use acd::Centre;
use acd::command::{ClusterCommand, Command, SiteCommand, Submission};
use acd::config::SiteConfig;
use acd::ids::{NodeId, PrincipalId, SiteId};
use acd::text::Label;
use acd::time::LogTime;
use chaos_tests::checks::{Bounds, Invariant, Verdict, check_all};
use chaos_tests::history::{FinalNode, History, Recorder, contacts_of};
use chaos_tests::sim::{NodeRuntime, run};
use chaos_tests::workload::{Plan, Workload};
use openraft_rt::AsyncRuntime;

use super::{InjectedBug, MORNING_MS, OneCentre, Replica, SITES, State};

/// Returns the cluster's initial commands.
fn bootstrap_commands() -> Vec<Submission> {
    let admin = PrincipalId::new("olena").expect("a slug");
    let site = |site_name: &str| SiteId::new(site_name).expect("a slug");
    let label = |text: &str| Label::new(text).expect("a label");
    let init = ClusterCommand::Init {
        cluster: label("test"),
        site: site(SITES[0]),
        admin: admin.clone(),
        replay: false,
        rules: Some(acd::limits::CLUSTER_VERSION_MAX),
    };
    let mut all: Vec<Command> = vec![init.into()];
    for site_name in &SITES[1..] {
        let config = SiteConfig::new(site(site_name), label(site_name));
        all.push(SiteCommand::Put { config, expected: None }.into());
        all.push(SiteCommand::AddNode { site: site(site_name) }.into());
    }
    all.into_iter().map(|command| Submission::new(admin.clone(), command)).collect()
}

pub fn run_seed(seed: u64, broken: InjectedBug) -> History {
    run(seed, move |_| async move {
        let recorder = Recorder::with_runtime_clock::<NodeRuntime>(LogTime(MORNING_MS));
        let replicas = (1..=2)
            .map(|node| Replica {
                centre: Centre::new(),
                run: recorder.record_start(node),
                node,
                applied: 0,
            })
            .collect();
        let state = State {
            bug: InjectedBug::Nothing,
            rng: seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1,
            index: 0,
            replicas,
            pending: VecDeque::new(),
            events: BTreeMap::new(),
            watches: Vec::new(),
            down: BTreeMap::new(),
            is_over: false,
        };
        let transport =
            Arc::new(OneCentre { state: Mutex::new(state), recorder: recorder.clone() });
        for submission in bootstrap_commands() {
            transport.apply_entry(&mut transport.state(), vec![(submission, None)]);
        }
        let nodes = SITES
            .iter()
            .enumerate()
            .map(|(at, site)| (NodeId(at as u64 + 1), SiteId::new(site).expect("a slug")));
        let admin = PrincipalId::new("olena").expect("a slug");
        let updates_contacts = matches!(broken, InjectedBug::Nothing) && seed.is_multiple_of(2);
        let plan = Plan { updates_contacts, ..Plan::new(seed, nodes.collect(), admin) };
        let floor = Workload::open(plan, transport.clone(), recorder.clone());
        NodeRuntime::spawn(transport.clone().run(false));
        floor.set_up::<NodeRuntime>().await.expect("the configuration is accepted");
        transport.state().is_over = true;
        NodeRuntime::sleep(Duration::from_millis(50)).await;
        {
            let mut state = transport.state();
            (state.is_over, state.bug) = (false, broken);
            state.replicas.iter_mut().for_each(|replica| broken.inject_into(replica));
        }
        NodeRuntime::spawn(transport.clone().run(true));
        floor.run_busy_phase::<NodeRuntime>().await;
        transport.state().is_over = true;
        NodeRuntime::sleep(Duration::from_secs(5)).await;
        {
            let mut state = transport.state();
            state.is_over = false;
            state.down.clear();
        }
        NodeRuntime::spawn(transport.clone().run(false));
        recorder.record_healed();
        floor.finish::<NodeRuntime>(Duration::from_secs(50)).await;
        // Let in-flight commands complete.
        NodeRuntime::sleep(Duration::from_secs(3)).await;
        let mut state = transport.state();
        state.is_over = true;
        let ending = state.replicas.iter().map(|replica| FinalNode {
            node: replica.node,
            leader: Some(1),
            applied: replica.applied,
            hash: replica.centre.state_hash(),
            contacts: contacts_of(&replica.centre),
            purged: None,
            records: None,
        });
        recorder.record_final_state(ending.collect());
        recorder.history()
    })
}

pub fn verdicts(history: &History) -> BTreeMap<Invariant, Verdict> {
    check_all(history, Bounds::default())
}
