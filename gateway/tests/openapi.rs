//! Checks the OpenAPI document with a third-party validator.

use std::process::Command;

#[test]
fn openapi_document_passes_validator() {
    let library = test_support::cache().join("clients/python");
    if !library.join("openapi_spec_validator").is_dir() {
        return test_support::skip("there is no openapi_spec_validator: .ci/install gets it");
    }
    let folder = tempfile::tempdir().expect("a folder");
    let document = folder.path().join("openapi.json");
    std::fs::write(&document, gateway::http::openapi()).expect("writable");
    let mut validator = Command::new("python3");
    validator.args(["-m", "openapi_spec_validator"]).arg(document).env("PYTHONPATH", library);
    let ran = validator.output().expect("python3");
    assert!(ran.status.success(), "{}", String::from_utf8_lossy(&ran.stdout));
}
