//! Record store and centre fixtures for read tests.

use std::sync::Arc;

use acd::Centre;
use acd::board::Board;
use acd::command::{ClusterCommand, Command, Put, Submission};
use acd::config::{NumberPlan, WholeSettings};
use acd::ids::{PrincipalId, SiteId};
use acd::text::Label;
use acd::time::LogTime;
use storage::records::{LoggedRecord, MemoryIndex, RecordStore};
use tempfile::TempDir;

use crate::environment::RealDisk;

/// Creates a store in a temporary directory, with `records` in a single file, or no file if
/// `records` is empty.
pub(crate) fn store_of(records: &[LoggedRecord]) -> (TempDir, RecordStore) {
    let dir = tempfile::tempdir().unwrap();
    let disk = Arc::new(RealDisk::new(dir.path()));
    let store = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
    if let Some(last) = records.last() {
        store.write_segment(0..=last.index, records.to_vec()).unwrap();
    }
    (dir, store)
}

/// Returns the state tables (`Board`) of a centre that uses the numbering plan of the given country
/// code.
pub(crate) fn board_for_country(country: &str) -> Board {
    let mut centre = Centre::new();
    let olena = PrincipalId::new("olena").unwrap();
    let init = ClusterCommand::Init {
        cluster: Label::new("test").unwrap(),
        site: SiteId::new("kyiv").unwrap(),
        admin: olena.clone(),
        replay: false,
        rules: Some(acd::limits::CLUSTER_VERSION_MAX),
    };
    let mut settings = WholeSettings::default();
    settings.options.numbers = Some(NumberPlan::new(country));
    for (index, command) in [(1, Command::from(init)), (2, Put::new(settings).into())] {
        let submission = Submission::new(olena.clone(), command);
        centre.apply(index, LogTime(0), submission, &mut Vec::new()).unwrap();
    }
    centre.board()
}
