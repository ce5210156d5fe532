//! Checks the OpenAPI document with a third-party validator.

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
