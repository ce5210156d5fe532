//! A real node's errors appear in the user's language.

use test_support::ClusterPermit;

use crate::http::{Gateway, bootstrap_for_http};
use crate::world::{World, text};

#[test]
fn command_line_translates_errors_by_id() {
    let _turn = ClusterPermit::acquire_idle();
    let world = World::bootstrap_single("node-errors");
    for (language, expected) in [
        ("en", "a what-if has at most 16 changes"),
        ("uk", "змін у сценарії може бути не більше 16"),
        ("ru", "изменений в сценарии может быть не больше 16"),
    ] {
        let args = [vec!["plan", "--lang", language], ["--aht", "+1%"].repeat(17)].concat();
        let output = world.run_as_operator(&args);
        let stderr = text(&output.stderr);
        assert!(stderr.contains(expected), "{stderr}");
    }
}

#[test]
fn gateway_translates_errors_for_each_request() {
    let _turn = ClusterPermit::acquire_idle();
    let viewer = "[[principal]]\nid = \"planner\"\nroles = [\"viewer\"]\n";
    let world = bootstrap_for_http("node-errors-http", viewer);
    let gateway = Gateway::start(&world);
    let key = world.must_run(&["identity", "key", "add", "planner", "--name", "plans"]);
    for (language, expected) in [
        ("uk", "вкажіть день як РРРР-ММ-ДД, не далі ніж за 400 дн. від сьогодні"),
        ("en", "the day must be YYYY-MM-DD, within 400 days of today"),
    ] {
        let headers = format!("Accept-Language: {language}\r\n");
        let response =
            gateway.request(key.trim(), "GET /v1/staffing-plan?date=2001-01-01", &headers, "");
        assert_eq!(response.json()["detail"], expected);
    }
}
