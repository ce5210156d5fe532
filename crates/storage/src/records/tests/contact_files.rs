//! The assets that file records keep, through restarts, expiry and erasure.

use acd::asset::{Asset, AssetId};
use acd::record::ContactFile;

use super::messages::{closed, named, write_each};
use super::*;
use crate::assets::{AssetStore, DISCARDED_GRACE_PERIOD};

fn asset(n: u8) -> Asset {
    Asset { id: AssetId([n; 32]), bytes: 9 }
}

fn file(n: u64, content: u8, customer: &str) -> Record {
    let (contact, asset, about) = (contact(n).contact, asset(content), named(customer));
    Record::File(Box::new(ContactFile { contact, asset, about, is_voicemail: false }))
}

fn nothing_live() -> UnrecordedContacts {
    UnrecordedContacts { index: u64::MAX, contacts: BTreeSet::new() }
}

#[test]
fn files_are_kept_until_their_contact_expires() {
    let dir = new_dir();
    let files = [file(1, 1, "olena"), file(2, 2, "petro")];
    let contacts = [closed(1, named("olena")), closed(2, named("petro"))];
    write_each(&in_files(&dir), files.into_iter().chain(contacts));

    let store = in_files(&dir);
    assert_eq!(store.file_assets(), None, "an unread set is not empty");
    store.load_files().unwrap();
    assert_eq!(store.file_assets(), Some([asset(1), asset(2)].into()));
    let expiry = Expiry { contacts: LogTime(3_500), ..Expiry::default() };
    while store.expire(expiry, nothing_live).unwrap() {}
    assert_eq!(store.file_assets(), Some([asset(2)].into()));
    assert_eq!(store.released_files(), [asset(1).id].into());
}

#[test]
fn erased_file_is_deleted_from_the_disk_after_a_restart() {
    let dir = new_dir();
    let store = in_files(&dir);
    let assets = AssetStore::open(store.disk.clone()).unwrap();
    let stored = [(1, "olena"), (2, "petro")].map(|(n, customer)| {
        let (contact, asset) = (contact(n).contact, assets.insert(customer.as_bytes()).unwrap());
        let file = ContactFile { contact, asset, about: named(customer), is_voicemail: true };
        (asset, [Record::File(Box::new(file)), closed(n, named(customer))])
    });
    let kept = stored[1].0;
    write_each(&store, stored.into_iter().flat_map(|(_, records)| records));
    let erased = ErasedCustomers::with_erasures(Erasures::of_all(5, [hashed(5, "olena")], 5));
    while store.erase_step(&erased, nothing_live).unwrap() {}
    drop(store);

    let store = in_files(&dir);
    store.load_files().unwrap();
    for now in [0, DISCARDED_GRACE_PERIOD.0].map(LogTime) {
        assets.collect(&store.file_assets().unwrap(), &store.released_files(), now).unwrap();
        store.prune_released_files(|id| assets.contains(id)).unwrap();
    }
    assert_eq!(store.disk.list(crate::assets::ASSET_DIR).unwrap(), [kept.id.to_string()]);
}

#[test]
fn erasure_durably_releases_the_files_that_no_other_customer_has() {
    let dir = new_dir();
    let store = in_files(&dir);
    let files = [file(1, 1, "olena"), file(1, 2, "olena"), file(2, 2, "petro")];
    let contacts = [closed(1, named("olena")), closed(2, named("petro"))];
    write_each(&store, files.into_iter().chain(contacts));
    let erased = ErasedCustomers::with_erasures(Erasures::of_all(5, [hashed(5, "olena")], 6));
    while store.erase_step(&erased, nothing_live).unwrap() {}
    assert_eq!(store.file_assets(), Some([asset(2)].into()));
    drop(store);

    for (is_stored, released) in [(true, vec![asset(1).id]), (false, vec![]), (true, vec![])] {
        let store = in_files(&dir);
        store.load_files().unwrap();
        store.prune_released_files(|_| is_stored).unwrap();
        assert_eq!(Vec::from_iter(store.released_files()), released);
    }
}
