//! Tests that restore the backup of a small cluster.

mod gaps;
mod incremental;
mod lists;
mod safeguards;
mod sources;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use acd::channel::Channel;
use acd::command::{
    ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue, Put, Submission,
};
use acd::config::QueueConfig;
use acd::event::{ContactEvent, Event};
use acd::features::backups::BackupSettings;
use acd::features::backups::limits::KEEP_DEFAULT;
use acd::ids::{ContactId, NodeId, PrincipalId, QueueId, SiteId};
use acd::limits::CLUSTER_VERSION_MAX;
use acd::record::Record;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::LogTime;
use acd::{Centre, FIRST_EPOCH};
use backup::SavedList;
use proto::encrypted::Encrypter;
use proto::erased::{ErasedList, hashed};
use rand::SeedableRng;
use rand::rngs::StdRng;
use storage::SnapshotStore;
use storage::records::{LoggedRecord, MemoryIndex, RecordStore};

use super::chunks::BackupInputs;
use super::*;
use crate::config::{NodeConfig, Profile};
use crate::environment::RealDisk;
use crate::explain::Explain;
use crate::identity::{CertificateAuthority, ClusterId, Identity, Validity};
use crate::raft::{LeaderId, LogId, Member, Membership, SnapshotMeta, StoredMembership};
use crate::recovery::inspect_dir;

const NOW_MS: u64 = 1_790_000_000_000;
const CLUSTER: ClusterId = ClusterId(0xc1);
const CALLER: &str = "+380441234567";
/// The key with which the tests hash the ids of erased customers.
const ERASURE_KEY: u128 = 7;
const SECRET: &str = "correct horse battery staple";

fn seeded_rng() -> StdRng {
    StdRng::seed_from_u64(7)
}

fn validity() -> Validity {
    Validity { not_before_ms: 0, not_after_ms: 2 * NOW_MS }
}

fn at() -> LogId {
    LogId::new(LeaderId { term: 5, node_id: 2 }, 40)
}

/// Returns the contact id of the pending callback in the test fixture.
fn callback_id() -> ContactId {
    ContactId::new("c-2").unwrap()
}

fn centre() -> (Centre, Vec<LoggedRecord>) {
    let mut centre = Centre::new();
    let mut events = Vec::new();
    let init = ClusterCommand::Init {
        cluster: Label::new("Three cities").unwrap(),
        site: SiteId::new("kyiv").unwrap(),
        admin: PrincipalId::new("olena").unwrap(),
        replay: false,
        rules: Some(CLUSTER_VERSION_MAX),
    };
    let init = Submission::new(PrincipalId::new("olena").unwrap(), init.into());
    centre.apply(1, LogTime(NOW_MS - 1_000), init, &mut events).unwrap();
    let mut must = |who: &str, command: Command| {
        let who = PrincipalId::new(who).unwrap();
        centre
            .apply(1, LogTime(NOW_MS - 1_000), Submission::new(who, command), &mut events)
            .unwrap();
    };
    let (principal, site) = (PrincipalId::new("edge").unwrap(), SiteId::new("kyiv").ok());
    let roles = Roles::of(&[Role::Ingress]);
    must("olena", ConfigCommand::PutPrincipal { principal, roles, site, expected: None }.into());
    // The caller is erased and then returns.
    let customers = vec![hashed(ERASURE_KEY, CALLER)];
    let (recordings, contacts) = (Vec::new(), Vec::new());
    must(
        "olena",
        ClusterCommand::Erase { key: ERASURE_KEY, customers, recordings, contacts }.into(),
    );
    let queue = QueueId::new("billing").unwrap();
    let config = QueueConfig::new(queue.clone(), Label::new("Billing").unwrap());
    must("olena", ConfigCommand::PutQueue { config, expected: None }.into());
    let contact = ContactId::new("c-1").unwrap();
    let mut call = Enqueue::new(contact.clone(), queue.clone(), Channel::Voice);
    call.attributes = call.attributes.with_prepended("from", CALLER).unwrap();
    let attributes = call.attributes.clone();
    must("edge", ContactCommand::Enqueue(call).into());
    must("edge", ContactCommand::HangUp { contact }.into());
    let waits = Enqueue { attributes, ..Enqueue::new(callback_id(), queue, Channel::Callback) };
    must("edge", ContactCommand::Enqueue(waits).into());
    let audit_records = events.into_iter().filter_map(|event| match event {
        Event::Audit(record) => Some(Record::Audit(record)),
        Event::Contact { what: ContactEvent::Closed(record), .. } => Some(Record::Contact(record)),
        _ => None,
    });
    let logged = |(ordinal, record)| LoggedRecord {
        index: 1,
        ordinal,
        timestamp: LogTime(NOW_MS - 1_000),
        record,
    };
    let records = (0..).zip(audit_records).map(logged).collect();
    (centre, records)
}

struct Fixture {
    dir: tempfile::TempDir,
    ca: CertificateAuthority,
    /// The directory that the backups name as their off-site destination.
    off_site: Option<PathBuf>,
}

impl Fixture {
    fn new() -> Self {
        let ca = CertificateAuthority::create(CLUSTER, validity(), &mut seeded_rng()).unwrap();
        Self { dir: tempfile::tempdir().unwrap(), ca, off_site: None }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// Writes a valid backup.
    fn save(&self, passphrase: Option<&str>) -> PathBuf {
        self.save_as(passphrase, at(), |_| true)
    }

    /// Writes a backup with a custom log position or with some records omitted.
    fn save_as(
        &self,
        passphrase: Option<&str>,
        log_id: LogId,
        include: impl Fn(u64) -> bool,
    ) -> PathBuf {
        self.write(self.inputs(passphrase, log_id, include)).unwrap()
    }

    fn inputs(
        &self,
        passphrase: Option<&str>,
        log_id: LogId,
        include: impl Fn(u64) -> bool,
    ) -> BackupInputs {
        let source = self.path("source");
        let _ = fs::remove_dir_all(&source);
        let disk = Arc::new(RealDisk::new(&source));
        let (mut centre, records) = centre();
        if let Some(dir) = &self.off_site {
            let destination = dir.display().to_string();
            let settings =
                BackupSettings { destination, keep_ms: KEEP_DEFAULT.0, ..Default::default() };
            let put =
                Submission::new(PrincipalId::new("olena").unwrap(), Put::new(settings).into());
            centre.apply(2, LogTime(NOW_MS - 1_000), put, &mut Vec::new()).unwrap();
        }
        let store = RecordStore::open(disk.clone(), Box::new(MemoryIndex::default())).unwrap();
        store.write_segment(0..=20, records).unwrap();
        store.write_segment(21..=30, Vec::new()).unwrap();
        store.write_segment(31..=40, Vec::new()).unwrap();
        let member = Member { address: "kyiv-1:1".into(), site: "kyiv".into(), incarnation: 1 };
        let members = BTreeMap::from([(1, member)]);
        let membership = Membership::new(vec![[1].into()], members).unwrap();
        let meta = SnapshotMeta {
            last_log_id: Some(log_id),
            last_membership: StoredMembership::new(None, membership),
        };
        let mut writer = SnapshotStore::open(disk.clone()).unwrap().writer(&meta).unwrap();
        centre.snapshot().write(&mut |chunk| writer.write(chunk).unwrap());
        let snapshot = writer.finish().unwrap();
        let passphrase = passphrase.map(|text| Passphrase::new(text).unwrap());
        let sealed_ca = passphrase.map(|passphrase| seal(&self.ca, &passphrase).unwrap());
        let asset_store = Arc::new(storage::assets::AssetStore::open(disk.clone()).unwrap());
        BackupInputs {
            cluster: CLUSTER,
            name: "Three cities".into(),
            node: 1,
            taken_ms: NOW_MS,
            snapshot,
            disk,
            segments: store
                .segment_files(40)
                .into_iter()
                .filter(|(part, _)| include(part.from))
                .collect(),
            records: Arc::new(store),
            incomplete_until_ms: None,
            awaits_erasure: false,
            lost_files: 0,
            assets: Vec::new(),
            asset_store,
            sealed_ca,
            stored: None,
        }
    }

    fn write(&self, inputs: BackupInputs) -> Result<PathBuf, storage::StorageError> {
        let mut pieces = BackupChunks::start(inputs)?;
        let mut bytes = Vec::new();
        while let Some(piece) = pieces.next_chunk()? {
            bytes.extend_from_slice(&piece.bytes);
        }
        let file = self.path("backup");
        fs::write(&file, bytes).unwrap();
        Ok(file)
    }

    fn write_list(&self, name: &str, list: &SavedList) -> PathBuf {
        fs::write(self.path(name), list.to_string()).unwrap();
        self.path(name)
    }

    /// Returns a request that accepts the loss of later erasures.
    fn request(&self, source: &Path, passphrase: Option<&str>) -> RestoreRequest {
        RestoreRequest {
            source: source.to_owned(),
            data_dir: self.path("restored"),
            passphrase: passphrase.map(str::to_owned),
            lists: vec!["/dev/null".into()],
            now_ms: NOW_MS,
            ..RestoreRequest::default()
        }
    }
}

/// Places the restored node at the site `odesa`.
fn place(facts: &BackupFacts) -> Result<NewNode, BackupError> {
    let site = SiteId::new("odesa").unwrap();
    let config = NodeConfig::new(facts.node, site, "odesa-1:7400", "".into(), Profile::Metro);
    Ok(NewNode { config, preferred_admin: None })
}

fn run(request: &RestoreRequest) -> Result<Restored, BackupError> {
    restore(request, &mut (), &mut seeded_rng(), place)
}

#[test]
fn restore_recovers_state_records_and_ca() {
    let world = Fixture::new();
    let file = world.save(Some(SECRET));
    // Simulate a freshly created file system.
    fs::create_dir_all(world.path("restored/lost+found")).unwrap();
    let restored = run(&world.request(&file, Some(SECRET))).unwrap();
    let (centre, records) = centre();
    assert_eq!(restored.state_hash, centre.state_hash());
    assert_eq!((restored.node, restored.last_index, restored.segments), (NodeId(1_002), 40, 3));
    assert_eq!((restored.cluster, &restored.operator), (CLUSTER, &None));
    assert_eq!(restored.taken_ms, NOW_MS);

    let data = world.path("restored");
    let survey = inspect_dir(&data, NOW_MS).unwrap();
    assert_eq!(survey.report.findings, []);
    assert_eq!(survey.report.last().unwrap().index, 41);
    let again = survey.replay.as_ref().unwrap().centre();
    let members: Vec<_> = again.nodes().map(|(node, site)| (node.0, site.as_str())).collect();
    assert_eq!(members, [(1_002, "odesa")]);
    assert!(again.epoch() >= 1 << 63);
    assert!(again.contact(&callback_id()).is_some());
    let disk = Arc::new(RealDisk::new(&data));
    let store = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
    assert_eq!(store.records(0..=40).unwrap(), records, "the audit log is restored");
    // The CA is unchanged, so existing identities remain valid.
    let ca = CertificateAuthority::load(&data.join("authority.pem")).unwrap();
    assert_eq!(ca.certificate(), world.ca.certificate());
    let identity = Identity::load(&data.join("node.identity")).unwrap();
    assert_eq!(identity.node(), Some(NodeId(1_002)));
    assert!(!data.join("operator.identity").exists() && !data.join("restoring").exists());
}

#[test]
fn restore_without_ca_creates_one_and_admin_identity() {
    let world = Fixture::new();
    let file = world.save(None);
    let named = PrincipalId::new("petro").unwrap();
    let mismatched = RestoreRequest { admin: Some(named), ..world.request(&file, None) };
    assert!(matches!(run(&mismatched), Err(BackupError::Admin { .. })));
    assert!(!world.path("restored").exists());
    let restored = run(&world.request(&file, None)).unwrap();
    assert_eq!(restored.operator, Some(PrincipalId::new("olena").unwrap()));
    assert!(restored.is_new_ca && restored.cluster != CLUSTER);
    let data = world.path("restored");
    let operator = Identity::load(&data.join("operator.identity")).unwrap();
    operator.check(NOW_MS).unwrap();
    assert_eq!(inspect_dir(&data, NOW_MS).unwrap().report.findings, []);
}

#[test]
fn restore_accepts_separately_stored_ca() {
    let world = Fixture::new();
    let file = world.save(None);
    let load = |ca: &CertificateAuthority| {
        CertificateAuthority::from_pem(Path::new("ca.pem"), ca.to_pem().as_bytes()).unwrap()
    };
    let other = CertificateAuthority::create(ClusterId(7), validity(), &mut seeded_rng()).unwrap();
    let mismatched = RestoreRequest { ca: Some(load(&other)), ..world.request(&file, None) };
    assert!(matches!(run(&mismatched), Err(BackupError::Corrupt { .. })));
    let with_own_ca = RestoreRequest { ca: Some(load(&world.ca)), ..world.request(&file, None) };
    let restored = run(&with_own_ca).unwrap();
    assert_eq!((restored.cluster, restored.operator), (CLUSTER, None));
}

#[test]
fn ca_key_requires_passphrase() {
    let world = Fixture::new();
    let file = world.save(Some(SECRET));
    let none = run(&world.request(&file, None)).unwrap_err();
    assert!(matches!(none, BackupError::Sealed { given: false }), "{none}");
    let invalid = run(&world.request(&file, Some("another passphrase"))).unwrap_err();
    assert!(matches!(invalid, BackupError::Sealed { given: true }), "{invalid}");
    assert!(!world.path("restored").exists(), "nothing is created");
    assert!(Passphrase::new("short").is_err());
    // The file contains neither the key nor the passphrase.
    let bytes = fs::read(&file).unwrap();
    let pem = world.ca.to_pem();
    for secret in [SECRET.as_bytes(), b"PRIVATE KEY", &pem.as_bytes()[pem.len() - 80..]] {
        assert!(!bytes.windows(secret.len()).any(|window| window == secret));
    }
    // A lost passphrase can be worked around with a new CA.
    let forgotten = RestoreRequest { new_ca: true, ..world.request(&file, None) };
    assert!(run(&forgotten).unwrap().operator.is_some());
}

#[test]
fn encrypted_backup_is_unreadable_without_passphrase() {
    let world = Fixture::new();
    let file = world.save(Some(SECRET));
    let has_caller = |bytes: &[u8]| bytes.windows(CALLER.len()).any(|at| at == CALLER.as_bytes());
    let plain = fs::read(&file).unwrap();
    assert!(has_caller(&plain));
    let (mut encrypter, mut bytes) = Encrypter::begin(SECRET.as_bytes()).unwrap();
    bytes.extend(encrypter.push(&plain).unwrap());
    bytes.extend(encrypter.end().unwrap());
    assert!(!has_caller(&bytes));
    fs::write(&file, &bytes).unwrap();
    for passphrase in [None, Some("another passphrase")] {
        let refused = run(&world.request(&file, passphrase)).unwrap_err();
        let code = if passphrase.is_some() { "E-PASSPHRASE-WRONG" } else { "E-PASSPHRASE-MISSING" };
        assert_eq!(refused.explain().code, code, "{refused}");
    }
    assert!(!world.path("restored").exists(), "nothing is created");
    let restored = run(&world.request(&file, Some(SECRET))).unwrap();
    assert_eq!(restored.state_hash, centre().0.state_hash());
}

#[test]
fn truncated_or_modified_backup_restores_nothing() {
    let world = Fixture::new();
    let file = world.save(None);
    let whole = fs::read(&file).unwrap();
    for part in 0..50 {
        let bad = world.path("bad");
        let length = whole.len() * part / 50;
        fs::write(&bad, &whole[..length]).unwrap();
        let refused = run(&world.request(&bad, None)).unwrap_err();
        assert_eq!(refused.explain().code, "E-BACKUP-DAMAGED", "{length}: {refused}");
        let mut changed = whole.clone();
        changed[length] ^= 4;
        fs::write(&bad, &changed).unwrap();
        let refused = run(&world.request(&bad, None)).unwrap_err();
        assert_eq!(refused.explain().code, "E-BACKUP-DAMAGED", "{length}: {refused}");
        assert!(!world.path("restored").exists());
    }
}

#[test]
fn non_empty_directory_is_rejected_unless_left_by_restore() {
    let world = Fixture::new();
    let file = world.save(None);
    let data = world.path("restored");
    fs::create_dir_all(&data).unwrap();
    fs::write(data.join("marker"), "somebody's").unwrap();
    let refused = run(&world.request(&file, None)).unwrap_err();
    assert!(matches!(refused, BackupError::NotEmpty { .. }), "{refused}");
    assert_eq!(fs::read(data.join("marker")).unwrap(), b"somebody's");
    // An interrupted restore.
    fs::remove_file(data.join("marker")).unwrap();
    fs::write(data.join("restoring"), "").unwrap();
    fs::create_dir_all(data.join("log")).unwrap();
    fs::write(data.join("log/r-half"), "half").unwrap();
    fs::write(data.join("node.toml"), "half").unwrap();
    run(&world.request(&file, None)).unwrap();
    assert_eq!(inspect_dir(&data, NOW_MS).unwrap().report.findings, []);
}

#[test]
fn restore_interrupted_at_last_step_is_completed() {
    let world = Fixture::new();
    let file = world.save(None);
    let data = world.path("restored");
    let first = run(&world.request(&file, None)).unwrap();
    fs::write(data.join("restoring"), "").unwrap();
    let marker = fs::read(data.join("marker")).unwrap();
    let another = world.save_as(None, LogId::new(at().leader_id, 41), |_| true);
    let refused = run(&world.request(&another, None)).unwrap_err();
    assert!(matches!(refused, BackupError::NotEmpty { .. }), "{refused}");
    let file = world.save(None);
    let again = run(&world.request(&file, None)).unwrap();
    assert_eq!(again, first);
    assert!(again.is_new_ca);
    assert!(!data.join("restoring").exists());
    assert_eq!(fs::read(data.join("marker")).unwrap(), marker);
}

#[test]
fn backup_at_maximum_log_id_or_with_gap_is_rejected() {
    let world = Fixture::new();
    let last_index = LogId::new(at().leader_id, u64::MAX);
    let last_term = LogId::new(LeaderId { term: u64::MAX, node_id: 2 }, 40);
    for (log_id, omitted) in [(last_index, None), (last_term, None), (at(), Some(21))] {
        let file = world.save_as(None, log_id, |from| Some(from) != omitted);
        let refused = run(&world.request(&file, None)).unwrap_err();
        assert!(matches!(refused, BackupError::Corrupt { .. }), "{refused}");
        assert!(!world.path("restored").exists());
    }
}

#[test]
fn customer_erased_after_backup_stays_erased() {
    let world = Fixture::new();
    let file = world.save(None);
    // A recording that a connector has yet to delete must stay on the list.
    let recording = "kyiv:2026-12-21/c-1-*";
    let caller = hashed(ERASURE_KEY, CALLER);
    let erased = ErasedList {
        key: Some(ERASURE_KEY),
        epoch: Some(FIRST_EPOCH),
        customers: [(caller, Some(50))].into(),
        recordings: [recording.to_owned()].into(),
    };
    let request = RestoreRequest {
        lists: vec![world.write_list("erased", &SavedList { erased, safeguards: None })],
        ..world.request(&file, None)
    };
    run(&request).unwrap();
    let data = world.path("restored");
    let survey = inspect_dir(&data, NOW_MS).unwrap();
    let centre = survey.replay.as_ref().unwrap().centre();
    assert_eq!(
        (centre.erasures().key(), centre.erasures().of(caller)),
        (Some(ERASURE_KEY), Some(41))
    );
    let mut named = centre.erasures().iter().flat_map(|erasure| &erasure.recordings);
    assert!(named.any(|reference| reference.as_str() == recording));
    assert!(centre.contact(&callback_id()).is_none(), "the customer is not called back");
    let store = RecordStore::open(Arc::new(RealDisk::new(&data)), Box::new(MemoryIndex::default()));
    let is_contact = |logged: &LoggedRecord| matches!(logged.record, Record::Contact(_));
    let records = store.unwrap().records(0..=40).unwrap();
    assert!(!records.is_empty() && !records.iter().any(is_contact), "{records:?}");
}

#[test]
fn customer_who_returned_after_erasure_is_restored() {
    let world = Fixture::new();
    let file = world.save(None);
    let erased = ErasedList {
        key: Some(ERASURE_KEY),
        epoch: Some(FIRST_EPOCH),
        customers: [(hashed(ERASURE_KEY, CALLER), Some(1))].into(),
        ..ErasedList::default()
    };
    let request = RestoreRequest {
        lists: vec![world.write_list("erased", &SavedList { erased, safeguards: None })],
        ..world.request(&file, None)
    };
    run(&request).unwrap();
    let data = world.path("restored");
    let survey = inspect_dir(&data, NOW_MS).unwrap();
    assert!(survey.replay.as_ref().unwrap().centre().contact(&callback_id()).is_some());
    let store = RecordStore::open(Arc::new(RealDisk::new(&data)), Box::new(MemoryIndex::default()));
    assert_eq!(store.unwrap().records(0..=40).unwrap(), centre().1);
}
