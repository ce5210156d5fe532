//! Checks that every released service, method, message, field and enum value still exists.
//!
//! Released clients, nodes in a rolling upgrade and stored data depend on them. The files in this
//! directory, named by commit, record each release's contract. To add a release, run this
//! command and list the release in `RELEASE_LEVELS`:
//!
//! ```text
//! WRITE_RELEASED=NAME cargo test -p quorumcall-proto released
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::{env, fs};

use prost::Message;
use prost_types::field_descriptor_proto::{Label, Type};
use prost_types::{DescriptorProto, EnumDescriptorProto, FieldDescriptorProto, FileDescriptorSet};
use quorumcall_proto::older;

const DIR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released");

/// The last release of each feature level since 3, in ascending order.
const RELEASE_LEVELS: [(&str, u32); 4] =
    [("5d74c742", 3), ("092e8bd4", 4), ("1fe1c4e5", 5), ("57352271", 6)];

/// A protobuf schema: the members of each message, enum and service, keyed by its kind and full
/// name.
type Contract = BTreeMap<String, BTreeSet<String>>;

fn contract(files: &FileDescriptorSet) -> Contract {
    let mut all = Contract::new();
    for file in &files.file {
        let package = file.package();
        for message in &file.message_type {
            add_message(package, message, &mut all);
        }
        for values in &file.enum_type {
            add_enum(package, values, &mut all);
        }
        for service in &file.service {
            let methods = service.method.iter().map(|method| {
                let stream = |streams| if streams { "stream " } else { "" };
                format!(
                    "{}({}{}) {}{}",
                    method.name(),
                    stream(method.client_streaming()),
                    method.input_type(),
                    stream(method.server_streaming()),
                    method.output_type()
                )
            });
            all.insert(format!("service {package}.{}", service.name()), methods.collect());
        }
    }
    all
}

fn add_message(scope: &str, message: &DescriptorProto, all: &mut Contract) {
    let name = format!("{scope}.{}", message.name());
    let fields = message.field.iter().map(|field| format_field(message, field));
    all.insert(format!("message {name}"), fields.collect());
    for inner in &message.nested_type {
        add_message(&name, inner, all);
    }
    for values in &message.enum_type {
        add_enum(&name, values, all);
    }
}

fn add_enum(scope: &str, values: &EnumDescriptorProto, all: &mut Contract) {
    let texts = values.value.iter().map(|value| format!("{} {}", value.number(), value.name()));
    all.insert(format!("enum {scope}.{}", values.name()), texts.collect());
}

/// Formats a protobuf field's number, label, type and name as one line, such as
/// `7 optional uint32 grade`.
fn format_field(message: &DescriptorProto, field: &FieldDescriptorProto) -> String {
    let label = match field.label() {
        Label::Repeated => "repeated ",
        _ if field.proto3_optional() => "optional ",
        _ => "",
    };
    let kind = match field.r#type() {
        Type::Message | Type::Enum => field.type_name().to_owned(),
        plain => plain.as_str_name().trim_start_matches("TYPE_").to_lowercase(),
    };
    let choice = field.oneof_index.filter(|_| !field.proto3_optional());
    let choice = choice.and_then(|index| message.oneof_decl.get(usize::try_from(index).ok()?));
    let choice = choice.map(|choice| format!(" of {}", choice.name())).unwrap_or_default();
    format!("{} {label}{kind} {}{choice}", field.number(), field.name())
}

fn current_contract() -> Contract {
    let descriptors = fs::read("src/generated/descriptors.bin").expect("the generated file exists");
    contract(&FileDescriptorSet::decode(&*descriptors).expect("descriptors"))
}

/// Loads the protobuf schema of an earlier release from the file at `path`.
fn load_released_contract(path: &Path) -> Contract {
    let text = fs::read_to_string(path).expect("a text");
    let lines = text.lines().map(|line| {
        let (name, released_members) =
            line.split_once(": ").unwrap_or((line.trim_end_matches(':'), ""));
        let released_members =
            released_members.split("; ").filter(|part| !part.is_empty()).map(str::to_owned);
        (name.to_owned(), released_members.collect())
    });
    lines.collect()
}

/// Recursively collects into `found` the field-number paths of the fields of `message` that an
/// earlier release lacked. `contracts` holds the current schema, then that release's.
fn find_newer_fields(
    message: &str,
    field_path: &[u32],
    contracts: [&Contract; 2],
    found: &mut Vec<Vec<u32>>,
) {
    let [today, release] = contracts.map(|contract| contract.get(&format!("message {message}")));
    for field in today.into_iter().flatten() {
        let number = field.split(' ').next().and_then(|number| number.parse().ok());
        let field_path = [field_path, &[number.expect("a field has a number")]].concat();
        if release.is_none_or(|release| !release.contains(field)) {
            found.push(field_path);
        } else if let Some(inner) = field.split(' ').find_map(|word| word.strip_prefix('.')) {
            find_newer_fields(inner, &field_path, contracts, found);
        }
    }
}

/// Returns the path of every log field that was added since the first release, with its feature
/// level: one above the level of the last release that lacks the field.
pub fn added_log_fields(files: &FileDescriptorSet) -> BTreeMap<Vec<u32>, u32> {
    let current = contract(files);
    let mut added = BTreeMap::new();
    for (release, level) in RELEASE_LEVELS {
        let released = load_released_contract(&Path::new(DIR).join(release));
        let mut found = Vec::new();
        find_newer_fields(
            "quorumcall.stored.v1.Submission",
            &[],
            [&current, &released],
            &mut found,
        );
        added.extend(found.into_iter().map(|path| (path, level + 1)));
    }
    added
}

/// Checks that the fields of feature level 4 are those that release 092e8bd4 skips at level 3.
/// Otherwise old and new nodes would diverge during an upgrade.
#[test]
fn released_log_fields_keep_their_feature_level() {
    let fields = older::LATER.iter().filter(|(_, level)| *level == 4).map(|(path, _)| *path);
    let released: [&[u32]; 10] = [
        &[4, 14],
        &[4, 15],
        &[4, 16],
        &[5, 17],
        &[5, 18],
        &[8, 20],
        &[9, 31],
        &[12, 4],
        &[13, 10],
        &[14],
    ];
    assert_eq!(fields.collect::<Vec<_>>(), released);
}

/// Returns the paths of the log fields of feature level `level`, such as `5.1.29 5.19`.
fn log_fields_of(level: u32) -> String {
    let fields = older::LATER.iter().filter(|(_, since)| *since == level);
    let dotted = |path: &[u32]| path.iter().map(u32::to_string).collect::<Vec<_>>().join(".");
    fields.map(|(path, _)| dotted(path)).collect::<Vec<_>>().join(" ")
}

/// Checks that the fields of feature level 5 are those that release 1fe1c4e5 skips at level 4.
#[test]
fn level_5_log_fields_keep_their_feature_level() {
    let released = "\
        5.1.29 5.19 5.31 5.37 5.38 5.39 5.40 5.41 5.42 6.16 6.17 6.18 8.30 8.31 8.32 8.33 8.34 \
        9.31.3.5.3 9.31.3.5.4 9.31.3.5.5 9.31.3.6 9.31.5.2.3 9.31.5.2.4 9.31.10.6.2 9.31.10.6.3 \
        9.31.10.6.4 9.31.10.6.5 9.31.10.6.6 9.31.22 9.31.23 9.31.24 9.31.25 9.43 9.44 11.8 11.9 \
        12.1.1.6 12.1.1.7 12.1.1.8 12.4.1.6 12.4.1.7 12.4.1.8 12.5 12.6 12.7 13.11 13.20 15 16 \
        17 18 19 25 26 27 28 29 30 31";
    assert_eq!(log_fields_of(5), released);
}

/// Checks that the fields of feature level 6 are those that release 57352271 skips at level 5.
#[test]
fn level_6_log_fields_keep_their_feature_level() {
    let released = "\
        5.45 5.46 5.47 5.48 5.49 6.8.3.4 6.9.4.4 9.31.3.5.6 9.31.3.6.4 9.31.8.2.1 9.31.10.6.7 \
        9.31.10.6.8 9.31.22.4.16 9.31.26 18.5.1.12 18.6 19.5 19.6 27.1.2.21 27.1.2.22 27.2.2.21 \
        27.2.2.22 27.12 27.13 27.14 27.15 27.16 27.17 28.8 28.9 28.10 30.2.4.11 30.2.4.12 \
        30.2.4.13 30.2.4.14 30.2.4.15 30.2.4.16 30.2.4.17 30.2.4.18 30.2.4.19 30.2.4.20 \
        30.2.5.4.11 30.2.5.4.12 30.2.5.4.13 30.2.5.4.14 30.2.5.4.15 30.2.5.4.16 30.2.5.4.17 \
        30.2.5.4.18 30.2.5.4.19 30.2.5.4.20 30.2.5.5 30.2.5.6 30.7.4.11 30.7.4.12 30.7.4.13 \
        30.7.4.14 30.7.4.15 30.7.4.16 30.7.4.17 30.7.4.18 30.7.4.19 30.7.4.20 30.11 30.12 30.13 \
        30.14 30.15 30.16 30.17 30.18 30.19 30.20 30.21 30.22 30.23 30.24 36 45 46 47";
    assert_eq!(log_fields_of(6), released);
}

/// Returns the values that were added to the stored enums of `release`.
fn added_enum_values(release: &str) -> Vec<String> {
    let release = load_released_contract(&Path::new(DIR).join(release));
    let later = current_contract().into_iter().filter_map(|(name, current_members)| {
        let released_members =
            release.get(&name).filter(|_| name.starts_with("enum quorumcall.stored."))?;
        Some(current_members.difference(released_members).cloned().collect::<Vec<_>>())
    });
    later.flatten().collect()
}

/// Checks that every enum value added since the first release is known to require a later feature
/// level.
///
/// An older binary rejects a command with an unknown enum value. Add a new value to this test only
/// once the command's metadata in `acd` requires a later level for it.
#[test]
fn new_enum_values_require_later_feature_level() {
    let gated = [
        // Except for the role, no command has these: the state machine records them from level 5.
        "22 OBJECT_KIND_FLOW",
        "23 OBJECT_KIND_SCRIPT",
        "18 OUTCOME_REDIALLED",
        "19 OUTCOME_DISCARDED",
        "7 OVERFLOW_CAUSE_SITE_LOST",
        "14 PLAIN_CALLED_DESPITE_ISLAND",
        "15 PLAIN_PRIORITY_RAISED",
        "16 PLAIN_PRIORITY_LOWERED",
        "17 PLAIN_ATTRIBUTES_CHANGED",
        "18 PLAIN_ANNOTATED",
        "10 ROLE_WALLBOARD",
    ];
    let gated_from_level_6 = [
        // These need `level::INGRESS_OUTAGES`.
        "10 INCIDENT_CAUSE_INGRESS",
        "15 INCIDENT_EVENT_KIND_INGRESS_LOST",
        "16 INCIDENT_EVENT_KIND_INGRESS_RESTORED",
        "5 INCIDENT_KIND_INGRESS_LOSS",
        // No command has these.
        "19 PLAIN_TURNED_AWAY",
        "20 PLAIN_REFUSED_TO_CARRIER",
        "21 PLAIN_IN_IVR",
        "22 PLAIN_ISLAND_CONVERSATION",
    ];
    // This needs `level::CALL_PRIVACY`.
    let gated_from_level_7 = ["7 ACCESS_KIND_LOOKUP_SECRET"];
    // No command has this.
    let history_from_level_7 = ["23 PLAIN_AGENT_INITIATED"];
    let mut added = added_enum_values("5d74c742");
    added.retain(|value| !gated_from_level_6.contains(&value.as_str()));
    added.retain(|value| !history_from_level_7.contains(&value.as_str()));
    assert_eq!(added, gated);
    let since_level_5 =
        [&gated_from_level_7[..], &gated_from_level_6, &history_from_level_7].concat();
    assert_eq!(added_enum_values("1fe1c4e5"), since_level_5);
    let mut since_level_6 = added_enum_values("57352271");
    // The leader records this kind only from `level::RELIABLE_INTAKE`.
    since_level_6.retain(|value| value != "11 SERVICE_KIND_INBOX_ROUTING");
    // And this one only from `level::SITE_TRUNKS`.
    since_level_6.retain(|value| value != "16 SERVICE_KIND_SITE_TRUNK");
    // And this one only from `level::SHARED_DNS_NAME`.
    since_level_6.retain(|value| value != "31 SERVICE_KIND_HTTPS_NAME");
    assert_eq!(since_level_6, [gated_from_level_7, history_from_level_7].concat());
}

#[test]
fn released_contract_is_still_supported() {
    let today = current_contract();
    if let Some(name) = env::var_os("WRITE_RELEASED") {
        let line = |(name, current_members): (&String, &BTreeSet<String>)| {
            let current_members: Vec<_> = current_members.iter().map(String::as_str).collect();
            format!("{name}: {}", current_members.join("; ")).trim_end().to_owned() + "\n"
        };
        let text: String = today.iter().map(line).collect();
        fs::write(Path::new(DIR).join(name), text).expect("writable");
    }
    let mut lost = Vec::new();
    for file in fs::read_dir(DIR).expect("a folder") {
        let path = file.expect("a file").path();
        if path.extension().is_some_and(|extension| extension == "rs") {
            continue;
        }
        for (name, released_members) in load_released_contract(&path) {
            let current_members = today.get(&name);
            if current_members.is_none() {
                lost.push(name.clone());
            }
            let is_gone = |part: &&String| {
                current_members.is_some_and(|current_members| !current_members.contains(*part))
            };
            lost.extend(
                released_members.iter().filter(is_gone).map(|part| format!("{name}: {part}")),
            );
        }
    }
    assert!(lost.is_empty(), "removed or changed:\n{}", lost.join("\n"));
}
