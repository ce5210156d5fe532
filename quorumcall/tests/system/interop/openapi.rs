//! Checks the OpenAPI document with a third-party validator, and the types generated from it.

use std::path::Path;
use std::process::Command;

#[test]
fn openapi_document_passes_validator() {
    test_support::require_cached("clients/python/openapi_spec_validator");
    let library = test_support::cache_dir().join("clients/python");
    let dir = tempfile::tempdir().expect("a folder");
    let document = dir.path().join("openapi.json");
    std::fs::write(&document, http_api::openapi()).expect("writable");
    let mut validator = Command::new("python3");
    validator.args(["-m", "openapi_spec_validator"]).arg(document).env("PYTHONPATH", library);
    let output = validator.output().expect("python3");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stdout));
}

#[test]
fn web_app_types_match_openapi_document() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let dir = tempfile::tempdir().expect("a directory");
    let document = dir.path().join("openapi.json");
    std::fs::write(&document, http_api::openapi()).expect("writable");
    let generator = root.join(".ci/api-types.mjs");
    let output = Command::new("node").arg(generator).arg(document).output().expect("Node.js");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let types = root.join("web/app/api-types.d.ts");
    if std::env::var_os("UPDATE_DOCS").is_some() {
        std::fs::write(&types, &output.stdout).expect("writable");
    }
    assert!(
        std::fs::read(&types).is_ok_and(|current| current == output.stdout),
        "web/app/api-types.d.ts is out of date: run \
         `UPDATE_DOCS=1 cargo test --workspace --test system openapi::`"
    );
}
