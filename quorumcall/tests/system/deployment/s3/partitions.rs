//! Daily Parquet partitions in S3-compatible storage.

use std::fs;

use serde_json::json;
use test_support::ClusterPermit;

use super::storage::{ACCESS_KEY, ObjectStorage, SECRET_KEY};
use crate::past_days::PastDays;
use crate::sites::{Operator, with_long_timeout};
use crate::world::{expect_success, json};

#[test]
fn bucket_gets_the_same_partitions_as_a_directory() {
    let _turn = ClusterPermit::acquire_idle();
    let days = PastDays::start("s3-partitions", &["kyiv"]);
    let storage = ObjectStorage::start(&days.path("s3"));
    let export = || {
        let args = with_long_timeout(&["report", "export", "s3://backups/lake/", "-o", "json"]);
        let output = Operator::at(days.identity_path("analytics"))
            .command(&args)
            .env_clear()
            .envs([("AWS_ACCESS_KEY_ID", ACCESS_KEY), ("AWS_SECRET_ACCESS_KEY", SECRET_KEY)])
            .env("AWS_ENDPOINT_URL", format!("http://{}", storage.address))
            .env("AWS_ALLOW_HTTP", "true")
            .output();
        json(&expect_success(output.expect("the binary starts")))["written"].take()
    };
    assert_eq!(export(), json!(["2026-12-01", "2026-12-02"]));
    assert_eq!(export(), json!([]));
    days.rate_last_contact(75);
    assert_eq!(export(), json!(["2026-12-02"]));

    expect_success(days.export("analytics", 1, &[]));
    for day in ["2026-12-01", "2026-12-02"] {
        let object = storage.request("GET", &format!("lake/day%3D{day}/contacts.parquet"), "");
        let file = fs::read(days.path(&format!("contacts/day={day}/contacts.parquet")));
        assert_eq!(object, Some(file.expect("a file")), "{day}");
    }
}
