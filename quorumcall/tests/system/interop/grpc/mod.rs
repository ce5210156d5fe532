//! Interoperability with gRPC clients in other languages, using an unmodified identity file.

use std::process::Command;

use client::Identity;
use data_encoding::HEXLOWER;
use prost::Message;
use proto::api::v1::GetClusterResponse;
use test_support::ClusterPermit;

use crate::world::World;

/// Queries a node's cluster status with a script from this directory. `path_variable` is the
/// environment variable for the language's library search path.
fn run_client(program: &str, script: &str, path_variable: &str, library: &str) {
    let library = test_support::require_cached(&format!("clients/{library}"));
    let _permit = ClusterPermit::acquire_idle();
    let world = World::bootstrap_single(&format!("grpc-{program}"));
    let identity = Identity::load(&world.identity).unwrap();
    let output = Command::new(program)
        .arg(format!("{}/tests/system/interop/grpc/{script}", env!("CARGO_MANIFEST_DIR")))
        .arg(&identity.endpoints[0])
        .arg(format!("nodes.{}.quorumcall.internal", identity.cluster))
        .arg(&world.identity)
        .env(path_variable, library.parent().unwrap())
        .output()
        .unwrap();
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{stderr}");
    let answer = str::from_utf8(&output.stdout).unwrap();
    let answer = HEXLOWER.decode(answer.trim().as_bytes()).unwrap();
    let answer = GetClusterResponse::decode(&*answer).unwrap();
    assert_eq!(answer.cluster.unwrap().name, "Three cities");
}

/// Checks that gRPC for Python can connect. It shares its BoringSSL-based core with gRPC for C++,
/// Ruby and PHP.
#[test]
fn grpc_for_python_connects() {
    run_client("python3", "call.py", "PYTHONPATH", "python/grpc");
}

/// Checks that gRPC for Node.js, which uses OpenSSL 3, can connect.
#[test]
fn grpc_for_node_js_connects() {
    run_client("node", "call.js", "NODE_PATH", "node_modules/@grpc");
}
