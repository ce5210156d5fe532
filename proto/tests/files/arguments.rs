//! File arguments: links, modes, FIFOs and descriptors.

use std::fs::{self, File, Permissions};
use std::io::{ErrorKind, Read, Seek, Write};
use std::os::fd::AsRawFd;
use std::os::unix::fs::{FileTypeExt, MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;

use quorumcall_proto::files::{Output, is_stdin, is_stdout, open, temporary_copy, would_overwrite};

fn write(path: &Path, text: &str) {
    Output::create(path).unwrap().commit_with(text.as_bytes()).unwrap();
}

fn mode(path: &Path) -> u32 {
    fs::metadata(path).unwrap().mode() & 0o777
}

#[test]
fn existing_file_keeps_its_mode_and_links() {
    let directory = tempfile::tempdir().unwrap();
    let [file, soft, hard] = ["file", "soft", "hard"].map(|name| directory.path().join(name));
    symlink("file", &soft).unwrap();
    write(&soft, "through a dangling link");
    assert_eq!(mode(&file), 0o600);
    fs::set_permissions(&file, Permissions::from_mode(0o640)).unwrap();
    write(&soft, "second");
    assert!(soft.is_symlink());
    assert_eq!((fs::read_to_string(&file).unwrap().as_str(), mode(&file)), ("second", 0o640));
    fs::hard_link(&file, &hard).unwrap();
    write(&file, "3rd");
    assert_eq!((fs::read_to_string(&hard).unwrap().as_str(), mode(&hard)), ("3rd", 0o640));
    Output::create_secret(&file).unwrap().commit_with(b"key").unwrap();
    assert_eq!(mode(&file), 0o600);
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 3);
}

#[test]
fn secret_makes_a_redirected_file_private() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("file");
    let file = File::create(&path).unwrap();
    file.set_permissions(Permissions::from_mode(0o644)).unwrap();
    let descriptor = PathBuf::from(format!("/dev/fd/{}", file.as_raw_fd()));
    write(&descriptor, "report");
    assert_eq!(mode(&path), 0o644);
    Output::create_secret(&descriptor).unwrap().commit_with(b"key").unwrap();
    assert_eq!(mode(&path), 0o600);
}

#[test]
fn uncommitted_output_changes_nothing_and_excludes_other_writers() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("file");
    write(&file, "old");
    let mut output = Output::create(&file).unwrap();
    output.write_all(b"new").unwrap();
    assert_eq!(Output::create(&file).unwrap_err().kind(), ErrorKind::ResourceBusy);
    drop(output);
    assert_eq!(fs::read_to_string(&file).unwrap(), "old");
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
    assert_eq!(Output::create(directory.path()).unwrap_err().kind(), ErrorKind::IsADirectory);
}

#[test]
#[cfg(target_os = "linux")]
fn unfinished_output_is_in_no_named_file() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("contacts.csv");
    let mut output = Output::create(&file).unwrap();
    output.write_all(b"+380441234567").unwrap();
    // A process that is killed now leaves these files.
    let sizes = fs::read_dir(directory.path()).unwrap().map(|it| it.unwrap().metadata().unwrap());
    assert_eq!(sizes.map(|found| found.len()).sum::<u64>(), 0);
    output.commit().unwrap();
    assert_eq!(fs::read_to_string(&file).unwrap(), "+380441234567");
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
}

#[test]
fn unrelated_part_file_is_kept() {
    let directory = tempfile::tempdir().unwrap();
    let [file, part] = ["file", "file.part"].map(|name| directory.path().join(name));
    fs::write(&part, "a download").unwrap();
    write(&file, "new");
    assert_eq!(fs::read_to_string(&part).unwrap(), "a download");
}

#[test]
fn longest_file_name_is_written_by_one_writer_at_a_time() {
    let directory = tempfile::tempdir().unwrap();
    let [file, other] = ["a", "b"].map(|end| directory.path().join("ї".repeat(127) + end));
    let output = Output::create(&file).unwrap();
    assert_eq!(Output::create(&file).unwrap_err().kind(), ErrorKind::ResourceBusy);
    write(&other, "other");
    output.commit_with(b"new").unwrap();
    assert_eq!(fs::read_to_string(&file).unwrap(), "new");
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 2);
}

#[test]
fn fifo_is_written_in_place_and_can_be_read_twice() {
    let directory = tempfile::tempdir().unwrap();
    let fifo = directory.path().join("fifo");
    assert!(Command::new("mkfifo").arg(&fifo).status().unwrap().success());
    assert!(!would_overwrite(&fifo));
    let mut copy = thread::scope(|scope| {
        scope.spawn(|| write(&fifo, "streamed"));
        temporary_copy(open(&fifo).unwrap()).unwrap()
    });
    for _ in 0..2 {
        let mut text = String::new();
        copy.read_to_string(&mut text).unwrap();
        assert_eq!(text, "streamed");
        copy.rewind().unwrap();
    }
    assert!(fs::metadata(&fifo).unwrap().file_type().is_fifo());
}

#[test]
fn descriptor_is_appended_to() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("log");
    let mut log = File::create(&path).unwrap();
    log.write_all(b"first ").unwrap();
    write(&PathBuf::from(format!("/dev/fd/{}", log.as_raw_fd())), "second");
    assert_eq!(fs::read_to_string(&path).unwrap(), "first second");
}

#[test]
fn standard_streams_are_recognised_by_any_name() {
    for name in ["-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1"] {
        assert!(is_stdout(Path::new(name)) && !would_overwrite(Path::new(name)), "{name}");
    }
    assert!(is_stdin(Path::new("/dev/stdin")) && !would_overwrite(Path::new("/dev/null")));
    for name in ["./-", "1", "/dev/null", "/dev/stderr"] {
        assert!(!is_stdout(Path::new(name)), "{name}");
    }
}
