//! Interoperability with gRPC clients in other languages, using an unmodified identity file.

use std::process::Command;

use crate::common::*;
use data_encoding::HEXLOWER;
use prost::Message;
use proto::api::v1::GetClusterResponse;

/// Queries a node's cluster status with a script from `tests/clients`. `path_variable` is the
/// environment variable for the language's library search path.
async fn run_client(program: &str, script: &str, path_variable: &str, library: &str) {
    let library = test_support::require_cached(&format!("clients/{library}"));
    let cluster = Cluster::bootstrap_with_options(ClusterOptions {
        sites: &["kyiv"],
        ..ClusterOptions::default()
    })
    .await;
    let output = Command::new(program)
        .arg(format!("{}/tests/clients/{script}", env!("CARGO_MANIFEST_DIR")))
        .arg(cluster.setup(1).config.address)
        .arg(format!("nodes.{}.quorumcall.internal", cluster.bootstrapped.bootstrap.cluster))
        .arg(cluster.dir.path().join("all/operator.identity"))
        .env(path_variable, library.parent().unwrap())
        .output()
        .unwrap();
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{stderr}");
    let answer = str::from_utf8(&output.stdout).unwrap();
    let answer = HEXLOWER.decode(answer.trim().as_bytes()).unwrap();
    let answer = GetClusterResponse::decode(&*answer).unwrap();
    assert_eq!(answer.cluster.unwrap().name, "Test");
}

/// Checks that gRPC for Python can connect. It shares its BoringSSL-based core with gRPC for C++,
/// Ruby and PHP.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn grpc_for_python_connects() {
    run_client("python3", "call.py", "PYTHONPATH", "python/grpc").await;
}

/// Checks that gRPC for Node.js, which uses OpenSSL 3, can connect.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn grpc_for_node_js_connects() {
    run_client("node", "call.js", "NODE_PATH", "node_modules/@grpc").await;
}
