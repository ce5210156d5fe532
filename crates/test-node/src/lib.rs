//! An in-process test node that serves the API over TLS.
//!
//! A real state machine handles configuration, while tests supply the dashboard data.
//!
//! The tests of the command line and of the console share it.

mod administration;
mod automatic_backups;
mod boards;
mod channels;
mod floor;
mod health;
mod identities;
mod islands;
mod ivr;
mod quality;
mod reads;
mod scripts;
mod server;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{SystemTime, UNIX_EPOCH};

use acd::Centre;
use acd::codec::audit_record_to_stored;
use acd::command::{ClusterCommand, Command, Submission};
use acd::event::Event;
use acd::ids::{NodeId, SiteId};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::text::Label;
use acd::time::LogTime;
use node::identity::{CertificateAuthority, ClusterId, Validity};
use proto::api::v1 as api;
use proto::api::v1::preview_response;
use proto::stored::v1 as stored;
use tempfile::TempDir;
use tokio::runtime::Runtime;

pub use test_support::principal;

/// The initial operator, who has the admin role.
pub const ADMIN: &str = "olena";
const CLUSTER: ClusterId = ClusterId(0xfeed);

/// Canned responses to read requests, set by a test. A read with no canned response is rejected.
#[derive(Default)]
pub struct CannedReads {
    pub cluster: Option<api::ClusterStatus>,
    pub queues: Vec<api::QueueStatus>,
    pub agents: Vec<api::AgentStatus>,
    pub contacts: Vec<api::ContactStatus>,
    pub contact: Option<api::GetContactResponse>,
    pub explanation: Option<api::ExplainContactResponse>,
    /// Overrides the response to every preview.
    pub preview: Option<api::PreviewResponse>,
    /// The impact reported for the loss of any site.
    pub impact: api::SiteImpact,
    pub audit: Vec<api::AuditEntry>,
    /// The audit log as held in the state.
    pub audit_log: Option<stored::AuditTrail>,
    /// The response to every report request.
    pub report: Vec<api::ReportRow>,
    /// Closed contacts.
    pub records: Vec<api::RecordedContact>,
    /// The closed contacts returned by any text search.
    pub search_hits: Vec<api::RecordedContact>,
    /// The state history returned for every agent.
    pub states: api::ListAgentStatesResponse,
    /// Whether reports, closed contacts and the audit log are flagged as incomplete.
    pub incomplete: bool,
    /// The retention cut-off reported to contact queries: contacts before this time have been
    /// deleted.
    pub deleted_before_ms: Option<u64>,
    /// The island status. `None` emulates an older node without island support.
    pub island: Option<api::GetIslandResponse>,
    /// The status of the automatic backups, apart from their destination.
    pub backups: api::BackupStatus,
}

/// An injected fault.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Fault {
    #[default]
    None,
    /// Accepts requests but never responds.
    Hangs,
    /// Responds that it is unavailable.
    Unavailable,
    /// Responds to commands with an unknown outcome.
    UnknownOutcome,
    /// Applies commands but responds with an unknown outcome.
    AppliedButUnknown,
    /// Applies commands but loses the first reply to each.
    LosesFirstReplies,
    /// Signs only Ed25519 keys, like the first release.
    NoP256,
    /// Signs certificates but responds to other identity commands with an unknown outcome.
    SignsOnly,
    /// Does not support dry-run previews, like older releases.
    NoPreviews,
    /// Advances each object's revision just before its command arrives.
    BumpsRevisions,
}

/// The test node's internal state.
pub struct TestNodeState {
    pub centre: Centre,
    pub canned: CannedReads,
    pub freshness: api::Freshness,
    pub fault: Fault,
    /// Applied and rejected commands, with the reason given for each.
    pub commands: Vec<(Command, Option<Label>)>,
    /// If set, the reason for rejecting a leadership transfer.
    pub transfer_rejection: Option<String>,
    /// If set, the reason for not raising the feature level.
    pub upgrade_rejection: Option<String>,
    /// The leader after a transfer.
    pub elected: Option<u64>,
    /// The CA, if the node holds its key.
    pub ca: Option<Arc<CertificateAuthority>>,
    /// The number of linearizable reads.
    pub linearizable_reads: u64,
    /// How far the cluster's clock is ahead of the local clock, in milliseconds.
    pub ahead_ms: i64,
    /// All audit entries, served after [`TestNode::refresh_audit_log`].
    audit_entries: Vec<api::AuditEntry>,
    /// Requests whose first reply was lost.
    lost_replies: Vec<acd::command::Request>,
    index: u64,
}

impl TestNodeState {
    /// Returns the current log time, as seen by a node in contact with the leader.
    pub fn now(&self) -> LogTime {
        self.centre.now().max(LogTime(wall_time().0.saturating_add_signed(self.ahead_ms)))
    }

    /// Applies a command as its own log entry.
    pub fn apply(&mut self, submission: Submission) -> Result<Reply, Rejection> {
        self.index += 1;
        let (index, now, mut events) = (self.index, self.now(), Vec::new());
        let outcome = self.centre.apply(index, now, submission, &mut events);
        let records = events.iter().filter_map(|event| match event {
            Event::Audit(record) => Some(audit_record_to_stored(record)),
            _ => None,
        });
        self.audit_entries.extend((0..).zip(records).map(|(ordinal, record)| api::AuditEntry {
            index,
            ordinal,
            record: Some(record),
        }));
        outcome
    }

    /// Applies a command as the initial operator.
    pub fn configure(&mut self, command: impl Into<Command>) -> Result<Reply, Rejection> {
        self.apply(Submission::new(principal(ADMIN), command.into()))
    }
}

/// Returns the impact of losing a moderately busy site in a three-site cluster.
fn sample_impact() -> api::SiteImpact {
    let counts = |free, busy| Some(api::AgentCounts { free, busy, ..api::AgentCounts::default() });
    let queue = api::site_impact::QueueImpact {
        queue: "billing".into(),
        waiting: 4,
        handled: 9,
        handled_there: 3,
        agents_there: counts(0, 3),
        agents_elsewhere: counts(1, 6),
        load_now_per_mille: Some(929),
        load_then_per_mille: Some(1_182),
        load_back_per_mille: Some(650),
    };
    api::SiteImpact {
        agents: counts(0, 3),
        offered: 1,
        talking: 2,
        waiting: 4,
        cut_off: 5,
        load_now_per_mille: Some(929),
        load_then_per_mille: Some(1_182),
        load_back_per_mille: Some(650),
        queues: vec![queue],
        quorum: Some(api::QuorumLeft {
            voters: 3,
            needed: 2,
            answer_elsewhere: 2,
            kept: true,
            leader: Some(1),
            leader_site: Some("kyiv".into()),
            voter_sites: ["dnipro", "kyiv", "lviv"].map(str::to_owned).to_vec(),
            drained_needed: Vec::new(),
        }),
        ..api::SiteImpact::default()
    }
}

/// Returns a preview in which a command is rejected with a code or has the given effect on
/// customers.
pub fn preview_with(outcome: Result<preview_response::Fate, &str>) -> api::PreviewResponse {
    use api::answer::{Answer, Committed, Refused};
    let (answer, fates) = match outcome {
        Ok(fate) => (Answer::Committed(Committed::default()), vec![fate]),
        Err(code) => {
            (Answer::Refused(Refused { code: code.into(), ..Refused::default() }), Vec::new())
        }
    };
    let answers = vec![api::Answer { answer: Some(answer) }];
    api::PreviewResponse { answers, fates, ..api::PreviewResponse::default() }
}

/// Returns the local wall clock as log time.
pub fn wall_time() -> LogTime {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970");
    LogTime(now.as_millis() as u64)
}

/// A running test node, stopped on drop.
pub struct TestNode {
    pub address: SocketAddr,
    state: Arc<Mutex<TestNodeState>>,
    /// Keeps the server running.
    _runtime: Runtime,
    dir: TempDir,
    ca: Arc<CertificateAuthority>,
    identities: AtomicU64,
}

impl TestNode {
    /// Starts a node for a new centre with one site, `kyiv`, and one operator, [`ADMIN`].
    pub fn start() -> Self {
        Self::start_ahead(0)
    }

    /// Starts a node whose clock is `ahead_ms` ahead of the local clock.
    pub fn start_ahead(ahead_ms: i64) -> Self {
        let ca = CertificateAuthority::create(CLUSTER, validity(), &mut rand::rng());
        Self::of(ca.expect("keys"), 1, ahead_ms)
    }

    /// Starts another node of the same cluster, with its own fresh centre.
    pub fn start_peer(&self) -> Self {
        let path = self.dir.path().join("ca.pem");
        self.ca.save(&path).expect("writable");
        let ahead_ms = self.state().ahead_ms;
        Self::of(CertificateAuthority::load(&path).expect("the file was just written"), 2, ahead_ms)
    }

    fn of(ca: CertificateAuthority, number: u64, ahead_ms: i64) -> Self {
        let dir = tempfile::tempdir().expect("a folder");
        let ca = Arc::new(ca);
        let mut state = TestNodeState {
            centre: Centre::new(),
            canned: CannedReads { impact: sample_impact(), ..CannedReads::default() },
            freshness: api::Freshness {
                cluster: "Three cities".into(),
                node: number,
                site: "kyiv".into(),
                part: api::Part::Leader.into(),
                term: 7,
                leader: Some(number),
                applied: 100,
                age_ms: Some(200),
                ..api::Freshness::default()
            },
            fault: Fault::None,
            commands: Vec::new(),
            transfer_rejection: None,
            upgrade_rejection: None,
            elected: None,
            ca: Some(ca.clone()),
            linearizable_reads: 0,
            ahead_ms,
            audit_entries: Vec::new(),
            lost_replies: Vec::new(),
            index: 0,
        };
        let init = ClusterCommand::Init {
            cluster: Label::new("Three cities").expect("a label"),
            site: SiteId::new("kyiv").expect("a slug"),
            admin: principal(ADMIN),
            replay: false,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        };
        state.configure(init).expect("founded");
        let state = Arc::new(Mutex::new(state));
        let identity = dir.path().join("node.identity");
        let issued = ca.issue_to_node(NodeId(number), validity(), &mut rand::rng());
        issued.expect("keys").save(&identity).expect("writable");
        let runtime = Runtime::new().expect("threads");
        let address = server::serve(&runtime, state.clone(), &identity);
        Self { address, state, _runtime: runtime, dir, ca, identities: AtomicU64::new(0) }
    }

    /// Locks and returns the internal state.
    pub fn state(&self) -> MutexGuard<'_, TestNodeState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Refreshes the dashboard data and audit log from the centre.
    pub fn refresh_audit_log(&self) {
        self.refresh_dashboard();
        let mut inside = self.state();
        inside.canned.audit = inside.audit_entries.clone();
    }

    /// Stops the node and drops its connections.
    pub fn kill(self) -> SocketAddr {
        self.address
    }

    /// Writes a file in the test's temporary directory.
    pub fn write_file(&self, name: &str, content: &str) -> PathBuf {
        let path = self.dir.path().join(name);
        std::fs::write(&path, content).expect("writable");
        path
    }

    /// Creates an identity file for this cluster that lists `nodes`.
    pub fn identity(&self, name: &str, nodes: &[SocketAddr]) -> PathBuf {
        let number = self.identities.fetch_add(1, Ordering::Relaxed);
        let path = self.dir.path().join(format!("{name}-{number}.identity"));
        let issued = self.ca.issue_to(&principal(name), validity(), &mut rand::rng());
        let endpoints: Vec<_> = nodes.iter().map(SocketAddr::to_string).collect();
        issued.expect("keys").save_with_endpoints(&path, &endpoints).expect("writable");
        path
    }
}

fn validity() -> Validity {
    let now = wall_time().0;
    Validity { not_before_ms: now - 3_600_000, not_after_ms: now + 3_600_000 }
}

#[cfg(test)]
mod tests;
