//! S3's restrictions: checksums, locks, permissions and archival storage classes.

use std::io::{BufReader, Write};
use std::net::TcpListener;

use super::mock_bucket::{settings, start, start_with_settings};
use super::*;

#[test]
fn every_part_has_a_signed_checksum() {
    let ((archive, mock), file) = (start(), tempfile::tempfile().unwrap());
    file.set_len(9 << 20).unwrap();
    archive.storage().upload("large", &file).unwrap();
    assert_eq!(mock.lock().unwrap().objects["large"], 9 << 20);
}

#[test]
fn expiry_skips_locked_backups_but_reports_missing_permissions() {
    let (archive, mock) = start();
    let names = [1, 2, 3, 4].map(|taken_ms| FileKind::Backup.name("0f", taken_ms));
    mock.lock().unwrap().objects = names.iter().map(|name| (name.clone(), 1)).collect();
    mock.lock().unwrap().unlocked.insert(names[1].clone());
    let expire = || archive.expire("0f", 4, KEEP_ONE, &mut ());
    expire().unwrap();
    assert!(archive.list(None).unwrap().iter().map(|it| it.taken_ms).eq([4, 3, 1]));
    mock.lock().unwrap().is_deletion_denied = true;
    assert!(expire().unwrap_err().why.contains("AccessDenied"));
}

#[test]
fn lists_are_never_replaced_and_expire_after_their_backups() {
    const NOW_MS: u64 = 100_000_000;
    let (archive, mock) = start();
    let kept = ["0f.erased".to_owned(), FileKind::Backup.name("0f", NOW_MS)];
    let unused = ["0f.5.erased", "0f.6.erased", "0f.6.1-0-0.epoch"].map(str::to_owned);
    mock.lock().unwrap().objects = kept.iter().chain(&unused).map(|it| (it.clone(), 0)).collect();
    for kind in [FileKind::Marker(Epoch::default()), FileKind::WholeList] {
        archive.put_file("0f", NOW_MS, kind, b"list".to_vec(), &mut ()).unwrap();
    }
    let own = ["0f.100000000.0-0-0.epoch", "0f.100000000.erased"].map(str::to_owned);
    mock.lock().unwrap().unlocked = unused.iter().chain(&own).cloned().collect();
    archive.expire("0f", NOW_MS, KEEP_ONE, &mut ()).unwrap();
    assert!(mock.lock().unwrap().objects.keys().eq(own.iter().chain(&kept)));
}

#[test]
fn missing_shared_list_is_written_and_unreadable_one_is_reported() {
    let (archive, mock) = start();
    let names = [
        FileKind::Backup.name("0f", 20),
        FileKind::Backup.name("0f", 30),
        "0f.30.1-0-0.epoch".to_owned(),
    ];
    mock.lock().unwrap().objects = names.map(|name| (name, 0)).into();
    archive.update_shared_list("0f", 30, b"list".to_vec(), "a long passphrase").unwrap();
    assert!(mock.lock().unwrap().objects.contains_key("0f.erased"));
    mock.lock().unwrap().archived.insert("0f.erased".into());
    let failure =
        archive.update_shared_list("0f", 30, b"list".to_vec(), "a long passphrase").unwrap_err();
    assert_eq!(failure.kind, ErrorKind::Archived);
}

#[test]
fn shared_list_comes_only_from_the_main_line() {
    let (archive, mock) = start();
    let markers = ["0f.30.1-0-0.epoch", "0f.40.7-20-25.epoch"].map(str::to_owned);
    let names =
        markers.into_iter().chain([30, 40].map(|taken_ms| FileKind::Backup.name("0f", taken_ms)));
    mock.lock().unwrap().objects = names.map(|name| (name, 0)).collect();
    for (taken_ms, is_written) in [(40, false), (30, true)] {
        archive.update_shared_list("0f", taken_ms, b"list".to_vec(), "a long passphrase").unwrap();
        assert_eq!(mock.lock().unwrap().objects.contains_key("0f.erased"), is_written);
    }
}

#[test]
fn incomplete_backup_expires_no_backup_with_more_records() {
    let (archive, mock) = start();
    let names = [1, 2, 3, 4].map(|taken_ms| FileKind::Backup.name("0f", taken_ms));
    mock.lock().unwrap().objects = names.iter().map(|name| (name.clone(), 1)).collect();
    mock.lock().unwrap().unlocked = names.into_iter().collect();
    for (taken_ms, gaps) in [(2, "0-9"), (3, "1-20"), (4, "0-20")] {
        let missing_records = proto::record_gaps::RecordGaps::parse(gaps).unwrap();
        let summary = Summary { id: "0f".into(), taken_ms, missing_records, ..Summary::default() };
        archive.mark_incomplete(&summary, &mut ()).unwrap();
    }
    archive.expire("0f", 4, KEEP_ONE, &mut ()).unwrap();
    assert!(archive.list(None).unwrap().iter().map(|it| it.taken_ms).eq([4, 2, 1]));
}

#[test]
fn archived_object_is_uploaded_again() {
    let ((archive, mock), mut node) = (start_with_settings(), FakeNode::new());
    let first = node.save(&archive, START_MS);
    let is_object = |name: &&String| name.contains(".objects/");
    let objects = mock.lock().unwrap().objects.keys().filter(is_object).cloned().collect();
    mock.lock().unwrap().archived = objects;
    let error = read_records(&archive, &first).unwrap_err();
    assert_eq!(error.kind, ErrorKind::Archived);
    assert!(error.remedy.contains("lifecycle rule"), "{error:?}");

    let second = node.save(&archive, START_MS + 1);
    for backup in [second, first] {
        assert_eq!(read_records(&archive, &backup).unwrap(), node.segments.concat());
    }
}

#[test]
fn connection_test_needs_permission_to_delete_but_accepts_a_lock() {
    let (archive, mock) = start_with_settings();
    archive.test(&mut ()).unwrap();
    mock.lock().unwrap().is_deletion_denied = true;
    assert!(archive.test(&mut ()).unwrap_err().why.contains("AccessDenied"));
}

#[test]
fn connection_test_names_a_wrong_secret_and_a_missing_directory() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let endpoint = format!("http://{}", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        let mut stream = BufReader::new(listener.accept().unwrap().0);
        test_support::read_http_head(&mut stream).unwrap();
        let body = "<Error><Code>SignatureDoesNotMatch</Code><Message>No match.</Message></Error>";
        let response = format!("HTTP/1.1 403 -\r\nContent-Length: {}\r\n\r\n{body}", body.len());
        stream.get_mut().write_all(response.as_bytes()).unwrap();
    });
    let error = Archive::s3(&settings(endpoint)).unwrap().test(&mut ()).unwrap_err();
    assert_eq!(error.why, "SignatureDoesNotMatch: No match");
    assert!(error.remedy.contains("secret access key"), "{error:?}");

    let parent = tempfile::tempdir().unwrap();
    let error = Archive::directory(&parent.path().join("share")).test(&mut ()).unwrap_err();
    assert!(error.remedy.contains("directory exists"), "{error:?}");
}

#[test]
fn configured_endpoint_cannot_redirect() {
    let [listener, target] = [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
    let [endpoint, location] =
        [&listener, &target].map(|it| format!("http://{}", it.local_addr().unwrap()));
    std::thread::spawn(move || {
        let mut stream = BufReader::new(listener.accept().unwrap().0);
        test_support::read_http_head(&mut stream).unwrap();
        let head = format!("HTTP/1.1 307 -\r\nLocation: {location}\r\nContent-Length: 0\r\n\r\n");
        stream.get_mut().write_all(head.as_bytes()).unwrap();
    });
    let error = Archive::s3(&settings(endpoint)).unwrap().test(&mut ()).unwrap_err();
    assert_eq!(error.kind, ErrorKind::S3);
    target.set_nonblocking(true).unwrap();
    assert_eq!(target.accept().unwrap_err().kind(), std::io::ErrorKind::WouldBlock);
}

#[test]
fn failing_service_is_reported_at_once_with_a_short_cause() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let endpoint = format!("http://{}", listener.local_addr().unwrap());
    let closer = std::thread::spawn(move || {
        test_support::read_http_head(&mut BufReader::new(listener.accept().unwrap().0)).unwrap();
        listener
    });
    let archive = Archive::s3(&settings(endpoint.clone())).unwrap();
    let error = archive.check_not_copy(CLUSTER, 1).unwrap_err();
    assert!(error.why.starts_with(&format!("{endpoint}: ")) && error.why.len() < 100, "{error}");
    let listener = closer.join().unwrap();
    listener.set_nonblocking(true).unwrap();
    assert!(listener.accept().is_err(), "the request is not retried");
}
