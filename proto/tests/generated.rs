//! Checks that `src/generated` matches the .proto files.
//!
//! The generated code is committed so that building does not require a protobuf compiler. After
//! changing a .proto file, run:
//!
//! ```text
//! UPDATE_PROTO=1 cargo test -p quorumcall-proto
//! ```

mod released;
mod stubs;

use std::error::Error;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

use prost::Message;
use prost_types::FileDescriptorSet;

/// Appends the paths of all .proto files under `dir` to `files`.
fn find_proto_files(dir: &Path, files: &mut Vec<PathBuf>) -> io::Result<()> {
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        if path.is_dir() {
            find_proto_files(&path, files)?;
        } else if path.extension().is_some_and(|extension| extension == "proto") {
            files.push(path);
        }
    }
    Ok(())
}

/// Compiles the .proto files into Rust code and descriptors for gRPC reflection, and writes both to
/// `out_dir`.
fn generate(out_dir: &Path) -> Result<(), Box<dyn Error>> {
    let mut files = Vec::new();
    find_proto_files(Path::new("grpc"), &mut files)?;
    find_proto_files(Path::new("quorumcall"), &mut files)?;
    files.sort();
    let descriptors = protox::compile(files, ["."])?;
    fs::write(out_dir.join("descriptors.bin"), descriptors.encode_to_vec())?;
    fs::write(out_dir.join("methods.rs"), generate_method_list(&descriptors))?;
    fs::write(out_dir.join("added_fields.rs"), generate_added_fields(&descriptors))?;
    tonic_prost_build::configure()
        .bytes(".")
        .btree_map(".")
        // These messages hold secrets that must not reach a log through `Debug`.
        .skip_debug([
            "quorumcall.peer.v1.FetchAuthorityResponse",
            "quorumcall.api.v1.ChangePasswordRequest",
            "quorumcall.api.v1.CheckPhoneLoginRequest",
            "quorumcall.api.v1.SetPhonePinRequest",
            "quorumcall.api.v1.SaveBackupRequest",
            "quorumcall.api.v1.SaveIncrementalBackupRequest",
            "quorumcall.api.v1.StoredBackupObjects",
            "quorumcall.stored.v1.BackupManifest",
            "quorumcall.api.v1.SignedIn",
            "quorumcall.api.v1.WithInvitationRequest",
            "quorumcall.api.v1.WithPasswordRequest",
            // These have redacting `Debug` implementations in `src/secrets.rs`.
            "quorumcall.api.v1.BackupSecret",
            "quorumcall.api.v1.FileKey",
            "quorumcall.api.v1.ChannelSecret",
            "quorumcall.stored.v1.ConfigCommand.PutWebhook",
            "quorumcall.stored.v1.CredentialCommand.ChangePassword",
            "quorumcall.stored.v1.DutyCommand.SetPassword",
            "quorumcall.stored.v1.Password",
            "quorumcall.stored.v1.Webhook",
            // These also include their nested messages.
            ".quorumcall.api.v1.WithProviderRequest",
            ".quorumcall.api.v1.WithProviderResponse",
        ])
        // prost omits these derives for repeated messages, but `SettingsOptions` was released
        // with them.
        .message_attribute(".quorumcall.stored.v1.SettingsOptions", "#[derive(Eq, Hash)]")
        .message_attribute(".quorumcall.stored.v1.DrillSettings", "#[derive(Eq, Hash)]")
        .codec_path("crate::rpc::WireCodec")
        .build_transport(false)
        .emit_rerun_if_changed(false)
        .out_dir(out_dir)
        .compile_fds(descriptors.clone())?;
    Ok(stubs::share_rpc_code(&descriptors, out_dir)?)
}

/// Generates the Rust source of the list of all gRPC method names, which `src/lib.rs` includes.
fn generate_method_list(files: &FileDescriptorSet) -> String {
    let mut paths = Vec::new();
    for file in &files.file {
        for service in &file.service {
            let of = |method: &str| format!("{}.{}/{method}", file.package(), service.name());
            paths.extend(service.method.iter().map(|method| of(method.name())));
        }
    }
    paths.sort();
    format!("// The methods of all services.\n&[\n    \"{}\",\n]\n", paths.join("\",\n    \""))
}

/// Generates the Rust source of `older::LATER`.
fn generate_added_fields(files: &FileDescriptorSet) -> String {
    let fields = released::added_log_fields(files).into_iter();
    let rows: String = fields.map(|(path, level)| format!("    (&{path:?}, {level}),\n")).collect();
    format!("// The fields added to `Submission`, with their feature levels.\n&[\n{rows}]\n")
}

#[test]
fn generated_code_matches_proto_files() {
    let checked_in = PathBuf::from("src/generated");
    if env::var_os("UPDATE_PROTO").is_some() {
        return generate(&checked_in).expect("valid .proto files");
    }
    let fresh = tempfile::tempdir().expect("a folder");
    generate(fresh.path()).expect("valid .proto files");
    let names = |dir: &Path| {
        let entries = fs::read_dir(dir).expect("a folder");
        let mut names: Vec<_> = entries.map(|entry| entry.expect("a file").file_name()).collect();
        names.sort();
        names
    };
    assert_eq!(names(&checked_in), names(fresh.path()));
    for name in names(&checked_in) {
        let is_same =
            fs::read(checked_in.join(&name)).ok() == fs::read(fresh.path().join(&name)).ok();
        assert!(is_same, "{name:?}: run UPDATE_PROTO=1 cargo test -p quorumcall-proto");
    }
}

/// prost derives `Copy` only for messages without strings and lists, so a new field can remove it
/// from a released type.
const _: () = {
    const fn assert_copy<T: Copy>() {}
    assert_copy::<quorumcall_proto::stored::v1::QueueOptions>();
};
