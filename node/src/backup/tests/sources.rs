//! Restores from directories and streams, and failures halfway.

use backup::{Archive, Keys, Progress};
use proto::api::v1::{SaveBackupResponse, StoredBackupObjects};

use super::*;

/// Sends a fixture's backup to an archive.
struct FixtureSource {
    inputs: Option<BackupInputs>,
    chunks: Option<BackupChunks>,
}

impl backup::Source for FixtureSource {
    type Error = backup::Error;

    fn start(
        &mut self,
        stored: StoredBackupObjects,
        _: Option<&str>,
    ) -> Result<String, Self::Error> {
        let inputs =
            BackupInputs { stored: StoredObjects::parse(&stored), ..self.inputs.take().unwrap() };
        self.chunks = Some(BackupChunks::start(inputs).unwrap());
        Ok("kyiv-1:1".into())
    }

    fn next_message(&mut self) -> Result<Option<SaveBackupResponse>, Self::Error> {
        Ok(self.chunks.as_mut().unwrap().next_chunk().unwrap())
    }

    fn list(&mut self) -> Result<SavedList, Self::Error> {
        let erased = ErasedList { epoch: Some(FIRST_EPOCH), ..ErasedList::default() };
        Ok(SavedList { erased, safeguards: None })
    }
}

impl Fixture {
    pub(super) fn recovery_key(&self) -> String {
        self.ca.recovery_key().to_string()
    }

    /// Creates the directory `name` with an automatic backup and its list. Returns the backup's path.
    pub(super) fn save_to_archive(&self, name: &str, has_ca: bool) -> PathBuf {
        fs::create_dir_all(self.path(name)).unwrap();
        let key = self.recovery_key();
        let inputs = Some(self.inputs(has_ca.then_some(&key), at(), |_| true));
        let keys = Keys::derive(&key, &format!("{:032x}", CLUSTER.0));
        let source = &mut FixtureSource { inputs, chunks: None };
        Archive::directory(&self.path(name)).save(source, &keys, &mut ()).unwrap().file.into()
    }
}

#[test]
fn site_node_and_backup_directories_select_their_backup() {
    let world = Fixture::new();
    let file = world.save_to_archive("site/node/backups", true);
    let retyped = world.recovery_key().to_lowercase().replace('-', " ");
    let directories = ["site", "site/node", "site/node/backups"].map(|name| world.path(name));
    for source in directories.iter().chain([&file]) {
        let request = RestoreRequest { lists: Vec::new(), ..world.request(source, Some(&retyped)) };
        let restored = run(&request).unwrap();
        assert_eq!((restored.cluster, restored.lists.len()), (CLUSTER, 1), "{source:?}");
        assert_eq!(inspect_dir(&request.data_dir, NOW_MS).unwrap().report.findings, []);
        fs::remove_dir_all(&request.data_dir).unwrap();
    }
}

#[test]
fn node_is_restored_beside_its_own_backups() {
    let world = Fixture::new();
    let file = world.save_to_archive("restored/backups", true);
    let wrong = run(&world.request(&world.path("restored"), Some(SECRET))).unwrap_err();
    assert_eq!(wrong.explain().code, "E-PASSPHRASE-WRONG");
    run(&world.request(&world.path("restored"), Some(&world.recovery_key()))).unwrap();
    assert!(file.exists());
}

#[test]
fn selected_backup_without_ca_key_does_not_replace_the_ca() {
    let world = Fixture::new();
    let (file, key) = (world.save_to_archive("backups", false), world.recovery_key());
    let selected = world.request(&world.path("backups"), Some(&key));
    assert_eq!(run(&selected).unwrap_err().explain().code, "E-BACKUP-NO-CA");
    assert!(!selected.data_dir.exists());
    for request in [RestoreRequest { new_ca: true, ..selected }, world.request(&file, Some(&key))] {
        assert!(run(&request).unwrap().is_new_ca);
        fs::remove_dir_all(&request.data_dir).unwrap();
    }
}

#[test]
fn stream_is_restored_in_one_pass_or_not_at_all() {
    let world = Fixture::new();
    let whole = fs::read(world.save(None)).unwrap();
    for length in [whole.len() - 20, whole.len()] {
        let (input, mut output) = std::io::pipe().unwrap();
        let path = format!("/dev/fd/{}", std::os::fd::AsRawFd::as_raw_fd(&input));
        let bytes = &whole[..length];
        let result = std::thread::scope(|scope| {
            scope.spawn(move || std::io::Write::write_all(&mut output, bytes).unwrap());
            run(&world.request(Path::new(&path), None))
        });
        let is_whole = length == whole.len();
        assert_eq!([result.is_ok(), world.path("restored").exists()], [is_whole; 2], "{result:?}");
    }
    assert_eq!(inspect_dir(&world.path("restored"), NOW_MS).unwrap().report.findings, []);
}

/// Admits a number of writes, like a disk that fills up.
struct FillingDisk(usize);

impl Progress for FillingDisk {
    fn admit(&mut self, bytes: u64) -> Result<(), backup::Error> {
        let left = self.0.checked_sub(usize::from(bytes > 0));
        self.0 = left.ok_or_else(|| backup::Error::cancelled("the disk is full"))?;
        Ok(())
    }
}

impl RestorePrompts for FillingDisk {}

#[test]
fn failed_write_leaves_only_the_earlier_contents() {
    let world = Fixture::new();
    let island = world.path("restored/island/log");
    fs::create_dir_all(&island).unwrap();
    let request = world.request(&world.save(None), None);
    let error = restore(&request, &mut FillingDisk(1), &mut seeded_rng(), place).unwrap_err();
    assert!(error.to_string().contains("the disk is full"), "{error}");
    assert!(island.exists() && fs::read_dir(&request.data_dir).unwrap().count() == 1);
    run(&request).unwrap();
}

#[test]
fn check_fails_on_a_damaged_object() {
    let world = Fixture::new();
    world.save_to_archive("backups", true);
    let (archive, key) = (Archive::directory(&world.path("backups")), world.recovery_key());
    let stored = archive.select(None, &mut ()).unwrap();
    let check = |scratch| check_restore(&archive, &stored, &key, &world.path(scratch), &mut ());
    check("intact").unwrap();
    let objects = world.path(&format!("backups/{:032x}.objects", CLUSTER.0));
    fs::write(fs::read_dir(objects).unwrap().next().unwrap().unwrap().path(), "damaged").unwrap();
    assert_eq!(check("damaged").unwrap_err().explain().code, "E-BACKUP-DAMAGED");
}
