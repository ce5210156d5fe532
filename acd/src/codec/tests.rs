use alloc::{format, string::String, string::ToString, vec, vec::Vec};
use core::mem::discriminant;

use bytes::Bytes;
use proptest::prelude::*;
use prost::Message;
use prost::encoding::encode_varint;
use proto::stored::v1;

use super::samples::{self, variant, variants};
use super::*;
use crate::command::{Command, ContactCommand};

#[test]
fn every_command_round_trips() {
    for submission in samples::submissions() {
        let bytes = encode_submission(&submission);
        assert_eq!(decode_submission(&bytes), Ok(submission));
    }
}

#[test]
fn every_command_round_trips_through_any_command() {
    for Submission { command, .. } in samples::submissions() {
        assert_eq!(command_from_stored(command_to_stored(&command)), Ok(command));
    }
    assert!(command_from_stored(v1::AnyCommand { command: None }).is_err());
}

#[test]
fn every_command_has_a_sample() {
    let samples: Vec<_> = samples::submissions().iter().map(|s| variant(&s.command)).collect();
    for variant in variants() {
        assert!(samples.contains(&variant), "{variant} has no sample");
    }
}

/// Checks that submissions decode as in the previous release until the upgrade is finalised. In
/// particular, if a protobuf message contains two commands, the last one known to the previous
/// release wins.
#[test]
fn decoding_matches_previous_release_until_upgrade_is_finalised() {
    let samples = samples::submissions();
    // Some commands are newer only because of their content, which the previous release rejects.
    let is_later = |one: &&Submission| {
        let same = samples.iter().filter(|other| variant(&other.command) == variant(&one.command));
        same.map(|other| other.command.since()).min() > Some(3)
    };
    let (mut later, known): (Vec<_>, Vec<_>) = samples.iter().partition(is_later);
    // A newer group of commands is skipped as a whole, like any newer field of a submission.
    later.retain(|later| {
        known.iter().any(|known| discriminant(&known.command) == discriminant(&later.command))
    });
    later.sort_by_key(|later| variant(&later.command));
    later.dedup_by_key(|later| variant(&later.command));
    let read = |parts: &[&[u8]]| decode_submission_at_level(3, &parts.concat());
    let is_new_group = |group| older::LATER.iter().any(|(path, _)| *path == [group]);
    let commands =
        older::LATER.iter().filter(|(path, _)| path.len() == 2 && !is_new_group(path[0]));
    assert_eq!(later.len(), commands.count(), "the other rows are fields");
    for Submission { command: later, .. } in later {
        let group = discriminant(later);
        for known in known.iter().filter(|known| discriminant(&known.command) == group) {
            let first = encode_submission(known);
            let second =
                encode_submission(&Submission { command: later.clone(), ..(*known).clone() });
            let mut expected = Submission { way: None, ..(*known).clone() };
            if let crate::command::Command::Contact(crate::command::ContactCommand::Enqueue(
                enqueue,
            )) = &mut expected.command
            {
                enqueue.can_ring_all = false;
            }
            if let crate::command::Command::Config(crate::command::ConfigCommand::ReportWebhook {
                progress: Some(progress),
                ..
            }) = &mut expected.command
            {
                progress.rejected.clear();
            }
            assert!(read(&[&second]).is_err(), "{later:?}");
            assert_eq!(read(&[&first, &second]).as_ref(), Ok(&expected), "{later:?}");
            assert_eq!(read(&[&second, &first]).as_ref(), Ok(&expected), "{later:?}");
            // Two occurrences of the same command merge their fields.
            assert_eq!(read(&[&first, &second, &first]), read(&[&first, &first]), "{later:?}");
        }
    }
}

/// Checks that decoding at an older feature level skips a newer protobuf field even if its value is
/// invalid, but rejects a field too malformed to skip, such as an unterminated group.
#[test]
fn newer_field_is_skipped_regardless_of_content() {
    // Invalid values of `way`: an empty label, invalid UTF-8, a varint, and a group containing a
    // varint.
    let origins: [&[u8]; 4] = [&[0x72, 0], &[0x72, 1, 0xff], &[0x70, 1], &[0x73, 0x08, 1, 0x74]];
    let plain = Submission { way: None, ..samples::enqueue() };
    let with = |origin: &[u8]| [&encode_submission(&plain)[..], origin].concat();
    for origin in origins {
        assert_eq!(decode_submission_at_level(3, &with(origin)).as_ref(), Ok(&plain), "{origin:?}");
        assert!(decode_submission_at_level(4, &with(origin)).is_err(), "{origin:?}");
    }
    assert!(
        decode_submission_at_level(3, &with(&[0x73])).is_err(),
        "an unterminated group is rejected"
    );
    // The decoder's recursion limit is 100. The submission, the command group and the newer command
    // use three levels.
    let command = |levels: usize| {
        let groups = [[0x8b, 1].repeat(levels), [0x8c, 1].repeat(levels)].concat();
        let mut command = vec![0x2a];
        encode_varint(groups.len() as u64, &mut command);
        [command, groups].concat()
    };
    assert_eq!(decode_submission_at_level(3, &with(&command(99))).as_ref(), Ok(&plain));
    assert!(decode_submission_at_level(3, &with(&command(100))).is_err());
}

#[test]
fn entry_round_trips() {
    let submissions: Vec<Bytes> =
        samples::submissions().iter().map(|s| Bytes::from(encode_submission(s))).collect();
    let bytes = Bytes::from(encode_entry(LogTime(limits::STAMP_MAX), submissions.clone()));
    let entry = StoredEntry { stamp: LogTime(limits::STAMP_MAX), submissions };
    assert_eq!(decode_entry(bytes), Ok(entry));

    let nothing = decode_entry(encode_entry(LogTime(0), Vec::<Bytes>::new()).into());
    assert_eq!(nothing, Ok(StoredEntry { stamp: LogTime(0), submissions: vec![] }));
}

/// Checks that an enqueue command still encodes to fixed, expected bytes, because users have data
/// in this format on disk. If this test fails, add a format version instead of updating the
/// expected bytes.
#[test]
fn enqueue_encoding_is_stable() {
    // These fields are newer than the fixture.
    let mut submission = Submission { way: None, ..samples::enqueue() };
    if let Command::Contact(ContactCommand::Enqueue(enqueue)) = &mut submission.command {
        enqueue.asked_for = None;
    }
    assert_eq!(hex(&encode_submission(&submission)), ENQUEUE);
}

#[rustfmt::skip] // one field a line
const ENQUEUE: &str = concat!(
    "0a0a", "7369702d656467652e31",                                   // principal
    "1219", "0a10fffffffffffffffffffffffffffffff8", "10fbc8e2e1c133", // request: id, issued_at_ms
    "1a21", "d0a0d0b0d185d183d0bdd0bad0b82c20",
            "332dd0b920d0bfd0bed0b2d0b5d180d185",                     // reason
    "2a69", "0a67",                                                   // contact command, enqueue:
        "0a0d", "43616c6c3a3140656467657e37",                         //   contact
        "1207", "62696c6c696e67",                                     //   queue
        "1805",                                                       //   channel
        "2002",                                                       //   priority
        "2a04", "6b796976",                                           //   site
        "320b", "0a07656e676c6973681007",                             //   requirements
        "320a", "0a0673746f636b731001",
        "3a04", "616e6e61",                                           //   preferred
        "4000",                                                       //   preferred_wait_ms
        "48fbc8e2e1c133",                                             //   not_before_ms
        "521b", "0a120a046e616d65120ad09ed0bbd0b5d0bdd0b0",           //   attributes
                "0a050a03766970",
    "5029",                                                           // session
);

#[test]
fn entry_encoding_is_stable() {
    let bytes = encode_entry(LogTime(1_770_000_000_123), [vec![1, 2], vec![]]);
    assert_eq!(hex(&bytes), "080110fbc8e2e1c1331a0201021a00");
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

// -- Rejections -----------------------------------------------------------------------------------

/// Applies `change` to the stored form of the sample command named `sample`, and returns the
/// resulting decoding error message.
fn refusal(sample: &str, change: impl Fn(&mut v1::Submission)) -> String {
    let of_variant = |s: &Submission| variant(&s.command) == sample;
    let submission = samples::submissions().into_iter().find(of_variant).unwrap();
    let mut stored: v1::Submission = submission.to_stored();
    change(&mut stored);
    decode_submission(&stored.encode_to_vec()).unwrap_err().to_string()
}

/// Corrupts the stored form of a sample command in the given command group and returns the decoding
/// error message.
macro_rules! within {
    ($group:ident, $module:ident, $variant:ident, $command:ident => $change:expr) => {
        refusal(concat!(stringify!($group), "Command::", stringify!($variant)), |submission| {
            let Some(v1::submission::Command::$group(group)) = &mut submission.command else {
                unreachable!("the sample belongs to this group")
            };
            let Some(v1::$module::Command::$variant($command)) = &mut group.command else {
                unreachable!("the sample has this variant")
            };
            $change;
        })
    };
}

macro_rules! enqueue {
    ($enqueue:ident => $change:expr) => {
        within!(Contact, contact_command, Enqueue, $enqueue => $change)
    };
}

macro_rules! put_queue {
    ($queue:ident => $change:expr) => {
        within!(Config, config_command, PutQueue, command => {
            let $queue = command.config.as_mut().unwrap();
            $change
        })
    };
}

#[test]
fn missing_part_is_named() {
    let missing = [
        (
            refusal("ContactCommand::Enqueue", |s| s.command = None),
            "malformed: Submission.command is missing or unknown to this version",
        ),
        (
            refusal("SiteCommand::Put", |s| {
                s.command = Some(v1::submission::Command::Site(v1::SiteCommand { command: None }));
            }),
            "malformed: SiteCommand.command is missing or unknown to this version",
        ),
        (enqueue!(e => e.channel = 0), "malformed: Enqueue.channel is missing"),
        (put_queue!(q => q.target = None), "malformed: QueueConfig.target is missing"),
        (put_queue!(q => q.strategy = 0), "malformed: QueueConfig.strategy is missing"),
        (put_queue!(q => q.overflow = None), "malformed: QueueConfig.overflow is missing"),
        (
            put_queue!(q => q.overflow = Some(v1::Overflow::default())),
            "malformed: Overflow.outcome is missing or unknown to this version",
        ),
        (
            put_queue!(q => q.site_policy = Some(v1::SitePolicy::default())),
            "malformed: SitePolicy.policy is missing or unknown to this version",
        ),
        (
            put_queue!(q => q.head_starts[0].head_start = None),
            "malformed: PriorityHeadStart.head_start is missing or unknown to this version",
        ),
        (
            within!(Site, site_command, Put, put => put.config.as_mut().unwrap().return_mode = None),
            "malformed: SiteConfig.return_mode is missing",
        ),
        (
            within!(Config, config_command, PutAgent, put => put.config = None),
            "malformed: PutAgent.config is missing",
        ),
        (
            within!(Work, work_command, Transfer, transfer => transfer.to = None),
            "malformed: Transfer.to is missing",
        ),
        (
            within!(Agent, agent_command, OpenMedium, open => open.medium = 0),
            "malformed: OpenMedium.medium is missing",
        ),
    ];
    for (message, expected) in missing {
        assert_eq!(message, expected);
    }
}

#[test]
fn invalid_ids_strings_and_enums_are_rejected() {
    let refused = [
        (
            refusal("SiteCommand::Put", |s| s.principal = "Bob".into()),
            "\"Bob\" is not a principal id",
        ),
        (
            refusal("SiteCommand::Put", |s| s.request.as_mut().unwrap().id = vec![7; 15].into()),
            "malformed: Request.id has 15 bytes, must have 16",
        ),
        (
            refusal("SiteCommand::Put", |s| s.reason = Some(String::new())),
            "text must have 1 to 200 bytes and no control characters: \"\"",
        ),
        (enqueue!(e => e.contact = "a b".into()), "\"a b\" is not a contact id"),
        (enqueue!(e => e.queue.clear()), "\"\" is not a queue id"),
        (enqueue!(e => e.site = Some("Київ".into())), "\"Київ\" is not a site id"),
        (
            enqueue!(e => e.attributes = vec![0xff].into()),
            "attributes refused: not an encoded Attributes message",
        ),
        (
            enqueue!(e => e.channel = 6),
            "malformed: Enqueue.channel is 6, which is unknown to this version",
        ),
        (
            put_queue!(q => q.channels.push(-1)),
            "malformed: QueueConfig.channels is -1, which is unknown to this version",
        ),
        (
            within!(Config, config_command, PutPrincipal, put => put.roles.push(0)),
            "malformed: PutPrincipal.roles is missing",
        ),
        (
            within!(Cluster, cluster_command, Checkpoint, c => c.votes[0].hash = Bytes::new()),
            "malformed: CheckpointVote.hash has 0 bytes, must have 16",
        ),
    ];
    for (message, expected) in refused {
        assert_eq!(message, expected);
    }
}

#[test]
fn out_of_range_numbers_are_rejected() {
    let refused = [
        (enqueue!(e => e.priority = 10), "priority is 10, must be 0 to 9"),
        (enqueue!(e => e.requirements[0].level = 0), "skill level is 0, must be 1 to 10"),
        (
            enqueue!(e => e.not_before_ms = Some(limits::STAMP_MAX + 1)),
            "Enqueue.not_before_ms is 32472144000001, must be 0 to 32472144000000",
        ),
        (
            enqueue!(e => e.preferred_wait_ms = Some(u64::MAX)),
            "duration in ms is 18446744073709551615, must be 0 to 34560000000",
        ),
        (
            within!(Cluster, cluster_command, TermStarted, t => t.gap_ms = u64::MAX),
            "TermStarted.gap_ms is 18446744073709551615, must be 0 to 32472144000000",
        ),
        (
            within!(Contact, contact_command, RecordCsat, csat => csat.score = 101),
            "RecordCsat.score is 101, must be 0 to 100",
        ),
        (
            put_queue!(q => q.target.as_mut().unwrap().percent = 256),
            "ServiceTarget.percent is 256, must be 0 to 255",
        ),
        (
            within!(Config, config_command, PutAgent, put => {
                let config = put.config.as_mut().unwrap();
                config.capacity.as_mut().unwrap().chat.as_mut().unwrap().max = 21;
            }),
            "capacity is 21, must be 0 to 20",
        ),
    ];
    for (message, expected) in refused {
        assert_eq!(message, expected);
    }
}

#[test]
fn oversized_lists_and_duplicates_are_rejected() {
    let refused = [
        (
            enqueue!(e => e.requirements.push(e.requirements[0].clone())),
            "skill english is named twice",
        ),
        (
            within!(Contact, contact_command, Reattach, reattach => {
                reattach.contacts = vec![reattach.contacts[0].clone(); 1_001];
            }),
            "no more than 1000 contacts in a re-attachment",
        ),
        (
            within!(Cluster, cluster_command, Checkpoint, checkpoint => {
                checkpoint.votes = vec![checkpoint.votes[0].clone(); 257];
            }),
            "no more than 256 votes in a checkpoint",
        ),
    ];
    for (message, expected) in refused {
        assert_eq!(message, expected);
    }
}

#[test]
fn required_skills_are_sorted_on_decode() {
    let submission = samples::enqueue();
    let mut stored: v1::Submission = submission.to_stored();
    let Some(v1::submission::Command::Contact(group)) = &mut stored.command else {
        unreachable!("an enqueue belongs to this group")
    };
    let Some(v1::contact_command::Command::Enqueue(enqueue)) = &mut group.command else {
        unreachable!("the command is an enqueue")
    };
    enqueue.requirements.reverse();
    assert_eq!(decode_submission(&stored.encode_to_vec()), Ok(submission));
}

#[test]
fn omitted_medium_has_zero_capacity() {
    let mut stored: v1::Capacity = crate::config::Capacity::default().to_stored();
    stored.message = None;
    let capacity = crate::config::Capacity::from_stored(stored, "capacity").unwrap();
    assert_eq!(capacity.max, [1, 3, 5, 0]);
}

#[test]
fn entry_of_unsupported_version_is_rejected() {
    let entry = |format_version, stamp_ms, count| {
        let submissions = vec![Bytes::new(); count];
        let bytes = v1::Entry { format_version, stamp_ms, submissions }.encode_to_vec();
        decode_entry(bytes.into())
    };
    let message = |result: Result<StoredEntry, Rejection>| result.unwrap_err().to_string();
    let version = "malformed: the entry is of format version";
    assert_eq!(message(entry(2, 1, 1)), format!("{version} 2; this program knows version 1"));
    assert_eq!(message(entry(0, 1, 1)), format!("{version} 0; this program knows version 1"));
    assert_eq!(message(entry(300, 1, 1)), format!("{version} 300; this program knows version 1"));
    // A later version in which field 2 is text.
    let later = Bytes::from_static(&[0x08, 0x02, 0x12, 0x01, b'x']);
    assert_eq!(message(decode_entry(later)), format!("{version} 2; this program knows version 1"));

    assert_eq!(
        message(decode_entry(Bytes::from_static(&[0xff]))),
        "malformed: not an Entry message"
    );
    assert_eq!(
        message(entry(1, limits::STAMP_MAX + 1, 0)),
        "Entry.stamp_ms is 32472144000001, must be 0 to 32472144000000"
    );
    assert!(entry(1, 1, limits::COMMANDS_PER_ENTRY_MAX).is_ok());
    assert_eq!(
        message(entry(1, 1, limits::COMMANDS_PER_ENTRY_MAX + 1)),
        "no more than 10000 commands in an entry"
    );
}

#[test]
fn corrupt_submission_leaves_others_readable() {
    let valid = encode_submission(&samples::enqueue());
    let entry = encode_entry(LogTime(1), [vec![0xff], valid]);
    let entry = decode_entry(entry.into()).unwrap();
    let not_a_submission = Rejection::Malformed { what: "not a Submission message".into() };
    assert_eq!(decode_submission(&entry.submissions[0]), Err(not_a_submission));
    assert_eq!(decode_submission(&entry.submissions[1]), Ok(samples::enqueue()));
}

// -- Arbitrary bytes ------------------------------------------------------------------------------

/// Asserts that `bytes` are either rejected or decode to a submission that round-trips.
fn assert_rejected_or_round_trips(bytes: &[u8]) {
    if let Ok(submission) = decode_submission(bytes) {
        let again = decode_submission(&encode_submission(&submission));
        assert_eq!(again, Ok(submission));
    }
    if let Ok(entry) = decode_entry(Bytes::copy_from_slice(bytes)) {
        let again = encode_entry(entry.stamp, entry.submissions.clone());
        assert_eq!(decode_entry(again.into()), Ok(entry));
    }
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..Default::default() })]

    #[test]
    fn random_bytes_are_rejected_or_valid(bytes in prop::collection::vec(any::<u8>(), 0..200)) {
        assert_rejected_or_round_trips(&bytes);
    }

    #[test]
    fn corrupt_commands_are_rejected_or_round_trip(
        sample in any::<prop::sample::Index>(),
        flips in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>()), 0..4),
        cut in any::<prop::sample::Index>(),
        tail in prop::collection::vec(any::<u8>(), 0..8),
    ) {
        let samples = samples::submissions();
        let mut bytes = encode_submission(sample.get(&samples));
        for (at, byte) in flips {
            let at = at.index(bytes.len());
            bytes[at] = byte;
        }
        let mut cut_short = bytes[..cut.index(bytes.len() + 1)].to_vec();
        cut_short.extend_from_slice(&tail);
        bytes.extend_from_slice(&tail);
        for damaged in [bytes, cut_short] {
            assert_rejected_or_round_trips(&damaged);
            assert_rejected_or_round_trips(&encode_entry(LogTime(1), [damaged]));
        }
    }
}
