//! Country codes that do not exist are accepted with a warning, in `centre.toml` and in
//! `gateway.toml`.

use std::fs;

use test_support::ClusterPermit;

use crate::http::Gateway;
use crate::world::wait_until;
use crate::world::{World, reserve_address, text, with_long_timeout};

const CENTRE: &str = r#"
[settings]
numbers = { country = "999" }
[[site]]
id = "kyiv"
name = "Kyiv"
numbers = { country = "38" }
[[site]]
id = "lviv"
name = "Lviv"
numbers = { country = "380" }
[[principal]]
id = "web"
roles = ["gateway"]
"#;
const GATEWAY: &str = r#"
[numbers]
country = "38"
[numbers.sites.lviv]
country = "999"
"#;

#[test]
fn unknown_country_codes_are_accepted_with_a_warning() {
    let _permit = ClusterPermit::acquire_idle();
    let world = World::bootstrap_single("country-codes");
    let [centre, identity] =
        ["centre.toml", "gateway.identity"].map(|name| world.data_path(name).display().to_string());
    fs::write(&centre, CENTRE).unwrap();
    for args in [&["diff", "-f", &centre][..], &["apply", "-f", &centre, "--yes"]] {
        let output = world.run_as_operator(&with_long_timeout(args));
        let warnings = text(&output.stderr);
        assert!(output.status.success(), "{warnings}");
        assert!(warnings.contains("settings: no country has the calling code 999,"), "{warnings}");
        assert!(warnings.contains("site kyiv: no country has the calling code 38,"), "{warnings}");
        assert!(!warnings.contains("site lviv: no country"), "{warnings}");
    }

    world.must_run(&["identity", "issue", "web", "--out", &identity]);
    let gateway = Gateway::serve(&world, "kyiv", &reserve_address(), GATEWAY);
    let log = world.data_path(&format!("gateway-{}.err", gateway.address.replace(':', "-")));
    wait_until("both warnings", || {
        fs::read_to_string(&log).unwrap().matches("unknown country code").count() == 2
    });
}
