//! The browser softphone, with a real Asterisk, Chromium and coturn.
//!
//! Each user has a [`laptop::Laptop`], whose microphone plays the user's tone. `headset.js` captures
//! the audio that the page plays.

mod benchmark;
mod failures;
mod features;
mod firefox;
mod firewall;
pub mod laptop;
mod site;
pub mod tab;
mod user_agent;

use phone_lab::network;

/// Anna and Lena are assigned softphones, and Borys has a desk phone. The timeouts allow for a busy
/// machine.
const CENTRE_CONFIG: &str = r#"
[[queue]]
id = "support"
name = "Support"
offer_timeout = "2m"
cool_down = "0s"
wrap_up = "0s"

[[queue]]
id = "sales"
name = "Sales"
offer_timeout = "2m"
cool_down = "0s"
wrap_up = "0s"
ring_all = 2
recording = { share = 100, keep = "90d" }

[[agent]]
id = "anna"
name = "Anna"
home_site = "kyiv"
softphone = true
queues = { support = 1, sales = 1 }

[[agent]]
id = "borys"
name = "Borys"
home_site = "kyiv"
phone = "borys"
queues = { support = 2, sales = 1 }

[[agent]]
id = "lena"
name = "Lena"
home_site = "lviv"
softphone = true
queues = { support = 1 }

[[principal]]
id = "olena"
roles = ["supervisor"]
"#;

/// The name and voice of the customer.
const CUSTOMER: &str = "ann";

/// Like [`phone_lab::with_asterisk`], but no other test runs concurrently.
pub fn with_browsers<F: AsyncFnOnce()>(test: F) {
    test_support::require_cached("asterisk");
    crate::browser::chromium::Browser::require();
    network::run_isolated_alone(test);
}
