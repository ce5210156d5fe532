//! The assets that file records keep, through restarts, expiry and erasure.

use acd::asset::{Asset, AssetId};
use acd::record::ContactFile;

use super::messages::{closed, named, write_each};
use super::*;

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
