//! A centre with customer data, for tests of backup and recovery.

use crate::http::Gateway;
use crate::world::{World, reserve_address};

pub const CENTRE: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"

[[queue]]
id = "billing"
name = "Billing"
channels = ["email"]

[[principal]]
id = "web"
roles = ["viewer"]

[[principal]]
id = "crm"
roles = ["ingress"]
site = "kyiv"
"#;

/// Bootstraps a single-site cluster with a configured contact centre, and keeps the operator's
/// identity outside the node directories.
pub fn bootstrap(name: &str) -> World {
    let mut world = World::bootstrap_single(name);
    let identity = world.data_path("operator.identity");
    std::fs::copy(&world.identity, &identity).expect("a copy is saved elsewhere");
    world.identity = identity;
    apply(&world, CENTRE);
    world
}

pub fn apply(world: &World, centre: &str) {
    let file = world.data_path("centre.toml");
    std::fs::write(&file, centre).expect("written");
    let file = file.to_str().expect("UTF-8").to_owned();
    world.must_run(&["apply", "-f", &file, "--yes", "--reason", "begin"]);
}

/// Enqueues and withdraws a contact for each customer.
pub fn create_contacts(world: &World, customers: [&str; 2]) {
    let identity = world.data_path("gateway.identity").display().to_string();
    world.must_run(&["identity", "issue", "web", "--out", &identity]);
    let gateway = Gateway::serve(world, "kyiv", &reserve_address(), "");
    let key = world.must_run(&["identity", "key", "add", "crm", "--name", "test"]);
    for (number, customer) in customers.iter().enumerate() {
        let mail = format!(
            r#"{{"queue":"billing","channel":"email","attributes":{{"from":"{customer}"}}}}"#
        );
        for (method, body, status) in [("PUT", &*mail, 200), ("DELETE", "", 204)] {
            let request = format!("{method} /v1/contacts/c-{number}");
            assert_eq!(gateway.request(key.trim(), &request, "", body).status, status, "{request}");
        }
    }
}
