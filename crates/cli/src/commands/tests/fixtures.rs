//! A test node with data for every kind of read.

use acd::config::Object;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use test_node::TestNode;

fn counts() -> Option<api::AgentCounts> {
    Some(api::AgentCounts { free: 2, busy: 3, not_ready: 1, offline: 6, ..Default::default() })
}

fn site(id: &str, name: &str) -> api::SiteStatus {
    let active = stored::site_state::State::Active(stored::site_state::Active {});
    api::SiteStatus {
        id: id.into(),
        name: name.into(),
        state: Some(stored::SiteState { state: Some(active) }),
        drain: Some(stored::Drain { deadline_ms: 5, expiry_ms: 9, ..stored::Drain::default() }),
        leader_priority: 90,
        revision: 3,
        nodes: vec![1],
        agents: counts(),
        ..api::SiteStatus::default()
    }
}

fn alarm(id: &str, critical: bool, shelved_until_ms: Option<u64>) -> stored::Alarm {
    stored::Alarm {
        id: id.into(),
        text: "it is\u{202e} so".into(),
        critical,
        since_ms: 1,
        acknowledged_by: Some("olena".into()),
        acknowledged_since_ms: Some(2),
        note: Some("the carrier\u{202e} looks for it".into()),
        shelved_until_ms,
    }
}

fn link(from: &str, to: &str) -> api::LineStatus {
    let round_trip_us = Some(830);
    api::LineStatus { from: from.into(), to: to.into(), round_trip_us, age_ms: 900 }
}

pub(super) fn cluster() -> api::ClusterStatus {
    let node = |number, site: &str| api::NodeStatus {
        node: number,
        site: site.into(),
        address: format!("{site}.example:7400"),
        voter: true,
        leads: number == 1,
        applied: Some(90),
        heard_ms: Some(120),
        round_trip_us: Some(830),
        clock_offset_ms: Some(-2),
        role: stored::NodeRole::Voter.into(),
        leaving: false,
        member: true,
        rules_known: Some(1),
        program: "0.1.0".into(),
        disk_free: 60 << 30,
        disk_size: 80 << 30,
        certificate_until_ms: Some(90 * 86_400_000),
        records_missing_from_ms: None,
        records_missing_to_ms: None,
        went_back: false,
        reached_by_leader: false,
        last_copies: Some(api::LastCopies { recordings: Some(false), ..Default::default() }),
        holds_recordings: false,
    };
    api::ClusterStatus {
        name: "Three cities".into(),
        id: "f".repeat(32),
        version: 1,
        replay: false,
        state_hash: "0123456789abcdef0123456789abcdef".into(),
        nodes: vec![node(1, "kyiv"), node(2, "lviv")],
        sites: vec![site("kyiv", "Ки\u{202e}їв"), site("lviv", "Львів")],
        contacts: 4,
        agents: 12,
        queues: 1,
        members_revision: 2,
        tokens: Vec::new(),
        endpoints: Vec::new(),
        time_zone: String::new(),
        drill: Some(stored::Drill {
            id: 3,
            plan: Some(stored::DrillPlan {
                scenario: Some(stored::drill_plan::Scenario::SiteLoss(stored::SiteLoss {
                    site: "lviv".into(),
                })),
                ..stored::DrillPlan::default()
            }),
            until_ms: 60_000,
            ..stored::Drill::default()
        }),
        alarms: vec![alarm("site-lost:lviv", true, None), alarm("clock-off:2", false, Some(9))],
        lines: vec![link("kyiv", "lviv"), link("lviv", "kyiv")],
        lines_shortened: false,
        test_call_connector: String::new(),
    }
}

fn engagement() -> Option<stored::Engagement> {
    Some(stored::Engagement {
        token: 36_835,
        agent: "anna".into(),
        site: "lviv".into(),
        offered_ms: 1_000,
        reason: Some(stored::OfferReason { grade: 1, ..stored::OfferReason::default() }),
    })
}

fn contact(id: &str, stage: &str) -> api::ContactStatus {
    let attribute = stored::Attribute { name: "customer".into(), value: "17".into() };
    api::ContactStatus {
        id: id.into(),
        stage: stage.into(),
        queue: "billing".into(),
        with: engagement(),
        ahead: Some(4),
        attributes: prost::Message::encode_to_vec(&stored::Attributes { items: vec![attribute] })
            .into(),
        ..api::ContactStatus::default()
    }
}

/// Returns an audit log with one successful and one rejected command.
fn sample_audit_log() -> Vec<api::AuditEntry> {
    use acd::command::{Command, SiteCommand};
    let site = acd::ids::SiteId::new("lviv").expect("a slug");
    let command = SiteCommand::Return { site: site.clone(), expected: None };
    let inverse = SiteCommand::CancelDrain { site, expected: None };
    let stored =
        |command: SiteCommand| Some(acd::codec::command_to_stored(&Command::Site(command)));
    let done = stored::AuditRecord {
        at_ms: 1_000,
        principal: "olena".into(),
        request: Some(stored::Request { id: vec![7; 16].into(), issued_at_ms: 1, elevation: None }),
        reason: Some("all\u{202e} clear".into()),
        command: stored(command),
        inverse: stored(inverse),
        ..Default::default()
    };
    let refused = stored::Refusal { code: "stale-revision".into(), message: "look again".into() };
    let refused = stored::AuditRecord { refused: Some(refused), request: None, ..done.clone() };
    [done, refused]
        .map(|record| api::AuditEntry { index: 9, ordinal: 0, record: Some(record) })
        .into()
}

/// Starts a node with data for every kind of read.
pub(super) fn node() -> TestNode {
    let node = TestNode::start();
    let assignment = stored::Assignment { queue: "billing".into(), grade: 1 };
    let capacity = stored::Capacity {
        voice: Some(stored::MediumCapacity { max: 1, interruptible_by: Vec::new() }),
        ..stored::Capacity::default()
    };
    let agent = |id: String| api::AgentStatus {
        config: Some(stored::AgentConfig {
            name: id.clone(),
            id,
            home_site: "lviv".into(),
            queues: vec![assignment.clone()],
            capacity: Some(capacity.clone()),
            ..stored::AgentConfig::default()
        }),
        session: Some(stored::Session { epoch: 5, node: 2, site: "lviv".into(), host: None }),
        presence: Some(stored::Presence {
            presence: Some(stored::presence::Presence::NotReady(stored::NotReadyReason {
                reason: Some(stored::not_ready_reason::Reason::Said("lunch".into())),
            })),
        }),
        moved: Some(stored::TemporaryMove {
            queues: vec![assignment.clone()],
            home_site: "kyiv".into(),
            until_ms: 9,
        }),
        work: vec![api::agent_status::AgentWork {
            contact: "c-1".into(),
            stage: "connected".into(),
            queue: "billing".into(),
        }],
        revision: 4,
        ..api::AgentStatus::default()
    };
    {
        let mut inside = node.state();
        let file = centre_file::CentreFile::parse(
            "[[queue]]\nid = \"billing\"\nname = \"Billing\"\nhead_starts = { 2 = \"90s\" }\n\
             site_policy = { local-first = { spill_after = \"30s\" } }\n\
             [[queue.step]]\nafter = \"0s\"\n\
             [[queue.step]]\nafter = \"20s\"\nhead_start = \"9s\"\n",
        );
        let objects = file.expect("proper").to_objects(test_node::wall_time());
        let object = objects.expect("proper").pop().expect("a queue");
        let Object::Queue(queue) = object else { panic!("{object:?}") };
        let boards = &mut inside.canned;
        boards.cluster = Some(cluster());
        boards.audit = sample_audit_log();
        boards.queues = vec![api::QueueStatus {
            config: Some(acd::codec::queue_config_to_stored(&queue.config)),
            revision: 2,
            open: true,
            waiting: 7,
            oldest_wait_ms: Some(83_000),
            agents: counts(),
            ..api::QueueStatus::default()
        }];
        boards.agents = (0..3).map(|n| agent(format!("agent-{n}"))).collect();
        boards.contacts = vec![contact("c-1", "queued"), contact("c-2", "wrap-up")];
        boards.contact = Some(api::GetContactResponse {
            live: Some(contact("c-1", "queued")),
            records: vec![stored::ContactRecord {
                outcome: stored::Outcome::Handled.into(),
                ..stored::ContactRecord::default()
            }],
            closed: Some(stored::ClosedContact::default()),
            ..api::GetContactResponse::default()
        });
        boards.explanation = Some(api::ExplainContactResponse {
            contact: "c-1".into(),
            queue: "billing".into(),
            stage: "queued".into(),
            with: engagement(),
            past_offers: vec![stored::PastOffer {
                agent: "anna".into(),
                end: stored::OfferEnd::Rona.into(),
                ..stored::PastOffer::default()
            }],
            excluded: vec![api::explain_contact_response::Exclusion {
                rule: "busy".into(),
                about: String::new(),
                agents: 3,
            }],
            agents: vec![api::explain_contact_response::ExcludedAgent {
                agent: "agent-0".into(),
                rule: "busy".into(),
                about: String::new(),
            }],
            ..api::ExplainContactResponse::default()
        });
    }
    node
}
